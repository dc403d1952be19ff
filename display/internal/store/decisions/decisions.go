// Package decisions defines how restrictions, releases, discharges, links and rule sets are approved: which
// role approves them, which offices are responsible, and what the approver is shown. Package rules uses
// these definitions to validate and apply the facts.
//
// A decision is contested if one carrier approved it while the other withdrew it. A contested release is
// undone by a ReleaseContested fact. So is a contested acceptance of an appeal, with the discharges and
// unlinkings that it caused.
package decisions

import (
	"strconv"

	"qianma/cluster/access"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// Discharge is how a discharge is approved. The handler adds the person's county.
var Discharge = &kinds.Approval[*displaypb.Discharged]{
	Role:    access.Approver,
	Names:   func(f *displaypb.Discharged) (string, *string) { return f.Operator, &f.Approver },
	Offices: func(_ kinds.Lookup, f *displaypb.Discharged) []string { return []string{f.Source} },
	Restore: func(f *displaypb.Discharged) []displaypb.Body { return contestAccepted(f.Acceptance, f.At, f.Person) },
}

func SummarizeDischarge(f *displaypb.Discharged) kinds.Summary {
	return kinds.Summary{Kind: "discharge", Reason: DoubtName(f.Doubt), Evidence: f.Evidence, Source: f.Source, Tube: f.Tube}
}

// DoubtName returns the reason that a code shows for a result of the given kind (see stored.TestID). It
// returns "" for an individual positive.
func DoubtName(doubt uint32) string {
	switch colour.Outcome(doubt) {
	case colour.OutcomeInconclusive:
		return string(colour.Inconclusive)
	case colour.OutcomeConflict, stored.DoubtPoolConflict:
		return string(colour.ResultsConflict)
	case stored.DoubtPool:
		return string(colour.PoolPositive)
	}
	return ""
}

// Join is how a join is approved. The handler adds the counties of both documents.
var Join = &kinds.Approval[*displaypb.Joined]{
	Role:    access.Approver,
	Names:   func(f *displaypb.Joined) (string, *string) { return f.Operator, &f.Approver },
	Offices: func(_ kinds.Lookup, f *displaypb.Joined) []string { return []string{f.Source} },
}

func SummarizeJoin(f *displaypb.Joined) kinds.Summary {
	return kinds.Summary{Kind: "join", Other: identity.Person(f.Other).String(), Evidence: f.Evidence, Source: f.Source}
}

// Parting is how a parting is approved. The handler adds the counties of both documents.
var Parting = &kinds.Approval[*displaypb.Parted]{
	Role:    access.Approver,
	Names:   func(f *displaypb.Parted) (string, *string) { return f.Operator, &f.Approver },
	Offices: func(_ kinds.Lookup, f *displaypb.Parted) []string { return []string{f.Source} },
	Restore: func(f *displaypb.Parted) []displaypb.Body {
		return contestAccepted(f.Acceptance, f.At, f.Person, f.Other)
	},
}

func SummarizeParting(f *displaypb.Parted) kinds.Summary {
	return kinds.Summary{Kind: "parting", Other: identity.Person(f.Other).String(), Evidence: f.Evidence, Source: f.Source}
}

// RuleSet is how a rule set is approved. The province is responsible, whichever source the fact names.
var RuleSet = &kinds.Approval[*displaypb.RuleSetPublished]{
	Role:    access.Operator,
	Names:   func(f *displaypb.RuleSetPublished) (string, *string) { return f.Operator, &f.Approver },
	Offices: func(kinds.Lookup, *displaypb.RuleSetPublished) []string { return []string{kinds.Province} },
}

func SummarizeRuleSet(f *displaypb.RuleSetPublished) kinds.Summary {
	s := kinds.Summary{Kind: "rule_set", RuleSet: f.Name + "@" + strconv.FormatUint(uint64(f.Version), 10), From: kinds.Time(f.EffectiveFrom), Source: f.Source}
	if rs, err := colour.ParseRuleSet(f.Document); err == nil {
		s.TakesBack = rs.TakesBack
	}
	return s
}
