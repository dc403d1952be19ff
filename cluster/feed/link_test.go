package feed_test

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/feed/feedtest"
)

// These tests run with the default settings, in simulated time.

// bubbleClock is the clock inside synctest.Test, where clock.Real would have a negative uptime.
type bubbleClock struct{ clock.Clock }

func (bubbleClock) Elapsed() time.Duration { return time.Since(time.Unix(0, 0)) }

var simulated = bubbleClock{clock.Real}

// narrowLink carries packets at a fixed rate, and shares it evenly among transfers.
type narrowLink struct {
	rate    int // bytes a second
	crossed atomic.Int64

	mu   sync.Mutex
	free time.Time
}

func (l *narrowLink) send(ctx context.Context, bytes int) error {
	for ; bytes > 0; bytes -= 4096 {
		packet := min(bytes, 4096)
		l.crossed.Add(int64(packet))
		l.mu.Lock()
		wait := max(0, time.Until(l.free)) + time.Duration(packet)*time.Second/time.Duration(l.rate)
		l.free = time.Now().Add(wait)
		l.mu.Unlock()
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// across is a source behind the link.
type across struct {
	feed.Source
	link *narrowLink
}

func (a across) Pull(ctx context.Context, o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	blocks, err := a.Source.Pull(ctx, o, after, maxBytes)
	if err != nil {
		return nil, err
	}
	return blocks, a.link.send(ctx, feed.SizeOf(blocks))
}

func (l *narrowLink) peer(s feed.Source) feed.Peer {
	return feed.Peer{Name: "far", Carrier: "unicom", Source: across{s, l}, Far: true}
}

// copyOf follows an origin into a new store.
func copyOf(t *testing.T, o fact.Origin, localWait time.Duration, sources ...feed.Peer) *feedtest.Store {
	sink := feedtest.NewStore()
	f, err := feed.OpenFollower(feed.FollowerConfig{Topics: topics(o), Sink: sink, Sources: sources, LocalWait: localWait, Clock: simulated})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return sink
}

func TestABacklogCrossesANarrowLinkOnce(t *testing.T) {
	for name, c := range map[string]struct{ rate, shards, blocks, facts int }{
		"2 Mbit/s":            {250_000, 12, 50, 100},
		"20 Mbit/s":           {2_500_000, 12, 200, 100},
		"blocks of 12 s each": {250_000, 12, 2, 2500},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				link, backlog := &narrowLink{rate: c.rate}, 0
				holders := map[fact.Origin][]*feedtest.Store{}
				for shard := range c.shards {
					o, source := feedtest.Origin("unicom", uint16(shard), 1), feedtest.NewStore()
					for range c.blocks {
						backlog += feed.SizeOf([]fact.Block{source.Grow(o, uint32(c.facts), 100)})
					}
					replica := peer("near", "mobile", copyOf(t, o, 0, link.peer(source)))
					for range 2 {
						holders[o] = append(holders[o], copyOf(t, o, 15*time.Second, replica, link.peer(source)))
					}
				}
				<-time.After(time.Duration(backlog) * time.Second / time.Duration(c.rate) * 5 / 4)
				for o, stores := range holders {
					if slices.ContainsFunc(stores, func(s *feedtest.Store) bool { return s.Marks()[o].Seq != uint64(c.blocks*c.facts) }) {
						t.Errorf("a read model is still behind on %s", o)
					}
				}
				if crossed := link.crossed.Load(); crossed != int64(backlog) {
					t.Errorf("%d bytes crossed for a backlog of %d", crossed, backlog)
				}
			})
		})
	}
}

func TestABlockThatOutlastsTheTimeoutArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, source := feedtest.Origin("unicom", 0, 1), feedtest.NewStore()
		block := source.Grow(o, 10_000, 100)
		sink := copyOf(t, o, 0, (&narrowLink{rate: 10_000}).peer(source))
		<-time.After(4 * time.Minute)
		if sink.Marks()[o] != block.Mark() {
			t.Error("the block never arrived")
		}
	})
}

// leaderless is a replica that vouches for nothing.
type leaderless struct{ feed.Source }

func (leaderless) Catalog(context.Context) (fact.Catalog, error) { return fact.Catalog{}, nil }

func TestAReadModelDoesNotDependOnItsCarriersReplicas(t *testing.T) {
	down := feedtest.NewStore()
	down.Fail = func(string) bool { return true }
	for name, c := range map[string]struct {
		replica feed.Source
		first   time.Duration
	}{
		"down":       {down, time.Second},
		"leaderless": {leaderless{feedtest.NewStore()}, time.Second},
		"stuck":      {feedtest.NewStore(), 17 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			o, source := feedtest.Origin("unicom", 0, 1), feedtest.NewStore()
			sink := copyOf(t, o, 15*time.Second, peer("near", "mobile", c.replica), (&narrowLink{rate: 250_000}).peer(source))
			for _, wait := range []time.Duration{c.first, 2 * time.Second} {
				block := source.Grow(o, 1, 100)
				<-time.After(wait)
				if sink.Marks()[o] != block.Mark() {
					t.Errorf("beside a replica that is %s, fact %d has not arrived", name, block.First)
				}
			}
		})
	}
}

func TestTheBrokerGetsNoBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, store := feedtest.Origin("unicom", 0, 1), feedtest.NewStore()
		store.Lead(o, true)
		var replicated atomic.Uint64
		p := publisher(t, feed.PublisherConfig{
			Outbox: store, Broker: NewMemory(0), WindowBytes: 32 << 10, Clock: simulated,
			Replicated: func(fact.Origin) uint64 { return replicated.Load() },
		})
		// upload commits 10,000 facts in ten seconds, and returns how many were published. A carrier
		// that is reachable stays half a second behind, which is more than WindowBytes.
		upload := func(reachable bool) uint64 {
			before := p.Status().Facts
			for range 100 {
				if seq := store.Marks()[o].Seq; reachable {
					replicated.Store(seq - min(seq, 500))
				}
				store.Grow(o, 100, 100)
				<-time.After(100 * time.Millisecond)
			}
			return p.Status().Facts - before
		}
		for range 2 {
			upload(true)
			if n := upload(true); n != 10_000 {
				t.Errorf("%d facts were published while the other carrier kept up", n)
			}
			if n := upload(false); n > 1000 {
				t.Errorf("%d facts were queued behind a partition", n)
			}
		}
	})
}

func TestARestartDoesNotHideAPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, source, sink := feedtest.Origin("unicom", 0, 1), feedtest.NewStore(), feedtest.NewStore()
		sink.Give(source.Grow(o, 1, 10))
		sink.Give(source.Grow(feedtest.Origin("unicom", 0, 2), 1, 10)) // it retires the first incarnation
		source.Fail = func(string) bool { return true }
		reg := prometheus.NewRegistry()
		follow(t, feed.FollowerConfig{Topics: topics(o), Sink: sink, Sources: []feed.Peer{new(narrowLink).peer(source)}, Metrics: reg, Clock: simulated})
		<-time.After(90 * time.Second)
		families, err := reg.Gather()
		age := 0.0
		for _, f := range families {
			if f.GetName() == "qianma_feed_other_carrier_age_seconds" {
				age = f.Metric[0].Gauge.GetValue()
				if len(f.Metric) != 1 {
					t.Errorf("a retired incarnation has an age: %v", f.Metric)
				}
			}
		}
		if err != nil || age != 90 {
			t.Errorf("the age is %v s: %v", age, err)
		}
	})
}
