package access

import (
	"slices"
	"strings"
	"time"
)

// Role is a caller's function in the province.
type Role uint8

// The roles.
const (
	Booth       Role = iota // registers swabs and doses of its site
	Lab                     // receives tubes and reports results
	Officer                 // imposes and lifts restrictions, looks people up
	Approver                // approves an officer's proposals
	Gate                    // checks codes that are shown to it
	Citizen                 // sees the codes of the persons in the pass
	Auditor                 // reads the audit log
	Operator                // grants and revokes, publishes rule sets
	SRE                     // runs processes; sees no personal data
	RuleService             // imposes the restrictions that a published rule set demands
	Group                   // learns pass or ask of the people who consented, as a school or an employer
	Community               // acts for the people who consented
	Metrics                 // reads metrics, and nothing else
	Feeder                  // hands in the trips that its company knows of
	RealName                // signs in the people whose documents it has verified
	numRoles
)

// The two roles that the rules of access themselves refer to.
const (
	Self  = Citizen // the role that may ask about the persons in its pass
	staff = Officer // the role that may look at others on a route that is open to anyone
)

// staffRoles are the roles of the people who work in the province's offices.
var staffRoles = RolesOf(Officer, Approver, Auditor, Operator, SRE, Community)

// makesOffice reports whether a role, by its name, can handle the work that is assigned to its
// division.
func makesOffice(name string) bool { return name == Officer.String() || name == Approver.String() }

// role is one row of the table of roles.
type role struct {
	name string
	life time.Duration // of a pass
	// named means that the caller is a person, and facts name the principal of the pass. The other
	// roles are devices, whose staff are named in the rows.
	named bool
	does  string
}

const year = 365 * 24 * time.Hour

var table = [numRoles]role{
	Booth:       {"booth", 24 * time.Hour, false, "registers swabs and doses of its site"},
	Lab:         {"lab", 12 * time.Hour, false, "receives tubes and reports results of its lab"},
	Officer:     {"officer", time.Hour, true, "proposes restrictions and releases, looks people up"},
	Approver:    {"approver", time.Hour, true, "approves what another person proposed"},
	Gate:        {"gate", 24 * time.Hour, false, "checks codes that are shown to it"},
	Citizen:     {"citizen", time.Hour, true, "sees the codes of the persons in the pass"},
	Auditor:     {"auditor", time.Hour, true, "reads who did what, changes nothing"},
	Operator:    {"operator", time.Hour, true, "grants and revokes, publishes rule sets"},
	SRE:         {"sre", time.Hour, true, "runs processes, sees no personal data"},
	RuleService: {"rules", 24 * time.Hour, false, "imposes what a published rule set demands"},
	Group:       {"group", 12 * time.Hour, false, "learns pass or ask of the people who consented to its group"},
	Community:   {"community", time.Hour, true, "acts for the people who consented"},
	Metrics:     {"metrics", year, false, "reads metrics, and nothing else"},
	Feeder:      {"feeder", 12 * time.Hour, false, "hands in the trips that its company knows of, and reads none"},
	RealName:    {"realname", time.Hour, false, "signs in the people whose documents it has verified, and nothing else"},
}

// usualRoleByPath is which role asks for a path; the longest prefix counts.
var usualRoleByPath = map[string]Role{
	"/v1/registrations": Booth, "/v1/tubes": Booth, "/v1/boxes": Booth, "/v1/doses": Booth, "/v1/worklists": Booth,
	"/v1/bookings": Citizen, "/v1/sessions/verified": RealName,
	"/v1/stays": Feeder, "/v1/passengers": Feeder, "/v1/days": Operator,
	"/v1/receptions": Lab, "/v1/results": Lab, "/v1/findings": Lab, "/v1/findings/counts": Officer, "/v1/findings/tubes": Officer,
	"/v1/suppliers/names": Operator, "/v1/suppliers/retirements": Operator,
	"/v1/": Officer, "/v1/approvals": Approver,
	"/v1/rule-sets": Operator, "/v1/retention": Operator, "/v1/access": Operator,
	"/v1/status": SRE, "/v1/marks": SRE, "/v1/monitor": SRE, "/v1/diagnosis": SRE, "/v1/mishaps": SRE, "/metrics": SRE, "/debug/": SRE,
	"/v1/diseases": Operator, "/v1/exchange": Operator, "/v1/audit": Auditor, "/v1/closing": Operator,
}

