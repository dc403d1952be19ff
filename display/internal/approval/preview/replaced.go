package preview

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// replaced returns the restrictions that the waiting row f would weaken or drop. dropsOther reports
// whether any is dropped because it has another cause or case.
func (s *scenario) replaced(f *displaypb.Restricted, waits bool) (lifts []kinds.Summary, dropsOther bool) {
	if !waits || f.Reference == "" {
		return nil, false
	}
	now := s.Codes.Now()
	row := &rules.Held{Fact: *f, List: s.approved}
	for i, p := range s.held.Documents(identity.Person(f.Person)) {
		sameDocument := i == 0
		lifts = append(lifts, s.lifted(displaypb.Person(p), func(h *rules.Held) bool {
			if event.SameReference(&h.Fact, f) && s.ends(h) && !s.continued(h) {
				dropsOther = true
				return true
			}
			if !core.InForce(h, now) || event.OtherEpisode(f, &h.Fact) {
				return false
			}
			milder := decisions.Milder(s.shortened(f), s.shortened(&h.Fact))
			return milder && s.takesPlaceOf(row, h, sameDocument) && !s.stays(h)
		})...)
	}
	return lifts, dropsOther
}

// takesPlaceOf reports whether the approval of row would replace h.
func (s *scenario) takesPlaceOf(row, h *rules.Held, sameDocument bool) bool {
	sameReference := event.SameReference(&h.Fact, &row.Fact)
	if event.ByRule(&h.Fact) {
		related := sameReference || h.Fact.Reference == ""
		return related && s.ends(h)
	}
	if !sameReference {
		return false
	}
	return sameDocument || references.Replaces(row, h)
}

// continued reports whether the approval brings a row with the reference, reason and case of a restriction.
// Between lists, a row that names no case fits any.
func (s *scenario) continued(was *rules.Held) bool {
	return s.brings(was, func(h rules.Held) bool {
		switch {
		case h.Fact.Cause != was.Fact.Cause:
			return false
		case displaypb.SameText(h.Fact.Evidence, was.Fact.Evidence):
			return true
		case !h.IsListRow(), was.IsSingle(), event.OtherEpisode(&h.Fact, &was.Fact):
			return false
		}
		return s.onlyTitled(&h) || s.onlyTitled(was)
	})
}

// stays reports whether the list that is approved has a row of a restriction's event that is no milder.
func (s *scenario) stays(was *rules.Held) bool {
	return s.approved != displaypb.ID{} && s.brings(was, func(h rules.Held) bool {
		return h.List == s.approved && event.Same(&h.Fact, true, &was.Fact) && !decisions.Milder(s.shortened(&h.Fact), s.shortened(&was.Fact))
	})
}

// brings reports whether a later row of a restriction's reference fits after the approval, under any document.
func (s *scenario) brings(was *rules.Held, fits func(rules.Held) bool) bool {
	return slices.ContainsFunc(s.held.Documents(identity.Person(was.Fact.Person)), func(p identity.Person) bool {
		return slices.ContainsFunc(s.heldAfter(p), func(h rules.Held) bool {
			return h.Fact.At > was.Fact.At && event.SameReference(&h.Fact, &was.Fact) && fits(h)
		})
	})
}

// onlyTitled reports whether a row's evidence is just the default: its list's title or reference.
func (s *scenario) onlyTitled(h *rules.Held) bool {
	l := s.Opening(references.ListOf(h))
	return l != nil && displaypb.SameText(h.Fact.Evidence, cmp.Or(l.Title, strings.TrimPrefix(l.Reference, references.Handed(l.Sender, ""))))
}
