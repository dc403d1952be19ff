package editions

import (
	"cmp"
	"context"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// When an approved list is withdrawn, the later editions that inherited from it are read again, and lose
// the values that only the withdrawn list stated. They keep the time at which it first listed the person,
// so that no term restarts.
//
// For example, Monday's list states a start on the previous Friday, and Tuesday's edition inherits it. If
// Monday's list is withdrawn, Tuesday's row starts on Monday.

// Undoer computes the revisions to commit with a list's withdrawal.
type Undoer struct {
	Office *office.Office
	Roster *roster.Roster
}

// Revisions returns what withdrawing a list and its twins changes in the later rows of the given people.
func (u Undoer) Revisions(ctx context.Context, lists []displaypb.ID, people []displaypb.Person) (facts []*displaypb.RowsRevised, err error) {
	lists = slices.DeleteFunc(slices.Clone(lists), func(id displaypb.ID) bool {
		l := u.Office.Lists.Find(id, true)
		return l.Approved == nil || l.Withdrawn != nil
	})
	if len(lists) == 0 {
		return nil, nil
	}
	tx := u.Office.Begin(ctx)
	v := NewReviser(u.Office, tx, u.Office.Now())
	v.withdrawing = lists
	each := func(yield func(identity.Person) bool) {
		for _, p := range people {
			if !yield(identity.Person(p)) {
				return
			}
		}
	}
	err = u.Roster.Each(ctx, each, func(rec *roster.Record) bool {
		facts = append(facts, v.Revise(rec, lists[0]).Facts...)
		return true
	})
	return facts, cmp.Or(err, tx.Close())
}

// Rows returns the revisions for everybody on the lists. Commit them before the withdrawal.
func (u Undoer) Rows(ctx context.Context, lists []displaypb.ID) (rows []office.Row, err error) {
	people, err := u.affectedPeople(ctx, lists)
	if err != nil {
		return nil, err
	}
	facts, err := u.Revisions(ctx, lists, people)
	for _, f := range facts {
		rows = append(rows, u.Office.RowOf(f))
	}
	return rows, err
}

// affectedPeople returns the people, from rows and leads, of those lists from which other rows may have inherited.
func (u Undoer) affectedPeople(ctx context.Context, lists []displaypb.ID) ([]displaypb.Person, error) {
	var people []displaypb.Person
	seen := map[displaypb.Person]bool{}
	add := func(p displaypb.Person) bool {
		if !seen[p] {
			seen[p] = true
			people = append(people, p)
		}
		return true
	}
	for _, id := range lists {
		hasSuccessors, err := u.mayHaveSuccessors(ctx, id)
		var matched []identity.Person
		if hasSuccessors {
			matched, err = u.Office.Matched(id, u.Office.Newest(ctx))
			err = cmp.Or(err, u.Office.EachRow(ctx, id, "", func(r rules.Row, _ int) bool { return add(r.Person) }))
		}
		if err != nil {
			return nil, err
		}
		for _, p := range matched {
			add(displaypb.Person(p))
		}
	}
	return people, nil
}

// mayHaveSuccessors reports whether other rows may have inherited from a list. The list must be approved, and
// its office must have either another edition (even a pending edition can have matched leads), or any
// list in force that was approved since this list was opened (a row can have a different reference from
// its list).
func (u Undoer) mayHaveSuccessors(ctx context.Context, id displaypb.ID) (hasSuccessors bool, err error) {
	err = u.Office.ReadNewest(ctx, rules.ListShard, func(v machine.View) {
		l := rules.ListOf(v, id)
		if l.Opened == nil || l.Approved == nil {
			return
		}
		isCandidate := func(h listindex.Head) bool {
			return territory.Office(h.Source) == territory.Office(l.Opened.Source) && (h.Reference == l.Opened.Reference || h.Last >= l.Opened.At)
		}
		for _, other := range u.Office.Lists.Select(v, isCandidate) {
			if other.ID == id {
				continue
			}
			approvedSince := other.Approved != nil && other.Withdrawn == nil && other.Approved.At >= l.Opened.At
			if approvedSince || other.Opened.Reference == l.Opened.Reference {
				hasSuccessors = true
			}
		}
	})
	return hasSuccessors, err
}

// isBeingWithdrawn reports whether a restriction is of a list that is being withdrawn.
func (v *Reviser) isBeingWithdrawn(h *rules.Held) bool {
	return slices.Contains(v.withdrawing, references.ListOf(h))
}

// rowsBeingWithdrawn returns a state's restrictions from the lists that are being withdrawn.
func (v *Reviser) rowsBeingWithdrawn(s *rules.State) (rows []*rules.Held) {
	for i := range s.Held {
		if v.isBeingWithdrawn(&s.Held[i]) {
			rows = append(rows, &s.Held[i])
		}
	}
	return rows
}

// rereadWithout reads a later edition's row or match again, as if the lists being withdrawn were gone. The
// restriction keeps its id.
func (p *pass) rereadWithout(s *rules.State, h *rules.Held) {
	said, ok := p.asSent(s, h)
	if !ok {
		return
	}
	t, r := p.follow(s, h, &said)
	if h.IsMatch() && r.Continued == nil { // it is an event of its own, and has inherited nothing
		return
	}
	f := p.keepingFreed(h, r)
	lostCarriedRow := slices.ContainsFunc(p.changes, func(c Change) bool { return c.Now.Beside && c.Now.KeptOut && isAfter(h, &c.Now.Fact) })
	if !lostCarriedRow && !p.followsWithdrawn(h) && !p.followsReread(t, r, f) {
		return
	}
	f.Until = max(f.Until, f.From+1)
	switch {
	case h.ReleasedAt != 0: // a released row is unchanged; only what it carries over may be dropped
	case r.Closed && r.Continued == nil:
		p.keepOut(h)
	default:
		p.recordReading(h, f)
	}
	staying := p.staying(t, &said, h, h.Fact.At)
	p.carryOver(s, h, staying)
	p.dropCarriedOver(s, h, staying)
	// Even an unchanged row needs a new revision if a dormant revision would otherwise override it.
	stale := func(other *rules.Held) bool { return other.Revision > h.Revision }
	if !p.hasChanged(h) && slices.ContainsFunc(p.dormantReadings(groupOf(h)), stale) {
		p.changes = append(p.changes, Change{h, *h})
	}
}

// moveMatches resets the start of an earlier edition's match, if only the withdrawn lists stated that start.
func (p *pass) moveMatches() {
	for _, s := range p.states {
		for i := range s.Held {
			h := &s.Held[i]
			if !h.IsMatch() || h.ReleasedAt != 0 || p.isBeingWithdrawn(h) {
				continue
			}
			withdrawn := p.firstInForce(func(row *rules.Held) bool { return p.isBeingWithdrawn(row) && references.Continues(row, h) })
			if withdrawn == nil || p.firstInForce(func(row *rules.Held) bool { return p.justifiesStart(row, h) }) != nil {
				continue
			}
			f, firstListedAt := unsigned(h), p.firstListed(withdrawn)
			f.From, f.Until = firstListedAt, f.Until+firstListedAt-f.From
			p.recordReading(h, &f)
		}
	}
}

// justifiesStart reports whether row justifies the start of match. Both must have the same start, and row
// must either precede the match, or state that start on a list that is not being withdrawn.
func (p *pass) justifiesStart(row, match *rules.Held) bool {
	if row.IsMatch() || row.Fact.From != match.Fact.From || !references.OneTable(&row.Fact, &match.Fact) {
		return false
	}
	said, _ := p.asSent(p.stateOf(row), row)
	return row.Fact.At <= match.Fact.At || said.From && !p.isBeingWithdrawn(row)
}

// moveWithdrawn gives withdrawn rows the new start of their event, where this pass has reset the start
// to the first listing. An appeal or release that names a withdrawn row then still reaches the event.
func (p *pass) moveWithdrawn() {
	later := slices.Clone(p.changes)
	for _, withdrawn := range references.Rows(p.states) {
		if !withdrawn.IsListRow() || withdrawn.KeptOut || !p.isWithdrawn(&withdrawn) {
			continue
		}
		first := p.firstListed(&withdrawn)
		resetsStart := func(c Change) bool {
			if c.Was == nil || c.Now.Fact.From != first {
				return false
			}
			return references.Continues(c.Was, &withdrawn) || references.Continues(&withdrawn, c.Was)
		}
		if first != withdrawn.Fact.From && slices.ContainsFunc(later, resetsStart) {
			f := unsigned(&withdrawn)
			f.From, f.Until = first, max(f.Until, first+1)
			p.recordReading(&withdrawn, &f)
		}
	}
}

// isWithdrawn reports whether h's list has been withdrawn, or is being withdrawn now.
func (p *pass) isWithdrawn(h *rules.Held) bool {
	return p.isBeingWithdrawn(h) || p.lists.Undone(references.ListOf(h))
}

// followsWithdrawn reports whether row continues or replaces a row on a list that is being withdrawn.
func (p *pass) followsWithdrawn(row *rules.Held) bool {
	return slices.ContainsFunc(p.states, func(s *rules.State) bool {
		before, _ := references.Previous(s, row)
		return slices.ContainsFunc(p.rowsBeingWithdrawn(s), func(withdrawn *rules.Held) bool {
			return references.Continues(row, withdrawn) || slices.Contains(before, withdrawn)
		})
	})
}

// remnants returns what row may still inherit from the withdrawn rows that an edition in force has continued.
func (p *pass) remnants(s *rules.State, row *rules.Held, said *Said) (rows []rules.Held) {
	for _, withdrawn := range slices.Concat(s.Held, s.Waiting) {
		if withdrawn.KeptOut || withdrawn.Fact.At > row.Fact.At || !p.isWithdrawn(&withdrawn) {
			continue
		}
		bare := p.remnant(withdrawn, &Said{})
		continuesWithdrawn := func(h *rules.Held) bool {
			switch {
			case h.Fact.At < row.Fact.At, h.Beside:
				return false
			case !h.IsListRow() && !isSame(h, row):
				return false
			}
			return references.Continues(h, &withdrawn) || references.Continues(h, &bare)
		}
		if p.firstInForce(continuesWithdrawn) != nil {
			rows = append(rows, p.remnant(withdrawn, said))
		}
	}
	return rows
}

// remnant returns a withdrawn row without its test condition. It keeps its start, contact and end
// only where the later row's statement has that cell too.
func (p *pass) remnant(old rules.Held, said *Said) rules.Held {
	first := p.firstListed(&old)
	bare := Said{displaypb.Statement{Level: true, Until: said.Until && !said.Counted}, old.Fact}
	f := &bare.Fact
	clearTests(f)
	if !said.From {
		f.From = first
	}
	bare.Counted = said.Counted && contactDay(said.Fact.LastContact) == contactDay(f.LastContact)
	if !bare.Counted {
		f.LastContact = 0
	}
	if !bare.Until && f.FormerCauses == 0 && first < f.At {
		f.TermAt = first
	}
	bare.Under(p.office.RuleSets.Active(event.TermAt(f)))
	old.Fact, old.ShortenedTo = *f, p.office.RuleSets.ShortenedTo(f)
	return old
}

func clearTests(f *displaypb.Restricted) {
	f.Negatives, f.HoursApart, f.PoolsCount, f.NegativesAfter, f.Met = 0, 0, false, 0, ""
}

// firstListed returns when old's event was first sent, or its lead matched. That is the start that the
// event has if no row states a start.
func (p *pass) firstListed(old *rules.Held) int64 {
	first := listedAt(old)
	for _, h := range references.Rows(p.states) {
		switch decided := h.Fact.Approver != "" || p.lists.Undone(h.List); {
		case !event.SameReference(&h.Fact, &old.Fact):
		case listedAt(&h) == old.Fact.From:
			return old.Fact.From
		case decided && h.Fact.From == old.Fact.From:
			first = min(first, listedAt(&h))
		}
	}
	return first
}

// listedAt returns when a row was sent or, for a match, when its term was imposed.
func listedAt(h *rules.Held) int64 {
	if h.IsMatch() {
		return event.TermAt(&h.Fact)
	}
	return h.Fact.At
}
