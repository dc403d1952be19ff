package person_test

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

func grantIn(g *Enforced, division, role string) {
	g.T.Helper()
	line, _, _, err := g.Grants.Grant(access.Wish{Principal: role + division, Roles: []string{role}, Division: division}, nil, g.Clock.Now())
	if err == nil {
		_, err = g.Grants.Take(line)
	}
	if err != nil {
		g.T.Fatal(err)
	}
}

// Goal: a mistyped county takes nobody from the county that would have them without it.
func TestAnUnknownCountyIsNobodysHome(t *testing.T) {
	for name, place := range map[string]func(*Enforced) identity.Person{
		"a row": func(g *Enforced) identity.Person {
			list := g.ListOf("")
			g.Says(Maker, RowsPath, RowsJSON(list, `,"division":"520199001"`, Somebody(1)), Taken)
			g.ApproveList(First, list, 1, Taken)
			return Somebody(1)
		},
		"a site": func(g *Enforced) identity.Person {
			g.Stores.Change(func(s *Stores) { s.Site = "520199" })
			g.Imposed(Somebody(1), "520103", "close_contact", "")
			return Somebody(1)
		},
		"an application": func(g *Enforced) identity.Person {
			const number = "11010519491231002X"
			g.Accept("/v1/citizens", ApplicationJSON(number, "520114"))
			g.Imposed(g.PersonOf(number), "520103", "close_contact", "")
			return g.PersonOf(number)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p := place(g)
			g.MustPass("roster")
			g.Told(Maker, "/v1/restricted?division=520103", p.String(), "")
			g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"medicine","urgent":true}`, p)
			g.Told(Maker, "/v1/tasks?kind=help", p.String(), "")
			sampled := g.FoundPositive(p, "TUBE1")
			g.MustPass("positives")
			g.Told(Maker, "/v1/tasks?kind=positive", p.String(), "")
			g.Approves(g.Propose("/v1/discharges", DischargeJSON(p, "TUBE1", sampled)), Taken)
		})
	}
}

// Goal: nor does the code of a city or of the province, which names no county.
func TestACityIsNobodysCounty(t *testing.T) {
	const number = "11010519491231002X"
	for _, division := range []string{"520100", "520200", "520000"} {
		for _, by := range []string{"row", "application"} {
			t.Run(by+division, func(t *testing.T) {
				g, p := NewEnforced(t), Somebody(1)
				if by == "row" {
					list := g.ListOf("")
					g.Says(Maker, RowsPath, RowsJSON(list, `,"division":"`+division+`"`, p), Taken)
					g.ApproveList(First, list, 1, Taken)
				} else {
					g.Accept("/v1/citizens", ApplicationJSON(number, division))
					p = g.PersonOf(number)
					g.Imposed(p, "520103", "close_contact", "")
				}
				g.MustPass("roster")
				g.Told(Maker, "/v1/restricted?division=520103", p.String(), "")
				g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"medicine","urgent":true}`, p)
				g.Told(Maker, "/v1/tasks?kind=help", p.String(), "")
				g.FoundPositive(p, "TUBE1")
				g.MustPass("positives")
				g.Told(Maker, "/v1/tasks?kind=positive", p.String(), "")
			})
		}
	}
}

// Goal: a zone has its people, in worklists that were made before too, once somebody there can see to them.
func TestAZoneIsKnownByItsOfficers(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	list := g.ListOf("")
	grantIn(g, "520199", "gate")
	g.Says(Maker, RowsPath, RowsJSON(list, `,"division":"520199"`, p), "home_unknown")
	g.ApproveList(First, list, 1, Taken)
	g.MustPass("roster")
	g.Told(City, "/v1/restricted?division=520103", p.String(), "")
	grantIn(g, "520199", "officer")
	g.Later(time.Minute)
	g.Told(City, "/v1/restricted?division=520199", p.String(), "")
	if said := g.Told(City, "/v1/restricted?division=520103", "", ""); strings.Contains(said, p.String()) {
		t.Errorf("still with the office: %s", said)
	}
}

func TestAnAppealIsNotHandedToAnUnknownCounty(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Positive(p)
	g.Told(Maker, AnswerPath(g.Appealed(p, "")[0]), rest.CodeDivisionUnknown, `{"person":%q,"outcome":"handed_on","reason":"theirs","division":"520199"}`, p)
}
