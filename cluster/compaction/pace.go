package compaction

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/pace"
)

// A table is written in steps of stepBytes, each in one call. The shares are of one processor.
const (
	stepBytes = 128 << 10

	flushShare = 1.0 / 11
	flushMax   = 100 * time.Millisecond

	// These hold for a compaction while no flush has come since it began. The more have, the
	// shorter it rests: it takes most of the time that there is until the next one is due, at any
	// load, and never more.
	compactionShare = 1.0 / 31
	compactionMax   = 300 * time.Millisecond

	// These hold while the pacer allows: for a purge, which has a whole store to rewrite
	// within a day, and after SetRestFactor.
	purgeShare = 0.2
	eagerShare = 0.5
)

// Pace throttles the writing of a store's tables. It stops throttling when the store falls behind,
// because writers would then stall and every read would search the uncompacted tables. It also
// stops while a caller waits for a flush. It learns of a backlog from Pebble's events, which arrive
// with Pebble's locks held. It is safe for concurrent use.
type Pace struct {
	limit              int32        // flushes that one compaction may let come
	stalled            atomic.Bool  // writers wait for a flush or a compaction
	opening            atomic.Bool  // Open waits for running compactions
	closing            atomic.Bool  // Close waits for them too
	factor             atomic.Int32 // of SetRestFactor; 0: none
	waiting            atomic.Int32 // callers of Hurry
	queued             atomic.Bool  // the flush under way is a backlog
	uncompactedFlushes atomic.Int32 // flushes since the first level was last compacted

	memTableBytes uint64

	dir     string
	options *pebble.Options
	purging chan struct{} // holds one while Purge runs
}

// Flush runs db.Flush without throttling, for a caller that waits. db must be the store that was
// opened with this Pace.
func (p *Pace) Flush(db *pebble.DB) error { return p.FlushUnless(db, nil) }

// FlushUnless is Flush that also ends when broken is closed: Pebble tries a flush
// that fails again for as long as the store is open.
func (p *Pace) FlushUnless(db *pebble.DB, broken <-chan struct{}) error {
	defer p.Hurry()()
	flushed, err := db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
	case <-broken:
	}
	return nil
}

// Hurry suspends the throttling of flushes until done is called.
func (p *Pace) Hurry() (done func()) {
	p.waiting.Add(1)
	return func() { p.waiting.Add(-1) }
}

// SetRestFactor lets compactions rest at most so many times as long as they work, and less while the
// pacer allows. It is for a store whose reads pay for every level that is not compacted yet.
func (p *Pace) SetRestFactor(factor int) { p.factor.Store(int32(factor)) }

// Compact is db.Compact of a range of keys.
func (p *Pace) Compact(ctx context.Context, db *pebble.DB, first, end []byte) error {
	return compact(ctx, db, pebble.KeyRange{Start: first, End: end})
}

// Create makes the file of a table for a store that flushes by itself, and hands its
// tables to Ingest. It is written at the pace of a flush.
func (p *Pace) Create(fs vfs.FS, path string) (vfs.File, error) {
	return throttledFS{fs, p}.Create(path, categoryFlush)
}

// Ingest is db.Ingest of the tables of one such flush.
func (p *Pace) Ingest(db *pebble.DB, paths []string) error {
	p.uncompactedFlushes.Add(1)
	return db.Ingest(context.Background(), paths)
}

func (p *Pace) listener() pebble.EventListener {
	return pebble.EventListener{
		WriteStallBegin: func(pebble.WriteStallBeginInfo) { p.stalled.Store(true) },
		WriteStallEnd:   func() { p.stalled.Store(false) },
		FlushBegin:      func(i pebble.FlushInfo) { p.queued.Store(p.isBacklog(i)) },
		FlushEnd:        func(pebble.FlushInfo) { p.uncompactedFlushes.Add(1) },
		CompactionBegin: func(i pebble.CompactionInfo) {
			if len(i.Input) > 0 && i.Input[0].Level == 0 {
				p.uncompactedFlushes.Store(0)
			}
		},
	}
}

// isBacklog reports whether a flush writes more than one full memtable. A store's first flush has several
// inputs without being late, because Pebble starts with small memtables.
func (p *Pace) isBacklog(i pebble.FlushInfo) bool {
	return i.Input > 1 && i.InputBytes >= p.memTableBytes
}

