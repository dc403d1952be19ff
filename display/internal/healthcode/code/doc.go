// Package code shows codes: the hot path of display.
//
// It promises that a code is answered whatever else is dead, that what rests on something
// unknown is neither green nor cached, and that a reader who sends `seen` back is never shown
// the past unawares. It imports no other part and writes no fact. How a colour comes about is
// package colour's. What it keeps are caches bounded in bytes, which may be lost at any moment.
//
// # Unknown is never green
//
// If any input to a code is unknown, a code that would be green is yellow with "Data missing"
// (`restrictions_stale`). Such a response is not cached, has `data.blind`, and has no offline token. A code
// server returns 503 instead. This applies to every route that returns a colour. The only exception is an
// overdue supplier or peer.
//
//   - A replica has not caught up since it started, with its leader and with the other carrier if
//     reachable. This affects everybody in its shard; everybody, if the shard holds lists and rule sets.
//   - A read fails. This affects that person. Decisions, appeals and consents get `unavailable`.
//   - This build cannot read the current rule set. This affects everybody.
//   - A list's header is missing, or an approved list's rows are still arriving. This affects people with a
//     row on that list.
//   - Any of these applies to a linked document. This affects that person.
//   - A person has over 512 test rows within the rules' periods (`tests_cut`), a barcode with over 32,768
//     rows, or over 8 documents. This affects that person.
//
// A stalled replica answers with its data's age for a minute, and then returns 503. After a start, a
// request waits up to two seconds for a replica to catch up. `/readyz` waits up to 15 seconds, plus one
// second while new lists are counted.
//
// A client that sends `seen` gets data at least that new under all the person's documents, or the warning
// `older_than_seen`. The warning also appears when only a linked document's tests come from the last-known
// copy.
package code
