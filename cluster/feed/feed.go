// Package feed delivers committed facts from their origin to their followers. A follower ends with
// exactly the blocks that its sources hold: every block once, in order for each origin.
//
// The broker is unreliable: it may drop, repeat or reorder messages, lose its store, or be absent
// for ever. The sources are authoritative, and a follower that sees a gap, a stall or no broker
// pulls the missing range from them. Correctness never depends on the broker, which only makes
// delivery fast.
//
// Invariants for the sink: blocks of one origin arrive in order, and each extends the sink's mark.
// A block that contradicts the sink's facts is reported and never folded. There is no order between
// origins. A follower calls its sink from one goroutine.
//
// The package handles blocks and marks. It does not interpret or store facts, and depends on no
// particular broker.
//
// # Publishing
//
// A publication costs both brokers and the other carrier's replicas an fsync, whatever its size. The publisher
// therefore pauses for 100 ms after each, or 175 ms after 50 facts or more, which caps a shard at about 23 MiB/s. With
// four or more shards, all publishers wake together every 240 ms, which caps a shard at 17 MiB/s. If the broker lags by
// over 200,000 facts, the publisher skips ahead.
//
// # Following
//
// A follower polls its sources once a second, which detects a stalled broker, measures freshness and compares digests.
// In these cases it does more:
//
//   - A gap precedes a new block: pulls after 20 ms, unless the broker fills the gap.
//   - A source is ahead, and the broker should deliver the blocks: pulls after 300 ms, or 540 ms with four or more
//     shards, and marks the topic as stalled.
//   - The topic is stalled, or there is no broker: polls the sources every 150 ms and pulls at once.
//   - An origin has a later incarnation, and for 30 s no source has offered facts that it announced: logs them as lost,
//     and stops counting them as lag.
//
// # A narrow link
//
// A fact crosses the link about once: a backlog is pulled by the shard's leader alone. Each subsystem pulls over its
// own connections, so restrictions do not queue behind tests.
//
//   - The publisher's window: the broker has one queue for all subsystems. A publisher may be ahead of the other
//     carrier's watermark by what that carrier confirmed in the last 2 s, or by its shard's part of 512 KiB. Beyond
//     that it skips blocks, and followers at both carriers poll.
//   - The size of a pull: a pull across the link asks for what arrives in about a second, from 16 KiB to 2 MiB. Its
//     time limit is 30 s and doubles after a timeout, because a block cannot be split.
//   - Read models: they pull from their own carrier's replicas. They cross the link if those replicas are down or
//     leaderless, or bring nothing for 15 s (code servers: 5 s).
package feed

import (
	"context"
	"fmt"

	"qianma/cluster/fact"
)

// Topic is one ordered stream in the broker: the facts of one shard of one subsystem at one
// carrier, of all incarnations.
type Topic struct {
	Carrier   string
	Subsystem string
	Shard     int
}

// TopicOf is the topic an origin publishes to.
func TopicOf(o fact.Origin) Topic { return Topic{o.Carrier, o.Subsystem, int(o.Shard)} }

// String is "unicom/nucleic/0".
func (t Topic) String() string { return fmt.Sprintf("%s/%s/%d", t.Carrier, t.Subsystem, t.Shard) }

// Source holds committed blocks and serves ranges of them. It is a replica of the origin, or a
// replica at the other carrier that has ingested them. Implementations are safe for concurrent use
// and honour ctx.
type Source interface {
	// Catalog returns the source's mark for each origin, and the time up to which it vouches that
	// they are complete.
	Catalog(ctx context.Context) (fact.Catalog, error)
	// Pull returns the blocks of o after sequence number after, in order and without a gap, up to
	// about maxBytes and at least one if there is one. No blocks and no error means the source
	// holds nothing newer. The caller may keep the blocks.
	Pull(ctx context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)
}

// Sink receives a follower's blocks.
type Sink interface {
	// Marks returns the sink's mark for each origin, including every block that Fold has accepted.
	// The caller owns the map. It must be fast.
	Marks() map[fact.Origin]fact.Mark
	// Fold takes blocks in order per origin. When it returns nil they are durable, or the sink will
	// answer Marks without them after a crash. When it fails any part may have been taken: the
	// follower asks Marks again and repeats the missing blocks. The sink may keep the blocks.
	Fold(ctx context.Context, blocks []fact.Block) error
}

// HashedSink is a Sink that can use the digests which a follower of its own process has
// computed, and so hashes no block a second time.
type HashedSink interface {
	Sink
	// FoldHashed is Fold where sums[i] is blocks[i].Sum(). With nil sums it is Fold.
	FoldHashed(ctx context.Context, blocks []fact.Block, sums []fact.Digest) error
}

func foldInto(ctx context.Context, sink Sink, blocks []fact.Block, sums []fact.Digest) error {
	if hashed, ok := sink.(HashedSink); ok {
		return hashed.FoldHashed(ctx, blocks, sums)
	}
	return sink.Fold(ctx, blocks)
}

// Broker carries blocks from publishers to subscribers on a best-effort basis. Implementations are
// safe for concurrent use.
type Broker interface {
	// Publish carries blocks of one origin and returns when the broker has
	// stored them. After an error any part may have been stored; repeating is
	// harmless. A block too large for the broker is left out: its absence is a
	// gap like any other. Blocks are not kept after the call.
	Publish(ctx context.Context, blocks []fact.Block) error
	// Last is the sequence number of the last fact of the newest message the
	// broker holds of o; 0 when it holds none.
	Last(ctx context.Context, o fact.Origin) (uint64, error)
	// Subscribe calls fn with the blocks of a topic, from a little before now
	// on, until stop is called; fn is not called after stop has returned. fn
	// may keep the blocks, and may block: the broker then waits or skips. The
	// subscription outlives a broker that goes away and comes back. stop is
	// safe to call twice, but not from inside fn.
	Subscribe(ctx context.Context, carrier, subsystem string, shard int, fn func([]fact.Block)) (stop func(), err error)
}

// sizeOf estimates a block's size in a queue.
func sizeOf(b *fact.Block) int { return len(b.Body) + 128 }

// SizeOf estimates the size of blocks in a queue or a message.
func SizeOf(blocks []fact.Block) int {
	n := 0
	for i := range blocks {
		n += sizeOf(&blocks[i])
	}
	return n
}
