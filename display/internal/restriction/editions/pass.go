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

// pass computes how approving or withdrawing a list changes one person's rows. It reads the list's rows
// and the rows of later editions again, in the order in which they were sent, so that each row inherits
// from the new reading of its predecessors. It collects the differences in changes, and stores nothing.
type pass struct {
	*Reviser
	rec     *roster.Record
	list    displaypb.ID
	states  []*rules.State
	reread  []rules.Held // new readings: the list's own rows, and the later rows that changed
	changes []Change

	listed   []*displaypb.Restricted // cached Table.Listed for the list listedOn
	listedOn displaypb.ID
}

// pass runs a pass over states, which has the record's own document first, and returns the finished pass.
func (v *Reviser) pass(rec *roster.Record, list displaypb.ID, states []*rules.State) *pass {
	p := &pass{Reviser: v, rec: rec, list: list, states: states}
	if len(v.withdrawing) > 0 {
		p.moveMatches()
	}
	for _, row := range p.rowsInOrder(v.decidedRows(states[0], list)) {
		if len(v.withdrawing) == 0 {
			p.rereadRow(row.state, row.Held)
		} else if !v.isBeingWithdrawn(row.Held) {
			p.rereadWithout(row.state, row.Held)
		}
	}
	if len(v.withdrawing) > 0 {
		p.moveWithdrawn()
	}
	return p
}

type rowInState struct {
	*rules.Held
	state *rules.State
}

