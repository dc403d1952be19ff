package access

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"qianma/cluster/problem"
)

// Bounds of a grant.
const (
	maxPrincipal    = 63 // leaves room for Proven in the 64 bytes of a fact's operator
	maxUnit         = 200
	maxReason       = 300
	maxDays         = 3 * 366
	requestLifetime = 7 * 24 * time.Hour
)

// Wish is a request for a grant.
type Wish struct {
	Principal string   `json:"principal"`
	Roles     []string `json:"roles"`
	Division  string   `json:"division"`
	Unit      string   `json:"unit"`
	Persons   []string `json:"persons"`
	Days      int      `json:"days"` // 0: a year
	// Code is the one-time code, made by NewCode, so that a repeat gives the same grant.
	// Empty: one is made.
	Code string `json:"code"`
	// NewDivision says that the division is meant, although it is not known yet.
	NewDivision bool `json:"new_division,omitempty"`
}

// NewCode is a one-time code: the grant's id and a secret.
func NewCode() string { return codeOf(NewID()) }

var codeForm = regexp.MustCompile(`^[a-z2-7]{16}-[a-z2-7]{16}$`)

func (w *Wish) check(p Policy) error {
	invalid := func(cause, message, fix string) error {
		return problem.New(problem.Invalid, message, fix).With("cause", cause)
	}
	roles, ok := ParseRoles(w.Roles)
	switch {
	case !ok:
		return invalid("role_unknown", "a role is missing or not known", "the roles are "+Roles(1<<numRoles-1).String())
	case !roles.Compatible():
		return invalid("roles_exclusive", "one principal cannot have these roles", "operator, sre and auditor exclude one another")
	case !isValidName(w.Principal):
		return invalid("name_form", "the principal is not a name of 1 to 63 letters, digits, dots, dashes and underscores", "send one that stays the same for this person or device")
	case IsLocal(w.Principal):
		return invalid("name_reserved", "this name belongs to a pass of the data directory", "choose another")
	case w.Division != "" && !p.isValidDivision(w.Division):
		return invalid("territory_form", "the division is not the code of one in this province", "send its 6 digits of GB/T 2260, such as 520103, or the 9 or 12 of a township")
	case len(w.Unit) > maxUnit || strings.ContainsFunc(w.Unit, unicode.IsControl):
		return invalid("unit_form", "the unit is not one line of at most 200 bytes", "send the id by which rows name the unit")
	case w.Code != "" && !codeForm.MatchString(w.Code):
		return invalid("code_unusable", "the one-time code is not of its form", "leave it out: the answer has one")
	case w.Days < 0 || w.Days > maxDays:
		return invalid("days_range", "a grant lasts for 1 to 1098 days", "send fewer days; a grant can be given again")
	case roles.Has(Self) && !fitInPass(w.Persons) || !roles.Has(Self) && len(w.Persons) > 0:
		return invalid("persons_role", "persons go with the role "+Self.String(), "send the pseudonyms of the "+Self.String()+" and the wards, 32 at most, for this role alone")
	case roles.Has(RealName):
		return w.checkRealName(roles)
	}
	return nil
}

