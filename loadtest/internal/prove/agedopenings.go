package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/internal/metrictext"
	"qianma/loadtest/cost"
)

var (
	openingCost        = &goal{name: "aged: CPU of a first opening, in code servers and middle stores", wanted: "for comparison", atMost: true}
	afterStart         = freshCodes("aged: first openings as soon as restarted code servers are ready")
	highestOpeningRate = &goal{name: "aged: the highest rate of first openings, all fresh, p99 100 ms", wanted: "a tenth of the plain server", target: .1, ofPlain: true}
	openingGoals       = []*goal{openingCost, afterStart, highestOpeningRate}
)

const (
	// rateTolerance is how far apart a search leaves the highest rate that held and the lowest that did not.
	rateTolerance = 1.1
	rateTriesMax  = 8
)

// agedOpenings is the step openings. Before each run it restarts the code servers, which empties their caches.
func (r *stepRun) agedOpenings(ctx context.Context) error {
	return r.duringMorning(ctx, openingGoals, func(m *agedMorning) error {
		clock.Wait(ctx, clock.Real, m.pause) // the booths sign in and connect
		if err := m.measureOpeningCost(ctx); err != nil {
			return err
		}
		l, err := m.openAfterRestart(ctx, m.waveRate(), m.length)
		if err != nil {
			return err
		}
		m.record(afterStart, judgeFresh(afterStart, l))
		return m.searchOpeningRate(ctx)
	})
}

// measureOpeningCost subtracts nothing. It counts the code servers, and the middle stores that these ask. The figure
// therefore includes what those stores spend on the booths' tests, which is why it names both rates.
// The run is as long as all the waves together, so that one compaction cannot dominate the figure.
func (m *agedMorning) measureOpeningCost(ctx context.Context) error {
	stores, err := m.middleStores(ctx)
	if err != nil {
		return err
	}
	var l load
	before, errBefore := m.peopleRead(ctx, stores)
	used, err := m.meter(func() (err error) { l, err = m.openEachOnce(ctx, m.waveRate(), agedWaves*m.length); return err })
	after, errAfter := m.peopleRead(ctx, stores)
	if err := errors.Join(errBefore, err, errAfter); err != nil {
		return err
	}
	if l.Acked == 0 {
		return fmt.Errorf("no opening was served: see %s", l.dir)
	}
	var asked []string
	for i, store := range stores {
		const hedgesMax = .1 // of the lookups
		if after[i]-before[i] > hedgesMax*float64(l.Acked) {
			asked = append(asked, store.Name)
		}
	}
	inServers, inStores := used.microsPerOp(int(l.Acked), catalog.CodeServer), used.microsPerOp(int(l.Acked), asked...)
	m.record(openingCost, measurement{value: inServers + inStores, run: l.dir, text: fmt.Sprintf(
		"%s µs at %s/s: %s in code servers, and %s in %d middle stores that also take %s tests/s",
		whole(inServers+inStores), whole(l.AchievedPerS), whole(inServers), whole(inStores), len(asked), whole(m.boothRate()))})
	return nil
}

// peopleRead returns how many people each store has looked up for codes since it started.
func (m *agedMorning) peopleRead(ctx context.Context, stores []process) (people []float64, err error) {
	for _, store := range stores {
		metrics, err := m.city.Inspect(ctx, store.HTTP, "/metrics")
		if err != nil {
			return nil, err
		}
		people = append(people, metrictext.Parse(metrics).Sum("qianma_middlestore_read_people_total", "purpose=code"))
	}
	return people, nil
}

func (m *agedMorning) openAfterRestart(ctx context.Context, rate float64, length time.Duration) (load, error) {
	if _, err := m.command(ctx, "restart", "--subsystem", catalog.CodeServer); err != nil {
		return load{}, err
	}
	if err := m.ready(ctx); err != nil {
		return load{}, err
	}
	return m.openEachOnce(ctx, rate, length)
}

// openEachOnce opens codes for at most so long, and less if the phones would otherwise be used twice.
func (m *agedMorning) openEachOnce(ctx context.Context, rate float64, length time.Duration) (load, error) {
	length = min(length, time.Duration(float64(m.agedPhones())/rate*float64(time.Second)))
	return m.evenIfLate(m.load(ctx, "phone", "--people", m.agedPhones(), "--rate", rate, "--duration", length, "--patience", m.probe))
}

// searchOpeningRate doubles or halves the rate until it has a rate that holds and a rate that fails, and then bisects.
func (m *agedMorning) searchOpeningRate(ctx context.Context) error {
	var best load
	highestHeld, lowestFailed, rate := 0.0, 0.0, 2*m.waveRate()
	for range rateTriesMax {
		l, err := m.openAfterRestart(ctx, rate, m.probe)
		if err != nil {
			return err
		}
		judged := judgeFresh(afterStart, l)
		m.say("  tried %s/s: %s", whole(rate), judged.text)
		if judged.verdict == held {
			best, highestHeld = l, rate
		} else {
			lowestFailed = rate
		}
		if rate = nextRate(highestHeld, lowestFailed); rate == 0 || m.trial {
			break
		}
	}
	found := measurement{value: highestHeld / m.plain, rate: highestHeld, run: best.dir}
	found.verdict = heldIf(highestOpeningRate.meets(found.value))
	found.text = fmt.Sprintf("%s/s, %.3f of the plain server", whole(highestHeld), found.value)
	if lowestFailed == 0 {
		found.text += "; no higher rate was tried"
	}
	m.record(highestOpeningRate, found)
	return nil
}

// nextRate returns the rate to try after these results, or 0 if the search is over. A result of 0 is still missing.
func nextRate(highestHeld, lowestFailed float64) float64 {
	switch {
	case lowestFailed == 0:
		return 2 * highestHeld
	case highestHeld == 0:
		return lowestFailed / 2
	case lowestFailed <= rateTolerance*highestHeld:
		return 0
	}
	return (highestHeld + lowestFailed) / 2
}

// spent is the CPU seconds of each process during some work.
type spent []processCPU

type processCPU struct {
	name, subsystem string
	seconds         float64
}

func (r *stepRun) meter(work func() error) (spent, error) {
	subsystems := map[string]string{}
	meter, err := cost.Begin(func() ([]cost.Process, error) {
		all, err := cost.Supervisor(r.data())()
		for i, p := range all {
			subsystems[p.Name], all[i].Role = p.Role, p.Name
		}
		return all, err
	})
	if err != nil {
		return nil, err
	}
	err = errors.Join(work(), meter.Sample())
	var s spent
	for _, u := range meter.Usage() {
		s = append(s, processCPU{u.Role, subsystems[u.Role], u.CPU})
	}
	return s, err
}

// microsPerOp returns the CPU of the named processes and subsystems for each of n operations.
func (s spent) microsPerOp(n int, names ...string) (micros float64) {
	for _, p := range s {
		if slices.Contains(names, p.name) || slices.Contains(names, p.subsystem) {
			micros += 1e6 * p.seconds / float64(n)
		}
	}
	return micros
}
