package status

import (
	"slices"

	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// stopped says what is wrong with stopped processes. Some may be stopped for maintenance, but not
// all of a subsystem; and one that runs all the same is restarted by nobody.
func (r *Report) stopped() (faults []string) {
	var unkept, off []string
	for _, p := range r.Processes {
		if p.State != string(control.Stopped) {
			continue
		}
		if p.Answers {
			unkept = append(unkept, p.Name)
		}
		standsIn := func(o Process) bool {
			return o.Subsystem == p.Subsystem && (o.Answers || o.State != string(control.Stopped))
		}
		if !p.unlisted && !slices.ContainsFunc(r.Processes, standsIn) {
			off = append(off, p.Subsystem)
		}
	}
	if slices.Sort(off); len(off) > 0 {
		faults = append(faults, "every process of "+province.And(slices.Compact(off))+" is stopped: qianma start")
	}
	if len(unkept) > 0 {
		faults = append(faults, "stopped by the supervisor's word, but running: "+province.And(unkept)+"; end each by hand, then qianma start")
	}
	return faults
}
