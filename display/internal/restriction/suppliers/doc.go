// Package suppliers tracks who must send lists and how often, and reports who is overdue: in the response
// for a code, on a route and in metrics. It changes no colour, and stores no personal data.
//
// A supplier is an organisation that owes lists at a fixed interval. A delivery is a list, or a notice
// that there is nothing new. A peer is another province that exchanges records with this province. A
// supplier or peer is silent while it is overdue.
//
// For example, a supplier is due every 24 hours, and its last approved list was opened on Monday at
// 08:00. It becomes silent on Tuesday at 08:00. A list with new rows that is opened at 09:00 ends the
// silence once it is approved, and the next delivery is then due on Wednesday at 09:00.
//
// # Deliveries
//
//   - There can be 64 suppliers, each due within 1 to 744 hours. Retiring a supplier keeps its lists. After
//     a partition, the later decision wins.
//   - Before the first delivery, the time runs from the last change to the supplier. Time without an
//     outbreak does not count.
//   - A list counts until it is withdrawn, even with rejected rows. It counts at once if all its rows are
//     already in force or handed over, and keeps counting if rows are added.
//   - Without `--as-of`, a delivery is dated when its list was opened, so resending a file does not refresh
//     it. An older delivery changes nothing.
//   - An unknown or retired supplier, a future date, or a date over a year old opens no list.
//   - `nothing-new` cannot be undone. Deliveries expire with the class `measures`.
//   - A code names an overdue peer only to people about whom that peer is queried.
package suppliers
