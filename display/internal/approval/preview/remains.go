package preview

import (
	"context"
	"errors"
	"slices"
	"strings"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// isReleasingKind reports whether rows with the given Summary.Kind are meant to free their person.
func isReleasingKind(kind string) bool {
	return slices.Contains([]string{"release", "discharge", "appeal", "correction", "list_withdrawal", "measure_lift"}, kind)
}

// Remainder is a reason that keeps a person from plain green.
type Remainder struct {
	Reason string `json:"reason"`
	Level  string `json:"level"`
	Source string `json:"source,omitempty"` // of a restriction
}

func remainders(v *colour.Verdict) (out []Remainder) {
	for _, r := range v.Reasons {
		remainder := Remainder{string(r.Code), r.Level.String(), r.Source}
		if r.Level > colour.Green && !slices.Contains(out, remainder) {
			out = append(out, remainder)
		}
	}
	return out
}

// describe explains in English why a verdict is not plain green.
func describe(v *colour.Verdict) string {
	var reasons []string
	for _, r := range remainders(v) {
		reasons = append(reasons, strings.TrimSuffix(r.Reason+" of "+r.Source, " of "))
	}
	return "the code is " + v.Colour.String() + " and the risk level " + v.Level.String() + ", because of " + strings.Join(reasons, ", ")
}

var errEnded = problem.New(rest.CodeOutsidePeriod, "the restriction had ended before it was approved, so it does not restrict the person",
	"if they are still to be restricted, propose it again with a later end")

// Remark adds warnings to the outcomes of accepted rows. The rows may be committed or only proposed. A
// proposed row's outcome already has a Problem, the notice that it awaits approval, and Remark extends
// that notice.
//
// For a row that is meant to free a person, the warning says what still restricts the person once all
// accepted rows apply. If such a row is committed without a warning, the person is plain green.
//
// Remark also warns of a restriction that expired while it awaited approval, of a parting that leaves the
// documents linked, and of a proposed rule set that cancels a scheduled rule set or will be replaced by
// one.
func (p *Previewer) Remark(ctx context.Context, rows []intake.Row, outcomes []web.Outcome) {
	var facts []displaypb.Body
	var people []identity.Person
	var releaseOutcomes []*web.Outcome
	now := p.Codes.Now()
	for i, row := range rows {
		f, err := displaypb.Decode(row.Command)
		if err != nil || outcomes[i].Status != machine.Accepted {
			continue
		}
		p.remarkFact(ctx, &outcomes[i], f, now)
		facts = append(facts, f)
		if brief := p.Brief(f); isReleasingKind(brief.Kind) && brief.Person != "" {
			people = append(people, identity.Person(displaypb.PersonOf(f)))
			releaseOutcomes = append(releaseOutcomes, &outcomes[i])
		}
	}
	if len(facts) > 0 && outcomes[0].Problem != nil {
		p.remarkScheduled(&outcomes[0], facts, now)
	}
	if len(people) == 0 {
		return
	}
	verdicts, err := p.after(ctx, facts, people)
	for i, out := range releaseOutcomes {
		switch v := &verdicts[i]; {
		case err != nil || v.Blind:
			if out.Code == "" {
				out.Code = rest.CodeColourUnknown
			}
		case v.Level != colour.Green:
			remarkStillRestricted(out, v)
		}
	}
}

// remarkFact adds the warnings that depend only on the row's own fact.
func (p *Previewer) remarkFact(ctx context.Context, out *web.Outcome, f displaypb.Body, now int64) {
	unremarked := out.Code == "" && out.Problem == nil
	if r, ok := f.(*displaypb.Restricted); ok && p.Codes.RuleSets.EndBy(r, now) <= now && unremarked {
		out.Code, out.Problem = rest.CodeOutsidePeriod, errEnded
	}
	if parted, ok := f.(*displaypb.Parted); ok && p.staysJoined(ctx, parted) {
		remarkStillLinked(out)
	}
	if out.Problem != nil {
		return
	}
	if notice := p.Receipt(ctx, f); notice != nil {
		out.Code, out.Problem = string(notice.Code), notice
	}
}

// remarkStillRestricted warns that a row does not free its person, whose verdict afterwards is v.
func remarkStillRestricted(out *web.Outcome, v *colour.Verdict) {
	switch {
	case out.Problem != nil:
		out.Problem = out.Problem.With("level_after", v.Level.String())
		out.Problem.Message += " (it does not free the person: after it " + describe(v) + ")"
	case out.Code == "":
		out.Code = rest.CodeStillRestricted
		out.Problem = problem.New(rest.CodeStillRestricted, "it is in force, and the person is not free: "+describe(v), rest.Explain(out.Code).Fix)
	}
}

// remarkScheduled adds warnings to the outcome of a proposed rule set, facts[0]. They name the scheduled
// rule sets that facts[1:] cancel, and the scheduled rule set that will replace the proposed one.
func (p *Previewer) remarkScheduled(out *web.Outcome, facts []displaypb.Body, now int64) {
	f, ok := facts[0].(*displaypb.RuleSetPublished)
	if !ok {
		return
	}
	var cancelled []string
	for _, rs := range core.RuleSetsOf(facts[1:]) {
		cancelled = append(cancelled, rs.TakesBack)
	}
	if names := strings.Join(cancelled, ", "); names != "" {
		out.Problem = out.Problem.With("calls_off", names)
		out.Problem.Message += " (it also calls off " + names + ", scheduled with a change that is taken back: publish again what is still wanted)"
	}
	_, next := p.Codes.RuleSets.Outlook(f, facts, now)
	if next == nil {
		return
	}
	advice := "to keep this change, take " + next.Ref() + " back and publish it again with the change"
	if proposed := core.RuleSetsOf(facts[:1]); len(proposed) > 0 && proposed[0].TakesBack != "" { // next would have been cancelled if it contained the reverted change
		advice = "it has none of the changes that are taken back, and can stay"
	}
	out.Problem = out.Problem.With("replaced_by", next.Ref())
	out.Problem.Message += " (" + next.Ref() + " is scheduled, and replaces all of these rules at " + rest.FormatTime(next.Begins()) + ": " + advice + ")"
}

// staysJoined reports whether the two documents of a parting would remain linked, directly or indirectly,
// by joins that the parting does not end.
func (p *Previewer) staysJoined(ctx context.Context, f *displaypb.Parted) bool {
	tx := p.Codes.Begin(ctx)
	defer tx.Close() // a failed read is treated as "no links"
	reached := []displaypb.Person{f.Person}
	for i := 0; i < min(len(reached), core.MaxDocuments); i++ {
		for _, j := range tx.State(reached[i]).Joins {
			if !j.Parted && !slices.Contains(f.Joins, j.ID) && !slices.Contains(reached, j.Other) {
				reached = append(reached, j.Other)
			}
		}
	}
	return slices.Contains(reached, f.Other)
}

func remarkStillLinked(out *web.Outcome) {
	if out.Problem != nil {
		extended := *out.Problem // copy, because all rows of a proposal share this Problem
		extended.Message += " (it does not part the two: another join connects them)"
		out.Problem = &extended
	} else if out.Code == "" {
		out.Code = rest.CodeStillJoined
	}
}

// after returns the verdict that each person would have once the facts apply.
func (p *Previewer) after(ctx context.Context, facts []displaypb.Body, people []identity.Person) ([]colour.Verdict, error) {
	s, verdicts := p.open(ctx), make([]colour.Verdict, len(people))
	err := s.fold(facts)
	if err == nil {
		err = p.Codes.Preview(ctx, people, s.reread, func(i int, _, after colour.Verdict) { verdicts[i] = after })
	}
	return verdicts, errors.Join(err, s.tx.Close())
}
