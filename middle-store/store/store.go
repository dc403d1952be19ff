package store

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/cluster/compaction"
	"qianma/cluster/fact"
	"qianma/cluster/format"
	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
	"qianma/cluster/retention"
	"qianma/middle-store/fold"
	"qianma/middle-store/memtable"
	"qianma/middle-store/middlestorepb"
)

// Config says where a store lives and how much it may use.
type Config struct {
	Dir    string       // the store's own directory; made if missing
	FS     vfs.FS       // default: the operating system's
	Clock  clock.Clock  // default: the machine's
	Logger *slog.Logger // default: silent
	// Fatal is called once with the cause when the disk has failed, data is corrupt, or the store has missed a retention
	// period. It must stop the process, and must not wait for the store. By default the error is only logged.
	Fatal func(error)
	// CacheBytes is the block cache. Default 32 MiB.
	CacheBytes int
	// OpenFiles is how many files are kept open. Default 512.
	OpenFiles int
	// TubeCacheBytes is for the outcomes of recent tubes. Default 1 MiB.
	TubeCacheBytes int
	// MemTableBytes is how much is gathered in memory before it is written
	// out; up to three times as much is held. Default 24 MiB.
	MemTableBytes int
	// FlushInterval is the longest that an applied block stays unflushed in a store below SmallBytes. A
	// larger store with few new rows waits up to 15 times as long. Default 20 s.
	FlushInterval time.Duration
	// CopyIdle is how long a checkpoint for a peer is kept after its last read. Default 1 minute.
	CopyIdle time.Duration
	// Shards is the number of shards of each followed subsystem. A sweep needs the retention votes of all of
	// them, and deletes nothing without those votes.
	Shards map[string]int
	// SmallBytes is the store size below which no sweep or flush is postponed. Default 4 MiB.
	SmallBytes int
	// SweepTurn says when a larger store sweeps. Default: the store is alone.
	SweepTurn func() SweepTurn
	// Swept is called after each sweep, and may be nil.
	Swept func()
}

func (c *Config) setDefaults() {
	if c.FS == nil {
		c.FS = vfs.Default
	}
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.CacheBytes == 0 {
		c.CacheBytes = 32 << 20
	}
	if c.OpenFiles == 0 {
		c.OpenFiles = 512
	}
	if c.TubeCacheBytes == 0 {
		c.TubeCacheBytes = 1 << 20
	}
	if c.MemTableBytes == 0 {
		c.MemTableBytes = 24 << 20
	}
	if c.FlushInterval == 0 {
		c.FlushInterval = 20 * time.Second
	}
	if c.SmallBytes == 0 {
		c.SmallBytes = 4 << 20
	}
	if c.SweepTurn == nil {
		c.SweepTurn = func() SweepTurn { return SweepTurn{} }
	}
	if c.CopyIdle == 0 {
		c.CopyIdle = time.Minute
	}
}

// ErrClosed is returned after Close.
var ErrClosed = errors.New("middle-store: closed")

// ErrFailed is returned once the disk has failed.
var ErrFailed = errors.New("middle-store: the disk failed")

// Store is an open middle store.
type Store struct {
	cfg        Config
	home       home
	generation uint64 // the number of the open directory in home
	db         *pebble.DB
	pace       *compaction.Pace
	fail       *raftlog.Failure
	live       atomic.Bool // Open has succeeded, so failures go to Config.Fatal

	inUse  sync.RWMutex // held for reading while db is in use
	closed bool

	mu              sync.Mutex // held while folding
	folder          fold.Folder
	table           memtable.Table
	frozen          memtable.View // the memtable that is being flushed
	dirty           bool          // folded since the last flush
	foldedCompacted bool          // a compacted block was folded since the store was opened
	changedSubjects []uint32      // the subjects of the current foldBatch
	changedTubes    []uint32      // the tubes and boxes among them

	flushing     sync.Mutex // held during a flush; taken before mu
	tables       uint64     // SSTables written since the start
	tableOptions sstable.WriterOptions
	full         chan struct{} // capacity 1; asks for a flush

	// publishing makes a foldBatch's rows, changes and marks appear to lookups at one moment.
	publishing sync.RWMutex

	views   atomic.Pointer[[]memtable.View] // the memtables that lookups read in addition to db
	changes *changes
	reports reportLog
	orders  *orders
	tubes   *fold.TubeCache
	held    atomic.Pointer[held]
	readers sync.Pool // of *fold.Reader
	copies  copies
	sweeps  sweeps
	warmer  warmer
	merger  merger
	native  bool // no fact was folded by release 0.2

	folded, repeats, aside atomic.Uint64
	complete               atomic.Bool

	codeReads, scanReads readCounters
	stalled              atomic.Int64 // nanoseconds

	stop    context.CancelFunc
	stopped sync.WaitGroup
	once    sync.Once
	err     error
}

