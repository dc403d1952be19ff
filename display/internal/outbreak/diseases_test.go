package outbreak_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestADiseaseTakesTwoOperatorsAndShowsWhatItChanges(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Hears(Caller("county", "520103", access.Operator), "/v1/diseases", MeaslesJSON(t), "scope_forbidden")
	g.Hears(RulesMaker, "/v1/diseases", MeaslesJSON(t), `"duplicate":1`)
	g.Hears(RulesMaker, "/v1/diseases", MeaslesJSON(t, `"id": "measles"`, `"id": "rubella"`), "disease_invalid", "two meanings: measles/rna and rubella/rna")

	milder := MeaslesJSON(t, `"positive": {"level": "red"`, `"positive": {"level": "orange"`)
	turned := `{"from":"red","from_level":"red","to":"orange","to_level":"orange","people":1}`
	g.Hears(RulesMaker, "/v1/diseases/what-if", milder, turned, `"edition":2`)
	id, rival := g.ProposeAs(RulesMaker, "/v1/diseases", milder), g.ProposeAs(RulesMaker, "/v1/diseases", MeaslesJSON(t, "528", "500"))
	g.Hears(RulesApprover, "/v1/approvals/"+id, "", turned, "measures.positive.level")
	g.ApprovalSays(RulesMaker, id, "own_proposal")
	g.WantCode(inside, "red", "disease_positive")
	g.MustDecide(RulesApprover, id, false)
	g.WantCode(inside, "orange", "disease_positive")
	g.ApprovalSays(RulesApprover, rival, "disease_changed")
	if r := g.Get("/v1/diseases"); !strings.Contains(string(r.Raw), `"edition":2`) {
		t.Errorf("%s", r.Raw)
	}
}

func TestADiseaseReachesNoFurtherThanItsResults(t *testing.T) {
	g, long := NewEnforced(t), MeaslesJSON(t, "528", "961")
	early := g.ProposeAs(RulesMaker, "/v1/diseases", long)
	g.PublishPolicy(`"tests":30`)
	g.ApprovalSays(RulesApprover, early, "proposal_outdated", "rules_reach_further")
	g.Hears(RulesMaker, "/v1/diseases", MeaslesJSON(t, "528", "721"), "rules_reach_further", "need tests for 31 days")
	g.Hears(RulesMaker, "/v1/diseases/what-if", long, "rules_reach_further")
	g.PublishPolicy(`"tests":41`)
	short := g.ProposePolicy(`"tests":40`)
	g.PublishMeasles("528", "962")
	g.ApprovalSays(PolicyApprover, short, "measles need tests for 41 days")
	g.Hears(PolicyMaker, "/v1/retention", `{"days":{"tests":39}}`, "rules_reach_further")
}

func TestEditionsAndOutbreaksMeetAfterACut(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	far := g.OtherCarrier()
	Exchange(g, far)
	g.PublishMeasles("528", "500")
	far.PublishMeasles("528", "400")
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	far.ProvinceDecides("/v1/outbreaks/renewals", "measles", "520103", 40)
	far.ProvinceDecides("/v1/outbreaks/renewals", "measles", "520103", 50)
	far.WantCode(inside, "red", "disease_positive")
	Exchange(g, far)
	for _, side := range []*Enforced{g, far} {
		side.Hears(Maker, "/v1/diseases", "", `"contested":true`, `"hours":400`, `"outbreak":false`)
		side.WantCode(inside, "green", "")
	}
	g.PublishMeasles("528", "400")
	if said := g.Hears(Maker, "/v1/diseases", "", `"edition":4`); strings.Contains(said, "contested") {
		t.Error(said)
	}
}

