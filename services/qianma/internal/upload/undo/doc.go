// Package undo is `qianma upload undo`: it retracts a wrong bulk upload.
//
// Facts are never erased, and a fact that one replica lost would return from its peers. The command therefore finds the
// rows that a source sent in a period, and sends one correction for each row. It first prints how many rows there are,
// and shows a few without personal data.
//
// # Rows that stay
//
// Rows that were already corrected are skipped, so an interrupted command can be repeated. Lists are withdrawn instead
// of undone.
//
// The province stores nothing for a duplicate, so it cannot tell which rows a fixed file repeated. --keep names that
// file, with the --set and --column of its upload, and rows with the same values stay. A dose other than COVID-19's
// matches however its name is spelt. A row that differs only in time or pool may have been a duplicate: upload the
// fixed file again once the corrections are approved.
//
// The command warns if only one carrier is known to hold the corrections.
//
// # Reused barcodes
//
// A correction voids its person in every sampling of a barcode. If the person was swabbed under that barcode again
// after the period, their latest swab is kept as revision 2. Any other swab that is lost is reported, or shown to the
// approver. A COVID-19 swab is skipped if voiding it would void a swab for another disease that must stay; upload that
// swab with a higher revision first.
//
// # Registers
//
// Undoing residents retracts the entries that registers made in the period, so the previous edition counts again, and
// brings back the people whom they removed. People's own applications and guardians stay. --keep spares the people whom
// a file enters, and brings back nobody else: with a period that covers all editions, that removes everybody whom the
// newest edition lacks. Unless each file is read by a profile alone, nobody is brought back.
//
// # Findings
//
// Undoing results also withdraws findings, which needs the lab's access token and retracts that lab's earlier negatives
// of the test. A finding returns if it is sent as corrected with a later `reported_at`. Withdrawals, and rows that were
// only counted, are left alone.
//
// A finding is skipped and reported if its withdrawal would retract a row of --keep or a row after --to, or would leave
// an earlier non-negative report without effect. Send the right finding as corrected first.
package undo
