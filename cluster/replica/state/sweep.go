package state

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/fact"
	"qianma/cluster/retention"
)

// Sweep is the payload of KindSweep. It only says where to look: each replica reads the terms
// from its own state, so an entry that is overtaken by a preservation order obeys that.
type Sweep struct {
	Origin string `json:"origin,omitempty"`
	After  uint64 `json:"after,omitempty"`
	Last   uint64 `json:"last,omitempty"`
	Ends   string `json:"ends,omitempty"` // if set, the entry instead ends this retention.Terms.Round
}

// Payload encodes the sweep.
func (s Sweep) Payload() []byte {
	raw, _ := json.Marshal(s) // strings and numbers cannot fail
	return raw
}

// ErrNotLevel answers a sweep while the state lacks facts that a voter held.
var ErrNotLevel = errors.New("replica: facts that the carriers voted on have not arrived yet")

// mergedBytes is the size up to which adjacent compacted blocks are merged.
const mergedBytes = 64 << 10

// sweptKey has the index and the stamp of the entry that ended the last sweep, and its round.
var sweptKey = []byte{spaceMeta, 's'}

// sweep applies an entry of KindSweep.
func (f *FSM) sweep(index uint64, p []byte) (any, error) {
	var s Sweep
	if json.Unmarshal(p, &s) != nil {
		return nil, errEntry
	}
	if s.Ends != "" {
		f.ledger.Swept = Swept{index, f.ledger.Stamp, s.Ends}
		return nil, f.batch.Set(sweptKey, f.ledger.Swept.append(nil), nil)
	}
	m, forgets := f.machine.(retention.Forgetter)
	o, err := fact.ParseOrigin(s.Origin)
	c := f.ledger.byName[o]
	if !forgets || err != nil || c == nil {
		return nil, errEntry
	}
	f.dropSpeculation()
	err = f.commit() // blocks are read from the store, and this batch may have changed them
	f.begin()
	if err != nil {
		return nil, err
	}
	terms := f.terms.Of(f.tx)
	if !terms.Reached(f.ledger.marks()) {
		return ErrNotLevel, nil
	}
	// With a neighbour on each side, to merge with.
	blocks, err := readRange(f.gen.db, c.id, max(s.After, 1)-1, s.Last+1, math.MaxInt)
	if err != nil {
		return nil, err
	}
	return nil, f.rewrite(c, blocks, func(seq uint64, data []byte) []byte {
		if seq <= s.After || seq > s.Last {
			return data
		}
		return f.sweepFact(m, terms, c, seq, data)
	})
}

// sweepFact returns the part of a fact that is kept. If the rules panic, the whole fact is kept.
func (f *FSM) sweepFact(m retention.Forgetter, t *retention.Terms, c *chain, seq uint64, data []byte) (kept []byte) {
	f.tx.savepoint()
	defer func() {
		if r := recover(); r != nil {
			f.cfg.Log.Error("the rules panicked in a sweep; the fact is kept", "origin", c.name, "seq", seq, "panic", fmt.Sprint(r))
			f.tx.rollback()
			m.Reset()
			kept = data
		}
	}()
	kept = t.Sweep(m, f.tx, data)
	if kept == nil && f.ledger.Aside > 0 {
		key := seqKey(spaceAside, c.id, seq)
		if _, aside := f.tx.lookup(key); aside {
			f.ledger.Aside--
			f.tx.fail(f.batch.Delete(key, nil))
		}
	}
	return kept
}

// rewrite compacts each of the consecutive blocks in which keep changes a fact.
func (f *FSM) rewrite(c *chain, blocks []fact.Block, keep func(seq uint64, data []byte) []byte) error {
	var run fact.Block
	runChanged := false
	for i, b := range blocks {
		changed := false
		compacted, err := b.CompactHashed(sumOf(blocks, i), func(seq uint64, data []byte) []byte {
			kept := keep(seq, data)
			changed = changed || !bytes.Equal(kept, data)
			return kept
		})
		if err != nil {
			return err
		}
		if changed {
			b = compacted
		}
		if run.Extend(&b, mergedBytes) {
			runChanged = true
			f.tx.fail(f.batch.Delete(seqKey(spaceBlock, c.id, b.First), nil))
			f.tx.fail(f.batch.Delete(seqKey(spaceCompacted, c.id, b.First), nil))
			continue
		}
		if runChanged {
			f.storeBlock(c, &run)
		}
		run, runChanged = b, changed
	}
	if runChanged {
		f.storeBlock(c, &run)
	}
	return nil
}

// sumOf is blocks[i].Sum(), which the next block names.
func sumOf(blocks []fact.Block, i int) fact.Digest {
	if i+1 < len(blocks) {
		return blocks[i+1].Prev
	}
	return blocks[i].Sum()
}

// Swept is the entry that ended the last sweep; the zero value before the first.
type Swept struct {
	Index uint64
	Stamp int64
	Round string
}

func (s Swept) append(dst []byte) []byte {
	return append(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, s.Index), uint64(s.Stamp)), s.Round...)
}

func readSwept(db pebble.Reader) (Swept, error) {
	v, closer, err := db.Get(sweptKey)
	if errors.Is(err, pebble.ErrNotFound) {
		return Swept{}, nil
	}
	if err != nil {
		return Swept{}, err
	}
	defer closer.Close()
	if len(v) < 16 {
		return Swept{}, fmt.Errorf("%w: last sweep", ErrDamaged)
	}
	return Swept{binary.BigEndian.Uint64(v), int64(binary.BigEndian.Uint64(v[8:])), string(v[16:])}, nil
}

// Swept is the index of the entry that ended the last sweep.
func (f *FSM) Swept() uint64 { return f.Meta().Swept.Index }

// compactedRow returns a block's row in the index of compacted blocks: its last sequence number,
// and a checksum of its facts.
func compactedRow(b *fact.Block) []byte {
	sum := sha256.Sum256(b.Body)
	return append(binary.BigEndian.AppendUint64(nil, b.Last()), sum[:8]...)
}

// Compacted calls fn with the compacted blocks of an origin that end after a sequence number,
// until it returns false.
func (f *FSM) Compacted(o fact.Origin, after uint64, fn func(first, last, sum uint64) bool) error {
	gen := f.store.acquire()
	if gen == nil {
		return ErrClosed
	}
	defer gen.release()
	id, ok, err := findOrigin(gen.db, o)
	if err != nil || !ok {
		return err
	}
	it, err := gen.db.NewIter(&pebble.IterOptions{LowerBound: seqKey(spaceCompacted, id, 0), UpperBound: seqKey(spaceCompacted, id+1, 0)})
	if err != nil {
		return err
	}
	for ok := it.SeekLT(seqKey(spaceCompacted, id, after+2)) || it.First(); ok; ok = it.Next() {
		first, last := binary.BigEndian.Uint64(it.Key()[5:]), binary.BigEndian.Uint64(it.Value())
		if last > after && !fn(first, last, binary.BigEndian.Uint64(it.Value()[8:])) {
			break
		}
	}
	return errors.Join(it.Error(), it.Close())
}
