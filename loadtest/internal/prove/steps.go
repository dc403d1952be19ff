package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest/baseline"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
)

// step measures some goals. A goal that it has not recorded when it returns counts as not measured.
type step struct {
	name  string
	goals []*goal
	run   func(*stepRun, context.Context) error
	when  condition
}

// condition says when a step runs without being named.
type condition int

const (
	always condition = iota
	withPeers
	withNginx
	never
)

// steps are a round. Each has a province of its own, so that none is measured with another's data or damage.
var steps = []step{
	{"tubes", []*goal{tubes}, aged((*stepRun).tubes), always},
	{"killed", []*goal{killed}, aged((*stepRun).killed), always},
	{"crowd", []*goal{boothOverload}, deployed((*stepRun).crowdedBooths), withNginx},
	{"surge", surgeGoals, deployed((*stepRun).surge), withNginx},
	{"morning", []*goal{signIns, cold}, deployed((*stepRun).morning), always},
	{"proxy", []*goal{proxiedTubes, proxiedCold}, deployed((*stepRun).proxied), withNginx},
	{"single", []*goal{single}, (*stepRun).single, always},
	{"postgres-single", []*goal{peerSingle, fewCopiesSingle}, (*stepRun).peerSingle, withPeers},
	{"ten", []*goal{ten}, (*stepRun).ten, always},
	{"postgres-batch", []*goal{peerBatch, fewCopiesBatch}, (*stepRun).peerBatch, withPeers},
	{"openings", openingGoals, aged((*stepRun).agedOpenings), always},
	{"aged", agedGoals, aged((*stepRun).agedMorning), always},
	{"shards", []*goal{shardCost}, (*stepRun).shards, always},
	{"round", []*goal{roundTests, roundCodes}, (*stepRun).cityRound, never},
	// Two of the steps in one province, for comparing two builds quickly.
	{"brief", []*goal{signIns, cold, tubes}, deployed((*stepRun).morning, (*stepRun).tubes), never},
}

// peakRate is the rate of booths that this machine is asked for.
func (r *stepRun) peakRate() float64 { return min(r.rate, baseline.PeakRate(r.plain)) }

// booths runs the booth profile at the peak rate.
func (r *stepRun) booths(ctx context.Context, args ...any) (load, error) {
	if r.isAged { // its carriers vote on retention, and votes are facts too
		args = append(args, "--shared")
	}
	if r.brief {
		args = append(args, "--patience", r.length)
	}
	return r.pageLoad(ctx, "booth", append(args, "--rate", r.peakRate(), "--duration", r.length, "--warm", r.length/10)...)
}

// boothsReadBack runs booths and reads the tests back, even if the generator was late: a lost test counts in any run.
func (r *stepRun) boothsReadBack(ctx context.Context) (load, error) {
	return r.valid(func() (load, error) {
		l, err := r.booths(ctx)
		if err != nil {
			return l, err
		}
		return l, r.readBack(ctx, l, report.Usual(l.Profile))
	})
}

func (r *stepRun) tubes(ctx context.Context) error { return r.peak(ctx, tubes) }

func (r *stepRun) peak(ctx context.Context, g *goal) error {
	l, err := r.boothsReadBack(ctx)
	if err == nil {
		r.record(g, judgeTubes(l, r.plain))
	}
	return err
}

func (r *stepRun) killed(ctx context.Context) error {
	var at time.Duration
	l, err := r.valid(func() (l load, err error) {
		if l, at, err = r.boothsAndKill(ctx); err != nil {
			return l, err
		}
		o := report.Usual(l.Profile)
		o.Response, o.Visible = nil, 0 // the write gap is judged instead
		return l, r.readBack(ctx, l, o)
	})
	if err == nil {
		r.record(killed, judgeKilled(l, at, r.plain))
	}
	return err
}

