package tasks

import (
	"cmp"
	"slices"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// The states of a tube whose result is not negative. See docs/office/positives.md.
const (
	stateStray          = "stray"
	stateAwaitingCall   = "awaiting_call"
	stateReturned       = "returned"
	stateAwaitingSwab   = "awaiting_swab"
	stateAwaitingRetest = "awaiting_retest"
	stateCalled         = "called"
	stateSettled        = "settled"
	stateVoided         = "voided"
)

// ledgerStates has the most pressing state first. A tube is in the first state that any of its people is in.
var ledgerStates = []string{
	stateStray, stateAwaitingCall, stateReturned, stateAwaitingSwab, stateAwaitingRetest, stateCalled, stateSettled, stateVoided,
}

// hasDeadline reports whether a tube is overdue after callWithin in a state.
func hasDeadline(state string) bool { return state == stateStray || state == stateAwaitingCall }

// comparePressing orders entries by state, and then by age.
func comparePressing(a, b taskstore.Entry) int {
	byState := cmp.Compare(slices.Index(ledgerStates, a.State), slices.Index(ledgerStates, b.State))
	return cmp.Or(byState, cmp.Compare(a.Since, b.Since), cmp.Compare(a.Division, b.Division))
}

func newEntry(state, division string, since int64) taskstore.Entry {
	return taskstore.Entry{Account: taskstore.Account{Division: division, State: state}, Since: since}
}

// entryWithoutSwabs is for a tube of which nucleic names neither a swab nor an unmatched result. Then no result
// stands, unless nucleic has yet to get it.
func entryWithoutSwabs(tube *taskstore.Tube, province string, now int64) taskstore.Entry {
	if now-tube.ChangedAt < freshFor.Milliseconds() {
		return newEntry(stateAwaitingSwab, province, tube.ReportedAt)
	}
	return newEntry(stateVoided, province, tube.ReportedAt)
}

// stateOfSwab returns the state of a swab that has no task.
func stateOfSwab(swab *pb.Swab, e *code.Evaluation) string {
	if swab.Person == (pb.PersonID{}) || indexOfPositive(swab, e) >= 0 {
		return stateSettled
	}
	for i, test := range e.Input.Tests {
		if e.Person.Tubes[i].Tube != swab.Tube || test.Outcome != colour.OutcomeInconclusive {
			continue
		}
		if !e.Input.Outbreaks.NoCovid && e.Rules.Colours(e.Input.Tests, i, e.Input.Now) {
			return stateAwaitingRetest
		}
		return stateSettled
	}
	return stateVoided
}

// enterBySwab keeps the most pressing state of the tube's swabs. It holds unless the tube has tasks.
func (r *reading) enterBySwab(state, division string) {
	if entry := newEntry(state, division, r.ReportedAt); !r.hasSwabs || comparePressing(entry, r.Entry) < 0 {
		r.Entry, r.hasSwabs = entry, true
	}
}

// enterByTasks gives a tube with tasks the state and division of its most pressing task. It schedules a read for
// when a task begins, which changes the state.
func enterByTasks(tube *taskstore.Tube, now int64) {
	entered := false
	for i := range tube.Tasks {
		stored := &tube.Tasks[i]
		if kind := stored.Queue.Kind; kind == KindNonresident || kind == KindHousehold { // the tube counts for the county that calls
			continue
		}
		task := queuedTask(stored.Queue, stored.Position)
		if entry := entryOf(&task, stored.Closed, tube.ReportedAt, now); !entered || comparePressing(entry, tube.Entry) < 0 {
			tube.Entry, entered = entry, true
		}
		if task.Since > now {
			tube.NextRead = min(tube.NextRead, task.Since)
		}
	}
}

// entryOf returns the entry that one task gives its tube.
func entryOf(task *Task, closed bool, reportedAt, now int64) taskstore.Entry {
	state := stateOfTask(task, closed, now)
	if hasDeadline(state) {
		return newEntry(state, task.Division, task.Since)
	}
	return newEntry(state, task.Division, reportedAt)
}

func stateOfTask(task *Task, closed bool, now int64) string {
	// A task that was copied from the leader may begin in this display's future, because clocks differ.
	hasBegun := task.Since <= now || task.Kind == KindPositive
	isOpen := !closed && hasBegun
	switch {
	case isOpen && task.State == rules.TaskReturned:
		return stateReturned
	case isOpen && task.Kind == KindStray:
		return stateStray
	case isOpen:
		return stateAwaitingCall
	case task.Kind == KindPool:
		return stateAwaitingRetest
	case task.Kind != KindStray:
		return stateCalled
	case closed:
		return stateSettled
	}
	return stateAwaitingSwab
}
