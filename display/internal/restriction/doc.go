// Package restriction restricts and releases named people, singly or by list.
//
//   - restrictions imposes and lifts single restrictions.
//   - lists takes, approves and withdraws lists of people.
//   - listrow parses a row, and fills in the defaults of its list.
//   - listfacts declares the facts in which lists are stored.
//   - editions matches a row with the rows of the list's previous edition.
//   - suppliers tracks who must send lists, and who is overdue.
//   - measures imposes and lifts restrictions for diseases other than COVID-19.
//   - appeals takes citizens' appeals and officers' answers.
//
// A release by negative tests is not stored. colour.Ending computes it whenever a code is evaluated.
package restriction
