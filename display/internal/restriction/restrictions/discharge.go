package restrictions

import (
	"cmp"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

type dischargeInput struct {
	rest.Who
	Tube      string   `json:"tube"`
	SampledAt web.Time `json:"sampled_at"`
	Evidence  string   `json:"evidence"`
	Operator  string   `json:"operator"`
	Approver  string   `json:"approver"`
	Source    string   `json:"source"`
	At        web.Time `json:"at"`
}

var errEarlierPositive = problem.New(problem.Conflict, "the person's newest positive under this label is discharged, and an earlier one is not",
	"name the earlier one by its sampled_at, which GET /v1/record shows")

var errNoPositive = problem.New(rest.CodeTestUnknown, "no positive test of this person is known here",
	"check the document; name the tube to discharge results that conflict. A result of a moment ago is on its way")

// discharge is POST /v1/discharges. It records that a person has recovered from a positive test. The result itself is
// unchanged, but no longer affects the code. The cases are:
//   - The request names no tube and no time: recordRecovery discharges all of the person's positives.
//   - The result is found: the discharge is stored under the document that was swabbed.
//   - The result is not found: the request fails, unless it states sampled_at and access is only observed.
//   - The result is already discharged: a proposal is a duplicate, or fails if another matching positive is not
//     discharged.
func (h *Handler) discharge(req *office.Request, in *dischargeInput) error {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if bad := req.Source(&in.Source); bad != nil {
		return bad
	}
	if in.Tube == "" && in.SampledAt == (web.Time{}) {
		return h.recordRecovery(req, in, person)
	}
	positives, readErr := req.FindingsIn(person, in.Tube, rest.TimeOr(in.SampledAt, 0), func(result *pb.Tube) bool {
		return result.Outcome == pb.OutcomePositive || result.Conflict && SupportsV6Fields(req.Snapshot, displaypb.Person(person))
	})
	test := office.Finding{Tube: in.Tube, SampledAt: rest.TimeOr(in.SampledAt, 0)}
	if len(positives) > 0 {
		test = positives[0]
	}
	if err := addDischargingOffice(req, in, person, test); err != nil {
		return err
	}
	discharge := in.dischargeFact(req, person, in.Tube, rest.TimeOr(in.SampledAt, 0))
	var alreadyDischarged bool
	switch {
	case len(positives) > 0: // the swabbed document keeps the discharge after unlinking
		result := &positives[0].Test
		discharge.Person, discharge.SampledAt = displaypb.Person(positives[0].Person), result.SampledAt
		alreadyDischarged = core.Discharged(result, req.StateAlone(positives[0].Person).DischargedOf) // ignore a linked document's appeal, which unlinking would undo
		if SupportsV6Fields(req.Snapshot, discharge.Person) {
			setCoveredResults(discharge, result, req.Visit.Enforced())
		} else if result.Conflict {
			return rest.Explain(rest.CodeTestUnknown)
		}
	case discharge.SampledAt == 0 || req.Visit.Enforced():
		return cmp.Or(readErr, error(rest.Explain(rest.CodeTestUnknown)))
	default:
		alreadyDischarged = req.StateOf(person).Discharged(discharge.Tube, discharge.SampledAt)
	}
	row := h.RowOf(discharge)
	if row.Awaits() && alreadyDischarged {
		isOtherUndischarged := func(result office.Finding) bool {
			return result.SampledAt != discharge.SampledAt && !core.Discharged(&result.Test, req.StateAlone(result.Person).DischargedOf)
		}
		if slices.ContainsFunc(positives, isOtherUndischarged) {
			return errEarlierPositive
		}
		return req.SubmitDuplicate(row)
	}
	if len(positives) == 0 { // where access is observed, a discharge may come before its result
		row.Doubt = rest.CodeTestUnknown
	}
	if row.Awaits() { // the approver is shown the number
		row.Document = req.DocumentFact(person, in.Document)
	}
	return req.SubmitOne(row)
}

func (in *dischargeInput) dischargeFact(req *office.Request, document identity.Person, tube string, sampledAt int64) *displaypb.Discharged {
	return &displaypb.Discharged{
		Person: displaypb.Person(document), Tube: tube, SampledAt: sampledAt, Evidence: in.Evidence,
		Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: rest.TimeOr(in.At, req.At),
	}
}

// recordRecovery discharges every positive that a person has now, and ends their diagnosis, in one decision.
// Each test gets a fact of its own, so a positive that arrives afterwards still counts.
func (h *Handler) recordRecovery(req *office.Request, in *dischargeInput, person identity.Person) error {
	positives, err := req.Positives(person)
	if err != nil {
		return err
	}
	if len(positives) == 0 {
		return errNoPositive
	}
	if err := addDischargingOffice(req, in, person, positives...); err != nil {
		return err
	}
	var rows []office.Row
	for _, t := range positives {
		if core.Discharged(&t.Test, req.StateAlone(t.Person).DischargedOf) {
			continue
		}
		f := in.dischargeFact(req, t.Person, t.Tube, t.SampledAt)
		if SupportsV6Fields(req.Snapshot, f.Person) {
			setCoveredResults(f, &t.Test, req.Visit.Enforced())
		}
		rows = append(rows, h.RowOf(f))
	}
	rows = append(rows, releaseDiagnoses(req, in, person)...)
	switch {
	case len(rows) == 0:
		return req.SubmitDuplicate(h.RowOf(in.dischargeFact(req, positives[0].Person, positives[0].Tube, positives[0].SampledAt)))
	case rows[0].Awaits():
		return req.Propose(rows, req.DocumentFact(person, in.Document))
	case len(rows) == 1:
		return req.SubmitOne(rows[0])
	}
	return req.Submit(rows)
}

// releaseDiagnoses returns the rows that end a recovered person's restrictions as a case. It skips restrictions by an
// office outside the caller's territory, because only that office can end them.
func releaseDiagnoses(req *office.Request, in *dischargeInput, person identity.Person) []office.Row {
	var diagnoses []*rules.Held
	for _, state := range req.Tx.Person(person) {
		for i := range state.Held {
			h := &state.Held[i]
			if core.IsCase(h.Fact.Cause) && core.InForce(h, req.At) && req.Visit.Over(h.Fact.Source) == nil {
				diagnoses = append(diagnoses, h)
			}
		}
	}
	return ReleaseEvents(req.Snapshot, &Release{Reason: "recovered", Evidence: in.Evidence, Operator: in.Operator, Approver: in.Approver, Source: in.Source}, person, diagnoses)
}

// addDischargingOffice adds the office that is responsible for a discharge to the request: the county in
// which the person lives or was swabbed, or the province if that county is unknown.
func addDischargingOffice(req *office.Request, in *dischargeInput, person identity.Person, tests ...office.Finding) error {
	var swabDivisions []string
	if req.Visit.Caller != nil { // without an access token, no office is checked
		swabDivisions = req.Swabbed(person, tests...)
	}
	countyKnown, err := req.Concerns(person, in.Document, in.Source, swabDivisions...)
	if err != nil {
		return err
	}
	if visit := req.Visit; req.SwabsUnknown && visit.Enforced() && !visit.Covers(kinds.Province) {
		if inCallersCounty := countyKnown && visit.Covers(req.Offices[0]); !inCallersCounty {
			return office.ErrPlaceUnknown // the unread swab may be this county's after all
		}
	}
	if !countyKnown {
		if bad := req.Visit.Over(kinds.Province); bad != nil {
			return problem.New(bad.Code, "it is not known in which county this person lives or was swabbed, so the province discharges them", "name them by their resident's number, or have an officer of the province send it")
		}
		req.Offices = append(req.Offices, kinds.Province)
	}
	return nil
}

// setCoveredResults records in f which results of the tube the discharge covers.
func setCoveredResults(f *displaypb.Discharged, t *pb.Tube, enforced bool) {
	f.Findings = core.Findings(t)
	if !t.Conflict { // discharging a conflict covers only its present results, not a later positive
		f.TestedAt = core.TestedAt(t)
	}
	if enforced || t.Conflict { // discharging a pool must not cover the person's own positive
		f.Doubt, _ = core.AppealedAs(core.TestOf(t))
	}
}

// Recheck is the office.Check that the result to be discharged still exists. Otherwise the stored
// discharge could cancel a later positive. A discharge from an appeal covers only the results that it
// names, so it needs only a matching swab.
func Recheck(snap *office.Snapshot, facts []displaypb.Body) error {
	for _, fact := range facts {
		f, ok := fact.(*displaypb.Discharged)
		if !ok {
			continue
		}
		person, appealed := identity.Person(f.Person), f.Acceptance != displaypb.ID{}
		found, err := snap.FindingsIn(person, f.Tube, f.SampledAt, func(t *pb.Tube) bool {
			positive := t.Outcome == pb.OutcomePositive && (f.Doubt == 0 || f.Doubt == stored.DoubtPool)
			noLongerPooled := stored.OfPool(f.Doubt) && core.IsOwn(t)
			return !noLongerPooled && (positive || core.RestsOn(t, f.Findings))
		})
		if len(found) == 0 && appealed {
			found, err = snap.FindingsIn(person, f.Tube, 0, func(t *pb.Tube) bool { return core.Reaches(t, f.Doubt, f.Findings) })
		}
		if len(found) == 0 {
			return cmp.Or(err, office.Outdated("the result has been corrected, withdrawn or given to somebody else"))
		}
	}
	return nil
}
