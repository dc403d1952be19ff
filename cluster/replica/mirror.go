package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"qianma/cluster/checksum"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
)

// Mirror is a read-only copy of all shards of a subsystem, in a process that is not a raft member.
// It takes committed facts from a feed, and keeps them as a replica does: the same rules make the
// same rows, and the same sweeps delete expired and erased facts.
//
// A mirror has no log. A crash loses the facts of the last seconds together with their marks, so
// the feed brings them again. It is safe for concurrent use.
type Mirror struct {
	*process
	shards []*mirrorShard
}

const (
	mirrorUpkeepInterval = time.Second
	// mirrorFlushInterval is the least time between two flushes, each of which makes a file.
	mirrorFlushInterval = 5 * time.Second
)

// OpenMirror opens a mirror. It needs Subsystem, Dir and Machine of the configuration, and nothing
// about peers. Data that is damaged, or in the format of a newer build, is deleted.
func OpenMirror(cfg Config) (*Mirror, error) {
	cfg.setDefaults()
	m, err := openMirror(cfg)
	if unusable := err != nil && (damaged(err) || errors.Is(err, state.ErrNewer)); !unusable {
		return m, err
	}
	cfg.Logger.Error("the mirror's data cannot be used; it is deleted and fetched again", "error", err)
	if err := cfg.FS.RemoveAll(cfg.Dir); err != nil {
		return nil, err
	}
	return openMirror(cfg)
}

func openMirror(cfg Config) (*Mirror, error) {
	if err := checkFormat(&cfg); err != nil {
		return nil, err
	}
	m := &Mirror{process: &process{cfg: cfg, metrics: newMetrics(nil), purging: make(chan struct{}, 1)}}
	m.fail = raftlog.NewFailure(cfg.Logger.With("store", "mirror"), m.fatal)
	m.cache = pebble.NewCache(int64(cfg.Tuning.StateCache+2*cfg.Tuning.StateMemTable*cfg.Shards) << 20)
	for shard := range cfg.Shards {
		s := &mirrorShard{shared: newShared(m.process, shard)}
		m.shards = append(m.shards, s)
		if err := s.open(); err != nil {
			return nil, errors.Join(fmt.Errorf("shard %d: %w", shard, err), m.Close())
		}
	}
	return m, nil
}

// Close flushes and closes the stores. It is called once, after the last Fold.
func (m *Mirror) Close() (err error) {
	for _, s := range m.shards {
		s.end()
		if s.fsm != nil {
			s.views.change(func() { err = errors.Join(err, s.fsm.Close(closeTimeout)) })
		}
	}
	m.cache.Unref()
	return err
}

// Shards is the number of shards.
func (m *Mirror) Shards() int { return len(m.shards) }

// Marks implements feed.Sink, for all shards.
func (m *Mirror) Marks() map[fact.Origin]fact.Mark {
	all := map[fact.Origin]fact.Mark{}
	for _, s := range m.shards {
		maps.Copy(all, s.fsm.Marks())
	}
	return all
}

// Fold implements feed.Sink, for the blocks of one shard at a time.
func (m *Mirror) Fold(_ context.Context, blocks []fact.Block) error {
	if len(blocks) == 0 {
		return nil
	}
	s, err := m.shardOf(blocks[0].Origin)
	if err != nil {
		return err
	}
	var payload []byte
	for i := range blocks {
		payload = blocks[i].Append(payload)
	}
	answer, err := s.apply(state.KindIngest, payload)
	refused, _ := answer.(error)
	return cmp.Or(err, refused)
}

// Catalog implements Source. A mirror never vouches that there are no newer facts.
func (m *Mirror) Catalog(context.Context) (fact.Catalog, error) {
	return fact.Catalog{Marks: m.Marks()}, nil
}

// Pull implements Source.
func (m *Mirror) Pull(_ context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	s, err := m.shardOf(o)
	if err != nil || s.fsm.Marks()[o].Seq <= after {
		return nil, err
	}
	return s.fsm.Blocks(o, after, maxBytes)
}

