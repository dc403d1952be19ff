package state

import (
	"sort"
	"sync"

	"qianma/cluster/fact"
)

// markHistory holds the newest marks of the own origin, for comparison with other replicas' marks.
// The goroutine that applies entries writes a mark before it publishes it.
type markHistory struct {
	mu    sync.Mutex
	marks []fact.Mark // ascending
}

const markHistoryMax = 1024

func (t *markHistory) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.marks = t.marks[:0]
}

func (t *markHistory) add(m fact.Mark) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.marks) == 2*markHistoryMax {
		t.marks = append(t.marks[:0], t.marks[markHistoryMax:]...)
	}
	t.marks = append(t.marks, m)
}

// at returns the mark at seq, if the history has it.
func (t *markHistory) at(seq uint64) (m fact.Mark, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := t.find(seq)
	if i == len(t.marks) || t.marks[i].Seq != seq {
		return m, false
	}
	return t.marks[i], true
}

func (t *markHistory) find(seq uint64) int {
	return sort.Search(len(t.marks), func(i int) bool { return t.marks[i].Seq >= seq })
}

// agrees reports whether m is in the history. It is also true for a mark that is older than the
// history.
func (t *markHistory) agrees(m fact.Mark) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.marks) == 0 || m.Seq < t.marks[0].Seq {
		return true
	}
	i := t.find(m.Seq)
	return i < len(t.marks) && t.marks[i] == m
}
