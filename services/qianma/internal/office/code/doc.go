// Package code is `qianma code`: it shows a person's code at each carrier, as their phone would,
// and verifies a QR token offline, as a gate would.
//
// # Groups
//
// A run replaces `FILE.codes.csv` only when it is complete. `--out` names another file, or `-` for standard
// output. A run without `--changed` removes `FILE.codes.changes.csv`. A member who moved to another row
// counts as new. The server stores no results; programs can send their previous results in `was` to get
// only changes.
package code
