package tubeuse

import "time"

// Report is a lab's result, correction or withdrawal, without its outcome. An unknown time is 0.
type Report struct {
	Lab        []byte
	ReceivedAt int64 // when the tube reached the lab
	TestedAt   int64
	ReportedAt int64
	Revision   uint32

	Amends     bool // it is a correction or a withdrawal
	Withdrawn  bool // it is a withdrawal
	HasOutcome bool // false for a withdrawal, and for a result that an amendment supersedes
}

// IsFirst reports whether a result is no higher revision, correction or withdrawal.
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

// ReceivedBefore reports whether a result's tube was at its lab too early to hold a swab.
func (r *Report) ReceivedBefore(sampledAt int64) bool { return Stale(sampledAt, r.receivedBy()) }

// receivedBy returns the latest time that ReceivedAt may mean. Lab systems that keep only the
// day of reception write its midnight.
func (r *Report) receivedBy() int64 {
	if r.ReceivedAt == Midnight(r.ReceivedAt) {
		return r.ReceivedAt + (24 * time.Hour).Milliseconds() - 1
	}
	return r.ReceivedAt
}
