package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest/cost"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
	"qianma/loadtest/schedule"
)

// The steps in this file overload one tier behind nginx. That tier is held to a share of a core, so
// that the generator takes nothing from it. With larger shares, sending and refusing ten times the
// capacity would saturate two cores.
const (
	codeServerShare = .1
	proxyShare      = .1
	nucleicShare    = .12
)

// Requests in flight to find a tier's capacity. They stay within the proxy's limits and queues. An upload mostly
// waits for its raft entry to gather. Booths use the whole limit of three processes, or that wait would set the rate.
const (
	codesInFlight      = 48
	handshakesInFlight = 8
	tubesInFlight      = 144
)

// urgentShare of a tier's capacity is the rate of people without a usable saved code.
const urgentShare = .35

// surgeOptions are variables of make bench-surge. Zero keeps the scale's value.
type surgeOptions struct {
	times string
	crowd uint
}

func (o *surgeOptions) register(flags *flag.FlagSet) {
	flags.StringVar(&o.times, "times", "3 10", "the overloads, in multiples of capacity")
	flags.UintVar(&o.crowd, "phones", 0, "people with a phone; 0: as the scale says")
}

func (o *surgeOptions) apply(p *proof) error {
	p.people = cmp.Or(int(o.crowd), p.people)
	for _, word := range strings.Fields(cmp.Or(strings.TrimSpace(o.times), "0")) {
		times, err := strconv.Atoi(word)
		if err != nil || times < 1 || times > 100 {
			return fmt.Errorf("TIMES is %q: it must be whole numbers from 1 to 100", o.times)
		}
		p.overloads = append(p.overloads, float64(times))
	}
	slices.Sort(p.overloads)
	return nil
}

// pidsOf returns the processes whose names contain part.
func (r *stepRun) pidsOf(part string) (pids []int, err error) {
	all, err := cost.Supervisor(r.data())()
	for _, p := range all {
		if strings.Contains(p.Name, part) {
			pids = append(pids, p.PID)
		}
	}
	if len(pids) == 0 {
		return nil, errors.Join(fmt.Errorf("the province runs no %s", part), err)
	}
	return pids, nil
}

// morningRun is the step surge.
type morningRun struct {
	*stepRun
	phones []crowd.Phone
	gate   *gate
}

// surge overloads a proxy, then a code server, and then both carriers while one of them is lost.
func (r *stepRun) surge(ctx context.Context) error {
	m, err := r.prepareMorning(ctx)
	if err != nil {
		return err
	}
	err = errors.Join(m.withCrowd(ctx, proxyShare, m.slowProxy), m.withCrowd(ctx, 1, m.slowCodeServers))
	if err == nil {
		r.record(gateRefusesRed, m.gate.judge())
	}
	return err
}

// prepareMorning signs everybody in. A few people go to the gate, and the others are the crowd.
func (r *stepRun) prepareMorning(ctx context.Context) (*morningRun, error) {
	if r.people <= gatePeople {
		return nil, fmt.Errorf("a surge needs more than %d people", gatePeople)
	}
	if _, err := r.signInPeople(ctx); err != nil {
		return nil, err
	}
	r.catchUp(ctx)
	e, err := province.LoadEndpoints(r.data())
	if err != nil {
		return nil, err
	}
	var phones []crowd.Phone
	err = province.EachPhone(e, population.New(1, uint32(r.people)), func(person, credential string) {
		phones = append(phones, crowd.Phone{Person: person, Credential: credential})
	})
	if err != nil {
		return nil, err
	}
	g, err := newGate(ctx, e, phones[:gatePeople])
	return &morningRun{stepRun: r, phones: phones[gatePeople:], gate: g}, err
}

// runWithGate runs phases, of which the first is an overload. The gate scans during that phase only.
// A quarter into it, a group of the gate's people turns red, unless it is the healthy group.
func (m *morningRun) runWithGate(ctx context.Context, c *crowd.Crowd, p *proxy, group int, phases ...crowd.Phase) (visits crowd.Visits, err error) {
	overloaded, cancel := context.WithTimeout(ctx, phases[0].Length)
	defer cancel()
	var running sync.WaitGroup
	running.Go(func() { m.gate.watch(overloaded, p) })
	running.Go(func() { visits = c.Run(ctx, phases...) })
	if group != healthyGroup && clock.Wait(ctx, clock.Real, phases[0].Length/4) {
		err = m.gate.turnRed(ctx, group)
	}
	running.Wait()
	return visits, err
}

// withCrowd runs f with new proxies, and a crowd that goes to the first of them.
func (m *morningRun) withCrowd(ctx context.Context, share float64, f func(context.Context, *crowd.Crowd, []*proxy) error) error {
	return m.withSizedProxies(ctx, proxySize{serverCores: 1, share: share}, func(proxies []*proxy) error {
		c := crowd.New(m.phones, trustIn(proxies...))
		defer c.Close()
		c.Route(proxies[0].origins())
		err := f(ctx, c, proxies)
		if c.Repeated() {
			m.note("there were too few people, so some were served twice")
		}
		slices.Reverse(m.phones) // the next crowd begins with other people
		return err
	})
}

var errNobodyServed = errors.New("nobody was served before the overload")

