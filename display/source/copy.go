package source

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/cluster/compaction"
	"qianma/cluster/format"
	"qianma/cluster/raftlog"
	"qianma/cluster/retention"
	pb "qianma/middle-store/middlestorepb"
)

// Copy is the last-known copy: the latest answer about each person, stored on this process's own disk. It is
// the fallback when no middle store is reachable.
//
// Its size is bounded: records go to the newer of two generations, and when that is full the older generation
// is dropped. Writes never slow a request: they are queued, dropped when the queue is full, and not synced,
// so a crash loses up to about a minute of them. A disk failure, such as a full disk, does not stop the
// process. The copy then neither answers nor accepts writes, and restarts empty when the disk works again.
type Copy struct{ store copyStore }

// copyStore hides Pebble's types. Go compiles the generics of every type that an imported type reaches, so a
// *pebble.DB among Copy's fields would have each package that uses a Source compile Pebble's B-trees again.
type copyStore interface {
	put(pb.PersonID, *pb.Person, *pb.LookupResponse)
	putVital(context.Context, pb.PersonID, *pb.Person, *pb.LookupResponse) error
	get(pb.PersonID) (*pb.LookupResponse, bool)
	isBehind() bool
	sweepSteps(t *retention.Terms, assaysFrom map[string]int64) func(context.Context) (done bool, err error)
	close() error
}

// Put queues what a store answered about a person.
func (c *Copy) Put(person pb.PersonID, p *pb.Person, batch *pb.LookupResponse) {
	c.store.put(person, p, batch)
}

// Get returns the copy of a person.
func (c *Copy) Get(person pb.PersonID) (*pb.LookupResponse, bool) { return c.store.get(person) }

// Close writes what is queued, makes it durable and closes. It may be called
// twice; nothing may be asked or put afterwards.
func (c *Copy) Close() error { return c.store.close() }

// pebbleCopy is the only copyStore.
type pebbleCopy struct {
	cfg   CopyConfig
	db    *pebble.DB
	pace  *compaction.Pace
	queue chan queuedRecord
	full  chan struct{} // a whole batch is queued
	stop  chan struct{}
	wg    sync.WaitGroup
	once  sync.Once
	err   error

	// unwritten has the queued records with a finding, as *[]byte by pb.PersonID. Get reads them first, so that
	// a person who was just shown as positive does not turn green when the stores stop.
	unwritten sync.Map

	disk           atomic.Pointer[diskState] // belongs to the last successful open
	unflushedBytes int                       // bytes written since flushes were last seen to keep up; guarded by writing
	ended          error                     // the error from closing a failed store; owned by the writer goroutine

	writing  sync.Mutex // held while records are written
	sweeping sync.Mutex // held during a step of a sweep

	mu         sync.RWMutex // held for reading while db is read
	gone       bool         // db is closed, or about to be
	generation uint32
	size       int64 // bytes of the generation on disk, as last measured, and those written since
}

// diskState tells whether the disk has failed since one opening of the store.
type diskState struct {
	*raftlog.Failure
	broken chan struct{} // closed when the disk has failed
}

func (c *pebbleCopy) failure() error          { return c.disk.Load().Err() }
func (c *pebbleCopy) broken() <-chan struct{} { return c.disk.Load().broken }

// CopyConfig configures a Copy.
type CopyConfig struct {
	Dir string
	FS  vfs.FS // nil: the disk
	// MaxBytes bounds the records on disk. 0: DefaultCopyBytes.
	MaxBytes int64
	// CacheBytes is the room for cached blocks, beside the memtables. It is at least 8 MiB.
	CacheBytes int64
	Clock      clock.Clock
	Logger     *slog.Logger
}

// DefaultCopyBytes gives each generation room for 38 million people.
const DefaultCopyBytes = 16 << 30

type queuedRecord struct {
	person pb.PersonID
	value  []byte
	vital  bool // it is written even if flushes are behind

	unwritten *[]byte // its entry in pebbleCopy.unwritten, or nil
}

