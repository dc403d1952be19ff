package outbreak_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func TestMeasuresThatAreNotKnownAreNotNone(t *testing.T) {
	t.Run("a display that has not caught up", func(t *testing.T) {
		NewEnforced(t).Peer(func(c *api.Config) { c.CatchingUp = func(int) bool { return true } }).Hears(Maker, "/v1/measures", "", `"unavailable"`)
	})
	t.Run("a pass from before the outbreak", func(t *testing.T) {
		g := NewEnforced(t)
		g.PublishMeasles()
		g.MustPass("measures")
		g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
		g.Passes(time.Second)
		g.Hears(Maker, "/v1/measures", "", `"unavailable"`)
		g.MustPass("measures")
		g.Hears(Maker, "/v1/measures", "", `"measures":[]`)
	})
	t.Run("a store that is behind", func(t *testing.T) {
		g, _, _ := NewOutbreak(t)
		g.Passes(time.Second)
		g.Stores.FreshTo(Now.Add(-time.Hour))
		g.MustPass("measures")
		g.Hears(Maker, "/v1/measures", "", `"unavailable"`)
		g.Hears(RulesMaker, "/v1/diseases/what-if", MeaslesJSON(t, "528", "500"), `"unknown":true`)
	})
	t.Run("a mistyped disease", func(t *testing.T) {
		g, _, _ := NewOutbreak(t)
		g.Passes(time.Second)
		g.MustPass("measures")
		g.Hears(Maker, "/v1/measures?disease=measels", "", "disease_unknown")
	})
}

// Of two answers with one decided_at, nucleic keeps the earlier end.
func TestNucleicTakesTheLaterEndAfterACut(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	far := g.OtherCarrier()
	Exchange(g, far)
	g.ProvinceDecides("/v1/outbreaks/renewals", "measles", "520103", 60)
	far.ProvinceDecides("/v1/outbreaks/renewals", "measles", "520103", 40)
	decided := func() float64 {
		var told struct {
			Diseases []struct{ Outbreaks []map[string]any }
		}
		if raw, err := far.API.TellDiseases(t.Context(), nil); err != nil || json.Unmarshal(raw, &told) != nil {
			t.Fatal(err)
		}
		return told.Diseases[0].Outbreaks[0]["decided_at"].(float64)
	}
	before := decided()
	if Exchange(g, far); decided() <= before {
		t.Error("nucleic stops keeping findings 20 days early")
	}
}

func TestAFirstApplicationFreesNobody(t *testing.T) {
	for name, colours := range map[string]func(*Enforced, identity.Person){
		"measles": func(g *Enforced, p identity.Person) { g.Finds(p, AssayOf("rna", pb.OutcomePositive, "", time.Hour)) },
		"COVID-19": func(g *Enforced, p identity.Person) {
			g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 1, 7*time.Hour)}})
		},
		"a restriction": func(g *Enforced, p identity.Person) {
			g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, "")), false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, _, _ := NewOutbreak(t)
			g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
			g.ProvinceDecides("/v1/outbreaks", "covid-19", "520103", 30)
			p, _ := identity.ParsePerson(g.Resolve(`{"kind":"passport","number":"R0000009","country":"KOR"}`))
			colours(g, p)
			g.WantCode(p, "red", "")
			g.Passes(time.Second)
			g.WantCode(RoundScene{Enforced: g}.Lives(9, "520102"), "red", "")
		})
	}
}

func TestAPositiveIsOnTheListOfTheirHomeToo(t *testing.T) {
	g, _, outside := NewOutbreak(t)
	g.Finds(outside, AssayOf("rna", pb.OutcomePositive, "520103", time.Hour))
	g.Passes(time.Second)
	for _, job := range []string{"positives", "measures", "survey"} {
		g.MustPass(job)
	}
	if listedAt(g, "520103") != 1 || listedAt(g, "520102") != 1 {
		t.Error("the lists of the day have", listedAt(g, "520103"), listedAt(g, "520102"))
	}
}

func TestAFindingWithoutAPersonIsATask(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	g.Finds(identity.Person{}, AssayOf("rna", pb.OutcomePositive, "520103", time.Hour))
	g.Passes(time.Second)
	g.MustPass("measures")
	owed := g.Tasks("520103").Tasks
	if len(owed) != 1 || owed[0].Kind != "stray" || owed[0].Person != "" {
		t.Fatalf("%+v", owed)
	}
	g.Hears(Maker, "/v1/measures", "", `"measures":[]`)
	for _, act := range []string{"claimed", "done"} {
		g.Hears(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":%q}]}`, owed[0].Task, act), Taken)
	}
	if left := g.Tasks("520103").Tasks; len(left) != 0 {
		t.Errorf("%+v", left)
	}
}

func TestAMeasureThatWasLiftedUnderAnotherDocumentIsNotHeld(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	g.Decides("/v1/joins", Somebody(7), Somebody(8))
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(Somebody(7), "case")), false)
	g.Passes(time.Second)
	g.MustDecide(First, g.Propose("/v1/measures/lifts", Naming(Somebody(8), `,"disease":"measles","evidence":"ruled out"`)), false)
	g.Hears(Maker, "/v1/measures", MeasureJSON(Somebody(7), "case"), "measure_lifted")
}

