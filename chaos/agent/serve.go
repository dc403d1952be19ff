package agent

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"qianma/chaos/fault"
	"qianma/cluster/problem"
	"qianma/internal/admin"
)

// Message is a message from an agent to its drill, sent as one line of JSON.
type Message struct {
	Said  string    `json:"said"` // journalled, injecting, injected, undone, failed
	At    time.Time `json:"at"`
	Error string    `json:"error,omitempty"`
}

// The drill's messages to its agent, one line each.
const (
	renewMessage = "stay" // renew the lease
	undoMessage  = "undo" // undo the fault now
)

// Bounds of an agent.
const (
	Lease          = 10 * time.Second // how long a fault stays without a message from the drill
	undoMax        = 3 * time.Minute  // for the undo and its verification
	leverPollEvery = 500 * time.Millisecond
)

// Serve runs an agent. It reads the plan and then the drill's messages from in, and reports its progress on out. It
// returns when the fault is undone. If the undo could not be verified, it returns an error and keeps the journal.
func Serve(ctx context.Context, data string, in io.Reader, out io.Writer) error {
	// SIGINT from a terminal is meant for the drill. SIGTERM makes the agent undo the fault.
	ctx, stop := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM)
	defer stop()
	signal.Ignore(os.Interrupt, syscall.SIGHUP, syscall.SIGPIPE)
	lines := bufio.NewReader(in)
	first, err := lines.ReadBytes('\n')
	if err != nil {
		return nil // the drill died before it asked for anything
	}
	var p fault.Plan
	if err := json.Unmarshal(first, &p); err != nil {
		return err
	}
	w, err := admin.Open(data)
	if err != nil {
		return err
	}
	defer w.Close()
	a := &agent{home: At(w.Data), w: w, plan: p, out: json.NewEncoder(out)}
	return a.run(ctx, lines)
}

type agent struct {
	home Home
	w    *admin.World
	plan fault.Plan
	out  *json.Encoder
}

// send sends a message to the drill. It ignores errors, because the drill may have died.
func (a *agent) send(what string, err error) {
	word := Message{Said: what, At: time.Now()}
	if err != nil {
		word.Error = err.Error()
	}
	_ = a.out.Encode(word)
}

func (a *agent) run(ctx context.Context, lines *bufio.Reader) error {
	if a.home.Engaged() {
		err := problem.New(problem.Conflict, "drills are stopped by the lever", "qianma drill lever release")
		a.send("failed", err)
		return err
	}
	j, err := createJournal(a.home, a.plan)
	if err != nil {
		a.send("failed", err)
		return err
	}
	a.send("journalled", nil)
	held, end := context.WithCancel(ctx)
	defer end()
	go a.listen(lines, end) // ends with the pipe, and the process with it
	injected := make(chan error, 1)
	go func() { injected <- a.inject(held) }()
	failed := a.hold(held, end, injected)
	return a.undo(j, failed)
}

func (a *agent) inject(ctx context.Context) error {
	a.send("injecting", nil)
	return fault.ActAll(ctx, a.w, a.plan.Inject)
}

// hold keeps the fault until the lease ends, the lever is pulled or the
// injection fails. It returns when the injection has stopped, with its error.
func (a *agent) hold(ctx context.Context, end func(), injected <-chan error) error {
	lever := time.NewTicker(leverPollEvery)
	defer lever.Stop()
	running := injected
	for {
		select {
		case err := <-running:
			running = nil
			if err == nil {
				a.send("injected", nil)
				continue
			}
			end()
			return err
		case <-ctx.Done():
			if running != nil {
				<-running // an interrupted injection is undone like a complete one
			}
			return nil
		case <-lever.C:
			if a.home.Engaged() {
				end()
			}
		}
	}
}

// listen renews the lease on every message. It calls end on an undo message, a closed pipe or an expired lease.
func (a *agent) listen(lines *bufio.Reader, end func()) {
	lease := time.AfterFunc(Lease, end)
	defer lease.Stop()
	defer end()
	for {
		line, err := lines.ReadString('\n')
		if err != nil || line == undoMessage+"\n" {
			return
		}
		lease.Reset(Lease)
	}
}

func (a *agent) undo(j *journal, failed error) error {
	ctx, cancel := context.WithTimeout(context.Background(), undoMax)
	defer cancel()
	if err := fault.Undo(ctx, a.w, a.plan); err != nil {
		j.unlock()
		err = errors.Join(failed, err)
		a.send("failed", err)
		return err
	}
	if err := j.remove(); err != nil {
		a.send("failed", err)
		return err
	}
	a.send("undone", failed)
	return nil
}
