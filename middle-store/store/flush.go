package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"

	"qianma/cluster/clock"
	"qianma/middle-store/fold"
	"qianma/middle-store/memtable"
)

// A flush freezes the memtable with the watermarks of its rows, writes it out as SSTables, and has Pebble
// ingest them atomically. One flush runs at a time. No flush runs after a failed flush, because its
// watermarks would cover rows that are not on disk.

// tableBytes is the approximate size of the keys and values in one SSTable.
const tableBytes = 4 << 20

// After every two flushes Pebble rewrites up to 64 MB, however few rows were flushed. A large store therefore
// waits for a table's worth of rows, but for no more than maxFlushIntervals.
const maxFlushIntervals = 15

// flushLoop flushes the memtable and deletes idle checkpoints, until Close.
func (s *Store) flushLoop(ctx context.Context) {
	for intervals := 1; ; intervals++ {
		select {
		case <-ctx.Done():
			return
		case <-s.full:
		case <-s.cfg.Clock.After(s.cfg.FlushInterval):
		}
		if intervals >= maxFlushIntervals || s.memTableBytes() >= min(tableBytes, s.cfg.MemTableBytes) || s.isSmall() {
			_ = s.Flush() // a flush that fails has reported it
			intervals = 0
		}
		signal(s.merger.wake)
		s.sweeps.poke()
		s.copies.expire(s.cfg.Clock.Elapsed()-s.cfg.CopyIdle, s.dropCopy)
	}
}

// Flush writes all applied facts to disk.
func (s *Store) Flush() error {
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	return s.flush()
}

// flushNow flushes without throttling, because a caller is waiting.
func (s *Store) flushNow() error {
	defer s.pace.Hurry()()
	return s.flush()
}

func (s *Store) flush() error {
	s.flushing.Lock()
	defer s.flushing.Unlock()
	if s.fail.Err() != nil {
		return ErrFailed
	}
	frozen, dirty := s.freeze()
	if !dirty {
		return nil
	}
	if err := s.ingest(frozen, (*sstable.Writer).Set); err != nil {
		return err
	}
	s.mu.Lock()
	s.frozen = memtable.View{}
	s.publishViews()
	s.mu.Unlock()
	return nil
}

// writeRow puts a row, or its tombstone, into a table.
type writeRow func(table *sstable.Writer, key, value []byte) error

// ingest writes rows, which must not be empty, to SSTables that Pebble ingests. The caller holds flushing.
func (s *Store) ingest(rows memtable.View, write writeRow) error {
	paths, err := s.writeTables(rows, write)
	if err == nil {
		err = s.pace.Ingest(s.db, paths)
	}
	s.fail.Report(err)
	return s.fail.Err()
}

// freeze makes the memtable immutable and starts a new one, unless there is nothing to flush.
func (s *Store) freeze() (frozen memtable.View, dirty bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.dirty {
		return frozen, false
	}
	s.setOwnKeys()
	s.table.Commit()
	s.frozen, s.dirty = s.table.View(), false
	s.table.Reset()
	s.folder.Forget() // so that a late swab is reported as a change of its tube
	select {
	case <-s.full: // the signal was about the memtable that is now frozen
	default:
	}
	return s.frozen, true
}

// publishViews publishes the current memtables to lookups. The caller holds mu.
func (s *Store) publishViews() { s.views.Store(&[]memtable.View{s.frozen, s.table.View()}) }

func (s *Store) memTableBytes() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.table.Bytes()
}

// makeRoom starts a background flush if the memtable is full. If it is a quarter over its limit, makeRoom
// waits for the flush, which bounds memory use on a slow disk.
func (s *Store) makeRoom(ctx context.Context) error {
	if s.memTableBytes() < s.cfg.MemTableBytes {
		return nil
	}
	began := time.Now()
	defer func() { s.stalled.Add(int64(time.Since(began))) }()
	// Pebble's own limit on level 0 does not hold back ingested tables.
	for s.sublevels() >= maxSublevels && s.fail.Err() == nil {
		if !clock.Wait(ctx, clock.Real, stallCheck) {
			return ctx.Err()
		}
	}
	signal(s.full)
	if s.memTableBytes() >= s.cfg.MemTableBytes+s.cfg.MemTableBytes/4 {
		return s.flushNow()
	}
	return nil
}

// writeTables writes SSTables outside the generation's directory, where the next start removes any leftovers
// of a crash. The rows of one prefix stay in one table.
func (s *Store) writeTables(rows memtable.View, write writeRow) (paths []string, err error) {
	var table *sstable.Writer
	var last []byte
	size := 0
	for key, value := range rows.All() {
		if size >= tableBytes && !bytes.HasPrefix(key, last[:fold.Split(last)]) {
			if err := table.Close(); err != nil {
				return nil, err
			}
			table, size = nil, 0
		}
		if table == nil {
			s.tables++
			path := s.cfg.FS.PathJoin(s.cfg.Dir, fmt.Sprintf("flush-%06d.sst", s.tables))
			file, err := s.pace.Create(s.cfg.FS, path)
			if err != nil {
				return nil, err
			}
			table, paths = sstable.NewWriter(objstorageprovider.NewFileWritable(file), s.tableOptions), append(paths, path)
		}
		if err := write(table, key, value); err != nil {
			return nil, errors.Join(err, table.Close())
		}
		last, size = key, size+len(key)+len(value)
	}
	return paths, table.Close()
}
