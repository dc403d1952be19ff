package core

import (
	"sync/atomic"

	"qianma/cluster/machine"
)

// Recent caches a value that is computed from shard 0. The value is read again after a second, or when a
// fact about everybody has been applied.
type Recent[T any] struct {
	config     *Config
	read       func(machine.Reader) T
	refreshing atomic.Bool
	last       atomic.Pointer[cachedValue[T]]
}

type cachedValue[T any] struct {
	value       T
	at, changes int64
}

func (r *cachedValue[T]) age(now int64) int64 { return max(now-r.at, r.at-now) }

func (r *cachedValue[T]) isFresh(now, changes int64) bool {
	return r.age(now) < freshMillis && changes == r.changes
}

// A value is fresh for freshMillis milliseconds. While another caller refreshes it, it is served up to the
// age of staleMillis.
const freshMillis, staleMillis = 1000, 10_000

// NewRecent returns an empty cache. All callers of Get share the result of read, and must not modify it.
func NewRecent[T any](c *Core, read func(machine.Reader) T) *Recent[T] {
	r := &Recent[T]{config: &c.Config, read: read}
	r.last.Store(new(cachedValue[T]))
	return r
}

// Get returns the value, and refreshes it first if it is due. It takes no lock. If the replica cannot be
// read, it returns the previous value.
//
// The argument now only saves reading the clock. If the value looks stale, Get reads the clock, because a long scan
// passes its start time and would otherwise refresh the value for each person.
func (r *Recent[T]) Get(now int64) T {
	last, changes := r.last.Load(), r.config.Changes.Shared.Load()
	if last.isFresh(now, changes) {
		return last.value
	}
	now = r.config.Now()
	switch {
	case last.isFresh(now, changes):
		return last.value
	case r.refreshing.CompareAndSwap(false, true):
		defer r.refreshing.Store(false)
	case last.age(now) < staleMillis:
		return last.value
	}
	next := &cachedValue[T]{at: now, changes: changes}
	if r.config.ReadLocal(0, func(v machine.Reader) { next.value = r.read(v) }) != nil {
		next.value = last.value
	}
	r.last.Store(next)
	return next.value
}
