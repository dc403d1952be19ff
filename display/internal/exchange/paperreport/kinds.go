// Package paperreport stores other provinces' tests that an officer enters from a paper report, with an
// approver.
//
// An entered test counts in a code like any other test, and is marked as entered. It never reaches a middle
// store, so it is not sent to peers. A voided test stays void, in whatever order the facts arrive.
package paperreport

import (
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

const (
	rulesVersion = 7 // the first version that has these kinds of fact

	maxAge    = 14 * retention.Day // of a swab when it is entered
	maxRecent = 32                 // entries of one document within maxAge
	maxPool   = 20
)

const (
	codeInvalid = "entered_test_invalid"
	codeTimes   = "entered_test_times"
	codeDiffers = "entered_test_differs"
	codeVoided  = "entered_test_voided"
	codeUnknown = "entered_test_unknown"
	codeTooMany = "too_many_entered_tests"
	codePeer    = "province_is_peer"
)

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.TestEntered]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Tests,
		Lifetime: func(f *displaypb.TestEntered) kinds.Lifetime { return kinds.From(f.At) },
		Mentions: func(f *displaypb.TestEntered) kinds.Mentions { return kinds.Mentions{Keys: []string{f.Test.Report}} },
		Judge:    validateEntry,
		Fold: func(c kinds.Change, f *displaypb.TestEntered) {
			stored.Add(c.Tx, f.Person, stored.TagEntered, c.ID[:], stored.Dated(f.At, c.Fact))
		},
		Approval: &kinds.Approval[*displaypb.TestEntered]{
			Role:    access.Approver,
			Names:   func(f *displaypb.TestEntered) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.TestEntered) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.TestEntered) kinds.Summary {
			return summarize("entered_test", f.Test, f.Source, f.Test.Report)
		},
		Refusals: []machine.Refusal{
			{Code: codeInvalid, Message: "the test's province, outcome or pool cannot be", Fix: "send the code of another province, such as 440000, negative or positive, and a pool from 1 to 20"},
			{Code: codeTimes, Message: "the swab is over 14 days old, the report is older than the swab, or a time is missing or in the future", Fix: "send sampled_at and reported_at as the report states them"},
			{Code: codeDiffers, Message: "a test with this time of sampling is entered already, and says something else", Fix: "void that one first; GET /v1/record shows it"},
			{Code: codeVoided, Message: "this test was entered and voided, and stays void", Fix: "if the void was a mistake, enter it with evidence that says so"},
			{Code: codeTooMany, Message: "32 tests of this person were entered within 14 days, which is the most", Fix: "have the person tested here"},
			{Code: codePeer, Message: "this province is a peer, and states its tests itself", Fix: "declare the person's arrival from there: POST /v1/arrivals"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.EnteredTestVoided]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Tests,
		Lifetime: func(f *displaypb.EnteredTestVoided) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Mentions: func(f *displaypb.EnteredTestVoided) kinds.Mentions {
			return kinds.Mentions{Texts: []*string{&f.Evidence}, Keys: []string{f.Test.Report}}
		},
		Export: kinds.InRecord[*displaypb.EnteredTestVoided](stored.TagEnteredVoid),
		Judge:  validateVoid,
		Fold: func(c kinds.Change, f *displaypb.EnteredTestVoided) {
			stored.Add(c.Tx, f.Person, stored.TagEnteredVoid, c.ID[:], stored.Dated(f.At, c.Fact))
		},
		Approval: &kinds.Approval[*displaypb.EnteredTestVoided]{
			Role:    access.Approver,
			Names:   func(f *displaypb.EnteredTestVoided) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.EnteredTestVoided) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.EnteredTestVoided) kinds.Summary {
			return summarize("entered_test_void", f.Test, f.Source, f.Evidence)
		},
		Refusals: []machine.Refusal{
			{Code: codeUnknown, Message: "no such test of this person was entered", Fix: "send its tube as GET /v1/record shows it; one that was entered at the other carrier a moment ago is on its way"},
		},
	}),
}

func validateEntry(c *kinds.Command, f *displaypb.TestEntered) (machine.Status, string) {
	t := f.Test
	if code := checkSigned(t.Report, f.Source, f.Operator, f.Approver); code != "" {
		return machine.Rejected, code
	}
	isOtherProvince := protocol.IsProvince(t.Province) && t.Province != protocol.ProvinceOf(f.Source)
	switch {
	case !isOtherProvince || t.Pool < 1 || t.Pool > maxPool:
		return machine.Rejected, codeInvalid
	case t.SampledAt < f.At-maxAge || t.ReportedAt < t.SampledAt || t.ReportedAt > f.At+rules.Skew.Milliseconds():
		return machine.Rejected, codeTimes
	}
	all := storedEntries(c, f.Person)
	same := slices.IndexFunc(all, func(e Entry) bool { return e.Test == t })
	switch {
	case same >= 0 && all[same].Voided:
		return machine.Rejected, codeVoided
	case same >= 0:
		return machine.Duplicate, ""
	case slices.ContainsFunc(all, func(e Entry) bool { return !e.Voided && e.Test.SampledAt == t.SampledAt }):
		return machine.Rejected, codeDiffers
	}
	recent := slices.DeleteFunc(all, func(e Entry) bool { return e.At < f.At-maxAge })
	if len(recent) >= maxRecent {
		return machine.Rejected, codeTooMany
	}
	return machine.Accepted, ""
}

func validateVoid(c *kinds.Command, f *displaypb.EnteredTestVoided) (machine.Status, string) {
	if code := checkSigned(f.Evidence, f.Source, f.Operator, f.Approver); code != "" {
		return machine.Rejected, code
	}
	if slices.ContainsFunc(storedEntries(c, f.Person), func(e Entry) bool { return e.Test == f.Test && e.Voided }) {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

// checkSigned validates a decision's evidence, office and signers. It returns an error code, or "".
func checkSigned(evidence, source, operator, approver string) (code string) {
	switch {
	case signer.Blank(evidence) || rules.Length(evidence) > rules.MaxSentence:
		return rules.CodeText
	case signer.Blank(operator) || max(rules.Length(operator), rules.Length(approver)) > rules.MaxText:
		return rules.CodeText
	case !rules.IsDivision(source):
		return rules.CodeDivision
	}
	return ""
}

func summarize(kind string, t displaypb.ReportedTest, source, evidence string) kinds.Summary {
	tube := TubeOf(t)
	return kinds.Summary{
		Kind: kind, Tube: tube.Tube, Reason: tube.OutcomeName(), Reference: "1:" + tube.PoolName(),
		From: kinds.Time(t.SampledAt), Until: kinds.Time(t.ReportedAt), Source: source, Evidence: evidence,
	}
}
