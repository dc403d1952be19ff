package retention

import (
	"cmp"
	"context"
	"sort"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// An erasure reaches a shard some time after its check. A fact that the shard accepts meanwhile may
// be dated before the erasure, although the check never saw it. So the shard stores that fact
// again, marked as outliving the erasure, before its vote allows the original to be deleted.

// Restater is a Machine whose facts can outlive an erasure.
type Restater interface {
	// Restate returns a fact as it would have been stored behind its person's tombstone; nil: there
	// is no need, or that is held. missed is the Until of an erasure that has not seen it, or 0.
	Restate(r machine.Reader, fact []byte, missed func(Person) int64) []byte
}

// Latecomers finds such facts for one Voter.
type Latecomers struct {
	Rules  Restater
	Blocks func(shard int, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)
	Now    func() time.Time

	done        map[Erasure]bool
	erasuresSum uint64                 // the Head.ErasuresSum that read is for
	read        map[fact.Origin]uint64 // where an interrupted search goes on
}

const (
	// erasureDelayMax is how much earlier than a vote an erasure may be dated, although it arrives after that vote.
	erasureDelayMax = Day / 24
	lateBytes       = 256 << 10
)

// restate reads the facts that this carrier has committed since each erasure that its vote may not
// have waited for.
func (l *Latecomers) restate(ctx context.Context, v *Voter) error {
	recent, pending, from := map[Erasure]bool{}, map[Person]int64{}, int64(0)
	if err := v.read(ctx, func(r machine.Reader) {
		if sum := HeadOf(r).ErasuresSum; sum != l.erasuresSum || l.read == nil {
			l.erasuresSum, l.read = sum, map[fact.Origin]uint64{}
		}
		last, _ := VoteOf(r, v.Carrier)
		Erasures(r, Erasure{}, func(e Erasure) bool {
			if e.Until <= min(last.Erasures, last.At-erasureDelayMax) {
				return false
			}
			if recent[e] = true; !l.done[e] {
				pending[e.Person], from = ErasedUntil(r, e.Person), e.Until
			}
			return true
		})
	}); err != nil || len(pending) == 0 {
		return err
	}
	for o, mark := range v.Group.Marks(v.Shard) {
		if o.Carrier != v.Carrier {
			continue
		}
		after, err := l.countCommittedBy(v.Shard, o, mark.Seq, from)
		for after = max(after, l.read[o]); err == nil && after < mark.Seq; {
			l.read[o] = after
			after, err = l.step(ctx, v, o, after, pending)
		}
		if err != nil {
			return err
		}
	}
	l.done = recent
	return nil
}

func committedAt(b *fact.Block) int64 { return b.Stamp / int64(time.Millisecond) }

// countCommittedBy is how many facts of a chain were committed up to a time.
func (l *Latecomers) countCommittedBy(shard int, o fact.Origin, all uint64, at int64) (_ uint64, failed error) {
	n := sort.Search(int(all), func(after int) bool {
		blocks, err := l.Blocks(shard, o, uint64(after), 1)
		failed = cmp.Or(failed, err)
		return len(blocks) == 0 || committedAt(&blocks[0]) > at
	})
	return uint64(n), failed
}

// step restates the erased people's facts in the next blocks, and returns where these blocks end.
func (l *Latecomers) step(ctx context.Context, v *Voter, o fact.Origin, after uint64, erased map[Person]int64) (_ uint64, err error) {
	blocks, err := l.Blocks(v.Shard, o, after, lateBytes)
	if err != nil || len(blocks) == 0 {
		return 0, cmp.Or(err, fact.ErrGap)
	}
	var restated [][]byte
	readErr := v.read(ctx, func(r machine.Reader) {
		for _, b := range blocks {
			if b.Compacted() || b.Stamp > l.Now().Add(time.Minute).UnixNano() { // the stamp of another block, or of a wrong clock
				continue
			}
			missed := func(p Person) int64 {
				if erased[p] < committedAt(&b) {
					return erased[p]
				}
				return 0
			}
			err = cmp.Or(err, b.Facts(func(_ uint64, data []byte) bool {
				if f := l.Rules.Restate(r, data, missed); f != nil {
					restated = append(restated, wrap(tagRestated, f))
				}
				return true
			}))
		}
	})
	if err = cmp.Or(err, readErr, ctx.Err()); err == nil && len(restated) > 0 {
		err = v.commit(ctx, restated...)
	}
	return blocks[len(blocks)-1].Last(), err
}
