package tasks

import (
	"cmp"
	"math"
	"slices"

	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
)

// calls reads the stored tasks of positive tubes for requests. While the store is unavailable
// there are none, and Gaps says so.
type calls struct {
	office *office.Office
	store  *taskstore.Store
}

// applyActs places the task of a positive by what was done about it. A task that is done is closed,
// except that a person from a pool is called again if their retest is late or has come to nothing.
func applyActs(task *taskstore.Task, t *rules.Task) {
	acts := summarize(t)
	if untouched := t.DoneAt == 0 && t.Division == ""; untouched {
		acts = cmp.Or(task.Earlier, acts)
	}
	task.Queue.State, task.Queue.Division = acts.State, cmp.Or(acts.Division, task.Home)
	since := task.Since
	done, awaitsRetest := acts.DoneAt != 0, task.Queue.Kind == KindPool && !task.Retested
	if done && awaitsRetest {
		since = acts.DoneAt + retestWithin.Milliseconds()
		if task.RetestFailedAt > acts.DoneAt {
			since = task.RetestFailedAt
		}
	}
	task.Position.Due, task.Closed = since+callWithin.Milliseconds(), done && !awaitsRetest
	if task.Queue.Kind == KindPositive {
		task.Gates = slices.Compact(append([]string{task.Home, cmp.Or(task.Lives, task.Home)}, acts.HandedTo...))
	}
}

func summarize(t *rules.Task) *taskstore.Acts {
	return &taskstore.Acts{State: uint8(t.State), Division: t.Division, DoneAt: t.DoneAt, HandedTo: HandedTo(t)}
}

// queuedTask is a task as the index of the worklists has it, without details.
func queuedTask(q taskstore.Queue, at taskstore.Position) Task {
	return Task{
		Kind: q.Kind, Division: q.Division, State: rules.TaskState(q.State),
		About: at.About, Person: at.Person, Since: at.Due - callWithin.Milliseconds(), Due: at.Due,
	}
}

// detailed returns a stored task with its details, or nil if its person is erased.
func (c calls) detailed(tube string, stored *taskstore.Task) *Task {
	if stored.Since <= c.office.Erased(stored.Position.Person) {
		return nil
	}
	task := queuedTask(stored.Queue, stored.Position)
	task.Details = &Details{Tube: tube, SampledAt: rest.FormatTime(stored.SampledAt), ResultsConflict: stored.Conflict, Retested: stored.Retested}
	if pool := stored.Pool; task.Kind == KindPool {
		task.Details.Pool = &Pool{People: pool.People, Called: pool.Called, Retested: pool.Retested}
	}
	if stored.Closed {
		task.Since = math.MaxInt64
	}
	return &task
}

func (c calls) locate(t *rules.Task) (*taskstore.Located, error) {
	if !c.store.Available() {
		return nil, nil
	}
	return c.store.Locate(t.About, t.Person)
}

// find is as Source.Find.
func (c calls) find(t *rules.Task) (*Task, error) {
	found, err := c.locate(t)
	if found == nil {
		return nil, err
	}
	return c.detailed(found.Tube, &found.Task), nil
}

// noteActs moves a task at once, so that an officer sees their own act. The follower reads its tube later.
func (c calls) noteActs(t *rules.Task) error {
	found, err := c.locate(t)
	if found == nil {
		return err
	}
	return c.store.Update([]string{found.Tube}, func(_ string, tube *taskstore.Tube) *taskstore.Tube {
		if tube == nil {
			return nil
		}
		if task := tube.Find(t.About, t.Person); task != nil {
			applyActs(task, t)
		}
		return tube
	})
}

// ofTube returns the tasks of one tube that a division's worklist has now.
func (c calls) ofTube(name, division string, now int64) (listed []Task, err error) {
	if !c.store.Available() {
		return nil, nil
	}
	tube, err := c.store.Tube(name)
	if tube == nil || err != nil {
		return nil, err
	}
	for i := range tube.Tasks {
		if task := c.detailed(name, &tube.Tasks[i]); task != nil && task.Since <= now && task.in(division) {
			listed = append(listed, *task)
		}
	}
	return listed, nil
}

// listHorizon is the first deadline of the tasks that have not begun yet.
func listHorizon(now int64) int64 { return now + callWithin.Milliseconds() + 1 }
