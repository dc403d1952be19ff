package consent

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// parties are a person and one holder.
type parties struct {
	rest.Who
	Guardian  *rest.Who `json:"guardian"`
	Community string    `json:"community"`
	Group     string    `json:"group"`
	Vaccines  string    `json:"vaccines"`
}

// Doubtful reports whether the number of either party cannot be right.
func (p *parties) Doubtful() bool { return p.Who.Doubtful() || p.Guardian.Doubtful() }

type giveInput struct {
	parties
	Days     int    `json:"days"` // 0: as long as the role allows
	Evidence string `json:"evidence"`
}

// maxDays is the longest term that a request may ask for. It lasts until a newborn is of age.
const maxDays = 18 * 366

// draft builds the consent between two parties, dated after their last consent. existed reports whether
// they had a consent before.
func (h *Handler) draft(req *office.Request, in *parties) (f *displaypb.Consented, existed bool, err error) {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return nil, false, bad
	}
	grantee, err := h.holderIn(in)
	if err != nil {
		return nil, false, err
	}
	f = &displaypb.Consented{Person: displaypb.Person(person), Role: grantee.role, Holder: grantee.name, At: req.At}
	if c := req.Visit.Caller; c != nil && !core.Owns(req.Visit, person) {
		f.By = access.Proven + c.Principal
	}
	documents := req.Documents(person)
	err = h.ReadNewest(req.Context, shard, func(v machine.View) {
		for _, document := range documents {
			if previous := grantee.newest(v, displaypb.Person(document)); previous != nil {
				f.At, existed = max(f.At, previous.At+1), true
			}
		}
	})
	return f, existed, cmp.Or(err, req.Err())
}

// holderIn returns the holder that a request names. The request must name exactly one holder.
func (h *Handler) holderIn(in *parties) (holder, error) {
	all := []holder{namedHolder(community, in.Community), namedHolder(group, in.Group), namedHolder(vaccines, in.Vaccines)}
	if in.Guardian != nil {
		g, _, bad := h.Identify(in.Guardian)
		if bad != nil {
			return holder{}, bad
		}
		all = append(all, holder{guardian, g.String()})
	}
	all = slices.DeleteFunc(all, func(grantee holder) bool { return grantee.name == "" })
	if len(all) != 1 {
		return holder{}, h.Explain(codeInvalid)
	}
	return all[0], nil
}

// mayDecide checks that the caller may give or end the consent f. The person may. Their guardian may,
// unless f is a consent to a guardian. An officer of the person's home may, but cannot give a consent to
// themselves.
func (h *Handler) mayDecide(req *office.Request, f *displaypb.Consented, doc *identity.Document) error {
	v, person := req.Visit, identity.Person(f.Person)
	if v.Caller == nil {
		return nil
	}
	mandate, err := h.Delegation(v.Caller, person)
	if err != nil {
		return err
	}
	byGuardian := mandate.Role == guardian && f.Role != guardian
	if core.Owns(v, person) || byGuardian {
		_, err := h.SlipUnder(req.Context, v, person) // refuses a device that no longer speaks for the person
		return err
	}
	if bad := asOfficer(v, person); bad != nil {
		return bad
	}
	if !f.Ended && mayBeCaller(v.Caller, holderOf(f)) {
		return errOwnConsent
	}
	return checkHomeOffice(req, person, doc)
}

// checkHomeOffice checks that the calling officer is within or above the person's home division.
func checkHomeOffice(req *office.Request, person identity.Person, doc *identity.Document) error {
	v := req.Visit
	home, err := req.HomeOf(person)
	if err == nil && home == "" {
		return req.InCounty(person, doc)
	}
	if err != nil || access.Above(home, v.Home()) {
		return err
	}
	if bad := v.Over(home); bad != nil {
		return bad
	}
	return nil
}

var errOwnConsent = problem.New(problem.ScopeForbidden, "nobody enters a consent to themselves", "have the person send it, or another officer")

