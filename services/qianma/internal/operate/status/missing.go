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

// readDirectory takes in what the data directory knows of the province's past.
func (r *Report) readDirectory(data string) {
	if data == "" {
		return
	}
	l := province.Layout(data)
	r.Restoring = l.Restoring()
	r.held, _ = topology.HeldBeside(l.Topology()).Facts() // processes say so too
}

// Expected is how many facts of each origin the province is known to have had.
func (r *Report) Expected() map[string]uint64 {
	all := map[string]uint64{}
	maps.Copy(all, r.held)
	for _, p := range r.Processes {
		var says struct{ Expected map[string]uint64 }
		if json.Unmarshal(p.Status, &says) == nil {
			for o, seq := range says.Expected {
				if seq > all[o] { // a backup also names origins without facts
					all[o] = seq
				}
			}
		}
	}
	return all
}

// Lacking are the subsystems that have had facts which no process that answers holds.
func (r *Report) Lacking() []string {
	held := map[string]uint64{}
	for _, o := range r.Origins {
		held[o.Origin] = o.Newest
	}
	return alerts.Lacking(r.Expected(), held)
}

// missing is Lacking without the subsystems of which no holder is ready: they may have all yet.
func (r *Report) missing() []string {
	return slices.DeleteFunc(r.Lacking(), func(subsystem string) bool {
		return !slices.ContainsFunc(r.Processes, func(p Process) bool {
			return p.Ready && p.Marks != nil && slices.Contains(catalog.Of(p.Subsystem).Holds(), subsystem)
		})
	})
}

// Incomplete says why the province is not all that it was, and what to do; "" where it is.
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
