package rulemerge

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"qianma/display/colour"
	"qianma/internal/jsondiff"
)

// Builtin is the rule set before all publications. It is compared by identity.
var Builtin = colour.Builtin()

// Carries reports whether rs would reintroduce a value or a shortening that a retraction removes.
// sets need not include rs or retraction.
func Carries(sets []*colour.RuleSet, rs, retraction *colour.RuleSet) bool {
	return len(carried(sets, rs, retraction)) > 0
}

// carried returns the changes that rs shares with the rule sets that retraction reverts.
func carried(sets []*colour.RuleSet, rs, retraction *colour.RuleSet) []jsondiff.Change {
	others := slices.DeleteFunc(slices.Clone(sets), func(o *colour.RuleSet) bool { return Same(o, retraction) })
	retracted := slices.DeleteFunc(slices.Clone(others), func(o *colour.RuleSet) bool { return !colour.Retracts(others, retraction, o) })
	if len(retracted) == 0 {
		return nil
	}
	var mistaken []jsondiff.Change
	undone := WithUndone(nil, others, retraction)
	for _, o := range retracted { // several, if both carriers published that version
		mistake := *o
		if len(undone) > 0 {
			mistake.Shorten = undone
		}
		mistaken = append(mistaken, valueDifferences(retraction, mistake)...)
	}
	return slices.DeleteFunc(valueDifferences(retraction, *rs), func(c jsondiff.Change) bool { return !slices.Contains(mistaken, c) })
}

// Revived returns the name of a retracted rule set whose change rs still has, because rs's carrier had missed
// the retraction. It returns "" if there is no such rule set.
func Revived(sets []*colour.RuleSet, rs *colour.RuleSet) string {
	for _, retraction := range sets {
		if retraction.TakesBack == "" || retraction == rs {
			continue
		}
		missedRetraction := retraction.Version >= rs.Version && retraction.Begins() <= rs.Begins()
		if missedRetraction && Carries(sets, rs, retraction) {
			return retraction.TakesBack
		}
	}
	return ""
}

// valueDifferences returns the differences between restored and rs, apart from name, version, start and retraction.
func valueDifferences(restored *colour.RuleSet, rs colour.RuleSet) []jsondiff.Change {
	rs.Name, rs.Version, rs.EffectiveFrom, rs.TakesBack = restored.Name, restored.Version, restored.EffectiveFrom, restored.TakesBack
	return Differences(restored, &rs)
}

// Differences returns the values that differ between two rule sets.
func Differences(a, b *colour.RuleSet) []jsondiff.Change {
	// Both were read from JSON, and are written alike.
	from, _ := json.Marshal(a)
	to, _ := json.Marshal(b)
	changes, _ := jsondiff.Changes(from, to)
	return changes
}

// SoundBefore returns rs unless it was retracted, and otherwise the newest earlier rule set that was not.
func SoundBefore(sets, known []*colour.RuleSet, rs *colour.RuleSet) *colour.RuleSet {
	for rs != Builtin && colour.Mistaken(sets, rs) {
		sameStart := slices.ContainsFunc(known, func(o *colour.RuleSet) bool { return o.Begins() == rs.Begins() && o.Version < rs.Version })
		for _, retraction := range sets { // only the retraction shows whether the lower version was ever in force
			if sameStart && colour.Retracts(sets, retraction, rs) && !colour.Mistaken(sets, retraction) {
				return retraction
			}
		}
		rs = cmp.Or(colour.Active(known, rs.Begins()-1), Builtin)
	}
	return rs
}

// Same reports whether two rule sets are the same publication.
func Same(a, b *colour.RuleSet) bool { return a.Ref() == b.Ref() && a.Begins() == b.Begins() }

// WithUndone returns shorten plus the shortenings that next, a retraction, undoes.
// Retracting a copy also retracts its original.
func WithUndone(shorten map[string]int, sets []*colour.RuleSet, next *colour.RuleSet) map[string]int {
	out, kept := map[string]int{}, colour.Shortening(append(slices.Clone(sets), next))
	for _, rs := range colour.Shortening(sets) {
		if !slices.Contains(kept, rs) {
			maps.Copy(out, rs.Shorten)
		}
	}
	if len(out) == 0 {
		return shorten
	}
	maps.Copy(out, shorten)
	return out
}
