package client

import "time"

// pacing makes a Loop wake less often when answers are slow. Each wake-up interrupts a server that shares the
// processor, and timing requests to a millisecond says nothing more about answers that take a second.
// The delays count as response time.
type pacing struct {
	typical time.Duration // a moving average of the time from sending a request to its answer
}

// maxPacingDelay is half of the delay at which the driver counts an arrival as late.
const maxPacingDelay = 5 * time.Millisecond

func (p *pacing) answered(took time.Duration) { p.typical += (took - p.typical) / 64 }

// sleep returns how long the Loop waits, and for how long answers do not end that wait. A request
// may start late by a hundredth of the typical time, and an answer may be read late by a quarter.
func (p *pacing) sleep(wait, gather time.Duration) (longest, shortest time.Duration) {
	if wait == 0 || gather == 0 {
		return wait, gather
	}
	return max(wait, min(p.typical/100, maxPacingDelay)), max(gather, min(p.typical/4, maxPacingDelay))
}
