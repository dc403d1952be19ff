// Package rules is the nucleic subsystem's state machine. Decide validates a
// command, and Fold applies a committed fact.
//
// Folding the same set of facts in any order, with any repetition and any
// batching, leaves the same keys and values. This holds because a tube's state is
// the union of its facts (of two with the same identity, a fixed one wins), and every
// index key is a pure function of that state. Fold merges a fact, recomputes the index
// and writes the difference. Forget undoes a fold, for a fact that Keep does not keep.
//
// The package uses no clock, network or personal names. It never reads a list that
// grows with the number of people: a registration writes its tube's roster (member
// list), and one or two more keys if it is the tube's first.
//
// # Changes that need approval
//
// Nucleic has its own `/v1/approvals`, which works while display is down. It compares each swab's outcome
// with and without a row. From highest risk to lowest, the outcomes are positive, conflict, inconclusive,
// invalid, and negative or none.
//
// These rows get `awaits_approval`:
//
//   - A swab, if it adds a person to a sampling that has people and a result. If the result came first, the swabs
//     that arrive within ten minutes of the first need no approval.
//   - A swab, if it starts a new sampling that takes a non-negative result from somebody, revises another
//     site's row, moves a row that has a result, or restores a void swab to a result with pooled and single
//     swapped.
//   - A positive, inconclusive or invalid result, if it lowers an outcome, and its lab does not own the
//     tube.
//   - A negative, or a lab's withdrawal or void, if its lab does not own the tube.
//   - Any lab's row, if it lowers an outcome that rests on another lab's non-negative result, or lowers any
//     outcome while its sampling is ambiguous.
//   - Voiding or reassigning a swab, if a result is affected.
//
// An officer's void of a result always awaits approval.
//
// A revision that moves a swab by 12 hours or more gets `revision_unclear`; use `rebind`. A person's second
// swab in one sampling, over an hour from the first, gets `swab_unclear` in both modes. If the barcode was
// reused, send that swab after the earlier result.
//
// # Which lab owns a tube
//
// The owner is the lab that received the tube before another lab's result arrived, or else the lab that
// reported first. Receiving a box counts for its tubes, unless that was over an hour before their first
// swab or packing. It counts for a reused barcode only if that sampling was packed too. A forwarded box
// transfers its tubes. A repacked box does not transfer tubes that had already reached a lab, provided that
// the packing is uploaded before the reception.
//
// # Which county owns a swab
//
// Both the site's county and the row's `division` own it, even after reassignment. With neither, the
// province does. A site's county is its registered `division`, or else the prefix of its ID; a county takes
// precedence over its city. A row's `division` defaults to the booth's. Reopening a site without `division`
// keeps its county. A county cannot open another county's site, or an ID that another county's booths
// recently used for single uploads.
//
// # Who can act
//
// Booths see their own site, officers their territory, and labs the tubes that they own or reported on.
// Nobody else can correct, seal or pack a tube (`scope_forbidden`). Doses follow the same rule. A booth
// without a unit cannot register for a site ID of another county.
//
// # Who approves
//
// The approver's territory must be a county or larger, and cover every affected swab. They cannot be the
// proposer, an affected person, or an operator named in the rows. They see each person's outcome before and
// after, with the colour that this swab alone would give. Names come from display, and may be unavailable.
//
// # Repeated proposals
//
// The same row is the same proposal while it is pending, at either carrier. Another pool or time makes a
// second proposal. If the effect changes, approval gets `proposal_outdated`. A keyed retry is a `duplicate`
// after approval, and `proposal_ended` after any other ending.
//
// # After a partition
//
//   - One carrier accepted a positive; the other, another lab's higher revision, whose approver saw no
//     positive. Outcome: a conflict, listed in `positives-taken-back`.
//   - One carrier accepted a positive; the other, a void or reassignment of the swab. Outcome: the change
//     stands. If the positive came first, it is listed in `positives-taken-back`.
//   - One carrier accepted a positive; the other, a swab that starts a new sampling. Outcome: the times
//     decide, with a `stray` task for the earlier sampling.
//   - One carrier accepted a positive; the other, a void single swab restored as pooled. Outcome: the
//     change stands, with a `stray` task if the positive came first.
//   - One carrier accepted a positive; the other, a revision that moves the swab to after the test.
//     Outcome: the change stands, with a `stray` task.
//   - One carrier accepted a reassignment; the other, another reassignment of that swab. Outcome: both
//     people get the result (`rebound_twice`). Void the wrong swab.
//   - One carrier accepted a single swab; the other, the same swab as pooled. Outcome: a positive is the
//     person's own, with a `stray` task if the tube shows the pooled row. A negative is a pool's.
//   - One carrier accepted a single swab; the other, another person in the tube. Outcome: a negative is a
//     pool's, of 5 by default. A positive also creates a `stray` task.
//   - One carrier accepted a correction from pooled to single; the other, another person, in the same five
//     minutes. Outcome: a negative counts as single, and the tube has a `pool` conflict.
//   - One carrier accepted a swab and its void; the other, another scan of that person. Outcome: both are
//     void. A positive creates a `stray` task.
//   - One carrier accepted an approval; the other, a refusal or withdrawal. Outcome: the change stands as
//     `contested`, with a `stray` task unless all results are negative.
//
// # Repeats and times
//
// A fact is identified by its content, so a row sent twice is one fact. `nucleic/nucleicpb/nucleic.proto`
// lists the identifying fields. If other fields differ, the earlier time wins.
//
// A repeated result is stored again if it has a later `reported_at`, or was tested over an hour apart. The
// first report's times count. A fifth identical negative is a duplicate. If the first four are later
// withdrawn, send the fifth again.
//
// Heavily reused barcodes cost more, because each write reads the barcode's history. Nucleic caches open
// tubes in up to a quarter of `memory_mib`, about 60,000 tubes of 20 under `qianma up`.
//
// The API replaces a document number with a pseudonym. The number is kept encrypted for a few days
// (particulars.go). A correction that awaits approval also keeps it masked.
//
// A withdrawal that lacks a time is dated before the reports of the same test that follow it in its request. A retry
// of the request therefore cannot retract those reports.
//
// # Reused barcodes
//
// Each filling of a tube is a "sampling", called a use in the code. Samplings are inferred from times, with
// swab times rounded down to five minutes. The order in which rows arrive does not matter.
//
//   - A swab 12 hours after the previous swab, or over an hour after a result: belongs to a new sampling.
//   - A result: belongs to the last sampling that started before `tested_at`.
//   - A higher revision: belongs to the same sampling, where it replaces the first result.
//   - A revision, correction or withdrawal whose `received_at` is in an earlier sampling, and not after all
//     that sampling's tests: belongs to that earlier sampling.
//   - The same, with `received_at` at 00:00:00 China time, which means the whole day: belongs to the last
//     sampling started by the end of that day. If two started that day, the last before the test.
//   - A second result with the same revision, tested over 12 hours after the first: belongs to a sampling
//     whose swabs have not arrived.
//
// `received_at` is ignored if the lab gave the same kind of old value on a later sampling's first result. A
// void first result shows this until that sampling has another.
//
// In the last case, a non-negative result counts as a conflict for the earlier sampling's people. The
// conflict ends when the swab arrives, or the lab withdraws or revises the result.
//
// Results also conflict when another lab reports a non-negative after a higher revision, or before an
// unapproved higher revision, or reports a positive after an approval that saw none. None of these rules
// weakens a positive.
//
// # Ambiguous rows
//
// Under `enforce`, a row is ambiguous in these cases:
//
//   - Its `received_at` is over an hour before its sampling, or 13 hours before a barcode's first sampling.
//   - There are signs of a later sampling whose swabs have not arrived: a waiting result, or a
//     `received_at` over 12 hours after a test. For the same lab's first result and its revisions, one hour
//     is enough. Another lab's revision is no sign, because it may be a confirmation.
//
// A revision, correction or withdrawal tested after the second sampling began is also ambiguous, unless one
// of these holds:
//
//   - Its `tested_at` equals that of an unambiguous result in exactly one sampling. A confirming lab should
//     send the first lab's `tested_at`, and no `received_at`.
//   - Its lab has a first result in the sampling during which it was tested. If the lab also reported on an
//     earlier sampling, `received_at` must fit only one of them.
//
// What happens to an ambiguous row depends on its outcome:
//
//   - A negative or withdrawal: rejected with `use_unclear`. If it has the `tested_at` of the lab's own
//     ambiguous result, it awaits approval instead.
//   - Anything else: accepted with `use_in_doubt`, and assigned to a sampling as usual. If it lowers the
//     risk, it awaits approval.
//
// # Samplings that were never tested
//
// An untested sampling has no result to end it, so its people can be shown the next sampling's result.
// Where there are signs of this, a positive or conflict still counts, and also creates a `stray` task.
//
//   - The next sampling started within 12 hours of the last swab, so the two count as one. Task: for each
//     site, if there are several. Fix: void the untested swabs.
//   - The next sampling has no valid swab yet. Task: none; this looks like a slow lab. Fix: upload the
//     swab. If the result is not negative, the swab awaits approval.
//   - The next sampling was swabbed up to an hour after its reception and test, because clocks differ.
//     Task: for both samplings, until the next has a result. A negative shows as pending meanwhile. Fix:
//     correct the wrong time.
//   - The next sampling has a swab that a `revision` moved from inside those 12 hours to outside; both
//     times count. Task: for the untested sampling. Fix: correct the swab with `rebind`.
//
// Except in the third case, a negative counts for the untested people too, without a task.
//
// # Other stray tasks
//
// A wrong scan can start a false sampling that takes an earlier sampling's result. Voiding that scan gives
// the result back. Otherwise, close the task after checking.
//
//   - A row is ambiguous, and not all the barcode's results are negative. The task is for the last other
//     sampling.
//   - A positive or conflict follows untested samplings. The task is for each untested sampling just before
//     it.
//   - All of a positive sampling's results could be reruns: corrections, revisions, or tests within 12
//     hours. The task is for the last tested sampling before it.
//   - A positive revision was tested before its sampling's first result, or received before its swabs. The
//     task is for the last tested sampling before it.
//   - `received_at` assigns a positive to an earlier sampling. The task is for the sampling during which it
//     was tested. Its own result ends the task if an earlier result has the same `received_at`.
//   - A positive was tested 12 hours or more before the first swab and reported after it, or the first swab
//     was moved to after the test. The task is for the swab's county. The result colours nobody.
//   - A positive's sampling has only void swabs. The task is for those swabs' county. The result colours
//     nobody.
//   - The same, and the sampling before it was never tested. The task is for both that county and the
//     earlier sampling's county, whose people are shown the result. Void their swabs if it is not theirs.
//
// The last case also arises when a void meets other swabs from the same five minutes across a partition. A
// sampling with only void swabs and no first result is treated as a wrong scan, so its revisions belong to
// the sampling before. If each carrier accepted a different time for a swab during a partition, nucleic's
// view of that barcode can differ from the codes.
package rules
