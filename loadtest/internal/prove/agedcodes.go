package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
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

func (p *proof) boothRate() float64 { return p.rate * agedTestShare }

// waveRate is the openings a second of one wave. A slow machine is asked for a twenty-fifth of its plain server's
// rate, unless -openings names a rate. No wave has more openings than phones.
func (r *stepRun) waveRate() float64 {
	allPhones := float64(r.agedPhones()) / agedWaves / r.length.Seconds()
	return min(allPhones, cmp.Or(r.openingRate, math.Ceil(r.plain/25)))
}

// agedMorning is the aged province on a morning with a round, a risk area and busy booths.
type agedMorning struct {
	*stepRun
	city  *december.City
	waves int
}

// agedMorning is the step aged.
func (r *stepRun) agedMorning(ctx context.Context) error {
	return r.duringMorning(ctx, agedGoals, func(m *agedMorning) error {
		return errors.Join(m.costs(ctx), m.whileCounting(ctx), m.whileRestarting(ctx), m.whileSweeping(ctx))
	})
}

// duringMorning begins a morning, and has measure record the goals.
func (r *stepRun) duringMorning(ctx context.Context, goals []*goal, measure func(*agedMorning) error) error {
	city, err := r.agedCity()
	if err != nil {
		return err
	}
	if err := city.BeginMorning(ctx); err != nil {
		return err
	}
	for _, address := range city.Addresses(catalog.CodeServer) {
		if err := r.await(ctx, time.Second/4, readyMax/4, func() error { return city.CheckMorning(ctx, address) }); err != nil {
			return fmt.Errorf("%w; if an earlier prove has built the aged province, delete %s", err, r.kept)
		}
	}
	stopBooths := r.beside(ctx, "booths", func(r *stepRun, ctx context.Context) error {
		_, err := r.load(ctx, "booth", "--people", r.agedPeople, "--rate", r.boothRate(), "--duration", commandMax, "--watch=-1", "--shared")
		return err
	})
	err = measure(&agedMorning{stepRun: r, city: city})
	if stopped := stopBooths(); stopped != nil {
		for _, g := range goals { // without booths, the figures would flatter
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
	return m.load(ctx, "phone", "--people", m.agedPhones(), "--draw", 1, "--part", part, "--parts", agedWaves, "--rate", agedWaves*m.waveRate(), "--duration", m.length)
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

// costs measures a wave's seeks, and a count's CPU.
func (m *agedMorning) costs(ctx context.Context) error {
	clock.Wait(ctx, clock.Real, m.pause) // the booths sign in and connect
	l, err := m.wave(ctx)
	if err != nil {
		return err
	}
	m.record(agedCodes, judgeFresh(agedCodes, l))
	seeks, err := m.seeksEach(ctx, "code")
	lookup := measurement{verdict: heldIf(agedLookup.meets(seeks)), value: seeks, text: agedLookup.ratio(seeks) + " seeks", run: l.dir}
	if err != nil {
		lookup.verdict, lookup.text = notMeasured, oneLine(err)
	}
	m.record(agedLookup, lookup)
	return m.countCost(ctx)
}

func (m *agedMorning) countCost(ctx context.Context) error {
	counted, start := 0, time.Now()
	counts, err := m.meter(func() error {
		for time.Since(start) < m.probe {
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
	all, perSecond := counts.microsPerOp(counted, catalog.MiddleStore, catalog.Display), float64(counted)/time.Since(start).Seconds()
	text := fmt.Sprintf("%s µs at %s people/s, in displays and middle stores that also take %s tests/s", whole(all), whole(perSecond), whole(m.boothRate()))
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
		clock.Wait(ctx, clock.Real, m.length/time.Duration(2*len(stores)))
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