func TestAnOutbreakHasAnOfficeAndAnEndAndIsPublic(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Hears(Maker, "/v1/outbreaks", g.OutbreakJSON("measles", "520102", 9), "scope_forbidden")
	g.Hears(Maker, "/v1/outbreaks/endings", g.OutbreakJSON("measles", "520103", 0), "scope_forbidden") // the province has declared it
	g.Hears(Maker, "/v1/outbreaks/endings", g.OutbreakJSON("covid-19", "520000", 0), "scope_forbidden")
	g.Hears(Neighbour, "/v1/outbreaks", g.OutbreakJSON("measles", "520102", 91), "outbreak_times")
	g.Hears(Neighbour, "/v1/outbreaks", g.OutbreakJSON("measles", "520102", 0), "outbreak_times")
	g.Hears(Neighbour, "/v1/outbreaks", g.OutbreakJSON("mumps", "520102", 9), "disease_unknown")
	g.Hears(Neighbour, "/v1/outbreaks/renewals", g.OutbreakJSON("measles", "520102", 9), "no_outbreak")
	g.Hears(Provincial, "/v1/outbreaks", g.OutbreakJSON("measles", "520103", 9), "outbreak_exists")
	g.Hears(Provincial, "/v1/outbreaks/renewals", g.OutbreakJSON("measles", "520103", 91), "outbreak_times")

	early := g.ProposeAs(Provincial, "/v1/outbreaks/endings", g.OutbreakJSON("measles", "520103", 0))
	g.ProvinceDecides("/v1/outbreaks/renewals", "measles", "520103", 31)
	g.ApprovalSays(WholeApprover, early, "outbreak_changed")
	for path, want := range map[string]string{"/v1/outbreaks": `"act":"renewed"`, "/outbreaks": "云岩区 520103"} {
		w := httptest.NewRecorder()
		g.Server.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if said := w.Body.String(); !strings.Contains(said, want) || strings.Contains(said, "zhao") {
			t.Errorf("%s: %s", path, said)
		}
	}
	g.Get("/v1/outbreaks") // as it is described
	g.Passes(31 * 24 * time.Hour)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", -31*24*time.Hour))
	g.WantCode(inside, "green", "")
	g.Hears(Maker, "/v1/outbreaks", "", `"state":"lapsed"`)
	g.MustDecide(First, g.Propose("/v1/outbreaks", g.OutbreakJSON("measles", "520103", 9)), false)
	g.WantCode(inside, "red", "disease_positive")
}

func TestNucleicIsToldTestsAndOutbreaks(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	told := func(g *Enforced) string {
		raw, err := g.API.TellDiseases(t.Context(), nil)
		if err != nil {
			return "error"
		}
		return string(raw)
	}
	if said := told(g); strings.Contains(said, "covid") || strings.Contains(said, "measures") || !strings.Contains(said, "48508-6") || !strings.Contains(said, `"decided_at"`) {
		t.Error(said)
	}
	g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	if said := told(g); !strings.Contains(said, fmt.Sprintf(`"from":0,"until":%d`, g.Clock.Now().UnixMilli())) {
		t.Error(said)
	}
	if said := told(g.Peer(func(c *api.Config) { c.CatchingUp = func(int) bool { return true } })); said != "error" {
		t.Error(said)
	}
}

// Nucleic may have heard of either declaration of a cut, and forgets no outbreak that it is no longer told of.
func TestNucleicIsToldOfTheEndOfBothTwins(t *testing.T) {
	g := NewEnforced(t)
	g.PublishMeasles()
	far := g.OtherCarrier()
	Exchange(g, far)
	g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
	far.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
	Exchange(g, far)
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	if raw, err := g.API.TellDiseases(t.Context(), nil); strings.Count(string(raw), fmt.Sprintf(`"until":%d`, g.Clock.Now().UnixMilli())) != 2 {
		t.Errorf("%s %v", raw, err)
	}
}

func TestTwoDosesExemptAContactOfKnownAge(t *testing.T) {
	g, withPassport, _ := NewOutbreak(t)
	inside, _ := g.Resident()
	for _, p := range []identity.Person{inside, withPassport} {
		g.WantCode(p, "green", "")
		g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(p, "contact")), false)
	}
	dosed := func(days ...int32) {
		p := pb.Person{HasImmunisations: true}
		for _, day := range days {
			p.Immunisations.Doses = append(p.Immunisations.Doses, pb.Immunisation{Vaccine: "mmr", Day: day})
		}
		g.Stores.Know(inside, p)
		g.Stores.Know(withPassport, p)
	}
	dosed(18000)
	g.WantCode(inside, "orange", "disease_measure")
	dosed(18000, 18300)
	g.WantCode(inside, "green", "disease_exempt")
	g.WantCode(withPassport, "orange", "disease_measure")
}

func TestADoseThatCameTooEarlyExemptsNobody(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	const document, born = `{"kind":"resident","number":"520103202003070015"}`, 18328
	g.Accept("/v1/citizens", `{"document":`+document+`,"name":"张小明","division":"520103"}`)
	child, _ := identity.ParsePerson(g.Resolve(document))
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(child, "contact")), false)
	p := pb.Person{HasImmunisations: true}
	for _, x := range []struct {
		age            int32
		colour, reason string
	}{{-30, "orange", "disease_measure"}, {180, "orange", "disease_measure"}, {250, "orange", "disease_measure"}, {560, "green", "disease_exempt"}} {
		p.Immunisations.Doses = append(p.Immunisations.Doses, pb.Immunisation{Vaccine: "mmr", Day: born + x.age})
		g.Stores.Know(child, p)
		g.WantCode(child, x.colour, x.reason)
	}
}

