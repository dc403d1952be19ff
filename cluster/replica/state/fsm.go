package state

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	"qianma/cluster/raftlog"
	"qianma/cluster/retention"
)

// Config is what a state machine is told.
type Config struct {
	Carrier   string
	Subsystem string
	Shard     int

	FS       vfs.FS
	Dir      string
	Failure  *raftlog.Failure // of the process's disks
	Cache    *pebble.Cache
	MemTable int // bytes
	Files    int // kept open; default 512

	Machine machine.Machine // the rules
	Knows   *Level          // what this build can do, where a test plays another; nil: this one
	Build   [16]byte        // see replica.Config
	Sample  int             // entries between two that carry their commands

	Facts prometheus.Counter // folded into the state
	Log   *slog.Logger

	// What follows is called by the goroutine that applies, and must not wait.

	IsLocal   func(nonce uint64) bool  // does somebody here wait for this entry?
	Changed   func()                   // something was published
	Installed func(*raft.SnapshotMeta) // a snapshot was received, and the state stands on it
	Doubt     func(entry uint64)       // the leader judged otherwise than this replica does
	Stop      func(error)              // the node must stop
}

// FSM is the state of one group: what committed entries have made of it. It
// sees entries and its own state, nothing else. Raft calls it from one
// goroutine; what other goroutines may see is published after each batch.
type FSM struct {
	applying atomic.Uint64 // see Applying

	cfg     Config
	machine machine.Machine
	knows   Level // what this build can do
	store   *store
	snaps   *snapshots

	// Held by whoever uses what stands below: the goroutine that applies, and at
	// the leader the one that judges.
	work    sync.Mutex
	gen     *generation
	led     *ledger
	tx      *tx
	ahead   ahead
	folded  uint64        // the last entry with facts since the state was opened; 0: none yet
	differs atomic.Uint64 // calls that the leader judged otherwise than this replica
	batch   *pebble.Batch
	dirty   map[*chain]struct{}
	recent  map[[16]byte][]byte // receipts of this batch, in kept
	kept    []byte
	block   []byte // body under construction
	rows    []machine.Row
	trail   trail
	terms   retention.TermsCache
	keys    *bloomFilter // of idempotency keys
	filling func()       // ends what fills the Bloom filters, and waits for it
	scratch []byte
	stopped error

	encoded, compressed []byte // scratch: the block that is being stored

	mu    sync.RWMutex
	shown meta
	marks map[fact.Origin]fact.Mark // replaced, never changed
	own   fact.Origin
	bytes int // entry bytes applied since the last snapshot was recorded
}

var (
	_ raft.BatchingFSM = (*FSM)(nil)

	ErrStopped = errors.New("replica: this node has stopped applying")
	errOwn     = errors.New("replica: a block of this group's own living origin came from elsewhere")
	errForeign = errors.New("replica: a block of another subsystem or shard")
)

// Open opens a state, loads what it needs in memory, and folds what was set aside by
// an older build. Close it also after an error, if it is not nil.
func Open(cfg Config) (*FSM, error) {
	s, err := openStore(cfg.FS, cfg.Dir, cfg.Failure, cfg.Cache, cfg.MemTable, cfg.Files)
	if err != nil {
		return nil, err
	}
	f := &FSM{cfg: cfg, machine: cfg.Machine, store: s, snaps: newSnapshots(s)}
	f.snaps.installed = cfg.Installed
	f.knows = Level{Format: FormatNewest, Rules: machine.RulesOf(f.machine)}
	if cfg.Knows != nil {
		f.knows = *cfg.Knows
	}
	f.tx = newTx(spaceUser, soughtBy(f.machine))
	f.ahead = newAhead(f.machine, f.tx)
	f.dirty = map[*chain]struct{}{}
	f.recent = map[[16]byte][]byte{}
	return f, f.adopt(f.store.acquire())
}

