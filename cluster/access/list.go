package access

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Grant describes a grant and its current state.
type Grant struct {
	ID          string    `json:"grant"`
	Principal   string    `json:"principal"`
	Roles       []string  `json:"roles"`
	Division    string    `json:"division,omitempty"`
	Unit        string    `json:"unit,omitempty"`
	Persons     []string  `json:"persons,omitempty"`
	Days        int       `json:"days,omitempty"` // while it waits: how long it is to last
	By          string    `json:"by"`
	ConfirmedBy string    `json:"confirmed_by,omitempty"`
	At          time.Time `json:"at"`
	Until       time.Time `json:"until"` // while it waits: until when it can be confirmed
	State       string    `json:"state"`
	Enrolled    bool      `json:"enrolled"`
	Revoked     bool      `json:"revoked"` // or refused, or distrusted
	RevokedBy   string    `json:"revoked_by,omitempty"`
	Reason      string    `json:"reason,omitempty"` // of the revocation
}

// States lists the states of a grant.
func States() []string {
	return []string{Waiting, Refused, Granted, Enrolled, Ended, Revoked, Distrusted, Excluded}
}

// Filter says which grants are listed. Empty fields leave out nothing.
type Filter struct {
	Principal string // or the id of a grant
	State     string
	Role      string
	For       *Caller // only grants in this caller's territory
	After     string  // as Find returned it
	Limit     int
}

// Find lists grants by principal, the oldest first. next is the cursor of the next page, or "" at
// the end.
func (g *Grants) Find(f Filter, now time.Time) (page []Grant, next string) {
	type listed struct {
		position string
		entry    *entry
	}
	var all []listed
	g.mu.RLock()
	defer g.mu.RUnlock()
	for _, e := range g.named(f.Principal) {
		r := e.terms()
		if !f.For.administers(r.Division) || f.Role != "" && !slices.Contains(r.Roles, f.Role) || f.State != "" && g.state(e, now) != f.State {
			continue
		}
		// A comma sorts before every character of a name.
		if position := fmt.Sprintf("%s,%012d,%s", foldName(r.Subject), r.at().Unix(), r.Grant); position > f.After {
			all = append(all, listed{position, e})
		}
	}
	slices.SortFunc(all, func(a, b listed) int { return strings.Compare(a.position, b.position) })
	if f.Limit > 0 && len(all) > f.Limit {
		all, next = all[:f.Limit], all[f.Limit-1].position
	}
	page = make([]Grant, len(all))
	for i, one := range all {
		page[i] = g.describe(one.entry, now)
	}
	return page, next
}

// expiryNotice is how long before its end a grant counts as ending.
const expiryNotice = 30 * 24 * time.Hour

// Ending counts the enrolled grants that end soon, and whose principal has no grant that lasts longer.
// A grant that was given for a short time ends on purpose, and does not count.
func (g *Grants) Ending(now time.Time) (count int) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	outlastsNotice := func(r *record) bool { return r.ExpiresAt.Sub(now) > expiryNotice }
	for _, e := range g.byID {
		r := e.grant
		if r == nil || outlastsNotice(r) || r.ExpiresAt.Sub(r.at()) <= 2*expiryNotice || r.roles().Has(Citizen) {
			continue
		}
		if g.state(e, now) == Enrolled && !slices.ContainsFunc(g.liveTerms(r.Subject, now), outlastsNotice) {
			count++
		}
	}
	return count
}

// List returns the grants of a principal, or all grants if principal is "".
func (g *Grants) List(principal string) []Grant {
	all, _ := g.Find(Filter{Principal: principal}, time.Now())
	return all
}

// GrantsOf lists all grants with a role, regardless of the caller's territory. It returns nil where
// grants are not kept.
func (v *Visit) GrantsOf(role Role) []Grant {
	if v == nil || v.door == nil || v.door.guard.cfg.Grants == nil {
		return nil
	}
	cfg := &v.door.guard.cfg
	all, _ := cfg.Grants.Find(Filter{Role: role.String()}, cfg.Clock.Now())
	return all
}

// Granted reports whether a grant in force gives a role to a name. With byUnit, the name is the grant's unit if it has one;
// otherwise it is the principal. It also returns true if this process keeps no grants, or may still lack some.
func (v *Visit) Granted(role Role, name string, byUnit bool) bool {
	if v == nil || v.door == nil || v.door.guard.cfg.Grants == nil {
		return true
	}
	g, now := v.door.guard.cfg.Grants, v.door.guard.cfg.Clock.Now()
	g.mu.RLock()
	defer g.mu.RUnlock()
	holds := func(e *entry) bool {
		if e.grant == nil {
			return false
		}
		namesPrincipal := strings.EqualFold(e.grant.Subject, name) && (!byUnit || e.grant.Unit == "")
		namesUnit := byUnit && strings.EqualFold(e.grant.Unit, name)
		return (namesPrincipal || namesUnit) && e.grant.roles().Has(role) && g.inForce(e, now)
	}
	return slices.ContainsFunc(g.named(name), holds) || byUnit && slices.ContainsFunc(g.named(""), holds) || g.Sync != nil && !g.Sync.Settled()
}

// UnitHas reports whether the caller has a unit, and the caller's token or a grant in force gives that unit a role.
func (v *Visit) UnitHas(role Role) bool {
	if v == nil || v.Caller == nil || v.Caller.Unit == "" {
		return false
	}
	if v.Caller.Roles.Has(role) {
		return true
	}
	if v.door == nil || v.door.guard.cfg.Grants == nil {
		return false
	}
	g, now := v.door.guard.cfg.Grants, v.door.guard.cfg.Clock.Now()
	g.mu.RLock()
	defer g.mu.RUnlock()
	for _, e := range g.byID {
		if e.grant != nil && e.grant.Unit == v.Caller.Unit && e.grant.roles().Has(role) && g.inForce(e, now) {
			return true
		}
	}
	return false
}

// named returns the grant with this id, or else the grants of this principal. For "" it returns all
// grants.
func (g *Grants) named(idOrPrincipal string) (all []*entry) {
	if e := g.byID[idOrPrincipal]; e.terms() != nil {
		return []*entry{e}
	}
	if idOrPrincipal != "" {
		return g.byName[foldName(idOrPrincipal)]
	}
	for _, e := range g.byID {
		if e.terms() != nil {
			all = append(all, e)
		}
	}
	return all
}

func (g *Grants) describe(e *entry, now time.Time) Grant {
	r := e.terms()
	grant := Grant{
		ID: r.Grant, Principal: r.Subject, Roles: r.Roles, Division: r.Division, Unit: r.Unit, Persons: r.Persons, Days: r.Days,
		By: r.By, ConfirmedBy: r.ConfirmedBy, At: r.at(), Until: r.ExpiresAt.UTC(), State: g.state(e, now), Enrolled: g.deviceKey(e) != nil,
	}
	grant.Revoked = grant.State == Distrusted
	if end := g.revocation(e); end != nil {
		grant.Revoked, grant.RevokedBy, grant.Reason = true, end.By, end.Reason
	}
	return grant
}

// Spelling is a principal's name as its grants have it; one without any is returned as it is.
func (g *Grants) Spelling(principal string) string {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.spelling(principal)
}

func (g *Grants) spelling(principal string) (found string) {
	for _, e := range g.byName[foldName(principal)] {
		if found = e.terms().Subject; found == principal {
			break
		}
	}
	return cmp.Or(found, principal)
}
