package compaction

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// spanBytes of tables are purged in one step. That bounds the disk that a purge needs, and how
// long the store's own compactions, or its closing, wait.
const spanBytes = 256 << 20

// keyEnd is above the keys of every store.
var keyEnd = bytes.Repeat([]byte{0xff}, 32)

// Purge returns when all data that was deleted or overwritten before the call is in no file of the
// store: no table, write-ahead log or manifest. Checkpoints are their owner's to remove.
//
// The store stays in use, but must not be closed meanwhile, and must have no range keys. Purge
// waits for the snapshots and iterators that are open, and for a failed disk until ctx ends.
// It may rewrite every table, as background work. Calls take turns.
func (p *Pace) Purge(ctx context.Context, db *pebble.DB) error {
	return p.PurgeRange(ctx, db, []byte{}, keyEnd)
}

// PurgeRange is Purge for the keys from first up to end, which is excluded.
func (p *Pace) PurgeRange(ctx context.Context, db *pebble.DB, first, end []byte) error {
	select {
	case p.purging <- struct{}{}:
		defer func() { <-p.purging }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return purge{db: db, dir: p.dir, options: p.options, spanBytes: spanBytes}.run(ctx, pebble.KeyRange{Start: first, End: end})
}

type purge struct {
	db        *pebble.DB
	dir       string
	options   *pebble.Options
	spanBytes uint64
}

func (p purge) run(ctx context.Context, keys pebble.KeyRange) error {
	newest, err := p.settle(ctx)
	if err != nil {
		return err
	}
	spans, err := p.split(keys)
	if err != nil {
		return err
	}
	for _, span := range spans {
		if err := p.clean(ctx, span, newest); err != nil {
			return err
		}
	}
	if err := p.replaceLogs(ctx); err != nil {
		return err
	}
	if err := p.awaitTables(ctx); err != nil {
		return err
	}
	return p.replaceManifests(ctx)
}

// settle returns the number of the newest write, once that is in a table and every snapshot sees it.
func (p purge) settle(ctx context.Context) (newest pebble.SeqNum, err error) {
	if err := p.flush(ctx); err != nil {
		return 0, err
	}
	levels, err := p.db.SSTables()
	if err != nil {
		return 0, err
	}
	for _, t := range slices.Concat(levels...) {
		newest = max(newest, t.LargestSeqNum)
	}
	return newest, pollUntil(ctx, func() (bool, error) {
		open := p.db.Metrics().Snapshots
		return open.Count == 0 || open.EarliestSeqNum > newest, nil
	})
}

func (p purge) flush(ctx context.Context) error {
	flushed, err := p.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p purge) split(keys pebble.KeyRange) (spans []pebble.KeyRange, err error) {
	levels, err := p.db.SSTables(pebble.WithKeyRangeFilter(keys.Start, keys.End))
	tables := slices.Concat(levels...)
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Smallest.UserKey, b.Smallest.UserKey) })
	var size uint64
	for _, t := range tables {
		if at := p.prefix(t.Smallest.UserKey); size >= p.spanBytes && bytes.Compare(at, keys.Start) > 0 {
			spans = append(spans, pebble.KeyRange{Start: keys.Start, End: at})
			keys.Start, size = at, 0
		}
		size += t.Size
	}
	return append(spans, keys), err
}

func (p purge) prefix(key []byte) []byte { return p.options.Comparer.Split.Prefix(key) }

// clean leaves only live keys in the tables of a span, of the writes up to newest.
//
// Compacting is not enough. Pebble moves a table to the last level unread if nothing is in its way,
// and leaves alone the tables that are already there: with tombstones, which name their keys, or
// with values that a snapshot once needed. Deleting range keys, of which there are none, changes
// nothing and has such a table rewritten.
func (p purge) clean(ctx context.Context, span pebble.KeyRange, newest pebble.SeqNum) error {
	for first := true; ; first = false {
		if err := p.compactToLastLevel(ctx, span, newest); err != nil {
			return err
		}
		levels, err := p.db.SSTables(pebble.WithKeyRangeFilter(span.Start, span.End), pebble.WithProperties())
		if err != nil {
			return err
		}
		stale := slices.DeleteFunc(levels[len(levels)-1], func(t pebble.SSTableInfo) bool {
			has := t.Properties
			return has.NumRangeKeyDels == 0 && (!first || !t.Virtual && has.NumDeletions+has.SnapshotPinnedKeys == 0)
		})
		if len(stale) == 0 {
			return nil
		}
		for _, t := range stale {
			at := slices.MaxFunc([][]byte{span.Start, p.prefix(t.Smallest.UserKey)}, bytes.Compare)
			if err := p.db.RangeKeyDelete(at, after(at, span.End), pebble.NoSync); err != nil {
				return err
			}
		}
		if newest, err = p.settle(ctx); err != nil {
			return err
		}
	}
}

// after returns the first key after all keys with a prefix, or end if that comes first.
func after(prefix, end []byte) []byte {
	for i, b := range slices.Backward(prefix) {
		if b < 0xff {
			return slices.MinFunc([][]byte{append(prefix[:i:i], b+1), end}, bytes.Compare)
		}
	}
	return end
}

// compactToLastLevel compacts a span until its writes up to newest are in the last level.
func (p purge) compactToLastLevel(ctx context.Context, span pebble.KeyRange, newest pebble.SeqNum) error {
	old := func(t pebble.SSTableInfo) bool { return t.SmallestSeqNum <= newest }
	for ctx.Err() == nil {
		levels, err := p.db.SSTables(pebble.WithKeyRangeFilter(span.Start, span.End))
		if err != nil || !slices.ContainsFunc(slices.Concat(levels[:len(levels)-1]...), old) {
			return err
		}
		if err := compact(ctx, p.db, span); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// compactGrace is how long a compaction may go on after it was cancelled.
const compactGrace = 3 * time.Second

// compact is cancelled late, because Pebble 2.1 panics if it has picked a compaction that is
// cancelled before it starts. Never to cancel would hang on a failed disk.
func compact(ctx context.Context, db *pebble.DB, span pebble.KeyRange) error {
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(compactGrace, cancel) })()
	return db.Compact(late, span.Start, span.End, false)
}

// pollUntil polls done, because Pebble does not report when a snapshot or an iterator is closed.
func pollUntil(ctx context.Context, done func() (bool, error)) error {
	for wait := time.Millisecond; ; wait = min(2*wait, lookAgain) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
