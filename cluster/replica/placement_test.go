package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// placedWorld is a world whose processes start by its newest layout.
type placedWorld struct {
	*world
	layout Layout
}

// newPlaced has processes and holders named by single letters. Without holders there is no map.
func newPlaced(t *testing.T, names string, holders ...string) *placedWorld {
	w := &placedWorld{world: newWorld(t, strings.Split(names, "")...)}
	w.shards, w.layout.Peers = max(1, len(holders)), w.names
	w.tune = func(c *Config) { c.Peers, c.Layout, c.Tuning.Gather = w.layout.Peers, w.layout, 10*time.Millisecond }
	if len(holders) > 0 {
		w.place(holders...)
	}
	return w
}

func (w *placedWorld) place(holders ...string) {
	w.layout.Version, w.layout.Holders = w.layout.Version+1, nil
	for _, names := range holders {
		w.layout.Holders = append(w.layout.Holders, strings.Split(names, ""))
	}
	w.tell()
}

func (w *placedWorld) tell() {
	for _, n := range w.up() {
		if err := n.SetLayout(w.layout); err != nil {
			w.t.Fatal(err)
		}
	}
}

// settled waits until each shard is led by its first holder, served by its holders, and on no other disk.
func (w *placedWorld) settled() {
	w.t.Helper()
	for shard, holders := range w.layout.Holders {
		until(w.t, fmt.Sprintf("shard %d to be at %v", shard, holders), func() bool {
			for _, n := range w.up() {
				if wanted := slices.Contains(holders, n.name); n.Serves(shard) != wanted || n.slots[shard].onDisk.Load() != wanted {
					return false
				}
			}
			g, _ := w.node(holders[0]).group(shard)
			return g.raft.leads() && len(g.raft.members()) == len(holders)
		})
		for _, n := range w.up() {
			files, _ := n.cfg.FS.List(n.cfg.Dir)
			logs, _ := n.disk.Group(uint16(shard))
			last, _ := logs.LastIndex()
			if s := n.slots[shard]; !n.Holds(shard) && (last > 0 || slices.Contains(files, s.name(shardPrefix)) || slices.Contains(files, s.name(droppedPrefix))) {
				w.t.Errorf("%s has %v, and a log of shard %d up to %d", n.name, files, shard, last)
			}
		}
	}
}

// load writes through a process until the result is called, which checks that every
// acknowledged write is there once, under one origin.
func (w *placedWorld) load(through *node) (check func()) {
	var want []string
	var stop atomic.Bool
	var wait sync.WaitGroup
	first, ctx := through.put(w.t, toyCommand(0, "x")), ctxFor(w.t)
	wait.Go(func() {
		for i := uint64(1); !stop.Load(); i++ {
			r, err := through.Propose(ctx, 0, machine.Proposal{Key: newKey(), Commands: [][]byte{toyCommand(i, "x")}})
			if err != nil || r.Origin != first.Origin {
				w.t.Errorf("write %d: %+v, %v", i, r, err)
				return
			}
			want = append(want, string(toyCommand(i, "x")))
		}
	})
	return func() {
		stop.Store(true)
		wait.Wait()
		for _, name := range w.layout.Holders[0] {
			w.node(name).dump(w.t, true)
			if got := w.node(name).history(w.t); !slices.Equal(got[1:], want) {
				w.t.Errorf("%s has %d facts of %d", name, len(got)-1, len(want))
			}
		}
	}
}

// Goal: a move ends, and loses nothing, whoever loses power at whichever step. Method: the shard
// goes from its leader a to d under writes through e, which never holds it.
func TestAMoveSurvivesACrashAtEachStep(t *testing.T) {
	t.Parallel()
	members := func(w *placedWorld) []Member { return w.node("b").group0().raft.members() }
	var all sync.WaitGroup
	atOnce := make(chan struct{}, 3) // they mostly wait; but sixty replicas under the race detector miss their heartbeats
	defer all.Wait()
	for step, reached := range map[string]func(*placedWorld) bool{
		"opened":  func(w *placedWorld) bool { return w.node("d").Holds(0) },
		"added":   func(w *placedWorld) bool { return slices.Contains(namesOf(members(w)), "d") },
		"voting":  func(w *placedWorld) bool { return isVotingMember(members(w), "d") },
		"leading": func(w *placedWorld) bool { name, _ := w.node("d").Leader(0); return name == "d" },
		"removed": func(w *placedWorld) bool { return !isVotingMember(members(w), "a") },
		"closed":  func(w *placedWorld) bool { return !w.node("a").Holds(0) },
	} {
		for _, victim := range []string{"a", "d"} {
			atOnce <- struct{}{}
			all.Go(func() {
				defer func() { <-atOnce }()
				t.Run(step+"/"+victim, func(t *testing.T) {
					w := newPlaced(t, "abcde", "abc")
					w.startAll()
					w.settled()
					defer w.load(w.node("e"))()
					w.place("dbc")
					until(t, step, func() bool { return reached(w) })
					w.kill(w.node(victim))
					w.node(victim).crash()
					w.start(victim)
					w.place("dbc") // a new version ends handOverPause
					w.settled()
				})
			})
		}
	}
}

