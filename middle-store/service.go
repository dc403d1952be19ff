// Package middlestore is the middle store daemon, the read model of tests and doses. It follows the facts of
// nucleic and vaccine at both carriers, applies ("folds") them, and answers display's lookups.
//
// A new store answers no lookup until it has caught up once. It does not depend on nucleic or vaccine: while they are
// down it answers from the data that it has, and reports the data's age. See docs/internals/codes.md.
package middlestore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/feed"
	"qianma/cluster/node"
	"qianma/cluster/replica"
	"qianma/cluster/web"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/serve"
	"qianma/middle-store/store"
	"qianma/nucleic/nucleicpb"
)

// subsystem is the name of middle stores in the topology.
const subsystem = catalog.MiddleStore

// follows are the subsystems whose facts are folded.
var follows = catalog.Of(subsystem).Follows

// tailBytes is the size of the most recent blocks that are kept for replicas: about 30,000 facts, or seconds
// of a busy morning. Replicas poll once a second.
const tailBytes = 8 << 20

// tailAge is the age at which a sweep removes a block from the tail.
const tailAge = time.Hour

// Service is one running middle store.
type Service struct {
	*node.Base
	server *serve.Server
	config store.Config
	tail   *feed.Tail // the most recent blocks, for replicas that lack them
	sums   checksum.Server

	resultDelay prometheus.Histogram

	cancel context.CancelFunc
	work   sync.WaitGroup

	mu        sync.Mutex
	store     *store.Store // nil while a peer is being copied
	copyPhase copyPhase
	followers map[string]*feed.Follower
	diverged  []feed.Divergence // at most divergencesKept, for operators
	began     time.Duration     // when following began; a clock.Elapsed value
}

// Open opens the store, starts the servers, and begins to follow the feeds. An incomplete store catches up in
// the background, and refuses lookups until then.
func Open(cfg node.Config) (*Service, error) {
	cfg.Subject = nucleicpb.Subject
	cfg.Charted = []string{"qianma_middlestore_result_delay_seconds"}
	base, err := node.OpenBase(cfg)
	if err != nil {
		return nil, err
	}
	s := &Service{Base: base, tail: feed.NewTail(tailBytes), followers: map[string]*feed.Follower{}, resultDelay: newResultDelay()}
	s.config = store.Config{
		Dir: filepath.Join(cfg.Dir, "store"), FS: base.FS, Clock: base.Clock, Logger: base.Log, Fatal: base.Fatal,
		CacheBytes: max(cfg.MemoryMiB, 256) << 20 / 5, TubeCacheBytes: cfg.MemoryMiB << 20 * 2 / 5, OpenFiles: cfg.OpenFiles(1),
		Shards: map[string]int{}, SweepTurn: s.sweepTurn,
		Swept: func() { s.tail.DropUntil(s.Clock.Now().Add(-tailAge).UnixNano()) },
	}
	for _, w := range s.wanted() {
		s.config.Shards[w.subsystem] = w.shards
	}
	if s.store, err = store.Open(s.config); err != nil {
		return nil, errors.Join(err, base.Close())
	}
	if !s.store.Complete() {
		s.copyPhase = copyingNear
	}
	s.server = serve.New(serve.Config{
		Name: cfg.Name, Clock: base.Clock, Freshness: s.freshness, PromisesCopy: s.promisesCopy,
		NucleicNow: func() []serve.Peer { return s.peers(fold.Nucleic) },
	})
	base.RPC.Permit(serve.Callers)
	s.server.Register(base.RPC)
	s.sums.Shards, s.sums.Open = 1, s.server.Pin
	s.sums.Register(base.RPC)
	replica.ServeSource(base.RPC, s.tail)
	s.server.RegisterHTTP(base.Web)
	s.registerStatus()
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	s.work.Go(func() {
		if err := s.run(ctx); err != nil && ctx.Err() == nil {
			base.Fatal(err)
		}
	})
	base.Serve()
	return s, nil
}

