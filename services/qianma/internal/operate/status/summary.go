package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/catalog"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/operate/probe"
)

const problemsMax = 4 // how many problems the summary shows

// summary returns the default output, which an operator reads first in an incident.
func (o *Overview) summary(out *term.Output) []string {
	lines := []string{o.verdict(out), headline(out, o.Report, o.Problems...)}
	lines = slices.Concat(lines, o.plannedLines(out), o.problemLines(out, problemsMax))
	lines = append(append(lines, notices(out, o.Report)...), "")
	lines = append(append(lines, o.serviceTable(out)...), "")
	lines = append(lines, "tests   "+o.Flow.String(), "alerts  "+o.alertLine(out), "backup  "+o.backupLine(out), "probe   "+o.probeLine(out), "")
	return append(lines, o.machineTable(out)...)
}

func (o *Overview) verdict(out *term.Output) string {
	carriersBy := map[string][]string{}
	for _, s := range o.Service {
		carriersBy[s.Codes] = append(carriersBy[s.Codes], s.Carrier)
	}
	tone, text := term.Warn, "Codes are degraded"
	switch all := len(o.Service); {
	case len(carriersBy[codesServed]) == all && o.hasAlert("QianmaProbeFails", "QianmaNoCodes"): // status bypasses the proxies
		text = "Codes may not reach residents: the last probe got none"
	case len(carriersBy[codesServed]) == all && (o.hasAlert("QianmaCodesFail", "QianmaOldCodes") || o.overloadReachesCodes()):
	case len(carriersBy[codesServed]) == all:
		tone, text = term.Good, "Codes are served"
	case len(carriersBy[codesDown]) == all:
		tone, text = term.Bad, "NO CODE IS SERVED"
	case len(carriersBy[codesUnchecked]) > 0:
		text = "Codes could not be checked with this access token"
	case len(carriersBy[codesServed])+len(carriersBy[codesDown]) == all:
		text = "Codes are served by " + abbreviate(carriersBy[codesServed]) + " only"
	}
	if !slices.ContainsFunc(o.Service, func(s Service) bool { return s.Uploads }) {
		tone, text = term.Bad, text+"; UPLOADS FAIL"
	}
	return out.Paint(tone, text) + "  (" + term.Time(o.At) + ")"
}

// overloadReachesCodes reports whether an overload refuses or delays more codes than the objectives allow. It may refuse only uploads.
func (o *Overview) overloadReachesCodes() bool {
	missesObjective := func(s Service) bool { return 1000*s.Failed > s.Requests || 100*s.Slow > s.Requests }
	refused := func(r probe.Result) bool { return r.RefusedShare > 0 }
	stalled := func(p Process) bool { return catalog.Of(p.Subsystem).SignsTokens && p.isStalled() }
	return o.hasAlert("QianmaOverloaded") &&
		(slices.ContainsFunc(o.Service, missesObjective) || slices.ContainsFunc(o.Probe, refused) || slices.ContainsFunc(o.Processes, stalled))
}

func (o *Overview) hasAlert(names ...string) bool {
	return slices.ContainsFunc(o.Alerts, func(f alerts.Finding) bool { return slices.Contains(names, f.Name) })
}

func (o *Overview) problemLines(out *term.Output, limit int) (lines []string) {
	for i, p := range o.Problems {
		if i == limit {
			return append(lines, fmt.Sprintf("! and %d more: qianma status --detail", len(o.Problems)-i))
		}
		line := out.Paint(term.Bad, "! "+term.Line(p.What))
		if p.Runbook != "" {
			line += "  (" + p.Runbook + ")"
		}
		lines = append(lines, line)
	}
	return lines
}

