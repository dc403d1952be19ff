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

// Sizes of pieces: one is closed when it is full, and one that is small is written anew with a
// neighbour that has changed, so that hourly backups and sweeps do not leave a heap of crumbs.
const (
	pieceFull  = 32 << 20
	pieceSmall = 4 << 20
	readBytes  = 4 << 20
)

// part is a piece of the last backup or, without a file, the facts that have come since.
type part struct {
	Piece
	sources []string // the holders that have least left of it
	changed bool     // it has to be copied
	ahead   bool     // they have facts that the piece has lost, or do not have its range
}

// chain copies what is new of an origin, the pieces that cannot be built on, and those of which a
// sweep has left less. The mark that the holders told is where it ends, whatever is written meanwhile.
func (t *taker) chain(ctx context.Context, name string, have Chain, h holders) (Chain, error) {
	switch {
	case have.Seq > 0 && h.mark.Seq == have.Seq && h.mark.Digest != have.Digest:
		return have, errOtherHistory(nil)
	case h.mark.Seq < have.Seq && !t.reuse.hasAll(have.blobs()):
		return have, problem.New(problem.Conflict, "the last backup has facts that the replicas lack, and its chunks are damaged or under another key",
			"restore it first; or begin a new folder, and keep this one")
	}
	o, err := fact.ParseOrigin(name)
	if err != nil {
		return have, err
	}
	parts := t.parts(ctx, o, have, h)
	w := pieceWriter{f: t.f, to: t.to, full: cmp.Or(t.pieceBytes, pieceFull)}
	for i, p := range parts {
		small := p.Bytes < int64(w.full/(pieceFull/pieceSmall))
		previousChanged := i > 0 && parts[i-1].changed
		nextChanged := i+1 < len(parts) && parts[i+1].changed
		merge := small && !p.ahead && (previousChanged || nextChanged)
		if p.changed || merge {
			err = t.copy(ctx, o, p, &w)
		} else {
			err = w.keep(p.Piece)
		}
		if err != nil {
			return have, err
		}
	}
	err = w.close()
	return w.chain, err
}

// parts finds out what is to be copied of a chain, and from whom.
func (t *taker) parts(ctx context.Context, o fact.Origin, have Chain, h holders) (parts []part) {
	all := slices.Clone(have.Pieces)
	if h.mark.Seq > have.Seq {
		all = append(all, Piece{First: have.Seq + 1, Last: h.mark.Seq, Prev: have.Digest, Digest: h.mark.Digest})
	}
	swept := t.compactions(ctx, o, h)
	for _, piece := range all {
		p := part{Piece: piece, sources: h.names, changed: !t.reuse.hasAll(piece.blobs()), ahead: piece.Compacted}
		if t.votes.Now > 0 && !t.choose(ctx, o, &p, swept) {
			t.unfollowed = append(t.unfollowed, o.String())
		}
		if p.ahead && p.First <= h.mark.Seq {
			t.lacking = true
		}
		p.ahead = p.ahead || p.Last > h.mark.Seq
		parts = append(parts, p)
	}
	return parts
}

// copy reads a part into new pieces, and notes whether earlier backups have more of it.
func (t *taker) copy(ctx context.Context, o fact.Origin, p part, w *pieceWriter) error {
	var now Contents
	err := t.stream(ctx, o, p.Piece, p.sources, func(b *fact.Block) error {
		now.add(b)
		return w.add(b)
	})
	if p.File == "" {
		t.fresh += p.Last + 1 - p.First - now.Gone
	} else if now.Compacted && now.weight() < p.weight() {
		t.swept = true
	}
	return err
}

// stream gives fn the blocks of exactly a piece's range. Compacted blocks are cut to fit: the piece
// knows the digests at its ends.
func (t *taker) stream(ctx context.Context, o fact.Origin, p Piece, from []string, fn func(*fact.Block) error) error {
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

// upTo is the counterpart of fact.Block.After.
func upTo(b fact.Block, m fact.Mark) fact.Block {
	if !b.Compacted() || b.Last() <= m.Seq {
		return b
	}
	b, _ = b.Compact(func(seq uint64, fact []byte) []byte { // Decode has walked the body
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

// read asks one holder after another.
func (t *taker) read(ctx context.Context, o fact.Origin, at fact.Mark, from []string) ([]fact.Block, error) {
	var faults []error
	for _, process := range from {
		blocks, err := member.Facts{Shard: int(o.Shard), Origin: o.String(), After: at.Seq, Bytes: readBytes}.Ask(ctx, t.calls, process)
		if err == nil && len(blocks) > 0 {
			return blocks, nil
		}
		faults = append(faults, err)
	}
	return nil, problem.Wrap(errors.Join(faults...), problem.Unavailable, "nobody hands out the facts behind "+fmt.Sprint(at.Seq), "qianma status says who is unreachable; then take the backup again")
}

// pieceWriter makes a chain of blocks, and of pieces that stay.
type pieceWriter struct {
	f     folder
	to    recipients
	full  int
	chain Chain

	open           Piece
	last           fact.Block // of it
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

// close writes the open piece, if there is one.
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
