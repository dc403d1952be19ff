package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/province"

	"qianma/cluster/problem"
)

// Alert is one alert rule, over all processes at which its condition holds.
type Alert struct {
	Name      string    `json:"name"`
	Severity  string    `json:"severity"`
	Firing    bool      `json:"firing"` // false: pending, because the condition is too recent
	Since     time.Time `json:"since,omitzero"`
	Processes []string  `json:"processes"`
	Runbook   string    `json:"runbook"`
}

// labelsOf are the labels that Prometheus gives to the metrics of a process.
func (o *Overview) labelsOf(p Process) map[string]string {
	labels := map[string]string{"job": "qianma", "carrier": p.Carrier, "subsystem": p.Subsystem, "process": p.Name}
	for _, m := range o.Machines {
		if slices.Contains(m.Processes, p.Name) {
			labels["host"] = m.Name
		}
	}
	return labels
}

// observed is what status has seen, as the metrics that the alerts' conditions name.
func (o *Overview) observed() map[string][]monitor.Series {
	metrics := map[string][]monitor.Series{}
	add := func(name string, labels map[string]string, value float64) {
		metrics[name] = append(metrics[name], monitor.Series{Labels: labels, Value: value})
	}
	number := map[bool]float64{true: 1}
	for _, p := range o.Processes {
		if !p.unlisted {
			add("up", o.labelsOf(p), number[p.isAlive()])
		}
	}
	for _, g := range o.Groups {
		add("qianma_replica_has_leader", map[string]string{"carrier": g.Carrier, "subsystem": g.Subsystem, "shard": fmt.Sprint(g.Shard)}, number[!o.lacksQuorum(g)])
	}
	for _, m := range o.Machines {
		host, disk := map[string]string{"carrier": m.Carrier, "host": m.Name}, m.Disk
		if o.count(m.Processes, Process.isOutOfSpace) > 0 {
			disk = control.Disk{Size: 1}
		}
		add("qianma_disk_free_bytes", host, float64(disk.Free))
		add("qianma_disk_size_bytes", host, float64(disk.Size))
		if o.count(m.Processes, Process.isStopped) == len(m.Processes) {
			add(alerts.MaintenanceMetric, host, math.Inf(1))
		}
	}
	for _, s := range o.Service { // status has asked for a code, as the probe does
		carrier := map[string]string{"carrier": s.Carrier}
		add("qianma_probe_timestamp_seconds", carrier, float64(o.At.Unix()))
		add("qianma_probe_code_success", carrier, number[s.Codes != codesDown || len(o.stalled(s.Carrier)) > 0])
		if s.Codes != codesOld {
			add("qianma_feed_other_carrier_age_seconds", map[string]string{"carrier": s.Carrier, "origin": "other/nucleic/0"}, s.otherAge.Seconds())
		}
	}
	return metrics
}

// reported are the alerts that the processes have found in their own metrics.
func (o *Overview) reported(monitors []monitor.Report) (all []monitor.Alert) {
	for i, m := range monitors {
		for _, a := range m.Alerts {
			labels := o.labelsOf(o.Processes[i])
			maps.Copy(labels, a.Labels)
			a.Labels = labels
			all = append(all, a)
		}
	}
	return all
}

// merge makes one Alert of all that have the same name and state. Critical alerts come first.
func (o *Overview) merge(found []monitor.Alert) []Alert {
	all := []Alert{}
	for _, a := range found {
		k := slices.IndexFunc(all, func(known Alert) bool { return known.Name == a.Name && known.Firing == a.Firing })
		if k < 0 {
			k = len(all)
			all = append(all, Alert{Name: a.Name, Severity: a.Severity, Firing: a.Firing, Since: a.Since, Runbook: "docs/alerts.md#" + strings.ToLower(a.Name)})
		}
		if a.Since.Before(all[k].Since) {
			all[k].Since = a.Since
		}
		for _, p := range o.Processes {
			if o.concerns(a, p) && !slices.Contains(all[k].Processes, p.Name) {
				all[k].Processes = append(all[k].Processes, p.Name)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Alert) int { return cmp.Compare(a.Severity, b.Severity) })
	return all
}

// concerns reports whether no label of an alert excludes a process.
func (o *Overview) concerns(a monitor.Alert, p Process) bool {
	for label, value := range o.labelsOf(p) {
		if cmp.Or(a.Labels[label], value) != value {
			return false
		}
	}
	return true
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
