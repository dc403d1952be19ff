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
	_ = encoder.Encode(value) // strings and their containers
	return strings.TrimSpace(b.String())
}

// inhibited is the condition unless a cause fires, or has fired in the last two minutes. Alertmanager's own
// inhibition ends with the cause, and would then page for the symptoms that outlast a repair by some seconds.
func (c *Condition) inhibited() string {
	byLabels := map[string][]string{}
	for _, cause := range slices.Sorted(maps.Keys(c.CausedBy)) {
		if labels := strings.Join(c.CausedBy[cause], ", "); !Named(cause).NoRule {
			byLabels[labels] = append(byLabels[labels], cause)
		}
	}
	expr := c.When
	if len(byLabels) > 0 {
		expr = "(" + expr + ")"
	}
	for _, labels := range slices.Sorted(maps.Keys(byLabels)) {
		expr += fmt.Sprintf("\nunless on (%s) last_over_time(ALERTS{alertstate=\"firing\", alertname=~%q}[2m])", labels, strings.Join(byLabels[labels], "|"))
	}
	return strings.ReplaceAll(expr, "\n", "\n          ")
}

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
		fmt.Fprintf(&b, `      - alert: %[1]s
        expr: >-
          %[2]s
        for: %[3]s
        labels: {%[4]s}
        annotations:
          summary: %[5]s
          description: %[6]s
          runbook: docs/alerts.md#%[7]s
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/%[1]s'
`, c.Name, c.inhibited(), c.wait(), labels, quoted(c.Summary), quoted(text.Effect+" "+text.Advice), strings.ToLower(c.Name))
	}
	return b.String()
}

func (c *Condition) wait() string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(c.For.String())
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
		fmt.Fprintf(&b, "\n## %s\n\n**%s.** %s "+kind+"\n\nWhat to do: %s\n", c.Name, c.En.Title, c.En.Effect, c.wait(), c.En.Advice)
	}
	return b.String()
}
