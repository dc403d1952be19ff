package replica

import (
	"maps"
	"testing"
	"time"

	"qianma/cluster/machine"
)

// Goal: a write that names no level waits for a carrier that reports, and not for a silent one.
func TestAWriteWaitsForTheOtherCarrierUnlessItIsSilent(t *testing.T) {
	t.Parallel()
	ctx, n := ctxFor(t), three(t, nil).leader()
	alone := n.put(t, toyCommand(1, "x"))
	if got := n.Await(ctx, alone, machine.ReplicatedUnlessSilent, time.Time{}); got != machine.Committed || ctx.Err() != nil {
		t.Fatalf("the other carrier is silent: %v, %v", got, ctx.Err())
	}

	before, r := maps.Clone(n.Marks(0)), n.put(t, toyCommand(2, "x"))
	n.PeerMark(0, before)
	reached := make(chan machine.Level)
	go func() { reached <- n.Await(ctx, r, machine.ReplicatedUnlessSilent, time.Time{}) }()
	later := n.put(t, toyCommand(3, "x")) // by now, a wait that had given up would be over
	until(t, "the marks to include the write", func() bool {
		o, _ := n.Own(0)
		return n.Marks(0)[o].Seq >= later.Last
	})
	n.PeerMark(0, n.Marks(0))
	if got := <-reached; got != machine.Replicated {
		t.Errorf("the other carrier reports: %v", got)
	}
}

// Goal: a deadline ends the wait for a carrier that never confirms, also for a receipt without new facts.
func TestADeadlineEndsTheWaitForTheOtherCarrier(t *testing.T) {
	t.Parallel()
	ctx, n := ctxFor(t), three(t, nil).leader()
	r := n.put(t, toyCommand(1, "x"))
	for _, r := range []machine.Receipt{r, {Origin: r.Origin}} {
		if got := n.Await(ctx, r, machine.Replicated, time.Now().Add(time.Millisecond)); got != machine.Committed || ctx.Err() != nil {
			t.Errorf("up to %d: %v, %v", r.Last, got, ctx.Err())
		}
	}
}
