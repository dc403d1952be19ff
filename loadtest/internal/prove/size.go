package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/catalog"
	"qianma/loadtest/cost"
	"qianma/loadtest/internal/december"
	"qianma/loadtest/report"
)

// size is the population of a scale whose province is loaded once, and kept between steps and runs.
type size struct {
	residents, testsEach int
	partPeople           int    // loaded between two checkpoints
	baseline             int    // people of the small province that costs are compared with
	desks                int    // office pages that are open in December
	usualSteps           string // without ONLY
}

var sizes = map[string]size{
	"city":     {residents: 8_000_000, testsEach: 3, partPeople: 500_000, baseline: 200_000, desks: 200, usualSteps: "load costs disk december"},
	"province": {residents: 38_000_000, testsEach: 1, partPeople: 500_000, baseline: 200_000, desks: 200, usualSteps: "load costs refill backup"},
}

const peopleMin, peopleMax = 1000, 200_000_000

// setSize takes a size with its own population or another. Fewer people than the baseline's make a trial.
func (p *proof) setSize(s size, people int) error {
	p.scale, p.size = scales["full"], s
	p.residents = cmp.Or(people, s.residents)
	if p.residents < s.baseline {
		p.scale, p.partPeople, p.baseline, p.desks = scales["small"], p.residents/2, peopleMin, 6
	}
	return checkPeople(p.residents)
}

func checkPeople(people int) error {
	if people < peopleMin || people > peopleMax {
		return fmt.Errorf("PEOPLE is %d: it must be from %d to %d", people, peopleMin, peopleMax)
	}
	return nil
}

var (
	loaded      = &goal{name: "loading the population", wanted: "all replicas equal"}
	testAtSize  = &goal{name: "CPU of a test, against a small province", wanted: "1.5 times", target: 1.5, atMost: true}
	codeAtSize  = &goal{name: "CPU of a cold code, against a small province", wanted: "1.5 times", target: 1.5, atMost: true}
	codeRestart = &goal{name: "a killed code server serves again", wanted: "5 s", target: 5, atMost: true}
	refilled    = &goal{name: "refill of an emptied replica of nucleic", wanted: "all replicas equal"}
	backedUp    = &goal{name: "a full backup", wanted: "completes"}
	restored    = &goal{name: "its restore into a new province", wanted: "all replicas equal"}

	sizeGoals = slices.Concat([]*goal{loaded, testAtSize, codeAtSize, codeRestart, killedReady, storeRebuilt, refilled, backedUp, restored}, diskGoals, decemberGoals)
)

// sizeSteps take the place of steps at a scale with a size. December is last, since its positives and lists stay.
var sizeSteps = []step{
	{"load", []*goal{loaded}, (*stepRun).loadResidents, never},
	{"costs", []*goal{testAtSize, codeAtSize, codeRestart}, (*stepRun).costsAtSize, never},
	{"disk", diskGoals, (*stepRun).disk, never},
	{"restarts", []*goal{killedReady, storeRebuilt}, (*stepRun).restarts, never},
	{"refill", []*goal{refilled}, (*stepRun).refill, never},
	{"backup", []*goal{backedUp, restored}, (*stepRun).backupAndRestore, never},
	{"december", decemberGoals, (*stepRun).december, never},
}

// loadResidents reports how long the population took to load. The first step that runs does the loading.
func (r *stepRun) loadResidents(ctx context.Context) error {
	return r.withKeptProvince(ctx, func(k *checkpoint) error {
		tests, took, bytes := float64(r.residents*r.testsEach), k.Took[stageTests], diskUse(r.data())
		r.record(loaded, measurement{value: tests / took.Seconds(), text: fmt.Sprintf("%s people with %s each in %s, %s tests/s; %s on disk",
			whole(float64(r.residents)), report.Several(int64(r.testsEach), "test"), took.Round(time.Second), whole(tests/took.Seconds()), gigabytes(bytes))})
		return nil
	})
}

// costs are the runs whose CPU is compared between two provinces.
type costs struct {
	test, code         load
	testIdle, codeIdle float64 // cores in use just before each run
}

