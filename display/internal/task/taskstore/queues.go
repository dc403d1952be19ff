package taskstore

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// counter counts the tasks of a queue that are due before a boundary. Commits keep it exact, and
// moving the boundary reads only the keys that it passes. Since boundaries follow the clock,
// a counter reads each task once, however often it is asked.
type counter struct {
	boundary int64
	tasks    int
	// No task is due from boundary until next, so the boundary moves that far without a read.
	next int64
}

// counters has the two counters of a queue. They are not stored: the first Count after a start reads the
// queue's keys.
type counters struct{ listed, overdue counter }

func (s *Store) countersOf(q Queue) *counters {
	if s.queues[q] == nil {
		unread := counter{boundary: math.MinInt64, next: math.MinInt64}
		s.queues[q] = &counters{listed: unread, overdue: unread}
	}
	return s.queues[q]
}

// findQueues fills s.queues from the indexes, with one seek for each queue.
func (s *Store) findQueues() error {
	s.queues = map[Queue]*counters{}
	find := func(it *pebble.Iterator) {
		for ok := it.First(); ok; {
			q := parseQueue(it.Key())
			s.countersOf(q)
			q.State++
			ok = it.SeekGE(q.prefix())
		}
	}
	return cmp.Or(iterate(s.db, tagQueue, find), iterate(s.db, tagFollowUp, find), iterate(s.db, tagLedger, find))
}

// countKey updates the counters for an index key that was added (delta 1) or deleted (delta -1). It ignores
// keys that belong to no queue.
func (s *Store) countKey(key []byte, delta int) {
	if key[0] != tagQueue && key[0] != tagFollowUp && key[0] != tagLedger {
		return
	}
	both, due := s.countersOf(parseQueue(key)), parsePosition(key).Due
	for _, c := range [...]*counter{&both.listed, &both.overdue} {
		if due < c.boundary {
			c.tasks += delta
		} else {
			c.next = min(c.next, due)
		}
	}
}

func (s *Store) moveBoundary(q Queue, c *counter, boundary int64) error {
	from := c.boundary
	c.boundary = boundary
	if boundary < from {
		return scan(s.db, appendTime(q.prefix(), boundary), appendTime(q.prefix(), from), func([]byte) bool {
			c.tasks--
			c.next = boundary
			return true
		})
	}
	if boundary <= c.next {
		return nil
	}
	c.next = math.MaxInt64
	prefix := slices.Clip(q.prefix())
	return scan(s.db, appendTime(prefix, from), appendTime(prefix, math.MaxInt64), func(key []byte) bool {
		if due := parseTime(key[len(prefix):]); due >= boundary {
			c.next = due
			return false
		}
		c.tasks++
		return true
	})
}

// Queues returns all queues, in any order. Some may be empty.
func (s *Store) Queues() (all []Queue, err error) {
	err = s.use(func() error {
		all = slices.DeleteFunc(slices.Collect(maps.Keys(s.queues)), func(q Queue) bool { return q.ledger })
		return nil
	})
	return all, err
}

// Count returns how many tasks of a queue are due before horizon, and how many before now.
func (s *Store) Count(q Queue, horizon, now int64) (listed, overdue int, err error) {
	err = s.use(func() error {
		c := s.countersOf(q)
		err := cmp.Or(s.moveBoundary(q, &c.listed, horizon), s.moveBoundary(q, &c.overdue, now))
		listed, overdue = c.listed.tasks, c.overdue.tasks
		return err
	})
	return listed, overdue, err
}

// Walk calls fn with the tasks of a queue that are due before horizon, in order, until fn returns
// false. It starts behind after, unless that is nil. fn must not call the store.
func (s *Store) Walk(q Queue, after *Position, horizon int64, fn func(Position) bool) error {
	first := q.prefix()
	if after != nil {
		first = append(q.key(*after), 0)
	}
	return s.use(func() error {
		return scan(s.db, first, appendTime(q.prefix(), horizon), func(key []byte) bool { return fn(parsePosition(key)) })
	})
}
