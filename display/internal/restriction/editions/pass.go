package editions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// pass reads one person's rows of a list, and those of later editions, in the order in which they were sent.
type pass struct {
	*Reviser
	rec     *roster.Record
	list    displaypb.ID
	states  []*rules.State
	fresh   []rules.Held // the list's rows as they are read, and what they have changed
	changes []Change

	listed   []*displaypb.Restricted // the Listed of the list that is being read
	listedOn displaypb.ID
}

func (v *Reviser) pass(rec *roster.Record, list displaypb.ID, states []*rules.State) *pass {
	p := &pass{Reviser: v, rec: rec, list: list, states: states}
	if len(v.undone) > 0 {
		p.moveMatches()
	}
	for _, row := range p.order(v.decided(states[0], list)) {
		if len(v.undone) == 0 {
			p.read(row.state, row.Held)
		} else if !v.isUndone(row.Held) {
			p.readWithout(row.state, row.Held)
		}
	}
	if len(v.undone) > 0 {
		p.moveWithdrawn()
	}
	return p
}

type heldRow struct {
	*rules.Held
	state *rules.State
}

// order is the list's rows, and those in force that were sent after one of them under its reference.
func (p *pass) order(own []*rules.Held) (rows []heldRow) {
	for _, h := range own {
		rows = append(rows, heldRow{h, p.states[0]})
	}
	for _, s := range p.states {
		for i := range s.Held {
			h := &s.Held[i]
			if isRevisable(h) && !h.Beside && slices.ContainsFunc(own, func(row *rules.Held) bool { return isAfter(h, &row.Fact) }) {
				rows = append(rows, heldRow{h, s})
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b heldRow) int { return cmp.Compare(a.Fact.At, b.Fact.At) })
	return rows
}

// isRevisable reports whether a restriction is a row of a list, or a match that is not released.
func isRevisable(h *rules.Held) bool {
	return h.IsListRow() || h.IsMatch() && h.ReleasedAt == 0
}

func isAfter(h *rules.Held, f *displaypb.Restricted) bool {
	return h.Fact.At > f.At && event.SameReference(&h.Fact, f)
}

func isSame(a, b *rules.Held) bool { return a.List == b.List && a.Row == b.Row && a.ID == b.ID }

func (p *pass) statement(h *rules.Held) []byte {
	if h.Fact.Person == displaypb.Person(p.rec.Person) {
		return rules.RowStatement(p.rec.Reader, h)
	}
	return rules.RowStatement(p.held.Reader(h.Fact.Person), h)
}

// staying is Table.Staying of a row that is read again. A match replaces nothing.
func (p *pass) staying(t *Table, said *Said, row *rules.Held, at int64) []*rules.Held {
	if !row.IsListRow() {
		return nil
	}
	return t.Staying(said.Adds, &row.Fact, at)
}

// said is the statement of a row, under today's rules if its own were taken back.
func (p *pass) said(s *rules.State, h *rules.Held) (said Said, ok bool) {
	sets := p.office.RuleSets
	if h.IsMatch() {
		said = saidByMatch(unsigned(h), sets)
	} else if said, ok = SaidOf(s, h, p.statement(h)); !ok {
		return presumed(h.Fact, sets.Active(h.Fact.At)), h.List == p.list
	}
	by := ruleSet{said.Rule, said.RuleVersion}
	if _, known := p.mistaken[by]; !known {
		rs := sets.Named(by.name, by.version)
		p.mistaken[by] = rs != nil && (sets.TakenBack(rs) || sets.IsMerged(rs))
	}
	if p.mistaken[by] {
		said.Under(sets.Active(p.now))
	}
	return said, true
}

// tableBefore is the table as a row finds it, with the row's own document first. Of what came later it
// knows only the releases of restrictions that will not follow the row.
func (p *pass) tableBefore(own *rules.State, row *rules.Held, said *Said, withRemnants bool) *Table {
	t := &Table{Sets: p.office.RuleSets, Handed: p.office.Lists.IsHanded, Strict: said.Enforced, Statement: p.statement, stored: true, withdrawnUnapproved: p.office.Lists.Dropped}
	if p.listed == nil || p.listedOn != row.List {
		p.listed, p.listedOn = WithOthers(SaidOn(p.states, row.List, p.statement, len(p.undone) > 0)), row.List
	}
	t.Listed = p.listed
	for _, s := range p.states {
		before := *s
		before.Held, before.Waiting = nil, slices.DeleteFunc(slices.Clone(s.Waiting), func(h rules.Held) bool { return h.List == p.list })
		if withRemnants {
			before.Held = p.remnants(s, row, said)
		}
		for _, h := range s.Held {
			switch {
			case editionOf(&h) == editionOf(row), slices.ContainsFunc(p.changes, func(c Change) bool { return isSame(&c.Now, &h) }):
			case p.isUndone(&h):
				before.Waiting = append(before.Waiting, h)
			case h.Fact.At <= row.Fact.At:
				before.Held = append(before.Held, h)
			case !h.IsListRow() || !isAfter(&h, &row.Fact):
				before.Waiting = append(before.Waiting, h)
			}
		}
		for _, h := range p.fresh {
			if editionOf(&h) != editionOf(row) && p.stateOf(&h) == s {
				before.Held = append(before.Held, h)
			}
		}
		for i := range before.Held {
			h := &before.Held[i]
			releasedAfterRow := row.List != p.list && (row.ReleasedAt != 0 || p.isFresh(h))
			if releasedAfterRow {
				h.ReleasedAt = 0
			}
		}
		if s == own {
			t.States = slices.Insert(t.States, 0, &before)
		} else {
			t.States = append(t.States, &before)
		}
	}
	return t
}

// follow reads a row against the editions in force before it, and else against what is left of withdrawn ones.
func (p *pass) follow(s *rules.State, h *rules.Held, said *Said) (t *Table, r Reading) {
	t = p.tableBefore(s, h, said, false)
	r = t.Follow(said.Stated(), said.Fact, h.List, t.Handed(h.List))
	if r.Continued == nil && !r.Closed && slices.ContainsFunc(p.states, func(s *rules.State) bool { return len(p.remnants(s, h, said)) > 0 }) {
		r = p.tableBefore(s, h, said, true).Follow(said.Stated(), said.Fact, h.List, t.Handed(h.List))
	}
	return t, r
}

// anyInForce is the earliest restriction that was put in force and fits; nil: none does.
func (p *pass) anyInForce(fits func(*rules.Held) bool) (first *rules.Held) {
	for _, s := range p.states {
		for i := range s.Held {
			if h := &s.Held[i]; fits(h) && (first == nil || h.Fact.At < first.Fact.At) {
				first = h
			}
		}
	}
	return first
}

// unfollowing returns a later restriction of f's table that would have continued f, but that this
// pass does not read again because it is another office's or not revisable. It may return nil.
func (p *pass) unfollowing(f *displaypb.Restricted) *rules.Held {
	t, row := Table{States: p.states, Handed: p.office.Lists.IsHanded}, &rules.Held{Fact: *f}
	return p.anyInForce(func(h *rules.Held) bool {
		if h.Fact.At <= f.At || !t.hasBoth(&h.Fact, f, false) {
			return false
		}
		readAgain := isRevisable(h) && isAfter(h, f)
		return !readAgain && t.SaysNoMore(&h.Fact, row)
	})
}

func (p *pass) isFresh(h *rules.Held) bool {
	return slices.ContainsFunc(p.fresh, func(one rules.Held) bool { return isSame(&one, h) })
}

// stateOf is the state that has the row of a restriction.
func (p *pass) stateOf(h *rules.Held) *rules.State {
	for _, s := range p.states[1:] {
		if slices.ContainsFunc(s.Held, func(row rules.Held) bool { return row.Row == h.Row }) {
			return s
		}
	}
	return p.states[0]
}

// read matches a stored row again. A row of a later edition changes only if this pass has changed
// the edition before it.
func (p *pass) read(s *rules.State, h *rules.Held) {
	said, ok := p.said(s, h)
	if !ok {
		return
	}
	own, at := h.List == p.list, h.Fact.At
	if own {
		at = p.now
	}
	t, r := p.follow(s, h, &said)
	f := p.unlessFreed(h, r)
	if later := p.unfollowing(f); own && later != nil { // so that the two are one event
		same := later.Fact.Cause == f.Cause // what has ended a milder exposure says nothing of the graver
		if t.Strict && same && later.ReleasedAt != 0 {
			r.Closed = true
		}
		switch begins := later.Fact.From; {
		case same && roster.Freed(&later.Fact, p.rec.Tests, at):
			f = references.Restated(references.As(later, f.Person), f)
			f.Reference = h.Fact.Reference
		case r.Continued != nil || said.From: // the row has an inherited or stated start
		case !said.Until:
			f.From, f.Until = begins, f.Until+begins-f.From
		case begins < f.Until:
			f.From = begins
		}
	}
	f.Until = max(f.Until, f.From+1)
	switch {
	case own && r.Closed && !s.Ends(&rules.Held{Fact: *f, List: h.List}):
		p.keepOut(h)
		return
	case own:
		p.set(h, f)
	case !p.followsFresh(t, r, f):
	case h.IsMatch(): // it keeps its id, and stays as it is where it is an event of its own
		if r.Continued != nil {
			p.set(h, f)
		}
	case h.ReleasedAt != 0 && r.Continued == nil && f.From > h.Fact.From: // a released event does not begin again
		p.keepOut(h)
		return
	case f.From > h.Fact.From && h.Fact.From != said.Fact.From: // a new event, which no release or appeal that names the row is about
		p.keepOut(h)
		p.add(h, f, false)
	default:
		p.set(h, f)
	}
	staying := p.staying(t, &said, h, at)
	p.keep(s, h, staying)
	if !own && p.followsFresh(t, r, f) {
		p.dropKept(s, h, staying)
	}
}

// dropKept removes the restrictions that h carried over and that are no longer staying.
func (p *pass) dropKept(s *rules.State, h *rules.Held, staying []*rules.Held) {
	for i := range s.Held {
		kept := &s.Held[i]
		if kept.Beside && kept.Row == h.Row && !slices.ContainsFunc(staying, func(was *rules.Held) bool { return sameContact(s, &was.Fact, kept) }) {
			p.keepOut(kept)
		}
	}
}

// unlessFreed returns the restriction of a reading. A person whom tests had freed before h took over stays free.
func (p *pass) unlessFreed(h *rules.Held, r Reading) *displaypb.Restricted {
	f := r.Fact
	if was := r.Continued; was != nil {
		KeepFree(f, &was.Fact, p.rec.Tests, p.tookOver(h))
		keepMet(f, &h.Fact, &was.Fact)
	}
	f.Source, f.Reference = h.Fact.Source, h.Fact.Reference
	return f
}

// tookOver is when the editions before a row ceased to apply: at its approval, or that of a later one.
func (p *pass) tookOver(row *rules.Held) int64 {
	at := p.now
	for _, s := range p.states {
		for i := range s.Held {
			h := &s.Held[i]
			if !h.IsListRow() || !isSame(h, row) && !isAfter(h, &row.Fact) {
				continue
			}
			if approved := p.office.Lists.Find(h.List, true).Approved; approved != nil {
				at = min(at, approved.At)
			}
		}
	}
	return at
}

// followsFresh reports whether this pass has read the edition before a row.
func (p *pass) followsFresh(t *Table, r Reading, f *displaypb.Restricted) bool {
	last, _, _ := t.Last(f)
	return slices.ContainsFunc(last, p.isFresh) || r.Continued != nil && p.isFresh(r.Continued)
}

// keep carries the standing restrictions over into h's edition, beside h.
func (p *pass) keep(s *rules.State, h *rules.Held, standing []*rules.Held) {
	for i, was := range standing {
		if references.Outlasts(was, slices.Concat(standing[:i], standing[i+1:], []*rules.Held{h})...) {
			continue
		}
		restated := func(row rules.Held) bool { return row.List == h.List && references.Restates(&row.Fact, was) }
		besideOther := func(row rules.Held) bool {
			otherRowOfList := row.List == h.List && row.Row != h.Row
			return row.Beside && otherRowOfList && sameContact(s, &was.Fact, &row)
		}
		if affected := h.List == p.list || p.isFresh(was) || len(p.undone) > 0; !affected {
			continue
		}
		if slices.ContainsFunc(p.fresh, restated) || slices.ContainsFunc(s.Held, besideOther) {
			continue // the edition has it already
		}
		f := references.Restated(was, &h.Fact)
		if kept := p.beside(s, h, f); kept != nil {
			p.set(kept, f)
		} else {
			p.add(h, f, true)
		}
	}
}

// beside is the restriction of an event that stands beside a row; nil: there is none yet.
func (p *pass) beside(s *rules.State, row *rules.Held, f *displaypb.Restricted) *rules.Held {
	for i := range s.Held {
		h := &s.Held[i]
		carriedByRow := h.Beside && h.Row == row.Row
		if carriedByRow && sameContact(s, f, h) && !p.isFresh(h) {
			return h
		}
	}
	return nil
}

// sameContact reports whether a restriction has the event and the case of one that is held.
func sameContact(s *rules.State, f *displaypb.Restricted, h *rules.Held) bool {
	return event.Same(f, true, &h.Fact) && !event.BothListed(f, &h.Fact, s.Held, rules.PlaceOf)
}

// set records that the restriction was now reads as f.
func (p *pass) set(was *rules.Held, f *displaypb.Restricted) {
	now, changed := *was, !f.Same(new(unsigned(was)))
	now.Fact, now.ShortenedTo = *f, p.office.RuleSets.ShortenedTo(f)
	if changed {
		p.changes = append(p.changes, Change{was, now})
	}
	if changed || was.List == p.list {
		p.fresh = append(p.fresh, now)
	}
}

// add gives a row a restriction with an id of its own.
func (p *pass) add(row *rules.Held, f *displaypb.Restricted, beside bool) {
	now := *row
	now.ID, now.Fact, now.Beside, now.ReleasedAt, now.ShortenedTo = displaypb.FactID(displaypb.Append(nil, f)), *f, beside, 0, p.office.RuleSets.ShortenedTo(f)
	p.changes = append(p.changes, Change{nil, now})
	p.fresh = append(p.fresh, now)
}

func (p *pass) keepOut(was *rules.Held) {
	now := *was
	now.KeptOut = true
	p.changes = append(p.changes, Change{was, now})
}

func unsigned(h *rules.Held) displaypb.Restricted {
	f := h.Fact
	f.Approver = ""
	return f
}
