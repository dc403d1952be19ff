package node

import (
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/replica"
)

// Node is a Base with the replicated groups of one subsystem.
type Node struct {
	*Base
	Replica *replica.Replica

	feeds []*shardFeed // one for each shard
	stop  chan struct{}
	wg    sync.WaitGroup

	level    atomic.Pointer[Level] // nil until WatchLevel
	expected expected
	sums     checksum.Server

	briefWanted atomic.Bool // see ExpireBrief
}

// Open makes a node whose shards follow the rules that machines returns. The
// subsystem adds its handlers to Web and then calls Serve.
func Open(cfg Config, machines func(shard int) machine.Machine) (_ *Node, err error) {
	b, err := OpenBase(cfg)
	if err != nil {
		return nil, err
	}
	n := &Node{Base: b, stop: make(chan struct{})}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.Close())
		}
	}()
	if n.Replica, err = replica.Open(n.replicaConfig(machines)); err != nil {
		return nil, err
	}
	n.Replica.Register(b.RPC)
	n.sums.Shards, n.sums.Open, n.sums.Holds = n.Replica.Shards(), n.Replica.Pin, n.Replica.Holds
	n.sums.Register(b.RPC)
	b.RPC.Handle(member.MethodRetention, n.serveRetention)
	b.RPC.Handle(member.MethodErase, n.serveErase)
	n.register()
	n.publishStatus()
	for shard := range n.Replica.Shards() {
		l, err := n.openFeed(shard)
		if err != nil {
			return nil, err
		}
		n.feeds = append(n.feeds, l)
	}
	if err := n.openHeld(); err != nil {
		return nil, err
	}
	n.copyVotes(machines)
	n.followTopology()
	return n, nil
}

func (n *Node) replicaConfig(machines func(int) machine.Machine) replica.Config {
	layout, shards := n.layoutOf(n.Topology), n.Topology.ShardsOf(n.Config.Subsystem)
	timeout := raftTimeout(n.Config.Subsystem)
	return replica.Config{
		Name:       n.Config.Name,
		Carrier:    n.Config.Carrier,
		Subsystem:  n.Config.Subsystem,
		Peers:      layout.Peers,
		Others:     layout.Others,
		Layout:     layout,
		Refilling:  func(shard int) bool { l := n.level.Load(); return l != nil && l.refilling(shard) },
		Shards:     shards,
		Dir:        filepath.Join(n.Config.Dir, "replica"),
		FS:         n.FS,
		Machine:    machines,
		Mux:        n.Mux,
		Dialer:     n.Dialer,
		Calls:      n.Calls,
		Clock:      n.Clock,
		Logger:     n.Log,
		Metrics:    n.Web.Metrics(),
		Fatal:      n.Fatal,
		Build:      buildOf(),
		Repeatable: true, // identity follows from content: a fact validated again is a duplicate
		Tuning: replica.Tuning{
			Leaderless: leaderless, Election: timeout, Lease: timeout,
			StateCache: n.Config.stateCacheMiB(), StateMemTable: n.Config.memTableMiB(shards), StateFiles: n.Config.OpenFiles(shards),
		},
	}
}

// leaderless is how long a write waits for a local leader before its sender is told to try another
// carrier. This whole carrier may just be restarting.
const leaderless = 1500 * time.Millisecond

// raftTimeout is how long raft's leaders and followers wait for each other. On a starved virtual machine a message
// can take seconds, and each election then stops a shard's writes and adds work. The followers' probes still replace
// a killed leader within a second, and a silent one within two. A long lease is safe, because a linearizable read asks a majority anyway.
//
// A subsystem that reports how stale its data may be (replica.Heard) gets 0, which means replica's
// short defaults.
func raftTimeout(subsystem string) time.Duration {
	if catalog.Of(subsystem).ShortLease {
		return 0
	}
	return 3 * time.Second
}

// LeaderHTTP is the base address of the process that leads the shard, as the public reaches it; ""
// while no leader is known.
func (n *Node) LeaderHTTP(shard int) string {
	name, _ := n.Replica.Leader(shard)
	if p, ok := n.Current().Find(name); ok && p.HTTP != "" {
		return p.Base()
	}
	return ""
}

// Close stops the listeners, then the feeds, then the groups, then the rest. The groups must be
// able to reach their peers until they have stopped.
func (n *Node) Close() error {
	return n.CloseAround(func() (err error) {
		n.sums.Close()
		close(n.stop)
		n.wg.Wait()
		for _, l := range n.feeds {
			err = errors.Join(err, l.close())
		}
		if n.Replica != nil {
			err = errors.Join(err, n.Replica.Close())
		}
		return err
	})
}
