package feed

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/fact"
	"qianma/cluster/mishap"
)

// Outbox gives a publisher the committed blocks of the shard this node leads. Implementations are
// safe for concurrent use.
type Outbox interface {
	// Own is the origin this node may publish for; false while it does not
	// lead.
	Own() (fact.Origin, bool)
	// Marks says how far each origin is committed. The map is the caller's.
	Marks() map[fact.Origin]fact.Mark
	// Blocks returns the committed blocks of o that follow after, up to about maxBytes and at least
	// one if there is one.
	Blocks(o fact.Origin, after uint64, maxBytes int) ([]fact.Block, error)
	// Changed returns a channel that is closed at the next commit or change
	// of leadership.
	Changed() <-chan struct{}
}

// PublisherConfig configures a Publisher. Outbox and Broker are required.
type PublisherConfig struct {
	Outbox Outbox
	Broker Broker
	Clock  clock.Clock  // nil: the machine's
	Logger *slog.Logger // nil: silent
	// Metrics takes the publisher's collector; nil: none.
	Metrics prometheus.Registerer
	Name    string // label of the metrics: "nucleic/0"

	// Replicated says how far the other carrier holds an origin. If it is set, blocks are published
	// only while that carrier keeps up: see window.
	Replicated  func(fact.Origin) uint64
	WindowBytes int // bytes that may be in flight to that carrier, however slow the link is

	// Interval replaces Gather if it is set. After a publication the next waits until the time is a multiple of
	// Interval, so that the publishers of many shards wake the broker and its followers together.
	Interval time.Duration

	BatchBytes   int           // most bytes handed to the broker at once, which bounds the bytes in flight; 0: 4 MiB
	BacklogFacts uint64        // a broker further behind than this is not filled up: followers pull; 0: 200,000
	Gather       time.Duration // least time between two publications, so that small blocks travel together; 0: none
	CallTimeout  time.Duration // longest wait for the broker; 0: 5 s
	RetryMin     time.Duration // first wait after a failure; 0: 100 ms
	RetryMax     time.Duration // longest wait after a failure; 0: 2 s
}

func (c *PublisherConfig) fill() error {
	if c.Outbox == nil || c.Broker == nil {
		return errors.New("feed: a publisher needs an outbox and a broker")
	}
	c.Clock = cmp.Or(c.Clock, clock.Real)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	c.BatchBytes = cmp.Or(c.BatchBytes, 4<<20)
	c.BacklogFacts = cmp.Or(c.BacklogFacts, 200_000)
	c.CallTimeout = cmp.Or(c.CallTimeout, 5*time.Second)
	c.RetryMin = cmp.Or(c.RetryMin, 100*time.Millisecond)
	c.RetryMax = cmp.Or(c.RetryMax, 2*time.Second)
	return nil
}

// Publisher carries the committed blocks of a led shard to the broker, in order, in batches. It
// only reads, so no commit ever waits for it. If the broker is unreachable, it retries. If the
// broker has lost its store, it continues from the log's current position, because followers pull
// the lost blocks.
type Publisher struct {
	cfg    PublisherConfig
	cancel context.CancelFunc
	done   chan struct{}
	unhook func()
	window window // used only by run

	mu     sync.Mutex
	status PublisherStatus
}

// PublisherStatus is how a publisher is doing.
type PublisherStatus struct {
	Leading bool        `json:"leading"`
	Origin  fact.Origin `json:"-"`
	Cursor  uint64      `json:"cursor"`  // last fact that was published or skipped
	Facts   uint64      `json:"facts"`   // published since the start
	Skipped uint64      `json:"skipped"` // facts left to pulling because the broker or the other carrier was too far behind
	Errors  uint64      `json:"errors"`
	Fault   string      `json:"fault,omitempty"` // error of the last attempt; empty after a success
}

