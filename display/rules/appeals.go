package rules

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/casework"
)

// MaxAppeals is how many open appeals a carrier accepts for one person.
const MaxAppeals = 8

// Appeal is an appeal with its answers.
type Appeal = casework.Appeal

// EachAppeal calls fn with the appeals of a shard, or of one person, until fn returns false.
func EachAppeal(r machine.Reader, of displaypb.Person, fn func(*Appeal) bool) {
	casework.EachAppeal(r, of, fn)
}

// AppealOf returns a person's appeal with the given id, or nil.
func AppealOf(r machine.Reader, p displaypb.Person, id displaypb.ID) (found *Appeal) {
	EachAppeal(r, p, func(a *Appeal) bool {
		if a.ID == id {
			found = a
		}
		return found == nil
	})
	return found
}

func (j *judge) appealed(f *displaypb.Appealed) (machine.Status, string) {
	switch {
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	case !j.text(f.Reference, 0, MaxSentence) || !j.text(f.Declarant, 0, MaxText) || !j.text(f.KeyID, 1, MaxText):
		return machine.Rejected, CodeText
	case len(f.Sealed) < 28 || len(f.Sealed) > j.maxNote():
		return machine.Rejected, CodeSealed
	}
	status, code, open := machine.Accepted, "", 0
	EachAppeal(j.r, f.Person, func(a *Appeal) bool {
		if a.ID == j.id {
			status = machine.Duplicate
		}
		if a.Closed == nil {
			open++
		}
		return true
	})
	if status == machine.Accepted && open >= MaxAppeals {
		status, code = machine.Rejected, CodeTooMany
	}
	return status, code
}

func (j *judge) appealAnswered(f *displaypb.AppealAnswered) (machine.Status, string) {
	a := AppealOf(j.r, f.Person, f.Appeal)
	if a == nil {
		return machine.Rejected, CodeAppealUnknown
	}
	if slices.Contains(a.Answers, *f) {
		return machine.Duplicate, ""
	}
	switch {
	case a.Closed != nil:
		return machine.Rejected, CodeAppealClosed
	case f.Outcome.String() == "unknown" || f.Outcome == 0 || !j.text(f.Reason, 1, MaxSentence) || !j.text(f.Operator, 1, MaxText) || !j.text(f.Approver, 0, MaxText):
		return machine.Rejected, CodeText
	case !j.time(f.At) || f.At < a.Since:
		return machine.Rejected, CodeTime
	case f.Outcome != displaypb.AppealWithdrawn && !IsDivision(f.Source) || f.Outcome == displaypb.AppealHandedOn && !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	case f.Outcome == displaypb.AppealAccepted && !TwoPeople(f.Operator, f.Approver):
		return machine.Rejected, CodeTwoPeople
	}
	return machine.Accepted, ""
}
