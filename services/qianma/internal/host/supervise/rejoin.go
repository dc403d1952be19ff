package supervise

import (
	"slices"
	"time"

	"qianma/cluster/footprint"
	"qianma/services/qianma/internal/host/control"
)

// Under `qianma up`, both carriers share one machine's CPUs. When a carrier restarts, a dozen processes start and catch
// up at once, and would starve the other carrier, which serves everybody meanwhile. So the restarting processes
// begin with a higher niceness, and regain their priority step by step once they are ready.
var rejoinSteps = [...]int{8, 4} // added to the spec's niceness

// A ready process stays at each step for rejoinStep. It repeats the last step while its carrier is still starting,
// up to rejoinStepsMax times.
const (
	rejoinStep     = 3 * time.Second
	rejoinStepsMax = 10
)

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

// regainPriority lowers a ready process's niceness in two steps to that of its spec.
func (k *keeper) regainPriority(c *child) {
	if !k.awaitStep(c) {
		return
	}
	k.yield(c, rejoinSteps[1])
	for range rejoinStepsMax {
		if !k.awaitStep(c) {
			return
		}
		if !k.s.isStarting(k.spec.Carrier) {
			break
		}
	}
	k.yield(c, 0)
}

// awaitStep waits for rejoinStep, or until the supervisor closes. It reports false if the process has ended.
func (k *keeper) awaitStep(c *child) bool {
	select {
	case <-k.s.clock.After(rejoinStep):
	case <-k.s.ctx.Done():
	case <-c.gone:
		return false
	}
	return true
}

// isStarting reports whether any process of a carrier runs, but has not been ready yet. It stands for "the carrier
// is catching up": nucleic is ready as soon as it takes writes, but a middle store only once it has caught up.
func (s *Supervisor) isStarting(carrier string) bool {
	return slices.ContainsFunc(s.keepers, func(k *keeper) bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		return k.spec.Carrier == carrier && k.state == control.Starting
	})
}
