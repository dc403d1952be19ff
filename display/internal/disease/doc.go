// Package disease parses the JSON file that describes a disease other than COVID-19, and evaluates a person's
// results and measures under that file.
//
// A file is either accepted whole or refused with a list of all its faults. Weigh is a pure function: the
// package reads no outbreak, store or clock. See docs/features/diseases.md.
//
// # Terms
//
//   - A measure gives a person a risk level for a limited time, its term.
//   - A cause is the key of a measure in the file. Lab results bring the causes `positive` and `retest`.
//     Officers impose all other causes, such as a contact, and can lift a measure.
//   - An ending (`ends`) says which results end a measure before its term is over.
//   - A result is a person's own if it comes from a single tube, not from a pool.
//   - An edition is one published version of a file.
//
// # Example
//
// A file makes `retest` orange, and makes `positive` red for ten days or until two negatives 24 hours apart:
//
//	day 1  positive pool     orange: a retest is needed
//	day 2  own positive      red until day 12; the pool's result is settled
//	day 5  own negative      red; the count of negatives is 1
//	day 6  own inconclusive  red; the count returns to 0
//	day 7  own negative      red; the count is 1
//	day 8  own negative      the count is 2, and the measure ends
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
// does not count. If the birth date is unknown, no dose counts. An immunity test must be a
// single-tube positive. An exemption applies as soon as its record arrives.
package disease
