package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/territory"
)

// An office (source) imposes one restriction under one reference, however often it resends or changes it.
// Each version is an "edition". Every row stays a fact, and readers compute the combined effect, so order,
// repetition and partitions do not matter:
//
//   - The newest edition applies, with all of its rows: those of one list, or those that
//     were imposed at one moment. Each holds by itself, so the graver level and the
//     later end count. An edition before it holds until the newer one begins. A row
//     that rests on a rule alone replaces none that people decided, and one that came of a
//     lead only an earlier lead's that says no more.
//   - A release closes the reference at the level of the row that it names and below,
//     for every row up to its own time; and for later ones too where it says so
//     (displaypb.ReferenceID), as this system's releases do. A graver row that is
//     newer stands, and so does an event that it neither names nor has within its horizon.
//   - A release outlasts the withdrawal of the edition that it named: the same event
//     does not return with an earlier one, however grave.
//
// Restrictions without a reference each stand alone. A row that a rule service has corrected is as if it had never come.

// settleReferences works out which restrictions are replaced or closed by others.
func (s *State) settleReferences() {
	for i := range s.Held {
		if s.Held[i].Fact.Reference != "" {
			s.order = append(s.order, int32(i))
		}
	}
	if len(s.order) == 0 || len(s.order) == 1 && len(s.closed) == 0 {
		return
	}
	slices.SortFunc(s.order, func(a, b int32) int {
		x, y := &s.Held[a], &s.Held[b]
		return cmp.Or(cmp.Compare(x.Fact.Reference, y.Fact.Reference), cmp.Compare(territory.Office(x.Fact.Source), territory.Office(y.Fact.Source)),
			cmp.Compare(event.EditionAt(&x.Fact), event.EditionAt(&y.Fact)), bytes.Compare(x.ID[:], y.ID[:]), bytes.Compare(x.List[:], y.List[:]))
	})
	for rest := s.order; len(rest) > 0; {
		n := 1
		for n < len(rest) && event.SameReference(&s.Held[rest[0]].Fact, &s.Held[rest[n]].Fact) {
			n++
		}
		s.settleReference(rest[:n])
		rest = rest[n:]
	}
}

// sameEdition reports whether two rows are on one list, or were imposed together without a list.
func sameEdition(a, b *Held) bool {
	if a.IsListRow() || b.IsListRow() {
		return a.List == b.List
	}
	return event.EditionAt(&a.Fact) == event.EditionAt(&b.Fact) && event.ByRule(&a.Fact) == event.ByRule(&b.Fact)
}

// foundAgain reports whether newer repeats the match h, from a lead on another list.
func foundAgain(h, newer *Held) bool {
	return newer.IsMatch() && newer.Matched != h.Matched && event.Repeats(&newer.Fact, &h.Fact)
}

// replaces reports whether newer takes the place of h, a row of an earlier edition.
func replaces(newer, h *Held) bool {
	if newer.IsMatch() || newer.ReplacedAt != 0 {
		return false
	}
	return event.Supersedes(&newer.Fact, &h.Fact) && !event.LeavesMatch(newer.List, h.Matched, &newer.Fact, &h.Fact)
}

// settleReference applies editions and releases to one reference. rows are indexes into s.Held, oldest first.
func (s *State) settleReference(rows []int32) {
	s.markReplaced(rows)
	s.markReleased(rows)
	for i := range s.Waiting {
		s.endEarlier(&s.Waiting[i], rows)
	}
}

// markReplaced sets ReplacedAt, which until now only corrected rows have.
func (s *State) markReplaced(rows []int32) {
	for i, row := range rows {
		h, at := &s.Held[row], int64(0)
		for _, later := range rows[i+1:] {
			switch newer := &s.Held[later]; {
			case h.IsMatch() && foundAgain(h, newer):
				h.ReplacedAt = max(h.Fact.From, 1)
			case sameEdition(h, newer): // an edition is as new as its last row
				at = 0
			case replaces(newer, h):
				at = max(min(newer.Fact.From, cmp.Or(at, newer.Fact.From)), 1)
			}
		}
		h.ReplacedAt = cmp.Or(h.ReplacedAt, at)
	}
}

