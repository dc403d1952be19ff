// Package access authenticates callers, and decides which routes they may use.
//
// A caller presents a pass (an access token): a JSON Web Token that an issuer of the province
// signed, with a principal, roles, and the territory, site or lab that they are good for. Every
// process checks it alone, with the issuers' public keys and the list of revocations; it verifies a
// signature once and remembers the caller.
//
// Invariants: a refusal names the fault of the pass and its fix, and reveals nothing about any
// person. In the mode Observe no caller is refused, and would-be refusals are counted. A valid pass
// can be checked without any other process. A name that a pass proves is written "@name" in a fact,
// a form that no claimed name can have.
//
// The package does not interpret requests: handlers say which site, lab, division or person it
// names. All types are safe for concurrent use. See docs/operate/access.md.
//
// # Tokens and scopes
//
//   - Granting, revoking, approving and giving consent need an access token even under `observe`.
//   - A principal's name never changes, and is compared without case. In a fact, a name proved by a token
//     is written `@name`. Names of booth and lab staff, and a rule service's `operator`, are stored as
//     sent.
//   - Token lifetimes allow 30 seconds of clock skew. `secrets/issuers.json` is a JSON Web Key Set, so a
//     gateway can verify tokens too.
//   - Each process allows a principal 600 lookups of other people a minute, and an IP address 6,000.
//     Further lookups get `rate_exceeded`. Showing your own code does not count.
//   - Each process also counts a principal's people, outsiders and sign-in codes in each hour of the clock. A
//     request that would exceed an hourly limit is refused whole, and a person who was counted is never refused. A
//     device's lookups of ID cards all count as people, and none as outsiders. Only displays and code servers know
//     who is an outsider. Groups and the data directory's tokens are not counted.
//   - The counts are in memory, so a restart forgets them. The audit log keeps an entry `unusual hour`.
//   - An enforcing process does not start if any route lacks an access rule.
//
// A route's `x-scope` says which part of a request must match the token:
//
//   - `site`, `lab`: the site or lab in the rows.
//   - `division`: the division of a decision, for both proposer and approver.
//   - `person`: the person, for a citizen. Other roles can look up anybody, and are audited.
//
// # How records spread
//
// Grants and revocations are signed records that spread by gossip, so they need no quorum. A raft group for
// grants would cost six more processes, or make every subsystem depend on the subsystem that holds it.
// Every process stores them all in `access.records`. A new record is pushed to all processes, and each
// process polls one peer every five seconds. `/readyz?verbose` shows the time of the last poll.
//
//   - A record is dropped 90 days after it ends. A revocation and its grant are kept for 1,195 days. A
//     name's grants are kept while an `excluded` grant contests the name.
//   - A process with 1,048,576 records returns 503 for new grants. It still accepts revocations and its
//     peers' records.
//   - Records are swept hourly, and a clock jump drops nothing early. If the clock at startup is over a
//     week past the last sweep, the process warns, resumes from that sweep, and gains one day each day.
//   - Without `access.records.swept`, the process resumes from its newest record. With no records, it
//     trusts the clock until its next start.
//
// # After a start
//
// A starting process may have missed revocations, so it asks all other processes, and retries each second.
// Under `enforce`, its answer depends on how many have replied:
//
//   - Less than a majority, in the first five seconds: all tokens get 503, and `/readyz` fails.
//   - A majority, or five seconds have passed: it uses the records that it has. A token with an unknown
//     grant gets 503.
//   - All processes: only a token from before the start whose grant nobody has gets 503.
//
// A carrier that starts alone cannot know what was revoked while it was down. If it has also lost its
// records, it accepts only citizens' tokens and the data directory's tokens.
//
// # HTTPS
//
//   - Ports accept TLS 1.2 and 1.3, HTTP/2 and plain HTTP. Responses to browsers over HTTPS carry
//     `Strict-Transport-Security`.
//   - Under `enforce`, a plain GET without a token from another machine is redirected to HTTPS. Other plain
//     requests get `plain_http`. `/livez` and `/readyz` are always served.
//   - `qianma apply` refuses a `secrets/https.key` that does not belong to `secrets/https.pem`.
//   - Only `qianma up --access observe` starts a province that observes, and only on loopback.
package access
