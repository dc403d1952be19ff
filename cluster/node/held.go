package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"sync"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/replica"
	"qianma/cluster/topology"
)

// heldInterval is the interval between checks of a shard that has no recorded origin yet.
const heldInterval = 250 * time.Millisecond

// expected holds, by origin, the number of facts that the province is known to have had.
type expected struct {
	mu       sync.Mutex
	dir      string // the process's directory
	held     topology.Held
	restored map[fact.Origin]uint64       // from topology.RestoredFile
	all      map[fact.Origin]uint64       // restored, merged with held
	reached  map[fact.Origin]uint64       // watermarks of shards that other processes serve, as last seen
	onChange func(map[fact.Origin]uint64) // called when the numbers change; may be nil
	changed  chan struct{}                // closed when held has been read again
}

// OnExpected passes tell the numbers of facts that the province is known to have had, now and
// whenever a restore changes them. tell owns the map.
func (n *Node) OnExpected(tell func(map[fact.Origin]uint64)) {
	e := &n.expected
	e.mu.Lock()
	defer e.mu.Unlock()
	e.onChange = tell
	tell(maps.Clone(e.all))
}

// IsRestoring reports whether a shard of this subsystem lacks facts that the province has had. For a
// shard that another process serves, it asks that process until the shard has them.
func (n *Node) IsRestoring(ctx context.Context) bool {
	for o, seq := range n.expected.unreached(n.Config.Subsystem) {
		shard := int(o.Shard)
		if n.serves(shard) {
			if n.Replica.Marks(shard)[o].Seq < seq {
				return true
			}
			continue
		}
		holder := replica.Remote{Calls: n.Calls, Process: n.Config.Name, Shard: shard} // the local replica forwards the call to a holder
		short, cancel := context.WithTimeout(ctx, callTimeout)
		told, err := holder.Catalog(short)
		cancel()
		if err != nil || told.Marks[o].Seq < seq {
			return true
		}
		n.expected.noteReached(o, seq)
	}
	return false
}

// unreached returns the expected numbers of a subsystem, without those that were passed to noteReached,
// and without origins that a restore into fewer shards has retired, whose number is 0.
func (e *expected) unreached(subsystem string) map[fact.Origin]uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	left := map[fact.Origin]uint64{}
	for o, seq := range e.all {
		if o.Subsystem == subsystem && e.reached[o] < seq {
			left[o] = seq
		}
	}
	return left
}

func (e *expected) noteReached(o fact.Origin, seq uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.reached[o] = seq
}

// open reads the process's topology.RestoredFile, and the folder of topology.Held.
func (e *expected) open(cfg Config) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.dir = cfg.Dir
	e.held, e.restored, e.changed = topology.HeldBeside(cfg.Topology), map[fact.Origin]uint64{}, make(chan struct{})
	counts, err := topology.ReadRestored(cfg.Dir)
	for name, seq := range counts {
		o, bad := fact.ParseOrigin(name)
		e.restored[o], err = seq, errors.Join(err, bad)
	}
	if err != nil {
		return fmt.Errorf("%s cannot be read; copy it from another process: %w", filepath.Join(cfg.Dir, topology.RestoredFile), err)
	}
	return e.read()
}

// read reloads the folder of topology.Held. The caller holds mu.
func (e *expected) read() error {
	noted, err := e.held.Facts()
	if err != nil {
		return fmt.Errorf("whether the province has had facts cannot be read: %w", err)
	}
	e.all, e.reached = map[fact.Origin]uint64{}, map[fact.Origin]uint64{}
	maps.Copy(e.all, e.restored)
	for name, seq := range noted {
		if o, err := fact.ParseOrigin(name); err == nil {
			e.all[o] = max(e.all[o], seq)
		}
	}
	if e.onChange != nil {
		e.onChange(maps.Clone(e.all))
	}
	close(e.changed)
	e.changed = make(chan struct{})
	return nil
}

func (e *expected) byName() map[string]uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	all := map[string]uint64{}
	for o, seq := range e.all {
		all[o.String()] = seq
	}
	return all
}

// serve answers member.Expect.
func (e *expected) serve(_ context.Context, raw []byte) ([]byte, error) {
	var req member.Expect
	if err := member.Read(raw, &req); err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.held.Replace(req.Subsystem, req.Facts); err != nil {
		return nil, err
	}
	return nil, errors.Join(e.lowerRestored(req), e.read())
}

