package node

import (
	"context"
	"maps"
	"strconv"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// methodShared asks a holder of a shard for Node.sharedOrigin. The answer is empty without one.
const methodShared = "held.shared"

// sharedInterval is the interval between two such calls. Middle stores have that long to fold a
// shard's first fact.
const sharedInterval = 3 * time.Second

func (n *Node) serveShared(_ context.Context, req []byte) ([]byte, error) {
	shard, err := strconv.Atoi(string(req))
	if err != nil {
		return nil, problem.New(problem.Malformed, "not a request of "+methodShared, "run the same build on both sides")
	}
	if o, ok := n.sharedOrigin(shard); ok {
		return []byte(o.String()), nil
	}
	return nil, nil
}

// ExpectPlaced notes and expects an origin of each shard of another subsystem, once that is placed:
// its processes note only their own shards, on their own hosts. Call it after OnExpected.
func (n *Node) ExpectPlaced(subsystem string) {
	placed := make(chan struct{}, 1)
	n.OnTopology(func(t *topology.Topology) {
		if _, is := t.Placement(n.Config.Carrier, subsystem); is && len(placed) == 0 {
			placed <- struct{}{}
		}
	})
	n.wg.Go(func() {
		select {
		case <-placed:
			for shard := range n.Topology.ShardsOf(subsystem) {
				n.wg.Go(func() { n.expectShard(subsystem, shard) })
			}
		case <-n.stop:
		}
	})
}

func (n *Node) expectShard(subsystem string, shard int) {
	for turn, found := 0, false; ; turn++ {
		var again <-chan time.Time
		known, changed := n.expected.knows(subsystem, shard)
		if !known {
			again = n.Clock.After(sharedInterval)
			holders := n.Current().Holders(n.Config.Carrier, subsystem, shard)
			raw, _ := n.callWithTimeout(context.Background(), holders[turn%len(holders)].Name, methodShared, []byte(strconv.Itoa(shard))) // an unreachable holder names no origin
			o, err := fact.ParseOrigin(string(raw))
			if err == nil && found {
				if err := n.expected.noteAndNotify(o); err != nil {
					n.Log.Warn("it cannot be noted that the province has facts: the loss of all its disks would not be noticed", "error", err)
				}
			}
			found = found || err == nil
		}
		select {
		case <-again:
		case <-changed:
		case <-n.stop:
			return
		}
	}
}

// knows reports whether facts of a shard are expected, and returns a channel that is closed when
// that may have changed.
func (e *expected) knows(subsystem string, shard int) (bool, <-chan struct{}) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for o, seq := range e.all {
		if seq > 0 && o.Subsystem == subsystem && int(o.Shard) == shard {
			return true, e.changed
		}
	}
	return false, e.changed
}

// noteAndNotify is like note, but calls onChange, because this process keeps running when other
// hosts lose their disks.
func (e *expected) noteAndNotify(o fact.Origin) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all[o] = max(e.all[o], 1)
	e.onChange(maps.Clone(e.all))
	return e.held.Note(o.String())
}