// share returns the share for writing a table of the category.
func (p *Pace) share(category vfs.DiskWriteCategory) pace.Share {
	unpaced := pace.Share{Least: 1}
	if p.opening.Load() || p.stalled.Load() || p.closing.Load() {
		return unpaced
	}
	if category == categoryFlush {
		if p.queued.Load() || p.waiting.Load() > 0 {
			return unpaced
		}
		return pace.Share{Least: flushShare, Most: flushShare, MaxRest: flushMax}
	}
	least, most := compactionShare, compactionShare
	if factor := p.factor.Load(); factor > 0 {
		least, most = 1/float64(1+factor), eagerShare
	}
	if len(p.purging) > 0 {
		least, most = compactionShare, max(most, purgeShare)
	}
	left := float64(max(0, p.limit-p.uncompactedFlushes.Load())) / float64(p.limit) // of each rest
	raised := func(share float64) float64 { return 1 / (1 + left*(1/share-1)) }
	return pace.Share{Least: raised(least), Most: raised(most), MaxRest: time.Duration(left * float64(compactionMax))}
}

// Pebble's write categories for tables.
const (
	categoryFlush      vfs.DiskWriteCategory = "pebble-memtable-flush"
	categoryCompaction vfs.DiskWriteCategory = "pebble-compaction"
)

// throttledFS is a store's file system, on which flushes and compactions are throttled. As usual, data
// has been written once Sync or Close succeeds.
type throttledFS struct {
	vfs.FS
	pace *Pace
}

// Create implements vfs.FS.
func (p throttledFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := p.FS.Create(name, category)
	if err != nil || category != categoryFlush && category != categoryCompaction {
		return f, err
	}
	return &throttledFile{File: f, pace: p.pace, category: category, buf: steps.Get().(*[stepBytes]byte), since: time.Now()}, nil
}

// Unwrap implements vfs.FS.
func (p throttledFS) Unwrap() vfs.FS { return p.FS }

var steps = sync.Pool{New: func() any { return new([stepBytes]byte) }}

// throttledFile is a table that is being written. Like every file that Pebble writes, it has one
// writer at a time.
type throttledFile struct {
	vfs.File
	pace     *Pace
	category vfs.DiskWriteCategory
	buf      *[stepBytes]byte // nil once closed
	held     int              // bytes of buf that are not written yet
	failed   error            // a write failed, so some accepted bytes are missing
	since    time.Time        // the end of the last rest
}

// Write implements vfs.File. An error may concern the bytes of an earlier call.
func (w *throttledFile) Write(p []byte) (int, error) {
	n := 0
	for n < len(p) {
		took := copy(w.buf[w.held:], p[n:])
		w.held += took
		if w.held == stepBytes {
			if err := w.flush(); err != nil {
				return n, err
			}
			_ = pace.Rest(context.Background(), w.pace.share(w.category), time.Since(w.since))
			w.since = time.Now()
		}
		n += took
	}
	return n, nil
}

func (w *throttledFile) flush() error {
	if w.held > 0 && w.failed == nil {
		_, w.failed = w.File.Write(w.buf[:w.held])
		w.held = 0
	}
	return w.failed
}

// Sync implements vfs.File.
func (w *throttledFile) Sync() error {
	if err := w.flush(); err != nil {
		return err
	}
	return w.File.Sync()
}

// SyncData implements vfs.File.
func (w *throttledFile) SyncData() error {
	if err := w.flush(); err != nil {
		return err
	}
	return w.File.SyncData()
}

// SyncTo implements vfs.File.
func (w *throttledFile) SyncTo(length int64) (fullSync bool, err error) {
	if err := w.flush(); err != nil {
		return false, err
	}
	return w.File.SyncTo(length)
}

// Close implements vfs.File.
func (w *throttledFile) Close() error {
	if w.buf == nil {
		return w.File.Close() // the file decides the result of a second close
	}
	err := w.flush()
	steps.Put(w.buf)
	w.buf = nil
	if closed := w.File.Close(); err == nil {
		err = closed
	}
	return err
}
