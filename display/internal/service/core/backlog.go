package core

import (
	"slices"
	"sync"
)

// Backlog is the changes that an index in memory has yet to read. Folds add to it, and one reader
// works it off. The zero Backlog notes nothing until Begin.
type Backlog[T any] struct {
	mu      sync.Mutex
	whole   bool // no change was lost since Begin
	pending []T
}

// maxBacklog bounds it. What comes beyond is lost.
const maxBacklog = 1 << 20

// Begin is called before the index reads everything.
func (b *Backlog[T]) Begin() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.whole, b.pending = true, nil
}

// Add notes a change.
func (b *Backlog[T]) Add(change T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.whole = b.whole && len(b.pending) < maxBacklog
	if b.whole {
		b.pending = append(b.pending, change)
	}
}

// Lose says that anything may have changed.
func (b *Backlog[T]) Lose() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.whole = false
}

// Pending are the changes, the oldest first; the caller must not write to them. Unless they are
// whole, the index has to be built anew. A change is noted before it is visible, so it is read from
// a view that a majority has confirmed since.
func (b *Backlog[T]) Pending() (changes []T, whole bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clip(b.pending), b.whole
}

// Done drops the oldest n changes.
func (b *Backlog[T]) Done(n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending = b.pending[n:]
}
