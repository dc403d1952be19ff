package appeals

import (
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// history finds the rows that an appeal is about. An appeal names restrictions by id, but while it
// waits, offices send new editions and rule services repeat their reports under new ids. An acceptance
// must lift those rows too, and must not lift a new event.
type history struct {
	states   []*rules.State // of all linked documents
	rows     []rules.Held   // including rows not in force: a named row's list may have been withdrawn
	lists    *core.Lists
	now      int64
	filed    int64 // when the appeal was filed
	answered int64 // when the acceptance is proposed
	filing   bool  // the appeal is being filed now
}

func historyOf(snap *office.Snapshot, p identity.Person, filed int64) *history {
	states := snap.Tx.Person(p)
	return &history{states, references.Rows(states), snap.Office.Lists, snap.At, filed, snap.At, false}
}

// imposedRows returns the rows that were ever put in force and satisfy matches.
func (x *history) imposedRows(matches func(*rules.Held) bool) (out []*rules.Held) {
	for _, s := range x.states {
		for i := range s.Held {
			if matches(&s.Held[i]) {
				out = append(out, &s.Held[i])
			}
		}
	}
	return out
}

// anyImposed reports whether any row that was ever put in force satisfies matches.
func (x *history) anyImposed(matches func(*rules.Held) bool) bool {
	return len(x.imposedRows(matches)) > 0
}

// anyNamed reports whether any row with one of the given ids satisfies matches. matches receives a copy, which
// it may modify.
func (x *history) anyNamed(named []displaypb.ID, matches func(appealedRow *rules.Held) bool) bool {
	return slices.ContainsFunc(x.rows, func(appealedRow rules.Held) bool {
		return slices.ContainsFunc(named, appealedRow.Is) && matches(&appealedRow)
	})
}

// rowsOfEvents returns the named restrictions with their copies and editions, except released rows.
func (x *history) rowsOfEvents(named []displaypb.ID) []*rules.Held {
	return x.imposedRows(func(h *rules.Held) bool {
		return h.ReleasedAt == 0 && x.anyNamed(named, func(appealedRow *rules.Held) bool {
			copied := x.isCopy(&h.Fact, &appealedRow.Fact) && !x.isNewDecision(&h.Fact, appealedRow)
			appealedRow.Fact.Reference = x.referenceOf(&appealedRow.Fact) // a row without a reference borrows its event's, to find the editions
			return appealedRow.ID == h.ID || copied || x.isEditionOf(h, appealedRow)
		})
	})
}

// isEditionOf reports whether h is an earlier or later edition of an appealed row. An appeal does not
// reach back to an event that the appealed row replaced, nor to an exposure of higher risk.
func (x *history) isEditionOf(h, appealed *rules.Held) bool {
	if !x.follows(h, appealed) {
		return false
	}
	if h.Fact.At < appealed.Fact.At {
		if h.Fact.Cause != appealed.Fact.Cause || !x.follows(appealed, h) {
			return false
		}
	}
	return !x.continuesOtherEvent(h, appealed)
}

// isCopy reports whether f is a second copy of an appealed restriction, and not a new event.
func (x *history) isCopy(f, appealed *displaypb.Restricted) bool {
	if !event.IsCopy(f, appealed) {
		return false
	}
	statesStart := f.From != f.At
	if f.At > x.filed && statesStart && event.BeginsAnew(f, appealed) {
		return false // a rule service has reported a later start since the appeal
	}
	if startsTooLate(f, appealed) || startsTooLate(appealed, f) {
		return false
	}
	overlaps := f.From < appealed.Until && appealed.From < f.Until
	startsAfterAnswer := f.From != appealed.From && f.From > x.answered
	if !overlaps || startsAfterAnswer {
		return false
	}
	reference := x.referenceOf(f)
	return reference == "" || reference == x.referenceOf(appealed)
}

// startsTooLate reports whether f starts too long after other to be its copy. A row that simply starts
// when it is sent gets a day's tolerance.
func startsTooLate(f, other *displaypb.Restricted) bool {
	from := time.UnixMilli(f.From)
	delay := from.Sub(time.UnixMilli(other.From))
	if startsWhenSent := from.Sub(time.UnixMilli(f.At)).Abs() < 5*time.Minute; startsWhenSent {
		return delay >= 24*time.Hour
	}
	return delay > 0
}

// isNewDecision reports whether a copy is a new decision: officers imposed it and the appeal did not
// name it when it was filed, or it came after the appealed row's release.
func (x *history) isNewDecision(f *displaypb.Restricted, appealed *rules.Held) bool {
	if !x.filing && !event.ByRule(f) {
		return true
	}
	effectiveAt := f.At
	if f.From != appealed.Fact.From {
		effectiveAt = max(effectiveAt, f.From)
	}
	return appealed.ReleasedAt != 0 && appealed.ReleasedAt < effectiveAt
}

func (x *history) referenceOf(f *displaypb.Restricted) string {
	return event.Reference(f, x.rows, rules.FactOf)
}

// follows reports whether h continues the earlier row, and is neither an escalation nor another event.
func (x *history) follows(h, earlier *rules.Held) bool {
	return event.AppealFollows(&h.Fact, &earlier.Fact) && !x.otherEvent(h, earlier)
}

// continuesOtherEvent reports whether h continues a different event, which was in force before the appealed row
// or came in the same file.
func (x *history) continuesOtherEvent(h, appealed *rules.Held) bool {
	if rules.Apart(&h.Fact, appealed, x.states...) {
		return true
	}
	if appealed.Fact.Reference == "" || !event.SameReference(&h.Fact, &appealed.Fact) {
		return false
	}
	return x.anyImposed(func(other *rules.Held) bool {
		switch {
		case other.Fact.At >= appealed.Fact.At && !x.sameFile(other, appealed):
			return false
		case !event.SameReference(&other.Fact, &appealed.Fact), !event.Same(&h.Fact, true, &other.Fact):
			return false // h does not continue other
		case event.Same(&appealed.Fact, true, &other.Fact), x.follows(appealed, other):
			return false // other is the appealed event
		}
		return !x.sameFile(other, appealed) || !x.follows(other, appealed)
	})
}

func (x *history) sameFile(a, b *rules.Held) bool {
	return a.List != displaypb.ID{} && (a.List == b.List || rowset.SameFile(x.lists, a.List, b.List))
}

// unexpired is like rowsOfEvents, but omits the rows that have ended, and returns at most maxAppealedItems rows.
func (x *history) unexpired(named []displaypb.ID) []*rules.Held {
	out := slices.DeleteFunc(x.rowsOfEvents(named), func(h *rules.Held) bool { return h.End() <= x.now })
	return out[:min(len(out), maxAppealedItems)]
}

// rowsToRelease returns the rows that an acceptance releases: the unexpired rows, and a row for each other start
// or level that their event has had. Such a row could return if it is extended, or if the edition or
// rule set that ended it is withdrawn.
func (x *history) rowsToRelease(named []displaypb.ID) []*rules.Held {
	out, rowsOfEvents := x.unexpired(named), x.rowsOfEvents(named)
	table := editions.Table{States: x.states}
	earlier := x.imposedRows(func(h *rules.Held) bool { // rows with another document or start end only if the release names them
		return h.ReleasedAt == 0 && slices.ContainsFunc(rowsOfEvents, func(row *rules.Held) bool {
			otherDocument := row.Fact.Person != h.Fact.Person
			if otherDocument && row.Fact.Cause == h.Fact.Cause && references.Follows(row, h) {
				return true
			}
			return row.Fact.From != h.Fact.From && table.Unaware(&row.Fact, h, x.lists)
		})
	})
	for _, h := range slices.Concat(rowsOfEvents, earlier) {
		if !slices.ContainsFunc(out, func(row *rules.Held) bool { return releaseEnds(row, h) }) {
			out = append(out, h)
		}
	}
	return out[:min(len(out), maxAppealedItems)]
}

// rowsToReleaseFor is rowsToRelease, plus the appellant's own rows that only a linked document's release has ended.
// The link may be wrong, and those rows would return without it.
func rowsToReleaseFor(snap *office.Snapshot, a Appeal, named []displaypb.ID) []*rules.Held {
	x := historyOf(snap, a.person(), a.Fact.At)
	out := x.rowsToRelease(named)
	if len(x.states) == 1 {
		return out
	}
	own := snap.StateAlone(a.person())
	alone := history{[]*rules.State{own}, slices.Concat(own.Held, own.Waiting), x.lists, x.now, x.filed, x.answered, false}
	for _, h := range alone.rowsToRelease(named) {
		if x.anyImposed(func(row *rules.Held) bool { return row.ID == h.ID && row.ReleasedAt != 0 }) {
			out = append(out, h)
		}
	}
	return out[:min(len(out), maxAppealedItems)]
}

// withReleased adds the rows that an acceptance would lift if no other release had ended them. The
// other release stops counting if the other carrier has withdrawn it.
func withReleased(snap *office.Snapshot, a Appeal, named []displaypb.ID, out []*rules.Held) []*rules.Held {
	x := historyOf(snap, a.person(), a.Fact.At)
	withoutReleases := *x
	withoutReleases.states = nil
	for _, s := range x.states {
		copied := *s
		copied.Held = slices.Clone(s.Held)
		for i := range copied.Held {
			copied.Held[i].ReleasedAt = 0
		}
		withoutReleases.states = append(withoutReleases.states, &copied)
	}
	for _, h := range withoutReleases.rowsToRelease(named) {
		if !slices.ContainsFunc(out, func(row *rules.Held) bool { return releaseEnds(row, h) }) {
			out = append(out, h)
		}
	}
	return out[:min(len(out), maxAppealedItems)]
}

// releaseEnds reports whether a release that names the first row also ends h.
func releaseEnds(named, h *rules.Held) bool {
	row, released := &h.Fact, &named.Fact
	switch {
	case h.ID == named.ID:
		return true
	case row.Person != released.Person, row.Level > released.Level:
		return false
	case row.Reference == "", !event.SameReference(row, released):
		return false
	}
	return event.Same(row, !h.IsSingle(), released)
}

// otherEvent reports whether h and the earlier row describe different events under the same reference.
func (x *history) otherEvent(h, earlier *rules.Held) bool {
	f, old := &h.Fact, &earlier.Fact
	switch {
	case x.sameFile(h, earlier):
		return otherEventInFile(h, earlier)
	case f.Cause == old.Cause:
		return x.startsNewEvent(h, earlier)
	case f.At <= old.At:
		return false
	}
	// h came later, with another cause.
	switch {
	case event.ByRule(f) && f.Follows != 0: // it replaced nothing
		return true
	case event.IsExposure(f.Cause) && x.startsNewEvent(h, earlier):
		return true
	case event.LowerExposure(f.Cause, old.Cause): // the exposure was downgraded
		return false
	case f.Level < old.Level:
		return x.isIndependent(h, earlier)
	}
	return f.Level == old.Level
}

// otherEventInFile is otherEvent for two rows of one file: they differ in cause, or in a stated start.
func otherEventInFile(h, earlier *rules.Held) bool {
	f, old := &h.Fact, &earlier.Fact
	if !event.SameOrLowerCause(f, old) {
		return true
	}
	eitherStatesStart := f.From != f.At || old.From != old.At
	return h.List == earlier.List && f.From != old.From && eitherStatesStart
}

// startsNewEvent reports whether the times and evidence of h show a new event since the earlier row.
func (x *history) startsNewEvent(h, earlier *rules.Held) bool {
	f, old := &h.Fact, &earlier.Fact
	switch {
	case event.Recurs(f, old), x.isNewReport(f, old), x.tracedLate(f, old):
		return true
	case f.From <= old.From:
		return false
	case !h.IsSingle(): // it would have inherited the start of an event that it continued
		return true
	}
	return earlier.IsMatch() || !displaypb.SameText(f.Evidence, old.Evidence)
}

// tracedLate reports whether f is an earlier contact with another case, found after old was imposed.
func (x *history) tracedLate(f, old *displaypb.Restricted) bool {
	ownEarlierStart := f.From < old.From && f.From != event.Start(old)
	if f.At <= old.At || !ownEarlierStart {
		return false
	}
	table := editions.Table{States: x.states}
	return !displaypb.SameText(f.Evidence, old.Evidence) && table.NamesCase(f)
}

// isNewReport reports whether f is a rule service's report of a different event from old: f starts
// later, or was sent later with other evidence. It is also true if f is an officer's edition of such a
// report, provided that the report's document is still linked.
func (x *history) isNewReport(f, old *displaypb.Restricted) bool {
	if event.ByRule(f) {
		return event.BeginsAnew(f, old) || event.HasNewEvidence(f, old)
	}
	return f.EventFrom != 0 && slices.ContainsFunc(x.rows, func(h rules.Held) bool {
		report := &h.Fact
		edited := report.From == f.EventFrom && displaypb.SameText(report.Evidence, f.Evidence) && event.SameReference(report, f)
		return event.ByRule(report) && edited && x.isNewReport(report, old)
	})
}

// isIndependent reports whether h, which has another cause, is independent of the earlier row and did not replace
// it. That is so if one list has had both causes, or if a new event came between the two rows.
func (x *history) isIndependent(h, earlier *rules.Held) bool {
	old := &earlier.Fact
	listsNewCause := func(list displaypb.ID) bool {
		return x.anyImposed(func(row *rules.Held) bool {
			onList := row.List == list && event.SameReference(&row.Fact, old)
			return onList && row.Fact.Cause == h.Fact.Cause && row.Fact.At <= h.Fact.At
		})
	}
	return x.anyImposed(func(third *rules.Held) bool {
		f := &third.Fact
		if !event.SameReference(f, old) || f.At <= old.At {
			return false
		}
		between := f.At < h.Fact.At
		if f.Cause != old.Cause {
			return between && f.Level >= old.Level && !event.LowerExposure(f.Cause, old.Cause)
		}
		if third.IsListRow() && listsNewCause(third.List) {
			return true
		}
		return between && x.otherEvent(third, earlier)
	})
}
