package simulated

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"
	"unsafe"

	"qianma/cluster/fact"
	"qianma/cluster/feed"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/cluster/simulated/contract"
)

// line moves facts between this carrier and the other one, as cluster/node's does,
// which needs more than a simulated process has: a publisher, a follower while this
// process leads, and word to the others of how far it has got.
type line struct {
	r     *replica.Replica
	boot  *contract.Boot
	calls *rpc.Pool
	road  *hostBroker
	log   *slog.Logger
}

const (
	gather       = 100 * time.Millisecond // node.Gather
	reportPace   = 20 * time.Millisecond
	reportRepeat = time.Second
	methodMarks  = "simulated.marks"
)

func (l *line) open(server *rpc.Server) error {
	server.Handle(methodMarks, func(_ context.Context, raw []byte) ([]byte, error) {
		told := map[string]fact.Mark{}
		if err := json.Unmarshal(raw, &told); err != nil {
			return nil, err
		}
		marks := map[fact.Origin]fact.Mark{}
		for name, m := range told {
			o, err := fact.ParseOrigin(name)
			if err != nil {
				return nil, err
			}
			marks[o] = m
		}
		l.r.PeerMark(0, marks)
		return nil, nil
	})
	if _, err := feed.OpenPublisher(feed.PublisherConfig{Outbox: outbox{l.r}, Broker: l.road, Logger: l.log, Gather: gather}); err != nil {
		return err
	}
	go l.lead()
	for _, peer := range l.boot.Others {
		go l.report(peer)
	}
	return nil
}

// lead runs a follower while this process leads.
func (l *line) lead() {
	var f *feed.Follower
	for {
		changed := l.r.Changed(0)
		switch _, leads := l.r.Leader(0); {
		case !leads && f != nil:
			_ = f.Close()
			f = nil
		case leads && f == nil:
			var err error
			if f, err = feed.OpenFollower(l.config()); err != nil {
				end(exitBoot, err)
			}
		}
		<-changed
	}
}

func (l *line) config() feed.FollowerConfig {
	b := l.boot
	cfg := feed.FollowerConfig{
		Name: b.Subsystem, Broker: l.road, Sink: ingest{l.r}, Logger: l.log, Gather: gather,
		Topics: []feed.Topic{{Carrier: b.Other, Subsystem: b.Subsystem}},
		Want: func(o fact.Origin) bool {
			own, known := l.r.Own(0)
			return known && o != own && o.Subsystem == b.Subsystem
		},
	}
	for _, peer := range b.Others {
		cfg.Sources = append(cfg.Sources, feed.Peer{Name: peer, Carrier: b.Other, Source: replica.Remote{Calls: l.calls, Process: peer}})
	}
	return cfg
}

// report tells a process of the other carrier how far this one holds its facts.
func (l *line) report(peer string) {
	told := map[string]fact.Mark{}
	var last time.Time
	for {
		changed := l.r.Changed(0)
		var repeat <-chan time.Time
		if _, leads := l.r.Leader(0); leads {
			marks := map[string]fact.Mark{}
			for o, m := range l.r.Marks(0) {
				if o.Carrier == l.boot.Other {
					marks[o.String()] = m
				}
			}
			if !maps.Equal(marks, told) || time.Since(last) >= reportRepeat {
				raw, _ := json.Marshal(marks)
				ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
				_, _ = l.calls.Call(ctx, peer, methodMarks, raw)
				cancel()
				told, last = marks, time.Now()
			}
			repeat = time.After(reportRepeat)
		}
		time.Sleep(reportPace)
		select {
		case <-changed:
		case <-repeat:
		}
	}
}

type outbox struct{ r *replica.Replica }

func (o outbox) Own() (fact.Origin, bool) {
	if _, leads := o.r.Leader(0); !leads {
		return fact.Origin{}, false
	}
	return o.r.Own(0)
}

func (o outbox) Marks() map[fact.Origin]fact.Mark { return maps.Clone(o.r.Marks(0)) }
func (o outbox) Changed() <-chan struct{}         { return o.r.Changed(0) }
func (o outbox) Blocks(origin fact.Origin, after uint64, maxBytes int) ([]fact.Block, error) {
	return o.r.Blocks(0, origin, after, maxBytes)
}

type ingest struct{ r *replica.Replica }

func (i ingest) Marks() map[fact.Origin]fact.Mark { return maps.Clone(i.r.Marks(0)) }
func (i ingest) Fold(ctx context.Context, blocks []fact.Block) error {
	return i.r.Ingest(ctx, 0, blocks)
}

// hostBroker is a feed.Broker. The host carries the blocks, and owes them nothing.
type hostBroker struct {
	mu   sync.Mutex
	next int
	subs map[int]*subscription
}

type subscription struct {
	carrier string
	blocks  chan []fact.Block
}

var errRoad = errors.New("simulated: the road is closed")

func newRoad() *hostBroker { return &hostBroker{subs: map[int]*subscription{}} }

// Publish implements feed.Broker.
func (r *hostBroker) Publish(_ context.Context, blocks []fact.Block) error {
	for i := range blocks {
		b := &blocks[i]
		raw := b.Append(nil)
		if hostPublish(b.Origin.Carrier, b.Origin.String(), int64(b.Last()), unsafe.Pointer(unsafe.SliceData(raw)), uint32(len(raw))) != 0 {
			return errRoad
		}
	}
	time.Sleep(time.Millisecond)
	return nil
}

// Last implements feed.Broker.
func (r *hostBroker) Last(_ context.Context, o fact.Origin) (uint64, error) {
	time.Sleep(time.Millisecond)
	n := hostPublished(o.String())
	if n < 0 {
		return 0, errRoad
	}
	return uint64(n), nil
}

// Subscribe implements feed.Broker. A slow subscriber misses blocks.
func (r *hostBroker) Subscribe(_ context.Context, carrier, _ string, _ int, fn func([]fact.Block)) (func(), error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &subscription{carrier, make(chan []fact.Block, 64)}
	r.next++
	id := r.next
	r.subs[id] = s
	done := make(chan struct{})
	go func() {
		defer close(done)
		for blocks := range s.blocks {
			fn(blocks)
		}
	}()
	return sync.OnceFunc(func() {
		r.mu.Lock()
		delete(r.subs, id)
		close(s.blocks)
		r.mu.Unlock()
		<-done
	}), nil
}

// brought takes a block that the host brings.
func (r *hostBroker) brought(raw []byte) {
	b, _, err := fact.Decode(raw)
	if err != nil {
		end(exitBoot, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := 1; id <= r.next; id++ {
		if s := r.subs[id]; s != nil && s.carrier == b.Origin.Carrier {
			select {
			case s.blocks <- []fact.Block{b}:
			default:
			}
		}
	}
}
