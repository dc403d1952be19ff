package apply

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/netcheck"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/province"
)

// preflight examines the hosts that are about to be installed, and their connections in both directions.
// Faults among running hosts are left to `qianma doctor`: they must not block a repair.
type preflight struct {
	*job

	mu     sync.Mutex
	agents map[string]*agent
	found  map[control.Finding][]string // the machines that have each finding
}

// runPreflight checks the hosts, and reports all faults in one error. logins has the result of each host's login probe.
func (j *job) runPreflight(ctx context.Context, logins map[string]loginFacts) error {
	ctx, cancel := context.WithTimeout(ctx, j.Wait)
	defer cancel()
	p := &preflight{job: j, agents: map[string]*agent{}, found: map[control.Finding][]string{}}
	loginToEach(p.site.Hosts, func(_ int, h province.Host) { p.examine(ctx, h, logins[h.Name]) })
	if len(p.agents) > 0 {
		j.out.Println("checking " + list(slices.Sorted(maps.Keys(p.agents))) + " before anything is installed")
		var wg sync.WaitGroup
		for _, h := range p.site.Hosts {
			wg.Go(func() { p.connect(ctx, h) })
		}
		wg.Wait()
	}
	for _, a := range p.agents {
		a.close()
	}
	return p.verdict()
}

// record stores a machine's findings. A check that could not run becomes a note, and does not fail the machine.
func (p *preflight) record(machine string, found []control.Finding, err error) {
	if err != nil {
		found = append(found, control.Finding{Check: "checks", Level: control.Note, What: "could not run: " + err.Error(), Fix: "run qianma doctor afterwards"})
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range found {
		p.found[f] = append(p.found[f], machine)
	}
}

// examine checks one machine, and leaves an agent listening on its ports.
func (p *preflight) examine(ctx context.Context, h province.Host, facts loginFacts) {
	for check, err := range map[string]error{"clock": checkClock(h.Name, facts.clockOff), "processor": checkArch(h, p.packageOf(h), facts.arch)} {
		if err != nil {
			fault := problem.From(err)
			p.record(h.Name, []control.Finding{{Check: check, Level: control.Bad, What: fault.Message, Fix: fault.Fix}}, nil)
		}
	}
	if _, runs := p.answer(h); runs || p.SkipChecks || facts.arch == "" {
		return
	}
	a, err := p.startAgent(ctx, h, facts)
	if err != nil {
		p.record(h.Name, nil, err)
		return
	}
	found, err := a.ask(p.examination(h))
	p.record(h.Name, found, err)
	cannotListen := slices.ContainsFunc(found, func(f control.Finding) bool { return f.Check == "ports" && f.Level == control.Bad })
	if err != nil || cannotListen { // every other host would repeat that fault
		a.close()
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.agents[h.Name] = a
}

func (p *preflight) examination(h province.Host) doctor.Examination {
	e := doctor.Examination{Host: h}
	for m := range p.answers {
		e.InUse = e.InUse || m.control == h.Control
	}
	for _, name := range h.Processes {
		process, _ := p.site.Topology.Find(name)
		e.Processes = append(e.Processes, process)
		e.MemoryMiB += cmp.Or(p.site.Memory[process.Subsystem], catalog.Of(process.Subsystem).MemoryMiB)
	}
	return e
}

// connect tests the connections from one host, where at least one end is a new host.
func (p *preflight) connect(ctx context.Context, from province.Host) {
	fromAgent := p.agents[from.Name]
	var targets []netcheck.Target
	for _, to := range p.site.Hosts {
		needed := netcheck.Between(p.site.Topology, from, to)
		if p.agents[to.Name] != nil {
			targets = append(targets, needed...)
		} else if running, _ := p.answer(to); fromAgent != nil {
			targets = append(targets, netcheck.OnlyReady(needed, running.states)...)
		}
	}
	if fromAgent != nil {
		found, err := fromAgent.ask(targets)
		p.record(from.Name, found, err)
		p.record("this machine", netcheck.Reach(ctx, netcheck.FromControl(p.site.Topology, from)), nil)
	} else if running, runs := p.answer(from); runs {
		found, err := running.supervisor.Reach(ctx, targets)
		p.record(from.Name, found, err)
	}
}

func (p *preflight) verdict() error {
	lines := map[string][]string{}
	for f, machines := range p.found {
		slices.Sort(machines)
		lines[f.Level] = append(lines[f.Level], strings.TrimSuffix(list(machines)+": "+f.Check+": "+f.What+"; "+f.Fix, "; "))
		slices.Sort(lines[f.Level])
	}
	for _, line := range lines[control.Note] {
		p.note(line)
	}
	if len(lines[control.Bad]) == 0 {
		return nil
	}
	return problem.New(problem.Conflict, "the hosts are not ready, and nothing was changed:\n  "+strings.Join(lines[control.Bad], "\n  "),
		"fix these, then apply again; --skip-checks ignores all but clocks and processors")
}
