package core

import (
	"context"
	"slices"

	"qianma/cluster/access"
	"qianma/internal/domain/identity"
)

// Consents reads who may act for whom. Package consent implements it.
type Consents interface {
	// Mandate returns the consent by which a caller may act for a person.
	Mandate(c *Core, caller *access.Caller, p identity.Person) (Mandate, error)
	// Wards returns the people for whom somebody may act, either as the community worker called name, or as
	// a guardian whose documents are own.
	Wards(c *Core, tx *Tx, name string, own []identity.Person) []identity.Person
}

// Sessions reads how devices were signed in. Package sessions implements it.
type Sessions interface {
	// Slip describes the sign-in code with which the caller's device signed in for p. UsedAt is zero if the
	// device needed no code.
	Slip(ctx context.Context, c *Core, caller *access.Caller, p identity.Person) (Slip, error)
	// DetailsFrom returns 0 if the caller may see all of p's names and telephones. Otherwise it returns the time, in
	// Unix ms, at which the caller began to act for p, or math.MaxInt64.
	DetailsFrom(ctx context.Context, c *Core, caller *access.Caller, p identity.Person) (int64, error)
	// SignedInBy reports whether any device had signed in for p, by the time at, with a sign-in code from
	// issuer. It returns ErrFilerUnknown if a session or a code cannot be read.
	SignedInBy(tx *Tx, issuer string, p identity.Person, at int64) (bool, error)
	// SharedDevices returns the devices on which both owner and p are signed in, once for each session of owner.
	SharedDevices(tx *Tx, owner, p identity.Person, now int64) []SharedDevice
}

// SharedDevice is a device that shows its owner and another person.
type SharedDevice struct {
	Principal  string
	IsVerified bool // the owner signed in there at the identity provider or a real-name service
}

// Delegation returns the consent by which the caller may act for p. Its Role is "" if there is no such consent.
func (c *Core) Delegation(caller *access.Caller, p identity.Person) (Mandate, error) {
	return c.consents.Mandate(c, caller, p)
}

// SlipOf describes the sign-in code with which the caller's device signed in for p: see Sessions.Slip.
func (c *Core) SlipOf(ctx context.Context, caller *access.Caller, p identity.Person) (Slip, error) {
	return c.sessions.Slip(ctx, c, caller, p)
}

func (c *Core) DetailsFrom(ctx context.Context, caller *access.Caller, p identity.Person) (int64, error) {
	return c.sessions.DetailsFrom(ctx, c, caller, p)
}

// HistoryFrom returns the time, in Unix ms, from which a caller who may act for p may see p's history, or 0 for all of
// it. The reasons for the colour are always visible. Only callers who rely on sign-in codes or a consent are limited.
func (c *Core) HistoryFrom(ctx context.Context, caller *access.Caller, p identity.Person) (int64, error) {
	if caller == nil || slices.Contains(caller.Persons, access.EveryPerson) {
		return 0, nil
	}
	if caller.Roles&access.RolesOf(access.Officer, access.Approver, access.Booth) != 0 {
		return 0, nil
	}
	return c.DetailsFrom(ctx, caller, p)
}

// SiteShown returns a dose's site, or "" to an officer outside whose territory it lies: a site tells where somebody was.
func SiteShown(v *access.Visit, site string) string {
	if v != nil && v.Caller != nil && v.Caller.Roles.Has(access.Officer) && !v.Caller.HasSite(site) {
		return ""
	}
	return site
}

func (c *Core) SignedInBy(tx *Tx, issuer string, p identity.Person, at int64) (bool, error) {
	return c.sessions.SignedInBy(tx, issuer, p, at)
}

func (c *Core) SharedDevices(tx *Tx, owner, p identity.Person) []SharedDevice {
	return c.sessions.SharedDevices(tx, owner, p, c.Now())
}
