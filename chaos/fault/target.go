package fault

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/netfault/link"
)

// TargetForms is the grammar of targets. The reference prints it.
const TargetForms = `
unicom-nucleic-1          that process
leader(nucleic@unicom)    the leader of the cluster at that moment
follower(nucleic@unicom)  a voter that does not lead
one(nucleic@unicom)       any one process of the cluster
one(*)                    any one process of any cluster that has several
minority(nucleic@unicom)  as many voters as may be lost
all(nucleic@unicom)       the whole cluster; all(nucleic) is that of every carrier
all(SUBSYSTEM/3@unicom)   the holders of shard 3; leader, follower and minority default to shard 0
host(unicom)              everything on one host; on a single machine, one process of each subsystem
carrier:unicom            every process of a carrier
everything                every process
link:unicom-mobile        the link between the carriers, both ways
link:A->B, link:A<->B     A and B are any of the above, or *
`

// Targets is a target expression resolved against the current state of the province.
//
// Random choices come from the drill's seed, so the same seed on the same province selects the same processes.
type Targets struct {
	Text      string
	Processes []topology.Process
	Carriers  []string // set if the expression is carrier:NAME
	Links     []targetLink
	isolated  []string
	placed    bool // some of the processes hold shards by a placement map
}

// targetLink is a link from one set of processes to another.
type targetLink struct {
	from, to []link.Selector
	both     bool
}

func (t Targets) Names() []string {
	out := make([]string, len(t.Processes))
	for i, p := range t.Processes {
		out[i] = p.Name
	}
	return out
}

// ErrNoLeader is returned for a target that names a leader while no leader is known.
var ErrNoLeader = errors.New("has no leader now")

// Find resolves a target expression against the current state of the province.
func Find(ctx context.Context, w *admin.World, text string, seed uint64) (Targets, error) {
	leader := func(voters []topology.Process, shard int) string {
		return w.Leader(ctx, voters[0].Carrier, voters[0].Subsystem, shard)
	}
	return find(w, leader, text, seed)
}

func find(w *admin.World, leader leaderFunc, text string, seed uint64) (Targets, error) {
	t := Targets{Text: text}
	if text == "" {
		return t, nil
	}
	f := finder{leader, w, rand.New(rand.NewPCG(seed, 0x7a7))}
	var err error
	if rest, ok := strings.CutPrefix(text, "link:"); ok {
		err = f.parseLink(&t, rest)
	} else {
		t.Processes, err = f.processes(text)
		t.placed = slices.ContainsFunc(t.Processes, func(p topology.Process) bool {
			return admin.Group{Carrier: p.Carrier, Subsystem: p.Subsystem}.Placed(w.Topology)
		})
		if c, ok := strings.CutPrefix(text, "carrier:"); ok {
			t.Carriers = []string{c}
		}
	}
	return t, err
}

// leaderFunc names the leader of a shard among its voters.
type leaderFunc func(voters []topology.Process, shard int) string

type finder struct {
	leader leaderFunc
	w      *admin.World
	rand   *rand.Rand
}

func (f finder) processes(text string) ([]topology.Process, error) {
	if p, ok := f.w.Topology.Find(text); ok {
		return []topology.Process{p}, nil
	}
	if text == "everything" {
		return f.w.Topology.Processes, nil
	}
	if text == "one(*)" {
		return f.pick("one", f.clustered(), 0)
	}
	if c, ok := strings.CutPrefix(text, "carrier:"); ok {
		return nonEmpty(f.w.Topology.Select(c, ""), text)
	}
	if c, ok := strings.CutPrefix(strings.TrimSuffix(text, ")"), "host("); ok {
		return nonEmpty(f.host(c), text)
	}
	how, rest, ok := strings.Cut(strings.TrimSuffix(text, ")"), "(")
	if !ok || !strings.HasSuffix(text, ")") {
		return nil, fmt.Errorf("the target %q names nothing", text)
	}
	subsystem, carrier, _ := strings.Cut(rest, "@")
	subsystem, number, named := strings.Cut(subsystem, "/")
	shard, err := strconv.Atoi(number)
	if n := f.w.Topology.ShardsOf(subsystem); named && (err != nil || shard < 0 || shard >= n) {
		return nil, fmt.Errorf("the target %q names no shard: %s has 0 to %d", text, subsystem, n-1)
	}
	all := f.w.Topology.Select(carrier, subsystem)
	if named || how != "all" && how != "one" {
		all = slices.DeleteFunc(all, func(p topology.Process) bool { return p.Nonvoter || !slices.Contains(f.w.Topology.ShardsAt(p), shard) })
	}
	all, err = nonEmpty(all, text)
	if err != nil || how == "all" {
		return all, err
	}
	if carrier == "" {
		return nil, fmt.Errorf("%q does not say at which carrier: write %s(%s@unicom)", text, how, subsystem)
	}
	return f.pick(how, all, shard)
}

