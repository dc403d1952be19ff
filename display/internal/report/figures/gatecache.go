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
	mu     sync.Mutex
	made   map[string]gateList
	bytes  int
	queued []string // divisions whose lists the job must build; it is working on the first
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
	GateListPace   = 5 * time.Minute  // a list serves as long as this, unless an approval outdates it
	gateListRetry  = 15 * time.Second // replaces GateListPace while the documents of swabs cannot be read
	gateListsKept  = 2048
	gateListsBytes = 48 << 20 // a million people take 2 MB
	gateListsQueue = 256
)

// get returns a division's cached list for the given day, or the zero list. current is false if the list
// should be rebuilt: it is too old, or it lacks positives and whole says that they are known now.
func (l *gateLists) get(division string, now int64, day int, whole bool) (_ gateList, current bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	made, ok := l.made[division]
	if !ok || made.day != day {
		return gateList{}, false
	}
	improvable := whole && !made.whole
	pace := GateListPace
	if made.swabsUnread {
		pace = gateListRetry
	}
	return made, now-made.at < pace.Milliseconds() && !improvable
}

// put keeps a list, and drops the oldest ones to make room.
func (l *gateLists) put(division string, made gateList) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.made == nil {
		l.made = map[string]gateList{}
	}
	l.bytes += len(made.raw) - len(l.made[division].raw)
	l.made[division] = made
	for len(l.made) > gateListsKept || l.bytes > gateListsBytes {
		oldest := slices.MinFunc(slices.Collect(maps.Keys(l.made)), func(a, b string) int { return cmp.Compare(l.made[a].at, l.made[b].at) })
		l.bytes -= len(l.made[oldest].raw)
		delete(l.made, oldest)
	}
}

// enqueue asks the job to build a division's list. If the queue is full it does nothing, and the gate's
// next request tries again.
func (l *gateLists) enqueue(division string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queued) < gateListsQueue && !slices.Contains(l.queued, division) {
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
