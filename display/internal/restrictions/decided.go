package restrictions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/rules"
)

// A rule service may tell of an event that people have imposed. Its row adds what the rule gives beyond theirs,
// with their beginning, until they soften the event. From then on their decision stands.

// copiesDecision reports whether a row can repeat one of people's. Once theirs has run its course, one that gives more is a new event.
func (e event) copiesDecision(f *displaypb.Restricted, h *rules.Held) bool {
	return decisions.TellsOf(f, &h.Fact) && (f.From == h.Fact.From || !e.over || h.ReleasedAt != 0 || e.settles(f, h))
}

// settles reports whether a row of people's leaves a rule's row nothing to add.
func (e event) settles(f *displaypb.Restricted, h *rules.Held) bool {
	was := &h.Fact
	return decisions.TellsOf(f, was) && (shortened(h) || e.softened(f, h) || sameScope(f, was) && f.Level <= was.Level && lastsAsLong(was, f))
}

// edits reports whether people have put a row in the place of another, with no time between in which their reference restricted nobody.
func (e event) edits(later, was *rules.Held) bool {
	reaches := func(h rules.Held) bool {
		return decisions.SameReference(&h.Fact, &was.Fact) && h.Fact.From < later.Fact.From && later.Fact.From <= h.End()
	}
	return references.Edits(later, was, e.all) && (later.Fact.From <= was.End() || slices.ContainsFunc(e.all, reaches))
}

// opensSoftened reports whether a row of people's has the first beginning of an event that they have softened.
func (e event) opensSoftened(f *displaypb.Restricted, h *rules.Held) bool {
	edited := func(was rules.Held) bool { return was.Fact.From != h.Fact.From && e.edits(h, &was) }
	return decisions.TellsOf(f, &h.Fact) && e.softened(f, h) && !slices.ContainsFunc(e.all, edited) && !slices.ContainsFunc(e.withdrawn, edited)
}

// softens reports whether a row is a milder edition of one of people's that a rule's row tells of.
func (e event) softens(f *displaypb.Restricted, later, was *rules.Held) bool {
	return decisions.TellsOf(f, &was.Fact) && was.ReleasedAt == 0 && e.edits(later, was) && decisions.Milder(&later.Fact, &was.Fact)
}

// softened reports whether a row of people's has a milder edition, or is one.
func (e event) softened(f *displaypb.Restricted, h *rules.Held) bool {
	return slices.ContainsFunc(e.all, func(o rules.Held) bool { return e.softens(f, &o, h) || e.softens(f, h, &o) }) ||
		slices.ContainsFunc(e.withdrawn, func(o rules.Held) bool { return e.softens(f, h, &o) })
}

// releasedAt is when a row of people's was released, in any edition; 0: it was not.
func (e event) releasedAt(h *rules.Held) int64 {
	at := h.ReleasedAt
	for i := range e.all {
		if later := &e.all[i]; e.edits(later, h) {
			at = cmp.Or(at, later.ReleasedAt)
		}
	}
	return at
}

// beginning is that of the event. People's edition that stated none has that of the row which it continues, unless that has other evidence.
func (e event) beginning(f *displaypb.Restricted) int64 {
	from := e.rows[0].Fact.From
	for {
		i := slices.IndexFunc(e.all, func(h rules.Held) bool {
			was := &h.Fact
			other := func(o rules.Held) bool {
				return o.Fact.From == was.ReplacedFrom && o.Fact.At < was.At && decisions.SameReference(&o.Fact, was) && o.Fact.Evidence != f.Evidence
			}
			return was.From == from && was.ReplacedFrom != 0 && was.ReplacedFrom < from && decisions.TellsOf(f, was) && !slices.ContainsFunc(slices.Concat(e.all, e.waiting), other)
		})
		if i < 0 {
			return from
		}
		from = e.all[i].Fact.ReplacedFrom
	}
}

// ofOtherReference reports whether a rule's row or an earlier one lacks a reference, and belongs to another of people's than the other states.
func (e event) ofOtherReference(f, was *displaypb.Restricted) bool {
	bare, reference := *f, was.Reference
	if f.Reference != "" {
		bare, reference = *was, f.Reference
	}
	bare.From = was.From
	return decisions.IsSecondReference(reference, &bare, e.all, rules.FactOf)
}

// standsAlone reports whether a row is a rule service's, and extends none of the event's that has a reference.
func (e event) standsAlone(h rules.Held) bool {
	return decisions.ByRule(&h.Fact) && !slices.ContainsFunc(e.rows, func(was rules.Held) bool { return was.Fact.Reference != "" && decisions.Extends(&h.Fact, &was.Fact) })
}

