// Package code shows codes: the hot path of display.
//
// A code is answered even if other subsystems are down. A code that depends on unknown data is neither
// green nor cached. The package imports no other part and writes no fact. Its only state is caches, which
// are bounded in bytes and may be lost at any moment.
//
// # How a code is made
//
// Handler.render fills an [Evaluation] in three steps:
//
//   - find loads the inputs: the rule set and the person's record from the local replica, tests and doses
//     from a middle store, and the same for each linked document. Each [Contributor] then adds its own.
//   - evaluateAndSign has package colour compute a verdict from the inputs (Judge), and signs the QR
//     token.
//   - appendAnswer writes the JSON response.
//
// A verdict is blind if an input was unknown. An opening is the one request with which a phone gets
// everything that it needs to show a code. To shed a request is to refuse it because of overload.
//
// Every response has a value `seen`, which says how much data it reflects, and the client sends it back.
// For example, a phone is shown red by a display that has three facts about the person. It next asks a
// display that has only two. That display waits briefly for the third fact, and warns `older_than_seen` if
// the fact does not arrive. So a client is never silently shown older data.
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
//
// # Overload
//
// Urgent codes are refused last, and so are gates' checks without `current=true`. A code is urgent in any of these cases:
//
//   - The opening has `urgent=true`.
//   - The phone has no saved code, so it sends no `seen`.
//   - The person is restricted, or this process knows that they are positive.
//   - The person's last code was not green.
//   - The person has newer facts than the phone has seen.
//
// The process must identify the person before it can refuse a code as not urgent. `GET /v1/code` therefore
// checks the access token first. `GET /v1/opening` checks the session, which needs no signature check.
//
// Overload can make lookups at the middle stores time out, which must not turn healthy people yellow. An
// overloaded process therefore also refuses a code that would be yellow only because tests are missing or old,
// or that is older than the phone's saved code. This lasts until two seconds after its last refusal. A
// restricted person still gets their code.
//
// Each code says when to ask again, in `refresh_after_s`: 30 seconds, or 120 for a green code while the process
// is overloaded. It is shorter near a risk area, except under overload.
//
// # Limits
//
//   - Cache of finished answers: 1/64 of `memory`.
//   - Cache of tokens: a fifth of `memory`, and at least 64 MiB. In a code server, it instead gets what the rest
//     of the heap leaves; see footprint.Budget.
//   - Last-known copy: `last_known_mib` on disk: 16 GiB, which holds 38 million people twice.
//   - People waiting for a middle store: 16,384; beyond that the last-known copy answers at once.
//   - Codes evaluated at a time: 4 for each processor, so that calls to middle stores and raft are not starved.
package code
