package store

import (
	"bytes"
	"iter"
	"math/rand/v2"
	"sync"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
)

// changes is a ring buffer of the subjects of the most recently applied rows. Callers that cache answers poll it to
// learn which are still valid. Positions are valid only for this run of the store, which a random epoch identifies.
type changes struct {
	epoch uint64

	mu    sync.Mutex
	ring  []uint32 // grows to ringSize; then the oldest entries are overwritten
	count uint64   // entries ever added, which is the position of the newest
}

// ringSize is the size of the ring: about ten seconds at 20,000 facts a second. One response lists at most
// half as many subjects.
const ringSize = 2 * middlestorepb.MaxChanges

func newChanges() *changes { return &changes{epoch: rand.Uint64() | 1} }

// add records the subjects of one foldBatch. Its rows must already be readable.
func (c *changes) add(subjects []uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range subjects {
		if len(c.ring) < ringSize {
			c.ring = append(c.ring, s)
		} else {
			c.ring[c.count%ringSize] = s
		}
		c.count++
	}
}

func (c *changes) position() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.count
}

// since lists the subjects changed after a position. It lists none if the epoch or position is unknown, or if
// there are more than MaxChanges.
func (c *changes) since(epoch, after uint64) (changed []uint32, position uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if epoch != c.epoch || after > c.count || c.count-after > middlestorepb.MaxChanges {
		return nil, c.count
	}
	changed = make([]uint32, 0, c.count-after)
	for at := after; at < c.count; at++ {
		changed = append(changed, c.ring[at%ringSize])
	}
	return changed, c.count
}

// appendSubjects appends each subject of the sorted keys once to all. It also appends the subjects of tubes
// and boxes to tubes.
func appendSubjects(all, tubes []uint32, keys iter.Seq[[]byte]) (_, _ []uint32) {
	var last []byte
	for key := range keys {
		if !fold.Rows(key) {
			continue
		}
		prefix := key[:fold.Split(key)]
		if bytes.Equal(prefix, last) { // the rows of one subject are adjacent
			continue
		}
		last = prefix
		all = append(all, fold.Subject(key))
		if !fold.OfPerson(key) {
			tubes = append(tubes, all[len(all)-1])
		}
	}
	return all, tubes
}

// Changes lists the subjects that have changed since a position in an epoch. A change is readable before it is
// listed. Every change that the response's watermarks cover is listed in this response or at an earlier position.
func (s *Store) Changes(epoch, after uint64) (out middlestorepb.ChangesResponse, err error) {
	leave, err := s.enter()
	if err != nil {
		return out, err
	}
	defer leave()
	s.publishing.RLock()
	defer s.publishing.RUnlock()
	out.Head.Marks = s.held.Load().marks
	out.Changed, out.Head.Position = s.changes.since(epoch, after)
	out.Head.Epoch = s.changes.epoch
	return out, nil
}