func (o *Overview) serviceTable(out *term.Output) []string {
	var rows [][]string
	for _, s := range o.Service {
		codes, uploads := s.Codes, "accepted"
		if s.CodeSeconds > 0 {
			codes += fmt.Sprintf(", %.0f ms", s.CodeSeconds*1000)
		}
		if !s.Uploads {
			uploads = out.Paint(term.Bad, "no quorum")
		} else if s.NucleicRefused > 0 {
			uploads += fmt.Sprintf(", %d of %d refused", s.NucleicRefused, s.NucleicRequests)
		}
		rows = append(rows, []string{s.Carrier, codes, uploads, ops.Count(s.Requests), ops.Count(s.Failed), ops.Count(s.Slow)})
	}
	return out.Lines([]string{"CARRIER", "CODES", "UPLOADS", ">REQUESTS/MIN", ">FAILED", ">OVER 1 S"}, rows)
}

// machineTable formats the hosts, starting with those that have unready processes or a full disk.
func (o *Overview) machineTable(out *term.Output) []string {
	var troubled, healthy [][]string
	for _, m := range o.Machines {
		var unready []string
		var cores float64
		var memory int64
		for _, name := range m.Processes {
			p := o.Find(name)
			cores += p.CPU
			memory += p.RSS
			if !p.Ready {
				unready = append(unready, strings.TrimPrefix(name, m.Carrier+"-"))
			}
		}
		disk := "-"
		if m.Disk.Size > 0 {
			disk = fmt.Sprintf("%d%%", 100*m.Disk.Free/m.Disk.Size)
		}
		idle, queue := "-", "-"
		if m.IdleCPU != nil {
			idle, queue = fmt.Sprintf("%.0f%%", 100**m.IdleCPU), fmt.Sprintf("%.0f ms", 1000*m.QueueSeconds)
		}
		ready := fmt.Sprintf("%d/%d", len(m.Processes)-len(unready), len(m.Processes))
		if len(unready) == len(m.Processes) {
			unready = []string{"all"}
		}
		row := []string{m.Name, m.Carrier, cmp.Or(m.Address, "-"), ready, fmt.Sprintf("%.2f", cores), ops.Mebibytes(memory), disk, idle, queue, out.Paint(term.Bad, abbreviate(unready))}
		if len(unready) > 0 || m.Disk.IsFull() {
			troubled = append(troubled, row)
		} else {
			healthy = append(healthy, row)
		}
	}
	return out.Lines([]string{"HOST", "CARRIER", "ADDRESS", ">READY", ">CORES", ">MIB", ">DISK FREE", ">IDLE CPU", ">QUEUE", "NOT READY"}, append(troubled, healthy...))
}

func (o *Overview) alertLine(out *term.Output) string {
	var firing []string
	for _, a := range o.Alerts {
		if a.Firing {
			firing = append(firing, a.Name)
		}
	}
	switch pending := len(o.Alerts) - len(firing); {
	case slices.ContainsFunc(o.Processes, Process.refusesStatus):
		return "unknown: they need an access token of the role sre"
	case len(firing) > 0:
		return out.Paint(term.Bad, abbreviate(firing)) + " firing: qianma alerts"
	case pending > 0:
		return fmt.Sprintf("none firing, %d pending: qianma alerts", pending)
	}
	return "none firing"
}

func (o *Overview) backupLine(out *term.Output) string {
	if o.BackupAt.IsZero() {
		return out.Paint(term.Warn, "none taken from this directory")
	}
	line := ops.Ago(o.BackupAt) + " ago"
	if o.hasAlert("QianmaBackupOld") {
		return out.Paint(term.Bad, line+", overdue")
	}
	return line
}

func (o *Overview) probeLine(out *term.Output) string {
	if len(o.Probe) == 0 {
		return "never run: qianma probe"
	}
	var carriers []string
	for _, r := range o.Probe {
		switch {
		case r.Failed != "":
			carriers = append(carriers, out.Paint(term.Bad, r.Carrier+" failed"))
		case r.CodeOnly():
			carriers = append(carriers, r.Carrier+" skipped (no outbreak)")
		default:
			carriers = append(carriers, fmt.Sprintf("%s %.1f s", r.Carrier, r.DeliverySeconds))
		}
	}
	return ops.Ago(o.Probe[0].At) + " ago; result to code: " + strings.Join(carriers, ", ")
}