// Open opens the store. It starts with an empty store if there is none, if the keys have another layout, if
// the files are from a later build, or if the last run found corruption or a missed retention period.
func Open(cfg Config) (*Store, error) {
	cfg.setDefaults()
	s := &Store{cfg: cfg, home: home{cfg.FS, cfg.Dir}, changes: newChanges(), tubes: fold.NewTubeCache(cfg.TubeCacheBytes), full: make(chan struct{}, 1)}
	s.publishViews()
	s.sweeps.wake = make(chan struct{}, 1)
	s.warmer.wake = make(chan struct{}, 1)
	s.merger.wake = make(chan struct{}, 1)
	s.readers.New = func() any { return &fold.Reader{ErasedUntil: s.ErasedUntil, ForgetsSince: s.forgetsSince} }
	s.copies.open = map[uint64]*checkpoint{}
	current, err := s.home.prepare()
	if err != nil {
		return nil, fmt.Errorf("middle-store: %w", err)
	}
	if err := s.openCurrent(current); err != nil {
		return nil, fmt.Errorf("middle-store: %w", err)
	}
	s.live.Store(true)
	if err := s.fail.Err(); err != nil { // the failure came before Config.Fatal was enabled
		return nil, fmt.Errorf("middle-store: %w", errors.Join(err, s.db.Close()))
	}
	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	s.stopped.Go(func() { s.flushLoop(ctx) })
	s.stopped.Go(func() { s.keepWarm(ctx) })
	s.stopped.Go(func() { s.mergeWhenNeeded(ctx) })
	s.stopped.Go(func() { s.sweepWhenDue(ctx) })
	return s, nil
}

// openCurrent opens a generation. If that is unusable, it starts an empty generation, because all data can be
// fetched again.
func (s *Store) openCurrent(current uint64) error {
	err := s.openGeneration(current)
	if err == nil || (!errors.Is(err, errLayout) && !problem.Is(err, format.Newer) && !raftlog.IsCorruption(err)) {
		return err
	}
	s.cfg.Logger.Warn("the store cannot be used; starting an empty one", "err", err)
	if err := s.home.setCurrent(current + 1); err != nil {
		return err
	}
	return s.openGeneration(current + 1)
}

