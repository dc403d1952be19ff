package alerts

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/monitor"
)

// Labels are the labels of a series. Prometheus gives a process the labels carrier, subsystem, process and host.
type Labels = map[string]string

// Observation is a snapshot of a province, expressed as the metrics that the conditions use. `qianma status`
// and /ops each fill an Observation with what they can see. The zero value is empty.
type Observation struct {
	processes []process
	metrics   map[string][]series
	reported  []monitor.Alert
	suspected []monitor.Alert
}

type process struct {
	labels  Labels
	started time.Time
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

// AddProcess adds whether a process is up, when it started, and the alerts that it has found in its own metrics.
func (o *Observation) AddProcess(labels Labels, up bool, started time.Time, reported []monitor.Alert) {
	labels["job"] = "qianma"
	o.processes = append(o.processes, process{labels, started})
	o.AddBool("up", labels, up)
	for _, a := range reported {
		own := a.Labels
		a.Labels = maps.Clone(labels)
		maps.Copy(a.Labels, own)
		o.reported = append(o.reported, a)
	}
}

// Suspect adds an alert for which the observer's own request is the evidence. The alert fires if Status checks its condition, and is otherwise pending.
func (o *Observation) Suspect(name string, labels Labels) {
	o.suspected = append(o.suspected, Named(name).alert(series{Labels: labels}))
}

func (c *Condition) alert(s series) monitor.Alert {
	return monitor.Alert{Name: c.Name, Severity: c.Severity, Firing: c.IsCheckedBy(Status), Series: s}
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

// AfterRepair is how long after a repair the rates and samples of processes may still show the fault.
const AfterRepair = 75 * time.Second

// Diagnose evaluates the conditions over the observation. A condition that Status checks fires without waiting. Any other
// condition is pending, unless a process reports that it fires. Diagnose omits a symptom while its cause holds, and omits
// a lingering symptom for AfterRepair after the processes have restarted. Critical alerts come first, and causes before symptoms.
func (o *Observation) Diagnose(now time.Time) []Finding {
	repaired := o.repairedCauses(now)
	for _, carrier := range o.Overloaded(now) { // earlier conditions in conditions.yaml use $overload
		o.Add(conditionMetric, Labels{"alertname": "QianmaOverloaded", "carrier": carrier}, 1)
	}
	var found []monitor.Alert
	for _, c := range Conditions() {
		found = append(found, slices.DeleteFunc(o.activeAlerts(now, c), func(a monitor.Alert) bool {
			mayOutlast := c.Backlog || !a.Since.IsZero() // only alerts that a process reports have a Since
			return c.isExplained(a, found) || mayOutlast && c.isExplained(a, repaired)
		})...)
	}
	found = append(found, slices.DeleteFunc(slices.Clone(o.reported), func(a monitor.Alert) bool { return Named(a.Name) != nil })...)
	return o.merge(slices.DeleteFunc(found, func(a monitor.Alert) bool { return a.Severity == "none" }))
}

// Overloaded names the carriers that are overloaded, whether or not their alert fires yet. A name may repeat.
func (o *Observation) Overloaded(now time.Time) (carriers []string) {
	for _, a := range o.activeAlerts(now, Named("QianmaOverloaded")) {
		carriers = append(carriers, a.Labels["carrier"])
	}
	return carriers
}

// activeAlerts returns a condition's alerts, before any cause inhibits them.
func (o *Observation) activeAlerts(now time.Time, c *Condition) []monitor.Alert {
	all := slices.Concat(c.evaluate(now, o.metrics), alertsNamed(o.suspected, c.Name))
	if c.IsCheckedBy(Status) {
		return all
	}
	return append(all, alertsNamed(o.reported, c.Name)...)
}

func alertsNamed(all []monitor.Alert, name string) []monitor.Alert {
	return slices.DeleteFunc(slices.Clone(all), func(a monitor.Alert) bool { return a.Name != name })
}

func (c *Condition) evaluate(now time.Time, all map[string][]series) (found []monitor.Alert) {
	if c.IsCheckedBy(Status) || c.IsCheckedBy(Process) {
		for _, s := range mustCompile(c.When)(metrics{now: now, value: func(name string) []series { return all[name] }}) {
			found = append(found, c.alert(s))
		}
	}
	return found
}

const leaderMetric = "qianma_replica_has_leader"

// leaderlessBefore finds the groups that lacked two processes, the majority of a shard's three voters, until a process returned.
var leaderlessBefore = mustCompile(`0 * ` + leaderMetric + ` and on (carrier, subsystem) returned and on (carrier, subsystem) count by (carrier, subsystem) (up == 0) > 1`)

// repairedCauses returns the alerts that would hold if the processes that have just started were still down.
func (o *Observation) repairedCauses(now time.Time) (causes []monitor.Alert) {
	up := slices.Clone(o.metrics["up"])
	var returned []series
	for i, p := range o.processes {
		if now.Sub(p.started).Abs() < AfterRepair {
			up[i].Value, returned = 0, append(returned, up[i])
		}
	}
	if len(returned) == 0 || len(returned) == len(up) { // the start of a whole province is not a repair
		return nil
	}
	before := map[string][]series{"up": up, "returned": returned, leaderMetric: o.metrics[leaderMetric]}
	before[leaderMetric] = leaderlessBefore(metrics{value: func(name string) []series { return before[name] }})
	for _, c := range Conditions() {
		causes = append(causes, c.evaluate(now, before)...)
	}
	return causes
}

// isExplained reports whether one of the alerts inhibits a symptom.
func (c *Condition) isExplained(symptom monitor.Alert, alerts []monitor.Alert) bool {
	return slices.ContainsFunc(alerts, func(cause monitor.Alert) bool {
		equal, isCause := c.CausedBy[cause.Name]
		if !isCause {
			return false
		}
		inTime := cause.Firing || !symptom.Firing || c.yieldsToPending(cause.Name)
		return inTime && maps.Equal(selectLabels(cause.Labels, equal), selectLabels(symptom.Labels, equal))
	})
}

// merge makes one Finding of all alerts that have the same name. If any of them fires, merge omits those that are pending.
func (o *Observation) merge(found []monitor.Alert) []Finding {
	all := []Finding{}
	for _, a := range found {
		if !a.Firing && slices.ContainsFunc(found, func(other monitor.Alert) bool { return other.Firing && other.Name == a.Name }) {
			continue
		}
		i := slices.IndexFunc(all, func(f Finding) bool { return f.Name == a.Name })
		if i < 0 {
			i = len(all)
			all = append(all, Finding{Name: a.Name, Severity: a.Severity, Firing: a.Firing, Runbook: "docs/alerts.md#" + strings.ToLower(a.Name)})
		}
		f := &all[i]
		f.Alerts = append(f.Alerts, a)
		if f.Since.IsZero() || !a.Since.IsZero() && a.Since.Before(f.Since) {
			f.Since = a.Since
		}
		for _, p := range o.processes {
			if name := p.labels["process"]; concerns(a, p.labels) && !slices.Contains(f.Processes, name) {
				f.Processes = append(f.Processes, name)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(a.Severity, b.Severity) })
	return all
}

// Pages reports whether the finding is critical and firing. Prometheus may page later, because it waits for the condition's For.
func (f Finding) Pages() bool { return f.Firing && f.Severity == "critical" }

var (
	labelAction = regexp.MustCompile(`{{ (?:or )?\$labels\.(\w+)[^}]*}}`)
	valueRemark = regexp.MustCompile(` \({{ \$value.*\)$`)
)

// Summarise expands the Summary template into one line for each carrier. If a label has several values there, join combines them.
func (c *Condition) Summarise(found []monitor.Alert, join func([]string) string) (lines []string) {
	for _, a := range found {
		line := labelAction.ReplaceAllStringFunc(valueRemark.ReplaceAllString(c.Summary, ""), func(action string) string {
			var values []string
			for _, other := range found {
				value := other.Labels[labelAction.FindStringSubmatch(action)[1]]
				if other.Labels["carrier"] == a.Labels["carrier"] && !slices.Contains(values, value) {
					values = append(values, value)
				}
			}
			return join(values)
		})
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// concerns reports whether an alert is about a process: every label that both have is equal.
func concerns(a monitor.Alert, process Labels) bool {
	for label, value := range process {
		if cmp.Or(a.Labels[label], value) != value {
			return false
		}
	}
	return true
}

// Lacking returns the subsystems that have fewer facts held than expected. Both maps count facts by origin.
func Lacking(expected, held map[string]uint64) []string {
	found := map[string]bool{}
	for name, facts := range expected {
		if origin, err := fact.ParseOrigin(name); err == nil && facts > held[name] {
			found[origin.Subsystem] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}
