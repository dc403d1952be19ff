// Package visits keeps venues, consents, and the visits of people who have consented.
//
// No route returns a visit. No visit to a place of worship, a clinic or a law office is stored. Withdrawing consent
// permanently hides all earlier visits.
//
// # Venues
//
//   - A poster lasts up to 366 days. Scans from before its end count, even if they arrive later. A poster
//     printed on `/office` uses the address at which that page was opened.
//   - A changed row corrects a venue, and resending the old row gets `venue_corrected`. To go back, change
//     its minutes by one. Fewer minutes shorten earlier scans; more minutes do not lengthen them.
//   - Two different rows for one poster in a batch get `venue_repeated`. A code has one name in its county
//     (`venue_code_taken`).
//   - If the carriers give one code to two venues during a partition, both posters are refused, and
//     searches that meet them stay `partial`. End both, and assign new codes.
//   - A name such as 某某诊所 permanently makes a venue private.
//
// # The phone
//
//   - The phone asks once for consent to visits. Both consents start off, and apply to one document on each
//     phone. A scan looks the same with or without consent. The person's own requests are not audited.
//   - Withdrawing consent, on any of the person's phones, permanently hides all earlier visits under all
//     linked documents. It wins over a consent given during a partition.
//   - If a partition hid the withdrawal from a search, the person is dropped afterwards, and a pending list
//     gets `search_changed`. An approved list stays.
//   - One scan also records accompanying family members who have consented (`with`).
//   - The phone keeps a private diary of all scans for 14 days. Unsent visits wait there for a day. While
//     only other diseases have an outbreak, phones take no position, and a scan is sent only if COVID-19 is
//     declared within a day. A visit from before the outbreak gets `time_out_of_range`.
//   - A position is taken when the page is opened, at most every five minutes, rounded to about 40 m. It is
//     not taken when a poster opens the page, or for four hours after scanning a private venue.
//   - A position is held for two minutes or until the page closes, and dropped if a private venue is
//     scanned. Without that scan, a position can be sent from a clinic.
package visits
