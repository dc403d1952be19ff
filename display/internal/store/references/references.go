package references

import (
	"math"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
)

// Previous are the restrictions that a row replaces: those of the newest edition of its reference
// that people have put in force no later than the row, what a rule service has added since, and the matches that stand.
// They may have ended. overtaken: people have put a later one in force too.
func Previous(s *rules.State, row *rules.Held) (edition []*rules.Held, overtaken bool) {
	var newest *rules.Held
	var byRule []*rules.Held
	other := func(h *rules.Held) bool {
		return event.Under(&h.Fact, row.Fact.Source, row.Fact.Reference) && (h.List != row.List || h.List == displaypb.ID{})
	}
	for i := range s.Held {
		switch h := &s.Held[i]; {
		case !other(h) || h.Matched != displaypb.ID{} || h.Corrected:
		case event.EditionAt(&h.Fact) > row.Fact.At:
			overtaken = overtaken || !event.ByRule(&h.Fact)
		case event.ByRule(&h.Fact):
			byRule = append(byRule, h)
		case newest == nil || h.Fact.At > newest.Fact.At:
			newest = h
		}
	}
	for i := range s.Held {
		h := &s.Held[i]
		if other(h) && h.Matched != (displaypb.ID{}) && h.Fact.At <= row.Fact.At {
			if !slices.ContainsFunc(s.Held, func(next rules.Held) bool {
				return other(&next) && next.Fact.At <= row.Fact.At && replacesMatch(&next, h)
			}) {
				edition = append(edition, h)
			}
		} else if newest != nil && other(h) && h.List == newest.List && (h.List != displaypb.ID{} || h.Fact.At == newest.Fact.At) {
			edition = append(edition, h)
		}
	}
	for _, h := range byRule {
		at := event.EditionAt(&h.Fact)
		if (newest == nil || at > newest.Fact.At) && !slices.ContainsFunc(byRule, func(o *rules.Held) bool {
			return event.EditionAt(&o.Fact) > at && event.Supersedes(&o.Fact, &h.Fact) || newest != nil && event.Tied(&o.Fact, &h.Fact) && newest.Overrules(o)
		}) {
			edition = append(edition, h)
		}
	}
	return edition, overtaken
}

// replacesMatch reports whether a row, or a lead of another edition, has taken the place of a match.
func replacesMatch(next, h *rules.Held) bool {
	if next.Matched == (displaypb.ID{}) {
		return next.Fact.At >= h.Fact.At && !event.ByRule(&next.Fact) && !Outlasts(h, next)
	}
	return next.Matched != h.Matched && next.Fact.At > h.Fact.At && event.Repeats(&next.Fact, &h.Fact)
}

// Outlasts reports whether a restriction is a match of which some later rows say nothing.
func Outlasts(h *rules.Held, rows ...*rules.Held) bool {
	return h.Matched != displaypb.ID{} && !slices.ContainsFunc(rows, func(row *rules.Held) bool { return !event.LeavesMatch(row.List, h.Matched, &row.Fact, &h.Fact) })
}

// LastEdition is the one that a row would replace if it were approved now.
func LastEdition(s *rules.State, f *displaypb.Restricted) []*rules.Held {
	edition, _ := Previous(s, &rules.Held{Fact: displaypb.Restricted{Source: f.Source, Reference: f.Reference, At: math.MaxInt64}})
	return edition
}

// OwnEnd is when a restriction ends if no edition replaces it.
func OwnEnd(h *rules.Held) int64 {
	if h.ShortenedTo != 0 {
		return max(min(h.Fact.Until, h.ShortenedTo), h.Fact.From+1)
	}
	return h.Fact.Until
}

// Restated is a restriction that is held, as the sender of a row says it again.
func Restated(h *rules.Held, row *displaypb.Restricted) *displaypb.Restricted {
	f := h.Fact
	f.TermAt, f.At, f.Operator, f.Approver, f.Rule, f.RuleVersion = event.TermAt(&f), row.At, row.Operator, "", "", 0
	f.Source, f.Follows, f.FollowsJoined, f.Corrects = row.Source, row.Follows, row.FollowsJoined, row.Corrects // a township has two spellings
	f.FollowsUnder, f.EventFrom, f.ReplacedFrom, f.RecursFrom = row.FollowsUnder, row.EventFrom, row.ReplacedFrom, row.RecursFrom
	return &f
}

// Restates reports whether a row says what a restriction says.
func Restates(row *displaypb.Restricted, h *rules.Held) bool {
	same := Restated(h, row)
	same.LastContact = row.LastContact // it matters only by the times that follow from it
	if row.Until == OwnEnd(h) {        // as it is now, whenever it was imposed
		same.Until = row.Until
		decisions.KeepTerm(same, row)
	}
	if !event.OtherEpisode(row, same) {
		same.Episode = row.Episode
	}
	return same.Same(row)
}

// Covers reports whether a restriction is as grave as another, and ends no sooner.
func Covers(f *displaypb.Restricted, h *rules.Held) bool {
	return f.Level >= h.Fact.Level && f.Until >= OwnEnd(h) && (f.Negatives == 0 || h.Fact.Negatives > 0 && f.Negatives >= h.Fact.Negatives)
}

// RowsOn picks a person's rows of a list, whether it is in force or not.
func RowsOn(s *rules.State, list displaypb.ID) (out []*rules.Held) {
	for _, all := range [][]rules.Held{s.Held, s.Waiting} {
		for i := range all {
			if all[i].List == list {
				out = append(out, &all[i])
			}
		}
	}
	return out
}
