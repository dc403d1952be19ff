package node

import (
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"time"

	"qianma/cluster/broker"
	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/replica"
	"qianma/cluster/topology"
)

// Gather is how long facts may collect at each step on their way to the other
// carrier and to the middle stores. Each step adds it once at most to the time
// until a fact is visible, and under load it saves most of the cost of moving
// one.
const Gather = 100 * time.Millisecond

// publishInterval is the interval at which a subsystem's shards publish together, or 0 if each has its own pace. A publication costs
// fsyncs, a raft entry at the other carrier and a dozen messages, however few facts it has.
func publishInterval(shards int) time.Duration {
	if shards < replica.ManyShards {
		return 0
	}
	return 240 * time.Millisecond
}

// StallDelay is how long a follower of a subsystem waits for the broker before it pulls.
func (b *Base) StallDelay(subsystem string) time.Duration {
	return 300*time.Millisecond + publishInterval(b.Topology.ShardsOf(subsystem))
}

// windowBytes is how many bytes a subsystem may have in flight in the broker on a link of unknown
// speed: two seconds at 2 Mbit/s.
const windowBytes = 512 << 10

// shardFeed moves the facts of one shard while this node leads it. It publishes them to the broker,
// ingests the other carriers' facts, and reports its marks back.
type shardFeed struct {
	node      *Node
	shard     int
	topic     string
	publisher *feed.Publisher
	open      func() (*feed.Follower, error) // follow, except in tests
	follower  atomic.Pointer[feed.Follower]  // nil while this node does not lead
	reporters map[string]chan struct{}       // by peer; closing a channel stops its reporter; owned by the caller of startReporters
}

func (n *Node) openFeed(shard int) (*shardFeed, error) {
	l := &shardFeed{node: n, shard: shard, topic: fmt.Sprintf("%s/%d", n.Config.Subsystem, shard)}
	l.open = l.follow
	if n.Broker != nil {
		cfg := feed.PublisherConfig{
			Outbox: outbox{n.Replica, shard}, Broker: n.Broker,
			Clock: n.Clock, Logger: n.Log, Metrics: n.Web.Metrics(), Name: l.topic, Gather: Gather, Interval: publishInterval(n.Replica.Shards()),
		}
		if len(n.Topology.Others(n.Config.Carrier)) > 0 {
			cfg.Replicated = func(o fact.Origin) uint64 { return n.Replica.PeerHolds(shard, o) }
			cfg.WindowBytes = windowBytes / n.Replica.Shards()
		}
		var err error
		if l.publisher, err = feed.OpenPublisher(cfg); err != nil {
			return nil, err
		}
	}
	n.wg.Go(l.lead)
	// Maintain the broker only if this carrier has no backbone to do it. One shard of each
	// subsystem is enough.
	if n.jetStream != nil && shard == 0 && len(n.Topology.Select(n.Config.Carrier, "backbone")) == 0 {
		n.wg.Go(l.maintainBroker)
	}
	return l, nil
}

func (l *shardFeed) close() error {
	if l.publisher == nil {
		return nil
	}
	return l.publisher.Close()
}

// A follower that cannot be opened is retried on a timer, with exponential back-off. Waiting for a
// change would not do, because nothing may be committed here until the follower runs.
const (
	followRetryMin = 100 * time.Millisecond
	followRetryMax = 10 * time.Second
)

// lead runs a follower of the other carriers while this node leads the shard, because only a leader
// can ingest facts.
func (l *shardFeed) lead() {
	defer l.stopFollower()
	wait := followRetryMin
	for {
		changed := l.node.Replica.Changed(l.shard)
		_, leads := l.node.Replica.Leader(l.shard)
		var again <-chan time.Time
		switch {
		case !leads:
			l.stopFollower()
			wait = followRetryMin
		case l.follower.Load() == nil:
			f, err := l.open()
			l.follower.Store(f)
			if err != nil {
				l.log("follower", err)
				again, changed = l.node.Clock.After(wait), nil
				wait = min(2*wait, followRetryMax)
			}
		}
		select {
		case <-changed:
		case <-again:
		case <-l.node.stop:
			return
		}
	}
}

