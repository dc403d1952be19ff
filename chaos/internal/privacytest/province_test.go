//go:build !race

package privacytest

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	display "qianma/display/api"
	"qianma/display/source"
	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/middle-store/fold"
	pb "qianma/middle-store/middlestorepb"
	"qianma/middle-store/serve"
	"qianma/middle-store/store"
	nucleic "qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	nucleicrules "qianma/nucleic/rules"
	vaccine "qianma/vaccine/api"
	vaccinerules "qianma/vaccine/rules"
)

const provinceName, carrier = "privacy", "unicom"

// epoch is when the examples of the OpenAPI files are sent.
var epoch = time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC)

// must ends the test binary if the harness itself is broken.
func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// newSecrets returns a folder with a province's keys.
func newSecrets(t *testing.T) string {
	dir := t.TempDir()
	check(identity.NewKey(filepath.Join(dir, vault.KeyFile)))
	must(access.EnsureIssuer(dir, carrier, epoch.Add(-time.Hour)))
	check(token.GenerateKey(dir, carrier, epoch.Add(-time.Hour), 365*24*time.Hour))
	return dir
}

// province is one carrier's real handlers and guards, over logs in memory.
type province struct {
	t       *testing.T
	clock   *clocktest.Manual
	hasher  *identity.Hasher
	issuer  *access.Keys
	servers map[string]*web.Server // by subsystem
	audited []access.Note          // during the last request

	tubes   *machinetest.Proposer
	folded  int // blocks of tubes that the store has
	store   *store.Store
	lookups *serve.Server
	nucleic *nucleic.API
	display *display.API
	records *machinetest.Proposer // display's
	vault   *vault.Vault

	isDisplayDown bool // for nucleic and vaccine
}

func newProvince(t *testing.T, secrets string) *province {
	p := &province{t: t, clock: clocktest.NewManual(epoch), hasher: must(identity.NewHasher(make([]byte, identity.KeySize))), issuer: must(access.OpenKeys(secrets, carrier))}
	p.servers = map[string]*web.Server{}
	for _, subsystem := range []string{"nucleic", "vaccine", "display", "middlestore"} {
		p.servers[subsystem] = p.newServer(access.Enforce)
	}
	historyFrom := func(ctx context.Context, c *access.Caller, person identity.Person) (int64, error) {
		if p.isDisplayDown {
			return 0, errors.New("no display answers")
		}
		return p.display.HistoryFrom(ctx, c, person)
	}
	p.tubes = p.newLog("nucleic", func(int) machine.Machine { return nucleicrules.New(1 << 20) })
	p.nucleic = nucleic.New(nucleic.Config{Proposer: p.tubes, HistoryFrom: historyFrom, Hasher: p.hasher, Clock: p.clock, Sealer: particulars.NewSealer(filepath.Join(secrets, particulars.KeyFile))})
	p.nucleic.Register(p.servers["nucleic"])
	doses := p.newLog("vaccine", func(shard int) machine.Machine { return vaccinerules.New(shard) })
	vaccine.New(vaccine.Config{Proposer: doses, HistoryFrom: historyFrom, Hasher: p.hasher, Clock: p.clock}).Register(p.servers["vaccine"])

	p.store = must(store.Open(store.Config{Dir: "store", Shards: map[string]int{"nucleic": 1}, FS: vfs.NewMem(), Clock: unhurried{p.clock}, CacheBytes: 1 << 20, MemTableBytes: 1 << 20}))
	p.lookups = serve.New(serve.Config{Name: "middlestore", Clock: p.clock, Freshness: p.freshness, Nucleic: []serve.Peer{{Calls: p}}})
	p.lookups.Use(p.store)
	p.lookups.RegisterHTTP(p.servers["middlestore"])

	tests := must(source.Open(source.Config{Caller: p, Own: []string{"middlestore"}, Clock: unhurried{clock.Real}}))
	cache := display.NewCache(0, 0)
	p.records, p.vault = p.newLog("display", display.Machines(cache)), must(vault.Load(filepath.Join(secrets, vault.KeyFile)))
	config := display.Config{
		Name: "display", Carrier: carrier, Division: wholeProvince, Proposer: p.records, Source: tests, Hasher: p.hasher,
		Vault: p.vault, Keys: must(display.OpenKeyring(secrets, carrier)), Cache: cache, Clock: p.clock,
		RunsPlaces: func() bool { return true }, // so that arrivals make tasks
		IssuePass: func(c access.Caller, life time.Duration) (string, error) {
			return p.issuer.Issue(provinceName, c, p.clock.Now(), life)
		},
	}
	config.AskParticulars = append(config.AskParticulars, p.nucleic.Particulars)
	p.display = display.New(config)
	p.display.Register(p.servers["display"])
	t.Cleanup(func() { check(errors.Join(p.display.Close(), tests.Close(), p.store.Close())) })
	return p
}

