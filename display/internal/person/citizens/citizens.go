package citizens

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// resolve is POST /v1/persons/resolve. It returns the pseudonym of a document.
func (h *Handler) resolve(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Document *identity.Document `json:"document"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	p, flags, bad := h.Identify(&rest.Who{Document: in.Document})
	if bad != nil {
		return bad
	}
	if bad := h.ActFor(web.Visit(r), p); bad != nil {
		return bad
	}
	return web.WriteJSON(w, http.StatusOK, struct {
		Person   string `json:"person"`
		Doubtful bool   `json:"doubtful"`
		Holder   string `json:"holder,omitempty"`
	}{p.String(), flags&identity.CheckDigit != 0, code.SealHolder(h.Vault, p, in.Document)})
}

// application is the body of POST /v1/citizens, by which a person applies for a code.
type application struct {
	Document *identity.Document `json:"document"`
	Name     string             `json:"name"`
	Phone    string             `json:"phone"`
	Division string             `json:"division"`
	Guardian *rest.Who          `json:"guardian"`
	At       web.Time           `json:"at"`
}

// Doubtful reports whether the applicant's or the guardian's number cannot be right.
func (a *application) Doubtful() bool { return rest.Doubtful(a.Document) || a.Guardian.Doubtful() }

func (h *Handler) apply(req *office.Request, in *application) error {
	person, flags, bad := h.Identify(&rest.Who{Document: in.Document})
	if bad != nil {
		return bad
	}
	if bad := req.Visit.Person(person); bad != nil {
		return bad
	}
	if err := MayApplyFor(req, person, in.Document); err != nil {
		return err
	}
	var signIn core.Slip
	if core.Owns(req.Visit, person) {
		var err error
		if signIn, err = h.SlipUnder(req.Context, req.Visit, person); err != nil {
			return err
		}
	}
	if err := h.mayReplace(req, person, signIn); err != nil {
		return err
	}
	at := max(appliedAt(req, person, in.At), signIn.UsedAt) // a sign-in code does not change where the person lived before
	row := h.application(req, in, person, flags, at)
	if row.Problem == nil && req.Visit.Enforced() {
		if applied, err := h.appliedElsewhere(req, in, person, at); err != nil {
			return err
		} else if applied {
			req.Writer.Header().Set("Location", row.Location)
			return req.SubmitOne(office.Held())
		}
	}
	if core.Owns(req.Visit, person) {
		row = withConfirmStep(row, auditDevice(req, "applied", signIn, person))
	} else if core.ByOfficer(req.Visit, person) {
		row = withAudit(req, row, "application entered", person)
	}
	return req.SubmitOne(row)
}

var errAppliedElsewhere = problem.New("applied_elsewhere", "this person has applied on another device or at an office, and a testing site's sign-in code cannot replace that application; nothing was done",
	"ask an officer of the person's county, who updates the application or issues a sign-in code")

// mayReplace keeps the issuer of a sign-in code from redirecting a person's calls. A booth serves anybody, so its code
// replaces only a register's entry, unless the device has applied for the person before.
func (h *Handler) mayReplace(req *office.Request, p identity.Person, signIn core.Slip) error {
	if signIn.VerifiedElsewhere {
		return core.ErrVerifiedElsewhere
	}
	if !signIn.ByBooth {
		return nil
	}
	shard, readErr := req.ViewOf(p)
	purpose, err := disclosure.OwnOf(req.Context, h.Core, req.Visit, p)
	if err := cmp.Or(readErr, err); err != nil {
		return err
	}
	var hasApplied, hasAppliedHere bool
	rules.EachApplication(shard, displaypb.Person(p), func(f *displaypb.CitizenApplied, _ displaypb.ID) {
		details, readErr := h.Unseal(f.Person, f.KeyID, f.Sealed)
		err = cmp.Or(err, readErr)
		hasApplied = hasApplied || details.Origin != vault.RegisterOrigin
		hasAppliedHere = hasAppliedHere || disclosure.To(req.Visit).Permits(purpose.ForSent(f.At, details))
	})
	if err == nil && hasApplied && !hasAppliedHere {
		return errAppliedElsewhere
	}
	return err
}

// appliedElsewhere reports whether the other carrier has already committed this request, including any
// guardian's binding. Committing it again could undo a later change of address, or a correction.
func (h *Handler) appliedElsewhere(req *office.Request, in *application, p identity.Person, at int64) (bool, error) {
	person := displaypb.Person(p)
	attempts, err := attemptSince(req, p, rest.TimeOr(in.At, at), at, func(shard machine.Reader, at int64) bool {
		applied := hasAppliedAt(shard, person, at)
		if in.Guardian == nil {
			return applied
		}
		guardian, _, _ := h.Identify(in.Guardian) // Handler.application has validated the guardian
		return applied && stored.RecordOf(shard, person).WasBound(displaypb.Person(guardian))
	})
	return attempts.Elsewhere, err
}

// hasAppliedAt reports whether the person has an application with exactly the given time.
func hasAppliedAt(shard machine.Reader, person displaypb.Person, at int64) (applied bool) {
	shard.Scan(stored.CitizenKey(person, at, displaypb.ID{}), stored.CitizenKey(person, at+1, displaypb.ID{}), func(_, _ []byte) bool {
		applied = true
		return false
	})
	return applied
}

// MayApplyFor checks that an officer may enter an application for the person. An application determines
// the responsible county. So if the person has a stated home in the province or is restricted, the officer
// must belong to, or cover, the county that is responsible now. Callers other than officers always pass.
func MayApplyFor(req *office.Request, p identity.Person, doc *identity.Document) error {
	v := req.Visit
	if v.Covers(kinds.Province) || !core.ByOfficer(v, p) {
		return nil
	}
	restrictedSince := req.RestrictedSince(p)
	sources, err := req.SourcesAt(p, restrictedSince)
	if err := cmp.Or(err, req.Err()); err != nil {
		return err
	}
	hasStatedHome := sources.IsStated() && roster.SameProvince(sources.Home("").Division, v.Home())
	if !hasStatedHome && restrictedSince == neverRestricted {
		return nil
	}
	return req.InCounty(p, doc)
}

// appliedAt returns the time to store in an application: the stated time, or else now. In enforce mode,
// it ignores a time from before the person became restricted, because such an application would move the
// person to another responsible county.
func appliedAt(req *office.Request, p identity.Person, stated web.Time) int64 {
	at := rest.TimeOr(stated, req.At)
	if at < req.At && req.Visit.Enforced() {
		if since := req.RestrictedSince(p); since != neverRestricted && at <= since {
			return req.At
		}
	}
	return at
}

// application validates an application, and returns its row with the personal data encrypted.
func (h *Handler) application(req *office.Request, in *application, person identity.Person, flags identity.Flags, at int64) office.Row {
	name, phone := strings.TrimSpace(in.Name), strings.TrimSpace(in.Phone)
	if name == "" || rules.Length(name) > rest.MaxName || len(phone) > rest.MaxPhone {
		return office.Refused(rest.Explain(rest.CodeNameOrPhone))
	}
	if bad := req.CheckSynthetic(person, in.Document, in.Division); bad != nil {
		return office.Refused(bad)
	}
	f := &displaypb.CitizenApplied{
		Person: displaypb.Person(person), At: at, DocumentKind: string(in.Document.Kind), Division: in.Division,
		Doubtful: flags&identity.CheckDigit != 0,
	}
	var bind func(*machine.Receipt) error
	if in.Guardian != nil {
		guardian, _, bad := h.Identify(in.Guardian)
		if bad != nil {
			return office.Refused(bad)
		}
		if err := h.beforeBinding(req, person, guardian); err != nil {
			return office.Refused(problem.From(err))
		}
		switch {
		case !req.Visit.Enforced():
			f.Guardian = displaypb.Person(guardian)
		case guardian == person || guardian == identity.Person{}:
			return office.Refused(rest.Explain(rules.CodeGuardian))
		case !isBound(req, person, guardian):
			bind = h.bindAfter(req, person, guardian)
		}
	}
	details := vault.Citizen{Name: name, Number: in.Document.Number, Phone: phone, Sender: disclosure.SenderOf(req.Visit)}
	details.ByOfficer = req.Visit.Caller != nil && core.ByOfficer(req.Visit, person)
	var err error
	if f.KeyID, f.Sealed, err = h.Vault.Seal(person, details); err != nil {
		return office.Refused(problem.From(err))
	}
	out := h.RowOf(f)
	out.Location, out.Confirm = "/v1/citizens/"+person.String(), bind
	return out
}

// bindAfter returns a function that binds the guardian after an application is accepted. The binding is
// a separate fact, so that correcting the binding keeps the application.
func (h *Handler) bindAfter(req *office.Request, child, guardian identity.Person) func(*machine.Receipt) error {
	v, readErr := req.ViewOf(child)
	corrected := readErr == nil && stored.RecordOf(v, displaypb.Person(child)).WasBound(displaypb.Person(guardian))
	return func(application *machine.Receipt) error {
		if readErr != nil {
			return readErr
		}
		wouldUndoCorrection := application.Replayed && corrected
		if application.Rows[0].Status == machine.Rejected || wouldUndoCorrection {
			return nil
		}
		f := &displaypb.GuardianBound{Person: displaypb.Person(child), Guardian: displaypb.Person(guardian), At: req.At}
		receipt, err := h.Intake.One(req.Context, web.Options{Ack: req.Options.Ack, Wait: req.Options.Wait}, h.RowOf(f).Row)
		if err != nil {
			return err
		}
		if receipt.Rows[0].Status == machine.Rejected {
			return h.Explain(receipt.Rows[0].Code)
		}
		if core.ByOfficer(req.Visit, child) {
			req.Visit.Did("guardian bound", child, guardian)
		}
		return nil
	}
}

// isBound reports whether the guardian is already bound to the child. A record keeps only its newest
// bindings, so binding a guardian twice could evict another guardian.
func isBound(req *office.Request, child, guardian identity.Person) bool {
	return slices.Contains(req.StateOf(child).Guardians, displaypb.Person(guardian))
}

// Citizen is the JSON form of an application. It shows enough for a gate to compare with the person
// present, but not enough to identify them.
type Citizen struct {
	Person       string `json:"person"`
	Name         string `json:"name"` // first character, then stars
	DocumentKind string `json:"document_kind"`
	Doubtful     bool   `json:"doubtful"`
	Division     string `json:"division"`
	Guardian     string `json:"guardian,omitempty"`
	AppliedAt    string `json:"applied_at"`
	Stale        bool   `json:"stale"`
}

// showCitizen is GET /v1/citizens/{person}.
func (h *Handler) showCitizen(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.PathValue("person"))
	if err != nil {
		return err
	}
	if bad := h.ActFor(web.Visit(r), person); bad != nil {
		return bad
	}
	v, stale, err := h.Intake.View(r.Context(), h.ShardOf(person))
	if err != nil {
		return err
	}
	f, _, ok := rules.Citizen(v, displaypb.Person(person))
	var s rules.State
	s.Read(v, displaypb.Person(person))
	if err := v.Close(); err != nil {
		return err
	}
	if !ok {
		return problem.New(problem.NotFound, "this person has not applied for a code here", "POST /v1/citizens applies for one; the code is shown without it too")
	}
	out := Citizen{Person: person.String(), DocumentKind: f.DocumentKind, Doubtful: f.Doubtful, Division: f.Division, AppliedAt: rest.FormatTime(f.At), Stale: stale}
	if sealed, err := h.Vault.Open(person, f.KeyID, f.Sealed); err == nil {
		out.Name = sealed.Masked()
	}
	if s.Guardian != (displaypb.Person{}) {
		out.Guardian = identity.Person(s.Guardian).String()
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

type bindInput struct {
	rest.Who
	Guardian rest.Who `json:"guardian"`
	Operator string   `json:"operator"`
	At       web.Time `json:"at"`
}

// Doubtful reports whether either number cannot be right.
func (b *bindInput) Doubtful() bool { return b.Who.Doubtful() || b.Guardian.Doubtful() }

// bind is POST /v1/guardians. It records that a guardian may show a child's code.
func (h *Handler) bind(req *office.Request, in *bindInput) error {
	child, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	guardian, _, bad := h.Identify(&in.Guardian)
	if bad != nil {
		return bad
	}
	if err := req.Visit.Named(&in.Operator); err != nil {
		return err
	}
	if err := req.InCounty(child, in.Document); err != nil {
		return err
	}
	at := rest.TimeOr(in.At, req.At)
	if req.Visit.Enforced() {
		if isBound(req, child, guardian) {
			return req.SubmitOne(office.Held())
		}
		at = max(at, req.At) // a backdated binding could equal a corrected binding, or be evicted at once
	}
	if err := h.beforeBinding(req, child, guardian); err != nil {
		return err
	}
	f := &displaypb.GuardianBound{Person: displaypb.Person(child), Guardian: displaypb.Person(guardian), At: at, Operator: in.Operator}
	return req.SubmitOne(withAudit(req, h.RowOf(f), "guardian bound", child, guardian))
}

// withAudit returns row with a Confirm step that audits the action for the given people, once the row is accepted.
func withAudit(req *office.Request, row office.Row, action string, people ...identity.Person) office.Row {
	return withConfirmStep(row, func(receipt *machine.Receipt) error {
		if receipt.Rows[0].Status == machine.Accepted && !receipt.Replayed {
			req.Visit.Did(action, people...)
		}
		return nil
	})
}

// withConfirmStep returns row with step added before its existing Confirm function.
func withConfirmStep(row office.Row, step func(*machine.Receipt) error) office.Row {
	next := row.Confirm
	row.Confirm = func(receipt *machine.Receipt) error {
		if err := step(receipt); err != nil || next == nil {
			return err
		}
		return next(receipt)
	}
	return row
}