// Close stops the servers, then the followers, and then the store.
func (s *Service) Close() error {
	return s.CloseAround(func() (err error) {
		s.sums.Close()
		s.cancel()
		s.work.Wait()
		for _, f := range s.followers {
			err = errors.Join(err, f.Close())
		}
		if s.store != nil {
			err = errors.Join(err, s.store.Close())
		}
		return err
	})
}

// run copies a peer if needed, waits for the store to catch up, and then enables lookups.
func (s *Service) run(ctx context.Context) error {
	isNew := !s.store.Complete()
	if isNew {
		if err := s.copyFromPeer(ctx); err != nil {
			return err
		}
	}
	if err := s.follow(); err != nil {
		return err
	}
	await := s.catchUp
	if isNew {
		await = s.awaitComplete
	}
	if err := await(ctx); err != nil {
		return err
	}
	s.server.Use(s.store)
	s.Log.Info("answering", "facts", s.store.Facts())
	return nil
}

// peers returns the other processes of a subsystem, this carrier's first. Each store starts at a different
// process, which spreads the load.
func (s *Service) peers(subsystemName string) (out []serve.Peer) {
	t := s.Current()
	self, _ := t.Find(s.Config.Name)
	for _, carrier := range append([]string{s.Config.Carrier}, s.Topology.Others(s.Config.Carrier)...) {
		all := t.Select(carrier, subsystemName)
		for i := range all {
			if p := &all[(i+max(0, self.Ordinal-1))%len(all)]; p.Name != s.Config.Name {
				out = append(out, serve.Peer{Calls: s.Calls, Name: p.Name, By: s.Config.Name})
			}
		}
	}
	return out
}

// sweepTurn numbers the stores carrier by carrier, so that up to five of a carrier have different nights.
func (s *Service) sweepTurn() (turn store.SweepTurn) {
	t := s.Current()
	for _, carrier := range t.Carriers {
		for _, p := range t.Select(carrier, subsystem) {
			if p.Name == s.Config.Name {
				turn.Index = turn.Stores
			}
			turn.Stores++
		}
	}
	return turn
}

// localWait is longer than a replica needs to fetch a large block over a crowded link.
const localWait = 15 * time.Second

// follow starts a follower for each shard of each followed subsystem, at all carriers. New blocks come from
// the broker, and missed blocks from any replica.
func (s *Service) follow() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.began = s.Clock.Elapsed()
	carriers := append([]string{s.Config.Carrier}, s.Topology.Others(s.Config.Carrier)...)
	for _, sub := range follows {
		for shard := range s.Topology.ShardsOf(sub) {
			sink := s.tail.Before(s.store)
			if sub == fold.Nucleic { // traces follow nucleic's tubes
				sink = s.Traced("fold", timedSink{sink, s})
			}
			cfg := feed.FollowerConfig{
				Name: fmt.Sprintf("%s/%d", sub, shard), Broker: s.Broker, Sink: sink, OnDivergence: s.noteDivergence,
				Clock: s.Clock, Logger: s.Log, Metrics: s.Web.Metrics(), Gather: node.Gather, LocalWait: localWait, StallDelay: s.StallDelay(sub),
			}
			for _, c := range carriers {
				cfg.Topics = append(cfg.Topics, feed.Topic{Carrier: c, Subsystem: sub, Shard: shard})
			}
			cfg.SourcesNow = func() (all []feed.Peer) {
				for _, c := range carriers {
					all = append(all, s.Sources(c, sub, shard)...)
				}
				return all
			}
			if len(cfg.SourcesNow()) == 0 {
				continue // a province without this subsystem
			}
			f, err := feed.OpenFollower(cfg)
			if err != nil {
				return err
			}
			s.followers[cfg.Name] = f
		}
	}
	return nil
}

const divergencesKept = 16

func (s *Service) noteDivergence(d feed.Divergence) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.diverged) < divergencesKept {
		s.diverged = append(s.diverged, d)
	}
}

// catchUpPoll is how often the store checks whether it has caught up. unreachableWait is how long it waits for unreachable
// carriers if another carrier has answered. That is a few polls longer than a carrier needs when both start together. Facts
// that only an unreachable carrier holds arrive when it returns; until then their freshness is unknown.
const (
	catchUpPoll     = 50 * time.Millisecond
	unreachableWait = 6 * time.Second
)