// maintainInterval is the interval between checks of the broker.
const maintainInterval = 5 * time.Second

// maintainBroker keeps the broker's streams from the other carriers working while this node leads.
func (l *shardFeed) maintainBroker() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	l.node.wg.Go(func() { <-l.node.stop; cancel() })
	var k *broker.Keeper
	for {
		switch _, leads := l.node.Replica.Leader(l.shard); {
		case !leads:
			k = nil
		case k == nil:
			k = l.node.jetStream.Keeper(broker.KeeperConfig{})
		}
		if k != nil {
			if err := k.Keep(ctx); err != nil {
				l.node.Log.Debug("tending the road", "error", err)
			}
			if err := l.node.jetStream.EmptyIfSwept(ctx, catalog.Governor); err != nil && ctx.Err() == nil {
				l.node.Log.Warn("deleted facts stay in NATS until they expire there; allow this process to purge its streams", "error", err)
			}
		}
		select {
		case <-l.node.Clock.After(maintainInterval):
		case <-l.node.stop:
			return
		}
	}
}

// stopFollower stops the follower, if one runs.
func (l *shardFeed) stopFollower() {
	if f := l.follower.Swap(nil); f != nil {
		l.log("follower", f.Close())
	}
}

func (l *shardFeed) log(part string, err error) {
	if err != nil {
		l.node.Log.Warn("moving facts", "line", l.topic, "part", part, "error", err)
	}
}

// follow opens a follower that ingests the facts of every other origin of this shard, including
// this carrier's former incarnations.
func (l *shardFeed) follow() (*feed.Follower, error) {
	n := l.node
	others := n.Topology.Others(n.Config.Carrier)
	if len(others) == 0 {
		return nil, nil
	}
	cfg := feed.FollowerConfig{
		Name: l.topic, Broker: n.Broker, Sink: n.Traced("replicate", ingest{n.Replica, l.shard}), Want: l.foreign, SourcesNow: l.sources,
		Clock: n.Clock, Logger: n.Log, Metrics: n.Web.Metrics(), Gather: Gather, StallDelay: n.StallDelay(n.Config.Subsystem),
		Own: func() (fact.Origin, bool) { return n.Replica.Own(l.shard) },
	}
	for _, carrier := range others {
		cfg.Topics = append(cfg.Topics, feed.Topic{Carrier: carrier, Subsystem: n.Config.Subsystem, Shard: l.shard})
	}
	return feed.OpenFollower(cfg)
}

func (l *shardFeed) sources() (all []feed.Peer) {
	n := l.node
	for _, carrier := range n.Topology.Others(n.Config.Carrier) {
		all = append(all, n.Sources(carrier, n.Config.Subsystem, l.shard)...)
	}
	// A read model at this carrier may have pulled facts from the other carrier just before that
	// carrier was destroyed, and before we pulled them (feed.Tail).
	for _, reader := range catalog.Followers(n.Config.Subsystem) {
		all = append(all, n.Sources(n.Config.Carrier, reader, l.shard)...)
	}
	return all
}

// foreign reports whether this shard ingests an origin: it has the same subsystem and shard, and is
// not the origin that this group is writing.
func (l *shardFeed) foreign(o fact.Origin) bool {
	own, known := l.node.Replica.Own(l.shard)
	return known && o != own && o.Subsystem == l.node.Config.Subsystem && int(o.Shard) == l.shard
}

// Sources are the processes that hold a shard at a carrier now, as places to pull its facts from.
func (b *Base) Sources(carrier, subsystem string, shard int) []feed.Peer {
	var out []feed.Peer
	for _, p := range b.Current().Holders(carrier, subsystem, shard) {
		source := replica.Remote{Calls: b.Calls, Process: p.Name, Shard: shard}
		out = append(out, feed.Peer{Name: p.Name, Carrier: p.Carrier, Source: source, Far: p.Carrier != b.Config.Carrier})
	}
	return out
}

// outbox adapts one shard to feed's publisher.
type outbox struct {
	r     *replica.Replica
	shard int
}

func (o outbox) Own() (fact.Origin, bool) {
	if _, leads := o.r.Leader(o.shard); !leads {
		return fact.Origin{}, false
	}
	return o.r.Own(o.shard)
}

