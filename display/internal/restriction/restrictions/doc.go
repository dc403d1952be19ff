// Package restrictions imposes and releases restrictions, singly or in batches, releases everybody who
// matches a filter, and discharges people from a positive test. Lists, leads and appeals use it to build
// their rows.
//
// An officer's restriction needs an approver. A rule service, which is an external program, needs none,
// but can impose only what a published rule prescribes. Rule services often report the same event again,
// so much of this package tells a repeat from a new event. For example, with the same office and reason
// throughout, and no reference or stated start:
//
//	Mon  A service reports a contact with case A.  The restriction starts on Monday.
//	Tue  It reports case A again.                  A duplicate: the term does not restart.
//	Wed  Two officers release the person.          The restriction ends.
//	Thu  It reports case A again.                  Refused: that event was released.
//	Fri  It reports a contact with case B.         A new event, which starts on Friday.
//
// Start reading at restrictRow in restrict.go.
//
// A "reference" is an office's own number for a restriction or list. Sending the same reference again makes a
// new "edition". A "case" is the infected person whom a row's evidence names.
//
// These rules describe `enforce` mode. An "event" is one real cause for a restriction, such as one contact
// with one case. "Exposures" are the reasons close contact, secondary contact, same place and time, and
// risk area. docs/reference/scenarios.md has worked examples.
//
// # Basics
//
//   - A restriction's ID is a digest of its content, so the same request at both carriers makes one
//     restriction. Each carrier accepts at most 256 for a person.
//   - A release names restrictions by ID, and may arrive before them.
//   - A scope outside the province is reported, but affects no colour. If the province has no `division`
//     configured, every scope counts.
//   - A scope inside the province affects the colour everywhere, unless the request for the code names a
//     `place`.
//   - With `ends_with`, a discharged result does not restart the count. Voiding one of the negatives brings
//     the restriction back. While test data is missing, the restriction stays.
//
// # Rule services
//
// A rule service cites `rule` and `rule_version`, and imposes exactly what that rule prescribes, without an
// approver.
//
//   - It cannot release anybody, or cite a rule set that was reverted or never current (`rule_unknown`).
//   - Under an existing reference, it cannot lower the level, shorten the term or narrow the scope
//     (`approver_missing`). A row with a higher level, or ahead of a row that has not started, is accepted
//     if it replaces nothing.
//   - Its rows never replace officers' rows, or rows with another reason or evidence.
//   - It must give each new event its own `from` or evidence.
//
// # Copies
//
// A restriction without a reference is a "copy" of another with the same office, reason, level and
// evidence, in any scope. Between two rows of a rule service, the level is ignored. Only a rule service's
// row can be a copy of a row that has a reference. Other restrictions without a reference are independent.
//
// A rule service's row is a "repeat" of an earlier service row with the same office, reason and evidence,
// if one of these holds:
//
//   - It has the same `from`, or a `from` no later than the earlier row's release.
//   - It has no `from`, and arrives during the earlier row's term. After a release, this has no time limit
//     unless the row has a new reference.
//
// The cited rules do not matter. Two different references mean two events. A row without a reference
// belongs to the first reference with which it was repeated.
//
// The result of a repeat depends on what happened to the original row:
//
//   - Was released: `reference_closed`.
//   - Was replaced by officers: `duplicate`. It can still correct the original if the replacement is a list
//     or has not started.
//   - Has its level or term from reverted rules: it corrects the original (package rulesets).
//   - Was shortened by rules: `duplicate`.
//   - Exists only under a linked document, or was replaced or shortened there and would be extended:
//     `event_joined`. Send it under that document, and again under its own if they are unlinked.
//   - Otherwise: it keeps the start. It is a `duplicate` unless the rules now prescribe more, or it adds a
//     scope or reference.
//
// If two linked documents both have rows, correct each. A decision about a row applies to all its repeats
// with the same start. Rows without `from` that arrived before a link, or on both sides of a partition,
// have different starts, so a release must name each.
//
// A repeat, or a row with neither `from` nor reference, is dated on arrival, whatever its `at`. The same
// applies to copies and further rows of a reference, unless officers have decided about the event, or the
// service's next row has started, since that `at`. A release is dated when it was proposed.
//
// # Events that people have imposed
//
// A rule service cannot add to an event that officers imposed. Its row describes their event if office,
// reason and evidence match, the references do not differ, and one of these holds:
//
//   - Its `from` equals theirs, precedes their event after that has started, or is no later than their
//     release.
//   - It has no `from`, and arrives during their term, or the rule's term from their start. After a
//     release, this has no time limit unless it has a new reference.
//
// The result depends on the officers' rows:
//
//   - One was released, and no active row gives what the rule does: `reference_closed`.
//   - One gives this document at least the rule's level, scope and end. Without `from`, the term counts
//     from their start or contact day: `duplicate`. Whatever ends their row ends the event.
//   - They give less, or are under a linked document: `event_decided`. An officer must propose the
//     difference.
//
// The service can still repeat or correct its own row, with that row's `from`, scope and reference. Pending
// proposals and withdrawn lists are not decisions, except for rows that were released. A service row sent
// before the approval reached its carrier is a separate restriction. It can outlast the officers' row, and
// only a later version under the same reference replaces it.
//
// # Discharges
//
// A discharge ends the effect of one positive test. A later positive counts again. The test must be known
// as positive or conflicting under a linked document, or the request gets `test_unknown`. Under `observe`,
// a discharge with `sampled_at` is accepted anyway, with that code as a warning. Under `enforce`, a
// discharge without `sampled_at` gets `conflict` if the barcode's newest positive is discharged and an
// earlier positive is not.
//
// An officer's discharge of a positive identifies the swab and the result by their times:
//
//   - If either the swab's time or the result is corrected, the positive stays discharged.
//   - If another result arrives for the tube, the positive stays discharged.
//   - If both are corrected; or the swab's time is corrected and the discharge came before the result, the
//     positive counts again.
//   - If the pool turns out to be the person's single swab, the positive counts as their own result, unless
//     the discharge was made under `observe`.
//
// An accepted appeal, or the discharge of a conflict, covers exactly the results that existed when it was
// filed:
//
//   - If a contradicting negative arrives or is withdrawn, the test stays discharged.
//   - If a covered result is withdrawn or overruled, and then counts again unchanged, the test stays
//     discharged.
//   - If another lab's positive, a higher revision, a correction or a contradicting inconclusive result
//     arrives, the test counts again, and creates a task.
//   - If the pool turns out to be the person's single swab, the test counts as their own result.
//
// A revision counts even if it repeats the outcome and `tested_at`, because labs confirm retests that way.
// The same report sent twice is one result, with or without seconds in its times.
package restrictions
