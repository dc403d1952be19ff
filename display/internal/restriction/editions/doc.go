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
//
// Start at [Table.Follow], which reads a row at its upload. A [Reviser] reads rows again when
// lists are approved out of order, and an [Undoer] does so when a list is withdrawn.
package editions
