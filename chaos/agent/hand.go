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

// Hand is the drill's handle on one agent process.
type Hand struct {
	Plan fault.Plan

	cmd    *exec.Cmd
	in     io.WriteCloser
	words  chan Word
	stop   chan struct{} // closed to stop renewing the lease
	ended  sync.Once
	wg     sync.WaitGroup
	stderr strings.Builder

	Injecting time.Time // when the first action began
	Injected  time.Time // when the last action was done
	Undone    time.Time // when the undo had been verified
}

// Raise starts an agent as a process that outlives the drill, and returns when the agent begins to inject the fault. The
// injection may take long; Done waits for its end.
func Raise(ctx context.Context, command []string, p fault.Plan) (*Hand, error) {
	h := &Hand{Plan: p, words: make(chan Word, 8), stop: make(chan struct{})}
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
	return h, h.until(ctx, "injecting")
}

func (h *Hand) read(out io.Reader) {
	defer close(h.words)
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var w Word
		if json.Unmarshal(lines.Bytes(), &w) == nil {
			h.words <- w
		}
	}
}

// renew keeps the lease alive until Undo is called.
func (h *Hand) renew() {
	tick := time.NewTicker(Lease / 10)
	defer tick.Stop()
	for {
		select {
		case <-h.stop:
			return
		case <-tick.C:
			if _, err := io.WriteString(h.in, stay+"\n"); err != nil {
				return
			}
		}
	}
}

// until reads the agent's messages until the given message arrives.
func (h *Hand) until(ctx context.Context, word string) error {
	for {
		select {
		case w, ok := <-h.words:
			if !ok {
				return fmt.Errorf("the agent ended before it had %s the fault %s", word, strings.TrimSpace(h.stderr.String()))
			}
			h.note(w)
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

func (h *Hand) note(w Word) {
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
func (h *Hand) Done(ctx context.Context) error {
	if !h.Injected.IsZero() {
		return nil
	}
	return h.until(ctx, "injected")
}

// Undo has the agent undo the fault, and returns when the undo has been verified. It is safe to call twice.
func (h *Hand) Undo(ctx context.Context) error {
	var err error
	h.ended.Do(func() {
		close(h.stop)
		_, _ = io.WriteString(h.in, undo+"\n")
		bounded, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoMax+Lease)
		defer cancel()
		if h.Undone.IsZero() {
			err = h.until(bounded, "undone")
		}
		_ = h.in.Close()
		for range h.words { // drain the agent's remaining messages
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
		if e := fault.TakeAway(ctx, w, p); e != nil {
			j.leave()
			err = errors.Join(err, fmt.Errorf("%s: %w", p.ID, e))
			continue
		}
		undone = append(undone, p.ID)
		err = errors.Join(err, j.done())
	}
	return undone, err
}

// Marked is the prefix of the ids of a drill's rules, which tells them from other rules. A drill's holds are recognised
// by their expiry time instead.
const Marked = "drill-"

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
		if strings.HasPrefix(x.ID, Marked) {
			out = append(out, "the rule "+x.ID+" is on the links")
		}
	}
	harmed, e := harmful(ctx, w)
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
		if strings.HasPrefix(x.ID, Marked) {
			err = errors.Join(err, w.RemoveRule(ctx, x.ID))
		}
	}
	harmed, e := harmful(ctx, w)
	err = errors.Join(err, e)
	for _, r := range harmed {
		err = errors.Join(err, w.Wire().Remove(ctx, r))
	}
	return err
}

// harmful returns the packet rules. Only drills create such rules.
func harmful(ctx context.Context, w *admin.World) ([]wire.Rule, error) {
	if w.Wire() == nil {
		return nil, nil
	}
	return w.Wire().Rules(ctx)
}

// Pulled returns an error if the kill switch (the lever) is engaged.
func Pulled(h Home) error { return guard.Controls(h).Pulled() }
