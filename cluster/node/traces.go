package node

import (
	"context"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/machine"
)

// Traced wraps a sink so that each fact gets a span once the sink has taken it. The span is named
// step, and lasts from the fact's commit until then.
func (b *Base) Traced(step string, sink feed.Sink) feed.Sink {
	if b.Traces == nil {
		return sink
	}
	return tracedSink{sink, b, step}
}

type tracedSink struct {
	feed.Sink
	base *Base
	step string
}

// Fold implements feed.Sink.
func (s tracedSink) Fold(ctx context.Context, blocks []fact.Block) error {
	had := s.Sink.Marks()
	if err := s.Sink.Fold(ctx, blocks); err != nil {
		return err
	}
	now := s.base.Clock.Now()
	for i := range blocks {
		b := &blocks[i]
		if b.Last() <= had[b.Origin].Seq {
			continue // a repeat
		}
		_ = b.Facts(func(_ uint64, f []byte) bool { // the sink has read it
			s.base.Traces.Took(s.step, f, time.Unix(0, b.Stamp), now)
			return true
		})
	}
	return nil
}

// tracedProposer records a span for each command that is committed through it.
type tracedProposer struct {
	machine.Proposer
	base *Base
}

// Propose implements machine.Proposer.
func (p tracedProposer) Propose(ctx context.Context, shard int, what machine.Proposal) (machine.Receipt, error) {
	begun := p.base.Clock.Now()
	receipt, err := p.Proposer.Propose(ctx, shard, what)
	if receipt.Replayed {
		return receipt, err
	}
	now := p.base.Clock.Now()
	for i, command := range what.Commands {
		if err != nil || receipt.Rows[i].Status == machine.Accepted || receipt.Rows[i].Status == machine.Conflicts {
			p.base.Traces.Committed(command, begun, now, err)
		}
	}
	return receipt, err
}
