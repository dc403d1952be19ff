package tubeuse

import (
	"bytes"
	"slices"
)

// The rule Rerun. A lab may run yesterday's tube again after its label has gone onto another tube.
// The testing time then points to the wrong use, but the reception time is still yesterday's.

// rerun is a test that belongs to an earlier use than its time suggests. Reruns form a linked
// list, because a slice would make Use incomparable.
type rerun struct {
	lab                  []byte
	receivedAt, testedAt int64
	placedAt             int64
	exact                bool // it is void, or the next tube was in the same run
	next                 *rerun
}

// find returns the rerun that m reports, or nil. An amendment without a reception time matches
// too, unless the rerun is exact.
func (r *rerun) find(m *Report) *rerun {
	for ; r != nil; r = r.next {
		if r.testedAt != m.TestedAt || !bytes.Equal(r.lab, m.Lab) {
			continue
		}
		anyReception := m.ReceivedAt == 0 && !r.exact
		if anyReception || m.ReceivedAt == r.receivedAt {
			return r
		}
	}
	return nil
}

func (uses Uses[V]) findReruns(results, void []Report) (list *rerun) {
	if len(uses) < 2 {
		return nil
	}
	for n, some := range [...][]Report{results, void} {
		for i := range some {
			if found := uses.asRerun(&some[i], results, void); found != nil {
				found.exact = found.exact || n > 0
				found.next, list = list, found
			}
		}
	}
	return list
}

// asRerun returns r as a rerun if its tube was received in an earlier use than it was tested in,
// and otherwise nil.
func (uses Uses[V]) asRerun(r *Report, results, void []Report) *rerun {
	if r.ReceivedAt == 0 || r.IsFirst() {
		return nil
	}
	placedAt := uses.placeOfReception(r, results)
	k := uses.OfSwab(placedAt)
	if k < 0 || k+1 == len(uses) {
		return nil
	}
	reusedAt := uses[k+1].Opened
	beforeReuse := func(at int64) bool { return Stale(reusedAt, at) }
	if !beforeReuse(placedAt) || beforeReuse(r.TestedAt) {
		return nil
	}

	// r is no rerun if it revises the lab's first result for the new tube.
	revisedByR := func(other Report) bool {
		if !other.IsFirst() || !bytes.Equal(other.Lab, r.Lab) || beforeReuse(other.TestedAt) {
			return false
		}
		keepsOldReception := beforeReuse(other.receivedBy()) // the lab has one record per barcode
		sameTest := other.ReceivedAt == 0 && other.TestedAt == r.TestedAt
		return keepsOldReception || sameTest
	}
	if slices.ContainsFunc(results, revisedByR) {
		return nil
	}
	replacesVoid := func(other Report) bool {
		return other.IsFirst() && uses.OfSwab(other.TestedAt) == uses.OfSwab(r.TestedAt)
	}
	if slices.ContainsFunc(void, revisedByR) && !slices.ContainsFunc(results, replacesVoid) {
		return nil
	}

	sharesRun := slices.ContainsFunc(results, func(other Report) bool {
		sameRun := bytes.Equal(other.Lab, r.Lab) && other.TestedAt == r.TestedAt
		newTube := other.ReceivedAt != 0 && !beforeReuse(other.receivedBy())
		return sameRun && newTube
	})
	return &rerun{lab: r.Lab, receivedAt: r.ReceivedAt, testedAt: r.TestedAt, placedAt: placedAt, exact: sharesRun}
}

// placeOfReception returns a time within the use in which r's tube was received, or 0 if that
// use is uncertain.
func (uses Uses[V]) placeOfReception(r *Report, results []Report) int64 {
	// Prefer the first test after the reception, if both are in the same use.
	firstTest := firstTestSinceReception(r, results)
	k := uses.OfSwab(firstTest)
	if k < 0 {
		return firstTest
	}
	if firstTest < r.TestedAt && !Stale(uses[k].Opened, r.ReceivedAt) {
		return firstTest
	}

	k = uses.OfSwab(r.receivedBy() + Skew.Milliseconds())
	if k < 0 {
		return 0
	}
	if k > 0 && uses[k-1].Opened >= r.ReceivedAt {
		return 0 // two uses fit, as when only the day of reception is known
	}
	testedBefore := func(other Report) bool { return uses[k].Opened <= other.TestedAt && other.TestedAt < r.ReceivedAt }
	if slices.ContainsFunc(results, testedBefore) {
		return 0 // a reception between a test and the next swab may come from a wrong clock
	}
	return max(uses[k].Opened, r.ReceivedAt)
}

// firstTestSinceReception returns when the label was first tested after r's reception. If only the
// day of reception is known, it returns r's own testing time.
func firstTestSinceReception(r *Report, results []Report) int64 {
	first := r.TestedAt
	if r.receivedBy() != r.ReceivedAt {
		return first
	}
	for i := range results {
		other := &results[i]
		sinceReception := other.TestedAt >= r.ReceivedAt || other.ReceivedAt == r.ReceivedAt
		if sinceReception && !other.Withdrawn {
			first = min(first, other.TestedAt)
		}
	}
	return first
}

// PlacedAt returns the time that decides a result's use. That is the testing time or, for a rerun,
// a time within the use in which the tube was received.
func (uses Uses[V]) PlacedAt(m *Report) int64 {
	if len(uses) > 0 {
		if r := uses[0].reruns.find(m); r != nil {
			return r.placedAt
		}
	}
	return m.TestTime()
}
