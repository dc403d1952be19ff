package backup

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
)

const (
	backlogInterval = 250 * time.Millisecond
	// progressInterval is the time between two progress lines about the same process.
	progressInterval = 30 * time.Second
	// maxPreparation bounds the wait for a middle store that has all facts, but is still compacting and filling its
	// cache.
	maxPreparation = 2 * time.Hour
)

// backlog is the work that a process must finish before it serves the restored codes at full speed.
type backlog struct {
	facts     uint64
	preparing bool
}

func (b backlog) String() string {
	if b.facts > 0 {
		return fmt.Sprintf("lacks %d facts", b.facts)
	}
	return "has all facts, but answers slowly until it has compacted and filled its cache"
}

// awaitServing returns when the processes behind a code have the restored facts, and the middle stores are
// merged and warm. The facts are durable already, so a process that is down or stuck gets only a note.
func (c *Restore) awaitServing(ctx context.Context, out *term.Output, w *admin.World, restored map[fact.Origin]uint64) error {
	out.Println("waiting until codes can be served at full speed; the restore is not lost if you interrupt this")
	faults := make([]error, len(w.Topology.Processes))
	var wg sync.WaitGroup
	var printing sync.Mutex
	for i, p := range w.Topology.Processes {
		if slices.Contains([]string{catalog.MiddleStore, catalog.Display, catalog.CodeServer}, p.Subsystem) {
			ask := func() (backlog, error) { return backlogOf(ctx, w, p, restored) }
			report := func(state string) {
				printing.Lock()
				defer printing.Unlock()
				out.Printf("waiting: %s %s\n", p.Name, state)
			}
			wg.Go(func() { faults[i] = awaitBacklog(ctx, c.Wait, ask, report) })
		}
	}
	if wg.Wait(); ctx.Err() != nil {
		return ctx.Err()
	}
	outcome := "codes are served at full speed"
	if c.Subsystem != "" { // other subsystems may still lack their facts
		outcome = c.Subsystem + " is restored"
	}
	for i, err := range faults {
		if err != nil {
			out.Printf("note: %s %v\n", w.Topology.Processes[i].Name, err)
			outcome = "codes may be slow or incomplete until those processes catch up"
		}
	}
	out.Println(outcome + "; qianma verify --wait 10m says when all replicas are equal")
	return nil
}

// awaitBacklog polls until a backlog is empty. It gives up when the backlog has not changed for as long as
// patience, or if the process has never answered. It reports what it waits for at each progressInterval.
func awaitBacklog(ctx context.Context, patience time.Duration, ask func() (backlog, error), report func(state string)) error {
	const firstAnswerWithin = 3 * time.Second
	var last backlog
	reported := time.Now()
	for deadline := time.Now().Add(firstAnswerWithin); ; {
		current, err := ask()
		state := current.String()
		switch {
		case err != nil:
			err = fmt.Errorf("is unreachable: %w", err)
			state = err.Error()
			if giveUp := time.Now().Add(patience); last.preparing && giveUp.Before(deadline) {
				last, deadline = backlog{}, giveUp // a store that is down does not compact
			}
		case current == backlog{}:
			return nil
		case current != last && current.preparing:
			last, deadline = current, time.Now().Add(maxPreparation)
		case current != last:
			last, deadline = current, time.Now().Add(patience)
		case current.preparing:
			err = fmt.Errorf("is still compacting after %s", maxPreparation)
		default:
			err = fmt.Errorf("lacks %d facts, and has received none for %s", current.facts, patience)
		}
		if err != nil && time.Now().After(deadline) {
			return err
		}
		if time.Since(reported) >= progressInterval {
			report(state)
			reported = time.Now()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(backlogInterval):
		}
	}
}

func backlogOf(ctx context.Context, w *admin.World, p topology.Process, restored map[fact.Origin]uint64) (left backlog, err error) {
	marks, err := w.Marks(ctx, p.Name)
	if err != nil {
		return left, err
	}
	for o, last := range restored {
		if slices.Contains(catalog.Of(p.Subsystem).Holds(), o.Subsystem) {
			left.facts += last - min(last, marks.Origins[o.String()].Seq)
		}
	}
	if p.Subsystem == catalog.MiddleStore {
		var status struct {
			Store struct {
				Preparing bool `json:"preparing"`
			} `json:"store"`
		}
		err = w.Get(ctx, p.Name, nodeapi.ShowStatus().Request().Path, &status)
		left.preparing = status.Store.Preparing
	}
	return left, err
}
