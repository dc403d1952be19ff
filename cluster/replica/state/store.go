package state

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"qianma/cluster/compaction"
	"qianma/cluster/mishap"
	"qianma/cluster/raftlog"
)

// store is where one group keeps its state: a directory with a file CURRENT that names the live
// generation, and one directory for each generation. A snapshot that is received becomes a new
// generation beside the live one, and CURRENT is swapped atomically.
type store struct {
	fs    vfs.FS
	dir   string
	fail  *raftlog.Failure
	cache *pebble.Cache
	mem   int // bytes of a memtable
	files int // files kept open; 0: 512

	mu   sync.Mutex
	next uint64 // number of the next generation
	head current
	gen  *generation
	open sync.WaitGroup // generations that are not closed yet
}

// current is the content of the file CURRENT: the live generation, and the raft snapshot that it
// represents. They change together, because raft assumes that the state is at least as new as the
// newest snapshot that it knows.
type current struct {
	Generation uint64             `json:"generation"`
	Snapshot   *raft.SnapshotMeta `json:"snapshot,omitempty"`
	Purged     uint64             `json:"purged,omitempty"` // see FSM.Purged
}

const currentFile = "CURRENT"

var errCurrent = errors.New("replica: CURRENT is damaged")

func openStore(fs vfs.FS, dir string, fail *raftlog.Failure, cache *pebble.Cache, mem, files int) (*store, error) {
	s := &store{fs: fs, dir: dir, fail: fail, cache: cache, mem: mem, files: files}
	if err := raftlog.MakeDir(fs, dir); err != nil {
		return nil, err
	}
	head, err := s.readCurrent()
	if err != nil {
		return nil, err
	}
	s.head, s.next = head, head.Generation+1
	if err := s.removeUnused(); err != nil {
		return nil, err
	}
	if s.gen, err = s.openGeneration(head.Generation); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *store) path(number uint64) string {
	return s.fs.PathJoin(s.dir, fmt.Sprintf("state-%06d", number))
}

// readCurrent returns the zero generation where there is no file yet.
func (s *store) readCurrent() (current, error) {
	f, err := s.fs.Open(s.fs.PathJoin(s.dir, currentFile))
	if errors.Is(err, os.ErrNotExist) {
		return current{}, nil
	}
	if err != nil {
		return current{}, err
	}
	defer f.Close()
	raw, err := io.ReadAll(f)
	if err != nil {
		return current{}, err
	}
	sum, body, ok := strings.Cut(string(raw), "\n")
	want, err := strconv.ParseUint(sum, 16, 32)
	if !ok || err != nil || uint32(want) != crc32.ChecksumIEEE([]byte(body)) {
		return current{}, &raftlog.CorruptError{Path: currentFile, Err: errCurrent}
	}
	var c current
	return c, json.Unmarshal([]byte(body), &c)
}

// writeCurrent replaces CURRENT atomically. An error is reported as a disk failure.
func (s *store) writeCurrent(c current) error {
	err := s.replaceCurrent(c)
	s.fail.Report(err)
	return err
}

func (s *store) replaceCurrent(c current) error {
	body, err := json.Marshal(c)
	if err != nil {
		return err
	}
	tmp := s.fs.PathJoin(s.dir, currentFile+".tmp")
	f, err := s.fs.Create(tmp, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%08x\n%s", crc32.ChecksumIEEE(body), body)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := s.fs.Rename(tmp, s.fs.PathJoin(s.dir, currentFile)); err != nil {
		return err
	}
	return raftlog.SyncDir(s.fs, s.dir)
}

// removeUnused removes generations that CURRENT does not name: partly received, or replaced before
// a crash.
func (s *store) removeUnused() error {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		if p := s.fs.PathJoin(s.dir, n); n != currentFile && p != s.path(s.head.Generation) {
			if err := s.fs.RemoveAll(p); err != nil {
				return err
			}
		}
	}
	return nil
}

// reserve names a directory for a generation that is being received, or for a
// checkpoint that is being sent.
func (s *store) reserve() (number uint64, dir string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	number = s.next
	s.next++
	return number, s.path(number)
}

func (s *store) options() *pebble.Options {
	o := &pebble.Options{
		FS:                          s.fs,
		Logger:                      s.fail,
		EventListener:               s.fail.Listener(),
		DisableWAL:                  true, // the raft log is the log
		MemTableSize:                uint64(s.mem),
		MemTableStopWritesThreshold: 4,
		Cache:                       s.cache,
		MaxOpenFiles:                cmp.Or(s.files, 512),
		L0CompactionThreshold:       16, // Pebble begins at half of it
		L0StopWritesThreshold:       64,
		BytesPerSync:                1 << 20,
	}
	o.Experimental.SpanPolicyFunc = splitAtChains
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		// Keys are digests and facts are dense: compressing them costs more of
		// the two cores than it saves of the disk.
		o.Levels[i].Compression = func() *sstable.CompressionProfile { return sstable.NoCompression }
	}
	return o
}

