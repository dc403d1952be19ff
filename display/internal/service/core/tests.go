package core

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/internal/store/stored"
	pb "qianma/middle-store/middlestorepb"
)

// labClockSkew is how far the clocks of a booth and a lab may differ. A result that precedes its swab by more than
// this cannot belong to the swab.
const labClockSkew = int64(time.Hour / time.Millisecond)

// The first bytes of the names of other provinces' tests. No barcode has them.
const (
	peerMark    = "@" // received from a peer
	enteredMark = "#" // entered by officers from a report
)

// OutsideTube returns a tube name for another province's test, so that the test can be discharged and
// appealed against like any other. id distinguishes the person's tests in that province.
func OutsideTube(province, id string, entered bool) string {
	if entered {
		return enteredMark + province + "-" + id
	}
	return peerMark + province + "-" + id
}

// IsOutside reports whether a tube's name comes from OutsideTube.
func IsOutside(tube string) bool {
	return strings.HasPrefix(tube, peerMark) || strings.HasPrefix(tube, enteredMark)
}

// SetLapse sets the time that TestOf returns as Lapses for an outside tube. It reuses the field Outlives,
// which otherwise only a middle store's tubes have.
func SetLapse(t *pb.Tube, at int64) { t.Outlives = at }

// TestOf converts a tube to an input of package colour.
func TestOf(t *pb.Tube) colour.Test {
	out := colour.Test{Single: t.Pool == 1, Pool: t.Pool, Sampled: t.SampledAt, Received: t.ReceivedAt, Reported: t.ReportedAt}
	if IsOutside(t.Tube) {
		out.Entered, out.Lapses = strings.HasPrefix(t.Tube, enteredMark), t.Outlives
		out.Province, _, _ = strings.Cut(t.Tube[1:], "-")
	}
	testedBeforeSwab := t.Outcome != pb.OutcomePending && t.TestedAt != 0 && t.TestedAt < t.SampledAt-labClockSkew
	switch {
	case t.Conflict || testedBeforeSwab:
		out.Outcome = colour.OutcomeConflict
	case t.Outcome <= pb.OutcomeInvalid:
		out.Outcome = colour.Outcome(t.Outcome)
	default: // an outcome from a newer build, which must not count as negative
		out.Outcome = colour.OutcomeInconclusive
	}
	return out
}

// Finding reports whether an outcome can colour a code: it is positive, inconclusive or conflicting. doubt
// is the number by which a discharge names that outcome (see stored.TestID).
func Finding(o colour.Outcome) (doubt uint32, found bool) {
	if o == colour.OutcomeInconclusive || o == colour.OutcomeConflict {
		return uint32(o), true
	}
	return 0, o == colour.OutcomePositive
}

// AppealedAs is like Finding, but gives a pool's outcomes their own numbers. So an appeal against a pool
// does not discharge the swab if it later turns out to be an individual positive.
func AppealedAs(t colour.Test) (doubt uint32, found bool) {
	switch {
	case t.Outcome == colour.OutcomePositive && !t.Single:
		return stored.DoubtPool, true
	case t.Outcome == colour.OutcomeConflict && !t.Single:
		return stored.DoubtPoolConflict, true
	}
	return Finding(t.Outcome)
}

// TestedAt returns when a tube was tested, or else reported. The time distinguishes the samplings of a
// reused barcode.
func TestedAt(t *pb.Tube) int64 { return cmp.Or(t.TestedAt, t.ReportedAt) }

// Findings returns the names of the lab results behind a test, separated by spaces. If the middle store
// supplies no names, it returns a substitute of the form "time.outcome".
func Findings(t *pb.Tube) string {
	if t.Findings != "" {
		return t.Findings
	}
	return fmt.Sprintf("%d.%d", TestedAt(t), TestOf(t).Outcome)
}

// RestsOn reports whether a test has any of the results that findings names.
func RestsOn(t *pb.Tube, findings string) bool {
	names := strings.Fields(findings)
	return slices.ContainsFunc(strings.Fields(Findings(t)), func(name string) bool { return slices.Contains(names, name) })
}

// IsOwn reports whether the tube has only this person's swab. A decision about a pool never applies to such
// a test.
func IsOwn(t *pb.Tube) bool { return t.Pool == 1 }

// Reaches reports whether an accepted appeal against findings applies to t, a swab in the same tube. If the
// findings are real names, t's current outcome does not matter, because an overruled result may count
// again. A substitute name (see Findings) must match, because a later result may have the same time.
func Reaches(t *pb.Tube, doubt uint32, findings string) bool {
	hasRealNames := findings != "" && !strings.Contains(findings, ".")
	noLongerPooled := stored.OfPool(doubt) && IsOwn(t)
	return !noLongerPooled && (hasRealNames || RestsOn(t, findings))
}

// Lifted returns those of a test's Findings that are discharged, and whether all are. hasDischarge looks up
// a discharge by the arguments of stored.TestID.
func Lifted(t *pb.Tube, hasDischarge func(tube string, at int64, doubt uint32) bool) (names []string, all bool) {
	found := strings.Fields(Findings(t))
	names = slices.DeleteFunc(found, func(name string) bool {
		result := stored.FindingOf(t.Tube, name)
		return !hasDischarge(result, 0, 0) && (IsOwn(t) || !hasDischarge(result, 0, stored.DoubtPool))
	})
	return names, len(names) == len(found)
}

// Discharged reports whether a discharge keeps a non-negative test from colouring the code. A discharge can
// name the test by the time of its swab, by the time of its result (since a swab's time may be corrected),
// or by all of its Findings.
func Discharged(t *pb.Tube, hasDischarge func(tube string, at int64, doubt uint32) bool) bool {
	doubt, found := Finding(TestOf(t).Outcome)
	dischargedAs := func(doubt uint32) bool {
		return hasDischarge(t.Tube, t.SampledAt, doubt) || hasDischarge(t.Tube, TestedAt(t), doubt|stored.ByResult)
	}
	switch {
	case !found:
		return false
	case dischargedAs(0), dischargedAs(doubt):
		return true
	case !IsOwn(t) && dischargedAs(stored.DoubtPool):
		return true
	}
	_, all := Lifted(t, hasDischarge)
	return all
}
