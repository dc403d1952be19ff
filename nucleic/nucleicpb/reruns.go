package nucleicpb

import (
	"bytes"
	"slices"
)

// A lab may run yesterday's tube again after its label has gone onto another. The time of that test points at the
// wrong use, but the time of reception is still that of the first result.

// rerun is a lab's test that is about an earlier use than its time says. It is a list, so that a Use stays comparable.
type rerun struct {
	lab                  []byte
	receivedAt, testedAt int64
	placedAt             int64
	shared               bool // the next tube was in the same run
	next                 *rerun
}

// find also matches what amends a rerun and names no reception.
func (r *rerun) find(m *Resulted) *rerun {
	for ; r != nil; r = r.next {
		if r.testedAt == m.TestedAt && bytes.Equal(r.lab, m.Lab) && (m.ReceivedAt == r.receivedAt || m.ReceivedAt == 0 && !r.shared) {
			break
		}
	}
	return r
}

func findReruns(uses []Use, results []Resulted) (list *rerun) {
	for i := range results {
		if r := &results[i]; len(uses) > 1 && r.ReceivedAt != 0 && !r.IsFirst() {
			if found := asRerun(uses, r, results); found != nil {
				found.next, list = list, found
			}
		}
	}
	return list
}

// asRerun is nil unless a result's tube was received in an earlier use than it was tested in.
func asRerun(uses []Use, r *Resulted, results []Resulted) *rerun {
	at := placeOfReception(uses, r, results)
	k := UseAt(uses, at)
	if k < 0 || k+1 == len(uses) {
		return nil
	}
	next, shared := uses[k+1].Opened, false
	if !Stale(next, at) || Stale(next, r.TestedAt) {
		return nil
	}
	for i := range results {
		switch o := &results[i]; {
		case !bytes.Equal(o.Lab, r.Lab) || Stale(next, o.TestedAt):
		case o.IsFirst() && Stale(next, o.ReceivedAt): // the lab keeps one reception for a barcode
			return nil
		case o.IsFirst() && o.ReceivedAt == 0 && o.TestedAt == r.TestedAt: // the very test that it revises
			return nil
		case o.TestedAt == r.TestedAt && o.ReceivedAt != 0 && !Stale(next, o.ReceivedAt):
			shared = true
		}
	}
	return &rerun{lab: r.Lab, receivedAt: r.ReceivedAt, testedAt: r.TestedAt, placedAt: at, shared: shared}
}

// placeOfReception is the first test after a result's reception, if the two are of one use, or the reception, if its
// use has no test. Else it is 0: a time between a use's tests and the next swab may be the day of that swab, without an hour.
func placeOfReception(uses []Use, r *Resulted, results []Resulted) int64 {
	first := r.TestedAt
	for i := range results {
		if o := &results[i]; o.Status != StatusWithdrawn && (o.TestedAt >= r.ReceivedAt || o.ReceivedAt == r.ReceivedAt) {
			first = min(first, o.TestedAt)
		}
	}
	if k := UseAt(uses, first); k < 0 || first < r.TestedAt && !Stale(uses[k].Opened, r.ReceivedAt) {
		return first
	}
	k := UseAt(uses, r.ReceivedAt+Skew.Milliseconds())
	if k < 0 || slices.ContainsFunc(results, func(o Resulted) bool { return o.TestedAt < r.ReceivedAt && o.TestedAt >= uses[k].Opened }) {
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
