package editions

import (
	"cmp"
	"context"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Withdrawing a list removes the values that later rows inherited from it (undo.go). This file handles
// two kinds of row that a withdrawal cannot revise. For another office's row, that office gets a task
// (KeptElsewhere). For a lead's match that still awaits approval, the approval is refused (RecheckMatch).

// terms is a set of the fields that a row may inherit: start, end and test condition.
type terms uint8

const (
	termStart terms = 1 << iota
	termEnd
	termTests
)

func termsOf(from, until, endsWith bool) (t terms) {
	if from {
		t |= termStart
	}
	if until {
		t |= termEnd
	}
	if endsWith {
		t |= termTests
	}
	return t
}

func sharedTerms(a, b *displaypb.Restricted) terms {
	return termsOf(a.From == b.From, a.Until == b.Until, a.Negatives > 0 && a.Negatives == b.Negatives)
}

// statedTerms returns the terms of f that row, from the same table, stated explicitly. From a later
// row, f can have taken only the start.
func statedTerms(tx *core.Tx, s *rules.State, row *rules.Held, f *displaypb.Restricted) terms {
	if !references.OneTable(&row.Fact, f) {
		return 0
	}
	statedRow, _ := SaidOf(s, row, rules.RowStatement(tx.Reader(row.Fact.Person), row))
	sentEarlier := row.Fact.At <= f.At
	return termsOf(statedRow.From, statedRow.Until && sentEarlier, statedRow.EndsWith && sentEarlier) & sharedTerms(&statedRow.Fact, f)
}

// withdrawnTerms returns the terms of f that a row on a withdrawn list stated, and that no row in force states.
func withdrawnTerms(tx *core.Tx, states []*rules.State, f *displaypb.Restricted, withdrawn func(displaypb.ID) bool) terms {
	var inWithdrawn, inForce terms
	for _, s := range states {
		for i := range s.Waiting {
			if row := &s.Waiting[i]; withdrawn(row.List) {
				inWithdrawn |= statedTerms(tx, s, row, f)
			}
		}
		for i := range s.Held {
			inForce |= statedTerms(tx, s, &s.Held[i], f)
		}
	}
	return inWithdrawn &^ inForce
}

// KeptElsewhere returns other offices' lists on which one of the given people still has a term that only
// the withdrawn list l stated.
func KeptElsewhere(ctx context.Context, c *core.Core, l *rules.List, people []displaypb.Person) (lists []displaypb.ID, err error) {
	tx, own := c.Begin(ctx), c.NewState()
	defer func() { err = cmp.Or(err, tx.Close()) }()
	for _, p := range people {
		if err := cmp.Or(ctx.Err(), own.Peek(c.Proposer, c.ShardOf(identity.Person(p)), p)); err != nil {
			return nil, err
		}
		states, err := c.JoinedStates(identity.Person(p), &own)
		if err != nil {
			return nil, err
		}
		lists = appendInheritingLists(lists, tx, append(states, &own), l)
	}
	return lists, nil
}

// appendInheritingLists does the work of KeptElsewhere for one person. It appends no list twice.
func appendInheritingLists(lists []displaypb.ID, tx *core.Tx, states []*rules.State, l *rules.List) []displaypb.ID {
	for _, s := range states {
		for i := range s.Held {
			h := &s.Held[i] // expired rows count too: the inherited end may have been too early
			list, foreign := references.ListOf(h), territory.Office(h.Fact.Source) != territory.Office(l.Opened.Source)
			if !foreign || h.IsSingle() || !h.IsCurrent() {
				continue
			}
			if !slices.Contains(lists, list) && withdrawnTerms(tx, states, &h.Fact, func(id displaypb.ID) bool { return id == l.ID }) != 0 {
				lists = append(lists, list)
			}
		}
	}
	return lists
}

var errMatchOutdated = problem.New(rest.CodeOutdated, "the match has its beginning, end or tests from a version that was withdrawn while it waited; nothing was approved",
	"refuse it, and have the lead matched again")

var errMatchOvertaken = problem.New(rest.CodeOutdated, "while the match waited, its list's table came to have the person with other terms, or released; nothing was approved",
	errMatchOutdated.Fix)

// Misplaced reports whether the match f of a lead would now go under another reference, or wait for another county.
type Misplaced func(snap *office.Snapshot, f *displaypb.Restricted, l *rules.List, lead *displaypb.Lead) (bool, error)

// RecheckMatch returns the office.Check for a lead's match. The check fails if the match inherited a term
// from a list that has since been withdrawn, or if matching the lead now would give a different
// restriction.
func RecheckMatch(misplaced Misplaced) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error { return recheckMatch(snap, facts, misplaced) }
}

