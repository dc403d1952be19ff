// Package search finds the people who were near a case.
//
// A search requires a lab's positive result and two staff members. No request names a place or a time, and no response names
// a place. A search is counted publicly, and the people found are notified, before an office sees any of them.
//
// # Searches
//
//   - The officer must cover the case's county. Both people need a token in both modes. The distance is 50
//     to 800 m.
//   - The first positive must be within 14 days. Pools, discharged or manually entered tests, restrictions
//     and other diseases do not qualify. Without a COVID-19 outbreak, the code is `search_needs_covid`.
//   - The search ignores the case's linked documents, and visits received after the first positive report,
//     including a pool's.
//   - A position never makes a close contact. The last contact is the last day of overlap. Later proximity
//     is a separate row, and does not extend a close contact.
//   - The two negatives must be `measures.spacetime.hours_apart` apart: 24 hours under the built-in rule set.
//   - Each row carries a proof, and other rows get `not_of_search`.
//   - Repeat your choices of stays for each version. A version replaces its people's earlier rows, except
//     close contacts over 12 days old. Omitted people stay on the earlier list.
//
// Later events have these effects:
//
//   - A venue is corrected afterwards: the results stay. Omit that stay, or search with another distance.
//   - A process dies during the search: approve it again. The office sees only people who were notified.
//   - The positive is withdrawn or discharged, or its swab's time is corrected: a pending list gets
//     `search_fallen`. You must withdraw an approved list.
//   - The positive becomes over 14 days old, or an earlier positive arrives: the list stands, but a rerun
//     gets `search_overtaken`.
//   - Places is unreachable, or the search has expired: the list's approval gets `unavailable` or
//     `search_gone`.
package search
