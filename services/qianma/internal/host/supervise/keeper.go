package supervise

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"qianma/services/qianma/internal/host/control"
)

// keeper supervises one process. Only its goroutine starts the process and observes the exit. Verbs change the
// desired state, send signals, and wait for that goroutine.
type keeper struct {
	s    *Supervisor
	spec Spec
	wake chan struct{} // capacity 1; signals that decide may give another result

	mu           sync.Mutex // protects the fields below
	wanted       bool
	stopped      bool // stopped on request; only a verb starts it again
	startNow     bool // the next start ignores holds and backoff
	launching    bool // a start is in progress
	exitExpected bool // the process was asked to stop, so its exit is not a crash
	died         bool // crashed since the last explicit start, so holds apply
	notBefore    time.Time
	fails        int // consecutive crashes, reset after Tuning.Steady
	restarts     int
	state        control.State
	since        time.Time
	reason       string
	clockOffset  *time.Duration // the process's clock minus ours at the last probe; nil if unknown
	child        *child
	dir          os.FileInfo // the data directory as it was when the process started
	sample       usage
	sampled      time.Time
	cores        float64
}

func newKeeper(s *Supervisor, spec Spec) *keeper {
	k := &keeper{s: s, spec: spec, wake: make(chan struct{}, 1), state: control.Pending, since: s.clock.Now()}
	if spec.Idle {
		k.state = control.Stopped
	}
	return k
}

func (k *keeper) notify() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// enable marks the process as wanted, unless it was stopped on request.
func (k *keeper) enable() {
	k.mu.Lock()
	k.wanted = k.wanted || !k.stopped
	k.mu.Unlock()
	k.notify()
}

// adopt takes over the process if it runs.
func (k *keeper) adopt(running map[string]Identity) {
	id, ok := running[k.spec.Name]
	if !ok {
		return
	}
	c, err := adopt(k.s.ctx, id)
	if err != nil {
		return // the process has exited meanwhile
	}
	k.wanted = true
	k.setChild(c)
	k.logEvent(slog.LevelInfo, fmt.Sprintf("runs already (pid %d): adopted", c.PID))
}

// run starts and restarts the process until the supervisor closes.
func (k *keeper) run() {
	if c := k.current(); c != nil {
		k.monitor(c)
	}
	for k.awaitStart() {
		c, err := k.launch()
		if err != nil {
			k.scheduleRestart("cannot be started: " + err.Error())
			continue
		}
		k.monitor(c)
	}
}

// awaitStart blocks until the process should be started. It returns false once the supervisor closes.
func (k *keeper) awaitStart() bool {
	for k.s.ctx.Err() == nil {
		start, wait := k.decide()
		if start {
			return true
		}
		var timer <-chan time.Time
		if wait > 0 {
			timer = k.s.clock.After(wait)
		}
		select {
		case <-timer:
		case <-k.wake:
		case <-k.s.ctx.Done():
		}
	}
	return false
}

// decide reports whether to start the process now. If not, wait is the time until the next decision, or 0 to wait
// for notify.
func (k *keeper) decide() (start bool, wait time.Duration) {
	held, until := k.s.held(k.spec)
	now := k.s.clock.Now()
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case !k.wanted:
		if k.state != control.Pending || k.stopped {
			k.setStateLocked(control.Stopped)
		}
		return false, 0
	case k.startNow:
		k.launching = true
		return true, 0
	case k.died && held:
		k.setStateLocked(control.Held)
		if until.IsZero() {
			return false, 0
		}
		return false, max(time.Millisecond, until.Sub(now))
	case now.Before(k.notBefore):
		k.setStateLocked(control.Backoff)
		return false, k.notBefore.Sub(now)
	}
	k.launching = true
	return true, 0
}

// launch prepares and starts the process.
func (k *keeper) launch() (*child, error) {
	k.mu.Lock()
	k.startNow, k.exitExpected = false, false
	k.mu.Unlock()
	if k.spec.Prepare != nil {
		if err := k.spec.Prepare(); err != nil {
			return nil, err
		}
	}
	c, err := spawn(&k.spec)
	if err != nil {
		return nil, err
	}
	if c.yields = k.s.rejoins(&k.spec); c.yields {
		k.yield(c, rejoinSteps[0])
	}
	k.setChild(c)
	return c, nil
}

