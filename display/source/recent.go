package source

import (
	"sync"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// recentPositives remembers who had a finding, in a fixed amount of memory.
type recentPositives struct {
	mu           sync.RWMutex
	newer, older pb.SubjectFilter // nil until they are needed
	rotatedAt    time.Duration    // a clock.Elapsed value
}

const (
	// recentFor is how long a phone may show a code that it saved before the result.
	recentFor = 24 * time.Hour
	// recentWords takes 2 MiB. With a million people in a filter, under 1% of the others seem to be in it.
	recentWords = 1 << 18
)

func (r *recentPositives) add(person pb.PersonID, now time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newer == nil || now-r.rotatedAt > recentFor {
		r.older, r.newer, r.rotatedAt = r.newer, make(pb.SubjectFilter, recentWords), now
	}
	r.newer.Add(pb.PersonSubject(person))
}

func (r *recentPositives) mayHave(person pb.PersonID) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, filter := range [...]pb.SubjectFilter{r.newer, r.older} {
		if filter != nil && filter.MayHave(pb.PersonSubject(person)) {
			return true
		}
	}
	return false
}

// RecentlyPositive is true if HasFinding is, or if the Follower has met a positive or doubtful test of the person
// within the last day. It is also true for a few other people. It reads only memory.
func (s *Source) RecentlyPositive(person pb.PersonID) bool {
	return s.recent.mayHave(person) || s.HasFinding(person)
}
