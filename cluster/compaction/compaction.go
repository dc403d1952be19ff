// Package compaction schedules and throttles a Pebble store's background work: when the store may
// compact, and how fast tables are written. A machine holds some sixty of these stores, whereas
// Pebble assumes one.
//
// When: scheduler grants the compactions that the store allows, as Pebble's own scheduler does, and
// is woken by the events that change that limit. It polls only while a compaction runs or one was
// refused. Pebble's own scheduler polls ten times a second while the store is open, which was half
// of all wake-ups of an idle province.
//
// How fast: tables are written at a throttled rate (pace.go) until the store falls behind. Replicas
// of one log fill their memtables at the same moment, and Pebble writes as fast as it can: all
// processors did nothing else meanwhile, and every answer waited. The limit brings the p99 of
// batches at 14,000 tests a second from some 400 ms to 180.
//
// Pace.Purge removes deleted data from the store's files.
package compaction

import (
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/format"
	"qianma/cluster/problem"
)

// lookAgain is the polling interval while a compaction waits. A store's limit also grows without an
// event, as its compaction debt grows.
const lookAgain = 100 * time.Millisecond

// scheduler is for one store, and for one life of it. It implements
// pebble.CompactionScheduler, and the handle of every grant.
//
// Pebble calls it with its own locks held. With our lock held we ask Pebble only for its limit,
// which it permits.
type scheduler struct {
	pace  Pace
	db    pebble.DBForCompaction // set by Register, before any other call
	poke  chan struct{}          // capacity 1: there may be a compaction to grant
	stop  chan struct{}
	ended chan struct{}

	mu      sync.Mutex // protects the fields below
	running int        // compactions that were granted and are not done
	stopped bool
}

var (
	_ pebble.CompactionScheduler   = (*scheduler)(nil)
	_ pebble.CompactionGrantHandle = (*scheduler)(nil)
)

// Format is how every store is written. A build reads stores of all formats that its Pebble knows,
// and writes none that the release before it cannot read: the constant is raised one release after
// the Pebble that brings the format, so that a release can be rolled back, and replicas of two
// releases can send each other snapshots.
const Format = pebble.FormatValueSeparation

// Open is pebble.Open for a store that works beside others. It sets the format, the file system,
// the listener and the scheduler in the options, based on their current values, so use the options
// only once. A store of a format that this build does not know is refused with format.Newer. One
// compaction runs at a time, except for delete-only compactions, and the first when the store is
// open: Pebble's Open waits for a running compaction, which when paced takes minutes for a large
// store. Open returns an error if the disk is full.
func Open(dir string, o *pebble.Options) (*pebble.DB, *Pace, error) {
	s := configure(o)
	s.pace.opening.Store(true)
	db, err := openOrAbandon(dir, o, s)
	if err != nil {
		return nil, nil, explainError(dir, err)
	}
	s.pace.dir, s.pace.options = dir, o.Clone()
	s.pace.options.EnsureDefaults()
	s.pace.opening.Store(false)
	s.wake() // for compactions that were refused meanwhile
	return db, &s.pace, nil
}

// Exists reports whether there is a store in a directory, and refuses as Open does.
func Exists(fs vfs.FS, dir string) (bool, error) {
	found, err := pebble.Peek(dir, fs)
	if err != nil {
		return false, explainError(dir, err)
	}
	return found.Exists, nil
}

// explainError converts the one error that an operator can fix into a problem. Pebble reports it only
// as text.
func explainError(dir string, err error) error {
	if !strings.Contains(err.Error(), "unknown format major version") {
		return err
	}
	return problem.Wrap(err, format.Newer, "the files in "+dir+" were written by a later build", "start the build that wrote them, or a later one")
}

func configure(o *pebble.Options) *scheduler {
	s := newScheduler()
	s.pace.purging = make(chan struct{}, 1)
	o.FormatMajorVersion, o.MaxManifestFileSize = Format, manifestBytes
	if o.FS == nil {
		o.FS = vfs.Default
	}
	if o.L0CompactionThreshold == 0 {
		o.L0CompactionThreshold = 4 // as Pebble would
	}
	s.pace.limit = int32(o.L0CompactionThreshold)
	s.pace.memTableBytes = o.MemTableSize
	o.Experimental.CompactionScheduler = s
	o.CompactionConcurrencyRange = func() (int, int) { return 1, 1 }
	o.FS = throttledFS{o.FS, &s.pace}
	listener := s.pace.listener()
	if o.EventListener != nil {
		listener = pebble.TeeEventListener(*o.EventListener, listener)
	}
	o.EventListener = &listener
	return s
}

// newScheduler returns the scheduler of one store.
func newScheduler() *scheduler {
	return &scheduler{poke: make(chan struct{}, 1), stop: make(chan struct{}), ended: make(chan struct{})}
}

// Register implements pebble.CompactionScheduler.
func (s *scheduler) Register(_ int, db pebble.DBForCompaction) {
	s.db = db
	go s.run()
}

// Unregister implements pebble.CompactionScheduler. The store is not called
// any more when it returns.
func (s *scheduler) Unregister() {
	s.pace.closing.Store(true)
	s.mu.Lock()
	s.stopped = true
	s.mu.Unlock()
	close(s.stop)
	<-s.ended
}

// TrySchedule implements pebble.CompactionScheduler. The store, not the scheduler, remembers a
// refused compaction.
func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	if s.take() {
		return true, s
	}
	s.wake() // poll until no compaction waits
	return false, nil
}

// UpdateGetAllowedWithoutPermission implements pebble.CompactionScheduler.
func (s *scheduler) UpdateGetAllowedWithoutPermission() { s.wake() }

// Done implements pebble.CompactionGrantHandle.
func (s *scheduler) Done() {
	s.giveBack()
	s.wake()
}

// Started implements pebble.CompactionGrantHandle.
func (s *scheduler) Started() {}

// MeasureCPU implements pebble.CompactionGrantHandle.
func (s *scheduler) MeasureCPU(pebble.CompactionGoroutineKind) {}

// CumulativeStats implements pebble.CompactionGrantHandle.
func (s *scheduler) CumulativeStats(pebble.CompactionGrantHandleStats) {}

func (s *scheduler) wake() {
	select {
	case s.poke <- struct{}{}:
	default: // a wake-up is already pending
	}
}

func (s *scheduler) take() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped || s.pace.opening.Load() || s.running >= s.db.GetAllowedWithoutPermission() {
		return false
	}
	s.running++
	return true
}

func (s *scheduler) giveBack() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running--
}

// run retries the compactions that were refused.
func (s *scheduler) run() {
	defer close(s.ended)
	var again <-chan time.Time
	for {
		select {
		case <-s.poke:
		case <-again:
		case <-s.stop:
			return
		}
		again = nil
		if s.grant() {
			again = time.After(lookAgain)
		}
	}
}

// grant starts the compactions that are allowed now, and reports whether one may still be waiting.
// It takes a slot before it asks the store. A compaction that is refused because of that slot,
// which then goes unused, has poked the scheduler and is considered next.
func (s *scheduler) grant() (waits bool) {
	for s.take() {
		waiting, _ := s.db.GetWaitingCompaction()
		if !waiting || !s.db.Schedule(s) {
			s.giveBack()
			return waiting
		}
	}
	return true
}
