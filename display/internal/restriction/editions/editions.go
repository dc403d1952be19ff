package editions

import (
	"cmp"
	"math"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/moment"
)

// Stated says which cells a row has filled in. The rule set or the previous edition supplies the rest.
type Stated struct {
	From, Until, EndsWith bool
	Evidence              bool
	Contact               int64 // the last contact in Unix ms, or 0
	Counted               bool  // Until was computed from Contact
	Adds                  bool  // the row adds to the rows in force, and does not replace them
}

// contactDay returns the day of a contact. A date in a table arrives as the midnight that ends it.
func contactDay(contact int64) moment.Day { return moment.DayOf(contact - 1) }

// hasStaleStart reports whether a row has a new contact but still states the start of an earlier
// edition. The office has left that cell unchanged, so the cell does not date the new contact.
func (t *Table) hasStaleStart(stated Stated, f *displaypb.Restricted, s *rules.State) bool {
	if !stated.From || !event.IsExposure(f.Cause) {
		return false
	}
	return slices.ContainsFunc(s.Held, func(h rules.Held) bool {
		if h.Fact.From != f.From || !event.Under(&h.Fact, f.Source, f.Reference) {
			return false
		}
		return contactDay(stated.Contact) > moment.DayOf(f.From) || t.otherContact(f, &h)
	})
}

// laterContact reports whether a row states a contact after h began, on a later day than h's last
// contact. If h states no contact, its first day counts as its last contact.
func (t *Table) laterContact(stated Stated, f *displaypb.Restricted, h *rules.Held) bool {
	lastContactDay := contactDay(h.Fact.LastContact)
	if h.Fact.LastContact == 0 {
		lastContactDay = math.MaxInt64
		for _, s := range t.States {
			lastContactDay = min(lastContactDay, moment.DayOf(core.Began(s, h)))
		}
	}
	newContact := stated.Contact > h.Fact.From && contactDay(stated.Contact) > lastContactDay
	newTerm := f.From > h.Fact.From && f.Until > f.From
	return newContact && newTerm
}

// keepsSameEnd reports whether a row leaves unchanged the end of h, which it continues. It does if it has no
// end, or if its end was computed from the same contact day as h has.
func keepsSameEnd(stated Stated, h *rules.Held) bool {
	return !stated.Until || stated.Counted && contactDay(stated.Contact) == contactDay(h.Fact.LastContact)
}

// continues reports whether the row f describes the same event as the earlier restriction h.
func (t *Table) continues(stated Stated, f *displaypb.Restricted, h *rules.Held) bool {
	statesOtherStart := stated.From && f.From != h.Fact.From
	if statesOtherStart || t.laterContact(stated, f, h) || t.otherContact(f, h) {
		return false
	}
	return event.SameOrLowerCause(f, &h.Fact)
}

// inherit fills the cells that f leaves out from h, the restriction that f continues. f keeps h's full
// term and the time when the term was imposed, so that later rule sets shorten both rows alike.
func inherit(sets *core.RuleSets, stated Stated, f displaypb.Restricted, h *rules.Held) *displaypb.Restricted {
	previous := &h.Fact
	end := sets.EndBy(previous, f.At)
	shortened, running := end < previous.Until, end > f.At
	statesEnd := stated.Until && !stated.Counted
	extends := f.Until > previous.Until
	overridesShortening := shortened && running && f.Until < previous.Until
	switch {
	case statesEnd && (extends || overridesShortening):
		// The row has a term of its own, whatever rule sets have been published.
	case f.Cause == previous.Cause:
		decisions.KeepTerm(&f, references.Restated(h, &f))
		if keepsSameEnd(stated, h) {
			f.Until = previous.Until
		} else if !statesEnd && shortened { // the whole term moves with a corrected contact, whatever today's rules give
			f.Until = max(previous.Until+stated.Contact-cmp.Or(previous.LastContact, previous.From), previous.From+1)
		}
	default: // a milder exposure
		f.FormerCauses, f.FormerAt = previous.FormerCauses|1<<previous.Cause, cmp.Or(previous.FormerAt, event.TermAt(previous))
		if !stated.Until {
			f.Until += previous.From - f.From
		}
		if keepsSameEnd(stated, h) {
			f.Until = min(f.Until, previous.Until)
		}
	}
	f.From, f.LastContact = previous.From, cmp.Or(f.LastContact, previous.LastContact)
	if !stated.EndsWith {
		f.Negatives, f.HoursApart, f.PoolsCount = previous.Negatives, previous.HoursApart, previous.PoolsCount
	}
	if f.Negatives > 0 && f.NegativesAfter == 0 {
		f.NegativesAfter = previous.NegativesAfter
	}
	f.Met = previous.Met
	return testedSinceContact(stated, f)
}

