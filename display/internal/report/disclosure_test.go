package report_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/report/figures"
	"qianma/display/minutes"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// applicants has people of a county apply, of whom the first are positive.
func applicants(g *Enforced, county string, people, positive int) {
	g.T.Helper()
	for n := range people {
		document := fmt.Sprintf(`{"kind":"passport","number":"E%s%03d","country":"KOR"}`, county[2:], n)
		g.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"Kim","division":%q}`, document, county))
		p, err := identity.ParsePerson(g.Resolve(document))
		if err != nil {
			g.T.Fatal(err)
		}
		if n < positive {
			g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 8*time.Hour)}})
		}
	}
}

func TestADraftTellsNoSmallCountBeyondAnOfficersTerritory(t *testing.T) {
	g := NewEnforced(t)
	applicants(g, "520103", 13, 1)
	applicants(g, "520102", 6, 6)
	applicants(g, "520111", 7, 7)
	var sets struct {
		RuleSets []struct {
			RuleSet map[string]any `json:"rule_set"`
		} `json:"rule_sets"`
	}
	g.Read(g.Get("/v1/rule-sets"), &sets)
	draft := sets.RuleSets[0].RuleSet
	draft["positive"] = map[string]any{"level": "orange", "hours": 336}
	body, _ := json.Marshal(map[string]any{"rule_set": draft})
	for _, c := range []struct {
		who  access.Caller
		want string
	}{
		{Maker, "23 map[green:12 orange:11] :10 520103:1"},
		{Caller("wu", "520103", access.Operator), "20 map[green:10 orange:10] :10"},
		{Provincial, "26 map[green:12 orange:14] 520102:6 520103:1 520111:7"},
	} {
		var got struct {
			People  int
			Colours map[string]int
			Turned  []figures.Turn
		}
		if err := json.Unmarshal([]byte(g.Told(c.who, "/v1/rule-sets/what-if", `"least":10`, "%s", body)), &got); err != nil {
			t.Fatal(err)
		}
		said := fmt.Sprint(got.People, got.Colours)
		for _, turn := range got.Turned {
			said += fmt.Sprintf(" %s:%d", turn.Division, turn.People)
		}
		if said != c.want {
			t.Errorf("%s: %s, want %s", c.who.Principal, said, c.want)
		}
	}
}

// Goal: no two counts that overlap differ by a small one. Method: of 13 people 12 are positive.
func TestNoSmallCountIsADifference(t *testing.T) {
	log := minutes.Open(t.TempDir())
	defer log.Close()
	g := NewEnforced(t).Peer(func(c *api.Config) { c.Minutes = log })
	applicants(g, "520103", 13, 12)
	g.MustPass("count")
	g.MustPass("minutes")
	g.Later(time.Minute)
	for _, path := range []string{"/v1/figures/history?division=520103&exact=true", "/v1/figures/history?exact=true", "/v1/figures?days=true&exact=true"} {
		if said := g.Told(ClerkB, path, `"count":10`, ""); strings.Count(said, `"count":`) != strings.Count(said, `"count":10}`) {
			t.Errorf("%s: %s", path, said)
		}
		g.Told(Maker, path, `"count":12`, "")
	}
	all, err := g.FigureMetrics().Gather()
	if err != nil || len(all) == 0 {
		t.Fatal(all, err)
	}
	for _, m := range all[0].Metric {
		if m.GetGauge().GetValue() != 10 {
			t.Errorf("%s: %v", all[0].GetName(), m)
		}
	}
}

// Goal: nobody chooses two pages that differ by one person.
func TestAPageOfCountsBeginsAtNoChosenPerson(t *testing.T) {
	g := NewEnforced(t)
	for _, path := range []string{"/v1/figures", "/v1/reports/evening"} {
		g.Told(Caller("wu", "", access.Operator), path+"?after="+Somebody(1).String(), `"code":"invalid"`, "")
	}
}
