package supervise

import (
	"time"

	"qianma/cluster/footprint"
	"qianma/services/qianma/internal/host/control"
)

// Under `qianma up`, both carriers share one machine's CPUs. When a carrier restarts, a dozen processes start and catch
// up at once, and would starve the other carrier, which serves everybody meanwhile. So the restarting processes
// begin with a higher niceness, and regain their priority step by step once they are ready.
var rejoinSteps = [...]int{8, 4} // added to the spec's niceness

// rejoinStep is how long a ready process stays at each step.
const rejoinStep = 3 * time.Second

// rejoins reports whether this host has a ready process of the spec's subsystem at another carrier, and none at the spec's carrier.
// A process with a negative niceness never counts: a code server takes phones as soon as it listens, and would refuse them
// if it yielded. Serving them costs the host no more than at the other carrier.
func (s *Supervisor) rejoins(spec *Spec) (otherServes bool) {
	if spec.Nice < 0 {
		return false
	}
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
// Once the supervisor is closing, the steps follow without a wait.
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
