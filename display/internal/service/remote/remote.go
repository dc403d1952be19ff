// Package remote lets the answer to a decision wait for the other carrier. It knows nothing of
// what is decided. A Carrier is safe for concurrent use.
package remote

import (
	"context"
	"sync"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/rules"
)

const (
	// shareWait bounds how long an answer waits for the other carrier to hold a proposal or its
	// end, so that the next request may go to either.
	shareWait = time.Second
	// syncWait bounds how long a withdrawal then waits for what that carrier holds.
	syncWait = 2 * time.Second
)

// Carrier is the other one. No field may be left out.
type Carrier struct {
	Proposer machine.Proposer
	// Alone reports whether the province has no other carrier.
	Alone func() bool
	// Linked reports whether it is there and was heard lately.
	Linked func() bool
	// Sync waits until this process holds what it holds of a shard now, and reports whether it does.
	Sync func(ctx context.Context, shard int) bool
}

// Share waits for the carrier to hold a receipt's facts: as long as the request asks, else a
// moment. It returns the receipt with the level that was reached.
func (c *Carrier) Share(ctx context.Context, o web.Options, r machine.Receipt) machine.Receipt {
	wait := shareWait
	if o.Ack == machine.Replicated {
		wait = o.Wait
	} else if !c.Linked() {
		return r
	}
	o.Rest()
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	r.Level = c.Proposer.Await(ctx, r, machine.Replicated)
	return r
}

// Exchange waits a moment for the carrier to hold a receipt's facts, and then for this process
// to hold all that the carrier held before them.
func (c *Carrier) Exchange(ctx context.Context, r machine.Receipt) {
	if c.Share(ctx, web.Options{}, r).Level < machine.Replicated {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()
	var all sync.WaitGroup
	for shard := range c.Proposer.Shards() {
		all.Go(func() { c.Sync(ctx, shard) })
	}
	all.Wait()
}

// Confirm fetches what the carrier has decided, once it holds a withdrawal: it takes no approval
// after that, but may have taken one. If it cannot be asked, the receipt says so.
func (c *Carrier) Confirm(ctx context.Context, o web.Options, r machine.Receipt) machine.Receipt {
	r = c.Share(ctx, o, r)
	if c.Alone() {
		return r
	}
	ctx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()
	if r.Level < machine.Replicated || !c.Sync(ctx, rules.ListShard) {
		return web.Unconfirmed(r)
	}
	return r
}

// ConfirmAgain is Confirm for a withdrawal that is repeated, and whose receipt is not kept.
func (c *Carrier) ConfirmAgain(ctx context.Context, o web.Options) machine.Receipt {
	// A receipt without facts names only a shard, and is replicated when all that the shard holds is.
	shard := fact.Origin{Carrier: "any", Subsystem: "display", Shard: rules.ListShard}
	r := c.Confirm(ctx, o, machine.Receipt{Origin: shard.String(), Level: machine.Committed, Replayed: true})
	r.Origin = ""
	if o.Ack != machine.Replicated {
		r.Level = machine.Committed
	}
	return r
}

// Unasked is the receipt of a withdrawal that the carrier cannot be asked about.
func (c *Carrier) Unasked(r machine.Receipt) machine.Receipt {
	if c.Alone() {
		return r
	}
	return web.Unconfirmed(r)
}
