package serve

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/checksum"
	"qianma/cluster/clock"
	"qianma/cluster/pace"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/store"
)

// Config configures a Server.
type Config struct {
	Name  string      // the process name, included in every answer
	Clock clock.Clock // nil: the machine's
	// Freshness reports how fresh the data is. Its result is cached for freshnessTTL. If it is nil, freshness is unknown.
	Freshness func() []middlestorepb.Freshness
	// Nucleic lists the replicas to ask who is in a tube, the nearest first.
	Nucleic []Peer
	// NucleicNow, if set, replaces Nucleic. Use it if the replicas can change.
	NucleicNow func() []Peer
	// PromisesCopy reports whether a peer that asks for a copy should wait until there is a store. nil: never.
	PromisesCopy func(peer string) bool
}

// freshnessTTL is how long the result of Config.Freshness is cached. A lookup takes only microseconds, and
// computing freshness takes locks.
const freshnessTTL = 50 * time.Millisecond

// Server answers from the store it has been given.
type Server struct {
	cfg   Config
	store atomic.Pointer[store.Store]
	// replica counts the failed calls to nucleic, and so says which replica is asked.
	replica atomic.Uint32
	scans   scanSlots
	lookups lookupSlots

	refreshing sync.Mutex
	fresh      atomic.Pointer[cachedFreshness]
	work       sync.Pool // of *work
}

// cachedFreshness is a cached result of Config.Freshness.
type cachedFreshness struct {
	at   time.Duration // a clock.Elapsed value
	list []middlestorepb.Freshness
}

// work is the scratch space of one lookup.
type work struct {
	req  middlestorepb.LookupRequest
	size int // of the last answer: a hint for the next
}

// New returns a server that has no store yet.
func New(cfg Config) *Server {
	if cfg.Clock == nil {
		cfg.Clock = clock.Real
	}
	if cfg.Freshness == nil {
		cfg.Freshness = func() []middlestorepb.Freshness { return nil }
	}
	if cfg.NucleicNow == nil {
		cfg.NucleicNow = func() []Peer { return cfg.Nucleic }
	}
	s := &Server{cfg: cfg, scans: newScanSlots(runtime.GOMAXPROCS(0))}
	s.lookups = make(lookupSlots, lookupsPerProcessor*runtime.GOMAXPROCS(0))
	s.work.New = func() any { return &work{size: 1 << 10} }
	return s
}

// Use sets the store from which the server answers. With nil, the server refuses lookups.
func (s *Server) Use(st *store.Store) { s.store.Store(st) }

// Ready reports whether there is a store to answer from.
func (s *Server) Ready() bool { return s.store.Load() != nil }

// Register adds the middle store's methods to an RPC server.
func (s *Server) Register(r *rpc.Server) {
	r.Handle(middlestorepb.MethodLookup, s.lookup)
	r.Handle(middlestorepb.MethodChanges, s.changes)
	r.Handle(middlestorepb.MethodPeople, s.scans.limit(s.people))
	r.Handle(middlestorepb.MethodHistory, s.history)
	r.Handle(middlestorepb.MethodPseudonyms, s.pseudonyms)
	r.Handle(middlestorepb.MethodPositives, s.Positives)
	r.Handle(middlestorepb.MethodSwabs, s.Swabs)
	r.Handle(middlestorepb.MethodAssayPositives, s.assayPositives)
	r.Handle(middlestorepb.MethodAssaySwabs, s.assaySwabs)
	r.Handle(middlestorepb.MethodCheckpointOpen, s.openCopy)
	r.Handle(middlestorepb.MethodCheckpointRead, s.readCopy)
	r.Handle(middlestorepb.MethodCheckpointClose, s.closeCopy)
}

// current returns the store to answer from, or an error if there is none yet.
func (s *Server) current() (*store.Store, error) {
	if st := s.store.Load(); st != nil {
		return st, nil
	}
	return nil, problem.New(problem.Unavailable, "this middle store is still being opened or rebuilt", "ask another replica").After(time.Second)
}

// Pin implements checksum.Server.Open. It ignores the shard, because a middle store is not sharded.
func (s *Server) Pin(int) (checksum.Snapshot, error) {
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	return st.Pin()
}

