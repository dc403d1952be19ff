package api

import (
	"testing"
	"time"

	"qianma/cluster/identity"
)

func TestAnAppealOnPaperTakesNoDateAndReachesWhatItNames(t *testing.T) {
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
			if name == "an edition" {
				g.imposes("a", "", p)
			} else {
				g.restrict(p, "")
			}
			id, written := g.inForce(p)[0], g.cell("at", time.Minute)
			g.later(wholeDay)
			c.since(g, p)
			for _, against := range []string{"", `,"tube":"TUBE1"`, `,"restriction":"` + id + `"`} {
				g.told(maker, "/v1/appeals", "takes no time of its own", `{"person":%q,"text":"not there"%s}`, p, written+against)
			}
			g.told(maker, "/v1/appeals", taken, `{"person":%q,"text":"not there","restriction":%q}`, p, id)
			g.accepted(g.appealsOf(p)[0])
			g.colours(c.want, p)
		})
	}
}
