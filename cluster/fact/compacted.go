package fact

import (
	"encoding/binary"
	"math"
)

// versionCompacted begins the encoding of a compacted block, which has End after its head.
const versionCompacted = 2

// Compacted reports whether the block stands for one or more blocks from which facts were
// removed. It has their sequence numbers and their last digest, so no mark changes. That
// digest no longer proves the facts that are left.
func (b *Block) Compacted() bool { return b.End != Digest{} }

// Compact returns b with each fact replaced by the result of keep: the fact itself, a replacement,
// or nil.
func (b *Block) Compact(keep func(seq uint64, fact []byte) []byte) (Block, error) {
	return b.CompactHashed(b.Sum(), keep)
}

// CompactHashed is Compact for a caller that knows b.Sum().
func (b *Block) CompactHashed(sum Digest, keep func(seq uint64, fact []byte) []byte) (Block, error) {
	out := *b
	out.End, out.Body = sum, nil
	err := b.Facts(func(seq uint64, fact []byte) bool {
		if kept := keep(seq, fact); kept != nil {
			out.Body = AppendFact(binary.AppendUvarint(out.Body, seq), kept)
		}
		return true
	})
	if err == nil && len(out.Body) > maxBodyCompacted {
		err = ErrCorrupt
	}
	return out, err
}

// maxBodyCompacted leaves room for the sequence numbers of a full block, and for replacements that are longer.
const maxBodyCompacted = 3*MaxBody + MaxFacts*binary.MaxVarintLen64

// After is the part of b that a holder at m lacks. Only a compacted block can begin before a
// mark and end after it; any other is returned whole.
func (b *Block) After(m Mark) Block {
	if !b.Compacted() || m.Seq < b.First || m.Seq >= b.Last() {
		return *b
	}
	out, _ := b.Compact(func(seq uint64, fact []byte) []byte { // Decode has walked the body
		if seq <= m.Seq {
			return nil
		}
		return fact
	})
	out.First, out.Count, out.Prev = m.Seq+1, uint32(b.Last()-m.Seq), m.Digest
	return out
}

// Extend adds the next block to b, if both are compacted and their facts fit into maxBody
// bytes. No fact gets another stamp: an upload is undone by its time. It may append to b.Body.
func (b *Block) Extend(next *Block, maxBody int) bool {
	if !b.Compacted() || !next.Compacted() || next.Origin != b.Origin || next.First != b.Last()+1 ||
		len(b.Body) > 0 && b.Stamp != next.Stamp ||
		uint64(b.Count)+uint64(next.Count) > math.MaxUint32 || len(b.Body)+len(next.Body) > maxBody {
		return false
	}
	b.Count, b.Stamp, b.End, b.Body = b.Count+next.Count, next.Stamp, next.End, append(b.Body, next.Body...)
	return true
}

// keptFacts is Facts of a compacted block, in which each fact has its sequence number.
func (b *Block) keptFacts(fn func(seq uint64, fact []byte) bool) error {
	for rest, next := b.Body, b.First; len(rest) > 0; {
		seq, w := binary.Uvarint(rest)
		if w <= 0 || seq < next || seq > b.Last() {
			return ErrCorrupt
		}
		rest, next = rest[w:], seq+1
		n, w := binary.Uvarint(rest)
		if w <= 0 || n > uint64(len(rest)-w) {
			return ErrCorrupt
		}
		if !fn(seq, rest[w:w+int(n):w+int(n)]) {
			return nil
		}
		rest = rest[w+int(n):]
	}
	return nil
}