func (o outbox) Marks() map[fact.Origin]fact.Mark { return maps.Clone(o.r.Marks(o.shard)) }

func (o outbox) Blocks(origin fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	return o.r.Blocks(o.shard, origin, after, maxBytes)
}

func (o outbox) Changed() <-chan struct{} { return o.r.Changed(o.shard) }

// ingest adapts one shard to feed.Sink, to receive other origins' facts.
type ingest struct {
	r     *replica.Replica
	shard int
}

func (i ingest) Marks() map[fact.Origin]fact.Mark { return maps.Clone(i.r.Marks(i.shard)) }

func (i ingest) Fold(ctx context.Context, blocks []fact.Block) error {
	return i.r.Ingest(ctx, i.shard, blocks)
}

// Timing of the reports of our marks to other carriers. reportInterval adds to the latency of
// `replicated`, and reportRepeat makes up for a lost report.
const (
	reportInterval = 20 * time.Millisecond
	reportRepeat   = time.Second
	reportTimeout  = 2 * time.Second
)

// startReporters runs exactly one reporter for each holder of the shard at the other carriers.
func (l *shardFeed) startReporters(t *topology.Topology) {
	before := l.reporters
	l.reporters = map[string]chan struct{}{}
	for _, carrier := range t.Others(l.node.Config.Carrier) {
		for _, p := range t.Holders(carrier, l.node.Config.Subsystem, l.shard) {
			end, runs := before[p.Name]
			if !runs {
				end = make(chan struct{})
				l.node.wg.Go(func() { l.report(p.Name, carrier, end) })
			}
			l.reporters[p.Name] = end
			delete(before, p.Name)
		}
	}
	for _, end := range before {
		close(end)
	}
}

// report tells one replica at another carrier how far this shard holds that carrier's facts, while
// this node leads it. Each replica there has a reporter of its own: any of them may have a caller
// that waits for `replicated`, and a paused replica must not delay the reports to the others.
func (l *shardFeed) report(peer, carrier string, end <-chan struct{}) {
	told := map[fact.Origin]fact.Mark{}
	var last time.Time
	var next time.Duration // a clock.Elapsed value: no report is sent before it
	for {
		changed := l.node.Replica.Changed(l.shard)
		var repeat <-chan time.Time
		if _, leads := l.node.Replica.Leader(l.shard); leads {
			now := l.node.Clock.Now()
			marks := l.marksOf(carrier)
			if !maps.Equal(marks, told) || now.Sub(last) >= reportRepeat {
				if wait := next - l.node.Clock.Elapsed(); wait > 0 {
					if !l.pause(end, nil, l.node.Clock.After(wait)) {
						return
					}
					continue
				}
				l.sendMarks(peer, marks)
				next = l.node.Clock.Elapsed() + reportInterval
				told, last = marks, now
			}
			repeat = l.node.Clock.After(reportRepeat)
		}
		if !l.pause(end, changed, repeat) {
			return
		}
	}
}

func (l *shardFeed) marksOf(carrier string) map[fact.Origin]fact.Mark {
	marks := maps.Clone(l.node.Replica.Marks(l.shard))
	maps.DeleteFunc(marks, func(o fact.Origin, _ fact.Mark) bool { return o.Carrier != carrier })
	return marks
}

// sendMarks sends one report. A lost report is repeated within a second, or at the next change.
func (l *shardFeed) sendMarks(peer string, marks map[fact.Origin]fact.Mark) {
	ctx, cancel := context.WithTimeout(context.Background(), reportTimeout)
	defer cancel()
	if _, err := l.node.Calls.Call(ctx, peer, methodMarks, encodeMarks(l.shard, marks)); err != nil {
		l.node.Log.Debug("a carrier was not told how far we hold its facts", "peer", peer, "error", err)
	}
}

// pause waits for a change or the time of a repeat; false when the reporter ends.
func (l *shardFeed) pause(end, changed <-chan struct{}, repeat <-chan time.Time) bool {
	select {
	case <-changed:
	case <-repeat: // nil while another node leads: changed fires when we do
	case <-end:
		return false
	case <-l.node.stop:
		return false
	}
	return true
}
