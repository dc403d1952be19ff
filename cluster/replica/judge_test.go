package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/replica/state"
)

// Goal: a replica with other rules follows without halting, and leads by its own.
// Method: rules that make another fact of the same command on one node.
func TestOtherRulesFollowThenLead(t *testing.T) {
	t.Parallel()
	w := three(t, func(c *Config) {
		if c.Name == "b" {
			c.Machine = func(int) machine.Machine { return liar{&toy{}} }
		}
	})
	ledBy := map[bool]bool{} // b, another
	for i := uint64(0); len(ledBy) < 2; i++ {
		lead := w.leader()
		r := lead.put(t, toyCommand(i, "x"))
		w.equal()
		made := w.leader().history(t)[r.First-1]
		ledBy[made == string(toyCommand(i, "x~"))] = true
		lead.group0().raft.transferLeadership()
		until(t, "another leader", func() bool { return w.leader() != lead })
	}
	w.equal()
}

// Goal: before the upgrade is finished every replica judges, and one that judges
// otherwise stops.
func TestOldFormatDivergenceStops(t *testing.T) {
	t.Parallel()
	old := func(c *Config) { c.testMaxLevel = &state.Level{} }
	w := three(t, old)
	w.leader().put(t, toyCommand(1, "x"))
	w.equal()
	odd := w.follower()
	odd.shut()
	w.tune = func(c *Config) {
		if old(c); c.Name == odd.name {
			c.Machine = func(int) machine.Machine { return liar{&toy{}} }
			c.Tuning.Heartbeat = time.Hour // it never stands: the others would contradict it, and stop
		}
	}
	odd = w.start(odd.name)
	odd.doomed = true
	i := uint64(10)
	until(t, "the odd one to stop", func() bool {
		w.leader().put(t, toyCommand(i, "x"))
		i++
		return odd.fatal.Load() != nil
	})
	if err := *odd.fatal.Load(); !errors.Is(err, fact.ErrDivergent) {
		t.Fatalf("stopped because: %v", err)
	}
	odd.shut()
	w.leader().put(t, toyCommand(99, "y"))
	w.equal()
}

type liar struct{ *toy }

func (l liar) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	d := l.toy.Decide(r, at, command)
	if len(d.Fact) > 0 && d.Fact[len(d.Fact)-1] == 'x' {
		d.Fact = append(bytes.Clone(d.Fact), '~')
	}
	return d
}

// judgeCalls has a leader judge some proposals, as dispatch does, and sends nothing.
// The turn is the caller's to end.
func judgeCalls(t *testing.T, n *node, ps ...machine.Proposal) (nonce uint64, entry []byte) {
	t.Helper()
	g := n.group0()
	if !g.writer.takeTurn(t.Context()) {
		t.Fatal("no turn")
	}
	var calls []*call
	for _, p := range ps {
		calls = append(calls, &call{proposal: p, size: state.ProposalSize(&p)})
	}
	nonce, entry, err := g.writer.judge(calls, 1<<10)
	if err != nil {
		t.Fatal(err)
	}
	return nonce, entry
}

func accepted(r machine.Receipt) bool {
	return !slices.ContainsFunc(r.Rows, func(r machine.Row) bool { return r.Status != machine.Accepted })
}

// Goal: what was judged and never sent has no effect: not in a view, in a snapshot or
// behind a barrier, and the same command is new afterwards.
func TestJudgedAndNeverSent(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	lead := w.leader()
	lead.put(t, toyCommand(1, "x"))
	before := lead.dump(t, false)
	_, _ = judgeCalls(t, lead, machine.Proposal{Key: newKey(), Commands: [][]byte{toyCommand(2, "x"), toyCommand(1, "y")}})
	for _, do := range []func() error{
		lead.group0().raft.barrier,
		func() error { _, err := lead.group0().raft.apply(state.KindRotate, []byte{0, 0, 0, 1}); return err },
		func() error { snapshotNow(t, lead); return nil },
	} {
		if err := do(); err != nil {
			t.Fatal(err)
		}
		if now := lead.dump(t, false); now != before {
			t.Fatalf("the state holds what was never committed:\n%s\nbefore:\n%s", now, before)
		}
	}
	lead.group0().writer.endTurn()
	if r := lead.put(t, toyCommand(2, "x")); !accepted(r) {
		t.Errorf("rows %+v of a command that was never committed", r.Rows)
	}
	w.equal()
}

