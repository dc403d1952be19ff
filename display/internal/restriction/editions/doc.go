// Package editions matches a row of a list with the previous edition of the list. It decides whether
// the row continues a known event, and what the row then inherits. It only reads the states that it is given.
//
// An office keeps a spreadsheet, its table, and uploads the table every day. Each upload is a list, and
// the lists under one reference are the table's editions. Rows have no ids. If Monday's edition has a
// close contact without a start, the term starts on Monday. The same row on Tuesday must inherit
// Monday's start, or the term would never end. But a row with a later contact day starts a new term.
//
// The words of this package:
//
//   - An episode is one of a person's rows, followed through the editions.
//   - A row's case is the infected person whom its evidence names.
//   - A row is handed over when it goes to a list of the county where its person lives.
//   - A lead is a row with only a telephone number. Its match is the restriction imposed once the person is found.
//   - A statement records which cells a row had, so that the row can be read again.
//   - To read a row is to compute its restriction from its cells and from what it inherits.
//   - A revision is a stored fact that replaces a row's restriction after the row was read again.
//   - A restriction stands beside a row if the row's edition omitted it, and has carried it over.
//   - A row is kept out if a revision bars it from taking effect, for example after a release.
//
// For example, these are one person's rows in three editions:
//
//	sent  rows in the file   result
//	Mon   contact of case A  episode 1 starts on Monday
//	Tue   contact of case A  continues episode 1, and inherits Monday's start
//	      contact of case B  episode 2 starts on Tuesday
//	Wed   contact of case B  continues episode 2; episode 1 is carried over beside this row
//
// Start at [Table.Follow], which reads a row at its upload. A [Reviser] reads rows again when
// lists are approved out of order, and an [Undoer] does so when a list is withdrawn.
package editions
