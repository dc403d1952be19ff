package traffic

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/chaos/model"
	"qianma/cluster/access"
	"qianma/cluster/topology"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	"qianma/loadtest/population"
)

// Probes are clients whose every operation is recorded. They are few and slow, because the recorded history finds
// violations, not the volume. Sampling tables write and read tubes. Phones each follow one person across all nodes of
// both carriers. Colour probes track people whose colour is known (guard.go), and officers decide on lists (officer.go).
type Probes struct {
	h         *model.History
	topo      *topology.Topology
	passes    *access.Passes
	seed      uint64
	base      uint64       // first tube number
	http      *http.Client // sends the access token of the role that each path needs
	phones    *http.Client // sends a citizen's access token that is valid for any person
	startedAt time.Time
	bigList   string // the list that PutOnList made; "": none

	ctx  context.Context
	stop context.CancelFunc
	wg   sync.WaitGroup

	mu         sync.Mutex // protects the fields below
	next       uint64     // counter of tubes
	ackedTubes []string   // the tables' tubes with an acknowledged write, for the final read
	// lists holds the references of lists that may have been approved, for the final read.
	lists []string
}

// Bounds of a probe.
const (
	tryMax       = 5 * time.Second  // one request
	operationMax = 20 * time.Second // one operation, with all its tries
	finalMax     = 2 * time.Minute  // the final read of a tube; long, because a slow answer is not data loss
	pace         = 150 * time.Millisecond
	tubeSize     = 10
)

// tubesApart keeps the probes' tubes clear of the load's.
const tubesApart = 500_000_000_000

func newProbes(topo *topology.Topology, passes *access.Passes, h *model.History, seed uint64) *Probes {
	client := func(as ...access.Role) *http.Client {
		return &http.Client{Timeout: tryMax, Transport: passes.Transport(&http.Transport{MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second}, as...)}
	}
	return &Probes{
		h: h, topo: topo, passes: passes, seed: seed, startedAt: time.Now(), base: population.TubeBase(time.Now()) + tubesApart,
		http: client(), phones: client(access.Citizen),
	}
}

// StartProbes starts the probes; Close stops them.
func StartProbes(topo *topology.Topology, passes *access.Passes, h *model.History, seed uint64) *Probes {
	p := newProbes(topo, passes, h, seed)
	p.ctx, p.stop = context.WithCancel(context.Background())
	n := 0
	loop := func(carrier string, step func(*probe)) {
		n++
		c := &probe{Probes: p, id: n, carrier: carrier, rand: rand.New(rand.NewPCG(seed, uint64(n)))}
		p.wg.Go(func() { c.loop(step) })
	}
	for i, carrier := range topo.Carriers {
		t := new(table)
		loop(carrier, func(c *probe) { c.write(t) })
		loop(carrier, func(c *probe) { c.write(t) })
		loop(carrier, func(c *probe) { c.readOpenTube(t) })
		for k := range 2 {
			f := &phone{person: 1 + 2*i + k}
			loop(carrier, func(c *probe) { c.follow(f) })
		}
		o := new(officer)
		loop(carrier, func(c *probe) { c.runList(o) })
		for k, known := range []colourProbe{restricted, []colourProbe{infected, freed}[i%2]} {
			known.person = 100 + 2*i + k
			loop(carrier, func(c *probe) { c.watchColour(&known) })
		}
	}
	return p
}

// Close stops the probes and waits for them. It is safe to call twice.
func (p *Probes) Close() {
	p.stop()
	p.wg.Wait()
	p.http.CloseIdleConnections()
	p.phones.CloseIdleConnections()
}

// person returns a synthetic pseudonym. The probes hold no identity documents.
func (p *Probes) person(n int) identity.Person {
	return synthetic.Person(population.Mix(p.seed^uint64(p.startedAt.UnixNano()), uint64(n)))
}

// tube returns an unused tube barcode.
func (p *Probes) tube() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next++
	return string(population.AppendTube(nil, p.base+p.next))
}

// recordAckedTube records a tube with an acknowledged write, which must be readable at the end. A tube without such a write
// may not exist, because its only swab may have been lost on the way.
func (p *Probes) recordAckedTube(tube string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Contains(p.ackedTubes, tube) {
		p.ackedTubes = append(p.ackedTubes, tube)
	}
}

// probe is one client: a goroutine with its own random number generator.
type probe struct {
	*Probes
	id      int
	carrier string
	rand    *rand.Rand
	seq     int
	only    *topology.Process // the only process that it asks; nil: any
}

func (c *probe) loop(step func(*probe)) {
	for c.ctx.Err() == nil {
		step(c)
		c.sleep(pace/2 + time.Duration(c.rand.Int64N(int64(pace))))
	}
}

// sleep waits for d, or until the probes stop.
func (c *probe) sleep(d time.Duration) {
	select {
	case <-c.ctx.Done():
	case <-time.After(d):
	}
}

// node picks the process to send a request to.
func (c *probe) node(carrier, subsystem string) topology.Process {
	if c.only != nil {
		return *c.only
	}
	all := c.topo.Select(carrier, subsystem)
	return all[c.rand.IntN(len(all))]
}