func (s *Store) openGeneration(n uint64) error {
	s.generation = n
	s.fail = raftlog.NewFailure(s.cfg.Logger, func(err error) { s.failed(n, err) })
	opts := options(s.cfg)
	opts.Logger, opts.EventListener = s.fail, s.fail.Listener()
	opts.Cache = pebble.NewCache(int64(s.cfg.CacheBytes))
	defer opts.Cache.Unref()
	db, pace, err := raftlog.OpenDB(s.home.path(n), opts)
	if err != nil {
		return err
	}
	pace.SetRestFactor(compactionRestFactor)
	opts.EnsureDefaults()
	s.db, s.pace, s.tableOptions = db, pace, opts.MakeWriterOptions(0, db.TableFormat())
	s.tableOptions.DisableValueBlocks = true // as for compactions: see options
	if err := s.load(); err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

func options(cfg Config) *pebble.Options {
	o := &pebble.Options{
		FS:                    cfg.FS,
		Comparer:              fold.Comparer,
		DisableWAL:            true,
		MemTableSize:          256 << 10, // only for retried set-aside facts; all other rows are ingested
		MaxOpenFiles:          cfg.OpenFiles,
		L0CompactionThreshold: usualSublevels, // Pebble starts compacting at half of this
		L0StopWritesThreshold: 64,
		BytesPerSync:          1 << 20,
	}
	for i := range len(o.Levels) - 1 {
		// Most tables lack the prefix that a lookup seeks, so Bloom filters pay off. The last level holds nearly all
		// prefixes: a filter there would nearly always match, and would take cache space from the data blocks.
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	o.Levels[len(o.Levels)-1].FilterPolicy = pebble.NoFilterPolicy
	// Pebble takes the rows of one prefix for versions of one key, and would move the values of all but the
	// first into value blocks at the end of their table. A lookup reads all of a person's doses.
	o.Experimental.SpanPolicyFunc = func([]byte) (pebble.SpanPolicy, []byte, error) {
		return pebble.SpanPolicy{DisableValueSeparationBySuffix: true}, nil, nil
	}
	return o
}

// failed stops the process. After corruption or a missed retention period it also condemns
// the generation, so that the next start discards it.
func (s *Store) failed(generation uint64, err error) {
	if raftlog.IsCorruption(err) || errors.Is(err, errMissedRetention) {
		s.home.condemn(generation)
	}
	if s.cfg.Fatal != nil && s.live.Load() {
		s.cfg.Fatal(err)
	}
}

// enter keeps the database open until leave is called.
func (s *Store) enter() (leave func(), err error) {
	s.inUse.RLock()
	if s.closed {
		s.inUse.RUnlock()
		return nil, ErrClosed
	}
	if s.fail.Err() != nil {
		s.inUse.RUnlock()
		return nil, ErrFailed
	}
	return s.inUse.RUnlock, nil
}

// Close flushes and releases the store. It is safe to call twice.
func (s *Store) Close() error {
	s.once.Do(func() {
		defer s.pace.Hurry()()
		s.stop()
		s.stopped.Wait()
		s.copies.expire(s.cfg.Clock.Elapsed()+time.Hour, s.dropCopy)
		err := s.Flush()
		if errors.Is(err, ErrFailed) {
			err = nil // already reported
		}
		s.inUse.Lock()
		s.closed = true
		s.inUse.Unlock()
		s.err = errors.Join(err, s.db.Close())
	})
	return s.err
}

// Marks returns the watermark of each origin. It implements feed.Sink.
func (s *Store) Marks() map[fact.Origin]fact.Mark {
	out := map[fact.Origin]fact.Mark{}
	for o, h := range s.held.Load().origins {
		out[o] = h.mark
	}
	return out
}

// Newest returns, for each origin, when the newest applied block was committed at that origin.
func (s *Store) Newest() map[fact.Origin]time.Time {
	out := map[fact.Origin]time.Time{}
	for o, h := range s.held.Load().origins {
		out[o] = time.Unix(0, h.stamp)
	}
	return out
}

// Facts returns how many facts are folded, over all origins.
func (s *Store) Facts() uint64 { return s.held.Load().facts() }

// Status describes a store's size and background work.
type Status struct {
	Facts   uint64 `json:"facts"`   // folded, over all origins
	Folded  uint64 `json:"folded"`  // since this start
	Repeats uint64 `json:"repeats"` // blocks that were held already
	Aside   uint64 `json:"aside"`   // facts this build does not understand
	Disk    uint64 `json:"disk_bytes"`
	Copies  int    `json:"copies"` // checkpoints open for peers
	// Complete is true once the store has caught up with all known facts.
	Complete bool `json:"complete"`
	// Preparing is true until the store has filled its cache and merged its levels. Lookups cost more meanwhile.
	Preparing bool `json:"preparing,omitempty"`
	// Sweeping is true if a sweep is due or running. Swept is when the last completed sweep began.
	Sweeping bool      `json:"sweeping,omitempty"`
	Swept    time.Time `json:"swept,omitzero"`
}

// Status returns the store's current Status.
func (s *Store) Status() Status {
	st := Status{Facts: s.Facts(), Folded: s.folded.Load(), Repeats: s.repeats.Load(), Aside: s.aside.Load(), Copies: s.copies.len(), Complete: s.Complete()}
	if leave, err := s.enter(); err == nil {
		st.Disk, st.Sweeping = s.db.Metrics().DiskSpaceUsage(), s.due(s.orders.agree(s.cfg.Shards))
		st.Preparing = s.warmer.lagsBy(maxQueuedResults/8) || s.hasUnmergedLevels()
		leave()
	}
	if at := s.sweeps.last.Load().At; at != 0 {
		st.Swept = time.UnixMilli(at)
	}
	return st
}

// Fold implements feed.Sink. It applies each origin's blocks in order, and skips duplicates. If a block does
// not follow the watermark, Fold fails, but the blocks before it stay applied.
func (s *Store) Fold(ctx context.Context, blocks []fact.Block) error {
	return s.FoldHashed(ctx, blocks, nil)
}

// FoldHashed implements feed.HashedSink.
func (s *Store) FoldHashed(ctx context.Context, blocks []fact.Block, sums []fact.Digest) error {
	for i := len(sums); i < len(blocks); i++ {
		sums = append(sums, blocks[i].Sum())
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	if err := s.makeRoom(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p := &foldBatch{s: s, origins: maps.Clone(s.held.Load().origins)}
	for i := range blocks {
		if err = p.fold(&blocks[i], sums[i]); err != nil {
			break
		}
	}
	s.commit(p)
	if errors.Is(err, errMissedRetention) && s.fail.Err() == nil {
		s.fail.Refuse(err)
		s.failed(s.generation, err)
	}
	return err
}

// foldBatch is the blocks of one call of Fold, whose rows are pending in the memtable.
type foldBatch struct {
	s        *Store
	origins  map[fact.Origin]origin // the watermarks after the commit
	facts    uint64
	aside    uint64
	erased   []uint32 // the subjects of erased people
	hasOrder bool     // it has a vote or an erasure
}

func (p *foldBatch) fold(b *fact.Block, sum fact.Digest) error {
	at := p.origins[b.Origin]
	switch err := b.Follows(at.mark); {
	case errors.Is(err, fact.ErrRepeat):
		p.s.repeats.Add(1)
		return nil
	case err != nil:
		return fmt.Errorf("middle-store: %s, block %d after %d: %w", b.Origin, b.First, at.mark.Seq, err)
	}
	rows, aside, unapplied := p.s.table.Pending(), uint64(0), b.After(at.mark)
	var orders []order // applied last, because they cannot be rolled back
	err := unapplied.Facts(func(seq uint64, f []byte) bool {
		if mishap.FoldFact.Omitted() {
			return true
		}
		if retention.Is(f) {
			orders = append(orders, order{seq, f})
		} else if p.s.folder.Fold(&p.s.table, b.Origin.Subsystem, f) != nil {
			p.s.table.Set(asideKey(b.Origin, seq), f)
			aside++
		}
		return true
	})
	p.s.foldedCompacted = p.s.foldedCompacted || b.Compacted() // otherwise the logs have deleted nothing
	if p.s.foldedCompacted && slices.ContainsFunc(orders, func(o order) bool { return p.s.orders.missedRetention(b.Origin, o.fact) }) {
		err = errMissedRetention
	}
	if err != nil { // roll back the partly applied block
		p.s.table.Truncate(rows)
		p.s.folder.Forget()
		return err
	}
	for _, o := range orders {
		p.foldOrder(b.Origin, o)
	}
	p.aside += aside
	p.facts += uint64(unapplied.Count)
	p.origins[b.Origin] = origin{fact.Mark{Seq: b.Last(), Digest: sum}, max(at.stamp, b.Stamp)}
	return nil
}

// order is a vote or an erasure in a block.
type order struct {
	seq  uint64
	fact []byte
}

func (p *foldBatch) foldOrder(from fact.Origin, o order) {
	p.hasOrder = true
	if !p.s.orders.fold(&p.s.table, from, o.fact) {
		p.s.table.Set(asideKey(from, o.seq), o.fact)
		p.aside++
	}
	if e, ok := retention.DecodeErasure(o.fact); ok {
		p.erased = append(p.erased, fold.SubjectOf(e.Person))
	}
}

// commit publishes a foldBatch's rows, changed subjects and marks together.
func (s *Store) commit(p *foldBatch) {
	if p.facts == 0 {
		return
	}
	mishap.MidFold.Hit()
	keys := s.table.Commit()
	s.changedSubjects, s.changedTubes = appendSubjects(s.changedSubjects[:0], s.changedTubes[:0], keys)
	s.sweeps.protectRefolded(keys)
	s.dirty = true
	held := newWatermarks(p.origins)
	s.tubes.Change(s.changedTubes, func() {
		s.publishing.Lock()
		defer s.publishing.Unlock()
		s.publishViews()
		s.changes.add(append(s.changedSubjects, p.erased...))
		s.reports.add(keys)
		s.held.Store(held)
	})
	s.warmer.add(keys)
	s.folded.Add(p.facts)
	s.aside.Add(p.aside)
	if p.hasOrder || s.sweeps.behind.Load() {
		s.sweeps.poke()
	}
}

// State identifies the version of the store from which an answer was read.
type State struct {
	Marks           middlestorepb.Marks
	Epoch, Position uint64 // the position in Changes
}

// Read evaluates each person, calls emit in the order of persons, and returns the state that was read. The
// Person passed to emit is valid only during the call.
func (s *Store) Read(persons []middlestorepb.PersonID, w fold.Window, emit func(i int, p *middlestorepb.Person)) (State, error) {
	return s.read(func(r *fold.Reader, it *rows) error {
		counters := &s.codeReads
		if w.Scan {
			r.Tubes, counters = r.Tubes.ForScan(), &s.scanReads
		}
		r.Read(it, persons, w, emit)
		counters.add(r, it)
		return nil
	})
}

func (s *Store) read(work func(*fold.Reader, *rows) error) (State, error) {
	leave, err := s.enter()
	if err != nil {
		return State{}, err
	}
	defer leave()
	s.publishing.RLock()
	state, tubes := State{s.held.Load().marks, s.changes.epoch, s.changes.position()}, s.tubes.View()
	it, err := s.newRows()
	s.publishing.RUnlock()
	if err != nil {
		return State{}, err
	}
	r := s.readers.Get().(*fold.Reader)
	r.Tubes = tubes
	err = work(r, it)
	s.readers.Put(r)
	err = errors.Join(err, it.close())
	if err != nil && raftlog.IsCorruption(err) {
		s.fail.Report(err)
	}
	return state, err
}

// SeenMarks returns the store's watermarks in the form that readers keep.
func (s *Store) SeenMarks() middlestorepb.Marks { return s.held.Load().marks }
