// Package references relates the restrictions that have the same office and reference, under one document
// and across linked documents. It only reads the states that it is given.
//
// # Terms
//
// A row is one restriction. Its reference is the office's own name for it or its list. An office sends a
// list again under the same reference as it changes, and each upload is a version (in the code, an
// edition). An event is what a row is about, such as one contact with one case: see package event. A match
// is a row for a person who was identified from a lead.
//
// For example, for one person under one reference:
//
//	1 March  Version 1: close contact from 1 March.
//	2 March  Version 2: secondary contact from 1 March. It replaces version 1, and is the same event.
//	3 March  An officer proposes to release the person.
//	4 March  Version 3: confirmed case. That is a new event.
//	5 March  The release is approved. It ends the contact, and the case stays in force.
//
// # References
//
// Under one office and reference, the newest version applies once its `from` has come. A version is one
// list's rows, or the rows imposed at one moment. Within a version, the highest level and latest end count.
// If a later version of at least the same level is scheduled, the code shows its end.
//
//   - A row that changes nothing is a `duplicate`, even if tests or `shorten` have ended the original.
//     State a new `from` to restrict the person again. It is no duplicate if it replaces a higher-risk row
//     that a rule service or lead added.
//   - A proposal shows the rows with another reason or case that it would replace (`lifts`,
//     `replaces_other`). Use another reference to keep both.
//   - An officer's row without `from`, with the reason and evidence of an unexpired row, keeps that row's
//     start, and any end or tests that it omits. To drop the tests, state that `from`.
//   - Without `until`, such a row lasts at least the rules' term from that start, unless its level is
//     lower. A lower-risk exposure ends after its own term, if that is sooner.
//   - A row from a lead never lowers another row.
//
// # Releases and new events
//
// A release closes its reference at the released level and below, so later rows get `reference_closed`.
// Officers can still impose a higher level. A list or rule service cannot, if its row describes the
// released event.
//
// An event released from a lower-risk version does not return with an earlier version. There are two
// exceptions: an appeal against a lower-risk exposure, and a release of such an exposure that left another
// row in force. In those cases, the higher-risk row returns if the lower-risk version is withdrawn.
//
// A release does not end a "new event" that arrived while the release was pending, or during a partition.
// These are new events:
//
//   - Any row, if it has another reason, except a lower-risk exposure with the same start.
//   - Another file's row, if it starts a new term (package lists).
//   - A single restriction, if it has both another start and other evidence.
//   - An officer's row with the same evidence, if it starts after the earlier rows were imposed and had
//     ended by time, rules or tests. While no middle store is reachable, tests are assumed to have ended
//     them.
//   - A rule service's row, if it has other evidence, starts later than the service's previous row, or
//     states a later `from` than officers did.
//   - A rule service's row without `from`, if it is no repeat (package restrictions), and comes after the
//     officers' restriction ended or was withdrawn.
//
// A version without `from` is compared by the start of the row that it replaced. An officer's row with a
// rule service's evidence updates that service's latest unreleased event, unless its `from` selects
// another.
//
// A release that names a row which a new event has replaced leaves the new event in force. If a release
// omits a parallel row with another reason, case or last contact, and that row is no higher in risk or is a
// rule service's, the release ends only the named events. For example, releasing secondary contacts does
// not release close contacts. The approver sees every row that a release ends.
//
// # Linked documents
//
// `GET /v1/restrictions` lists the restrictions under all of a person's documents. A release under any
// document ends them, and closes their reference under every document. An officer's single row without `at`
// replaces its reference's rows under each document that was linked when it was proposed. If it repeats a
// row there, it gets a term of its own.
//
// Unlinking returns `still_joined` if a third document still connects the two. The approver sees the
// resulting colour of every document.
//
//   - While linked, a release or appeal for one document also freed the other. After unlinking: the other
//     is restricted again, and its reference is open.
//   - While linked, a row inherited from the other document's restriction or tests. After unlinking: it
//     gets the start and term that it would have had alone.
//   - While linked, a lower-risk version under the other document replaced a restriction. After unlinking:
//     the restriction returns, unless a release named it or its own document's appeal was accepted.
//   - While linked, an officer discharged a test. After unlinking: it stays discharged.
//   - While linked, a declaration was retracted, or the person was removed from a pending list. After
//     unlinking: no change. Declare again, or send a new version.
//   - While linked, a row was refused, or a match returned `already_ended`. After unlinking: nothing was
//     stored. Send the row again.
package references
