package state

import (
	"context"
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

// Config configures an FSM.
type Config struct {
	Carrier   string
	Subsystem string
	Shard     int

	FS       vfs.FS
	Dir      string
	Failure  *raftlog.Failure // records a failure of the process's disks
	Cache    *pebble.Cache
	MemTable int // bytes
	Files    int // files kept open; default 512

	Machine machine.Machine // the rules
	Knows   *Level          // for tests: the versions that this build pretends to support; nil: the real ones
	Build   [16]byte        // see replica.Config
	Sample  int             // entries between two samples, which also carry their commands

	Facts prometheus.Counter // counts facts folded into the state
	Log   *slog.Logger

	// The callbacks below run on the goroutine that applies entries, and must not block.

	IsLocal   func(nonce uint64) bool  // reports whether a local caller waits for this entry
	Changed   func()                   // new metadata was published
	Installed func(*raft.SnapshotMeta) // a received snapshot was installed
	Doubt     func(entry uint64)       // the leader validated an entry differently from this replica
	Stop      func(error)              // the node must stop
}

// FSM is the state machine of one group. Its state depends only on the committed entries. Raft
// calls it from one goroutine; metadata for other goroutines is published after each batch.
type FSM struct {
	applying atomic.Uint64 // see Applying

	cfg      Config
	machine  machine.Machine
	maxLevel Level // newest versions that this build supports
	store    *store
	snaps    *snapshots

	// applyMu guards the fields below. It is held to apply entries and, on the leader, to validate
	// proposals.
	applyMu     sync.Mutex
	gen         *generation
	ledger      *ledger
	tx          *tx
	spec        speculation
	folded      uint64        // the last entry with facts since the state was opened; 0: none yet
	differs     atomic.Uint64 // counts calls that the leader validated differently from this replica
	batch       *pebble.Batch
	dirty       map[*chain]struct{}
	recent      map[[16]byte][]byte // receipts of this batch; the values point into receiptBuf
	receiptBuf  []byte
	block       []byte // body under construction
	rows        []machine.Row
	history     markHistory
	terms       retention.TermsCache
	keys        *bloomFilter // filter of idempotency keys
	stopLoading func()       // stops the goroutine that loads the Bloom filters, and waits for it
	scratch     []byte
	stopped     error

	encoded, compressed []byte // scratch: the block that is being stored

	mu        sync.RWMutex
	published meta
	marks     map[fact.Origin]fact.Mark // replaced, never changed
	own       fact.Origin
	bytes     int // entry bytes applied since the last snapshot was recorded
}

var (
	_ raft.BatchingFSM = (*FSM)(nil)

	ErrStopped = errors.New("replica: this node has stopped applying")
	errOwn     = errors.New("replica: a block of this group's own living origin came from elsewhere")
	errForeign = errors.New("replica: a block of another subsystem or shard")
)

// Open opens a state, loads its ledger, and folds the facts that an older build quarantined. If it
// returns an FSM with an error, the caller must still close the FSM.
func Open(cfg Config) (*FSM, error) {
	s, err := openStore(cfg.FS, cfg.Dir, cfg.Failure, cfg.Cache, cfg.MemTable, cfg.Files)
	if err != nil {
		return nil, err
	}
	f := &FSM{cfg: cfg, machine: cfg.Machine, store: s, snaps: newSnapshots(s)}
	f.snaps.installed = cfg.Installed
	f.maxLevel = Level{Format: FormatNewest, Rules: machine.RulesOf(f.machine)}
	if cfg.Knows != nil {
		f.maxLevel = *cfg.Knows
	}
	f.tx = newTx(spaceUser, soughtBy(f.machine))
	f.spec = newSpeculation(f.machine, f.tx)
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
	f.gen, f.ledger = gen, led
	f.history.reset()
	if c := f.ownChain(); c != nil {
		f.history.add(c.mark)
	}
	f.spec.entry, f.folded = 0, 0
	f.machine.Reset()
	err = errors.Join(err, f.useLevel())
	f.loadFilters()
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

// loadFilters starts loading new Bloom filters for the generation that was just adopted.
func (f *FSM) loadFilters() {
	if f.stopLoading != nil {
		f.stopLoading()
	}
	keys, rows, gen := new(bloomFilter), new(bloomFilter), f.gen.ref()
	ranges, rowKeys := f.tx.ranges(), f.tx.appendBloomKeys
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		err := errors.Join(
			keys.load(ctx, gen.db, []pebble.KeyRange{receipts}, appendIdempotencyKey),
			rows.load(ctx, gen.db, ranges, rowKeys),
			gen.release(),
		)
		if err != nil {
			f.cfg.Log.Warn("what the store holds could not be read ahead: it is asked each time", "error", err)
		}
	}()
	f.keys, f.tx.bloom, f.spec.tx.bloom = keys, rows, rows
	gen.keys.Store(keys)
	gen.sought.Store(&soughtRows{f.tx.sought, f.tx.seed, rows})
	f.stopLoading = func() { stop(); <-done }
}

// Close flushes, so that the next start has nothing to replay, and waits up to the timeout for open
// views to close.
func (f *FSM) Close(timeout time.Duration) error {
	var err error
	if f.gen != nil {
		f.stopLoading()
		if f.stopped == nil && f.store.fail.Err() == nil {
			err = f.gen.flush()
		}
		err = errors.Join(err, f.gen.release())
	}
	return errors.Join(err, f.store.close(timeout))
}

// Apply implements raft.FSM.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM: many entries, one Pebble batch. The response to an entry
// that a local caller waits for is a []Outcome or an error.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	mishap.BeforeApply.Hit()
	out := make([]any, len(logs))
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if len(logs) > 0 {
		f.applying.Store(logs[len(logs)-1].Index)
		defer f.applying.Store(0)
	}
	size := 0
	f.begin()
	for i, l := range logs {
		if l.Index <= f.ledger.Index || f.stopped != nil {
			continue // the state holds it already: raft replays from the last snapshot
		}
		if l.Type == raft.LogCommand {
			answer, err := f.applyEntry(l.Index, l.Data)
			if err != nil {
				f.halt(fmt.Errorf("entry %d: %w", l.Index, err))
				break
			}
			out[i] = answer
			size += len(l.Data)
			if mayHaveFacts(l) {
				f.folded = l.Index
			}
		}
		f.ledger.Index, f.ledger.term = l.Index, l.Term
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

// halt stops this node, because a stopped node is cheaper than replicas that diverge.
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
	f.receiptBuf = f.receiptBuf[:0]
}

// commit writes the batch. Nothing is synced: the raft log is, and the state is flushed before the
// log is truncated.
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
	f.scratch = f.ledger.meta.append(f.scratch[:0])
	f.tx.fail(f.batch.Set([]byte{spaceMeta}, f.scratch, nil))
	if f.tx.err != nil {
		return f.tx.err
	}
	if err := f.batch.Commit(pebble.NoSync); err != nil {
		return err
	}
	return f.store.fail.Err()
}

