package state

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"qianma/cluster/mishap"
)

// snapshots implements raft.SnapshotStore over the live state.
//
// A local snapshot is a few lines in CURRENT: the state is on disk already, so recording one means
// flushing it. Sending one means a Pebble checkpoint (hard links), streamed with its exact size and
// a checksum. Receiving one unpacks the stream into a fresh generation as it arrives; only Restore,
// when every byte has been verified, makes that generation the live one.
type snapshots struct {
	store *store
	// installed is called once a received snapshot has been installed.
	installed func(*raft.SnapshotMeta)

	mu        sync.Mutex
	arrived   map[string]*arrival // completely received, not installed yet
	partial   partial
	partialAt uint64 // index of the partial snapshot
	receiving bool
}

type arrival struct {
	number uint64
	meta   *raft.SnapshotMeta
}

func newSnapshots(s *store) *snapshots {
	return &snapshots{store: s, arrived: map[string]*arrival{}}
}

// List implements raft.SnapshotStore: there is one, or none yet.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	if m := s.store.snapshot(); m != nil {
		return []*raft.SnapshotMeta{m}, nil
	}
	return nil, nil
}

// Create implements raft.SnapshotStore, for snapshots taken here and received.
func (s *snapshots) Create(version raft.SnapshotVersion, index, term uint64, conf raft.Configuration, confIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	number, dir := s.store.reserve()
	meta := &raft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d-%d", term, index, number),
		Index: index, Term: term, Configuration: conf, ConfigurationIndex: confIndex,
	}
	return &sink{snaps: s, number: number, dir: dir, meta: meta}, nil
}

// Open implements raft.SnapshotStore. Raft opens the local snapshot to send it, and a received
// snapshot to pass it to Restore, which needs only its id. Raft opens the local snapshot every ten
// seconds for a member that is down, so that costs nothing: Prepare makes the checkpoint.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	a := s.arrived[id]
	s.mu.Unlock()
	if a != nil {
		return a.meta, io.NopCloser(strings.NewReader(id)), nil
	}
	meta := s.store.snapshot()
	if meta == nil || meta.ID != id {
		return nil, nil, fmt.Errorf("replica: no snapshot %s", id)
	}
	return new(*meta), &exported{store: s.store}, nil
}

// install makes a received snapshot the live state.
func (s *snapshots) install(id string, f *FSM) error {
	s.mu.Lock()
	a := s.arrived[id]
	delete(s.arrived, id)
	s.mu.Unlock()
	if a == nil {
		return fmt.Errorf("replica: snapshot %s has not arrived", id)
	}
	if f.ledger.Index >= a.meta.Index {
		// The local state already contains the snapshot. Keep it, because it may be ahead.
		err := errors.Join(f.gen.flush(), f.store.fail.Err())
		if err == nil {
			err = s.store.record(f.gen, a.meta)
		}
		err = errors.Join(err, s.store.fs.RemoveAll(s.store.path(a.number)))
		if err == nil && s.installed != nil {
			s.installed(a.meta)
		}
		return err
	}
	gen, err := s.store.swap(a.number, a.meta)
	if gen == nil {
		return err
	}
	if err := errors.Join(err, f.adopt(s.store.acquire())); err != nil {
		f.halt(err) // the old state is gone and the new one cannot be read
		return err
	}
	if f.ledger.Index < a.meta.Index {
		err := fmt.Errorf("%w: a snapshot at %d holds a state at %d", ErrDamaged, a.meta.Index, f.ledger.Index)
		f.halt(err)
		return err
	}
	if s.installed != nil {
		s.installed(a.meta)
	}
	return nil
}

// fsmSnapshot implements raft.FSMSnapshot. It flushes the generation's memtables before the
// snapshot is recorded and the log is truncated.
type fsmSnapshot struct {
	gen *generation
}

