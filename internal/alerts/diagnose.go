package alerts

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/monitor"
)

// Labels are those of a series. Prometheus gives a process the labels carrier, subsystem, process and host.
type Labels = map[string]string

// Observation is a province at one moment, as the metrics that the conditions name. `qianma status`
// and /ops each fill one with what they can see. The zero value is empty.
type Observation struct {
	processes []Labels
	metrics   map[string][]series
	reported  []monitor.Alert
}

// Add adds one series of a metric.
func (o *Observation) Add(metric string, labels Labels, value float64) {
	if o.metrics == nil {
		o.metrics = map[string][]series{}
	}
	o.metrics[metric] = append(o.metrics[metric], series{Labels: labels, Value: value})
}

// AddBool adds a series that is 1 or 0.
func (o *Observation) AddBool(metric string, labels Labels, holds bool) {
	o.Add(metric, labels, map[bool]float64{true: 1}[holds])
}

// AddProcess adds whether a process is up, and the alerts that it has found in its own metrics.
func (o *Observation) AddProcess(labels Labels, up bool, reported []monitor.Alert) {
	labels["job"] = "qianma"
	o.processes = append(o.processes, labels)
	o.AddBool("up", labels, up)
	for _, a := range reported {
		own := a.Labels
		a.Labels = maps.Clone(labels)
		maps.Copy(a.Labels, own)
		o.reported = append(o.reported, a)
	}
}

// Finding is one alert, over all processes at which its condition holds.
type Finding struct {
	Name      string          `json:"name"`
	Severity  string          `json:"severity"`
	Firing    bool            `json:"firing"` // false: pending, because the condition is too recent
	Since     time.Time       `json:"since,omitzero"`
	Processes []string        `json:"processes"`
	Runbook   string          `json:"runbook"`
	Alerts    []monitor.Alert `json:"-"` // one for each series
}

// Diagnose evaluates the conditions of Status, which fire without waiting, and adds the other alerts that
// processes have reported. It leaves out what a cause explains. Critical alerts come first, and causes before their symptoms.
func (o *Observation) Diagnose(now time.Time) []Finding {
	m := metrics{now: now, value: func(name string) []series { return o.metrics[name] }}
	var found []monitor.Alert
	for _, c := range Conditions() {
		var own []monitor.Alert
		if c.IsCheckedBy(Status) {
			for _, s := range mustCompile(c.When)(m) {
				own = append(own, monitor.Alert{Name: c.Name, Severity: c.Severity, Firing: true, Series: s})
			}
		} else {
			own = slices.DeleteFunc(slices.Clone(o.reported), func(a monitor.Alert) bool { return a.Name != c.Name })
		}
		found = append(found, slices.DeleteFunc(own, func(a monitor.Alert) bool { return c.isExplained(a, found) })...)
	}
	found = append(found, slices.DeleteFunc(slices.Clone(o.reported), func(a monitor.Alert) bool { return Named(a.Name) != nil })...)
	return o.merge(slices.DeleteFunc(found, func(a monitor.Alert) bool { return a.Severity == "none" }))
}

// isExplained reports whether one of the alerts inhibits a symptom.
func (c *Condition) isExplained(symptom monitor.Alert, alerts []monitor.Alert) bool {
	return slices.ContainsFunc(alerts, func(cause monitor.Alert) bool {
		equal, isCause := c.CausedBy[cause.Name]
		if !isCause {
			return false
		}
		inTime := cause.Firing || !symptom.Firing || c.yieldsToPending(cause.Name)
		return inTime && maps.Equal(only(cause.Labels, equal), only(symptom.Labels, equal))
	})
}

// merge makes one Finding of all alerts that have the same name and state.
func (o *Observation) merge(found []monitor.Alert) []Finding {
	all := []Finding{}
	for _, a := range found {
		i := slices.IndexFunc(all, func(f Finding) bool { return f.Name == a.Name && f.Firing == a.Firing })
		if i < 0 {
			i = len(all)
			all = append(all, Finding{Name: a.Name, Severity: a.Severity, Firing: a.Firing, Since: a.Since, Runbook: "docs/alerts.md#" + strings.ToLower(a.Name)})
		}
		f := &all[i]
		f.Alerts = append(f.Alerts, a)
		if a.Since.Before(f.Since) {
			f.Since = a.Since
		}
		for _, p := range o.processes {
			if concerns(a, p) && !slices.Contains(f.Processes, p["process"]) {
				f.Processes = append(f.Processes, p["process"])
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(a.Severity, b.Severity) })
	return all
}

// concerns reports whether no label of an alert excludes a process.
func concerns(a monitor.Alert, process Labels) bool {
	for label, value := range process {
		if cmp.Or(a.Labels[label], value) != value {
			return false
		}
	}
	return true
}

// Lacking returns the subsystems of which more facts are expected than held. Both are counted by origin.
func Lacking(expected, held map[string]uint64) []string {
	found := map[string]bool{}
	for name, facts := range expected {
		if origin, err := fact.ParseOrigin(name); err == nil && facts > held[name] {
			found[origin.Subsystem] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}
