package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/province"
)

// DefaultShards returns the number of nucleic shards of a new province: the catalog's default, or more if that is
// needed to give each host of the larger carrier a replica.
func (f *File) DefaultShards() int {
	hosts := max(len(f.Running(province.Carriers[0], catalog.Nucleic)), len(f.Running(province.Carriers[1], catalog.Nucleic)))
	replicas := cmp.Or(f.Replicas, topology.Copies)
	return max(catalog.Of(catalog.Nucleic).DeployedShards, (hosts+replicas-1)/replicas)
}

// Placeable reports whether a subsystem's shards can be spread over its processes. Every display needs all shards.
func Placeable(subsystem string) bool {
	return catalog.Of(subsystem).Kind == catalog.Raft && subsystem != catalog.Governor
}

// Nonvoter reports whether a host's process of a subsystem is a read replica without a vote.
func (h *Host) Nonvoter(subsystem string) bool {
	return subsystem == catalog.Display && h.Votes != nil && !*h.Votes
}

// voting returns the hosts of a carrier that run a voting process of the subsystem.
func (f *File) voting(carrier, subsystem string) []string {
	return slices.DeleteFunc(f.Running(carrier, subsystem), func(name string) bool { return f.Hosts[name].Nonvoter(subsystem) })
}

// ReplicasOn returns how many replicas a shard gets, given the number of hosts and its previous number of replicas. The
// result is odd.
func (f *File) ReplicasOn(hosts, had int) int {
	n := max(topology.Copies, had)
	if f.Replicas != 0 {
		n = f.Replicas
	}
	return (min(n, hosts) - 1) | 1
}

// checkReplicas validates move_mib_per_s, replicas and votes.
func (v *validator) checkReplicas(f *File) {
	if f.MoveMiB < 0 || f.MoveMiB > 100000 {
		v.addFault("move_mib_per_s", fmt.Sprintf("a shard cannot move at %d MiB a second", f.MoveMiB), "write 1 to 100000, or leave it out")
	}
	if f.Replicas != 0 && f.Replicas != 3 && f.Replicas != 5 {
		v.addFault("replicas", fmt.Sprintf("a shard cannot have %d replicas at a carrier", f.Replicas), "write 3 or 5")
	}
	for _, name := range f.Order {
		if h := f.Hosts[name]; h.Votes != nil && !slices.Contains(h.Runs, catalog.Display) {
			v.addFault("hosts."+name+".votes", name+" runs no display", "take votes out: whoever holds a shard of another subsystem votes on it")
		}
	}
}

// addEvenVotersFault records that a subsystem has an even number of voters.
func (v *validator) addEvenVotersFault(carrier, subsystem string, hosts []string) {
	n := len(hosts)
	fix := fmt.Sprintf("let %d or %d hosts run %s", n-1, n+1, subsystem)
	if subsystem == catalog.Display {
		fix += ", or write votes: false on those that only add capacity"
	}
	v.addFault("hosts."+hosts[n-1]+".runs", fmt.Sprintf("%d hosts of %s vote on %s (%s): an even number survives no more losses than one host less", n, carrier, subsystem, strings.Join(hosts, ", ")), fix)
}
