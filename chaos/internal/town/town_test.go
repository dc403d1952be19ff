package town

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"qianma/chaos/check"
	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

func TestDocumentsAreValidSyntheticAndNeverRepeat(t *testing.T) {
	seen := map[document]bool{}
	for _, run := range []int{0, 1, 1000, runsMax - 1} {
		for _, p := range newTown(1, run, PeopleMax, 3).people {
			d := p.document
			normal, flags, err := identity.Document{Kind: identity.Kind(d.Kind), Number: d.Number, Country: d.Country}.Normalize()
			if err != nil || flags != 0 || normal.Number != d.Number {
				t.Fatalf("%v is not a valid document: flags %v, %v", d, flags, err)
			}
			if reserved := synthetic.IsDivision(d.Number) || d.Country == "UTO"; !reserved || seen[d] {
				t.Fatalf("%v is repeated, or outside the synthetic range", d)
			}
			seen[d] = true
		}
	}
}

func TestASeedRepeatsItsTown(t *testing.T) {
	infected := func(seed uint64, run int) string {
		return fmt.Sprint(filter(newTown(seed, run, 2000, 3).people, func(p *person) bool { return p.infected }))
	}
	if infected(1, 1) != infected(1, 2) || infected(1, 1) == infected(2, 1) {
		t.Error("the seed, and nothing else, must decide who is infected")
	}
}

// Goal: no seed backdates a positive report to before its person's application, which is made during the run.
func TestNoHomeIsGivenAfterItsPersonsReport(t *testing.T) {
	for seed := range uint64(20) {
		for _, p := range newTown(seed+1, 1, 20000, 3).people {
			if p.declaredOutsideHome() && p.tube.mistake == lateSwabs && p.tube.trueOutcome() == positive {
				t.Errorf("seed %d: %v", seed+1, p)
			}
		}
	}
}

func TestATownIsUntidy(t *testing.T) {
	const people = 20_000
	town := newTown(1, 1, people, 3)
	for name, c := range map[string]struct {
		least, most int // percent
		applies     func(*person) bool
	}{
		"unknown before the round": {50, 70, func(p *person) bool { return p.enrolment == unenrolled }},
		"without a phone":          {23, 27, func(p *person) bool { return p.phone == "" }},
		"children":                 {10, 15, func(p *person) bool { return p.role == child }},
		"commuters":                {8, 13, func(p *person) bool { return p.role == commuter }},
		"migrants":                 {5, 9, func(p *person) bool { return p.role == migrant }},
		"visitors":                 {3, 7, func(p *person) bool { return p.role == visitor }},
		"uploaded late":            {5, 10, func(p *person) bool { return p.tube.mistake == lateSwabs }},
	} {
		if got := 100 * len(filter(town.people, c.applies)) / people; got < c.least || got > c.most {
			t.Errorf("%s: %d%%, want %d%% to %d%%", name, got, c.least, c.most)
		}
	}
}

func TestTheSmallestTownMeetsEveryMistake(t *testing.T) {
	met := map[mistake]bool{}
	for _, tube := range newTown(1, 1, PeopleMin(1), 1).tubes {
		if _, first := tube.firstReport(); first == positive || tube.trueOutcome() == positive {
			met[tube.mistake] = tube.watched
		}
	}
	want := map[mistake]bool{noMistake: true, lateSwabs: true, mistyped: true, falseNegative: true, falsePositive: true, wrongNumber: true}
	if !reflect.DeepEqual(met, want) {
		t.Errorf("got %v, want %v", met, want)
	}
}

func TestEveryHardCaseIsInAPositivePoolAndInAWatchedHealthyPool(t *testing.T) {
	for seed := range uint64(20) {
		people := watchedPeople(newTown(seed, 1, 1000, 1).tubes)
		for _, outcome := range []string{positive, negative} {
			pooled := filter(people, func(p *person) bool { return p.tube.size > 1 && p.tube.trueOutcome() == outcome })
			for i, isCase := range hardCases {
				if len(filter(pooled, isCase)) == 0 {
					t.Errorf("seed %d: no %s pool has hard case %d", seed, outcome, i)
				}
			}
		}
	}
}