// host returns all processes on one randomly chosen machine of a carrier.
func (f finder) host(carrier string) (out []topology.Process) {
	var hosts []*admin.Host
	for _, h := range f.w.Hosts {
		if h.Carrier == carrier {
			hosts = append(hosts, h)
		}
	}
	nth := 1 + f.rand.IntN(3)
	if len(hosts) > 0 {
		nth = f.rand.IntN(len(hosts))
	}
	for _, p := range f.w.Topology.Select(carrier, "") {
		if len(hosts) > 0 && slices.Contains(hosts[nth].Processes, p.Name) || len(hosts) == 0 && p.Ordinal == nth {
			out = append(out, p)
		}
	}
	return out
}

// clustered returns the processes whose subsystem has at least two processes at their carrier.
func (f finder) clustered() []topology.Process {
	return slices.DeleteFunc(slices.Clone(f.w.Topology.Processes), func(p topology.Process) bool {
		return len(f.w.Topology.Select(p.Carrier, p.Subsystem)) < 2
	})
}

// pick picks processes from one cluster: one, minority, leader or follower.
func (f finder) pick(how string, all []topology.Process, shard int) ([]topology.Process, error) {
	if len(all) == 0 {
		return nil, fmt.Errorf("%s() has no process to pick: no cluster has more than one replica", how)
	}
	switch how {
	case "one":
		return []topology.Process{all[f.rand.IntN(len(all))]}, nil
	case "minority":
		f.rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		return all[:max(1, (len(all)-1)/2)], nil
	case "leader", "follower":
		name := f.leader(all, shard)
		i := slices.IndexFunc(all, func(p topology.Process) bool { return p.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("%s at %s: %w", all[0].Subsystem, all[0].Carrier, ErrNoLeader)
		}
		if how == "leader" {
			return all[i : i+1], nil
		}
		rest := slices.Delete(slices.Clone(all), i, i+1)
		if len(rest) == 0 {
			return nil, fmt.Errorf("%s at %s has one replica, and so no follower", all[0].Subsystem, all[0].Carrier)
		}
		return []topology.Process{rest[f.rand.IntN(len(rest))]}, nil
	}
	return nil, fmt.Errorf("%q is no way to pick: use leader, follower, one, minority or all", how)
}

func nonEmpty(ps []topology.Process, text string) ([]topology.Process, error) {
	if len(ps) == 0 {
		return nil, fmt.Errorf("the target %q names nothing", text)
	}
	return slices.Clone(ps), nil
}

func (f finder) parseLink(t *Targets, text string) error {
	x := targetLink{both: true}
	a, b, ok := strings.Cut(text, "<->")
	if !ok {
		if a, b, ok = strings.Cut(text, "->"); ok {
			x.both = false
		} else {
			a, b, ok = strings.Cut(text, "-")
		}
	}
	if !ok {
		return fmt.Errorf("the link %q does not say between whom: write link:unicom-mobile or link:A->B", text)
	}
	var err error
	if x.from, err = f.side(t, a); err == nil {
		x.to, err = f.side(t, b)
	}
	if (a == "*") != (b == "*") && len(t.Processes) == 1 && x.both {
		t.isolated = t.Names()
	}
	t.Links = append(t.Links, x)
	return err
}

// side is one end of a link.
func (f finder) side(t *Targets, text string) ([]link.Selector, error) {
	if text == "*" {
		return []link.Selector{{}}, nil
	}
	if slices.Contains(f.w.Topology.Carriers, text) {
		text = "carrier:" + text
	}
	if c, ok := strings.CutPrefix(text, "carrier:"); ok && slices.Contains(f.w.Topology.Carriers, c) {
		return []link.Selector{{Carrier: c}}, nil
	}
	ps, err := f.processes(text)
	if err != nil {
		return nil, err
	}
	t.Processes = append(t.Processes, ps...)
	if rest, ok := strings.CutPrefix(text, "all("); ok && !strings.Contains(rest, "/") {
		subsystem, carrier, _ := strings.Cut(strings.TrimSuffix(rest, ")"), "@")
		return []link.Selector{{Carrier: carrier, Subsystem: subsystem}}, nil
	}
	var out []link.Selector
	for _, p := range ps {
		out = append(out, link.Selector{Name: p.Name})
	}
	return out, nil
}

func (t Targets) needProcesses() error {
	if len(t.Processes) == 0 || len(t.Links) > 0 {
		return fmt.Errorf("the target %q is no process", t.Text)
	}
	return nil
}

// isolatedNames returns the processes that a full cut of these links isolates from all others.
func (t Targets) isolatedNames() []string { return t.isolated }

// rules returns link proxy rules that cut the target's links.
func (t Targets) rules(id string, s Spec) ([]link.Rule, error) {
	if len(t.Links) == 0 {
		return nil, fmt.Errorf("the target %q is no link: write link:unicom-mobile", t.Text)
	}
	var out []link.Rule
	for _, x := range t.Links {
		for _, from := range x.from {
			for _, to := range x.to {
				out = append(out, link.Rule{ID: fmt.Sprintf("%s-%d", id, len(out)+1), From: from, To: to, Both: x.both, Kind: s.Kind, Cut: true})
			}
		}
	}
	return out, nil
}
