package nucleicpb

import (
	"bytes"
	"time"
)

// Verdict is the combined outcome of one tube's results. The zero Verdict means no results. Results may be added
// in any order, and repeatedly.
type Verdict struct {
	// Outcome is the outcome of the highest revision that is not void;
	// OutcomeConflict when that revision has several, OutcomePending when
	// there is none.
	Outcome  Outcome
	Revision uint32
	// The times of the counted result that was reported first.
	ReceivedAt, TestedAt, ReportedAt int64
}

// Add counts one result that is not void.
func (v *Verdict) Add(r *Resulted) {
	switch {
	case v.Outcome == OutcomePending || r.Revision > v.Revision:
		*v = Verdict{r.Outcome, r.Revision, r.ReceivedAt, r.TestedAt, r.ReportedAt}
		return
	case r.Revision < v.Revision:
		return
	case r.Outcome != v.Outcome:
		v.Outcome = OutcomeConflict
	}
	if r.before(v) {
		v.ReceivedAt, v.TestedAt, v.ReportedAt = r.ReceivedAt, r.TestedAt, r.ReportedAt
	}
}

// before orders a result's times against the ones kept: by report, then by
// test, then by reception, so that the choice is the same in any order.
func (m *Resulted) before(v *Verdict) bool {
	switch {
	case m.ReportedAt != v.ReportedAt:
		return m.ReportedAt < v.ReportedAt
	case m.TestedAt != v.TestedAt:
		return m.TestedAt < v.TestedAt
	}
	return m.ReceivedAt < v.ReceivedAt
}

// Test is one swab of one person, with the outcome of its tube.
type Test struct {
	Tube       []byte
	Pool       Pool  // as the person's own registration says
	SampledAt  int64 // all times in Unix milliseconds
	ReceivedAt int64
	TestedAt   int64
	ReportedAt int64
	Outcome    Outcome // of the tube's Verdict
}

// Counts returns the outcome for this swab. A result older than the swab is a conflict that an operator must
// review.
func (t *Test) Counts() Outcome {
	if t.Outcome != OutcomePending && Stale(t.SampledAt, t.TestedAt) {
		return OutcomeConflict
	}
	return t.Outcome
}

// Basis is the time from which the validity of a test is counted.
type Basis uint8

// The times a rule may count from.
const (
	SinceSampled Basis = iota
	SinceReceived
	SinceReported
)

var basisNames = [...]string{"sampled", "received", "reported"}

// String is the basis as configuration writes it.
func (b Basis) String() string { return name(basisNames[:], int(b)) }

// Since returns the time from which the test's validity counts. If the chosen time was not given, it returns the sampling
// time, the earliest of the three, so a missing time never makes a test look younger.
func (t *Test) Since(b Basis) int64 {
	switch {
	case b == SinceReceived && t.ReceivedAt != 0:
		return t.ReceivedAt
	case b == SinceReported && t.ReportedAt != 0:
		return t.ReportedAt
	}
	return t.SampledAt
}

// Within reports whether now (Unix milliseconds) is inside the window that the
// test opened.
func (t *Test) Within(b Basis, now int64, window time.Duration) bool {
	return now-t.Since(b) < window.Milliseconds()
}

// Standing is a person's status after all their tests.
type Standing uint8

// The standings. The names cross the wire; they never change.
const (
	None               Standing = 0 // never tested
	Pending            Standing = 1 // tested, nothing decided
	Negative           Standing = 2
	PoolPositiveRetest Standing = 3 // was in a positive pool; a single retest is needed
	Positive           Standing = 4 // the person's own single test is positive
	Contested          Standing = 5 // results contradict one another
)

var standingNames = [...]string{"none", "pending", "negative", "pool_positive_retest", "positive", "conflict"}

// String is the standing's name on the wire.
func (s Standing) String() string { return name(standingNames[:], int(s)) }

// Stand computes a person's standing from their tests, and returns the index of
// the deciding test, or -1 if there are no tests. The order of the list and
// duplicates in it do not matter.
//
// Tests are applied in sampling order. Among tests sampled at the same instant
// the most severe is applied last, so that only a later test can clear a
// result. For each test:
//
//   - A single negative or positive decides, because it is the person's own. But
//     a single positive sampled at or after since remains whatever follows, as
//     it does for the colour of the person's code.
//   - A pool's negative covers its members, but does not clear a positive, a
//     positive pool or a conflict: only a single test does.
//   - A pool's positive requires a single retest, unless the person's own test
//     is already positive.
//   - A conflict remains until a later test resolves it, and never replaces a
//     more severe standing.
//   - An inconclusive test detected something: it ends an earlier negative and
//     decides nothing. An invalid or pending test detected nothing, and keeps
//     the earlier result.
func Stand(tests []Test, since int64) (Standing, int) {
	var room [16]int
	order := sortTests(room[:0], tests)
	standing, by := None, -1
	for _, i := range order {
		if standing == Positive && tests[by].SampledAt >= since && tests[i].Counts() == OutcomeNegative {
			continue
		}
		if next, decides := applyTest(standing, &tests[i]); decides {
			standing, by = next, i
		}
	}
	return standing, by
}

// applyTest applies one test to a standing. decides is false if the test leaves the standing unchanged.
func applyTest(s Standing, t *Test) (next Standing, decides bool) {
	grave := s == Positive || s == PoolPositiveRetest || s == Contested
	single := t.Pool.Single()
	switch t.Counts() {
	case OutcomeNegative:
		return Negative, single || !grave
	case OutcomePositive:
		if single {
			return Positive, true
		}
		return PoolPositiveRetest, s != Positive
	case OutcomeConflict:
		return Contested, s != Positive && (single || s != PoolPositiveRetest)
	case OutcomeInconclusive:
		return Pending, !grave
	}
	return Pending, s == None || s == Pending
}

// sortTests appends the indexes of the tests in the order in which Stand applies them. People have few tests, so
// insertion sort is fastest.
func sortTests(order []int, tests []Test) []int {
	for i := range tests {
		order = append(order, i)
		for j := i; j > 0 && earlier(&tests[order[j]], &tests[order[j-1]]); j-- {
			order[j], order[j-1] = order[j-1], order[j]
		}
	}
	return order
}

func earlier(a, b *Test) bool {
	switch {
	case a.SampledAt != b.SampledAt:
		return a.SampledAt < b.SampledAt
	case a.severity() != b.severity():
		return a.severity() < b.severity()
	case a.Pool != b.Pool:
		return a.Pool < b.Pool
	}
	return bytes.Compare(a.Tube, b.Tube) < 0
}

func (t *Test) severity() int {
	switch t.Counts() {
	case OutcomePending:
		return 0
	case OutcomeInvalid:
		return 1
	case OutcomeNegative:
		return 2
	case OutcomeInconclusive:
		return 3
	case OutcomeConflict:
		return 4
	}
	if t.Pool.Single() {
		return 6
	}
	return 5
}
