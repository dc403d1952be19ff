package replica

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/replica/state"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"
)

// TestIngestLimit: an entry of others' facts holds what is taken in within a moment.
func TestIngestLimit(t *testing.T) {
	t.Parallel()
	var l ingestLimit
	if l.next() != ingestMin {
		t.Errorf("it begins with %d", l.next())
	}
	for _, step := range []struct {
		what  string
		bytes int
		took  time.Duration
		want  int
	}{
		{"quick: the next is twice as large", ingestMin, time.Millisecond, 2 * ingestMin},
		{"small and slow says nothing", ingestMin / 2, time.Minute, 2 * ingestMin},
		{"quick again", 2 * ingestMin, time.Millisecond, 4 * ingestMin},
		{"a little too slow: what fits", 4 * ingestMin, ingestTime * 4 / 3, 3 * ingestMin},
		{"quick", 3 * ingestMin, time.Millisecond, 6 * ingestMin},
		{"up to the most", 6 * ingestMin, 0, ingestMax},
		{"and no further", ingestMax, 0, ingestMax},
		{"very slow: the least", ingestMax, time.Minute, ingestMin},
		{"and no less", ingestMin, time.Hour, ingestMin},
	} {
		if l.took(step.bytes, step.took); l.next() != step.want {
			t.Errorf("%s: %d, want %d", step.what, l.next(), step.want)
		}
	}
}

// TestCatchingUpIsCutIntoEntries: a write waits behind what is in the log before
// it, so a long way to catch up must not stand there as one entry. The first is
// small, and none more than twice as large as those before it.
func TestCatchingUpIsCutIntoEntries(t *testing.T) {
	t.Parallel()
	home, away := three(t, nil), three(t, func(c *Config) { c.Carrier = "mobile" })
	const blockSize = ingestMin / 4
	for i := range 32 {
		away.leader().put(t, toyCommand(uint64(i), strings.Repeat("x", blockSize)))
	}
	o, _ := away.leader().Own(0)
	blocks, err := away.leader().Blocks(0, o, 0, 4<<20)
	if err != nil || len(blocks) != 32 {
		t.Fatalf("%d blocks, %v", len(blocks), err)
	}
	from := raftOf(home.leader()).LastIndex()
	if err := home.ingest(blocks); err != nil {
		t.Fatal(err)
	}
	most, entries := ingestMin, 0
	for i := from + 1; i <= raftOf(home.leader()).LastIndex(); i++ {
		var l raft.Log
		if err := home.leader().group0().raft.logs.GetLog(i, &l); err != nil {
			t.Fatal(err)
		}
		if h, p, err := state.DecodeEntry(l.Data); err == nil && h.Kind == state.KindIngest {
			entries++
			if len(p) > most+blockSize {
				t.Errorf("entry %d holds %d bytes, at most %d fit", entries, len(p), most)
			}
			most = min(2*most, ingestMax)
		}
	}
	if entries < 3 {
		t.Errorf("only %d entries", entries)
	}
}

// TestCatchingUpYieldsToWrites: while a write is under way, whoever leads rests
// between two entries of others' facts.
func TestCatchingUpYieldsToWrites(t *testing.T) {
	t.Parallel()
	home, away := three(t, nil), three(t, func(c *Config) { c.Carrier = "mobile" })
	const n = 8
	for i := range n {
		away.leader().put(t, toyCommand(uint64(i), strings.Repeat("x", ingestMin)))
	}
	o, _ := away.leader().Own(0)
	blocks, err := away.leader().Blocks(0, o, 0, 2*n*ingestMin)
	if err != nil || len(blocks) != n {
		t.Fatalf("%d blocks, %v", len(blocks), err)
	}
	for _, node := range home.up() {
		node.group0().writer.slots <- struct{}{} // what a write holds while it is under way
	}
	if err := home.ingest(blocks); err != nil {
		t.Fatal(err)
	}
	rests := 0.0
	for _, node := range home.up() { // another may have been elected meanwhile
		<-node.group0().writer.slots
		rests += counted(t, node.group0().metrics.yields)
	}
	if rests == 0 {
		t.Error("no rest between the entries that take in eight blocks beside a write")
	}
}

// TestCatchingUpYieldsToWritesOnly: a carrier that nobody writes to catches up without
// a rest.
func TestCatchingUpYieldsToWritesOnly(t *testing.T) {
	t.Parallel()
	s := &shared{process: &process{metrics: newMetrics(nil)}, tasks: newTasks()}
	w := &writer{queue: newQueue(2, 1<<20), slots: make(chan struct{}, 2)}
	c := newOtherCarrier(s, nil, w, nil)
	rests := func() float64 {
		c.yieldToWrites(time.Nanosecond)
		return counted(t, s.metrics.yields)
	}
	if n := rests(); n != 0 {
		t.Errorf("%v rests for nobody", n)
	}
	w.slots <- struct{}{}
	if n := rests(); n != 1 {
		t.Errorf("%v rests for a write that is under way", n)
	}
	<-w.slots
	if err := w.queue.push(&call{size: 1}); err != nil {
		t.Fatal(err)
	}
	if n := rests(); n != 2 {
		t.Errorf("%v rests when a write waits as well", n)
	}
}

func counted(t *testing.T, c prometheus.Collector) float64 {
	t.Helper()
	reg := prometheus.NewRegistry()
	reg.MustRegister(c)
	told, err := reg.Gather()
	if err != nil || len(told) != 1 {
		t.Fatalf("%v, %v", told, err)
	}
	return told[0].GetMetric()[0].GetCounter().GetValue()
}
