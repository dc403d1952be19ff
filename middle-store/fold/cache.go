package fold

import (
	"encoding/hex"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"unsafe"

	"qianma/nucleic/nucleicpb"
)

// TubeCache caches the evaluated rows of recent tubes, so that each of a person's tubes costs a memory access
// instead of a seek. It holds only tubes with one sampling, no void registration, and at most one finding and
// one box, which is true of nearly all tubes. Answers are the same with and without the cache.
//
// It is safe for concurrent use by readers and one writer of rows.
type TubeCache struct {
	version atomic.Uint64 // counts the changes that readers can see
	added   atomic.Int64  // tubes added since the cache was created
	limit   int           // the maximum number of buckets

	growing sync.RWMutex // held for reading while a bucket is in use
	buckets []bucket
}

// bucketEntries lets a cache that is three quarters full hold 98% of its tubes. With 8 it would hold 95%.
const bucketEntries = 16

// bucket holds the tubes and boxes whose subjects map to it.
type bucket struct {
	mu      sync.Mutex
	changed uint64 // the version of the last change to any subject of this bucket
	entries [bucketEntries]cached
}

// cached is a tube, or a box that has not changed since it was read.
type cached struct {
	check   uint64 // a hash that tells tubes with the same subject apart; 0: the entry is free
	read    uint64 // the version at which its rows were read
	opened  uint32 // the span in which the sampling began
	shared  byte   // see sharedAs
	verdict nucleicpb.Verdict
	finding packedFinding
	subject uint32
	box     uint32 // the subject of the tube's box, or of the tube itself if no box was read
}

// packedFinding is the Findings of a sampling with at most one finding, stored without a pointer for the
// garbage collector to follow. The zero value means no finding.
type packedFinding [8]byte

func packFinding(findings string) (packed packedFinding, ok bool) {
	raw, _ := hex.DecodeString(findings) // with several findings, the comparison below fails
	copy(packed[:], raw)
	return packed, packed.String() == findings
}

func (f packedFinding) String() string {
	if f == (packedFinding{}) {
		return ""
	}
	return hex.EncodeToString(f[:])
}

// boxCheck is the check value of every box, so a change to any box with the same subject invalidates the entry.
const boxCheck = 2

func checkOf(prefix []byte) uint64 { return maphash.Bytes(seed, prefix) | 1 }

// bucketsMin is roughly the initial number of buckets.
const bucketsMin = 512

// NewTubeCache returns a cache that grows to about the given size. Each tube takes 73 bytes.
func NewTubeCache(bytes int) *TubeCache {
	limit := max(1, bytes/int(unsafe.Sizeof(bucket{})))
	first := limit
	for first >= 2*bucketsMin {
		first /= 2
	}
	return &TubeCache{limit: limit, buckets: make([]bucket, first)}
}

func bucketOf(buckets []bucket, subject uint32) *bucket {
	return &buckets[uint64(subject)*uint64(len(buckets))>>32]
}

// lock locks and returns the bucket of a subject. The caller must call unlock.
func (c *TubeCache) lock(subject uint32) *bucket {
	c.growing.RLock()
	b := bucketOf(c.buckets, subject)
	b.mu.Lock()
	return b
}

func (c *TubeCache) unlock(b *bucket) {
	b.mu.Unlock()
	c.growing.RUnlock()
}

// grow doubles the cache once it is half full. Hardly any bucket has overflowed by then.
func (c *TubeCache) grow() {
	c.growing.Lock()
	defer c.growing.Unlock()
	if c.added.Load() < bucketEntries/2*int64(len(c.buckets)) || 2*len(c.buckets) > c.limit {
		return
	}
	next := make([]bucket, 2*len(c.buckets))
	for i := range c.buckets {
		old := &c.buckets[i]
		next[2*i].changed, next[2*i+1].changed = old.changed, old.changed
		for slot, e := range old.entries {
			if e.check != 0 {
				bucketOf(next, e.subject).entries[slot] = e
			}
		}
	}
	c.buckets = next
}

// Change invalidates the given tubes and boxes, and then calls show, which publishes their new rows to
// readers. Nothing that was read before show can enter the cache afterwards.
func (c *TubeCache) Change(subjects []uint32, show func()) {
	next := c.version.Load() + 1
	for _, subject := range subjects {
		b := c.lock(subject)
		b.changed = next
		for i := range b.entries {
			if b.entries[i].subject == subject {
				b.entries[i].check = 0
			}
		}
		c.unlock(b)
	}
	show()
	c.version.Store(next)
}

// View returns the current version of the cache, for use with an Iterator created after this call.
func (c *TubeCache) View() TubeView { return TubeView{cache: c, version: c.version.Load()} }

// TubeView is a TubeCache as of one version of the rows. The zero value holds nothing.
type TubeView struct {
	cache   *TubeCache
	version uint64
	scan    bool
}

// ForScan returns a view that fills only free entries, so that a scan of all people evicts no tube that was
// cached for health codes.
func (v TubeView) ForScan() TubeView {
	v.scan = true
	return v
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

func (v TubeView) get(subject uint32, check, maxReadVersion uint64) (cached, bool) {
	b := v.cache.lock(subject)
	defer v.cache.unlock(b)
	for i := range b.entries {
		if e := &b.entries[i]; e.check == check && e.subject == subject {
			return *e, e.read <= maxReadVersion
		}
	}
	return cached{}, false
}

// put caches a tube and its box.
func (v TubeView) put(e cached) {
	if v.cache == nil || e.box != e.subject && !v.add(cached{check: boxCheck, opened: e.opened, subject: e.box}) {
		return
	}
	v.add(e)
	if v.cache.added.Add(1)%(bucketsMin/4) == 0 {
		v.cache.grow()
	}
}

// add stores e in a free entry, or evicts the oldest tube. It returns false if the rows may have changed
// since the view was taken, or the bucket is full of newer tubes.
func (v TubeView) add(e cached) bool {
	b := v.cache.lock(e.subject)
	defer v.cache.unlock(b)
	if b.changed > v.version {
		return false
	}
	e.read = v.version
	victim := &b.entries[0]
	for i := range b.entries {
		switch candidate := &b.entries[i]; {
		case candidate.check == e.check && candidate.subject == e.subject:
			if e.check != boxCheck { // a box keeps its read version, on which other tubes depend
				*candidate = e
			}
			return true
		case victim.check != 0 && (candidate.check == 0 || candidate.opened < victim.opened):
			victim = candidate
		}
	}
	if victim.check != 0 && (v.scan || victim.opened > e.opened) {
		return false
	}
	*victim = e
	return true
}
