package fold

import (
	"hash/maphash"
	"sync"
	"sync/atomic"
	"unsafe"

	"qianma/nucleic/nucleicpb"
)

// TubeCache keeps what the rows of recent tubes come to, so that a person's tubes cost a
// memory access each and not a seek. It holds only tubes with one use, no finding, no void registration
// and at most one box, which nearly all are. An answer is the same with and without it.
//
// It is safe for concurrent use by readers and one writer of rows.
type TubeCache struct {
	version atomic.Uint64 // counts the changes that readers can see
	buckets []bucket
}

// bucket holds the tubes and boxes whose subjects meet in it.
type bucket struct {
	mu      sync.Mutex
	changed uint64 // the version of the last change to any of them
	entries [8]cached
}

// cached is a tube, or a box that has not changed since it was read.
type cached struct {
	check   uint64 // tells tubes with one subject apart; 0: the entry is free
	read    uint64 // the version at which its rows were read
	opened  uint32 // the span
	shared  byte   // see sharedAs
	verdict nucleicpb.Verdict
	subject uint32
	box     uint32 // the subject of the tube's box; its own where it rests on none
}

// boxCheck is the check of every box: a change to any box of that subject ends the entry.
const boxCheck = 2

func checkOf(prefix []byte) uint64 { return maphash.Bytes(seed, prefix) | 1 }

// NewTubeCache returns a cache of about so many bytes, 65 for each tube.
func NewTubeCache(bytes int) *TubeCache {
	return &TubeCache{buckets: make([]bucket, max(1, bytes/int(unsafe.Sizeof(bucket{}))))}
}

func (c *TubeCache) bucket(subject uint32) *bucket {
	return &c.buckets[uint64(subject)*uint64(len(c.buckets))>>32]
}

// Change forgets tubes and boxes, and then calls show, which lets readers see their new
// rows. Nothing that was read before show can enter the cache afterwards.
func (c *TubeCache) Change(subjects []uint32, show func()) {
	next := c.version.Load() + 1
	for _, subject := range subjects {
		b := c.bucket(subject)
		b.mu.Lock()
		b.changed = next
		for i := range b.entries {
			if b.entries[i].subject == subject {
				b.entries[i].check = 0
			}
		}
		b.mu.Unlock()
	}
	show()
	c.version.Store(next)
}

// View is the cache for an Iterator that is made after this call.
func (c *TubeCache) View() TubeView { return TubeView{c, c.version.Load()} }

// TubeView is a TubeCache as of one version of the rows. The zero value holds nothing.
type TubeView struct {
	cache   *TubeCache
	version uint64
}

// tube finds a tube that was read no later than the view, and whose box has not changed.
func (v TubeView) tube(prefix []byte) (e cached, ok bool) {
	if v.cache == nil {
		return e, false
	}
	if e, ok = v.get(Subject(prefix), checkOf(prefix), v.version); ok && e.box != e.subject {
		_, ok = v.get(e.box, boxCheck, e.read)
	}
	return e, ok
}

func (v TubeView) get(subject uint32, check, readBy uint64) (cached, bool) {
	b := v.cache.bucket(subject)
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range b.entries {
		if e := &b.entries[i]; e.check == check && e.subject == subject {
			return *e, e.read <= readBy
		}
	}
	return cached{}, false
}

// put keeps a tube and its box.
func (v TubeView) put(e cached) {
	if v.cache == nil || e.box != e.subject && !v.add(cached{check: boxCheck, opened: e.opened, subject: e.box}) {
		return
	}
	v.add(e)
}

// add takes a free entry, or that of the oldest tube. It is false where the rows may have
// changed since the view, or the bucket is full of newer tubes.
func (v TubeView) add(e cached) bool {
	b := v.cache.bucket(e.subject)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed > v.version {
		return false
	}
	e.read = v.version
	victim := &b.entries[0]
	for i := range b.entries {
		switch held := &b.entries[i]; {
		case held.check == e.check && held.subject == e.subject:
			if e.check != boxCheck { // other tubes rest on when the box was read
				*held = e
			}
			return true
		case victim.check != 0 && (held.check == 0 || held.opened < victim.opened):
			victim = held
		}
	}
	if victim.check != 0 && victim.opened > e.opened {
		return false
	}
	*victim = e
	return true
}
