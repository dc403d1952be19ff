package access

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// consentMax is how long a consent to a worker or a group lasts at most. Records are kept that
// much longer than they count: HeldSince reads them.
const consentMax = 90 * 24 * time.Hour

// holderName returns the name under which a role receives consents: a group's unit if it has one, else the principal.
func holderName(role Role, principal, unit string) string {
	if role == Group && unit != "" {
		return unit
	}
	return principal
}

// holder is the recipient of consents.
type holder struct {
	role Role
	name string // folded
}

// consentHolders returns the consent recipients that a grant makes its principal.
func (r *record) consentHolders() (all []holder) {
	for _, role := range []Role{Community, Group} {
		if r.roles().Has(role) {
			all = append(all, holder{role, foldName(holderName(role, r.Subject, r.Unit))})
		}
	}
	return all
}

// overlapsTerritory reports whether one of two grants lies in the territory of the other.
func (r *record) overlapsTerritory(o *record) bool {
	return strings.HasPrefix(o.Division, r.Division) || strings.HasPrefix(r.Division, o.Division)
}

// sameHolder reports whether two grants of a name can belong to one holder. Two operators who each
// granted a worker's name without seeing the other's grant have named two people.
func (r *record) sameHolder(o *record) bool {
	return r.overlapsTerritory(o) && (r.NamedBy == o.NamedBy || r.NamedBy == "" || o.NamedBy == "" || foldName(r.Subject) != foldName(o.Subject))
}

// namedBy is the NamedBy of a new grant.
func (g *Grants) namedBy(r *record, now time.Time) string {
	if !r.roles().Has(Community) {
		return ""
	}
	for _, o := range g.byHolder[holder{Community, foldName(r.Subject)}] {
		if g.isUnended(o, now) && !g.lostHolderName(o, now) {
			return o.grant.NamedBy
		}
	}
	return foldName(r.By)
}

// isUnended reports whether a grant is neither revoked nor expired. A grant signed by a distrusted key
// still stands: it is to be granted again, and no record says since when it has been invalid.
func (g *Grants) isUnended(e *entry, now time.Time) bool {
	return g.revocation(e) == nil && now.Before(e.grant.ExpiresAt.Time)
}

// earlierRivals returns the grants, in any state, that gave the same name to another holder before e.
func (g *Grants) earlierRivals(e *entry, all []*entry) []*entry {
	return slices.DeleteFunc(slices.Clone(all), func(o *entry) bool {
		if o.grant.sameHolder(e.grant) {
			return true
		}
		theirs, own := g.tenureStart(o, all), g.tenureStart(e, all)
		return !theirs.before(own) && (theirs != own || !o.grant.before(e.grant))
	})
}

// lostHolderName reports whether the name of a grant's consents belongs to another holder, for example
// because both carriers granted it during a partition.
func (g *Grants) lostHolderName(e *entry, now time.Time) bool {
	return slices.ContainsFunc(e.grant.consentHolders(), func(h holder) bool {
		return slices.ContainsFunc(g.earlierRivals(e, g.byHolder[h]), func(o *entry) bool { return g.isUnended(o, now) })
	})
}

// mayHold refuses a grant that would share its consents with one of another territory.
func (g *Grants) mayHold(r *record, now time.Time) error {
	for _, h := range r.consentHolders() {
		for _, o := range g.byHolder[h] {
			if !o.grant.overlapsTerritory(r) && g.isUnended(o, now) {
				return problem.New(problem.Conflict, "consents to the "+h.role.String()+" "+h.name+" go to its grant in another territory, and a consent has one holder",
					"choose another name or unit, such as one that begins with the county's code; if it is the same holder, grant a territory that contains both, or first: qianma access revoke "+o.grant.Grant).
					With("cause", "holder_taken")
			}
		}
	}
	return nil
}

// end returns when a grant ended, or will end.
func (g *Grants) end(e *entry) time.Time {
	if r := g.revocation(e); r != nil && r.at().Before(e.grant.ExpiresAt.Time) {
		return r.at()
	}
	return e.grant.ExpiresAt.Time
}

