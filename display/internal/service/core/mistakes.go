package core

import (
	"cmp"
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/rulemerge"
	"qianma/display/rules"
)

// RepeatsTakingBack reports whether rs retracts a rule set that an earlier version has already retracted.
func (s *RuleSets) RepeatsTakingBack(rs *colour.RuleSet) bool {
	return rs.TakesBack != "" && slices.ContainsFunc(s.recent(s.config.Now()).sets, func(o *colour.RuleSet) bool {
		return o.TakesBack == rs.TakesBack && o.Version < rs.Version
	})
}

// Revives returns the name of a retracted rule set whose changes rs would bring back, or "". It
// considers the retractions that rs's author could not see: later ones, and those behind a partition.
func (s *RuleSets) Revives(rs *colour.RuleSet, made int64) string {
	read := s.last.Load()
	if colour.Active(append(slices.Clone(read.sets), rs), rs.Begins()) != rs {
		return "" // it never begins
	}
	for _, back := range read.sets {
		unseen := read.decidedAt[back] > made || (rs.Missed != nil && rs.Missed(back))
		if unseen && rulemerge.Carries(read.sets, rs, back) {
			return back.TakesBack
		}
	}
	return ""
}

// Defies reports whether rs contains a change that the proposed retraction back would remove. It returns
// false if back's version is already taken, because back can then no longer be published.
func (s *RuleSets) Defies(rs, back *colour.RuleSet) bool {
	return rulemerge.Carries(s.last.Load().sets, rs, back) && s.Named(back.Name, back.Version) == nil
}

// Misled reports whether a proposed restriction has its level or term from a rule set that was retracted
// after the row was sent. The value must differ from both the previous rules and today's, and must be
// new to the row's event in states, the person's documents.
func (s *RuleSets) Misled(f *displaypb.Restricted, states []*rules.State, sent, now int64) bool {
	read := s.recent(now)
	known := slices.DeleteFunc(slices.Clone(read.sets), func(rs *colour.RuleSet) bool { return read.decidedAt[rs] > sent })
	then, today := cmp.Or(colour.Active(known, sent), Builtin), cmp.Or(colour.Active(read.sets, now), Builtin)
	level, lasts, _ := read.asPublished(then).For(f.Cause.String())
	rowLevel, hasLevel := colour.Level(f.Level), colour.Level(f.Level) >= level // a column of colours may have raised it
	hasTerm := f.Until == f.From+lasts.Milliseconds() || f.Until == f.LastContact+lasts.Milliseconds()
	// stillDiffers clears hasLevel and hasTerm if rs would have given the same value, and reports whether
	// either is left.
	stillDiffers := func(rs *colour.RuleSet) bool {
		otherLevel, otherLasts, _ := rs.For(f.Cause.String())
		levelDiffers := otherLevel > rowLevel || (rowLevel == level && otherLevel != level)
		hasLevel = hasLevel && levelDiffers
		hasTerm = hasTerm && otherLasts != lasts
		return hasLevel || hasTerm
	}
	if !stillDiffers(today) {
		return false
	}
	for _, state := range states {
		for i := range state.Held {
			if h := &state.Held[i]; h.ReplacedAt == 0 && h.Fact.Cause == f.Cause && h.Fact.From == f.From {
				hasLevel, hasTerm = hasLevel && h.Fact.Level != f.Level, hasTerm && h.Fact.Until != f.Until
			}
		}
	}
	return stillDiffers(rulemerge.SoundBefore(read.sets, known, then))
}

// Misruled reports whether a rule service's row has its level or term from a change that was retracted.
func (s *RuleSets) Misruled(f *displaypb.Restricted) bool {
	cited := s.Named(f.Rule, f.RuleVersion)
	if cited == nil {
		return false
	}
	read, cause := s.last.Load(), f.Cause.String()
	sound := rulemerge.SoundBefore(read.sets, read.sets, cited).Restrictions[cause]
	level, lasts, _ := cited.For(cause)
	excess := f.Until - f.From - lasts.Milliseconds()
	if colour.Level(f.Level) != level || max(excess, -excess) > RuleSlack {
		cited = read.asPublished(cited) // the row came before a merge
	}
	return sound != cited.Restrictions[cause]
}

// IsMerged reports whether a merge has changed rs from its published form.
func (s *RuleSets) IsMerged(rs *colour.RuleSet) bool { return s.last.Load().asPublished(rs) != rs }

// SoundAt returns the rule set that was in force at the given time, or the current rule set if that was
// retracted.
func (s *RuleSets) SoundAt(at int64) *colour.RuleSet {
	now := s.config.Now()
	sets := s.recent(now).sets
	if then := colour.Active(sets, at); then != nil && !colour.Mistaken(sets, then) {
		return then
	}
	return cmp.Or(colour.Active(sets, now), Builtin)
}

// Crossed returns the name of a rule set that was published after p was proposed and would be merged with
// p, or "". If there is such a rule set, p's approver would be shown other rules than those that would
// apply.
func (s *RuleSets) Crossed(p *colour.RuleSet) string {
	read := s.last.Load()
	if slices.ContainsFunc(read.sets, func(o *colour.RuleSet) bool { return rulemerge.Same(o, p) }) {
		return ""
	}
	all := append(slices.Clone(read.published), p)
	slices.SortStableFunc(all, func(a, b *colour.RuleSet) int { return cmp.Compare(a.Begins(), b.Begins()) })
	for i, m := range rulemerge.Merge(all) {
		switch {
		case all[i] == p && m.With != "":
			return m.With
		case slices.Contains(m.Givers, p):
			return m.Ref()
		}
	}
	return ""
}
