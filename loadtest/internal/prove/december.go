package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/web"
	"qianma/loadtest/internal/december"
)

var (
	waveCodes     = &goal{name: "December: codes at half of a calm day's capacity", wanted: "all served, p99 100 ms", target: codeP99, atMost: true}
	waveColours   = &goal{name: "December: wrong colours", wanted: "none", atMost: true}
	waveServer    = &goal{name: "December: a code server's memory, against a calm day", wanted: "1.1 times", target: 1.1, atMost: true}
	waveMemory    = &goal{name: "December: memory of every process", wanted: "within its setting's soft limit, and none dies"}
	waveTasks     = &goal{name: "December: a killed display has all tasks of positives again", wanted: "60 s", target: 60, atMost: true}
	waveGateList  = &goal{name: "December: that display has the sealed county's list for gates", wanted: "everybody is on it"}
	decemberGoals = []*goal{waveCodes, waveColours, waveServer, waveMemory, waveTasks, waveGateList}
)

// calmDay is measured once, before the wave is uploaded.
type calmDay struct {
	Ended     time.Time
	Rate, P99 float64 // half of capacity, and ms at that rate
	ServerRSS int64
}

func (r *stepRun) december(ctx context.Context) error {
	return r.withKeptProvince(ctx, func(k *checkpoint) error {
		city, err := december.Open(r.data(), r.residents)
		if err != nil {
			return err
		}
		if err := r.uploadWave(ctx, k, city); err != nil {
			return err
		}
		if err := r.awaitEqual(ctx); err != nil {
			return err
		}
		if err := r.awaitTasks(ctx, city, city.Addresses(catalog.Display)...); errors.Is(err, errStalled) {
			r.note("the codes are measured although " + oneLine(err))
		} else if err != nil {
			return err
		}
		return errors.Join(r.codesInWave(ctx, city, k.Calm), r.killOffice(ctx, city))
	})
}

func (r *stepRun) uploadWave(ctx context.Context, k *checkpoint, city *december.City) error {
	for _, stage := range []struct {
		name  string
		parts int
		do    func(part int) error
	}{
		{"measuring a calm day", 1, func(int) error { return r.measureCalmDay(ctx, &k.Calm) }},
		{"sealing a county", city.Parts(), func(part int) error { return city.Seal(ctx, part) }},
		{"testing everybody", city.Parts(), func(part int) error { return city.Test(ctx, part, k.Calm.Ended) }},
		{"calling a round", 1, func(int) error { return city.CallRound(ctx) }},
	} {
		if err := k.resume(stage.name, stage.parts, r.say, r.withRetries(ctx, stage.do)); err != nil {
			return err
		}
	}
	return nil
}

const partTries = 3

// withRetries repeats a part that fails, as resuming would, but without a restart of the province.
func (r *stepRun) withRetries(ctx context.Context, do func(part int) error) func(part int) error {
	return func(part int) error {
		for try := 1; ; try++ {
			err := do(part)
			if err == nil || try == partTries || !clock.Wait(ctx, clock.Real, r.pause) {
				return err
			}
			r.note(fmt.Sprintf("part %d was repeated: %s", part+1, oneLine(err)))
		}
	}
}

// cachedCodes is about how many people the caches of both code servers hold.
const cachedCodes = 300_000

// saturate asks for as many codes as are served until the code servers' caches are full, so that
// their memory can be compared between two days. It returns the rate of the first run after a short
// warm-up, which opens the stores' files. The caches would raise the rate of later runs.
func (r *stepRun) saturate(ctx context.Context) (capacity float64, err error) {
	if err := r.settle(ctx); err != nil {
		return 0, err
	}
	warmUp, err := r.coldCodes(ctx, r.residents, "--closed", r.inFlight, "--duration", r.probe)
	if err != nil {
		return 0, err
	}
	for served := warmUp.Acked; capacity == 0 || served < int64(min(r.residents, cachedCodes)); {
		l, err := r.coldCodes(ctx, r.residents, "--closed", r.inFlight, "--duration", r.length)
		if err != nil {
			return 0, err
		}
		if l.AchievedPerS == 0 {
			return 0, fmt.Errorf("no code was served: see %s", l.dir)
		}
		served, capacity = served+l.Acked, cmp.Or(capacity, l.AchievedPerS)
		r.say("  filling the caches: %s codes, now %s/s", whole(float64(served)), whole(l.AchievedPerS))
	}
	return capacity, r.rest(ctx)
}

// steadyCodes offers a rate, and lists the processes at its end.
func (r *stepRun) steadyCodes(ctx context.Context, rate float64) (load, []process, error) {
	l, errLoad := r.coldCodes(ctx, r.residents, "--rate", rate, "--duration", 2*r.length, "--warm", r.length/4)
	all, errList := r.processes(ctx)
	return l, all, errors.Join(errLoad, errList)
}

func (r *stepRun) measureCalmDay(ctx context.Context, calm *calmDay) error {
	capacity, err := r.saturate(ctx)
	if err != nil {
		return err
	}
	rate := math.Ceil(capacity / 2)
	l, all, err := r.steadyCodes(ctx, rate)
	*calm = calmDay{Ended: time.Now().Truncate(time.Second), Rate: rate, P99: l.ResponseMS.P99, ServerRSS: largestRSS(all)[catalog.CodeServer]}
	return err
}