// OpenPublisher starts a publisher. It publishes whenever its outbox leads and
// rests while it does not.
func OpenPublisher(cfg PublisherConfig) (*Publisher, error) {
	if err := cfg.fill(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	p := &Publisher{cfg: cfg, cancel: cancel, done: make(chan struct{}), window: window{minBytes: cfg.WindowBytes}}
	unhook, err := registerCollector(cfg.Metrics, cfg.Name, &publisherCollector{p})
	if err != nil {
		cancel()
		return nil, err
	}
	p.unhook = unhook
	go func() {
		defer close(p.done)
		p.run(ctx)
	}()
	return p, nil
}

// Close stops the publisher and waits for it. It is safe to call twice.
func (p *Publisher) Close() error {
	p.cancel()
	<-p.done
	p.unhook()
	return nil
}

// Status reports how the publisher is doing.
func (p *Publisher) Status() PublisherStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

// cursor is a place in one origin's log; known says it was agreed with the
// broker and nothing has failed since.
type cursor struct {
	origin fact.Origin
	after  uint64
	known  bool
}

func (p *Publisher) run(ctx context.Context) {
	var at cursor
	wait := p.cfg.RetryMin
	for ctx.Err() == nil {
		// Ask for the signal before looking, so that no change falls between.
		changed := p.cfg.Outbox.Changed()
		facts, err := p.step(ctx, &at)
		p.note(at, err)
		switch {
		case err != nil:
			at.known = false
			p.pause(ctx, wait, nil)
			wait = min(2*wait, p.cfg.RetryMax)
		case facts > 0:
			wait = p.cfg.RetryMin
			p.gather(ctx, facts)
		default:
			wait = p.cfg.RetryMin
			p.pause(ctx, 0, changed)
		}
	}
}

// busyFacts in one publication mean a steady stream of uploads.
const busyFacts = 50

// gather waits after a publication of so many facts. Each publication costs both brokers and the
// other carrier's replicas an fsync, regardless of its size, so a busy publisher waits longer. Its
// followers, which gather too, then take each publication at once. With an Interval, the publisher
// waits for its next multiple instead.
func (p *Publisher) gather(ctx context.Context, facts uint64) {
	switch {
	case p.cfg.Interval > 0:
		now := p.cfg.Clock.Now()
		p.sleep(ctx, now.Truncate(p.cfg.Interval).Add(p.cfg.Interval).Sub(now))
	case p.cfg.Gather <= 0:
	case facts < busyFacts:
		p.pause(ctx, p.cfg.Gather, nil)
	default:
		p.sleep(ctx, p.cfg.Gather*7/4)
	}
}

// sleep waits for exactly d, or the end.
func (p *Publisher) sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-p.cfg.Clock.After(d):
	}
}

// step publishes one batch, and returns how many facts it had.
func (p *Publisher) step(ctx context.Context, at *cursor) (facts uint64, err error) {
	o, leads := p.cfg.Outbox.Own()
	if !leads {
		*at = cursor{}
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	if !at.known || at.origin != o {
		if *at, err = p.resume(ctx, o); err != nil {
			return 0, err
		}
	}
	blocks, err := p.cfg.Outbox.Blocks(o, at.after, p.cfg.BatchBytes)
	if err != nil || len(blocks) == 0 {
		return 0, err
	}
	if tip, ok := p.fitsWindow(*at, blocks); !ok {
		facts, at.after = tip-at.after, tip
		p.count(0, facts)
		return facts, nil
	}
	mishap.BeforePublish.Hit()
	if !mishap.PublishFacts.Omitted() {
		if err := p.cfg.Broker.Publish(ctx, blocks); err != nil {
			return 0, err
		}
	}
	mishap.AfterPublish.Hit()
	last := blocks[len(blocks)-1].Last()
	facts, at.after = last-at.after, last
	p.count(facts, 0)
	return facts, nil
}

// fitsWindow reports whether the link has room for everything up to tip, the newest committed fact.
// The blocks after the cursor give the size of a fact.
func (p *Publisher) fitsWindow(at cursor, blocks []fact.Block) (tip uint64, ok bool) {
	last := blocks[len(blocks)-1].Last()
	if p.cfg.Replicated == nil {
		return last, true
	}
	replicated := p.cfg.Replicated(at.origin)
	p.window.observe(replicated, p.cfg.Clock.Elapsed())
	tip = max(last, p.cfg.Outbox.Marks()[at.origin].Seq)
	factBytes := uint64(SizeOf(blocks))/(last-blocks[0].First+1) + 1
	return tip, p.window.admits(tip-min(replicated, at.after), factBytes)
}

// resume finds where to go on. A broker that is far behind (new, wiped, or
// back after a long absence) is not filled with history: followers that need
// it pull it faster than a broker could carry it.
func (p *Publisher) resume(ctx context.Context, o fact.Origin) (cursor, error) {
	last, err := p.cfg.Broker.Last(ctx, o)
	if err != nil {
		return cursor{origin: o}, err
	}
	tip := p.cfg.Outbox.Marks()[o].Seq
	if tip > last && tip-last > p.cfg.BacklogFacts {
		p.count(0, tip-last)
		p.cfg.Logger.Info("broker is far behind; carrying on from the newest fact", "origin", o.String(), "skipped", tip-last)
		last = tip
	}
	return cursor{o, min(last, tip), true}, nil
}

// pause waits for the signal (nil: for d with jitter) or the end.
func (p *Publisher) pause(ctx context.Context, d time.Duration, signal <-chan struct{}) {
	var timer <-chan time.Time
	if signal == nil {
		timer = p.cfg.Clock.After(d/2 + rand.N(d))
	}
	select {
	case <-ctx.Done():
	case <-signal:
	case <-timer:
	}
}

func (p *Publisher) count(facts, skipped uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Facts += facts
	p.status.Skipped += skipped
}

func (p *Publisher) note(at cursor, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := &p.status
	s.Leading, s.Origin, s.Cursor = at.origin != fact.Origin{}, at.origin, at.after
	if err == nil {
		s.Fault = ""
		return
	}
	s.Errors++
	if s.Fault == "" {
		p.cfg.Logger.Warn("publishing failed; will go on trying", "feed", p.cfg.Name, "err", err)
	}
	s.Fault = err.Error()
}
