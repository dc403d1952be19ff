package status

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/province"

	"qianma/cluster/problem"
)

// observe turns what status has seen into the metrics that the alerts' conditions name.
func (o *Overview) observe(monitors []monitor.Report) (seen alerts.Observation) {
	for i, p := range o.Processes {
		labels := alerts.Labels{"carrier": p.Carrier, "subsystem": p.Subsystem, "process": p.Name}
		if k := slices.IndexFunc(o.Machines, func(m Machine) bool { return slices.Contains(m.Processes, p.Name) }); k >= 0 {
			labels["host"] = o.Machines[k].Name
		}
		var reported []monitor.Alert
		if i < len(monitors) {
			reported = monitors[i].Alerts
		}
		if !p.unlisted {
			seen.AddProcess(labels, p.isAlive(), reported)
		}
	}
	for _, g := range o.Groups {
		seen.AddBool("qianma_replica_has_leader", alerts.Labels{"carrier": g.Carrier, "subsystem": g.Subsystem, "shard": fmt.Sprint(g.Shard)}, !o.lacksQuorum(g))
	}
	for _, subsystem := range o.Missing {
		seen.Add(alerts.MissingMetric, alerts.Labels{"subsystem": subsystem}, 1)
	}
	for _, m := range o.Machines {
		host, disk := alerts.Labels{"carrier": m.Carrier, "host": m.Name}, m.Disk
		if o.count(m.Processes, Process.isOutOfSpace) > 0 {
			disk = control.Disk{Size: 1}
		}
		seen.Add("qianma_disk_free_bytes", host, float64(disk.Free))
		seen.Add("qianma_disk_size_bytes", host, float64(disk.Size))
		if o.count(m.Processes, Process.isStopped) == len(m.Processes) {
			seen.Add(alerts.MaintenanceMetric, host, math.Inf(1))
		}
	}
	for _, s := range o.Service { // status has asked for a code, as the probe does
		carrier := alerts.Labels{"carrier": s.Carrier}
		seen.Add("qianma_probe_timestamp_seconds", carrier, float64(o.At.Unix()))
		seen.AddBool("qianma_probe_code_success", carrier, s.Codes != codesDown || len(o.stalled(s.Carrier)) > 0)
		if s.Codes != codesOld {
			seen.Add(alerts.OtherCarrierAgeMetric, alerts.Labels{"carrier": s.Carrier, "origin": "other/nucleic/0"}, s.otherAge.Seconds())
		}
	}
	return seen
}

// Alerts is `qianma alerts`.
type Alerts struct {
	province.Flags
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Run implements the command.
func (c *Alerts) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	r := Gather(ctx, p)
	if slices.ContainsFunc(r.Processes, Process.refusesStatus) {
		return errNoSRE
	}
	found := Survey(ctx, p, r).Alerts
	if c.Output == "json" {
		return out.JSON(found)
	}
	if len(found) == 0 {
		out.Println("no alert is firing or pending")
	}
	for _, a := range found {
		state := "pending"
		if a.Firing {
			state = out.Paint(term.Bad, "firing")
		}
		if !a.Since.IsZero() {
			state += ", began " + ops.Ago(a.Since) + " ago"
		}
		out.Printf("%s (%s): %s\n  at %s\n  see %s\n", a.Name, a.Severity, state, few(a.Processes), a.Runbook)
	}
	var unchecked []string
	for _, c := range alerts.Conditions() {
		if checked := c.IsCheckedBy(alerts.Process) || c.IsCheckedBy(alerts.Status); !checked && c.Severity != "none" {
			unchecked = append(unchecked, c.Name)
		}
	}
	fmt.Fprintln(out.Err, "not checked, because only Prometheus can see them:", strings.Join(unchecked, ", "))
	return nil
}

var errNoSRE = problem.New(problem.Unauthenticated, "the processes refuse to show their alerts", "use the data directory, or --pass with an access token of the role sre")

func (p Process) refusesStatus() bool { return p.refused }
