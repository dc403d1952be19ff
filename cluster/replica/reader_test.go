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
