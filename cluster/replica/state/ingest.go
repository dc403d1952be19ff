package state

import (
	"errors"

	"qianma/cluster/fact"
)

// ingest applies blocks of other origins. Repeats are dropped, and a block that does not follow its
// chain is refused without effect. The response is the first refusal.
func (f *FSM) ingest(p []byte) (any, error) {
	var refused error
	for len(p) > 0 {
		b, rest, err := fact.Decode(p)
		if err != nil {
			return nil, err
		}
		p = rest
		if err := f.ingestBlock(&b); err != nil && refused == nil {
			refused = err
		}
	}
	if refused != nil {
		return refused, nil
	}
	return nil, nil
}

func (f *FSM) ingestBlock(b *fact.Block) error {
	if err := f.checkOrigin(b.Origin); err != nil {
		return err
	}
	var at fact.Mark
	c := f.ledger.byName[b.Origin]
	if c != nil {
		at = c.mark
	}
	switch err := b.Follows(at); {
	case errors.Is(err, fact.ErrRepeat):
		return nil
	case err != nil:
		return err
	}
	if c == nil {
		c = f.addChain(b.Origin)
	}
	*b = b.After(at)
	var failed error
	err := b.Facts(func(seq uint64, data []byte) bool {
		failed = f.fold(c, seq, data)
		return failed == nil
	})
	f.put(c, b)
	f.tx.fail(errors.Join(err, failed))
	return nil
}

// checkOrigin returns an error if blocks of the origin must not be ingested here.
func (f *FSM) checkOrigin(o fact.Origin) error {
	switch {
	case o.Subsystem != f.cfg.Subsystem || int(o.Shard) != f.cfg.Shard:
		return errForeign
	case o == f.ownOrigin():
		return errOwn
	}
	return nil
}
