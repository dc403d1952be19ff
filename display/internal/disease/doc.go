// Package disease reads the file that describes a disease, and says what a person's results and measures
// come to under it.
//
// It promises that a file is taken whole or refused with every fault, and that Weigh is a pure function.
// It knows no outbreak, store or clock. See docs/features/diseases.md.
//
// # Disease files
//
//   - A file has up to 32 KiB, 32 tests and 16 measures. A province has up to 64 diseases. IDs have up to
//     32 lower-case letters, digits, `-` and `_`.
//   - Every `name` and `order` needs `zh` and `en`. `note` can cite a source. Unknown fields are refused. A
//     test for infection requires the measure `positive`.
//   - Codes and words are matched without case, character width, spaces or punctuation. The barred tests
//     are in `display/internal/disease/barred.txt`.
//   - A term longer than the retention period for tests gets `rules_reach_further`.
//   - Results follow the current version of the file. An imposed measure takes a new version's level and
//     term only if they are less strict, and ends if its cause is removed.
//   - Of two pending versions, the second to be approved gets `disease_changed`. After a partition, the
//     higher version number wins, or else the later version. A word that two diseases share matches
//     neither.
//   - After a partition, `qianma disease list` reports competing versions of a disease until the disease is published
//     again.
//
// # What results mean
//
//   - The person's own positive for infection: the measure `positive`.
//   - A positive pool, or a conflict: the measure `retest`. Without it, orange (or yellow, if `positive` is
//     yellow) for `positive`'s term. A later single positive, or a negative that rules out infection,
//     settles it.
//   - Inconclusive: yellow for up to 72 hours, settled in the same way.
//   - A non-negative for suspicion, or for a test since removed: a request for a lab test, for seven days,
//     with no risk level.
//   - Immunity: only an exemption.
//   - A negative without `negative_proves`: it is shown, and ends nothing.
//
// A "weak" positive has a number that satisfies `ends`; for a titre such as `1:160`, the number is 160. It
// starts no new term during the term of a strong positive, or of a weak positive that started a term. A
// lifted positive is ignored here, and settles no retest. Any other non-negative result for the infection
// restarts the count for `ends`.
//
// A result is cleared by a test for its strain, or for `any`. An imposed measure, or a result for `any`,
// needs a test for `any`, or for all strains in one swab.
//
// For an exemption, doses must cover the disease, be at least 24 days apart, and predate the measure's
// first day. A dose that is too early by the national schedule, from another series, or dated before birth
// does not count. If the birth date is unknown, a dose counts at any age. An immunity test must be a
// single-tube positive. An exemption applies as soon as its record arrives.
package disease
