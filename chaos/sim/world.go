package main

import (
	"container/heap"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
)

// world is one run: processes, disks, network and clients under one clock. Either the world or exactly one process's
// coroutine runs at any moment, so the schedule alone determines what happens.
type world struct {
	eng        *engine
	schedule   *Schedule
	now        time.Duration
	events     events
	order      uint64
	hosts      []*host
	network    network
	traffic    *traffic
	broker     *broker
	hostOfRole map[string]string // machine names by role (see resolveRoles); nil: not assigned yet
	failure    string

	trace *xxhash.Digest
	print func(string) // nil: only the log's tail is kept
	tail  []string
}

// event is something that happens at a time.
type event struct {
	at    time.Duration
	order uint64
	do    func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	old := *e
	last := old[len(old)-1]
	old[len(old)-1] = event{}
	*e = old[:len(old)-1]
	return last
}

// at schedules do for time t, or for now if t is in the past.
func (w *world) at(t time.Duration, do func()) {
	w.order++
	heap.Push(&w.events, event{max(t, w.now), w.order, do})
}

// run lets time pass until a moment, or until something has failed.
func (w *world) run(until time.Duration) {
	for len(w.events) > 0 && w.events[0].at <= until && w.failure == "" {
		e := heap.Pop(&w.events).(event)
		w.now = e.at
		e.do()
	}
	if w.failure == "" {
		w.now = until
	}
}

// fail ends the run because a guarantee was violated.
func (w *world) fail(format string, args ...any) {
	if w.failure == "" {
		w.failure = fmt.Sprintf(format, args...)
		w.log("FAILED: %s", w.failure)
	}
}

// randomFor returns a separate random number generator for one purpose, so that removing a fault changes the rest of the
// run as little as possible.
func (w *world) randomFor(purpose string) *rand.Rand {
	return rand.New(rand.NewPCG(w.schedule.Seed, xxhash.Sum64String(purpose)))
}

// hashValues adds values to the trace hash, which must be equal in two runs of one schedule.
func (w *world) hashValues(kind byte, numbers ...uint64) {
	var b [8 * 6]byte
	p := append(b[:0], kind)
	for _, n := range numbers {
		p = binary.LittleEndian.AppendUint64(p, n)
	}
	_, _ = w.trace.Write(p)
}

// tailLines is how much of the log a failure shows.
const tailLines = 25

// logUntailed logs a line without keeping it in the tail that a failure shows.
func (w *world) logUntailed(format string, args ...any) string {
	line := fmt.Sprintf("%12.6f ", w.now.Seconds()) + strings.TrimRight(fmt.Sprintf(format, args...), "\n")
	_, _ = w.trace.WriteString(line)
	if w.print != nil {
		w.print(line)
	}
	return line
}

func (w *world) log(format string, args ...any) {
	line := w.logUntailed(format, args...)
	if w.tail = append(w.tail, line); len(w.tail) > 2*tailLines {
		w.tail = append([]string(nil), w.tail[tailLines:]...)
	}
}
