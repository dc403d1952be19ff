// Package rulemerge works out how rule sets apply that were published without knowledge of each other, and
// what a later one keeps of one that was taken back. It reads no replica and no clock.
//
// # Partitions
//
// If both carriers publish rules during a partition, the rules are merged. Each value comes from its latest
// change that has not been reverted. A change is a difference that an approver was shown, and "latest" goes
// by start time. `qianma rules show` lists gained changes in `with`, and lost changes in `without`.
//
//   - If both carriers made the same change, revert it twice, unless they published identical documents.
//   - Interim changes end when the scheduled rule set that their approver was warned about starts.
//   - Values that a scheduled rule set kept from the current rules are reverted together with those rules.
//   - Within one field or entry, such as `data`, a rule set gains no values that would be invalid next to
//     its own. It loses its own values if they depend on the mistake.
//   - Under `observe`, a mistaken value can return, and is marked `revives`.
//
// Two different documents with the same version number are both kept, and shown as contested. Both carriers
// pick the same document, and a rule service that cites the version gets the document that was current
// last. To revert one, identify it by its start with `--from`. If they have the same start, they are merged
// and reverted together.
package rulemerge
