// Package casework computes the state of a task or an appeal from its facts, which may have arrived in any
// order. It reads one shard and writes nothing.
//
// A task is work that an officer must do about one person. It is either a lead, which is a list's row with
// a telephone number but no document, or a follow-up, such as a call to a restricted person. A lead is
// identified by its list and telephone, so a row that is sent twice is one lead.
//
// An act is something that an officer did about a task. Acts are stored under the task's key, and replayed
// in the order of their times on every read. For example:
//
//	time   fact                  State        Division
//	09:00  lead for county A     TaskOpen     A
//	09:10  claimed in A          TaskClaimed  A
//	09:30  handed on to B        TaskOpen     B  (the deadline restarts)
//	09:35  claimed in A          TaskOpen     B  (made during a partition, and ignored)
//	10:00  claimed in B          TaskClaimed  B
//	10:20  matched to a person   TaskMatched  B  (final)
package casework

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

const (
	// MaxActs is the number of acts from which a carrier refuses further acts on a task.
	MaxActs = 64
	// MaxTaskHours bounds how long an officer has for a lead.
	MaxTaskHours = 14 * 24
	// Skew is how far clocks may be apart.
	Skew = 5 * time.Minute
	// ClaimLasts is how long after a task's last act its claim blocks other officers, in milliseconds.
	ClaimLasts = int64(24 * time.Hour / time.Millisecond)
)

// secondIDOffset is where the second id begins in a key, behind the table's prefix and the first id.
// The second id is the person in a task's key, and the appeal in an appeal's key.
const secondIDOffset = 1 + len(displaypb.ID{})

// Error codes for an act that is refused.
const (
	CodeTaskUnknown = "task_unknown"
	CodeTaskClosed  = "task_closed"
	CodeTaskTaken   = "task_taken"
	CodeNotInCharge = "not_in_charge"
	CodeAct         = "act_invalid"
	CodeTooMany     = "too_many"
)

// TaskState is where a task stands.
type TaskState uint8

const (
	TaskOpen     TaskState = iota // nobody is in charge
	TaskClaimed                   // an officer is in charge
	TaskReturned                  // the lead was closed without finding anybody
	TaskMatched                   // the lead's person was identified
)

// Task is a task's facts, and the state that follows from them.
type Task struct {
	Person displaypb.Person // for a lead, the pseudonym of the telephone
	About  displaypb.ID     // the lead's list, or the restriction or test to follow up
	Lead   *displaypb.Lead  // nil if the task is not a lead, or the lead has not arrived
	Acts   []displaypb.FollowedUp

	State    TaskState
	Operator string // the officer in charge
	Division string // responsible for the task; "" means where the person lives
	Since    int64  // when Division became responsible
	Returned displaypb.ReturnReason
	Match    displaypb.Person
	DoneAt   int64 // when Division completed the task, or 0
	handedOn bool
}

// Due returns the deadline for matching a lead. t.Lead must not be nil.
func (t *Task) Due() int64 { return t.Since + int64(t.Lead.Hours)*time.Hour.Milliseconds() }

// addFact adds an encoded lead or act to the task. If a lead was sent twice, the earlier row is kept.
func (t *Task) addFact(fact []byte) {
	switch f, _ := displaypb.Decode(fact); f := f.(type) {
	case *displaypb.Lead:
		if t.Lead == nil || cmp.Or(cmp.Compare(f.At, t.Lead.At), bytes.Compare(displaypb.Append(nil, f), displaypb.Append(nil, t.Lead))) < 0 {
			t.Lead = f
		}
	case *displaypb.FollowedUp:
		t.Acts = append(t.Acts, *f)
	}
}

// computeState sorts the acts by time, and replays them to set the task's state. A match is final: later
// acts are ignored.
func (t *Task) computeState() {
	if t.Lead != nil {
		t.Division, t.Since = t.Lead.Division, t.Lead.At
	}
	slices.SortFunc(t.Acts, func(action, y displaypb.FollowedUp) int {
		return cmp.Or(cmp.Compare(action.At, y.At), cmp.Compare(action.Act, y.Act), bytes.Compare(displaypb.Append(nil, &action), displaypb.Append(nil, &y)))
	})
	for _, action := range t.Acts {
		switch act := action.Act; {
		case t.isFromFormerDivision(&action):
		case act == displaypb.Claimed || act == displaypb.TakenOver:
			if t.State != TaskReturned {
				t.State, t.Operator = TaskClaimed, action.Operator
			}
		case act == displaypb.HandedOn:
			t.State, t.Operator, t.Division, t.Since = TaskOpen, "", action.Division, max(t.Since, action.At)
			t.DoneAt, t.handedOn = 0, true
		case act == displaypb.Returned:
			t.State, t.Returned = TaskReturned, action.Returned
		case act == displaypb.Matched:
			t.State, t.Match, t.Operator = TaskMatched, action.Match, action.Operator
			return
		case act == displaypb.Done:
			t.State, t.Operator, t.DoneAt = TaskOpen, "", action.At
		}
	}
}