func (m *Mirror) shardOf(o fact.Origin) (*mirrorShard, error) {
	if int(o.Shard) >= len(m.shards) {
		return nil, fmt.Errorf("replica: the mirror has no shard for %s", o)
	}
	return m.shards[o.Shard], nil
}

// View opens a reader of a shard as it is here; the caller closes it.
func (m *Mirror) View(shard int) (machine.View, error) {
	v, err := m.shards[shard].views.take()
	return v, closing(err)
}

// AwaitFolds waits for the folds and sweep steps that are under way. Views then show every change of which a
// machine had told its watcher before the call.
func (m *Mirror) AwaitFolds() {
	for _, s := range m.shards {
		s.awaitApply()
	}
}

// Peek reads one key of a shard.
func (m *Mirror) Peek(shard int, key []byte) (value []byte, found bool, err error) {
	value, found, err = m.shards[shard].fsm.Peek(key)
	return value, found, closing(err)
}

// Pin takes a snapshot of a shard, to be compared with the replicas' snapshots.
func (m *Mirror) Pin(shard int) (checksum.Snapshot, error) { return m.shards[shard].pin() }

// mirrorShard is one shard of a Mirror. To its sweeper and purger it is a group with one member,
// which always leads, applies each entry at once and keeps none.
type mirrorShard struct {
	*shared
	applying sync.Mutex
	views    viewPool
}

func (s *mirrorShard) open() (err error) {
	c := &s.cfg
	s.fsm, err = state.Open(state.Config{
		Subsystem: c.Subsystem, Shard: s.shard, Machine: c.Machine(s.shard),
		FS: c.FS, Dir: c.FS.PathJoin(c.Dir, shardPrefix+strconv.Itoa(s.shard)),
		Failure: s.fail, Cache: s.cache, MemTable: c.Tuning.StateMemTable << 20, Files: c.Tuning.StateFiles,
		Facts: s.metrics.facts, Log: s.log, Changed: s.changed.notify, Stop: s.fatal,
	})
	if err != nil {
		return err
	}
	s.views.open = s.fsm.View
	// No other process reads this store, so it need not wait for an upgrade to finish.
	if _, err := s.apply(state.KindLevel, s.fsm.MaxVersions().Append(nil)); err != nil {
		return err
	}
	s.fork(s.maintain)
	return nil
}

// maintain sweeps, purges and flushes until the mirror closes.
func (s *mirrorShard) maintain() {
	sweeps, purges := &sweeper{shared: s.shared, raft: s, writes: s}, &purger{shared: s.shared, raft: s}
	var flushedIndex uint64
	var flushedAt time.Time
	for ; s.ctx.Err() == nil; pause(s.ctx, mirrorUpkeepInterval) {
		sweeps.upkeep()
		purges.upkeep()
		if index := s.applied(); index != flushedIndex && time.Since(flushedAt) >= mirrorFlushInterval {
			s.fail.Report(s.fsm.Flush())
			flushedIndex, flushedAt = index, time.Now()
		}
	}
}

func (s *mirrorShard) apply(kind state.Kind, payload []byte) (any, error) {
	s.applying.Lock()
	defer s.applying.Unlock()
	header := s.fsm.Header(kind, s.cfg.Clock.Now().UnixNano(), 0)
	entry := &raft.Log{Index: s.applied() + 1, Type: raft.LogCommand, Data: append(header.Append(nil), payload...)}
	var answer any
	s.views.change(func() { answer = s.fsm.Apply(entry) })
	if err, _ := answer.(error); errors.Is(err, state.ErrStopped) {
		return nil, err
	}
	return answer, nil
}

func (s *mirrorShard) awaitApply() {
	s.applying.Lock()
	defer s.applying.Unlock()
}

func (s *mirrorShard) leader() (string, bool)                          { return s.cfg.Name, true }
func (*mirrorShard) leads() bool                                       { return true }
func (*mirrorShard) barrier() error                                    { return nil }
func (*mirrorShard) reserve(context.Context) (func(), error)           { return func() {}, nil }
func (*mirrorShard) purgeBefore(context.Context, uint64) (bool, error) { return true, nil }
