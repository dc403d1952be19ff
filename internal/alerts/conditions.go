// Package alerts declares every condition that Qianma alerts on, once, in conditions.yaml.
//
// Prometheus's rules and docs/alerts.md are generated from that file. Each process evaluates the same
// expressions over its own metrics. For `qianma status` and /ops, this package evaluates them over an Observation.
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
	// Severity is "critical" for a page, "warning" (the default) for a ticket, or "none" to notify nobody.
	Severity string
	// Team is "office" if only the epidemic office can repair the fault.
	Team string
	// When is PromQL. With $window it must hold over both 5 minutes and 45 seconds, and with $long over
	// both 6 hours and 30 minutes. The long window ignores blips, and the short window ends the alert soon after the fault.
	// $overload is the carriers that are overloaded, and $slow their processes whose scrapes time out.
	When string
	For  time.Duration
	// CausedBy maps each alert that inhibits this alert to the labels that must be equal in both.
	CausedBy map[string][]string `yaml:"caused_by"`
	// CheckedBy lists who evaluates the condition besides Prometheus. The default is Process.
	CheckedBy []Checker `yaml:"checked_by"`
	// Backlog is set if the condition outlasts a repair, until a backlog has drained.
	Backlog bool
	// Intermittent is set if the fault also makes scrapes fail. Once the alert fires at a carrier, it keeps
	// firing for up to two minutes without evidence, while scrapes fail there.
	Intermittent bool
	// NoRule is set if Prometheus lacks the condition's metric, and so gets no rule.
	NoRule bool `yaml:"no_rule"`
	// Problem is the code under which `qianma status` lists the alert among the problems.
	Problem string
	// Summary is a Prometheus template. If Problem is set, $value may appear only in a final parenthesis, which status omits.
	Summary string
	En, Zh  Text
}

// Text tells a person what an alert means. It is Markdown, with links relative to docs/.
type Text struct {
	Title, Effect string
	// EffectOf has a sentence for each subsystem. The sentence of the alert's subsystem follows Effect.
	EffectOf map[string]string `yaml:"effect_of"`
	// Advice may contain the placeholder SUBSYSTEM, which stands for the alert's subsystem.
	Advice string
}

var link = regexp.MustCompile(`\[([^]]+)\]\(([^)#]+)[^)]*\)`)

func (t Text) withoutLinks() Text {
	return Text{t.Title, link.ReplaceAllString(t.Effect, "$1"), t.EffectOf, link.ReplaceAllString(t.Advice, "$1 (`docs/$2`)")}
}

// Metrics that both `qianma status` and /ops add to their Observation.
const (
	MissingMetric         = "qianma_facts_missing" // no process exports it
	OtherCarrierAgeMetric = "qianma_feed_other_carrier_age_seconds"
)

// Checker is who evaluates a condition.
type Checker string

// The checkers. A condition that only Prometheus evaluates has `checked_by: [prometheus]`.
const (
	Process Checker = "process" // each process, over its own metrics
	Status  Checker = "status"  // `qianma status` and /ops, over one Observation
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
		c.When = overBothWindows(overBothWindows(shorthands.Replace(c.When), "$window", "5m", "45s"), "$long", "6h", "30m")
		if c.CheckedBy == nil {
			c.CheckedBy = []Checker{Process}
		}
	}
	return all
})

// conditionMetric records that an alert's condition holds, whether or not a cause inhibits the alert.
const conditionMetric = "qianma:condition"

// overloadedCarriers outlasts an overload by a minute: processes that time out report no refusals, and need time to recover.
const overloadedCarriers = `last_over_time(` + conditionMetric + `{alertname="QianmaOverloaded"}[1m])`

// A scrape times out after 10 s, whereas the port of a dead process refuses it at once.
var shorthands = strings.NewReplacer("$overload", overloadedCarriers,
	"$slow", `(scrape_duration_seconds{job="qianma"} > 5 and on (carrier) `+overloadedCarriers+`)`)

func overBothWindows(expr, variable, long, short string) string {
	if !strings.Contains(expr, variable) {
		return expr
	}
	return fmt.Sprintf("(%s)\nand (%s)", strings.ReplaceAll(expr, variable, short), strings.ReplaceAll(expr, variable, long))
}

// Named returns the condition with a name, or nil if this release has none.
func Named(name string) *Condition {
	if i := slices.IndexFunc(Conditions(), func(c *Condition) bool { return c.Name == name }); i >= 0 {
		return Conditions()[i]
	}
	return nil
}

// IsCheckedBy reports whether a checker evaluates the condition.
func (c *Condition) IsCheckedBy(who Checker) bool { return slices.Contains(c.CheckedBy, who) }

// Wait is For as Prometheus writes it.
func (c *Condition) Wait() string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(c.For.String())
}

// yieldsToPending reports whether a cause inhibits the condition while the cause is still pending. It does if the
// cause has the longer For, because the symptom would otherwise page first.
func (c *Condition) yieldsToPending(cause string) bool { return Named(cause).For > c.For }

var incidentLink = regexp.MustCompile(`\]\((incidents/[\w-]+\.md)`)

// Runbook is the page to follow: the incident page that the advice links to, or else the alert's own section.
func (c *Condition) Runbook() string {
	if link := incidentLink.FindStringSubmatch(c.En.Advice); link != nil {
		return "docs/" + link[1]
	}
	return "docs/alerts.md#" + strings.ToLower(c.Name)
}

// Rules are the conditions that a process of a subsystem evaluates. A condition never holds if the process lacks its metric.
func Rules(subsystem string) (rules []monitor.Rule) {
	for _, c := range Conditions() {
		if c.IsCheckedBy(Process) {
			// A process's own metrics lack the label subsystem, which Prometheus adds. So drop a matcher that names this subsystem.
			when := mustCompile(strings.ReplaceAll(c.When, fmt.Sprintf("{subsystem=%q, ", subsystem), "{"))
			rules = append(rules, monitor.Rule{Name: c.Name, Severity: c.Severity, For: c.For, When: func(v *monitor.View) []monitor.Series {
				return when(metrics{now: v.Now, value: v.Value, history: v})
			}})
		}
	}
	return rules
}