func recheckMatch(snap *office.Snapshot, facts []displaypb.Body, misplaced Misplaced) (err error) {
	followUpIndex := slices.IndexFunc(facts, func(f displaypb.Body) bool { _, is := f.(*displaypb.FollowedUp); return is })
	if followUpIndex < 0 {
		return nil
	}
	tx := snap.Office.Begin(snap.Context)
	defer func() { err = cmp.Or(tx.Close(), err) }()
	for _, fact := range facts {
		f, ok := fact.(*displaypb.Restricted)
		if !ok {
			continue
		}
		states := snap.Tx.Person(identity.Person(f.Person))
		withdrawnOnly := withdrawnTerms(tx, states, f, snap.Office.Lists.Undone)
		for _, s := range states {
			for _, h := range s.Held {
				if references.OneTable(&h.Fact, f) { // a new match would inherit these too
					withdrawnOnly &^= sharedTerms(&h.Fact, f)
				}
			}
		}
		if withdrawnOnly != 0 {
			return errMatchOutdated
		}
		if err := checkMatchUnchanged(snap, states, f, facts[followUpIndex].(*displaypb.FollowedUp), misplaced); err != nil {
			return err
		}
	}
	return nil
}

// checkMatchUnchanged refuses a waiting match if matching its lead now would give a different restriction.
func checkMatchUnchanged(snap *office.Snapshot, states []*rules.State, f *displaypb.Restricted, followUp *displaypb.FollowedUp, misplaced Misplaced) error {
	l, err := snap.List(followUp.About)
	if err != nil || l.Opened == nil {
		return err
	}
	v, err := snap.ViewOf(identity.Person(followUp.Person))
	if err != nil {
		return err
	}
	lead := rules.TaskOf(v, followUp.About, followUp.Person).Lead
	if lead == nil || slices.ContainsFunc(states[0].Held, func(h rules.Held) bool { return h.Row == rowset.Unsigned(*f) }) { // the match is already stored: let an interrupted approval finish
		return nil
	}
	if moved, err := misplaced(snap, f, &l, lead); err != nil || moved {
		return cmp.Or[error](err, errMatchOvertaken)
	}
	t := Table{Sets: snap.Office.RuleSets, States: states, erasedUntil: snap.Office.Erased, Handed: snap.Office.Lists.IsHanded, Waits: func(displaypb.ID) bool { return false }, Strict: true, rereading: true}
	asSentNow := *f
	asSentNow.At, asSentNow.TermAt = snap.At, 0
	reading := t.Found(saidByMatch(asSentNow, t.Sets).Fact, &l, lead.At)
	current, differs := reading.Fact, false
	switch {
	case reading.Closed:
		differs = !states[0].Ends(&rules.Held{Fact: *f, Matched: l.ID})
	case reading.Continued != nil:
		differs = current.From != f.From || current.Until != f.Until || core.OwnEnding(current) != core.OwnEnding(f)
	case reading.Last != states[0]: // an edition under a linked document replaces only rows with the same start
		differs = current.From != snap.At && current.From != f.From
	}
	if differs {
		return errMatchOvertaken
	}
	return nil
}
