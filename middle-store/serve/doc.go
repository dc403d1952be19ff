// Package serve answers for a middle store: lookups and copies over RPC, and a
// few HTTP endpoints for operations.
//
// Promises: an answer's marks are never ahead of its rows; a reader that
// brings the marks of what it has seen is never shown anything older without
// being told; an answer says of every carrier and subsystem how old it is, and
// an age that is not known is said to be unknown, never to be young; a
// process that has no store yet says so at once.
//
// It refuses to know how the store is fed. A Server is safe for concurrent
// use.
//
// # Limits of a lookup
//
//   - People in one call: 1,000.
//   - Tubes of a person: all in the requested period, and the newest 32 before it.
//   - Rows read: 512 for a person, 32,768 for a tube. Beyond that the response says `cut`, and cannot make a
//     code green.
//   - Origins in watermarks: 4,096 in a response. 160 in `seen`: first those where the phone is ahead, then the
//     most recently written.
package serve
