package core

import (
	"cmp"
	"encoding/json"
	"slices"

	"qianma/cluster/jsondiff"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

// Carries reports whether a rule set would bring back a change of the one that back takes back: it has one of
// the values in which that differs from the restored rules, or its shortening. sets may hold either, or neither.
func Carries(sets []*colour.RuleSet, rs, back *colour.RuleSet) bool {
	return len(carried(sets, rs, back)) > 0
}

func carried(sets []*colour.RuleSet, rs, back *colour.RuleSet) []jsondiff.Change {
	others := slices.DeleteFunc(slices.Clone(sets), func(o *colour.RuleSet) bool { return same(o, back) })
	named := slices.DeleteFunc(slices.Clone(others), func(o *colour.RuleSet) bool { return !colour.Retracts(others, back, o) })
	if len(named) == 0 {
		return nil
	}
	var mistaken []jsondiff.Change
	undone := withUndone(nil, others, back)
	for _, o := range named { // several, if they are contested
		mistake := *o
		if len(undone) > 0 {
			mistake.Shorten = undone
		}
		mistaken = append(mistaken, departures(back, mistake)...)
	}
	return slices.DeleteFunc(departures(back, *rs), func(c jsondiff.Change) bool { return !slices.Contains(mistaken, c) })
}

// RepeatsTakingBack reports whether an earlier version has taken back what a rule set does.
func (s *RuleSets) RepeatsTakingBack(rs *colour.RuleSet) bool {
	return rs.TakesBack != "" && slices.ContainsFunc(s.recent(s.config.Now()).sets, func(o *colour.RuleSet) bool {
		return o.TakesBack == rs.TakesBack && o.Version < rs.Version
	})
}

// Revived names a rule set that was taken back, and of which a later one has a change because its carrier had not heard
// of that: it has no higher version than the taking back. "": there is none.
func Revived(sets []*colour.RuleSet, rs *colour.RuleSet) string {
	for _, back := range sets {
		if back.TakesBack != "" && back != rs && back.Version >= rs.Version && back.Begins() <= rs.Begins() && Carries(sets, rs, back) {
			return back.TakesBack
		}
	}
	return ""
}

// departures are the values in which a rule set orders something else than the restored rules.
func departures(restored *colour.RuleSet, rs colour.RuleSet) []jsondiff.Change {
	rs.Name, rs.Version, rs.EffectiveFrom, rs.TakesBack = restored.Name, restored.Version, restored.EffectiveFrom, restored.TakesBack
	return differences(restored, &rs)
}

func differences(a, b *colour.RuleSet) []jsondiff.Change {
	// Both were read from JSON, and are written alike.
	from, _ := json.Marshal(a)
	to, _ := json.Marshal(b)
	changes, _ := jsondiff.Changes(from, to)
	return changes
}

// Revives names a rule set that was taken back after another was proposed, or behind a cut, and of which that one would bring back
// a change; "": there is none.
func (s *RuleSets) Revives(rs *colour.RuleSet, made int64) string {
	read := s.last.Load()
	if colour.Active(append(slices.Clone(read.sets), rs), rs.Begins()) != rs {
		return "" // it never begins
	}
	for _, back := range read.sets {
		if (read.came[back] > made || rs.Missed != nil && rs.Missed(back)) && Carries(read.sets, rs, back) {
			return back.TakesBack
		}
	}
	return ""
}

// Defies reports whether a rule set has a change that a proposed one, which can still be published, would take back.
func (s *RuleSets) Defies(rs, back *colour.RuleSet) bool {
	return Carries(s.last.Load().sets, rs, back) && s.Named(back.Name, back.Version) == nil
}

// Misled reports whether a proposed restriction has a level or a term by which the rules that it was sent under differ from
// those before them and from today's, and they were taken back since. states are of its person's documents: a value
// that the row's event has there already is no news.
func (s *RuleSets) Misled(f *displaypb.Restricted, states []*rules.State, sent, now int64) bool {
	read := s.recent(now)
	known := slices.DeleteFunc(slices.Clone(read.sets), func(rs *colour.RuleSet) bool { return read.came[rs] > sent })
	then, today := cmp.Or(colour.Active(known, sent), Builtin), cmp.Or(colour.Active(read.sets, now), Builtin)
	level, lasts, _ := read.asPublished(then).For(f.Cause.String())
	own, hasLevel := colour.Level(f.Level), colour.Level(f.Level) >= level // a column of colours may have raised it
	hasTerm := f.Until == f.From+lasts.Milliseconds() || f.Until == f.LastContact+lasts.Milliseconds()
	differs := func(rs *colour.RuleSet) bool {
		otherLevel, otherLasts, _ := rs.For(f.Cause.String())
		hasLevel, hasTerm = hasLevel && (otherLevel > own || own == level && otherLevel != level), hasTerm && otherLasts != lasts
		return hasLevel || hasTerm
	}
	if !differs(today) {
		return false
	}
	for _, state := range states {
		for i := range state.Held {
			if h := &state.Held[i]; h.ReplacedAt == 0 && h.Fact.Cause == f.Cause && h.Fact.From == f.From {
				hasLevel, hasTerm = hasLevel && h.Fact.Level != f.Level, hasTerm && h.Fact.Until != f.Until
			}
		}
	}
	return differs(soundBefore(read.sets, known, then))
}

// soundBefore is a rule set if it is no mistake, else the newest of the known ones before it that is none.
func soundBefore(sets, known []*colour.RuleSet, rs *colour.RuleSet) *colour.RuleSet {
	for rs != Builtin && colour.Mistaken(sets, rs) {
		sameStart := slices.ContainsFunc(known, func(o *colour.RuleSet) bool { return o.Begins() == rs.Begins() && o.Version < rs.Version })
		for _, back := range sets { // only the taking back says whether that other one had been in force
			if sameStart && colour.Retracts(sets, back, rs) && !colour.Mistaken(sets, back) {
				return back
			}
		}
		rs = cmp.Or(colour.Active(known, rs.Begins()-1), Builtin)
	}
	return rs
}

// Misruled reports whether a rule's row has its level or term from a change that was taken back.
func (s *RuleSets) Misruled(f *displaypb.Restricted) bool {
	cited := s.Named(f.Rule, f.RuleVersion)
	if cited == nil {
		return false
	}
	read, cause := s.last.Load(), f.Cause.String()
	sound := soundBefore(read.sets, read.sets, cited).Restrictions[cause]
	if level, lasts, _ := cited.For(cause); colour.Level(f.Level) != level || max(f.Until-f.From-lasts.Milliseconds(), lasts.Milliseconds()+f.From-f.Until) > RuleSlack {
		cited = read.asPublished(cited) // the row came before a merge
	}
	return sound != cited.Restrictions[cause]
}

// IsMerged reports whether a rule set applies otherwise than it was published.
func (s *RuleSets) IsMerged(rs *colour.RuleSet) bool { return s.last.Load().asPublished(rs) != rs }

// SoundAt is the rule set that was in force at a moment, or today's if that was taken back.
func (s *RuleSets) SoundAt(at int64) *colour.RuleSet {
	now := s.config.Now()
	sets := s.recent(now).sets
	if then := colour.Active(sets, at); then != nil && !colour.Mistaken(sets, then) {
		return then
	}
	return cmp.Or(colour.Active(sets, now), Builtin)
}
