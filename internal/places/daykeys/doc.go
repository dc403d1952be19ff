// Package daykeys keeps the keys that encrypt each day's trips and visits.
//
// A key, or a share of it, is stored only in its holders' directories, and is not used after its 14 days. It is destroyed
// once it has expired both by the date and by the elapsed time that its holders have counted.
//
// # Faults
//
//   - All clocks jump ahead: no key is destroyed early. Keys that look too old are not used.
//   - All clocks are slow: keys stay that much longer.
//   - A process is down: it keeps its shares until it hears from a peer.
//   - All of places was down: if all reachable peers agree on the date, up to 90 days of downtime count towards
//     a key's age. Starting with all clocks ahead therefore destroys keys early. In other cases, overdue keys
//     are disabled, and an alert fires.
//   - The counter `days/left.json` is unreadable: the process takes a peer's. Without a peer, its keys stay up
//     to 15 days longer.
//   - The carriers are partitioned: each creates and destroys keys alone.
//   - All disks are lost, or only one host's shares survive while every process is down: all trips, visits and
//     searches are lost.
package daykeys
