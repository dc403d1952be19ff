package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"qianma/cluster/exercise"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/ops"
)

// exercisesOf returns the running drill and load run, the drill first, if any process reports them.
func exercisesOf(processes []Process) (runs []exercise.Run) {
	for _, p := range processes {
		var reported struct{ Exercises []exercise.Run }
		if json.Unmarshal(p.Status, &reported) == nil {
			runs = append(runs, reported.Exercises...)
		}
	}
	slices.SortStableFunc(runs, func(a, b exercise.Run) int { return cmp.Compare(a.Kind, b.Kind) })
	return slices.CompactFunc(runs, func(a, b exercise.Run) bool { return a.Kind == b.Kind })
}

// plannedLines names the drill, the load run and the drains that are under way.
func (o *Overview) plannedLines(out *term.Output) (lines []string) {
	for _, run := range o.Exercises {
		kind := "DRILL"
		if run.Kind == exercise.Load {
			kind = "LOAD RUN"
		}
		text := fmt.Sprintf("%s %s is under way, for %s", kind, term.Line(run.Name), ops.Ago(run.Since))
		lines = append(lines, out.Paint(term.Warn, text)+"; qianma drill abort ends it")
	}
	for _, host := range o.Drained {
		lines = append(lines, out.Paint(term.Warn, host+" is drained")+"; qianma drain --undo "+host+" ends that")
	}
	return lines
}
