package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/catalog"
	"qianma/loadtest/internal/december"
)

// deployedShards is the number of nucleic's shards in a default deployment.
var deployedShards = catalog.Of(catalog.Nucleic).DeployedShards

const (
	// keptBeyondPolicy is how many days of expired tests a store holds just before it sweeps.
	keptBeyondPolicy = 7
	shortestPolicy   = 30 // days
	// agedMax is how long an aged province is reused. Its tests grow older meanwhile, and fewer are in the rules' reach.
	agedMax = 12 * time.Hour

	// stageLoaded is the last stage. The province is complete once it is done.
	stageLoaded = "comparing replicas"
)

// agedStoreMiB scales the sizing page's memory of a middle store by the tubes of a day.
func (p *proof) agedStoreMiB() int {
	const guizhouMiB, guizhouTubes, leastMiB = 6144, 1_900_000, 64
	tests := p.agedPeople / p.history.EveryDays
	singles := tests * p.history.SinglesPercent / 100
	return max(leastMiB, (singles+(tests-singles)/10)*guizhouMiB/guizhouTubes)
}

func shardFlags(shards int) []any {
	return []any{"--access", "enforce", "--shards", fmt.Sprintf("%s=%d", catalog.Nucleic, shards)}
}

func (p *proof) agedFlags() []any {
	return append(shardFlags(deployedShards), "--memory", fmt.Sprintf("%s=%d", catalog.MiddleStore, p.agedStoreMiB()))
}

// agedCity has one more person than the loads use, so that a step can erase that person.
func (r *stepRun) agedCity() (*december.City, error) { return december.Open(r.data(), r.agedPeople+1) }

// aged makes a step that runs on its own copy of the aged province, as soon as that is ready.
func aged(run func(*stepRun, context.Context) error) func(*stepRun, context.Context) error {
	return func(r *stepRun, ctx context.Context) error {
		if err := r.buildAged(ctx); err != nil {
			return fmt.Errorf("building the aged province: %w", err)
		}
		if err := checkDisk(r.dir, "a copy of the aged province", diskUse(r.keptData())); err != nil {
			return err
		}
		if err := copyProvince(ctx, r.keptData(), r.data()); err != nil {
			return errors.Join(fmt.Errorf("copying the aged province: %w", err), os.RemoveAll(r.data()))
		}
		r.isAged = true
		return r.withProvince(ctx, func() error { return run(r, ctx) }, r.agedFlags()...)
	}
}

// buildAged loads the aged province's missing stages with the measured build, and leaves the province stopped.
func (r *stepRun) buildAged(ctx context.Context) error {
	k, err := openCheckpoint(r.kept, time.Now())
	if errors.Is(err, errTooOld) || err == nil && time.Since(k.Begun) > agedMax {
		if err = os.RemoveAll(filepath.Join(r.kept, "data")); err == nil {
			k, err = openCheckpoint(r.kept, time.Now())
		}
	}
	if err != nil || k.Done[stageLoaded] > 0 {
		return err
	}
	needed := int64(r.agedPeople*r.history.Days/r.history.EveryDays) * bytesPerTest
	if err := checkDisk(r.kept, "the aged province with its copy", 2*(needed+min(needed, bytesOfLogs))-diskUse(r.kept)); err != nil {
		return err
	}
	r.say("  building the aged province in %s, where later runs find it", r.kept)
	return r.whileKeptRuns(ctx, r.agedFlags(), func() error { return r.loadAged(ctx, k) })
}

func (r *stepRun) loadAged(ctx context.Context, k *checkpoint) error {
	city, err := r.agedCity()
	if err != nil {
		return err
	}
	history := r.history
	history.Until = k.Begun
	for _, stage := range []struct {
		name  string
		parts int
		do    func(part int) error
	}{
		{"the retention policy", 1, func(int) error { return city.KeepTests(ctx, max(shortestPolicy, history.Days-keptBeyondPolicy)) }},
		{"doses", city.Parts(), func(part int) error { return city.Vaccinate(ctx, part) }},
		{"applications", city.Parts(), func(part int) error { return city.Apply(ctx, part) }},
		{"sign-ins", 1, func(int) error { return city.SignIn(ctx, r.agedPhones()) }},
		{"days of tests", history.Days, func(day int) error { return city.TestDay(ctx, history, day) }},
		{stageLoaded, 1, func(int) error { return r.awaitEqual(ctx) }},
	} {
		if err := k.resume(stage.name, stage.parts, r.say, stage.do); err != nil {
			return err
		}
	}
	return nil
}

func (r *stepRun) signIn(ctx context.Context, phones int) error {
	l, err := r.load(ctx, "signin", "--people", phones, "--tries", 100, "--patience", readyMax)
	if err == nil && l.Acked < int64(phones) {
		err = fmt.Errorf("only %d of %d phones could sign in: see %s", l.Acked, phones, l.dir)
	}
	return err
}

// beside runs work in the background, with a directory of its own, until stop is called. stop returns an
// error if the work has ended earlier.
func (r *stepRun) beside(ctx context.Context, name string, work func(*stepRun, context.Context) error) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	background, ended := *r, make(chan error, 1)
	background.runPrefix = name + "-"
	go func() {
		if err := work(&background, ctx); ctx.Err() == nil {
			ended <- errors.Join(fmt.Errorf("the %s ended before the measurement", name), err)
		}
		close(ended)
	}()
	return func() error {
		cancel()
		return <-ended
	}
}
