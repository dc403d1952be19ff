package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/services/qianma/internal/cli/term"
)

// Group is one raft group: a shard of a subsystem at a carrier.
type Group struct {
	Carrier   string    `json:"carrier"`
	Subsystem string    `json:"subsystem"`
	Shard     int       `json:"shard"`
	Placed    bool      `json:"placed"`          // a placement assigns the shard to a subset of the processes
	Leader    string    `json:"leader"`          // empty if no leader responds
	Holders   []string  `json:"holders"`         // intended voters
	Voters    []string  `json:"voters"`          // actual voters; Holders if no replica reports them
	Serving   []string  `json:"serving"`         // voters that are serving
	Swept     time.Time `json:"swept,omitzero"`  // when its leader's last sweep ended
	Waits     string    `json:"waits,omitempty"` // what a move waits for
}

// replica is a shard's entry in a process's status.
type replica struct {
	Shard               int
	Role, Leader        string
	Term, Applied       uint64
	Format, FormatKnown uint32
	Swept               time.Time
	MoveWaits           string
	Members             []member.Member
	Lost                []string
}

func (g *Group) String() string {
	if g.Placed {
		return fmt.Sprintf("shard %d of %s at %s", g.Shard, g.Subsystem, g.Carrier)
	}
	return g.Subsystem + " at " + g.Carrier
}

// Spare returns how many more voters may stop. It is negative if the group has no quorum.
func (g *Group) Spare() int { return len(g.Serving) - len(g.Voters)/2 - 1 }

// Joining returns the holders that have no vote yet.
func (g *Group) Joining() []string { return without(g.Holders, g.Voters) }

// Leaving returns the voters that are no longer holders.
func (g *Group) Leaving() []string { return without(g.Voters, g.Holders) }

// Moving reports whether a placed shard's voters differ from its placement.
func (g *Group) Moving() bool { return g.Placed && len(g.Joining())+len(g.Leaving()) > 0 }

func without(all, excluded []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(excluded, name) })
}

// Find returns the named process, or an empty Process. It never returns nil.
func (r *Report) Find(name string) *Process {
	if i := slices.IndexFunc(r.Processes, func(p Process) bool { return p.Name == name }); i >= 0 {
		return &r.Processes[i]
	}
	return &Process{}
}

// cluster returns the processes of a subsystem at a carrier.
func (r *Report) cluster(carrier, subsystem string) []Process {
	return slices.DeleteFunc(slices.Clone(r.Processes), func(p Process) bool { return p.Carrier != carrier || p.Subsystem != subsystem })
}

// ByShard derives the raft groups from the processes' reports.
func (r *Report) ByShard() (out []Group) {
	seen := map[[2]string]bool{}
	for _, p := range r.Processes {
		key := [2]string{p.Carrier, p.Subsystem}
		if seen[key] || catalog.Of(p.Subsystem).Kind != catalog.Raft {
			continue
		}
		seen[key] = true
		all := r.cluster(p.Carrier, p.Subsystem)
		holders, placed := holdersOf(all)
		for shard, names := range holders {
			g := Group{Carrier: p.Carrier, Subsystem: p.Subsystem, Shard: shard, Placed: placed, Holders: names}
			g.readReplicas(all)
			out = append(out, g)
		}
	}
	return out
}

// holdersOf returns the intended voters of each shard of a cluster.
func holdersOf(cluster []Process) (holders [][]string, placed bool) {
	var voters []string
	shards := 1
	for _, p := range cluster {
		if p.Placement != nil {
			return p.Placement, true
		}
		shards = max(shards, len(p.Shards))
		if !p.Nonvoter {
			voters = append(voters, p.Name)
		}
	}
	return slices.Repeat([][]string{voters}, shards), false
}

// readReplicas fills in the leader and the voters. The membership comes from the most advanced replica.
func (g *Group) readReplicas(cluster []Process) {
	var best replica
	var leaderTerm uint64
	var up []string
	for _, p := range cluster {
		var s replica
		if i := slices.IndexFunc(p.replicas, func(s replica) bool { return s.Shard == g.Shard }); i >= 0 {
			s = p.replicas[i]
		}
		if cmp.Or(cmp.Compare(s.Term, best.Term), cmp.Compare(s.Applied, best.Applied)) > 0 {
			best = s
		}
		g.Waits = cmp.Or(g.Waits, s.MoveWaits)
		if s.Role == "leader" && s.Term >= leaderTerm {
			g.Leader, g.Swept, leaderTerm = p.Name, s.Swept, s.Term
		}
		if p.Ready || (g.Placed && s.Leader != "") { // the process may be unready only because another shard lacks a leader
			up = append(up, p.Name)
		}
	}
	for _, m := range best.Members {
		if m.Voter {
			g.Voters = append(g.Voters, m.Name)
		}
	}
	if g.Voters == nil {
		g.Voters = g.Holders
	}
	down := without(g.Voters, up)
	g.Serving = without(g.Voters, down)
}

// shouldHold reports whether the process should hold an origin.
func (p *Process) shouldHold(origin string) bool {
	if part := strings.Split(origin, "/"); len(part) < 2 || !slices.Contains(catalog.Of(p.Subsystem).Holds(), part[1]) {
		return false
	}
	o, err := fact.ParseOrigin(origin)
	return err != nil || int(o.Shard) >= len(p.Placement) || slices.Contains(p.Placement[o.Shard], p.Name)
}

// Halted returns a message for each placed shard without a quorum, unless its whole cluster is down. Readiness alone
// would miss this, because the processes with other shards may all be ready.
func (r *Report) Halted() (faults []string) {
	for _, g := range r.Groups {
		if g.Placed && g.Spare() < 0 && slices.ContainsFunc(r.cluster(g.Carrier, g.Subsystem), func(p Process) bool { return p.Answers }) {
			faults = append(faults, g.String()+" has no majority among "+strings.Join(g.Voters, ", ")+", and takes no uploads")
		}
	}
	return faults
}

// groupTable formats the placed shards, with processes abbreviated to their numbers.
func groupTable(out *term.Output, r Report) []string {
	var rows [][]string
	for _, g := range r.Groups {
		if !g.Placed {
			continue
		}
		rows = append(rows, groupRow(out, g))
	}
	if rows == nil {
		return nil
	}
	return append([]string{""}, out.Lines([]string{"SHARD", "VOTERS", "LEADER", ">MAY STOP", "NOTE"}, rows)...)
}

func groupRow(out *term.Output, g Group) []string {
	numbers := func(names ...string) string {
		return strings.ReplaceAll(strings.Join(slices.Sorted(slices.Values(names)), ","), g.Carrier+"-"+g.Subsystem+"-", "")
	}
	var notes []string
	addNote := func(label string, names []string) {
		if len(names) > 0 {
			notes = append(notes, label+numbers(names...))
		}
	}
	addNote("not serving: ", without(g.Voters, g.Serving))
	addNote("joining: ", g.Joining())
	addNote("leaving: ", g.Leaving())
	if g.Waits != "" {
		notes = append(notes, g.Waits)
	}
	spare := fmt.Sprint(g.Spare())
	if g.Spare() < 0 {
		spare = out.Paint(term.Bad, "no majority")
	}
	return []string{fmt.Sprintf("%s/%s/%d", g.Carrier, g.Subsystem, g.Shard), numbers(g.Voters...), cmp.Or(numbers(g.Leader), "-"), spare,
		out.Paint(term.Warn, strings.Join(notes, "; "))}
}
