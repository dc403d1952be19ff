package rulesets

import (
	"maps"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Recheck refuses the approval of a rule set or restriction if the rules have changed since proposedAt in a way
// that outdates it.
func Recheck(proposedAt int64) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		for _, fact := range facts {
			if f, ok := fact.(*displaypb.RuleSetPublished); ok { // further rule sets in the proposal only cancel scheduled rule sets
				if rs, err := core.RuleSetOf(f); err == nil {
					return recheckSet(snap, rs, proposedAt)
				}
			}
		}
		for _, fact := range facts { // by the proposal's time: a restriction may be dated earlier, as a lead's match is
			if f, ok := fact.(*displaypb.Restricted); ok && snap.Office.RuleSets.Misled(f, snap.Tx.Person(identity.Person(f.Person)), proposedAt, snap.At) {
				return office.Outdated("the rules that gave a restriction its level or term were reverted")
			}
		}
		return nil
	}
}

// recheckSet refuses a rule set that would never be in force, would undo another rule set, or would bring back
// a reverted change.
func recheckSet(snap *office.Snapshot, rs *colour.RuleSet, proposedAt int64) error {
	sets := snap.Office.RuleSets
	if later := sets.Overtaking(rs, snap.At); later != nil {
		return office.Outdated(later.Ref() + " has followed these rules, which would never be in force")
	}
	if old := sets.Undone(rs); old != nil {
		return office.Outdated(old.Ref() + " begins at the same moment, and these rules would undo what it shortens or reverts")
	}
	if ref := sets.Revives(rs, proposedAt); ref != "" {
		return office.Outdated(ref + " was reverted, and these rules would bring back a change of it")
	}
	if ref := sets.Crossed(rs); ref != "" {
		return office.Outdated(ref + " was published after these rules were proposed, and the later of the two lacks a change of the earlier")
	}
	if rs.TakesBack != "" {
		return nil
	}
	// A pending revert cancels only the rule sets that its approver is shown. It would miss rs, so rs must wait.
	proposals, err := snap.Office.Approvals.WaitingFor(snap.Context, access.Operator, false)
	waiting := core.RuleSetsOf(slices.Concat(slices.Collect(maps.Values(proposals))...))
	if i := slices.IndexFunc(waiting, func(revert *colour.RuleSet) bool { return sets.Defies(rs, revert) }); i >= 0 {
		return problem.New(rest.CodeOutdated, "a proposal to take "+waiting[i].TakesBack+" back waits, and these rules have a change of that; nothing was done",
			"decide that one first: if it is refused or withdrawn, these rules can be approved")
	}
	return err
}
