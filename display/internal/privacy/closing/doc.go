// Package closing stores the order to close the province, counts its waiting time, and signs the warrant: the
// document that authorises hosts to destroy their data. The package destroys nothing itself.
//
// Each carrier commits either a cancellation ("calling off") or its signature, whichever comes first. A host
// needs the signatures of all carriers, so a cancellation at one carrier is effective even during a partition.
// See docs/operate/personal-data.md.
//
// With the default wait, a closing produces these facts:
//
//	hour 0         ClosingOrdered  One operator has proposed the order, and another approves it.
//	hours 0 to 72  ClosingWaited   Each carrier commits its elapsed time every ten minutes.
//	after hour 72  ClosingBegun    On request, each carrier signs the warrant, and can no longer cancel.
//
// # The order
//
//   - The data directory's token does not count as an operator (`closing_unnamed`), even under `observe`.
//   - The operators must be independent (`role_forbidden`). Neither may have granted the other alone, and
//     no third operator may have granted both alone, directly or indirectly. Under `one-operator`, grant
//     both with the directory's token.
//   - A province that allows drills accepts any wait from `1s`.
//   - Each carrier measures the full wait with a monotonic clock. Time while all its displays are down does
//     not count, nor do up to ten minutes before that.
//   - A cancellation at one carrier is enough, until both have signed the warrant. If you restore an
//     earlier backup, cancel again.
//   - `qianma status` and `GET /v1/closing` show the order. Display's responses carry `Province-Closes`. A
//     page that saw this header, and gets no response over a week after that time, offers weekly to delete
//     its stored data. Other devices keep their data.
package closing
