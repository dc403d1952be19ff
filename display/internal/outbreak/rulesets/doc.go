// Package rulesets publishes, reverts and lists rule sets. Package core decides which rule set is in force,
// because codes need that too.
//
// In the code, to "take back" a rule set is to revert it, and to "call off" a rule set is to cancel it before
// it starts. Both publish a new version, since nothing is ever removed. A version is "contested" if the
// carriers published different documents under its number. For example:
//
//	Mon  Version 1 is in force, and restricts close contacts for 7 days.
//	Tue  Version 2 says 1 day by mistake, and uses `shorten` to apply that to existing restrictions.
//	Wed  Version 2 is reverted. Version 3 is a copy of version 1 whose `takes_back` names version 2.
//	     Monday's restrictions last 7 days again. Those imposed under version 2 must be sent again.
//
// These rules describe `enforce` mode.
//
// # Publishing
//
//   - The built-in rule set is version 0. The current rule set has the latest start that has passed. With
//     equal starts, the highest version wins.
//   - A rule set is refused if it has an unknown field, shows orange or higher as green, or shows yellow as
//     plain green.
//   - A rule set that could never become current is refused with `rule_set_invalid`, or with
//     `proposal_outdated` at approval.
//   - A rule set is also refused if it shares its start with another, and would undo the other's `shorten`
//     or revert. Give it a later start.
//   - A scheduled rule set does not include changes published after it was drafted. Whoever publishes such
//     a change sees `replaced_by`, and should cancel and republish the scheduled rule set. A revert does
//     not need this.
//   - If two pending proposals at one carrier would need merging, the second to be approved gets
//     `proposal_outdated`.
//   - A draft's `takes_back` is ignored if an earlier version has the same value, because the draft was
//     copied from that version.
//   - If a draft lacks `measures.spacetime.hours_apart`, `qianma rules publish` and the office's page set
//     it to 24, and default the instruction to "monitor your health". The API adds neither.
//   - A township with no entry in `offices` uses its county's.
//
// # Test days and shortening
//
//   - A restriction starts on day 1. A swab counts for a test day until the next listed day begins, if it
//     is at least `hours_apart` after the previous swab.
//   - `shorten` applies to restrictions imposed before the rule set started, or while it awaited approval.
//     It never lengthens a restriction, and later rule sets do not undo it.
//
// # Reverting
//
// Reverting publishes the previous rules as a new version, and restores the terms that the mistake
// shortened. A reverted rule set never returns.
//
//   - "Previous" means the newest earlier rule set that was current and was not itself reverted. If that
//     has the same start, it is restored without its `shorten`.
//   - Reverting the restored copy also reverts its original. To reach an older mistake, revert the current
//     version, then each restored copy in turn.
//   - A rule set that is cancelled before it starts has no effect. A rule set that it replaced at the same
//     start does not return. If it starts while the cancellation is pending, the approver sees a revert
//     instead.
//   - The same proposal cancels each scheduled rule set that contains a mistaken value or `shorten`, and
//     lists these in `calls_off`.
//   - A rule set with a mistaken value gets `proposal_outdated` if it was proposed before the revert was
//     approved. Proposed afterwards, it is a new decision.
//
// A revert does not change restrictions that were imposed under the mistaken rules:
//
//   - An office's: send a new version with an explicit end, or release it.
//   - A rule service's: the service sends it again under the same document, citing the current rules. The
//     correction keeps the start, and is shortened, replaced and released like the original.
//   - On a pending list: it gets the current level and term, unless the row states its own or continues a
//     term in force.
//   - A pending single restriction or lead match: it gets `proposal_outdated`. Send it again.
//
// A pending restriction is outdated if it has a value in which the mistake differs from both the earlier
// and the current rules, or a level between the mistaken and the correct level. This holds even for a value
// that the request stated, but not for a value already in force for the same event. A restriction proposed
// during a partition, after the other carrier reverted the rules, is not detected.
//
// Repeating a correction without `from` is a `duplicate` until it ends. It stays a duplicate while the
// mistaken term would have run, for at most one correct term after the correction.
package rulesets
