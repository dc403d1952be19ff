// Package upload sends files of rows to a province and does not let go of a
// row until both carriers have it.
//
// A file is parsed (package sheet), and its rows are split into batches and synced to a spool directory. A
// batch keeps its idempotency key across lost responses, crashes and failover to the other carrier. After any
// interruption, the same command (or Resume) therefore ends with the same totals, and
//
//	accepted + duplicate + conflict + rejected + omitted = rows read.
//
// Every run sends every batch, and reports only the responses to that run, because rows may have been
// retracted or the province restored since an earlier run. The journal keeps what a repeated request cannot
// show: which duplicates this upload created, and which of them are in conflict.
//
// A batch is finished when its receipt says `replicated`, or when none of its rows was stored. Until then the
// spool keeps the rows, so that they can be sent to the other carrier if a carrier is lost after acknowledging
// them. A finished file is removed from the spool.
//
// In a partition, swabs, results and doses that stay unreplicated are also sent to the other carrier, and are then
// at both (share.go). Withdrawals, and rows that the other carrier rejects, wait for replication.
//
// Start reading at upload.go. spool.go, block.go and journal.go define the files on disk. run.go and send.go
// send batches. report.go and rejects.go report on rows. watch.go watches a folder. listen.go stores HL7
// messages in the inbox (inbox.go), and forward.go sends their rows.
// The package also builds without the province's own packages, for qianma-upload: see standalone.go, and
// system_windows.go for what differs on Windows.
//
// # Files of rejected rows
//
// Only the owner can read these files. Long numbers, leading zeros, formulas and ambiguous dates are marked
// as text, so that a spreadsheet does not change them. Rows beyond 1,048,576 go to a second worksheet. A
// file with other content is never overwritten: the next file is FILE.rejected-2.csv.
//
// The column `fix` carries the upload's options, up to 4 KiB. An option that is given again replaces the
// carried value. If a list's row has another reason of at least the list's risk, it does not inherit
// --until, --last-contact or --negatives, and --level is only its minimum.
//
// `fix` also records, as "(held: CODES)", whatever held the row back from outside: a title, heading,
// worksheet name, comment, another test above it, being hidden, or a truncated file. The row stays out
// until its `code` cell is emptied. Naming the test, or --hidden read, settles those two causes.
//
// # Repeated and resumed uploads
//
// The same file with other reading options is another upload. A receipt that the province replays to a
// later run is not trusted, so the batch is sent again under a new key. An upload that waits during a
// restore notices the restore, and resends. If the access token no longer covers rows that were accepted,
// the upload stops with `scope_forbidden` and keeps the spool.
//
// Omitted rows do not change the exit status.
//
// # Swabs with their results
//
// A positive that is rejected here is sent marked as held, so that its county gets a task (positives.go).
//
// Each result of a combined file is spooled with the swab of its row (pairing.go). Before a batch of results, the
// uploader registers those swabs again, and each result then names its swab's site and patient (numbers.go). A result
// whose swab is rejected or in conflict is rejected with `swab_rejected`. Both halves share one file of rejected rows
// (joint.go). While the results are read, the swabs lie in a temporary file, and take 36 bytes of memory each (swabindex.go).
//
// A computer that is also enrolled as a site sends that site as `own_site`. A profile with `tube:numbers=shared`, or a
// listener with `--numbers shared`, sends none, and sends a result even if its swab is unreadable or another site's.
// With `own`, a result that names no site gets the sender's, and a computer that knows no site refuses results without swabs.
//
// # Watching a folder
//
// One process watches a folder. It takes a file that has not changed for --quiet and that no local program
// has open for writing. It skips subfolders, links, files of omitted rows, names that start with "." or
// "~$", and names that end in ".tmp" or ".part". The columns decide the kind of file, unless --kind does.
// A file of swabs with their results is uploaded as both, swabs first (contents.go). On Windows, a file that
// Excel shows is uploaded as it was saved, and moved when Excel closes it (held.go).
//
// A file that changes during its upload stays, and is read again. If it is removed, its rows are sent from
// the spool. A file that cannot finish is retried after 30 seconds, and blocks no other file; with --once,
// the command then exits with status 1.
//
// failed/ gets unreadable files with a NAME.reason.txt, files with no accepted row, and the rejected,
// doubtful and omitted rows of other files. A name that is taken in done/ or failed/ gets the time
// appended.
//
// # The spool
//
// Each unfinished file has a directory:
//
//   - blocks.3 has all cells, encrypted with AES-256-GCM.
//   - journal.2 has the counts, row numbers and codes of each batch of 500 rows, and no cells.
//   - meta.json has the file's name and list. Its header, notes and options are encrypted.
//
// The key is secrets/spool.key, or .key in a spool outside a data directory. tests.json is the last answer
// of GET /v1/tests, used while the province is unreachable.
//
// Retention and erasure do not reach a spool. Unreplicated rows are never deleted by age, but after seven
// days every upload reports them. The next upload deletes a killed process's partial copy after a minute,
// and a directory without rows or meta.json after seven days.
//
// A process gets 5 seconds to answer a batch before the next process is tried, and 16 seconds while batches are slow
// or the province says that it is overloaded.
//
// # The listener
//
// The listener stores encrypted rows in listener/, and commits them in the order of their acknowledgements.
// It stores names only with --send-names, and never messages, or results of omitted or unknown tests.
// The lab must therefore resend
// results from before their test was published. An unreadable part of the spool is copied to --rejected,
// and the other rows are sent.
//
// With --site, each specimen is also registered as a single swab, once for each disease of its results.
// That needs one resident number in PID-3, and a collection time in SPM-17 or OBR-7. Otherwise the
// message gets AE. A specimen whose results all got AE is not registered.
//
// A result counts for everybody in its tube, so it is sent only after its swab is accepted or a duplicate.
// Otherwise it is rejected with `swab_rejected`. A first result for SARS-CoV-2 names its patient. For any other, the swab carries its results' times in `alone_at`, and
// gets `tube_shared` if somebody else is in any sampling that those times span.
//
//   - If a booth registered the patient alone in the tube, at any site or time, the result is sent.
//   - If the patient is in a pool, or their swab was corrected, the result is held back. Send pools to a
//     listener without --site.
//   - A withdrawal's swab is checked but not registered, so that it cannot retract another patient's
//     result. Without a test time, a withdrawal is held back if anybody else has used the barcode.
//   - If the site's access token is refused, the swab and all later rows wait in the spool.
//
// Messages may be in UTF-8, GB18030 or, if MSH-18 says so, Big5, with four or five encoding characters. An
// acknowledgement uses the message's delimiters and encoding. NE, ER and SU in MSH-15 and MSH-16 suppress
// acknowledgements as usual, and an ACK is never answered.
//
// At the limit of --connections, a new connection replaces the longest idle connection, or is closed if none is idle.
package upload
