// Package peers stores which other provinces are trusted, and this province's own exchange keys. It sends no
// messages, and holds no personal data. See docs/features/exchange.md.
//
// A peer is a trusted province. A card is the public file with a province's addresses and keys. The hub is a
// peer that relays the records of other provinces. A peer's quota is how many questions it may ask in a day.
//
// For example, a province replaces key A with key B without interrupting the exchange:
//
//	first card     lists A        signs with A
//	--keys rotate  lists A and B  signs with A, while the peers trust the new card
//	--keys retire  lists B        signs with B
//
// # Peers
//
//   - A card has the public addresses, else the displays' own, or those from `--url`. QR keys and HTTPS CAs
//     reach peers automatically.
//   - Trusting a peer again keeps its quota unless you pass `--quota`, and does not reset its overdue
//     state. The same card keeps the keys received since. While a peer is distrusted, the hub is queried in
//     its place. The peer's records count again if it is trusted again.
//   - Of two decisions about a peer, the later proposal wins.
//   - To rotate the exchange key, have all peers trust a card made with `--keys rotate`, then a card made
//     with `--keys retire`. The key is stored encrypted in display, and is backed up.
//   - One peer can be trusted with `--hub`. It receives all nationally recognised restrictions, with
//     document numbers, without asking. It is queried about provinces that are not peers. Its later cards
//     also need `--hub`.
//   - Only the quota and the audit log limit a peer that asks about people who never travelled. Concurrent
//     displays can each exceed the quota by one message, and partitioned carriers count separately.
//   - Statements cover linked documents, and use a different document ID for each peer. Their watermarks
//     reveal how many records the province writes. Restrictions with a local `scope` or a foreign `source`
//     are not sent.
//   - A second hub is refused. Distrust the first hub before you trust another.
package peers
