package replica

import (
	"sync"
	"time"

	"qianma/cluster/machine"
)

// An entry costs messages, wake-ups and fsyncs at three processes, however few facts it has. When all
// shards of a process are busy, that overhead is as large as the work on the facts. Writers then use
// longer rounds. A request that claims its key first waits for two rounds, so the rounds stay short
// unless most requests need a single commit.

const (
	// PeakShards is the least number of shards with which a process has peaks.
	PeakShards = 4
	// peakRequests is by how many the single commits of a peakWindow outnumber its claims at a peak.
	peakRequests = 25
	peakWindow   = 500 * time.Millisecond
	// peakLasts is how long a peak outlasts its last busy window.
	peakLasts = 2 * time.Second
	// peakSyncInterval is the least time between two fsyncs of the log at a peak. The entries of a round
	// arrive within milliseconds, and then share their fsyncs.
	peakSyncInterval = 5 * time.Millisecond
)

// peakDetector counts a process's own proposals. It is safe for concurrent use.
type peakDetector struct {
	mu        sync.Mutex
	windowEnd time.Time
	surplus   int // single commits less claims, in this window
	peakEnd   time.Time
}

// observe counts each keyed request once, by its proposal to the shard that keeps the key.
func (d *peakDetector) observe(p *machine.Proposal, shard, shards int) {
	if shards < PeakShards || p.Key == ([16]byte{}) || machine.ShardOfRequest(p.Key, shards) != shard {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if now := time.Now(); now.After(d.windowEnd) {
		if d.surplus >= peakRequests {
			d.peakEnd = d.windowEnd.Add(peakLasts)
		}
		d.windowEnd, d.surplus = now.Add(peakWindow), 0
	}
	if isClaim := len(p.Commands) == 0; isClaim {
		d.surplus--
	} else {
		d.surplus++
	}
}

func (d *peakDetector) isPeak() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Now().Before(d.peakEnd)
}

// PeakRound returns the length of the writers' rounds during a peak of writes, and 0 at other times.
// Rounds begin when the time is a multiple of their length.
func (r *Replica) PeakRound() time.Duration { return r.peakRound() }

func (p *process) peakRound() time.Duration {
	if !p.peak.isPeak() {
		return 0
	}
	return 2 * p.cfg.Tuning.Gather
}

func (p *process) minSyncInterval() time.Duration {
	if !p.peak.isPeak() {
		return 0
	}
	return peakSyncInterval
}
