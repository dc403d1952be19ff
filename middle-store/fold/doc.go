// Package fold defines the middle store's keys. A Folder applies ("folds") a fact by adding keys, also called
// rows. A Reader computes a person's tests and doses from the keys of that person and of their tubes.
//
// The state is a set of keys, and only Sweep removes any. A fact's keys depend on the fact alone, so applying
// it reads nothing. The same facts therefore leave the same bytes in any order, with any repetition and in
// any batches. Questions such as which result counts or which registration is void are decided at read time,
// by functions in nucleicpb and vaccinepb.
//
// The package knows nothing about the storage engine, the caller or the current time. Neither a Folder nor a
// Reader is safe for concurrent use.
//
// # Deleting tubes
//
// Results are matched to swabs by time. If an old swab were simply deleted, its late result could count for
// the barcode's next users. A sweep therefore first removes the person from a swab, and deletes the
// nameless swab when no other swab depends on it. A tube that was used once goes in one step.
//
// Nucleic (`nucleic/rules/keep.go`) and the middle stores (`middle-store/fold/forget.go`) apply the same
// rules.
//
// # What a sweep deletes
//
// Each barcode has a "floor", before which its facts can be deleted. The floor is the retention horizon,
// moved back to keep:
//
//   - the day before the oldest unexpired or preserved swab, and one more sampling before that day;
//   - the sampling of any result reported since that day, or two or more days after the horizon.
//
// For example, a barcode in daily use keeps its retention period plus two nameless days.
//
//   - An expired or erased swab: a sweep deletes it if it is before the floor. Otherwise keeps only its
//     tube, time, pool, site, division and void status.
//   - A nameless swab, opening, seal, packing, reception or result: a sweep deletes it if it is before the
//     floor. A result goes by its report time.
//   - A box's reception: a sweep uses the lowest floor of the box's tubes.
//   - A void: a sweep uses the later of its time and its arrival, and never deletes it before its target. A
//     reassignment stays, without the erased person and its reason.
//   - A proposal and its decision: a sweep uses their own time, unless they name a preserved person.
//     Removes an erased person's details.
//   - A site: a sweep keeps it.
//
// A preserved person keeps their swab and results. The rest of their pool become nameless.
//
// Once a void is deleted, nucleic accepts its swab or result again. A middle store that still has the void
// ignores it for rows a month later, or later than the erasure that ended it.
//
// # What users see
//
//   - An erased person disappears from tubes and proposals at once. The other members keep their outcome
//     and pool size.
//   - A row from before the horizon gets `expired`, as does a revision or correction with such a
//     `received_at`.
//   - An erased swab, and any correction of it, gets `erased`. See the exceptions for late uploads (package
//     forget).
//   - Worklists and `stray` tasks omit expired tubes.
//
// # Limits of deletion
//
//   - A result without a reception time may show the time of an earlier sampling's box, until that box is
//     deleted.
//   - A sweep can uncover a positive whose swabs are all void, which creates a task.
//   - After an erasure between a swab and its revision, the two count as different people's swabs.
//
// # Other diseases
//
// Findings of other diseases are stored as whole facts, with their own index of positives. A lookup that asks
// for `assays` pays one more seek for each tube. Displays and code servers ask for `assays` only during an
// outbreak of another disease.
//
// # Reused barcodes
//
// A registration also writes a row for its tube, with the pool size and the five-minute interval of the swab.
// From these rows, `nucleicpb.AppendUses` matches each result to the right sampling under that barcode. The
// rows also show when a single swab shares its tube (`middle-store/fold/pools.go`).
//
// These rows name no people, so the store cannot tell whether a voided swab was the only swab in its interval.
// Nucleic therefore attaches the interval's other swabs, as far as its carrier knows them (`recalls`). The
// interval still begins a sampling if:
//
//   - one of the other swabs counts;
//   - the voided swab was reassigned to another person; or
//   - a first result follows, and the previous sampling already had a result.
//
// Otherwise the result goes to an earlier sampling that has none. If all swabs of a later sampling are void,
// its result belongs to nobody. In both cases a positive result becomes a task for the office
// (`nucleic/rules/strays.go`).
package fold
