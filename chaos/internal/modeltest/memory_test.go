//go:build !race

package modeltest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/chaos/internal/history"
	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	display "qianma/display/api"
	"qianma/display/source"
	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/serve"
	"qianma/middle-store/store"
	nucleic "qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	nucleicrules "qianma/nucleic/rules"
)

const (
	provinceName = "model"
	shards       = 2
	// tick passes after each step. It outlasts every cache of display, and no few ticks make an
	// hour, so nobody's code is read at the very moment at which a reason ends.
	tick = 7 * time.Second
)

// epoch is when every history begins.
var epoch = time.Date(2022, 3, 1, 1, 0, 0, 0, time.UTC)

// secrets are the keys that all provinces of one test share.
type secrets struct {
	hasher  *identity.Hasher
	vault   *vault.Vault
	issuers [2]*access.Keys
	tokens  [2]*display.Keyring
}

func newSecrets(t *testing.T) *secrets {
	dir, s := t.TempDir(), new(secrets)
	names := filepath.Join(dir, vault.KeyFile)
	check(identity.NewKey(names))
	s.vault, s.hasher = must(vault.Load(names)), must(identity.NewHasher(make([]byte, identity.KeySize)))
	for _, name := range history.Carriers {
		must(access.EnsureIssuer(dir, name, epoch.Add(-time.Hour)))
		check(token.GenerateKey(dir, name, epoch.Add(-time.Hour), 50*365*24*time.Hour))
	}
	for i, name := range history.Carriers {
		s.issuers[i], s.tokens[i] = must(access.OpenKeys(dir, name)), must(display.OpenKeyring(dir, name))
	}
	return s
}

// check ends the test binary where the harness itself is broken.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// memory is a history.Province in this process: the real handlers, guards, rules, background
// jobs and middle stores, over logs in memory in place of raft and NATS. It needs the bubble of
// package synctest, which tells when the jobs have come to rest.
type memory struct {
	*secrets
	clock     *clocktest.Manual
	carriers  [2]*carrier
	absentees [2]absentee

	mu    sync.Mutex
	cutAt time.Time // zero: the carriers are connected

	audit   sync.Mutex
	entries []access.Note
}

// carrier is what outlives a restart, and the processes that run on it.
type carrier struct {
	p        *memory
	index    int
	wall     wallClock
	orders   func(context.Context) (retention.Orders, error)
	nucleic  *group
	display  *group
	codes    *codeServer
	phones   *phoneServer
	disk     vfs.FS
	folded   [2][shards]int // blocks of each carrier's nucleic that the middle store has
	store    *store.Store
	lookups  *serve.Server
	testing  *nucleic.API
	source   *source.Source
	servers  map[string]*web.Server
	stopJobs func()
}

// group is the log and state of one subsystem at one carrier.
type group struct {
	*machinetest.Proposer
	p        *memory
	machines [shards]restartable
	ingested [shards]int // blocks of the other carrier
	reads    readFault
}

// restartable is a machine that a restart replaces, with all that it remembers beside the state.
type restartable struct{ retention.Forgetter }

func newMemory(s *secrets) *memory {
	p := &memory{secrets: s, clock: clocktest.NewManual(epoch)}
	for i := range p.carriers {
		p.carriers[i] = &carrier{p: p, index: i, wall: wallClock{Clock: p.clock}, nucleic: p.newGroup(i, "nucleic"), display: p.newGroup(i, "display"), disk: vfs.NewMem()}
		p.carriers[i].codes = &codeServer{group: p.newGroup(i, "display"), carrier: p.carriers[i]}
		p.carriers[i].phones = newPhoneServer(p.carriers[i])
	}
	for _, c := range p.carriers {
		c.start()
	}
	synctest.Wait()
	return p
}

func (p *memory) newGroup(carrier int, subsystem string) *group {
	g := &group{p: p}
	g.Proposer = machinetest.NewProposer(shards, func(shard int) machine.Machine { return &g.machines[shard] })
	g.Origin = fact.Origin{Carrier: history.Carriers[carrier], Subsystem: subsystem, Incarnation: 1}
	g.Now = func() int64 { return p.carriers[carrier].wall.Now().UnixNano() }
	return g
}

// start gives each shard a new machine, which judges by the newest rules.
func (g *group) start(factory func(shard int) machine.Machine) {
	for shard := range g.machines {
		m := factory(shard).(machine.Versioned)
		m.UseRules(m.RulesNewest())
		g.machines[shard].Forgetter = m.(retention.Forgetter)
	}
}

