package node

import (
	"context"
	"encoding/json"

	"qianma/cluster/member"
	"qianma/cluster/replica"
	"qianma/cluster/topology"
)

// layoutOf returns the layout of this node's groups in a topology.
func (n *Node) layoutOf(t *topology.Topology) replica.Layout {
	m, _ := t.Placement(n.Config.Carrier, n.Config.Subsystem)
	l := replica.Layout{Version: m.Version, Holders: m.Holders, MoveRate: int64(t.MoveMiB) << 20}
	for _, p := range t.Select(n.Config.Carrier, n.Config.Subsystem) {
		if p.Nonvoter {
			l.Nonvoters = append(l.Nonvoters, p.Name)
		} else {
			l.Peers = append(l.Peers, p.Name)
		}
	}
	for _, carrier := range t.Others(n.Config.Carrier) {
		l.Others = append(l.Others, topology.Names(t.Select(carrier, n.Config.Subsystem))...)
	}
	return l
}

// followTopology hands each new topology to the groups and their feeds.
func (n *Node) followTopology() {
	changed := make(chan struct{}, 1)
	n.OnTopology(func(t *topology.Topology) {
		if err := n.Replica.SetLayout(n.layoutOf(t)); err != nil {
			n.Log.Warn("the groups go on by the topology that they had", "error", err)
		}
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	n.wg.Go(func() {
		for {
			select {
			case <-changed:
			case <-n.stop:
				return
			}
			for _, l := range n.feeds {
				l.startReporters(n.Current())
			}
		}
	})
	n.RPC.Handle(member.MethodHolding, func(context.Context, []byte) ([]byte, error) {
		if err := n.reload(); err != nil {
			return nil, err
		}
		return json.Marshal(n.Replica.Holding())
	})
}

// serves reports whether a shard is read from this process's own copy.
func (n *Node) serves(shard int) bool {
	_, placed := n.Current().Placement(n.Config.Carrier, n.Config.Subsystem)
	return !placed || n.Replica.Serves(shard)
}

// awaitCopy waits until this process has a copy of a shard; false when the node closes first.
func (n *Node) awaitCopy(shard int) bool {
	for {
		changed := n.Replica.Changed(shard)
		if n.Replica.Holds(shard) {
			return true
		}
		select {
		case <-changed:
		case <-n.stop:
			return false
		}
	}
}
