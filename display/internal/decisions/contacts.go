package decisions

import (
	"slices"

	"qianma/display/displaypb"
)

// Place is a restriction with the list that has it.
type Place struct {
	*displaypb.Restricted
	List     displaypb.ID // zero: none
	Kept     bool         // from an earlier edition, and perhaps of its row's own case
	Siblings *Siblings
}

// Siblings says in what a row differs from the other contacts of its list that have its beginning.
type Siblings struct{ Case, Day bool }

// SideBySide reports whether a row tells of another contact than was: a list has had both cases, or was's list has its day too.
func SideBySide[R any](f *displaypb.Restricted, was Place, all []R, place func(*R) Place) bool {
	if was.List != (displaypb.ID{}) && min(f.LastContact, was.LastContact) > 0 && f.LastContact != was.LastContact {
		for i := range all {
			h := place(&all[i])
			if h.List == was.List && h.Cause == f.Cause && h.LastContact == f.LastContact && SameReference(h.Restricted, f) && !BothListed(f, h.Restricted, all, place) {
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
	with := func(evidence string) (rows []Place) {
		for i := range all {
			if h := place(&all[i]); h.List != (displaypb.ID{}) && h.Evidence == evidence && IsExposure(h.Cause) && SameReference(h.Restricted, was) {
				rows = append(rows, h)
			}
		}
		return rows
	}
	others := with(was.Evidence)
	for _, a := range with(f.Evidence) {
		for _, b := range others {
			if a.List == b.List && (a.From != b.From || !a.Kept && !b.Kept) {
				return true
			}
		}
	}
	return false
}

// MarkSiblings fills in the Siblings of a person's rows.
func MarkSiblings[R any](all []R, place func(*R) Place) {
	for i := 1; i < len(all); i++ {
		a := place(&all[i])
		for j := 0; j < i && a.List != (displaypb.ID{}); j++ {
			b := place(&all[j])
			if a.List != b.List || a.From != b.From || !SameReference(a.Restricted, b.Restricted) {
				continue
			}
			if !(a.Siblings.Case && b.Siblings.Case) && BothListed(a.Restricted, b.Restricted, all, place) {
				a.Siblings.Case, b.Siblings.Case = true, true
			}
			if !a.Kept && !b.Kept && a.Evidence == b.Evidence && min(a.LastContact, b.LastContact) > 0 && a.LastContact != b.LastContact {
				a.Siblings.Day, b.Siblings.Day = true, true
			}
		}
	}
}

// IsSibling is SideBySide by the rows of was's own list alone, which may have been withdrawn.
func IsSibling[R any](f *displaypb.Restricted, was Place, all []R, place func(*R) Place) bool {
	return *was.Siblings != Siblings{} && SideBySide(f, was, slices.DeleteFunc(slices.Clone(all), func(row R) bool { return place(&row).List != was.List }), place)
}
