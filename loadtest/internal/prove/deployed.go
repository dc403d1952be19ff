package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest/cost"
	"qianma/loadtest/report"
)

// The steps in this file have the deployed shape: access is enforced, and the load is what the
// pages send, over TLS, with credentials for each device.

// deployed makes a step of parts that share an enforcing province with a deployment's shards.
func deployed(parts ...func(*stepRun, context.Context) error) func(*stepRun, context.Context) error {
	return func(r *stepRun, ctx context.Context) error {
		return r.withProvince(ctx, func() (err error) {
			for _, part := range parts {
				err = errors.Join(err, part(r, ctx))
			}
			return err
		}, shardFlags(deployedShards)...)
	}
}

// testsPerToken is what a booth registers with one access token: a test every 9 s for half an hour.
// A server verifies a token once, so a short run with more booths would overstate that cost.
const testsPerToken = 200

// pageLoad runs the profile signin, phone or booth. The booths' people are not the phones'.
func (r *stepRun) pageLoad(ctx context.Context, profile string, args ...any) (load, error) {
	people := []any{"--people", r.people}
	if profile == "booth" {
		people = []any{"--seed", 2, "--booths", max(4, r.rate*r.length.Seconds()/testsPerToken)}
	}
	if r.trial {
		args = append(args, "--connections", 32)
	}
	return r.load(ctx, profile, slices.Concat(args, people)...)
}

// morning measures sign-ins, and then cold openings.
func (r *stepRun) morning(ctx context.Context) error {
	l, err := r.signInPeople(ctx)
	if err != nil {
		return err
	}
	r.record(signIns, judgeSignIns(l))
	return r.coldOpenings(ctx, cold)
}

// proxied measures openings and booths once more, through nginx.
func (r *stepRun) proxied(ctx context.Context) error {
	if _, err := r.signInPeople(ctx); err != nil {
		return err
	}
	return r.withProxies(ctx, func() error {
		return errors.Join(r.coldOpenings(ctx, proxiedCold), r.connectProxies(ctx), r.peak(ctx, proxiedTubes))
	})
}

// connectProxies has nginx open its connections to nucleic, as the generator does before a direct run.
// nginx opens a connection only for a request that finds none idle.
func (r *stepRun) connectProxies(ctx context.Context) error {
	if _, err := r.pageLoad(ctx, "booth", "--closed", 2*r.inFlight, "--duration", r.pause, "--watch=-1", "--shared"); err != nil {
		return err
	}
	r.catchUp(ctx)
	return r.rest(ctx)
}

// signInPeople gives everybody seven tests and a session.
func (r *stepRun) signInPeople(ctx context.Context) (load, error) {
	if err := r.preload(ctx, 1, r.people, 7); err != nil {
		return load{}, err
	}
	r.catchUp(ctx)
	l, err := r.pageLoad(ctx, "signin", "--tries", 100, "--patience", readyMax) // all that follows needs the sessions
	if err == nil && float64(l.Acked) < nearlyAll*float64(r.people) {
		err = fmt.Errorf("only %d of %d phones could sign in: see %s", l.Acked, r.people, l.dir)
	}
	return l, err
}

// coldOpenings has everybody open their code once, for the first time, well below capacity.
func (r *stepRun) coldOpenings(ctx context.Context, g *goal) error {
	rate := math.Ceil(min(r.rate, r.plain/8))
	if r.route != nil { // an opening takes the machine several times as long
		rate = math.Ceil(rate / 3)
	}
	// A process bundles the pages for its first phone, which is not an opening's cost.
	if _, err := r.load(ctx, "phone", "--people", 20, "--rate", 100, "--duration", 200*time.Millisecond, "--connections", 4); err != nil {
		return err
	}
	signer, err := r.signerCPU(ctx, rate)
	if err != nil {
		return fmt.Errorf("the signing server: %w", err)
	}
	idle, err := r.idleUse(ctx)
	if err != nil {
		return err
	}
	once := time.Duration(float64(r.people) / rate * float64(time.Second))
	l, err := r.evenIfLate(r.pageLoad(ctx, "phone", "--rate", rate, "--duration", min(once, r.length)))
	if err != nil {
		return err
	}
	m := judgeCold(l, idle, signer)
	m.figures = runFigures(l, r.plain, "")
	connection, err := r.connectionCPU(ctx)
	if err == nil {
		m.text += "; a new connection adds: " + connection.String()
	}
	r.record(g, m)
	return err
}

// idleUse returns how many cores the province uses without load.
func (r *stepRun) idleUse(ctx context.Context) (float64, error) {
	if err := r.rest(ctx); err != nil {
		return 0, err
	}
	meter, err := cost.Begin(cost.Supervisor(r.data()))
	if err != nil {
		return 0, err
	}
	start := time.Now()
	clock.Wait(ctx, clock.Real, r.pause)
	err = meter.Sample()
	return totalCPU(meter) / time.Since(start).Seconds(), err
}

// connectionCPU is what a connection with a full TLS handshake costs: the difference between two
// runs, of which only the first keeps its connections.
func (r *stepRun) connectionCPU(ctx context.Context) (report.PartyCPU, error) {
	args := []any{"--scheme", "https", "--people", 10, "--connections", 8, "--rate", min(r.rate, 500), "--duration", r.pause}
	kept, errKept := r.load(ctx, "display", args...)
	fresh, errFresh := r.load(ctx, "display", append(args, "--reconnect")...)
	a, b := kept.PartyCPU, fresh.PartyCPU
	added := report.PartyCPU{Proxy: b.Proxy - a.Proxy, Generator: b.Generator - a.Generator}
	if r.route == nil { // else the servers see no new connection
		added.Servers = b.Servers - a.Servers
	}
	return added, errors.Join(errKept, errFresh)
}

// steadyRate is what a run served in a second, without its first second and its draining.
func steadyRate(l load, length time.Duration) (rate float64) {
	seconds := int(length / time.Second)
	for _, s := range l.Main().Series {
		if s.At > 0 && s.At < seconds {
			rate += s.Served / float64(seconds-1)
		}
	}
	return rate
}
