package core

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"qianma/cluster/jsondiff"
	"qianma/display/colour"
	"qianma/display/displaypb"
)

// A rule set is a whole document, and its approver signs its difference from the rules before it. During a cut the
// other carrier may change those or take them back. The difference then applies to what that leaves: a three-way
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
// with the changes that the other carrier had made before it. They come by their starts, the built-in one first.
func Merge(all []Publication) []Merged {
	sets, out := make([]*colour.RuleSet, len(all)), make([]Merged, len(all))
	for i, p := range all {
		sets[i], out[i].RuleSet = p.RuleSet, p.RuleSet
	}
	dropMistakes(all, out)
	for i := range all {
		out[i] = withConcurrent(all, sets, out, i)
	}
	dropMistakes(all, out) // what a copy has gained may be the mistake of a later cut
	return out
}

// withConcurrent gives a publication the changes of the earlier ones that it met across a cut, but for the values that it changes itself.
func withConcurrent(all []Publication, sets []*colour.RuleSet, merged []Merged, i int) Merged {
	p, out := all[i], merged[i]
	if !slices.ContainsFunc(all, p.concurrent) || p.Begins() == p.TakesBackFrom { // a call-off never begins
		return out
	}
	var then []*colour.RuleSet // what was decided about the merged rules leaves them as they were seen
	for _, o := range all {
		if o.RuleSet != p.RuleSet && !o.knew(p.RuleSet) {
			then = append(then, o.RuleSet)
		}
	}
	var own []jsondiff.Change
	if p.TakesBack == "" {
		own = p.ownChanges(sets, merged)
	}
	for j, o := range all {
		if o.TakesBack != "" || !o.concurrent(p) || colour.Active(then, o.Begins()) != o.RuleSet || colour.Mistaken(then, o.RuleSet) ||
			colour.Active([]*colour.RuleSet{sets[min(i, j)], sets[max(i, j)]}, math.MaxInt64) != p.RuleSet {
			continue
		}
		gained := slices.DeleteFunc(o.ownChanges(sets, merged), func(c jsondiff.Change) bool {
			// A shortening is an act of its own day, unless the later rules keep it from beginning.
			return strings.HasPrefix(c.Path, "shorten.") && o.Begins() < p.Begins() || hasPath(own, c)
		})
		if rs := withValues(out.RuleSet, merged[j].RuleSet, gained); rs != nil && len(differences(rs, out.RuleSet)) > 0 {
			out.RuleSet, out.With = rs, o.Ref()
		}
	}
	return out
}

func hasPath(changes []jsondiff.Change, c jsondiff.Change) bool {
	return slices.ContainsFunc(changes, func(o jsondiff.Change) bool { return o.Path == c.Path })
}

// Crossed names a rule set that was published after another was proposed, and would be merged with it; "": there is none.
// The approver would be shown something else than what applies.
func (s *RuleSets) Crossed(p Publication) string {
	read := s.last.Load()
	if slices.ContainsFunc(read.sets, func(o *colour.RuleSet) bool { return same(o, p.RuleSet) }) {
		return ""
	}
	all := append(slices.Clone(read.published), p)
	slices.SortStableFunc(all, func(a, b Publication) int { return cmp.Compare(a.Begins(), b.Begins()) })
	for i, m := range Merge(all) {
		switch {
		case all[i].RuleSet == p.RuleSet && m.With != "":
			return m.With
		case m.With == p.Ref():
			return m.Ref()
		}
	}
	return ""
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
				rs, sound := out[i].RuleSet, soundOf(sets, back.RuleSet)
				out[i].RuleSet, out[i].Without = cmp.Or(withValues(rs, sound, inherited), withValues(rs, sound, departures(sound, *rs)), rs), back.TakesBack
			}
		}
	}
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

// ownChanges are those that a rule set's approver was shown.
func (p Publication) ownChanges(sets []*colour.RuleSet, merged []Merged) []jsondiff.Change {
	before := cmp.Or(colour.Active(p.known(sets), p.Begins()), Builtin)
	from := func(rs colour.RuleSet) []jsondiff.Change {
		rs.Shorten = nil
		return departures(&rs, *p.RuleSet)
	}
	asMerged := from(*merged[slices.Index(sets, before)].RuleSet)
	return slices.DeleteFunc(from(*before), func(c jsondiff.Change) bool { return !hasPath(asMerged, c) })
}

// withValues is a rule set with some values of another; nil: they do not fit its others.
func withValues(rs, other *colour.RuleSet, changes []jsondiff.Change) *colour.RuleSet {
	document, _ := json.Marshal(rs) // both were read from JSON
	source, _ := json.Marshal(other)
	merged, _ := jsondiff.Restore(document, source, changes)
	out, err := colour.ParseRuleSet(merged)
	if err != nil {
		return nil
	}
	out.TakesBackFrom, out.Retracted = rs.TakesBackFrom, rs.Retracted
	return out
}
