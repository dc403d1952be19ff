package tubeuse

import (
	"bytes"
	"slices"
	"time"
)

// InDoubt is the rule Doubt: it reports whether r could belong to another use of its label.
// r still counts where PlacedAt puts it. results must exclude void results.
func (uses Uses[V]) InDoubt(r *Report, results, void []Report) bool {
	use := uses.Claimant(r)
	if use < 0 || uses.identifiesUse(r, results, void) {
		return false
	}
	if uses.ReceivedIn(r) < use {
		return true
	}
	// Other reports with the same testing time may settle the question.
	confirms := func(other Report) bool {
		if other.TestedAt != r.TestedAt || uses.Claimant(&other) != use {
			return false
		}
		return uses.identifiesUse(&other, results, void) && !uses.showsNextUse(&other, results)
	}
	contradicts := func(other Report) bool { return other.TestedAt == r.TestedAt && uses.Claimant(&other) != use }
	return !slices.ContainsFunc(slices.Concat(results, void), confirms) || slices.ContainsFunc(results, contradicts)
}

// identifiesUse reports whether r's own times leave no doubt about its use.
func (uses Uses[V]) identifiesUse(r *Report, results, void []Report) bool {
	use := uses.Claimant(r)
	latest := max(use, uses.OfSwab(r.TestedAt))
	switch {
	case uses.ReceivedIn(r) < use, uses.mayBeOfNextUse(r, results):
		return false
	case r.IsFirst(), latest < 1:
		return true
	}
	var firstInLatest, testedEarlierUse bool // by r's lab
	receptionIsClear := r.ReceivedAt != 0
	for i, other := range slices.Concat(results, void) {
		otherUse := uses.Claimant(&other)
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
func obscuresReception(other *Report, otherUse int, r *Report, use int) bool {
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

// ReceivedIn returns the last use that fits r's reception time, or -1 if the reception precedes all uses.
func (uses Uses[V]) ReceivedIn(r *Report) int {
	if r.ReceivedAt == 0 {
		return len(uses) - 1
	}
	return uses.byTestTime(r.receivedBy() + Skew.Milliseconds())
}

// mayBeOfNextUse reports whether r would count in its use, although it may be about a new tube whose
// swab has not arrived. A reception before the use's first test rules that out, except for an
// amendment, which affects everything that its lab tested at about the same time.
func (uses Uses[V]) mayBeOfNextUse(r *Report, results []Report) bool {
	use := uses.Claimant(r)
	if r.IsFirst() {
		return !uses.IsLate(use, r) && uses.receivedAfterTest(r, results, Apart, nil)
	}
	mayBeNewTube := func(m *Report) bool { return m.ReceivedAt == 0 || uses.receivedAfterTest(m, results, Skew, nil) }
	ownTubeMayBeNew := mayBeNewTube(r)
	return slices.ContainsFunc(results, func(other Report) bool {
		if other.TestedAt > r.TestedAt || uses.Claimant(&other) != use {
			return false
		}
		if !ownTubeMayBeNew {
			amendsOther := r.Amends && bytes.Equal(other.Lab, r.Lab)
			if !amendsOther || !mayBeNewTube(&other) {
				return false
			}
		}
		return uses.showsNextUse(&other, results)
	})
}

// showsNextUse reports whether a result waits for a next use, or its label was received anew after a test.
// A tube may be booked in again for a rerun, or be handed to another lab, so those take a longer gap.
func (uses Uses[V]) showsNextUse(r *Report, results []Report) bool {
	if !r.IsFirst() {
		return uses.receivedAfterTest(r, results, Apart, r.Lab)
	}
	return uses.IsLate(uses.Claimant(r), r) || uses.receivedAfterTest(r, results, Apart, nil) || uses.receivedAfterTest(r, results, Skew, r.Lab)
}

// receivedAfterTest reports whether r's tube was received more than gap after a test of its use
// by lab. A nil lab means any lab.
func (uses Uses[V]) receivedAfterTest(r *Report, results []Report, gap time.Duration, lab []byte) bool {
	use := uses.Claimant(r)
	return slices.ContainsFunc(results, func(other Report) bool {
		if lab != nil && !bytes.Equal(other.Lab, lab) {
			return false
		}
		return r.ReceivedAt-other.TestTime() > gap.Milliseconds() && uses.Claimant(&other) == use
	})
}