// mayBeCaller reports whether the holder may be the caller, under this access token or another with the same name.
func mayBeCaller(c *access.Caller, grantee holder) bool {
	switch {
	case grantee == namedHolder(grantee.role, c.Principal):
		return true
	case !actsForPerson(grantee.role) && grantee == groupOf(c, grantee.role):
		return true
	}
	return grantee.role == guardian && slices.Contains(c.Persons, grantee.name)
}

// asOfficer refuses every caller but an officer. A citizen is told that the person is wrong, not the role.
func asOfficer(v *access.Visit, p identity.Person) *problem.Problem {
	if v.Caller != nil && v.Caller.Roles == access.RolesOf(access.Citizen) {
		return v.Person(p)
	}
	return v.As(access.Officer)
}

// give is POST /v1/consents. Giving an existing consent renews that consent.
func (h *Handler) give(req *office.Request, in *giveInput) error {
	f, _, err := h.draft(req, &in.parties)
	if err != nil {
		return err
	}
	if err := h.mayDecide(req, f, in.Document); err != nil {
		return err
	}
	person := identity.Person(f.Person)
	f.Evidence = strings.TrimSpace(in.Evidence)
	if f.Evidence == "" && req.Visit.Caller != nil && core.ByOfficer(req.Visit, person) {
		return rest.Invalid("an officer enters a consent that the person has signed, and none is named", "send evidence: the number of the form")
	}
	if rules.Length(f.Evidence) > rules.MaxSentence { // before a guardian is bound
		return h.Explain(rules.CodeText)
	}
	if err := h.setTerm(req, f, in.Days); err != nil {
		return err
	}
	if actsForPerson(f.Role) && !core.ByOfficer(req.Visit, person) { // the holder will be able to retract declarations
		if err := h.checkDelegable(req, person); err != nil {
			return err
		}
	}
	local := h.replica()
	mandate := local.mandate(req.Visit.Caller, person)
	byGuardian := mandate != nil && mandate.Role == guardian && !core.Owns(req.Visit, person)
	if byGuardian && f.Role != guardian {
		f.Person = mandate.Person // the ward's own document: a join may turn out to be wrong
		f.By = access.Proven + mandate.Holder
	}
	return h.store(req, &in.parties, local, f)
}

// setTerm sets a consent's start, end and grant. If days is 0, the consent lasts as long as its role allows.
func (h *Handler) setTerm(req *office.Request, f *displaypb.Consented, days int) (err error) {
	if days < 0 || days > maxDays {
		return h.Explain(codeInvalid)
	}
	if days == 0 {
		days = roleLimits[f.Role].days
	}
	tenure := tenureOf(req.Visit.Caller, holderOf(f))
	f.Grant = tenure.grant
	f.At = max(f.At, tenure.since) // not before the grant, whose time may be rounded or from another clock
	if !needsApproval(req, f) {
		if f.At, err = citizens.DateOnce(req, identity.Person(f.Person), f.At); err != nil {
			return err
		}
	}
	if days > 0 {
		f.Until = f.At + int64(days)*day
	}
	return nil
}

// needsApproval reports whether a consent needs an approver. The access mode is irrelevant, because the consent outlives a change of mode.
func needsApproval(req *office.Request, f *displaypb.Consented) bool {
	return f.Role == guardian && req.Visit.Caller != nil && core.ByOfficer(req.Visit, identity.Person(f.Person))
}

// store commits or proposes a consent that the caller may give.
func (h *Handler) store(req *office.Request, in *parties, local *replica, f *displaypb.Consented) error {
	unlock := h.lockLimits(f)
	defer unlock()
	person := identity.Person(f.Person)
	lapsed, err := h.lapsedConsentEndings(req, local, f)
	err = cmp.Or(err, h.checkLimits(req, local, f))
	bound := local.hasBinding(holderOf(f), person)
	if err := cmp.Or(local.err, req.Err(), err); err != nil {
		return err
	}
	for _, ending := range lapsed {
		if err := h.commit(req, h.RowIn(shard, ending)); err != nil {
			return err
		}
	}
	if needsApproval(req, f) {
		return h.propose(req, in, f, bound)
	}
	if !bound {
		if err := h.commit(req, h.RowOf(bindingOf(f))); err != nil {
			return err
		}
	}
	warning := ""
	if !holderHasGrant(req.Visit, holderOf(f)) {
		warning = codeHolderUnknown
	}
	return h.submit(req, warning, f)
}