// awaitComplete waits until the store holds all facts that reachable replicas know, and then marks it complete.
func (s *Service) awaitComplete(ctx context.Context) error {
	for !s.isCaughtUp() {
		select {
		case <-s.Clock.After(catchUpPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.store.SetComplete()
}

// isCaughtUp reports whether a new store may answer. A copy of a peer ages during its transfer, so it must catch
// up too. After unreachableWait, a copy that knows of no missing facts answers as it is, like its peer.
func (s *Service) isCaughtUp() bool {
	a, waitIsOver := s.account(), s.Clock.Elapsed()-s.began > unreachableWait
	if a.complete(s.wanted(), waitIsOver) {
		return true
	}
	return waitIsOver && s.store.Complete() && !a.behind()
}

// wanted returns the followed groups that exist in the topology.
func (s *Service) wanted() (out []wanted) {
	for _, sub := range follows {
		for _, c := range s.Topology.Carriers {
			if len(s.Topology.Select(c, sub)) > 0 {
				out = append(out, wanted{group{c, sub}, s.Topology.ShardsOf(sub)})
			}
		}
	}
	return out
}

// account returns the followers' current progress.
func (s *Service) account() account {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := account{now: s.Clock.Now()}
	if s.store != nil {
		a.newest = s.store.Newest()
	}
	for _, f := range s.followers {
		a.lags = append(a.lags, f.Status().Origins...)
	}
	return a
}

func (s *Service) freshness() []middlestorepb.Freshness {
	return s.account().freshness(s.wanted())
}

// Status is the response of GET /v1/status.
type Status struct {
	node.StatusAnswer
	Store    store.Status `json:"store"`
	Answers  bool         `json:"answers"`
	Diverged []string     `json:"diverged,omitempty"`
}

// registerStatus registers the status endpoints, health checks and metrics.
func (s *Service) registerStatus() {
	s.Web.HandleClass(web.Operations, "GET /v1/marks", func(w http.ResponseWriter, _ *http.Request) error {
		return web.WriteJSON(w, http.StatusOK, s.marks())
	})
	s.Web.HandleClass(web.Operations, "GET /v1/status", func(w http.ResponseWriter, _ *http.Request) error {
		return web.WriteJSON(w, http.StatusOK, s.status())
	})
	s.Web.Check("store-is-complete", func(context.Context) error {
		if !s.server.Ready() {
			return errors.New("the store is being opened, copied or replayed: ask another replica")
		}
		return nil
	})
	s.Web.Check("cache-is-warm", func(context.Context) error {
		if st := s.openStore(); st != nil && !st.Warm() {
			return errors.New("the store answers slowly until it has filled its cache: wait before you restart another store")
		}
		return nil
	})
	s.Web.Check("facts-agree", func(context.Context) error {
		if d := s.status().Diverged; len(d) > 0 {
			return errors.New(d[0])
		}
		return nil
	})
	s.Web.Metrics().MustRegister(collector{s}, costCollector{s}, s.resultDelay)
}

// openStore returns the store, or nil while a peer is being copied.
func (s *Service) openStore() *store.Store {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.store
}

func (s *Service) marks() node.MarksAnswer {
	a := node.MarksAnswer{Process: s.Config.Name, Origins: map[string]node.MarkJSON{}}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.store != nil {
		node.Marks(s.store.Marks(), a.Origins)
	}
	return a
}

func (s *Service) status() Status {
	a := Status{StatusAnswer: s.Describe(), Answers: s.server.Ready()}
	s.mu.Lock()
	for name, f := range s.followers {
		a.Feeds[name] = f.Status()
	}
	for _, d := range s.diverged {
		a.Diverged = append(a.Diverged, d.String())
	}
	st := s.store
	s.mu.Unlock() // lookups need mu, and st.Status may be slow while it reads new votes
	if st != nil {
		a.Store = st.Status()
	}
	return a
}
