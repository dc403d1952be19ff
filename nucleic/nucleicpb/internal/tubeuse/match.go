package tubeuse

import "sort"

// OfSwab returns the index of the use that a swab went into, or -1 if the swab precedes all uses.
func (uses Uses[V]) OfSwab(sampledAt int64) int {
	if last := len(uses) - 1; last < 0 || uses[last].Opened <= sampledAt {
		return last // most labels are used once
	}
	return sort.Search(len(uses), func(k int) bool { return uses[k].Opened > sampledAt }) - 1
}

// OfReport returns the index of the use in which a result counts, or -1 if the result waits for a
// swab or for an operator.
func (uses Uses[V]) OfReport(r *Report) int {
	if k := uses.Claimant(r); k >= 0 && uses.counts(k, r) {
		return k
	}
	return -1
}

// Claimant returns the use that a result is assigned to, whether or not it counts there, or -1.
// A result that is late for its use goes to the next use, if that was opened within Skew of the test.
func (uses Uses[V]) Claimant(r *Report) int {
	testedAt := uses.PlacedAt(r)
	k := uses.byTestTime(testedAt)
	if k < 0 || k == len(uses)-1 {
		return k
	}
	late := testedAt-uses[k].firstTestAt > Apart.Milliseconds()
	if late && !Stale(uses[k+1].Opened, testedAt) {
		return k + 1
	}
	return k
}

// byTestTime returns the last use opened before a test, or -1. A test less than Apart before the first swab goes
// to the first use: a clock is probably wrong, and an operator must check it.
func (uses Uses[V]) byTestTime(testedAt int64) int {
	if k := uses.OfSwab(testedAt); k >= 0 {
		return k
	}
	if len(uses) > 0 && (testedAt == 0 || uses[0].Opened-testedAt < Apart.Milliseconds()) {
		return 0
	}
	return -1
}

// MayBeNext reports whether the results of use k may belong to the next use instead: the next use
// has no result, and the tube was received and first tested within Skew before it was opened.
func (uses Uses[V]) MayBeNext(k int, receivedAt int64) bool {
	if k+1 == len(uses) || uses[k].firstTestAt == 0 || uses[k+1].firstTestAt != 0 {
		return false
	}
	return !Stale(uses[k+1].Opened, uses[k].firstTestAt) && !Stale(uses[k+1].Opened, receivedAt)
}

// IsLate reports whether r was tested more than Apart after the first test of use k.
func (uses Uses[V]) IsLate(k int, r *Report) bool {
	return uses[k].firstTestAt != 0 && r.TestTime()-uses[k].firstTestAt > Apart.Milliseconds()
}

// counts is the rule Late: it reports whether r takes part in the verdict of use k.
func (uses Uses[V]) counts(k int, r *Report) bool {
	return !uses.IsLate(k, r) || r.Revision > uses[k].timelyRevision
}