// continueEdition finds the row of an edition that f continues, and returns f with what it inherits. continued
// is nil for a new event. Among several candidates it prefers a row that f leaves unchanged.
func (t *Table) continueEdition(in Stated, f *displaypb.Restricted, edition []*rules.Held) (next *displaypb.Restricted, continued *rules.Held) {
	bestUnchanged := false
	for _, h := range edition {
		if h.ReleasedAt != 0 || !t.continues(in, f, h) {
			continue
		}
		candidate := inherit(t.Sets, in, *f, h)
		candidate.Episode = cmp.Or(h.Fact.Episode, candidate.Episode)
		if t.omitsCaseOf(f, h) {
			candidate.Evidence = h.Fact.Evidence
		}
		unchanged := references.Restates(candidate, h)
		better := unchanged
		if unchanged == bestUnchanged {
			better = isCloser(f, h, continued)
		}
		if better {
			next, continued, bestUnchanged = candidate, h, unchanged
		}
	}
	if continued == nil {
		return testedSinceContact(in, *f), nil
	}
	return next, continued
}

// omitsCaseOf reports whether f names no case, although h, from an earlier list, does.
func (t *Table) omitsCaseOf(f *displaypb.Restricted, h *rules.Held) bool {
	if h.IsSingle() || displaypb.SameText(f.Evidence, h.Fact.Evidence) {
		return false
	}
	return !t.NamesCase(f) && t.NamesCase(&h.Fact)
}

// isCloser reports whether h fits f better than best does: by having f's cause, and then by ending later.
func isCloser(f *displaypb.Restricted, h, best *rules.Held) bool {
	switch {
	case best == nil:
		return true
	case h.Fact.Cause != f.Cause:
		return false
	case best.Fact.Cause != f.Cause:
		return true
	}
	return references.OwnEnd(h) > references.OwnEnd(best)
}

// testedSinceContact returns f, changed so that tests from before its contact day cannot end it.
func testedSinceContact(stated Stated, f displaypb.Restricted) *displaypb.Restricted {
	countsTestsFromStart := f.Negatives > 0 && f.NegativesAfter == 0
	contactAfterStart := event.IsExposure(f.Cause) && contactDay(stated.Contact) > moment.DayOf(f.From)
	if countsTestsFromStart && contactAfterStart {
		f.NegativesAfter = contactDay(stated.Contact).Start()
	}
	return &f
}

// repeatsReleased reports whether f repeats an event at its former level, after the event was
// downgraded and then released.
func (t *Table) repeatsReleased(stated Stated, f *displaypb.Restricted, s *rules.State, edition []*rules.Held) bool {
	return slices.ContainsFunc(edition, func(last *rules.Held) bool {
		return last.ReleasedAt != 0 && slices.ContainsFunc(s.Held, func(h rules.Held) bool {
			ofReleasedEvent := event.Under(&h.Fact, f.Source, f.Reference) && event.Same(&last.Fact, true, &h.Fact)
			return ofReleasedEvent && h.Fact.Level >= f.Level && t.continues(stated, f, &h)
		})
	})
}
