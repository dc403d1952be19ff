package fault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"qianma/cluster/clock"
	"qianma/internal/admin"
)

// acts maps the name of each action to its implementation.
var acts = map[string]func(context.Context, *admin.World, Action) error{
	"hold":             func(ctx context.Context, w *admin.World, a Action) error { return w.Hold(ctx, a.On, a.For.D()) },
	"release":          func(ctx context.Context, w *admin.World, a Action) error { return w.Release(ctx, a.On) },
	"kill":             supervisorAction("kill"),
	"pause":            supervisorAction("pause"),
	"restart":          supervisorAction("restart"),
	"resume":           resume,
	"start":            startIfDown,
	"wipe":             wipe,
	"halve-streams":    halveStreams,
	"flip":             flip,
	"rule":             func(ctx context.Context, w *admin.World, a Action) error { return w.SetRule(ctx, *a.Rule, a.For.D()) },
	"unrule":           func(ctx context.Context, w *admin.World, a Action) error { return w.RemoveRule(ctx, a.Path) },
	"flap":             flapping,
	"member-add":       memberAdd,
	"member-remove":    memberRemove,
	"harm":             setPacketRule,
	"squeeze":          squeeze,
	"unsqueeze":        unsqueeze,
	"unharm":           func(ctx context.Context, w *admin.World, a Action) error { return w.Wire().Remove(ctx, *a.Harm) },
	"rotate-authority": rotate,
	"publish":          publish,
	"expire":           expire,
	"renew":            renew,
	"revoke":           revokePass,
	// Checks that verify the state of the system:
	"ready":     awaitReady,
	"unheld":    checkNoHold,
	"unruled":   checkNoRule,
	"certified": checkCertificates,
	"revoked":   checkRevoked,
	"harmed":    checkPacketRule,
	"votes":     awaitVoter,

	"squeezed":   checkSqueezed,
	"unsqueezed": checkUnsqueezed,
	"unharmed":   checkNoPacketRule,
}

// cancellable lists the actions that wait. Only these actions stop when their context ends.
var cancellable = map[string]bool{"ready": true, "flap": true, "votes": true, "member-add": true}

