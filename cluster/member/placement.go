package member

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"qianma/cluster/topology"
)

// MethodHolding makes a replica reload its topology file at once, and list its shards.
const MethodHolding = "member.holding"

// Holding lists the shards of its subsystem that one process holds.
type Holding struct {
	Version uint64 `json:"version"` // of the placement that it goes by; 0: none
	Shards  []Held `json:"shards"`  // the shards on its disk
}

// Held is one shard on a process's disk.
type Held struct {
	Shard   int      `json:"shard"`
	Leads   bool     `json:"leads"`
	Members []Member `json:"members"`
	Waits   string   `json:"waits,omitempty"` // why a move is blocked, as far as this process knows
}

// AskHolding fails where the process refuses its topology file.
func AskHolding(ctx context.Context, c Calls, process string) (h Holding, err error) {
	raw, err := ask(ctx, c, process, MethodHolding, nil)
	if err == nil {
		err = json.Unmarshal(raw, &h)
	}
	return h, err
}

// holdingWait is how long Pending waits for a process.
const holdingWait = 3 * time.Second

// Pending asks the processes of a placed subsystem at a carrier, and returns for each shard why its
// move is unfinished. It is empty when the voters of every shard are its holders, and no other
// process that answers has a copy. Leadership is ignored.
func Pending(ctx context.Context, c Calls, t *topology.Topology, carrier, subsystem string) map[int]string {
	ctx, cancel := context.WithTimeout(ctx, holdingWait)
	defer cancel()
	names := topology.Names(t.Select(carrier, subsystem))
	answers := make([]Holding, len(names))
	var wait sync.WaitGroup
	for i, name := range names {
		wait.Go(func() { answers[i], _ = AskHolding(ctx, c, name) }) // the leader speaks for a silent one
	}
	wait.Wait()
	m, _ := t.Placement(carrier, subsystem)
	out := map[int]string{}
	for shard := range m.Holders {
		if why := pending(&m, shard, names, answers); why != "" {
			out[shard] = cmp.Or(reportedReason(shard, answers), why)
		}
	}
	return out
}

// reportedReason returns the reason that a shard's own processes give for its wait.
func reportedReason(shard int, answers []Holding) string {
	for _, a := range answers {
		for _, h := range a.Shards {
			if h.Shard == shard && h.Waits != "" {
				return h.Waits
			}
		}
	}
	return ""
}

func pending(m *topology.Placement, shard int, names []string, answers []Holding) (why string) {
	var members []Member
	holders := m.Holders[shard]
	for i, a := range answers {
		at := slices.IndexFunc(a.Shards, func(h Held) bool { return h.Shard == shard })
		if at < 0 {
			continue
		}
		if a.Version != m.Version {
			return fmt.Sprintf("%s has version %d of the placement, not %d", names[i], a.Version, m.Version)
		}
		if a.Shards[at].Leads {
			members = a.Shards[at].Members
		}
		if !slices.Contains(holders, names[i]) {
			why = names[i] + " has not deleted its copy yet"
		}
	}
	if members == nil {
		return "no leader answers"
	}
	for _, name := range holders {
		switch at := slices.IndexFunc(members, func(one Member) bool { return one.Name == name }); {
		case at < 0:
			return name + " has not joined yet"
		case !members[at].Voter:
			return name + " is catching up"
		}
	}
	for _, one := range members {
		if !slices.Contains(holders, one.Name) {
			return one.Name + " has not left yet"
		}
	}
	return why
}
