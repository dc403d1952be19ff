package datapolicy

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/service/core"
)

// isPaused reports whether the date or the orders are in doubt. Nobody is erased then: a clock that is
// ahead ends every measure and order, and a paused vote keeps what a receipt would promise a day for.
func isPaused(c *core.Core, r machine.Reader, started int64) bool {
	now, votes := c.Now(), retention.Votes(r)
	near := func(at int64) bool { return max(now-at, at-now) <= retention.Margin }
	if slices.ContainsFunc(votes, func(v retention.Vote) bool { return v.Paused() }) {
		return true
	}
	if near(policiesOf(r).confirmed()) {
		return false
	}
	// A vote without a horizon believes any clock.
	votes = slices.DeleteFunc(votes, func(v retention.Vote) bool { return len(v.Horizons) == 0 })
	if len(votes) == 0 {
		return !near(started + c.Clock.Elapsed().Milliseconds())
	}
	return !slices.ContainsFunc(votes, func(v retention.Vote) bool { return near(v.Trusted) })
}