func (r *stepRun) codesInWave(ctx context.Context, city *december.City, calm calmDay) error {
	if _, err := r.saturate(ctx); err != nil {
		return err
	}
	r.say("  %s codes/s beside %d office pages, a what-if and a round", whole(calm.Rate), r.desks)
	var work december.Tally
	working, stop := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() { stopped <- city.Work(working, r.desks, &work) }()
	l, all, err := r.steadyCodes(ctx, calm.Rate)
	stop()
	errScan := <-stopped
	if err != nil {
		return err
	}
	codes := judgeWaveCodes(l, calm, &work)
	if errScan != nil {
		codes.verdict, codes.text = notMeasured, codes.text+"; a scan failed: "+oneLine(errScan)
	}
	r.record(waveCodes, codes)
	r.record(waveColours, judgeColours(work.Wrong.Load(), work.Checked.Load()))
	rss := largestRSS(all)[catalog.CodeServer]
	ratio := float64(rss) / float64(calm.ServerRSS)
	r.record(waveServer, measurement{verdict: heldIf(waveServer.meets(ratio)), value: ratio,
		text: fmt.Sprintf("%s times: %d against %d MiB", waveServer.ratio(ratio), rss>>20, calm.ServerRSS>>20)})
	r.record(waveMemory, judgeMemory(all))
	return nil
}

func judgeWaveCodes(l load, calm calmDay, work *december.Tally) measurement {
	p99, refreshes, whatIf, round := l.ResponseMS.P99, work.Refreshes.Load(), work.WhatIfPages.Load(), work.RoundPages.Load()
	m := measurement{verdict: heldIf(waveCodes.meets(p99) && !shed(l)), value: p99}
	m.text = fmt.Sprintf("%s of %s/s, p99 %s ms (calm: %s); beside %d refreshes of office pages (%d more failed), %d pages of a what-if and %d of a round",
		whole(l.AchievedPerS), whole(calm.Rate), whole(p99), whole(calm.P99), refreshes, work.RefreshesFailed.Load(), whatIf, round)
	if min(refreshes, whatIf, round) == 0 {
		m.verdict, m.text = notMeasured, m.text+"; some office work never ran"
	}
	return m.of(l)
}

func judgeColours(wrong, checked int64) measurement {
	if checked == 0 {
		return measurement{verdict: notMeasured, text: "no code server answered"}
	}
	return measurement{verdict: heldIf(wrong == 0), value: float64(wrong), text: fmt.Sprintf("%d of %s random people", wrong, whole(float64(checked)))}
}

// largestRSS is the memory of each subsystem's largest process.
func largestRSS(all []process) map[string]int64 {
	largest := map[string]int64{}
	for _, p := range all {
		largest[p.Subsystem] = max(largest[p.Subsystem], p.RSS)
	}
	return largest
}

// programMiB is allowed for a program's own file, which is resident but no part of the soft limit.
const programMiB = 64

func judgeMemory(all []process) (m measurement) {
	var parts []string
	largest := largestRSS(all)
	for _, subsystem := range slices.Sorted(maps.Keys(largest)) {
		used, allowed := int(largest[subsystem]>>20), memoryMiB[subsystem]+programMiB
		if subsystem != catalog.Backbone {
			allowed += web.CrowdMiB
		}
		m.verdict = max(m.verdict, heldIf(used <= allowed))
		parts = append(parts, fmt.Sprintf("%s %d of %d MiB", subsystem, used, allowed))
	}
	for _, p := range all {
		if p.Restarts > 0 {
			m.verdict, parts = missed, append(parts, p.Name+" died")
		}
	}
	m.text = strings.Join(parts, ", ")
	return m
}

// taskCounter is implemented by december.City.
type taskCounter interface {
	Positives() int
	Tasks(ctx context.Context, display string) (open int, complete bool, err error)
}

const stallMax = 3 * time.Minute

var errStalled = fmt.Errorf("no task was added for %s", stallMax)

// awaitTasks returns when each of the displays has a task for every positive person, or with errStalled.
func (r *stepRun) awaitTasks(ctx context.Context, city taskCounter, displays ...string) error {
	want, most, progressAt := city.Positives(), 0, time.Now()
	var stalled error
	err := r.await(ctx, time.Second, bulkMax, func() error {
		var missing error
		sum := 0
		for _, display := range displays {
			open, complete, err := city.Tasks(ctx, display)
			if hasAll := complete && open == want; err == nil && !hasAll {
				err = fmt.Errorf("the display at %s has %s of %s tasks", display, whole(float64(open)), whole(float64(want)))
			}
			sum, missing = sum+open, cmp.Or(missing, err)
		}
		if sum > most {
			most, progressAt = sum, time.Now()
		}
		if missing != nil && time.Since(progressAt) > stallMax {
			stalled = fmt.Errorf("%w: %w", errStalled, missing)
			return nil
		}
		return missing
	})
	return cmp.Or(err, stalled)
}

// killOffice times how long a display takes to have its tasks, and then the gates' list, again.
func (r *stepRun) killOffice(ctx context.Context, city *december.City) error {
	display, err := r.lastProcess(ctx, catalog.Display)
	if err != nil {
		return err
	}
	start := time.Now()
	if _, err := r.command(ctx, "kill", display.Name); err != nil {
		return err
	}
	switch err := r.awaitTasks(ctx, city, display.HTTP); {
	case err == nil:
		r.record(waveTasks, judgeTime(waveTasks, time.Since(start), " for "+whole(float64(city.Positives()))+" tasks"))
	case errors.Is(err, errStalled):
		r.record(waveTasks, measurement{verdict: missed, value: time.Since(start).Seconds(), text: oneLine(err)})
	default:
		return err
	}
	want := city.Sealed()
	return r.await(ctx, 2*time.Second, 2*commandMax, func() error {
		people, bytes, err := city.GateList(ctx, display.HTTP)
		if err == nil {
			m := judgeTime(waveGateList, time.Since(start), fmt.Sprintf(" after the kill: %s of %s people in %d kB", whole(float64(people)), whole(float64(want)), bytes/1000))
			m.verdict = heldIf(people == want)
			r.record(waveGateList, m)
		}
		return err
	})
}
