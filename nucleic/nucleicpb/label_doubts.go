package nucleicpb

import (
	"bytes"
	"slices"
	"time"
)

// InDoubt reports whether r could belong to another use of its label. Doubt moves nothing: r still
// counts where PlacedAt puts it. results must exclude void results.
func InDoubt(uses []Use, r *Resulted, results, void []Resulted) bool {
	use := claimant(uses, r)
	if use < 0 || identifiesUse(uses, r, results, void) {
		return false
	}
	if ReceivedIn(uses, r) < use {
		return true
	}
	// Other reports with the same testing time may settle the question.
	confirms := func(other Resulted) bool {
		if other.TestedAt != r.TestedAt || claimant(uses, &other) != use {
			return false
		}
		return identifiesUse(uses, &other, results, void) && !showsNextUse(uses, &other, results)
	}
	contradicts := func(other Resulted) bool { return other.TestedAt == r.TestedAt && claimant(uses, &other) != use }
	return !slices.ContainsFunc(slices.Concat(results, void), confirms) || slices.ContainsFunc(results, contradicts)
}

// identifiesUse reports whether r's own times leave no doubt about its use.
func identifiesUse(uses []Use, r *Resulted, results, void []Resulted) bool {
	use := claimant(uses, r)
	latest := max(use, UseAt(uses, r.TestedAt))
	switch {
	case ReceivedIn(uses, r) < use, mayBeOfNextUse(uses, r, results):
		return false
	case r.IsFirst(), latest < 1:
		return true
	}
	var firstInLatest, testedEarlierUse bool // by r's lab
	receptionIsClear := r.ReceivedAt != 0
	for i, other := range slices.Concat(results, void) {
		otherUse := claimant(uses, &other)
		if !bytes.Equal(other.Lab, r.Lab) || otherUse > latest {
			continue
		}
		if otherUse < latest {
			testedEarlierUse = true
		} else if other.IsFirst() {
			firstInLatest = true
		}
		if isVoid := i >= len(results); !isVoid && obscuresReception(&other, otherUse, r, use) {
			receptionIsClear = false
		}
	}
	if !firstInLatest {
		return false // the lab may keep one record per barcode, or have been handed an earlier tube
	}
	onlyCandidate := use == latest && !testedEarlierUse
	return receptionIsClear || onlyCandidate
}

// obscuresReception reports whether another report of r's lab suggests that r's reception time
// belongs to a different tube.
func obscuresReception(other *Resulted, otherUse int, r *Resulted, use int) bool {
	switch {
	case other.ReceivedAt == r.ReceivedAt:
		return otherUse != use
	case !other.IsFirst():
		return false
	case other.TestedAt < r.ReceivedAt:
		return otherUse == use // the label was received again after its test
	}
	return otherUse < use // the reception also fits an earlier use
}

// ReceivedBefore reports whether a result's tube was at its lab too early to hold a swab.
func (m *Resulted) ReceivedBefore(sampledAt int64) bool { return Stale(sampledAt, m.receivedBy()) }

// ReceivedIn returns the last use that fits r's reception time, or -1 if the reception precedes all uses.
func ReceivedIn(uses []Use, r *Resulted) int {
	if r.ReceivedAt == 0 {
		return len(uses) - 1
	}
	return useByTestTime(uses, r.receivedBy()+Skew.Milliseconds())
}

// mayBeOfNextUse reports whether r would count in its use, although it may be about a new tube whose
// swab has not arrived. A reception before the use's first test rules that out, except for an
// amendment, which affects everything that its lab tested at about the same time.
func mayBeOfNextUse(uses []Use, r *Resulted, results []Resulted) bool {
	use := claimant(uses, r)
	if r.IsFirst() {
		return !uses[use].isLate(r) && receivedAfterTest(uses, r, results, Apart, nil)
	}
	mayBeNewTube := func(m *Resulted) bool { return m.ReceivedAt == 0 || receivedAfterTest(uses, m, results, Skew, nil) }
	ownTubeMayBeNew := mayBeNewTube(r)
	return slices.ContainsFunc(results, func(other Resulted) bool {
		if other.TestedAt > r.TestedAt || claimant(uses, &other) != use {
			return false
		}
		if !ownTubeMayBeNew {
			amendsOther := r.Status != StatusFinal && bytes.Equal(other.Lab, r.Lab)
			if !amendsOther || !mayBeNewTube(&other) {
				return false
			}
		}
		return showsNextUse(uses, &other, results)
	})
}

// showsNextUse reports whether a result waits for a next use, or its label was received anew after a test.
// A tube may be booked in again for a rerun, or be handed to another lab, so those take a longer gap.
func showsNextUse(uses []Use, r *Resulted, results []Resulted) bool {
	if !r.IsFirst() {
		return receivedAfterTest(uses, r, results, Apart, r.Lab)
	}
	return uses[claimant(uses, r)].isLate(r) || receivedAfterTest(uses, r, results, Apart, nil) || receivedAfterTest(uses, r, results, Skew, r.Lab)
}

// receivedAfterTest reports whether r's tube was received more than gap after a test of its use
// by lab. A nil lab means any lab.
func receivedAfterTest(uses []Use, r *Resulted, results []Resulted, gap time.Duration, lab []byte) bool {
	use := claimant(uses, r)
	return slices.ContainsFunc(results, func(other Resulted) bool {
		if lab != nil && !bytes.Equal(other.Lab, lab) {
			return false
		}
		return r.ReceivedAt-other.testedAt() > gap.Milliseconds() && claimant(uses, &other) == use
	})
}
