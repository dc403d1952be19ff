package rulemerge

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/internal/jsondiff"
)

// A rule set is a whole document, but its approver signs only its difference from the previous rules. During a partition
// the other carrier may change or retract those rules. The difference is then applied to the result. This is a three-way
// merge, which every display computes from the same facts.

// Knowing returns the digests of rule sets. A publication stores them to record what its carrier knew.
func Knowing(sets []*colour.RuleSet) (digests []displaypb.ID) {
	for _, rs := range sets {
		digests = append(digests, rs.Digest)
	}
	return digests
}

// Retracting returns the digests of the rule sets that retraction reverts. The publication stores them,
// because copies of a rule set are no longer recognisable after a merge.
func Retracting(sets []*colour.RuleSet, retraction *colour.RuleSet) []displaypb.ID {
	if retraction.TakesBack == "" {
		return nil
	}
	after := append(slices.Clone(sets), retraction)
	return Knowing(slices.DeleteFunc(slices.Clone(sets), func(rs *colour.RuleSet) bool {
		if in := colour.Active(sets, rs.Begins()); in != nil && in.Begins() == rs.Begins() {
			rs = in // a rule set that was superseded at its own start is retracted with its successor
		}
		return colour.Mistaken(sets, rs) || !colour.Mistaken(after, rs)
	}))
}

// Merged is a rule set as it applies.
type Merged struct {
	*colour.RuleSet
	Without string // a retracted rule set whose changes were removed, or ""
	With    string // a concurrent rule set whose changes were added, or ""

	Givers []*colour.RuleSet // all rule sets whose changes were added
}

// Merge resolves concurrent publications: each value gets its last change that was not retracted.
// all must be sorted by start, with Builtin first.
func Merge(all []*colour.RuleSet) []Merged {
	s, out := signedChanges{}, make([]Merged, len(all))
	for i, p := range all {
		out[i] = s.merged(all, p)
	}
	return out
}

// signedChanges holds the changes that the approver of each rule set was shown, each with the rule set that made it.
type signedChanges map[*colour.RuleSet]values

// changesOf returns the paths in which p differs from the preceding rules, as p's carrier had merged them. If p is to follow
// scheduled rules, it was drafted from the rules in force, and the values that it merely kept belong to their original authors.
func (s signedChanges) changesOf(all []*colour.RuleSet, p *colour.RuleSet) values {
	if ownChanges, ok := s[p]; ok {
		return ownChanges
	}
	seen := slices.DeleteFunc(slices.Clone(all), func(o *colour.RuleSet) bool { return o != Builtin && !p.Follows(o) })
	changesFrom := func(rs *colour.RuleSet) values {
		before, changes := *s.merged(seen, rs).RuleSet, values{}
		before.Shorten = nil
		for _, c := range valueDifferences(&before, *p) {
			changes[c.Path] = p
		}
		return changes
	}
	before, inForce := cmp.Or(colour.Active(seen, p.Begins()), Builtin), cmp.Or(colour.Active(seen, p.Proposed), Builtin)
	ownChanges := changesFrom(before)
	if inForce.Begins() < before.Begins() {
		edited := changesFrom(inForce)
		for path, author := range s.authors(seen, inForce) {
			if ownChanges[path] != nil && edited[path] == nil {
				ownChanges[path] = s.changesOf(all, author)[path]
			}
		}
	}
	s[p] = ownChanges
	return ownChanges
}

// merged merges p with its concurrent publications. It ignores publications that already knew p.
func (s signedChanges) merged(all []*colour.RuleSet, p *colour.RuleSet) Merged {
	if !slices.ContainsFunc(all, p.Concurrent) || p.Begins() == p.TakesBackFrom { // the retraction of a scheduled rule set never takes effect itself
		return Merged{RuleSet: p}
	}
	notAfter := slices.DeleteFunc(slices.Clone(all), func(o *colour.RuleSet) bool { return o.Follows(p) })
	knownToCarrier := slices.DeleteFunc(slices.Clone(notAfter), p.Concurrent)
	// knownAuthors has the author of each value as p's carrier knew it, and allAuthors includes the concurrent
	// publications too.
	knownAuthors, allAuthors := s.authors(knownToCarrier, p), s.authors(notAfter, p)
	out, restored, gained := Merged{RuleSet: p}, values{}, values{}
	for path, author := range knownAuthors {
		for _, rs := range []*colour.RuleSet{author, s.changesOf(all, author)[path]} {
			if allAuthors[path] != author && !isUnretracted(notAfter, rs) {
				restored[path] = cmp.Or(allAuthors[path], Builtin)
				out.Without = max(out.Without, rs.Ref())
			}
		}
	}
	for path, author := range allAuthors {
		if author != knownAuthors[path] {
			gained[path] = author
			out.With = max(out.With, author.Ref())
			out.Givers = append(out.Givers, author)
		}
	}
	without := restored.appliedTo(p)
	if without == nil { // p's own changes are invalid without the retracted values
		s.restoreDependent(restored, all, notAfter, p)
		without = cmp.Or(restored.appliedTo(p), p)
	}
	out.RuleSet = gained.appliedWhereValid(without)
	if without == p {
		out.Without = ""
	}
	if out.RuleSet == without {
		out.With, out.Givers = "", nil
	}
	return out
}