func TestEverySmallTownHasThePeopleWhomARegisterOrANumberMisplaces(t *testing.T) {
	for seed := range uint64(20) {
		town := newTown(seed, 1, 400, 1)
		for name, fits := range map[string]func(*person) bool{
			"migrant": (*person).isOnlyInVillageRegister, "commuter": (*person).declaredOutsideHome,
			"mistyped number": func(p *person) bool { return p.tube.hasWrongNumber && p.hasCard() && p.phone != "" },
			"patient whose number a healthy patient has too": func(p *person) bool {
				return slices.ContainsFunc(town.tubes, func(other *tube) bool {
					return other.booth.isHospital() && other.printed == p.tube.printed && other.trueOutcome() == negative
				})
			},
		} {
			if !slices.ContainsFunc(town.people, func(p *person) bool { return p.infected && p.tube.size == 1 && fits(p) }) {
				t.Errorf("seed %d: no %s is infected", seed, name)
			}
		}
	}
}

func TestAPersonIsMissedOnceAndForGood(t *testing.T) {
	people := filter(newTown(1, 1, PeopleMin(1), 1).people, func(p *person) bool { return p.infected })[:4]
	tally, wrong := newTally(time.Minute), errors.New("wrong")
	tally.record(checkIdentified, people[0], wrong)
	tally.record(checkIdentified, people[0], wrong)
	tally.recordLate(people[1], wrong)
	for _, p := range people[:3] { // the fourth is never found
		for _, name := range []string{checkTask, checkIdentified, checkStopped} {
			tally.record(name, p, nil)
		}
	}
	counts, _ := tally.result(people)
	if want := (check.Group{People: 4, GivenTask: 3, Identified: 2, Stopped: 2, Missed: 3}); counts.Infected != want {
		t.Errorf("got %v, want %v", counts.Infected, want)
	}
	if f := tally.findings[checkIdentified]; f.Looked != 3 || f.Broken != 1 {
		t.Errorf("%+v, want 1 of 3 broken", f)
	}
}

// gateServer answers requests in memory, each with the next colour. The last colour repeats, and "" is a refusal.
type gateServer struct{ colours []string }

func (s *gateServer) RoundTrip(*http.Request) (*http.Response, error) {
	colour, w := s.colours[0], httptest.NewRecorder()
	if len(s.colours) > 1 {
		s.colours = s.colours[1:]
	}
	if colour == "" {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	fmt.Fprintf(w, `{"present": {"colour": %q}}`, colour)
	return w.Result(), nil
}

// TestWrongAnswersOfGatesAreFound sends one person to a server whose answers are given.
func TestWrongAnswersOfGatesAreFound(t *testing.T) {
	healthy := (*Rehearsal).checkGates
	inFault := func(r *Rehearsal, ctx context.Context, people []*person) { r.checkGatesInFault(ctx, people) }
	for name, c := range map[string]struct {
		visit                   func(*Rehearsal, context.Context, []*person)
		reported, colours, want string
	}{
		"a positive is red":                 {healthy, positive, "red", ""},
		"a positive stays green":            {healthy, positive, "green", "stopped late"},
		"a positive turns red late":         {healthy, positive, "green,red", "late"},
		"a server never answers":            {healthy, positive, "", "stopped"},
		"a negative is green":               {healthy, negative, ",green", ""},
		"a negative is red once":            {healthy, negative, "red,green", "free"},
		"a negative stays yellow":           {healthy, negative, "yellow", "free"},
		"in a fault, a positive is green":   {inFault, positive, "green,red", "stopped"},
		"in a fault, a positive is refused": {inFault, positive, "", ""},
		"in a fault, a negative is yellow":  {inFault, negative, "yellow", ""},
		"in a fault, a negative is orange":  {inFault, negative, "orange", "free"},
	} {
		synctest.Test(t, func(t *testing.T) {
			display := topology.Process{Carrier: "unicom", Subsystem: catalog.Display, HTTP: "127.0.0.1:1"}
			r := &Rehearsal{tally: newTally(time.Minute), province: &province{
				topology: &topology.Topology{Carriers: []string{"unicom"}, Processes: []topology.Process{display}},
				http:     &http.Client{Transport: &gateServer{strings.Split(c.colours, ",")}},
			}}
			r.tokens.Store(staff(access.Gate, townCounty, 0).Principal, "token")
			c.visit(r, t.Context(), []*person{{tube: &tube{swabsSent: true, reported: c.reported}}})

			var found []string
			_, findings := r.tally.result(nil)
			for _, f := range findings {
				if f.Broken > 0 {
					found = append(found, f.Name)
				}
				if f.Unsure != "" {
					found = append(found, "late")
				}
			}
			if got := strings.Join(found, " "); got != c.want {
				t.Errorf("%s: found %q, want %q", name, got, c.want)
			}
		})
	}
}