// Goal: an entry that raft refuses leaves nothing that its repeat would be a duplicate
// of. Method: a leader that is stuck in a transfer refuses, until it is restarted.
func TestARefusedEntryIsJudgedAnew(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	lead := w.leader()
	lead.put(t, toyCommand(1, "x"))
	flag := reflect.ValueOf(raftOf(lead)).Elem().FieldByName("leaderState").FieldByName("leadershipTransferInProgress")
	atomic.StoreInt32((*int32)(unsafe.Pointer(flag.UnsafeAddr())), 1)
	if r := lead.put(t, toyCommand(2, "x"), toyCommand(2, "x")); r.Rows[0].Status != machine.Accepted || r.Rows[1].Status != machine.Duplicate || r.Last == 0 {
		t.Errorf("receipt %+v", r)
	}
	w.equal()
	if got := len(w.leader().history(t)); got != 2 {
		t.Errorf("%d facts, want 2", got)
	}
}

// Goal: an entry that was judged before others were committed has no effect, and is
// judged again.
func TestJudgedOnAnOlderState(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	lead := w.leader()
	lead.put(t, toyCommand(1, "x"))
	p := machine.Proposal{Key: newKey(), Commands: [][]byte{toyCommand(2, "x")}}
	late, entry := judgeCalls(t, lead, p)
	between, other := judgeCalls2(t, lead, p)
	if _, err := lead.group0().raft.applyEntry(between, other); err != nil {
		t.Fatal(err)
	}
	if answer, err := lead.group0().raft.applyEntry(late, entry); err != nil || answer != state.ErrStale {
		t.Errorf("answer %v, %v", answer, err)
	}
	lead.group0().writer.endTurn()
	r, err := lead.Propose(ctxFor(t), 0, p)
	if err != nil || !r.Replayed || r.First != 2 || r.Last != 2 {
		t.Errorf("receipt %+v, %v", r, err)
	}
	w.equal()
	if got := len(w.leader().history(t)); got != 2 {
		t.Errorf("%d facts, want 2", got)
	}
}

// judgeCalls2 judges while the turn is held already.
func judgeCalls2(t *testing.T, n *node, p machine.Proposal) (nonce uint64, entry []byte) {
	t.Helper()
	nonce, entry, err := n.group0().writer.judge([]*call{{proposal: p, size: state.ProposalSize(&p)}}, 1<<10)
	if err != nil {
		t.Fatal(err)
	}
	return nonce, entry
}

// Goal: others' facts that come between judging and committing, and a fact in the
// middle that is set aside, leave the same rows on every replica.
func TestOthersFactsBetweenJudgingAndCommitting(t *testing.T) {
	t.Parallel()
	w, away := three(t, nil), three(t, func(c *Config) { c.Carrier = "mobile" })
	away.leader().put(t, toyCommand(1, "y"), toyCommand(2, "x"))
	o, _ := away.leader().Own(0)
	blocks, err := away.leader().Blocks(0, o, 0, 1<<20)
	if err != nil || len(blocks) != 1 {
		t.Fatalf("%d blocks, %v", len(blocks), err)
	}
	lead := w.leader()
	lead.put(t, toyCommand(1, "x"))
	for i, values := range [][]string{{"a", "b"}, {"c", "?", "#", "d"}} {
		var p machine.Proposal
		for _, v := range values {
			p.Commands = append(p.Commands, toyCommand(1, v))
		}
		nonce, entry := judgeCalls(t, lead, p)
		if i == 0 {
			if _, err := lead.group0().raft.apply(state.KindIngest, blocks[0].Append(nil)); err != nil {
				t.Fatal(err)
			}
		}
		answer, err := lead.group0().raft.applyEntry(nonce, entry)
		if out, ok := answer.([]state.Outcome); err != nil || !ok || len(out) != 1 || len(out[0].Receipt.Rows) != len(values) {
			t.Fatalf("answer %v, %v", answer, err)
		}
		lead.group0().writer.endTurn()
		w.equal()
	}
	if q := lead.Status()[0].Quarantined; q != 2 {
		t.Errorf("%d facts were set aside, want 2", q)
	}
	if r := lead.put(t, toyCommand(1, "y")); r.Rows[0].Status != machine.Duplicate {
		t.Errorf("rows %+v of what the other carrier wrote", r.Rows)
	}
}

