package countyindex

import (
	"encoding/binary"
	"slices"
	"strings"
	"sync"

	"qianma/display/displaypb"
)

// A slot is the range of ids that have the same first slotBits. With 38 million people, a person
// shares their slot with 0.6 others on average.
type slot uint32

const (
	slotBits = 26
	buckets  = 1 << (slotBits - 16)
)

func slotOf(p displaypb.Person) slot { return slot(binary.BigEndian.Uint32(p[:]) >> (32 - slotBits)) }

// last is the highest id in the slot.
func (s slot) last() (p displaypb.Person) {
	for i := range p {
		p[i] = 0xff
	}
	binary.BigEndian.PutUint32(p[:], uint32(s+1)<<(32-slotBits)-1)
	return p
}

// slotSet keeps the low 16 bits of slots, sorted, by their high bits.
type slotSet struct {
	buckets map[slot][]uint16
	size    int
}

func (set *slotSet) add(s slot) (added bool) {
	bucket := set.buckets[s>>16]
	at, found := slices.BinarySearch(bucket, uint16(s))
	if !found {
		set.buckets[s>>16] = slices.Insert(bucket, at, uint16(s))
		set.size++
	}
	return !found
}

// seek returns the first slot that is not below from.
func (set *slotSet) seek(from slot) (_ slot, ok bool) {
	for high, low := from>>16, uint16(from); high < buckets; high, low = high+1, 0 {
		bucket := set.buckets[high]
		if at, _ := slices.BinarySearch(bucket, low); at < len(bucket) {
			return high<<16 | slot(bucket[at]), true
		}
	}
	return 0, false
}

// Index is safe for concurrent use. The zero Index is empty and incomplete.
type Index struct {
	mu         sync.Mutex
	counties   map[string]*slotSet
	size       int  // the number of slots in all counties
	complete   bool // all stored rows were read since the replica was last replaced
	generation int  // how often the replica was replaced
}

const countyDigits = 6

// Add indexes a person under the county of a division.
func (x *Index) Add(p displaypb.Person, division string) {
	if division == "" {
		return
	}
	county := division[:min(len(division), countyDigits)]
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.counties == nil {
		x.counties = map[string]*slotSet{}
	}
	if x.counties[county] == nil {
		x.counties[strings.Clone(county)] = &slotSet{buckets: map[slot][]uint16{}}
	}
	if x.counties[county].add(slotOf(p)) {
		x.size++
	}
}

// Replaced marks the index as incomplete, so that Job reads all rows again. Call it after the replica's
// state was replaced, because the new state may have people for whom Add was never called.
func (x *Index) Replaced() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.complete = false
	x.generation++
}

// Narrows reports whether the index is complete, and leaves at most one person in n to read for a county.
func (x *Index) Narrows(county string, n int) bool {
	if len(county) != countyDigits {
		return false
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	set := x.counties[county]
	return x.complete && (set == nil || set.size*n <= x.size)
}

// Next returns the next range of ids after a person that may have people of a county. The range
// excludes from and includes last.
func (x *Index) Next(county string, after displaypb.Person) (from, last displaypb.Person, ok bool) {
	first := slotOf(after)
	if after == first.last() {
		first++
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	set := x.counties[county]
	if set == nil {
		return from, last, false
	}
	next, ok := set.seek(first)
	if next == first {
		return after, next.last(), ok
	}
	return (next - 1).last(), next.last(), ok
}
