package tasks

import (
	"iter"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// followUps is the source of tasks about restrictions.
type followUps struct{}

// About returns the id that identifies the tasks of the restriction h. It is the id of h's row in the
// earliest edition, so that a claim and its notes survive later editions. A withdrawn edition counts too,
// if the person stayed restricted without a gap.
func About(lists *core.Lists, s *rules.State, h *rules.Held) displaypb.ID {
	first := h
	for i := range s.Held {
		if other := &s.Held[i]; event.SameFollowUp(&other.Fact, &h.Fact) && other.Fact.At < first.Fact.At {
			first = other
		}
	}
	for {
		i := slices.IndexFunc(s.Waiting, func(was rules.Held) bool {
			return !was.KeptOut && event.SameFollowUp(&was.Fact, &h.Fact) && was.Fact.At < first.Fact.At && withdrawnAfter(lists, &was, first)
		})
		if i < 0 {
			return first.ID
		}
		first = &s.Waiting[i]
	}
}

// withdrawnAfter reports whether a row's list was withdrawn after a later row had come into force.
func withdrawnAfter(lists *core.Lists, was, later *rules.Held) bool {
	since := later.Fact.At
	if l := lists.Find(later.List, false); l.Approved != nil {
		since = l.Approved.At
	}
	l := lists.Find(references.ListOf(was), false)
	return l.Approved != nil && l.Withdrawn != nil && l.Withdrawn.At >= since
}

// currentEdition returns the restriction in force that continues the row with the given id, which may be
// from any edition. It returns nil if there is none.
func currentEdition(s *rules.State, id displaypb.ID, now int64) *rules.Held {
	for i, named := range slices.Concat(s.Held, s.Waiting) {
		if !named.Is(id) {
			continue
		}
		for j := range s.Held {
			if h := &s.Held[j]; (i == j || event.SameFollowUp(&h.Fact, &named.Fact)) && core.InForce(h, now) {
				return h
			}
		}
	}
	return nil
}

// Tasks implements Source. It yields nothing, because worklists read follow-ups from the store, where a
// Survey puts them.
func (followUps) Tasks(*office.Snapshot, string) (iter.Seq[*Task], error) {
	return func(func(*Task) bool) {}, nil
}

// followsRestriction reports whether followUps.Find has returned the task.
func (c *Task) followsRestriction() bool { return c.Kind == "" }

// Find implements Source. It leaves Kind, Since and Due unset, because one restriction can have several
// follow-ups. The store has those values.
func (followUps) Find(snap *office.Snapshot, t *rules.Task) (*Task, error) {
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return nil, err
	}
	s := snap.StateOf(identity.Person(t.Person))
	h := currentEdition(s, t.About, snap.At)
	if h == nil {
		return nil, nil
	}
	home, err := roster.Home(snap.Office.Core, v, s, h)
	if err != nil {
		return nil, err
	}
	details := &Details{Source: h.Fact.Source, Reference: h.Fact.Reference, Reason: h.Fact.Cause.String()}
	return &Task{About: About(snap.Office.Lists, s, h), Person: t.Person, Division: home, Details: details}, nil
}
