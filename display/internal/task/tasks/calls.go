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

const (
	// numberEnd follows the printed number in a code that nucleic has made for a site's tube, or for a rejected positive.
	numberEnd = "-"
	// maxTubesOfNumber is how many such codes a search reads.
	maxTubesOfNumber = 1000
)

// calls gives requests access to the stored tasks of positive tubes. While the store is unavailable it
// finds no tasks, and Gaps reports that.
type calls struct {
	office *office.Office
	store  *taskstore.Store
}

// applyActs sets a stored task's queue, deadline and Closed from the acts in t, and adds to its Gates. A task that
// is done is closed, except that a member of a pool is called again if their retest is late or gave no
// usable result.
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
	if task.Queue.Kind != KindStray {
		for _, division := range append([]string{task.Home, task.Lives}, acts.HandedTo...) {
			if division != "" && !slices.Contains(task.Gates, division) {
				task.Gates = append(task.Gates, division)
			}
		}
	}
}

func summarize(t *rules.Task) *taskstore.Acts {
	return &taskstore.Acts{State: uint8(t.State), Division: t.Division, DoneAt: t.DoneAt, HandedTo: HandedTo(t)}
}

// queuedTask builds a Task, without details, from its key in the store's index of worklists.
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
	task.Details.NoSwab, task.Details.Lab = stored.Lab != "", stored.Lab
	if task.Kind == KindStray && stored.Lab == "" {
		task.Details.SwabTooOld = stored.Since-stored.SampledAt >= findingLasts(c.office.RuleSets.Active(c.office.Now()))
	}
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

// find returns the stored task of a positive tube, or nil, as Source.Find does.
func (c calls) find(t *rules.Task) (*Task, error) {
	found, err := c.locate(t)
	if found == nil {
		return nil, err
	}
	return c.detailed(found.Tube, &found.Task), nil
}

// noteActs applies new acts to the stored task at once, so that an officer sees the effect of their own
// act. The follower reads the whole tube again later.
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
			enterByTasks(tube, c.office.Now())
		}
		return tube
	})
}

// ofTube returns the tasks that a division's worklist has now for the tubes with a code or a printed number.
func (c calls) ofTube(name, division string, now int64) (listed []Task, err error) {
	if !c.store.Available() {
		return nil, nil
	}
	names, err := c.store.Beginning(name+numberEnd, maxTubesOfNumber)
	if err != nil {
		return nil, err
	}
	tubes, err := c.store.Tubes(append(names, name))
	for code, tube := range tubes {
		for i := range tube.Tasks {
			if task := c.detailed(code, &tube.Tasks[i]); task != nil && task.Since <= now && task.in(division) {
				listed = append(listed, *task)
			}
		}
	}
	return listed, err
}

// listHorizon returns the deadline from which stored tasks are not listed yet. A task begins callWithin
// before its deadline, so these tasks lie in the future.
func listHorizon(now int64) int64 { return now + callWithin.Milliseconds() + 1 }
