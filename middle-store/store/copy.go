package store

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// Limits on serving copies to peers.
const (
	maxCopies = 2       // checkpoints open at a time
	copyChunk = 1 << 20 // bytes of one read
)

// copyUnique marks the ID of a copy as random. Releases up to 0.2 count from 1 at each
// start, so after an interruption their ID may name another copy.
const copyUnique = 1 << 63

// copies are the checkpoints that peers are reading. They consist of hard links, so they use disk space only
// for the files that compactions have since replaced.
type copies struct {
	mu   sync.Mutex
	open map[uint64]*checkpoint
	last uint64
}

type checkpoint struct {
	dir     string
	files   []middlestorepb.File
	touched time.Duration // a clock.Elapsed value, so setting the wall clock does not expire the copy
	reads   sync.WaitGroup
}

func (c *copies) len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.open)
}

// expire drops the copies that were last read before since.
func (c *copies) expire(since time.Duration, drop func(*checkpoint)) {
	c.mu.Lock()
	var gone []*checkpoint
	for id, cp := range c.open {
		if cp.touched < since {
			gone = append(gone, cp)
			delete(c.open, id)
		}
	}
	c.mu.Unlock()
	for _, cp := range gone {
		drop(cp)
	}
}

func (s *Store) dropCopy(cp *checkpoint) {
	cp.reads.Wait()
	if err := s.cfg.FS.RemoveAll(cp.dir); err != nil {
		s.cfg.Logger.Warn("a peer's copy could not be removed; the next start will", "err", err)
	}
}

// OpenCopy creates a checkpoint of the whole store for a peer to read. An incomplete or empty store creates
// none, and reports zero facts.
func (s *Store) OpenCopy() (middlestorepb.CheckpointOpenResponse, error) {
	leave, err := s.enter()
	if err != nil {
		return middlestorepb.CheckpointOpenResponse{}, err
	}
	defer leave()
	out := middlestorepb.CheckpointOpenResponse{Layout: fold.Layout}
	if !s.Complete() {
		return out, nil
	}
	if out.Facts = s.Facts(); out.Facts == 0 {
		return out, nil
	}
	s.copies.expire(s.cfg.Clock.Elapsed()-s.cfg.CopyIdle, s.dropCopy)
	cp, id, err := s.reserveCopy()
	if err != nil {
		return out, err
	}
	if err := s.fillCopy(cp); err != nil {
		s.copies.remove(id)
		s.dropCopy(cp)
		return out, err
	}
	out.ID, out.Files = id, slices.Clone(cp.files)
	return out, nil
}

func (s *Store) reserveCopy() (*checkpoint, uint64, error) {
	c := &s.copies
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.open) >= maxCopies {
		return nil, 0, problem.New(problem.Overloaded, "as many peers as can be served are copying this store", "ask another replica, or wait").After(5 * time.Second)
	}
	c.last++
	cp := &checkpoint{dir: s.cfg.FS.PathJoin(s.cfg.Dir, fmt.Sprintf("copy-%06d", c.last)), touched: s.cfg.Clock.Elapsed()}
	id := rand.Uint64() | copyUnique
	c.open[id] = cp
	return cp, id, nil
}

// fillCopy flushes the memtable and creates the checkpoint.
func (s *Store) fillCopy(cp *checkpoint) error {
	if err := s.flushNow(); err != nil {
		return err
	}
	if err := s.db.Checkpoint(cp.dir); err != nil {
		return err
	}
	names, err := s.cfg.FS.List(cp.dir)
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range names {
		info, err := s.cfg.FS.Stat(s.cfg.FS.PathJoin(cp.dir, name))
		if err != nil {
			return err
		}
		cp.files = append(cp.files, middlestorepb.File{Name: name, Size: uint64(info.Size())})
	}
	return nil
}

func (c *copies) remove(id uint64) *checkpoint {
	c.mu.Lock()
	defer c.mu.Unlock()
	cp := c.open[id]
	delete(c.open, id)
	return cp
}

// use keeps a copy from being dropped until done is called.
func (c *copies) use(id uint64, now time.Duration) (cp *checkpoint, done func(), err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cp = c.open[id]
	if cp == nil {
		return nil, nil, problem.New(problem.NotFound, "this copy has ended", "open a new one and begin again")
	}
	cp.touched = now
	cp.reads.Add(1)
	return cp, cp.reads.Done, nil
}