// boothsAndKill kills a carrier about a third into the load, and brings it back after the load.
// It returns when, in the run's time, the last of the carrier's processes was dead.
func (r *stepRun) boothsAndKill(ctx context.Context) (l load, at time.Duration, err error) {
	e, err := province.LoadEndpoints(r.data())
	if err != nil {
		return l, 0, err
	}
	carriers, _ := e.Pick(nil)               // all of them: no error
	start := time.Now().Add(8 * time.Second) // the generator first signs in and connects
	var dead time.Time
	done := make(chan error, 1)
	go func() {
		clock.Wait(ctx, clock.Real, time.Until(start)+r.length/3)
		_, err := r.command(ctx, "kill", "--hold", "--carrier", carriers[0])
		dead = time.Now()
		done <- err
	}()
	l, err = r.booths(ctx, "--watch=-1", "--start-at", start.UnixMilli())
	if err = errors.Join(err, <-done); err != nil {
		return l, 0, err
	}
	if at = dead.Sub(l.Start); at <= 0 || at >= r.length {
		return l, 0, fmt.Errorf("the carrier died %.1f s after the start, which is not during the load", at.Seconds())
	}
	if _, err := r.command(ctx, "release", "--carrier", carriers[0]); err != nil {
		return l, 0, err
	}
	if err := r.ready(ctx); err != nil {
		return l, 0, err
	}
	r.catchUp(ctx)
	return l, at, nil
}

// fewBooths keeps the end of a short try fair: all open tubes go to the labs at that moment.
const fewBooths = 200

func (r *stepRun) single(ctx context.Context) error {
	return r.highest(ctx, single, "scan", "--booths", fewBooths)
}

func (r *stepRun) ten(ctx context.Context) error {
	return r.highest(ctx, ten, "batch", "--batch", 10)
}

// highest searches from the goal's own rate, so that the goal itself is always tried.
func (r *stepRun) highest(ctx context.Context, g *goal, profile string, args ...any) error {
	return r.withProvince(ctx, func() error {
		s, err := r.search(ctx, math.Ceil(g.target*r.plain), profile, args...)
		if err == nil {
			r.record(g, judgeSearch(g, s, r.plain))
		}
		return err
	})
}

// peerShapes are PostgreSQL with as many durable copies as nucleic has at both carriers, and at one.
var peerShapes = []struct {
	copies        int
	single, batch *goal
}{{6, peerSingle, peerBatch}, {3, fewCopiesSingle, fewCopiesBatch}}

func (r *stepRun) peerFlags(copies int) []any {
	return []any{"--target", "postgres", "--peer-copies", copies, "--peer-workers", r.peerWorkers}
}

func (r *stepRun) peerSingle(ctx context.Context) error {
	all := r.measured[single]
	if len(all) < r.round || all[r.round-1].rate == 0 {
		return errors.New("the step single found no rate to compare with")
	}
	ours := all[r.round-1].rate
	for _, peer := range peerShapes {
		s, err := r.search(ctx, math.Floor(ours/2), "scan", append(r.peerFlags(peer.copies), "--booths", fewBooths)...)
		if err != nil {
			return err
		}
		if s.Rate == 0 {
			return fmt.Errorf("PostgreSQL: %w", s.Verdict())
		}
		m := judgePeerSearch(peer.single, ours, s)
		m.run, m.figures = s.tries[len(s.tries)-1].dir, searchFigures("PostgreSQL", s)
		r.record(peer.single, m)
	}
	return nil
}

func (r *stepRun) peerBatch(ctx context.Context) error {
	batches := func(target ...any) (load, error) {
		return r.load(ctx, "batch", append(target, "--batch", 100, "--closed", 16, "--watch=-1", "--duration", r.length)...)
	}
	var ours load
	if err := r.withProvince(ctx, func() (err error) { ours, err = batches(); return err }); err != nil {
		return err
	}
	for _, peer := range peerShapes {
		theirs, err := batches(r.peerFlags(peer.copies)...)
		if err != nil {
			return err
		}
		if theirs.Acked == 0 || theirs.Code() != report.Held {
			return fmt.Errorf("PostgreSQL did not take all its batches, so its rate says nothing: see %s", theirs.dir)
		}
		m := judgePeerBatch(peer.batch, ours, theirs)
		m.figures = peerFigures(ours, theirs)
		r.record(peer.batch, m)
	}
	return nil
}
