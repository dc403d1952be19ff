package datapolicy

import (
	"fmt"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
)

const codeReach = "rules_reach_further"

// reach returns, for each class, how many days a record can affect a colour under a rule set. Decisions that
// lift a test or a declaration are in the class of measures, and must last as long as what they lift.
func reach(rs *colour.RuleSet) periods {
	tests, declarations := (int(rs.Reach().Hours())+23)/24, (max(rs.Symptoms.Hours, rs.Contact.Hours)+23)/24
	return periods{retention.Tests: tests, retention.Declarations: declarations, retention.Measures: max(tests, declarations)}
}

// diseaseReach returns for how many days a result of a disease can begin or end a measure.
func diseaseReach(f *disease.File) int {
	return int((f.Reach() + retention.Day - 1) / retention.Day)
}

// extendToCover lengthens the periods in place to what the rule sets and diseases need, and returns days. A
// period can be too short if, during a partition, one carrier accepted the policy and the other accepted the
// rules.
func (days periods) extendToCover(sets []*colour.RuleSet, diseases []*disease.File) periods {
	for _, f := range diseases {
		if days[retention.Tests] > 0 {
			days[retention.Tests] = max(days[retention.Tests], diseaseReach(f))
		}
	}
	for _, rs := range sets {
		for c, needed := range reach(rs) {
			if days[c] > 0 {
				days[c] = max(days[c], needed)
			}
		}
	}
	return days
}

func checkRuleSetPeriod(rs *colour.RuleSet, l retention.Limit, days periods) error {
	needed, kept := reach(rs)[l.Class], days[l.Class]
	if kept == 0 || kept >= needed {
		return nil
	}
	return problem.New(codeReach, fmt.Sprintf("the rules %s need %s for %d days, and the retention policy keeps them for %d; nothing was done", rs.Ref(), l.Name, needed, kept),
		fmt.Sprintf("publish a policy with at least %d days, or rules that reach less far", needed))
}

func checkDiseasePeriod(f *disease.File, days periods) error {
	needed, kept := diseaseReach(f), days[retention.Tests]
	if kept == 0 || kept >= needed {
		return nil
	}
	return problem.New(codeReach, fmt.Sprintf("the measures of %s need tests for %d days, and the retention policy keeps them for %d; nothing was done", f.ID, needed, kept),
		fmt.Sprintf("publish a policy with at least %d days, or the disease with shorter terms", needed))
}

// CheckDisease refuses a disease that needs results that the policy will delete.
func CheckDisease(snap *office.Snapshot, f *disease.File) error {
	all, err := readPolicies(snap)
	if err != nil {
		return err
	}
	days, _ := all.final(snap.At)
	return checkDiseasePeriod(f, days)
}

// checkPeriods refuses periods that are too short for a published disease, or for a current or scheduled rule
// set.
func (h *Handler) checkPeriods(snap *office.Snapshot, days periods) error {
	sets, known := h.RuleSets.Coming(snap.At)
	if !known {
		return errUnknown
	}
	reading, err := h.board.Newest(snap.Context)
	if err != nil {
		return err
	}
	for _, f := range reading.Diseases.Files() {
		if err := checkDiseasePeriod(f, days); err != nil {
			return err
		}
	}
	for _, rs := range sets {
		for _, l := range retention.Limits {
			if err := checkRuleSetPeriod(rs, l, days); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckRuleSet refuses a rule set that needs facts that the policy will delete or has deleted.
func CheckRuleSet(snap *office.Snapshot, rs *colour.RuleSet) error {
	all, err := readPolicies(snap)
	if err != nil || len(all) == 0 {
		return err
	}
	days, _ := all.final(snap.At)
	expired := all.expired(snap.At)
	for _, l := range retention.Limits {
		needed := reach(rs)[l.Class]
		if needed <= reach(snap.RuleSet)[l.Class] { // Orders keeps that much in any case
			continue
		}
		if err := checkRuleSetPeriod(rs, l, days); err != nil {
			return err
		}
		if earliestStart := expired[l.Class] + int64(needed)*retention.Day; earliestStart > max(snap.At, rs.Begins()) {
			return problem.New(codeReach, fmt.Sprintf("the rules %s need %s for %d days, and those before %s have expired; nothing was done", rs.Ref(), l.Name, needed, formatDay(expired[l.Class])),
				"have them begin on "+formatDay(earliestStart)+" or later, or reach less far")
		}
	}
	return nil
}
