package nucleicpb

import (
	"bytes"
	"slices"
)

// A lab may run yesterday's tube again after its label has gone onto another. The time of that test points at the
// wrong use, but the time of reception is still that of the first result.

// rerun is a lab's test that is about an earlier use than its time says. It is a list, so that a Use stays comparable.
type rerun struct {
	lab      []byte
	testedAt int64
	firstAt  int64 // when the result that it continues was tested
	next     *rerun
}

// find also matches the withdrawal of a rerun, which need not name a reception.
func (r *rerun) find(m *Resulted) *rerun {
	for r != nil && (r.testedAt != m.TestedAt || !bytes.Equal(r.lab, m.Lab)) {
		r = r.next
	}
	return r
}

func findReruns(uses []Use, results []Resulted) (list *rerun) {
	for i := range results {
		if r := &results[i]; len(uses) > 1 && r.ReceivedAt != 0 && !r.IsFirst() && r.Status != StatusWithdrawn {
			if at := continues(uses, r, results); at != 0 {
				list = &rerun{r.Lab, r.TestedAt, at, list}
			}
		}
	}
	return list
}

// continues is when a result's lab first tested the tube of that reception, if that was in an earlier use; else 0.
func continues(uses []Use, r *Resulted, results []Resulted) int64 {
	first := r.TestedAt
	for i := range results {
		if o := &results[i]; o.ReceivedAt == r.ReceivedAt && o.Status != StatusWithdrawn && bytes.Equal(o.Lab, r.Lab) {
			first = min(first, o.TestedAt)
		}
	}
	k := UseAt(uses, first)
	if k < 0 || k+1 == len(uses) || Stale(uses[k].Opened, r.ReceivedAt) {
		return 0
	}
	next := uses[k+1].Opened
	contradicts := func(o Resulted) bool {
		if !bytes.Equal(o.Lab, r.Lab) {
			return false
		}
		if o.ReceivedAt == r.ReceivedAt { // the lab keeps one reception for a barcode
			return o.IsFirst() && !Stale(next, o.TestedAt)
		}
		return o.TestedAt == r.TestedAt && (o.IsFirst() || o.ReceivedAt != 0) // that test was of another tube
	}
	if !Stale(next, first) || Stale(next, r.TestedAt) || slices.ContainsFunc(results, contradicts) {
		return 0
	}
	return first
}

// PlacedAt is the time that tells which use a result is about: that of its test or, if it is a
// rerun from after the label was used again, that of the result which it continues.
func PlacedAt(uses []Use, m *Resulted) int64 {
	if len(uses) > 0 {
		if r := uses[0].reruns.find(m); r != nil {
			return r.firstAt
		}
	}
	return m.testedAt()
}
