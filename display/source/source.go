package source

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"qianma/cluster/clock"
	"qianma/display/lru"
	pb "qianma/middle-store/middlestorepb"
)

// Source answers; Close ends it.
type Source struct {
	cfg    Config
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	mu     sync.Mutex // held while lanes are replaced or closed
	lanes  atomic.Pointer[lanes]
	slow   *budget
	health *health
	calls  *workers
	opened time.Duration // as elapsed
	met    *meters
	reach  atomic.Int64 // milliseconds
	erased atomic.Pointer[func(pb.PersonID) int64]
	assays atomic.Pointer[assayNeeds]

	retired  atomic.Pointer[map[uint64]bool]
	findings *lru.Map[pb.PersonID, knownFindings]

	follower atomic.Pointer[Follower]
	heardAt  atomic.Int64   // when the last question that a store answered was asked, as elapsed
	warning  rate.Sometimes // that no store answers
	recent   recentPositives
	places   placeCache

	positivesUnread atomic.Bool
	inWave          atomic.Bool
}

type assayNeeds struct {
	wanted func() bool
	since  func() int64
}

// Reach says how long a test can still decide a colour: every tube that was sampled
// since then is asked for.
func (s *Source) Reach(d time.Duration) {
	if ms := d.Milliseconds(); s.reach.Load() != ms { // said with every code: nobody is to wait for the line it stands in
		s.reach.Store(ms)
	}
}

// WantAssays says when the tests of other diseases than COVID-19 can decide a colour. Only then are they asked
// for. Their swabs may be COVID-19's, and matter from since on.
func (s *Source) WantAssays(now func() bool, since func() int64) {
	s.assays.Store(&assayNeeds{now, since})
}

func (s *Source) wantsAssays() bool {
	needs := s.assays.Load()
	return needs != nil && needs.wanted()
}

// question is about all that can decide the colours of some people.
func (s *Source) question(persons []pb.PersonID, since int64) *pb.LookupRequest {
	others := s.wantsAssays() // doses may exempt from their measures
	if others {
		since = min(since, s.assays.Load().since())
	}
	return &pb.LookupRequest{Persons: persons, Tubes: Tubes, Since: since, StaleOK: true, Assays: others, Immunisations: others}
}

// since is the oldest sampling that matters now; 0: nobody has said.
func (s *Source) since(reach int64) int64 {
	if reach == 0 {
		return 0
	}
	return s.cfg.Clock.Now().UnixMilli() - reach
}

