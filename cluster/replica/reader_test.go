package replica

import (
	"context"
	"testing"
	"time"

	"qianma/cluster/machine"
)

// watchedToy calls a function whenever it folds a committed fact.
type watchedToy struct {
	*toy
	notify func()
}

func (m watchedToy) Unobserved() machine.Machine { return m.toy }

func (m watchedToy) Fold(tx machine.Tx, fact []byte) error {
	m.notify()
	return m.toy.Fold(tx, fact)
}

// Goal: whoever hears of a fact and then opens a linearizable view sees that fact.
// Method: the fold waits for the attempt to open the view, so the attempt must not succeed.
func TestAViewIsNotOlderThanANotification(t *testing.T) {
	t.Parallel()
	folding, resume := make(chan struct{}, 3), make(chan struct{})
	notify := func() {
		select {
		case folding <- struct{}{}:
		default:
		}
		<-resume
	}
	w := three(t, func(c *Config) { c.Machine = func(int) machine.Machine { return watchedToy{&toy{}, notify} } })
	lead := w.leader()
	go func() {
		defer close(resume)
		for range 3 { // every replica is folding
			<-folding
		}
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		if v, err := lead.View(ctx, 0, true); err == nil {
			t.Error("a view was opened without the fact")
			_ = v.Close()
		}
	}()
	lead.put(t, toyCommand(1, "x"))
	if lead.dump(t, true) == "" {
		t.Error("the fact is missing after its fold")
	}
}

// Goal: a linearizable read at a follower sees the last write, and adds no entry to the log.
func TestAReadAtAFollowerWritesNoEntry(t *testing.T) {
	t.Parallel()
	w := three(t, nil)
	for i := range 20 {
		lead, follower := w.leader(), w.follower()
		lead.put(t, toyCommand(uint64(i), "x"))
		term, before := raftOf(lead).CurrentTerm(), raftOf(lead).LastIndex()
		if got, want := follower.dump(t, true), lead.dump(t, true); got != want {
			t.Fatalf("after write %d, the follower shows %q and the leader %q", i, got, want)
		}
		added, sameLeader := raftOf(lead).LastIndex()-before, raftOf(lead).CurrentTerm() == term
		if sameLeader && added > 0 {
			t.Fatalf("the read after write %d added %d entries", i, added)
		}
	}
}
