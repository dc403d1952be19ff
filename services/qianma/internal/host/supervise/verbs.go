package supervise

import (
	"context"
	"errors"
	"slices"
	"sync"
	"syscall"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
)

// killTimeout limits the wait for a killed process to exit.
const killTimeout = 10 * time.Second

// Do applies a verb to one process, and waits until the verb has taken effect or ctx ends.
func (s *Supervisor) Do(ctx context.Context, name string, v control.Verb) (control.Process, error) {
	k := s.find(name)
	if k == nil {
		return control.Process{}, problem.New(problem.NotFound, "no process is called "+name, "qianma processes lists the names")
	}
	err := s.apply(ctx, k, v)
	return k.snapshot(), err
}

// DoEach applies a verb to all selected processes concurrently.
func (s *Supervisor) DoEach(ctx context.Context, sel control.Selector, v control.Verb) ([]control.Process, error) {
	picked := s.pick(sel)
	if len(picked) == 0 {
		return nil, problem.New(problem.NotFound, "no process matches "+sel.String(), "qianma processes lists names, carriers and subsystems")
	}
	errs := make([]error, len(picked))
	var wg sync.WaitGroup
	for i, k := range picked {
		wg.Go(func() { errs[i] = s.apply(ctx, k, v) })
	}
	wg.Wait()
	out := make([]control.Process, len(picked))
	for i, k := range picked {
		out[i] = k.snapshot()
	}
	return out, errors.Join(errs...)
}

func (s *Supervisor) apply(ctx context.Context, k *keeper, v control.Verb) error {
	switch v {
	case control.Kill:
		return k.kill(ctx)
	case control.Stop:
		return k.stop(ctx)
	case control.Start:
		return k.start(ctx)
	case control.Restart:
		return k.restart(ctx)
	case control.Pause:
		return k.setPaused(ctx, syscall.SIGSTOP, true)
	case control.Resume:
		return k.setPaused(ctx, syscall.SIGCONT, false)
	}
	return problem.New(problem.Unsupported, "there is no verb "+string(v), "use kill, stop, start, restart, pause or resume")
}

// kill sends SIGKILL, which counts as a crash. It does nothing if the process is not running.
func (k *keeper) kill(ctx context.Context) error {
	c := k.current()
	if c == nil {
		return nil
	}
	if err := c.signal(syscall.SIGKILL); err != nil {
		return err
	}
	return k.awaitExit(ctx, c)
}

// stop terminates the process, and keeps it down until it is started explicitly.
func (k *keeper) stop(ctx context.Context) error {
	k.mu.Lock()
	k.wanted, k.startNow, k.stopped = false, false, true
	k.mu.Unlock()
	k.notify()
	c := k.awaitLaunch(true)
	if c == nil {
		return nil
	}
	return k.terminate(ctx, c)
}

// restart stops the process and starts it again without backoff.
func (k *keeper) restart(ctx context.Context) error {
	if c := k.awaitLaunch(true); c != nil {
		if err := k.terminate(ctx, c); err != nil {
			return err
		}
	}
	return k.start(ctx)
}

// awaitLaunch waits for a start in progress, which only writes a few files and forks. It returns the running
// process, or nil. With exitExpected, the process's next exit does not count as a crash.
func (k *keeper) awaitLaunch(exitExpected bool) *child {
	var c *child
	_ = k.s.waitFor(k.s.ctx, func() bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		if k.launching {
			return false
		}
		c = k.child
		if exitExpected && c != nil {
			k.exitExpected = true
		}
		return true
	})
	return c
}

// terminate sends SIGTERM, and SIGKILL after the grace period or when ctx ends. It waits for the exit.
func (k *keeper) terminate(ctx context.Context, c *child) error {
	k.mu.Lock()
	if k.child == c {
		k.setStateLocked(control.Stopping)
	}
	k.mu.Unlock()
	// A paused process handles SIGTERM only after SIGCONT.
	if err := errors.Join(c.signal(syscall.SIGTERM), c.signal(syscall.SIGCONT)); err != nil {
		return err
	}
	select {
	case <-c.gone:
	case <-ctx.Done():
		_ = c.signal(syscall.SIGKILL)
	case <-k.s.clock.After(k.s.tune.Grace):
		_ = c.signal(syscall.SIGKILL)
	}
	// A killed process exits at once, unless it is blocked on a hanging disk.
	bounded, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
	defer cancel()
	return k.awaitExit(bounded, c)
}

