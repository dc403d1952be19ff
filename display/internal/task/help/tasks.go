package help

import (
	"cmp"
	"iter"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/caseload"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// kind is the Task.Kind of a request for help.
const kind = tasks.KindHelp

// Source is the tasks.Source of requests for help.
type Source struct{ Open *caseload.Index[*tasks.Task] }

func (x request) task() *tasks.Task {
	return &tasks.Task{Kind: kind, About: x.id, Person: x.Person, Division: x.Division, Since: x.At, Due: x.due(), Details: &tasks.Details{Need: x.Need, Urgent: x.Urgent}}
}

// Tasks implements tasks.Source.
func (s Source) Tasks(snap *office.Snapshot, division string) (iter.Seq[*tasks.Task], error) {
	oldest := snap.At - listedFor
	open, err := s.Open.Within(snap.Context, snap.Office.Core, snap.Tx, division, openSince(oldest))
	return slices.Values(slices.DeleteFunc(open, func(task *tasks.Task) bool { return task.Since < oldest })), err
}

// openSince returns a reader of the requests that were made since a time, and are not done.
func openSince(oldest int64) caseload.Reader[*tasks.Task] {
	return func(shard machine.Reader, of displaypb.Person, add func(caseload.Case[*tasks.Task])) {
		prefix := ofAll
		if of != (displaypb.Person{}) {
			prefix = ofPerson(of)
		}
		for _, x := range requestsSince(shard, prefix, oldest) {
			task, acts := x.task(), rules.TaskOf(shard, x.id, x.Person)
			task.State, task.Division = acts.State, cmp.Or(acts.Division, task.Division)
			if acts.DoneAt == 0 {
				add(caseload.Case[*tasks.Task]{Person: x.Person, Division: task.Division, Value: task})
			}
		}
	}
}

// Find implements tasks.Source.
func (Source) Find(snap *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return nil, err
	}
	for _, x := range requestsSince(v, ofPerson(t.Person), snap.At-listedFor) {
		if x.id == t.About {
			task := x.task()
			task.Help = x.HelpRequested
			return task, nil
		}
	}
	return nil, nil
}
