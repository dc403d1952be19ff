// Package tubeuse decides which tube a result is about when a label is reused.
//
// A result names a tube's label (barcode), not a swab, and labels are reused: on the next
// roll, or on a washed tube. Each sampling under a label is a [Use]. [Append] divides a
// label's swabs into uses, and [Uses.Assign] gives the uses their reports. Then
// [Uses.OfSwab] and [Uses.OfReport] say which swabs and reports belong together.
//
// The rules see times, labs and revisions. They do not see whether a result is
// positive, or in which order facts arrived. All times are Unix milliseconds.
// Package nucleicpb converts its facts to a [Report], and computes each use's verdict.
//
// # Rules
//
// The rules are frozen: changing a rule changes whose stored results are
// positive. Each rule has an example.
//
//   - Gap: a swab opens a new use if the previous swab is at least 12 hours older.
//   - Tested: a swab also opens a new use more than an hour after a test of the
//     previous use. A result belongs to the last use opened before its test.
//   - Late: a result tested more than 12 hours after its use's first test needs
//     a higher revision to count. Otherwise it waits for a swab.
//   - Rerun: a revision belongs to the use in which the lab received the tube,
//     even if the label was reused before the test.
//   - Wrong scan: a voided swab opens no use, unless its tube was tested.
//   - Doubt: a result whose times also fit another use stays in its use, and an
//     operator should check it.
package tubeuse
