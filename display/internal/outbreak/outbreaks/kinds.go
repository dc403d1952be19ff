package outbreaks

import (
	"fmt"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/rules"
)

const (
	shard        = 0
	rulesVersion = 7 // the first version of the rules with these kinds of fact

	lengthMax   = 90 * retention.Day
	diseasesMax = 64
)

// The acts of a decision.
const (
	actDeclared = "declared"
	actRenewed  = "renewed"
	actEnded    = "ended"
)

const (
	CodeDiseaseUnknown = "disease_unknown"
	CodeNone           = "no_outbreak"

	codeInvalid        = "disease_invalid"
	codeEditionChanged = "disease_changed"
	codeTerritory      = "outbreak_territory"
	codeTimes          = "outbreak_times"
	codeExists         = "outbreak_exists"
	codeChanged        = "outbreak_changed"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.DiseasePublished]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateEdition,
		Fold:  func(c kinds.Change, f *displaypb.DiseasePublished) { fold(c, editionPrefix(f.Disease)) },
		Approval: &kinds.Approval[*displaypb.DiseasePublished]{
			Role:    access.Operator,
			Names:   func(f *displaypb.DiseasePublished) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(kinds.Lookup, *displaypb.DiseasePublished) []string { return []string{kinds.Province} },
		},
		Summary: func(f *displaypb.DiseasePublished) kinds.Summary {
			return kinds.Summary{Kind: "disease", Disease: f.Disease, RuleSet: fmt.Sprint(f.Disease, "@", f.Edition)}
		},
		Refusals: []machine.Refusal{
			{Code: codeInvalid, Message: "the disease's file has faults, or gives a code or word a second meaning; or 64 diseases are published", Fix: "qianma disease publish --dry-run names every fault"},
			{Code: codeEditionChanged, Message: "another version of the disease was published since this one was proposed", Fix: "compare the file with qianma disease show, and publish it again"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.OutbreakDecided]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateDecision,
		Fold:  func(c kinds.Change, f *displaypb.OutbreakDecided) { fold(c, decisionPrefix(f.Disease, f.Division)) },
		Approval: &kinds.Approval[*displaypb.OutbreakDecided]{
			Role:    access.Approver,
			Names:   func(f *displaypb.OutbreakDecided) (string, *string) { return f.Operator, &f.Approver },
			Offices: officesOf,
		},
		Summary: func(f *displaypb.OutbreakDecided) kinds.Summary {
			kind := map[string]string{actDeclared: "outbreak", actRenewed: "outbreak_renewal", actEnded: "outbreak_end"}[f.Act]
			return kinds.Summary{Kind: kind, Disease: f.Disease, Scope: f.Division, Reason: f.Reason, Source: f.Source, Until: kinds.Time(f.Until)}
		},
		Refusals: []machine.Refusal{
			{Code: CodeDiseaseUnknown, Message: "no such disease is published", Fix: "qianma disease list shows the ids; COVID-19 has restrictions in the place of measures"},
			{Code: codeTerritory, Message: "an outbreak's territory is the province, a city or a county, within the office that decides", Fix: "name it by its code of six digits; declare several counties one by one"},
			{Code: codeTimes, Message: "the outbreak's end is missing, has passed, is more than 90 days ahead, or is no later than the end that it renews", Fix: "let it end within 90 days, and renew it before then if it is still needed"},
			{Code: codeExists, Message: "this disease is declared for this division already", Fix: "renew it, or end it"},
			{Code: CodeNone, Message: "no outbreak of this disease is in force there", Fix: "qianma outbreak list shows those that are, with their divisions; one that is over has to be declared again"},
			{Code: codeChanged, Message: "something else was decided about this outbreak since this was proposed", Fix: "look at qianma outbreak list, and decide again"},
		},
	}),
}

// officesOf returns the offices responsible for a decision. A renewal or an end also needs the office of the
// previous decision, so that no office overrides a higher office.
func officesOf(lookup kinds.Lookup, f *displaypb.OutbreakDecided) []string {
	if last, _ := lastOf(lookup.Reader(displaypb.Person{}), f.Disease, f.Division); last != nil && f.Act != actDeclared && last.Source != "" {
		return []string{f.Source, last.Source}
	}
	return []string{f.Source}
}

func areValidNames(operator, approver string) bool {
	return !signer.Blank(operator) && max(rules.Length(operator), rules.Length(approver)) <= rules.MaxText
}

func validateEdition(c *kinds.Command, f *displaypb.DiseasePublished) (machine.Status, string) {
	published := readDiseases(c)
	file, faults := disease.Parse(f.Document, published.Files())
	old := published.Find(f.Disease)
	switch {
	case !areValidNames(f.Operator, f.Approver):
		return machine.Rejected, rules.CodeText
	case len(faults) > 0 || file.ID != f.Disease:
		return machine.Rejected, codeInvalid
	case old == nil && len(published) >= diseasesMax:
		return machine.Rejected, codeInvalid
	case old != nil && !old.Contested && string(old.Document) == string(f.Document):
		return machine.Duplicate, ""
	case f.Edition != published.NextEdition(f.Disease):
		return machine.Rejected, codeEditionChanged
	}
	return machine.Accepted, ""
}

// checkDecision validates the fields of a decision, without regard to earlier decisions. It returns an error code, or "".
func checkDecision(c *kinds.Command, f *displaypb.OutbreakDecided) string {
	switch {
	case !areValidNames(f.Operator, f.Approver) || signer.Blank(f.Reason) || rules.Length(f.Reason) > rules.MaxSentence:
		return rules.CodeText
	case f.Act != actDeclared && f.Act != actRenewed && f.Act != actEnded:
		return rules.CodeMalformed
	case f.Disease != disease.Covid && len(factsUnder[*displaypb.DiseasePublished](c, editionPrefix(f.Disease))) == 0:
		return CodeDiseaseUnknown
	case len(f.Division) != 6 || !rules.IsDivision(f.Division):
		return codeTerritory
	case !rules.IsDivision(f.Source) || !access.Above(f.Source, f.Division):
		return codeTerritory
	}
	return ""
}

func validateDecision(c *kinds.Command, f *displaypb.OutbreakDecided) (machine.Status, string) {
	if code := checkDecision(c, f); code != "" {
		return machine.Rejected, code
	}
	last, decisions := lastOf(c, f.Disease, f.Division)
	inForce := last != nil && last.InForce(c.Now)
	sameEnd := inForce && last.Until == f.Until

	var repeats bool
	if f.Act == actEnded {
		repeats = last != nil && last.Ended
	} else {
		// The same end from a higher office is no repeat: the lower office can then no longer end the outbreak.
		repeats = sameEnd && access.Above(last.Source, f.Source)
	}
	validEnd := f.Until > c.Now && f.Until <= c.Now+lengthMax
	switch {
	case repeats:
		return machine.Duplicate, ""
	case f.Follows != decisions:
		return machine.Rejected, codeChanged
	case f.Act == actDeclared && inForce && !sameEnd:
		return machine.Rejected, codeExists
	case f.Act != actDeclared && !inForce:
		return machine.Rejected, CodeNone
	case f.Act != actEnded && !validEnd:
		return machine.Rejected, codeTimes
	case f.Act == actRenewed && f.Until < last.Until:
		return machine.Rejected, codeTimes
	}
	return machine.Accepted, ""
}