// Act performs one action. An action that changes something ignores cancellation, because if it were abandoned half way,
// it could still take effect after its undo. The timeouts of admin.World bound it instead.
func Act(ctx context.Context, w *admin.World, a Action) error {
	act := acts[a.Do]
	if act == nil {
		return fmt.Errorf("nobody knows how to %s", a.Do)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if !cancellable[a.Do] {
		ctx = context.WithoutCancel(ctx)
	}
	if err := act(ctx, w, a); err != nil {
		return fmt.Errorf("%s: %w", a, err)
	}
	return nil
}

// ActAll does actions in order and stops at the first that fails.
func ActAll(ctx context.Context, w *admin.World, list []Action) error {
	for _, a := range list {
		if err := Act(ctx, w, a); err != nil {
			return err
		}
	}
	return nil
}

// retryEvery is the pause between two attempts to undo a fault.
const retryEvery = 500 * time.Millisecond

// Undo undoes a plan and verifies the undo against the system. It runs every undo action even if one fails, and
// repeats them until the system shows that the fault is gone, or ctx ends. It returns the error of the last complete
// attempt, because an attempt that ctx cut short says nothing about the system.
func Undo(ctx context.Context, w *admin.World, p Plan) error {
	var lastErr error
	for {
		var errs []error
		for _, a := range p.Undo {
			if err := Act(ctx, w, a); err != nil {
				errs = append(errs, err)
			}
		}
		err := Verify(ctx, w, p)
		if err == nil {
			return nil
		}
		if lastErr == nil || ctx.Err() == nil {
			lastErr = errors.Join(append(errs, err)...)
		}
		if !clock.Wait(ctx, clock.Real, retryEvery) {
			return lastErr
		}
		p.Undo = repeatable(p.Undo)
	}
}

// repeatable removes the actions that must not be repeated, so that a recovering node is not taken down again.
func repeatable(list []Action) (out []Action) {
	for _, a := range list {
		if a.Do != "kill" && a.Do != "wipe" && a.Do != "hold" {
			out = append(out, a)
		}
	}
	return out
}

// Verify asks the system whether the fault is gone.
func Verify(ctx context.Context, w *admin.World, p Plan) error {
	var errs []error
	for _, a := range p.Verify {
		if err := Act(ctx, w, a); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func supervisorAction(v string) func(context.Context, *admin.World, Action) error {
	return func(ctx context.Context, w *admin.World, a Action) error { return w.Do(ctx, a.On, v) }
}

// resume resumes a process if it is paused, and otherwise does nothing.
func resume(ctx context.Context, w *admin.World, a Action) error {
	p, err := w.Process(ctx, a.On)
	if err != nil || p.State != "paused" {
		return err
	}
	return w.Do(ctx, a.On, "resume")
}

// startIfDown starts a process that is down, whatever the reason.
func startIfDown(ctx context.Context, w *admin.World, a Action) error {
	p, err := w.Process(ctx, a.On)
	if err != nil || p.PID > 0 && p.State != "stopping" {
		return err
	}
	return w.Do(ctx, a.On, "start")
}

// pollEvery is the polling interval of actions that wait.
const pollEvery = 100 * time.Millisecond

func awaitReady(ctx context.Context, w *admin.World, a Action) error {
	ctx, cancel := context.WithTimeout(ctx, a.For.D())
	defer cancel()
	var seen error // kept from earlier polls, because the timeout may cut the last poll short
	for {
		p, err := w.Process(ctx, a.On)
		switch {
		case err == nil && p.State == admin.Ready:
			return nil
		case err == nil:
			seen = fmt.Errorf("%s is %s: %s", a.On, p.State, p.Reason)
		case seen == nil:
			seen = err
		}
		if !clock.Wait(ctx, clock.Real, pollEvery) {
			return seen
		}
	}
}

func checkNoHold(ctx context.Context, w *admin.World, a Action) error {
	r, err := w.Report(ctx)
	if err != nil {
		return err
	}
	for _, h := range r.Holds {
		if h.Name == a.On {
			return fmt.Errorf("a hold keeps %s down", a.On)
		}
	}
	return nil
}

func checkNoRule(ctx context.Context, w *admin.World, a Action) error {
	rules, err := w.Rules(ctx)
	if err != nil {
		return err
	}
	for _, r := range rules {
		if r.ID == a.Path {
			return fmt.Errorf("the rule %s is still on the links", r.ID)
		}
	}
	return nil
}

// flapping puts the rule on and off until its time is over.
func flapping(ctx context.Context, w *admin.World, a Action) error {
	over := time.After(a.For.D())
	for {
		if err := w.SetRule(context.WithoutCancel(ctx), *a.Rule, a.Every.D()/2); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-over:
			return nil
		case <-time.After(a.Every.D()):
		}
	}
}

// wipe deletes all or part of the directory of a process that is down.
func wipe(ctx context.Context, w *admin.World, a Action) error {
	dir, err := stoppedProcessDir(ctx, w, a)
	if err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(dir, a.Path))
}

// stoppedProcessDir returns the directory of a process that is down. It checks that the directory lies inside the province's
// data directory, rather than trusting the reported path.
func stoppedProcessDir(ctx context.Context, w *admin.World, a Action) (string, error) {
	p, err := w.Process(ctx, a.On)
	if err != nil {
		return "", err
	}
	if p.State != "held" && p.State != "stopped" {
		return "", fmt.Errorf("%s is %s: its files are left alone while it may use them", a.On, p.State)
	}
	if w.Hosts != nil {
		return "", fmt.Errorf("%s is on another machine, and its files are out of reach", a.On)
	}
	inside, err := filepath.Rel(w.Data, p.Dir)
	if err != nil || !filepath.IsLocal(inside) || filepath.Base(p.Dir) != a.On || !filepath.IsLocal(filepath.Join(inside, a.Path)) {
		return "", fmt.Errorf("%s is no directory of this province", p.Dir)
	}
	if strings.Contains(a.Path, "..") {
		return "", fmt.Errorf("%s leads out of the directory", a.Path)
	}
	return p.Dir, nil
}
