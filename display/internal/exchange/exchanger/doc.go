// Package exchanger sends and receives the messages between provinces, over HTTPS or in a daily file.
//
// Requests from citizens and offices never wait for a peer. Only this province's own tests, doses and
// nationally recognised restrictions are sent. Everything in memory can be rebuilt from facts, so a new leader
// simply offers everything again. See docs/features/exchange.md.
//
// # Terms
//
// Package travel defines questions, statements, checks and marks. In addition:
//
//   - A row is one question, cancellation ("end"), statement or notice. A message carries rows of one type.
//   - A notice tells the national hub of a restriction without being asked.
//   - A receipt has a result for each row. It is durable if both of the peer's carriers have the rows.
//   - A lane is the queue of rows for one peer, and a line is the lane's HTTP client.
//   - A pass is a background scan that offers every row again, to repair losses.
//   - A hello is a heartbeat that also carries the province's current QR keys.
//
// For example, a lab reports a result for a person whom a peer follows. sender.step learns of the change from
// the middle store. Service.gather reads the person's records, and sender.queueStatementsOf puts a new
// statement in the peer's lane. The lane sends the statement, and removes it when a durable receipt arrives.
//
// # Without an outbreak
//
// The province accepts no arrivals, sends no queries, and tells the hub of nobody new. A peer's new query
// gets `no_outbreak`, and is not stored. Peers stay trusted, and file peers still need their daily file.
//
// Existing queries run to their end, so releases and corrections are still sent. Ending an outbreak
// releases nobody at the peer. Later doses are not sent. Tests and restrictions dated up to seven days
// after the ending are sent, because the other carrier may learn of the ending late.
//
// After a new declaration, refused peers ask again in their next full pass. An arrival whose final check
// cannot be made stays `checking` until day 28, which delays an erasure.
//
// # Files
//
// An import treats a file according to its state:
//
//   - Modified, truncated, for another province, from an unknown key, or over 14 days old: refused.
//   - Repeated: takes only rows that were refused before.
//   - Late, the second of its day, or after a missing day: accepted with a note; the newer statements
//     count.
//   - With invalid rows or queries over the quota: takes the other rows, and exits with an error.
//
// # Failures
//
// At each carrier, the leader of display's shard 0 sends, and any display receives. Codes read only stored
// data. `make exchange` tests these cases.
//
// Faults have these effects:
//
//   - A peer is unreachable: up to 20,000 rows queue for it, and the rest are found again later. Other
//     peers are unaffected.
//   - A carrier is lost: the other carrier does all the work.
//   - The sender's carriers are partitioned: both statements count. The higher-risk result wins, and a
//     release at either counts.
//   - The receiver's carriers are partitioned: the sender delivers to both.
//   - The leader or its middle store changes: it rereads all followed people on a quarter of a core, which
//     delays their new results.
//   - A message is lost, or is unsettled after ten responses: a full pass offers everything again, at 125
//     people every two seconds, with ten minutes between passes.
//   - The sender loses facts permanently: statements based on them end at the first pass, at least ten
//     minutes later, that finds both carriers caught up. While a carrier is missing, voids and list
//     withdrawals do not count: set those records aside.
//
// # Synthetic people
//
// A peer cannot ask about a resident number in the range that is reserved for drills and load tests.
package exchanger
