package status

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/province"
)

// readDirectory reads from the data directory whether a restore is unfinished, and which facts the province has had.
func (r *Report) readDirectory(data string) {
	if data == "" {
		return
	}
	l := province.Layout(data)
	r.Restoring = l.Restoring()
	r.held, _ = topology.HeldBeside(l.Topology()).Facts() // the processes report the same counts
}

// Expected returns how many facts of each origin the province is known to have had.
func (r *Report) Expected() map[string]uint64 {
	all := map[string]uint64{}
	maps.Copy(all, r.held)
	for _, p := range r.Processes {
		var reported struct{ Expected map[string]uint64 }
		if json.Unmarshal(p.Status, &reported) == nil {
			for o, seq := range reported.Expected {
				if seq > all[o] { // skip origins without facts, which a backup also lists
					all[o] = seq
				}
			}
		}
	}
	return all
}

// Lacking returns the subsystems that have had facts which no reachable process holds.
func (r *Report) Lacking() []string {
	held := map[string]uint64{}
	for _, o := range r.Origins {
		held[o.Origin] = o.Newest
	}
	return alerts.Lacking(r.Expected(), held)
}

// missing is like Lacking, but omits subsystems without a ready holder, because their holders may still have all facts.
func (r *Report) missing() []string {
	return slices.DeleteFunc(r.Lacking(), func(subsystem string) bool {
		return !slices.ContainsFunc(r.Processes, func(p Process) bool {
			return p.Ready && p.Marks != nil && slices.Contains(catalog.Of(p.Subsystem).Holds(), subsystem)
		})
	})
}

// Incomplete describes an unfinished restore or missing facts, and what to do. It returns empty strings if there is
// neither.
func (r *Report) Incomplete() (what, fix string) {
	lack := fmt.Sprintf("facts of %s are missing", province.And(r.Missing))
	switch {
	case r.Restoring && len(r.Missing) > 0:
		return "a restore is not finished: " + lack, "run qianma restore again"
	case r.Restoring:
		return "a restore is not finished: grants and audit logs may be missing", "run qianma restore again, without --subsystem"
	case len(r.Missing) > 0:
		return "no process that answers holds what the province has had: " + lack,
			"start the processes that are unreachable; if all disks are lost, restore a backup: see recovery.md of the manual"
	}
	return "", ""
}
