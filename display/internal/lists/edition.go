package lists

import (
	"math"
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/decisions"
	"qianma/display/internal/restrictions"
	"qianma/display/rules"
)

// previous are the restrictions that a row replaces: those of the newest edition of its reference
// that people have put in force no later than the row, and what a rule service or a lead has added since.
// They may have ended. overtaken: people have put a later one in force too.
func previous(s *rules.State, row *rules.Held) (edition []*rules.Held, overtaken bool) {
	var newest, byRule *rules.Held
	other := func(h *rules.Held) bool {
		return decisions.Under(&h.Fact, row.Fact.Source, row.Fact.Reference) && (h.List != row.List || h.List == displaypb.ID{})
	}
	for i := range s.Held {
		h, last := &s.Held[i], &newest
		if decisions.ByRule(&h.Fact) {
			last = &byRule
		}
		switch {
		case !other(h) || h.Matched != displaypb.ID{}:
		case h.Fact.At > row.Fact.At:
			overtaken = overtaken || last == &newest
		case *last == nil || h.Fact.At > (*last).Fact.At:
			*last = h
		}
	}
	for i := range s.Held {
		h := &s.Held[i]
		if other(h) && h.Matched != (displaypb.ID{}) && h.Fact.At <= row.Fact.At && (newest == nil || h.Fact.At > newest.Fact.At) {
			edition = append(edition, h)
		} else if newest != nil && other(h) && h.List == newest.List && (h.List != displaypb.ID{} || h.Fact.At == newest.Fact.At) {
			edition = append(edition, h)
		}
	}
	if byRule != nil && (newest == nil || byRule.Fact.At > newest.Fact.At) {
		edition = append(edition, byRule)
	}
	return edition, overtaken
}

// lastEdition is the one that a row would replace if it were approved now.
func lastEdition(s *rules.State, f *displaypb.Restricted) []*rules.Held {
	edition, _ := previous(s, &rules.Held{Fact: displaypb.Restricted{Source: f.Source, Reference: f.Reference, At: math.MaxInt64}})
	return edition
}

// ownEnd is when a restriction ends if no edition replaces it.
func ownEnd(h *rules.Held) int64 {
	if h.ShortenedTo != 0 {
		return max(min(h.Fact.Until, h.ShortenedTo), h.Fact.From+1)
	}
	return h.Fact.Until
}

// restated is a restriction that is held, as the sender of a row says it again.
func restated(h *rules.Held, row *displaypb.Restricted) *displaypb.Restricted {
	f := h.Fact
	f.Until, f.At, f.Operator, f.Approver, f.Rule, f.RuleVersion = ownEnd(h), row.At, row.Operator, "", "", 0
	f.Source = row.Source // a township has two spellings
	return &f
}

// restates reports whether a row says what a restriction says.
func restates(row *displaypb.Restricted, h *rules.Held) bool {
	same := restated(h, row)
	if row.Until == h.Fact.Until { // later rules shorten both
		same.Until = row.Until
	}
	return *same == *row
}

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
	was, contact := &h.Fact, in.LastContact.UnixMilli()
	return !in.LastContact.IsZero() && contact > was.From && f.From > was.From && f.Until > was.Until &&
		(in.contactEnd > was.Until || contact > core.Began(s, h)+contactDay)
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
		f.Until = ownEnd(h)
	case in.Until.IsZero():
		f.Until = min(f.Until-f.From+was.From, ownEnd(h))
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
		if restates(one, h) {
			return one, h
		}
		if continued == nil || h.Fact.Cause == f.Cause && (continued.Fact.Cause != f.Cause || ownEnd(h) > ownEnd(continued)) {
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

// leaveToRules gives a row the whole term of the restriction that it continues, if the rules that
// shorten that one shorten the row as well. They have not begun then, and may still be called off.
func leaveToRules(editions rules.Editions, f *displaypb.Restricted, h *rules.Held) {
	whole := *f
	whole.Until = h.Fact.Until
	if h.ShortenedTo != 0 && f.Until == ownEnd(h) && editions.ShortenedTo(&whole) == h.ShortenedTo {
		*f = whole
	}
}

// covers reports whether a restriction is as grave as another, and ends no sooner.
func covers(f *displaypb.Restricted, h *rules.Held) bool {
	return f.Level >= h.Fact.Level && f.Until >= ownEnd(h) && (f.Negatives == 0 || h.Fact.Negatives > 0 && f.Negatives >= h.Fact.Negatives)
}

// rowsOn picks a person's rows of a list, whether it is in force or not.
func rowsOn(s *rules.State, list displaypb.ID) (out []*rules.Held) {
	for _, all := range [][]rules.Held{s.Held, s.Waiting} {
		for i := range all {
			if all[i].List == list {
				out = append(out, &all[i])
			}
		}
	}
	return out
}

// proposedRow is the row of a list that holds a restriction.
func proposedRow(f *displaypb.Restricted, list displaypb.ID, division string) *displaypb.Proposed {
	return &displaypb.Proposed{Person: f.Person, List: list, At: f.At, Division: division, Restriction: displaypb.Append(nil, f)}
}
