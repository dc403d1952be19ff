package state

import (
	"context"
	"errors"
)

// Purged returns the last sweep whose deletions are in no file of the state. An installed snapshot
// brings another replica's files, and begins at 0.
func (f *FSM) Purged() uint64 {
	f.store.mu.Lock()
	defer f.store.mu.Unlock()
	return f.store.head.Purged
}

// DiskBytes is the size of the state's files.
func (f *FSM) DiskBytes() uint64 {
	gen := f.store.acquire()
	if gen == nil {
		return 0
	}
	defer gen.release()
	return gen.db.Metrics().DiskSpaceUsage()
}

// Flush writes the applied entries to disk, for a state that has no log to replay.
func (f *FSM) Flush() error {
	gen := f.store.acquire()
	if gen == nil {
		return ErrClosed
	}
	return errors.Join(gen.flush(), gen.release())
}

// Purge removes swept data from the store's files. Entries are still applied meanwhile. It must
// return before Close is called.
func (f *FSM) Purge(ctx context.Context) (err error) {
	gen := f.store.acquire()
	if gen == nil {
		return ErrClosed
	}
	defer func() { err = errors.Join(err, gen.release()) }()
	swept, err := readSwept(gen.db)
	if err != nil {
		return err
	}
	if err := errors.Join(gen.pace.Purge(ctx, gen.db), f.store.fail.Err()); err != nil {
		return err
	}
	return f.store.notePurged(gen, swept.Index)
}

func (s *store) notePurged(gen *generation, index uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gen != gen {
		return nil
	}
	head := s.head
	head.Purged = index
	if err := s.writeCurrent(head); err != nil {
		return err
	}
	s.head = head
	return nil
}
