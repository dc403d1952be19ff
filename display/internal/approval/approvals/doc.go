// Package approvals stores a decision that one person has proposed until a second person approves it.
//
// # Terms
//
//   - A proposal is a set of rows that wait for approval together. A row is one encoded fact, such as
//     a restriction, and the shard to which the fact will be committed.
//   - A decision ends a proposal. It is an approval, a withdrawal, or a refusal, which is stored as a
//     withdrawal with a reason.
//   - A proposal is contested if one carrier approved it while the other carrier withdrew it.
//
// # Example
//
// An officer releases a person whose record is in another shard than [Shard]:
//
//	time   event                      fact             stored in        state
//	09:00  the officer sends it       ProposalMade     Shard            waiting
//	09:20  an approver approves it    ProposalDecided  Shard            committing
//	09:20  the row is committed       Released         person's shard   committing
//	09:20  the outcome is recorded    ProposalApplied  Shard            approved
//
// Only the Released fact changes the person's code. Suppose that the carriers were partitioned, and
// the officer withdrew the proposal at the other carrier at 09:10. When the carriers reconnect, the
// proposal is contested, and [Service.Reconcile] commits a ReleaseContested that cancels the release.
//
// # Design
//
// A proposal and its decision are facts in the same shard. If an approval races with a withdrawal, the
// shard's leader therefore accepts the first and rejects the second. The approved rows are committed
// afterwards; if the process that accepted the approval dies first, any other process commits them
// (reconcile.go). A pending list is approved through the same routes and checks (lists.go). Release 0.2
// kept proposals in a file, which becomes facts once the upgrade is finished (migrate.go). Until then the
// state machine refuses new proposals.
//
// The package knows only as much about the proposed facts as their kinds declare. Evaluating a health
// code reads none of its data. A Service is safe for concurrent use.
//
// These rules describe `enforce` mode.
//
// # Proposals
//
//   - Rows are validated at proposal and again at approval. Approval commits exactly the proposed bytes,
//     with the approver's name. A proposal holds at most 2 MiB.
//   - A second token, device or spelling of a name is the same person.
//   - A release, discharge, link, unlink or correction that is already done is a `duplicate`. A test that
//     only a linked document's appeal lifted can still be discharged.
//   - `by_revoked` warns that the proposer was revoked, and `doubtful` that a number looks mistyped.
//   - `graver` and `longer` compare with the rules at the time, counting exposures from the last contact.
//     If those rules were reverted, the row must exceed all valid rules since. An `at` that would remove a
//     mark is refused.
//   - Related rows, such as an appeal's answer and its releases, succeed or fail together
//     (`other_row_refused`).
//   - The proposer sees each row's result and any refusal's reason, for 30 days.
//   - The proposed rows are stored encrypted, because a withdrawn proposal stays in the log.
//
// # Outdated proposals
//
// These changes cause `proposal_outdated`. The proposal shows the cause in `outdated`, and blocks the same
// request until it is refused or withdrawn.
//
//   - Discharge: the test has another time, is no longer a pool, or has neither a positive outcome nor one
//     of the named results. A conflict needs the named result.
//   - Accepted appeal: the swab is void, the pool became the person's own positive, the restriction has a
//     higher-risk version or a new copy, or an unlinked document would be freed.
//   - Restriction or match: its values come from reverted rules (package rulesets).
//   - Link or unlink: it would now change a level differently, share a new reason, reach a new document, or
//     end another reason.
//   - Link: it would reconnect documents that were unlinked since.
//   - Link, unlink, correction, guardian's consent: another office is now responsible for the person.
//
// A link or unlink shows the shared reasons in `shared`, including future restrictions. Neither can be
// approved while no middle store is reachable (`unavailable`). If it was proposed during such an outage, it
// is outdated once it is seen to change a level.
//
// # Repeated requests
//
// A request that is repeated with its idempotency key gets this response:
//
//   - A fully approved request: `duplicate`.
//   - An approved batch release without restriction IDs: `not_restricted`.
//   - An approved `/v1/releases/matching`: `rows_differ`.
//   - An approval, refusal or withdrawal: the first response. With a new key: `not_found`, with the cause
//     `proposal_ended`.
//   - A request that was refused, withdrawn, expired or `undone`, or that has a newly valid row: a new
//     proposal.
//
// A different request, or another office's request, under a proposal's key is a separate proposal.
//
// A request gets the id of a waiting proposal that already has all its decisions, whoever made that and in which words.
// This holds for restrictions, releases, discharges, liftings, links, unlinkings, corrections and the withdrawal of a
// list. Restrictions differ by their terms and reference, and exposures also by their evidence. Two requests at the
// same moment, or at two carriers that are cut off, can still make two proposals.
//
// # When decisions meet
//
// A response waits up to a second for the other carrier. `qianma access approve` warns if the rows are not
// there after two seconds.
//
//   - An approval and a withdrawal reach one carrier: the first wins. The second gets `not_found`, or
//     `conflict` for a list's withdrawal.
//   - A process dies after accepting an approval: another display commits the rows within seconds, or the
//     other carrier does after a minute.
//   - Both carriers approve one proposal, or take one keyed request within a day: there is one restriction
//     or link, and either ID releases it.
//   - Each carrier accepts its own link, or a service's row and its repeat: there are two. A decision made
//     before the carriers reconnect affects only one, and must be repeated.
//   - One carrier releases a reference, and the other adds a new exposure: the exposure stays, with a
//     `spared` task.
//   - Each carrier accepts a different version: the version sent later applies. If it lowers the risk,
//     there is a `conflict` or `softened` task.
//   - One carrier approves, and the other withdraws or refuses: the proposal is "contested". The office
//     gets a `conflict` task, due in an hour.
//
// A contested approval stands, with two exceptions, which are marked `undone`. A contested release has no
// effect. A contested acceptance reopens its appeal, and its releases, discharges and unlinking have no
// effect.
//
// A withdrawal or refusal first fetches the other carrier's decisions, and gets 409 `conflict` if it has
// lost. If that carrier is unreachable, the response is 200 with `unconfirmed`. This also applies to tube
// proposals, and to removing a person from a pending list.
package approvals
