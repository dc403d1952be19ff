package nucleicpb

import (
	"bytes"
	"slices"
)

// InDoubt reports whether a higher revision, correction or withdrawal leaves open which use of its label it is
// about. It moves nothing: the report counts where PlacedAt puts it. results are those that are not void.
func InDoubt(uses []Use, r *Resulted, results, void []Resulted) bool {
	if namesUse(uses, r, results, void) {
		return false
	}
	use := claimant(uses, r)
	here := func(o Resulted) bool {
		return o.TestedAt == r.TestedAt && claimant(uses, &o) == use && namesUse(uses, &o, results, void)
	}
	elsewhere := func(o Resulted) bool { return o.TestedAt == r.TestedAt && claimant(uses, &o) != use }
	return !slices.ContainsFunc(slices.Concat(results, void), here) || slices.ContainsFunc(results, elsewhere)
}

// namesUse reports whether a result says by itself which use it is about. A reception says so only from a lab that
// began anew with the label's latest tube: another may keep one record for a barcode, or have been handed an earlier tube.
func namesUse(uses []Use, r *Resulted, results, void []Resulted) bool {
	use := claimant(uses, r)
	latest := max(use, UseAt(uses, r.TestedAt))
	if r.IsFirst() || latest < 1 {
		return true
	}
	began, others := false, false
	received := r.ReceivedAt != 0 && !Stale(uses[use].Opened, r.receivedBy())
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
