package sales

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/internal/domain/moment"
	"qianma/nucleic/rules"
)

var (
	names   = []string{"mobile", "unicom"}
	morning = time.Date(2022, 1, 19, 8, 0, 0, 0, moment.Zone)
	errAway = problem.New(problem.Unavailable, "away", "wait")
)

// world is two carriers with the real rules and sellers. The test moves their facts.
type world struct {
	rand     *rand.Rand
	clock    *clocktest.Manual
	carriers [2]*carrier
	cut      bool
	origins  []fact.Origin
	chains   map[fact.Origin][][]byte
	// meanwhile runs between a call's answer and its arrival; forge changes that answer.
	meanwhile func()
	forge     func([]byte) []byte
}

// carrier is one life of one.
type carrier struct {
	machine.Proposer // the methods that no seller uses
	w                *world
	index            int
	origin           fact.Origin
	rules            *rules.Machine
	rows             *machinetest.Mem
	marks            map[fact.Origin]fact.Mark
	sales            *Tender
}

func newWorld(seed uint64) *world {
	w := &world{rand: rand.New(rand.NewPCG(seed, 0)), clock: clocktest.NewManual(morning), chains: map[fact.Origin][][]byte{}, meanwhile: func() {}, forge: slices.Clone[[]byte]}
	w.empty(0)
	w.empty(1)
	return w
}

// empty has a carrier come back without its disks.
func (w *world) empty(i int) {
	c := &carrier{w: w, index: i, rules: rules.New(0), rows: machinetest.NewMem(), marks: map[fact.Origin]fact.Mark{},
		origin: fact.Origin{Carrier: names[i], Subsystem: "nucleic", Incarnation: uint64(len(w.origins) + 1)}}
	c.rules.UseRules(c.rules.RulesNewest())
	c.sales = &Tender{Seller: &Seller{Proposer: c, Replica: c, Calls: c, Clock: w.clock, Carrier: names[i], Carriers: names, Holders: func(c string) []string { return []string{c} }}}
	w.carriers[i], w.origins = c, append(w.origins, c.origin)
}

// settle heals the line, and lets everything be confirmed that can be.
func (w *world) settle() {
	w.cut = false
	for range 4 {
		for _, c := range w.carriers {
			c.pull(c.other().marks)
			_, _ = c.sales.Tend(context.Background())
		}
	}
}

func (c *carrier) other() *carrier { return c.w.carriers[1-c.index] }
func (c *carrier) lost() bool      { return c.w.carriers[c.index] != c }

func (c *carrier) take(o fact.Origin, upTo uint64) {
	for seq := c.marks[o].Seq; seq < upTo; seq++ {
		if err := c.rules.Fold(c.rows, c.w.chains[o][seq]); err != nil {
			panic(err)
		}
		c.marks[o] = fact.Mark{Seq: seq + 1}
	}
}

func (c *carrier) pull(marks map[fact.Origin]fact.Mark) {
	for _, i := range c.w.rand.Perm(len(c.w.origins)) {
		c.take(c.w.origins[i], marks[c.w.origins[i]].Seq)
	}
}

func (c *carrier) facts() (all [][]byte) {
	for _, o := range c.w.origins {
		all = append(all, c.w.chains[o][:c.marks[o].Seq]...)
	}
	return all
}

func (c *carrier) Own(int) (fact.Origin, bool)         { return c.origin, true }
func (c *carrier) Marks(int) map[fact.Origin]fact.Mark { return maps.Clone(c.marks) }

func (c *carrier) Propose(_ context.Context, _ int, p machine.Proposal) (r machine.Receipt, err error) {
	if c.lost() {
		return r, errAway
	}
	for _, command := range p.Commands {
		c.w.clock.Advance(time.Millisecond)
		d := c.rules.Decide(c.rows, c.w.clock.Now().UnixNano(), command)
		if r.Rows = append(r.Rows, machine.Row{Status: d.Status, Code: d.Code}); d.Fact != nil {
			c.w.chains[c.origin] = append(c.w.chains[c.origin], d.Fact)
			c.take(c.origin, c.marks[c.origin].Seq+1)
		}
	}
	return r, nil
}

func (c *carrier) Await(context.Context, machine.Receipt, machine.Level, time.Time) machine.Level {
	if c.w.cut {
		return machine.Committed
	}
	c.other().take(c.origin, c.marks[c.origin].Seq)
	return machine.Replicated
}

type view struct{ *machinetest.Mem }

func (view) Close() error { return nil }
func (view) AsOf() int64  { return 0 }

func (c *carrier) View(context.Context, int, bool) (machine.View, error) {
	if c.lost() {
		return nil, errAway
	}
	return view{c.rows}, nil
}

func (c *carrier) Call(ctx context.Context, _, method string, req []byte) ([]byte, error) {
	if c.w.cut {
		return nil, errAway
	}
	answer, err := c.other().sales.Handlers()[method](ctx, req)
	if c.w.meanwhile(); c.w.cut {
		return nil, errAway
	}
	return c.w.forge(answer), err
}
