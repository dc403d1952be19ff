package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"qianma/loadtest/province"
	"qianma/loadtest/report"
	"qianma/loadtest/schedule"
)

// step measures some goals. What it has not recorded when it returns is not measured.
type step struct {
	name  string
	goals []*goal
	run   func(*stepRun, context.Context) error
	peer  bool // needs PostgreSQL
}

// steps are a round. Each has a new province, so that none is measured with another's data or damage.
var steps = []step{
	{"tubes", []*goal{tubes}, (*stepRun).tubes, false},
	{"killed", []*goal{killed}, (*stepRun).killed, false},
	{"single", []*goal{single}, (*stepRun).single, false},
	{"postgres-single", []*goal{peerSingle}, (*stepRun).peerSingle, true},
	{"ten", []*goal{ten}, (*stepRun).ten, false},
	{"postgres-batch", []*goal{peerBatch}, (*stepRun).peerBatch, true},
	{"morning", []*goal{cold, served, wait, recovery}, (*stepRun).morning, false},
	{"history", []*goal{history}, (*stepRun).history, false},
}

// booths sends full tubes of ten, one a request.
func (r *stepRun) booths(ctx context.Context, args ...any) (load, error) {
	return r.load(ctx, "batch", append(args, "--batch", 10, "--mix", "10:1", "--rate", r.rate, "--duration", r.length, "--warm", r.length/10)...)
}

// boothsReadBack reads back a late run too: what that has lost is lost.
func (r *stepRun) boothsReadBack(ctx context.Context) (load, error) {
	return r.valid(func() (load, error) {
		l, err := r.booths(ctx)
		if err != nil {
			return l, err
		}
		return l, r.readBack(ctx, l, report.Usual(l.Profile))
	})
}

func (r *stepRun) tubes(ctx context.Context) error {
	return r.withProvince(ctx, func() error {
		l, err := r.boothsReadBack(ctx)
		if err != nil {
			return err
		}
		r.record(tubes, judgeTubes(l, r.plain))
		return nil
	})
}

func (r *stepRun) killed(ctx context.Context) error {
	return r.withProvince(ctx, func() error {
		var at time.Duration
		l, err := r.valid(func() (l load, err error) {
			if l, at, err = r.boothsAndKill(ctx); err != nil {
				return l, err
			}
			o := report.Usual(l.Profile)
			o.Response, o.Visible = nil, 0 // the write gap is judged instead
			return l, r.readBack(ctx, l, o)
		})
		if err != nil {
			return err
		}
		r.record(killed, judgeKilled(l, at, r.plain))
		return nil
	})
}

// boothsAndKill kills a carrier about a third into the load, and brings it back after the load.
// It returns when, in the run's time, the last of the carrier's processes was dead.
func (r *stepRun) boothsAndKill(ctx context.Context) (l load, at time.Duration, err error) {
	e, err := province.LoadEndpoints(r.data())
	if err != nil {
		return l, 0, err
	}
	carriers, _ := e.Pick(nil) // all of them: no error
	var dead time.Time
	done := make(chan error, 1)
	go func() {
		pause(ctx, time.Second+r.length/3) // the generator takes about a second to begin
		_, err := r.command(ctx, "kill", "--hold", "--carrier", carriers[0])
		dead = time.Now()
		done <- err
	}()
	l, err = r.booths(ctx, "--watch=-1")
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

func (r *stepRun) peerSingle(ctx context.Context) error {
	all := r.measured[single]
	if len(all) < r.round || all[r.round-1].rate == 0 {
		return errors.New("the step single found no rate to compare with")
	}
	ours := all[r.round-1].rate
	s, err := r.search(ctx, math.Floor(ours/peerSingle.target), "scan", "--booths", fewBooths, "--target", "postgres")
	if err != nil {
		return err
	}
	if s.Rate == 0 {
		return fmt.Errorf("PostgreSQL: %w", s.Verdict())
	}
	m := judgePeerSearch(ours, s)
	m.run, m.figures = s.tries[len(s.tries)-1].dir, searchFigures("PostgreSQL", s)
	r.record(peerSingle, m)
	return nil
}

func (r *stepRun) peerBatch(ctx context.Context) error {
	batches := func(target string) (load, error) {
		return r.load(ctx, "batch", "--target", target, "--batch", 100, "--closed", 16, "--watch=-1", "--duration", r.length)
	}
	theirs, err := batches("postgres")
	if err != nil {
		return err
	}
	if theirs.Acked == 0 || theirs.Code() != report.Held {
		return fmt.Errorf("PostgreSQL did not take all its batches, so its rate says nothing: see %s", theirs.dir)
	}
	return r.withProvince(ctx, func() error {
		ours, err := batches("qianma")
		if err != nil {
			return err
		}
		m := judgePeerBatch(ours, theirs)
		m.figures = peerFigures(ours, theirs)
		r.record(peerBatch, m)
		return nil
	})
}

func (r *stepRun) morning(ctx context.Context) error {
	return r.withProvince(ctx, func() error {
		if err := r.preload(ctx, 1, r.people, 7); err != nil {
			return err
		}
		r.catchUp(ctx)
		l, fifth := r.valid(func() (load, error) {
			return r.coldPhones(ctx, schedule.Constant(math.Ceil(r.plain*cold.target), r.length))
		})
		if fifth == nil {
			m := judgeCold(l, r.plain)
			m.text += fmt.Sprintf("; about %.0f%% are second looks", 100*repeatShare(l.OfferedPerS*r.length.Seconds(), float64(r.people)))
			r.record(cold, m)
		}
		plan := append(schedule.Constant(math.Ceil(r.plain/2), r.length), schedule.Constant(math.Ceil(r.plain/10), r.after)...)
		l, half := r.evenIfLate(r.coldPhones(ctx, plan))
		if half == nil {
			r.record(served, judgeServed(l, r.length, r.plain))
			r.record(wait, judgeWait(l, plan[:1].Arrivals()))
			r.record(recovery, judgeRecovery(l, r.length, plan.Duration()))
		}
		return errors.Join(fifth, half)
	})
}

// coldPhones asks for everybody equally often, of displays that have just been started.
func (r *stepRun) coldPhones(ctx context.Context, plan schedule.Plan) (load, error) {
	if err := r.restartDisplays(ctx); err != nil {
		return load{}, err
	}
	return r.load(ctx, "display", "--plan", plan, "--cold", 1, "--people", r.people)
}

// restartDisplays leaves displays that have no answer in memory, and are at rest.
func (r *stepRun) restartDisplays(ctx context.Context) error {
	if _, err := r.command(ctx, "restart", "--subsystem", "display"); err != nil {
		return err
	}
	if err := r.ready(ctx); err != nil {
		return err
	}
	pause(ctx, r.pause)
	return r.rest(ctx)
}
