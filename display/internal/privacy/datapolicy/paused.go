package datapolicy

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/disease"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
)

// maxOutage is the longest gap in the votes after which deletion resumes without operators. If the gap was
// really a wrong clock, a positive's swab still keeps its particulars for 16 days.
const maxOutage = 14 * retention.Day

// confirmedAt returns when the date and the orders were last confirmed, which ends a pause. Operators confirm
// them by publishing a policy. Where only swabs' particulars and bookings expire, nobody has asked for deletion,
// so nobody has to resume it: display confirms the present time itself, if its clock is credible.
func (h *Handler) confirmedAt(r machine.Reader, now int64) int64 {
	published := policiesOf(r).confirmed()
	if h.expiresEvidence(r, now) || !h.isCredible(now, retention.Votes(r)) {
		return published
	}
	return max(published, now)
}

// expiresEvidence reports whether records expire that a preservation order is meant to protect: by a policy,
// after an outbreak of another disease, or after an exchange with another province.
func (h *Handler) expiresEvidence(r machine.Reader, now int64) bool {
	hasPeriods := func(p policy) bool { return len(p.Periods) > 0 }
	hasFindings := func(o *outbreaks.Outbreak) bool { return o.Disease != disease.Covid }
	return slices.ContainsFunc(policiesOf(r).counting(now), hasPeriods) ||
		slices.ContainsFunc(h.board.In(r).Outbreaks, hasFindings) ||
		peers.Ever(r)
}

// isCredible reports whether the clock has not jumped since this process started, and shows a time at most
// maxOutage after a time that a carrier trusted.
func (h *Handler) isCredible(now int64, votes []retention.Vote) bool {
	jump := now - h.started - h.Clock.Elapsed().Milliseconds()
	if max(jump, -jump) > retention.Margin {
		return false
	}
	return slices.ContainsFunc(votes, func(v retention.Vote) bool {
		gap := now - v.Trusted
		return gap >= -retention.Margin && gap <= maxOutage
	})
}

// isPaused reports whether erasures must wait because the date or the orders are in doubt. A clock that is
// ahead would make every restriction and order look expired. And while a carrier's vote is paused, the records
// are kept, so the receipt could not promise a day for their deletion.
func isPaused(c *core.Core, r machine.Reader, started int64) bool {
	now, votes := c.Now(), retention.Votes(r)
	near := func(at int64) bool { return max(now-at, at-now) <= retention.Margin }
	if slices.ContainsFunc(votes, func(v retention.Vote) bool { return v.Paused() }) {
		return true
	}
	if near(policiesOf(r).confirmed()) {
		return false
	}
	// A vote without horizons accepts any clock, so it is no evidence of the date.
	votes = slices.DeleteFunc(votes, func(v retention.Vote) bool { return len(v.Horizons) == 0 })
	if len(votes) == 0 {
		return !near(started + c.Clock.Elapsed().Milliseconds())
	}
	return !slices.ContainsFunc(votes, func(v retention.Vote) bool { return near(v.Trusted) })
}
