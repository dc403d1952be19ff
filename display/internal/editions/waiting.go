package editions

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/references"
	"qianma/display/rules"
)

// An event is known by its beginning. So editions that wait together have to agree on one, and a row
// that has waited is held against the table once more when it is approved.

// beginAsWaiting gives a new event the beginning that it has on an edition which waits. It takes nothing
// that such an edition states, since nobody has approved that.
func (t *Table) beginAsWaiting(in Stated, f displaypb.Restricted, list displaypb.ID) displaypb.Restricted {
	edition, _, _ := t.Last(&f)
	_, overtakes := newest(edition)
	from := f.From
	for _, s := range t.States {
		for i := range s.Waiting {
			w := &s.Waiting[i]
			if w.List != list && w.Fact.At > overtakes && references.OneTable(&w.Fact, &f) && t.continues(in, &f, w) && t.beginsAtUpload(&w.Fact) && t.Waits(w.List) {
				from = min(from, w.Fact.From)
			}
		}
	}
	if !in.Until {
		f.Until += from - f.From
	}
	f.From = from
	return f
}

// beginsAtUpload reports whether a row began when it or another was sent, and so at no stated time.
func (t *Table) beginsAtUpload(f *displaypb.Restricted) bool {
	sent := func(h rules.Held) bool { return h.Fact.At == f.From }
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Waiting, sent) || slices.ContainsFunc(s.Held, sent)
	})
}

// SaysNoMore reports whether a row that is stored would continue a restriction if it were sent now.
func (t *Table) SaysNoMore(f *displaypb.Restricted, h *rules.Held) bool {
	return f.From >= h.Fact.From && t.continues(Stated{From: !t.beginsAtUpload(f), Contact: f.LastContact}, f, h)
}

// Reddens reports whether a row that waits tells of an event that has ended: it was sent before that, or
// could not know of it. A row with the event's beginning may extend one that has only run out.
func (t *Table) Reddens(f *displaypb.Restricted, freedByTests func(*displaypb.Restricted) bool) bool {
	edition, _, _ := t.Last(f)
	if event := slices.DeleteFunc(edition, func(h *rules.Held) bool { return h.Fact.At > f.At || !t.SaysNoMore(f, h) }); len(event) > 0 {
		return !slices.ContainsFunc(event, func(h *rules.Held) bool {
			return h.ReleasedAt == 0 && !freedByTests(&h.Fact) && (h.Fact.From == f.From || references.OwnEnd(h) > t.Now)
		})
	}
	testedElsewhere := func(h rules.Held) bool {
		return h.ReplacedAt == 0 && references.OneTable(&h.Fact, f) && decisions.SameEvent(f, true, &h.Fact) && freedByTests(&h.Fact)
	}
	// Another county had the event, or the last edition does not.
	return t.anyReleased(func(h *rules.Held) bool { return references.OneTable(&h.Fact, f) && t.SaysNoMore(f, h) }) ||
		slices.ContainsFunc(t.States, func(s *rules.State) bool { return slices.ContainsFunc(s.Held, testedElsewhere) })
}
