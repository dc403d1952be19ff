package editions

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// Follow matches a row of a list with the previous edition. handedOver says that another office handed
// the row over to the list.
func (t *Table) Follow(stated Stated, f displaypb.Restricted, list displaypb.ID, handedOver bool) (r Reading) {
	t.list, t.titles = list, nil
	if stated.Evidence && !t.NamesCase(&f) { // a list is named after the row's case
		delete(t.titles, displaypb.Redacted(f.Evidence))
	}

	// Find the previous edition. If the person has moved, read the row as if it were in the old county.
	edition, last, closed := t.Last(&f)
	t.pair(stated, &f, edition, handedOver)
	if old := t.movedFrom(&f, handedOver, len(edition) > 0); old != nil {
		refused := closed && t.isRefusedByRelease(stated, &f)
		if !refused && !hasTakenOver(edition, old) {
			r.Moved, handedOver = true, false
			f.Source, f.Reference = old.Source, old.Reference
			edition, last, closed = t.Last(&f)
			t.pair(stated, &f, edition, handedOver)
		}
	}
	r.Last = last

	// Ignore the cells that the office did not update.
	sent := f
	episode := t.episodeToStore(&f)
	hadLeftOver := dropLeftOver(t, &stated, &f, handedOver)
	f.Episode = episode
	hasStaleStart := func(s *rules.State) bool { return t.hasStaleStart(stated, &f, s) }
	if f.Until > f.At && slices.ContainsFunc(t.States, hasStaleStart) {
		stated.From, f.From = false, f.At
	}

	r.Fact, r.Continued = t.continueEdition(stated, &f, t.predecessorsOf(stated, &f, edition))
	sameTable := func(earlier, row *displaypb.Restricted) bool { return t.inSameTable(earlier, row, handedOver) }
	switch {
	case r.Continued != nil: // any release has spared the continued row
		r.Closed = closed && t.States[0].Ends(&rules.Held{Fact: *r.Fact, List: list})
	case closed && t.isRefusedByRelease(stated, r.Fact):
		r.Closed = true
	case t.Strict && t.repeatsReleasedRow(stated, r.Fact, sameTable):
		r.Closed = true
	default:
		r.Closed = t.repeatsReleased(stated, r.Fact, last, edition)
	}
	r.LeftOver = hadLeftOver && isTightened(r.Fact, &sent) // the row may have inherited the same values
	r.Again = t.restarts(stated, &f, &r)
	return r
}

// hasTakenOver reports whether an edition is newer than the old county's row, or already has its start.
func hasTakenOver(edition []*rules.Held, old *displaypb.Restricted) bool {
	return slices.ContainsFunc(edition, func(h *rules.Held) bool { return h.Fact.At > old.At || h.Fact.From == old.From })
}

// isTightened reports whether f has a higher level, a later term or other tests than the row as it was sent.
func isTightened(f, sent *displaypb.Restricted) bool {
	laterTerm := f.From > sent.From || f.Until > sent.Until
	return laterTerm || f.Level > sent.Level || f.Negatives != sent.Negatives
}

// restarts computes Reading.Again.
func (t *Table) restarts(stated Stated, f *displaypb.Restricted, r *Reading) bool {
	if r.Continued != nil && r.Continued.Fact.Cause == f.Cause {
		return false
	}
	if r.Continued == nil && t.dropsCase(stated, f) {
		return true
	}
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Held, func(h rules.Held) bool {
			return sameReferenceAndCause(&h.Fact, f) && h.Fact.From < r.Fact.From && t.continues(stated, f, &h)
		})
	})
}

func sameReferenceAndCause(a, b *displaypb.Restricted) bool {
	return a.Cause == b.Cause && event.SameReference(a, b)
}

// predecessorsOf returns the rows that f may continue, usually the last edition. If f identifies a known
// exposure, it continues only that exposure, even if the last edition left the exposure out.
func (t *Table) predecessorsOf(stated Stated, f *displaypb.Restricted, last []*rules.Held) []*rules.Held {
	continued := func(h *rules.Held) bool { return t.continues(stated, f, h) }
	if len(t.States) > 1 && !slices.ContainsFunc(last, continued) {
		last = slices.Concat(last, t.currentRows(f, t.States...))
	}
	known := t.knownExposure(stated, f)
	if known == nil {
		return last
	}
	otherEvent := func(h *rules.Held) bool { return !event.Same(&h.Fact, true, &known.Fact) || t.otherContact(f, h) }
	if same := slices.DeleteFunc(slices.Clone(last), otherEvent); len(same) > 0 {
		return same
	}
	return []*rules.Held{references.As(known, f.Person)}
}

