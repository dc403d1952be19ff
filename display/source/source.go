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

// Source looks up people's tests and doses. Close stops it.
type Source struct {
	cfg    Config
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	mu     sync.Mutex // held while lanes are replaced or closed
	lanes  atomic.Pointer[lanes]
	hedges *budget
	health *health
	calls  *workers
	opened time.Duration // a clock.Elapsed value
	met    *meters
	reach  atomic.Int64 // milliseconds
	erased atomic.Pointer[func(pb.PersonID) int64]
	assays atomic.Pointer[assayNeeds]

	retired  atomic.Pointer[map[uint64]bool]
	findings *lru.Map[pb.PersonID, knownFindings]

	follower       atomic.Pointer[Follower]
	lastAnsweredAt atomic.Int64   // the clock.Elapsed time at which the last answered lookup was sent
	warning        rate.Sometimes // rate-limits the warning that no store answers
	recent         recentPositives
	places         placeCache

	positivesUnread atomic.Bool
	inWave          atomic.Bool
}

type assayNeeds struct {
	wanted func() bool
	since  func() int64
}

// Reach sets how long a test can still decide a colour. Lookups ask for every tube that was sampled within that period.
func (s *Source) Reach(d time.Duration) {
	if ms := d.Milliseconds(); s.reach.Load() != ms { // called for every code, so avoid contending for the cache line
		s.reach.Store(ms)
	}
}

// WantAssays sets when tests for diseases other than COVID-19 can decide a colour. Lookups ask for them only while
// now returns true. Their swabs may have been taken for COVID-19, and matter from the time that since returns.
func (s *Source) WantAssays(now func() bool, since func() int64) {
	s.assays.Store(&assayNeeds{now, since})
}

func (s *Source) wantsAssays() bool {
	needs := s.assays.Load()
	return needs != nil && needs.wanted()
}

// newRequest builds a request for all data that can decide the people's colours.
func (s *Source) newRequest(persons []pb.PersonID, since int64) *pb.LookupRequest {
	otherDiseases := s.wantsAssays() // doses may exempt a person from those diseases' measures
	if otherDiseases {
		since = min(since, s.assays.Load().since())
	}
	return &pb.LookupRequest{Persons: persons, Tubes: Tubes, Since: since, StaleOK: true, Assays: otherDiseases, Immunisations: otherDiseases}
}

// since returns the oldest sampling time that matters now, or 0 if Reach has not been called.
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
	s.hedges, s.calls = newBudget(), newWorkers(s.ctx)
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

// Current removes the watermarks of retired origins from seen, in place.
func (s *Source) Current(seen pb.Marks) pb.Marks {
	retired := *s.retired.Load()
	if len(retired) == 0 {
		return seen
	}
	return slices.DeleteFunc(seen, func(m pb.Mark) bool { return retired[m.Origin] })
}

// Get looks up one person, and always returns an answer. The answer is older than seen only if no reachable
// store has newer data, and is then marked Behind.
func (s *Source) Get(ctx context.Context, person pb.PersonID, seen pb.Marks) Answer {
	return s.Find(ctx, person, Full, seen)
}

// Find is Get for a caller that may need fewer tubes. The answer can have more than depth asks for.
func (s *Source) Find(ctx context.Context, person pb.PersonID, depth Depth, seen pb.Marks) Answer {
	if depth == Recent && s.HasFinding(person) {
		depth = Full // an answer without an old finding would look like a lagging store's
	}
	a := s.lookUp(ctx, person, depth)
	noStoreAnswered := a.Kind == None
	if noStoreAnswered {
		a = s.lastKnown(person)
	}
	switch {
	case len(seen) == 0 || a.Batch != nil && a.Batch.Marks.Covers(seen):
	case noStoreAnswered && (s.cfg.isBusy() || s.StoresAreSlow()): // otherwise each request of the batch would retry alone
		a.Behind = true
	default:
		a = s.findCovering(ctx, person, seen, a)
	}
	if a = s.NotBehind(ctx, person, a); a.Batch != nil && !a.Behind {
		a.Behind = !a.Batch.Marks.Covers(seen) // NotBehind may have replaced the answer
	}
	s.met.answers[a.Kind].Inc()
	if a.Kind != MiddleStore && s.cfg.Fell != nil {
		s.cfg.Fell()
	}
	return a
}

// ask sends one batch to the stores.
func (s *Source) ask(stores *chain, depth Depth, persons []pb.PersonID) (*pb.LookupResponse, Kind) {
	asked := s.cfg.Clock.Elapsed()
	req := s.newRequest(persons, s.since(s.reach.Load()))
	req.Subjects = true // tells the store that codes wait for this lookup
	req.NegativeBy = Window{req.Since, s.cfg.Clock.Now().UnixMilli(), depth}.negativeBy()
	resp, kind, err := stores.ask(req)
	if err != nil {
		s.warning.Do(func() {
			s.cfg.Logger.Warn("no middle store answers; codes come from the last-known copy, or are refused", "error", err)
		})
		return nil, None
	}
	s.lastAnsweredAt.Store(int64(asked))
	return resp, kind
}

// Since fetches all of a person's tubes that were sampled from the given time on. It is for the few people
// whose tests matter further back than Reach.
func (s *Source) Since(ctx context.Context, person pb.PersonID, since int64) (*pb.Person, bool) {
	a, ok := s.Extend(ctx, person, since, nil)
	return a.Person, ok
}

// Extend is like Since, but replaces an earlier answer with the given marks. Stores behind those marks do not answer.
func (s *Source) Extend(ctx context.Context, person pb.PersonID, since int64, marks pb.Marks) (Answer, bool) {
	if ctx.Err() != nil {
		return Answer{}, false
	}
	req := s.newRequest([]pb.PersonID{person}, since)
	req.Seen, req.StaleOK, req.Assays = marks, len(marks) == 0, true // records show assays after an outbreak too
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

// Keep queues a store's answer about a person for the last-known copy, unless the answer is older than a known finding.
func (s *Source) Keep(person pb.PersonID, a *Answer) {
	isFromStore := a.Kind == MiddleStore || a.Kind == OtherCarrier
	if s.cfg.Copy == nil || !isFromStore || s.isWhollyErased(person, a) {
		return
	}
	if known := s.knownFindingsOf(person); !known.outdates(a) { // the finding may have come after the answer
		s.cfg.Copy.Put(person, a.Person, a.Batch)
	}
}