// lookup is MethodLookup.
func (s *Server) lookup(ctx context.Context, raw []byte) ([]byte, error) {
	w := s.work.Get().(*work)
	defer s.work.Put(w)
	if w.req.Decode(raw) != nil {
		return nil, problem.New(problem.Malformed, "not a lookup of middlestore.proto", "check that both processes run versions that belong together")
	}
	acquire := s.lookups.acquire
	if forCodes := w.req.Subjects; forCodes {
		pace.Serving(false)
	} else if len(w.req.Persons) > maxCodeBatch {
		acquire = s.scans.acquire
	}
	release, err := acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	out, err := s.Answer(&w.req, make([]byte, 0, w.size))
	if err == nil {
		w.size = len(out) + len(out)/8
	}
	return out, err
}

// Answer appends the encoded LookupResponse for req to dst.
func (s *Server) Answer(req *middlestorepb.LookupRequest, dst []byte) ([]byte, error) {
	if len(req.Persons) > middlestorepb.MaxPersons || req.Tubes > middlestorepb.MaxTubes {
		return nil, problem.New(problem.TooLarge, "the lookup is too large", "ask for at most 1000 persons and 32 tubes at a time")
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	tail := middlestorepb.LookupResponse{AnsweredAt: s.cfg.Clock.Now().UnixMilli(), ServedBy: s.cfg.Name, Cold: !st.Warm()}
	if len(req.Seen) > 0 && !st.SeenMarks().Covers(req.Seen) {
		if tail.Behind = true; !req.StaleOK {
			return nil, behind()
		}
	}
	tail.Freshness = s.freshness() // read before the rows, so that it never overstates their freshness
	state, err := st.Read(req.Persons, window(req, tail.AnsweredAt), func(_ int, p *middlestorepb.Person) {
		if !req.Subjects {
			p.Subjects = p.Subjects[:0]
		}
		dst = middlestorepb.AppendPerson(dst, p)
	})
	if err != nil {
		return nil, unreadable(err)
	}
	tail.Marks, tail.Epoch, tail.Position = state.Marks, state.Epoch, state.Position
	return tail.AppendTail(dst), nil
}

// people is MethodPeople.
func (s *Server) people(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.PeopleRequest
	if req.Decode(raw) != nil || req.Limit > middlestorepb.MaxPersons || req.Tubes > middlestorepb.MaxTubes {
		return nil, problem.New(problem.Malformed, "not a PeopleRequest of middlestore.proto", "check that both processes run versions that belong together")
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	tail := middlestorepb.LookupResponse{AnsweredAt: s.cfg.Clock.Now().UnixMilli(), ServedBy: s.cfg.Name, Freshness: s.freshness()}
	dst := make([]byte, 0, 128*req.Limit)
	w := window(&middlestorepb.LookupRequest{Tubes: req.Tubes, Since: req.Since, NegativeBy: req.NegativeBy, Assays: req.Assays, Immunisations: req.Immunisations}, tail.AnsweredAt)
	state, err := st.People(req.After, int(req.Limit), w, func(id middlestorepb.PersonID, p *middlestorepb.Person) {
		tail.Who, p.Subjects = append(tail.Who, id), p.Subjects[:0]
		dst = middlestorepb.AppendPerson(dst, p)
	})
	if err != nil {
		return nil, unreadable(err)
	}
	tail.Marks, tail.Epoch, tail.Position = state.Marks, state.Epoch, state.Position
	return tail.AppendTail(dst), nil
}

func unreadable(err error) error {
	return problem.Wrap(err, problem.Unavailable, "this middle store cannot read its rows", "ask another replica")
}

// window converts a request's options to a fold.Window.
func window(req *middlestorepb.LookupRequest, now int64) fold.Window {
	w := fold.Window{Tubes: int(req.Tubes), Since: req.Since, All: req.Since != 0, NegativeBy: req.NegativeBy, Assays: req.Assays}
	w.Scan = !req.Subjects // lookups for codes ask for subjects
	if req.WholeImmunisations {
		w.Immunisations = fold.Whole
	} else if req.Immunisations {
		w.Immunisations = fold.Standing
	}
	if w.Tubes == 0 {
		w.Tubes = middlestorepb.DefaultTubes
	}
	if !w.All {
		w.Since = now - middlestorepb.PositiveHolds.Milliseconds()
	}
	return w
}

// changes is MethodChanges.
func (s *Server) changes(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.ChangesRequest
	if req.Decode(raw) != nil {
		return nil, problem.New(problem.Malformed, "not a ChangesRequest of middlestore.proto", "check that both processes run versions that belong together")
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	answeredAt, fresh := s.cfg.Clock.Now().UnixMilli(), s.freshness() // read before the changes, so never overstated
	out, err := st.Changes(req.Epoch, req.After)
	if err != nil {
		return nil, unreadable(err)
	}
	out.Head.AnsweredAt, out.Head.ServedBy, out.Head.Freshness = answeredAt, s.cfg.Name, fresh
	return out.Append(make([]byte, 0, 4*len(out.Changed)+512)), nil
}

func behind() error {
	return problem.New(middlestorepb.CodeBehind, "this replica is behind what the reader has already seen", "ask another replica, or accept an older answer").After(200 * time.Millisecond)
}

// freshness returns the cached result of Config.Freshness, and refreshes it after freshnessTTL.
func (s *Server) freshness() []middlestorepb.Freshness {
	now := s.cfg.Clock.Elapsed()
	a := s.fresh.Load()
	if a != nil && now-a.at < freshnessTTL {
		return a.list
	}
	if a != nil && !s.refreshing.TryLock() {
		return a.list // another goroutine is refreshing it
	}
	if a == nil {
		s.refreshing.Lock()
	}
	defer s.refreshing.Unlock()
	a = &cachedFreshness{now, s.cfg.Freshness()}
	s.fresh.Store(a)
	return a.list
}

// openCopy is MethodCheckpointOpen.
func (s *Server) openCopy(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.CheckpointOpenRequest
	if req.Decode(raw) != nil {
		return nil, errMalformedRequest()
	}
	promised := s.cfg.PromisesCopy != nil && s.cfg.PromisesCopy(req.By)
	if promised && !s.Ready() {
		return nil, problem.New(problem.Overloaded, "this middle store is copying a peer itself", "wait for it").After(time.Second)
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	out, err := st.OpenCopy()
	if err != nil {
		return nil, err
	}
	return out.Append(nil), nil
}

// readCopy is MethodCheckpointRead.
func (s *Server) readCopy(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.CheckpointReadRequest
	if req.Decode(raw) != nil {
		return nil, errMalformedRequest()
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	out, err := st.ReadCopy(req)
	if err != nil {
		return nil, err
	}
	return out.Append(make([]byte, 0, len(out.Data)+32)), nil
}

// closeCopy is MethodCheckpointClose.
func (s *Server) closeCopy(_ context.Context, raw []byte) ([]byte, error) {
	var req middlestorepb.CheckpointCloseRequest
	if req.Decode(raw) != nil {
		return nil, errMalformedRequest()
	}
	if st := s.store.Load(); st != nil {
		st.CloseCopy(req.ID)
	}
	return nil, nil
}

func errMalformedRequest() error {
	return problem.New(problem.Malformed, "not a message of middlestore.proto", "check that both processes run versions that belong together")
}

// Peer is another process, such as a middle store to take a copy from.
type Peer struct {
	Calls Caller
	Name  string // the peer's process name
	By    string // this process's name
}

// Caller makes a call to a named process.
type Caller interface {
	Call(ctx context.Context, peer, method string, request []byte) ([]byte, error)
}

// Timeouts of the calls that copy a store.
const (
	openTimeout = 30 * time.Second // the peer flushes and creates a checkpoint
	readTimeout = 10 * time.Second
)

func (p Peer) call(ctx context.Context, timeout time.Duration, method string, req []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return p.Calls.Call(ctx, p.Name, method, req)
}

// OpenCopy implements store.Peer.
func (p Peer) OpenCopy(ctx context.Context) (out middlestorepb.CheckpointOpenResponse, err error) {
	req := middlestorepb.CheckpointOpenRequest{By: p.By}
	raw, err := p.call(ctx, openTimeout, middlestorepb.MethodCheckpointOpen, req.Append(nil))
	if err == nil {
		err = out.Decode(raw)
	}
	return out, err
}

// ReadCopy implements store.Peer.
func (p Peer) ReadCopy(ctx context.Context, r middlestorepb.CheckpointReadRequest) (out middlestorepb.CheckpointReadResponse, err error) {
	raw, err := p.call(ctx, readTimeout, middlestorepb.MethodCheckpointRead, r.Append(nil))
	if err == nil {
		err = out.Decode(raw)
	}
	return out, err
}

// CloseCopy implements store.Peer.
func (p Peer) CloseCopy(ctx context.Context, id uint64) error {
	req := middlestorepb.CheckpointCloseRequest{ID: id}
	_, err := p.call(ctx, readTimeout, middlestorepb.MethodCheckpointClose, req.Append(nil))
	return err
}

var _ store.Peer = Peer{}