// rowsInOrder returns the rows to read, oldest first: the list's own rows, and the revisable rows that were
// sent later under the same reference and put in force.
func (p *pass) rowsInOrder(own []*rules.Held) (rows []rowInState) {
	for _, h := range own {
		rows = append(rows, rowInState{h, p.states[0]})
	}
	for _, s := range p.states {
		for i := range s.Held {
			h := &s.Held[i]
			if isRevisable(h) && !h.Beside && slices.ContainsFunc(own, func(row *rules.Held) bool { return isAfter(h, &row.Fact) }) {
				rows = append(rows, rowInState{h, s})
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b rowInState) int { return cmp.Compare(a.Fact.At, b.Fact.At) })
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
	return rules.RowStatement(p.tx.Reader(h.Fact.Person), h)
}

// staying calls Table.Staying for a list's row. It returns nil for a match, which replaces nothing and so
// carries nothing over.
func (p *pass) staying(t *Table, said *Said, row *rules.Held, at int64) []*rules.Held {
	if !row.IsListRow() {
		return nil
	}
	return t.Staying(said.Adds, &row.Fact, at)
}

// asSent returns h as it was sent. If the rule set that supplied its defaults has been reverted or was a
// merged rule set, the current rule set supplies them instead. ok is false if h has no stored statement
// and is on another list than p.list; such a row is left unchanged.
func (p *pass) asSent(s *rules.State, h *rules.Held) (said Said, ok bool) {
	sets := p.office.RuleSets
	if h.IsMatch() {
		said = saidByMatch(unsigned(h), sets)
	} else if said, ok = SaidOf(s, h, p.statement(h)); !ok {
		return inferStatement(h.Fact, sets.Active(h.Fact.At)), h.List == p.list
	}
	citedRules := ruleSet{said.Rule, said.RuleVersion}
	if _, known := p.replacedDefaults[citedRules]; !known {
		rs := sets.Named(citedRules.name, citedRules.version)
		p.replacedDefaults[citedRules] = rs != nil && (sets.TakenBack(rs) || sets.IsMerged(rs))
	}
	if p.replacedDefaults[citedRules] {
		said.Under(sets.Active(p.now))
	}
	return said, true
}

// tableBefore returns the table against which row is read: the rows that were sent before it, in their
// new readings, with the document own first. Later restrictions that will not inherit from row go into
// State.Waiting, where only their releases matter. withRemnants adds what row may still inherit from
// withdrawn lists.
func (p *pass) tableBefore(own *rules.State, row *rules.Held, said *Said, withRemnants bool) *Table {
	t := &Table{Sets: p.office.RuleSets, Handed: p.isHanded, Strict: said.Enforced, Statement: p.statement, rereading: true, withdrawnUnapproved: p.office.Lists.Dropped}
	if p.listed == nil || p.listedOn != row.List {
		p.listed, p.listedOn = WithOthers(SaidOn(p.states, row.List, p.statement, len(p.withdrawing) > 0)), row.List
	}
	t.Listed = p.listed
	for _, s := range p.states {
		before := p.stateBefore(s, row, said, withRemnants)
		if s == own {
			t.States = slices.Insert(t.States, 0, before)
		} else {
			t.States = append(t.States, before)
		}
	}
	return t
}

// stateBefore returns a copy of one document's state for tableBefore.
func (p *pass) stateBefore(s *rules.State, row *rules.Held, said *Said, withRemnants bool) *rules.State {
	before := *s
	before.Held, before.Waiting = nil, slices.DeleteFunc(slices.Clone(s.Waiting), func(h rules.Held) bool { return h.List == p.list })
	if withRemnants {
		before.Held = p.remnants(s, row, said)
	}
	for _, h := range s.Held {
		switch {
		case editionOf(&h) == editionOf(row), p.hasChanged(&h): // omitted; new readings are added below
		case p.isBeingWithdrawn(&h):
			before.Waiting = append(before.Waiting, h)
		case h.Fact.At <= row.Fact.At:
			before.Held = append(before.Held, h)
		case !h.IsListRow() || !isAfter(&h, &row.Fact):
			before.Waiting = append(before.Waiting, h)
		}
	}
	for _, h := range p.reread {
		if editionOf(&h) != editionOf(row) && p.stateOf(&h) == s {
			before.Held = append(before.Held, h)
		}
	}
	for i := range before.Held {
		h := &before.Held[i]
		releasedAfterRow := row.List != p.list && (row.ReleasedAt != 0 || p.wasReread(h))
		if releasedAfterRow {
			h.ReleasedAt = 0
		}
	}
	return &before
}

// hasChanged reports whether the pass has recorded a change to h.
func (p *pass) hasChanged(h *rules.Held) bool {
	return slices.ContainsFunc(p.changes, func(c Change) bool { return isSame(&c.Now, h) })
}

// follow reads h against the earlier editions in force. If h continues none of their rows and is not
// blocked by a release, follow tries again with the remnants of withdrawn editions.
func (p *pass) follow(s *rules.State, h *rules.Held, said *Said) (t *Table, r Reading) {
	t = p.tableBefore(s, h, said, false)
	r = t.Follow(said.Stated(), said.Fact, h.List, t.Handed(h.List))
	if r.Continued == nil && !r.Closed && slices.ContainsFunc(p.states, func(s *rules.State) bool { return len(p.remnants(s, h, said)) > 0 }) {
		r = p.tableBefore(s, h, said, true).Follow(said.Stated(), said.Fact, h.List, t.Handed(h.List))
	}
	return t, r
}

// firstInForce returns the earliest restriction that was put in force and satisfies fits, or nil.
func (p *pass) firstInForce(fits func(*rules.Held) bool) (first *rules.Held) {
	for _, s := range p.states {
		for i := range s.Held {
			if h := &s.Held[i]; fits(h) && (first == nil || h.Fact.At < first.Fact.At) {
				first = h
			}
		}
	}
	return first
}

// unrevisedSuccessor returns a later restriction of f's table that would have continued f, but that this
// pass does not read again because it is another office's or not revisable. It may return nil.
func (p *pass) unrevisedSuccessor(f *displaypb.Restricted) *rules.Held {
	t, row := Table{States: p.states, Handed: p.isHanded}, &rules.Held{Fact: *f}
	return p.firstInForce(func(h *rules.Held) bool {
		if h.Fact.At <= f.At || !t.inSameTable(&h.Fact, f, false) {
			return false
		}
		revisedByPass := isRevisable(h) && isAfter(h, f)
		return !revisedByPass && t.SaysNoMore(&h.Fact, row)
	})
}

func (p *pass) wasReread(h *rules.Held) bool {
	return slices.ContainsFunc(p.reread, func(reading rules.Held) bool { return isSame(&reading, h) })
}

// stateOf returns the state of the document that has h's row.
func (p *pass) stateOf(h *rules.Held) *rules.State {
	for _, s := range p.states[1:] {
		if slices.ContainsFunc(s.Held, func(row rules.Held) bool { return row.Row == h.Row }) {
			return s
		}
	}
	return p.states[0]
}

// rereadRow matches a stored row again. A row of a later edition changes only if this pass has changed
// the edition before it.
func (p *pass) rereadRow(s *rules.State, h *rules.Held) {
	said, ok := p.asSent(s, h)
	if !ok {
		return
	}
	onOwnList, at := h.List == p.list, h.Fact.At
	if onOwnList {
		at = p.now
	}
	t, r := p.follow(s, h, &said)
	f := p.keepingFreed(h, r)
	if later := p.unrevisedSuccessor(f); onOwnList && later != nil { // align f with the later row, so that both are one event
		sameCause := later.Fact.Cause == f.Cause // the end of a lower-risk exposure does not end a higher-risk one
		if t.Strict && sameCause && later.ReleasedAt != 0 {
			r.Closed = true
		}
		switch {
		case sameCause && roster.Freed(&later.Fact, p.rec.Tests, at):
			f = references.Restated(references.As(later, f.Person), f)
			f.Reference = h.Fact.Reference
		case r.Continued == nil && !said.From: // the start is neither inherited nor stated
			moveStart(f, later.Fact.From, said.Until)
		}
	}
	f.Until = max(f.Until, f.From+1)
	switch {
	case onOwnList && r.Closed && !s.Ends(&rules.Held{Fact: *f, List: h.List}):
		p.keepOut(h)
		return
	case onOwnList:
		p.recordReading(h, f)
	case !p.followsReread(t, r, f): // the previous edition is unchanged, so h is too
	case h.IsMatch(): // a match keeps its id, and changes only if it continues a row
		if r.Continued != nil {
			p.recordReading(h, f)
		}
	case h.ReleasedAt != 0 && r.Continued == nil && f.From > h.Fact.From: // a released event does not begin again
		p.keepOut(h)
		return
	case f.From > h.Fact.From && h.Fact.From != said.Fact.From: // now a new event: give it a new id, which old releases and appeals do not name
		p.keepOut(h)
		p.add(h, f, false)
	default:
		p.recordReading(h, f)
	}
	staying := p.staying(t, &said, h, at)
	p.carryOver(s, h, staying)
	if !onOwnList && p.followsReread(t, r, f) {
		p.dropCarriedOver(s, h, staying)
	}
}

// moveStart makes f start at from, with the same length. A stated end does not move, and f then stays
// unchanged unless from precedes that end.
func moveStart(f *displaypb.Restricted, from int64, endStated bool) {
	switch {
	case !endStated:
		f.From, f.Until = from, f.Until+from-f.From
	case from < f.Until:
		f.From = from
	}
}

// dropCarriedOver removes the restrictions that h carried over and that are no longer staying.
func (p *pass) dropCarriedOver(s *rules.State, h *rules.Held, staying []*rules.Held) {
	for i := range s.Held {
		kept := &s.Held[i]
		if kept.Beside && kept.Row == h.Row && !slices.ContainsFunc(staying, func(was *rules.Held) bool { return sameContact(s, &was.Fact, kept) }) {
			p.keepOut(kept)
		}
	}
}

// keepingFreed returns the restriction of a reading. A person whom tests had freed before h took over stays free.
func (p *pass) keepingFreed(h *rules.Held, r Reading) *displaypb.Restricted {
	f := r.Fact
	if continued := r.Continued; continued != nil {
		KeepFree(f, &continued.Fact, p.rec.Tests, p.takeoverTime(h))
		keepMet(f, &h.Fact, &continued.Fact)
	}
	f.Source, f.Reference = h.Fact.Source, h.Fact.Reference
	return f
}

// takeoverTime returns when row's predecessors ceased to apply: the first approval of row's list or of a
// later edition, or else now.
func (p *pass) takeoverTime(row *rules.Held) int64 {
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

// followsReread reports whether the edition before f, or the row that f continues, has a new reading in p.reread.
func (p *pass) followsReread(t *Table, r Reading, f *displaypb.Restricted) bool {
	last, _, _ := t.Last(f)
	return slices.ContainsFunc(last, p.wasReread) || r.Continued != nil && p.wasReread(r.Continued)
}

// carryOver copies the standing restrictions into h's edition, beside h.
func (p *pass) carryOver(s *rules.State, h *rules.Held, standing []*rules.Held) {
	for i, earlier := range standing {
		if references.Outlasts(earlier, slices.Concat(standing[:i], standing[i+1:], []*rules.Held{h})...) {
			continue
		}
		restated := func(row rules.Held) bool { return row.List == h.List && references.Restates(&row.Fact, earlier) }
		besideOther := func(row rules.Held) bool {
			otherRowOfList := row.List == h.List && row.Row != h.Row
			return row.Beside && otherRowOfList && sameContact(s, &earlier.Fact, &row)
		}
		if affected := h.List == p.list || p.wasReread(earlier) || len(p.withdrawing) > 0; !affected {
			continue
		}
		if slices.ContainsFunc(p.reread, restated) || slices.ContainsFunc(s.Held, besideOther) {
			continue // the edition has it already
		}
		f := references.Restated(earlier, &h.Fact)
		if kept := p.carriedCopyOf(s, h, f); kept != nil {
			p.recordReading(kept, f)
		} else {
			p.add(h, f, true)
		}
	}
}

// carriedCopyOf returns the restriction about f's event that row already carries over and that this pass has not
// yet updated, or nil.
func (p *pass) carriedCopyOf(s *rules.State, row *rules.Held, f *displaypb.Restricted) *rules.Held {
	for i := range s.Held {
		h := &s.Held[i]
		carriedByRow := h.Beside && h.Row == row.Row
		if carriedByRow && sameContact(s, f, h) && !p.wasReread(h) {
			return h
		}
	}
	return nil
}

// sameContact reports whether f and h describe the same event and case.
func sameContact(s *rules.State, f *displaypb.Restricted, h *rules.Held) bool {
	return event.Same(f, true, &h.Fact) && !event.BothListed(f, &h.Fact, s.Held, rules.PlaceOf)
}

// recordReading records f as the new reading of the restriction old.
func (p *pass) recordReading(old *rules.Held, f *displaypb.Restricted) {
	updated, changed := *old, !f.Same(new(unsigned(old)))
	updated.Fact, updated.ShortenedTo = *f, p.office.RuleSets.ShortenedTo(f)
	if changed {
		p.changes = append(p.changes, Change{old, updated})
	}
	if changed || old.List == p.list {
		p.reread = append(p.reread, updated)
	}
}

// add records f as a further restriction of row, with a new id. beside marks it as carried over.
func (p *pass) add(row *rules.Held, f *displaypb.Restricted, beside bool) {
	added := *row
	added.ID = displaypb.FactID(displaypb.Append(nil, f))
	added.Fact = *f
	added.Beside = beside
	added.ReleasedAt = 0
	added.ShortenedTo = p.office.RuleSets.ShortenedTo(f)
	p.changes = append(p.changes, Change{nil, added})
	p.reread = append(p.reread, added)
}

// keepOut records that the restriction old must never take effect.
func (p *pass) keepOut(old *rules.Held) {
	updated := *old
	updated.KeptOut = true
	p.changes = append(p.changes, Change{old, updated})
}

// unsigned returns a copy of h's fact without the approver.
func unsigned(h *rules.Held) displaypb.Restricted {
	f := h.Fact
	f.Approver = ""
	return f
}
