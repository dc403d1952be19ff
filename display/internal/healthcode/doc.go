// Package healthcode shows and checks health codes. Start at package code, which is the hot path.
//
//   - code reads a person's records, evaluates the colour and signs the QR token.
//   - gates verifies QR tokens, and publishes the keys for offline checks.
//   - locator lets servers find the holder of an offline token, and tell it from a screenshot.
//   - looks limits and audits the lookups of gates and booths.
//   - roster indexes the people whose code is restricted now.
//   - signedin keeps the sessions and homes that openings need in a code server's memory.
//   - steps tells a person what to do next to get a green code.
//
// The offline list for gates needs a scan of all people, so report/figures builds it.
package healthcode
