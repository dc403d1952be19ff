// Package rounds calls the residents of some divisions to be tested by a deadline, and finds who was not
// tested.
//
// A round itself changes no colour. The people who missed it go on an ordinary list of restrictions, which
// needs an approver. Nobody is listed while any of their data is in doubt. See docs/features/mass-testing.md.
//
// A round's "opening" and "closing" bound the time for taking swabs. A person's "standing" is their status in
// the round, such as tested or due. An "excuse" exempts one person from one round. For example:
//
//	Mon 18:00  announced  The round is approved, and residents' codes show it.
//	Tue 08:00  open       Swabs count from now.
//	Tue 20:00  uploading  The round closes. Offline booths have two hours to upload their swabs.
//	Tue 22:00  closed     Offices can list the people who are still due.
//	Fri 20:00  past       Nobody can be listed any more, and codes stop showing the round.
//
// # Calling a round
//
//   - The office must cover all the round's divisions, up to 64. That office or a higher office can end it.
//     An office over the person's home excuses them.
//   - A round opens between one day ago and seven days ahead. An office can have 32 open rounds. The same
//     title, divisions, times and office are one round.
//   - Every division must be in a COVID-19 outbreak (`round_no_outbreak`). If any of those outbreaks ends,
//     the whole round ends permanently.
//   - A file of excuses is sent only if all its rows are valid.
//   - An outbreak that is declared after the round was proposed neither continues nor revives the round.
//
// # Who is due
//
// A person's home comes from their newest application under any linked document, else from an active list, else
// from a household register. If several registers have them, the county of their last swab decides. A swab from
// more than 14 days before the opening places nobody. People without a home are not in any round. The first status
// that fits applies:
//
//   - `tested`, `tested_late`: they have a valid swab from during the round, or after it.
//   - `excused`: they were excused from this round.
//   - `isolated`: see below.
//   - `vaccinated`: they had a dose in the two days before the opening, or since.
//   - `unknown`: some of their records cannot be read.
//   - `unplaced`: the round names townships, but only their county is known.
//   - `moved_in`: they had no home in the area at the opening.
//   - `listed`: another office listed them for this round, even if it later released or removed them. A
//     removal is ignored if a different office's list had them in force at the time. Only `missed` uses
//     this status.
//   - `elsewhere`: only a register places them here, and their last swab was taken in another prefecture, outside the round.
//     That county's round has them only once the county has entered them.
//   - `due`: none of the above.
//
// A person is `isolated` if any of these holds:
//
//   - A restriction, or another disease's measure or result, had them at orange or higher at any time since
//     the opening. Missed-test restrictions do not count; withdrawn lists do. Any ending counts from its
//     approval.
//   - A test had them at orange or higher at the opening, or does now, even if appealed.
//   - A swab from the 14 days before was their own positive, or its result was revised since the opening.
//
// A code shows up to three rounds, from approval until three days after closing. QR tokens do not mention
// rounds.
//
// # The list of people who missed it
//
// A county can list its part of a city's round. Both carriers' data must be complete up to two hours after
// closing, at listing and at approval. A pooled negative since the opening ends a row.
//
//   - A swab arrives late. While the list is pending: approval is refused, unless the negative has arrived
//     too. After approval: the negative releases the person.
//   - A dose or isolation arrives late. While the list is pending: approval is refused. After approval:
//     release the person.
//   - Somebody is `unknown`. While the list is pending: `round_data_behind`. Excuse them if this lasts.
//   - Two offices list the same person. While the list is pending: the second approval is refused.
//   - The round is ended. While the list is pending: `round_ended`. After approval: withdraw the list.
//
// Running `missed --list` again removes people who are no longer due, and completes an interrupted list.
// Removed people cannot return to that list; withdraw it and list again.
//
// # Limits
//
//   - Another disease's finding does not count as isolation once it is voided or corrected, or no other
//     disease is declared. Excuse those people.
//   - If a person's release was pending at the opening, their phone asks for the test, although they will
//     not be listed.
//   - A release without a proposal counts from its `at`, as does a release whose proposal was deleted by an
//     erasure.
//   - An excuse approved at one carrier, while the other approves the list during a partition, releases
//     nobody.
//   - The phone of somebody who is `elsewhere` still asks for the test, until they give their own home.
//   - A person who registers a new home outside the round's area leaves the round.
package rounds
