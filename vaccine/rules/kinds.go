package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

// kind declares a kind of fact. All kinds are folded alike.
type kind struct {
	machine.Kind
	// check validates a fact's own fields. It returns an error code, or "" if they are valid.
	check func(f *vaccinepb.Fact, at int64) string
	// judge validates a new fact against the person's records.
	judge func(records []vaccinepb.Record, f *vaccinepb.Fact, command []byte) machine.Decision
}

var kinds = machine.MustKinds(
	[]machine.Refusal{
		{Code: CodeMalformed, Message: "the row is not a fact of the contract", Fix: "send what /openapi.yaml describes"},
		{Code: CodeUnsupported, Message: "this kind of fact is not known here yet", Fix: "send it again when the upgrade is over"},
		{Code: CodeInvalid, Message: "a field is empty, too long or out of range", Fix: "product, batch and site have 1 to 64 bytes, operator at most 64, dose is 1 to 20; another vaccine than COVID-19's needs no batch or dose, and its product has at most 200 bytes; a correction needs operator and a reason of at most 300 characters"},
		{Code: CodeFutureDay, Message: "the day or time has not come yet", Fix: "check the calendar and the clock of the machine that sends"},
		retention.Erased,
		{Code: CodeTooMany, Message: "this person has as many records as one may have", Fix: "look at the person's doses: somebody else's may have been sent under this document"},
	},
	&kind{check: checkDose, judge: decideDose, Kind: machine.Kind{
		Number: uint8(vaccinepb.KindDoseGiven), Name: vaccinepb.KindDoseGiven.String(), Signers: machine.OnePerson, Retention: machine.Forever,
		Refusals: []machine.Refusal{
			{Code: CodeTooEarly, Message: "the day is before any vaccine was given", Fix: "check the year"},
			{Code: CodeOtherDose, Message: "another record of this dose number says otherwise", Fix: "compare both with the paper, and correct the wrong one"},
			{Code: CodeDoseVoided, Message: "this dose was voided by a correction", Fix: "if it was given after all, send the row again with revision one higher"},
		},
	}},
	&kind{check: checkCorrected, judge: decideCorrected, Kind: machine.Kind{
		Number: uint8(vaccinepb.KindCorrected), Name: vaccinepb.KindCorrected.String(), Signers: machine.OnePerson, Retention: machine.Forever,
		Refusals: []machine.Refusal{
			{Code: CodeUnknownFact, Message: "the fact to correct is not held here for this person", Fix: "read the person's doses and name one of the ids shown; if it went through the other carrier a moment ago, try again"},
		},
	}},
	&kind{check: checkImmunised, judge: decideDose, Kind: machine.Kind{
		Number: uint8(vaccinepb.KindImmunised), Name: vaccinepb.KindImmunised.String(), Since: VersionImmunised, Signers: machine.OnePerson, Retention: machine.Forever,
		Refusals: []machine.Refusal{
			{Code: CodeRepeated, Message: "another record has this vaccine on this day, with another batch or site; both are kept, and count as one dose", Fix: "compare both with the paper, and correct the wrong one"},
		},
	}},
	&kind{check: checkCorrected, judge: decideCorrected, Kind: machine.Kind{
		Number: uint8(vaccinepb.KindRetracted), Name: vaccinepb.KindRetracted.String(), Since: VersionImmunised, Signers: machine.OnePerson, Retention: machine.Forever,
	}},
)

// Codes lists every code that a row can carry.
var Codes = kinds.Codes()

// Explain returns the message and fix for a code, or nil if the code is not in Codes.
func Explain(code string) *problem.Problem { return kinds.Explain(code) }
