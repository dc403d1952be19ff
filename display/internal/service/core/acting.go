package core

import (
	"context"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// ForPerson is the access rule of a route for a person and that person's delegates. The handler must call
// ActFor.
var ForPerson = access.Only(access.Officer, access.Citizen, access.Community).Within(access.ScopePerson)

var errNoConsent = problem.New(problem.ScopeForbidden, "this person has not consented to the caller's acting for them, or the consent has ended",
	"have the person, their guardian or an officer send POST /v1/consents")

// Owns reports whether the caller's access token names the person.
func Owns(v *access.Visit, p identity.Person) bool {
	if v.Caller == nil {
		return false
	}
	name := p.Append(make([]byte, 0, 32))
	return slices.ContainsFunc(v.Caller.Persons, func(own string) bool { return own == string(name) || own == access.EveryPerson })
}

// ByOfficer reports whether the caller acts as an officer, and not as the person or their delegate.
// In observe mode, an anonymous caller counts as an officer.
func ByOfficer(v *access.Visit, p identity.Person) bool {
	if v.Caller == nil {
		return true
	}
	isStaff := v.Caller.Roles&access.RolesOf(access.Officer, access.Approver) != 0
	return isStaff && !Owns(v, p)
}

// Mandate is the consent by which somebody acts for a person.
type Mandate struct {
	Role     string          // "guardian" or "community"; "" if there is no consent
	Document identity.Person // the document under which the consent was given
	GivenAt  int64           // Unix ms
	// Officer entered this consent, or the guardian's consent behind it, at EnteredAt (Unix ms). Empty if the person gave it.
	Officer   string
	EnteredAt int64
}

// ActFor returns nil if the caller may act for p. It admits the callers that Visit.Person admits, and also a
// guardian or community worker who has the person's consent. Every route that is open to community workers
// must call it.
func (c *Core) ActFor(v *access.Visit, p identity.Person) *problem.Problem {
	if v.Caller == nil || v.Caller.Roles.Has(access.Officer) || Owns(v, p) {
		return v.Person(p)
	}
	mandate, err := c.Delegation(v.Caller, p)
	if err != nil {
		return problem.From(err)
	}
	if mandate.Role != "" {
		auditText := "with consent, as " + mandate.Role
		if mandate.Officer != "" {
			auditText += ", entered by " + mandate.Officer
		}
		v.Did(auditText, p)
		return nil
	}
	if !v.Caller.Roles.Has(access.Community) {
		return v.Person(p)
	}
	if v.As(access.Officer) != nil { // in observe mode, this counts the violation and returns nil
		return errNoConsent
	}
	return nil
}

// Slip describes the sign-in code with which a device signed in. A grant of the role citizen counts as a sign-in code.
type Slip struct {
	UsedAt int64  // Unix ms
	Issuer string // the principal
	// Device is set if the access token comes from a session or a grant. A session from the identity provider has no UsedAt.
	Device bool
	// Since is when the caller became entitled to act for the person: UsedAt, or the time of a later consent.
	Since int64
	// ByBooth is set if the person is signed in on this device only with codes from booths.
	ByBooth bool
	// VerifiedElsewhere is set if the person has signed in with a code on this device, and at the identity provider or a
	// real-name service only on other devices.
	VerifiedElsewhere bool
}

// ErrVerifiedElsewhere refuses what the issuer of a sign-in code could do to shut the person out.
var ErrVerifiedElsewhere = problem.New("verified_elsewhere", "this person has proved their identity on another device, which a sign-in code does not overrule; nothing was done",
	"use that device, sign in here at the identity provider, or ask an officer")

// ErrSignedInLater refuses to retract a declaration that the caller may not have made.
var ErrSignedInLater = problem.New("signed_in_later", "this device signed in, or got its consent, later than the declaration or the device that made it, so it cannot retract the declaration or let anybody else do so; nothing was done",
	"use the device that declared, or ask an officer of the person's county, who corrects a declaration and enters a consent")

// SlipUnder is SlipOf if access is enforced, and otherwise returns the zero Slip. A consent entered by an officer
// counts as a sign-in code used at that time, because a single officer can create either.
func (c *Core) SlipUnder(ctx context.Context, v *access.Visit, p identity.Person) (Slip, error) {
	if v.Caller == nil || !v.Enforced() {
		return Slip{}, nil
	}
	slip, err := c.SlipOf(ctx, v.Caller, p)
	slip.Since = slip.UsedAt
	if err != nil || Owns(v, p) {
		return slip, err
	}
	m, err := c.Delegation(v.Caller, p)
	slip.UsedAt = max(slip.UsedAt, m.EnteredAt)
	slip.Since = max(slip.UsedAt, m.GivenAt)
	return slip, err
}

// MayTakeBack refuses a device that signed in with a sign-in code after the declaration. The officer who issues
// a sign-in code can also use it, so the code must not allow withdrawing the person's earlier declarations.
func (c *Core) MayTakeBack(ctx context.Context, v *access.Visit, p identity.Person, declaredAt int64) error {
	slip, err := c.SlipUnder(ctx, v, p)
	if err == nil && slip.UsedAt > declaredAt {
		return ErrSignedInLater
	}
	return err
}
