package status

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/probe"
	"qianma/services/qianma/internal/province"
)

// Problem is something that an operator has to act on.
type Problem struct {
	Code    string `json:"code"`
	What    string `json:"what"`
	Runbook string `json:"runbook,omitempty"`
}

const probeFresh = 5 * time.Minute

// alertsOfProblems has, for each problem that status finds by a check of its own, the alert whose runbook applies.
var alertsOfProblems = map[string]string{
	"overload": "QianmaOverloaded", "old_data": "QianmaOldCodes", "not_ready": "QianmaProcessDown", "expiring": "QianmaEndsSoon",
	"probe_failed": "QianmaProbeFails", "probe_slow": "QianmaProbeFails", "proxy_certificate": "QianmaProxyCertificate",
}

func (o *Overview) report(code, format string, args ...any) {
	p := Problem{Code: code, What: fmt.Sprintf(format, args...)}
	if c := alerts.Named(alertsOfProblems[code]); c != nil {
		p.Runbook = c.Runbook()
	}
	o.Problems = append(o.Problems, p)
}

func (o *Overview) has(code string) bool {
	return slices.ContainsFunc(o.Problems, func(p Problem) bool { return p.Code == code })
}

// diagnose lists the alerts and the problems, causes before their effects. The problems are the alerts that
// package alerts declares as such, followed by what status has found in its own requests.
func (o *Overview) diagnose(monitors []monitor.Report) {
	seen := o.observe(monitors)
	o.Alerts, o.Problems = seen.Diagnose(o.At), []Problem{}
	for _, f := range o.Alerts {
		if c := alerts.Named(f.Name); c != nil && c.Problem != "" {
			o.reportFinding(c, f.Alerts)
		}
	}
	if o.has("no_codes") || o.has("disk_full") || o.has("partition") {
		o.Healthy = false
	}
	up := slices.DeleteFunc(slices.Clone(o.Service), func(s Service) bool {
		return !slices.ContainsFunc(o.Processes, func(p Process) bool { return p.Carrier == s.Carrier && p.isAlive() })
	})
	for _, s := range up {
		o.diagnoseService(s)
	}
	o.diagnoseProcesses()
	for _, e := range o.Ends {
		if e.Error != "" {
			o.report("expiring", "a certificate may expire unnoticed, because the %s of %s cannot be read: see --detail", e.What, e.Of)
		} else if e.Days < badDays {
			o.report("expiring", "a certificate or key expires within %d days: see --detail, and run qianma renew", badDays)
			break
		}
	}
	if len(o.Problems) == 0 && !o.Healthy {
		o.diagnoseReplication()
	}
	for _, s := range up { // last, because any problem above can fail the probe
		o.diagnoseProbe(s.Carrier)
	}
}

var firstLabel = regexp.MustCompile(`{{ (?:or )?\$labels\.(\w+)[^}]*}}`)

// reportFinding reports one problem for each carrier, to keep the screen short.
func (o *Overview) reportFinding(c *alerts.Condition, found []monitor.Alert) {
	for _, a := range found {
		what := firstLabel.ReplaceAllStringFunc(c.Summary, func(action string) string {
			var values []string
			for _, other := range found {
				value := other.Labels[firstLabel.FindStringSubmatch(action)[1]]
				if other.Labels["carrier"] == a.Labels["carrier"] && !slices.Contains(values, value) {
					values = append(values, value)
				}
			}
			return few(values)
		})
		if p := (Problem{c.Problem, what, c.Runbook()}); !slices.Contains(o.Problems, p) {
			o.Problems = append(o.Problems, p)
		}
	}
}

// isStalled reports whether a process timed out although its supervisor sees it running.
func (p Process) isStalled() bool { return p.late && control.State(p.State).Running() }

func (p Process) isAlive() bool      { return p.Answers || p.isStalled() }
func (p Process) isStopped() bool    { return p.State == string(control.Stopped) }
func (p Process) isOutOfSpace() bool { return !p.Ready && strings.Contains(p.Reason, "no space left") }