// awaitExit waits until the keeper has observed the exit of c.
func (k *keeper) awaitExit(ctx context.Context, c *child) error {
	return k.s.waitFor(ctx, func() bool { return k.current() != c })
}

// start starts the process regardless of holds and backoff, and waits until it runs or has failed.
func (k *keeper) start(ctx context.Context) error {
	if k.s.isClosing() {
		return problem.New(problem.Unavailable, "the province is being taken down", "wait, then: qianma up")
	}
	k.mu.Lock()
	old := k.child
	if old != nil && k.state != control.Stopping {
		k.mu.Unlock()
		return nil
	}
	k.wanted, k.startNow, k.died, k.fails = true, true, false, 0
	restartsBefore := k.restarts
	k.mu.Unlock()
	k.notify()
	var startErr error
	err := k.s.waitFor(ctx, func() bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		if k.child == nil && k.restarts > restartsBefore {
			startErr = problem.New(problem.Unavailable, k.spec.Name+" "+k.reason, "look at "+k.spec.Log)
		}
		started := k.child != nil && k.child != old
		return started || startErr != nil
	})
	return errors.Join(err, startErr)
}

// setPaused sends SIGSTOP or SIGCONT, and waits until /proc shows the new state.
func (k *keeper) setPaused(ctx context.Context, sig syscall.Signal, stopped bool) error {
	c := k.current()
	if c == nil {
		return problem.New(problem.Unavailable, k.spec.Name+" does not run", "start it first: qianma start "+k.spec.Name)
	}
	if err := c.signal(sig); err != nil {
		return err
	}
	for {
		u, err := inspect(c.PID)
		if err != nil || u.Ticks != c.Ticks || u.stopped == stopped {
			k.s.broadcastChange()
			return nil
		}
		select {
		case <-c.gone:
			return nil
		case <-k.s.clock.After(time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Hold suspends automatic restarts of the selected processes for d, or until Release if d is 0.
func (s *Supervisor) Hold(sel control.Selector, d time.Duration) []control.Hold {
	h := control.Hold{Selector: sel}
	if d > 0 {
		h.Until = s.clock.Now().Add(d)
	}
	s.mu.Lock()
	s.holds = slices.DeleteFunc(s.holds, func(o control.Hold) bool { return o.Selector == sel })
	s.holds = append(s.holds, h)
	s.mu.Unlock()
	s.log.Info("restarts of " + sel.String() + " are held off")
	return s.wakeAll()
}

// Release ends the holds that the selector covers entirely; the empty selector covers all. Processes that crashed
// during these holds are restarted.
func (s *Supervisor) Release(sel control.Selector) []control.Hold {
	s.mu.Lock()
	s.holds = slices.DeleteFunc(s.holds, func(h control.Hold) bool { return s.covers(sel, h.Selector) })
	s.mu.Unlock()
	s.log.Info("restarts of " + sel.String() + " are allowed again")
	return s.wakeAll()
}

// covers reports whether a matches every process that b matches.
func (s *Supervisor) covers(a, b control.Selector) bool {
	for _, k := range s.pick(b) {
		if !a.Match(k.spec.Name, k.spec.Carrier, k.spec.Subsystem) {
			return false
		}
	}
	return true
}

func (s *Supervisor) wakeAll() []control.Hold {
	for _, k := range s.keepers {
		k.notify()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.activeHoldsLocked()
}

// activeHoldsLocked drops the expired holds, and returns the others.
func (s *Supervisor) activeHoldsLocked() []control.Hold {
	now := s.clock.Now()
	s.holds = slices.DeleteFunc(s.holds, func(h control.Hold) bool {
		return !h.Until.IsZero() && !now.Before(h.Until)
	})
	return slices.Clone(s.holds)
}

// held reports whether a hold applies to the process. until is the earliest expiry of such a hold, or zero if none
// expires.
func (s *Supervisor) held(spec Spec) (held bool, until time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.activeHoldsLocked() {
		if !h.Match(spec.Name, spec.Carrier, spec.Subsystem) {
			continue
		}
		held = true
		if !h.Until.IsZero() && (until.IsZero() || h.Until.Before(until)) {
			until = h.Until
		}
	}
	return held, until
}

func (s *Supervisor) isClosing() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closing
}
