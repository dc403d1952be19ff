package restriction_test

import (
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

func TestAnAppealOnPaperTakesNoDateAndReachesWhatItNames(t *testing.T) {
	for name, c := range map[string]struct {
		since func(*Enforced, identity.Person)
		want  string
	}{
		"a case":     {func(g *Enforced, p identity.Person) { g.Imposed(p, "520103", "confirmed", "") }, "red"},
		"a positive": {func(g *Enforced, p identity.Person) { g.Positive(p) }, "red"},
		"a copy":     {func(g *Enforced, p identity.Person) { g.Restrict(p, "") }, "red"},
		"an edition": {func(g *Enforced, p identity.Person) { g.Imposes("b", `,"level":"orange"`, p) }, "green"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p, _ := g.Resident()
			if name == "an edition" {
				g.Imposes("a", "", p)
			} else {
				g.Restrict(p, "")
			}
			id, written := g.InForce(p)[0], g.Cell("at", time.Minute)
			g.Later(WholeDay)
			c.since(g, p)
			for _, against := range []string{"", `,"tube":"TUBE1"`, `,"restriction":"` + id + `"`} {
				g.Told(Maker, "/v1/appeals", "takes no time of its own", `{"person":%q,"text":"not there"%s}`, p, written+against)
			}
			g.Told(Maker, "/v1/appeals", Taken, `{"person":%q,"text":"not there","restriction":%q}`, p, id)
			g.Accepted(g.AppealsOf(p)[0])
			g.Colours(c.want, p)
		})
	}
}
