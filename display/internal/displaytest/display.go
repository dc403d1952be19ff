package displaytest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/legacy"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/api"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/keyspace"
	"qianma/display/source"
	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// The tests make much garbage over a small heap, so the default would collect all the time.
func init() { debug.SetGCPercent(400) }

// Static has what is the same in every display, such as the kinds of fact.
var Static = api.New(api.Config{}).Internals()

var Now = time.Date(2022, 3, 1, 12, 0, 0, 0, time.UTC)

// Display is the real HTTP API on an in-memory replica, with fake middle stores. It checks every response against
// openapi.yaml.
type Display struct {
	T        testing.TB
	Proposer *machinetest.Proposer
	Stores   *Stores
	Kept     *source.Copy
	Clock    *clocktest.Manual
	WebClock *clocktest.Manual          // of Server, for the waits of admission
	Heard    *atomic.Pointer[time.Time] // nil inside: just now
	Secrets  string
	Server   *web.Server
	API      *api.API
	Base     string
	router   routers.Router
	Client   *http.Client
}

// Patient is a clock whose long timeouts never fire, so a fake store that is slow on a busy machine is not replaced by
// another. Its short waits end at once, so tests do not wait for the pause between batches of lookups.
type Patient struct{ clock.Clock }

func (p Patient) After(d time.Duration) <-chan time.Time {
	if d > 10*time.Millisecond {
		return nil
	}
	return p.Clock.After(0)
}

// Stores fakes two middle stores: "own" at this carrier, and "other" at the other carrier.
type Stores struct {
	mu     sync.Mutex
	people map[pb.PersonID]pb.Person
	Site   string           // the county of all swabs; "": 520103
	Sites  map[int64]string // overrides Site for the swabs taken at these times
	seq    uint64
	Fresh  []pb.Freshness
	dead   map[string]bool
	Calls  int
	Late   int          // how many of the next calls time out
	Since  atomic.Int64 // of the last lookup

	Overloaded atomic.Bool  // every lookup is refused
	Trimmed    atomic.Int64 // answers that left out old tubes

	Ahead    time.Duration // how long after Now a lookup is answered
	LastCall int           // not 0: the calls after it run out of time
	LateCall int           // not 0: this call runs out of time
	frozen   *Stores       // what "own" holds; nil: the same as "other"
}

func (s *Stores) Call(_ context.Context, peer, method string, raw []byte) ([]byte, error) {
	if method == pb.MethodHistory {
		return s.history(peer, raw)
	}
	if method == pb.MethodPseudonyms {
		return s.listPeople(peer, (&pb.PeopleRequest{Limit: pb.MaxPersons}).Append(nil))
	}
	if method == pb.MethodPeople {
		return s.listPeople(peer, raw)
	}
	if method == pb.MethodPositives || method == pb.MethodSwabs {
		return s.positives(peer, method)
	}
	if method == pb.MethodAssayPositives || method == pb.MethodAssaySwabs {
		return s.assays(peer, method)
	}
	var req pb.LookupRequest
	if err := req.Decode(raw); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Calls++
	s.Since.Store(req.Since)
	if s.Overloaded.Load() {
		return nil, problem.New(problem.Overloaded, "too many lookups", "ask another replica")
	}
	if s.Late > 0 {
		s.Late--
		return nil, context.DeadlineExceeded
	}
	if s.LastCall != 0 && s.Calls > s.LastCall || s.Calls == s.LateCall {
		return nil, context.DeadlineExceeded
	}
	if s.dead[peer] {
		return nil, errors.New("connection refused")
	}
	store := s
	if peer == "own" && s.frozen != nil {
		store = s.frozen
	}
	resp := &pb.LookupResponse{Marks: pb.Marks{{Origin: 7, Seq: store.seq}}, Freshness: s.Fresh, AnsweredAt: Now.Add(s.Ahead).UnixMilli(), ServedBy: peer}
	if !resp.Marks.Covers(req.Seen) {
		if !req.StaleOK {
			return nil, errors.New(pb.CodeBehind)
		}
		resp.Behind = true
	}
	for _, p := range req.Persons {
		one := s.trim(store.people[p], req.Since, req.NegativeBy, req.Assays)
		if !req.Assays {
			one.Assays, one.AssaysCut = nil, false
		}
		resp.Persons = append(resp.Persons, one)
	}
	return resp.Append(nil), nil
}