// knownExposure returns the newest row of the exposure that f identifies, or nil. A row identifies an
// exposure by its contact day or, if it has no day and the person has several exposures, by its case.
func (t *Table) knownExposure(stated Stated, f *displaypb.Restricted) (known *rules.Held) {
	if !event.IsExposure(f.Cause) {
		return nil
	}
	byDay := stated.Contact != 0
	if !byDay && (t.paired.isOnly(t.contactOf(f)) || !t.NamesCase(f)) {
		return nil
	}
	for _, s := range t.States {
		for i := range s.Held {
			h := &s.Held[i]
			if byDay && contactDay(h.Fact.LastContact) != contactDay(stated.Contact) {
				continue
			}
			if !sameReferenceAndCause(&h.Fact, f) || !t.continues(stated, f, h) {
				continue
			}
			if known == nil || h.Fact.At > known.Fact.At {
				known = h
			}
		}
	}
	return known
}

// isRefusedByRelease reports whether a closed reference refuses a row that continues nothing in force: the
// reference is closed to new events, or the row repeats a released event.
func (t *Table) isRefusedByRelease(stated Stated, f *displaypb.Restricted) bool {
	closedToNew := func(s *rules.State) bool { return s.ClosedToNew(f) }
	if !t.rereading && slices.ContainsFunc(t.States, closedToNew) {
		return true
	}
	return t.repeatsReleasedRow(stated, f, event.SameReference)
}

// repeatsReleasedRow reports whether f repeats a released row that is related to it. A later stated start makes
// f a new event only if the start is after the release, or f was already waiting at the release.
func (t *Table) repeatsReleasedRow(stated Stated, f *displaypb.Restricted, related func(a, b *displaypb.Restricted) bool) bool {
	return t.anyReleased(func(h *rules.Held) bool {
		statesLaterStart := stated.From && f.From > h.Fact.From
		wasWaiting := t.rereading && f.At <= h.ReleasedAt
		effective := stated
		effective.From = statesLaterStart && (f.From >= h.ReleasedAt || wasWaiting)
		return related(&h.Fact, f) && t.continues(effective, f, h)
	})
}

// anyReleased reports whether any released row fits, whether or not its edition is in force.
func (t *Table) anyReleased(fits func(*rules.Held) bool) bool {
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(slices.Concat(s.Held, s.Waiting), func(h rules.Held) bool {
			released := h.ReleasedAt != 0 || s.Ends(&h) || releasedWhilePending(t.States, &h)
			return released && fits(&h)
		})
	})
}

// releasedWhilePending reports whether h is not in force, and a release under any linked document has ended its event.
func releasedWhilePending(states []*rules.State, h *rules.Held) bool {
	own := slices.IndexFunc(states, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Waiting, func(row rules.Held) bool { return isSame(&row, h) })
	})
	switch {
	case own < 0:
		return false
	case states[own].Ends(h):
		return true
	case len(states) == 1:
		return false
	}
	return slices.ContainsFunc(references.Rows(states), func(earlier rules.Held) bool {
		releasedElsewhere := earlier.ReleasedAt != 0 && earlier.Fact.Person != h.Fact.Person
		return releasedElsewhere && h.Fact.Level <= earlier.Fact.Level && references.Continues(h, &earlier)
	})
}

// movedFrom returns the newest row that the table has put in force through a handover or, for a row
// that is handed over, under the sender's own reference. It returns nil if there is no such row.
// Once the person has been listed here, only rows of lists count.
func (t *Table) movedFrom(row *displaypb.Restricted, handedOver, listedHere bool) (newest *displaypb.Restricted) {
	reference := row.Reference
	if !handedOver {
		reference = references.Handed(row.Source, row.Reference)
	}
	for _, s := range t.States {
		for i := range s.Held {
			h := &s.Held[i]
			if listedHere && !h.IsListRow() {
				continue
			}
			atCounty := h.Fact.Reference == reference && t.Handed(h.List)
			atSender := handedOver && references.Handed(h.Fact.Source, h.Fact.Reference) == reference
			if !atCounty && !atSender {
				continue
			}
			if newest == nil || h.Fact.At > newest.At {
				newest = &h.Fact
			}
		}
	}
	return newest
}
