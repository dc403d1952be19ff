// Package forget adds retention to display. It hides erased people from every reader, refuses facts that
// are already erased or expired when they arrive, and deletes the stored facts that are.
//
// # Terms
//
//   - An erasure (retention.Erasure) is a tombstone that covers one person's facts up to a time.
//   - A horizon is the time before which a class of facts has expired.
//   - A preservation order protects facts from both erasure and expiry.
//   - The terms (retention.Terms) are the erasures, horizons and orders for which all carriers have voted.
//   - A sweep offers each stored fact to [Machine.Keep], and deletes what the terms allow.
//   - A measure is a restriction, for COVID-19 or another disease. Its own term is the time for which it
//     lasts.
//
// # Example
//
//	1 March   A list restricts a person for seven days.
//	1 April   The person is erased. Reads hide the row at once, although it is still stored.
//	later     Both carriers have voted. A sweep replaces the row by a RowErased fact, which has
//	          digests but no person. The list keeps its number of rows, and stays in force.
//	5 April   The office sends the same file again. The row matches a digest, and is refused.
//	20 April  A list names a contact on 19 April. That is after the erasure, and is accepted.
//
// A kind of fact declares only its Lifetime, and needs no code for deletion. To delete a fact,
// [Machine.Forget] folds it into an empty store, and removes the resulting rows from the real store.
//
// A sweep never changes a colour, even if it stops halfway. Erased facts are hidden before any of them is
// deleted, and none of a person's measures expires while another is within its term.
//
// # Records that arrive after an erasure
//
// A record dated before the erasure is refused with `erased`. These exceptions let records through that are
// merely late:
//
//   - An offline or reassigned swab, if it is from the 30 days before the erasure, and not within 12 hours
//     of an erased swab in the same tube. For another disease, its negative counts as a pool's.
//   - A dose, if it is from the erasure's day or the seven days before, and no dose from the same day was
//     erased.
//   - A swab or dose, if it was uploaded after the receipt's time, before the tombstone reached its
//     subsystem.
//   - A restriction or list row, if it outlasts the erasure, and is newer than every such restriction that
//     the check saw. Its name and number are still erased.
//
// A manually entered test is always accepted.
//
// After you restore a backup from before the erasure, late rows are refused too, except a swab whose tube
// has a non-negative result. Upload results first, then resend refused swabs. If no backup had the erasure,
// repeat the erasure after the uploads.
//
// If a measure for another disease survives an erasure, its lifting under the same document survives too. Otherwise
// the colour would return.
//
// # What an erasure does to other records
//
//   - List: it stays in force, with a hidden, nameless row. The same file is refused for that person. Later
//     versions are refused too, unless the row's last contact, or else its start, is after the erasure.
//   - The same office's other lists: a row is refused if it has the erased row's reason and its last
//     contact or start. Without dates, the same evidence is refused during the old term. Any other row, or
//     a match of an open lead, is a new decision.
//   - A rule service's restriction: a row with the same person, office, reason and evidence is refused
//     within the old term, unless its `from` is after the erasure. This also applies to list rows without
//     dates, but not to single restrictions that two people approve.
//   - Measure for another disease: the same person, disease, cause, office and `from` are refused.
//   - Vehicle pass: the whole pass is deleted, and cannot be sent again. The rest of the crew need a new
//     pass.
//   - Lead: a matched lead is deleted with its notes, and refused under the same file and reference. An
//     unmatched lead stays until it expires.
//   - Guardianship: the erased guardian's bindings, and the consents that they gave, end.
//   - Proposal: the person's rows are hidden and cannot be approved. A later sweep deletes all its rows; if
//     it has other people's rows, after it has been decided.
//   - Session: it ends. The phone removes the person when it next sees `erased_until`.
//   - `citizen` grant: it ends once both carriers have voted. Its ID is kept as revoked, with a digest of
//     the name for revoked staff.
//   - A grant, link, consent or proposal shared with a preserved person: it is kept until the order ends.
//     All but the grant are hidden.
//   - Gate lookups, last-known copy: they are hidden at once, and rewritten once both carriers have voted.
//
// The digests that block repeats are kept for the `measures` period.
//
// A matched lead leaves a tombstone under its telephone's pseudonym. That tombstone is how the same lead is refused
// later.
//
// # In other people's records
//
// Sweeps also redact the person from other people's records dated up to the erasure. Those records keep
// their IDs and effects. A preserved person's records wait until the order ends.
//
// A resident number in any text is masked before it is stored, so no erasure finds that text.
// For other numbers, the effect depends on where the person is named:
//
//   - By number or pseudonym in evidence, a list's title, or the grounds of a decision or appeal: the whole
//     text becomes `[erased …]` with a digest. A later version with the old text continues the row but
//     stores the text again, so ask the sender to remove the number.
//   - As a formerly linked document: the pseudonym is removed.
//   - As the guardian who filed an appeal on their phone: the appeal stays without its text.
//   - In a proposal: the rows are deleted after the proposal ends.
//   - In the reason for an outbreak, or for correcting a swab, result or dose: not searched. Resident
//     numbers, pseudonyms and numbers after a word such as "passport" are masked when stored, unless the
//     row was sent in binary form.
//   - In a `reference`, an entered test's report, or a ward's appeal filed another way: kept until it
//     expires. Use case numbers in these fields.
//
// In the last case, the receipt has both `own_gone_by` and a later `gone_by`. Without a `measures` period
// it has no `gone_by`. Later decisions about the other person can move that date, and can outdate a pending
// erasure.
//
// Erase by document number: a pseudonym finds only the numbers that display holds. Resident numbers are
// found with spaces or dashes, and in the old 15-digit form. Permit and passport numbers must be written as
// one word. A passport number needs 7 to 10 characters with three digits, or 8 to 10 digits that do not
// start like a date. A passport gets a second tombstone without its country, and counts twice in `qianma
// retention show`.
//
// See also the limitations of erasure in docs/reference/limitations.md.
package forget
