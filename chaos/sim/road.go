package main

import (
	"math/rand/v2"
	"time"

	"qianma/cluster/simulated/contract"
)

// broker simulates the broker that carries blocks from one carrier to the other. It guarantees nothing: it drops,
// duplicates and reorders blocks, loses the blocks that it holds, and is sometimes down.
type broker struct {
	w           *world
	rng         *rand.Rand
	last        map[string]uint64 // by origin: the last sequence number published
	down        int               // how many faults keep it down
	lossPercent int               // percentage of blocks dropped
}

func newBroker(w *world) *broker {
	rng := w.randomFor("road")
	return &broker{w: w, rng: rng, last: map[string]uint64{}, lossPercent: []int{0, 1, 10}[rng.IntN(3)]}
}

// publish sends a carrier's block to the other carrier's hosts. It returns false while the broker is down.
func (r *broker) publish(in *instance, carrier, origin string, last uint64, block []byte) bool {
	if r.down > 0 {
		return false
	}
	r.last[origin] = last
	for _, h := range r.w.hosts {
		if h.boot.Carrier == carrier || r.rng.IntN(100) < r.lossPercent {
			continue
		}
		copies := 1
		if r.rng.IntN(50) == 0 {
			copies = 2
		}
		for range copies {
			d := time.Millisecond + time.Duration(r.rng.ExpFloat64()*float64(2*time.Millisecond))
			r.w.at(in.now+d, func() {
				if r.down == 0 {
					h.in.deliver(contract.Brought, 0, block)
				}
			})
		}
	}
	return true
}
