package preview

import (
	"cmp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// replacedRestrictions returns the restrictions that the waiting row f would weaken or drop. dropsOther reports
// whether any is dropped because it has another cause or case.
func (s *scenario) replacedRestrictions(f *displaypb.Restricted, isPending bool) (lifts []kinds.Summary, dropsOther bool) {
	if !isPending || f.Reference == "" {
		return nil, false
	}
	now := s.Codes.Now()
	row := &rules.Held{Fact: *f, List: s.approved}
	for i, p := range s.tx.Documents(identity.Person(f.Person)) {
		sameDocument := i == 0
		lifts = append(lifts, s.summariseMatching(displaypb.Person(p), func(h *rules.Held) bool {
			if event.SameReference(&h.Fact, f) && s.isEndedByApproval(h) && !s.isContinued(h) {
				dropsOther = true
				return true
			}
			if !core.InForce(h, now) || event.OtherEpisode(f, &h.Fact) {
				return false
			}
			milder := decisions.Milder(s.shortened(f), s.shortened(&h.Fact))
			return milder && s.takesPlaceOf(row, h, sameDocument) && !s.isKeptByList(h)
		})...)
	}
	return lifts, dropsOther
}

// takesPlaceOf reports whether the approval of row would replace h.
func (s *scenario) takesPlaceOf(row, h *rules.Held, sameDocument bool) bool {
	sameReference := event.SameReference(&h.Fact, &row.Fact)
	if event.ByRule(&h.Fact) {
		related := sameReference || h.Fact.Reference == ""
		return related && s.isEndedByApproval(h)
	}
	if !sameReference {
		return false
	}
	return sameDocument || references.Replaces(row, h)
}

// isContinued reports whether, after the approval, a later row has the reference, cause and case (evidence)
// of the old restriction. If both come from lists, a row that names no case matches any case.
func (s *scenario) isContinued(old *rules.Held) bool {
	return s.hasLaterRow(old, func(h rules.Held) bool {
		switch {
		case h.Fact.Cause != old.Fact.Cause:
			return false
		case displaypb.SameText(h.Fact.Evidence, old.Fact.Evidence):
			return true
		case !h.IsListRow(), old.IsSingle(), event.OtherEpisode(&h.Fact, &old.Fact):
			return false
		}
		return s.hasDefaultEvidence(&h) || s.hasDefaultEvidence(old)
	})
}

// isKeptByList reports whether the list being approved has a row about the old restriction's event that is at
// least as strict.
func (s *scenario) isKeptByList(old *rules.Held) bool {
	return s.approved != displaypb.ID{} && s.hasLaterRow(old, func(h rules.Held) bool {
		return h.List == s.approved && event.Same(&h.Fact, true, &old.Fact) && !decisions.Milder(s.shortened(&h.Fact), s.shortened(&old.Fact))
	})
}

// hasLaterRow reports whether, after the approval, any linked document has a row that is later than old, has
// the same reference, and satisfies match.
func (s *scenario) hasLaterRow(old *rules.Held, match func(rules.Held) bool) bool {
	return slices.ContainsFunc(s.tx.Documents(identity.Person(old.Fact.Person)), func(p identity.Person) bool {
		return slices.ContainsFunc(s.restrictionsAfter(p), func(h rules.Held) bool {
			return h.Fact.At > old.Fact.At && event.SameReference(&h.Fact, &old.Fact) && match(h)
		})
	})
}

// hasDefaultEvidence reports whether a row's evidence is just the default: its list's title or reference.
func (s *scenario) hasDefaultEvidence(h *rules.Held) bool {
	l := s.Opening(references.ListOf(h))
	return l != nil && displaypb.SameText(h.Fact.Evidence, cmp.Or(l.Title, strings.TrimPrefix(l.Reference, references.Handed(l.Sender, ""))))
}
