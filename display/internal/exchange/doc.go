// Package exchange shares travellers' tests, doses and restrictions with other provinces.
//
//   - protocol defines the messages that provinces send each other.
//   - peers keeps the trusted provinces and their keys.
//   - exchanger sends and receives the messages.
//   - travel stores what other provinces have stated about a traveller.
//   - arrivals takes a traveller's declaration of arrival.
//   - paperreport takes another province's test that officers enter from a report.
//   - visitortask makes tasks of visitors' positives and restrictions.
//
// The "receiver" is the province where a person arrives. The "sender" answers its queries with
// "statements".
//
// Package travel defines the other terms.
//
// # Example
//
// A traveller comes from Hunan (the sender) to Guizhou (the receiver):
//
//	day 0   The traveller declares the arrival. Guizhou queries Hunan, which replies with a statement.
//	day 3   Hunan restricts the traveller as a close contact until day 17, and sends a new statement.
//	        Guizhou's own rule set gives the restriction its level.
//	day 14  The query expires. The restriction is still in force, so Guizhou sends a daily "check".
//	day 15  Hunan releases the traveller. Its next statement ends the restriction, and the checks stop.
//
// # Limits
//
//   - For a restriction under a linked document, a received result reliably restarts the count for only 28
//     days. It is not kept for time that later rules add.
//   - After an arrival ends with nothing open, a corrected negative is received only through a new arrival.
//   - The first check waits for the next full pass. An item that reopens on the day of its last check waits
//     for the next day. A check must be answered within three days.
//   - An old file imported after an erasure can fail with `unknown_handle`. Its other rows are accepted.
//
// These figures are from single runs on a busy two-core virtual machine:
//
//   - `make bench-exchange` (100 results, HTTPS, `enforce`): from result to the peer's code: median 225 ms,
//     p99 435 ms.
//   - `make bench-travel ARRIVALS=1500` (`observe`): CPU for an arrival: 4.2 ms at the sender, 5.2 ms at
//     the receiver. For a later statement: 0.7 and 1.4 ms.
//
// A province with 100,000 arrivals a day has not been run. By calculation, its full pass would take six
// hours.
//
// # Visitors
//
//   - A peer's newest eight QR keys count. They cannot sign an offline restriction list, and the peer's own
//     peers are not trusted.
//   - An offline gate rejects a peer's new key until it reconnects. It accepts a distrusted peer until its
//     stored keys are seven days old.
//   - `qianma code verify` knows peers with `--endpoint`, or with `--keys` and a saved `/v1/keys`. A peer's
//     non-green code fails as `undecided`.
//   - The person's county enters a test; without a county, any office can. Only the entering office voids
//     it, and a voided test cannot be resent.
//   - A negative also needs authority over each office whose restriction ends by tests, that could set
//     aside a visitor's result, or that entered a visitor's positive in the last 14 days. If that changes,
//     it gets `proposal_outdated`.
//   - An entered negative yields to its province's own result for the same minute. A document takes 32
//     entries in 14 days, one for each sampling time.
//   - Entered tests are not sent to peers or counted as swabs. They can be appealed and discharged, and
//     expire with other tests.
//   - Without `places`, the phone's arrival has no destination, so the province decides for a visitor
//     without a county.
package exchange
