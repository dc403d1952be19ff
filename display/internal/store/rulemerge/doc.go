// Package rulemerge merges concurrent rule sets, and finds the values that a rule set has kept from a
// retracted rule set. It reads no replica and no clock.
//
// Two rule sets are concurrent if each was published without knowledge of the other. A retraction is a rule
// set that reverts another, the mistake, which it names in TakesBack. A path names one value in a rule
// set's JSON. For example, with two paths x and y:
//
//	                              published  applies
//	before the partition          x=7 y=3    x=7 y=3
//	Monday, carrier A changes x   x=5 y=3    x=5 y=3
//	Tuesday, carrier B changes y  x=7 y=2    x=5 y=2  (once the partition has healed)
//
// B's document still says x=7, but its approver signed only the change of y. So A's change is kept.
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
