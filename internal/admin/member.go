package admin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"

	"qianma/cluster/member"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
)

// ChangeMember adds a process to, or removes it from, every raft group of its subsystem. Like an operator, it asks another
// process of the cluster over the network. It waits until the change is committed.
func (w *World) ChangeMember(ctx context.Context, name string, add bool) error {
	if p, _ := w.Topology.Find(name); !add && (Group{p.Carrier, p.Subsystem, 0}).Placed(w.Topology) {
		return problem.New(problem.Conflict, "the shards of "+p.Subsystem+" at "+p.Carrier+" are placed: they would take "+name+" in again",
			"take "+p.Subsystem+" out of its host's runs in province.yaml, then qianma apply moves its shards")
	}
	return w.groups(ctx, name, func(calls member.Calls, via string, shard int) error {
		return member.Change{Shard: shard, Name: name, Add: add}.Ask(ctx, calls, via)
	})
}

// Votes reports whether a process is a voter in every raft group that it should hold, according to the other members. For a
// non-voter, it reports whether the process is a non-voting member of them all.
func (w *World) Votes(ctx context.Context, name string) (bool, error) {
	votes := true
	p, _ := w.Topology.Find(name)
	err := w.groups(ctx, name, func(calls member.Calls, via string, shard int) error {
		list, err := member.List(ctx, calls, via, shard)
		i := slices.IndexFunc(list, func(m member.Member) bool { return m.Name == name && m.Voter != p.Nonvoter })
		votes = votes && i >= 0
		return err
	})
	return votes, err
}

// groups calls ask for every group that a process should hold, trying the group's other replicas until one succeeds.
func (w *World) groups(ctx context.Context, name string, ask func(calls member.Calls, via string, shard int) error) error {
	p, ok := w.Topology.Find(name)
	if !ok {
		return fmt.Errorf("no process is called %s", name)
	}
	calls := w.Calls()
	defer calls.Close()
	for _, shard := range w.Topology.ShardsAt(p) {
		var faults []error
		for _, other := range w.Topology.Holders(p.Carrier, p.Subsystem, shard) {
			if other.Name == name {
				continue
			}
			err := ask(calls, other.Name, shard)
			faults = append(faults, err)
			if err == nil {
				faults = nil
				break
			}
		}
		if err := errors.Join(faults...); err != nil {
			return err
		}
	}
	return nil
}

// Calls returns an RPC client for every process of the province. It calls each process with a certificate of that process's
// own cluster, since no other is accepted. The caller must close it.
func (w *World) Calls() *Calls { return &Calls{w: w, pools: map[string]*rpc.Pool{}} }

// Calls makes calls to processes. It is safe for concurrent use.
type Calls struct {
	w     *World
	mu    sync.Mutex
	pools map[string]*rpc.Pool // by carrier and subsystem
}

// Call sends an RPC to the process named peer.
func (c *Calls) Call(ctx context.Context, peer, method string, req []byte) ([]byte, error) {
	pool, err := c.pool(peer)
	if err != nil {
		return nil, err
	}
	return pool.Call(ctx, peer, method, req)
}

func (c *Calls) pool(peer string) (*rpc.Pool, error) {
	p, ok := c.w.Topology.Find(peer)
	if !ok {
		return nil, fmt.Errorf("no process is called %s", peer)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	of := p.Carrier + "/" + p.Subsystem
	if c.pools[of] == nil {
		dialer, err := c.w.dialer(p)
		if err != nil {
			return nil, err
		}
		c.pools[of] = rpc.NewPool(dialer, rpc.PoolConfig{})
	}
	return c.pools[of], nil
}

// Close ends all connections.
func (c *Calls) Close() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, pool := range c.pools {
		err = errors.Join(err, pool.Close())
	}
	return err
}

// dialer returns a dialer that authenticates with p's certificate.
func (w *World) dialer(p topology.Process) (*mux.Dialer, error) {
	d := &mux.Dialer{Resolve: func(name string) (string, error) {
		if p, ok := w.Topology.Find(name); ok {
			return p.Node, nil
		}
		return "", fmt.Errorf("no process is called %s", name)
	}}
	// A process that lost its disk has no certificate until it restarts. Any other process of its cluster will do.
	for _, with := range append([]topology.Process{p}, w.Topology.Select(p.Carrier, p.Subsystem)...) {
		config, err := pki.Client(w.Files(with))
		if err == nil {
			d.TLS = config
			return d, nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return d, nil // a province without TLS has no certificates
}

// Files returns the paths of a process's certificate, key and CA.
func (w *World) Files(p topology.Process) pki.Files {
	dir := filepath.Join(w.Data, p.Carrier, p.Name, "tls")
	return pki.Files{CA: filepath.Join(w.Data, "ca", "ca.pem"), Cert: filepath.Join(dir, p.Name+".pem"), Key: filepath.Join(dir, p.Name+".key")}
}
