package supervise

import (
	"time"

	"qianma/cluster/footprint"
	"qianma/services/qianma/internal/host/control"
)

// Two data centres share no processors, but the carriers of `qianma up` do. A carrier that restarts has a dozen
// processes to start and to catch up, and would starve the carrier that serves everybody meanwhile. So those
// processes start with a higher niceness, and regain their priority step by step once they are ready.
var rejoinSteps = [...]int{8, 4} // of niceness

// rejoinStep is how long a ready process stays at each step.
const rejoinStep = 3 * time.Second

// rejoins reports whether a process's subsystem is ready on this host at another carrier, but not at its own.
func (s *Supervisor) rejoins(spec *Spec) (otherServes bool) {
	for _, k := range s.keepers {
		k.mu.Lock()
		serves := k.spec.Subsystem == spec.Subsystem && k.state == control.Ready
		k.mu.Unlock()
		if serves && k.spec.Carrier == spec.Carrier {
			return false
		}
		otherServes = otherServes || serves
	}
	return otherServes
}

// yield sets a process's niceness to that of its spec plus steps.
func (k *keeper) yield(c *child, steps int) {
	renicing.Lock()
	defer renicing.Unlock()
	footprint.GiveWayForNow(c.PID, k.spec.Nice+steps)
}

// regainPriority lowers a ready process's niceness step by step to that of its spec.
// If the supervisor closes, it skips the waits between the steps.
func (k *keeper) regainPriority(c *child) {
	for i := range rejoinSteps {
		select {
		case <-k.s.clock.After(rejoinStep):
		case <-k.s.ctx.Done():
		case <-c.gone:
			return
		}
		next := 0
		if i+1 < len(rejoinSteps) {
			next = rejoinSteps[i+1]
		}
		k.yield(c, next)
	}
}