// adopt takes over a generation; the fsm holds a reference on it.
func (f *FSM) adopt(gen *generation) error {
	led, err := loadLedger(gen.db)
	if err != nil {
		return errors.Join(err, gen.release())
	}
	if f.gen != nil {
		err = f.gen.release()
	}
	f.gen, f.led = gen, led
	f.trail.reset()
	if c := f.ownChain(); c != nil {
		f.trail.add(c.mark)
	}
	f.ahead.entry, f.folded = 0, 0
	f.machine.Reset()
	err = errors.Join(err, f.useLevel())
	f.fillFilters()
	if led.Aside > 0 {
		err = errors.Join(err, f.refold())
	}
	f.publish(0, true)
	return err
}

func soughtBy(m machine.Machine) []byte {
	if s, ok := m.(machine.Seeker); ok {
		return s.Sought()
	}
	return nil
}

// fillFilters begins new Bloom filters for the generation of the store just adopted.
func (f *FSM) fillFilters() {
	if f.filling != nil {
		f.filling()
	}
	keys, rows, gen := new(bloomFilter), new(bloomFilter), f.gen.share()
	ranges, nameOf := f.tx.ranges(), f.tx.nameOf
	stop, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		err := errors.Join(
			keys.fill(gen.db, []pebble.KeyRange{receipts}, keyOfReceipt, stop),
			rows.fill(gen.db, ranges, nameOf, stop),
			gen.release(),
		)
		if err != nil {
			f.cfg.Log.Warn("what the store holds could not be read ahead: it is asked each time", "error", err)
		}
	}()
	f.keys, f.tx.known, f.ahead.tx.known = keys, rows, rows
	gen.keys.Store(keys)
	gen.sought.Store(&soughtRows{f.tx.sought, f.tx.seed, rows})
	f.filling = func() { close(stop); <-done }
}

// Close flushes, so that the next start has nothing to replay, and waits until no
// view is open, but not for ever.
func (f *FSM) Close(patience time.Duration) error {
	var err error
	if f.gen != nil {
		f.filling()
		if f.stopped == nil && f.store.fail.Err() == nil {
			err = f.gen.flush()
		}
		err = errors.Join(err, f.gen.release())
	}
	return errors.Join(err, f.store.close(patience))
}

// Apply implements raft.FSM.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM: many entries, one Pebble batch. The
// answer to an entry somebody here waits for is a []outcome or an error.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	mishap.BeforeApply.Hit()
	out := make([]any, len(logs))
	f.work.Lock()
	defer f.work.Unlock()
	if len(logs) > 0 {
		f.applying.Store(logs[len(logs)-1].Index)
		defer f.applying.Store(0)
	}
	size := 0
	f.begin()
	for i, l := range logs {
		if l.Index <= f.led.Index || f.stopped != nil {
			continue // the state holds it already: raft replays from the last snapshot
		}
		if l.Type == raft.LogCommand {
			answer, err := f.entry(l.Index, l.Data)
			if err != nil {
				f.halt(fmt.Errorf("entry %d: %w", l.Index, err))
				break
			}
			out[i] = answer
			size += len(l.Data)
			if folds(l) {
				f.folded = l.Index
			}
		}
		f.led.Index, f.led.term = l.Index, l.Term
	}
	if err := f.commit(); err != nil {
		f.halt(err)
	}
	if f.stopped != nil {
		for i := range out {
			out[i] = ErrStopped
		}
		return out
	}
	mishap.AfterApply.Hit()
	f.publish(size, false)
	return out
}

// Applying returns the last index of the batch that is being applied, or 0. Views do not show that batch yet.
func (f *FSM) Applying() uint64 { return f.applying.Load() }

// halt ends this node: a stopped node is cheaper than two truths.
func (f *FSM) halt(err error) {
	if f.stopped == nil {
		f.stopped = err
		f.cfg.Stop(err)
	}
}

func (f *FSM) begin() {
	f.tx.begin(f.gen.db)
	f.batch = f.gen.db.NewBatch()
	clear(f.recent)
	f.kept = f.kept[:0]
}