// HeldSince returns since when the name of a community worker or a group has belonged to its
// present holder: the caller, if the caller has that name. A name can be granted again, and earlier
// consents to it do not pass to the new holder. If the name has no holder, it returns since when it
// has had none, or zero if it never had one.
func (c *Caller) HeldSince(role Role, name string) (since time.Time) {
	if c == nil || c.guard == nil || c.guard.cfg.Grants == nil {
		return since
	}
	g, now := c.guard.cfg.Grants, c.guard.cfg.Clock.Now()
	g.mu.RLock()
	defer g.mu.RUnlock()
	all := g.byHolder[holder{role, foldName(name)}]
	if own := g.byID[c.Grant]; slices.Contains(all, own) {
		return g.heldSince(own, all)
	}
	if c.Grant != "" && c.Roles.Has(role) && strings.EqualFold(holderName(role, c.Principal, c.Unit), name) {
		return c.Issued // the caller's grant has not arrived here yet
	}
	var vacant time.Time
	for _, e := range all {
		if g.inForce(e, now) {
			if at := g.heldSince(e, all); since.IsZero() || at.Before(since) {
				since = at
			}
		} else if !g.isUnended(e, now) && g.justAfterEnd(e).After(vacant) {
			vacant = g.justAfterEnd(e)
		}
	}
	if since.IsZero() && slices.ContainsFunc(all, func(e *entry) bool { return g.isUnended(e, now) }) {
		return since // its key is distrusted: the consents return with the grant
	}
	return cmp.Or(since, vacant)
}

// HeldBy returns ids of the grants of a worker's or a group's name: a grant that is in force, if
// any, and the grants of all holders that have none in force. Consents to those other grants, given
// for example during a partition, do not belong to the present holder.
func (c *Caller) HeldBy(role Role, name string) (grant string, others []string) {
	if c == nil || c.guard == nil || c.guard.cfg.Grants == nil {
		return "", nil
	}
	g, now := c.guard.cfg.Grants, c.guard.cfg.Clock.Now()
	g.mu.RLock()
	defer g.mu.RUnlock()
	all := g.byHolder[holder{role, foldName(name)}]
	i := slices.IndexFunc(all, func(e *entry) bool { return g.inForce(e, now) })
	if i < 0 {
		return "", nil
	}
	for _, o := range all {
		if !o.grant.sameHolder(all[i].grant) && !slices.ContainsFunc(all, func(e *entry) bool { return o.grant.sameHolder(e.grant) && g.inForce(e, now) }) {
			others = append(others, o.grant.Grant)
		}
	}
	return all[i].grant.Grant, others
}

// justAfterEnd returns the first moment that is certainly after a grant's end. Records count whole
// seconds.
func (g *Grants) justAfterEnd(e *entry) time.Time { return g.end(e).Add(time.Second) }

// heldSince is when a grant's tenure began, or else when the last rival left the name to it.
func (g *Grants) heldSince(e *entry, all []*entry) time.Time {
	since := g.tenureStart(e, all).at()
	for _, o := range g.earlierRivals(e, all) {
		if g.justAfterEnd(o).After(since) {
			since = g.justAfterEnd(o)
		}
	}
	return since
}

// tenureStart returns the first grant of the unbroken run that leads to e. Each grant of the run has the
// same holder, and was given before the previous one ended.
func (g *Grants) tenureStart(e *entry, all []*entry) *record {
	first := e.grant
	for extended := true; extended; {
		extended = false
		for _, o := range all {
			if o.grant.sameHolder(e.grant) && o.grant.before(first) && !g.end(o).Before(first.at()) {
				first, extended = o.grant, true
			}
		}
	}
	return first
}

// afterHolders returns the issue time for a new grant. Records count whole seconds, and a grant
// that follows the revocation of its name's holder must not seem to continue that holder's run.
func (g *Grants) afterHolders(r *record, now time.Time) time.Time {
	for _, h := range r.consentHolders() {
		for _, e := range g.byHolder[h] {
			if g.revocation(e) != nil && !g.end(e).Before(now.Truncate(time.Second)) {
				now = g.justAfterEnd(e)
			}
		}
	}
	return now
}

// Origin returns who gave the grant behind a pass, and the latest time at which that grant can have admitted the device.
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
	if at.IsZero() { // the grant has not arrived here yet
		at = c.Issued
	}
	return by, at.Add(time.Second - time.Millisecond) // records and passes count whole seconds
}
