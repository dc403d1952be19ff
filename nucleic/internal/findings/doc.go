// Package findings holds nucleic's rules for diseases other than COVID-19: which tests and outbreaks display
// has published, the swabs and findings that are kept during an outbreak, and the counts that are kept outside one.
//
// The stored state depends only on the set of facts, not on their order. A row that is only counted stores no
// barcode or person. nucleicpb.Label decides which swabs a finding applies to. See docs/reference/diseases.md.
//
// # Terms
//
//   - A finding, or report, is a lab's result for one test of a tube (a Found fact). An amendment corrects or
//     withdraws a report.
//   - A label is a barcode with all its swabs and reports. Each filling of a tube with that barcode is a use,
//     or sampling.
//   - An assay is what the findings of one test mean for one swab. It is "grave" if it may restrict the person.
//   - A "counted" row arrived outside an outbreak. It adds to the daily counts, and is not stored.
//   - A nameless swab is what remains in a tube after its person's data is deleted.
//   - The listing is a shard's copy of the published diseases and outbreaks.
//
// # Example
//
//	09:00  A's influenza swab is registered in pool T. There is no outbreak, so it is only counted.
//	09:10  An influenza outbreak is declared.
//	09:20  B's swab is registered in T, and is stored.
//	15:00  The lab reports T positive. That would miss A, so it is rejected with `swab_counted`.
//	15:30  The booth resends A's swab, and the lab resends the finding. It now applies to A and B.
//
// # Whom a finding applies to
//
//   - A finding applies to everybody in its tube, whichever disease they were registered for. A COVID-19
//     result applies only to COVID-19 swabs, with no warning in a mixed pool.
//   - `tested_at` selects the sampling. A test over 30 days after the last swab applies to nobody.
//   - Findings have no revisions. A lab can change only its own reports, and a withdrawal needs both times.
//     A later run replaces an invalid run. A value without a unit is in the test's unit.
//   - The negative of a single tube with two people counts as a pool's.
//   - Swabs for all diseases share a tube's places and pool size. The tube's `outcome`, nucleic's worklists
//     and test days cover only COVID-19.
//   - A swab's place is its `division`, or else its token's. If that is wider than a county, the site ID's
//     prefix is used.
//   - A positive with only void swabs is a `stray` task for their county. With no swab, the task goes to
//     the county in the lab ID's prefix, or else the province.
//
// Voiding a COVID-19 swab also voids the person's other swabs under the barcode, up to its revision
// (`other_swabs_voided`). To void one swab for another disease, send its `sampled_at`. You get
// `swab_ambiguous` if that time has only a COVID-19 swab. Without `sampled_at`, you get it if the person
// has swabs from several days, or has a void COVID-19 swab and you state no `revision`.
//
// In the background, the leader registers a swab for a finding's disease if it was taken for a third
// disease, or if a non-negative finding lacks its place. It does the same for a COVID-19 revision that
// replaces other swabs. Until then, only the person's home decides whether the outbreak covers them. This
// job reads 10,000 rows or 100 relevant tubes a second, and an unchanged shard once a minute.
//
// # Barcodes with counted rows
//
// Samplings are inferred from stored rows. A report is rejected if a counted row might assign it to other
// people. After the first outbreak decision, this applies to COVID-19 results too.
//
// A barcode is "incomplete" if any of its rows was counted in the 90 days before the test, apart from
// findings that were resent and stored. The refusals are `swab_counted`, `report_counted`,
// `swab_of_other_disease`, `withdrawal_unclear` and `disease_needed`; docs/reference/errors.md has their
// conditions.
//
// A correction or withdrawal with the exact `tested_at` of its lab's stored report waits for no swab. With
// another time it is rejected, even after the outbreak.
//
// A swab over an hour after its barcode was filled, opened or sealed may be in a new tube. It is stored, as
// `tube_shared` if it does not fit, when the barcode is incomplete or the earlier sampling is over. Normal
// validation applies instead if it is a revision, or if a contradicting row or any test is stored from an
// hour before it or later.
//
// # Confirming a tube
//
// If counted swabs cannot be resent and do not belong in the tube, or the tube simply filled slowly, the
// booth confirms it. Resend all the swabs that you can. Then send `POST /v1/corrections` for the last swab,
// with a `rebind` that names only the same person. The confirmation lasts until another swab of the barcode
// is counted. It does not excuse a counted correction or a missing COVID-19 swab.
//
// # What is kept
//
//   - Rows are stored province-wide while the disease has an outbreak anywhere. A swab without `disease` is
//     stored during any outbreak.
//   - Findings and their swabs are deleted 30 days after the outbreak, or sooner under a policy. A
//     preservation order keeps a person's, and nameless swabs from 30 days either side.
//   - Counts are kept for ever, with a keyed hash of tube, lab, disease, test and day. The hash detects
//     repeats and lets same-day corrections change the count. A superseded report never returns.
//   - Counted reports, and swabs counted within 60 days, also keep a keyed hash of tube and day. Somebody
//     with the data and `person.key` who guesses both can read the outcome.
//   - COVID-19 results stored before its outbreak ended can still be corrected, and follow the policy.
//   - Openings, seals, boxes and receptions are always stored. A tube with only counted swabs is
//     `tube_unknown`.
//
// Each nucleic leader polls display every second, and commits new tests and outbreaks to its own log. An
// incomplete response removes nothing. While display is down, uploads use the last known state, and
// outbreaks still end on time.
//
// Deleting a finding does not change the daily counts.
//
// # Limits
//
//   - A count that arrives after a finding, for example after a partition, does not change that finding.
//   - A booth's list of the day's tubes omits tubes that other devices filled for another disease.
//   - A barcode holds 4,000 swabs and 4,000 findings. A request for counts reads at most a million tests.
package findings
