package colour

import "cmp"

// Outcome is a tube's result.
type Outcome uint8

// The outcomes.
const (
	OutcomeNone         Outcome = 0 // no result yet
	OutcomeNegative     Outcome = 1
	OutcomePositive     Outcome = 2
	OutcomeInconclusive Outcome = 3
	OutcomeInvalid      Outcome = 4
	OutcomeConflict     Outcome = 5 // standing results contradict one another
)

// Test is one tube a person has a sample in. Times are Unix milliseconds; 0
// is "not known".
type Test struct {
	Single   bool // the person's own tube
	Pool     uint32
	Outcome  Outcome
	Sampled  int64
	Received int64
	Reported int64
	// Discharged is true if two officers have decided that the person has recovered, or have accepted an
	// appeal against the result. The test then no longer affects the colour.
	Discharged bool
	Entered    bool   // two officers entered it from a paper report
	Province   string // the province that made the test; "" for this province
	Lapses     int64  // when another province's test may be deleted; 0: it is kept while it matters
}

func (t *Test) lasts(until int64) bool { return t.Lapses == 0 || t.Lapses >= until }

// counted returns the time from which a test's validity counts. If that time is unknown, it falls back to an earlier
// step, which can only make the result older.
func (t *Test) counted(from string) int64 {
	switch {
	case from == FromReported && t.Reported != 0:
		return t.Reported
	case from != FromSampled && t.Received != 0:
		return t.Received
	}
	return t.Sampled
}

// ValidUntil returns the first moment at which a negative test is no longer valid.
func (rs *RuleSet) ValidUntil(t *Test) int64 {
	return rs.Grace.extend(t.counted(rs.Validity.CountedFrom) + rs.ready.validity)
}

// Status summarises a person's tests.
type Status uint8

// The statuses.
const (
	StatusNone Status = iota
	StatusPending
	StatusNegative
	StatusInconclusive
	StatusConflict
	StatusPoolPositive
	StatusPositive
)

var statusNames = [...]string{"none", "pending", "negative", "inconclusive", "conflict", "pool_positive_retest", "positive"}

// String is the status as the API shows it.
func (s Status) String() string { return statusNames[s] }

// assessment holds the tests that decide a person's status at one moment. A field is nil if there is no such test.
type assessment struct {
	positive       *Test // the newest positive of the person's own that still holds
	awaitingRetest *Test // a pool positive or a conflict that waits for a single retest
	lastAwaitingAt int64 // when the newest open tube was sampled: a retest must be later
	inconclusive   *Test // not yet followed by a result that decides
	negative       *Test // the newest by the time that counts
	invalid        *Test // the newest tube of all, and it could not be tested
	pending        *Test // the newest tube of all, and it has no result
	outlasted      *Test // a finding that stays only because its retest will be deleted too soon
}

// assess folds the tests, newest sampled first, into an assessment.
func (rs *RuleSet) assess(tests []Test, now int64) (s assessment) {
	for i := len(tests) - 1; i >= 0; i-- { // oldest first: later results decide over earlier ones
		t := &tests[i]
		if t.Sampled > now { // a sample of the future decides nothing
			continue
		}
		s.pending, s.invalid = nil, nil
		s.take(rs, t, now)
	}
	return s
}

// Colours reports whether tests[i] affects the colour, or would if it were the person's only finding. tests must be
// sorted newest first.
func (rs *RuleSet) Colours(tests []Test, i int, now int64) bool {
	var s assessment
	for ; i >= 0; i-- {
		if t := &tests[i]; t.Sampled <= now && (s == assessment{} || t.Outcome == OutcomeNegative) {
			s.take(rs, t, now)
		}
		if s.positive == nil && s.awaitingRetest == nil && s.inconclusive == nil {
			return false
		}
	}
	return true
}

func (s *assessment) take(rs *RuleSet, t *Test, now int64) {
	r := &rs.ready
	within := func(p span) bool { return !t.Discharged && now-t.Sampled < p.ms }
	switch t.Outcome {
	case OutcomeNone:
		s.pending = t
	case OutcomeInvalid:
		s.invalid = t
	case OutcomeInconclusive:
		if within(r.inconclusive) {
			s.inconclusive = t
		}
	case OutcomePositive:
		if t.Single && within(r.positive) {
			s.positive = t
		}
		if !t.Single && within(r.poolPositive) {
			s.reopen(rs, t)
		}
	case OutcomeConflict:
		if within(r.conflict) {
			s.reopen(rs, t)
		}
	case OutcomeNegative:
		s.takeNegative(rs, t)
	}
}

// takeNegative takes a negative. It never touches a positive of the person's own;
// it settles an open pool only where it is their own, sampled later.
func (s *assessment) takeNegative(rs *RuleSet, t *Test) {
	from := rs.Validity.CountedFrom
	if s.negative == nil || t.counted(from) >= s.negative.counted(from) {
		s.negative = t
	}
	isRetest := s.awaitingRetest != nil && t.Single && t.Sampled > s.lastAwaitingAt
	if isRetest && s.settles(t, s.awaitingRetest, s.lastAwaitingAt+max(rs.ready.poolPositive.ms, rs.ready.conflict.ms)) {
		s.awaitingRetest = nil
	}
	if s.inconclusive != nil && t.Sampled > s.inconclusive.Sampled && s.settles(t, s.inconclusive, s.inconclusive.Sampled+rs.ready.inconclusive.ms) {
		s.inconclusive = nil
	}
}

// receivedTestRetention is for how long after its swab a heard test is kept, however early its arrival is ended.
const receivedTestRetention = 14 * 24 * hour

// settles reports whether a retest will be kept for as long as a finding affects the colour.
// Otherwise the colour would return when the retest is deleted.
func (s *assessment) settles(retest, finding *Test, until int64) bool {
	if retest.Lapses == 0 {
		return true
	}
	retestKeptUntil := min(retest.Lapses, retest.Sampled+receivedTestRetention)
	findingCountsUntil := min(until, cmp.Or(finding.Lapses, until))
	deletedTogether := finding.Lapses != 0 && finding.Province == retest.Province
	if retestKeptUntil >= findingCountsUntil || deletedTogether {
		return true
	}
	s.outlasted = finding
	return false
}

// reopen records a tube that needs a retest. Of two, it keeps the higher level, and then the later.
func (s *assessment) reopen(rs *RuleSet, t *Test) {
	if s.awaitingRetest == nil || rs.openLevel(t) >= rs.openLevel(s.awaitingRetest) {
		s.awaitingRetest = t
	}
	s.lastAwaitingAt = max(s.lastAwaitingAt, t.Sampled)
}

func (rs *RuleSet) openLevel(t *Test) Level {
	if t.Outcome == OutcomeConflict {
		return rs.ready.conflict.level
	}
	return rs.ready.poolPositive.level
}

// status returns the highest-risk status that applies, and the test that decides it.
func (s *assessment) status() (Status, *Test) {
	switch {
	case s.positive != nil:
		return StatusPositive, s.positive
	case s.awaitingRetest != nil && s.awaitingRetest.Outcome == OutcomeConflict:
		return StatusConflict, s.awaitingRetest
	case s.awaitingRetest != nil:
		return StatusPoolPositive, s.awaitingRetest
	case s.inconclusive != nil:
		return StatusInconclusive, s.inconclusive
	case s.negative != nil:
		return StatusNegative, s.negative
	case s.pending != nil:
		return StatusPending, s.pending
	case s.invalid != nil:
		return StatusInconclusive, s.invalid
	}
	return StatusNone, nil
}
