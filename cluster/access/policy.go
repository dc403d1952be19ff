package access

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// Policy holds a province's settings for grants.
type Policy struct {
	TwoOperators bool   // a grant of the roles that decide waits for a second operator
	Division     string // the province's own code; "": any province's divisions can be named
}

// The values of the setting that says how many operators a grant takes.
const (
	OneOperator  = "one-operator"
	TwoOperators = "two-operators"
)

// ParsePolicy reads that setting; none is OneOperator.
func ParsePolicy(grants, division string) (Policy, error) {
	if grants != "" && grants != OneOperator && grants != TwoOperators {
		return Policy{}, problem.New(problem.Invalid, "grants cannot be "+strconv.Quote(grants), "use "+OneOperator+" or "+TwoOperators)
	}
	return Policy{TwoOperators: grants == TwoOperators, Division: division}, nil
}

const localPrefix = "local-"

// LocalPrincipal is the name in the pass of a role that a data directory holds.
func LocalPrincipal(r Role) string { return localPrefix + r.String() }

// IsLocal reports whether a name is a LocalPrincipal.
func IsLocal(principal string) bool {
	return slices.ContainsFunc(AllRoles(), func(r Role) bool { return strings.EqualFold(principal, LocalPrincipal(r)) })
}

// administers reports whether the caller may give, see and end the grants of a territory. A nil
// caller holds the issuer's key.
func (c *Caller) administers(territory string) bool {
	return c == nil || strings.HasPrefix(territory, c.Division) || territory == "" && len(c.Division) <= 2
}

// divisionForm is a code of GB/T 2260 or the beginning of one: province, prefecture (01 to
// 70, or 90), county, township and village.
var divisionForm = regexp.MustCompile(`^[1-8][0-9](([0-6][0-9]|70|90)([0-9]{2}([0-9]{3}){0,2})?)?$`)

// isValidDivision reports whether a division can be one of the province.
func (p Policy) isValidDivision(division string) bool {
	t := territory(division)
	return divisionForm.MatchString(division) && strings.HasPrefix(t, territory(p.Division)) && !strings.HasPrefix(t[2:], "00")
}

// mayGive returns an error if the caller may not give or confirm a grant with these terms.
func (g *Grants) mayGive(r *record, by *Caller, now time.Time) error {
	if by != nil && strings.EqualFold(by.Principal, r.Subject) {
		return problem.New(problem.OwnProposal, "nobody grants roles to themselves", "ask another operator").With("cause", "own_grant")
	}
	if !by.administers("") {
		if err := g.mayGiveLocally(r, by, now); err != nil {
			return err
		}
	}
	if !by.administers(r.Division) {
		return refusals[wrongScope].With("cause", "territory_beyond")
	}
	for _, held := range g.liveTerms(r.Subject, now) {
		if !(held.roles() | r.roles()).Compatible() {
			return problem.New(problem.Conflict, fmt.Sprintf("%s has the role %s, and nobody holds two of operator, sre and auditor", r.Subject, held.roles()&administrators),
				"revoke that first: qianma access revoke "+held.Grant).With("cause", "roles_exclusive")
		}
	}
	return g.mayHold(r, now)
}

// mayGiveLocally checks the limits that apply only to the operator of a prefecture, county or
// township.
func (g *Grants) mayGiveLocally(r *record, by *Caller, now time.Time) error {
	outsideTerritory := func(held *record) bool { return !by.administers(held.Division) }
	refuse := func(cause, why string) error {
		return problem.New(problem.ScopeForbidden, why, "ask an operator of the whole province").With("cause", cause)
	}
	switch roles := r.roles(); {
	case outsideTerritory(r):
		return problem.New(problem.ScopeForbidden, "the grant reaches beyond your territory", "name a division within it").With("cause", "territory_beyond")
	case roles&provinceWide != 0:
		return refuse("role_provincial", "the role "+(roles&provinceWide).String()+" reaches people of the whole province")
	case roles&unitBound != 0 && r.Unit == "":
		return refuse("unit_missing", "without a unit, the role "+(roles&unitBound).String()+" is good for every one in the province")
	case slices.ContainsFunc(g.lastHolders(g.byName[foldName(r.Subject)], now), outsideTerritory):
		return refuse("name_taken", "the name "+r.Subject+" has a grant outside your territory, or last had one there")
	case r.unit() == "":
		return nil
	}
	if code := CountyInID(r.Unit); strings.HasPrefix(code, by.Division[:2]) && !covers(by.Division, code) && !strings.HasPrefix(by.Division, territory(code)) {
		return refuse("unit_beyond", "the unit "+r.Unit+" begins with a division outside your territory")
	}
	sameUnit := slices.DeleteFunc(g.named(""), func(e *entry) bool { return !strings.EqualFold(e.terms().unit(), r.unit()) })
	if slices.ContainsFunc(g.lastHolders(sameUnit, now), outsideTerritory) {
		return refuse("unit_taken", "the unit "+r.unit()+" has a grant outside your territory, or last had one there")
	}
	return nil
}

// lastHolders returns the terms of the grants that are in force or pending, or else of the grants
// that ended last. Facts and logs identify callers by name, so a name stays with its territory.
func (g *Grants) lastHolders(among []*entry, now time.Time) (last []*record) {
	var ended time.Time
	for _, e := range among {
		end := now
		if state := g.ownState(e, now); state != Granted && state != Waiting {
			if e.grant == nil {
				continue
			}
			if end = g.end(e); !end.Before(now) {
				end = now.Add(-1) // distrusted, or by another process's clock
			}
		}
		if end.After(ended) {
			last, ended = nil, end
		}
		if end.Equal(ended) {
			last = append(last, e.terms())
		}
	}
	return last
}

// unit returns the unit that a grant acts for. A group without a unit uses its principal.
func (r *record) unit() string {
	if r.Unit == "" && r.roles().Has(Group) {
		return r.Subject
	}
	return strings.TrimSpace(r.Unit)
}

// needsSecondOperator reports whether a grant needs a second operator. The pass of the data directory,
// whose holder has the issuers' keys anyway, grants the first two operators alone.
func (g *Grants) needsSecondOperator(r *record, by *Caller, now time.Time) bool {
	if by != nil && r.roles().Has(RealName) { // it can become any citizen, so the policy does not matter
		return true
	}
	if !g.Policy.TwoOperators || by == nil || r.roles()&deciders == 0 {
		return false
	}
	if by.Principal != LocalPrincipal(Operator) || by.Grant != "" || r.roles() != RolesOf(Operator) {
		return true
	}
	others := map[string]bool{}
	for id, e := range g.byID {
		if id != r.Grant && e.grant != nil && e.grant.roles().Has(Operator) && g.inForce(e, now) &&
			(&Caller{Division: e.grant.Division}).administers(r.Division) {
			others[foldName(e.grant.Subject)] = true
		}
	}
	return len(others) >= 2
}
