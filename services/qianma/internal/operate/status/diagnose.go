package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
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

const (
	partitionAge = 20 * time.Second // of the other carrier's data, which is normally a second old
	probeFresh   = 5 * time.Minute
)

var runbooks = map[string]string{
	"no_codes":     "docs/incidents/carrier-down.md",
	"carrier_down": "docs/incidents/carrier-down.md",
	"probe_failed": "docs/incidents/probe-failed.md",
	"probe_slow":   "docs/incidents/probe-failed.md",
	"disk_full":    "docs/incidents/disk-full.md",
	"quorum_lost":  "docs/incidents/quorum-lost.md",
	"partition":    "docs/incidents/partition.md",
	"overload":     "docs/incidents/overload.md",
	"old_data":     "docs/alerts.md#qianmaoldcodes",
	"host_down":    "docs/alerts.md#qianmaprocessdown",
	"not_ready":    "docs/alerts.md#qianmaprocessdown",

	"proxy_certificate": "docs/alerts.md#qianmaproxycertificate",
}

func (o *Overview) report(code, format string, args ...any) {
	o.Problems = append(o.Problems, Problem{code, fmt.Sprintf(format, args...), runbooks[code]})
}

// diagnose lists the problems, causes before their effects, and leaves out the effects of a carrier or host that is down.
func (o *Overview) diagnose() {
	o.Problems = []Problem{}
	if !slices.ContainsFunc(o.Service, func(s Service) bool { return s.Codes != codesDown }) {
		o.Healthy = false
		o.report("no_codes", "no code is served at any carrier")
	}
	var up []Service
	for _, s := range o.Service {
		if slices.ContainsFunc(o.Processes, func(p Process) bool { return p.Carrier == s.Carrier && p.isAlive() }) {
			up = append(up, s)
		} else {
			o.report("carrier_down", "carrier %s is down or unreachable: none of its processes answers", s.Carrier)
		}
	}
	o.diagnoseDisks()
	votersDown, votersAlive := o.lostQuorums(up)
	o.reportQuorums(votersDown)
	if len(up) > 1 {
		o.diagnosePartition()
	}
	for _, s := range up {
		o.diagnoseCodes(s)
		if s.nucleicIsOverloaded() {
			o.report("overload", "nucleic at %s refuses %d%% of its requests", s.Carrier, 100*s.NucleicRefused/s.NucleicRequests)
		}
	}
	o.reportQuorums(votersAlive) // listed after overload, which is the likely cause when the voters still run
	for _, s := range up {
		o.diagnoseProcesses(s.Carrier)
	}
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

func (o *Overview) diagnoseDisks() {
	outOfSpace := func(name string) bool {
		p := o.Find(name)
		return !p.Ready && strings.Contains(p.Reason, "no space left")
	}
	for _, m := range o.Machines {
		if m.Disk.IsFull() || slices.ContainsFunc(m.Processes, outOfSpace) {
			o.Healthy = false
			o.report("disk_full", "the disk of %s is full", m.Name)
		}
	}
}

func (p Process) answers() bool { return p.Answers }

// isStalled reports whether a process timed out although its supervisor sees it running.
func (p Process) isStalled() bool { return p.late && control.State(p.State).Running() }

func (p Process) isAlive() bool { return p.Answers || p.isStalled() }

// lostQuorums returns the groups of some carriers that take no writes, split by whether most of their voters are alive.
func (o *Overview) lostQuorums(carriers []Service) (votersDown, votersAlive []Group) {
	for _, s := range carriers {
		for _, g := range o.Groups {
			if g.Carrier != s.Carrier || g.Spare() >= 0 {
				continue
			}
			if o.countVoters(g, Process.isAlive) > len(g.Voters)/2 {
				votersAlive = append(votersAlive, g)
			} else {
				votersDown = append(votersDown, g)
			}
		}
	}
	return votersDown, votersAlive
}

// reportQuorums reports only the first shard of each cluster, to keep the screen short.
func (o *Overview) reportQuorums(lost []Group) {
	sameCluster := func(a, b Group) bool { return a.Carrier == b.Carrier && a.Subsystem == b.Subsystem }
	for _, g := range slices.CompactFunc(lost, sameCluster) {
		voters := fmt.Sprintf("%d of %d voters answer", o.countVoters(g, Process.answers), len(g.Voters))
		if stalled := o.countVoters(g, Process.isStalled); stalled > 0 {
			voters += fmt.Sprintf(", %d stalled", stalled)
		}
		o.report("quorum_lost", "quorum lost: %s has no majority; %s", &g, voters)
	}
}

// diagnosePartition needs both carriers to miss each other's data, or their backbones to miss each other.
// Old data in one direction only may just as well come from a stopped subsystem.
func (o *Overview) diagnosePartition() {
	bothStale := !slices.ContainsFunc(o.Service, func(s Service) bool { return s.otherAge < partitionAge })
	allWrite := !slices.ContainsFunc(o.Groups, func(g Group) bool { return g.Spare() < 0 })
	isolated := map[string]bool{}
	for _, p := range o.Processes {
		if p.Backbone == nil {
			continue
		}
		for _, l := range p.Backbone.Links {
			if l.QuietMS > linkSilenceMS && !l.Connected {
				isolated[p.Carrier] = true
			}
		}
	}
	dataStopped, backbonesIsolated := bothStale && allWrite, len(isolated) > 1
	if dataStopped || backbonesIsolated {
		o.Healthy = false
		o.report("partition", "partition: both carriers run, but the link between them is down")
	}
}

func (o *Overview) diagnoseCodes(s Service) {
	var stalled []string
	for _, p := range o.Processes {
		if p.Carrier == s.Carrier && catalog.Of(p.Subsystem).SignsTokens && p.isStalled() {
			stalled = append(stalled, p.Name)
		}
	}
	switch {
	case s.Codes == codesSlow, s.Codes == codesShed: // still healthy: scripts wait for --check between restarts, also under load
		o.report("overload", "codes at %s are %s", s.Carrier, s.Codes)
	case s.Codes == codesDown && len(stalled) > 0:
		o.report("overload", "codes at %s time out; stalled: %s", s.Carrier, few(stalled))
	case s.Codes == codesOld:
		o.Healthy = false
		o.report("old_data", "displays at %s reach no middle store: codes use old data or none", s.Carrier)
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

func (o *Overview) diagnoseProcesses(carrier string) {
	var hosts []string
	var unready []*Process
	for _, m := range o.Machines {
		for _, name := range m.Processes {
			switch p := o.Find(name); {
			case m.Carrier != carrier || p.Ready:
			case p.State == string(control.Unreached):
				hosts = append(hosts, m.Name)
			case p.Answers && o.lacksQuorum(name): // quorum_lost has said why
			case p.State != string(control.Stopped):
				unready = append(unready, p)
			}
		}
	}
	if len(hosts) > 0 {
		o.report("host_down", "unreachable hosts: %s", few(slices.Compact(hosts)))
	}
	plain := new(term.Output)
	for _, p := range unready {
		o.report("not_ready", "%s is %s: %s", p.Name, state(plain, *p), cmp.Or(problemNote(plain, *p), "see qianma logs "+p.Name))
	}
}

// lacksQuorum reports whether a process votes in a group of which no majority answers.
func (o *Overview) lacksQuorum(name string) bool {
	return slices.ContainsFunc(o.Groups, func(g Group) bool {
		return slices.Contains(g.Voters, name) && o.countVoters(g, Process.answers) <= len(g.Voters)/2
	})
}

func (o *Overview) countVoters(g Group, counts func(Process) bool) (n int) {
	for _, name := range g.Voters {
		if counts(*o.Find(name)) {
			n++
		}
	}
	return n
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
