package apply

import (
	"context"
	"encoding/json"
	"net"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// checkDirectoryCurrent fails if the data directory is older than the running province, or belongs to another province.
func (d *draft) checkDirectoryCurrent(ctx context.Context, l province.Layout) error {
	var all []fleet.Holding
	var withoutKeys []string
	seen := map[machine]bool{}
	for _, h := range slices.Concat(d.site.Hosts, d.machines()) {
		if seen[machineOf(h)] {
			continue
		}
		seen[machineOf(h)] = true
		a, answers := d.answer(h)
		all = append(all, fleet.Holding{Host: h, Answers: answers, Keys: a.keys, Manifest: a.manifest})
		if answers && a.keys == nil {
			withoutKeys = append(withoutKeys, h.Name)
		}
	}
	if len(withoutKeys) > 0 {
		d.notes = append(d.notes, "the keys of "+list(withoutKeys)+" were not compared with this directory's: install the package of this build there")
	}
	if err := fleet.CheckDirectory(ctx, l, all); err != nil {
		return err
	}
	return d.checkNoUnknownProcess(ctx, all)
}

// dialTimeout bounds the connection attempt to a process that only the hosts list.
const dialTimeout = 3 * time.Second

// checkNoUnknownProcess fails if the hosts list a running process that neither the data directory nor the file has.
// Dropping that process from the lists would leave it with its vote. A removed process stays listed until the next
// delivery, so only a process that accepts connections counts.
func (d *draft) checkNoUnknownProcess(ctx context.Context, hosts []fleet.Holding) error {
	known := slices.Concat(d.old.Processes, d.site.Topology.Processes)
	for _, h := range hosts {
		var t topology.Topology
		if json.Unmarshal(h.Manifest[province.Layout("").Topology()].Settings, &t) != nil {
			continue
		}
		for _, p := range t.Processes {
			if slices.ContainsFunc(known, func(o topology.Process) bool { return o.Name == p.Name || o.HTTP == p.HTTP }) ||
				slices.Contains(d.former.Voters, p.Name) {
				continue
			}
			known = append(known, p)
			if c, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", p.HTTP); err == nil {
				c.Close()
				return problem.New(problem.Conflict, "host "+h.Name+" works with "+p.Name+" at "+p.HTTP+", which runs, and which neither this data directory nor the file has: they are older copies",
					"name the current directory and file; or write that process's host into the file; if it has left the province, stop the service qianma there")
			}
		}
	}
	return nil
}
