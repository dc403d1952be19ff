package state

import (
	"encoding/binary"

	"qianma/cluster/fact"
)

func (f *FSM) ownOrigin() fact.Origin {
	if f.ledger.incarnation == 0 {
		return fact.Origin{}
	}
	return fact.Origin{Carrier: f.cfg.Carrier, Subsystem: f.cfg.Subsystem, Shard: uint16(f.cfg.Shard), Incarnation: f.ledger.incarnation}
}

// ownChain is nil before genesis.
func (f *FSM) ownChain() *chain {
	if f.ledger.incarnation == 0 {
		return nil
	}
	return f.ledger.byName[f.ownOrigin()]
}

func (f *FSM) addChain(o fact.Origin) *chain {
	c := &chain{id: uint32(len(f.ledger.chains)), origin: o, name: o.String()}
	f.ledger.chains = append(f.ledger.chains, c)
	f.ledger.byName[o] = c
	f.dirty[c] = struct{}{}
	return c
}

// genesis begins the group's first incarnation. A second genesis entry is a late proposal of a
// former leader.
func (f *FSM) genesis(h *Header, p []byte) error {
	if len(p) != 8 {
		return errEntry
	}
	if f.ledger.incarnation != 0 {
		return nil
	}
	f.ledger.incarnation = binary.BigEndian.Uint64(p)
	f.ledger.Generation, f.ledger.Rotated = 1, h.stamp
	f.addChain(f.ownOrigin())
	return nil
}

// reincarnate ends an incarnation whose addresses might be assigned twice, and begins the next.
func (f *FSM) reincarnate(p []byte) error {
	if len(p) != 16 {
		return errEntry
	}
	from, to := binary.BigEndian.Uint64(p), binary.BigEndian.Uint64(p[8:])
	if f.ledger.incarnation != from || from == to {
		return nil
	}
	f.ledger.incarnation = to
	f.history.reset()
	if f.ownChain() == nil {
		f.addChain(f.ownOrigin())
	}
	f.dirty[f.ownChain()] = struct{}{}
	return nil
}

// rotate begins a new generation of idempotency keys and deletes the generation before the previous
// one.
func (f *FSM) rotate(h *Header, p []byte) error {
	if len(p) != 4 {
		return errEntry
	}
	if g := binary.BigEndian.Uint32(p); g != f.ledger.Generation || g == 0 {
		return nil
	}
	var zero [16]byte
	gone := f.ledger.Generation - 1
	err := f.batch.DeleteRange(appendReceiptKey(nil, gone, zero)[:5], appendReceiptKey(nil, gone+1, zero)[:5], nil)
	f.ledger.Generation++
	f.ledger.Rotated = h.stamp
	f.keys.rotate()
	return err
}