// keepWithdrawn notes the rows of withdrawn lists that people have released or softened: that outlasts the list.
func (e *event) keepWithdrawn(snap *office.Snapshot, f *displaypb.Restricted, states []*rules.State) {
	for _, s := range states {
		e.waiting = append(e.waiting, s.Waiting...)
		for _, h := range slices.Concat(s.Waiting, s.Otherwise) {
			softens := func(later rules.Held) bool {
				return e.softens(f, &later, &h) && snap.Office.Lists.Undone(h.List)
			}
			if h.ReleasedAt != 0 || slices.ContainsFunc(e.all, softens) {
				e.withdrawn = append(e.withdrawn, h)
			}
		}
	}
}

// keepLastDecision leaves, of people's rows, the newest and those that settle the event. One that was cut short says nothing of a later event.
func (e *event) keepLastDecision(f *displaypb.Restricted) {
	var last rules.Held
	for _, h := range e.rows {
		if !decisions.ByRule(&h.Fact) && h.Fact.At > last.Fact.At {
			last = h
		}
	}
	e.rows = slices.DeleteFunc(e.rows, func(h rules.Held) bool {
		earlier := h.End() < last.Fact.From && !e.edits(&last, &h)
		return !decisions.ByRule(&h.Fact) && h.Fact.At < last.Fact.At && (earlier || !e.settles(f, &h))
	})
}

// inReserve is the row that a repeat would add but for a list's milder edition; nil: none. Stored, it
// is replaced by that edition, and counts if the list is withdrawn.
func (e event) inReserve(req *office.Request, in *Input, f displaypb.Restricted) *displaypb.Restricted {
	var editions []rules.Held
	imposed := slices.Concat(e.all, e.withdrawn)
	without := rules.State{Waiting: e.withdrawn}
	for _, h := range e.all {
		if h.List != (displaypb.ID{}) && h.ReleasedAt == 0 && slices.ContainsFunc(imposed, func(was rules.Held) bool { return e.softens(&f, &h, &was) }) {
			editions = append(editions, h)
		} else {
			without.Held = append(without.Held, h)
		}
	}
	if len(editions) == 0 {
		return nil
	}
	before := eventOf(req, in, &f, false, &without)
	if before.keepBeginning(&f); len(before.rows) == 0 {
		f.From, f.Until = e.rows[0].Fact.From, min(f.Until, e.rows[0].Fact.From+term(&f))
		before = eventOf(req, in, &f, false, &without)
	}
	if term(&f) <= 0 || before.released || before.covering(&f) != nil || !slices.ContainsFunc(editions, func(h rules.Held) bool { return references.Softened(&f, &h, imposed) }) {
		return nil
	}
	return &f
}

// heldBy are the rows of some documents that were put in force.
func heldBy(documents []*rules.State) (all []rules.Held) {
	for _, s := range documents {
		all = append(all, s.Held...)
	}
	return all
}

// extendsUnder reports whether a row without a reference extends one that has some reference.
func extendsUnder(f *displaypb.Restricted, reference string, all []rules.Held) bool {
	return f.Reference == "" && slices.ContainsFunc(all, func(h rules.Held) bool {
		return h.Fact.Reference == reference && decisions.ExtendsFirst(f, &h.Fact, all, rules.FactOf)
	})
}

// withExtended adds to the ids of a release the running rows of their events that are no graver, and that it would
// not end for good otherwise: what a repeat extends, and the repeat under another document.
func withExtended(all []rules.Held, ids []displaypb.ID, now int64) []displaypb.ID {
	named := slices.DeleteFunc(slices.Clone(all), func(h rules.Held) bool { return !slices.ContainsFunc(ids, h.Is) })
	ids = slices.Clone(ids)
	for _, h := range all {
		ends := func(n rules.Held) bool {
			elsewhere := n.Fact.Person != h.Fact.Person
			extended := (elsewhere || n.Fact.Reference == "") && decisions.ExtendsFirst(&n.Fact, &h.Fact, all, rules.FactOf)
			return h.Fact.Level <= n.Fact.Level && (extended || elsewhere && decisions.ExtendsFirst(&h.Fact, &n.Fact, all, rules.FactOf))
		}
		if h.ReleasedAt == 0 && now < h.End() && len(ids) < rules.MaxNamed/2 && !slices.ContainsFunc(ids, h.Is) && slices.ContainsFunc(named, ends) {
			ids = append(ids, h.ID)
		}
	}
	return ids
}