// listPeople serves the next page of the people whom the stores know.
func (s *Stores) listPeople(peer string, raw []byte) ([]byte, error) {
	var req pb.PeopleRequest
	if err := req.Decode(raw); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dead[peer] {
		return nil, errors.New("connection refused")
	}
	out := pb.LookupResponse{Marks: pb.Marks{{Origin: 7, Seq: s.seq}}, Freshness: s.Fresh, AnsweredAt: Now.UnixMilli(), ServedBy: peer}
	for p := range s.people {
		if bytes.Compare(p[:], req.After[:]) > 0 {
			out.Who = append(out.Who, p)
		}
	}
	slices.SortFunc(out.Who, func(a, b pb.PersonID) int { return bytes.Compare(a[:], b[:]) })
	out.Who = out.Who[:min(len(out.Who), int(req.Limit))]
	for _, p := range out.Who {
		one := s.trim(s.people[p], req.Since, req.NegativeBy, req.Assays)
		if !req.Assays {
			one.Assays, one.AssaysCut = nil, false
		}
		out.Persons = append(out.Persons, one)
	}
	return out.Append(nil), nil
}

// Change changes the stores, which a background job may be asking.
func (s *Stores) Change(do func(*Stores)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do(s)
}

// FreshTo makes the stores report that their data is complete up to the given time.
func (s *Stores) FreshTo(at time.Time) { s.Change(func(s *Stores) { s.Fresh = freshAsOf(at) }) }

// Know sets what the stores hold about a person.
func (s *Stores) Know(p identity.Person, x pb.Person) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.people[pb.PersonID(p)] = x
	s.seq++
}

func (s *Stores) Kill(peers ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range peers {
		s.dead[p] = true
	}
}

func (s *Stores) Revive(peer string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.dead, peer)
}

// Freeze keeps the lookups of "own" at what it holds now.
func (s *Stores) Freeze() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frozen = &Stores{people: maps.Clone(s.people), seq: s.seq}
}

func (s *Stores) Called() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Calls
}

func freshAsOf(at time.Time) []pb.Freshness {
	var out []pb.Freshness
	for _, carrier := range []string{"mobile", "unicom"} {
		for _, subsystem := range []string{"nucleic", "vaccine"} {
			out = append(out, pb.Freshness{Carrier: carrier, Subsystem: subsystem, AsOf: at.UnixMilli()})
		}
	}
	return out
}

