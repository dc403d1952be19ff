package rules

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/casework"
	"qianma/display/internal/store/signer"
)

// Bounds and states of a task.
const (
	MaxActs      = casework.MaxActs
	MaxTaskHours = casework.MaxTaskHours
	TaskOpen     = casework.TaskOpen
	TaskClaimed  = casework.TaskClaimed
	TaskReturned = casework.TaskReturned
	TaskMatched  = casework.TaskMatched
)

// TaskState is where a task stands.
type TaskState = casework.TaskState

// Task is a task with the officers' acts on it.
type Task = casework.Task

// TaskOf returns a task with its acts, even if it has none.
func TaskOf(r machine.Reader, about displaypb.ID, p displaypb.Person) *Task {
	return casework.TaskOf(r, about, p)
}

// EachLead calls fn with the leads of a list that a shard holds, until fn returns false.
func EachLead(r machine.Reader, list displaypb.ID, fn func(*Task) bool) {
	casework.EachLead(r, list, fn)
}

func (j *judge) lead(f *displaypb.Lead) (machine.Status, string) {
	switch {
	case f.List == displaypb.ID{}:
		return machine.Rejected, CodeListUnknown
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	case f.Hours == 0 || f.Hours > MaxTaskHours:
		return machine.Rejected, CodePeriod
	case !j.text(f.Operator, 1, MaxText) || !j.text(f.KeyID, 1, MaxText):
		return machine.Rejected, CodeText
	case len(f.Sealed) < 28 || len(f.Sealed) > j.maxNote():
		return machine.Rejected, CodeSealed
	case TaskOf(j.r, f.List, f.Person).Lead != nil: // a repeated lead is encrypted anew, so its id differs
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func (j *judge) followedUp(f *displaypb.FollowedUp) (machine.Status, string) {
	switch {
	case f.About == displaypb.ID{}:
		return machine.Rejected, CodeTaskUnknown
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !j.text(f.Operator, 1, MaxText) || signer.Blank(f.Operator) || !j.text(f.KeyID, 0, MaxText):
		return machine.Rejected, CodeText
	case len(f.Sealed) > 0 && len(f.Sealed) < 28 || len(f.Sealed) > j.maxNote() || f.Act == displaypb.Noted && len(f.Sealed) == 0:
		return machine.Rejected, CodeSealed
	case f.Act.String() == "unknown" || f.Act == displaypb.Returned && f.Returned.String() == "unknown":
		return machine.Rejected, CodeAct
	case f.Act == displaypb.HandedOn && !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	case f.Act == displaypb.Matched && (f.Match == displaypb.Person{} || f.Match == f.Person):
		return machine.Rejected, CodePerson
	case f.Act == displaypb.TakenOver && j.version <= versionNumbers: // release 0.2 would not count it
		return machine.Rejected, CodeTaskTaken
	}
	t := TaskOf(j.r, f.About, f.Person)
	if t.Repeats(f) {
		return machine.Duplicate, ""
	}
	if code := t.Refuses(f, j.latest-Skew.Milliseconds()); code != "" {
		return machine.Rejected, code
	}
	return machine.Accepted, ""
}