func (r *Report) count(names []string, counts func(Process) bool) (n int) {
	for _, name := range names {
		if counts(*r.Find(name)) {
			n++
		}
	}
	return n
}

// lacksQuorum reports whether a group takes no writes. A voter that is too slow for status may still be in time for raft.
func (r *Report) lacksQuorum(g Group) bool {
	mayServe := r.count(g.Voters, func(p Process) bool { return p.isStalled() || slices.Contains(g.Serving, p.Name) })
	return mayServe <= len(g.Voters)/2
}

// stalled names a carrier's stalled processes, if there are several. A single one is no sign of overload.
func (o *Overview) stalled(carrier string) (names []string) {
	for _, p := range o.Processes {
		if p.Carrier == carrier && p.isStalled() {
			names = append(names, p.Name)
		}
	}
	if len(names) < 2 {
		return nil
	}
	return names
}

func (o *Overview) diagnoseService(s Service) {
	switch s.Codes {
	case codesSlow, codesShed: // still healthy: scripts wait for --check between restarts, also under load
		o.report("overload", "codes at %s are %s", s.Carrier, s.Codes)
	case codesOld:
		if o.Healthy = false; !o.has("old_data") {
			o.report("old_data", "displays at %s reach no middle store: codes use old data or none", s.Carrier)
		}
	}
	if s.nucleicIsOverloaded() {
		o.report("overload", "nucleic at %s refuses %d%% of its requests", s.Carrier, 100*s.NucleicRefused/s.NucleicRequests)
	}
	if stalled := o.stalled(s.Carrier); stalled != nil {
		o.report("overload", "%s is overloaded: %s run, but answer late", s.Carrier, few(stalled))
	}
}

func (o *Overview) diagnoseProbe(carrier string) {
	r := o.recentProbe(carrier)
	if r.Overloaded() {
		o.report("overload", "%s", r.Refusals())
	}
	if warning := r.CertificateWarning(); warning != "" {
		o.report("proxy_certificate", "%s", warning)
	}
	switch {
	case r.Failed != "":
		o.report("probe_failed", "the last probe of %s", r)
	case r.CodeSeconds > slowSeconds:
		o.report("probe_slow", "the last probe of %s waited %.1f s for its code", carrier, r.CodeSeconds)
	}
}

// recentProbe returns a carrier's last probe, or the zero value if that is too old to describe the present.
func (o *Overview) recentProbe(carrier string) probe.Result {
	for _, r := range o.Probe {
		if r.Carrier == carrier && o.At.Sub(r.At) < probeFresh {
			return r
		}
	}
	return probe.Result{}
}

// diagnoseProcesses reports the processes that are not ready, unless a problem has said why.
func (o *Overview) diagnoseProcesses() {
	plain := new(term.Output)
	for _, p := range o.Processes {
		has := func(name string) bool {
			return slices.ContainsFunc(o.Alerts, func(f alerts.Finding) bool { return f.Name == name && slices.Contains(f.Processes, p.Name) })
		}
		switch {
		case p.Ready || p.isStopped():
		case p.Answers && has("QianmaNoLeader"):
		case !p.isAlive() && !p.unlisted && !has("QianmaProcessDown"):
		case slices.Contains(o.stalled(p.Carrier), p.Name):
		default:
			o.report("not_ready", "%s is %s: %s", p.Name, state(plain, p), cmp.Or(problemNote(plain, p), "see qianma logs "+p.Name))
		}
	}
}

func (o *Overview) diagnoseReplication() {
	var behind, peers []string
	for _, p := range o.Processes {
		if p.Lag > 0 {
			behind = append(behind, p.Name)
		}
	}
	for _, b := range o.Breakers {
		peers = append(peers, b.Peer)
	}
	if slices.Sort(peers); len(peers) > 0 {
		o.report("breaker_open", "calls to %s failed recently, and use their fallbacks", few(slices.Compact(peers)))
	}
	if len(behind) > 0 {
		o.report("behind", "replication is behind at %s", few(behind))
	}
}

// few names the first three, and counts the rest.
func few(names []string) string {
	if len(names) > 3 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:3], ", "), len(names)-3)
	}
	return province.And(names)
}