// Open starts a Source.
func Open(cfg Config) (*Source, error) {
	if cfg.Caller == nil {
		return nil, errors.New("source: no caller")
	}
	if cfg.Clock == nil {
		cfg.Clock = clock.Real
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Guard == nil {
		cfg.Guard = unguarded{}
	}
	s := &Source{cfg: cfg, met: newMeters(cfg.Metrics), findings: lru.New[pb.PersonID, knownFindings](findingsBytes), opened: cfg.Clock.Elapsed()}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.slow, s.calls = newBudget(), newWorkers(s.ctx)
	s.health = &health{clock: cfg.Clock}
	s.warning.Interval = 10 * time.Second
	s.Retire(cfg.Retired)
	s.places.tubes = lru.New[[16]byte, tubePlaces](placesBytes)
	s.lanes.Store(s.newLanes(cfg.Own, cfg.Others))
	return s, nil
}

// Close stops asking and waits for what is under way. It may be called twice.
func (s *Source) Close() error {
	s.cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lanes.Load().close()
	s.calls.wait()
	return nil
}

// Retire replaces Config.Retired. The caller must not change the map afterwards.
func (s *Source) Retire(origins map[uint64]bool) { s.retired.Store(&origins) }

// Current takes the marks of retired origins out of what a reader has seen, in place.
func (s *Source) Current(seen pb.Marks) pb.Marks {
	retired := *s.retired.Load()
	if len(retired) == 0 {
		return seen
	}
	return slices.DeleteFunc(seen, func(m pb.Mark) bool { return retired[m.Origin] })
}

// Get finds out about one person. It always returns an answer; with seen, one
// that is older than seen only if no store reached has more, and says so.
func (s *Source) Get(ctx context.Context, person pb.PersonID, seen pb.Marks) Answer {
	return s.Find(ctx, person, Full, seen)
}

// Find is Get for a caller that may need fewer tubes. The answer can have more than depth asks for.
func (s *Source) Find(ctx context.Context, person pb.PersonID, depth Depth, seen pb.Marks) Answer {
	if depth == Recent && s.HasFinding(person) {
		depth = Full // an answer without an old finding would look like a lagging store's
	}
	a := s.lookUp(ctx, person, depth)
	silent := a.Kind == None
	if silent {
		a = s.lastKnown(person)
	}
	switch {
	case len(seen) == 0 || a.Batch != nil && a.Batch.Marks.Covers(seen):
	case silent && (s.cfg.isBusy() || s.StoresAreSlow()): // everybody of the batch would ask again, each alone
		a.Behind = true
	default:
		a = s.findCovering(ctx, person, seen, a)
	}
	if a = s.NotBehind(ctx, person, a); a.Batch != nil && !a.Behind {
		a.Behind = !a.Batch.Marks.Covers(seen) // it may be another answer now
	}
	s.met.answers[a.Kind].Inc()
	if a.Kind != MiddleStore && s.cfg.Fell != nil {
		s.cfg.Fell()
	}
	return a
}

// ask is the batcher's way to the stores.
func (s *Source) ask(stores *chain, depth Depth, persons []pb.PersonID) (*pb.LookupResponse, Kind) {
	asked := s.cfg.Clock.Elapsed()
	req := s.question(persons, s.since(s.reach.Load()))
	req.Subjects = true // tells the store that codes wait for this lookup
	req.NegativeBy = Window{req.Since, s.cfg.Clock.Now().UnixMilli(), depth}.negativeBy()
	resp, kind, err := stores.ask(req)
	if err != nil {
		s.warning.Do(func() {
			s.cfg.Logger.Warn("no middle store answers; codes come from the last-known copy, or are refused", "error", err)
		})
		return nil, None
	}
	s.heardAt.Store(int64(asked))
	return resp, kind
}

// Since asks for all tubes of a person that were sampled from a moment on. It is for
// the few of whom more is to be known than Reach says.
func (s *Source) Since(ctx context.Context, person pb.PersonID, since int64) (*pb.Person, bool) {
	a, ok := s.Extend(ctx, person, since, nil)
	return a.Person, ok
}

// Extend is Since in the place of an earlier answer, whose marks it has: no store answers that is behind them.
func (s *Source) Extend(ctx context.Context, person pb.PersonID, since int64, marks pb.Marks) (Answer, bool) {
	if ctx.Err() != nil {
		return Answer{}, false
	}
	req := s.question([]pb.PersonID{person}, since)
	req.Seen, req.StaleOK, req.Assays = marks, len(marks) == 0, true // a record has them after an outbreak too
	resp, kind, err := s.lanes.Load().of(person).chain.ask(req)
	if err != nil || len(resp.Persons) != 1 {
		return Answer{}, false
	}
	a := s.hide(person, Answer{Kind: kind, Person: &resp.Persons[0], Batch: resp})
	// This store may be ahead of the first. A finding beyond reach is not remembered: other answers lack it.
	inReach := func(f finding) bool { return resp.AnsweredAt-f.sampled <= s.reach.Load() }
	if known := s.knownFindingsOf(person); !known.outdates(&a) && slices.ContainsFunc(findingsOf(a.Person), inReach) {
		s.learn(person, known, &a)
	}
	return a, true
}

func (s *Source) lastKnown(person pb.PersonID) Answer {
	if s.cfg.Copy == nil {
		return Answer{}
	}
	resp, ok := s.cfg.Copy.Get(person)
	if !ok {
		return Answer{}
	}
	return s.hide(person, Answer{Kind: LastKnown, Person: &resp.Persons[0], Batch: resp})
}

// Keep writes what a store answered about a person to the last-known copy,
// some time soon, unless the answer is from before a finding.
func (s *Source) Keep(person pb.PersonID, a *Answer) {
	isFromStore := a.Kind == MiddleStore || a.Kind == OtherCarrier
	if s.cfg.Copy == nil || !isFromStore || s.isWhollyErased(person, a) {
		return
	}
	if known := s.knownFindingsOf(person); !known.outdates(a) { // the finding may have come after the answer
		s.cfg.Copy.Put(person, a.Person, a.Batch)
	}
}
