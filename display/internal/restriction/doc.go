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
//
// # Terms
//
// All of these packages use the following words:
//
//   - A reference is an office's own number for a restriction or list. What is sent again under the same
//     reference is a new edition, and replaces the previous edition. The manual calls it a version.
//   - An event is one real cause for a restriction, such as one contact with one infected person. That
//     infected person is the row's case, and is named in its evidence.
//   - A lead is a list's row with only a telephone number. Its match is the restriction that is imposed
//     once the person is identified.
//   - A join links two documents of one person, and a parting unlinks them.
//   - A rules.Held is a stored restriction with its status. State.Held has the restrictions that were put
//     in force, including ended ones. State.Waiting has the rows of lists that are pending or withdrawn.
//   - In a restriction, At is when it was sent, and From and Until bound its term. Times are Unix milliseconds.
package restriction