// checkDelegable checks that the caller could retract every declaration that colours the person's code.
// Otherwise a consent would give its holder a right that the caller lacks.
func (h *Handler) checkDelegable(req *office.Request, p identity.Person) error {
	var since int64
	h.codes.Evaluate(req.Context, p, func(c *code.Evaluation) { since = citizens.DeclaredSince(c, req.At) })
	if since == math.MaxInt64 {
		return nil
	}
	return h.MayTakeBack(req.Context, req.Visit, p, since)
}

// end is POST /v1/consents/end. The person or the holder ends the consent under each linked document, so that unlinking
// cannot revive the consent. If the other carrier is unreachable, it may have a consent that is unknown here.
// The ending is then stored anyway, and wins because it is newer.
func (h *Handler) end(req *office.Request, in *parties) error {
	warning := ""
	if !h.syncConsents(req.Context) {
		warning = codeEndUnconfirmed
	}
	f, existed, err := h.draft(req, in)
	if err != nil {
		return err
	}
	f.Ended = true
	if !slices.Contains(holdersOf(req.Visit.Caller), holderOf(f)) {
		if err := h.mayDecide(req, f, in.Document); err != nil {
			return err
		}
	}
	if !existed && warning == "" {
		return h.Explain(codeMissing)
	}
	if f.At, err = citizens.DateOnce(req, identity.Person(f.Person), f.At); err != nil {
		return err
	}
	var all []*displaypb.Consented
	for _, document := range req.Documents(identity.Person(f.Person)) {
		forDocument := *f
		forDocument.Person = displaypb.Person(document)
		all = append(all, &forDocument)
	}
	if err := req.Err(); err != nil {
		return err
	}
	return h.submit(req, warning, all...)
}

// syncWait bounds how long an ending waits for the consents of the other carrier.
const syncWait = 2 * time.Second

// syncConsents waits up to syncWait for the other carrier's consents, and reports whether this replica has them all.
func (h *Handler) syncConsents(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()
	return h.Alone() || h.Linked() && h.Remote.Sync(ctx, shard)
}

// submit commits facts about one person together, and responds with the first fact's outcome. warning is a code to add,
// or "".
func (h *Handler) submit(req *office.Request, warning string, facts ...*displaypb.Consented) error {
	slip, _ := h.SlipUnder(req.Context, req.Visit, identity.Person(facts[0].Person)) // only for the audit entry; access was checked earlier
	var rows []office.Row
	for _, f := range facts {
		rows = append(rows, h.RowIn(shard, f))
	}
	receipts, _, err := h.Intake.Many(req.Context, req.Options, office.IntakeRows(rows))
	if err != nil {
		return err
	}
	receipt := receipts[0]
	for i, row := range receipt.Rows {
		if row.Status == machine.Accepted && !receipt.Replayed {
			action := "consent given: "
			if facts[i].Ended {
				action = "consent ended: "
			}
			req.Visit.Did(action+facts[i].Role+citizens.OnDevice(req.Visit, slip), identity.Person(facts[i].Person))
		}
	}
	receipt.Rows = receipt.Rows[:1]
	if receipt.Rows[0].Status != machine.Rejected && warning != "" {
		receipt.Rows = []machine.Row{{Status: receipt.Rows[0].Status, Code: warning}}
	}
	return req.WriteOne(receipt)
}

// holderHasGrant reports whether somebody can act as a holder. A guardian needs no grant.
func holderHasGrant(v *access.Visit, grantee holder) bool {
	switch grantee.role {
	case community:
		return v.Granted(access.Community, grantee.name, false)
	case group, vaccines:
		return v.Granted(access.Group, grantee.name, true)
	}
	return true
}
