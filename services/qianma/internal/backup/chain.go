package backup

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
)

// A chunk is closed at pieceFull bytes. A chunk below pieceSmall is merged with a changed neighbour, so that hourly
// backups and sweeps do not accumulate tiny files.
const (
	pieceFull  = 32 << 20
	pieceSmall = 4 << 20
	readBytes  = 4 << 20
)

// part is a range of an origin: either a chunk of the last backup or, if File is empty, the facts since that backup.
type part struct {
	Piece
	sources []string // the replicas that have deleted the most from the range
	changed bool     // the range must be copied
	ahead   bool     // do not merge: the sources have facts that the chunk has dropped, or lack its range
}

// copyChain backs up one origin. It copies new facts, and rewrites the chunks that cannot be reused or that a sweep
// has shrunk. It stops at the surveyed watermark, regardless of later writes.
func (t *backupRun) copyChain(ctx context.Context, name string, previous Chain, h holders) (Chain, error) {
	switch {
	case previous.Seq > 0 && h.mark.Seq == previous.Seq && h.mark.Digest != previous.Digest:
		return previous, errOtherHistory(nil)
	case h.mark.Seq < previous.Seq && !t.reuse.hasAll(previous.blobs()):
		return previous, problem.New(problem.Conflict, "the last backup has facts that the replicas lack, and its chunks are damaged or under another key",
			"restore it first; or begin a new folder, and keep this one")
	}
	o, err := fact.ParseOrigin(name)
	if err != nil {
		return previous, err
	}
	parts := t.planParts(ctx, o, previous, h)
	w := pieceWriter{f: t.f, to: t.to, full: cmp.Or(t.pieceBytes, pieceFull)}
	for i, p := range parts {
		small := p.Bytes < int64(w.full/(pieceFull/pieceSmall))
		previousChanged := i > 0 && parts[i-1].changed
		nextChanged := i+1 < len(parts) && parts[i+1].changed
		merge := small && !p.ahead && (previousChanged || nextChanged)
		if p.changed || merge {
			err = t.copyPart(ctx, o, p, &w)
		} else {
			err = w.keep(p.Piece)
		}
		if err != nil {
			return previous, err
		}
	}
	err = w.close()
	return w.chain, err
}

// planParts divides an origin into parts, and decides which parts to copy and from which replicas.
func (t *backupRun) planParts(ctx context.Context, o fact.Origin, previous Chain, h holders) (parts []part) {
	all := slices.Clone(previous.Pieces)
	if h.mark.Seq > previous.Seq {
		all = append(all, Piece{First: previous.Seq + 1, Last: h.mark.Seq, Prev: previous.Digest, Digest: h.mark.Digest})
	}
	compactions := t.compactions(ctx, o, h)
	for _, piece := range all {
		p := part{Piece: piece, sources: h.names, changed: !t.reuse.hasAll(piece.blobs()), ahead: piece.Compacted}
		if t.votes.Now > 0 && !t.chooseSources(ctx, o, &p, compactions) {
			t.unswept = append(t.unswept, o.String())
		}
		if p.ahead && p.First <= h.mark.Seq {
			t.chunkLacksFacts = true
		}
		p.ahead = p.ahead || p.Last > h.mark.Seq
		parts = append(parts, p)
	}
	return parts
}

// copyPart writes a part into new chunks, and records whether earlier backups hold facts that have since been
// deleted.
func (t *backupRun) copyPart(ctx context.Context, o fact.Origin, p part, w *pieceWriter) error {
	var copied Contents
	err := t.stream(ctx, o, p.Piece, p.sources, func(b *fact.Block) error {
		copied.add(b)
		return w.add(b)
	})
	if p.File == "" {
		t.fresh += p.Last + 1 - p.First - copied.Gone
	} else if copied.Compacted && copied.weight() < p.weight() {
		t.swept = true
	}
	return err
}

