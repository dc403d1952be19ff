// Package taskstore keeps the tasks of positive tubes, and follow-up tasks, on a display's own disk.
//
// Its memory does not grow with the number of tasks, and counting or paging a division's tasks does not
// read those of other divisions. Everything in it can be computed again: a crash loses the latest commits
// together with their Progress, and a store that cannot be read or written starts empty.
//
// Package tasks decides who has a task. It uses the store's terms as follows:
//
//   - A tube is unread until its people have been evaluated and its tasks stored.
//   - A subject is a 32-bit hash of a person or tube. When a subject changes, the tubes that list it are
//     read again.
//   - A queue has the tasks of one division, kind and state, ordered by deadline.
//   - An account has the tubes of one division and state, ordered by age. Each tube that was read is in one account.
package taskstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/cluster/compaction"
	"qianma/cluster/format"
	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
	pb "qianma/middle-store/middlestorepb"
)

// Config configures a Store.
type Config struct {
	Dir        string
	FS         vfs.FS // nil: the store is kept in memory
	CacheBytes int64  // of blocks; at least 4 MiB are used
	Clock      clock.Clock
	Logger     *slog.Logger
}

// Format numbers the encoding of the rows. A store of a newer format, or from before oldestFormat, is emptied.
const Format = 3

// oldestFormat lacks Tube.Entry. It also lacks Progress.RuleSet, so the writer reads its tubes again.
const oldestFormat = 2

const (
	minMemTableBytes = 8 << 20
	maxMemTableBytes = 64 << 20
	minCacheBytes    = 4 << 20
	// maxUnflushedTables bounds how many memtables the writer gets ahead of the flushes that Pebble makes by itself.
	maxUnflushedTables = 2
	// flushInterval bounds what a crash loses.
	flushInterval = time.Minute
)

// ErrUnavailable is returned while a store is not open or has failed.
var ErrUnavailable error = problem.New(problem.Unavailable, "this display cannot read its tasks now", "try again in a moment, or at another display")

// Store is safe for concurrent use.
type Store struct {
	cfg Config

	// background is held for reading while long work uses db without mu, and for writing
	// while db is opened or closed. It is taken before mu.
	background sync.RWMutex

	mu        sync.Mutex
	db        *pebble.DB // nil: not open
	pace      *compaction.Pace
	failure   *raftlog.Failure
	healthy   context.Context // ends with the first failure
	opening   int64
	header    header
	queues    map[Queue]*counters
	pending   writes // of the commit under way
	unflushed int    // bytes
	flushedAt time.Duration

	// subjects has the indexed subjects. Every swab in the province changes a subject, and the filter spares
	// nearly all of them a seek. It forgets nothing until it is built again.
	subjects pb.SubjectFilter
	located  map[taskID]*Located
	// firstToRead is a lower bound of the index of tubes to read. That index is consumed from its
	// start, so a scan from there would step over the tombstone of every tube that was read.
	firstToRead []byte
}

// New returns a store that is not open yet.
func New(cfg Config) *Store {
	if cfg.FS == nil {
		cfg.FS, cfg.Dir = vfs.NewMem(), "tasks"
	}
	cfg.CacheBytes = max(cfg.CacheBytes, minCacheBytes)
	return &Store{cfg: cfg}
}

// memTableBytes follows the size of the cache. A larger memtable means fewer compactions in a wave.
func (s *Store) memTableBytes() int64 {
	return min(max(s.cfg.CacheBytes*2/3, minMemTableBytes), maxMemTableBytes)
}

// use runs fn with the lock held. An error of fn is a failure of the store.
func (s *Store) use(fn func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db == nil || s.failure.Err() != nil {
		return ErrUnavailable
	}
	if err := fn(); err != nil {
		s.failure.Report(err)
		return ErrUnavailable
	}
	return nil
}

// Available reports whether the store is open and has not failed.
func (s *Store) Available() bool { return s.use(func() error { return nil }) == nil }

// Opening counts how often the store was opened. Between two openings, it may have lost anything.
func (s *Store) Opening() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.opening
}