// A finding may be of a swab for COVID-19, and a store reads only so many of those from before since.
func TestSwabsAreAskedForAsFarBackAsADiseaseReaches(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.PublishMeasles("528", "2160")
	g.WantCode(inside, "green", "")
	if back := g.Clock.Now().Sub(time.UnixMilli(g.Stores.Since.Load())); back < 2160*time.Hour {
		t.Error("a code looks back for", back)
	}
}

func TestPlainShowsEitherTheQRCodeOrTheDisease(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Passes(time.Second)
	for path, why := range map[string]bool{"/plain": false, "/plain?why": true} {
		page := g.Hears(PhoneOf(inside), path, "kind=passport&number=R0000001&country=KOR", `class="word red`)
		if strings.Contains(page, "麻疹") != why || strings.Contains(page, "居家隔离") != why || strings.Contains(page, "<img") == why || strings.Contains(page, "/plain?why") == why {
			t.Errorf("%s: %s", path, page[strings.Index(page, "<ul>"):])
		}
	}
}

func TestEachOfSeveralTestsNamesItsStrain(t *testing.T) {
	g := NewEnforced(t)
	for _, path := range []string{"/v1/diseases", "/v1/diseases/what-if"} {
		g.Hears(RulesMaker, path, MeaslesJSON(t, `"strain": "any", `, ""), "disease_invalid", "tests.0.strain", "tests.1.strain")
	}
}

func TestAllIsNotLiftedWhileResultsAreUnknown(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(inside, "case")), false)
	g.Finds(inside, AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Stores.Kill("own", "other")
	g.Passes(time.Second)
	g.Hears(Maker, "/v1/measures/lifts", Naming(inside, `,"disease":"measles","evidence":"ruled out"`), `"unavailable"`)
	g.Propose("/v1/measures/lifts", Naming(inside, `,"disease":"measles","cause":"case","evidence":"ruled out"`))
}

func TestAllIsNotLiftedWhileAJoinedDocumentsResultsAreUnknown(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	g.Decides("/v1/joins", Somebody(7), Somebody(8))
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(Somebody(7), "case")), false)
	g.Finds(Somebody(8), AssayOf("rna", pb.OutcomePositive, "", time.Hour))
	g.Passes(time.Second)
	g.Stores.Change(func(s *Stores) { s.LastCall = s.Calls + 1 })
	g.Hears(Maker, "/v1/measures/lifts", Naming(Somebody(7), `,"disease":"measles","evidence":"ruled out"`), `"unavailable"`)
}

func TestAMeasureUnderAJoinedDocumentIsNotShed(t *testing.T) {
	g, _, _ := NewOutbreak(t)
	g.Decides("/v1/joins", Somebody(7), Somebody(8))
	g.MustDecide(First, g.Propose("/v1/measures", MeasureJSON(Somebody(8), "case")), false)
	if !g.API.Internals().Codes.Urgent(Somebody(7), 1000) {
		t.Error("under overload the phone keeps its green code")
	}
}

func TestSwabsAreAskedForAsFarBackAsARecoveryReaches(t *testing.T) {
	g, inside, _ := NewOutbreak(t)
	g.PublishMeasles(`"positive": {"level": "red", "hours": 120`, `"positive": {"level": "red", "hours": 504, "ends": {"tests": ["rna"], "times": 1, "at_least": 35}`)
	g.WantCode(inside, "green", "")
	if back := g.Clock.Now().Sub(time.UnixMilli(g.Stores.Since.Load())); back < 3*504*time.Hour {
		t.Error("a code looks back for", back)
	}
}

func TestAFirstApplicationSettlesNoInconclusiveResult(t *testing.T) {
	g := NewEnforced(t)
	g.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	g.ProvinceDecides("/v1/outbreaks", "covid-19", "520103", 30)
	g.Passes(time.Second)
	p := RoundScene{Enforced: g}.Lives(9, "520102")
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeInconclusive, 1, 7*time.Hour)}})
	if got := ReasonsOf(g.CodeNow(p)); !strings.Contains(got, "inconclusive") {
		t.Error(got)
	}
}
