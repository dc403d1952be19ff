package source

import (
	"context"
	"crypto/sha256"
	"slices"
	"sync/atomic"
	"time"

	"qianma/display/lru"
	pb "qianma/middle-store/middlestorepb"
)

const (
	// placesBytes bounds the cache of SwabbedIn.
	placesBytes = 4 << 20
	// placesFor is how long a correction of a swab's place may go unnoticed.
	placesFor = time.Minute
	// placesTimeout bounds a call, for which a code waits. After a failure, no call is made for placesPause.
	placesTimeout = 400 * time.Millisecond
	placesPause   = 2 * time.Second
)

// placeCache is the state of SwabbedIn.
type placeCache struct {
	tubes   *lru.Map[[16]byte, tubePlaces] // by the hash of the barcode
	store   atomic.Uint32                  // which store to ask; it advances after a failure
	askFrom atomic.Int64                   // no call is made before this clock.Elapsed time
}

// tubePlaces is what nucleic last said of a tube's swabs.
type tubePlaces struct {
	swabs   []pb.Swab
	askedAt time.Duration // a clock.Elapsed value
}

// SwabbedIn returns the divisions of the swabs that went into a tube at a time. Only nucleic knows them, so a middle
// store has to ask it. SwabbedIn may block, and is for the few codes whose colour depends on the answer. It
// returns nothing if nucleic is unreachable or lacks the swab, unless an earlier answer is cached.
func (s *Source) SwabbedIn(tube string, sampledAt int64) (divisions []string) {
	digest, now := sha256.Sum256([]byte(tube)), s.cfg.Clock.Elapsed()
	key, isWanted := [16]byte(digest[:]), func(swab pb.Swab) bool { return swab.SampledAt == sampledAt }
	known, _ := s.places.tubes.Get(key)
	isCurrent := now-known.askedAt < placesFor && slices.ContainsFunc(known.swabs, isWanted)
	if !isCurrent && int64(now) >= s.places.askFrom.Load() {
		if swabs, ok := s.askPlaces(tube); ok {
			const swabBytes = 200
			known = tubePlaces{swabs, now}
			s.places.tubes.Put(key, known, swabBytes*len(swabs))
		}
	}
	for _, swab := range known.swabs {
		if isWanted(swab) {
			divisions = append(divisions, swab.Division)
		}
	}
	return divisions
}

func (s *Source) askPlaces(tube string) (swabs []pb.Swab, ok bool) {
	ctx, cancel := context.WithTimeout(s.ctx, placesTimeout)
	defer cancel()
	var resp pb.SwabsResponse
	request := (&pb.SwabsRequest{Tubes: []pb.Positive{{Tube: tube}}}).Append(nil)
	stores := s.lanes.Load().any.peers
	for tries := 0; tries < len(stores) && ctx.Err() == nil; tries++ {
		at := s.places.store.Load()
		store := storeClient{s, stores[int(at)%len(stores)]}
		if store.call(ctx, pb.MethodSwabs, request, resp.Decode) == nil {
			return resp.Swabs, true
		}
		s.places.store.CompareAndSwap(at, at+1)
	}
	s.places.askFrom.Store(int64(s.cfg.Clock.Elapsed() + placesPause))
	return nil, false
}
