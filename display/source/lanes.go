package source

import (
	"context"
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"

	pb "qianma/middle-store/middlestorepb"
)

const (
	// spreadFrom is the number of stores at a carrier from which people are partitioned among them. With two
	// stores, each must serve everybody when the other fails, and a single lane makes the fewest calls.
	spreadFrom = 3
	// rangeBits is how many leading bits of a pseudonym choose its store. A store caches blocks of adjacent
	// people, so only contiguous ranges keep the stores' caches from overlapping.
	rangeBits = 10
)

// lane batches the lookups of the people assigned to one store. It asks that store first.
type lane struct {
	chain *chain
	batch [Recent + 1]*batcher // by depth
}

// lanes holds the lanes for one set of stores. It is immutable.
type lanes struct {
	own, others []string
	any         *chain // for calls that are not about a single person
	all         []*lane
	byRange     [1 << rangeBits]*lane
	cancel      context.CancelFunc
}

func (l *lanes) of(p pb.PersonID) *lane {
	return l.byRange[binary.BigEndian.Uint16(p[:])>>(16-rangeBits)]
}

// SetStores replaces Config.Own and Config.Others. Requests that are under way are answered.
func (s *Source) SetStores(own, others []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.lanes.Load()
	if s.ctx.Err() != nil || slices.Equal(old.own, own) && slices.Equal(old.others, others) {
		return
	}
	s.lanes.Store(s.newLanes(own, others))
	old.close()
}

func (s *Source) newLanes(own, others []string) *lanes {
	ctx, cancel := context.WithCancel(s.ctx)
	l := &lanes{own: slices.Clone(own), others: slices.Clone(others), any: s.newChain(own, others), cancel: cancel}
	if len(own) < spreadFrom {
		l.all = []*lane{s.newLane(ctx, l.any, timing{linger: linger, enough: Batch})}
	} else {
		// The fallbacks keep this display's order, so that displays spread a dead store's people over the others.
		for i := range own {
			at := i % max(1, len(others))
			c := s.newChain(slices.Concat(own[i:i+1], own[:i], own[i+1:]), slices.Concat(others[at:], others[:at]))
			l.all = append(l.all, s.newLane(ctx, c, roundsOf(len(own))))
		}
	}
	for r := range l.byRange {
		l.byRange[r] = l.all[storeOf(r, own)%len(l.all)]
	}
	return l
}

// storeOf picks a range's store by rendezvous hashing. All displays agree, and adding or removing a store
// moves only that store's ranges.
func storeOf(keyRange int, stores []string) (chosen int) {
	var best uint64
	for i, name := range stores {
		if weight := xxhash.Sum64String(name + "/" + strconv.Itoa(keyRange)); weight > best {
			chosen, best = i, weight
		}
	}
	return chosen
}

func (s *Source) newLane(ctx context.Context, c *chain, t timing) *lane {
	l := &lane{chain: c}
	for depth := range Recent + 1 {
		l.batch[depth] = newBatcher(ctx, s, t, func(persons []pb.PersonID) (*pb.LookupResponse, Kind) { return s.ask(c, depth, persons) })
	}
	return l
}

func (l *lanes) close() {
	l.cancel()
	for _, one := range l.all {
		for _, b := range one.batch {
			b.wait()
		}
	}
}

// lookUp asks about a person with the next batch, and again if the stores were replaced meanwhile.
func (s *Source) lookUp(ctx context.Context, person pb.PersonID, depth Depth) Answer {
	for {
		l := s.lanes.Load()
		if a := l.of(person).batch[depth].get(ctx, person); a.Kind != None || s.lanes.Load() == l {
			return a
		}
	}
}