// markReleased extends releases from the rows that they name to the other rows of the reference.
func (s *State) markReleased(rows []int32) {
	var newestRelease [displaypb.Purple + 1]releaseEntry // by the level of the row that it names
	for _, i := range rows {
		if h := &s.Held[i]; h.ReleasedAt != 0 && h.Fact.Level <= displaypb.Purple {
			if l := &newestRelease[h.Fact.Level]; h.ReleasedAt > l.at {
				*l = releaseEntry{h.ID, h.ReleasedAt, h.ReleasedBy}
			}
		}
	}
	f := &s.Held[rows[0]].Fact
	for level := displaypb.Purple; level >= displaypb.Yellow; level-- {
		closing := s.closing(f.Source, f.Reference, level)
		for _, i := range rows {
			h := &s.Held[i]
			if h.ReleasedAt != 0 || h.Fact.Level > level {
				continue
			}
			release := closing
			if named := &newestRelease[level]; named.at != 0 && h.Fact.At <= named.at {
				release = named
			}
			if release == nil {
				continue
			}
			if !s.spared(h, level) {
				h.ReleasedAt, h.ReleasedBy = release.at, release.by
				continue
			}
			cameToOpenReference := h.Fact.At >= release.at && s.horizon(f, level) == decisions.NamedOnly
			if !cameToOpenReference || s.listsReleasedContact(h) {
				h.SparedAt = max(h.SparedAt, release.at)
			}
		}
	}
}

// listsReleasedContact reports whether h is a list's row for the same contact as a row that a release names.
func (s *State) listsReleasedContact(h *Held) bool {
	return h.IsListRow() && slices.ContainsFunc(s.Held, func(other Held) bool {
		return event.SameContact(&h.Fact, &other.Fact) && s.names(&other)
	})
}

// endEarlier passes the release of a withdrawn list's row on to the earlier editions of its event,
// which the withdrawal would otherwise bring back.
func (s *State) endEarlier(withdrawn *Held, rows []int32) {
	if withdrawn.ReleasedAt == 0 {
		return
	}
	released := &withdrawn.Fact
	for _, i := range rows {
		h := &s.Held[i]
		earlierEdition := h.Fact.At < released.At && event.SameReference(&h.Fact, released)
		if h.ReleasedAt != 0 || !earlierEdition {
			continue
		}
		if !event.Same(released, true, &h.Fact) || event.SideBySide(released, PlaceOf(h), s.Held, PlaceOf) {
			continue
		}
		if released.Cause != h.Fact.Cause && s.horizon(released, released.Level) == decisions.NamedOnly {
			continue // an appeal against a lower-risk exposure does not end the higher-risk exposure
		}
		h.ReleasedAt, h.ReleasedBy = withdrawn.ReleasedAt, withdrawn.ReleasedBy
	}
}

// spared reports whether a row is a new event to the releases of its reference at a level.
func (s *State) spared(h *Held, level displaypb.Level) bool {
	return s.Beyond(h, s.horizon(&h.Fact, level))
}

// horizon returns the latest horizon among the releases of f's reference at a level. A release's
// horizon is the time of the newest row that its author saw.
func (s *State) horizon(f *displaypb.Restricted, level displaypb.Level) (horizon int64) {
	like := decisions.HorizonID(f, level, 0)
	for i := range s.closed {
		horizon = max(horizon, decisions.HorizonOf(s.closed[i].what, like))
	}
	return horizon
}

// Beyond reports whether h is an event that a release with this horizon did not see: h came after
// the horizon, and continues no row that the release saw or named. A horizon of 0 covers every row.
func (s *State) Beyond(h *Held, horizon int64) bool {
	if horizon == 0 || h.Fact.At <= horizon {
		return false
	}
	rows := slices.DeleteFunc(slices.Concat(s.Held, s.Waiting), func(row Held) bool { return !event.SameReference(&row.Fact, &h.Fact) })
	known := slices.DeleteFunc(slices.Clone(rows), func(row Held) bool {
		return row.Fact.At > horizon && (row.Fact.Level < h.Fact.Level || !s.names(&row))
	})
	seen := func(row *Held) bool {
		return slices.ContainsFunc(known, func(other Held) bool { return s.seenWith(row, &other, horizon) })
	}
	continuesSeen := func(earlier Held) bool {
		if !event.Same(&h.Fact, !h.IsSingle(), &earlier.Fact) || !seen(&earlier) {
			return false
		}
		if event.SecondReport(&h.Fact, &earlier.Fact, s.Held, FactOf) {
			return false
		}
		return earlier.Fact.At <= horizon || !Apart(&h.Fact, &earlier, s)
	}
	return !seen(h) && !slices.ContainsFunc(rows, continuesSeen)
}

// seenWith reports whether a release that saw or named the row known has in effect seen row too.
func (s *State) seenWith(row, known *Held, horizon int64) bool {
	switch {
	case known.ID == row.ID:
		return true
	case event.ListedAgain(&row.Fact, &known.Fact) && s.names(known):
		return true
	case !rowset.SameFile(s.Lists, row.List, known.List):
		return false
	case known.Fact.At <= horizon:
		return true
	}
	uploadedTwice := row.List != known.List
	return uploadedTwice && row.Fact.Cause == known.Fact.Cause && !event.OtherEpisode(&row.Fact, &known.Fact)
}

