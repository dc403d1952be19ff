package access

import (
	"slices"
	"strings"
	"time"
)

// consented are the roles that people give their consent to, by a name.
var consented = RolesOf(Community, Group)

// consentMax is how long such a consent lasts at most. The records of these roles are kept that
// much longer than they count: HeldSince reads them.
const consentMax = 90 * 24 * time.Hour

// holderName is the name that consents to a role go by: a group's unit if it has one, else the principal.
func holderName(role Role, principal, unit string) string {
	if role == Group && unit != "" {
		return unit
	}
	return principal
}

// holders are the grants, of any state, that give a role under such a name.
func (g *Grants) holders(role Role, name string) (all []*entry) {
	among := g.byName[fold(name)]
	if role == Group {
		among = g.named("")
	}
	for _, e := range among {
		if r := e.grant; r != nil && r.roles().Has(role) && strings.EqualFold(holderName(role, r.Subject, r.Unit), name) {
			all = append(all, e)
		}
	}
	return all
}

// end is when a grant ceased to count, or will.
func (g *Grants) end(e *entry) time.Time {
	if r := g.revocation(e); r != nil && r.at().Before(e.grant.ExpiresAt.Time) {
		return r.at()
	}
	return e.grant.ExpiresAt.Time
}

// HeldSince is since when the name of a community worker or a group has been in its present hands:
// the caller's, if it has that name. A name can be granted again, so what was given to it
// before is not theirs. It is zero where no grant has the name.
func (c *Caller) HeldSince(role Role, name string) (since time.Time) {
	if c == nil || c.guard == nil || c.guard.cfg.Grants == nil {
		return since
	}
	g, now := c.guard.cfg.Grants, c.guard.cfg.Clock.Now()
	g.mu.RLock()
	defer g.mu.RUnlock()
	all := g.holders(role, name)
	if own := g.byID[c.Grant]; slices.Contains(all, own) {
		return g.tenure(own, all)
	}
	if c.Grant != "" && c.Roles.Has(role) && strings.EqualFold(holderName(role, c.Principal, c.Unit), name) {
		return c.Issued // its grant is on the way here
	}
	for _, e := range all {
		if at := g.tenure(e, all); g.inForce(e, now) && (since.IsZero() || at.Before(since)) {
			since = at
		}
	}
	return since
}

// tenure is when a run of grants began that leads to one, each given while the one before still counted,
// and in its territory or one above or below that.
func (g *Grants) tenure(e *entry, all []*entry) time.Time {
	first := e.grant
	for longer := true; longer; {
		longer = false
		for _, o := range all {
			near := strings.HasPrefix(o.grant.Division, e.grant.Division) || strings.HasPrefix(e.grant.Division, o.grant.Division)
			if near && o.grant.at().Before(first.at()) && !g.end(o).Before(first.at()) {
				first, longer = o.grant, true
			}
		}
	}
	return first.at()
}

// afterHolders is the time that a new grant bears. Records count whole seconds, and one that follows
// the revocation of its name's holder must not seem to continue that one.
func (g *Grants) afterHolders(r *record, now time.Time) time.Time {
	for _, role := range []Role{Community, Group} {
		if !r.roles().Has(role) {
			continue
		}
		for _, e := range g.holders(role, holderName(role, r.Subject, r.Unit)) {
			if g.revocation(e) != nil && !g.end(e).Before(now.Truncate(time.Second)) {
				now = g.end(e).Add(time.Second)
			}
		}
	}
	return now
}

// Origin is who gave the grant of a pass, and the latest moment at which its device can have been
// let in by it.
func (c *Caller) Origin() (by string, at time.Time) {
	if c.guard != nil && c.guard.cfg.Grants != nil {
		g := c.guard.cfg.Grants
		g.mu.RLock()
		defer g.mu.RUnlock()
		if e := g.byID[c.Grant]; e != nil && e.grant != nil {
			by, at = e.grant.By, e.grant.at()
			for _, r := range e.enrolments {
				if r.at().After(at) {
					at = r.at()
				}
			}
		}
	}
	if at.IsZero() { // the grant is on the way here
		at = c.Issued
	}
	return by, at.Add(time.Second - time.Millisecond) // records and passes count whole seconds
}
