// Package alerts declares every condition that Qianma alerts on, once, in conditions.yaml.
//
// Prometheus's rules, docs/alerts.md and the runbook of /ops are generated from that file. Each process
// evaluates the same expressions over its own metrics, and `qianma status` over what it sees of the province.
package alerts

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/monitor"
)

// Condition is one alert.
type Condition struct {
	Name string
	// Severity is critical for a page, warning (the default) for a ticket, and none for what reaches nobody.
	Severity string
	// Team is office for what only the epidemic office can repair.
	Team string
	// When is PromQL. With $window it must hold over both 5 minutes and 45 seconds, and with $long over
	// both 6 hours and 30 minutes. The long window ignores blips, and the short one ends the alert with its cause.
	When string
	For  time.Duration
	// CausedBy has the alerts that inhibit this one, each with the labels in which the two must agree.
	CausedBy map[string][]string `yaml:"caused_by"`
	// CheckedBy is who evaluates it beside Prometheus. The default is Process.
	CheckedBy []Checker `yaml:"checked_by"`
	// Problem is the code under which `qianma status` lists it among the problems.
	Problem string
	// Summary is a Prometheus template. That of a Problem may use only labels.
	Summary string
	En, Zh  Text
}

// Text tells a person what an alert means. It is Markdown, with links relative to docs/.
type Text struct{ Title, Effect, Advice string }

// Checker is who evaluates a condition.
type Checker string

// The checkers. A condition that names neither has the checker prometheus.
const (
	Process Checker = "process" // each process, over its own metrics
	Status  Checker = "status"  // `qianma status`, over one look at the province
)

//go:embed conditions.yaml
var declared string

// Conditions returns all conditions, causes before their symptoms. Callers must not change them.
var Conditions = sync.OnceValue(func() (all []*Condition) {
	decoder := yaml.NewDecoder(strings.NewReader(declared))
	decoder.KnownFields(true)
	if err := decoder.Decode(&all); err != nil {
		panic(fmt.Errorf("conditions.yaml: %w", err))
	}
	for _, c := range all {
		c.Severity = cmp.Or(c.Severity, "warning")
		c.When = overBothWindows(overBothWindows(c.When, "$window", "5m", "45s"), "$long", "6h", "30m")
		if c.CheckedBy == nil {
			c.CheckedBy = []Checker{Process}
		}
	}
	return all
})

func overBothWindows(expr, variable, long, short string) string {
	if !strings.Contains(expr, variable) {
		return expr
	}
	return fmt.Sprintf("(%s)\nand (%s)", strings.ReplaceAll(expr, variable, short), strings.ReplaceAll(expr, variable, long))
}

// Named returns a condition, or nil for an alert of another release.
func Named(name string) *Condition {
	if i := slices.IndexFunc(Conditions(), func(c *Condition) bool { return c.Name == name }); i >= 0 {
		return Conditions()[i]
	}
	return nil
}

// IsCheckedBy reports whether a checker evaluates the condition.
func (c *Condition) IsCheckedBy(who Checker) bool { return slices.Contains(c.CheckedBy, who) }

var incidentLink = regexp.MustCompile(`\]\((incidents/[\w-]+\.md)\)`)

// Runbook is the page to follow: the incident page that the advice links to, or else the alert's own section.
func (c *Condition) Runbook() string {
	if link := incidentLink.FindStringSubmatch(c.En.Advice); link != nil {
		return "docs/" + link[1]
	}
	return "docs/alerts.md#" + strings.ToLower(c.Name)
}

// Rules are the conditions that a process of a subsystem evaluates. One about a metric that the process lacks never holds.
func Rules(subsystem string) (rules []monitor.Rule) {
	for _, c := range Conditions() {
		if c.IsCheckedBy(Process) {
			// Only Prometheus adds the label subsystem, so a matcher of the process's own is dropped.
			when := mustCompile(strings.ReplaceAll(c.When, fmt.Sprintf("{subsystem=%q, ", subsystem), "{"))
			rules = append(rules, monitor.Rule{Name: c.Name, Severity: c.Severity, For: c.For, When: func(v *monitor.View) []monitor.Series {
				return when(metrics{now: v.Now, value: v.Value, history: v})
			}})
		}
	}
	return rules
}

// Diagnose evaluates the conditions of Status over metrics that were observed at one moment, so these
// fire without waiting. It adds the other alerts that processes have reported, and leaves out those that
// a cause explains. Causes come first.
func Diagnose(now time.Time, observed map[string][]monitor.Series, reported []monitor.Alert) (found []monitor.Alert) {
	m := metrics{now: now, value: func(name string) []monitor.Series { return observed[name] }}
	for _, c := range Conditions() {
		var own []monitor.Alert
		if c.IsCheckedBy(Status) {
			for _, s := range mustCompile(c.When)(m) {
				own = append(own, monitor.Alert{Name: c.Name, Severity: c.Severity, Firing: true, Series: s})
			}
		} else {
			own = slices.DeleteFunc(slices.Clone(reported), func(a monitor.Alert) bool { return a.Name != c.Name })
		}
		found = append(found, slices.DeleteFunc(own, func(a monitor.Alert) bool { return c.isExplained(a, found) })...)
	}
	found = append(found, slices.DeleteFunc(slices.Clone(reported), func(a monitor.Alert) bool { return Named(a.Name) != nil })...)
	return slices.DeleteFunc(found, func(a monitor.Alert) bool { return a.Severity == "none" })
}

// isExplained reports whether one of the alerts inhibits a symptom. A pending cause hides no firing symptom.
func (c *Condition) isExplained(symptom monitor.Alert, alerts []monitor.Alert) bool {
	return slices.ContainsFunc(alerts, func(cause monitor.Alert) bool {
		equal, isCause := c.CausedBy[cause.Name]
		asFarAlong := cause.Firing || !symptom.Firing
		return isCause && asFarAlong && keyOf(only(cause.Labels, equal)) == keyOf(only(symptom.Labels, equal))
	})
}
