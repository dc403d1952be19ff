// Package gates verifies the QR tokens of this province and its peers, and publishes the keys for verifying
// them offline. It stores nothing about a token and writes no fact.
//
// A gate can check a token, look up a person, or do both. A token states the colour at the time it was
// signed, and a lookup returns the colour now. For example, a person saves a green offline token at 08:00
// and is restricted at 09:00. At 10:00 the token still says green. Anybody without an access token
// learns only that. A gate or an officer is told `valid` only if the holder may pass: if the token has a
// fresh stamp, the server finds the holder, and `current` has the new colour. A token without one may be a
// screenshot, and needs the person's document. If the gate sends that document, `belongs`
// confirms that the token is theirs, and `present` has the new colour.
//
// # Lookups by gates and booths
//
//   - `POST /v1/verify` checks a QR token. With `document` or `person`, it also returns the current code in
//     `present`. A gate's check of a token counts as a lookup if the server finds that its holder may not pass.
//   - Checks of offline tokens have a rate limit of their own, as high as that of lookups.
//   - A gate that looks up a card gets the colour, the masked name and an `instruction`: `pass`, `ask`,
//     `stop`, or `register` for an unknown person. It gets no reasons, no risk level, and a test's age
//     only with a green code.
//   - `valid`, `reason` and `belongs` describe the token. Without a token, they are `false`, `malformed`
//     and `false`.
//   - A QR token always has the province-wide colour. A lookup does too, unless it names a `place`. Under
//     `enforce`, that place must contain, or lie within, the gate's division (`scope_forbidden`).
//   - A booth gets only the masked name, and whether the code is red.
//   - Each principal may make 600 lookups in each fixed minute at each process, and then gets
//     `rate_exceeded`.
//   - Lookups are stored for 14 days in the `looks` folder of the process that answered. They are in no
//     fact, audit log or backup. A crash loses the last second, and a disk failure loses all.
//   - Only the person sees their lookups, and only for the document in their token. Auditors get daily
//     counts by gate from `GET /v1/gates/looks`.
//   - A device with a sign-in code shows gate and place only for lookups after it signed in, and only if it is
//     the person's oldest device. Other lookups show just the time. A second code from the province's office,
//     the identity provider or a grant reveal all.
//   - The rate limit counts fixed minutes, so a burst that spans two minutes can make up to 1,200 lookups.
package gates
