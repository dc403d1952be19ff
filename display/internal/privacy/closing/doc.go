// Package closing keeps the order to close the province, counts its waiting time, and signs the
// warrant for which hosts destroy their data. It destroys nothing itself.
//
// A carrier commits either a calling-off or its signature, whichever comes first, and a host
// needs the signatures of all carriers. So a calling-off that one carrier has taken holds, also
// behind a cut line. See docs/operate/closing.md.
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
