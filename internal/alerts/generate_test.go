package alerts

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

var rewrite = flag.Bool("rewrite", false, "write the files that are generated from conditions.yaml")

const notice = "Generated from internal/alerts/conditions.yaml. Do not edit."

func TestGeneratedFilesAreCurrent(t *testing.T) {
	for file, want := range map[string]string{
		"../../services/package/watch/alerts.yaml": prometheusRules(),
		"../../docs/alerts.md":                     manualPage(),
	} {
		if *rewrite {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("%s is out of date (%v): run go test ./internal/alerts -args -rewrite", file, err)
		}
	}
}

func quoted(value any) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // cannot fail for strings, or for slices and maps of them
	return strings.TrimSpace(b.String())
}

// grace is how long a lingering symptom stays inhibited after its cause has ended. Backlogs, rates and the probe's
// result outlast a repair, and Alertmanager's own inhibition would page for them as soon as the cause ends.
const grace = 2 * time.Minute

// current selects what a rule has written in this evaluation, and nothing from before a restart of Prometheus.
func current(selector string) string { return "last_over_time(" + selector + "[5s])" }

// unlessCaused returns expr without the series that a cause currently inhibits.
func (c *Condition) unlessCaused(expr string) string {
	causes := map[string][]string{} // by the clause that selects them
	for _, cause := range slices.Sorted(maps.Keys(c.CausedBy)) {
		state := `alertstate="firing", `
		if c.yieldsToPending(cause) {
			state = ""
		}
		if !Named(cause).NoRule {
			clause := fmt.Sprintf("\nunless on (%s) %s", strings.Join(c.CausedBy[cause], ", "), current("ALERTS{"+state+"alertname=~%q}"))
			causes[clause] = append(causes[clause], cause)
		}
	}
	for _, clause := range slices.Sorted(maps.Keys(causes)) {
		expr += fmt.Sprintf(clause, strings.Join(causes[clause], "|"))
	}
	return expr
}

// inhibited returns the alert's expression, and the recording rules that must precede the alert. A series that a cause has
// inhibited, and that still holds, stays inhibited for grace minus For after the cause ends. It thus fires when grace is over.
// A series that begins after the cause has ended is a new fault, and waits only for For.
func (c *Condition) inhibited() (expr, records string) {
	if len(c.CausedBy) == 0 {
		return c.When, ""
	}
	if c.For >= grace {
		return c.unlessCaused("(" + c.When + ")"), ""
	}
	record := func(name, expr string) string {
		records += fmt.Sprintf("      - record: %s\n        labels: {alertname: %s}\n        expr: %s\n", name, c.Name, folded(expr))
		return fmt.Sprintf("%s{alertname=%q}", name, c.Name)
	}
	condition := record(conditionMetric, c.When)
	holds := current(condition)
	if c.Intermittent {
		holds = fmt.Sprintf(`(%s or last_over_time(%s[2m]) and on (carrier) ALERTS{alertname=%q, alertstate="firing"}`, holds, condition, c.Name) +
			` and on (carrier) min_over_time(up{job="qianma"}[25s]) == 0)`
	}
	const lastExplained = "qianma:explained:timestamp_seconds"
	explained := record(lastExplained, fmt.Sprintf("timestamp(%[1]s unless (%[2]s))\nor %[3]s{alertname=%[4]q} > time() - %[5]d and %[1]s",
		holds, c.unlessCaused(holds), lastExplained, c.Name, int((grace-c.For+5*time.Second).Seconds()))) // the margin is for rounding
	return holds + " unless " + explained, records
}

func folded(expr string) string { return strings.ReplaceAll(">-\n"+expr, "\n", "\n          ") }

func prometheusRules() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\ngroups:\n  - name: qianma\n    interval: 15s\n    rules:\n", notice)
	for _, c := range Conditions() {
		if c.NoRule {
			continue
		}
		labels, text := "severity: "+c.Severity, c.En.withoutLinks()
		if c.Team != "" {
			labels += ", team: " + c.Team
		}
		expr, records := c.inhibited()
		b.WriteString(records)
		fmt.Fprintf(&b, `      - alert: %[1]s
        expr: %[2]s
        for: %[3]s
        labels: {%[4]s}
        annotations:
          summary: %[5]s
          description: %[6]s
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/%[1]s'
`, c.Name, folded(expr), c.Wait(), labels, quoted(c.Summary), quoted(text.description()))
	}
	return b.String()
}

// description is a Prometheus template, which describes the effect on the alert's own subsystem only.
func (t Text) description() string {
	effect := t.Effect
	for _, subsystem := range slices.Sorted(maps.Keys(t.EffectOf)) {
		effect += fmt.Sprintf("{{ if eq $labels.subsystem %q }} %s{{ end }}", subsystem, t.EffectOf[subsystem])
	}
	return effect + " " + strings.ReplaceAll(t.Advice, "SUBSYSTEM", "{{ $labels.subsystem }}")
}

func manualPage() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Alerts\n\n<!-- %s -->\n\n", notice)
	b.WriteString("Start with [`qianma status`](incidents/README.md), which names the likely cause. `qianma alerts` lists the alerts that are firing or pending.\n" +
		"A cause [inhibits its symptoms](operate/monitoring.md#pages-tickets-and-silences). The reference has [each alert's expression](reference/metrics.md#alert-rules).\n")
	for _, c := range Conditions() {
		kind := map[string]string{"critical": "Pages after %s.", "warning": "Opens a ticket after %s.", "none": "Reaches nobody.%.0s"}[c.Severity]
		if c.Team != "" {
			kind = "Goes to the " + c.Team + " after %s."
		}
		if c.NoRule {
			kind = "Only `qianma status` and `/ops` show it.%.0s"
		}
		effect := c.En.Effect
		for _, subsystem := range slices.Sorted(maps.Keys(c.En.EffectOf)) {
			effect += " " + c.En.EffectOf[subsystem]
		}
		fmt.Fprintf(&b, "\n## %s\n\n**%s.** %s "+kind+"\n\nWhat to do: %s\n", c.Name, c.En.Title, effect, c.Wait(), c.En.Advice)
	}
	return b.String()
}
