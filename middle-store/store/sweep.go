package store

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/sstable"

	"qianma/cluster/checksum"
	"qianma/cluster/retention"
	"qianma/middle-store/fold"
	"qianma/middle-store/memtable"
	"qianma/middle-store/middlestorepb"
)

// A sweep walks one version of the rows, ingests tombstones for the rows to delete, and purges the files.
// Only then does it record its round, so a sweep that a crash interrupts is repeated.

var errNarrowed = errors.New("the terms keep more than when the sweep began")

// swept is the last sweep that was finished.
type swept struct {
	Round string `json:"round"`
	At    int64  `json:"at"`
}

// sweeps is the state of a store's sweeps.
type sweeps struct {
	wake    chan struct{} // capacity 1; signals that a sweep may be due
	last    atomic.Pointer[swept]
	idleAt  atomic.Int64 // when the store last had nothing to sweep; 0: not since the start
	hurried atomic.Bool  // the sweep has begun or a caller waits, so it is not postponed
	behind  atomic.Bool  // the sweep waits for facts that the voters already had
	running sync.Mutex   // held during a sweep; taken before Store.flushing
	purged  bool         // no file has a deleted row; guarded by running
	// refolded are the fold.Undated rows that were applied again during the sweep, and must not be deleted.
	// It is nil between sweeps, and guarded by Store.mu.
	refolded map[string]bool
}

func (w *sweeps) poke() { signal(w.wake) }

// protectRefolded protects a foldBatch's Undated rows from the running sweep.
func (w *sweeps) protectRefolded(keys iter.Seq[[]byte]) {
	if w.refolded == nil {
		return
	}
	for key := range keys {
		if fold.Undated(key) {
			w.refolded[string(key)] = true
		}
	}
}

func (w *sweeps) load(_, value []byte) error {
	var last swept
	if json.Unmarshal(value, &last) == nil { // otherwise the sweep is repeated
		w.last.Store(&last)
	}
	return nil
}

// sweepWhenDue runs until ctx ends. A sweep that fails is tried again with the next flush.
func (s *Store) sweepWhenDue(ctx context.Context) {
	for ctx.Err() == nil {
		s.sweeps.behind.Store(true) // set before the check, so that no new fact goes unnoticed
		t := s.orders.agree(s.cfg.Shards)
		s.sweeps.behind.Store(!t.Reached(s.Marks()))
		if t.At == 0 || t.Round() == s.sweeps.last.Load().Round {
			s.sweeps.idleAt.Store(s.cfg.Clock.Now().UnixMilli())
		}
		if s.due(t) {
			if err := s.Sweep(ctx); err != nil && ctx.Err() == nil {
				s.cfg.Logger.Warn("the sweep was interrupted, and will be repeated", "err", err)
			}
		}
		select {
		case <-ctx.Done():
		case <-s.sweeps.wake:
		}
	}
}

// isSweepOwed reports whether the agreed retention terms allow a sweep that has not been completed.
func (s *Store) isSweepOwed(t *agreed) bool {
	return t.At != 0 && t.Round() != s.sweeps.last.Load().Round && t.Reached(s.Marks())
}

// due reports whether an owed sweep should start now. The clock decides when to sweep, never what to delete.
func (s *Store) due(t *agreed) bool {
	if !s.isSweepOwed(t) {
		return false
	}
	if s.sweeps.hurried.Load() || s.isSmall() {
		return true
	}
	idleAt := cmp.Or(s.sweeps.idleAt.Load(), s.forgetsSince()) // there was nothing to sweep before the first vote
	return s.cfg.SweepTurn().allows(s.cfg.Clock.Now().UnixMilli(), s.sweeps.last.Load().At, idleAt)
}

func (s *Store) isSmall() bool { return s.db.Metrics().Total().TablesSize < int64(s.cfg.SmallBytes) }

func (s *Store) sweepTime(t *agreed) int64 { return max(t.At, s.cfg.Clock.Now().UnixMilli()) }

