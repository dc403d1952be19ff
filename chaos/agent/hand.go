package agent

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"qianma/chaos/fault"
	"qianma/internal/admin"
	"qianma/internal/netfault/wire"
	"qianma/loadtest/guard"
)

// Handle is the drill's handle on one agent process.
type Handle struct {
	Plan fault.Plan

	cmd      *exec.Cmd
	in       io.WriteCloser
	messages chan Message
	stop     chan struct{} // closed to stop renewing the lease
	undoOnce sync.Once
	wg       sync.WaitGroup
	stderr   strings.Builder

	Injecting time.Time // when the first action began
	Injected  time.Time // when the last action was done
	Undone    time.Time // when the undo had been verified
}

// Start starts an agent as a process that outlives the drill, and returns when the agent begins to inject the fault. The
// injection may take long; Done waits for its end.
func Start(ctx context.Context, command []string, p fault.Plan) (*Handle, error) {
	h := &Handle{Plan: p, messages: make(chan Message, 8), stop: make(chan struct{})}
	h.cmd = exec.Command(command[0], command[1:]...)
	h.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	h.cmd.Stderr = &h.stderr
	in, err := h.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := h.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := h.cmd.Start(); err != nil {
		return nil, err
	}
	h.in = in
	h.wg.Go(func() { h.read(out) })
	h.wg.Go(h.renew)
	if err := json.NewEncoder(in).Encode(p); err != nil {
		return h, errors.Join(err, h.Undo(ctx))
	}
	return h, h.awaitMessage(ctx, "injecting")
}

func (h *Handle) read(out io.Reader) {
	defer close(h.messages)
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var w Message
		if json.Unmarshal(lines.Bytes(), &w) == nil {
			h.messages <- w
		}
	}
}

// renew keeps the lease alive until Undo is called.
func (h *Handle) renew() {
	tick := time.NewTicker(Lease / 10)
	defer tick.Stop()
	for {
		select {
		case <-h.stop:
			return
		case <-tick.C:
			if _, err := io.WriteString(h.in, renewMessage+"\n"); err != nil {
				return
			}
		}
	}
}

// awaitMessage reads the agent's messages until the given message arrives.
func (h *Handle) awaitMessage(ctx context.Context, word string) error {
	for {
		select {
		case w, ok := <-h.messages:
			if !ok {
				return fmt.Errorf("the agent ended before it had %s the fault %s", word, strings.TrimSpace(h.stderr.String()))
			}
			h.recordTime(w)
			if w.Said == "failed" {
				return fmt.Errorf("%s: %s", h.Plan.ID, w.Error)
			}
			if w.Said == word {
				return nil
			}
			if w.Said == "undone" { // the agent gave up, or was stopped, before the drill asked for the undo
				return fmt.Errorf("%s was undone before its time: %s", h.Plan.ID, w.Error)
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (h *Handle) recordTime(w Message) {
	switch w.Said {
	case "injecting":
		h.Injecting = w.At
	case "injected":
		h.Injected = w.At
	case "undone":
		h.Undone = w.At
	}
}

// Done waits until the fault has been fully injected.
func (h *Handle) Done(ctx context.Context) error {
	if !h.Injected.IsZero() {
		return nil
	}
	return h.awaitMessage(ctx, "injected")
}

// Undo has the agent undo the fault, and returns when the undo has been verified. It is safe to call twice.
func (h *Handle) Undo(ctx context.Context) error {
	var err error
	h.undoOnce.Do(func() {
		close(h.stop)
		_, _ = io.WriteString(h.in, undoMessage+"\n")
		bounded, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoMax+Lease)
		defer cancel()
		if h.Undone.IsZero() {
			err = h.awaitMessage(bounded, "undone")
		}
		_ = h.in.Close()
		for range h.messages { // drain the agent's remaining messages
			continue
		}
		h.wg.Wait()
		err = errors.Join(err, h.cmd.Wait())
	})
	return err
}

// Recover undoes every journalled fault whose agent is dead, verifies each undo against the system, and returns the ids
// of the undone faults.
func Recover(ctx context.Context, w *admin.World) (undone []string, err error) {
	home := At(w.Data)
	left, err := orphans(home)
	for j, p := range left {
		if e := fault.Undo(ctx, w, p); e != nil {
			j.unlock()
			err = errors.Join(err, fmt.Errorf("%s: %w", p.ID, e))
			continue
		}
		undone = append(undone, p.ID)
		err = errors.Join(err, j.remove())
	}
	return undone, err
}

// RulePrefix is the prefix of the ids of a drill's rules, which tells them from other rules. A drill's holds are recognised
// by their expiry time instead.
const RulePrefix = "drill-"

// Leftovers asks the system for faults that should not exist between drills. It does not read the journals.
func Leftovers(ctx context.Context, w *admin.World) (out []string, err error) {
	r, err := w.Report(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range r.Processes {
		if p.State == "paused" || p.State == "held" {
			out = append(out, p.Name+" is "+p.State)
		}
	}
	for _, h := range r.Holds {
		if !h.Until.IsZero() {
			out = append(out, "a hold keeps "+h.Name+" down")
		}
	}
	for _, p := range r.Processes {
		for _, id := range w.Orders(ctx, p.Name) {
			out = append(out, p.Name+" is under the order "+id)
		}
	}
	rules, err := w.Rules(ctx)
	for _, x := range rules {
		if strings.HasPrefix(x.ID, RulePrefix) {
			out = append(out, "the rule "+x.ID+" is on the links")
		}
	}
	harmed, e := packetRules(ctx, w)
	for _, r := range harmed {
		out = append(out, "packets that leave "+r.From+" are harmed")
	}
	return out, errors.Join(err, e)
}

// Sweep removes the faults that Leftovers finds.
func Sweep(ctx context.Context, w *admin.World) error {
	r, err := w.Report(ctx)
	if err != nil {
		return err
	}
	for _, h := range r.Holds {
		if !h.Until.IsZero() && h.Name != "" {
			err = errors.Join(err, w.Release(ctx, h.Name))
		}
	}
	for _, p := range r.Processes {
		for _, id := range w.Orders(ctx, p.Name) {
			err = errors.Join(err, w.Withdraw(ctx, p.Name, id))
		}
		switch p.State {
		case "paused":
			err = errors.Join(err, w.Do(ctx, p.Name, "resume"))
		case "held":
			err = errors.Join(err, w.Do(ctx, p.Name, "start"))
		}
	}
	rules, e := w.Rules(ctx)
	err = errors.Join(err, e)
	for _, x := range rules {
		if strings.HasPrefix(x.ID, RulePrefix) {
			err = errors.Join(err, w.RemoveRule(ctx, x.ID))
		}
	}
	harmed, e := packetRules(ctx, w)
	err = errors.Join(err, e)
	for _, r := range harmed {
		err = errors.Join(err, w.Wire().Remove(ctx, r))
	}
	return err
}

// packetRules returns the packet rules. Only drills create such rules.
func packetRules(ctx context.Context, w *admin.World) ([]wire.Rule, error) {
	if w.Wire() == nil {
		return nil, nil
	}
	return w.Wire().Rules(ctx)
}

// CheckLever returns an error if the kill switch (the lever) is engaged.
func CheckLever(h Home) error { return guard.Controls(h).Pulled() }
