package decisions

import (
	"qianma/display/displaypb"
)

// OtherEpisode reports whether a table has told two rows apart.
func OtherEpisode(a, b *displaypb.Restricted) bool {
	return min(a.Episode, b.Episode) != 0 && a.Episode != b.Episode
}

// Rows of release 0.2 and single restrictions have no episode, and two rows may share one. Their lists tell those apart.

// Place is a restriction with the list that has it.
type Place struct {
	*displaypb.Restricted
	List displaypb.ID // zero: none
	Kept bool         // from an earlier edition, and perhaps of its row's own case
}

// SideBySide reports whether a row tells of another contact than was: a list has had both cases, or was's list has its day too.
func SideBySide[R any](f *displaypb.Restricted, was Place, all []R, place func(*R) Place) bool {
	if was.List != (displaypb.ID{}) && min(f.LastContact, was.LastContact) > 0 && f.LastContact != was.LastContact {
		for i := range all {
			h := place(&all[i])
			if h.List == was.List && h.Cause == f.Cause && h.LastContact == f.LastContact && !OtherEpisode(h.Restricted, f) && SameReference(h.Restricted, f) && !BothListed(f, h.Restricted, all, place) {
				return true
			}
		}
	}
	return BothListed(f, was.Restricted, all, place)
}

// BothListed reports whether two exposures differ in evidence, and one list has a row with each. A row that only
// continues the one that it keeps is no second one.
func BothListed[R any](f, was *displaypb.Restricted, all []R, place func(*R) Place) bool {
	if f.Evidence == was.Evidence || !IsExposure(f.Cause) || !IsExposure(was.Cause) {
		return false
	}
	with := func(like *displaypb.Restricted) (rows []Place) {
		for i := range all {
			if h := place(&all[i]); h.List != (displaypb.ID{}) && h.Evidence == like.Evidence && !OtherEpisode(h.Restricted, like) && IsExposure(h.Cause) && SameReference(h.Restricted, was) {
				rows = append(rows, h)
			}
		}
		return rows
	}
	others := with(was)
	for _, a := range with(f) {
		for _, b := range others {
			if a.List == b.List && (a.From != b.From || !a.Kept && !b.Kept) {
				return true
			}
		}
	}
	return false
}
