package replica

import (
	"context"
	"errors"
	"maps"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/pace"
	"qianma/cluster/replica/state"
)

// ingest commits blocks of other origins here. Repeats are dropped before they reach the log; gaps
// and contradictions are refused, and the blocks before them are committed, because the sender may
// have nothing else to send.
func (c *otherCarrier) ingest(ctx context.Context, blocks []fact.Block) error {
	at := maps.Clone(c.fsm.Marks())
	var payload []byte
	var refused error
	for i := range blocks {
		b := &blocks[i]
		err := b.Follows(at[b.Origin])
		if errors.Is(err, fact.ErrRepeat) {
			continue
		}
		if err != nil {
			refused = err
			break
		}
		// The digest is verified when the entry is applied. Here only the order is checked, using
		// the digest that the next block expects.
		at[b.Origin] = fact.Mark{Seq: b.Last(), Digest: nextPrev(blocks[i+1:], b)}
		if len(payload) > 0 && len(payload)+len(b.Body) > c.limit.next() {
			start := time.Now()
			if err := c.ingestEntry(ctx, payload); err != nil {
				return err
			}
			c.yieldToWrites(time.Since(start))
			payload = payload[:0:0]
		}
		payload = b.Append(payload)
	}
	if len(payload) == 0 {
		return refused
	}
	return errors.Join(refused, c.ingestEntry(ctx, payload))
}

// yieldToWrites pauses between two ingest entries for as long as the last one took, if a local
// write is queued or in flight. An entry keeps using disk and CPU after it commits, also on the
// other replicas.
func (c *otherCarrier) yieldToWrites(took time.Duration) {
	if c.writes.isBusy() {
		c.metrics.yields.Inc()
		_ = pace.Rest(c.ctx, pace.Share{Least: 0.5, Most: 0.5, MaxRest: ingestTime}, took)
	}
}

// nextPrev is the digest that the next block of the same origin claims for b.
func nextPrev(rest []fact.Block, b *fact.Block) fact.Digest {
	for i := range rest {
		if rest[i].Origin == b.Origin {
			return rest[i].Prev
		}
	}
	return fact.Digest{}
}

func (c *otherCarrier) ingestEntry(ctx context.Context, payload []byte) error {
	if !c.raft.leads() {
		return errNotLeader
	}
	release, err := c.writes.reserve(ctx)
	if err != nil {
		return err
	}
	defer release()
	start := time.Now()
	answer, err := c.raft.apply(state.KindIngest, payload)
	switch {
	case err == nil:
	case isNotWritten(err):
		return errNotLeader
	default:
		return outcomeUnknown(err)
	}
	if refused, ok := answer.(error); ok {
		return refused
	}
	c.limit.took(len(payload), time.Since(start))
	return nil
}