// UsualRole is the role that a program with a pass for each uses for a path.
func UsualRole(path string) Role {
	if strings.HasSuffix(path, "/approval") {
		return Approver
	}
	best, role := "", Officer
	for prefix, r := range usualRoleByPath {
		if strings.HasPrefix(path, prefix) && len(prefix) > len(best) {
			best, role = prefix, r
		}
	}
	return role
}

// String is the role's name in passes, contracts and files.
func (r Role) String() string { return table[r].name }

// Does describes the role's purpose.
func (r Role) Does() string { return table[r].does }

// ParseRole finds a role by its name.
func ParseRole(name string) (Role, bool) {
	i := slices.IndexFunc(table[:], func(r role) bool { return r.name == name })
	return Role(max(i, 0)), i >= 0
}

// AllRoles lists the roles.
func AllRoles() []Role {
	out := make([]Role, numRoles)
	for i := range out {
		out[i] = Role(i)
	}
	return out
}

// Roles is a set of roles.
type Roles uint16

// RolesOf is the set of these.
func RolesOf(list ...Role) (set Roles) {
	for _, r := range list {
		set |= 1 << r
	}
	return set
}

// Has reports whether one is in the set.
func (s Roles) Has(r Role) bool { return s&(1<<r) != 0 }

// Names lists the roles of the set.
func (s Roles) Names() []string {
	out := []string{}
	for r := range numRoles {
		if s.Has(r) {
			out = append(out, r.String())
		}
	}
	return out
}

func (s Roles) String() string { return strings.Join(s.Names(), ", ") }

// ParseRoles reads names of roles.
func ParseRoles(names []string) (set Roles, ok bool) {
	for _, name := range names {
		r, ok := ParseRole(name)
		if !ok {
			return 0, false
		}
		set |= 1 << r
	}
	return set, set != 0
}

// administrators exclude one another: the operator who grants does not run the machines, and
// neither of them reads the audit log.
var administrators = RolesOf(Operator, SRE, Auditor)

// The roles that the policy of grants tells apart.
var (
	deciders     = RolesOf(Officer, Approver, Operator, RuleService, Self)
	provinceWide = RolesOf(Auditor, SRE, Metrics, Self, Feeder, RealName) // no territory bounds their reads
	unitBound    = RolesOf(Lab)                                           // a unit bounds them, and no territory
)

// Compatible reports whether one principal may have all roles of the set.
func (s Roles) Compatible() bool {
	admin := s & administrators
	return admin&(admin-1) == 0
}

// Life is how long a pass with these roles lasts: as long as the shortest of them.
func (s Roles) Life() time.Duration {
	if s == RolesOf(Metrics) {
		return year
	}
	life := 24 * time.Hour
	for r := range numRoles {
		if s.Has(r) {
			life = min(life, table[r].life)
		}
	}
	return life
}

// named reports whether facts name the principal.
func (s Roles) named() bool {
	for r := range numRoles {
		if s.Has(r) && table[r].named {
			return true
		}
	}
	return false
}

// Scope is the part of a request that must match the pass, besides the role.
type Scope string

// The scopes. A pass without a site, lab or division is good for all of them.
const (
	ScopeNone     Scope = ""
	ScopeSite     Scope = "site"
	ScopeLab      Scope = "lab"
	ScopeDivision Scope = "division"
	ScopePerson   Scope = "person" // a citizen's own persons; lookups of others are rate-limited
)

// scopeNames lists them in a sentence.
const scopeNames = "site, lab, division or person"

// Rule is who may use a route. Contracts say the same in x-roles and x-scope.
type Rule struct {
	Roles  Roles
	Anyone bool // also without a pass
	Scope  Scope
	Always bool // refusals hold in either mode
	// Devices also admits a request with a DeviceCredential, unchecked and without a Caller.
	// The route's handler has to authenticate that request.
	Devices bool
}

// Anyone is the rule of a route that needs no pass.
var Anyone = Rule{Anyone: true}

// Only is the rule of a route for these roles.
func Only(roles ...Role) Rule { return Rule{Roles: RolesOf(roles...)} }

// Within is the rule with a scope.
func (r Rule) Within(s Scope) Rule { r.Scope = s; return r }

// Strict is the rule for a route that is closed in either mode.
func (r Rule) Strict() Rule { r.Always = true; return r }

// Names is the rule as a contract's x-roles has it.
func (r Rule) Names() []string {
	if r.Anyone {
		return []string{"anyone"}
	}
	return r.Roles.Names()
}

// Decides reports whether one of the roles proposes, approves or imposes decisions.
func (s Roles) Decides() bool {
	return s.Has(Officer) || s.Has(Approver) || s.Has(Operator) || s.Has(RuleService)
}
