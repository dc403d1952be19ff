package forget

import (
	"cmp"
	"context"
	"errors"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
)

// firstShard is where erasures are decided. The others have them seconds later, as the middle stores
// do. Readers go by both, so that a measure is hidden no later than the tests that ended it.
const firstShard = 0

// Replica is a machine.Proposer whose reads hide erased people.
type Replica struct{ machine.Proposer }

// Erased is the Until of Erasure.
func (r Replica) Erased(p displaypb.Person) int64 { return r.Erasure(p).Until }

// Erasure is an Erased by the first shard. While that cannot be read it knows of nobody.
func (r Replica) Erasure(p displaypb.Person) retention.Erasure {
	return retention.ErasureOf(&peeker{from: r.Proposer, shard: firstShard}, p)
}

// Peek implements machine.Proposer.
func (r Replica) Peek(shard int, key []byte) (value []byte, found bool, err error) {
	if value, found, err = r.Proposer.Peek(shard, key); !found || err != nil {
		return value, found, err
	}
	own := &peeker{from: r.Proposer, shard: shard}
	value, found = (hiding{own, own.erased}).row(key, value)
	if !found || own.err != nil {
		return nil, false, own.err
	}
	return value, true, nil
}

// View implements machine.Proposer.
func (r Replica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := r.Proposer.View(ctx, shard, linearizable)
	if err != nil {
		return nil, err
	}
	own, first := &peeker{from: r.Proposer, shard: shard}, &peeker{from: r.Proposer, shard: firstShard}
	noneErasedHere := retention.HeadOf(own).Erasures == 0 && own.err == nil
	if noneErasedHere && (shard == firstShard || retention.HeadOf(first).Erasures == 0) {
		return v, nil
	}
	return &view{hiding{v, own.erased}, v, own}, nil
}

type view struct {
	hiding
	whole machine.View
	own   *peeker
}

func (v *view) AsOf() int64  { return v.whole.AsOf() }
func (v *view) Close() error { return cmp.Or(v.whole.Close(), v.own.err) }

// Unhidden is for counting the rows of a list.
func (v *view) Unhidden() machine.Reader { return v.whole }

// Err is that of the first read that has failed.
func (v *view) Err() error {
	if open, ok := v.whole.(interface{ Err() error }); ok {
		return cmp.Or(open.Err(), v.own.err)
	}
	return v.own.err
}

// peeker reads single keys without a view. One that is not there seldom costs a read of the store.
type peeker struct {
	from  machine.Proposer
	shard int
	err   error
}

func (p *peeker) Get(key []byte) ([]byte, bool) {
	value, found, err := p.from.Peek(p.shard, key)
	p.err = cmp.Or(p.err, err)
	return value, found
}

func (p *peeker) Scan(_, _ []byte, _ func(_, _ []byte) bool) {
	p.err = errors.New("forget: this row is read through a view")
}

func (p *peeker) erased(who displaypb.Person) retention.Erasure {
	e := retention.ErasureOf(p, who)
	if p.shard != firstShard {
		e = e.With(Replica{p.from}.Erasure(who))
	}
	return e
}
