package backup

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
)

func (b *Backup) hasErasures() bool {
	for _, c := range b.Origins {
		for _, p := range c.Pieces {
			if p.Erasures.File != "" {
				return true
			}
		}
	}
	return false
}

// collectErasures adds a backup's erasures to all. It continues past unreadable chunks, and returns the last error.
func collectErasures(f folder, b *Backup, keys keyring, all map[retention.Erasure]bool) (lastErr error) {
	for _, c := range b.Origins {
		for _, p := range c.Pieces {
			if p.Erasures.File == "" {
				continue
			}
			raw, err := f.decrypt(p.Erasures.File, keys)
			if err != nil {
				lastErr = err
			}
			for len(raw) > 0 {
				e, rest, ok := retention.CutErasure(raw)
				if !ok {
					return problem.New(problem.Malformed, "an erasure of the backup is malformed", "use the backup before it")
				}
				all[e], raw = true, rest
			}
		}
	}
	return lastErr
}

// erasures returns the erasures of the folder's newest readable backup, which include all earlier erasures.
func (c *Restore) erasures(out *term.Output, o *opened) ([]retention.Erasure, error) {
	names, err := o.f.names()
	if err != nil {
		return nil, err
	}
	all := map[retention.Erasure]bool{}
	for _, name := range slices.Backward(names) {
		b, err := o.f.load(name)
		badManifest := problem.Is(err, problem.Malformed)
		if err == nil && b.PersonKey != o.PersonKey {
			continue
		}
		if err == nil {
			err = collectErasures(o.f, b, o.keys, all)
		}
		if err == nil {
			break
		}
		if !badManifest && !c.SkipUnreadErasures {
			return nil, problem.Wrap(err, problem.Conflict, "the erasures of the backup "+name+" cannot be read, so erased people would return: "+problem.From(err).Message,
				"put its key into the file of --key too; or add --skip-unread-erasures, and erase those people again")
		}
		out.Println("WARNING: the backup " + name + " cannot be read: erase again whoever was erased since the one before it")
	}
	return o.markLaterErasures(all), nil
}

// markLaterErasures sets Traceless on the erasures that came after the backup, because the backup may lack the swabs
// and doses that they deleted.
func (o *opened) markLaterErasures(all map[retention.Erasure]bool) []retention.Erasure {
	own, out := map[retention.Erasure]bool{}, map[retention.Erasure]bool{}
	_ = collectErasures(o.f, o.Backup, o.keys, own) // an unreadable erasure counts as later
	for e := range all {
		e.Traceless = false // erasures that the backup itself has marked are restored with its facts
		marked := e
		marked.Traceless = true
		e.Traceless = !own[e] && !own[marked]
		out[e] = true
	}
	return slices.Collect(maps.Keys(out))
}

// erasuresPerCall is how many erasures fit into one raft proposal.
const erasuresPerCall = 1000

// erase sends the erasures before any fact is restored. In their chains they follow the facts that they hide, so
// erased people would otherwise reappear for a while.
func (c *Restore) erase(ctx context.Context, out *term.Output, w *admin.World, all []retention.Erasure) error {
	if len(all) == 0 {
		return nil
	}
	calls := w.Calls()
	defer calls.Close()
	for _, subsystem := range w.Topology.Replicated() {
		if c.Subsystem != "" && c.Subsystem != subsystem {
			continue
		}
		if err := c.eraseWithRetry(ctx, calls, w, subsystem, all); err != nil {
			return err
		}
	}
	out.Printf("erasures applied before any fact: %d\n", len(all))
	return nil
}

// eraseWithRetry sends the erasures to a subsystem until a process accepts them or --wait is over.
func (c *Restore) eraseWithRetry(ctx context.Context, calls member.Calls, w *admin.World, subsystem string, all []retention.Erasure) error {
	for until := time.Now().Add(c.Wait); ; <-time.After(200 * time.Millisecond) {
		err := eraseAt(ctx, calls, w.Topology.Select("", subsystem), all)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || time.Now().After(until) {
			return problem.Wrap(err, problem.Unavailable, subsystem+" does not take the backup's erasures, so no fact was restored: "+problem.From(err).Message,
				"qianma status says why; then restore again")
		}
	}
}

// eraseAt sends the erasures to all processes, and succeeds if any process accepts them. The others get them by
// replication.
func eraseAt(ctx context.Context, calls member.Calls, processes []topology.Process, all []retention.Erasure) error {
	errs := make([]error, len(processes))
	var wg sync.WaitGroup
	for i, p := range processes {
		wg.Go(func() {
			for batch := range slices.Chunk(all, erasuresPerCall) {
				ctx, cancel := context.WithTimeout(ctx, requestTimeout)
				errs[i] = member.Erase(ctx, calls, p.Name, batch)
				cancel()
				if errs[i] != nil {
					return
				}
			}
		})
	}
	wg.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}
