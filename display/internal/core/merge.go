package core

import (
	"cmp"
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

// Retracting marks the rule sets that a new one takes back. It is stored, since a merge changes what a copy looks like.
func Retracting(sets []*colour.RuleSet, back *colour.RuleSet) []displaypb.ID {
	if back.TakesBack == "" {
		return nil
	}
	after := append(slices.Clone(sets), back)
	return Knowing(slices.DeleteFunc(slices.Clone(sets), func(rs *colour.RuleSet) bool { return colour.Mistaken(sets, rs) || !colour.Mistaken(after, rs) }))
}

// mark tells rule sets apart by what no merge changes.
func mark(rs *colour.RuleSet) displaypb.ID {
	return displaypb.IDOf(fmt.Appendln(nil, rs.Ref(), rs.EffectiveFrom.UnixMilli(), rs.TakesBack))
}

func (p Publication) knew(rs *colour.RuleSet) bool { return slices.Contains(p.Knew, mark(rs)) }

func (p Publication) missed(o Publication) bool { return len(p.Knew) > 0 && !p.knew(o.RuleSet) }

func (p Publication) concurrent(o Publication) bool {
	return p.RuleSet != o.RuleSet && p.missed(o) && o.missed(p)
}

func (p Publication) known(sets []*colour.RuleSet) []*colour.RuleSet {
	return slices.DeleteFunc(slices.Clone(sets), func(rs *colour.RuleSet) bool { return !p.knew(rs) })
}

// Merged is a rule set as it applies.
type Merged struct {
	*colour.RuleSet
	Without string // the last rule set whose changes it has lost; "": none
	With    string // the last whose changes it has gained
}

// Merge reads each publication without the changes that it has from mistakes whose taking back it met across a cut, and
// each taking back with the changes that the other carrier had made before it. They come by their starts, the built-in one first.
func Merge(all []Publication) []Merged {
	sets, out := make([]*colour.RuleSet, len(all)), make([]Merged, len(all))
	for i, p := range all {
		sets[i], out[i].RuleSet = p.RuleSet, p.RuleSet
	}
	dropMistakes(all, out)
	for i, back := range all {
		if back.TakesBack == "" || back.Begins() == back.TakesBackFrom { // a call-off never begins
			continue
		}
		var then []*colour.RuleSet // what was decided about the merged copy leaves it as it was seen
		for _, p := range all {
			if !p.knew(back.RuleSet) {
				then = append(then, p.RuleSet)
			}
		}
		for j, p := range all[:i] {
			if p.TakesBack != "" || !p.concurrent(back) || colour.Active(sets[:i], p.Begins()) != p.RuleSet || colour.Mistaken(then, p.RuleSet) {
				continue
			}
			if own := p.ownChanges(sets, out); len(own) > 0 {
				out[i].RuleSet, out[i].With = withValues(out[i].RuleSet, out[j].RuleSet, own), p.Ref()
			}
		}
	}
	dropMistakes(all, out) // what a copy has gained may be the mistake of a later cut
	return out
}

// dropMistakes takes from each merged rule set what it has inherited of a mistake whose taking back it missed.
func dropMistakes(all []Publication, out []Merged) {
	sets, all := make([]*colour.RuleSet, len(all)), slices.Clone(all)
	for i, m := range out {
		sets[i], all[i].RuleSet = m.RuleSet, m.RuleSet
	}
	for _, back := range all {
		for i, p := range all {
			if back.TakesBack == "" || !p.concurrent(back) {
				continue
			}
			inherited := slices.DeleteFunc(carried(sets, p.RuleSet, back.RuleSet), func(c jsondiff.Change) bool { return !p.inherits(sets, back.RuleSet, c) })
			if len(inherited) > 0 {
				out[i].RuleSet, out[i].Without = withValues(out[i].RuleSet, soundOf(sets, back.RuleSet), inherited), back.TakesBack
			}
		}
	}
}

// ownChanges are those that a rule set's approver was shown, but for its shortening, which is an act of its own day.
func (p Publication) ownChanges(sets []*colour.RuleSet, merged []Merged) []jsondiff.Change {
	before := cmp.Or(colour.Active(p.known(sets), p.Begins()), Builtin)
	rs, asMerged := *p.RuleSet, departures(merged[slices.Index(sets, before)].RuleSet, *p.RuleSet)
	rs.Shorten = before.Shorten
	return slices.DeleteFunc(departures(before, rs), func(c jsondiff.Change) bool {
		return !slices.ContainsFunc(asMerged, func(o jsondiff.Change) bool { return o.Path == c.Path })
	})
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
	known := p.known(sets)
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

// withValues is a rule set with some values of another, or with all where they do not fit its others.
func withValues(rs, other *colour.RuleSet, changes []jsondiff.Change) *colour.RuleSet {
	document, _ := json.Marshal(rs) // both were read from JSON
	source, _ := json.Marshal(other)
	for _, changes := range [][]jsondiff.Change{changes, departures(other, *rs)} {
		merged, _ := jsondiff.Restore(document, source, changes)
		if out, err := colour.ParseRuleSet(merged); err == nil {
			out.TakesBackFrom, out.Retracted = rs.TakesBackFrom, rs.Retracted
			return out
		}
	}
	return rs
}
