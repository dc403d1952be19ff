// Package serve is a middle store's API: lookups and store copies over RPC, and a few HTTP endpoints for operators.
//
// A response's watermarks are never ahead of its rows. A reader that sends the watermarks it has seen never gets
// older data without being told. A response gives the data's age for every carrier and subsystem, and reports an
// unknown age as unknown, never as fresh. A process that has no store yet refuses requests at once.
//
// The package does not know how facts reach the store. A Server is safe for concurrent use.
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
