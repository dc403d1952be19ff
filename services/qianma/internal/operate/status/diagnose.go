package status

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"qianma/cluster/catalog"
	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// Problem is something that an operator has to act on.
type Problem struct {
	Code    string `json:"code"`
	What    string `json:"what"`
	Runbook string `json:"runbook,omitempty"`
}

// diagnose fills in Alerts, Problems and each Service's Uploads, and clears Healthy while an alert pages or codes use old data. An alert is also a
// problem if its condition has a Problem code. Faults that no alert explains, such as a process that is not ready, are problems too.
func (o *Overview) diagnose(monitors []monitor.Report) {
	overloaded := o.observe(monitors).Overloaded(o.At)
	for i, p := range o.Processes {
		carrierAnswers := slices.ContainsFunc(o.Processes, func(other Process) bool { return other.Carrier == p.Carrier && other.Answers })
		o.Processes[i].inOverload = carrierAnswers && slices.Contains(overloaded, p.Carrier)
	}
	for i, s := range o.Service {
		o.Service[i].Uploads = o.takesUploads(s.Carrier)
	}
	seen := o.observe(monitors) // again, because an overload changes which processes count as stalled
	o.Alerts, o.Drained, o.Problems = seen.Diagnose(o.At), seen.Drained(o.At), []Problem{}
	for _, f := range o.Alerts {
		if c := alerts.Named(f.Name); c != nil && c.Problem != "" {
			for _, what := range c.Summarise(f.Alerts, abbreviate) {
				o.Problems = append(o.Problems, Problem{c.Problem, what, c.Runbook()})
			}
		}
	}
	o.reportUnready()
	if len(o.Problems) == 0 && !o.Healthy {
		o.reportReplication()
	}
	showsOldData := slices.ContainsFunc(o.Service, func(s Service) bool { return s.Codes == codesOld })
	o.Healthy = o.Healthy && !showsOldData && !slices.ContainsFunc(o.Alerts, alerts.Finding.Pages)
}

func (o *Overview) report(code, format string, args ...any) {
	o.Problems = append(o.Problems, Problem{Code: code, What: fmt.Sprintf(format, args...)})
}

// hasAlertAbout reports whether the named alert lists the process.
func (o *Overview) hasAlertAbout(p Process, name string) bool {
	return slices.ContainsFunc(o.Alerts, func(f alerts.Finding) bool { return f.Name == name && slices.Contains(f.Processes, p.Name) })
}

// isStalled reports whether a process timed out although it runs. If its supervisor has timed out too, the process
// is assumed to run if its carrier is overloaded, or if its host answers: a live host refuses connections to a dead process at once.
func (p Process) isStalled() bool {
	state := control.State(p.State)
	if state == control.Unreached || state == "silent" {
		return p.late && (p.hostAnswers || p.inOverload)
	}
	return p.late && state.Running()
}

func (p Process) host() string {
	address, _ := url.Parse(p.URL)
	return cmp.Or(address, new(url.URL)).Hostname()
}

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

// lacksQuorum reports whether a group cannot take writes. A stalled voter counts as serving: it may still answer raft in time.
func (r *Report) lacksQuorum(g Group) bool {
	mayServe := r.count(g.Voters, func(p Process) bool { return p.isStalled() || slices.Contains(g.Serving, p.Name) })
	return mayServe <= len(g.Voters)/2
}

func (r *Report) takesUploads(carrier string) bool {
	return !slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Carrier == carrier && g.Subsystem == catalog.Nucleic && r.lacksQuorum(g) })
}

// isOverrun reports whether several processes of a carrier are stalled. A single stalled process is no sign of overload.
func (o *Overview) isOverrun(carrier string) bool {
	return len(slices.DeleteFunc(slices.Clone(o.Processes), func(p Process) bool { return p.Carrier != carrier || !p.isStalled() })) > 1
}

// reportUnready adds a problem for each process that is not ready, unless an alert explains why.
func (o *Overview) reportUnready() {
	plain := new(term.Output)
	for _, p := range o.Processes {
		switch {
		case p.Ready || p.isStopped():
		case p.Answers && o.hasAlertAbout(p, "QianmaNoLeader"):
		case !p.isAlive() && !p.unlisted && !o.hasAlertAbout(p, "QianmaProcessDown"):
		case p.isStalled() && o.isOverrun(p.Carrier):
		default:
			o.report("not_ready", "%s is %s: %s", p.Name, state(plain, p), cmp.Or(problemNote(plain, p), "see qianma logs "+p.Name))
			o.Problems[len(o.Problems)-1].Runbook = alerts.Named("QianmaProcessDown").Runbook()
		}
	}
}

func (o *Overview) reportReplication() {
	var behind []string
	for _, p := range o.Processes {
		if p.Lag > 0 && o.healthyExceptLag { // otherwise Current has not waited to see whether the lag lasts
			behind = append(behind, p.Name)
		}
	}
	if peers := o.failingPeers(); len(peers) > 0 {
		o.report("breaker_open", "calls to %s failed recently, and use their fallbacks", abbreviate(peers))
	}
	if len(behind) > 0 {
		o.report("behind", "replication is behind at %s", abbreviate(behind))
	}
}

// failingPeers returns the peers whose circuit breakers are not closed, except peers that are stopped or just
// restarted.
func (r *Report) failingPeers() (names []string) {
	for _, b := range r.Breakers {
		if peer := r.Find(b.Peer); !peer.isStopped() && r.At.Sub(peer.Started).Abs() >= alerts.AfterRepair {
			names = append(names, b.Peer)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// abbreviate lists the first three names, and counts the rest.
func abbreviate(names []string) string {
	if len(names) > 3 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:3], ", "), len(names)-3)
	}
	return province.And(names)
}
