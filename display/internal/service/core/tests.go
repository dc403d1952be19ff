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

// skew is how far the clocks of a booth and a lab may be apart: a result
// tested earlier than that before the swab cannot be about it.
const skew = int64(time.Hour / time.Millisecond)

// The first bytes of the names of other provinces' tests. No barcode has them.
const (
	heardMark   = "@"
	enteredMark = "#"
)

// OutsideTube names another province's test, so that it can be discharged and appealed against like any other.
// The id tells it from the person's other tests there.
func OutsideTube(province, id string, entered bool) string {
	if entered {
		return enteredMark + province + "-" + id
	}
	return heardMark + province + "-" + id
}

// IsOutside reports whether OutsideTube has made a name.
func IsOutside(tube string) bool {
	return strings.HasPrefix(tube, heardMark) || strings.HasPrefix(tube, enteredMark)
}

// SetLapse gives an outside tube its colour.Test.Lapses, in a field that only the tubes of a store use otherwise.
func SetLapse(t *pb.Tube, at int64) { t.Outlives = at }

// TestOf is a tube as package colour takes it.
func TestOf(t *pb.Tube) colour.Test {
	out := colour.Test{Single: t.Pool == 1, Pool: t.Pool, Sampled: t.SampledAt, Received: t.ReceivedAt, Reported: t.ReportedAt}
	if IsOutside(t.Tube) {
		out.Entered, out.Lapses = strings.HasPrefix(t.Tube, enteredMark), t.Outlives
		out.Province, _, _ = strings.Cut(t.Tube[1:], "-")
	}
	testedBeforeSwab := t.Outcome != pb.OutcomePending && t.TestedAt != 0 && t.TestedAt < t.SampledAt-skew
	switch {
	case t.Conflict || testedBeforeSwab:
		out.Outcome = colour.OutcomeConflict
	case t.Outcome <= pb.OutcomeInvalid:
		out.Outcome = colour.Outcome(t.Outcome)
	default: // an outcome of a newer build: nothing that proves anything
		out.Outcome = colour.OutcomeInconclusive
	}
	return out
}

// Finding reports whether an outcome can colour a code, and how discharges number it.
func Finding(o colour.Outcome) (doubt uint32, found bool) {
	if o == colour.OutcomeInconclusive || o == colour.OutcomeConflict {
		return uint32(o), true
	}
	return 0, o == colour.OutcomePositive
}

// AppealedAs is Finding for an appeal. One against a pool does not reach the positive of the same
// swab, should that turn out to be a single one.
func AppealedAs(t colour.Test) (doubt uint32, found bool) {
	switch {
	case t.Outcome == colour.OutcomePositive && !t.Single:
		return stored.DoubtPool, true
	case t.Outcome == colour.OutcomeConflict && !t.Single:
		return stored.DoubtPoolConflict, true
	}
	return Finding(t.Outcome)
}

// TestedAt tells the results of a barcode apart: each moment belongs to one use of it.
func TestedAt(t *pb.Tube) int64 { return cmp.Or(t.TestedAt, t.ReportedAt) }

// Findings names the results that a test rests on, with spaces between. Where the middle store
// names none, the time of the result and its outcome do.
func Findings(t *pb.Tube) string {
	if t.Findings != "" {
		return t.Findings
	}
	return fmt.Sprintf("%d.%d", TestedAt(t), TestOf(t).Outcome)
}

// RestsOn reports whether a test rests on one of some Findings.
func RestsOn(t *pb.Tube, findings string) bool {
	names := strings.Fields(findings)
	return slices.ContainsFunc(strings.Fields(Findings(t)), func(name string) bool { return slices.Contains(names, name) })
}

// IsOwn reports whether a test is of the person's single swab. No decision about a pool reaches it, whatever its outcome.
func IsOwn(t *pb.Tube) bool { return t.Pool == 1 }

// Reaches reports whether the acceptance of an appeal against some Findings is for a swab in their tube. Its
// outcome does not matter, since a result that is overruled may count again. But a later one may have the same time.
func Reaches(t *pb.Tube, doubt uint32, findings string) bool {
	named := findings != "" && !strings.Contains(findings, ".")
	noLongerPooled := stored.OfPool(doubt) && IsOwn(t)
	return !noLongerPooled && (named || RestsOn(t, findings))
}

// Lifted are those of a test's Findings that a discharge names, and whether that is all.
func Lifted(t *pb.Tube, held func(tube string, at int64, doubt uint32) bool) (names []string, all bool) {
	found := strings.Fields(Findings(t))
	names = slices.DeleteFunc(found, func(name string) bool {
		result := stored.FindingOf(t.Tube, name)
		return !held(result, 0, 0) && (IsOwn(t) || !held(result, 0, stored.DoubtPool))
	})
	return names, len(names) == len(found)
}

// Discharged reports whether a test colours no more, whatever its outcome: held has a discharge of its swab or,
// since the time of that may be corrected, of its result; or all that was found in it is Lifted.
func Discharged(t *pb.Tube, held func(tube string, at int64, doubt uint32) bool) bool {
	doubt, found := Finding(TestOf(t).Outcome)
	dischargedAs := func(doubt uint32) bool {
		return held(t.Tube, t.SampledAt, doubt) || held(t.Tube, TestedAt(t), doubt|stored.ByResult)
	}
	switch {
	case !found:
		return false
	case dischargedAs(0), dischargedAs(doubt):
		return true
	case !IsOwn(t) && dischargedAs(stored.DoubtPool):
		return true
	}
	_, all := Lifted(t, held)
	return all
}
