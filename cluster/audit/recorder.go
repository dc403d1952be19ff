package audit

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
)

// Recorder batches entries for a log, so that a caller waits for the disk only if it asks to.
type Recorder struct {
	log     *Log
	clock   clock.Clock
	say     *slog.Logger
	in      chan *Entry // pointers, since its whole buffer is allocated at the start
	lost    atomic.Int64
	written chan struct{}
	pending atomic.Int64 // entries that were noted, and are not in the log yet
	until   atomic.Int64 // Unix nanoseconds at which the last gathering ended
	stop    chan struct{}
	flush   chan chan struct{} // each is closed once the queued entries are written
	once    sync.Once
	wg      sync.WaitGroup
}

// waiting is how many entries wait for the disk; more are counted as lost, and that is
// written down.
const waiting = 1 << 14

// gatherFor is how long entries are gathered: the same ones become one, with their number.
const gatherFor = time.Second

// Record begins to write to a log. The recorder closes it.
func Record(l *Log, c clock.Clock, say *slog.Logger) *Recorder {
	r := &Recorder{log: l, clock: c, say: say, in: make(chan *Entry, waiting), written: make(chan struct{}, 1), stop: make(chan struct{}), flush: make(chan chan struct{})}
	r.until.Store(c.Now().UnixNano())
	r.wg.Go(r.run)
	return r
}

// Note queues an entry. It never blocks.
func (r *Recorder) Note(e Entry) {
	r.pending.Add(1)
	e.At = r.clock.Now().UTC()
	select {
	case r.in <- &e:
	default:
		r.pending.Add(-1)
		r.lost.Add(1)
	}
}

// Keep is Note for an entry that must not be lost among many: it waits for room.
func (r *Recorder) Keep(e Entry) {
	if len(r.in) >= waiting/2 {
		r.Flush()
	}
	r.Note(e)
}

// Flush waits until all queued entries are in the log.
func (r *Recorder) Flush() {
	done := make(chan struct{})
	select {
	case r.flush <- done:
		<-done
	case <-r.stop:
	}
}

// Written receives a value after entries were appended. It is for one reader.
func (r *Recorder) Written() <-chan struct{} { return r.written }

// Until is a time before which all that was noted is in the log.
func (r *Recorder) Until() time.Time {
	now := r.clock.Now()
	if r.pending.Load() > 0 {
		now = time.Unix(0, r.until.Load())
	}
	return now.UTC()
}

func (r *Recorder) run() {
	for stopped := false; !stopped; {
		var first []Entry // an idle process is not woken to find nothing
		done := make(chan struct{})
		select {
		case done = <-r.flush:
		case e := <-r.in:
			first = append(first, *e)
			select {
			case <-r.clock.After(gatherFor):
			case done = <-r.flush:
			case <-r.stop:
				stopped = true
			}
		case <-r.stop:
			stopped = true
		}
		now := r.clock.Now()
		entries, noted := r.gather(first)
		if err := r.log.Append(entries); err != nil {
			r.say.Error("what callers did cannot be written down", "error", err)
		}
		r.until.Store(now.UnixNano())
		r.pending.Add(-noted)
		close(done)
		select {
		case r.written <- struct{}{}:
		default:
		}
	}
}

// gather adds the queued entries, and merges identical entries.
func (r *Recorder) gather(first []Entry) (out []Entry, noted int64) {
	same := map[string]int{}
	add := func(e Entry) {
		noted++
		key := strings.Join([]string{e.By, e.Did, e.Code, e.Person, e.Why}, "\x00")
		if i, ok := same[key]; ok {
			out[i].Count = max(out[i].Count, 1) + 1
			return
		}
		same[key] = len(out)
		out = append(out, e)
	}
	for _, e := range first {
		add(e)
	}
	for {
		select {
		case e := <-r.in:
			add(*e)
		default:
			if n := r.lost.Swap(0); n > 0 {
				out = append(out, Entry{At: r.clock.Now().UTC(), Did: "audit", Why: fmt.Sprintf("%d entries are lost: there were too many at a time", n)})
			}
			slices.SortStableFunc(out, func(a, b Entry) int { return a.At.Compare(b.At) })
			return out, noted
		}
	}
}

// Stop writes the queued entries, and no later entry.
func (r *Recorder) Stop() {
	r.once.Do(func() { close(r.stop) })
	r.wg.Wait()
}

// Close stops, and closes the log. It may be called twice.
func (r *Recorder) Close() error {
	r.Stop()
	return r.log.Close()
}
