package core

import (
	"slices"
	"sync"
)

// Backlog is a bounded queue of the changes that an index in memory has yet to apply. The state machine
// calls Add, and a single reader calls Pending and Done. If changes are lost, the reader calls Begin and
// rebuilds its index. The zero Backlog ignores changes until Begin is called.
type Backlog[T any] struct {
	mu       sync.Mutex
	complete bool // no change was lost since Begin
	pending  []T
}

// maxBacklog is the capacity of a Backlog. Further changes are lost.
const maxBacklog = 1 << 20

// Begin empties the backlog and starts recording. Call it before rebuilding the index.
func (b *Backlog[T]) Begin() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.complete, b.pending = true, nil
}

func (b *Backlog[T]) Add(change T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.complete = b.complete && len(b.pending) < maxBacklog
	if b.complete {
		b.pending = append(b.pending, change)
	}
}

// Lose records that changes were missed, so that the reader rebuilds its index.
func (b *Backlog[T]) Lose() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.complete = false
}

// Pending returns the queued changes, the oldest first. The caller must not modify them. If complete is false,
// changes were lost and the index must be rebuilt.
//
// A change is queued before views show it. So read the changed data from a linearizable view that was
// opened after this call.
func (b *Backlog[T]) Pending() (changes []T, complete bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clip(b.pending), b.complete
}

// Done drops the oldest n changes.
func (b *Backlog[T]) Done(n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending = b.pending[n:]
}