const (
	copyQueue = 4096
	copyBatch = 512
	recordKey = 'r' // 'r' generation person -> record
	headKey   = "g" // -> newest generation

	cacheMin = 8 << 20
	memTable = 8 << 20
	// memTables is how many memtables may wait for a flush before new records are dropped. Pebble's own limit
	// would stall the writer instead. On a failed disk that stall would never end, and Close would hang too.
	memTables = 4
)

// OpenCopy opens the copy in its own directory. An unreadable copy is discarded, because it only caches data
// that can be fetched again.
func OpenCopy(cfg CopyConfig) (*Copy, error) {
	if cfg.MaxBytes == 0 {
		cfg.MaxBytes = DefaultCopyBytes
	}
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Clock == nil {
		cfg.Clock = clock.Real
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	c := &pebbleCopy{cfg: cfg, queue: make(chan queuedRecord, copyQueue), full: make(chan struct{}, 1), stop: make(chan struct{})}
	if err := c.open(); err != nil {
		cfg.Logger.Warn("the last-known copy cannot be read and is begun anew", "error", err)
		if err := errors.Join(cfg.FS.RemoveAll(cfg.Dir), c.open()); err != nil {
			return nil, err
		}
	}
	c.wg.Go(c.write)
	return &Copy{c}, nil
}

func (c *pebbleCopy) open() error {
	h := &diskState{broken: make(chan struct{})} // a channel, because Pebble reports failures with its locks held
	h.Failure = raftlog.NewFailure(c.cfg.Logger.With("store", "last-known"), func(error) { close(h.broken) })
	// Pebble charges memtables to the cache: the one being written, and one kept for reuse.
	cache := pebble.NewCache(max(c.cfg.CacheBytes, cacheMin) + 2*memTable)
	defer cache.Unref()
	o := &pebble.Options{
		FS: c.cfg.FS, Cache: cache, MemTableSize: memTable, DisableWAL: true,
		MemTableStopWritesThreshold: math.MaxInt, L0StopWritesThreshold: math.MaxInt, MaxOpenFiles: 256, Logger: h, EventListener: h.Listener(),
	}
	// The copy is written all day but rarely read, so it is seldom compacted. Bloom filters let a read skip
	// most of the tables that pile up.
	o.L0CompactionThreshold = 16
	o.Levels[0].BlockSize = 32 << 10 // records are similar, so large blocks compress well
	o.Levels[0].FilterPolicy, o.Levels[1].FilterPolicy = bloom.FilterPolicy(10), pebble.NoFilterPolicy
	if err := c.checkFormat(); err != nil {
		return err
	}
	db, pace, err := compaction.Open(c.cfg.Dir, o)
	if err != nil {
		return err
	}
	c.db, c.pace, c.generation, c.size = db, pace, 1, 0
	if raw, closer, err := db.Get([]byte(headKey)); err == nil {
		if len(raw) == 4 {
			c.generation = binary.BigEndian.Uint32(raw)
		}
		err = closer.Close()
		if err != nil {
			return errors.Join(err, db.Close())
		}
	}
	size, err := db.EstimateDiskUsage(generationKey(c.generation), generationKey(c.generation+1))
	c.size = int64(size)
	if err != nil {
		return errors.Join(err, db.Close())
	}
	c.disk.Store(h)
	return nil
}

// copyFormat is the version of the keys and records. A copy with a later version is discarded.
const copyFormat = 1

func (c *pebbleCopy) checkFormat() error {
	if err := raftlog.MakeDir(c.cfg.FS, c.cfg.Dir); err != nil {
		return err
	}
	return format.Check(c.cfg.FS, c.cfg.Dir, format.Numbers{Format: copyFormat},
		func() (format.Numbers, error) { return format.Numbers{Format: 1}, nil })
}

func generationKey(g uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{recordKey}, g)
}

func recordOf(g uint32, p pb.PersonID) []byte { return append(generationKey(g), p[:]...) }

func (c *pebbleCopy) put(person pb.PersonID, p *pb.Person, batch *pb.LookupResponse) {
	if c.failure() != nil {
		return
	}
	k := c.prepare(person, p, batch)
	select {
	case c.queue <- k:
	default: // the next answer about this person will try again
		c.release(k)
	}
	if len(c.queue) >= copyBatch {
		signal(c.full)
	}
}

