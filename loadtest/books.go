package loadtest

import (
	"context"
	"slices"
	"time"

	"qianma/cluster/clock"
	"qianma/loadtest/cost"
	"qianma/loadtest/report"
)

// factCounter compares the number of facts that all origins committed with the number acknowledged to this
// run. The comparison is valid only without other writers, so it requires an idle system before the run.
type factCounter struct {
	watch  *observer
	before int64
	why    string // why the count is not valid; empty if it is valid
}

// idleBeforeRun is how long the system must commit no fact before the run for the count to be
// valid. It is longer than any batching delay on a fact's path.
const idleBeforeRun = 500 * time.Millisecond

// startFactCount counts the facts before the run. It returns nil if the run has no facts to count, or is not the only writer.
func (r *run) startFactCount(ctx context.Context) *factCounter {
	if r.o.System.Endpoints == nil || r.profile.Ledger == nil || r.o.Shared || r.o.Unmetered {
		return nil
	}
	return startFactCount(ctx, r.watch)
}

func startFactCount(ctx context.Context, watch *observer) *factCounter {
	b := &factCounter{watch: watch}
	early, why := watch.committed(ctx)
	clock.Wait(ctx, clock.Real, idleBeforeRun)
	if b.before, b.why = watch.committed(ctx); b.why == "" {
		b.why = why
	}
	if b.why == "" && b.before != early {
		b.why = "facts were being committed before the run began, by others or by an earlier run"
	}
	return b
}

// close counts the facts again after the run.
func (b *factCounter) close(ctx context.Context, r *run) *report.Facts {
	if r.o.System.Endpoints == nil || r.profile.Ledger == nil {
		return nil
	}
	f := &report.Facts{}
	for _, t := range r.profile.Main.Kinds {
		f.Acknowledged += t.Rows
		f.Excused += t.Excused
	}
	switch {
	case r.o.Shared:
		f.Unmeasured = "others write to the province too"
	case b == nil:
		f.Unmeasured = report.OfOnePart
	default:
		b.read(ctx, f)
	}
	if f.Unmeasured == "" && r.o.Parts > 1 {
		f.Unmeasured = report.OfOnePart
	}
	return f
}

func (b *factCounter) read(ctx context.Context, f *report.Facts) {
	after, why := b.watch.committed(ctx)
	f.Committed = after - b.before
	if f.Unmeasured = b.why; f.Unmeasured == "" {
		f.Unmeasured = why
	}
}

// The wait for replicas to catch up is bounded. If they never do, the run still ends, and the report says so.
const (
	settleMax  = 10 * time.Second
	settlePoll = 200 * time.Millisecond
)

// runCost holds a run's resource usage, both at its end and after the replicas have caught up.
type runCost struct {
	roles, settled []cost.Usage
	busy, settledS float64 // settledS is -1 if the replicas were not seen to catch up
	unmeasured     bool    // the system's own usage could not be measured
	facts          *report.Facts
	notes          []string
}

// measureCost meters the processes after the run. If the system's processes can no longer be listed,
// the bill has only the generator's cost, as it does for a system that cannot be metered at all.
func measureCost(meter *cost.Meter) *runCost {
	b := &runCost{settledS: -1}
	err := meter.Sample()
	b.roles, b.busy = meter.Usage(), meter.Machine().Seconds()
	if err != nil {
		b.roles = slices.DeleteFunc(b.roles, func(u cost.Usage) bool { return u.Role != cost.Generator })
		b.unmeasured = true
		b.notes = append(b.notes, "the system's own cost was not measured: its processes could not be metered when all had ended: "+err.Error())
	}
	return b
}

// awaitReplicas meters again once the replicas have caught up.
func (b *runCost) settle(ctx context.Context, watch *observer, meter *cost.Meter) {
	if b.unmeasured {
		return // there are no processes to wait for
	}
	took, err := awaitReplicas(ctx, watch, meter)
	if err != nil {
		b.notes = append(b.notes, "what was still owed when the last answer came was not measured: "+err.Error())
		return
	}
	b.settledS, b.settled = took, meter.Usage()
}

// join adds the system's usage to the merged result of the generators, which metered only themselves.
func (b *runCost) join(res *report.Result) {
	generators := res.Roles
	res.Roles = append(slices.Clone(generators), b.roles...)
	res.Settled, res.SettledS, res.BusyCPU = nil, b.settledS, b.busy
	if b.settled != nil {
		res.Settled = append(slices.Clone(generators), b.settled...)
	}
	res.Notes = append(res.Notes, b.notes...)
}

// awaitReplicas waits until every replica and every middle store holds every fact, and meters once
// more. It returns the seconds that it waited, or -1 if it gave up.
func awaitReplicas(ctx context.Context, watch *observer, meter *cost.Meter) (float64, error) {
	start, took := time.Now(), -1.
	for took < 0 && time.Since(start) < settleMax {
		if watch.isCaughtUp(ctx) {
			took = time.Since(start).Seconds()
		} else if !clock.Wait(ctx, clock.Real, settlePoll) {
			break
		}
	}
	return took, meter.Sample()
}