// setChild records a started or adopted process, and applies its resource limits.
func (k *keeper) setChild(c *child) {
	dir, _ := os.Stat(k.spec.Dir)
	if k.spec.MemoryLimit != nil {
		c.memoryLimit = k.spec.MemoryLimit()
	}
	k.confine(c)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.child, k.dir, k.sample, k.cores = c, dir, usage{}, 0
	k.launching = false
	k.startNow = false // this start also satisfies requests made during the launch
	k.setStateLocked(control.Starting)
}

// setStateLocked changes the state. Setting the same state again keeps its timestamp.
func (k *keeper) setStateLocked(state control.State) {
	if k.state == state {
		return
	}
	k.state, k.since = state, k.s.clock.Now()
	k.s.broadcastChange()
}

// monitor probes the process until it exits, and then handles the exit.
func (k *keeper) monitor(c *child) {
	var probe sync.WaitGroup
	probe.Go(func() { k.probe(c) })
	defer probe.Wait()
	select {
	case <-c.gone:
		if k.s.ctx.Err() == nil { // otherwise the supervisor has stopped watching, and the process may still run
			k.handleExit(c)
		}
	case <-k.s.ctx.Done():
	}
}

// handleExit records an exit. An exit that was not requested counts as a crash.
func (k *keeper) handleExit(c *child) {
	k.mu.Lock()
	exitExpected, reason := k.exitExpected || !k.wanted, cmp.Or(c.killedFor, c.exit)
	steady := k.s.clock.Now().Sub(c.started) >= k.s.tune.Steady
	if steady {
		k.fails = 0
	}
	if exitExpected {
		k.child, k.reason, k.exitExpected = nil, "", false
		k.setStateLocked(control.Stopped)
	}
	k.mu.Unlock()
	_ = c.process.Release()
	if exitExpected {
		k.logEvent(slog.LevelInfo, "stopped")
		return
	}
	if last := crashMessage(k.spec.Log); c.left && last != "" {
		reason += ": " + last
	}
	k.scheduleRestart(reason)
}

// scheduleRestart records a crash or a failed start, and sets the time of the next attempt.
func (k *keeper) scheduleRestart(reason string) {
	held, _ := k.s.held(k.spec)
	k.mu.Lock()
	wait := backoff(k.fails, k.s.tune.BackoffMin, k.s.tune.BackoffMax, rand.Float64())
	k.fails++
	k.restarts++
	k.died, k.child, k.launching, k.reason = true, nil, false, reason
	k.notBefore = k.s.clock.Now().Add(wait)
	state, next := control.Backoff, "starts again in "+wait.Round(10*time.Millisecond).String()
	if held {
		state, next = control.Held, "a hold keeps it down"
	}
	k.setStateLocked(state)
	k.s.broadcastChange() // waiters must see the failed attempt even if the state is unchanged
	k.mu.Unlock()
	k.logEvent(slog.LevelWarn, reason+"; "+next)
}

// backoff returns the delay after n earlier consecutive crashes. It doubles from least up to most. The random r in
// [0,1) adds ±25% jitter, so that processes that crash together do not restart together.
func backoff(n int, least, most time.Duration, r float64) time.Duration {
	wait := most
	if n < 30 && least<<n < most {
		wait = least << n
	}
	return wait*3/4 + time.Duration(r*float64(wait)/2)
}

func (k *keeper) current() *child {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.child
}

// snapshot returns the process's state for the control API.
func (k *keeper) snapshot() control.Process {
	k.mu.Lock()
	defer k.mu.Unlock()
	p := control.Process{
		Name: k.spec.Name, Carrier: k.spec.Carrier, Subsystem: k.spec.Subsystem,
		State: k.state, Since: k.since, Restarts: k.restarts, Reason: k.reason,
		CPU: k.cores, HTTP: k.spec.HTTP, Log: k.spec.Log, Dir: k.spec.Dir,
	}
	if k.child == nil {
		return p
	}
	p.PID, p.Started = k.child.PID, k.child.started
	if u, err := inspect(p.PID); err == nil && u.Ticks == k.child.Ticks {
		p.RSS, p.CPUTime = u.rss, u.cpu.Seconds()
		if u.stopped {
			p.State = control.Paused
		}
	}
	return p
}

func (k *keeper) logEvent(level slog.Level, text string) {
	k.s.log.Log(k.s.ctx, level, k.spec.Name+" "+text, "process", k.spec.Name)
}