func NewDisplay(t testing.TB, shards int, options ...func(*api.Config)) *Display {
	t.Helper()
	h := &Display{T: t, Clock: clocktest.NewManual(Now), Heard: new(atomic.Pointer[time.Time]), Secrets: memoryDir(t), router: openAPIRouter(t)}
	h.Stores = &Stores{people: map[pb.PersonID]pb.Person{}, Fresh: freshAsOf(Now.Add(-time.Second)), dead: map[string]bool{}}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(token.GenerateKey(h.Secrets, "unicom", Now.Add(-time.Hour), 365*24*time.Hour))
	must(identity.NewKey(filepath.Join(h.Secrets, vault.KeyFile)))
	must(backdate(h.Secrets))
	keys, err := api.OpenKeyring(h.Secrets, "unicom")
	must(err)
	safe, err := vault.Load(filepath.Join(h.Secrets, vault.KeyFile))
	must(err)
	hasher, err := identity.NewHasher(bytes.Repeat([]byte{7}, identity.KeySize))
	must(err)
	cache := api.NewCache(0, 0)
	h.Proposer = machinetest.NewProposer(shards, func(int) machine.Machine {
		m := forget.New(Static.Kinds, cache).Keyed(hasher)
		m.UseRules(m.RulesNewest()) // as a province is made new
		return m
	})
	h.Proposer.Now = func() int64 { return h.Clock.Now().UnixNano() }
	kept, err := source.OpenCopy(source.CopyConfig{Dir: "copy", FS: vfs.NewMem()})
	must(err)
	h.Kept = kept
	// The source pauses on the real clock, because the display's clock stands still.
	src, err := source.Open(source.Config{Caller: h.Stores, Own: []string{"own"}, Others: []string{"other"}, Copy: kept, Clock: Patient{clock.Real}})
	must(err)
	// The door's own clock stands still, so that a busy machine is not taken for a
	// process that has more to do than it can, which would turn requests away.
	h.WebClock = clocktest.NewManual(Now)
	h.Server, err = web.New(web.Config{Addr: "127.0.0.1:0", Name: "unicom-display-1", Clock: h.WebClock})
	must(err)
	heard := func(int) time.Time {
		if at := h.Heard.Load(); at != nil {
			return *at
		}
		return h.Clock.Now()
	}
	pages, err := web.NewStatic(fstest.MapFS{
		"index.html": {Data: []byte("<p>phone")}, "gate.html": {Data: []byte("<p>gate")}, "booth.html": {Data: []byte("<p>booth")}, "lab.html": {Data: []byte("<p>lab")}, "office.html": {Data: []byte("<p>office")}, "ops.html": {Data: []byte("<p>ops")},
		"sw.js": {Data: []byte("//")}, "app.js": {Data: []byte("//")},
	})
	must(err)
	config := api.Config{Name: "unicom-display-1", Pages: pages, Carrier: "unicom", Proposer: h.Proposer, Heard: heard, Source: src, Hasher: hasher, Vault: safe,
		Keys: keys, Cache: cache, Clock: h.Clock}
	for _, change := range options {
		change(&config)
	}
	h.API = api.New(config)
	h.API.Register(h.Server)
	served := make(chan error, 1)
	go func() { served <- h.Server.Serve() }()
	h.Base = "http://" + h.Server.Addr().String()
	h.Client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	t.Cleanup(func() { checkTables(t, h.Proposer) })
	t.Cleanup(func() {
		h.Client.CloseIdleConnections()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		must(errors.Join(h.Server.Close(ctx), <-served, h.API.Close(), src.Close(), kept.Close()))
	})
	return h
}

// checkTables fails a test that has stored a key outside the declared tables.
func checkTables(t testing.TB, p *machinetest.Proposer) {
	for shard := range p.Shards() {
		p.State(shard).Scan([]byte{0}, []byte{0xff}, func(key, _ []byte) bool {
			declared := keyspace.OwnerOf(key[0]) != keyspace.Undeclared
			if !declared {
				t.Errorf("no table has the prefix %q, so erasures would miss its rows: call keyspace.Declare", key[0])
			}
			return declared
		})
	}
}

func openAPIRouter(t testing.TB) routers.Router {
	t.Helper()
	router, err := loadOpenAPIRouter()
	if err != nil {
		t.Fatal(err)
	}
	return router
}

var loadOpenAPIRouter = sync.OnceValues(func() (routers.Router, error) {
	doc, err := openapi3.NewLoader().LoadFromData(Static.Contract)
	if err != nil {
		return nil, err
	}
	if err := doc.Validate(context.Background()); err != nil {
		return nil, err
	}
	return legacy.NewRouter(doc)
})

type Reply struct {
	Status int
	Header http.Header
	Raw    []byte
	Body   writeResponse
}

type writeResponse struct {
	Receipt struct {
		Level    string
		First    uint64
		Replayed bool
	}
	Receipts                                []struct{ Level string }
	Accepted, Duplicate, Conflict, Rejected int
	Rows                                    []struct {
		Row                        int
		Status, Code, Message, Fix string
	}
	Code, Message, Fix string
}

