package nucleicpb

import (
	"bytes"
	"slices"
	"time"
)

// InDoubt reports whether a report leaves open which use of its label it is
// about. It moves nothing: the report counts where PlacedAt puts it. results are those that are not void.
func InDoubt(uses []Use, r *Resulted, results, void []Resulted) bool {
	use := claimant(uses, r)
	if use < 0 || namesUse(uses, r, results, void) {
		return false
	}
	if ReceivedIn(uses, r) < use {
		return true
	}
	here := func(o Resulted) bool {
		return o.TestedAt == r.TestedAt && claimant(uses, &o) == use && namesUse(uses, &o, results, void) && !showsNextUse(uses, &o, results)
	}
	elsewhere := func(o Resulted) bool { return o.TestedAt == r.TestedAt && claimant(uses, &o) != use }
	return !slices.ContainsFunc(slices.Concat(results, void), here) || slices.ContainsFunc(results, elsewhere)
}

// namesUse reports whether a result says by itself which use it is about. A reception says so only from a lab that
// began anew with the label's latest tube: another may keep one record for a barcode, or have been handed an earlier tube.
func namesUse(uses []Use, r *Resulted, results, void []Resulted) bool {
	use := claimant(uses, r)
	latest := max(use, UseAt(uses, r.TestedAt))
	switch {
	case ReceivedIn(uses, r) < use, mayBeOfNextUse(uses, r, results):
		return false
	case r.IsFirst(), latest < 1:
		return true
	}
	began, others, received := false, false, r.ReceivedAt != 0
	for i, o := range slices.Concat(results, void) {
		k := claimant(uses, &o)
		if !bytes.Equal(o.Lab, r.Lab) || k > latest {
			continue
		}
		began = began || k == latest && o.IsFirst()
		others = others || k != latest
		fitsAnother := k != use && o.ReceivedAt == r.ReceivedAt || k < use && o.IsFirst() && o.TestedAt >= r.ReceivedAt
		receivedAnew := k == use && o.IsFirst() && o.TestedAt < r.ReceivedAt && o.ReceivedAt != r.ReceivedAt
		if i < len(results) && (fitsAnother || receivedAnew) {
			received = false
		}
	}
	return began && (received || use == latest && !others)
}

// ReceivedBefore reports whether a result's tube was at its lab too early to hold a swab.
func (m *Resulted) ReceivedBefore(sampledAt int64) bool { return Stale(sampledAt, m.receivedBy()) }

// ReceivedIn is the last use whose tube a result's reception can be of; -1: one before all that are known.
func ReceivedIn(uses []Use, r *Resulted) int {
	if r.ReceivedAt == 0 {
		return len(uses) - 1
	}
	return useOf(uses, r.receivedBy()+Skew.Milliseconds())
}

// mayBeOfNextUse reports whether a report would count in its use, though it may be about a tube whose swab has not arrived.
// A reception before the use's first test rules that out. But an amendment reaches all that its lab tested at about its time.
func mayBeOfNextUse(uses []Use, r *Resulted, results []Resulted) bool {
	use := claimant(uses, r)
	if r.IsFirst() {
		return !uses[use].late(r) && receivedAfterTest(uses, r, results, Apart, nil)
	}
	mayBeNew := func(o *Resulted) bool { return o.ReceivedAt == 0 || receivedAfterTest(uses, o, results, Skew, nil) }
	isNew := mayBeNew(r)
	return slices.ContainsFunc(results, func(o Resulted) bool {
		reached := r.Status != StatusFinal && bytes.Equal(o.Lab, r.Lab)
		return o.TestedAt <= r.TestedAt && claimant(uses, &o) == use && (isNew || reached && mayBeNew(&o)) && showsNextUse(uses, &o, results)
	})
}

// showsNextUse reports whether a result waits for a next use, or its label was received anew after a test.
// A tube may be booked in again for a rerun, or be handed to another lab, so those take a longer gap.
func showsNextUse(uses []Use, r *Resulted, results []Resulted) bool {
	if !r.IsFirst() {
		return receivedAfterTest(uses, r, results, Apart, r.Lab)
	}
	return uses[claimant(uses, r)].late(r) || receivedAfterTest(uses, r, results, Apart, nil) || receivedAfterTest(uses, r, results, Skew, r.Lab)
}

// receivedAfterTest reports whether a result's tube was received more than a gap after a lab's test in its use; nil: any lab's.
func receivedAfterTest(uses []Use, r *Resulted, results []Resulted, gap time.Duration, lab []byte) bool {
	use := claimant(uses, r)
	return slices.ContainsFunc(results, func(o Resulted) bool {
		return r.ReceivedAt-o.testedAt() > gap.Milliseconds() && (lab == nil || bytes.Equal(o.Lab, lab)) && claimant(uses, &o) == use
	})
}