// ReadCopy returns one chunk of a checkpoint's file. A chunk is short only at the end of the file.
func (s *Store) ReadCopy(r middlestorepb.CheckpointReadRequest) (out middlestorepb.CheckpointReadResponse, err error) {
	cp, done, err := s.copies.use(r.ID, s.cfg.Clock.Elapsed())
	if err != nil {
		return out, err
	}
	defer done()
	if uint64(r.File) >= uint64(len(cp.files)) || r.Offset > cp.files[r.File].Size {
		return out, problem.New(problem.Invalid, "no such part of this copy", "read within the sizes that were told")
	}
	file := cp.files[r.File]
	out.Data = make([]byte, min(copyChunk, file.Size-r.Offset))
	f, err := s.cfg.FS.Open(s.cfg.FS.PathJoin(cp.dir, file.Name))
	if err != nil {
		return out, err
	}
	_, err = f.ReadAt(out.Data, int64(r.Offset))
	if errors.Is(err, io.EOF) {
		err = nil
	}
	out.CRC = crc32.Checksum(out.Data, castagnoli)
	return out, errors.Join(err, f.Close())
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// CloseCopy deletes a checkpoint. It ignores an unknown or expired ID.
func (s *Store) CloseCopy(id uint64) {
	if cp := s.copies.remove(id); cp != nil {
		s.dropCopy(cp)
	}
}

// Peer is a middle store that can be copied.
type Peer interface {
	OpenCopy(ctx context.Context) (middlestorepb.CheckpointOpenResponse, error)
	ReadCopy(ctx context.Context, r middlestorepb.CheckpointReadRequest) (middlestorepb.CheckpointReadResponse, error)
	CloseCopy(ctx context.Context, id uint64) error
}

// ErrNothing means that the peer's store is empty, incomplete, or has another key layout.
var ErrNothing = errors.New("middle-store: the peer has nothing worth copying")

// Take replaces the store in cfg.Dir, which must not be open, with a copy of a peer's store. After an error
// or a crash, the store is unchanged. Take returns the number of facts in the copy.
func Take(ctx context.Context, cfg Config, peer Peer) (facts uint64, err error) {
	cfg.setDefaults()
	h := home{cfg.FS, cfg.Dir}
	current, err := h.prepare()
	if err != nil {
		return 0, err
	}
	offer, err := peer.OpenCopy(ctx)
	if err != nil {
		return 0, err
	}
	if offer.Facts == 0 || offer.Layout != fold.Layout {
		return 0, ErrNothing
	}
	defer func() { _ = peer.CloseCopy(context.WithoutCancel(ctx), offer.ID) }()
	if err := checkFiles(offer.Files); err != nil {
		return 0, err
	}
	dir := h.path(current + 1)
	if err := cfg.FS.MkdirAll(dir, 0o755); err != nil {
		return 0, err
	}
	for i, file := range offer.Files {
		if err := takeFile(ctx, cfg, cfg.FS.PathJoin(dir, file.Name), peer, offer.ID, uint32(i), file.Size); err != nil {
			return 0, fmt.Errorf("middle-store: copy of file %d of %d: %w", i+1, len(offer.Files), err)
		}
	}
	if err := errors.Join(raftlog.SyncDir(cfg.FS, dir), raftlog.SyncDir(cfg.FS, cfg.Dir)); err != nil {
		return 0, err
	}
	return offer.Facts, h.setCurrent(current + 1)
}

// checkFiles refuses names that would lead out of the directory.
func checkFiles(files []middlestorepb.File) error {
	if len(files) == 0 {
		return errors.New("middle-store: a copy without files")
	}
	seen := map[string]bool{}
	for _, f := range files {
		if f.Name == "" || f.Name == "." || f.Name == ".." || strings.ContainsAny(f.Name, `/\:`) || seen[f.Name] {
			return errors.New("middle-store: a copy with a file name that must not be")
		}
		seen[f.Name] = true
	}
	return nil
}

func takeFile(ctx context.Context, cfg Config, path string, peer Peer, id uint64, index uint32, size uint64) (err error) {
	f, err := cfg.FS.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	for at := uint64(0); at < size; {
		part, err := readPart(ctx, cfg, peer, middlestorepb.CheckpointReadRequest{ID: id, File: index, Offset: at})
		switch {
		case err != nil:
			return err
		case len(part.Data) == 0 || uint64(len(part.Data)) > size-at:
			return errors.New("a part of the wrong size")
		case crc32.Checksum(part.Data, castagnoli) != part.CRC:
			return errors.New("a part was damaged on the way")
		}
		if _, err := f.Write(part.Data); err != nil {
			return err
		}
		at += uint64(len(part.Data))
	}
	return f.Sync()
}

// readPart retries an interrupted read for as long as the peer keeps an idle checkpoint (CopyIdle).
func readPart(ctx context.Context, cfg Config, peer Peer, r middlestorepb.CheckpointReadRequest) (middlestorepb.CheckpointReadResponse, error) {
	for began := cfg.Clock.Elapsed(); ; {
		part, err := peer.ReadCopy(ctx, r)
		interrupted := problem.Is(err, problem.Unavailable) || problem.Is(err, problem.Unknown) || problem.Is(err, problem.Overloaded)
		if !interrupted || r.ID&copyUnique == 0 || cfg.Clock.Elapsed()-began >= cfg.CopyIdle {
			return part, err
		}
		select {
		case <-cfg.Clock.After(time.Second):
		case <-ctx.Done():
			return part, ctx.Err()
		}
	}
}
