package outbreak_test

import (
	"fmt"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// covidInOneCounty is a province where COVID-19 has ended, and is declared again in 520103 for a day.
// p has not applied yet, and does so by lives(9, …).
func covidInOneCounty(t *testing.T) (s RoundScene, p identity.Person) {
	s = RoundScene{Enforced: NewEnforced(t)}
	s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	s.ProvinceDecides("/v1/outbreaks", "covid-19", "520103", 1)
	s.Passes(time.Second)
	p, _ = identity.ParsePerson(s.Resolve(`{"kind":"passport","number":"R0000009","country":"KOR"}`))
	return s, p
}

func TestAFirstApplicationKeepsTheHomeThatAListNamed(t *testing.T) {
	t.Run("outside the territory", func(t *testing.T) {
		s, p := covidInOneCounty(t)
		s.ProvinceDecides("/v1/outbreaks", "covid-19", "520102", 1)
		s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520103", 0)
		s.ListsAsLivingIn(p, "520103")
		s.WantCode(p, "green", "nothing_applies")
		s.WantCode(s.Lives(9, "520103"), "green", "nothing_applies")
	})
	t.Run("inside it", func(t *testing.T) {
		s, p := covidInOneCounty(t)
		s.PublishMeasles()
		s.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
		s.ListsAsLivingIn(p, "520103")
		s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520103", 0)
		s.Finds(p, AssayOf("rna", pb.OutcomePositive, "520102", time.Hour))
		s.WantCode(p, "red", "disease_positive")
		s.WantCode(s.Lives(9, "520102"), "red", "disease_positive")
	})
}

func TestWhomOnlyAFindingKeepsInAnOutbreakIsListedWhenRestricted(t *testing.T) {
	s, p := covidInOneCounty(t)
	s.ProvinceDecides("/v1/outbreaks", "covid-19", "520102", 1)
	s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520103", 0)
	s.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, 10, 7*time.Hour)}})
	s.Lives(9, "520103")
	s.Passes(time.Minute)
	s.MustDecide(First, s.Propose("/v1/restrictions", ContactJSON(p, "")), false)
	s.WantCode(p, "red", "close_contact")
	s.Passes(time.Second)
	if s.MustPass("survey"); listedAt(s.Enforced, "520103") != 1 {
		t.Error("a red code is not on the list of the day")
	}
}

func TestAnOldEndingDoesNotAnswerForAnOutbreakInForce(t *testing.T) {
	s, _ := covidInOneCounty(t)
	ending := s.OutbreakJSON("covid-19", "520000", 0)
	s.Hears(Provincial, "/v1/outbreaks/endings", ending, "no_outbreak", "still in force")
	s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520103", 0)
	s.Hears(Provincial, "/v1/outbreaks/endings", ending, `"duplicate":1`)
}

func TestNoPositiveIsCalledOnceCovidHasLapsed(t *testing.T) {
	const cases = 8 // more than a pass reads of old tubes
	s, _ := covidInOneCounty(t)
	for i, p := range append(People(1, cases+1), identity.Person{}) { // the last is a stray
		own := Tested(pb.OutcomePositive, 1, 7*time.Hour)
		own.Tube = fmt.Sprint("T", i)
		s.Stores.Know(p, pb.Person{Tubes: []pb.Tube{own}})
	}
	s.MustPass("positives")
	if owed := s.Tasks("520103").Tasks; len(owed) != cases+1 {
		t.Fatalf("%d of %d are to be called", len(owed), cases+1)
	}
	s.Passes(FullDay)
	s.MustPass("positives")
	if owed := s.Tasks("520103").Tasks; len(owed) != 0 {
		t.Errorf("%d are still to be called", len(owed))
	}
}

func TestAMeasureThatIsApprovedAfterItsOutbreakSaysSo(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	id := g.Propose("/v1/measures", MeasureJSON(p, "contact"))
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	g.Hears(First, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), "measure_dormant", "colours nobody")
	g.WantLevel("green", p)
}

func TestAMeasureThatIsApprovedAfterALapseSaysSo(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 1)
	id := g.Propose("/v1/measures", MeasureJSON(p, "contact"))
	g.Passes(48 * time.Hour)
	g.Hears(First, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), "measure_dormant")
}
