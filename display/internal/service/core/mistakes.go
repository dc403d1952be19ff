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
	cached := s.last.Load()
	if colour.Active(append(slices.Clone(cached.sets), rs), rs.Begins()) != rs {
		return "" // it never begins
	}
	for _, retraction := range cached.sets {
		unseen := cached.decidedAt[retraction] > made || (rs.Missed != nil && rs.Missed(retraction))
		if unseen && rulemerge.Carries(cached.sets, rs, retraction) {
			return retraction.TakesBack
		}
	}
	return ""
}

// Defies reports whether rs contains a change that the proposed retraction would remove. It returns
// false if the retraction's version is already taken, because it can then no longer be published.
func (s *RuleSets) Defies(rs, retraction *colour.RuleSet) bool {
	return rulemerge.Carries(s.last.Load().sets, rs, retraction) && s.Named(retraction.Name, retraction.Version) == nil
}

// Misled reports whether a proposed restriction has its level or term from a rule set that was retracted
// after the row was sent. The value must differ from both the previous rules and today's, and must be
// new to the row's event in states, the person's documents.
func (s *RuleSets) Misled(f *displaypb.Restricted, states []*rules.State, sent, now int64) bool {
	cached := s.recent(now)
	known := slices.DeleteFunc(slices.Clone(cached.sets), func(rs *colour.RuleSet) bool { return cached.decidedAt[rs] > sent })
	rulesThen, rulesNow := cmp.Or(colour.Active(known, sent), Builtin), cmp.Or(colour.Active(cached.sets, now), Builtin)
	level, term, _ := cached.asPublished(rulesThen).For(f.Cause.String())
	rowLevel, hasLevel := colour.Level(f.Level), colour.Level(f.Level) >= level // a column of colours may have raised it
	hasTerm := f.Until == f.From+term.Milliseconds() || f.Until == f.LastContact+term.Milliseconds()
	// stillDiffers clears hasLevel and hasTerm if rs would have given the same value, and reports whether
	// either is left.
	stillDiffers := func(rs *colour.RuleSet) bool {
		otherLevel, otherTerm, _ := rs.For(f.Cause.String())
		levelDiffers := otherLevel > rowLevel || (rowLevel == level && otherLevel != level)
		hasLevel = hasLevel && levelDiffers
		hasTerm = hasTerm && otherTerm != term
		return hasLevel || hasTerm
	}
	if !stillDiffers(rulesNow) {
		return false
	}
	for _, state := range states {
		for i := range state.Held {
			if h := &state.Held[i]; h.ReplacedAt == 0 && h.Fact.Cause == f.Cause && h.Fact.From == f.From {
				hasLevel, hasTerm = hasLevel && h.Fact.Level != f.Level, hasTerm && h.Fact.Until != f.Until
			}
		}
	}
	return stillDiffers(rulemerge.SoundBefore(cached.sets, known, rulesThen))
}

// Misruled reports whether a rule service's row has its level or term from a change that was retracted.
func (s *RuleSets) Misruled(f *displaypb.Restricted) bool {
	cited := s.Named(f.Rule, f.RuleVersion)
	if cited == nil {
		return false
	}
	cached, cause := s.last.Load(), f.Cause.String()
	validRule := rulemerge.SoundBefore(cached.sets, cached.sets, cited).Restrictions[cause]
	level, term, _ := cited.For(cause)
	excess := f.Until - f.From - term.Milliseconds()
	if colour.Level(f.Level) != level || max(excess, -excess) > RuleSlack {
		cited = cached.asPublished(cited) // the row came before a merge
	}
	return validRule != cited.Restrictions[cause]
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
	cached := s.last.Load()
	if slices.ContainsFunc(cached.sets, func(o *colour.RuleSet) bool { return rulemerge.Same(o, p) }) {
		return ""
	}
	all := append(slices.Clone(cached.published), p)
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