// Await implements machine.Proposer.
func (g *group) Await(_ context.Context, _ machine.Receipt, level machine.Level, _ time.Time) machine.Level {
	if connected, _ := g.p.replicate(); connected {
		return min(level, machine.Replicated)
	}
	return machine.Committed
}

// pull folds the blocks that the other carrier's group has committed since the last call.
func (g *group) pull(other *group) (blocks int) {
	for shard := range shards {
		news := other.Blocks(shard)[g.ingested[shard]:]
		check(g.Ingest(shard, news))
		g.ingested[shard] += len(news)
		blocks += len(news)
	}
	return blocks
}

// replicate does the work of the feed, and counts the blocks that crossed between the carriers.
func (p *memory) replicate() (connected bool, blocks int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	connected = p.cutAt.IsZero()
	for i, c := range p.carriers {
		check(c.fold(c))
		if other := p.carriers[1-i]; connected {
			check(c.fold(other))
			blocks += c.nucleic.pull(other.nucleic) + c.display.pull(other.display)
		}
		c.codes.follow()
		c.phones.follow()
	}
	return connected, blocks
}

// fold brings the middle store up to a carrier's nucleic.
func (c *carrier) fold(from *carrier) error {
	for shard := range shards {
		if news := from.nucleic.Blocks(shard)[c.folded[from.index][shard]:]; len(news) > 0 {
			if err := c.store.Fold(context.Background(), news); err != nil {
				return err
			}
			c.folded[from.index][shard] += len(news)
		}
	}
	return nil
}

// lastContact is up to when each carrier holds what the other does.
func (p *memory) lastContact() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cutAt.IsZero() {
		return p.clock.Now()
	}
	return p.cutAt
}

func (c *carrier) freshness() (out []middlestorepb.Freshness) {
	for i, name := range history.Carriers {
		asOf := c.p.lastContact()
		if i == c.index {
			asOf = c.p.clock.Now()
		}
		for _, subsystem := range []string{"nucleic", "vaccine"} {
			out = append(out, middlestorepb.Freshness{Carrier: name, Subsystem: subsystem, AsOf: asOf.UnixMilli()})
		}
	}
	return out
}

// Call carries the calls between the carrier's processes that a decision rests on. Nobody is told
// what has changed in the middle store, so display keeps none of its answers.
func (c *carrier) Call(ctx context.Context, _, method string, raw []byte) ([]byte, error) {
	switch method {
	case middlestorepb.MethodLookup:
		var req middlestorepb.LookupRequest
		if err := req.Decode(raw); err != nil {
			return nil, err
		}
		return c.lookups.Answer(&req, nil)
	case middlestorepb.MethodPositives:
		return c.lookups.Positives(ctx, raw)
	case middlestorepb.MethodSwabs:
		return c.lookups.Swabs(ctx, raw)
	case nucleicpb.MethodSwabs:
		return c.testing.Swabs(ctx, raw)
	}
	return nil, errors.ErrUnsupported
}

// running is the clock of a middle store, whose freshness is renewed also while a request waits for that.
type running struct {
	clock.Clock
	began time.Time
}

func (r running) Elapsed() time.Duration { return r.Clock.Elapsed() + time.Since(r.began) }

// unhurried is the clock of a source: lookups do not wait for company, and none times out.
type unhurried struct{ clock.Clock }

func (u unhurried) After(d time.Duration) <-chan time.Time {
	if d > 10*time.Millisecond {
		return nil
	}
	return u.Clock.After(0)
}

func (c *carrier) openStore() {
	c.store = must(store.Open(store.Config{Dir: "store", Shards: map[string]int{"nucleic": shards}, FS: c.disk, Clock: unhurried{c.p.clock}, CacheBytes: 1 << 20, MemTableBytes: 1 << 20}))
}