// Send makes a request, and checks the response against openapi.yaml. It also checks the request, unless sloppy is set.
func (h *Display) Send(method, path, kind, key, body string, sloppy bool) Reply {
	h.T.Helper()
	req, err := http.NewRequest(method, h.Base+path, strings.NewReader(body))
	if err != nil {
		h.T.Fatal(err)
	}
	if body != "" {
		req.Header.Set("Content-Type", kind)
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	in := h.requestOf(req, sloppy)
	resp, err := h.Client.Do(req)
	if err != nil {
		h.T.Fatal(err)
	}
	defer resp.Body.Close()
	out := Reply{Status: resp.StatusCode, Header: resp.Header}
	if out.Raw, err = io.ReadAll(resp.Body); err != nil {
		h.T.Fatal(err)
	}
	if strings.HasPrefix(resp.Header.Get("Content-Type"), "application/json") {
		_ = json.Unmarshal(out.Raw, &out.Body)
	}
	check := &openapi3filter.ResponseValidationInput{RequestValidationInput: in, Status: resp.StatusCode, Header: resp.Header}
	check.SetBodyBytes(out.Raw)
	check.Options = &openapi3filter.Options{IncludeResponseStatus: true}
	if err := openapi3filter.ValidateResponse(context.Background(), check); err != nil {
		h.T.Fatalf("%s %s answered %d what openapi.yaml does not describe: %v\n%s", method, path, resp.StatusCode, err, out.Raw)
	}
	return out
}

func (h *Display) requestOf(req *http.Request, sloppy bool) *openapi3filter.RequestValidationInput {
	h.T.Helper()
	route, params, err := h.router.FindRoute(req)
	if err != nil {
		h.T.Fatalf("%s %s is not described: %v", req.Method, req.URL.Path, err)
	}
	in := &openapi3filter.RequestValidationInput{Request: req, Route: route, PathParams: params}
	in.Options = &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc}
	if sloppy || strings.Contains(req.Header.Get("Content-Type"), "x-") {
		return in
	}
	if err := openapi3filter.ValidateRequest(context.Background(), in); err != nil {
		h.T.Fatalf("openapi.yaml refuses a request the tests believe in: %v", err)
	}
	if req.GetBody != nil {
		if req.Body, err = req.GetBody(); err != nil {
			h.T.Fatal(err)
		}
	}
	return in
}

func (h *Display) Post(path, key, body string) Reply {
	h.T.Helper()
	return h.Send("POST", path, "application/json", key, body, false)
}

func (h *Display) Get(path string) Reply {
	h.T.Helper()
	return h.Send("GET", path, "", "", "", false)
}

// Accept posts a request, and fails the test unless exactly one row is accepted.
func (h *Display) Accept(path, body string) Reply {
	h.T.Helper()
	r := h.Post(path, "", body)
	if r.Status != http.StatusOK || r.Body.Accepted != 1 {
		h.T.Fatalf("%s: %d %s", path, r.Status, r.Raw)
	}
	return r
}

// Show reads a code; more is added to the query.
func (h *Display) Show(p identity.Person, more string) api.Answer {
	h.T.Helper()
	r := h.Get("/v1/code?person=" + p.String() + more)
	if r.Status != http.StatusOK {
		h.T.Fatalf("%d: %s", r.Status, r.Raw)
	}
	return answerOf(h.T, r.Raw)
}

// answerOf reads an answer and proves that the hand-written JSON is that of
// the documented structure: same fields, same order, same values.
func answerOf(t testing.TB, raw []byte) api.Answer {
	t.Helper()
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	var a api.Answer
	if err := dec.Decode(&a); err != nil {
		t.Fatalf("%v: %s", err, raw)
	}
	var again bytes.Buffer
	enc := json.NewEncoder(&again)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(&a); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(raw, again.Bytes()) { // the stores of the tests list carriers as the encoder sorts them
		t.Fatalf("hand-written JSON differs from the structure:\n%s\n%s", raw, again.Bytes())
	}
	return a
}