func isValidName(s string) bool {
	if len(s) == 0 || len(s) > maxPrincipal {
		return false
	}
	return strings.IndexFunc(s, func(c rune) bool {
		return (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && c != '.' && c != '-' && c != '_'
	}) < 0
}

// Grant signs a grant, or the request for one if it needs a second operator, and returns the
// one-time code that a device enrols with.
func (g *Grants) Grant(w Wish, by *Caller, now time.Time) (line, id, code string, err error) {
	w.Unit = strings.TrimSpace(w.Unit) // no row names one with blanks around it
	if err := w.check(g.Policy); err != nil {
		return "", "", "", err
	}
	code = cmp.Or(w.Code, NewCode())
	id, secret, _ := strings.Cut(code, "-")
	g.mu.RLock()
	defer g.mu.RUnlock()
	r := record{
		Kind: requested, Grant: id, Roles: w.Roles, Division: territory(w.Division), Unit: w.Unit, Persons: w.Persons,
		Days: cmp.Or(w.Days, 365), By: principalOf(by), Code: digest(secret),
	}
	r.Subject = g.spelling(w.Principal)
	if err := g.mayGive(&r, by, now); err != nil {
		return "", "", "", err
	}
	if old := g.byID[id].terms(); old != nil && !old.sameTerms(&r) {
		return "", "", "", problem.New(problem.Conflict, "the one-time code is that of another grant", "leave it out: the answer has one").With("cause", "code_unusable")
	}
	if e := g.byID[id]; e.terms() != nil && !slices.Contains([]string{Waiting, Granted}, g.ownState(e, now)) {
		return "", "", "", problem.New(problem.Conflict, "the one-time code is that of a grant which is "+g.ownState(e, now)+"; nothing was granted", "leave it out: the answer has one").With("cause", "code_unusable")
	}
	if e := g.byID[id]; e != nil && e.revocation != nil { // its terms are erased, or on their way
		return "", "", "", problem.New(problem.Conflict, "the one-time code is that of a grant which is revoked; nothing was granted", "leave it out: the answer has one").With("cause", "code_unusable")
	}
	now = g.afterRevocation(r.Subject, now)
	if g.needsSecondOperator(&r, by, now) {
		line, err = g.sign(r, r.Subject, now, now.Add(requestLifetime))
	} else {
		line, err = g.give(r, now)
	}
	return line, id, code, err
}

func (r *record) sameTerms(o *record) bool {
	return r.Subject == o.Subject && r.roles() == o.roles() && r.Division == o.Division && r.Unit == o.Unit && r.Code == o.Code && slices.Equal(r.Persons, o.Persons) && r.days() == o.days()
}

// days is how long a grant lasts, or is to last.
func (r *record) days() int {
	if r.Kind != granted {
		return r.Days
	}
	return int(r.ExpiresAt.Sub(r.IssuedAt.Time).Round(24*time.Hour).Hours() / 24)
}

// give signs the grant that a request asks for.
func (g *Grants) give(r record, now time.Time) (string, error) {
	r.NamedBy = g.namedBy(&r, now)
	now = g.afterHolders(&r, now)
	until := now.AddDate(0, 0, r.Days)
	if e := g.byID[r.Grant]; e != nil && e.grant != nil && e.grant.ExpiresAt.Before(until) {
		until = e.grant.ExpiresAt.Time // a repeat would count once the first is dropped
	}
	r.Kind, r.Days = granted, 0
	return g.sign(r, r.Subject, now, until)
}

// Countersign signs the grant that a second operator gives by confirming a request. It may be
// repeated.
func (g *Grants) Countersign(id string, by *Caller, now time.Time) (line string, err error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	e := g.byID[id]
	if e.terms() == nil {
		return "", g.refuseOnceComplete(problem.New(problem.NotFound, "there is no grant with this id", "see what waits with: qianma access list --state waiting").
			With("cause", "grant_unknown"))
	}
	r := *cmp.Or(e.request, e.grant)
	if err := g.mayGive(&r, by, now); err != nil {
		return "", err
	}
	switch state := g.state(e, now); {
	case e.request == nil || state != Waiting && !g.inForce(e, now):
		return "", problem.New(problem.Conflict, "the grant does not wait for a second operator: it is "+state, "grant it anew if it is needed").
			With("cause", "grant_not_waiting")
	case strings.EqualFold(by.Principal, r.By):
		return "", problem.New(problem.OwnProposal, "nobody confirms a grant that they asked for", "have another operator confirm it, with their own access token").
			With("cause", "own_request")
	case state == Waiting && g.revokedSince(r.By, r.at()):
		return "", problem.New(problem.Conflict, r.By+" asked for this grant, and was revoked since", "revoke the grant, and grant it again if it is needed").
			With("cause", "grantor_revoked")
	}
	r.ConfirmedBy, r.Requested = by.Principal, r.at().Unix()
	return g.give(r, g.afterRevocation(r.Subject, now))
}

// refuseOnceComplete returns the given refusal for a missing record, or "unavailable" if the record may yet
// arrive.
func (g *Grants) refuseOnceComplete(refusal error) error {
	if !g.complete() {
		return refusals[unjudged]
	}
	return refusal
}

// Revoke signs the end of one grant, or of all that a principal was given until now. Only a
// province-wide operator may revoke a name without a grant in force.
func (g *Grants) Revoke(target, reason string, by *Caller, now time.Time) (string, error) {
	if !isValidName(target) || len(reason) > maxReason {
		return "", problem.New(problem.Invalid, "it is not said what is revoked, or the reason is too long", "send a grant or a principal, and a reason of at most 300 bytes").
			With("cause", "revocation_form")
	}
	g.mu.RLock()
	defer g.mu.RUnlock()
	r, subject, affected := record{Kind: revoking, By: principalOf(by), Reason: reason}, g.spelling(target), g.liveTerms(target, now)
	if grant := g.byID[target].terms(); grant != nil {
		r.Grant, subject, affected = target, grant.Subject, []*record{grant}
	}
	allowed := by.administers("")
	for _, e := range g.named(target) {
		allowed = allowed || by.administers(e.terms().Division)
	}
	at := now
	for _, terms := range affected {
		if allowed = allowed && by.administers(terms.Division); terms.at().After(at) {
			at = terms.at() // by another process's clock
		}
	}
	if !allowed {
		return "", problem.New(problem.ScopeForbidden, "this would end what was not granted within your territory",
			"revoke a grant of your territory by its id, or ask an operator of the whole province").With("cause", "revocation_beyond")
	}
	return g.sign(r, subject, at, at.AddDate(0, 0, maxDays))
}

func principalOf(c *Caller) string {
	if c == nil {
		return ""
	}
	return c.Principal
}

func digest(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}
