package drill

import (
	"context"
	"encoding/json"
	"os/exec"
	"slices"
	"time"

	"qianma/cluster/clock"
	"qianma/internal/alerts"
)

const alertsEvery = 3 * time.Second

// listedAlert is an entry of `qianma alerts -o json`.
type listedAlert struct {
	Name   string
	Firing bool
}

// firedAlerts collects the alerts that Prometheus would have fired.
type firedAlerts struct {
	trafficMillis map[string]time.Time // when each alert of the last poll was first seen
	names         []string
}

// recordPoll records one poll. `qianma alerts` fires status conditions at once, so see applies their For delay.
func (f *firedAlerts) recordPoll(listed []listedAlert, now time.Time) {
	since := map[string]time.Time{}
	for _, a := range listed {
		c := alerts.Named(a.Name)
		if c == nil || c.NoRule || !a.Firing {
			continue
		}
		began, seen := f.trafficMillis[a.Name]
		if !seen {
			began = now
		}
		since[a.Name] = began
		if waited := !c.IsCheckedBy(alerts.Status) || now.Sub(began) >= c.For; waited && !slices.Contains(f.names, a.Name) {
			f.names = append(f.names, a.Name)
		}
	}
	f.trafficMillis = since
}

// watchAlerts notes in the report which alerts fire, if the drill asserts an alert. stop waits for the last poll.
func (r *run) watchAlerts(ctx context.Context) (stop func()) {
	if r.Objectives.Alert == "" {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		var fired firedAlerts
		for ; ctx.Err() == nil; clock.Wait(ctx, clock.Real, alertsEvery) {
			var listed []listedAlert
			out, err := exec.CommandContext(ctx, r.o.Alerts[0], r.o.Alerts[1:]...).Output()
			if err == nil && json.Unmarshal(out, &listed) == nil {
				fired.recordPoll(listed, time.Now())
			}
		}
		r.rep.Alerts = fired.names
	}()
	return func() { cancel(); <-done }
}
