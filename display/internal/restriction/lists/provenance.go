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
	SentTo rules.List
	Mends  rules.List                    // that had rejected it, if any
	Lookup func(displaypb.ID) rules.List // its owner keeps any error
}

// Origin is the list that a restriction was sent to: its own, or the one that handed it over.
func (r *provenance) Origin(h *rules.Held) rules.List {
	l := r.Lookup(h.List)
	if l.Opened != nil && l.Opened.Parent != (displaypb.ID{}) {
		return r.Lookup(l.Opened.Parent)
	}
	return l
}

// removals are the rows of f's table that somebody took off a list which fits, and is not withdrawn.
func (r *provenance) removals(s *rules.State, f *displaypb.Restricted, fits func(*rules.List) bool) (rows []*rules.Held) {
	for i := range s.TakenOff {
		h := &s.TakenOff[i]
		missed := h.ReleasedAt == h.Fact.At && r.Lookup(h.List).Approved != nil // an approval overtook it, and nobody took it off
		from := r.Origin(h)
		if missed || from.Opened == nil || from.Withdrawn != nil {
			continue
		}
		if references.OneTable(&h.Fact, f) && fits(&from) {
			rows = append(rows, h)
		}
	}
	return rows
}

// Removed are a state's rows that were taken off a list of the row's file. f is its restriction.
func (r *provenance) Removed(s *rules.State, f *displaypb.Restricted) []*rules.Held {
	return r.removals(s, f, func(l *rules.List) bool { return editions.OneFile(l, &r.SentTo) })
}

// MendsRemoved reports whether the person of a mended row was taken off a list of its file, or off a later one.
func (r *provenance) MendsRemoved(states []*rules.State, f *displaypb.Restricted) bool {
	since := func(l *rules.List) bool { return editions.OneFile(l, &r.Mends) || l.Opened.At >= r.Mends.Opened.At }
	return r.Mends.Opened != nil && slices.ContainsFunc(states, func(s *rules.State) bool { return len(r.removals(s, f, since)) > 0 })
}

// Brought reports whether a restriction came with the row's own upload, or with the one that it mends.
func (r *provenance) Brought(h *rules.Held) bool {
	from := r.Origin(h)
	if from.Opened == nil {
		return false
	}
	sameUpload := from.ID == r.SentTo.ID && from.Opened.Upload != displaypb.ID{}
	return sameUpload || from.ID == r.Mends.ID
}