// commit writes the batch. Nothing is synced: the raft log is, and the state
// is flushed before the log is cut.
func (f *FSM) commit() error {
	defer func() {
		f.batch.Close()
		f.batch = nil
	}()
	if err := f.tx.end(); err != nil {
		return err
	}
	if f.stopped != nil {
		return f.stopped
	}
	f.tx.flush(f.batch)
	for c := range f.dirty {
		f.scratch = c.append(f.scratch[:0])
		f.tx.fail(f.batch.Set(originKey(c.id), f.scratch, nil))
	}
	f.scratch = f.led.meta.append(f.scratch[:0])
	f.tx.fail(f.batch.Set([]byte{spaceMeta}, f.scratch, nil))
	if f.tx.err != nil {
		return f.tx.err
	}
	if err := f.batch.Commit(pebble.NoSync); err != nil {
		return err
	}
	return f.store.fail.Err()
}

// publish shows other goroutines what is now in the store.
func (f *FSM) publish(size int, all bool) {
	f.mu.Lock()
	f.shown = f.led.meta
	f.bytes += size
	if len(f.dirty) > 0 || all {
		f.marks = f.led.marks()
		f.own = f.ownOrigin()
	}
	f.mu.Unlock()
	clear(f.dirty)
	f.cfg.Changed()
}

// entry applies one entry. An error means that this build must not go on.
func (f *FSM) entry(index uint64, data []byte) (any, error) {
	h, payload, err := DecodeEntry(data)
	if err != nil {
		return nil, err
	}
	if err := f.compare(&h); err != nil {
		return nil, err
	}
	f.led.Stamp = h.stamp
	switch h.Kind {
	case KindGenesis:
		return nil, f.genesis(&h, payload)
	case KindPropose:
		f.dropAhead()
		return f.propose(&h, payload)
	case KindIngest:
		f.dropAhead()
		return f.ingest(payload)
	case KindRotate:
		return nil, f.rotate(&h, payload)
	case KindReincarnate:
		return nil, f.reincarnate(payload)
	case KindSweep:
		return f.sweep(index, payload)
	case KindLevel:
		return nil, f.raise(payload)
	case kindJudged:
		return f.judged(&h, payload)
	}
	return nil, fmt.Errorf("entry of kind %d is not understood by this build", h.Kind)
}

// compare holds the proposer's history of our own origin against ours. Two
// replicas that applied the same entries and hold other digests are a fault in
// the rules or in the hardware; the one that disagrees with the leader stops.
func (f *FSM) compare(h *Header) error {
	if h.Held.Seq == 0 || h.incarnation != f.led.incarnation {
		return nil
	}
	if c := f.ownChain(); c == nil || !f.trail.agrees(h.Held) || c.mark.Seq < h.Held.Seq {
		return fmt.Errorf("this replica's facts differ from the leader's at sequence %d: %w", h.Held.Seq, fact.ErrDivergent)
	}
	return nil
}

// Snapshot implements raft.FSM. The state is on disk but for its memtables, so
// there is nothing to capture: Persist flushes them.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.work.Lock()
	defer f.work.Unlock()
	if f.stopped != nil {
		return nil, f.stopped
	}
	gen := f.gen.share()
	f.mu.Lock()
	f.bytes = 0
	f.mu.Unlock()
	return &frozen{gen: gen}, nil
}

// Restore implements raft.FSM: the snapshot was unpacked while it was
// received; what is read here is its name.
func (f *FSM) Restore(r io.ReadCloser) error {
	id, err := io.ReadAll(io.LimitReader(r, 256))
	if err != nil {
		return err
	}
	f.work.Lock()
	defer f.work.Unlock()
	if f.stopped != nil {
		return f.stopped
	}
	err = f.snaps.install(string(id), f)
	if errors.Is(err, ErrNewer) {
		f.halt(err)
	}
	return err
}
