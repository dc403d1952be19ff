package help

import (
	"cmp"
	"iter"
	"slices"

	"qianma/cluster/identity"
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
)

// kind is the Task.Kind of a request for help.
const kind = "help"

// Source is the tasks.Source of requests for help.
type Source struct{}

func (x request) task() *tasks.Task {
	return &tasks.Task{Kind: kind, About: x.id, Person: x.Person, Division: x.Division, Since: x.At, Due: x.due(), Details: &tasks.Details{Need: x.Need}}
}

// Tasks implements tasks.Source.
func (Source) Tasks(snap *office.Snapshot, division string) (iter.Seq[*tasks.Task], error) {
	var open []*tasks.Task
	for shard := range snap.Office.Proposer.Shards() {
		v, err := snap.Tx.View(shard)
		if err != nil {
			return nil, err
		}
		for _, x := range requestsSince(v, ofAll, snap.At-listedFor) {
			c, t := x.task(), rules.TaskOf(v, x.id, x.Person)
			c.State, c.Division = t.State, cmp.Or(t.Division, c.Division)
			if t.DoneAt == 0 && (division == "" || colour.Within(c.Division, division)) {
				open = append(open, c)
			}
		}
	}
	return slices.Values(open), snap.Err()
}

// Find implements tasks.Source.
func (Source) Find(snap *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return nil, err
	}
	for _, x := range requestsSince(v, ofPerson(t.Person), snap.At-listedFor) {
		if x.id == t.About {
			return x.task(), nil
		}
	}
	return nil, nil
}
