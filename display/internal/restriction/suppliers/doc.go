// Package suppliers knows who has to hand in lists and how often, and says which supplier or peer is
// silent: in a code's answer, on a route and in metrics. It changes no colour, and knows no person.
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
