package apply

import (
	"slices"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/status"
)

func TestTheLastHoldersOfBothCarriersDoNotLeaveTogether(t *testing.T) {
	r := status.Report{Processes: []status.Process{{Name: "u", Subsystem: "vaccine"}, {Name: "m", Subsystem: "vaccine"}}}
	for _, gone := range [][]string{{"u"}, {"u", "m"}} {
		err := orphaned(r, []string{"nucleic", "vaccine"}, func(name string) bool { return slices.Contains(gone, name) })
		if problem.Is(err, Risk) != (len(gone) == 2) {
			t.Errorf("without %v: %v", gone, err)
		}
	}
}