func TestAResultColoursOnlyThePeopleOfATerritory(t *testing.T) {
	g, inside, outside := NewOutbreak(t)
	stranger := Somebody(7)
	for _, c := range []struct {
		p               identity.Person
		swabbed, colour string
	}{
		{inside, "520102", "red"}, {inside, "", "red"}, {outside, "520103", "red"}, {stranger, "520103", "red"}, {stranger, "", "red"},
		{outside, "520102", "green"}, {outside, "", "green"}, {stranger, "520102", "green"},
	} {
		g.Finds(c.p, AssayOf("rna", pb.OutcomePositive, c.swabbed, time.Hour))
		if a := g.WantCode(c.p, c.colour, ""); a.Nucleic.Status != "none" {
			t.Errorf("it is taken for COVID-19: %+v", a.Nucleic)
		}
	}
	RoundScene{Enforced: g}.Lives(1, "520102")
	g.WantCode(inside, "red", "disease_positive") // an application frees nobody
	if a := g.Show(inside, ""); a.Reasons[0].Disease != "measles" || !strings.Contains(a.Reasons[0].Text, "麻疹") {
		t.Errorf("%+v", a.Reasons)
	}
	g.Hears(Provincial, "/v1/record?person="+inside.String(), "", `"kind":"result"`, "麻疹病毒核酸")
	g.Hears(Provincial, "/v1/erasures", Naming(inside, ""), "person_coloured")

	g.Stores.Kill("own", "other")
	if a := g.WantCode(inside, "red", "disease_positive"); a.Data.Source != "last_known" {
		t.Errorf("%+v", a.Data)
	}
	g.Stores.Revive("own")
	g.Stores.Know(inside, pb.Person{AssaysCut: true})
	g.WantCode(inside, "yellow", "tests_cut")
}

func TestGatesAndGroupsNeverLearnTheDisease(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(inside, "case")), false)
	g.WantCode(inside, "red", "disease_measure")
	for path, body := range map[string]string{"/v1/verify": Naming(inside, `,"token":""`), "/v1/codes/batch": `{"rows":[` + Naming(inside, "") + `]}`} {
		said := g.Hears(Provincial, path, body, `"red"`, `"restricted"`)
		for _, word := range []string{"measles", "麻疹", "disease", "case", "until", "520103", "隔离"} {
			if strings.Contains(said, word) {
				t.Errorf("%s says %q: %s", path, word, said)
			}
		}
	}
}

func TestAMeasureIsImposedAppealedAndLifted(t *testing.T) {
	g, inside, outside := NewOutbreak(t)
	g.Hears(Maker, "/v1/measures", MeasureJSON(outside, "contact"), "measure_outside")
	g.Hears(Neighbour, "/v1/measures", MeasureJSON(inside, "contact"), "measure_outside")
	g.Hears(Maker, "/v1/measures", MeasureJSON(inside, "positive"), "measure_cause")
	g.Hears(Maker, "/v1/measures", strings.Replace(MeasureJSON(inside, "case"), "02-28", "02-01", 1), "measure_times")
	id := g.Propose("/v1/measures/batch", `{"rows":[`+MeasureJSON(inside, "contact")+","+MeasureJSON(Somebody(7), "contact")+`]}`)
	g.Hears(First, "/v1/approvals/"+id, "", `"disease":"measles"`, `"colour_to":"orange"`)
	g.WantCode(inside, "green", "")
	g.MustDecide(First, id, false)
	g.Hears(Maker, "/v1/measures", MeasureJSON(inside, "contact"), `"duplicate":1`)

	g.Stores.Know(inside, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 1, 7*time.Hour)}})
	g.WantCode(inside, "orange", "disease_measure")
	g.Finds(Somebody(7), AssayOf("igg", pb.OutcomePositive, "", time.Hour))
	g.WantCode(Somebody(7), "green", "disease_exempt")
	g.MustPass("measures")
	g.Hears(Maker, "/v1/measures", "", inside.String(), Somebody(7).String())
	g.Hears(Neighbour, "/v1/measures", "", `"measures":[]`)
	g.Hears(Provincial, "/v1/erasures", Naming(inside, ""), "person_restricted")
	g.Hears(PhoneOf(inside), "/v1/persons/export", Naming(inside, ""), `"kind":"measure"`)

	g.Hears(PhoneOf(inside), "/v1/appeals", Naming(inside, `,"text":"I was away"`), Taken)
	var open struct{ Appeals []struct{ Appeal string } }
	g.GetAs(Maker, "/v1/appeals?division=520103", &open)
	g.MustDecide(First, g.Propose("/v1/appeals/"+open.Appeals[0].Appeal+"/answer", Naming(inside, `,"outcome":"accepted","reason":"seen the ticket"`)), false)
	g.WantCode(inside, "green", "negative_valid")
	g.Hears(Maker, "/v1/measures", MeasureJSON(inside, "contact"), "measure_lifted")

	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", 2*time.Hour))
	lift := Naming(inside, `,"disease":"measles","evidence":"vaccine strain"`)
	g.Hears(Neighbour, "/v1/measures/lifts", lift, "scope_forbidden")
	id = g.Propose("/v1/measures/lifts", lift)
	far := g.OtherCarrier()
	Exchange(g, far)
	g.MustDecide(First, id, false)
	g.WantCode(inside, "green", "")
	far.MustDecide(Maker, id, true)
	Exchange(g, far)
	Reconcile(g, far)
	g.WantCode(inside, "red", "disease_positive") // the approval has met a withdrawal
}

