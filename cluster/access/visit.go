package access

import (
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// EveryPerson appears in a pass that plays any phone: the load generator's and the drills', made
// where the issuer's key is stored. No grant gives it.
const EveryPerson = "*"

// Proven is the prefix, in a fact, of a name that a pass has proved.
const Proven = "@"

// Place checks that a row's site or lab, and its division, match the pass.
func (v *Visit) Place(unit, division string) *problem.Problem {
	if v == nil || v.Caller == nil {
		return nil
	}
	c := v.Caller
	if (c.Unit == "" || c.Unit == unit) && inTerritory(division, c.Division) {
		return nil
	}
	return v.refuse(wrongScope)
}

// inTerritory reports whether a division is in a territory. An empty division always is.
func inTerritory(division, territory string) bool {
	return division == "" || strings.HasPrefix(division, territory)
}

// Named replaces a request's operator field with the result of Operator.
func (v *Visit) Named(operator *string) error {
	name, bad := v.Operator(*operator)
	if bad != nil {
		return bad
	}
	*operator = name
	return nil
}

// As checks that the caller has one of these roles, where a route's rows differ.
func (v *Visit) As(roles ...Role) *problem.Problem {
	if v.Caller == nil || v.Caller.Roles&RolesOf(roles...) != 0 {
		return nil
	}
	return v.refuse(wrongRole)
}

// Proved is like As, but also requires a pass. It guards the restricted parts of a route that is
// open to anyone.
func (v *Visit) Proved(roles ...Role) *problem.Problem {
	if v.Caller == nil && v.door != nil {
		return v.refuse(noPass)
	}
	return v.As(roles...)
}

// Home returns the default scope of an officer's decisions.
func (v *Visit) Home() string {
	if v.Caller == nil || len(v.Caller.Division) <= 2 {
		return "province"
	}
	return (v.Caller.Division + "0000")[:max(6, len(v.Caller.Division))]
}

// Enforced reports whether the request came to a process that enforces access.
func (v *Visit) Enforced() bool { return v != nil && v.door != nil && v.door.guard.cfg.Mode == Enforce }

// Waits reports whether the caller's decisions need another person's approval: access is enforced,
// and the caller is no rule service.
func (v *Visit) Waits() bool {
	return v.Caller != nil && v.Enforced() && !v.Caller.Roles.Has(RuleService)
}

// Approve checks that the caller may approve another person's proposal for these scopes.
func (v *Visit) Approve(proposer string, scopes []string) *problem.Problem {
	if v.Caller == nil {
		return v.refuse(noPass)
	}
	if strings.EqualFold(v.Caller.Principal, strings.TrimLeft(proposer, Proven)) {
		return v.refuse(ownProposal)
	}
	for _, s := range scopes {
		if bad := v.Reach(s); bad != nil {
			return bad
		}
	}
	return nil
}

// Reach checks that the caller may decide for a scope. A scope is a division, or "province" or
// "national", which need a whole province as territory.
func (v *Visit) Reach(scope string) *problem.Problem {
	c := v.Caller
	if c == nil || c.coversScope(scope) {
		return nil
	}
	return v.refuse(wrongScope)
}

func (c *Caller) coversScope(scope string) bool {
	if scope == "" || scope == "province" || scope == "national" {
		return len(c.Division) <= 2
	}
	return strings.HasPrefix(scope, c.Division)
}

// Person checks a lookup of a person. A citizen may see the persons in the pass. For the route's
// other roles, the lookup is audited and rate-limited.
func (v *Visit) Person(person identity.Person) *problem.Problem {
	return v.People([]identity.Person{person})
}

// People is Person for a group. It counts as one look in the minute, and each person counts in the hour.
func (v *Visit) People(list []identity.Person) *problem.Problem {
	c := v.Caller
	own := func(p identity.Person) bool { return slices.Contains(c.own, p) }
	if c == nil || v.door == nil || c.every || !slices.ContainsFunc(list, func(p identity.Person) bool { return !own(p) }) {
		return nil
	}
	allowedRoles := v.door.rule.Roles
	if v.door.rule.Anyone {
		allowedRoles = RolesOf(staff)
	}
	if c.Roles&allowedRoles&^RolesOf(Self) == 0 {
		return v.refuse(wrongScope)
	}
	g := v.door.guard
	now, address := g.cfg.Clock.Elapsed(), ""
	if v.From != nil {
		address = v.From.Address()
	}
	if pause := max(g.rates.take(c.Principal, LooksPerMinute, now), g.from.take(address, LooksPerAddress, now)); pause > 0 {
		if bad := v.refuse(tooFast); bad != nil {
			return bad.After(pause)
		}
	}
	if bad := v.countPeople(list); bad != nil {
		return bad
	}
	for _, p := range list {
		if !own(p) {
			v.note(Note{Person: p.String(), Let: true})
		}
	}
	return nil
}

// Operator returns the author's name for a fact. If the caller is a person, that is the name in the pass, prefixed with
// Proven. A device may claim a staff member's name, which never gets that prefix.
func (v *Visit) Operator(claimed string) (string, *problem.Problem) {
	claimed = strings.TrimLeft(claimed, Proven)
	if v == nil || v.Caller == nil || !v.Caller.Roles.named() {
		return claimed, nil
	}
	c := v.Caller
	if claimed != "" && !strings.EqualFold(claimed, c.Principal) {
		return claimed, v.refuse(wrongName)
	}
	return Proven + c.Principal, nil
}

// Wrote audits an action of the caller, such as a grant or an approval.
func (v *Visit) Wrote(what string) {
	if v.door != nil && v.Caller != nil {
		v.note(Note{Let: true, Why: what})
	}
}

// LooksPerMinute is how many other people a principal may look at in a minute: a busy
// desk has one every few seconds, and the load generator has none of this.
const LooksPerMinute = 600

// LooksPerAddress is how many people all principals at one address may look up in a minute: ten desks behind one router,
// each at its own limit. It stops a client that has many passes.
const LooksPerAddress = 10 * LooksPerMinute

// rates counts lookups by minute and by caller.
type rates struct {
	mu     sync.Mutex
	minute time.Duration
	looks  map[string]int
}

// take counts one lookup, and returns how long to wait if there were more than limit.
func (r *rates) take(caller string, limit int, now time.Duration) time.Duration {
	if caller == "" {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if minute := now.Truncate(time.Minute); minute != r.minute || r.looks == nil {
		r.minute, r.looks = minute, map[string]int{}
	}
	r.looks[caller]++
	if r.looks[caller] <= limit {
		return 0
	}
	return r.minute + time.Minute - now
}
