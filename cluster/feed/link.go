package feed

import (
	"slices"
	"time"
)

// Bounds of a pull across the link.
const (
	pullTarget     = time.Second // how long it should take
	pullBytesMin   = 16 << 10
	pullBytesFirst = 64 << 10
	pullGrowthMax  = 4
	// The time limit is a multiple of CallTimeout, because an answer that is abandoned has used the
	// link for nothing. The transport notices a dead source much sooner.
	pullTimeoutFactor    = 6
	pullTimeoutFactorMax = 192
)

// pullSize fits a follower's pulls to its share of the link. A broken connection then loses about
// a second of work, and other calls on the connection do not wait behind megabytes.
type pullSize struct {
	bytes, limit  int
	timeoutFactor time.Duration
}

func newPullSize(limit int) pullSize {
	return pullSize{bytes: min(pullBytesFirst, limit), limit: limit, timeoutFactor: pullTimeoutFactor}
}

// arrived adapts the size to an answer. A small, quick answer says nothing about the link's speed.
func (p *pullSize) arrived(bytes int, took time.Duration) {
	if took < pullTarget {
		p.timeoutFactor = pullTimeoutFactor
		if bytes < p.bytes/2 {
			return
		}
	}
	fits := int(time.Duration(bytes) * pullTarget / max(took, time.Millisecond))
	p.bytes = min(max(fits, pullBytesMin), pullGrowthMax*p.bytes, p.limit)
}

// failed starts small again. After a timeout it also allows more time, since a block cannot be split.
func (p *pullSize) failed(timedOut bool) {
	p.bytes = min(p.bytes, pullBytesFirst)
	if timedOut {
		p.timeoutFactor = min(2*p.timeoutFactor, pullTimeoutFactorMax)
	}
}

// leaderlessAfter is the age of a replica's catalog from which its group is taken to have no leader.
const leaderlessAfter = 3 * time.Second

// hasLocalCopy reports whether replicas of this carrier are fetching the same facts as this follower.
func (f *Follower) hasLocalCopy() bool {
	works := func(s *source) bool { return !s.Far && s.isHealthy() && !s.leaderless }
	return f.cfg.LocalWait > 0 && slices.ContainsFunc(f.sources, works)
}

// awaitsLocalCopy reports whether a track leaves the link to this carrier's replicas. It does so
// until they have brought nothing for LocalWait, although the other carrier was reachable.
func (f *Follower) awaitsLocalCopy(t *track, now time.Duration) bool {
	if !f.hasLocalCopy() || len(t.barred) > 0 {
		return false
	}
	linkUp := slices.ContainsFunc(f.sources, func(s *source) bool { return s.Far && s.isHealthy() })
	if t.bypassAt == 0 || !linkUp {
		t.bypassAt = now + f.cfg.LocalWait
	}
	return now < t.bypassAt
}

// pollsAcrossLink reports whether this round asks the other carrier. Fast polling by every follower
// would take a third of a narrow link, and helps only a follower that would start a pull there.
func (f *Follower) pollsAcrossLink(now time.Duration) bool {
	return now >= f.farWatchAt || (f.pulls == 0 && !f.hasLocalCopy())
}

// isFar reports whether a carrier lies across the link.
func (f *Follower) isFar(carrier string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.sources, func(s *source) bool { return s.Far && s.Carrier == carrier })
}
