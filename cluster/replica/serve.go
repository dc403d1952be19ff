package replica

import (
	"context"
	"encoding/json"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
)

// MaxBlocksBytes bounds one answer of MethodBlocks; it may be exceeded by one
// block.
const MaxBlocksBytes = 4 << 20

// Register puts the replica's methods on a server. The server must be closed
// before the replica.
func (r *Replica) Register(s *rpc.Server) {
	s.Handle(methodPropose, r.servePropose)
	r.handle(s, methodReadIndex, func(ctx context.Context, g *raftGroup, _ *dec) ([]byte, error) {
		index, err := g.reader.serveReadIndex(ctx)
		if err != nil {
			return nil, problem.Wrap(err, problem.Unavailable, errNotLeader.Message, errNotLeader.Fix)
		}
		e := newEnc()
		e.num(index)
		return e.b, nil
	})
	r.handle(s, methodPeers, func(ctx context.Context, g *raftGroup, d *dec) ([]byte, error) {
		version, marks := g.carrier.serveMarks(ctx, d.num())
		e := newEnc()
		e.num(version)
		e.marks(marks)
		return e.b, nil
	})
	for method, h := range proxyMethods {
		r.handle(s, method, h)
	}
	r.registerFeed(s)
	r.registerMembers(s)
	r.registerOperators(s)
}

// feedMethods are answered by every process. A process that does not serve the shard relays them.
var feedMethods = map[string]groupHandler{
	MethodCatalog: func(ctx context.Context, g *raftGroup, _ *dec) ([]byte, error) {
		told := g.reader.catalog(ctx)
		e := newEnc()
		e.catalog(&told)
		return e.b, nil
	},
	MethodBlocks: func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) { return serveBlocks(d, g.reader.blocks) },
}

func (r *Replica) registerFeed(s *rpc.Server) {
	for method, h := range feedMethods {
		s.Handle(method, func(ctx context.Context, req []byte) ([]byte, error) {
			d := newDec(req)
			g, far, err := r.serving(int(d.num()))
			switch {
			case d.bad:
				return nil, malformed()
			case err != nil:
				return nil, err
			case far != nil:
				return far.relay(ctx, method, d.p)
			}
			return h(ctx, g, d)
		})
	}
	r.handle(s, methodRelay, func(ctx context.Context, g *raftGroup, d *dec) ([]byte, error) {
		h, req := feedMethods[d.str()], d.raw()
		switch {
		case d.bad || h == nil:
			return nil, malformed()
		case !g.raft.leads() && !g.synced.Load():
			return nil, errShardNotHeld
		}
		return h(ctx, g, &dec{p: req})
	})
}

// serveHello also answers for a shard that is not held here, with an empty life and this build's
// supported versions.
func (r *Replica) serveHello(_ context.Context, req []byte) ([]byte, error) {
	d, h := newDec(req), r.greeting()
	switch g, err := r.group(int(d.num())); {
	case d.bad:
		return nil, malformed()
	case err == nil:
		version := h.version // read before the copy was found, so that a copy being dropped is never offered under a newer map
		h = g.raft.hello()
		h.version = version
	case err == error(errShardNotHeld):
		h.maxLevel = r.maxLevel()
	default:
		return nil, err
	}
	return h.encode(), nil
}

// handle registers a method that concerns one group.
func (r *Replica) handle(s *rpc.Server, method string, h groupHandler) {
	s.Handle(method, func(ctx context.Context, req []byte) ([]byte, error) {
		d := newDec(req)
		g, err := r.group(int(d.num()))
		if d.bad {
			return nil, malformed()
		}
		if err != nil {
			return nil, err
		}
		return h(ctx, g, d)
	})
}

// registerMembers registers the methods that members of a group call on each other.
func (r *Replica) registerMembers(s *rpc.Server) {
	s.Handle(methodHello, r.serveHello)
	r.handle(s, methodOffer, serveOffer)
	r.handle(s, methodReplace, func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) {
		name, life := d.str(), d.str()
		if d.bad {
			return nil, malformed()
		}
		return newEnc().b, g.membership.replace(name, life)
	})
	r.handle(s, methodMember, func(ctx context.Context, g *raftGroup, d *dec) ([]byte, error) {
		name, add := d.str(), d.flag()
		switch {
		case d.bad:
			return nil, malformed()
		case add:
			return newEnc().b, g.membership.add(ctx, name)
		default:
			return newEnc().b, g.membership.remove(name)
		}
	})
	r.handle(s, methodDoubt, func(_ context.Context, g *raftGroup, d *dec) ([]byte, error) {
		entry, by := d.num(), d.str()
		if d.bad {
			return nil, malformed()
		}
		g.membership.handleMismatch(entry, by)
		return newEnc().b, nil
	})
}

// registerOperators registers the methods for operators.
func (r *Replica) registerOperators(s *rpc.Server) {
	s.Handle(member.MethodList, r.serveMembers)
	s.Handle(member.MethodChange, r.serveChange)
	s.Handle(member.MethodFinish, r.serveFinish)
	s.Handle(member.MethodSeal, r.serveSeal)
	s.Handle(member.MethodLoss, r.serveLoss)
	s.Handle(member.MethodRecover, r.serveRecover)
	s.Handle(member.MethodRead, r.serveRead)
	s.Handle(member.MethodCompacted, r.serveCompacted)
	s.Handle(member.MethodRestore, r.serveRestore)
}

