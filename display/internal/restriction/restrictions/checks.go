package restrictions

import (
	"fmt"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// checkRule validates a restriction that cites a rule and has no approver. Its level and term must be
// what the rule prescribes for its reason. Anything else needs two people.
func checkRule(snap *office.Snapshot, f *displaypb.Restricted) *problem.Problem {
	if f.Rule == "" || rules.TwoPeople(f.Operator, f.Approver) {
		return nil
	}
	cited := snap.Office.RuleSets.Named(f.Rule, f.RuleVersion)
	if cited == nil {
		return rest.Explain(rules.CodeRule)
	}
	level, ruleTerm, ok := cited.For(f.Cause.String())
	if !ok {
		return problem.New(rules.CodeTwoPeople, "the rule "+cited.Ref()+" says nothing of this reason: that needs a second person", fixTwoPeople)
	}
	deviation := f.Until - f.From - ruleTerm.Milliseconds()
	otherTerm := deviation < -core.RuleSlack || deviation > core.RuleSlack
	if displaypb.Level(level) != f.Level || otherTerm || f.Negatives > 0 {
		return problem.New(rules.CodeTwoPeople, fmt.Sprintf("the rule %s says %s for %d hours: anything else needs a second person", cited.Ref(), level, int(ruleTerm.Hours())),
			"leave level and until out, or "+fixTwoPeople)
	}
	return nil
}

const fixTwoPeople = "send an approver who is not the operator"

// Softens reports whether f is milder than a restriction with the same reference. Unless f replaces that restriction,
// f is not milder if it has a higher level, or if it begins sooner than a future restriction.
func Softens(snap *office.Snapshot, f *displaypb.Restricted) bool {
	return softens(snap, f, func(h *rules.Held) bool {
		addsNothing := f.Level <= h.Fact.Level && h.Fact.From <= max(f.From, snap.At+core.RuleSlack)
		return addsNothing || event.Supersedes(f, &h.Fact)
	})
}

// softens reports whether f is milder than any running restriction under its reference that satisfies isRelevant.
func softens(snap *office.Snapshot, f *displaypb.Restricted, isRelevant func(*rules.Held) bool) bool {
	return f.Reference != "" && slices.ContainsFunc(snap.StateOf(identity.Person(f.Person)).Speakers(f.Source, f.Reference, snap.At), func(h *rules.Held) bool {
		running := h.Fact
		running.Until = h.End()
		return isRelevant(h) && decisions.Milder(f, &running)
	})
}

// softensOther reports whether an officer's repeated row would replace a stricter restriction, which is either
// under a linked document or was added since by a rule service or a lead.
func softensOther(snap *office.Snapshot, f *displaypb.Restricted, repeated *rules.Held) bool {
	addedSince := func(h *rules.Held) bool { return h.List == displaypb.ID{} && h.Fact.At > repeated.Fact.At }
	if f.Follows != 0 && !event.ByRule(f) && softens(snap, f, addedSince) {
		return true
	}
	return f.FollowsJoined != 0 && slices.ContainsFunc(snap.Tx.Person(identity.Person(f.Person))[1:], func(s *rules.State) bool {
		return slices.ContainsFunc(s.Speakers(f.Source, f.Reference, snap.At), func(h *rules.Held) bool {
			return references.Replaces(&rules.Held{Fact: *f}, h) && decisions.Milder(f, &h.Fact)
		})
	})
}

// checkRuleService returns row, or a refusal if the caller is a rule service and the row relaxes a
// restriction or cites an invalid rule set.
func checkRuleService(req *office.Request, in *Input, row office.Row) office.Row {
	refused := row.Problem != nil && !row.IsDuplicate()
	if !req.Visit.ByRule() || refused {
		return row
	}
	if row.Softens {
		return office.Refused(problem.New(rules.CodeTwoPeople, "a stricter restriction holds under this reference: relaxing it needs two people", "send it under a reference of its own, or have an officer propose it"))
	}
	if bad := checkCited(req.Snapshot, in); bad != nil {
		return office.Refused(bad)
	}
	return row
}

// checkCited refuses rules that were taken back, or have never been in force.
func checkCited(snap *office.Snapshot, in *Input) *problem.Problem {
	const citeInForce = "cite the one that GET /v1/rule-sets shows in force"
	switch cited := snap.Office.RuleSets.Named(in.Rule, in.RuleVersion); {
	case cited == nil:
	case snap.Office.RuleSets.TakenBack(cited):
		return problem.New(rules.CodeRule, "the rule set "+cited.Ref()+" was taken back", citeInForce)
	case cited.Begins() > snap.At:
		return problem.New(rules.CodeRule, "the rule set "+cited.Ref()+" has not begun", citeInForce)
	case !snap.Office.RuleSets.Begins(cited):
		return problem.New(rules.CodeRule, "another rule set has taken the place of "+cited.Ref()+" from its start", citeInForce)
	}
	return nil
}

// checkDate refuses backdating that would hide from the approver that a restriction exceeds the current rules.
func checkDate(snap *office.Snapshot, f *displaypb.Restricted) *problem.Problem {
	datedNow := *f
	datedNow.At = snap.At
	sets := snap.Office.RuleSets
	if f.At >= snap.At || len(sets.Marks(&datedNow)) <= len(sets.Marks(f)) {
		return nil
	}
	isRepeat := func(h rules.Held) bool {
		return h.Fact.At == f.At && h.Fact.Cause == f.Cause && h.Fact.Until == f.Until
	}
	if slices.ContainsFunc(snap.StateOf(identity.Person(f.Person)).Held, isRepeat) {
		return nil
	}
	return rest.Invalid("the restriction is dated before the rules in force, and exceeds them; nothing was done", "leave out at: it is then marked as beyond the rules")
}

// isSuperseded reports whether a later restriction with the same reference already replaces f.
func isSuperseded(snap *office.Snapshot, f *displaypb.Restricted) bool {
	return f.Reference != "" && slices.ContainsFunc(snap.StateOf(identity.Person(f.Person)).Held, func(h rules.Held) bool {
		if h.IsMatch() || h.Corrected {
			return false
		}
		laterEdition := event.EditionAt(&h.Fact) > f.At && event.SameReference(&h.Fact, f)
		begun := h.Fact.From <= snap.At
		return laterEdition && begun && event.Supersedes(&h.Fact, f)
	})
}

// findRepeat returns the restriction with the same reference that f repeats, or nil. It refuses f if the reference is closed.
func findRepeat(snap *office.Snapshot, in *Input, f *displaypb.Restricted) (repeated *rules.Held, refused *problem.Problem) {
	if f.Reference == "" {
		return nil, nil
	}
	s := snap.StateOf(identity.Person(f.Person))
	running := s.Speakers(f.Source, f.Reference, snap.At)
	if s.Closed(f.Source, f.Reference, f.Level) && (!continuesEvent(snap, f) || s.Ends(&rules.Held{Fact: *f})) {
		return nil, rest.Explain(rest.CodeReferenceClosed)
	}
	repeats := func(incoming *displaypb.Restricted, h *rules.Held) bool { // a row that starts now does not repeat a row that starts later
		return h.Fact.From <= f.From+core.RuleSlack && Repeats(in, incoming, &h.Fact)
	}
	for _, h := range running {
		incoming := *f
		if in.Until.IsZero() && shortened(h) { // the rules that shortened it may give another term
			incoming.Until = f.From + h.Fact.Until - h.Fact.From
		}
		if repeats(&incoming, h) && !softensOther(snap, f, h) {
			return h, nil
		}
	}
	if !event.ByRule(f) { // two people may return to an earlier edition
		return nil, nil
	}
	// A rule service may not: its old report is still a repeat after it has been replaced.
	for i := range s.Held {
		h := &s.Held[i]
		if h.Corrected || h.Fact.Until <= snap.At {
			continue
		}
		if event.SameReference(&h.Fact, f) && repeats(f, h) {
			return h, nil
		}
	}
	return nil, nil
}

// Repeats reports whether f has the same content as the existing restriction, regardless of who sent it and when.
func Repeats(in *Input, f, existing *displaypb.Restricted) bool {
	normalised := *f // f as if it had been sent together with existing
	if event.Under(existing, f.Source, f.Reference) {
		normalised.Source = existing.Source
	}
	normalised.At = existing.At
	normalised.Rule, normalised.RuleVersion = existing.Rule, existing.RuleVersion
	normalised.Operator, normalised.Approver = existing.Operator, existing.Approver
	normalised.Follows = existing.Follows
	normalised.FollowsJoined = existing.FollowsJoined
	normalised.FollowsUnder = existing.FollowsUnder
	normalised.Corrects = existing.Corrects
	normalised.LastContact = existing.LastContact
	normalised.EventFrom = existing.EventFrom
	normalised.ReplacedFrom = existing.ReplacedFrom
	normalised.RecursFrom = existing.RecursFrom
	normalised.Episode = existing.Episode
	decisions.KeepTerm(&normalised, existing)
	if in.From.IsZero() {
		normalised.From = existing.From
		if in.Until.IsZero() {
			normalised.Until += existing.From - f.From
		}
	}
	return normalised.Same(existing) && (f.EventFrom == 0 || !event.BeginsAnew(f, existing))
}
