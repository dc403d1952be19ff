package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/cluster/catalog"
	"qianma/loadtest/cost"
	"qianma/loadtest/internal/december"
)

var (
	agedLookup  = &goal{name: "aged: a lookup in a middle store", wanted: "1.5 seeks", target: 1.5, atMost: true}
	agedCount   = &goal{name: "aged: CPU of counting a person", wanted: "50 µs", target: 50, atMost: true}
	agedCodes   = freshCodes("aged: uncached openings beside booths")
	duringCount = freshCodes("the same during a count")
	duringSweep = freshCodes("the same while a middle store sweeps")
	duringRoll  = freshCodes("the same while the middle stores restart in turn")
	agedGoals   = []*goal{agedLookup, agedCount, agedCodes, duringCount, duringSweep, duringRoll}
)

func freshCodes(name string) *goal {
	return &goal{name: name, wanted: "all fresh, p99 100 ms", target: codeP99, atMost: true}
}

const (
	// Guizhou's peak of tests, and the openings beside it, as shares of scale.rate: 1,300 and 2,000 a second at full scale.
	agedTestShare, agedOpeningShare = .13, .2
	// agedWaves is how many runs of phones the step has. Each has other people.
	agedWaves = 4
)

func (p *proof) agedPhones() int {
	return min(p.agedPeople, agedWaves*int(p.rate*agedOpeningShare*p.length.Seconds()))
}

// agedMorning is the step aged.
type agedMorning struct {
	*stepRun
	city  *december.City
	waves int
}

func (r *stepRun) agedMorning(ctx context.Context) error {
	city, err := r.agedCity()
	if err != nil {
		return err
	}
	stopBooths := r.beside(ctx, "booths", func(r *stepRun, ctx context.Context) error {
		_, err := r.load(ctx, "booth", "--people", r.agedPeople, "--rate", r.rate*agedTestShare, "--duration", commandMax, "--watch=-1", "--shared")
		return err
	})
	m := &agedMorning{stepRun: r, city: city}
	err = errors.Join(m.costs(ctx), m.whileCounting(ctx), m.whileRestarting(ctx), m.whileSweeping(ctx))
	if stopped := stopBooths(); stopped != nil {
		for _, g := range agedGoals { // without booths, the figures would flatter
			r.measured[g] = r.measured[g][:r.round-1]
		}
		return stopped
	}
	return err
}

// wave has the next part of the phones open their codes, each once.
func (m *agedMorning) wave(ctx context.Context) (load, error) {
	part := m.waves
	m.waves++
	rateOfAllParts := float64(m.agedPhones()) / m.length.Seconds()
	return m.load(ctx, "phone", "--people", m.agedPhones(), "--draw", 1, "--part", part, "--parts", agedWaves, "--rate", rateOfAllParts, "--duration", m.length)
}

func judgeFresh(g *goal, l load) measurement {
	asked, p99 := l.Main().Units.Asked, l.ResponseMS.P99
	allFresh := l.Acked >= asked && l.StaleShare <= 0
	m := measurement{verdict: heldIf(allFresh && g.meets(p99)), value: p99}
	m.text = fmt.Sprintf("%s of %s served at %s/s, %.1f%% of them old, p99 %s ms",
		whole(float64(l.Acked)), whole(float64(asked)), whole(l.AchievedPerS), 100*max(0, l.StaleShare), whole(p99))
	if l.Acked < asked { // the p99 above includes the retries of refused phones
		m.text += fmt.Sprintf("; a served request's p99 %s ms", whole(l.ServiceMS.P99))
	}
	return m.showTests(l)
}

// spent is the CPU seconds of each subsystem during some work.
type spent struct {
	cpu  map[string]float64
	took time.Duration
}

func (r *stepRun) meter(work func() error) (spent, error) {
	meter, err := cost.Begin(cost.Supervisor(r.data()))
	if err != nil {
		return spent{}, err
	}
	start := time.Now()
	err = errors.Join(work(), meter.Sample())
	s := spent{map[string]float64{}, time.Since(start)}
	for _, u := range meter.Usage() {
		s.cpu[u.Role] = u.CPU
	}
	return s, err
}

