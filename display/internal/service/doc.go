// Package service has what the routes of every domain share.
//
//   - core reads the local replica, and reports how current the replica is.
//   - rest defines the common fields, limits and errors of requests.
//   - remote waits until the other carrier has a decision.
//   - residence finds the division in which a person lives.
//   - swabbed asks nucleic for the document, name and telephone that were given with a swab.
//   - caseload keeps open appeals and requests for help in memory, by county.
//   - keyring holds the keys that sign QR tokens.
//   - jsonout writes JSON without allocating.
//   - listfile converts an uploaded spreadsheet to rows.
//   - pages serves the web pages.
package service