// isFromFormerDivision reports whether an act was made in a division from which the task had already been
// handed on. That can happen during a partition. Such acts are ignored, except for handovers and matches.
func (t *Task) isFromFormerDivision(action *displaypb.FollowedUp) bool {
	if !t.handedOn || action.Act == displaypb.HandedOn || action.Act == displaypb.Matched {
		return false
	}
	return action.Division != "" && action.Division != t.Division
}

// TaskOf reads a task. It never returns nil: a task without facts is open.
func TaskOf(r machine.Reader, about displaypb.ID, p displaypb.Person) *Task {
	t := &Task{Person: p, About: about}
	prefix := stored.TaskPrefix(about, p)
	r.Scan(prefix, stored.After(prefix), func(_, value []byte) bool {
		t.addFact(value)
		return true
	})
	t.computeState()
	return t
}

// EachLead calls fn with the leads of a list that a shard holds, until fn returns false.
func EachLead(r machine.Reader, list displaypb.ID, fn func(*Task) bool) {
	t, more := &Task{}, true
	emit := func() {
		if t.Lead != nil {
			t.computeState()
			more = fn(t)
		}
	}
	prefix := append([]byte{stored.SpaceTask}, list[:]...)
	r.Scan(prefix, stored.After(prefix), func(key, value []byte) bool {
		if p := displaypb.Person(key[secondIDOffset:]); p != t.Person {
			emit()
			if !more {
				return false
			}
			t = &Task{Person: p, About: list}
		}
		t.addFact(value)
		return true
	})
	if more {
		emit()
	}
}

// Repeats reports whether the act f would leave the task unchanged, and is therefore taken as a resent request.
func (t *Task) Repeats(f *displaypb.FollowedUp) bool {
	sameOperator := f.Operator == t.Operator
	switch f.Act {
	case displaypb.Claimed, displaypb.TakenOver:
		return sameOperator && t.State == TaskClaimed
	case displaypb.HandedOn:
		return t.State == TaskOpen && t.DoneAt == 0 && len(t.Acts) > 0 && f.Division == t.Division
	case displaypb.Returned:
		return sameOperator && t.State == TaskReturned && f.Returned == t.Returned
	case displaypb.Matched:
		return t.State == TaskMatched && f.Match == t.Match
	case displaypb.Done:
		justDone := t.DoneAt != 0 && f.At-t.DoneAt <= Skew.Milliseconds() // later the task may be due again
		return t.State == TaskOpen && justDone && t.Acts[len(t.Acts)-1].Operator == f.Operator
	}
	raw := displaypb.Append(nil, f)
	return slices.ContainsFunc(t.Acts, func(action displaypb.FollowedUp) bool { return bytes.Equal(displaypb.Append(nil, &action), raw) })
}

// Refuses returns the error code for an act that the task's state does not allow, or "" if f is allowed.
func (t *Task) Refuses(f *displaypb.FollowedUp, now int64) string {
	ofLead := f.Act == displaypb.Returned || f.Act == displaypb.Matched
	handsOn := f.Act == displaypb.HandedOn // allowed without a claim, and for a returned lead
	claimedByOther := t.State == TaskClaimed && f.Operator != t.Operator
	switch {
	case ofLead && t.Lead == nil:
		return CodeTaskUnknown
	case t.Lead != nil && f.Act == displaypb.Done:
		return CodeAct
	case t.State == TaskMatched, t.State == TaskReturned && !handsOn:
		return CodeTaskClosed
	case len(t.Acts) >= MaxActs:
		return CodeTooMany
	case t.isFromFormerDivision(f), f.Act == displaypb.Claimed && t.hasActiveClaim(now):
		return CodeTaskTaken
	case f.Act == displaypb.Claimed, f.Act == displaypb.TakenOver: // the handler has checked who may take over
	case claimedByOther, t.State == TaskOpen && !handsOn:
		return CodeNotInCharge
	}
	return ""
}

// hasActiveClaim reports whether the task has a claim that still blocks other officers.
func (t *Task) hasActiveClaim(now int64) bool {
	return t.State == TaskClaimed && now <= t.Acts[len(t.Acts)-1].At+ClaimLasts
}