// lowerRestored makes an older backup replace the backup from which the province was made. Otherwise the process
// would wait for ever for facts that only the first backup had. The caller holds mu.
func (e *expected) lowerRestored(backup member.Expect) error {
	counts, lowered := map[string]uint64{}, false
	for o, seq := range e.restored {
		if has := backup.Facts[o.String()]; o.Subsystem == backup.Subsystem && has < seq {
			e.restored[o], lowered = has, true
		}
		counts[o.String()] = e.restored[o]
	}
	if !lowered {
		return nil
	}
	raw, _ := json.Marshal(counts) // strings and numbers cannot fail
	return atomicfile.Replace(filepath.Join(e.dir, topology.RestoredFile), raw, 0o600)
}

// note adds an origin to the folder and to the status. It does not call onChange, because a lagging
// replica would conclude that it had lost its data.
func (e *expected) note(o fact.Origin) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all[o] = max(e.all[o], 1)
	return e.held.Note(o.String())
}

// has reports whether the folder names an origin of a shard, and returns a channel that is closed
// when that may have changed.
func (e *expected) has(subsystem string, shard int) (bool, <-chan struct{}) {
	e.mu.Lock()
	defer e.mu.Unlock()
	noted, _ := e.held.Facts() // after an error the origin is recorded again, which is harmless
	for name := range noted {
		if o, err := fact.ParseOrigin(name); err == nil && o.Subsystem == subsystem && int(o.Shard) == shard {
			return true, e.changed
		}
	}
	return false, e.changed
}

// openHeld expects the facts of a restored backup and of topology.Held, and records an origin in
// topology.Held for each shard that has none.
func (n *Node) openHeld() error {
	if err := n.expected.open(n.Config); err != nil {
		return err
	}
	n.RPC.Handle(member.MethodExpect, n.expected.serve)
	n.RPC.Handle(methodShared, n.serveShared)
	for shard := range n.Replica.Shards() {
		n.wg.Go(func() {
			for {
				noted, changed := n.expected.has(n.Config.Subsystem, shard)
				if !noted {
					n.noteHeld(shard)
				}
				select {
				case <-changed:
				case <-n.stop:
					return
				}
			}
		})
	}
	return nil
}

// noteHeld returns once it has recorded an origin of the shard.
func (n *Node) noteHeld(shard int) {
	for n.awaitFacts(shard) {
		select {
		case <-n.Clock.After(heldInterval):
		case <-n.stop:
			return
		}
		if o, ok := n.sharedOrigin(shard); ok {
			if err := n.expected.note(o); err != nil {
				n.Log.Warn("it cannot be noted that the province has facts: the loss of all its disks would not be noticed", "error", err)
			}
			return
		}
	}
}

// awaitFacts waits until this process holds a fact of the shard. It is false when the node closes.
func (n *Node) awaitFacts(shard int) bool {
	for n.awaitCopy(shard) {
		changed := n.Replica.Changed(shard)
		for _, m := range n.Replica.Marks(shard) {
			if m.Seq > 0 {
				return true
			}
		}
		select {
		case <-changed:
		case <-n.stop:
			return false
		}
	}
	return false
}

// sharedOrigin returns an origin of which both this replica and a replica at another carrier hold
// facts.
func (n *Node) sharedOrigin(shard int) (fact.Origin, bool) {
	here := map[fact.Origin]bool{}
	for o, m := range n.Replica.Marks(shard) {
		if m.Seq > 0 {
			here[o] = true
		}
	}
	var holders []topology.Process
	for _, carrier := range n.Topology.Others(n.Config.Carrier) {
		holders = append(holders, n.Current().Holders(carrier, n.Config.Subsystem, shard)...)
	}
	for _, p := range holders {
		select {
		case <-n.stop:
			return fact.Origin{}, false
		default:
		}
		if len(here) == 0 {
			break
		}
		ctx, cancel := context.WithTimeout(context.Background(), levelCallTimeout)
		there, _ := replica.Remote{Calls: n.Calls, Process: p.Name, Shard: shard}.Catalog(ctx) // an unreachable replica counts as empty
		cancel()
		for o, m := range there.Marks {
			if m.Seq > 0 && here[o] {
				return o, true
			}
		}
	}
	return fact.Origin{}, false
}
