package fault

import (
	"slices"
	"strings"

	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/netfault/link"
)

// localActs need the files or the process ids of the machine that runs the drill.
var localActs = []string{"wipe", "flip", "halve-streams", "squeeze", "rotate-authority", "publish", "expire", "fill"}

// adaptToHosts rewrites a plan for a deployed province, or refuses a fault that hosts cannot inject.
func (p *Plan) adaptToHosts(w *admin.World) error {
	refuse := func(why string) error {
		return problem.New(problem.Unsupported, p.Spec.Fault+" cannot be injected on a deployed province: "+why, "run this drill on a province of one machine: qianma up")
	}
	actions := p.Inject
	p.Inject = nil
	for _, a := range actions {
		switch {
		case slices.Contains(localActs, a.Do):
			return refuse("it needs direct access to the process or its files")
		case a.Order != nil && a.Order.Kind.Corrupts():
			return refuse("it damages data, and nothing undoes that")
		case a.Do == "rule" && onlyDelaysCalls(*a.Rule):
			if !p.delayFromInside(w.Topology, a) {
				return refuse("links to NATS and etcd cannot be delayed")
			}
			continue
		case a.Rule != nil:
			if err := w.CheckCut(*a.Rule); err != nil {
				return err
			}
		}
		p.inject(a)
	}
	return nil
}

func onlyDelaysCalls(r link.Rule) bool {
	delay := link.Rule{ID: r.ID, From: r.From, To: r.To, Kind: r.Kind, Both: r.Both, Delay: r.Delay, Jitter: r.Jitter}
	return r == delay && r.Delay > 0 && (r.Kind == "" || r.Kind == "node")
}

// delayFromInside replaces a rule of the link proxy with mishap orders to the processes at both ends.
// It reports whether it added any order.
func (p *Plan) delayFromInside(t *topology.Topology, a Action) (found bool) {
	r, legs := a.Rule, mishap.Span(1)
	if r.Both {
		legs = 2 // the call is late, and so is its reply
	}
	if r.Kind == "" {
		p.Note = "on hosts a delay applies to raft, calls and pulled feeds, but not to NATS and etcd"
	}
	removesRule := func(a Action) bool { return a.Path == r.ID }
	p.Undo, p.Verify = slices.DeleteFunc(p.Undo, removesRule), slices.DeleteFunc(p.Verify, removesRule)
	crosses := func(from, to topology.Process) bool { return selects(r.From, from) && selects(r.To, to) }
	for _, caller := range t.Processes {
		var peers []string
		for _, peer := range t.Processes {
			if peer.Name != caller.Name && (crosses(caller, peer) || crosses(peer, caller)) {
				peers = append(peers, peer.Name)
			}
		}
		if len(peers) == 0 {
			continue
		}
		order := &mishap.Order{ID: r.ID, Kind: mishap.LinkDelay, Peers: strings.Join(peers, " "), Delay: legs * mishap.Span(r.Delay), Jitter: legs * mishap.Span(r.Jitter)}
		p.inject(Action{Do: "order", On: caller.Name, Order: order, For: a.For})
		p.undo(Action{Do: "withdraw", On: caller.Name, Path: r.ID})
		p.verify(Action{Do: "free", On: caller.Name, Path: r.ID})
		found = true
	}
	return found
}

func selects(s link.Selector, p topology.Process) bool {
	fits := func(wanted, actual string) bool { return wanted == "" || wanted == actual }
	return admin.Harmable(p) && fits(s.Name, p.Name) && fits(s.Carrier, p.Carrier) && fits(s.Subsystem, p.Subsystem)
}
