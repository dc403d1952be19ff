package province

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"os"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// accessMode is enforce, unless a trial on loopback asked for observe. That choice lasts for one start.

func (h *Home) accessMode() access.Mode {
	if h.observes {
		return access.Observe
	}
	return access.Enforce
}

// checkMayObserve fails if any process would listen on an address other than loopback.
func (p Plan) checkMayObserve() error {
	loopback := p.Links != Namespaces && len(p.NetNS) == 0
	for _, host := range p.Host {
		loopback = loopback && (host == "localhost" || net.ParseIP(host).IsLoopback())
	}
	if loopback {
		return nil
	}
	return problem.New(problem.Invalid, "--access observe refuses nobody, and this province listens beyond loopback",
		"leave the flag out, or make a trial province with another --data, without --host, --netns and --links namespaces")
}

// checkRunningMode refuses to adopt a process that an earlier supervisor started in the other mode.
// Only release 0.6 left the mode out of a configuration, and its processes then observe.
func (h *Home) checkRunningMode(t *topology.Topology, running map[string]bool) error {
	for _, p := range t.Processes {
		var c config
		if raw, err := os.ReadFile(h.Config(p)); !running[p.Name] || err != nil || json.Unmarshal(raw, &c) != nil {
			continue
		}
		if mode := cmp.Or(access.Mode(c.Access), access.Observe); mode != h.accessMode() {
			return problem.New(problem.Conflict, fmt.Sprintf("%s still runs with --access %s", p.Name, mode), "stop what runs with qianma down, and start again")
		}
	}
	return nil
}