func (p *province) newServer(mode access.Mode) *web.Server {
	guard := must(access.NewGuard(access.Config{Province: provinceName, Mode: mode, Keys: p.issuer, Clock: p.clock}))
	guard.Listen(func(n access.Note) { p.audited = append(p.audited, n) })
	s := must(web.New(web.Config{Addr: "127.0.0.1:0", Guard: guard, Clock: clocktest.NewManual(epoch)}))
	p.t.Cleanup(func() { check(s.Close(context.Background())) })
	return s
}

// observing calls fn while display only observes access.
func (p *province) observing(fn func()) {
	enforcing := p.servers["display"]
	p.servers["display"] = p.newServer(access.Observe)
	p.display.Register(p.servers["display"])
	fn()
	p.servers["display"] = enforcing
}

func (p *province) newLog(subsystem string, machines func(shard int) machine.Machine) *machinetest.Proposer {
	log := machinetest.NewProposer(1, func(shard int) machine.Machine {
		m := machines(shard)
		m.(machine.Versioned).UseRules(m.(machine.Versioned).RulesNewest())
		return m
	})
	log.Origin = fact.Origin{Carrier: carrier, Subsystem: subsystem, Incarnation: 1}
	log.Now = func() int64 { return p.clock.Now().UnixNano() }
	return log
}

func (p *province) freshness() []pb.Freshness {
	now := p.clock.Now().UnixMilli()
	return []pb.Freshness{{Carrier: carrier, Subsystem: "nucleic", AsOf: now}, {Carrier: carrier, Subsystem: "vaccine", AsOf: now}}
}

// unhurried is a clock on which lookups do not wait to be batched, and never time out.
type unhurried struct{ clock.Clock }

func (u unhurried) After(d time.Duration) <-chan time.Time {
	if d > 10*time.Millisecond {
		return nil
	}
	return u.Clock.After(0)
}

// Call carries the calls between the processes.
func (p *province) Call(ctx context.Context, _, method string, raw []byte) ([]byte, error) {
	page := pb.LookupResponse{AnsweredAt: p.clock.Now().UnixMilli(), Freshness: p.freshness()}
	add := func(person *pb.Person) {
		page.Persons = append(page.Persons, pb.Person{Tubes: slices.Clone(person.Tubes)})
	}
	switch method {
	case pb.MethodLookup:
		var req pb.LookupRequest
		check(req.Decode(raw))
		return p.lookups.Answer(&req, nil)
	case pb.MethodHistory:
		var req pb.HistoryRequest
		check(req.Decode(raw))
		_, _, err := p.store.History(req.Person, req.Before, pb.MaxTubes, func(person, _ *pb.Person) { add(person) })
		return (&pb.HistoryResponse{Page: page}).Append(nil), err
	case pb.MethodPeople:
		var req pb.PeopleRequest
		check(req.Decode(raw))
		_, err := p.store.People(req.After, int(req.Limit), fold.Window{Tubes: pb.DefaultTubes}, func(id pb.PersonID, person *pb.Person) {
			page.Who = append(page.Who, id)
			add(person)
		})
		return page.Append(nil), err
	case pb.MethodPositives:
		return p.lookups.Positives(ctx, raw)
	case pb.MethodSwabs:
		return p.lookups.Swabs(ctx, raw)
	case nucleicpb.MethodSwabs:
		return p.nucleic.Swabs(ctx, raw)
	}
	return nil, errors.ErrUnsupported
}

// findTasks runs the jobs that make tasks of positive tubes, restrictions and arrivals.
func (p *province) findTasks() {
	p.clock.Advance(time.Minute)
	for _, job := range p.display.Internals().JobsNamed("positives", "survey", "arrivals") {
		check(job.Begin().Finish(p.t.Context()))
	}
}

func (p *province) pass(c access.Caller) string {
	return must(p.issuer.Issue(provinceName, c, p.clock.Now(), 0))
}

// request is an HTTP request to a route of a subsystem.
type request struct {
	subsystem, method, url string
	contentType, body      string
}

// serve answers a request with an access token, or without if pass is empty.
func (p *province) serve(pass string, req request) *httptest.ResponseRecorder {
	p.clock.Advance(tick)
	r, w := httptest.NewRequest(req.method, req.url, strings.NewReader(req.body)), httptest.NewRecorder()
	r.Host, r.RemoteAddr, p.audited = "localhost", "127.0.0.1:1", nil
	r.Header.Set("Content-Type", req.contentType)
	if pass != "" {
		r.Header.Set("Authorization", "Bearer "+pass)
	}
	p.servers[req.subsystem].ServeHTTP(w, r)
	if news := p.tubes.Blocks(0)[p.folded:]; req.method == http.MethodPost && len(news) > 0 {
		check(p.store.Fold(p.t.Context(), news))
		p.folded += len(news)
	}
	return w
}

// tick passes before each request, so that no caller meets the limit of lookups in a minute.
const tick = 250 * time.Millisecond
