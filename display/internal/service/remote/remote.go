// Package remote delays the response to a decision until the other carrier has the decision. It does not
// depend on the kind of decision. A Carrier is safe for concurrent use.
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
	// shareWait bounds the wait for the other carrier to store a proposal or its outcome. The wait lets a
	// client send its next request to either carrier.
	shareWait = time.Second
	// syncWait bounds the further wait for this process to receive the other carrier's facts.
	syncWait = 2 * time.Second
)

// Carrier represents the other carrier. All fields are required.
type Carrier struct {
	Proposer machine.Proposer
	// Alone reports whether the province has no other carrier.
	Alone func() bool
	// Linked reports whether the other carrier exists and has responded recently.
	Linked func() bool
	// Sync waits until this process has all of the other carrier's current facts in a shard, and reports
	// whether it succeeded.
	Sync func(ctx context.Context, shard int) bool
}

// Share waits until the other carrier has a receipt's facts, and returns the receipt with the level that
// was reached. It waits as the request asks. If that asks for no replication, it waits up to
// shareWait, and not at all during a partition.
func (c *Carrier) Share(ctx context.Context, options web.Options, r machine.Receipt) machine.Receipt {
	if options.Ack != machine.Replicated && !c.Linked() {
		return r
	}
	want, wait := machine.Replicated, shareWait
	if options.Ack >= machine.Replicated {
		want, wait = options.Ack, options.Wait
	}
	options.Rest()
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	r.Level = c.Proposer.Await(ctx, r, want, time.Time{})
	return r
}

// Exchange waits briefly until the other carrier has a receipt's facts, and then until this process has
// everything that the other carrier had by then.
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

// Confirm replicates a withdrawal, and then fetches the other carrier's decisions. That carrier accepts no
// approval once it has the withdrawal, but may have accepted an approval just before. If it is unreachable,
// the receipt is marked as unconfirmed.
func (c *Carrier) Confirm(ctx context.Context, options web.Options, r machine.Receipt) machine.Receipt {
	r = c.Share(ctx, options, r)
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

// ConfirmAgain is like Confirm, for the retry of a withdrawal whose receipt was not stored.
func (c *Carrier) ConfirmAgain(ctx context.Context, options web.Options) machine.Receipt {
	// A receipt without facts names only a shard. It counts as replicated once all facts of that shard are
	// replicated.
	shard := fact.Origin{Carrier: "any", Subsystem: "display", Shard: rules.ListShard}
	r := c.Confirm(ctx, options, machine.Receipt{Origin: shard.String(), Level: machine.Committed, Replayed: true})
	r.Origin = ""
	if options.Ack < machine.Replicated {
		r.Level = machine.Committed
	}
	return r
}
