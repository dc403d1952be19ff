package status

import (
	"fmt"
	"slices"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Loss is a raft group that cannot elect a leader, because too many of its replicas lost their disks.
type Loss struct {
	Carrier   string   `json:"carrier"`
	Subsystem string   `json:"subsystem"`
	Shard     int      `json:"shard"`
	Lost      []string `json:"lost"` // processes that came back without their disks
}

// addLosses adds the losses that a process reports. Several replicas of a group may report the same one.
func (r *Report) addLosses(p *Process) {
	for _, s := range p.replicas {
		isKnown := func(l Loss) bool { return l.Carrier == p.Carrier && l.Subsystem == p.Subsystem && l.Shard == s.Shard }
		if len(s.Lost) > 0 && !slices.ContainsFunc(r.Losses, isKnown) {
			r.Losses = append(r.Losses, Loss{p.Carrier, p.Subsystem, s.Shard, slices.Sorted(slices.Values(s.Lost))})
		}
	}
}

// losses returns a line for each set of lost disks, which names the affected shards.
func losses(out *term.Output, r Report) (lines []string) {
	for _, l := range r.Losses {
		var shards []string
		for _, other := range r.Losses {
			if slices.Equal(other.Lost, l.Lost) {
				shards = append(shards, fmt.Sprint(other.Shard))
			}
		}
		noun := "shard"
		if len(shards) > 1 {
			noun = "shards"
		}
		line := fmt.Sprintf("%s: %s have lost their disks, so nobody can lead %s %s; go on with: qianma recover --carrier %s --subsystem %s",
			out.Paint(term.Bad, l.Subsystem+" at "+l.Carrier), province.And(l.Lost), noun, abbreviate(shards), l.Carrier, l.Subsystem)
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}
