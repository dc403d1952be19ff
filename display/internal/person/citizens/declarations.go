package citizens

import (
	"maps"
	"math"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// SymptomNames returns the API names of the symptoms in a set, sorted.
func SymptomNames(set displaypb.Symptom) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(symptoms)), func(name string) bool { return set&symptoms[name] == 0 })
}

// symptoms maps API names to symptoms.
var symptoms = map[string]displaypb.Symptom{
	"fever": displaypb.Fever, "cough": displaypb.Cough, "fatigue": displaypb.Fatigue, "sore_throat": displaypb.SoreThroat,
	"loss_of_taste": displaypb.LossOfTaste, "breathless": displaypb.Breathless, "diarrhoea": displaypb.Diarrhoea, "other": displaypb.OtherSymptom,
}

var errOfficerDeclares = problem.New(problem.ScopeForbidden, "a declaration changes a colour on one person's word, so it is the person's own to make and to retract",
	"have the person or who acts for them send it; an officer proposes a restriction (symptomatic) or a correction")

type declareInput struct {
	rest.Who
	Symptoms    []string `json:"symptoms"`
	Temperature float64  `json:"temperature"` // degrees Celsius; 0: not measured
	Contact     bool     `json:"contact"`
	Declarant   string   `json:"declarant"`
	At          web.Time `json:"at"`
}

// declare is POST /v1/declarations. It stores a person's own report of symptoms or contact.
func (h *Handler) declare(req *office.Request, in *declareInput) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if bad := h.ActFor(req.Visit, person); bad != nil {
		return bad
	}
	f, err := h.declarationOf(req, in, person)
	if err != nil {
		return err
	}
	if f.Ill() && req.Visit.Enforced() && core.ByOfficer(req.Visit, person) {
		return errOfficerDeclares
	}
	f.Apart = f.Ill() && h.Version(h.ShardOf(person)) >= rulesV6
	var signIn core.Slip
	if f.Ill() {
		if signIn, err = h.SlipUnder(req.Context, req.Visit, person); err != nil {
			return err
		}
		if in.At.IsZero() {
			if f.At, err = DateOnce(req, person, f.At); err != nil {
				return err
			}
		}
		f.At = max(f.At, signIn.UsedAt) // otherwise the person's older devices could not retract the declaration
	}
	return h.submitDeclaration(req, f, signIn)
}

// declarationOf validates the body of a declaration, and converts it to a fact.
func (h *Handler) declarationOf(req *office.Request, in *declareInput, person identity.Person) (*displaypb.Declared, error) {
	if rules.Length(in.Declarant) > rules.MaxText {
		return nil, rest.Explain(rules.CodeText)
	}
	if in.Temperature < 0 || in.Temperature > 100 {
		return nil, rest.Explain(rest.CodeSymptoms)
	}
	f := &displaypb.Declared{
		Person: displaypb.Person(person), At: rest.TimeOr(in.At, req.At), Temperature: uint32(math.Round(10 * in.Temperature)),
		Contact: in.Contact,
	}
	if in.Declarant != "" { // store only a keyed hash, which can still be compared with a known name
		f.Declarant = h.Hasher.Person(identity.Document{Kind: "declarant", Number: in.Declarant}).String()
	}
	for _, name := range in.Symptoms {
		s, ok := symptoms[name]
		if !ok {
			return nil, rest.Explain(rest.CodeSymptoms)
		}
		f.Symptoms |= s
	}
	return f, nil
}

// submitDeclaration commits and audits a declaration. For an illness that is declared on the person's own
// device, it first records when that device signed in.
func (h *Handler) submitDeclaration(req *office.Request, f *displaypb.Declared, signIn core.Slip) error {
	person := identity.Person(f.Person)
	row := h.RowOf(f)
	if f.Apart && signIn.Device && core.Owns(req.Visit, person) {
		detail := &displaypb.DeclarationDetailed{Person: f.Person, Declaration: displaypb.FactID(row.Command), SignedInAt: signIn.UsedAt, At: f.At}
		if _, err := h.Intake.One(req.Context, web.Options{}, h.RowOf(detail).Row); err != nil {
			return err
		}
	}
	row.Confirm = auditDevice(req, "declared", signIn, person)
	err := req.SubmitOne(row)
	if signIn.Issuer != "" && problem.Is(err, problem.Unknown) { // otherwise disconnecting early would avoid the audit entry
		req.Visit.Did("declared (outcome unknown)"+OnDevice(req.Visit, signIn), person)
	}
	return err
}

