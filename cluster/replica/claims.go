package replica

import "time"

// A claim is a call without commands: it only reserves an idempotency key. An uploader's batch,
// whose key is not a UUID, sends its commands after two claims, and would wait for three batching
// rounds. Claims therefore skip their round while they are rare. Frequent claims wait like other
// calls, because each would cost an entry.
const (
	claimSpacing = 125 * time.Millisecond // claims are rare if their mean interval is at least this
	claimBurst   = 8 * claimSpacing
)

// claimRate is a leaky bucket that every claim fills, expedited or not. A sustained stream of
// claims therefore keeps it full.
type claimRate struct{ emptyAt time.Time }

// add counts a claim, and reports whether claims are rare.
func (r *claimRate) add(now time.Time) (rare bool) {
	level := min(max(r.emptyAt.Sub(now), 0)+claimSpacing, 2*claimBurst)
	r.emptyAt = now.Add(level)
	return level <= claimBurst
}
