package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/monitor"
	alertrules "qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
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

// alertsOf merges what the processes report, and adds those that cannot report. Critical alerts come first.
func alertsOf(processes []Process, monitors []monitor.Report) []Alert {
	all := []Alert{}
	for i, p := range processes {
		own := monitors[i].Alerts
		if !p.Answers {
			own = []monitor.Alert{{Name: "QianmaProcessDown", Severity: "warning", Firing: true}}
		}
		for _, a := range own {
			k := slices.IndexFunc(all, func(known Alert) bool { return known.Name == a.Name && known.Firing == a.Firing })
			if k < 0 {
				k = len(all)
				all = append(all, Alert{Name: a.Name, Severity: a.Severity, Firing: a.Firing, Since: a.Since, Runbook: "docs/alerts.md#" + strings.ToLower(a.Name)})
			}
			if a.Since.Before(all[k].Since) {
				all[k].Since = a.Since
			}
			all[k].Processes = slices.Compact(append(all[k].Processes, p.Name))
		}
	}
	slices.SortStableFunc(all, func(a, b Alert) int { return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Name, b.Name)) })
	return all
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
	alerts := alertsOf(r.Processes, askMonitors(ctx, p, r.Processes))
	if c.Output == "json" {
		return out.JSON(alerts)
	}
	if len(alerts) == 0 {
		out.Println("no alert is firing or pending")
	}
	for _, a := range alerts {
		state := "pending"
		if a.Firing {
			state = out.Paint(term.Bad, "firing")
		}
		if !a.Since.IsZero() {
			state += ", began " + ops.Ago(a.Since) + " ago"
		}
		out.Printf("%s (%s): %s\n  at %s\n  see %s\n", a.Name, a.Severity, state, few(a.Processes), a.Runbook)
	}
	fmt.Fprintln(out.Err, "not checked, because only Prometheus can see them:", strings.Join(alertrules.PrometheusOnly, ", "))
	return nil
}

var errNoSRE = problem.New(problem.Unauthenticated, "the processes refuse to show their alerts", "use the data directory, or --pass with an access token of the role sre")

func (p Process) refusesStatus() bool { return p.refused }
