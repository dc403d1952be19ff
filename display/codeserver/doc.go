// Package codeserver is the daemon that shows codes to phones, gates and booths, and does nothing else.
//
// It is no member of raft. It follows display's facts into a mirror on its own disk, gets tests from
// the middle stores, and evaluates them with the same code as a display. It goes on answering, with
// the age of its data, when every display is dead or slow. Where it lacks data it refuses, so that
// the client asks elsewhere: it shows nobody green, and nobody yellow, for that reason.
//
// Read handler.go for the routes, follow.go for how facts arrive, and freshness.go for how old
// they are. See docs/internals/codes.md.
//
// # The age of the data
//
// Once a second (every three seconds while a display hangs), a code server asks one display of each carrier for
// a checkpoint: how many facts of each origin the display holds, and how long ago those were all the facts.
// When the mirror holds the same facts, it inherits that age. A display that is empty, starting or being
// restored gives no age. The checkpoint also says how many tests the province is known to have had, so that a
// middle store that has lost data is not believed.
//
// The code server saves its own checkpoint in `checkpoint.json` after each batch of facts. The mirror is
// flushed within about six seconds, so after a crash the file tells whether facts were lost.
//
// In each of these situations, a request gets:
//
//   - Displays are dead, frozen, unreachable or without a leader: the code, with its age. It is `stale` after
//     the rule set's `data.fresh_seconds`.
//   - The data is too old for the rule set to allow green: 503, unless something is known against the person.
//   - The mirror is up to a minute behind a reachable display: the code, with its age.
//   - The mirror is further behind a reachable display: 503.
//   - The process has just started: 503 until it holds what the displays and code servers that answer within
//     2 s hold. If none answers, it serves from its own checkpoint.
//   - The mirror is empty, or a crash has lost facts: 503 until a display or another code server has
//     resynchronised it.
//   - No middle store answers in time: the code from the last-known copy. 503 if only missing tests keep the
//     person from green.
//   - No middle store answers, and the copy may lack positives (see source.Follower): 503 in place of green.
//   - The person is on a list whose rows are still arriving: 503, unless something else is known against the
//     person.
//   - A device has no session in the mirror: the code server catches up with the displays first, since the
//     device may just have signed in. Then 401, or 503 if no display confirms.
//
// A code server therefore shows nobody yellow for lack of data. That last resort is left to the displays.
//
// The metric `qianma_codeserver_data_age_seconds` is the data's age. `/readyz` fails while the code server is
// catching up with a peer. If no process knows the restrictions, as before a restore, it passes after about
// 17 seconds, and requests still get 503. For up to ten minutes after a start, `/readyz` also waits until the
// sessions are in memory; codes are answered meanwhile.
//
// # Memory
//
// The heap stays within `memory` (at least 256 MiB), plus 32 KiB for each connection. Live objects may use 55% of that,
// and sessions up to two fifths, less 32 MiB. In a wave of infections, the mirror's caches, remembered positives (16
// MiB) and about 10 bytes for each listed person grow, and the cache of tokens shrinks to make room.
//
// Bookings (16 MiB, about a million) and notices (8 MiB, about 600,000) are copied in the background, and can be
// minutes old. Beyond those limits, the latest days and the oldest searches are omitted.
package codeserver