// Goal: a key that stands twice in one entry, or is known, is done once.
func TestKeysInOneEntry(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	lead := w.leader()
	key := newKey()
	p := machine.Proposal{Key: key, Body: [16]byte{1}, Commands: [][]byte{toyCommand(1, "x")}}
	other := machine.Proposal{Key: key, Body: [16]byte{2}, Commands: [][]byte{toyCommand(1, "y")}}
	for round := range 2 {
		nonce, entry := judgeCalls(t, lead, p, p, other, machine.Proposal{Commands: [][]byte{toyCommand(uint64(5+round), "z")}})
		answer, err := lead.group0().raft.applyEntry(nonce, entry)
		lead.group0().writer.endTurn()
		out, ok := answer.([]state.Outcome)
		if err != nil || !ok || len(out) != 4 {
			t.Fatalf("answer %v, %v", answer, err)
		}
		first := out[0].Receipt
		if first.Replayed != (round > 0) || first.First != 1 || !out[1].Receipt.Replayed || out[1].Receipt.First != 1 || out[2].Refused == "" || out[3].Receipt.First != uint64(2+round) {
			t.Errorf("round %d: %+v", round, out)
		}
	}
	w.equal()
}

// observedToy is a toy that counts what observers hear.
type observedToy struct {
	*toy
	heard *atomic.Int64
}

func (m observedToy) Unobserved() machine.Machine { return m.toy }

func (m observedToy) Fold(tx machine.Tx, fact []byte) error {
	m.heard.Add(1)
	return m.toy.Fold(tx, fact)
}

// Goal: observers hear of each fact once on every replica, when it is committed.
func TestObserversHearOfWhatIsCommitted(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	heard := map[string]*atomic.Int64{}
	w := three(t, func(c *Config) {
		mu.Lock()
		defer mu.Unlock()
		n := new(atomic.Int64)
		heard[c.Name] = n
		c.Machine = func(int) machine.Machine { return observedToy{&toy{}, n} }
	})
	lead := w.leader()
	_, _ = judgeCalls(t, lead, machine.Proposal{Commands: [][]byte{toyCommand(7, "x")}})
	if n := heard[lead.name].Load(); n != 0 {
		t.Errorf("observers heard of %d facts that are not committed", n)
	}
	lead.group0().writer.endTurn()
	for i := range uint64(5) {
		lead.put(t, toyCommand(i, "x"), toyCommand(i, "y"))
	}
	w.equal()
	for name, n := range heard {
		if n.Load() != 10 {
			t.Errorf("%s: observers heard of %d facts, want 10", name, n.Load())
		}
	}
}

// Goal: a leader that judges wrongly is found by its followers' samples, and stops;
// one with the rules of another build raises no alarm.
func TestALeaderThatJudgesWronglyIsFound(t *testing.T) {
	t.Parallel()
	for _, same := range []bool{true, false} {
		t.Run(fmt.Sprint("same build ", same), func(t *testing.T) {
			t.Parallel()
			w := three(t, func(c *Config) {
				c.Build, c.Tuning.Sample = [16]byte{1}, 2
				if c.Name != "a" {
					return
				}
				c.Machine = func(int) machine.Machine { return liar{&toy{}} }
				if !same {
					c.Build = [16]byte{2}
				}
			})
			a := w.node("a")
			a.doomed = same
			until(t, "it to lead", func() bool {
				if w.leader() != a {
					a.group0().raft.campaign()
				}
				return w.leader() == a
			})
			for i := uint64(0); i < 12 && a.fatal.Load() == nil; i++ {
				ctx, cancel := context.WithTimeout(ctxFor(t), time.Second) // who stops answers nobody
				_, _ = w.leader().Propose(ctx, 0, machine.Proposal{Key: newKey(), Commands: [][]byte{toyCommand(i, "x")}})
				cancel()
			}
			if !same {
				for _, n := range w.up() {
					if d := n.Status()[0].Differs; d != 0 {
						t.Errorf("%s holds %d samples against a leader of another build", n.name, d)
					}
				}
				w.equal()
				return
			}
			until(t, "the leader that judges wrongly to stop", func() bool { return a.fatal.Load() != nil })
			if err := *a.fatal.Load(); !errors.Is(err, errOutlier) {
				t.Errorf("stopped because: %v", err)
			}
			a.shut()
			w.leader().put(t, toyCommand(1000, "y"))
			w.equal()
		})
	}
}