// start wires the carrier's processes as their daemons do.
func (c *carrier) start() {
	p, name := c.p, history.Carriers[c.index]
	c.openStore()
	c.lookups = serve.New(serve.Config{Name: name + "-middlestore-1", Clock: running{p.clock, time.Now()}, Freshness: c.freshness, Nucleic: []serve.Peer{{Calls: c}}})
	c.lookups.Use(c.store)
	c.source = must(source.Open(source.Config{Caller: c, Own: []string{name + "-middlestore-1"}, Clock: unhurried{p.clock}}))

	guard := must(access.NewGuard(access.Config{Province: provinceName, Mode: access.Enforce, Keys: p.issuers[c.index], Clock: p.clock}))
	guard.Listen(p.enter)
	c.servers = map[string]*web.Server{}
	for _, subsystem := range []string{"nucleic", "display"} {
		c.servers[subsystem] = must(web.New(web.Config{Addr: "127.0.0.1:0", Name: name + "-" + subsystem + "-1", Guard: guard, Clock: clocktest.NewManual(epoch)}))
	}

	c.nucleic.start(func(int) machine.Machine { return nucleicrules.New(1 << 20) })
	c.testing = nucleic.New(nucleic.Config{Proposer: c.nucleic, Hasher: p.hasher, Clock: p.clock})
	c.testing.Register(c.servers["nucleic"])

	cache := display.NewCache(0, 0)
	c.display.start(display.Machines(cache))
	api := display.New(display.Config{
		Name: name + "-display-1", Carrier: name, Division: history.Division, Proposer: c.display, Source: c.source,
		Hasher: p.hasher, Vault: p.vault, Keys: p.tokens[c.index], Cache: cache, Clock: &c.wall,
		Others: func(int) (time.Time, bool) { return p.lastContact(), true },
		Sync: func(context.Context, int) bool {
			connected, _ := p.replicate()
			return connected
		},
	})
	c.orders = api.Orders
	api.Register(c.servers["display"])
	ctx, cancel := context.WithCancel(context.Background())
	var jobs sync.WaitGroup
	jobs.Go(func() { api.RunJobs(ctx) })
	codes, phones := c.codes.open(c.codes), c.phones.open(c.phones)
	jobs.Go(func() { codes.RunJobs(ctx) })
	jobs.Go(func() { phones.RunJobs(ctx) })
	c.stopJobs = func() {
		cancel()
		jobs.Wait()
	}
}

func (c *carrier) stop() {
	c.stopJobs()
	for _, s := range c.servers {
		check(s.Close(context.Background()))
	}
	check(errors.Join(c.source.Close(), c.codes.close(), c.phones.close(), c.store.Close()))
}

func (p *memory) Close() {
	for _, c := range p.carriers {
		c.stop()
	}
}

func (p *memory) enter(n access.Note) {
	p.audit.Lock()
	defer p.audit.Unlock()
	p.entries = append(p.entries, n)
}

// Entries implements history.Audited.
func (p *memory) Entries() (made []access.Note) {
	p.audit.Lock()
	defer p.audit.Unlock()
	made, p.entries = p.entries, nil
	return made
}

func (p *memory) Now() time.Time { return p.clock.Now() }

func (p *memory) Pass(c access.Caller) (string, error) {
	return p.issuers[0].Issue(provinceName, c, p.clock.Now(), 0)
}

func (p *memory) Serve(carrier int, subsystem string, r *http.Request) (*http.Response, error) {
	r.Host, r.RemoteAddr = "localhost", "127.0.0.1:1"
	w := httptest.NewRecorder()
	p.carriers[carrier].servers[subsystem].ServeHTTP(w, r)
	err := errors.Join(p.carriers[carrier].codes.compare(r, w), p.carriers[carrier].phones.compareOpening(r, w))
	p.run(time.Millisecond) // no two requests have the same time
	return w.Result(), err
}

// run lets time pass, and the jobs that are due do their work.
func (p *memory) run(d time.Duration) {
	p.clock.Advance(d)
	synctest.Wait()
}

func (p *memory) Settle() error {
	const rounds = 10
	p.replicate()
	if err := p.vote(); err != nil {
		return err
	}
	for range rounds {
		p.run(tick)
		if _, blocks := p.replicate(); blocks == 0 {
			return nil
		}
	}
	return fmt.Errorf("the background jobs still commit facts after %d rounds", rounds)
}

// Until gives a worklist one more tick: a display that nobody has asked lately reads old tubes slowly.
func (p *memory) Until(holds func() error) error {
	err := holds()
	if errors.Is(err, history.ErrCalls) {
		p.run(tick)
		return holds()
	}
	return err
}

func (p *memory) Advance(d time.Duration) error {
	p.run(d)
	return nil
}

func (p *memory) Cut(cut bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cutAt = (time.Time{}); cut {
		p.cutAt = p.clock.Now()
	}
	return nil
}

func (p *memory) Restart(carrier int) error {
	p.carriers[carrier].stop()
	p.carriers[carrier].start()
	synctest.Wait()
	return nil
}
