package access

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"qianma/cluster/problem"
)

// areForPeople reports whether all roles are for people, who can sign in with their name.
func (s Roles) areForPeople() bool {
	for r := range numRoles {
		if s.Has(r) && !table[r].named {
			return false
		}
	}
	return s != 0
}

// personalGrant returns the newest grant in force of a person who proved the principal's name, and its
// remaining time. If role lists roles (a,b), the grant must have one of them. Grants to devices are
// ignored.
func (g *Grants) personalGrant(principal, role string, now time.Time) (c Caller, left time.Duration, ok bool) {
	wanted, _ := ParseRoles(strings.Split(role, ",")) // none, if one is unknown
	var newest *record
	for _, e := range g.byName[foldName(principal)] {
		if !g.inForce(e, now) {
			continue
		}
		roles := e.grant.roles()
		if roles.areForPeople() && (role == "" || roles&wanted != 0) && (newest == nil || !e.grant.at().Before(newest.at())) {
			newest = e.grant
		}
	}
	if newest == nil {
		return c, 0, false
	}
	return newest.caller(), newest.ExpiresAt.Sub(now), true
}

// errNoGrant tells an authenticated person that they lack a grant.
func errNoGrant(principal string) error {
	return problem.New(problem.RoleForbidden, principal+" has no grant that counts for this", "ask an operator for: qianma access grant "+principal+" --role ROLE")
}

// SignedIn issues a pass to a person who proved the principal's name. persons are the pseudonyms
// that the identity provider vouches for: a citizen needs no grant for them, and may have a name of
// any form, such as auth0|5f7c: the pass then has its digest.
func (g *Grants) SignedIn(principal, role string, persons []string, now time.Time) (Caller, string, error) {
	self := fitInPass(persons) && (role == "" || role == Self.String())
	if !isValidName(principal) && (!self || principal == "") {
		return Caller{}, "", problem.New(problem.Invalid, "the identity provider names somebody in a form that no grant has", "choose another claim as principal in the provider's file: 1 to 63 letters, digits, dots, dashes and underscores")
	}
	g.mu.RLock()
	defer g.mu.RUnlock()
	if !isValidName(principal) { // no grant has it, so none is looked for
		sum := sha256.Sum256([]byte(principal))
		c := Caller{Principal: Self.String() + "-" + hex.EncodeToString(sum[:16]), Roles: RolesOf(Self), Persons: persons}
		pass, err := g.issue(c, now, 0)
		return c, pass, err
	}
	c, left, ok := g.personalGrant(principal, role, now)
	if !ok {
		if !self {
			return c, "", g.refuseOnceSettled(errNoGrant(principal))
		}
		c = Caller{Principal: principal, Roles: RolesOf(Self), Persons: persons}
	}
	pass, err := g.issue(c, now, left)
	return c, pass, err
}

// fitInPass reports whether these are pseudonyms that a pass can have.
func fitInPass(names []string) bool {
	_, ok := persons(names)
	return ok && len(names) > 0 && len(names) <= maxPersons && !slices.Contains(names, EveryPerson)
}

// maxPersons is how many persons a pass has room for.
const maxPersons = 32

// emergencyType is the JWT type of an operator's request for a person who cannot sign in.
const emergencyType = "qianma-emergency+jwt"

// Emergency is a pass that one operator asks for and another gives.
type Emergency struct {
	jwt.RegisteredClaims
	Role   string `json:"role,omitempty"`
	Reason string `json:"reason"`
	By     string `json:"by"`
}

// emergencyRequestLifetime is how long the second operator has.
const emergencyRequestLifetime = 15 * time.Minute

// emergencyPassLifetime is how long the pass is good at most.
const emergencyPassLifetime = time.Hour

// Vouch signs that an operator knows a person who cannot sign in. It gives nothing
// before a second operator confirms it.
func (g *Grants) Vouch(principal, role, reason string, by *Caller, now time.Time) (string, error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	switch c, _, ok := g.personalGrant(principal, role, now); {
	case strings.TrimSpace(reason) == "" || len(reason) > maxReason:
		return "", problem.New(problem.Invalid, "it is not said why, or in more than 300 bytes", "send a reason")
	case !ok:
		return "", errNoGrant(principal)
	case !by.administers(c.Division):
		return "", refusals[wrongScope]
	case strings.EqualFold(by.Principal, principal):
		return "", refusals[ownProposal]
	}
	return g.keys.sign(emergencyType, Emergency{
		RegisteredClaims: jwt.RegisteredClaims{
			Subject: principal, Audience: jwt.ClaimStrings{g.province}, ID: NewID(), IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(emergencyRequestLifetime)),
		}, Role: role, Reason: reason, By: by.Principal,
	})
}

// Confirm issues the emergency pass, on the request of a second operator.
func (g *Grants) Confirm(request string, by *Caller, now time.Time) (e Emergency, pass string, err error) {
	issuer, why := g.keys.open(request, emergencyType, &e)
	if why != fine || issuer.Distrusted || len(e.Audience) != 1 || e.Audience[0] != g.province || e.ExpiresAt == nil || !now.Before(e.ExpiresAt.Time) {
		return e, "", problem.New(problem.Invalid, "this is no request for an emergency pass, or it is older than 15 minutes", "have another operator ask for it again")
	}
	if strings.EqualFold(by.Principal, e.By) || strings.EqualFold(by.Principal, e.Subject) {
		return e, "", refusals[ownProposal]
	}
	g.mu.RLock()
	defer g.mu.RUnlock()
	c, left, ok := g.personalGrant(e.Subject, e.Role, now)
	if !ok {
		return e, "", errNoGrant(e.Subject)
	}
	if !by.administers(c.Division) {
		return e, "", refusals[wrongScope]
	}
	pass, err = g.issue(c, now, min(left, emergencyPassLifetime))
	return e, pass, err
}
