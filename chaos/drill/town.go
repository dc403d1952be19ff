package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/chaos/fault"
	"qianma/chaos/internal/town"
	"qianma/chaos/model"
	"qianma/chaos/report"
	"qianma/chaos/traffic"
	"qianma/cluster/release"
	"qianma/internal/domain/synthetic"
	loads "qianma/loadtest/report"
)

// Town replaces a drill's traffic and invariants with a town that knows who is infected. The town
// starts each step when it is ready for it, so a step's At only keeps the steps apart in the plan.
type Town struct {
	People int `yaml:"people" json:"people"`
	// StopWithin is how long gates may still pass a person whose result is positive; 0: two seconds.
	StopWithin fault.Duration `yaml:"stop_within" json:"stop_within,omitzero"`
	// Patience is how long tasks and releases may take; 0: 45 seconds.
	Patience fault.Duration `yaml:"patience" json:"patience,omitzero"`
}

const (
	stopWithinDefault = 2 * time.Second
	patienceDefault   = 45 * time.Second
)

func (d *Drill) validateTown(bad func(string, ...any)) {
	if least := town.PeopleMin(len(d.Steps)); d.Town.People < least || d.Town.People > town.PeopleMax {
		bad("town.people is %d: with %d steps, write %d to %d", d.Town.People, len(d.Steps), least, town.PeopleMax)
	}
	checksTraffic := len(d.Invariants) > 0 || d.Objectives != report.Objectives{}
	if checksTraffic || d.Mix != nil || d.Plant != "" {
		bad("a town has its own checks and needs steps: remove invariants, objectives, mix and plant")
	}
	for i, s := range d.Steps {
		if s.For == 0 || s.Times != 0 {
			bad("step %d: a town needs a fault that lasts and sends no traffic: write for, and no times", i+1)
		}
	}
}

// Writes describes the records that the drill leaves in a province.
func (d *Drill) Writes() []string {
	if d.Town == nil {
		return d.Traffic.Writes(d.Duration())
	}
	return []string{
		fmt.Sprintf("swabs and results of %d people, in tubes that begin with %s; names of about half of them", d.Town.People, synthetic.LabelPrefix),
		"officers' actions on their tasks, discharges, and four restrictions, which are released at the end",
		"two household registers, and two rounds in synthetic counties, which are ended",
	}
}

// executeTown replaces execute in a drill that has a town.
func (r *run) executeTown(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go r.watchForAbort(ctx, cancel) // ends with ctx
	rehearsal, err := town.Open(ctx, town.Config{
		Data: r.w.Data, Topology: r.w.Topology, Command: r.o.Agent[0], Seed: r.o.Seed, Say: r.o.Say,
		People: r.Town.People, StopWithin: cmp.Or(r.Town.StopWithin.D(), stopWithinDefault),
		Patience: cmp.Or(r.Town.Patience.D(), patienceDefault),
		Faults:   r.townFaults(), Settle: r.awaitRecovery,
	})
	if err != nil {
		r.rep.Verdict = report.Refused
		return err
	}
	r.rep.Machine, r.rep.Commit, r.rep.Version = loads.ThisMachine(r.w.Data), loads.Commit(), release.Number
	r.rep.Faults = make([]report.Fault, len(r.Steps))
	r.h = model.NewHistory()
	r.watch = traffic.StartWatch(r.w, r.h)

	if err = rehearsal.Run(ctx); err != nil {
		r.rep.Verdict = report.Aborted
	}
	r.rep.Changes = r.watch.Close()
	r.rep.People, r.rep.Findings = rehearsal.Result()
	return err
}

func (r *run) townFaults() (faults []town.Fault) {
	for i, s := range r.Steps {
		run := func(ctx context.Context, injected func(context.Context)) error {
			ctx, abort := context.WithCancel(ctx)
			defer abort()
			r.injected = injected
			stopProtecting := r.protectUsers(ctx, abort)
			err := r.step(ctx, i, s)
			return errors.Join(stopProtecting(), err)
		}
		faults = append(faults, town.Fault{Name: s.Fault + " " + s.Target, Run: run})
	}
	return faults
}

func (r *run) awaitRecovery(ctx context.Context) error {
	unequal := convergenceCheck(r.w)
	if problems := pollUntilHealthy(ctx, r.Quiet.D(), func(ctx context.Context) []string { return healthProblems(ctx, r.w, "", unequal) }); len(problems) > 0 {
		return fmt.Errorf("the province did not recover: %s", problems[0])
	}
	return nil
}
