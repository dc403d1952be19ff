package tasks

import (
	"sync"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	pb "qianma/middle-store/middlestorepb"
)

// taskKey identifies a task by its subject matter, such as a list or restriction, and its person.
type taskKey struct {
	about  displaypb.ID
	person displaypb.Person
}

// Activity collects notifications from the state machine, for three readers:
//
//   - Worklists ask which tasks have had an act since the last Survey read them. The stored state of every
//     other task is still right, so a query by state need not read those tasks again.
//   - The board takes the tasks that have changed.
//   - The follower takes the people whose records have changed.
type Activity struct {
	mu     sync.Mutex
	recent map[taskKey]bool // tasks with an act; true if it came after the latest survey began
	// missedActs means that recent is incomplete, so any task may have had an act. missedInSurvey means
	// that this happened after the latest survey began.
	missedActs, missedInSurvey bool
	// surveys counts the calls of end. While it stays the same, recent loses no act.
	surveys int

	unread core.Backlog[taskKey] // tasks that the board has yet to read

	touched       []uint32 // subjects of the people whose records have changed, for the follower
	missedTouches bool
}

// maxActs bounds Activity.recent. Five thousand officers reach a tenth of it during one survey.
const maxActs = 1 << 20

// Add notes that something was done about a task.
func (a *Activity) Add(about displaypb.ID, p displaypb.Person) {
	a.unread.Add(taskKey{about, p})
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.recent) >= maxActs {
		a.missedActs, a.missedInSurvey = true, true
		return
	}
	if a.recent == nil {
		a.recent = map[taskKey]bool{}
	}
	a.recent[taskKey{about, p}] = true
}

// Forget records that notifications were missed, so that all three readers assume that anything may have changed.
func (a *Activity) Forget() {
	a.unread.Lose()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.missedActs, a.missedInSurvey, a.missedTouches = true, true, true
}

// maxTouched bounds Activity.touched.
const maxTouched = 1 << 18

// Touch notes that a fact about a person was folded.
func (a *Activity) Touch(p displaypb.Person) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.touched) == maxTouched {
		a.missedTouches = true
		return
	}
	a.touched = append(a.touched, pb.PersonSubject(pb.PersonID(p)))
}

// takeTouched returns the subjects that were touched since the last call, and whether some are missing.
func (a *Activity) takeTouched() (subjects []uint32, missed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	subjects, missed = a.touched, a.missedTouches
	a.touched, a.missedTouches = nil, false
	return subjects, missed
}

// has reports whether something may have been done about a task.
func (a *Activity) has(k taskKey) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, ok := a.recent[k]
	return ok || a.missedActs
}

// mark returns the present moment, for isQuietSince.
func (a *Activity) mark() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.surveys
}

// isQuietSince reports whether a task has certainly had no act since a call of mark.
func (a *Activity) isQuietSince(k taskKey, mark int) bool { return !a.has(k) && a.mark() == mark }

// begin must be called before a survey reads anything. The survey will see all acts so far, so begin marks
// them for removal by end.
func (a *Activity) begin() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.missedInSurvey = false
	for k := range a.recent {
		a.recent[k] = false
	}
}

// end must be called once a survey's results are visible. It drops the acts that the survey has seen.
func (a *Activity) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.missedActs = a.missedInSurvey
	a.surveys++
	for k, since := range a.recent {
		if !since {
			delete(a.recent, k)
		}
	}
}
