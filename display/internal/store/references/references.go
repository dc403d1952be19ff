package references

import (
	"math"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
)

// Previous returns the restrictions that row replaces, ended or not: the newest approved edition of
// its reference up to the row's time, the matches that nothing has replaced, and what a rule service
// has added since that edition. overtaken reports whether a later edition is approved too.
func Previous(s *rules.State, row *rules.Held) (edition []*rules.Held, overtaken bool) {
	inOtherEdition := func(h *rules.Held) bool {
		return event.Under(&h.Fact, row.Fact.Source, row.Fact.Reference) && !onSameList(h, row)
	}
	var newest *rules.Held
	var byRule []*rules.Held
	for i := range s.Held {
		switch h := &s.Held[i]; {
		case !inOtherEdition(h), h.IsMatch(), h.Corrected:
			continue
		case event.EditionAt(&h.Fact) > row.Fact.At:
			overtaken = overtaken || !event.ByRule(&h.Fact)
		case event.ByRule(&h.Fact):
			byRule = append(byRule, h)
		case newest == nil || h.Fact.At > newest.Fact.At:
			newest = h
		}
	}

	isReplaced := func(match *rules.Held) bool {
		return slices.ContainsFunc(s.Held, func(next rules.Held) bool {
			return inOtherEdition(&next) && next.Fact.At <= row.Fact.At && replacesMatch(&next, match)
		})
	}
	for i := range s.Held {
		switch h := &s.Held[i]; {
		case !inOtherEdition(h):
			continue
		case h.IsMatch() && h.Fact.At <= row.Fact.At:
			if !isReplaced(h) {
				edition = append(edition, h)
			}
		case newest != nil && sentTogether(h, newest):
			edition = append(edition, h)
		}
	}
	for _, report := range byRule {
		if !isOutdated(report, byRule, newest) {
			edition = append(edition, report)
		}
	}
	return edition, overtaken
}

// sentTogether reports whether two rows are on one list, or were imposed at one moment without a list.
func sentTogether(a, b *rules.Held) bool {
	if a.List != b.List {
		return false
	}
	return a.IsListRow() || a.Fact.At == b.Fact.At
}

// isOutdated reports whether a rule service's report has given way to another of the reports, or to
// the newest approved row, which may be nil.
func isOutdated(report *rules.Held, reports []*rules.Held, approved *rules.Held) bool {
	at := event.EditionAt(&report.Fact)
	if approved != nil && at <= approved.Fact.At {
		return true
	}
	return slices.ContainsFunc(reports, func(other *rules.Held) bool {
		if event.EditionAt(&other.Fact) > at && event.Supersedes(&other.Fact, &report.Fact) {
			return true
		}
		return approved != nil && event.Tied(&other.Fact, &report.Fact) && approved.Overrules(other)
	})
}

// replacesMatch reports whether next replaces the match h. next is an ordinary row, or a match from another
// edition.
func replacesMatch(next, h *rules.Held) bool {
	if !next.IsMatch() {
		return next.Fact.At >= h.Fact.At && !event.ByRule(&next.Fact) && !Outlasts(h, next)
	}
	return next.Matched != h.Matched && next.Fact.At > h.Fact.At && event.Repeats(&next.Fact, &h.Fact)
}

// Outlasts reports whether h is a match that all the given later rows leave in force (see event.LeavesMatch).
func Outlasts(h *rules.Held, rows ...*rules.Held) bool {
	return h.IsMatch() && !slices.ContainsFunc(rows, func(row *rules.Held) bool { return !event.LeavesMatch(row.List, h.Matched, &row.Fact, &h.Fact) })
}

// LastEdition returns the edition that f would replace if it were approved now.
func LastEdition(s *rules.State, f *displaypb.Restricted) []*rules.Held {
	edition, _ := Previous(s, &rules.Held{Fact: displaypb.Restricted{Source: f.Source, Reference: f.Reference, At: math.MaxInt64}})
	return edition
}

// OwnEnd returns when a restriction ends if no edition replaces it: at its Until, or sooner if a rule set
// has shortened it.
func OwnEnd(h *rules.Held) int64 {
	if h.ShortenedTo != 0 {
		return max(min(h.Fact.Until, h.ShortenedTo), h.Fact.From+1)
	}
	return h.Fact.Until
}

// Restated returns the terms of h with the sender and time of row.
func Restated(h *rules.Held, row *displaypb.Restricted) *displaypb.Restricted {
	f := h.Fact
	f.TermAt, f.At, f.Operator, f.Approver, f.Rule, f.RuleVersion = event.TermAt(&f), row.At, row.Operator, "", "", 0
	f.Source, f.Follows, f.FollowsJoined, f.Corrects = row.Source, row.Follows, row.FollowsJoined, row.Corrects // a township has two spellings
	f.FollowsUnder, f.EventFrom, f.ReplacedFrom, f.RecursFrom = row.FollowsUnder, row.EventFrom, row.ReplacedFrom, row.RecursFrom
	return &f
}

// Restates reports whether row changes none of the terms of h.
func Restates(row *displaypb.Restricted, h *rules.Held) bool {
	restated := Restated(h, row)
	restated.LastContact = row.LastContact // it matters only by the times that follow from it
	if row.Until == OwnEnd(h) {            // row states h's current end, so it does not matter when that term was imposed
		restated.Until = row.Until
		decisions.KeepTerm(restated, row)
	}
	if !event.OtherEpisode(row, restated) {
		restated.Episode = row.Episode
	}
	return restated.Same(row)
}

// Covers reports whether f has at least the level of h, and ends no sooner, by time or by tests.
func Covers(f *displaypb.Restricted, h *rules.Held) bool {
	switch {
	case f.Level < h.Fact.Level, f.Until < OwnEnd(h):
		return false
	case f.Negatives == 0: // no test ends f
		return true
	}
	return h.Fact.Negatives > 0 && f.Negatives >= h.Fact.Negatives
}

// RowsOn returns a person's rows on a list, whether or not the list is in force.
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
