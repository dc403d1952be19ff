package editions

import (
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/decisions"
	"qianma/display/internal/references"
	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// An event is known by its beginning. A row takes that from the edition in force, and cannot know which of
// those that wait will be. So it is held against the table once more when it is approved.

// together is how long after one another two editions can be sent and still begin together.
const together = 12 * time.Hour

// beginAsWaiting gives a new event the beginning that it has on an edition which waits, where the row is then the same
// whether that one is approved or not. So it takes nothing else from it, and loses only hours of its term.
func (t *Table) beginAsWaiting(in Stated, f displaypb.Restricted, list displaypb.ID) *displaypb.Restricted {
	edition, _, _ := t.Last(&f)
	_, overtakes := newest(edition)
	best := testedSinceContact(in, f)
	for _, w := range references.Rows(t.States) {
		was := &w.Fact
		recent := was.At > overtakes && was.From < best.From && t.Now-was.From <= together.Milliseconds()
		if !recent || w.List == list || !references.OneTable(was, &f) || !t.continues(in, &f, &w) || !t.beginsAtUpload(was) || !t.Waits(w.List) {
			continue
		}
		alone := f
		if alone.From = was.From; !in.Until {
			alone.Until += was.From - f.From
		}
		following := inherit(t.Sets, in, f, &w)
		decisions.KeepTerm(following, &alone)
		if *following == *testedSinceContact(in, alone) && t.Sets.EndBy(was, t.Now) == was.Until && alone.Until > t.Now {
			best = following
		}
	}
	return best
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

// Outdated reports whether a row that waits would restart the clock of its event, restrict somebody who is free
// of that, or undo an edition that it could not follow.
func (t *Table) Outdated(row *rules.Held, lists *core.Lists, freedByTests func(*displaypb.Restricted) bool) bool {
	f := &row.Fact
	if t.anyCurrent(f, func(later *displaypb.Restricted) bool { // it would stand beside that, as another event
		elsewhere := later.Person != f.Person || !decisions.SameReference(later, f)
		return elsewhere && later.At > f.At && later.From != f.From && decisions.AboutSame(later, f) && later.LastContact <= f.LastContact
	}) {
		return true
	}
	edition, _, _ := t.Last(f)
	if slices.ContainsFunc(edition, func(h *rules.Held) bool { return sentBefore(f, h, lists) && t.undoes(row, h, lists) }) {
		return true
	}
	if event := slices.DeleteFunc(edition, func(h *rules.Held) bool { return h.Fact.At > f.At || !t.SaysNoMore(f, h) }); len(event) > 0 {
		return !slices.ContainsFunc(event, func(h *rules.Held) bool {
			return (h.Fact.From == f.From || rowset.SameFile(lists, h.List, row.List)) && h.ReleasedAt == 0 && !freedByTests(&h.Fact)
		})
	}
	// Another county had the event, or the last edition does not, or is later than the row.
	return t.anyReleased(func(h *rules.Held) bool {
		return references.OneTable(&h.Fact, f) && (t.SaysNoMore(f, h) || h.Fact.From > f.From && t.SaysNoMore(&h.Fact, row))
	}) || t.anyCurrent(f, func(was *displaypb.Restricted) bool { return decisions.SameEvent(f, true, was) && freedByTests(was) })
}

// sentBefore reports whether a row was sent while the edition of an earlier one waited.
func sentBefore(f *displaypb.Restricted, h *rules.Held, lists *core.Lists) bool {
	approved := lists.Find(h.List, true).Approved
	return approved != nil && h.Fact.At <= f.At && f.At < approved.At
}

// Unaware reports whether a row says no more than an earlier one that it could not follow, since that still waited or
// came of a lead. They are one event with two beginnings.
func (t *Table) Unaware(f *displaypb.Restricted, h *rules.Held, lists *core.Lists) bool {
	return f.Cause == h.Fact.Cause && decisions.SameReference(f, &h.Fact) && (sentBefore(f, h, lists) || h.Matched != displaypb.ID{} && h.Fact.At < f.At) && t.SaysNoMore(f, h)
}

// undoes reports whether a row has kept from an older edition what h has changed: the event, its end or its tests.
func (t *Table) undoes(row, h *rules.Held, lists *core.Lists) bool {
	f, rows := &row.Fact, references.Rows(t.States)
	hasTerms := func(a, b *displaypb.Restricted) bool {
		return a.From == b.From && a.Until == b.Until && sameTests(a, b)
	}
	if !decisions.AboutSame(f, &h.Fact) || rowset.SameFile(lists, h.List, row.List) ||
		slices.ContainsFunc(rows, func(beside rules.Held) bool { return beside.List == row.List && hasTerms(&beside.Fact, &h.Fact) }) {
		return false
	}
	return slices.ContainsFunc(rows, func(old rules.Held) bool {
		was := &old.Fact
		kept := f.From < h.Fact.From || f.From == h.Fact.From && (f.Until == was.Until && f.Until != h.Fact.Until || sameTests(f, was) && !sameTests(f, &h.Fact))
		return kept && was.Approver != "" && was.At < h.Fact.At && was.From == f.From && decisions.SameReference(was, f)
	})
}

// sameTests reports whether the same tests end two restrictions.
func sameTests(a, b *displaypb.Restricted) bool {
	return a.Negatives == b.Negatives && a.HoursApart == b.HoursApart && a.NegativesAfter == b.NegativesAfter && a.PoolsCount == b.PoolsCount
}

// anyCurrent reports whether a restriction of a row's table fits that no edition has replaced.
func (t *Table) anyCurrent(f *displaypb.Restricted, fits func(*displaypb.Restricted) bool) bool {
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Held, func(h rules.Held) bool { return h.ReplacedAt == 0 && references.OneTable(&h.Fact, f) && fits(&h.Fact) })
	})
}