// serveMembers, serveChange, serveLoss and serveRecover are for operators: at any replica of the group.
func (r *Replica) serveMembers(_ context.Context, req []byte) ([]byte, error) {
	var in member.Group
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	g, err := r.group(in.Shard)
	if err != nil {
		return nil, err
	}
	return json.Marshal(g.raft.members())
}

func (r *Replica) serveChange(ctx context.Context, req []byte) ([]byte, error) {
	var in member.Change
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	return []byte("{}"), r.changeMember(ctx, in.Shard, in.Name, in.Add)
}

func (r *Replica) serveFinish(ctx context.Context, req []byte) ([]byte, error) {
	var in member.Group
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	return []byte("{}"), r.FinishUpgrade(ctx, in.Shard)
}

func (r *Replica) serveLoss(ctx context.Context, req []byte) ([]byte, error) {
	var in member.Group
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	g, err := r.group(in.Shard)
	if err != nil {
		return nil, err
	}
	return json.Marshal(g.membership.loss(ctx))
}

func (r *Replica) serveRecover(ctx context.Context, req []byte) ([]byte, error) {
	var in member.Recover
	if err := member.Read(req, &in); err != nil {
		return nil, err
	}
	g, err := r.group(in.Shard)
	if err != nil {
		return nil, err
	}
	return []byte("{}"), g.membership.recover(ctx, in)
}

// serveRead, serveCompacted and serveRestore are for backups.
func (r *Replica) serveRead(_ context.Context, req []byte) ([]byte, error) {
	var in member.Facts
	o, err := in.Decode(req)
	if err != nil {
		return nil, err
	}
	blocks, err := r.Blocks(in.Shard, o, in.After, min(in.Bytes, MaxBlocksBytes))
	return member.Encode(blocks), err
}

func (r *Replica) serveCompacted(_ context.Context, req []byte) ([]byte, error) {
	var in member.Facts // it has the fields of member.Compacted
	o, err := in.Decode(req)
	if err != nil {
		return nil, err
	}
	g, err := r.group(in.Shard)
	if err != nil {
		return nil, err
	}
	var page []member.Range
	if err := g.fsm.Compacted(o, in.After, func(first, last, sum uint64) bool {
		page = append(page, member.Range{First: first, Last: last, Sum: sum})
		return len(page) < member.RangesMax
	}); err != nil {
		return nil, err
	}
	return json.Marshal(page)
}

func (r *Replica) serveRestore(ctx context.Context, req []byte) ([]byte, error) {
	shard, blocks, err := member.ReadRestore(req)
	if err != nil {
		return nil, err
	}
	return []byte("{}"), r.Ingest(ctx, shard, blocks)
}

// servePropose accepts a batch of proposals that another replica has forwarded.
func (r *Replica) servePropose(ctx context.Context, req []byte) ([]byte, error) {
	shard, proposals, err := decodeForward(req)
	if err != nil {
		return nil, malformed()
	}
	g, err := r.group(shard)
	if err != nil {
		return nil, err
	}
	verdicts, err := g.writer.proposeMany(ctx, proposals)
	if err != nil {
		return nil, err
	}
	return encodeResults(verdicts), nil
}

func serveBlocks(d *dec, pull func(o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)) ([]byte, error) {
	o, after, maxBytes := d.origin(), d.num(), d.num()
	if d.bad {
		return nil, malformed()
	}
	blocks, err := pull(o, after, int(min(maxBytes, MaxBlocksBytes)))
	if err != nil {
		return nil, err
	}
	e := newEnc()
	for i := range blocks {
		e.b = blocks[i].Append(e.b)
	}
	return e.b, nil
}

// Source stores blocks and serves ranges of them (feed.Source).
type Source interface {
	Catalog(ctx context.Context) (fact.Catalog, error)
	Pull(ctx context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)
}

// ServeSource lets Remote read from a process that is not a replica. Requests name a shard, as they
// do for replicas, but the catalog covers all shards: each origin names its own shard.
func ServeSource(s *rpc.Server, src Source) {
	s.Handle(MethodCatalog, func(ctx context.Context, req []byte) ([]byte, error) {
		if d := newDec(req); d.bad {
			return nil, malformed()
		}
		told, err := src.Catalog(ctx)
		if err != nil {
			return nil, err
		}
		e := newEnc()
		e.catalog(&told)
		return e.b, nil
	})
	s.Handle(MethodBlocks, func(ctx context.Context, req []byte) ([]byte, error) {
		d := newDec(req)
		d.num() // the shard
		return serveBlocks(d, func(o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
			return src.Pull(ctx, o, after, maxBytes)
		})
	})
}

func serveOffer(_ context.Context, g *raftGroup, _ *dec) ([]byte, error) {
	offer, known := g.fsm.Offer()
	e := newEnc()
	e.str(string(offer))
	e.flag(known)
	return e.b, nil
}
