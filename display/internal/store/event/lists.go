package event

import "qianma/display/displaypb"

// OtherEpisode reports whether an upload paired two rows with different episodes. Episodes are
// comparable within one cause, and among exposures.
func OtherEpisode(a, b *displaypb.Restricted) bool {
	if a.Episode == 0 || b.Episode == 0 {
		return false
	}
	return a.Episode != b.Episode && (a.Cause == b.Cause || bothExposures(a, b))
}

// Listed is a row with the list that contains it. Lists tell apart the rows that have no episode:
// single restrictions, and rows that release 0.2 stored.
type Listed struct {
	*displaypb.Restricted
	List displaypb.ID // zero for a single restriction
	Kept bool         // carried over from an earlier edition
}

// SideBySide reports whether two rows are different contacts, because one list has contained both
// of their cases, or both of their contact days.
func SideBySide[R any](row *displaypb.Restricted, earlier Listed, all []R, listed func(*R) Listed) bool {
	if BothListed(row, earlier.Restricted, all, listed) {
		return true
	}
	return bothDated(row, earlier.Restricted) && listedApart(row, earlier.Restricted, all, listed, sameDay)
}

// BothListed reports whether two exposures differ in evidence, and one list has a row with each evidence.
func BothListed[R any](row, earlier *displaypb.Restricted, all []R, listed func(*R) Listed) bool {
	return listedApart(row, earlier, all, listed, sameEvidence)
}

// listedApart reports whether two exposures are not alike, and one list has a row like each.
func listedApart[R any](row, earlier *displaypb.Restricted, all []R, listed func(*R) Listed, areAlike func(a, b *displaypb.Restricted) bool) bool {
	if areAlike(row, earlier) || !bothExposures(row, earlier) {
		return false
	}
	rowsLike := func(sought *displaypb.Restricted) (found []Listed) {
		for i := range all {
			l := listed(&all[i])
			inTable := l.List != displaypb.ID{} && IsExposure(l.Cause) && SameReference(l.Restricted, earlier)
			if inTable && areAlike(l.Restricted, sought) && !OtherEpisode(l.Restricted, sought) {
				found = append(found, l)
			}
		}
		return found
	}
	likeEarlier := rowsLike(earlier)
	for _, a := range rowsLike(row) {
		for _, b := range likeEarlier {
			if a.List == b.List && !continuesCarriedOver(a, b) {
				return true
			}
		}
	}
	return false
}

// continuesCarriedOver reports whether one of two rows only continues the other, which was carried over.
func continuesCarriedOver(a, b Listed) bool {
	eitherKept := a.Kept || b.Kept
	daysDiffer := bothDated(a.Restricted, b.Restricted) && !sameDay(a.Restricted, b.Restricted)
	return a.From == b.From && eitherKept && !daysDiffer
}

func bothDated(a, b *displaypb.Restricted) bool { return a.LastContact > 0 && b.LastContact > 0 }

func sameDay(a, b *displaypb.Restricted) bool { return a.LastContact == b.LastContact }

// SameContact reports whether two rows have the same reference, cause, case and contact day.
func SameContact(a, b *displaypb.Restricted) bool {
	if a.Cause != b.Cause || !sameDay(a, b) || !SameReference(a, b) {
		return false
	}
	return a.Episode == b.Episode || sameEvidence(a, b)
}

// ListedAgain reports whether a dated exposure starts at its upload, although an earlier row has
// the same contact. That happens when a partition hid the earlier row from the upload.
func ListedAgain(row, earlier *displaypb.Restricted) bool {
	if statesStart(row) || row.At <= earlier.At {
		return false
	}
	datedExposure := IsExposure(row.Cause) && row.LastContact != 0
	caseKnown := row.Episode != 0 || sameEvidence(row, earlier)
	return datedExposure && caseKnown && SameContact(row, earlier)
}

// LeavesMatch reports whether a row of list leaves in force an earlier row that came from matching
// a lead (a telephone number) on leadList. The row does so if its cause is unrelated, because its
// table may still contain the telephone number.
func LeavesMatch(list, leadList displaypb.ID, row, earlier *displaypb.Restricted) bool {
	if list == (displaypb.ID{}) || leadList == (displaypb.ID{}) {
		return false
	}
	return row.Cause != earlier.Cause && !bothExposures(row, earlier)
}
