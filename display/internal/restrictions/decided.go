package restrictions

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/rules"
)

// A rule service may tell of an event that people have imposed. Its row adds what the rule gives beyond theirs,
// with their beginning and under their reference, until they soften the event. From then on their decision stands.

// copiesDecision reports whether a row can repeat one of people's. Once theirs has run its course, one that gives more is a new event.
func (e event) copiesDecision(f *displaypb.Restricted, h *rules.Held) bool {
	return decisions.TellsOf(f, &h.Fact) && (f.From == h.Fact.From || !e.over || h.ReleasedAt != 0 || e.settles(f, h))
}

// settles reports whether a row of people's leaves a rule's row nothing to add.
func (e event) settles(f *displaypb.Restricted, h *rules.Held) bool {
	was := &h.Fact
	return decisions.TellsOf(f, was) && (shortened(h) || e.softened(f, h) || sameScope(f, was) && f.Level <= was.Level && lastsAsLong(was, f))
}

// edits reports whether people have put a row in the place of one of theirs, before that ended.
func edits(later, was *rules.Held) bool {
	return later.Overrules(was) && later.Fact.At < was.Fact.Until && !decisions.Recurs(&later.Fact, &was.Fact)
}

// softened reports whether a row of people's has a milder edition, or is one.
func (e event) softened(f *displaypb.Restricted, h *rules.Held) bool {
	softens := func(later, was *rules.Held) bool {
		return decisions.TellsOf(f, &was.Fact) && was.ReleasedAt == 0 && edits(later, was) && decisions.Milder(&later.Fact, &was.Fact)
	}
	return slices.ContainsFunc(e.all, func(o rules.Held) bool { return softens(&o, h) || softens(h, &o) }) ||
		slices.ContainsFunc(e.withdrawn, func(o rules.Held) bool { return softens(h, &o) })
}

// releasedAt is when a row of people's was released, in any edition; 0: it was not.
func (e event) releasedAt(h *rules.Held) int64 {
	at := h.ReleasedAt
	for i := range e.all {
		if later := &e.all[i]; edits(later, h) {
			at = cmp.Or(at, later.ReleasedAt)
		}
	}
	return at
}

// keepWithdrawn notes the rows of withdrawn lists that people have released or edited by themselves: that outlasts the list.
func (e *event) keepWithdrawn(snap *office.Snapshot, states []*rules.State) {
	for _, s := range states {
		for _, h := range s.Waiting {
			edited := func(later rules.Held) bool { return later.List == displaypb.ID{} && edits(&later, &h) }
			if h.ReleasedAt != 0 || slices.ContainsFunc(e.all, edited) && wasApproved(snap, references.ListOf(&h)) {
				e.withdrawn = append(e.withdrawn, h)
			}
		}
	}
}

func wasApproved(snap *office.Snapshot, list displaypb.ID) bool {
	return snap.Office.Lists.Find(list, true).List.Approved != nil
}

// keepLastDecision leaves, of people's rows, the newest and those that settle the event.
func (e *event) keepLastDecision(f *displaypb.Restricted) {
	var last int64
	for _, h := range e.rows {
		if !decisions.ByRule(&h.Fact) {
			last = max(last, h.Fact.At)
		}
	}
	e.rows = slices.DeleteFunc(e.rows, func(h rules.Held) bool { return !decisions.ByRule(&h.Fact) && h.Fact.At < last && !e.settles(f, &h) })
}

// keepReference files a row under the reference that people gave its event, so that their editions and releases reach it.
func (e event) keepReference(snap *office.Snapshot, f *displaypb.Restricted) {
	i := slices.IndexFunc(e.rows, func(h rules.Held) bool {
		return !decisions.ByRule(&h.Fact) && h.Fact.From == f.From && h.Fact.Reference != ""
	})
	if i < 0 || f.Reference != "" || f.Follows == 0 || e.covering(f) != nil {
		return
	}
	person := identity.Person(f.Person)
	f.Reference, f.Request = e.rows[i].Fact.Reference, displaypb.ID{}
	f.Follows = references.Newest(snap.StateOf(person), f)
	f.FollowsJoined, f.FollowsUnder = references.NewestJoined(snap.StatesOf(person), f)
}