// cpuLessIdle is the servers' CPU for an operation of a run in µs, less so many cores of idle use.
func cpuLessIdle(l load, cores float64) float64 {
	return l.PartyCPU.Servers - 1e6*cores*l.DurationS/float64(max(1, l.Acked))
}

// growth is the CPU of an operation in two provinces, in µs.
//
// A large province is seldom idle: it compacts its stores, and counts its population. That work slows
// down under load by an unknown amount, so the operation's own cost is known only within bounds.
type growth struct {
	small float64
	least float64 // in the large province, if the background work kept its pace
	most  float64 // if the background work stopped
}

func growthOf(small, large load, smallIdle, largeIdle float64) growth {
	return growth{small: cpuLessIdle(small, smallIdle), least: cpuLessIdle(large, largeIdle), most: cpuLessIdle(large, min(smallIdle, largeIdle))}
}

// coldCodes asks for the codes of people drawn evenly from a population. They need no sessions.
func (r *stepRun) coldCodes(ctx context.Context, people int, args ...any) (load, error) {
	return r.evenIfLate(r.load(ctx, "display", append(args, "--scheme", "https", "--connections", r.inFlight, "--cold", 1, "--people", people)...))
}

func (r *stepRun) measureCosts(ctx context.Context, people int) (c costs, err error) {
	if err = r.settle(ctx); err != nil {
		return c, err
	}
	rate := min(r.rate, r.plain/20)                                                                               // about half of capacity
	if _, err = r.coldCodes(ctx, people, "--rate", cmp.Or(r.warmRate, rate), "--duration", r.probe); err != nil { // opens the stores' files
		return c, err
	}
	if c.codeIdle, err = r.idleUse(ctx); err != nil {
		return c, err
	}
	if c.code, err = r.coldCodes(ctx, people, "--rate", rate, "--duration", r.length); err != nil {
		return c, err
	}
	if c.testIdle, err = r.idleUse(ctx); err != nil {
		return c, err
	}
	c.test, err = r.evenIfLate(r.pageLoad(ctx, "booth", "--rate", 2*rate, "--duration", r.length, "--positive", 0, "--watch=-1", "--shared"))
	return c, err
}

func (r *stepRun) costsAtSize(ctx context.Context) error {
	var small costs
	err := r.withProvince(ctx, func() (err error) {
		if err = r.preload(ctx, 1, r.baseline, r.testsEach); err == nil {
			r.catchUp(ctx)
			small, err = r.measureCosts(ctx, r.baseline)
		}
		return err
	}, sizeFlags()...)
	if err != nil {
		return err
	}
	return r.withKeptProvince(ctx, func(*checkpoint) error {
		large, err := r.measureCosts(ctx, r.residents)
		if err != nil {
			return err
		}
		r.record(testAtSize, r.judgeGrowth(testAtSize, growthOf(small.test, large.test, small.testIdle, large.testIdle)).of(large.test))
		code := r.judgeGrowth(codeAtSize, growthOf(small.code, large.code, small.codeIdle, large.codeIdle)).showTests(large.code)
		code.text += diskReadsOf(large.code)
		if shed(large.code) || shed(small.code) {
			code.verdict, code.text = notMeasured, code.text+"; too many codes were refused or old"
		}
		r.record(codeAtSize, code)
		return r.killCodeServer(ctx)
	})
}

// diskReadsOf says what the middle stores have read from disk for each code of a run, compactions included.
func diskReadsOf(l load) string {
	i := slices.IndexFunc(l.Roles, func(u cost.Usage) bool { return u.Role == catalog.MiddleStore })
	if i < 0 || l.Roles[i].Read < 0 || l.Acked == 0 {
		return ""
	}
	return fmt.Sprintf("; %.1f KB read from disk for each code", float64(l.Roles[i].Read)/1e3/float64(l.Acked))
}

