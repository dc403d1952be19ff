package node

import (
	"context"
	"fmt"
	"maps"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/replica"
	"qianma/cluster/topology"
)

// heldPace is between two looks at a shard of which no origin is noted yet.
const heldPace = 250 * time.Millisecond

// Expect adds to the numbers of facts that the province is known to have had, and returns them
// all. The process's status has them. It is called before Serve.
func (n *Node) Expect(more map[fact.Origin]uint64) map[fact.Origin]uint64 {
	for o, seq := range more {
		n.expected[o] = max(n.expected[o], seq)
	}
	return maps.Clone(n.expected)
}

// openHeld expects a fact of each origin in topology.Held, and has one noted there for each
// shard that has none.
func (n *Node) openHeld() error {
	held := topology.HeldBeside(n.Config.Topology)
	names, err := held.Origins()
	if err != nil {
		return fmt.Errorf("whether the province has had facts cannot be read: %w", err)
	}
	n.expected = map[fact.Origin]uint64{}
	noted := map[int]bool{}
	for _, name := range names {
		if o, err := fact.ParseOrigin(name); err == nil {
			n.expected[o] = 1
			noted[int(o.Shard)] = noted[int(o.Shard)] || o.Subsystem == n.Config.Subsystem
		}
	}
	for shard := range n.Replica.Shards() {
		if !noted[shard] {
			n.wg.Go(func() { n.noteHeld(held, shard) })
		}
	}
	return nil
}

// noteHeld ends when it has noted an origin of the shard.
func (n *Node) noteHeld(held topology.Held, shard int) {
	for {
		select {
		case <-n.Clock.After(heldPace):
		case <-n.stop:
			return
		}
		if o, ok := n.sharedOrigin(shard); ok {
			if err := held.Note(o.String()); err != nil {
				n.Log.Warn("it cannot be noted that the province has facts: the loss of all its disks would not be noticed", "error", err)
			}
			return
		}
	}
}

// sharedOrigin is one of which this replica and one of another carrier both hold facts.
func (n *Node) sharedOrigin(shard int) (fact.Origin, bool) {
	here := map[fact.Origin]bool{}
	for o, m := range n.Replica.Marks(shard) {
		if m.Seq > 0 {
			here[o] = true
		}
	}
	for _, p := range n.Topology.Select("", n.Config.Subsystem) {
		select {
		case <-n.stop:
			return fact.Origin{}, false
		default:
		}
		if len(here) == 0 || p.Carrier == n.Config.Carrier {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), levelAsk)
		there, _ := replica.Remote{Calls: n.Calls, Process: p.Name, Shard: shard}.Catalog(ctx) // a silent one holds nothing
		cancel()
		for o, m := range there.Marks {
			if m.Seq > 0 && here[o] {
				return o, true
			}
		}
	}
	return fact.Origin{}, false
}
