package references

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/rules"
)

// A single restriction says which row of its reference it follows. Any between the two was not in
// force for its maker: it was behind a cut, or still waited.

// editions are the rows of a restriction's reference that replace one another, the newest first.
func editions(s *rules.State, f *displaypb.Restricted) (rows []*rules.Held) {
	for i := range s.Held {
		if h := &s.Held[i]; f.Reference != "" && decisions.SameReference(&h.Fact, f) && h.Matched == (displaypb.ID{}) {
			rows = append(rows, h)
		}
	}
	slices.SortFunc(rows, func(a, b *rules.Held) int { return cmp.Compare(b.Fact.At, a.Fact.At) })
	return rows
}

// Newest is what a restriction that is made now says in Follows.
func Newest(s *rules.State, f *displaypb.Restricted) int64 {
	if rows := editions(s, f); len(rows) > 0 {
		return rows[0].Fact.At
	}
	return 1
}

// NewestJoined is what it says in FollowsJoined, given the states of all documents, its own first.
func NewestJoined(states []*rules.State, f *displaypb.Restricted) (newest int64) {
	for _, s := range states[1:] {
		for i := range s.Held {
			if was := &s.Held[i].Fact; !decisions.ByRule(f) && decisions.SameReference(f, was) {
				newest = max(newest, was.At)
			}
		}
	}
	return newest
}

// SoftensUnseen reports whether a restriction has taken the place of a graver one that would still
// run, and that neither its maker saw nor those of the editions in between.
func SoftensUnseen(s *rules.State, h *rules.Held, now int64) bool {
	follows, unseen := h.Fact.Follows, int64(0) // the time of the last edition that was missed
	if follows == 0 {
		return false
	}
	for _, was := range editions(s, &h.Fact) {
		switch at := was.Fact.At; {
		case at >= h.Fact.At:
		case follows == 0, at < unseen:
			return false
		case at <= follows:
			follows = was.Fact.Follows
		default:
			unseen = at
			graver := was.Fact
			graver.Until = OwnEnd(was)
			if was.ReplacedAt != 0 && was.ReleasedAt == 0 && now < graver.Until && decisions.Milder(&h.Fact, &graver) {
				return true
			}
		}
	}
	return false
}
