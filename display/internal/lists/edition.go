package lists

import (
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/decisions"
	"qianma/display/internal/references"
	"qianma/display/internal/restrictions"
	"qianma/display/rules"
)

// contactDay is how far a last contact may lie after the moment of it: a day counts with all of its hours.
const contactDay = int64(24 * time.Hour / time.Millisecond)

// keepsBeginning reports whether a row states the beginning of an earlier edition beside a contact
// on a later day. Its table has kept that cell, which says nothing of the contact.
func keepsBeginning(in *RowInput, f *displaypb.Restricted, s *rules.State) bool {
	return !in.From.IsZero() && in.contactEnd != 0 && in.LastContact.UnixMilli() > f.From+contactDay &&
		slices.ContainsFunc(s.Held, func(h rules.Held) bool {
			return h.Fact.From == f.From && decisions.Under(&h.Fact, f.Source, f.Reference)
		})
}

// laterContact reports whether a row tells of a contact that a restriction did not know. No contact
// is stored, so that is one which its end does not cover, or one on a day after it began.
func laterContact(in *RowInput, f *displaypb.Restricted, s *rules.State, h *rules.Held) bool {
	from, until, contact := h.Fact.From, references.WholeTerm(s, h), in.LastContact.UnixMilli()
	return !in.LastContact.IsZero() && contact > from && f.From > from && f.Until > until &&
		(in.contactEnd > until || contact > core.Began(s, h)+contactDay)
}

// continues reports whether a row is about the same event as an earlier restriction. Another
// beginning, a later contact, a graver exposure and any other cause are new events.
func continues(in *RowInput, f *displaypb.Restricted, s *rules.State, h *rules.Held) bool {
	was := &h.Fact
	if !in.From.IsZero() && f.From != was.From || laterContact(in, f, s, h) {
		return false
	}
	return f.Cause == was.Cause || decisions.MilderExposure(f.Cause, was.Cause) && f.Level <= was.Level
}

// inherit is a row with what it leaves out taken from the restriction that it continues.
func inherit(in *restrictions.Input, f displaypb.Restricted, h *rules.Held) *displaypb.Restricted {
	was := &h.Fact
	switch {
	case f.Until == was.Until, in.Until.IsZero() && f.Cause == was.Cause:
		f.Until = references.OwnEnd(h)
	case in.Until.IsZero():
		f.Until = min(f.Until-f.From+was.From, references.OwnEnd(h))
	}
	f.From = was.From
	if in.EndsWith == nil {
		f.Negatives, f.HoursApart, f.PoolsCount = was.Negatives, was.HoursApart, was.PoolsCount
	}
	if f.Negatives > 0 && f.NegativesAfter == 0 {
		f.NegativesAfter = was.NegativesAfter
	}
	return &f
}

// succeed is a row as it follows the previous edition, and the restriction that it continues; nil: none.
func succeed(in *RowInput, f *displaypb.Restricted, s *rules.State, edition []*rules.Held) (next *displaypb.Restricted, continued *rules.Held) {
	next = f
	for _, h := range edition {
		if h.ReleasedAt != 0 || !continues(in, f, s, h) {
			continue
		}
		one := inherit(&in.Input, *f, h)
		if f.Until == references.WholeTerm(s, h) {
			one.Until = references.OwnEnd(h)
		}
		if references.Restates(one, h) {
			return one, h
		}
		if continued == nil || h.Fact.Cause == f.Cause && (continued.Fact.Cause != f.Cause || references.OwnEnd(h) > references.OwnEnd(continued)) {
			next, continued = one, h
		}
	}
	return next, continued
}

// repeatsReleased reports whether a row tells again of an event that was released at a milder level than it once had.
func repeatsReleased(in *RowInput, f *displaypb.Restricted, s *rules.State, edition []*rules.Held) bool {
	return slices.ContainsFunc(edition, func(last *rules.Held) bool {
		return last.ReleasedAt != 0 && slices.ContainsFunc(s.Held, func(h rules.Held) bool {
			return decisions.Under(&h.Fact, f.Source, f.Reference) && h.Fact.Level >= f.Level && decisions.SameEvent(&last.Fact, true, &h.Fact) && continues(in, f, s, &h)
		})
	})
}

// proposedRow is the row of a list that holds a restriction.
func proposedRow(f *displaypb.Restricted, list displaypb.ID, division string) *displaypb.Proposed {
	return &displaypb.Proposed{Person: f.Person, List: list, At: f.At, Division: division, Restriction: displaypb.Append(nil, f)}
}