// Apart reports whether f describes a different event that was in force before other or together
// with it, even if both rows have the same start.
func Apart(f *displaypb.Restricted, other *Held, documents ...*State) bool {
	switch {
	case event.OtherEpisode(f, &other.Fact), event.SeparateReports(f, &other.Fact):
		return true
	case !event.ByRule(f) && event.BeginsAnew(&other.Fact, f):
		return true
	case stoodBefore(f, &other.Fact, documents):
		return true
	}
	return slices.ContainsFunc(documents, func(s *State) bool {
		return event.SideBySide(f, PlaceOf(other), s.Held, PlaceOf) || event.SecondReport(f, &other.Fact, s.Held, FactOf)
	})
}

// PlaceOf returns a row together with its list.
func PlaceOf(h *Held) event.Listed {
	return event.Listed{Restricted: &h.Fact, List: h.List, Kept: h.Beside}
}

// stoodBefore reports whether the reference already restricted the person for f's cause when the
// event of was arrived with another cause. f then resumes that older event, and is not a downgrade of was.
func stoodBefore(f, was *displaypb.Restricted, documents []*State) bool {
	if f.Cause == was.Cause || was.Reference == "" {
		return false
	}
	arrivedAt := was.At
	var earlier, named []*displaypb.Restricted
	for _, s := range documents {
		for i := range s.Held {
			switch h := &s.Held[i]; {
			case !event.SameReference(&h.Fact, was):
			case h.Fact.Cause == was.Cause && h.Fact.From == was.From:
				arrivedAt = min(arrivedAt, h.Fact.At)
			case h.Fact.Cause == f.Cause && s.names(h):
				named = append(named, &h.Fact)
			case h.Fact.Cause == f.Cause:
				earlier = append(earlier, &h.Fact)
			}
		}
	}
	return slices.ContainsFunc(earlier, func(e *displaypb.Restricted) bool {
		return e.At < arrivedAt && arrivedAt < e.Until && !slices.ContainsFunc(named, func(n *displaypb.Restricted) bool { return n.From == e.From })
	})
}

// names reports whether a release names a row.
func (s *State) names(h *Held) bool {
	return slices.ContainsFunc(s.closed, func(l releaseEntry) bool { return h.Is(l.what) })
}

// Ends reports whether a release has ended a row before it is in force.
func (s *State) Ends(h *Held) bool {
	for l := h.Fact.Level; l <= displaypb.Purple; l++ {
		if s.closing(h.Fact.Source, h.Fact.Reference, l) != nil && !s.spared(h, l) {
			return true
		}
	}
	return false
}

// closing returns the release that has closed a reference up to a level, or nil.
func (s *State) closing(source, reference string, level displaypb.Level) *releaseEntry {
	if len(s.closed) == 0 {
		return nil
	}
	for _, id := range decisions.ReferenceIDs(source, reference, level) {
		if l := s.firstReleaseOf(id); l != nil {
			return l
		}
	}
	return nil
}

// Speakers returns the restrictions of a reference's newest edition that are neither released nor expired at now.
func (s *State) Speakers(source, reference string, now int64) (out []*Held) {
	for i := range s.Held {
		h := &s.Held[i]
		if event.Under(&h.Fact, source, reference) && h.IsCurrent() && now < h.Fact.Until {
			out = append(out, h)
		}
	}
	return out
}

// CodeReferenceClosed refuses a restriction under a reference that is Closed.
const CodeReferenceClosed = decisions.CodeReferenceClosed

// CodeReplaced remarks of an accepted restriction that its reference has a newer one.
const CodeReplaced = decisions.CodeReplaced

// Closed reports whether a reference was closed for a level: nothing more can be
// imposed under it, but editions of an event that the release spared.
func (s *State) Closed(source, reference string, level displaypb.Level) bool {
	for l := level; l <= displaypb.Purple; l++ {
		if s.closing(source, reference, l) != nil {
			return true
		}
	}
	return false
}

// ClosedToNew reports whether a row's reference is Closed to new events too. An accepted appeal leaves it open to those.
func (s *State) ClosedToNew(f *displaypb.Restricted) bool {
	for l := f.Level; l <= displaypb.Purple; l++ {
		if s.closing(f.Source, f.Reference, l) != nil && s.horizon(f, l) != decisions.NamedOnly {
			return true
		}
	}
	return false
}
