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
	"time"

	"qianma/loadtest/cost"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
	"qianma/loadtest/schedule"
)

// The steps in this file overload one tier behind nginx. That tier is held to a share of a core, so
// that the generator takes nothing from it.
const (
	codeServerShare = .1
	proxyShare      = .1
	nucleicShare    = .2 // heartbeats alone need almost a tenth of a core
)

// Requests in flight to find a tier's capacity. They stay below the proxy's limits and queues.
const (
	codesInFlight      = 48
	handshakesInFlight = 8
	tubesInFlight      = 64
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
	if _, err := r.signInPeople(ctx); err != nil {
		return err
	}
	m := &morningRun{stepRun: r}
	e, err := province.LoadEndpoints(r.data())
	if err != nil {
		return err
	}
	err = province.EachPhone(e, population.New(1, uint32(r.people)), func(person, credential string) {
		m.phones = append(m.phones, crowd.Phone{Person: person, Credential: credential})
	})
	if err != nil {
		return err
	}
	if m.gate, err = r.newGate(ctx, e); err != nil {
		return err
	}
	err = errors.Join(m.withCrowd(ctx, proxyShare, m.slowProxy), m.withCrowd(ctx, 1, m.slowCodeServers))
	r.record(gateRefusesRed, m.gate.judge())
	return err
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
		capacity := c.Capacity(ctx, handshakesInFlight, m.probe)
		if capacity == 0 {
			return errNobodyServed
		}
		defer m.gate.watch(ctx, proxies[0])()
		overload := m.overload(capacity, slices.Max(m.overloads))
		m.record(urgentAtProxy, surgeRun{c.Run(ctx, overload), overload, capacity}.judgeUrgent())
		return nil
	})
}

func (m *morningRun) slowCodeServers(ctx context.Context, c *crowd.Crowd, proxies []*proxy) error {
	pids, err := m.pidsOf(province.CodeServer)
	if err != nil {
		return err
	}
	return throttled(pids, codeServerShare, func() error {
		capacity := c.Capacity(ctx, codesInFlight, m.probe)
		if capacity == 0 {
			return errNobodyServed
		}
		defer m.gate.watch(ctx, proxies[0])()
		var run surgeRun
		var all []measurement
		for _, times := range m.overloads {
			overload, calm := m.overload(capacity, times), crowd.Phase{Length: m.after, Rate: capacity / 3}
			run = surgeRun{c.Run(ctx, overload, calm), overload, capacity}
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
		pause(ctx, time.Second)
		c.Route(survivor.origins())
		_, err := m.command(ctx, "kill", "--hold", "--carrier", lost.carrier)
		killed <- err
	}()
	overload := m.overload(2*capacity, slices.Max(m.overloads))
	run := surgeRun{c.Run(ctx, overload), overload, capacity}
	if err := <-killed; err != nil {
		return err
	}
	m.record(carrierLost, run.judgeShare())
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
			l, err := slowed("--plan", plan, "--connections", boothConnections)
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

// boothConnections is how many connections an overload has for each nucleic process. With too few, its
// requests would queue in the generator, where nobody can refuse them.
const boothConnections = 384
