package editions

import (
	"cmp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
)

// maxOthers limits how many of a person's other rows in the same file one row's statement records.
const maxOthers = 32

func otherRow(f *displaypb.Restricted) displaypb.OtherRow {
	return displaypb.OtherRow{Cause: f.Cause, Evidence: f.Evidence, LastContact: f.LastContact}
}

func factOf(o displaypb.OtherRow) *displaypb.Restricted {
	return &displaypb.Restricted{Cause: o.Cause, Evidence: o.Evidence, LastContact: o.LastContact}
}

// Others returns the person's other rows in the file, for f's statement. The approval pairs f with
// them again, even if they were rejected.
func (t *Table) Others(f *displaypb.Restricted) (others []displaypb.OtherRow) {
	for _, row := range t.Listed {
		other := otherRow(row)
		if other == otherRow(f) || slices.Contains(others, other) {
			continue
		}
		if len(others) < maxOthers && rules.Length(other.Evidence) <= rules.MaxSentence {
			others = append(others, other)
		}
	}
	return others
}

// WithOthers returns the rows in sent, followed by the mentioned rows that duplicate none of them. A mentioned row is
// known only from another row's statement. If it has no contact day, it matches any day.
func WithOthers(sent, mentioned []*displaypb.Restricted) []*displaypb.Restricted {
	return slices.Concat(sent, slices.DeleteFunc(slices.Clone(mentioned), func(o *displaypb.Restricted) bool {
		return slices.ContainsFunc(sent, func(f *displaypb.Restricted) bool {
			return f.Cause == o.Cause && displaypb.SameText(f.Evidence, o.Evidence) && cmp.Or(o.LastContact, f.LastContact) == f.LastContact
		})
	}))
}

// SaidOn returns a person's rows on a list as they were sent, and the other rows that their statements
// mention. If keepEpisodes is set, the sent rows retain their stored episode ids, and rows that are kept
// out are skipped.
func SaidOn(states []*rules.State, list displaypb.ID, statement func(*rules.Held) []byte, keepEpisodes bool) (sent, mentioned []*displaypb.Restricted) {
	if list == (displaypb.ID{}) {
		return nil, nil
	}
	seen := map[displaypb.OtherRow]bool{}
	for _, s := range states {
		for _, h := range references.RowsOn(s, list) {
			if h.Beside || (h.KeptOut && keepEpisodes) {
				continue
			}
			statedRow, ok := SaidOf(s, h, statement(h))
			if !ok {
				statedRow.Fact = h.Fact
			}
			sent = append(sent, &statedRow.Fact)
			if keepEpisodes {
				statedRow.Fact.Episode = h.Fact.Episode
			}
			for _, o := range statedRow.Others {
				if !seen[o] {
					seen[o] = true
					mentioned = append(mentioned, factOf(o))
				}
			}
		}
	}
	return sent, mentioned
}

// dropsCase reports whether the file omits a case that the table has had. The new case in f may then
// be another spelling of the omitted case.
func (t *Table) dropsCase(in Stated, f *displaypb.Restricted) bool {
	if in.Adds {
		return false
	}
	return slices.ContainsFunc(t.paired.episodes, func(e *episode) bool {
		if e.isPaired || !event.SameOrLowerCause(f, &e.newest.Fact) {
			return false
		}
		releasedAndDayFits := e.newest.ReleasedAt != 0 && !t.contactOf(f).otherDay(e.latest())
		if !e.current && !releasedAndDayFits {
			return false
		}
		return !t.laterContact(in, f, e.newest) && t.otherContact(f, e.newest)
	})
}

// NamesCase reports whether f's evidence names a case. A row that is sent without evidence gets its
// list's title or reference instead, so evidence that equals a title normally names no case.
func (t *Table) NamesCase(f *displaypb.Restricted) bool {
	if t.titles == nil {
		t.loadTitles()
	}
	return !t.titles[displaypb.Redacted(f.Evidence)]
}

// loadTitles fills t.titles with the titles of the person's lists, except titles that are also a case.
func (t *Table) loadTitles() {
	t.titles = map[string]bool{displaypb.Redacted(cmp.Or(titleOf(t.States[0], t.list), t.Title)): true}
	rows := references.Rows(t.States)
	for _, h := range rows {
		t.titles[displaypb.Redacted(titleOf(t.States[0], references.ListOf(&h)))] = true
	}
	for _, h := range rows { // a list may be named after a case
		if evidence := displaypb.Redacted(h.Fact.Evidence); t.titles[evidence] && t.statesCase(&h) {
			delete(t.titles, evidence)
		}
	}
}

// statesCase reports whether the sender supplied the evidence of the list row h, as opposed to the list's
// default.
func (t *Table) statesCase(h *rules.Held) bool {
	if h.Fact.Episode == 0 || h.Beside || !h.IsListRow() {
		return false
	}
	if !displaypb.SameText(h.Fact.Evidence, titleOf(t.States[0], h.List)) {
		return true
	}
	var statedRow displaypb.Statement
	return t.Statement != nil && statedRow.Decode(t.Statement(h)) == nil && statedRow.Evidence
}

// titleOf returns the default evidence for a list's rows, or "" if the list is unknown.
func titleOf(s *rules.State, list displaypb.ID) string {
	if lists, ok := s.Lists.(rowset.Lists); ok && list != (displaypb.ID{}) {
		if l := lists.Opening(list); l != nil {
			return cmp.Or(l.Title, strings.TrimPrefix(l.Reference, references.Handed(l.Sender, "")))
		}
	}
	return ""
}
