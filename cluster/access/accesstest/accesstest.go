// Package accesstest holds a subsystem's table of rules against its contract.
package accesstest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/access"
	"qianma/cluster/web"
)

// operation is a route's access rule in a contract.
type operation struct {
	Roles []string `yaml:"x-roles"`
	Scope string   `yaml:"x-scope"`
}

// Routes fails where a contract and the routes differ, in either direction.
func Routes(t *testing.T, contract []byte, routes []web.Route) {
	t.Helper()
	rules := web.RulesOf(routes)
	Contract(t, contract, rules, slices.Sorted(maps.Keys(rules)))
}

// Contract fails where the contract and the rules differ, in either direction, and
// where a route has no rule.
func Contract(t *testing.T, contract []byte, rules map[string]access.Rule, routes []string) {
	t.Helper()
	for _, fault := range Differences(contract, rules, routes) {
		t.Error(fault)
	}
}

// Differences lists them.
func Differences(contract []byte, rules map[string]access.Rule, routes []string) (out []string) {
	var doc struct {
		Paths map[string]map[string]yaml.Node `yaml:"paths"`
	}
	if err := yaml.Unmarshal(contract, &doc); err != nil {
		return []string{err.Error()}
	}
	described := map[string]operation{}
	for path, item := range doc.Paths {
		for method, node := range item {
			var o operation
			if node.Kind == yaml.MappingNode && node.Decode(&o) == nil {
				described[strings.ToUpper(method)+" "+path] = o
			}
		}
	}
	for _, route := range routes {
		rule, ok := rules[route]
		if !ok {
			out = append(out, route+" has no rule")
			continue
		}
		o, ok := described[InContract(route)]
		want := rule.Names()
		slices.Sort(o.Roles)
		slices.Sort(want)
		if !ok || !slices.Equal(o.Roles, want) || o.Scope != string(rule.Scope) {
			out = append(out, route+": the contract says "+strings.Join(o.Roles, ", ")+" "+o.Scope+", the table "+strings.Join(want, ", ")+" "+string(rule.Scope))
		}
		delete(described, InContract(route))
	}
	for route := range rules {
		if !slices.Contains(routes, route) {
			out = append(out, route+" has a rule, and is no route")
		}
	}
	for route := range described {
		out = append(out, route+" is described, and is no route")
	}
	return out
}

// InContract is a pattern of http.ServeMux as a contract writes it.
func InContract(pattern string) string {
	return strings.NewReplacer("{$}", "", "...}", "}").Replace(pattern)
}
