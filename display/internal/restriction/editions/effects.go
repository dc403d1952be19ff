package editions

import (
	"slices"

	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// OnLater reports whether approving a list changes or weakens the person's rows in later editions,
// which will inherit from the list.
func (r *Revision) OnLater(rec *roster.Record, at int64) (changes, softens bool) {
	restricts := func(h *rules.Held) bool {
		if h.KeptOut || !h.IsCurrent() {
			return false
		}
		return references.OwnEnd(h) > at && !roster.Freed(&h.Fact, rec.Tests, at)
	}
	for _, change := range r.Later {
		coversOldRow := func(other Change) bool {
			return restricts(&other.Now) && references.Covers(&other.Now.Fact, change.Was) && other.Now.Fact.From <= max(at, change.Was.Fact.From)
		}
		if change.Was != nil && restricts(change.Was) && !slices.ContainsFunc(r.Later, coversOldRow) {
			return true, true
		}
		changes = changes || restricts(&change.Now) || change.Now.KeptOut // if the later row is kept out, this list's row may apply instead
	}
	return changes, false
}

// GivesWayToMilder reports whether the later edition that supersedes row is milder for the person: none
// of its rows has row's cause, and none is at least as strict and as long.
func GivesWayToMilder(s *rules.State, row *rules.Held) bool {
	return !slices.ContainsFunc(references.LastEdition(s, &row.Fact), func(h *rules.Held) bool {
		return h.Fact.Cause == row.Fact.Cause || references.Covers(&h.Fact, row)
	})
}
