// Package arrivals serves the routes that declare, show and end a traveller's arrival. It also lets an officer
// and an approver set aside another province's record, which then no longer colours the code. Package exchanger
// sends the queries, and package travel defines the terms.
//
// For example, an arrival goes through these states:
//
//	day 0  following  The traveller declares the arrival, and the province of origin is queried.
//	day 1  checking   The traveller ends the arrival, but a swab taken there still has no result.
//	day 2  ended      A statement brings the negative result, so nothing is open.
//
// # Arrivals and checks
//
// A repeated arrival is a duplicate, unless it has a new telephone number. A document can have 16 arrivals
// in 14 days (`too_many_arrivals`). An arrival with neither a peer nor a destination gets `no_peer`. Other
// tasks use an arrival's telephone only if no application or list has a number.
//
// When an arrival expires or is ended, it stays `checking`, with a daily query, while any of these is open:
//
//   - The final answer, until the sender's newest statement is from after the end, and covers all its
//     sites.
//   - A restriction, until it ends or is set aside.
//   - A positive, conflicting or inconclusive result, until it no longer colours the code, or is set aside.
//   - A swab from before the end, until its result arrives, or 48 hours pass.
//   - A negative that helps to end a local restriction, until that restriction's term is over.
//
// Time advances here only as far as the sender's statements are complete. Ending an arrival therefore hides
// nothing. Checks are audited, stop 28 days after the declaration, and are outside the quota if the sender
// has the arrival. A province that never answered, and was trusted only after the end, is not queried.
//
// The person, somebody with their consent, or an officer declares an arrival. In `GET /v1/arrivals`, `followed_by`
// tells the person which provinces receive their records.
//
// # Tasks
//
//   - An arrival with a destination (`to`) needs no peer. Its instructions follow later changes to rules
//     and areas.
//   - Its task lasts 14 days. It is due one day after arrival, or three if the origin is known to have no
//     risk area. Ending the arrival before its day cancels the task. Without an outbreak, there is no task.
//   - A trip declared twice is one task, unless officers acted on both or the first was already done. End
//     both arrivals to cancel it.
//   - An unknown Guizhou township gets `division_unknown`, unless it is the officer's own. Name the county
//     instead.
//   - One officer can enter an arrival for anybody. The task therefore shows only the telephone declared
//     for that county, and shows the name and usual telephone only for its residents.
package arrivals
