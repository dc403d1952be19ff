// Package outbreaks stores the published diseases, and where and until when each disease has an outbreak.
//
// An edition is a published version of a disease's file. A decision declares, renews or ends the outbreak of
// one disease in one division. Editions and decisions need an approver, and are public. A decision reaches at
// most 90 days ahead. COVID-19 starts with a province-wide outbreak that lasts until it is ended. The package
// holds no personal data. See docs/features/diseases.md.
//
// Outbreaks are not stored, but computed by replaying the decisions. For example:
//
//	day 1   declare until day 30
//	day 20  during a partition, carrier A ends the outbreak
//	day 21  carrier B, which does not know that, renews it until day 60
//	day 22  the partition heals: the ending wins, so the outbreak ended on day 20
//	day 40  declare again: a new outbreak, in one "series" with the first, as the gap is at most 30 days
//
// # Outbreaks
//
//   - The highest office that declared or renewed an outbreak, or an office above it, can renew or end it.
//     A higher office takes over by renewing, or by declaring the same end.
//   - A pending decision gets `outbreak_changed` if another decision came first.
//   - After a partition, the later end date applies, but an ending wins over renewals that did not know of
//     it. A declaration made after the ending is a new outbreak.
//   - An ending applies to exactly its division. Repeating it gets `no_outbreak` while a larger or smaller
//     division there still has an outbreak.
//
// # The people of a territory
//
// A result colours a person who was swabbed in the territory, has lived there at any time since the
// outbreak began, or has neither place on record. A measure colours a person on whom it was imposed there,
// or whose current home its office covers. A new application therefore frees nobody. Before a first
// application, the newest list gives the home. The colour is the same at every gate, so that a gate cannot
// infer the disease.
//
// Swabs from over 30 days before the outbreak colour nobody. Outbreaks of one disease at most 30 days apart
// count as one; for homes, only within the same division.
//
// Missing test data withholds green only from people whose home is in an outbreak, or is unknown during an
// outbreak. A last-known copy from between two such outbreaks counts as missing.
//
// A display that has not caught up may lack an outbreak, so it shows nobody a green code.
//
// # After COVID-19 ends
//
// Codes with no other reason say `nothing_applies`. COVID-19 records, including other provinces', leave the
// tasks and offline restriction lists, but stay in lists and reports. Rounds end permanently. Sites,
// bookings, risk areas and vehicle passes continue. After a new declaration, records within their term
// count again for residents, people with no known home, and people who were restricted in the territory or had
// a positive or doubtful swab there. A restriction by a higher office counts if it was made during the outbreak.
// Only nucleic knows a swab's place, and a swab counts while its place is unknown.
//
// With no outbreak at all:
//
//   - Visits, consents to them, poster checks, searches, trip cards, arrivals and uploads of trips or
//     venues get `no_outbreak`.
//   - People can still withdraw consent, dispute a trip, export and erase their data. Officers can end
//     posters and arrivals, and read earlier searches.
//   - Phones hide these features and drop queued visits, when opened or within ten minutes. Consents and
//     posters stay for the next outbreak.
//   - No supplier, peer or trip source counts as overdue.
//   - Places polls display each second. While display is down, it uses the last end date that it stored.
package outbreaks