// Goal: a group without a map takes one, moves to wholly other processes, and comes back to
// copies that have another life. The new holders form no group while they cannot reach the old.
func TestNewHoldersNeverFormASecondGroup(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "abcdef")
	w.layout.Peers = abc
	for _, name := range abc {
		w.start(name)
	}
	first, life := w.leader().put(t, toyCommand(1, "x")), w.node("a").group0().life
	w.stop()
	w.layout.Peers = w.names
	w.place("def")
	for _, name := range w.layout.Holders[0] {
		w.start(name)
	}
	d := w.node("d")
	until(t, "the new holders to reach one another", func() bool {
		return len(maps.Collect(d.group0().hellos(w.layout.Holders[0], time.Minute))) == 3
	})
	if err := d.group0().membership.formOnce(nil); err == nil || d.group0().raft.hello().formed {
		t.Fatal("a second group was formed")
	}
	if _, err := d.View(ctxFor(t), 0, false); !problem.Is(err, problem.Unavailable) {
		t.Fatalf("a view of an empty copy: %v", err)
	}
	for _, name := range abc {
		w.start(name)
	}
	w.settled()
	w.place("abc")
	w.settled()
	if r := d.put(t, toyCommand(2, "x")); r.Origin != first.Origin || r.First != 2 || w.node("a").group0().life == life {
		t.Errorf("after %+v: %+v; a has life %s, and had %s", first, r, w.node("a").group0().life, life)
	}
}

// Goal: a dead holder is replaced, and deletes its copy when it is back, also one that it had begun
// to delete; a holder without its disk is filled again; nothing is released that the group needs.
func TestHoldersAreReplaced(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "abcd", "abc", "bac")
	w.startAll()
	w.settled()
	defer w.load(w.node("a"))()
	c := w.node("c")
	c.shut()
	w.place("abd", "bad")
	w.settled()
	if err := c.cfg.FS.Rename(c.slots[1].path(shardPrefix), c.slots[1].path(droppedPrefix)); err != nil {
		t.Fatal(err)
	}
	w.start("c")
	w.node("d").shut()
	w.disks["d"] = vfs.NewCrashableMem()
	w.start("d")
	w.settled()

	own, _ := w.leader().Own(0)
	if w.leader().group0().mover.release("d", nil) == nil {
		t.Error("a member may delete its copy")
	}
	for what, do := range map[string]func() error{
		"releasing a copy with more facts": func() error {
			return w.leader().group0().mover.release("c", map[fact.Origin]fact.Mark{own: {Seq: 1 << 40}})
		},
		"adding against the map":   func() error { return w.leader().AddMember(ctxFor(t), 0, "c") },
		"removing against the map": func() error { return w.leader().RemoveMember(ctxFor(t), 0, "d") },
	} {
		if err := w.settle(what, do); !problem.Is(err, problem.Conflict) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// countedFetches counts the round trips of views.
type countedFetches struct {
	Calls
	n *atomic.Int64
}

func (c countedFetches) Call(ctx context.Context, to, method string, req []byte) ([]byte, error) {
	if method == methodFetch {
		c.n.Add(1)
	}
	return c.Calls.Call(ctx, to, method, req)
}

// Goal: a process without the shard answers as its holder does, and never passes a failure off as no rows.
func TestAShardElsewhereReadsAsOneHere(t *testing.T) {
	t.Parallel()
	w, ctx := newPlaced(t, "ab", "a"), ctxFor(t)
	var fetches atomic.Int64
	var refilling atomic.Bool
	tune := w.tune
	w.tune = func(c *Config) {
		tune(c)
		c.Calls, c.Tuning.RPCTimeout, c.Refilling = countedFetches{c.Calls, &fetches}, time.Minute, func(int) bool { return refilling.Load() }
	}
	a, b := w.start("a"), w.start("b")
	w.settled()
	var commands [][]byte
	for i := range uint64(600) { // pages end by their rows, and by their bytes
		commands = append(commands, toyCommand(i, strings.Repeat("x", 2000)))
	}
	r := b.put(t, commands...)
	open := func() machine.View {
		v, err := b.View(ctx, 0, true)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	v, want := open(), a.dump(t, true)
	marks := a.Marks(0)
	later := b.put(t, toyCommand(999, "x"))
	if toyDump(v) != want || v.AsOf() == 0 {
		t.Error("the view is not the holder's of that moment")
	}
	found, before := 0, fetches.Load()
	reads := func(r machine.Reader) {
		found = 0
		for _, c := range commands[:100] {
			if _, ok := r.Get(slices.Concat([]byte("n"), c[:toySubject])); ok {
				from := slices.Concat([]byte("v"), c[:toySubject])
				r.Scan(from, slices.Concat(from, []byte{0xff}), func(_, _ []byte) bool { found++; return true })
			}
		}
	}
	machine.Prefetch(v, reads)
	if reads(v); found != 100 || fetches.Load()-before != 2 || v.Close() != nil {
		t.Errorf("%d rows in %d round trips: %v", found, fetches.Load()-before, v.Close())
	}
	if told, err := (Remote{Calls: a.cfg.Calls, Process: "b"}).Catalog(ctx); err != nil || !maps.Equal(told.Marks, a.Marks(0)) {
		t.Errorf("relayed: %+v, %v", told, err)
	}

	level := func(r machine.Receipt) machine.Level {
		short, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()
		return b.Await(short, r, machine.Replicated, time.Time{})
	}
	repeat := b.put(t, toyCommand(999, "x"))
	until(t, "the first write to be replicated", func() bool { b.PeerMark(0, marks); return level(r) == machine.Replicated })
	if level(later) != machine.Committed || level(repeat) != machine.Committed {
		t.Error("replicated, and the other carrier lacks it")
	}
	for _, r := range []machine.Receipt{later, repeat} {
		if got := b.Await(ctx, r, machine.ReplicatedUnlessSilent, time.Time{}); got != machine.Committed || ctx.Err() != nil {
			t.Errorf("the other carrier is silent: %v, %v", got, ctx.Err())
		}
	}
	a.PeerMark(0, a.Marks(0))
	if b.Await(ctx, later, machine.Replicated, time.Time{}) != machine.Replicated || b.Await(ctx, repeat, machine.Replicated, time.Time{}) != machine.Replicated {
		t.Error("not replicated, and the other carrier has it")
	}

	v = open()
	refilling.Store(true)
	if _, err := b.View(ctx, 0, true); !errors.Is(err, ErrRefilling) {
		t.Errorf("a view of a carrier that is not whole: %v", err)
	}
	a.shut()
	if got := toyDump(v); got != "" || !problem.Is(v.Close(), problem.Unavailable) {
		t.Errorf("without its holder a view has %d bytes, and says %v", len(got), v.Close())
	}
}

// Goal: a read replica joins by itself, also after losing its disk, and has a vote only while the layout gives it one.
func TestAReadReplicaHasNoVote(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "ab")
	reader := Layout{Peers: []string{"a"}, Nonvoters: []string{"b"}}
	w.layout = reader
	a := w.start("a")
	for i := range uint64(2) {
		a.put(t, toyCommand(i, "alone"))
		w.disks["b"] = vfs.NewCrashableMem()
		b := w.start("b")
		b.put(t, toyCommand(i, "forwarded"))
		w.equal()
		b.shut()
	}
	b := w.start("b")
	for _, w.layout = range []Layout{reader, {Peers: w.names}, reader} {
		w.tell()
		err := w.settle("the change", func() error { return a.AddMember(ctxFor(t), 0, "b") })
		want := []Member{{Name: "a", Life: a.life, Voter: true}, {Name: "b", Life: b.life, Voter: len(w.layout.Nonvoters) == 0}}
		if got := w.leader().group0().raft.members(); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%+v, want %+v: %v", got, want, err)
		}
	}
}

