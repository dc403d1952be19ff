package restrictions

import (
	"cmp"
	"slices"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// relateToEarlier sets the fields that relate an officer's restriction to the earlier events with its reference.
func (h *Handler) relateToEarlier(snap *office.Snapshot, states []*rules.State, in *Input, f *displaypb.Restricted) {
	inheritStart(snap, states, in, f)
	f.RecursFrom = h.recursFrom(snap, states, f)
	f.EventFrom = references.EventFrom(states, f)
	if f.EventFrom == 0 && in.From.IsZero() {
		f.ReplacedFrom = references.ReplacedFrom(states, f)
	}
}

// inheritStart gives a restriction without a stated start the start of the event that it continues. The restriction also
// inherits that event's test condition, unless the event softened a stricter row that its author had not seen.
func inheritStart(snap *office.Snapshot, states []*rules.State, in *Input, f *displaypb.Restricted) {
	if !in.From.IsZero() {
		return
	}
	h := continuedEvent(snap, states, f)
	if h == nil || !in.Until.IsZero() && h.Fact.Negatives == 0 { // with a stated end and no test condition, the start does not matter
		return
	}
	earlier := &h.Fact
	if in.Until.IsZero() {
		inheritEnd(snap, in, f, h)
	}
	f.From, in.From.Time = earlier.From, time.UnixMilli(earlier.From)
	if in.EndsWith == nil && !references.SoftensUnseen(snap.StateOf(identity.Person(earlier.Person)), h, snap.At) {
		f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = earlier.Negatives, earlier.NegativesAfter, earlier.HoursApart, earlier.PoolsCount
	}
}

// inheritEnd gives f the end of h, which f continues, or else f's own term counted from h's start.
func inheritEnd(snap *office.Snapshot, in *Input, f *displaypb.Restricted, h *rules.Held) {
	earlier := &h.Fact
	f.From, f.Until = earlier.From, earlier.From+term(f)
	keepsEnd := earlier.Until < f.Until // a milder exposure ends no later
	if f.Cause == earlier.Cause {
		keepsEnd = f.Level < earlier.Level || lastsAsLong(earlier, f)
	}
	if keepsEnd && !snap.Office.RuleSets.Misruled(earlier) {
		f.Until, in.Until.Time = earlier.Until, time.UnixMilli(earlier.Until)
		decisions.KeepTerm(f, references.Restated(h, f))
	}
}

// continuedEvent returns the latest running event that f continues, or nil. The event has f's reference
// and evidence, and f's cause or an exposure of higher risk.
func continuedEvent(snap *office.Snapshot, states []*rules.State, f *displaypb.Restricted) (latest *rules.Held) {
	for _, s := range states {
		for _, h := range s.Speakers(f.Source, f.Reference, snap.At) {
			sameEvent := displaypb.SameText(h.Fact.Evidence, f.Evidence) && event.SameOrLowerCause(f, &h.Fact)
			if !sameEvent || h.Fact.From > f.At {
				continue
			}
			if latest == nil || h.Fact.From > latest.Fact.From {
				latest = h
			}
		}
	}
	return latest
}

// lastsAsLong reports whether f lasts at least as long as other's term. f is measured from its start or
// its last contact, whichever is earlier.
func lastsAsLong(f, other *displaypb.Restricted) bool {
	return min(cmp.Or(f.LastContact, f.From), f.From)+term(other) <= f.Until
}

// recursFrom computes f.RecursFrom. f is a new event if it begins after every restriction with its reference,
// cause and evidence was imposed, and after time, rules or tests have ended those restrictions.
func (h *Handler) recursFrom(snap *office.Snapshot, states []*rules.State, f *displaypb.Restricted) (from int64) {
	var latestEarlier int64
	for _, s := range states {
		for i := range s.Held {
			if earlier := &s.Held[i].Fact; event.SameReference(f, earlier) && displaypb.SameText(earlier.Evidence, f.Evidence) && event.SameOrLowerCause(f, earlier) {
				latestEarlier, from = max(latestEarlier, earlier.From, earlier.At), max(from, earlier.RecursFrom)
			}
		}
	}
	if latestEarlier == 0 || min(f.From, f.At) <= latestEarlier {
		return from
	}
	earlier := continuedEvent(snap, states, f)
	if earlier == nil || snap.Office.RuleSets.EndBy(&earlier.Fact, snap.At) < f.From || h.endedByTests(snap, &earlier.Fact) {
		return f.From
	}
	return from
}

// comesAfterDecisions reports whether officers had already imposed a rule service's restriction f,
// and all their restrictions have since ended or been withdrawn.
func (h *Handler) comesAfterDecisions(snap *office.Snapshot, f *displaypb.Restricted) (imposed bool) {
	alike := func(earlier *displaypb.Restricted) bool {
		if event.ByRule(earlier) || !displaypb.SameText(earlier.Evidence, f.Evidence) {
			return false
		}
		relatedCause := event.SameOrLowerCause(f, earlier) || event.SameOrLowerCause(earlier, f)
		return relatedCause && event.Under(earlier, f.Source, cmp.Or(f.Reference, earlier.Reference))
	}
	for _, s := range snap.Tx.Person(identity.Person(f.Person)) {
		for _, earlier := range s.Held {
			if !alike(&earlier.Fact) {
				continue
			}
			imposed = true
			if earlier.ReleasedAt == 0 && snap.At < earlier.End() && !h.endedByTests(snap, &earlier.Fact) {
				return false
			}
		}
		imposed = imposed || slices.ContainsFunc(s.Waiting, func(earlier rules.Held) bool {
			return alike(&earlier.Fact) && snap.Office.Lists.Undone(references.ListOf(&earlier))
		})
	}
	return imposed
}

// endedByTests reports whether negative tests have ended a restriction. It returns true if the tests cannot be read.
func (h *Handler) endedByTests(snap *office.Snapshot, f *displaypb.Restricted) bool {
	if f.Negatives == 0 {
		return false
	}
	t := h.roster.Tests(snap.Context, []identity.Person{identity.Person(f.Person)})[0]
	return t.TestsUnknown || roster.Freed(f, t.Tests, snap.At)
}