func (c *probe) key() string {
	c.seq++
	return fmt.Sprintf("drill-%d-%d-%d", c.startedAt.UnixNano(), c.id, c.seq)
}

// table is a sampling table: two probes write into its open tube, and a third reads that tube.
type table struct {
	mu   sync.Mutex
	tube string
	size int
}

// reserveMember reserves the next member of the open tube, and opens a new tube when necessary.
func (t *table) reserveMember(c *probe) (tube string, member int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tube == "" || t.size == tubeSize {
		t.tube, t.size = c.tube(), 0
	}
	t.size++
	return t.tube, t.size - 1
}

func (t *table) open() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tube
}

// memberOf returns the person who is a tube's nth member. It is deterministic, so reads can recognise the person.
func (p *Probes) memberOf(tube string, n int) identity.Person {
	var code uint64
	for _, d := range strings.TrimPrefix(tube, synthetic.LabelPrefix) {
		code = code*10 + uint64(d-'0')
	}
	return p.person(int(code%1e9)*64 + n + 1000)
}

// write registers one member. For every second member, it repeats the request with the same idempotency key.
func (c *probe) write(t *table) {
	tube, n := t.reserveMember(c)
	op := model.Op{Client: c.id, Kind: model.Register, Carrier: c.carrier, Tube: tube, Member: n, Key: c.key()}
	register := registration(tube, "10", c.memberOf(tube, n), time.Now())
	if n%3 == 0 {
		c.do(&op, register.Replicated(2*time.Second), nil)
	} else {
		c.do(&op, register, nil)
	}
	if op.Outcome != model.OK {
		return
	}
	c.recordAckedTube(tube)
	if n%2 == 0 {
		again := model.Op{Client: c.id, Kind: model.Repeat, Carrier: c.carrier, Key: op.Key}
		c.do(&again, register, nil)
	}
}

// readOpenTube reads the tube that is open, at the table's carrier or at the other.
func (c *probe) readOpenTube(t *table) {
	tube := t.open()
	if tube == "" {
		return
	}
	carrier := c.carrier
	if c.rand.IntN(3) == 0 {
		carrier = c.topo.Others(carrier)[0]
	}
	c.read(carrier, tube, false)
}

func (c *probe) read(carrier, tube string, final bool) model.Outcome {
	op := model.Op{Client: c.id, Kind: model.Read, Carrier: carrier, Tube: tube, Final: final}
	c.do(&op, nucleicapi.ShowTube(tube), func(raw []byte) error { return c.members(&op, raw) })
	return op.Outcome
}

// phone follows one person, who is tested every few seconds.
type phone struct {
	person int
	seen   string
	tested time.Time
}

const testEvery = 3 * time.Second

// follow reads the person's code at a random carrier, and sends along the version that the phone last saw.
func (c *probe) follow(f *phone) {
	if time.Since(f.tested) > testEvery {
		f.tested = time.Now()
		c.test(f)
	}
	op := model.Op{Client: c.id, Kind: model.Show, Carrier: c.randomCarrier(), Person: f.person}
	c.do(&op, showCode(c.person(f.person), f.seen), func(raw []byte) error {
		var err error
		op.View, f.seen, err = parseCode(raw)
		return err
	})
}

// test registers a single swab and its result.
func (c *probe) test(f *phone) {
	tube, now := c.tube(), time.Now().Truncate(time.Millisecond)
	op := model.Op{Client: c.id, Kind: model.Register, Carrier: c.carrier, Person: f.person, Sampled: now.UnixMilli(), Key: c.key()}
	c.do(&op, registration(tube, "1", c.person(f.person), now), nil)
	if op.Outcome != model.OK {
		return
	}
	op = model.Op{Client: c.id, Kind: model.Result, Carrier: c.carrier, Person: f.person, Sampled: now.UnixMilli(), Key: c.key()}
	c.do(&op, result(tube, "negative", time.Now()), nil)
}

// Final runs after the quiet period. At every carrier, it reads every tube of the tables and the code of every listed
// person.
func (p *Probes) Final(ctx context.Context) error {
	p.Close()
	p.ctx, p.stop = context.WithCancel(ctx)
	defer p.Close()
	c := &probe{Probes: p, id: 0, rand: rand.New(rand.NewPCG(p.seed, 0))}
	for _, tube := range p.ackedTubes {
		for _, carrier := range p.topo.Carriers {
			for until := p.h.Now() + finalMax; c.read(carrier, tube, true) != model.OK; {
				if ctx.Err() != nil || p.h.Now() > until {
					return fmt.Errorf("tube %s could not be read at %s after the quiet period", tube, carrier)
				}
				c.sleep(pace) // refusals return at once, and each attempt is recorded
			}
		}
	}
	for _, reference := range p.lists {
		if err := c.finalCodes(ctx, reference); err != nil {
			return err
		}
	}
	if p.bigList != "" && c.sendOutcome(p.topo.Carriers[0], listWithdrawal(p.bigList)) != model.OK {
		return fmt.Errorf("the drill's list %s could not be withdrawn", p.bigList)
	}
	if err := c.finalVehiclePasses(); err != nil {
		return err
	}
	if err := c.finalAreas(); err != nil {
		return err
	}
	return c.finalBookings()
}