// Open makes the store available. A store that has failed, or cannot be read, is emptied first.
// Calls must not overlap.
func (s *Store) Open() error {
	if s.Available() {
		return nil
	}
	s.background.Lock()
	defer s.background.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	var cause error
	if s.db != nil {
		cause = s.failure.Err()
	} else if cause = s.open(); cause == nil {
		return nil
	}
	s.cfg.Logger.Warn("the store of tasks is unusable and is rebuilt from the middle stores", "error", errors.Join(cause, s.close()))
	if err := s.cfg.FS.RemoveAll(s.cfg.Dir); err != nil {
		return err
	}
	if err := s.open(); err != nil {
		return errors.Join(err, s.close())
	}
	return nil
}

func (s *Store) open() (err error) {
	if err := raftlog.MakeDir(s.cfg.FS, s.cfg.Dir); err != nil {
		return err
	}
	numbers := format.Numbers{Format: Format}
	if has, marked, _ := format.Read(s.cfg.FS, s.cfg.Dir); marked && has.Format < oldestFormat { // Check reports a newer format, and an error of Read
		return fmt.Errorf("the store has format %d, and this build uses format %d", has.Format, Format)
	}
	if err := format.Check(s.cfg.FS, s.cfg.Dir, numbers, func() (format.Numbers, error) { return numbers, nil }); err != nil {
		return err
	}
	healthy, fail := context.WithCancelCause(context.Background())
	s.healthy, s.failure = healthy, raftlog.NewFailure(s.cfg.Logger.With("store", "tasks"), fail)
	cache := pebble.NewCache(s.cfg.CacheBytes + 2*s.memTableBytes()) // Pebble charges memtables to the cache
	defer cache.Unref()
	options := &pebble.Options{
		FS: s.cfg.FS, Cache: cache, MemTableSize: uint64(s.memTableBytes()), DisableWAL: true, MaxOpenFiles: 256,
		Logger: s.failure, EventListener: s.failure.Listener(),
		// A write must not stall with the lock held. The writer waits in FlushIfDue instead.
		MemTableStopWritesThreshold: math.MaxInt, L0StopWritesThreshold: math.MaxInt,
		L0CompactionThreshold: 16, // every flush spans all subjects, so each compaction rewrites much
	}
	options.Levels[0].FilterPolicy = bloom.FilterPolicy(10) // the other levels inherit it
	if s.db, s.pace, err = compaction.Open(s.cfg.Dir, options); err != nil {
		return err
	}
	s.opening++
	s.pending = nil
	s.header, s.unflushed, s.flushedAt = header{}, 0, s.cfg.Clock.Elapsed()
	if _, err := get(s.db, []byte{tagHeader}, &s.header); err != nil {
		return err
	}
	s.located, s.firstToRead = map[taskID]*Located{}, []byte{tagRead}
	s.subjects = nil
	return cmp.Or(s.findQueues(), s.growSubjects())
}

// FlushIfDue waits until all commits are on disk, if they are many or old. The writer calls it
// between commits.
func (s *Store) FlushIfDue() error {
	s.background.RLock()
	defer s.background.RUnlock()
	due := false
	err := s.use(func() error {
		now := s.cfg.Clock.Elapsed()
		old := s.unflushed > 0 && now-s.flushedAt >= flushInterval
		if due = old || int64(s.unflushed) >= maxUnflushedTables*s.memTableBytes(); due {
			s.unflushed, s.flushedAt = 0, now
		}
		return nil
	})
	if !due {
		return err
	}
	return cmp.Or(s.pace.FlushUnless(s.db, s.healthy.Done()), s.failure.Err())
}

// Purge returns when nothing that was removed from the store is left in its files.
func (s *Store) Purge(ctx context.Context) error {
	s.background.RLock()
	defer s.background.RUnlock()
	if !s.Available() {
		return ErrUnavailable
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.healthy, cancel)()
	return s.pace.Purge(ctx, s.db)
}

// Close writes all commits to disk. The store can be opened again.
func (s *Store) Close() error {
	s.background.Lock()
	defer s.background.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db == nil {
		return nil
	}
	return errors.Join(s.pace.FlushUnless(s.db, s.healthy.Done()), s.close())
}

func (s *Store) close() (err error) {
	if s.db != nil {
		err = s.db.Close()
	}
	s.db = nil
	return err
}
