package status

import (
	"io"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

func TestStatusSaysWhatAMoveWaitsFor(t *testing.T) {
	const why = "b does not answer the leader"
	r := Report{Processes: []Process{{Name: "a", Subsystem: "nucleic", Placement: [][]string{{"b"}}, replicas: []replica{{Role: "leader", MoveWaits: why}}}}}
	r.Groups = r.ByShard()
	if table := strings.Join(groupTable(term.New(io.Discard, io.Discard), r), "\n"); !strings.Contains(table, why) {
		t.Error(table)
	}
}
