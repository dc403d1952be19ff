// Package closing is `qianma close`: it orders the end of a province, carries the order out on
// all hosts and backups, and checks the certificate.
//
// It runs every check before it deletes anything, and an interrupted run can be repeated. The carriers
// validate the order, and each host (package teardown) verifies the warrant that they sign.
// See docs/operate/personal-data.md.
//
// # The steps
//
// Besides the prerequisites in docs/operate/personal-data.md, these conditions stop the command:
//
//   - An upgrade or restore is unfinished.
//   - A backup destination is unreachable, empty or another province's.
//   - A store, key or backup chunk is a symbolic link. Move or mount its target in its place.
//   - A preservation order has run out by the calendar, but has not been lifted. Only 365 days counted by
//     the carriers end an order without lifting.
//
// A closing has seven steps:
//
//  1. Both carriers sign a "warrant" with the order and each host's key.
//  2. Nucleic, vaccine and places restart, and refuse uploads.
//  3. The final watermarks are recorded, and the doses are exported. Later decisions in display are
//     destroyed without being recorded.
//  4. Both carriers are checked again for preservation orders.
//  5. Each host, and then the data directory, deletes its data and signs a receipt.
//  6. The backups are deleted, and replaced by a file `CLOSED`.
//  7. One host at each carrier checks all receipts and signs the certificate.
//
// A run interrupted before step 5 starts again. A later run resumes, and repeats two checks:
//
//   - No remaining display has a preservation order. This needs `--pass` once the data directory is
//     destroyed. If the check cannot be made, use `--attest preservation:CARRIER=WHO`.
//   - The export is unchanged. Name a moved export with `--doses`. If the check cannot be made, use
//     `--attest doses=WHO`.
//
// Stores, logs, caches, spools, grants, reports and all decryption keys are deleted. Audit logs, the
// supervisor's log and the remaining signing keys stay until `--end-audit`. Settings, programs and public
// keys stay. Unknown files stay and are listed as exceptions, unless they are inside a store or spool.
// `up`, `apply`, `restore`, `renew` and `backup` refuse a closed directory.
//
// # Attestations
//
// You can add attestations and `--backup` destinations afterwards. Repeating a destination resets its
// attestations. Signing again needs a supervisor at each carrier. Their certificates are no longer renewed,
// and last at least three months.
//
// # Checking the certificate
//
// Without `--keys`, `qianma close --check` trusts the keys in the data directory. An auditor should pass the copy
// that they received before the closing.
//
// # The export of doses
//
// `doses.csv` has the columns `id`, `person`, `dose`, `day`, `product`, `batch`, `site` and `vaccine`. `dose` is 0
// except for `covid-19`. Withdrawn and erased doses are omitted. Conflicting doses, and doses sent to both carriers,
// can appear twice.
//
// To find a person, join the document's kind, country and number with zero bytes. Compute HMAC-SHA-256 of those bytes
// under `person.key`, which the archive holds in hex. The pseudonym is `p_` plus the first 16 bytes in lower-case
// base32 without padding.
package closing
