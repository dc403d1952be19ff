package replica

import (
	"sync"
	"time"
)

// ingestLimit bounds the bytes of other origins' facts in one entry. The log is ordered, so a write
// that is proposed meanwhile waits behind that entry. An entry therefore holds only as much as
// three replicas can apply within ingestTime at their current load, and not the whole backlog of an
// hour's partition. Only one such entry is in flight, and writes go between them.
type ingestLimit struct {
	mu    sync.Mutex
	bytes int // 0: ingestMin
}

// The minimum keeps up with a carrier's own write rate even if each entry waits for a slow disk.
// The maximum is the size limit of any entry.
const (
	ingestTime = 100 * time.Millisecond
	ingestMin  = 128 << 10
	ingestMax  = 1 << 20
)

// next bounds the next entry.
func (l *ingestLimit) next() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(l.bytes, ingestMin)
}

// took adjusts the limit to the time that an entry took. An entry far below the limit says nothing
// about larger entries. A fast entry raises the limit, to at most double.
func (l *ingestLimit) took(bytes int, d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	current := max(l.bytes, ingestMin)
	if bytes < current/2 {
		return
	}
	fits := float64(bytes) * float64(ingestTime) / float64(max(d, time.Microsecond))
	l.bytes = int(min(max(fits, ingestMin), float64(2*current), ingestMax))
}