// capacity measures how many people the slowed tier serves in a second, beside the gate's scans.
func (m *morningRun) capacity(ctx context.Context, c *crowd.Crowd, p *proxy, inFlight int) float64 {
	ctx, cancel := context.WithCancel(ctx)
	var scanning sync.WaitGroup
	defer scanning.Wait()
	defer cancel()
	scanning.Go(func() { m.gate.uncounted().watch(ctx, p) })
	return c.Capacity(ctx, inFlight, m.probe, m.length)
}

func (m *morningRun) overload(capacity, times float64) crowd.Phase {
	return crowd.Phase{Length: m.length, Rate: times * capacity, Urgent: urgentShare * capacity}
}

func (m *morningRun) slowProxy(ctx context.Context, c *crowd.Crowd, proxies []*proxy) error {
	c.NewConnections = true
	worker, err := proxies[0].worker(ctx)
	if err != nil {
		return err
	}
	return throttled([]int{worker}, proxyShare, func() error {
		capacity := m.capacity(ctx, c, proxies[0], handshakesInFlight)
		if capacity == 0 {
			return errNobodyServed
		}
		overload := m.overload(capacity, slices.Max(m.overloads))
		visits, err := m.runWithGate(ctx, c, proxies[0], proxyGroup, overload)
		m.record(urgentAtProxy, surgeRun{visits, overload, capacity}.judgeUrgent())
		return err
	})
}

func (m *morningRun) slowCodeServers(ctx context.Context, c *crowd.Crowd, proxies []*proxy) error {
	pids, err := m.pidsOf(province.CodeServer)
	if err != nil {
		return err
	}
	return throttled(pids, codeServerShare, func() error {
		capacity := m.capacity(ctx, c, proxies[0], codesInFlight)
		if capacity == 0 {
			return errNobodyServed
		}
		var run surgeRun
		var all []measurement
		for i, times := range m.overloads {
			group := healthyGroup
			if i == len(m.overloads)-1 {
				group = codeServerGroup
			}
			overload, calm := m.overload(capacity, times), crowd.Phase{Length: m.after, Rate: capacity / 3}
			visits, err := m.runWithGate(ctx, c, proxies[0], group, overload, calm)
			if err != nil {
				return err
			}
			run = surgeRun{visits, overload, capacity}
			all = append(all, combine(run.judgeServed(), run.judgeRecovery(calm.Length)))
		}
		m.record(phoneOverload, worstOf(all))
		m.record(urgentAtServers, run.judgeUrgent())
		return m.loseCarrier(ctx, c, proxies[0], proxies[1], capacity)
	})
}

// loseCarrier overloads both carriers, and kills one of them after a second. Its people move to the survivor at once.
func (m *morningRun) loseCarrier(ctx context.Context, c *crowd.Crowd, survivor, lost *proxy, capacity float64) error {
	c.Route(survivor.origins(), lost.origins())
	killed := make(chan error, 1)
	go func() {
		clock.Wait(ctx, clock.Real, time.Second)
		c.Route(survivor.origins())
		_, err := m.command(ctx, "kill", "--hold", "--carrier", lost.carrier)
		killed <- err
	}()
	overload := m.overload(2*capacity, slices.Max(m.overloads))
	visits, err := m.runWithGate(ctx, c, survivor, healthyGroup, overload)
	if err := errors.Join(err, <-killed); err != nil {
		return err
	}
	m.record(carrierLost, surgeRun{visits, overload, capacity}.judgeShare())
	return nil
}

// crowdedBooths overloads one carrier's nucleic.
func (r *stepRun) crowdedBooths(ctx context.Context) error {
	return r.withSizedProxies(ctx, proxySize{serverCores: 1}, func(proxies []*proxy) error {
		pids, err := r.pidsOf(proxies[0].carrier + "-nucleic")
		if err != nil {
			return err
		}
		slowed := func(args ...any) (l load, err error) {
			err = throttled(pids, nucleicShare, func() error {
				args = append(args, "--carriers", proxies[0].carrier, "--tries", 1, "--watch=-1", "--shared", "--patience", crowd.Patience)
				l, err = r.pageLoad(ctx, "booth", args...)
				return err
			})
			return r.evenIfLate(l, err)
		}
		saturated, err := slowed("--closed", tubesInFlight, "--duration", r.probe, "--connections", tubesInFlight)
		if err != nil {
			return err
		}
		capacity := steadyRate(saturated, r.probe)
		if capacity < 1 {
			return fmt.Errorf("nothing was served: see %s", saturated.dir)
		}
		var all []measurement
		for _, times := range r.overloads {
			plan := append(schedule.Constant(math.Ceil(times*capacity), r.length), schedule.Constant(math.Ceil(capacity/3), r.after)...)
			l, err := slowed("--impatient", "--plan", plan, "--connections", boothConnections)
			if err != nil {
				return err
			}
			m := combine(judgeServed(l, r.length, capacity), judgeWait(l, plan[:1].Arrivals()), judgeRecovery(l, r.length, plan.Duration()))
			if err := r.readBack(ctx, l, report.Objectives{}); err != nil {
				return err
			}
			m.figures = runFigures(l, r.plain, "")
			all = append(all, combine(m, judgeRows(l)))
		}
		r.record(boothOverload, worstOf(all))
		return nil
	})
}

// boothConnections is how many connections an overload has for each nucleic process. With
// too few, its requests would queue in the generator, where the servers cannot refuse them.
const boothConnections = 384
