package replica

import (
	"context"
	"errors"

	"qianma/cluster/fact"
)

// Remote reads the blocks of one shard from a replica of it on another process, at this carrier or
// the other, or from a process that runs ServeSource.
type Remote struct {
	Calls   Calls
	Process string
	Shard   int
}

// Catalog returns the remote replica's mark for each origin of the shard, and the time up to which
// it is known to be complete.
func (m Remote) Catalog(ctx context.Context) (fact.Catalog, error) {
	e := newEnc()
	e.num(uint64(m.Shard))
	raw, err := m.Calls.Call(ctx, m.Process, MethodCatalog, e.b)
	if err != nil {
		return fact.Catalog{}, err
	}
	d := newDec(raw)
	told := d.catalog()
	return told, d.err()
}

// Pull returns the blocks of an origin after a sequence number.
func (m Remote) Pull(ctx context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	e := newEnc()
	e.num(uint64(m.Shard))
	e.str(o.String())
	e.num(after)
	e.num(uint64(max(0, maxBytes)))
	raw, err := m.Calls.Call(ctx, m.Process, MethodBlocks, e.b)
	if err != nil {
		return nil, err
	}
	d := newDec(raw)
	if d.bad {
		return nil, errWire
	}
	var out []fact.Block
	for rest := d.p; len(rest) > 0; {
		var b fact.Block
		if b, rest, err = fact.Decode(rest); err != nil {
			return nil, errors.Join(errWire, err)
		}
		out = append(out, b)
	}
	return out, nil
}
