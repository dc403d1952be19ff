package main

import (
	"context"
	"fmt"
	"time"

	"qianma/loadtest/report"
)

// profileSteps take the place of steps for a province that is already running. Each runs one profile of
// qianma load, and is judged by that profile's objectives.
var profileSteps, profileGoals = func() (steps []step, goals []*goal) {
	for _, profile := range []string{"scan", "batch", "display", "day", "midnight"} {
		g := &goal{name: "the profile " + profile, wanted: "its objectives"}
		run := func(r *stepRun, ctx context.Context) error { return r.runProfile(ctx, profile, g) }
		steps, goals = append(steps, step{profile, []*goal{g}, run, always}), append(goals, g)
	}
	return steps, goals
}()

func (r *stepRun) runProfile(ctx context.Context, profile string, g *goal) error {
	if !r.preloaded {
		if err := r.preload(ctx, 1, r.profilePeople, 1); err != nil {
			return err
		}
		r.preloaded = true
	}
	codes := *r.profileRates["display"]
	if profile == "display" { // its objectives are for people whose codes have been opened before
		if _, err := r.load(ctx, profile, "--people", r.profilePeople, "--rate", codes/3+1, "--duration", min(r.length, 30*time.Second)); err != nil {
			return err
		}
	}
	args := []any{"--people", r.profilePeople, "--read-back", r.profileSamples}
	switch profile {
	case "midnight":
		wave := time.Duration(float64(r.profilePeople)/codes+1) * time.Second
		args = append(args, "--rate", codes/10, "--wave", wave, "--duration", wave+20*time.Second)
	case "batch":
		args = append(args, "--batch", 100)
		fallthrough
	default:
		args = append(args, "--rate", *r.profileRates[profile], "--duration", r.length)
	}
	l, err := r.load(ctx, profile, args...)
	if err != nil {
		return err
	}
	m := measurement{verdict: heldIf(l.Code() == report.Held), value: l.AchievedPerS, figures: runFigures(l, r.plain, "")}
	m.text = fmt.Sprintf("%s of %s/s, p99 %s ms; CPU: %s", whole(l.AchievedPerS), whole(l.OfferedPerS), whole(l.ResponseMS.P99), l.PartyCPU)
	if m.verdict != held {
		m.text += " (" + l.Why() + ")"
	}
	r.record(g, m.of(l))
	return nil
}