// judgeGrowth gives a verdict only if both bounds lead to it.
func (s size) judgeGrowth(g *goal, cpu growth) measurement {
	if min(cpu.most, cpu.small) <= 0 {
		return measurement{verdict: notMeasured, text: "the load used no more CPU than the idle province"}
	}
	cpu.least = max(0, cpu.least)
	least, most := cpu.least/cpu.small, cpu.most/cpu.small
	m := measurement{verdict: heldIf(g.meets(most)), value: most}
	m.text = fmt.Sprintf("%s to %s times: %s to %s µs with %s people, %s µs with %s", g.ratio(least), g.ratio(most),
		whole(cpu.least), whole(cpu.most), whole(float64(s.residents)), whole(cpu.small), whole(float64(s.baseline)))
	if g.meets(least) != g.meets(most) {
		m.verdict, m.text = notMeasured, m.text+"; background work hides the answer, so let the province settle and run the step again"
	}
	return m
}

func (r *stepRun) killCodeServer(ctx context.Context) error {
	city, errCity := december.Open(r.data(), r.residents)
	server, errServer := r.lastProcess(ctx, catalog.CodeServer)
	if err := errors.Join(errCity, errServer); err != nil {
		return err
	}
	start := time.Now()
	if _, err := r.command(ctx, "kill", server.Name); err != nil {
		return err
	}
	err := r.await(ctx, 50*time.Millisecond, readyMax, func() error {
		_, err := city.Colour(ctx, server.HTTP, 0)
		return err
	})
	if err == nil {
		r.record(codeRestart, judgeTime(codeRestart, time.Since(start), ""))
	}
	return err
}

// judgeTime judges a duration. A goal without a target is held however long it took.
func judgeTime(g *goal, took time.Duration, detail string) measurement {
	return measurement{verdict: heldIf(g.meets(took.Seconds())), value: took.Seconds(), text: took.Round(100*time.Millisecond).String() + detail}
}

func (r *stepRun) refill(ctx context.Context) error {
	return r.withKeptProvince(ctx, func(*checkpoint) error {
		replica, err := r.lastProcess(ctx, catalog.Nucleic)
		if err != nil {
			return err
		}
		if _, err := r.command(ctx, "stop", replica.Name); err != nil {
			return err
		}
		bytes := diskUse(replica.Dir)
		if err := os.RemoveAll(replica.Dir); err != nil {
			return err
		}
		start := time.Now()
		if _, err := r.command(ctx, "start", replica.Name); err != nil {
			return err
		}
		if err = r.awaitEqual(ctx); err == nil {
			r.record(refilled, judgeTime(refilled, time.Since(start), " for "+gigabytes(bytes)))
		}
		return err
	})
}

func (r *stepRun) backupAndRestore(ctx context.Context) error {
	folder := filepath.Join(r.dir, "backup")
	err := r.withKeptProvince(ctx, func(*checkpoint) error {
		start := time.Now()
		_, err := r.command(ctx, "backup", folder)
		if err == nil {
			r.record(backedUp, judgeTime(backedUp, time.Since(start), " for "+gigabytes(diskUse(folder))))
		}
		return err
	})
	key := filepath.Join(r.dir, "backup.key")
	if err == nil {
		err = copyFile(filepath.Join(r.keptData(), "ca", "backup.key"), key, 0o600)
	}
	if err == nil {
		err = r.makeRoomForRestore()
	}
	if err != nil {
		return err
	}
	restore := []any{"restore", folder, "--key", key}
	if _, err := r.command(ctx, restore...); err != nil { // the secrets and settings
		return err
	}
	return r.withProvince(ctx, func() error {
		r.say("  restoring")
		start := time.Now()
		if _, err := r.command(ctx, restore...); err != nil { // the facts
			return err
		}
		restoring := time.Since(start)
		if err := r.awaitEqual(ctx); err != nil {
			return err
		}
		r.record(restored, judgeTime(restored, restoring, fmt.Sprintf(", and %s to compare the replicas", (time.Since(start)-restoring).Round(time.Second))))
		return errors.Join(os.RemoveAll(folder), os.Remove(key)) // after a failure, the backup may be the only copy
	}, sizeFlags()...)
}

// makeRoomForRestore deletes the kept province if the disk cannot hold a second province.
func (r *stepRun) makeRoomForRestore() error {
	if checkDisk(r.dir, "a restored province", diskUse(r.keptData())) == nil {
		return nil
	}
	r.note("the disk cannot hold two provinces, so the loaded province was deleted before the restore")
	return os.RemoveAll(r.kept)
}
