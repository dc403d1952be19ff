package references

import (
	"cmp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// A single restriction records in Follows which row of its reference it follows. Its author did not see the rows
// between the two: those rows were across a partition, or still awaited approval.

// editions returns the rows under f's office and reference, without matches, the newest first.
func editions(s *rules.State, f *displaypb.Restricted) (rows []*rules.Held) {
	for i := range s.Held {
		if h := &s.Held[i]; f.Reference != "" && event.SameReference(&h.Fact, f) && h.Matched == (displaypb.ID{}) {
			rows = append(rows, h)
		}
	}
	slices.SortFunc(rows, func(a, b *rules.Held) int { return cmp.Compare(b.Fact.At, a.Fact.At) })
	return rows
}

// Newest computes Follows for a new restriction f: the time of the newest row under its reference. If there
// is no row it returns 1, because 0 means that Follows was not recorded.
func Newest(s *rules.State, f *displaypb.Restricted) int64 {
	if rows := editions(s, f); len(rows) > 0 {
		return rows[0].Fact.At
	}
	return 1
}

// NewestJoined computes FollowsJoined and FollowsUnder for a new restriction f. states begins with the state of f's own document.
func NewestJoined(states []*rules.State, f *displaypb.Restricted) (newest int64, under string) {
	var documents []string
	for _, s := range states[1:] {
		for i := range s.Held {
			if old := &s.Held[i].Fact; !event.ByRule(f) && event.SameReference(f, old) {
				newest = max(newest, old.At)
				documents = append(documents, identity.Person(old.Person).String())
			}
		}
	}
	return newest, strings.Join(slices.Compact(documents), " ")
}

// EventFrom computes that field for an officer's restriction f: the start of a rule service's event with
// f's reference and evidence. It prefers the event whose start f states, and then the latest unreleased
// event. An officer's edition stands for the events that it replaced. A report that only continues an
// officer's row is not an event.
func EventFrom(states []*rules.State, f *displaypb.Restricted) (from int64) {
	var earlier []*rules.Held
	for _, s := range states {
		for _, h := range editions(s, f) {
			if h.Fact.At <= f.At && displaypb.SameText(h.Fact.Evidence, f.Evidence) && event.SameOrLowerCause(f, &h.Fact) {
				earlier = append(earlier, h)
			}
		}
	}
	for _, h := range earlier {
		row := &h.Fact
		continuesOfficers := func(old *rules.Held) bool {
			decidedBefore := !event.ByRule(&old.Fact) && old.Fact.At < row.At
			return decidedBefore && event.Same(row, false, &old.Fact) && !rules.Apart(row, old, states...)
		}
		isEvent := event.ByRule(row) && row.Follows != 0 && !slices.ContainsFunc(earlier, continuesOfficers)
		if isEvent && row.From == f.From {
			return row.From
		}
		edited := slices.ContainsFunc(earlier, func(later *rules.Held) bool { return later.Fact.EventFrom != 0 && later.Overrules(h) })
		standsForEvent := isEvent || row.EventFrom != 0
		if standsForEvent && !edited && h.ReleasedAt == 0 {
			from = max(from, event.Start(row))
		}
	}
	return from
}

// ReplacedFrom computes f.ReplacedFrom: the latest start among the events in force that f is about.
func ReplacedFrom(states []*rules.State, f *displaypb.Restricted) (from int64) {
	for _, s := range states {
		for _, h := range s.Speakers(f.Source, f.Reference, f.From) {
			if h.Fact.At <= f.At && event.SameOrLowerCause(f, &h.Fact) {
				from = max(from, event.Start(&h.Fact))
			}
		}
	}
	return min(from, f.From)
}

// SoftensUnseen reports whether h has replaced a stricter restriction that would still be running,
// and that neither h's author nor the authors of the editions in between had seen.
func SoftensUnseen(s *rules.State, h *rules.Held, now int64) bool {
	follows, unseenAt := h.Fact.Follows, int64(0) // the time of the last edition that was missed
	if follows == 0 {
		return false
	}
	for _, old := range editions(s, &h.Fact) {
		switch at := old.Fact.At; {
		case at >= h.Fact.At: // h itself, or a later edition
		case follows == 0, at < unseenAt:
			return false
		case at <= follows: // this edition was seen, so continue with what its own author saw
			follows = old.Fact.Follows
		default: // this edition was not seen
			unseenAt = at
			replaced := old.Fact
			replaced.Until = OwnEnd(old)
			wouldStillRun := old.ReleasedAt == 0 && now < replaced.Until
			if old.ReplacedAt != 0 && wouldStillRun && decisions.Milder(&h.Fact, &replaced) {
				return true
			}
		}
	}
	return false
}