func TestMeaslesEndsNothingOfCovidAndFollowsJoins(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(inside, `,"ends_with":{"negatives":1,"after":"2022-02-28T00:00:00Z"}`)), false)
	g.Finds(inside, AssayOf("rna", pb.OutcomeNegative, "", time.Hour))
	g.WantCode(inside, "red", "close_contact")

	g.Decides("/v1/joins", Somebody(7), Somebody(8))
	g.Finds(Somebody(7), AssayOf("rna", pb.OutcomePositive, "520103", time.Hour))
	g.WantCode(Somebody(8), "red", "disease_positive")
}

func TestAPositiveIsATaskAndOnTheListOfTheDay(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Passes(time.Second)
	g.MustPass("positives")
	g.Hears(Maker, "/v1/tasks", "", `"positives_unknown":true`)
	g.MustPass("measures")
	owed := g.Tasks("520103")
	if len(owed.Tasks) != 1 || owed.Tasks[0].Disease != "measles" || len(g.Tasks("520102").Tasks) != 0 {
		t.Fatalf("%+v", owed)
	}
	g.Hears(Maker, "/v1/tasks", "", `"positives_unknown":false`)
	for _, act := range []string{"claimed", "done"} {
		g.Hears(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":%q}]}`, owed.Tasks[0].Task, act), Taken)
	}
	if left := g.Tasks("520103").Tasks; len(left) != 0 {
		t.Errorf("%+v", left)
	}
	if g.MustPass("survey"); listedAt(g, "520103") != 1 || listedAt(g, "520102") != 0 {
		t.Error("the lists of the day have", listedAt(g, "520103"), listedAt(g, "520102"))
	}
}

// listedAt is how many documents a division's list of the day has.
func listedAt(g *Enforced, division string) int {
	var list struct{ People int }
	if err := json.Unmarshal([]byte(g.Hears(Provincial, "/v1/gate-list?division="+division, "")), &list); err != nil {
		g.T.Fatal(err)
	}
	return list.People
}

func TestAfterItsEndCovidColoursNobodyUntilItIsDeclaredAgain(t *testing.T) {
	s := RoundScene{Enforced: NewEnforced(t)}
	g, inside, outside := s.Enforced, s.Lives(1, "520103001"), s.Lives(2, "520102")
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(inside, "")), false)
	g.Stores.Site = "520102"
	g.Stores.Know(outside, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 7*time.Hour)}})
	g.WantCode(outside, "red", "positive")
	g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	g.WantCode(inside, "green", "nothing_applies")
	g.WantCode(outside, "green", "nothing_applies")
	g.MustPass("positives")
	if g.MustPass("survey"); listedAt(g, "520000") != 0 || len(g.Tasks("520000").Tasks) != 0 {
		t.Error("somebody is still listed, or to be called")
	}

	g.Stores.Kill("own", "other")
	g.WantCode(Somebody(7), "green", "nothing_applies")
	mustNotBeGreen(g.Peer(func(c *api.Config) { c.CatchingUp = func(int) bool { return true } }), Somebody(7))
	g.PublishMeasles()
	g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
	g.WantCode(Somebody(7), "yellow", "data_missing") // who may live anywhere
	g.WantCode(s.Lives(3, "520103"), "yellow", "data_missing")
	g.WantCode(s.Lives(4, "520102"), "green", "nothing_applies")

	g.Stores.Revive("own")
	g.ProvinceDecides("/v1/outbreaks", "covid-19", "520103", 30)
	g.WantCode(inside, "red", "close_contact")
	g.WantCode(outside, "green", "nothing_applies")
}

// mustNotBeGreen asks a display that is catching up, once it has kept answers back for as long as it may.
func mustNotBeGreen(g *Enforced, p identity.Person) {
	g.T.Helper()
	impatient, cancel := context.WithCancel(g.T.Context())
	cancel()
	for range 2 { // as one that starts, then as one that lags
		g.API.Internals().Codes.Await(impatient, 0)
		g.Clock.Advance(core.BeginLimit)
	}
	if present, err := g.API.Internals().Codes.Present(g.T.Context(), p, ""); err != nil || present.Colour == "green" {
		g.T.Error(present, err)
	}
}
