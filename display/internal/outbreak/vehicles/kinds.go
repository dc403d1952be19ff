package vehicles

import (
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/rules"
)

const (
	rulesVersion    = 7
	maxCrew         = 3
	maxTerm         = 14 * retention.Day
	maxAgreedPasses = 30 // a person who has agreed to this many unexpired passes cannot apply for another
)

const (
	codeDates   = "vehicle_dates"
	codeCrew    = "vehicle_crew"
	codeUnknown = "vehicle_unknown"
	codeEnded   = "vehicle_ended"
	codeWaits   = "vehicle_awaits_crew"
	codeOwn     = "vehicle_own"
	codeTooMany = "too_many_vehicles"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.VehicleApplied]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Travel,
		Lifetime: func(f *displaypb.VehicleApplied) kinds.Lifetime {
			return kinds.From(f.At).ErasedWithAny(f.Crew).NeededUntil(f.Until)
		},
		Judge: validateApplied, Fold: foldApplied,
		Refusals: []machine.Refusal{
			{Code: codeDates, Message: "the pass is not for 1 to 14 days, is over, or begins more than 14 days from now", Fix: "give its first and its last day, as 2022-04-20"},
			{Code: codeCrew, Message: "the crew is not one to three different people", Fix: "name each once"},
			{Code: codeEnded, Message: "this pass is revoked, withdrawn or over, and stays so", Fix: "apply for one with other dates or another crew"},
			{Code: codeTooMany, Message: "the applicant has agreed to 30 passes that are not past their last day", Fix: "have the county's office apply"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.VehicleDecided]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Travel,
		Lifetime: func(f *displaypb.VehicleDecided) kinds.Lifetime {
			return kinds.From(f.At).ErasedWithAny(f.Crew).NeededUntil(f.Until)
		},
		Judge: validateDecided,
		Fold: func(c kinds.Change, f *displaypb.VehicleDecided) {
			c.Tx.Set(key(tablePasses, f.Pass[:], c.ID[:]), c.Fact)
		},
		Refusals: []machine.Refusal{
			{Code: codeUnknown, Message: "no such pass is held here, or the person is not of its crew", Fix: "check both; if the pass is new, repeat in a moment"},
			{Code: codeWaits, Message: "not all of the crew have agreed, so nothing is approved", Fix: "have each agree on their phone, or at the office"},
			{Code: codeOwn, Message: "you cannot approve this vehicle pass: you entered the application or an agreement, are in the crew, act for a crew member, or issued a crew member's sign-in code", Fix: "have another approver decide"},
		},
	}),
}

func validateApplied(c *kinds.Command, f *displaypb.VehicleApplied) (machine.Status, string) {
	existing := passOf(c, f.Pass)
	switch n := len(f.Crew); {
	case n == 0 || n > maxCrew || int(f.Member) > n:
		return machine.Rejected, codeCrew
	case !rules.IsDivision(f.Office):
		return machine.Rejected, rules.CodeDivision
	case rules.Length(f.Operator) > rules.MaxText:
		return machine.Rejected, rules.CodeText
	case f.Until <= max(f.From, c.Now) || f.Until > f.From+maxTerm || f.From > c.Now+maxTerm:
		return machine.Rejected, codeDates
	case existing.endState(c.Now) != "":
		return machine.Rejected, codeEnded
	case existing.VehicleApplied != nil && existing.findAct(agreed, f.Member) != nil:
		return machine.Duplicate, ""
	case f.Member != 0 && countAgreements(c, f.Crew[f.Member-1]) >= maxAgreedPasses:
		return machine.Rejected, codeTooMany
	}
	return machine.Accepted, ""
}

// countAgreements counts the unexpired passes that a person has agreed to. Being named by another applicant does not count.
func countAgreements(c *kinds.Command, person displaypb.ID) (n int) {
	for _, p := range passesOfMember(c, person) {
		if p.Until > c.Now && p.findAct(agreed, p.member(person)) != nil {
			n++
		}
	}
	return n
}

func validateDecided(c *kinds.Command, f *displaypb.VehicleDecided) (machine.Status, string) {
	p := passOf(c, f.Pass)
	byOffice := f.Act == approved || f.Act == revoked
	byCrew := f.Act == agreed || f.Act == withdrawn
	advancesPass := f.Act == agreed || f.Act == approved
	bySameOperator := func(x *displaypb.VehicleDecided) bool { return !signer.TwoPeople(x.Operator, f.Operator) }
	switch {
	case p.VehicleApplied == nil:
		return machine.Rejected, codeUnknown
	case byOffice != (f.Member == 0) || int(f.Member) > len(p.Crew): // members count from 1, and 0 is the office
		return machine.Rejected, codeUnknown
	case !byOffice && !byCrew:
		return machine.Rejected, rules.CodeMalformed
	case f.Until != p.Until || !slices.Equal(f.Crew, p.Crew):
		return machine.Rejected, rules.CodeMalformed
	case rules.Length(f.Operator) > rules.MaxText, byOffice && signer.Blank(f.Operator):
		return machine.Rejected, rules.CodeText
	case advancesPass && p.endState(c.Now) != "":
		return machine.Rejected, codeEnded
	case p.findAct(f.Act, f.Member) != nil:
		return machine.Duplicate, ""
	case f.Act == approved && p.state(c.Now) == awaitsCrew:
		return machine.Rejected, codeWaits
	case f.Act == approved && slices.ContainsFunc(p.acts, bySameOperator):
		return machine.Rejected, codeOwn
	}
	return machine.Accepted, ""
}
