package tasks

import (
	"cmp"
	"iter"
	"strings"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/rules"
)

// A conflict arises when the carriers decide differently during a partition: a proposal was both approved
// and withdrawn, or a change has missed a list. It is a task of the office that made the proposal or list.
// The task has no person, so its Person repeats its About.

// conflictTime is how long the office has to resolve a conflict.
const conflictTime = time.Hour

// conflicts is the Source of conflicts.
type conflicts struct{}

// Tasks implements Source. The conflicts of the office "province" are listed under a province's division
// code, such as 520000.
func (s conflicts) Tasks(snap *office.Snapshot, asked string) (iter.Seq[*Task], error) {
	if err := snap.ReadConflicts(); err != nil {
		return nil, err
	}
	tasks := Agenda{}
	for about := range snap.Conflicts {
		t, err := taskOf(snap, taskKey{about, displaypb.Person(about)})
		if err != nil {
			return nil, err
		}
		c := conflictTask(snap, t)
		if c.Division = cmp.Or(t.Division, c.Division); c.Division == "province" && len(strings.TrimRight(asked, "0")) <= 2 {
			c.Division = asked
		}
		if t.DoneAt == 0 && rules.IsDivision(c.Division) {
			tasks.Add(*c)
		}
	}
	return tasks.Of(asked), nil
}

func (conflicts) Find(snap *office.Snapshot, t *rules.Task) (*Task, error) {
	if t.Person != displaypb.Person(t.About) {
		return nil, nil
	}
	err := snap.ReadConflicts()
	return conflictTask(snap, t), err
}

func conflictTask(snap *office.Snapshot, t *rules.Task) *Task {
	c, ok := snap.Conflicts[t.About]
	if !ok {
		return nil
	}
	return &Task{
		Kind: KindConflict, About: t.About, Person: t.Person, Division: c.Office, Since: c.At, Due: c.At + conflictTime.Milliseconds(),
		State: t.State, Details: &Details{Proposal: c.Proposal, List: c.List, Why: c.Why},
	}
}