// microsPerOp returns the CPU of some subsystems for each of n operations, with and without what the booths cost alone.
func (s spent) microsPerOp(n int, background spent, subsystems ...string) (all, added float64) {
	for _, name := range subsystems {
		all += s.cpu[name]
		added += s.cpu[name] - background.cpu[name]*s.took.Seconds()/background.took.Seconds()
	}
	return 1e6 * all / float64(n), 1e6 * added / float64(n)
}

// costs measures a wave and a count, and between them what the booths cost alone.
func (m *agedMorning) costs(ctx context.Context) error {
	pause(ctx, m.pause) // the booths sign in and connect
	var l load
	codes, err := m.meter(func() (err error) { l, err = m.wave(ctx); return err })
	if err != nil {
		return err
	}
	m.record(agedCodes, judgeFresh(agedCodes, l))
	background, err := m.meter(func() error { pause(ctx, m.probe); return ctx.Err() })
	if err != nil {
		return err
	}
	seeks, err := m.seeksEach(ctx, "code")
	all, added := codes.microsPerOp(int(l.Acked), background, catalog.MiddleStore)
	lookup := measurement{verdict: heldIf(agedLookup.meets(seeks)), value: seeks, text: agedLookup.ratio(seeks) + " seeks", run: l.dir}
	if err != nil {
		lookup.verdict, lookup.text = notMeasured, oneLine(err)
	}
	lookup.text += fmt.Sprintf("; %s µs, or %s without uploads and background work", whole(all), whole(added))
	m.record(agedLookup, lookup)
	return m.countCost(ctx, background)
}

func (m *agedMorning) countCost(ctx context.Context, background spent) error {
	counted := 0
	counts, err := m.meter(func() error {
		for start := time.Now(); time.Since(start) < m.probe; {
			people, err := m.city.Count(ctx)
			if err != nil || float64(people) < nearlyAll*float64(m.agedPeople) {
				return errors.Join(fmt.Errorf("the count has found %d of %d people", people, m.agedPeople), err)
			}
			counted += people
		}
		return nil
	})
	if err != nil {
		return err
	}
	all, added := counts.microsPerOp(counted, background, catalog.MiddleStore, catalog.Display)
	text := fmt.Sprintf("%s µs in displays and middle stores, or %s without uploads and background work", whole(all), whole(added))
	if seeks, err := m.seeksEach(ctx, "scan"); err == nil {
		text += fmt.Sprintf("; %.2f seeks", seeks)
	}
	m.record(agedCount, measurement{verdict: heldIf(agedCount.meets(all)), value: all, text: text})
	return nil
}

// waveWhile measures a wave while something is done again and again.
func (m *agedMorning) waveWhile(ctx context.Context, g *goal, name string, do func(ctx context.Context, turn int) error) error {
	stop := m.beside(ctx, name, func(_ *stepRun, ctx context.Context) (err error) {
		for turn := 0; err == nil; turn++ {
			err = do(ctx, turn)
		}
		return err
	})
	l, err := m.wave(ctx)
	if err = errors.Join(err, stop()); err == nil {
		m.record(g, judgeFresh(g, l))
	}
	return err
}

func (m *agedMorning) whileCounting(ctx context.Context) error {
	return m.waveWhile(ctx, duringCount, "count", func(ctx context.Context, _ int) error {
		_, err := m.city.Count(ctx)
		return err
	})
}

func (m *agedMorning) whileRestarting(ctx context.Context) error {
	stores, err := m.middleStores(ctx)
	if err != nil {
		return err
	}
	err = m.waveWhile(ctx, duringRoll, "restarts", func(ctx context.Context, turn int) error {
		pause(ctx, m.length/time.Duration(2*len(stores)))
		if _, err := m.command(ctx, "restart", stores[turn%len(stores)].Name); err != nil {
			return err
		}
		return m.ready(ctx)
	})
	return errors.Join(err, m.ready(ctx))
}

func (m *agedMorning) whileSweeping(ctx context.Context) error {
	store, err := m.lastProcess(ctx, catalog.MiddleStore) // which its carrier's code server asks first
	if err != nil {
		return err
	}
	if err := m.beginSweep(ctx, store); err != nil {
		return err
	}
	l, err := m.wave(ctx)
	if err != nil {
		return err
	}
	judged := judgeFresh(duringSweep, l)
	status, err := m.sweepStatus(ctx, store)
	if !status.Sweeping {
		judged.text += "; the sweep did not last the whole run"
	}
	m.record(duringSweep, judged)
	return err
}
