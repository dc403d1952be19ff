// Package roster finds the people who are restricted now, by office, county, reason or list. Like a
// person's code, it omits restrictions that negative tests have ended.
//
// [Roster.Find] works in two steps. The [Index] names candidates, and may name too many. Each candidate's
// record and tests are then read and checked against the filter. For example:
//
//	event                           candidate  found
//	a list's row is uploaded        no         no  (indexed, but its list is not in force)
//	the list is approved            yes        yes
//	negative tests free the person  yes        no
//	the row's term ends             no         no
//
// The package writes no fact, and codes do not depend on it. If no middle store answers, nobody counts as
// freed, and records have TestsUnknown set. A Roster and an Index are safe for concurrent use.
//
// # Who is restricted
//
// `GET /v1/restricted` shows an office the people whom it restricts or who live in its territory, and
// audits each person. A short page can still have a `next`. People freed by tests are omitted; while no
// middle store is reachable, they are listed with `tests_unknown`.
//
// A person's division is the first of these that is known: their row's, their application's when the
// restriction began, where a lead found them, or the imposing office. Other provinces and unknown counties
// do not count. A city's or province's code counts only if it is narrower than the office. Tasks and
// offline restriction lists use the same division.
//
// Names and telephones are encrypted separately for each office. A list's officers see those that their
// office has sent. Other names, and all names for approvers, are masked. Tasks prefer the list's details, then the application's, then a linked
// document's.
//
// Each display builds its [Index] after a start. Until the index is ready, requests scan all records.
package roster
