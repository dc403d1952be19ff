package restrictions

import (
	"math"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// A release also closes the references of the restrictions that it names. Its horizon is a time that
// limits this: a row sent after the horizon is ended only if it continues an event that the release
// covered. For example, a release is proposed at 10:00, when the newest row dates from 09:00. The
// horizon is 09:00, so a new contact sent at 10:30 survives the release's approval at 11:00.
// The horizon decisions.NamedOnly ends only the events of the named rows.

// closeReferences adds to a release the reference and horizon of each restriction that it names, so
// that sending a list again brings nothing back. It reports whether this carrier has all named restrictions.
func closeReferences(snap *office.Snapshot, f *displaypb.Released, horizonOf func(*rules.State, *rules.Held) int64) (allKnown bool) {
	s := snap.StateOf(identity.Person(f.Person))
	var closingIDs []displaypb.ID
	allKnown = true
	for _, id := range f.Restrictions {
		i := slices.IndexFunc(s.Held, func(h rules.Held) bool { return h.Is(id) })
		if i < 0 {
			allKnown = false
			continue
		}
		if s.Held[i].Fact.Reference == "" {
			continue
		}
		r := &s.Held[i].Fact
		closingIDs = append(closingIDs, displaypb.ReferenceID(r.Source, r.Reference, r.Level), decisions.HorizonID(r, r.Level, horizonOf(s, &s.Held[i])))
	}
	for _, id := range closingIDs {
		if len(f.Restrictions) < rules.MaxNamed && !slices.Contains(f.Restrictions, id) {
			f.Restrictions = append(f.Restrictions, id)
		}
	}
	return allKnown
}

// successors returns the new events that have replaced a restriction which a proposed release names.
// The release's author saw an older state, and does not mean to end them.
func successors(s *rules.State, f *displaypb.Released, named *rules.Held, now int64) (out []displaypb.ID) {
	if f.Approver != kinds.Awaited || named.ReplacedAt == 0 || named.ReplacedAt > now {
		return nil
	}
	for _, h := range s.Held {
		if h.Fact.At > named.Fact.At && event.SameReference(&h.Fact, &named.Fact) && !event.Same(&h.Fact, !h.IsSingle(), &named.Fact) {
			out = append(out, h.ID)
		}
	}
	return out
}

// omitsOtherEvent reports whether a proposed release omits a separate event under the reference of a row
// that it names. Closing the reference would end that event, which the author does not intend.
func omitsOtherEvent(s *rules.State, f *displaypb.Released, named *rules.Held, now int64) bool {
	if f.Approver != kinds.Awaited {
		return false
	}
	return slices.ContainsFunc(s.Held, func(h rules.Held) bool {
		if !isOmitted(&h, f.Restrictions, named) {
			return false
		}
		byRule := event.ByRule(&h.Fact)
		switch {
		case byRule && event.SeparateReports(&h.Fact, &named.Fact):
			return true
		case named.ReplacedAt != 0, !isSeparateEvent(s, &h, named):
			return false
		case byRule: // whatever its level and end: another rule set may change both
			return true
		}
		return now < h.End() && h.Fact.Level <= named.Fact.Level
	})
}

// isOmitted reports whether h is current, has the same reference as the released row, and is not among ids.
func isOmitted(h *rules.Held, ids []displaypb.ID, released *rules.Held) bool {
	return h.IsCurrent() && event.SameReference(&h.Fact, &released.Fact) && !slices.ContainsFunc(ids, h.Is)
}

// isSeparateEvent reports whether two rows differ in cause, in contact, or in a rule service's event.
func isSeparateEvent(s *rules.State, h, named *rules.Held) bool {
	if h.Fact.Cause != named.Fact.Cause || rules.Apart(&h.Fact, named, s) {
		return true
	}
	eitherByRule := event.ByRule(&h.Fact) || event.ByRule(&named.Fact)
	return eitherByRule && !event.Same(&h.Fact, false, &named.Fact)
}

// omitsOtherCase reports whether ids omit a running contact, under any linked document, whose case differs
// from the released row's.
func omitsOtherCase(states []*rules.State, ids []displaypb.ID, released *rules.Held, now int64) bool {
	var rows []rules.Held
	for _, s := range states {
		rows = append(rows, s.Held...)
	}
	return slices.ContainsFunc(rows, func(h rules.Held) bool {
		wouldEnd := now < h.End() && h.Fact.Level <= released.Fact.Level
		if !wouldEnd || !isOmitted(&h, ids, released) {
			return false
		}
		return event.OtherEpisode(&h.Fact, &released.Fact) || event.BothListed(&h.Fact, &released.Fact, rows, rules.PlaceOf)
	})
}

// horizonOf returns the horizon for releasing r: the time of the newest row put in force under r's
// reference. The horizon is moved back to precede every row in spared, and every pending row about a new
// event.
func horizonOf(snap *office.Snapshot, s *rules.State, r *displaypb.Restricted, spared []displaypb.ID) (horizon int64) {
	limit := int64(math.MaxInt64)
	imposed := slices.DeleteFunc(slices.Clone(s.Held), func(h rules.Held) bool { return !event.SameReference(&h.Fact, r) })
	for _, h := range imposed {
		horizon = max(horizon, h.Fact.At)
		if slices.Contains(spared, h.ID) {
			limit = min(limit, h.Fact.At-1)
		}
	}
	table := editions.Table{States: []*rules.State{s}}
	continues := func(pending *rules.Held) bool {
		return slices.ContainsFunc(imposed, func(h rules.Held) bool { return table.SaysNoMore(&pending.Fact, &h) })
	}
	for _, pending := range s.Waiting {
		if event.SameReference(&pending.Fact, r) && !continues(&pending) && isListPending(snap, pending.List) {
			limit = min(limit, pending.Fact.At-1)
		}
	}
	return min(horizon, limit)
}

// isListPending reports whether a list is neither decided nor lapsed.
func isListPending(snap *office.Snapshot, list displaypb.ID) bool {
	l := snap.Office.Lists.Find(list, true).List
	decided := l.Approved != nil || l.Withdrawn != nil
	return l.Opened != nil && !decided && !approvals.Lapsed(&l, snap.At)
}

// RecheckReleases is the office.Check that a release ends no new event that arrived while it awaited
// approval. This can happen to a proposal made by version 0.2 of the software, which has no horizon and
// would end every row under its references.
func RecheckReleases(snap *office.Snapshot, facts []displaypb.Body) error {
	for _, fact := range facts {
		f, ok := fact.(*displaypb.Released)
		if !ok {
			continue
		}
		person := identity.Person(f.Person)
		if _, err := snap.ViewOf(person); err != nil {
			return err
		}
		if endsUnseen(snap, snap.StateOf(person), f) {
			return office.Outdated(person.String() + " has a new restriction under a reference that the release would close")
		}
	}
	return nil
}

// endsUnseen reports whether f closes a reference without a horizon, and a new event has since arrived
// under that reference, even on a pending list.
func endsUnseen(snap *office.Snapshot, s *rules.State, f *displaypb.Released) bool {
	rows, seenUntil := slices.Concat(s.Held, s.Waiting), f.At
	for _, h := range rows {
		if slices.ContainsFunc(f.Restrictions, h.Is) {
			seenUntil = max(seenUntil, h.Fact.At) // the release may be dated before what it names
		}
	}
	return slices.ContainsFunc(rows, func(h rules.Held) bool {
		ended := h.ReleasedAt != 0 || h.End() <= snap.At
		if ended || !closesWithoutHorizon(f, &h.Fact) || !s.Beyond(&h, seenUntil) {
			return false
		}
		return !h.IsListRow() || !snap.Office.Lists.Undone(h.List)
	})
}

// closesWithoutHorizon reports whether f closes r's reference, at r's level or higher, without a horizon for
// that level.
func closesWithoutHorizon(f *displaypb.Released, r *displaypb.Restricted) bool {
	for level := r.Level; level <= displaypb.Purple && r.Reference != ""; level++ {
		ids := decisions.ReferenceIDs(r.Source, r.Reference, level)
		closes := func(id displaypb.ID) bool { return slices.Contains(ids, id) }
		isHorizon := func(id displaypb.ID) bool { return decisions.HorizonOf(id, decisions.HorizonID(r, level, 0)) != 0 }
		if slices.ContainsFunc(f.Restrictions, closes) && !slices.ContainsFunc(f.Restrictions, isHorizon) {
			return true
		}
	}
	return false
}