// stream calls fn for the blocks in exactly p's range. Compacted blocks are trimmed to the range, using the digests
// that p has for both ends.
func (t *backupRun) stream(ctx context.Context, o fact.Origin, p Piece, from []string, fn func(*fact.Block) error) error {
	at, err := markOf(p.First-1, p.Prev)
	if err != nil {
		return err
	}
	end, err := markOf(p.Last, p.Digest)
	if err != nil {
		return err
	}
	for blocks := []fact.Block(nil); at.Seq < end.Seq; blocks = blocks[1:] {
		if len(blocks) == 0 {
			if blocks, err = t.read(ctx, o, at, from); err != nil {
				return err
			}
		}
		if err := blocks[0].Follows(at); err != nil {
			return errOtherHistory(err)
		}
		b := upTo(blocks[0].After(at), end)
		at = b.Mark()
		if at.Seq >= end.Seq && at != end {
			return errOtherHistory(nil)
		}
		if err := fn(&b); err != nil {
			return err
		}
	}
	return nil
}

// upTo trims a compacted block to end at m. It is the counterpart of fact.Block.After.
func upTo(b fact.Block, m fact.Mark) fact.Block {
	if !b.Compacted() || b.Last() <= m.Seq {
		return b
	}
	b, _ = b.Compact(func(seq uint64, fact []byte) []byte { // cannot fail: Decode has validated the body
		if seq > m.Seq {
			return nil
		}
		return fact
	})
	b.Count, b.End = uint32(m.Seq+1-b.First), m.Digest
	return b
}

func errOtherHistory(cause error) error {
	return problem.Wrap(cause, problem.Conflict, "what the replicas hold does not follow on the backup", "compare the replicas with qianma verify; if they are equal, begin a new folder")
}

// read returns the blocks after a watermark, from the first replica that provides them.
func (t *backupRun) read(ctx context.Context, o fact.Origin, at fact.Mark, from []string) ([]fact.Block, error) {
	var errs []error
	for _, process := range from {
		blocks, err := member.Facts{Shard: int(o.Shard), Origin: o.String(), After: at.Seq, Bytes: readBytes}.Ask(ctx, t.calls, process)
		if err == nil && len(blocks) > 0 {
			return blocks, nil
		}
		errs = append(errs, err)
	}
	return nil, problem.Wrap(errors.Join(errs...), problem.Unavailable, "nobody hands out the facts behind "+fmt.Sprint(at.Seq), "qianma status says who is unreachable; then take the backup again")
}

// pieceWriter builds a Chain from new blocks and reused chunks.
type pieceWriter struct {
	f     folder
	to    recipients
	full  int
	chain Chain

	open           Piece
	last           fact.Block // the last block of the open chunk
	body, erasures []byte
}

func (w *pieceWriter) add(b *fact.Block) error {
	if len(w.body) == 0 {
		w.open = Piece{First: b.First, Prev: hex.EncodeToString(b.Prev[:])}
	}
	w.open.add(b)
	w.last, w.body = *b, b.Append(w.body)
	err := b.Facts(func(_ uint64, fact []byte) bool {
		if _, ok := retention.DecodeErasure(fact); ok {
			w.erasures = append(w.erasures, fact...)
		}
		return true
	})
	if err != nil || len(w.body) < w.full {
		return err
	}
	return w.close()
}

// close writes the open chunk, if there is one.
func (w *pieceWriter) close() (err error) {
	if len(w.body) == 0 {
		return nil
	}
	p, end := w.open, w.last.Mark()
	p.Last, p.Digest = end.Seq, hex.EncodeToString(end.Digest[:])
	if p.Blob, err = w.f.put(w.body, w.to); err == nil && len(w.erasures) > 0 {
		p.Erasures, err = w.f.put(w.erasures, w.to)
	}
	w.body, w.erasures = w.body[:0], nil
	w.chain = Chain{p.Last, p.Digest, append(w.chain.Pieces, p)}
	return err
}

func (w *pieceWriter) keep(p Piece) error {
	err := w.close()
	w.chain = Chain{p.Last, p.Digest, append(w.chain.Pieces, p)}
	return err
}

func markOf(seq uint64, digest string) (m fact.Mark, err error) {
	m.Seq = seq
	if seq > 0 {
		_, err = hex.Decode(m.Digest[:], []byte(digest))
	}
	return m, err
}
