package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/fact"
)

// blockWriter gathers the facts of one entry into blocks of the group's own origin.
type blockWriter struct {
	f      *FSM
	chain  *chain
	stamp  int64
	next   uint64 // sequence number of the next fact
	first  uint64 // first sequence number of the block under construction
	count  uint32
	folded bool // the leader already folded the facts when it validated them
}

func (w *blockWriter) add(data []byte) error {
	f := w.f
	bodyFull := w.count > 0 && len(f.block)+len(data)+binary.MaxVarintLen32 > fact.MaxBody
	if w.count == fact.MaxFacts || bodyFull {
		if err := w.seal(); err != nil {
			return err
		}
	}
	if w.count == 0 {
		w.first, f.block = w.next, f.block[:0]
	}
	f.block = fact.AppendFact(f.block, data)
	w.count++
	w.next++
	if w.folded {
		return nil
	}
	return f.fold(w.chain, w.next-1, data)
}

// addAll adds count length-prefixed facts from the front of p.
func (w *blockWriter) addAll(count int, p []byte) (rest []byte, err error) {
	for range count {
		var data []byte
		if data, p, err = nextCommand(p); err != nil {
			return nil, err
		}
		if err = w.add(data); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (w *blockWriter) seal() error {
	if w.count == 0 {
		return nil
	}
	b := fact.Block{Origin: w.chain.origin, First: w.first, Count: w.count, Stamp: w.stamp, Prev: w.chain.mark.Digest, Body: w.f.block}
	w.count = 0
	w.f.put(w.chain, &b)
	w.f.history.add(w.chain.mark)
	return nil
}

// compressedBlock is the first byte of a compressed stored block. An uncompressed block begins with
// the version of its encoding.
const compressedBlock = 0x80

// put adds a block to the end of its chain.
func (f *FSM) put(c *chain, b *fact.Block) {
	f.storeBlock(c, b)
	c.mark, c.stamp = b.Mark(), b.Stamp
	f.dirty[c] = struct{}{}
	f.cfg.Facts.Add(float64(b.Count))
}

func (f *FSM) storeBlock(c *chain, b *fact.Block) {
	f.encoded = b.Append(f.encoded[:0])
	value := f.encoded
	if f.ledger.Level.Format >= FormatPacked && len(value) >= compressMin {
		f.compressed = appendCompressed(append(f.compressed[:0], compressedBlock), value)
		value = f.compressed
	}
	f.tx.fail(f.batch.Set(seqKey(spaceBlock, c.id, b.First), value, nil))
	if b.Compacted() {
		f.tx.fail(f.batch.Set(seqKey(spaceCompacted, c.id, b.First), compactedRow(b), nil))
	}
}

// decodeBlock reads a stored block into memory of its own.
func decodeBlock(value []byte) (b fact.Block, err error) {
	if len(value) == 0 || value[0] != compressedBlock {
		value = bytes.Clone(value)
	} else if value, err = decompress(value[1:]); err != nil {
		return b, fmt.Errorf("%w: a block: %w", ErrDamaged, err)
	}
	b, _, err = fact.Decode(value)
	return b, err
}

// readBlocks returns the blocks of an origin starting with the block that holds after+1, up to
// about maxBytes and at least one if there is one.
func readBlocks(db pebble.Reader, id uint32, after uint64, maxBytes int) ([]fact.Block, error) {
	return readRange(db, id, after, math.MaxUint64-1, maxBytes)
}

// readRange is readBlocks up to the block that holds last.
func readRange(db pebble.Reader, id uint32, after, last uint64, maxBytes int) ([]fact.Block, error) {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: seqKey(spaceBlock, id, 0), UpperBound: seqKey(spaceBlock, id, last+1)})
	if err != nil {
		return nil, err
	}
	var out []fact.Block
	size := 0
	for ok := it.SeekLT(seqKey(spaceBlock, id, after+2)) || it.First(); ok && (len(out) == 0 || size < maxBytes); ok = it.Next() {
		b, err := decodeBlock(it.Value())
		if err != nil {
			return nil, errors.Join(err, it.Close())
		}
		if b.Last() <= after {
			continue
		}
		out = append(out, b)
		size += len(b.Body)
	}
	return out, errors.Join(it.Error(), it.Close())
}
