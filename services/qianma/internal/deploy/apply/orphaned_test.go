package apply

import (
	"slices"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
)

func TestTheLastHoldersOfBothCarriersDoNotLeaveTogether(t *testing.T) {
	r := status.Report{Processes: []status.Process{{Name: "u", Subsystem: "vaccine"}, {Name: "m", Subsystem: "vaccine"}}}
	for _, gone := range [][]string{{"u"}, {"u", "m"}} {
		err := checkSurvivor(r, []string{"nucleic", "vaccine"}, func(name string) bool { return slices.Contains(gone, name) })
		if problem.Is(err, Risk) != (len(gone) == 2) {
			t.Errorf("without %v: %v", gone, err)
		}
	}
}

func TestASoleHolderStaysUntilOthersHaveItsFacts(t *testing.T) {
	at := func(name string, seq uint64) status.Process {
		return status.Process{Name: name, Carrier: name[:1], Subsystem: "nucleic", Marks: status.Marks{"o": {Seq: seq}}}
	}
	silent := func(state control.State) status.Process {
		return status.Process{Name: "u", Carrier: "u", Subsystem: "nucleic", State: string(state)}
	}
	judge := func(check func(status.Report) error, refused bool, all ...status.Process) {
		t.Helper()
		if err := check(status.Report{Processes: all, Supervisor: &status.Supervisor{}}); problem.Is(err, Risk) != refused {
			t.Errorf("want refused %v: %v", refused, err)
		}
	}
	u := []string{"u"}
	waiting := factsReplicated(u)
	judge(waiting, true, at("u", 5), at("m", 4))
	judge(waiting, false, at("u", 9), at("m", 5)) // uploads go on
	judge(factsReplicated(u), false, at("u", 5), at("u2", 4))
	reader := at("u2", 5)
	reader.Nonvoter = true
	judge(factsReplicated(u), true, at("u", 5), reader, at("m", 4))
	judge(factsReplicated(u), true, silent(control.Stopped), at("m", 4))
	judge(factsReplicated(u), false, silent(control.Unreached), at("m", 4))
	judge(factsReplicated([]string{"u", "m"}), true, at("u", 5), at("m", 5))
}
