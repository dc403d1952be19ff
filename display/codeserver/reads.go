package codeserver

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/internal/codepath"
)

const (
	// syncsMax bounds the requests that wait for a display, so that a slow display holds up few.
	syncsMax     = 16
	syncTimeout  = time.Second
	syncInterval = 10 * time.Millisecond
)

var (
	errReadOnly    = problem.New(problem.Unavailable, "a code server writes nothing", "ask a display")
	errUnconfirmed = problem.New(problem.Unavailable, "no display has confirmed in time that this code server has the newest facts", "ask a display")
)

// AsOf implements Facts.
func (f *follower) AsOf() (newest, others time.Time) { return f.freshness.asOf() }

// View implements machine.Proposer. Before a linearizable view, all shards catch up with the carriers
// that are reachable. It fails if none is reachable.
func (f *follower) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	if linearizable && !f.catchUp(ctx, 1) {
		return nil, errUnconfirmed
	}
	return f.Mirror.View(shard)
}

// Sync implements Facts.
func (f *follower) Sync(ctx context.Context) bool { return f.catchUp(ctx, len(f.carriers)) }

// catchUp waits until the mirror has every write that the reachable carriers have acknowledged, and
// reports whether it does. It fails at once if fewer than carriersMin are reachable.
func (f *follower) catchUp(ctx context.Context, carriersMin int) bool {
	displays := *f.reachable.Load()
	if len(displays) < carriersMin {
		return false
	}
	select {
	case f.syncs <- struct{}{}:
		defer func() { <-f.syncs }()
	default:
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	for _, display := range displays {
		r, err := f.ask(ctx, display, codepath.MethodNewest)
		if err != nil || !r.Known {
			return false
		}
		for !f.held().cover(r.Facts) {
			select {
			case <-f.base.Clock.After(syncInterval):
			case <-ctx.Done():
				return false
			}
		}
	}
	return true
}

// Propose implements machine.Proposer.
func (*follower) Propose(context.Context, int, machine.Proposal) (machine.Receipt, error) {
	return machine.Receipt{}, errReadOnly
}

// Claim implements machine.Proposer.
func (*follower) Claim(context.Context, [16]byte, [16]byte) error { return errReadOnly }

// Await implements machine.Proposer.
func (*follower) Await(context.Context, machine.Receipt, machine.Level, time.Time) machine.Level {
	return machine.None
}
