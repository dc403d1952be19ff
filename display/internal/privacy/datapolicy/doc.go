// Package datapolicy handles the decisions about what the province keeps: retention policies, preservation
// orders and erasures. Handler.Orders passes the result to package retention. This package hides and deletes
// nothing itself.
//
// It never allows the deletion of a record that can still affect a colour, and allows no deletion while that is
// uncertain.
//
// # Terms
//
//   - A class is a category of records: tests, declarations, measures (restrictions) or audit.
//   - A policy gives classes a period in days. A class without a period is kept for ever.
//   - A class's horizon is the time before which its records have expired.
//   - A vote states the horizons that one carrier allows, and the records that it preserves. Deletion needs the
//     votes of all carriers.
//   - A preservation order is a legal hold. The original order and each renewal are its "terms".
//   - The reach of a rule set or disease is how long a record can affect a colour under it.
//
// # Example
//
// A longer period applies at once. A first or shorter period applies after a notice of 72 hours:
//
//	day 0   approve 60 days for tests  nothing expires yet
//	day 3                              the period is 60 days
//	day 10  approve 30 days            the period is still 60 days
//	day 13                             the period is 30 days
//	day 20  approve 90 days            the period is 90 days, but expired tests do not return
//
// # Policies
//
//   - Records expire at midnight, China time. Uploads older than that horizon are refused with `expired`.
//   - A clock jump cannot shorten the 72-hour delay, so a policy may start up to two days later than shown.
//   - Where only swabs' details and bookings expire, deletion resumes by itself after a restore or an outage, if
//     the last vote is at most 14 days old. If a restored province later adds a peer or declares another
//     disease, deletion pauses until a policy is published.
//   - If each carrier approves a policy during a partition, the longer period of each class applies until
//     the next policy.
//   - `qianma retention plan` scans the whole population. It counts declarations, swabs and restrictions,
//     but not audit entries, void swabs or manually entered tests. A sweep may keep more than the plan
//     says.
//   - If an approval at one carrier meets a withdrawal at the other, the approval stands. This also applies
//     to preservation orders and erasures.
//
// Rows expire individually. After the first policy or erasure, a list that is still `arriving` a day after
// approval therefore takes effect with the rows that are present. A row that runs beyond 700 days preserves
// that person's restrictions from its first year, and so all list headers from that year. Displays hold
// list headers in memory, and only a `measures` period bounds their number.
//
// `qianma doctor` says whether a disk will be full before the policy stops the growth of tests.
//
// # Expiry changes no colour
//
// A policy, rule set or disease is refused with `rules_reach_further` in these cases:
//
//   - A period is shorter than the current or scheduled rules look back. Validity counted from reception or
//     report adds 30 days.
//   - A new or restored rule set needs records beyond the period, or records that have expired. Lengthen
//     the period; the error then names the earliest possible start.
//   - `tests` is shorter than a published disease's longest term. A positive's term counts three times if a
//     numeric value can end it.
//
// If a partition lets both decisions through, records are kept for as long as the rules need.
//
// Tests that can end a restriction, or exempt a person from a measure, are preserved for its whole term,
// under all linked documents, with or without a policy. A restriction imposed later cannot use tests that
// have already expired. Beyond 100,000 such documents, everybody's tests are kept from the first day that
// the remaining documents need.
//
// # Preservation orders
//
//   - An order covers linked documents, including documents linked later. The deciding office must cover
//     all their counties. A person with no known county needs the provincial office.
//   - The office that made an order, or a higher office, lifts it. A renewal must have the same office,
//     person, period and case.
//   - An order for an unknown person is stored with the warning `order_finds_nobody`.
//   - Tests, declarations and arrivals that had expired are deleted even from replicas that had not swept
//     yet. The receipt says what has expired.
//   - Records can be deleted two days after an order ends, or at once when it is lifted.
//   - An order without `--from` stops expiry of the whole audit log. At most 5,000 orders can be in force.
//
// # Erasure checks
//
// An erasure covers records up to a minute before its approval was checked, and at least up to its
// proposal. The tombstone keeps the pseudonyms, that time, the time of the newest restriction still within
// its term, the office and the two signers.
//
// The checks run at proposal and at approval. At approval, most appear as the `details.cause` of
// `proposal_outdated`; `arrival_open`, `person_followed`, `deletion_paused` and `unavailable` keep their
// own codes. An erasure is `unavailable` if the other carrier cannot confirm that nothing is missing, or if
// test data is over a minute behind or fails to catch up in five seconds.
//
// A pending erasure is also outdated by another erasure of the person, or by a restriction that began and
// ended meanwhile.
package datapolicy