// auditDevice returns a Confirm function that audits an accepted action, if the device was signed in with
// a code from a member of staff. The person can then see who issued the code.
func auditDevice(req *office.Request, action string, signIn core.Slip, person identity.Person) func(*machine.Receipt) error {
	return func(r *machine.Receipt) error {
		if signIn.Issuer != "" && r.Rows[0].Status == machine.Accepted && !r.Replayed {
			req.Visit.Did(action+OnDevice(req.Visit, signIn), person)
		}
		return nil
	}
}

// OnDevice returns a suffix for an audit entry that names the member of staff who issued the device's
// sign-in code or grant, or "" if there is none.
func OnDevice(v *access.Visit, signIn core.Slip) string {
	if signIn.Issuer == "" {
		return ""
	}
	by := "slip"
	if v.Caller.Grant != "" {
		by = "grant"
	}
	return " on a device that a " + by + " of " + signIn.Issuer + " signed in"
}

type correctInput struct {
	rest.Who
	Fact     string   `json:"fact"`
	Operator string   `json:"operator"`
	Reason   string   `json:"reason"`
	At       web.Time `json:"at"`
}

// correct is POST /v1/corrections. The person's county marks a declaration, an application or a guardian as a mistake.
// If access is enforced, two corrections need approval: that of a declaration, because it colours the code,
// and that of a restricted person's application, because it selects the responsible office.
func (h *Handler) correct(req *office.Request, in *correctInput) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if err := req.Visit.Named(&in.Operator); err != nil {
		return err
	}
	target, err := displaypb.ParseID(in.Fact)
	if err != nil {
		return rest.Explain(rest.CodeInvalidFact)
	}
	var source string
	if bad := req.Source(&source); bad != nil {
		return bad
	}
	targetDocument, isDeclaration := documentWith(req, person, target)
	if targetDocument != person && !isDeclaration { // correcting a binding needs no approver, so require the county of the binding's own document
		person, in.Document = targetDocument, nil
	}
	if countyKnown, err := req.ConcernsDocument(person, in.Document, source); err != nil {
		return err
	} else if !countyKnown {
		req.Offices = []string{req.Visit.Home()}
	}
	document := req.DocumentFact(person, in.Document)
	row := h.RowOf(&displaypb.Corrected{Person: displaypb.Person(targetDocument), Target: target, Operator: in.Operator, Reason: in.Reason, At: rest.TimeOr(in.At, req.At)})
	return submitCorrection(req, row, targetDocument, target, document)
}

// submitCorrection commits the correction of the person's fact target, or proposes it if it needs approval.
func submitCorrection(req *office.Request, row office.Row, person identity.Person, target displaypb.ID, document *displaypb.Documented) error {
	shard, err := req.ViewOf(person)
	if err != nil {
		return err
	}
	if req.Visit.Waits() {
		isDeclaration := stored.IsDeclaration(shard, displaypb.Person(person), target)
		if isDeclaration && stored.RecordOf(shard, displaypb.Person(person)).Has(stored.TagWithdrawn, target[:]) {
			return req.SubmitDuplicate(row)
		}
		isApplication := hasApplication(shard, person, target)
		if isDeclaration || (isApplication && req.RestrictedSince(person) != neverRestricted) {
			return req.Propose([]office.Row{row}, document)
		}
	}
	return req.SubmitOne(withAudit(req, row, "corrected", person))
}

// hasApplication reports whether target is the id of an application by the person.
func hasApplication(shard machine.Reader, person identity.Person, target displaypb.ID) (found bool) {
	rules.EachApplication(shard, displaypb.Person(person), func(_ *displaypb.CitizenApplied, id displaypb.ID) {
		found = found || id == target
	})
	return found
}

// documentWith returns the linked document that has the declaration or binding with the given id, and
// whether it is a declaration. If no document has it, the result is person.
func documentWith(req *office.Request, person identity.Person, id displaypb.ID) (_ identity.Person, declaration bool) {
	for _, document := range req.Documents(person) {
		if v, err := req.ViewOf(document); err == nil && stored.RecordOf(v, displaypb.Person(document)).Names(id) {
			return document, stored.IsDeclaration(v, displaypb.Person(document), id)
		}
	}
	return person, false
}
