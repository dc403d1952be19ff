package feed

import (
	"context"
	"maps"
	"sync"

	"qianma/cluster/fact"
)

// Tail keeps the newest blocks that a Sink has taken, and is a Source of them.
//
// It is for a read model, which stores derived rows and not the facts. A read model may hold the
// last copy of some facts: it pulled them just before their carrier was destroyed, and its own
// carrier's replicas had not pulled them yet. Its rows would then never match the replicas again.
// So it serves its most recent blocks. They are kept only in memory, and bounded. A follower that
// is further behind pulls from replicas as usual. Dropping a block breaks no promise, because
// nothing is `replicated` before a replica has it.
//
// It is safe for concurrent use.
type Tail struct {
	limit int

	mu    sync.Mutex // protects the fields below
	kept  map[fact.Origin][]fact.Block
	marks map[fact.Origin]fact.Mark // of the last block kept
	order []fact.Origin             // of each block, the oldest first
	bytes int
}

// NewTail keeps about so many bytes.
func NewTail(limit int) *Tail {
	return &Tail{limit: limit, kept: map[fact.Origin][]fact.Block{}, marks: map[fact.Origin]fact.Mark{}}
}

// Before returns a Sink that passes all blocks to sink, and keeps the accepted blocks in the tail.
func (t *Tail) Before(sink Sink) Sink { return tapped{sink, t} }

type tapped struct {
	Sink
	tail *Tail
}

// Fold implements Sink. After a failure the sink may have blocks that the tail lacks. A follower
// that pulls from the tail sees them as a gap.
func (s tapped) Fold(ctx context.Context, blocks []fact.Block) error {
	return s.FoldHashed(ctx, blocks, nil)
}

// FoldHashed implements HashedSink.
func (s tapped) FoldHashed(ctx context.Context, blocks []fact.Block, sums []fact.Digest) error {
	if err := foldInto(ctx, s.Sink, blocks, sums); err != nil {
		return err
	}
	s.tail.keep(blocks, s.Sink.Marks())
	return nil
}

func (t *Tail) keep(blocks []fact.Block, marks map[fact.Origin]fact.Mark) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range blocks {
		if have := t.kept[b.Origin]; len(have) > 0 && b.First <= have[len(have)-1].Last() {
			continue // a repeat
		}
		t.kept[b.Origin] = append(t.kept[b.Origin], b)
		t.marks[b.Origin] = marks[b.Origin]
		t.order = append(t.order, b.Origin)
		t.bytes += sizeOf(&b)
	}
	for t.bytes > t.limit {
		t.drop()
	}
}

// DropUntil lets the blocks go that were taken before the first with a later stamp.
func (t *Tail) DropUntil(stamp int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.order) > 0 && t.kept[t.order[0]][0].Stamp <= stamp {
		t.drop()
	}
}

// drop lets the oldest block go.
func (t *Tail) drop() {
	o := t.order[0]
	list := t.kept[o]
	t.bytes -= sizeOf(&list[0])
	list[0], t.order = fact.Block{}, t.order[1:]
	if t.kept[o] = list[1:]; len(list) == 1 {
		delete(t.kept, o)
		delete(t.marks, o)
	}
}

// Catalog implements Source. It vouches for no moment.
func (t *Tail) Catalog(context.Context) (fact.Catalog, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return fact.Catalog{Marks: maps.Clone(t.marks)}, nil
}

// Pull implements Source. If the tail does not reach back to after, it returns no blocks, as if it
// had nothing newer.
func (t *Tail) Pull(_ context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var out []fact.Block
	size, next := 0, after+1
	for _, b := range t.kept[o] {
		if b.First < next {
			continue
		}
		if b.First > next || len(out) > 0 && size+sizeOf(&b) > maxBytes {
			break
		}
		out = append(out, b)
		size, next = size+sizeOf(&b), b.Last()+1
	}
	return out, nil
}
