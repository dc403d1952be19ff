package api

import (
	"testing"
	"time"

	"qianma/cluster/identity"
)

func TestAnAppealOnPaperReachesNothingAfterItsDate(t *testing.T) {
	for name, c := range map[string]struct {
		since func(*gate, identity.Person)
		want  string
	}{
		"a case":     {func(g *gate, p identity.Person) { g.imposed(p, "520103", "confirmed", "") }, "red"},
		"a positive": {func(g *gate, p identity.Person) { g.positive(p) }, "red"},
		"a copy":     {func(g *gate, p identity.Person) { g.restrict(p, "") }, "red"},
		"an edition": {func(g *gate, p identity.Person) { g.imposes("b", `,"level":"orange"`, p) }, "green"},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			p, _ := g.resident()
			g.restrict(p, "")
			g.imposes("a", "", p)
			early, written := g.cell("at", -time.Hour), g.cell("at", time.Minute)
			g.later(wholeDay)
			c.since(g, p)
			g.told(maker, "/v1/appeals", "not_restricted", `{"person":%q,"text":"not there"%s}`, p, early)
			g.told(maker, "/v1/appeals", taken, `{"person":%q,"text":"not there"%s}`, p, written)
			g.accepted(g.appealsOf(p)[0])
			g.colours(c.want, p)
		})
	}
}