// putVital is like put, for a record that must not be dropped. It waits for room in the queue. The caller
// bounds memory by pausing while isBehind is true.
func (c *pebbleCopy) putVital(ctx context.Context, person pb.PersonID, p *pb.Person, batch *pb.LookupResponse) error {
	k := c.prepare(person, p, batch)
	k.vital = true
	select {
	case c.queue <- k:
		signal(c.full)
		return nil
	case <-c.broken(): // a failed copy answers no lookups anyway
	case <-ctx.Done():
	}
	c.release(k)
	return ctx.Err()
}

// prepare encodes a record for the queue. Call release once the record is written or dropped.
func (c *pebbleCopy) prepare(person pb.PersonID, p *pb.Person, batch *pb.LookupResponse) queuedRecord {
	k := queuedRecord{person: person, value: encode(p, batch)}
	if len(findingsOf(p)) > 0 {
		k.unwritten = new(k.value)
		c.unwritten.Store(person, k.unwritten)
	}
	return k
}

func (c *pebbleCopy) release(k queuedRecord) {
	if k.unwritten != nil {
		c.unwritten.CompareAndDelete(k.person, k.unwritten)
	}
}

// isBehind calls behind under the locks that the writer would hold.
func (c *pebbleCopy) isBehind() bool {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.mu.RLock()
	defer c.mu.RUnlock()
	return !c.gone && c.behind()
}

// encode returns a record with the person's data, and the answer's watermarks and freshness.
func encode(p *pb.Person, batch *pb.LookupResponse) []byte {
	var room [4]pb.Freshness
	one := pb.LookupResponse{Marks: batch.Marks, Freshness: room[:0], AnsweredAt: batch.AnsweredAt}
	for _, f := range batch.Freshness {
		one.Freshness = append(one.Freshness, pb.Freshness{Carrier: f.Carrier, Subsystem: f.Subsystem, AsOf: f.AsOf})
	}
	return one.AppendTail(pb.AppendPerson(make([]byte, 0, 256+64*len(p.Tubes)), p))
}

func (c *pebbleCopy) get(person pb.PersonID) (*pb.LookupResponse, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.gone || c.failure() != nil {
		return nil, false
	}
	if raw, ok := c.unwritten.Load(person); ok {
		resp := new(pb.LookupResponse)
		return resp, resp.Decode(*raw.(*[]byte)) == nil
	}
	for _, g := range [...]uint32{c.generation, c.generation - 1} {
		raw, closer, err := c.db.Get(recordOf(g, person))
		if err != nil {
			continue
		}
		resp := new(pb.LookupResponse)
		err = resp.Decode(raw)
		if closer.Close() == nil && err == nil && len(resp.Persons) == 1 {
			return resp, true
		}
	}
	return nil, false
}

// flushEvery is how often writes are flushed, so that they survive a crash.
const flushEvery = 30 * time.Second

// copyLinger is the pause between two commits, unless a whole batch is queued. A commit costs several times
// as much as one record in it.
const copyLinger = 200 * time.Millisecond

// write is the only goroutine that writes queued records.
func (c *pebbleCopy) write() {
	flush := c.cfg.Clock.After(flushEvery)
	dirty := false
	for {
		select {
		case k := <-c.queue:
			dirty = true
			c.log(c.commit(k))
			c.gather()
		case <-flush:
			if dirty {
				_, err := c.db.AsyncFlush()
				c.log(err)
			}
			dirty, flush = false, c.cfg.Clock.After(flushEvery)
		case <-c.broken():
			if c.ended = c.end(); !c.restartEmpty() {
				return
			}
		case <-c.stop:
			return
		}
	}
}

// gather lets records queue up for the next commit.
func (c *pebbleCopy) gather() {
	if len(c.queue) >= copyBatch {
		return
	}
	select {
	case <-c.cfg.Clock.After(copyLinger):
	case <-c.full:
	case <-c.broken():
	case <-c.stop:
	}
}

