package replica

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// kinds are those of the entries that a replica's log holds.
func (n *node) kinds(t *testing.T) (out []state.Kind) {
	t.Helper()
	logs := n.group0().raft.logs
	first, _ := logs.FirstIndex()
	last, _ := logs.LastIndex()
	for i := first; i <= last; i++ {
		var l raft.Log
		if err := logs.GetLog(i, &l); err != nil {
			t.Fatal(err)
		}
		if l.Type == raft.LogCommand {
			out = append(out, state.Kind(l.Data[0]))
		}
	}
	return out
}

// plain are commands that compress well.
func plain(subject uint64) (out [][]byte) {
	for i := range uint64(30) {
		out = append(out, toyCommand(subject<<8+i, "much the same as every other value"))
	}
	return out
}

func levels(w *world) (out []state.Level) {
	for _, n := range w.up() {
		s := n.Status()[0]
		out = append(out, state.Level{Format: s.Format, Rules: s.Rules})
	}
	return out
}

func (w *world) at(want state.Level) {
	w.t.Helper()
	until(w.t, "every replica to be at the level", func() bool {
		return !slices.ContainsFunc(levels(w), func(l state.Level) bool { return l != want })
	})
}

// Goal: a group that is made new begins at the newest level, before its first
// fact, and keeps it over a restart.
func TestANewGroupBeginsAtTheNewestLevel(t *testing.T) {
	t.Parallel()
	w := three(t, func(c *Config) { c.Machine = func(int) machine.Machine { return &toy{newest: 2} } })
	r := w.leader().put(t, toyCommand(1, "2:x"), toyCommand(1, "3:x"))
	if r.Rows[0].Status != machine.Accepted || r.Rows[1].Status != machine.Rejected {
		t.Fatalf("rows %+v", r.Rows)
	}
	w.leader().put(t, plain(2)...)
	w.at(state.Level{Format: state.FormatNewest, Rules: 2})
	if !slices.ContainsFunc(w.leader().kinds(t), func(k state.Kind) bool { return k&state.Compressed != 0 }) {
		t.Error("no entry is compressed")
	}
	w.equal()
	for _, name := range abc {
		w.node(name).crash()
		w.start(name)
		w.leader()
	}
	w.at(state.Level{Format: state.FormatNewest, Rules: 2})
	if r := w.leader().put(t, toyCommand(2, "2:y")); r.Rows[0].Status != machine.Accepted {
		t.Errorf("rows after a restart: %+v", r.Rows)
	}
	w.equal()
}

// Goal: rules that another carrier does not know yet are not used.
func TestRulesWaitForTheOtherCarrier(t *testing.T) {
	t.Parallel()
	w := newWorld(t, abc...)
	w.disks["z"] = vfs.NewCrashableMem()
	older := uint32(1)
	w.tune = func(c *Config) {
		newest := uint32(3)
		if c.Others = []string{"z"}; c.Name == "z" {
			newest, c.Carrier, c.Peers, c.Others = older, "mobile", []string{"z"}, nil
		}
		c.Machine = func(int) machine.Machine { return &toy{newest: newest} }
	}
	w.start("z")
	w.startAll()
	w.leader()
	w.at(state.Level{Format: state.FormatNewest, Rules: 1})
	if got := w.leader().Rules(0); got != 1 {
		t.Errorf("rules of version %d", got)
	}
	w.node("z").shut()
	older = 3
	w.start("z")
	w.at(state.Level{Format: state.FormatNewest, Rules: 3})
	if r := w.leader().put(t, toyCommand(1, "3:x")); r.Rows[0].Status != machine.Accepted {
		t.Errorf("rows %+v once all know the rules", r.Rows)
	}
	w.equal()
}

// Goal: a group that the first release made goes on as that does, and can go back
// to it, until its upgrade is finished; that is refused while one member could
// not follow.
func TestAnUpgradeIsFinishedByHand(t *testing.T) {
	t.Parallel()
	old := map[string]bool{"a": true, "b": true, "c": true}
	w := three(t, func(c *Config) {
		if old[c.Name] {
			c.testMaxLevel = &state.Level{}
		}
	})
	w.leader().put(t, plain(1)...)
	again := func(name string, older bool) {
		w.node(name).shut()
		old[name] = older
		w.start(name)
		w.leader()
	}
	again("a", false)
	again("b", false)
	again("a", true) // and back
	again("a", false)
	if err := w.settle("a refusal", func() error { return w.follower().FinishUpgrade(ctxFor(t), 0) }); !problem.Is(err, problem.Conflict) {
		t.Fatalf("finished beside an old build: %v", err)
	}
	w.node("c").shut()
	if err := w.leader().FinishUpgrade(ctxFor(t), 0); !problem.Is(err, problem.Unavailable) {
		t.Fatalf("finished while a member is silent: %v", err)
	}
	old["c"] = false
	w.start("c")
	w.leader().put(t, plain(2)...)
	w.at(state.Level{})
	if slices.ContainsFunc(w.leader().kinds(t), func(k state.Kind) bool { return k > state.KindReincarnate }) {
		t.Fatalf("the log holds what the first release cannot read: %v", w.leader().kinds(t))
	}
	for range 2 {
		if err := w.settle("the end of the upgrade", func() error { return w.follower().FinishUpgrade(ctxFor(t), 0) }); err != nil {
			t.Fatal(err)
		}
	}
	w.at(state.Level{Format: state.FormatNewest})
	w.leader().put(t, plain(3)...)
	w.equal()

	w.node("c").shut()
	old["c"] = true
	if n, err := w.tryStart("c"); !errors.Is(err, state.ErrNewer) {
		t.Errorf("an old build opened the data of a newer one: %v, %v", n, err)
	}
	old["c"] = false
	w.start("c")
	w.equal()
}

// Goal: a group that can still go back to the release before makes no fact that this
// release could not fold. Method: all members come to know newer rules, and the leader is
// asked to raise them before and after the upgrade is finished.
func TestRulesWaitUntilTheUpgradeIsFinished(t *testing.T) {
	t.Parallel()
	before := state.Level{Format: state.FormatNewest - 1, Rules: 1}
	old := map[string]bool{"a": true, "b": true, "c": true}
	w := three(t, func(c *Config) {
		c.Machine = func(int) machine.Machine { return &toy{newest: 2} }
		if old[c.Name] {
			c.testMaxLevel = &before
		}
	})
	w.leader().put(t, toyCommand(1, "1:x"))
	for _, name := range abc {
		w.node(name).shut()
		old[name] = false
		w.start(name)
		w.leader()
	}
	members := w.leader().group0().membership
	members.raiseRules()
	until(t, "the leader to have asked", func() bool { return !members.raising.Load() })
	if r := w.leader().put(t, toyCommand(1, "2:x")); r.Rows[0].Status != machine.Rejected {
		t.Errorf("rows %+v while the group can go back", r.Rows)
	}
	w.at(before)
	if err := w.settle("the end of the upgrade", func() error { return w.leader().FinishUpgrade(ctxFor(t), 0) }); err != nil {
		t.Fatal(err)
	}
	w.at(state.Level{Format: state.FormatNewest, Rules: 2})
}
