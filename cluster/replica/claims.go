package replica

import "time"

// A claim is a call without commands: it only reserves an idempotency key. A batch of the uploader, whose key is
// no UUID, sends its commands after two claims, and would wait for three rounds. So claims skip their round while
// they are rare. Frequent claims wait like other calls, because each would cost an entry.
const (
	claimSpacing = 125 * time.Millisecond // the mean interval down to which claims are rare
	claimBurst   = 8 * claimSpacing
)

// claimRate is a leaky bucket that every claim fills, hurried or not. A lasting crowd of claims therefore keeps it full.
type claimRate struct{ emptyAt time.Time }

// add counts a claim, and reports whether claims are rare.
func (r *claimRate) add(now time.Time) (rare bool) {
	level := min(max(r.emptyAt.Sub(now), 0)+claimSpacing, 2*claimBurst)
	r.emptyAt = now.Add(level)
	return level <= claimBurst
}
