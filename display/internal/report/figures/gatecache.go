package figures

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// gateLists caches the offline restriction lists by division, because hundreds of gates in a county ask for
// the same list.
type gateLists struct {
	mu         sync.Mutex
	byDivision map[string]gateList
	bytes      int
	queued     []string // divisions whose lists the job must build; it is working on the first
}

type gateList struct {
	begunAt int64 // Unix ms
	at      int64 // when it was finished
	day     int   // the survey's day of the year; a gate discards the list after that day
	whole   bool  // the positives were known
	raw     []byte

	swabsUnread bool // as in gateListDraft
}

const (
	GateListPace       = 5 * time.Minute  // a list serves as long as this, unless an approval outdates it
	gateListRetry      = 15 * time.Second // replaces GateListPace while the documents of swabs cannot be read
	maxGateLists       = 2048
	maxGateListBytes   = 48 << 20 // a million people take 2 MB
	maxQueuedGateLists = 256
)

// get returns a division's cached list for the given day, or the zero list. current is false if the list
// should be rebuilt: it is too old, or it lacks positives and positivesKnown is now set.
func (l *gateLists) get(division string, now int64, day int, positivesKnown bool) (_ gateList, current bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	list, ok := l.byDivision[division]
	if !ok || list.day != day {
		return gateList{}, false
	}
	improvable := positivesKnown && !list.whole
	pace := GateListPace
	if list.swabsUnread {
		pace = gateListRetry
	}
	return list, now-list.at < pace.Milliseconds() && !improvable
}

// put keeps a list, and drops the oldest ones to make room.
func (l *gateLists) put(division string, list gateList) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byDivision == nil {
		l.byDivision = map[string]gateList{}
	}
	l.bytes += len(list.raw) - len(l.byDivision[division].raw)
	l.byDivision[division] = list
	for len(l.byDivision) > maxGateLists || l.bytes > maxGateListBytes {
		oldest := slices.MinFunc(slices.Collect(maps.Keys(l.byDivision)), func(a, b string) int { return cmp.Compare(l.byDivision[a].at, l.byDivision[b].at) })
		l.bytes -= len(l.byDivision[oldest].raw)
		delete(l.byDivision, oldest)
	}
}

// enqueue asks the job to build a division's list. If the queue is full it does nothing, and the gate's
// next request tries again.
func (l *gateLists) enqueue(division string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queued) < maxQueuedGateLists && !slices.Contains(l.queued, division) {
		l.queued = append(l.queued, division)
	}
}

func (l *gateLists) isQueued(division string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Contains(l.queued, division)
}

// firstQueued is the division at the head of the queue, or "".
func (l *gateLists) firstQueued() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return cmp.Or(l.queued...)
}

func (l *gateLists) dequeue() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queued = l.queued[1:]
}
