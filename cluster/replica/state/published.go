package state

import (
	"errors"

	"github.com/hashicorp/raft"

	"qianma/cluster/fact"
)

// Any goroutine may call the methods in this file. They report the state as of the last applied
// batch.

// Own returns the group's own current origin, or false before genesis.
func (f *FSM) Own() (fact.Origin, bool) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.own, f.own.Incarnation != 0
}

// Marks returns the mark of every origin in the state. The map is shared and never modified.
func (f *FSM) Marks() map[fact.Origin]fact.Mark {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.marks
}

// Meta returns the state's metadata, such as the applied index and the level.
func (f *FSM) Meta() meta {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.published
}

// Unsaved returns how many bytes of entries were applied since the last snapshot.
func (f *FSM) Unsaved() int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.bytes
}

// Header returns the header for a new entry of this group.
func (f *FSM) Header(k Kind, stamp int64, nonce uint64) Header {
	h := Header{Kind: k, stamp: stamp, Nonce: nonce}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.own.Incarnation != 0 {
		h.incarnation, h.Held = f.own.Incarnation, f.marks[f.own]
	}
	return h
}

// MarkAt returns the own origin's mark at seq, if it is among the recent marks.
func (f *FSM) MarkAt(seq uint64) (fact.Mark, bool) { return f.history.at(seq) }

// BloomReady reports whether the Bloom filters are loaded, so that most new rows and keys need no
// lookup.
func (f *FSM) BloomReady() bool { return f.tx.bloom.isLoaded() }

// Differs returns how many calls the leader validated differently from this replica.
func (f *FSM) Differs() uint64 { return f.differs.Load() }

// MaxVersions returns the newest log format and rules version that this build supports.
func (f *FSM) MaxVersions() Level { return f.maxLevel }

// Snapshots returns the snapshot store for raft.
func (f *FSM) Snapshots() raft.SnapshotStore { return f.snaps }

// LastSnapshot returns the newest snapshot's metadata, or nil before the first.
func (f *FSM) LastSnapshot() *raft.SnapshotMeta { return f.store.snapshot() }

var ErrClosed = errors.New("replica: the state is closed")

// Blocks reads blocks of an origin starting with the block that holds after+1, up to about maxBytes
// and at least one if there is one.
func (f *FSM) Blocks(o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	gen := f.store.acquire()
	if gen == nil {
		return nil, ErrClosed
	}
	defer gen.release()
	snap := gen.db.NewSnapshot()
	defer snap.Close()
	id, ok, err := findOrigin(snap, o)
	if err != nil || !ok {
		return nil, err
	}
	return readBlocks(snap, id, after, maxBytes)
}