// restoreDependent extends restored so that it also undoes p's own changes in the sections that it touches.
// notAfter has the rule sets of all that did not know p.
func (s signedChanges) restoreDependent(restored values, all, notAfter []*colour.RuleSet, p *colour.RuleSet) {
	validAuthors := s.authors(slices.DeleteFunc(slices.Clone(notAfter), func(o *colour.RuleSet) bool { return o == p }), p)
	for path := range s.changesOf(all, p) {
		for mistaken := range restored {
			if section(path) == section(mistaken) {
				restored[path] = cmp.Or(validAuthors[path], Builtin)
			}
		}
	}
}

// values maps each JSON path to the rule set that supplies its value.
type values map[string]*colour.RuleSet

// authors returns, for each path, the last unretracted rule set up to p that changed the path.
func (s signedChanges) authors(all []*colour.RuleSet, p *colour.RuleSet) values {
	last := values{}
	standing := slices.DeleteFunc(slices.Clone(all), func(o *colour.RuleSet) bool {
		makesChanges := o != Builtin && o.TakesBack == ""
		return !makesChanges || precedes(all, p, o) || !isUnretracted(all, o)
	})
	for _, o := range standing {
		if slices.ContainsFunc(standing, func(next *colour.RuleSet) bool { return o.Begins() < next.Begins() && o.Follows(next) }) {
			continue // it was signed for the time until scheduled rules begin
		}
		for path, maker := range s.changesOf(all, o) {
			if strings.HasPrefix(path, "shorten.") && o.Begins() < p.Begins() {
				continue // a shortening happens once, when its rule set begins
			}
			if maker != o && !isUnretracted(all, maker) {
				continue // o only copied a change that has been retracted
			}
			if last[path] == nil || precedes(all, last[path], o) {
				last[path] = o
			}
		}
	}
	return last
}

// precedes reports whether b supersedes a: b starts later, or at the same time with a higher version. If
// both are equal, the rule set that comes first in all wins.
func precedes(all []*colour.RuleSet, a, b *colour.RuleSet) bool {
	return cmp.Or(cmp.Compare(a.Begins(), b.Begins()), cmp.Compare(a.Version, b.Version), cmp.Compare(slices.Index(all, b), slices.Index(all, a))) < 0
}

// isUnretracted reports whether no publication in all has retracted rs.
func isUnretracted(all []*colour.RuleSet, rs *colour.RuleSet) bool {
	var unmarked []*colour.RuleSet
	for _, p := range all {
		if p.Retracted == nil {
			unmarked = append(unmarked, p)
		} else if p.Retracted(rs) {
			return false
		}
	}
	return !colour.Mistaken(unmarked, rs)
}

// appliedTo returns rs with the values applied. It returns rs itself if nothing changes, and nil if the result is invalid.
func (v values) appliedTo(rs *colour.RuleSet) *colour.RuleSet {
	document, _ := json.Marshal(rs) // all were read from JSON
	for _, path := range slices.Sorted(maps.Keys(v)) {
		source, _ := json.Marshal(v[path])
		document, _ = jsondiff.Restore(document, source, []jsondiff.Change{{Path: path}})
	}
	out, err := colour.ParseRuleSet(document)
	if err != nil {
		return nil
	}
	out.Origin = rs.Origin
	if len(Differences(rs, out)) == 0 {
		return rs
	}
	return out
}

// appliedWhereValid applies the values to rs, skipping each section that would make rs invalid.
func (v values) appliedWhereValid(rs *colour.RuleSet) *colour.RuleSet {
	if whole := v.appliedTo(rs); whole != nil {
		return whole
	}
	for _, path := range slices.Sorted(maps.Keys(v)) {
		part := maps.Clone(v)
		maps.DeleteFunc(part, func(other string, _ *colour.RuleSet) bool { return section(other) != section(path) })
		rs = cmp.Or(part.appliedTo(rs), rs)
	}
	return rs
}

// section returns the part of a rule set that contains a path: a top-level field, or its entry for one
// cause, office or level. For example, "a.b" is in "a", and "a.b.c" is in "a.b". Values depend on each
// other only within a section.
func section(path string) string {
	parts := strings.SplitN(path, ".", 3)
	return strings.Join(parts[:max(1, len(parts)-1)], ".")
}
