package core

import (
	"encoding/json"
	"fmt"
	"slices"

	"qianma/cluster/jsondiff"
	"qianma/display/colour"
	"qianma/display/displaypb"
)

// A rule set is a whole document, and its approver signs its difference from the rules before it. Behind a cut those
// may be a mistake that the other carrier takes back. The difference then applies to the restored rules: a three-way
// merge, which each display works out from the same facts.

// Publication is a rule set with those that its carrier held when it was proposed; none: that was not recorded.
type Publication struct {
	*colour.RuleSet
	Knew []displaypb.ID
}

// Knowing is Publication.Knew at a carrier that holds some rule sets.
func Knowing(sets []*colour.RuleSet) (knew []displaypb.ID) {
	for _, rs := range sets {
		knew = append(knew, mark(rs))
	}
	return knew
}

// mark tells rule sets apart by what no merge changes.
func mark(rs *colour.RuleSet) displaypb.ID {
	return displaypb.IDOf(fmt.Appendln(nil, rs.Ref(), rs.Begins(), rs.TakesBack))
}

func (p Publication) knew(rs *colour.RuleSet) bool { return slices.Contains(p.Knew, mark(rs)) }

func (p Publication) missed(o Publication) bool { return len(p.Knew) > 0 && !p.knew(o.RuleSet) }

// Merged is a rule set as it applies.
type Merged struct {
	*colour.RuleSet
	Without string // the rule set whose changes it has lost; "": it is as published
}

// Merge reads each publication without the changes that it has from mistakes whose taking back it met across a cut.
func Merge(all []Publication) []Merged {
	sets, out := make([]*colour.RuleSet, len(all)), make([]Merged, len(all))
	for i, p := range all {
		sets[i], out[i].RuleSet = p.RuleSet, p.RuleSet
	}
	for _, back := range all {
		for i, p := range all {
			if back.TakesBack == "" || p.RuleSet == back.RuleSet || !p.missed(back) || !back.missed(p) {
				continue
			}
			inherited := slices.DeleteFunc(carried(sets, p.RuleSet, back.RuleSet), func(c jsondiff.Change) bool { return !p.inherits(sets, back.RuleSet, c) })
			if len(inherited) > 0 {
				out[i] = Merged{reverted(out[i].RuleSet, soundOf(sets, back.RuleSet), inherited), back.TakesBack}
			}
		}
	}
	return out
}

// soundOf is a taking back, or the last of those that took it back in turn.
func soundOf(sets []*colour.RuleSet, back *colour.RuleSet) *colour.RuleSet {
	for _, next := range sets {
		if next.Version > back.Version && colour.Retracts(sets, next, back) {
			return soundOf(sets, next)
		}
	}
	return back
}

// inherits reports whether a value was no change for the approver, back to a mistake that has it.
func (p Publication) inherits(sets []*colour.RuleSet, back *colour.RuleSet, c jsondiff.Change) bool {
	known := slices.DeleteFunc(slices.Clone(sets), func(rs *colour.RuleSet) bool { return !p.knew(rs) })
	for rs := colour.Active(known, p.Begins()); rs != nil; rs = colour.Active(known, rs.Begins()-1) {
		switch has := slices.Contains(departures(back, *rs), c); {
		case has && colour.Mistaken(sets, rs):
			return true
		case !has && p.TakesBack == "": // a taking back decides no value: it restores what its carrier took for sound
			return false
		}
	}
	return false
}

// reverted is a rule set with some values of the restored one, or with all where they do not fit its others.
func reverted(rs, restored *colour.RuleSet, changes []jsondiff.Change) *colour.RuleSet {
	document, _ := json.Marshal(rs) // both were read from JSON
	source, _ := json.Marshal(restored)
	for _, changes := range [][]jsondiff.Change{changes, departures(restored, *rs)} {
		merged, _ := jsondiff.Restore(document, source, changes)
		if out, err := RuleSetOf(&displaypb.RuleSetPublished{Document: merged, TakesBackFrom: rs.TakesBackFrom}); err == nil {
			return out
		}
	}
	return rs
}