// Persist implements raft.FSMSnapshot.
func (z *fsmSnapshot) Persist(out raft.SnapshotSink) error {
	if err := z.gen.db.Flush(); err != nil {
		return err
	}
	if err := z.gen.store.fail.Err(); err != nil {
		return err
	}
	s, ok := out.(*sink)
	if !ok {
		return fmt.Errorf("replica: a snapshot into a %T", out)
	}
	s.local = z.gen
	mishap.MidSnapshot.Hit()
	return s.Close()
}

// Release implements raft.FSMSnapshot.
func (z *fsmSnapshot) Release() { _ = z.gen.release() }

// sink implements raft.SnapshotSink. Raft makes one for a local snapshot, which writes nothing, and
// for a received snapshot, which is unpacked.
type sink struct {
	snaps  *snapshots
	number uint64
	dir    string
	meta   *raft.SnapshotMeta
	local  *generation

	pipe *io.PipeWriter
	done chan error
	over bool
}

// ID implements raft.SnapshotSink.
func (s *sink) ID() string { return s.meta.ID }

// Write implements raft.SnapshotSink.
func (s *sink) Write(p []byte) (int, error) {
	if s.pipe == nil {
		var r *io.PipeReader
		r, s.pipe = io.Pipe()
		s.done = make(chan error, 1)
		go func() {
			err := s.snaps.receive(s.dir, s.meta.Index, r)
			if !errors.Is(err, errArchive) {
				s.snaps.store.fail.Report(err) // the stream was intact, so our disk failed
			}
			r.CloseWithError(errors.Join(err, io.ErrClosedPipe))
			s.done <- err
		}()
	}
	n, err := s.pipe.Write(p)
	s.meta.Size += int64(n)
	return n, err
}

// Close implements raft.SnapshotSink: a received snapshot has arrived, a local
// one is recorded.
func (s *sink) Close() error {
	if s.over {
		return nil
	}
	s.over = true
	if s.local != nil {
		return errors.Join(s.snaps.store.record(s.local, s.meta), s.snaps.dropPartial(s.meta.Index))
	}
	if s.pipe == nil {
		return errArchive
	}
	s.pipe.Close()
	if err := <-s.done; err != nil {
		return err
	}
	s.snaps.mu.Lock()
	defer s.snaps.mu.Unlock()
	for id, old := range s.snaps.arrived { // a snapshot that raft gave up on
		delete(s.snaps.arrived, id)
		_ = s.snaps.store.fs.RemoveAll(s.snaps.store.path(old.number))
	}
	s.snaps.arrived[s.meta.ID] = &arrival{number: s.number, meta: s.meta}
	return nil
}

// Cancel implements raft.SnapshotSink.
func (s *sink) Cancel() error {
	if s.over {
		return nil
	}
	s.over = true
	if s.pipe == nil {
		return nil
	}
	s.pipe.CloseWithError(errArchive)
	<-s.done // with that error at the latest
	return nil
}

// export returns a stream of the current state, which may be slightly newer than the snapshot that
// it is sent for. The receiver skips the entries that the state already contains.
func (s *store) export() (*packer, error) {
	gen := s.acquire()
	if gen == nil {
		return nil, ErrStopped
	}
	_, dir := s.reserve()
	err := gen.flush() // without a WAL, a checkpoint holds only flushed data
	if err == nil {
		err = gen.db.Checkpoint(dir)
	}
	if err = errors.Join(err, gen.release()); err != nil {
		return nil, errors.Join(err, s.fs.RemoveAll(dir))
	}
	out, _, err := pack(s.fs, dir)
	if err != nil {
		return nil, errors.Join(err, s.fs.RemoveAll(dir))
	}
	return out, nil
}

// exported is the opened local snapshot. It removes its checkpoint when it has been sent.
type exported struct {
	store   *store
	*packer // nil before Prepare
}

// Close implements io.Closer.
func (e *exported) Close() error {
	if e.packer == nil {
		return nil
	}
	return errors.Join(e.packer.Close(), e.fs.RemoveAll(e.dir))
}
