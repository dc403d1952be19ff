package replica

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// burn takes processes away with their disks, all at one moment.
func (w *world) burn(names ...string) {
	for _, name := range names {
		w.kill(w.node(name))
	}
	for _, name := range names {
		w.node(name).shut()
		w.disks[name] = vfs.NewCrashableMem()
	}
}

func (n *node) recover(t *testing.T, force bool) error {
	t.Helper()
	return member.Recover{Force: force}.Ask(ctxFor(t), n.pool, n.name)
}

// whole waits until a group has three votes, each with the disk its process has now.
func (w *world) whole() {
	w.t.Helper()
	until(w.t, "three votes", func() bool {
		votes := 0
		for _, m := range w.leader().Status()[0].Members {
			if m.Voter && m.Life == w.node(m.Name).life {
				votes++
			}
		}
		return votes == 3
	})
	w.equal()
}

// Goal: when two of three disks are gone, the third brings the group back, with what
// was acknowledged but not yet applied there. It refuses as long as a disk may come
// back, and unless told otherwise while it holds the only copy. Method: nobody but a
// next write tells followers of a commit, so that the last one is in their logs alone.
func TestTheLastDiskBringsTheGroupBack(t *testing.T) {
	t.Parallel()
	w := three(t, func(c *Config) { c.Tuning.CommitTimeout = time.Hour })
	var last *node
	var writes, logged uint64
	until(t, "a write that is in a follower's log alone", func() bool { // one that lags hears of entry and commit together
		w.leader().put(t, toyCommand(100+writes, "x"))
		writes, last = writes+1, w.follower()
		logged, _ = w.leader().group0().raft.logs.LastIndex()
		until(t, "the last write in the follower's log", func() bool {
			has, _ := last.group0().raft.logs.LastIndex()
			return has >= logged
		})
		return writes >= 20 && raftOf(last).CommitIndex() < logged
	})
	if err := last.recover(t, true); !problem.Is(err, problem.Invalid) {
		t.Errorf("a group with a leader was recovered: %v", err)
	}
	gone := w.besides(last)
	w.burn(gone...)
	if at := last.group0().applied(); at >= logged {
		t.Fatalf("entry %d of %d is applied: the test shows nothing", at, logged)
	}
	until(t, "the leader to be missed", func() bool { name, _ := last.Leader(0); return name == "" })
	if err := last.recover(t, true); !problem.Is(err, problem.Unavailable) {
		t.Errorf("recovered while disks may come back: %v", err)
	}
	for _, name := range gone {
		w.start(name)
	}
	until(t, "the loss to be seen", func() bool { return len(last.Status()[0].Lost) == 2 })
	if lost := last.Status()[0].Lost; !slices.Contains(lost, gone[0]) || !slices.Contains(lost, gone[1]) {
		t.Errorf("%v have lost their disks, the status says %v", gone, lost)
	}
	if err := w.node(gone[0]).recover(t, true); !problem.Is(err, problem.Invalid) {
		t.Errorf("recovered from an empty disk: %v", err)
	}
	if err := last.recover(t, false); !problem.Is(err, member.OnlyCopy) {
		t.Errorf("the only copy was recovered from: %v", err)
	}
	if err := (member.Recover{Force: true, Check: true}).Ask(ctxFor(t), last.pool, last.name); err != nil || len(last.Status()[0].Lost) != 2 {
		t.Errorf("asked whether it would: %v", err)
	}
	if err := last.recover(t, true); err != nil {
		t.Fatal(err)
	}
	w.leader().put(t, toyCommand(99, "after"))
	w.whole()
	if lost := last.Status()[0].Lost; len(lost) != 0 {
		t.Errorf("the status still says that %v have lost their disks", lost)
	}
	v, err := w.leader().View(ctxFor(t), 0, true)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for i := range writes {
		if _, ok := v.Get(append([]byte("v"), toyCommand(100+i, "x")...)); !ok {
			t.Errorf("write %d of %d was acknowledged and is gone", i+1, writes)
		}
	}
}

// Goal: what the lost replicas had given addresses to, and the last one never heard
// of, comes back from the other carrier: those addresses are not given again. Method:
// the last one is cut off before some writes, whose blocks are kept and brought later.
func TestWhatTheLastDiskLacksComesFromElsewhere(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	w.leader().put(t, toyCommand(0, "x"))
	w.equal()
	last := w.follower()
	gone := w.besides(last)
	w.split([]string{last.name}, gone)
	lead := w.leaderOf(gone...)
	own, _ := lead.Own(0)
	from := last.Marks(0)[own].Seq
	for i := range uint64(5) {
		lead.put(t, toyCommand(10+i, "missed"))
	}
	blocks, err := lead.Blocks(0, own, from, 1<<20)
	if err != nil || len(blocks) == 0 {
		t.Fatal(blocks, err)
	}
	blocks = slices.Clone(blocks)
	want := lead.Marks(0)[own]
	w.burn(gone...)
	w.heal()
	for _, name := range gone {
		w.start(name)
	}
	until(t, "the loss to be seen", func() bool { return len(last.Status()[0].Lost) == 2 })
	if err := last.recover(t, true); err != nil {
		t.Fatal(err)
	}
	w.leader().put(t, toyCommand(50, "after"))
	if now, _ := w.leader().Own(0); now == own {
		t.Errorf("the group goes on giving addresses of %s", own)
	}
	if err := w.ingest(blocks); err != nil {
		t.Fatal(err)
	}
	w.whole()
	if got := w.leader().Marks(0)[own]; got != want {
		t.Errorf("%s is held up to %s, want %s", own, markText(got), markText(want))
	}
}

func markText(m fact.Mark) string { return fmt.Sprintf("%d (%x)", m.Seq, m.Digest[:4]) }

// Goal: peers that have lost their disks form no new group over the last one's, as they do when
// all say that there is none. Method: ask a replica between two raft instances, as a recovery has it.
func TestAReplicaWithoutRaftStillSaysThatItsGroupExists(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	w.leader().put(t, toyCommand(0, "x"))
	w.equal()
	n, said := w.follower().group0().raft, make(chan hello)
	n.instanceOps <- func() {
		n.stopInstance()
		h := n.hello()
		if err := n.start(); err != nil {
			t.Error(err)
		}
		said <- h
	}
	if h := <-said; !h.formed {
		t.Errorf("%+v", h)
	}
}
