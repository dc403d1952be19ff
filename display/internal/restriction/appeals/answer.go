package appeals

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

type answerInput struct {
	rest.Who
	Outcome  string `json:"outcome"`
	Reason   string `json:"reason"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
	Division string `json:"division"`
}

// operatorAppellant is stored as the operator when appellants withdraw their own appeal. It is also the default reason.
const operatorAppellant = "appellant"

// answer is POST /v1/appeals/{appeal}/answer. An office accepts, refuses, hands on or withdraws an appeal; the appellant
// can only withdraw it. An acceptance also lifts the appealed items, in the same decision.
func (h *Handler) answer(req *office.Request, in *answerInput) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	outcome, ok := displaypb.ParseAppealOutcome(in.Outcome)
	if !ok {
		return problem.New(problem.Invalid, "the outcome is not one", "send accepted, refused, handed_on or withdrawn")
	}
	withdraws := outcome == displaypb.AppealWithdrawn && !core.ByOfficer(req.Visit, person)
	if withdraws {
		bad = h.ActFor(req.Visit, person)
	} else {
		bad = req.Visit.As(access.Officer)
	}
	if bad != nil {
		return bad
	}
	appeal, err := find(req, person)
	if err != nil {
		return err
	}
	f := &displaypb.AppealAnswered{Person: appeal.Fact.Person, Appeal: appeal.ID, Outcome: outcome, Reason: in.Reason, At: req.At}
	var effects []office.Row
	if withdraws {
		f.Operator, f.Reason = operatorAppellant, cmp.Or(f.Reason, operatorAppellant)
	} else if effects, err = decide(req, appeal, in, f); err != nil {
		return err
	}
	if outcome == displaypb.AppealHandedOn && appeal.Closed == nil && territory.Office(f.Division) == territory.Office(appeal.Division) {
		return req.SubmitDuplicate(h.RowOf(f)) // already assigned to that office; the deadline must not restart
	}
	if h.Awaits(f) {
		return req.Propose(append([]office.Row{h.RowOf(f)}, effects...), req.DocumentFact(person, in.Document))
	}
	return h.commitDecision(req, appeal, f, effects)
}

// find returns the appeal named in the request's path. It searches all of the person's linked documents.
func find(req *office.Request, person identity.Person) (Appeal, error) {
	id, err := displaypb.ParseID(req.HTTP.PathValue("appeal"))
	if err != nil {
		return Appeal{}, rest.Explain(rest.CodeInvalidFact)
	}
	all, err := ofPerson(req.Snapshot, person)
	if i := slices.IndexFunc(all, func(appeal Appeal) bool { return appeal.ID == id }); i >= 0 {
		return all[i], nil
	}
	return Appeal{}, cmp.Or(err, error(rest.Explain(rules.CodeAppealUnknown)))
}

// decide checks that the caller may give an office's answer, and fills in the signers and offices of f.
// For an acceptance, it returns the rows that lift what was appealed.
func decide(req *office.Request, a Appeal, in *answerInput, f *displaypb.AppealAnswered) ([]office.Row, error) {
	v := req.Visit
	if bad := v.Over(a.Division); bad != nil {
		return nil, bad
	}
	if f.Outcome != displaypb.AppealWithdrawn {
		if err := checkImpartial(req, a); err != nil {
			return nil, err
		}
	}
	source, bad := v.Office(in.Source)
	if bad != nil {
		return nil, bad
	}
	if source == "province" || v.Enforced() && !access.Above(source, a.Division) {
		source = a.Division // so that the approver must cover the appeal's office too
	}
	f.Operator, f.Approver, f.Source, f.Division = in.Operator, in.Approver, source, in.Division
	if f.Outcome == displaypb.AppealHandedOn && rules.IsDivision(f.Division) && !v.Knows(f.Division) {
		return nil, rest.Explain(rest.CodeDivisionUnknown)
	}
	if bad := req.CheckSynthetic(a.person(), nil, in.Source, f.Division); bad != nil {
		return nil, bad
	}
	against, err := a.against(req.Snapshot)
	if err != nil {
		return nil, err
	}
	if err := escalate(req, a, against, f); err != nil {
		return nil, err
	}
	if v.Enforced() {
		switch f.Outcome {
		case displaypb.AppealAccepted:
			err = checkMayLift(req.Snapshot, f.Source, a, against)
		case displaypb.AppealHandedOn:
			err = checkMayLift(req.Snapshot, f.Division, a, against)
		}
		if err != nil {
			return nil, err
		}
	}
	if f.Outcome != displaypb.AppealAccepted {
		f.Approver = ""
		return nil, v.Named(&f.Operator)
	}
	return accept(req, a, f, against)
}

// accept signs the acceptance f, and returns the rows that lift what was appealed.
func accept(req *office.Request, appeal Appeal, f *displaypb.AppealAnswered, against *displaypb.AppealDetailed) ([]office.Row, error) {
	if err := req.Sign(&f.Operator, &f.Approver); err != nil {
		return nil, err
	}
	if !rules.TwoPeople(f.Operator, f.Approver) {
		return nil, rest.Explain(rules.CodeTwoPeople)
	}
	for _, j := range activeJoins(req.StateOf(appeal.person()), against) { // unlinking concerns the counties of both documents
		for _, document := range []identity.Person{appeal.person(), identity.Person(j.Other)} {
			if _, err := req.Concerns(document, nil, f.Source); err != nil {
				return nil, err
			}
		}
	}
	return effectsOf(req.Snapshot, appeal, f, against)
}

// checkImpartial refuses an officer who is the appellant or acts for the appellant. An officer who only
// entered the appeal may answer it.
func checkImpartial(req *office.Request, appeal Appeal) error {
	caller := req.Visit.Caller
	if caller == nil {
		return nil
	}
	tx := req.Office.Begin(req.Context)
	hasInterest := slices.Contains(req.Office.Interests(tx, caller), appeal.person())
	if err := tx.Close(); err != nil || !hasInterest {
		return err
	}
	if bad := req.Visit.Approve(caller.Principal, nil); bad != nil { // observe mode counts the violation, and returns nil
		return problem.New(bad.Code, "nobody answers an appeal that is about themselves or somebody for whom they act; nothing was done", "have another officer answer it")
	}
	return nil
}

// checkMayLift checks that the office decider has the authority to lift everything that was appealed. It must
// cover each office that imposed a restriction or measure, or made a link. For tests and links, it must
// also cover one of the person's counties.
func checkMayLift(snap *office.Snapshot, decider string, appeal Appeal, against *displaypb.AppealDetailed) error {
	covers := func(office string) bool { return access.Above(decider, office) }
	s := snap.StateOf(appeal.person())
	foreignRestriction := slices.ContainsFunc(withReleased(snap, appeal, against.Restrictions, nil), func(h *rules.Held) bool { return !covers(h.Fact.Source) })
	foreignMeasure := slices.ContainsFunc(against.Measures, func(m displaypb.NamedMeasure) bool { return !covers(m.Office) })
	foreignJoin := slices.ContainsFunc(activeJoins(s, against), func(j rules.Join) bool { return j.Source != "" && !covers(j.Source) })
	if foreignRestriction || foreignMeasure || foreignJoin {
		return errOffice
	}
	if len(against.Tests)+len(against.Joins) == 0 || covers(appeal.Fact.Division) { // a.Fact.Division had that authority when the appeal was filed
		return nil
	}
	var tests []office.Finding
	for _, t := range against.Tests {
		tests = append(tests, office.Finding{Tube: t.Tube, SampledAt: t.SampledAt})
	}
	counties, err := snap.CountiesOf(appeal.person(), nil, snap.Swabbed(appeal.person(), tests...)...)
	if err == nil && !slices.ContainsFunc(counties, covers) {
		return errOffice
	}
	return err
}

// activeJoins returns the appealed links that still exist, ordered by id.
func activeJoins(s *rules.State, against *displaypb.AppealDetailed) []rules.Join {
	return slices.DeleteFunc(slices.Clone(s.Joins), func(j rules.Join) bool { return j.Parted || !slices.Contains(against.Joins, j.ID) })
}

// effectsOf returns the rows that carry out an acceptance. They release the appealed restrictions, lift
// the measures, discharge the results regardless of their tube's present outcome, and unlink the
// documents.
func effectsOf(snap *office.Snapshot, appeal Appeal, f *displaypb.AppealAnswered, against *displaypb.AppealDetailed) (rows []office.Row, err error) {
	o, person, evidence := snap.Office, identity.Person(f.Person), "appeal "+f.Appeal.String()
	release := &restrictions.Release{Reason: f.Reason, Evidence: evidence, Operator: f.Operator, Approver: f.Approver, Source: f.Source}
	toRelease := rowsToReleaseFor(snap, appeal, against.Restrictions)
	if o.Awaits(f) && restrictions.SupportsV6Fields(snap, f.Person) {
		toRelease = withReleased(snap, appeal, against.Restrictions, toRelease)
	}
	rows = restrictions.ReleaseEvents(snap, release, person, toRelease)
	if len(against.Measures) > 0 {
		rows = append(rows, o.RowOf(&displaypb.MeasureLifted{Person: f.Person, Measures: against.Measures, Evidence: evidence, Source: f.Source, Operator: f.Operator, Approver: f.Approver, At: f.At}))
	}
	discharges, err := dischargeRows(snap, f, against, evidence)
	if err != nil {
		return nil, err
	}
	rows = append(rows, discharges...)
	return append(rows, unlinkRows(snap, f, against, evidence)...), nil
}

// dischargeRows returns a discharge for each swab to which an appealed test refers.
func dischargeRows(snap *office.Snapshot, f *displaypb.AppealAnswered, against *displaypb.AppealDetailed, evidence string) (rows []office.Row, err error) {
	o, person := snap.Office, identity.Person(f.Person)
	for _, test := range against.Tests {
		found, err := swabsOf(snap, person, test)
		if err != nil {
			return nil, err
		}
		for _, t := range found {
			if !restrictions.SupportsV6Fields(snap, displaypb.Person(t.Person)) {
				return nil, rest.Explain(rules.CodeUnsupported)
			}
			discharge := &displaypb.Discharged{
				Person: displaypb.Person(t.Person), Tube: t.Tube, SampledAt: t.SampledAt, Doubt: test.Doubt, Findings: cmp.Or(test.Findings, core.Findings(&t.Test)),
				Evidence: evidence, Operator: f.Operator, Approver: f.Approver, Source: f.Source, At: f.At, Acceptance: acceptanceFor(o, f, displaypb.Person(t.Person)),
			}
			if discharge.Person != f.Person && discharge.Acceptance != (displaypb.ID{}) {
				discharge.Through = f.Person
			}
			rows = append(rows, o.RowOf(discharge))
		}
	}
	return rows, nil
}

// unlinkRows returns the rows that end the appealed links, one for the shard of each document.
func unlinkRows(snap *office.Snapshot, f *displaypb.AppealAnswered, against *displaypb.AppealDetailed, evidence string) (rows []office.Row) {
	o, person := snap.Office, identity.Person(f.Person)
	parted := &displaypb.Parted{Person: f.Person, Evidence: evidence, Operator: f.Operator, Approver: f.Approver, Source: f.Source, At: f.At}
	for _, j := range activeJoins(snap.StateOf(person), against) {
		parted.Other, parted.Joins = j.Other, append(parted.Joins, j.ID)
	}
	if len(parted.Joins) == 0 {
		return nil
	}
	if bytes.Compare(parted.Person[:], parted.Other[:]) > 0 {
		parted.Person, parted.Other = parted.Other, parted.Person
	}
	parted.Acceptance = acceptanceFor(o, f, parted.Person, parted.Other)
	for _, shard := range slices.Compact([]int{o.ShardOf(identity.Person(parted.Person)), o.ShardOf(identity.Person(parted.Other))}) {
		rows = append(rows, o.RowIn(shard, parted))
	}
	return rows
}

// swabsOf returns the swabs to which an appealed test refers, at most one for each linked document. If
// the barcode was reused, the results named in test.Findings identify the sampling.
func swabsOf(snap *office.Snapshot, person identity.Person, test displaypb.AppealedTest) (out []office.Finding, err error) {
	found, err := snap.FindingsIn(person, test.Tube, 0, func(t *pb.Tube) bool {
		doubt, _ := core.AppealedAs(core.TestOf(t))
		matchesByTime := test.Findings == "" && t.SampledAt == test.SampledAt && doubt == test.Doubt
		return matchesByTime || core.Reaches(t, test.Doubt, test.Findings)
	})
	for _, t := range found {
		if i := slices.IndexFunc(out, func(o office.Finding) bool { return o.Person == t.Person }); i < 0 {
			out = append(out, t)
		} else if core.RestsOn(&t.Test, test.Findings) {
			out[i] = t
		}
	}
	return out, err
}

// acceptanceFor returns the id by which a discharge or parting refers to the acceptance f, so that it can
// be cancelled if f is contested. The id is zero if f is not a proposal, and so cannot be contested, or
// if the rules version of a document's shard is too old to store it.
func acceptanceFor(o *office.Office, f *displaypb.AppealAnswered, documents ...displaypb.Person) displaypb.ID {
	shardTooOld := func(p displaypb.Person) bool { return o.Version(o.ShardOf(identity.Person(p))) < versionDetails }
	if f.Approver != kinds.Awaited || slices.ContainsFunc(documents, shardTooOld) {
		return displaypb.ID{}
	}
	return decisions.AcceptanceID(*f)
}

func sameDecision(appeal, b *displaypb.AppealAnswered) bool {
	return appeal.Outcome == b.Outcome && appeal.Operator == b.Operator && appeal.Approver == b.Approver
}

// commitDecision stores a decision that needs no further approval, and then its effects unless it was rejected.
// Repeating the decision commits the effects again, because the first request may have died in between.
func (h *Handler) commitDecision(req *office.Request, appeal Appeal, f *displaypb.AppealAnswered, effects []office.Row) error {
	if previous := appeal.Closed; previous != nil && sameDecision(previous, f) {
		f = previous
	}
	receipt, err := commit(req, req.Options, []office.Row{h.RowOf(f)})
	if err != nil {
		return err
	}
	if receipt.Rows[0].Status == machine.Rejected {
		return req.WriteOne(receipt)
	}
	req.Visit.Did("appeal "+f.Outcome.String(), appeal.person())
	if len(effects) > 0 {
		unkeyed := req.Options
		unkeyed.HasKey = false
		req.Context = context.WithoutCancel(req.Context)
		effectsReceipt, err := commit(req, unkeyed, effects)
		if err != nil {
			return err
		}
		if effectsReceipt.Rows[0].Status != machine.Rejected {
			effectsReceipt.Rows = receipt.Rows
		}
		receipt = effectsReceipt
	}
	return req.WriteOne(receipt)
}
