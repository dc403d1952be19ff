package tasks

import (
	"cmp"
	"net/http"
	"strings"

	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// ID returns a task's id in the API: its About and its Person, separated by a dot.
func ID(about displaypb.ID, p displaypb.Person) string {
	return about.String() + "." + identity.Person(p).String()
}

func parseTask(s string) (about displaypb.ID, p identity.Person, ok bool) {
	first, second, _ := strings.Cut(s, ".")
	about, wrong := displaypb.ParseID(first)
	p, err := identity.ParsePerson(second)
	return about, p, wrong == nil && err == nil && about != displaypb.ID{}
}

// taskOf reads the acts on a task.
func taskOf(snap *office.Snapshot, k taskKey) (*rules.Task, error) {
	v, err := snap.ViewOf(identity.Person(k.person))
	if err != nil {
		return nil, err
	}
	return rules.TaskOf(v, k.about, k.person), nil
}

// current asks each source for a task, and returns the task with its acts applied, and those acts. Both are
// nil if no source has the task.
func (h *Handler) current(snap *office.Snapshot, k taskKey) (task *Task, acts *rules.Task, err error) {
	acts, err = taskOf(snap, k)
	for i := 0; i < len(h.sources) && task == nil && err == nil; i++ {
		task, err = h.sources[i].Find(snap, acts)
	}
	if task == nil || err != nil {
		return nil, nil, err
	}
	if task.About != k.about { // k names a later edition, but acts are stored under the first
		if acts, err = taskOf(snap, taskKey{task.About, task.Person}); err != nil {
			return nil, nil, err
		}
	}
	task.State, task.Division = acts.State, cmp.Or(acts.Division, task.Division)
	task.Details = cmp.Or(task.Details, new(Details))
	return task, acts, nil
}

// findTask is like current for a task's ID. It returns an error if the task is unknown or outside the
// caller's territory.
func (h *Handler) findTask(snap *office.Snapshot, r *http.Request, name string) (*Task, *rules.Task, error) {
	about, p, ok := parseTask(name)
	if !ok {
		return nil, nil, rest.Explain(rules.CodeTaskUnknown)
	}
	task, acts, err := h.current(snap, taskKey{about, displaypb.Person(p)})
	switch {
	case err != nil:
		return nil, nil, err
	case task == nil:
		return nil, nil, rest.Explain(rules.CodeTaskUnknown)
	}
	if bad := web.Visit(r).Over(task.Division); bad != nil {
		return nil, nil, bad
	}
	return task, acts, nil
}