// end closes a store whose disk has failed. Pebble would try the same flush again
// and again, without a pause.
func (c *pebbleCopy) end() error {
	c.sweeping.Lock()
	defer c.sweeping.Unlock()
	c.mu.Lock()
	c.gone = true
	c.mu.Unlock()
	return c.db.Close()
}

// restartEmpty retries until an empty store opens, and returns false if the copy is closed first. It discards
// the old records, because newer answers about their people were dropped meanwhile.
func (c *pebbleCopy) restartEmpty() bool {
	for {
		select {
		case <-c.cfg.Clock.After(flushEvery):
		case <-c.stop:
			return false
		}
		for len(c.queue) > 0 {
			c.release(<-c.queue)
		}
		err := c.reopenEmpty()
		if c.log(err); err == nil {
			return true
		}
	}
}

func (c *pebbleCopy) reopenEmpty() error {
	if err := c.cfg.FS.RemoveAll(c.cfg.Dir); err != nil {
		return err
	}
	c.sweeping.Lock()
	defer c.sweeping.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.open()
	c.gone = err != nil
	return err
}

func (c *pebbleCopy) log(err error) {
	if err != nil {
		c.cfg.Logger.Warn("writing the last-known copy", "error", err)
	}
}

// commit writes k and up to a batch of other queued records.
func (c *pebbleCopy) commit(k queuedRecord) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.failure() != nil || !k.vital && c.behind() {
		c.release(k)
		return nil // it is dropped
	}
	b := c.db.NewBatch()
	for n := 1; ; n++ {
		if k.unwritten != nil {
			defer c.release(k) // after the batch is applied
		}
		c.size += int64(len(k.value) + 21)
		c.unflushedBytes += len(k.value) + 21
		if err := b.Set(recordOf(c.generation, k.person), k.value, nil); err != nil {
			return errors.Join(err, b.Close())
		}
		if n == copyBatch || len(c.queue) == 0 {
			break
		}
		k = <-c.queue
	}
	if err := c.db.Apply(b, pebble.NoSync); err != nil {
		return errors.Join(err, b.Close())
	}
	return errors.Join(b.Close(), c.rotateGeneration())
}

// behind reports whether too many memtables are waiting for a flush.
func (c *pebbleCopy) behind() bool {
	if c.unflushedBytes < memTable {
		return false
	}
	if c.db.Metrics().MemTable.Count > memTables {
		return true
	}
	c.unflushedBytes = 0
	return false
}

// rotateGeneration starts a new generation when the current one reaches half of MaxBytes, and drops the previous
// generation.
func (c *pebbleCopy) rotateGeneration() error {
	if c.size < c.cfg.MaxBytes/2 {
		return nil
	}
	// Measure first: c.size overestimates, as records are compressed and a person's new record replaces the old.
	if err := c.pace.FlushUnless(c.db, c.broken()); err != nil {
		return err
	}
	size, err := c.db.EstimateDiskUsage(generationKey(c.generation), generationKey(c.generation+1))
	if c.size = int64(size); err != nil || c.size < c.cfg.MaxBytes/2*7/8 {
		return err
	}
	next := c.generation + 1
	b := c.db.NewBatch()
	err = errors.Join(
		b.DeleteRange(generationKey(0), generationKey(c.generation), nil),
		b.Set([]byte(headKey), binary.BigEndian.AppendUint32(nil, next), nil),
		c.db.Apply(b, pebble.NoSync), b.Close())
	c.mu.Lock()
	c.generation, c.size = next, 0
	c.mu.Unlock()
	return err
}

func (c *pebbleCopy) close() error {
	c.once.Do(func() {
		close(c.stop)
		c.wg.Wait()
		c.err = c.finish()
	})
	return c.err
}

func (c *pebbleCopy) finish() error {
	if c.gone { // the writer closed the store before it ended
		return errors.Join(c.failure(), c.ended)
	}
	for len(c.queue) > 0 {
		c.log(c.commit(<-c.queue))
	}
	err := c.pace.FlushUnless(c.db, c.broken())
	return errors.Join(err, c.failure(), c.db.Close())
}
