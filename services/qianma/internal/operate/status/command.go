package status

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma status`.
type Command struct {
	province.Flags
	Output string        `short:"o" help:"text or json." enum:"text,json" default:"text"`
	Detail bool          `help:"Show every process, shard, origin, breaker and certificate."`
	Watch  bool          `short:"w" help:"Refresh until interrupted."`
	Every  time.Duration `help:"How often --watch refreshes." default:"2s"`
	Check  bool          `help:"Exit with status 1 if the province is not healthy."`
}

// unhealthy is the error with which --check fails.
type unhealthy struct{}

func (unhealthy) Error() string { return "the province is not healthy" }

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	for {
		gatherReport := Current
		if c.Watch { // the next refresh shows whether replicas catch up
			gatherReport = Gather
		}
		r := Survey(ctx, p, gatherReport(ctx, p))
		if err := c.show(out, r); err != nil {
			return err
		}
		if !c.Watch {
			if c.Check && !r.Healthy {
				return unhealthy{}
			}
			return nil
		}
		if !clock.Wait(ctx, clock.Real, c.Every) {
			return nil
		}
	}
}

func (c *Command) show(out *term.Output, r Overview) error {
	if c.Output == "json" {
		enc := json.NewEncoder(out.Out)
		if !c.Watch { // with --watch, each report is one line
			enc.SetIndent("", "  ")
		}
		return enc.Encode(r)
	}
	lines := r.summary(out)
	if c.Detail {
		lines = slices.Concat([]string{headline(out, r.Report, r.Problems...)}, r.plannedLines(out), r.problemLines(out, len(r.Problems)), Lines(out, r.Report)[1:])
	}
	if c.Watch && out.TTY {
		out.Repaint(lines)
		return nil
	}
	for _, line := range lines {
		out.Println(line)
	}
	return nil
}

// notices returns the warnings that both the summary and --detail show.
func notices(out *term.Output, r Report) []string {
	lines := losses(out, r)
	if what, fix := r.Incomplete(); what != "" {
		lines = append(lines, out.Paint(term.Bad, what)+"; "+fix)
	}
	if names := r.unsupervised(); names != nil {
		lines = append(lines, out.Paint(term.Bad, "stopped by the supervisor's word, but running: "+province.And(names)+"; end each by hand, then qianma start"))
	}
	for _, a := range r.Away {
		lines = append(lines, out.Paint(term.Bad, a.String()))
	}
	if r.Closing != nil {
		lines = append(lines, out.Paint(term.Warn, closingLine(r.Closing)))
	}
	if r.Upgrading {
		lines = append(lines, "an upgrade is not finished: see qianma upgrade")
	}
	return lines
}

// Lines formats the report for --detail.
func Lines(out *term.Output, r Report) []string {
	lines := append([]string{headline(out, r)}, notices(out, r)...)
	for _, fault := range r.Halted() {
		lines = append(lines, out.Paint(term.Bad, fault))
	}
	lines = append(append(lines, ""), processTable(out, r)...)
	lines = append(lines, groupTable(out, r)...)
	if len(r.Origins) > 0 {
		lines = append(append(lines, ""), originTable(out, r)...)
	}
	if len(r.Breakers) > 0 {
		lines = append(append(lines, ""), breakerTable(out, r)...)
	}
	if len(r.Ends) > 0 {
		lines = append(append(lines, ""), expiryTable(out, r)...)
	}
	return lines
}

func headline(out *term.Output, r Report, problems ...Problem) string {
	ready, wanted := 0, 0
	for _, p := range r.Processes {
		if p.Ready || !p.unlisted || !p.isStopped() { // a stopped process counts, unless it has left the topology
			wanted++
		}
		if p.Ready {
			ready++
		}
	}
	verdict := out.Paint(term.Good, "healthy")
	if !r.Healthy {
		verdict = out.Paint(term.Bad, "not healthy")
	} else if len(problems) > 0 { // their alerts are pending
		verdict = out.Paint(term.Warn, "not yet unhealthy")
	}
	s := fmt.Sprintf("%s: %s, %d of %d processes ready", r.Province, verdict, ready, wanted) + expiryWarning(out, r)
	switch {
	case r.Hosts > 0 && r.Supervisor != nil:
		s += fmt.Sprintf("; %d hosts", r.Hosts)
	case r.Hosts > 0:
		s += "; " + out.Paint(term.Bad, fmt.Sprintf("none of %d hosts answers the operator", r.Hosts))
	case r.Supervisor != nil:
		s += fmt.Sprintf("; supervisor %d for %s", r.Supervisor.PID, ops.Ago(r.Supervisor.Since))
	case r.Data != "":
		s += "; " + out.Paint(term.Warn, "no supervisor: nothing is restarted (qianma up takes over what runs)")
	}
	if r.Supervisor != nil && len(r.Supervisor.Holds) > 0 {
		s += "; " + ops.HoldWords(r.Supervisor.Holds)
	}
	if builds := versionSummary(r); builds != "" {
		s += "; " + builds
	}
	return s
}

// versionSummary lists the running versions, the most common first.
func versionSummary(r Report) string {
	count := map[string]int{}
	for _, p := range r.Processes {
		if p.Version != "" {
			count[p.Version]++
		}
	}
	names := slices.SortedFunc(maps.Keys(count), func(a, b string) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), strings.Compare(a, b))
	})
	if len(names) > 1 {
		for i, name := range names {
			names[i] = fmt.Sprintf("%s (%d)", name, count[name])
		}
	}
	return strings.Join(names, ", ")
}

func processTable(out *term.Output, r Report) []string {
	var rows [][]string
	for _, p := range r.Processes {
		rows = append(rows, []string{
			p.Name, state(out, p), role(p), ops.Count(topTerm(p)), ops.Count(applied(p)), lag(out, p),
			ops.Count(p.Restarts), ops.Ago(p.Started), ops.Mebibytes(p.RSS), cores(p), problemNote(out, p),
		})
	}
	return out.Lines([]string{"PROCESS", "STATE", "ROLE", ">TERM", ">APPLIED", ">LAG", ">RESTARTS", ">UP", ">MIB", ">CORES", "NOTE"}, rows)
}

// state returns the process's own readiness if it responds, and otherwise its supervisor's view.
func state(out *term.Output, p Process) string {
	switch {
	case p.Ready:
		return out.Paint(term.Good, "ready")
	case p.Answers:
		return out.Paint(term.Warn, "not ready")
	case p.State == string(control.Stopped):
		return out.Paint(term.Faint, p.State)
	case p.State == string(control.Ready):
		return out.Paint(term.Bad, "silent")
	}
	return out.Paint(term.Bad, p.State)
}

// role returns the raft role or, for a process with several shards, the shards that it leads.
func role(p Process) string {
	var leads []string
	for _, s := range p.Shards {
		if s.Role == "leader" {
			leads = append(leads, fmt.Sprint(s.Shard))
		}
	}
	switch {
	case p.Backbone != nil && p.Backbone.Etcd.Leader:
		return "leader" // of etcd
	case p.Backbone != nil:
		return "follower"
	case p.Nonvoter:
		return "no vote"
	case len(p.Shards) == 0:
		return "-"
	case len(p.Shards) == 1:
		return p.Shards[0].Role
	case len(leads) == 0:
		return "follower"
	case p.Placement != nil:
		return fmt.Sprintf("leads %d of its %d", len(leads), len(p.Shards))
	}
	return fmt.Sprintf("leads %s of %d", strings.Join(leads, ","), len(p.Shards))
}

func topTerm(p Process) uint64 {
	var n uint64
	for _, s := range p.Shards {
		n = max(n, s.Term)
	}
	return n
}

func applied(p Process) uint64 {
	var n uint64
	for _, s := range p.Shards {
		n += s.Applied
	}
	return n
}

func lag(out *term.Output, p Process) string {
	switch {
	case p.Marks == nil:
		return "-"
	case p.Lag == 0:
		return "0"
	}
	return out.Paint(term.Warn, fmt.Sprint(p.Lag))
}

func cores(p Process) string {
	if p.CPU == 0 && p.Restarts == 0 && p.RSS == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", p.CPU)
}

// problemNote returns a process's failed checks and alarms, or the reason why it is not ready.
func problemNote(out *term.Output, p Process) string {
	var bad []string
	for _, c := range p.Checks {
		if !c.OK {
			bad = append(bad, strings.TrimSuffix(c.Name+": "+c.Detail, ": "))
		}
	}
	if p.Backbone != nil {
		bad = append(bad, backboneProblems(p.Backbone)...)
	} else {
		bad = append(bad, describeAlarms(p.alarms)...)
	}
	if len(bad) == 0 && !p.Ready && p.Reason != "" {
		bad = []string{p.Reason}
	}
	return out.Paint(term.Faint, strings.Join(bad, "; "))
}

// describeAlarms formats etcd's alarms.
func describeAlarms(alarms []string) (bad []string) {
	for _, alarm := range alarms {
		bad = append(bad, "etcd's alarm: "+alarm)
	}
	return bad
}

// linkSilenceMS is two backbone heartbeats. Only one of a carrier's three backbones is connected to the other
// carrier, so the other two judge the link by its heartbeats.
const linkSilenceMS = 10_000

// backboneProblems lists the problems of a backbone's NATS, etcd and links.
func backboneProblems(b *Backbone) (bad []string) {
	if !b.NATS.Running {
		bad = append(bad, "no NATS")
	}
	if !b.Etcd.Ready {
		bad = append(bad, "no etcd")
	}
	bad = append(bad, describeAlarms(b.Etcd.Alarms)...)
	for _, l := range b.Links {
		if !l.Connected && l.QuietMS > linkSilenceMS {
			bad = append(bad, "no line to "+l.Other)
		}
	}
	for _, s := range b.NATS.Streams {
		if s.Lag > 0 {
			bad = append(bad, fmt.Sprintf("%s is %d behind", s.Name, s.Lag))
		}
	}
	return bad
}

func originTable(out *term.Output, r Report) []string {
	var rows [][]string
	for _, o := range r.Origins {
		level := fmt.Sprintf("%d of %d", o.Level, o.Holders)
		if o.Level < o.Holders {
			level = out.Paint(term.Warn, level)
		}
		rows = append(rows, []string{o.Origin, fmt.Sprint(o.Newest), level, describeLag(o)})
	}
	return out.Lines([]string{"ORIGIN", ">FACTS", ">HELD BY", "BEHIND"}, rows)
}

// describeLag lists the lagging processes with their lag, the largest first.
func describeLag(o Origin) string {
	type lag struct {
		name string
		n    uint64
	}
	var lags []lag
	for name, n := range o.Lag {
		lags = append(lags, lag{name, n})
	}
	slices.SortFunc(lags, func(a, b lag) int {
		return cmp.Or(cmp.Compare(b.n, a.n), strings.Compare(a.name, b.name))
	})
	var out []string
	for _, l := range lags {
		out = append(out, fmt.Sprintf("%s %d", l.name, l.n))
	}
	return strings.Join(out, ", ")
}

func breakerTable(out *term.Output, r Report) []string {
	var rows [][]string
	for _, b := range r.Breakers {
		rows = append(rows, []string{b.Process, b.Peer, b.Kind, out.Paint(term.Bad, b.State), b.Fallback})
	}
	return out.Lines([]string{"BREAKER OF", "PEER", "CALLS", "STATE", "FALLBACK"}, rows)
}