// publish makes the committed batch's metadata visible to other goroutines.
func (f *FSM) publish(size int, all bool) {
	f.mu.Lock()
	f.published = f.ledger.meta
	f.bytes += size
	if len(f.dirty) > 0 || all {
		f.marks = f.ledger.marks()
		f.own = f.ownOrigin()
	}
	f.mu.Unlock()
	clear(f.dirty)
	f.cfg.Changed()
}

// applyEntry applies one entry. An error means that this build must not go on.
func (f *FSM) applyEntry(index uint64, data []byte) (any, error) {
	h, payload, err := DecodeEntry(data)
	if err != nil {
		return nil, err
	}
	if err := f.checkDigest(&h); err != nil {
		return nil, err
	}
	f.ledger.Stamp = h.stamp
	switch h.Kind {
	case KindGenesis:
		return nil, f.genesis(&h, payload)
	case KindPropose:
		f.dropSpeculation()
		return f.propose(&h, payload)
	case KindIngest:
		f.dropSpeculation()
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
		return f.applyJudged(&h, payload)
	}
	return nil, fmt.Errorf("entry of kind %d is not understood by this build", h.Kind)
}

// checkDigest compares the proposer's history of our own origin with ours. If two replicas applied
// the same entries and have different digests, the rules or the hardware are faulty. The replica
// that disagrees with the leader stops.
func (f *FSM) checkDigest(h *Header) error {
	if h.Held.Seq == 0 || h.incarnation != f.ledger.incarnation {
		return nil
	}
	if c := f.ownChain(); c == nil || !f.history.agrees(h.Held) || c.mark.Seq < h.Held.Seq {
		return fmt.Errorf("this replica's facts differ from the leader's at sequence %d: %w", h.Held.Seq, fact.ErrDivergent)
	}
	return nil
}

// Snapshot implements raft.FSM. The state is on disk except for its memtables, so there is nothing
// to capture: Persist flushes them.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if f.stopped != nil {
		return nil, f.stopped
	}
	gen := f.gen.ref()
	f.mu.Lock()
	f.bytes = 0
	f.mu.Unlock()
	return &fsmSnapshot{gen: gen}, nil
}

// Restore implements raft.FSM. The snapshot was unpacked while it was received, so r yields only
// its id.
func (f *FSM) Restore(r io.ReadCloser) error {
	id, err := io.ReadAll(io.LimitReader(r, 256))
	if err != nil {
		return err
	}
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if f.stopped != nil {
		return f.stopped
	}
	err = f.snaps.install(string(id), f)
	if errors.Is(err, ErrNewer) {
		f.halt(err)
	}
	return err
}
