package forget

import (
	"cmp"
	"context"
	"errors"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
)

// firstShard is the shard in which erasures are committed. The other shards and the middle stores get them
// seconds later. A reader checks both this shard and the person's own, so that a measure is hidden no later
// than the tests that ended it. Otherwise the measure would briefly apply again.
const firstShard = 0

// Replica is a machine.Proposer whose reads hide erased people.
type Replica struct{ machine.Proposer }

// Erased returns the time up to which p's facts are erased, or 0.
func (r Replica) Erased(p displaypb.Person) int64 { return r.Erasure(p).Until }

// Erasure returns p's erasure as the first shard has it. It returns the zero value if that shard cannot be read.
func (r Replica) Erasure(p displaypb.Person) retention.Erasure {
	return retention.ErasureOf(&peeker{from: r.Proposer, shard: firstShard}, p)
}

// Peek implements machine.Proposer.
func (r Replica) Peek(shard int, key []byte) (value []byte, found bool, err error) {
	if value, found, err = r.Proposer.Peek(shard, key); !found || err != nil {
		return value, found, err
	}
	erasures := &peeker{from: r.Proposer, shard: shard}
	value, found = (hidingReader{erasures, erasures.erased}).row(key, value)
	if !found || erasures.err != nil {
		return nil, false, erasures.err
	}
	return value, true, nil
}

// View implements machine.Proposer.
func (r Replica) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := r.Proposer.View(ctx, shard, linearizable)
	if err != nil {
		return nil, err
	}
	erasures := &peeker{from: r.Proposer, shard: shard}
	return &view{hidingReader{v, erasures.erased}, v, erasures}, nil
}

// view is a machine.View that hides erased people.
type view struct {
	hidingReader
	unfiltered machine.View
	erasures   *peeker
}

func (v *view) AsOf() int64  { return v.unfiltered.AsOf() }
func (v *view) Close() error { return cmp.Or(v.unfiltered.Close(), v.erasures.err) }

// Unhidden returns a reader that includes erased people. Counting a list's rows needs it, because hidden
// rows count too.
func (v *view) Unhidden() machine.Reader { return v.unfiltered }

// Err returns the error of the first failed read, or nil.
func (v *view) Err() error {
	if open, ok := v.unfiltered.(interface{ Err() error }); ok {
		return cmp.Or(open.Err(), v.erasures.err)
	}
	return v.erasures.err
}

// peeker is a machine.Reader that reads single keys without opening a view, and cannot scan. Looking up an
// absent key, such as most people's erasure, seldom reads the store.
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

// erased returns a person's erasure, combined from the peeker's shard and the first shard.
func (p *peeker) erased(who displaypb.Person) retention.Erasure {
	e := retention.ErasureOf(p, who)
	if p.shard != firstShard {
		e = e.With(Replica{p.from}.Erasure(who))
	}
	return e
}
