package access

import (
	"slices"
	"strings"

	"qianma/cluster/problem"
)

var errSponsored = problem.New(problem.RoleForbidden, "one operator alone has granted the other, or both, so they may be one person; nothing was done",
	"ask an operator whose grant two others gave, or the data directory's access token; qianma access list shows who granted whom")

// Independent refuses the caller as the second of two operators where one person alone can have made both.
func (v *Visit) Independent(first string) error {
	if v.Caller == nil || v.door == nil || v.door.guard.cfg.Grants == nil {
		return nil
	}
	if v.door.guard.cfg.Grants.shareSponsor(v.Caller.Principal, first) {
		return errSponsored
	}
	return nil
}

func (g *Grants) shareSponsor(a, b string) bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	others := g.sponsors(b, nil)
	return slices.ContainsFunc(g.sponsors(a, nil), func(name string) bool { return slices.Contains(others, name) })
}

// sponsors appends an operator's name and, recursively, each operator who granted them the role
// without a second operator. Grants that have ended count too.
func (g *Grants) sponsors(name string, all []string) []string {
	name = foldName(strings.TrimLeft(name, Proven))
	if name == "" || name == LocalPrincipal(Operator) || slices.Contains(all, name) {
		return all
	}
	all = append(all, name)
	for _, e := range g.byName[name] {
		if r := e.grant; r != nil && r.ConfirmedBy == "" && r.roles().Has(Operator) {
			all = g.sponsors(r.By, all)
		}
	}
	return all
}
