// Package office is the write path that display's handlers share. It parses a request, lets the handler
// read the stored state, checks the caller's authority, and commits the resulting rows. Rows that need a
// second person are proposed instead.
//
// A [Row] is one fact to commit, or the error that replaces it. A [Snapshot] is the read transaction of a
// [Request]. A caller "covers" an office if the caller's division is that office or contains it.
//
// For example, an officer of county 520103 releases a restriction. [Write] decodes the body and opens a
// Snapshot. The handler calls [Request.Sign], builds the fact, and passes its row to [Request.SubmitOne].
// If 520103 imposed the restriction, the row becomes a proposal. If the neighbouring county 520102 did,
// the request is refused; an officer of their city, 520100, covers both.
//
// Of the packages that serve routes, it imports only approvals. A Request and a Snapshot belong to one goroutine.
//
// # Offices
//
// An office is a division. Padding its code with zeros to 9 or 12 digits names the same office. Proposer
// and approver must both cover every office that a decision concerns, or they get `scope_forbidden`. Under
// `observe`, such a request is served and counted. The offices are:
//
//   - Release: its `source`, and that of each restriction that it ends. Only the province can release an
//     unknown ID; others get `restriction_unknown`.
//   - Discharge, link, erasure, preservation order: its `source`, and the county of each document.
//   - Unlinking: the same, and the office that made the link.
//   - Correcting a declaration, application or guardian; binding a guardian: the person's county.
//   - Entering an application; issuing a sign-in code: the person's county or one of its townships. Any
//     office can enter an unrestricted person's first application.
//
// A county can limit a restriction's `scope` to a place that contains it or lies within it. Other scopes
// need the province. An unknown county gets `division_unknown`. Listings and bulk releases omit other
// offices' records.
//
// # The person's county
//
// The first of these that is known applies:
//
//  1. The home in their application or in an active list. For a discharge, the swab's county also
//     qualifies.
//  2. Where a positive test of theirs was swabbed.
//  3. An office that restricts them.
//  4. The county in their resident number, if the number is stored or sent.
//  5. For a link or correction by pseudonym, where they were last swabbed.
//
// Unknown counties, and codes of a whole city or province, are skipped. If nothing is known, the province
// discharges, the other document decides a link, and any office can correct. If the answer depends on a
// swab that cannot be read, offices below the province get `unavailable`.
//
// While anything colours the code, the county is fixed as of the oldest reason's start: a positive's result
// time, or a restriction's start but not before it was sent. Only requests for help follow a new address at
// once.
package office
