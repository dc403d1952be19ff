package nucleicpb

import (
	"bytes"
	"slices"
	"time"
)

// A lab may run yesterday's tube again after its label has gone onto another. The time of that test points at the
// wrong use, but the time of reception is still that of the first result.

// rerun is a lab's test that is about an earlier use than its time says. It is a list, so that a Use stays comparable.
type rerun struct {
	lab                  []byte
	receivedAt, testedAt int64
	placedAt             int64
	exact                bool // it is void, or the next tube was in the same run
	next                 *rerun
}

// find also matches what amends a rerun and names no reception, unless the rerun is exact.
func (r *rerun) find(m *Resulted) *rerun {
	for ; r != nil; r = r.next {
		if r.testedAt == m.TestedAt && bytes.Equal(r.lab, m.Lab) && (m.ReceivedAt == r.receivedAt || m.ReceivedAt == 0 && !r.exact) {
			break
		}
	}
	return r
}

func findReruns(uses []Use, results, void []Resulted) (list *rerun) {
	if len(uses) < 2 {
		return nil
	}
	for n, some := range [...][]Resulted{results, void} {
		for i := range some {
			if found := asRerun(uses, &some[i], results, void); found != nil {
				found.exact = found.exact || n > 0
				found.next, list = list, found
			}
		}
	}
	return list
}

// asRerun is nil unless a result's tube was received in an earlier use than it was tested in.
func asRerun(uses []Use, r *Resulted, results, void []Resulted) *rerun {
	if r.ReceivedAt == 0 || r.IsFirst() {
		return nil
	}
	at := placeOfReception(uses, r, results)
	k := UseAt(uses, at)
	if k < 0 || k+1 == len(uses) {
		return nil
	}
	next := uses[k+1].Opened
	if !Stale(next, at) || Stale(next, r.TestedAt) {
		return nil
	}
	later := func(o *Resulted) bool { return bytes.Equal(o.Lab, r.Lab) && !Stale(next, o.TestedAt) }
	revised := func(o Resulted) bool { // the lab keeps one reception for a barcode, or this is the very test
		return later(&o) && o.IsFirst() && (Stale(next, o.receivedBy()) || o.ReceivedAt == 0 && o.TestedAt == r.TestedAt)
	}
	replacement := func(o Resulted) bool { return o.IsFirst() && UseAt(uses, o.TestedAt) == UseAt(uses, r.TestedAt) }
	if slices.ContainsFunc(results, revised) || slices.ContainsFunc(void, revised) && !slices.ContainsFunc(results, replacement) {
		return nil
	}
	shared := slices.ContainsFunc(results, func(o Resulted) bool {
		return later(&o) && o.TestedAt == r.TestedAt && o.ReceivedAt != 0 && !Stale(next, o.receivedBy())
	})
	return &rerun{lab: r.Lab, receivedAt: r.ReceivedAt, testedAt: r.TestedAt, placedAt: at, exact: shared}
}

// receivedBy is the latest time that a reception may mean. Systems that keep only its day write midnight in China.
func (m *Resulted) receivedBy() int64 {
	const day, china = 24 * time.Hour, 8 * time.Hour
	if (m.ReceivedAt+china.Milliseconds())%day.Milliseconds() == 0 {
		return m.ReceivedAt + day.Milliseconds() - 1
	}
	return m.ReceivedAt
}

// placeOfReception is the first test after a result's reception, if the two are of one use, or the reception, if its
// use had no test yet. Else it is 0: a time between a use's tests and the next swab may be a wrong clock's.
// A day is about the last use that was opened by its end, unless that was its second.
func placeOfReception(uses []Use, r *Resulted, results []Resulted) int64 {
	first, isDay := r.TestedAt, r.receivedBy() != r.ReceivedAt
	for i := range results {
		if o := &results[i]; !isDay && o.Status != StatusWithdrawn && (o.TestedAt >= r.ReceivedAt || o.ReceivedAt == r.ReceivedAt) {
			first = min(first, o.TestedAt)
		}
	}
	if k := UseAt(uses, first); k < 0 || first < r.TestedAt && !Stale(uses[k].Opened, r.ReceivedAt) {
		return first
	}
	k := UseAt(uses, r.receivedBy()+Skew.Milliseconds())
	tested := func(o Resulted) bool { return o.TestedAt < r.ReceivedAt && o.TestedAt >= uses[k].Opened }
	if k < 0 || k > 0 && uses[k-1].Opened >= r.ReceivedAt || slices.ContainsFunc(results, tested) {
		return 0
	}
	return max(uses[k].Opened, r.ReceivedAt)
}

// PlacedAt is the time that tells which use a result is about: that of its test or, if it is a
// rerun from after the label was used again, one in the use in which its tube was received.
func PlacedAt(uses []Use, m *Resulted) int64 {
	if len(uses) > 0 {
		if r := uses[0].reruns.find(m); r != nil {
			return r.placedAt
		}
	}
	return m.testedAt()
}
