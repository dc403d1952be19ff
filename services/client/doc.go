// Package client calls a Qianma province over HTTP. It imports the standard library alone.
//
// A Client finds a node that answers, at either carrier. It gives each write an idempotency
// key and repeats it with that key, honours Retry-After, and sends and renews the caller's
// pass. Register, Report and Vaccinate upload rows in two steps: they return when one
// carrier has committed the rows, and Upload.Wait when both hold them. Keep your own copy
// until then. Do and Try reach every other route; Send asks one node once.
//
// No error of this package holds a request's body or query.
//
// # Failover and retries
//
//   - A process that failed is tried last for 15 seconds. A process that timed out is tried last for 30
//     times the timeout. After two timeouts at one carrier, all of that carrier's processes are tried last.
//   - A Client has a retry budget, which its callers share. It holds up to ten retries, and gains one for each
//     success and one each second. `Do` waits for it before each new round. After status 429 or 504, the next
//     process is tried only if the budget allows. Failover from a process that is down needs no budget.
//   - The client waits out `rate_exceeded`, and does not try to evade it at another process.
//   - `Upload.Wait` does not resend rejected rows. The receipt keeps the conflicts and warnings of the
//     first response.
//   - Once an attempt has ended in `unknown_outcome`, that remains the error's code even if a later attempt
//     is refused. The error wraps the refusal.
//   - Give a withdrawal both of its times. Otherwise the other carrier may be unable to recognise a retry.
//     The row is then accepted with the warning `unknown_outcome`, whatever `Replicated` says, and you must
//     check the tube.
//   - A decision that one carrier refuses because its proposal has ended (`Error.ProposalEnded`) is not
//     sent to the other carrier.
//   - `Register`, `Report`, `Vaccinate` and `Do` retry until success, a permanent error, or the end of the context.
//     They also stop if no server's certificate is trusted. `Try` and `Get` try each process once. `Send` and `Call`
//     try one process once.
package client