func ReasonsOf(a api.Answer) string {
	var out []string
	for _, r := range a.Reasons {
		out = append(out, r.Code)
	}
	return strings.Join(out, " ")
}

func (h *Display) Verify(text string) gates.Verification {
	h.T.Helper()
	body, _ := json.Marshal(map[string]string{"token": text})
	r := h.Post("/v1/verify", "", string(body))
	var v gates.Verification
	if err := json.Unmarshal(r.Raw, &v); err != nil || r.Status != http.StatusOK {
		h.T.Fatalf("%d: %s", r.Status, r.Raw)
	}
	return v
}

// Pass runs one pass of a job, without rests.
func (h *Display) Pass(job string) error {
	return h.API.Internals().JobsNamed(job)[0].Begin().Finish(h.T.Context())
}

func (h *Display) MustPass(job string) {
	h.T.Helper()
	if err := h.Pass(job); err != nil {
		h.T.Fatal(err)
	}
}

// SharedCounts is the count of everybody, as displays tell it to one another.
type SharedCounts struct {
	AsOf int64          `json:"as_of"`
	Of   map[string]int `json:"of"`
}

func (h *Display) Counts() (out SharedCounts) {
	h.T.Helper()
	raw, err := h.API.TellCounts(h.T.Context(), nil)
	if err = errors.Join(err, json.Unmarshal(raw, &out)); err != nil {
		h.T.Fatal(err)
	}
	return out
}

// FigureMetrics gathers the metrics of the part figures.
func (h *Display) FigureMetrics() *prometheus.Registry {
	reg := prometheus.NewRegistry()
	reg.MustRegister(h.API.Internals().Figures.Part().Metrics...)
	return reg
}

func (h *Display) PublishedKeys() *token.KeySet {
	h.T.Helper()
	set, err := token.ParseKeySet(h.Get("/v1/keys").Raw)
	if err != nil {
		h.T.Fatal(err)
	}
	return set
}

// ShowFresh reads a plain code, and reports whether it was made for this request.
func (h *Display) ShowFresh(p identity.Person) (a api.Answer, fresh bool) {
	h.T.Helper()
	h.API.Internals().Core.Name += "+"
	a = h.Show(p, "")
	return a, a.ServedBy == h.API.Internals().Core.Name
}

// Wait advances the clock by a second, so that cached codes expire.
func (h *Display) Wait() { h.Clock.Advance(time.Second) }

func Somebody(n int) identity.Person {
	return identity.Person{byte(n * 37), byte(n * 91), byte(n), 15: byte(n)}
}

func Tested(o pb.Outcome, pool uint32, ago time.Duration) pb.Tube {
	at := Now.Add(-ago)
	return pb.Tube{Tube: "52010012345678", Pool: pool, SampledAt: at.UnixMilli(), ReceivedAt: at.Add(2 * time.Hour).UnixMilli(),
		TestedAt: at.Add(5 * time.Hour).UnixMilli(), ReportedAt: at.Add(6 * time.Hour).UnixMilli(), Outcome: o}
}

func RestrictionJSON(p identity.Person, more string) string {
	return fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"case 17","operator":"n17","approver":"n18","source":"520103"%s}`, p, more)
}

func ReleaseJSON(p identity.Person, ids ...string) string {
	list, _ := json.Marshal(ids)
	return fmt.Sprintf(`{"person":%q,"restrictions":%s,"reason":"two negatives a day apart","evidence":"form 4","operator":"n17","approver":"n18","source":"520103"}`, p, list)
}

// RestrictionID is the id that the Location of a write names.
func RestrictionID(r Reply) string { _, id, _ := strings.Cut(r.Header.Get("Location"), "#"); return id }
