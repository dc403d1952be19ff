package datapolicy

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/service/core"
)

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