// splitAtChains makes Pebble end a table where a chain of blocks begins or ends. Blocks arrive in
// key order and never change, so tables that hold a single chain do not overlap, and need no
// compaction when the rows beside them do.
func splitAtChains(start []byte) (policy pebble.SpanPolicy, end []byte, err error) {
	var key [blockKeySize]byte // the start of a deleted range may be shorter
	copy(key[:], start)
	switch id := binary.BigEndian.Uint32(key[1:]); {
	case key[0] < spaceBlock:
		end = []byte{spaceBlock}
	case key[0] == spaceBlock:
		end = seqKey(spaceBlock, id+1, 0)
	}
	return policy, end, nil
}

func (s *store) openGeneration(number uint64) (*generation, error) {
	dir := s.path(number)
	if err := raftlog.MakeDir(s.fs, dir); err != nil {
		return nil, err
	}
	db, pace, err := raftlog.OpenDB(dir, s.options())
	if err != nil {
		return nil, err
	}
	s.open.Add(1)
	return &generation{store: s, number: number, db: db, pace: pace, refs: 1}, nil
}

// acquire returns the live generation; the caller must release it. It is nil after close.
func (s *store) acquire() *generation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gen == nil {
		return nil
	}
	s.gen.refs++
	return s.gen
}

// snapshot returns the recorded snapshot's metadata, or nil before the first.
func (s *store) snapshot() *raft.SnapshotMeta {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.head.Snapshot
}

// record records a snapshot of the given generation. It does nothing if that generation has been
// replaced meanwhile, or if a newer snapshot is recorded: the log may be truncated up to the newer
// one, so an older one would leave a gap.
func (s *store) record(gen *generation, meta *raft.SnapshotMeta) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if hasNewer := s.head.Snapshot != nil && s.head.Snapshot.Index > meta.Index; s.gen != gen || hasNewer {
		return nil
	}
	head := current{Generation: gen.number, Snapshot: meta, Purged: s.head.Purged}
	if err := s.writeCurrent(head); err != nil {
		return err
	}
	s.head = head
	return nil
}

// swap makes a received generation the live one. Views on the old one stay valid; its files are
// deleted when the last of them is closed.
func (s *store) swap(number uint64, meta *raft.SnapshotMeta) (*generation, error) {
	gen, err := s.openGeneration(number)
	if err != nil {
		return nil, err
	}
	mishap.MidInstall.Hit()
	s.mu.Lock()
	head := current{Generation: number, Snapshot: meta}
	if err := s.writeCurrent(head); err != nil {
		s.mu.Unlock()
		return nil, errors.Join(err, gen.release())
	}
	old := s.gen
	s.head, s.gen = head, gen
	old.obsolete = true
	s.mu.Unlock()
	return gen, old.release()
}

// close releases the live generation, and waits up to the timeout until no view holds a generation.
func (s *store) close(timeout time.Duration) error {
	s.mu.Lock()
	gen := s.gen
	s.gen = nil
	s.mu.Unlock()
	var err error
	if gen != nil {
		err = gen.release()
	}
	done := make(chan struct{})
	go func() {
		s.open.Wait()
		close(done)
	}()
	select {
	case <-done:
		return err
	case <-time.After(timeout):
		return errors.Join(err, errors.New("replica: a view was not closed"))
	}
}

// generation is one Pebble database. It is closed when the last holder releases it.
type generation struct {
	store  *store
	number uint64
	db     *pebble.DB
	pace   *compaction.Pace
	// Both are nil until the state machine has adopted the generation.
	sought atomic.Pointer[soughtRows]
	keys   atomic.Pointer[bloomFilter] // filter of idempotency keys

	// Guarded by store.mu.
	refs     int
	obsolete bool // the generation was replaced, and its directory is deleted when it closes
}

// flush writes the memtables to disk, for a caller that waits.
func (g *generation) flush() error { return g.pace.Flush(g.db) }

// ref adds a reference. The caller must already hold one.
func (g *generation) ref() *generation {
	g.store.mu.Lock()
	g.refs++
	g.store.mu.Unlock()
	return g
}

func (g *generation) release() error {
	g.store.mu.Lock()
	g.refs--
	last, doomed := g.refs == 0, g.obsolete
	g.store.mu.Unlock()
	if !last {
		return nil
	}
	defer g.store.open.Done()
	err := g.db.Close()
	if doomed {
		err = errors.Join(err, g.store.fs.RemoveAll(g.store.path(g.number)))
	}
	return err
}
