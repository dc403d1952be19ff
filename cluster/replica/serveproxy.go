package replica

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// groupHandler answers a method that concerns one group. d is positioned after the shard's number.
type groupHandler = func(ctx context.Context, g *raftGroup, d *dec) ([]byte, error)

// proxyMethods are the methods that a group serves to the proxies of other processes.
var proxyMethods = map[string]groupHandler{
	methodView:   serveView,
	methodAwait:  serveAwait,
	methodFetch:  func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) { return g.views.fetch(d) },
	methodFinish: func(ctx context.Context, g *raftGroup, _ *dec) ([]byte, error) { return nil, g.membership.finish(ctx) },
	methodReturn: func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) {
		g.views.end(d.num())
		return nil, nil
	},
	methodTell: func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) {
		marks := d.marks()
		if d.bad {
			return nil, malformed()
		}
		g.carrier.recordMarks(marks)
		if _, self := g.raft.leader(); !self {
			return nil, errNotLeader
		}
		return nil, nil
	},
	methodRelease: func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) {
		name, marks := d.str(), d.marks()
		if d.bad {
			return nil, malformed()
		}
		return nil, g.mover.release(name, marks)
	},
}

// serveView answers with the view's id and time, or with id 0 for ErrRefilling.
func serveView(ctx context.Context, g *raftGroup, d *dec) ([]byte, error) {
	var id, asOf uint64
	switch linearizable := d.flag(); {
	case d.bad:
		return nil, malformed()
	case !g.raft.leads() && (linearizable || !g.synced.Load()):
		return nil, errNotLeader
	case !linearizable || g.cfg.Refilling == nil || !g.cfg.Refilling(g.shard):
		ctx, cancel := context.WithTimeout(ctx, g.cfg.Tuning.RPCTimeout)
		defer cancel()
		v, err := g.reader.view(ctx, linearizable)
		if err != nil {
			return nil, err
		}
		asOf = uint64(v.AsOf())
		if id, err = g.views.lend(v); err != nil {
			return nil, err
		}
	}
	e := newEnc()
	e.num(id)
	e.num(asOf)
	return e.b, nil
}

// serveAwait says how far an origin is replicated: once a fact is, or after marksPoll.
func serveAwait(ctx context.Context, g *raftGroup, d *dec) ([]byte, error) {
	o, seq := d.origin(), d.num()
	switch {
	case d.bad:
		return nil, malformed()
	case !g.raft.leads():
		return nil, errNotLeader
	}
	wait := marksPoll
	if seq == 0 { // a retry would wait for all facts stored by then
		wait = g.cfg.Tuning.RPCTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	want := machine.Replicated
	if d.flag() { // release 0.6 sends none
		want = machine.ReplicatedUnlessSilent
	}
	missing := g.carrier.await(ctx, machine.Receipt{Origin: o.String(), Last: seq}, want, time.Time{}) < machine.Replicated
	silent := missing && g.carrier.untilSilent() <= 0
	if missing && seq == 0 && (!silent || want == machine.Replicated) {
		return nil, problem.New(problem.Unavailable, "the other carrier does not hold everything yet", "ask again")
	}
	e := newEnc()
	e.num(g.carrier.seq(o))
	e.flag(silent)
	return e.b, nil
}