// Goal: busy writers forward together, leaders follow, and a wide carrier has longer rounds.
func TestWritersSendInRounds(t *testing.T) {
	const ms = time.Millisecond
	for processes, want := range map[int]time.Duration{3: 80 * ms, 6: 120 * ms, 12: 160 * ms, 40: 160 * ms} {
		l := Layout{Peers: make([]string, processes)}
		unplaced := l.round(80 * ms)
		if l.Version, l.Holders = 1, [][]string{abc}; l.round(80*ms) != want || unplaced != 80*ms {
			t.Errorf("%d processes: %v, and %v without a map", processes, l.round(80*ms), unplaced)
		}
	}
	now := time.Unix(1e9, 0).Truncate(160 * ms).Add(10 * ms)
	if forward, commit := untilTurn(now, 160*ms, false), untilTurn(now, 160*ms, true); forward != 150*ms || commit != 30*ms {
		t.Errorf("forwards in %v, commits in %v", forward, commit)
	}
}

// Goal: the leader says what a move waits for, and no longer when it has ended.
func TestAStuckMoveSaysWhy(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "ab", "a")
	w.startAll()
	w.settled()
	a := w.node("a")
	says := func(why string) {
		until(t, "the leader to say: "+why, func() bool { return a.Status()[0].MoveWaits == why && a.Holding().Shards[0].Waits == why })
	}
	if err := a.SetLayout(Layout{Peers: w.names, Version: 2, Holders: [][]string{w.names}}); err != nil {
		t.Fatal(err)
	}
	says("b has version 1 of the placement, not 2")
	w.node("b").shut()
	says("b does not answer the leader")
	w.place("ab")
	w.start("b")
	w.settled()
	says("")
}
