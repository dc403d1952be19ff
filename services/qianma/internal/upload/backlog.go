package upload

import (
	"errors"
	"slices"
	"time"
)

// backlog queues the spool entries that a watcher could not bring to both carriers. While a carrier is unreachable,
// each retry takes seconds. The entries therefore take turns, so that a new file never waits for all of them.
type backlog struct {
	entries  []string // ids, in the order of their turns
	nextTurn time.Time
}

const turnInterval = 10 * time.Second

// record queues an entry whose attempt left rows in the spool. A successful attempt empties the queue.
func (b *backlog) record(id string, err error) {
	switch {
	case err == nil:
		b.entries = nil
	case errors.Is(err, ErrSpooled) && !b.holds(id):
		b.entries = append(b.entries, id)
	}
}

// advance dequeues the first entry if its turn has come, so that the watcher retries it.
func (b *backlog) advance(now time.Time) {
	if len(b.entries) > 0 && now.After(b.nextTurn) {
		b.entries, b.nextTurn = b.entries[1:], now.Add(turnInterval)
	}
}

func (b *backlog) holds(id string) bool { return slices.Contains(b.entries, id) }
