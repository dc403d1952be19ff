package rules

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// MaxJoins is how many links a carrier accepts for one document, including undone links.
const MaxJoins = 64

// checkTwoPersonDecision validates a decision's evidence, office, time and signers. It returns an error code, or "".
func (j *judge) checkTwoPersonDecision(evidence, source string, at int64, operator, approver string) string {
	switch {
	case !j.text(evidence, 1, MaxSentence):
		return CodeText
	case !IsDivision(source):
		return CodeDivision
	case !j.time(at):
		return CodeTime
	}
	return j.checkSigners(operator, approver, "", 0)
}

func (j *judge) joined(f *displaypb.Joined) (machine.Status, string) {
	if !stored.Ordered(f.Person, f.Other) {
		return machine.Rejected, CodeJoin
	}
	if code := j.checkTwoPersonDecision(f.Evidence, f.Source, f.At, f.Operator, f.Approver); code != "" {
		return machine.Rejected, code
	}
	a, b, id := stored.RecordOf(j.r, f.Person), stored.RecordOf(j.r, f.Other), stored.JoinID(*f, j.id)
	switch {
	case a.Has(stored.TagJoined, id[:]):
		return machine.Duplicate, ""
	case max(a.Count(stored.TagJoined), b.Count(stored.TagJoined)) >= MaxJoins:
		return machine.Rejected, CodeTooMany
	}
	return machine.Accepted, ""
}

func (j *judge) parted(f *displaypb.Parted) (machine.Status, string) {
	switch {
	case !stored.Ordered(f.Person, f.Other):
		return machine.Rejected, CodeJoin
	case !stored.Ascending(f.Joins, MaxNamed):
		return machine.Rejected, CodeNoNames
	}
	if code := j.checkTwoPersonDecision(f.Evidence, f.Source, f.At, f.Operator, f.Approver); code != "" {
		return machine.Rejected, code
	}
	rec := stored.RecordOf(j.r, f.Person)
	status, code := machine.Duplicate, ""
	for _, id := range f.Joins {
		if !rec.HasEnding(stored.TagParted, id, f.Acceptance) {
			status = machine.Accepted
		}
		if !rec.Has(stored.TagJoined, id[:]) {
			code = CodeJoinNotHereYet
		}
	}
	if status == machine.Duplicate {
		code = ""
	}
	return status, code
}

func (j *judge) discharged(f *displaypb.Discharged) (machine.Status, string) {
	if !j.text(f.Tube, 4, MaxText) || f.SampledAt < epoch || f.SampledAt > j.latest {
		return machine.Rejected, CodeTest
	}
	if code := j.checkTwoPersonDecision(f.Evidence, f.Source, f.At, f.Operator, f.Approver); code != "" {
		return machine.Rejected, code
	}
	rec, tests := stored.RecordOf(j.r, f.Person), stored.DischargedTests(f)
	if f.Findings == "" {
		tests = tests[:1] // the swab
	}
	switch {
	case !slices.ContainsFunc(tests, func(test displaypb.ID) bool { return !rec.HasEnding(stored.TagDischarged, test, f.Acceptance) }):
		return machine.Duplicate, ""
	case rec.Count(stored.TagDischarged)+rec.Count(stored.TagAccepted) >= MaxRestrictions:
		return machine.Rejected, CodeTooMany
	}
	return machine.Accepted, ""
}
