package lists

import (
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// provenance finds what became of a row whose file was sent before. One file can end up on several
// lists: those handed over to other counties, the list of its corrected rows, and a new list after an
// expiry or an approval.
type provenance struct {
	SentTo rules.List                    // the list named in the request
	Mends  rules.List                    // the list that rejected the original of a corrected row, if any
	Lookup func(displaypb.ID) rules.List // reads a list; errors are recorded in batch.err
}

// Origin returns the list to which h was sent: its own list or, after a handover, the sender's list.
func (r *provenance) Origin(h *rules.Held) rules.List {
	l := r.Lookup(h.List)
	if l.Opened != nil && l.Opened.Parent != (displaypb.ID{}) {
		return r.Lookup(l.Opened.Parent)
	}
	return l
}

// removals returns the rows of f's table that an officer removed, and whose Origin satisfies fits and is
// not withdrawn.
func (r *provenance) removals(s *rules.State, f *displaypb.Restricted, fits func(*rules.List) bool) (rows []*rules.Held) {
	for i := range s.TakenOff {
		h := &s.TakenOff[i]
		missed := h.ReleasedAt == h.Fact.At && r.Lookup(h.List).Approved != nil // removed automatically, for missing the approval
		origin := r.Origin(h)
		if missed || origin.Opened == nil || origin.Withdrawn != nil {
			continue
		}
		if references.OneTable(&h.Fact, f) && fits(&origin) {
			rows = append(rows, h)
		}
	}
	return rows
}

// Removed returns the rows of s that an officer removed from any list of the same file. f is the new
// row's restriction.
func (r *provenance) Removed(s *rules.State, f *displaypb.Restricted) []*rules.Held {
	return r.removals(s, f, func(l *rules.List) bool { return editions.OneFile(l, &r.SentTo) })
}

// CorrectsRemoved reports whether f is a corrected row whose person an officer removed from a list of the
// original file, or from a later list.
func (r *provenance) CorrectsRemoved(states []*rules.State, f *displaypb.Restricted) bool {
	since := func(l *rules.List) bool { return editions.OneFile(l, &r.Mends) || l.Opened.At >= r.Mends.Opened.At }
	return r.Mends.Opened != nil && slices.ContainsFunc(states, func(s *rules.State) bool { return len(r.removals(s, f, since)) > 0 })
}

// IsFromSameUpload reports whether h came from the same upload as the new row, or from the list that the new row corrects.
func (r *provenance) IsFromSameUpload(h *rules.Held) bool {
	origin := r.Origin(h)
	if origin.Opened == nil {
		return false
	}
	sameUpload := origin.ID == r.SentTo.ID && origin.Opened.Upload != displaypb.ID{}
	return sameUpload || origin.ID == r.Mends.ID
}
