// Package code is `qianma code`: what a person's phone would show, asked at
// every carrier, and the check a gate makes, with no network.
//
// # Groups
//
// A run replaces `FILE.codes.csv` only when it is complete. `--out` names another file, or `-` for standard
// output. A run without `--changed` removes `FILE.codes.changes.csv`. A member who moved to another row
// counts as new. The server stores no results; programs can send their previous results in `was` to get
// only changes.
package code
