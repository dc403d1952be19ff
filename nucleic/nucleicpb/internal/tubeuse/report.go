package tubeuse

import "time"

// Report is a lab's result, correction or withdrawal, without its outcome. An unknown time is 0.
type Report struct {
	Lab        []byte
	ReceivedAt int64 // when the tube reached the lab
	TestedAt   int64
	ReportedAt int64
	Revision   uint32

	Amends     bool // the report is a correction or a withdrawal
	Withdrawn  bool // the report is a withdrawal
	HasOutcome bool // false for a withdrawal, and for a result that an amendment supersedes
}

// IsFirst reports whether r is an original result: not a higher revision, a correction or a withdrawal.
func (r *Report) IsFirst() bool { return r.Revision <= 1 && !r.Amends }

// TestTime returns the time of the test, or of the report if the lab gave no other.
func (r *Report) TestTime() int64 {
	if r.TestedAt != 0 {
		return r.TestedAt
	}
	return r.ReportedAt
}

func (r *Report) testedBetween(from, until int64) bool {
	return from <= r.TestedAt && r.TestedAt < until
}

// ReceivedBefore reports whether r's tube reached its lab too early to contain a swab taken at sampledAt.
func (r *Report) ReceivedBefore(sampledAt int64) bool { return Stale(sampledAt, r.receivedBy()) }

// receivedBy returns the latest time that ReceivedAt may mean. Lab systems that keep only the
// day of reception write its midnight.
func (r *Report) receivedBy() int64 {
	if r.ReceivedAt == Midnight(r.ReceivedAt) {
		return r.ReceivedAt + (24 * time.Hour).Milliseconds() - 1
	}
	return r.ReceivedAt
}
