package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/catalog"
	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/province"

	"qianma/cluster/problem"
)

// observe converts the overview into the metrics that the alerts' conditions use.
func (o *Overview) observe(monitors []monitor.Report) *alerts.Observation {
	metrics := new(alerts.Observation)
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
			metrics.AddProcess(labels, p.isAlive(), p.Started, reported)
		}
	}
	for _, g := range o.Groups {
		metrics.AddBool("qianma_replica_has_leader", alerts.Labels{"carrier": g.Carrier, "subsystem": g.Subsystem, "shard": fmt.Sprint(g.Shard)}, !o.lacksQuorum(g))
	}
	for _, subsystem := range o.Missing {
		metrics.Add(alerts.MissingMetric, alerts.Labels{"subsystem": subsystem}, 1)
	}
	for _, m := range o.Machines {
		host, disk := alerts.Labels{"carrier": m.Carrier, "host": m.Name}, m.Disk
		if o.count(m.Processes, Process.isOutOfSpace) > 0 {
			disk = control.Disk{Size: 1}
		}
		metrics.Add("qianma_disk_free_bytes", host, float64(disk.Free))
		metrics.Add("qianma_disk_size_bytes", host, float64(disk.Size))
	}
	if o.Data != "" {
		metrics.AddMaintenance(o.Data)
	}
	if !o.BackupAt.IsZero() {
		metrics.Add("qianma_backup_taken_timestamp_seconds", nil, float64(o.BackupAt.Unix()))
	}
	o.observeCodes(metrics)
	o.observeProbe(metrics)
	return metrics
}

// observeCodes adds the outcome of the requests for codes that status itself has sent.
func (o *Overview) observeCodes(metrics *alerts.Observation) {
	alertOf := map[string]string{codesShed: "QianmaOverloaded", codesSlow: "QianmaCodesFail", codesOld: "QianmaOldCodes"}
	noneServes := slices.ContainsFunc(o.Processes, func(p Process) bool { return catalog.Of(p.Subsystem).SignsTokens && p.Answers })
	for _, s := range o.Service {
		carrier := alerts.Labels{"carrier": s.Carrier}
		if o.isOverrun(s.Carrier) {
			s.Codes = codesShed
		}
		if name := alertOf[s.Codes]; name != "" {
			metrics.Suspect(name, carrier)
		}
		noneServes = noneServes && s.Codes == codesDown
		metrics.Add(alerts.OtherCarrierAgeMetric, alerts.Labels{"carrier": s.Carrier, "origin": "other/nucleic/0"}, s.otherAge.Seconds())
	}
	if noneServes {
		metrics.Suspect("QianmaNoCodes", nil)
	}
}

// observeProbe adds the metrics of the last probe. It ignores the probe if a process has started since, which may have repaired the fault.
func (o *Overview) observeProbe(metrics *alerts.Observation) {
	for _, r := range o.Probe {
		if !slices.ContainsFunc(o.Processes, func(p Process) bool { return p.Started.After(r.At) }) {
			for _, g := range r.Gauges() {
				metrics.Add(g.Name, alerts.Labels{"carrier": r.Carrier}, g.Value)
			}
		}
	}
}

// Alerts is `qianma alerts`.
type Alerts struct {
	province.Flags
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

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
		if i := slices.IndexFunc(r.Processes, func(p Process) bool { return p.Subsystem == catalog.Display && p.Answers }); i >= 0 {
			a.Runbook = r.Processes[i].URL + "/ops#alerts/" + a.Name
		}
		state := "pending"
		if a.Firing {
			state = out.Paint(term.Bad, "firing")
		}
		if !a.Since.IsZero() {
			state += ", began " + ops.Ago(a.Since) + " ago"
		}
		out.Printf("%s (%s): %s\n  at %s\n  see %s\n", a.Name, a.Severity, state, abbreviate(a.Processes), a.Runbook)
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