// Sweep deletes the rows that the retention terms allow, unless that is already done. The store calls it
// automatically when a sweep is due. Close waits for it.
func (s *Store) Sweep(ctx context.Context) error {
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	s.sweeps.running.Lock()
	defer s.sweeps.running.Unlock()
	t := s.orders.agree(s.cfg.Shards)
	if !s.isSweepOwed(t) {
		return nil
	}
	s.sweeps.hurried.Store(true)
	done, d := swept{t.Round(), s.sweepTime(t)}, deletion{s: s, terms: t}
	if err := d.run(ctx); err != nil {
		return err
	}
	if !s.sweeps.purged {
		if err := s.pace.Purge(ctx, s.db); err != nil {
			return err
		}
	}
	s.mu.Lock()
	s.sweeps.purged, s.dirty = true, true
	s.sweeps.last.Store(&done)
	s.sweeps.hurried.Store(false)
	s.mu.Unlock()
	s.cfg.Logger.Info("swept", "rows", d.deleted)
	if s.cfg.Swept != nil {
		s.cfg.Swept()
	}
	return s.flush()
}

// deletion applies the changes of one sweep, in batches.
type deletion struct {
	s               *Store
	terms           *agreed
	adds, deletions memtable.Table
	deleted         int
	// changedSubjects are published once, at the end, because a long list makes displays clear their caches.
	changedSubjects []uint32
}

func (d *deletion) run(ctx context.Context) error {
	s := d.s
	s.mu.Lock()
	s.sweeps.refolded = map[string]bool{}
	it, err := s.newRows()
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.sweeps.refolded = nil
		s.changes.add(d.changedSubjects)
	}()
	if err != nil {
		return err
	}
	if err := s.flushNow(); err != nil { // tombstones cannot delete rows in the memtable
		return errors.Join(err, it.close())
	}
	walkErr := it.sweep(ctx, d.terms.Terms, func(key []byte, add bool) bool {
		if add {
			d.adds.Set(key, nil)
		} else {
			d.deletions.Set(key, nil)
		}
		if d.deletions.Bytes() >= s.cfg.MemTableBytes/4 {
			err = d.apply()
		}
		return err == nil
	})
	if err = errors.Join(err, walkErr, it.close()); err != nil {
		return err
	}
	return d.apply()
}

// apply makes a batch durable: first its new rows, and then its tombstones, atomically.
func (d *deletion) apply() error {
	s := d.s
	if now := s.orders.agree(s.cfg.Shards); now != d.terms && now.narrows(d.terms) {
		return errNarrowed
	}
	if err := d.add(); err != nil || d.deletions.Pending() == 0 {
		return err
	}
	d.deleted += d.deletions.Pending()
	all, tubes := appendSubjects(nil, nil, d.deletions.Commit())
	defer d.deletions.Reset()
	defer s.pace.Hurry()()
	s.flushing.Lock() // so a row that is folded from now on is newer than its tombstone
	defer s.flushing.Unlock()
	s.sweeps.purged = false
	if err := s.ingest(d.deletions.View(), d.tombstone); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.folder.Forget()
	d.changed(all, tubes)
	return nil
}

func (d *deletion) add() error {
	if d.adds.Pending() == 0 {
		return nil
	}
	defer d.adds.Reset()
	s := d.s
	s.mu.Lock()
	for key := range d.adds.Commit() {
		s.table.Set(key, nil)
	}
	s.dirty = true
	d.changed(appendSubjects(nil, nil, s.table.Commit()))
	s.mu.Unlock()
	return s.flushNow()
}

// changed invalidates cached tubes and collects the changed subjects. The caller holds mu.
func (d *deletion) changed(all, tubes []uint32) {
	d.s.tubes.Change(tubes, d.s.publishViews)
	d.changedSubjects = append(d.changedSubjects, all[:min(len(all), middlestorepb.MaxChanges+1-len(d.changedSubjects))]...)
}

func (d *deletion) tombstone(table *sstable.Writer, key, _ []byte) error {
	if fold.Undated(key) {
		d.s.mu.Lock()
		stays := d.s.sweeps.refolded[string(key)]
		d.s.mu.Unlock()
		if stays {
			return nil
		}
	}
	return table.Delete(key)
}

// sweep runs fold.Sweep on this version of the store.
func (r *rows) sweep(ctx context.Context, t *retention.Terms, change func(key []byte, add bool) bool) error {
	walk, err := r.table(nil, nil)
	if err != nil {
		return err
	}
	fold.Sweep(&throttled{rows: walk, ctx: ctx}, r, t, change)
	return errors.Join(walk.close(), r.failed)
}

// throttled is a rate-limited iterator, which fails when ctx ends.
type throttled struct {
	*rows
	ctx      context.Context
	throttle checksum.Throttle
}

func (t *throttled) Next() bool {
	if t.failed == nil {
		t.failed = t.throttle.Read(t.ctx, len(t.Key()))
	}
	return t.failed == nil && t.rows.Next()
}
