package tasks

import (
	"iter"
	"slices"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// followUps is the source of tasks about restrictions.
type followUps struct{}

// About is what the tasks of a restriction are about: its row in the first edition, so that a
// claim and its notes outlast the next one. A withdrawn edition counts if the person was not free in between.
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

// speaking is the restriction in force that an id of any of its editions names; nil: there is none.
func speaking(s *rules.State, id displaypb.ID, now int64) *rules.Held {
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

// Tasks yields none: a Survey has put them into the store.
func (followUps) Tasks(*office.Snapshot, string) (iter.Seq[*Task], error) {
	return func(func(*Task) bool) {}, nil
}

// followsRestriction reports whether followUps.Find has returned the task.
func (c *Task) followsRestriction() bool { return c.Kind == "" }

// Find leaves kind and times open: a restriction may give rise to several, and the survey has them.
func (followUps) Find(snap *office.Snapshot, t *rules.Task) (*Task, error) {
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return nil, err
	}
	s := snap.StateOf(identity.Person(t.Person))
	h := speaking(s, t.About, snap.At)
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
