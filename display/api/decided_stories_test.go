package api

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

// decidedStory is a contact that people have imposed for 14 days, and that the rules give 21.
type decidedStory struct {
	*gate
	dice            *rand.Rand
	documents       []identity.Person
	from            time.Time
	list, reference string

	level             string // by people's last word
	days              int
	softened, release bool
}

// Goal: a rule service repeats an event that people imposed, in any spelling, while they edit, release and withdraw.
// It is refused each time, and the colour is theirs.
func TestARuleServiceYieldsToWhatPeopleDecided(t *testing.T) {
	for seed := range *serviceStories {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &decidedStory{gate: newGate(t), dice: rand.New(rand.NewPCG(uint64(seed), 2)), level: "red", days: 14, reference: underR1}
			s.begin(seed%2 == 0, seed%4 > 1)
			for range 10 {
				s.later(time.Duration(1+s.dice.IntN(24))*time.Hour + time.Minute)
				s.step()
				s.later(time.Minute)
				s.colours(s.want(), s.documents...)
			}
			for range 5 {
				s.later(4 * wholeDay)
				if s.runs(20) {
					s.report(s.documents[0])
				}
				s.colours(s.want(), s.documents...)
			}
		})
	}
}

func (s *decidedStory) day(field string, n int) string {
	return s.cell(field, s.from.AddDate(0, 0, n).Sub(s.clock.Now()))
}

func (s *decidedStory) begin(listed, joined bool) {
	p := somebody(1)
	s.from, s.documents = s.clock.Now().Add(-time.Hour), []identity.Person{p}
	if joined {
		s.documents = append(s.documents, somebody(2))
		s.decides("/v1/joins", p, somebody(2))
	}
	if term := s.day("from", 0) + s.day("until", s.days); listed {
		s.list = s.imposes("a", `,"evidence":"seat 12"`+term, p)
		s.reference = fmt.Sprintf(`,"reference":%q`, s.listAs(maker, s.list).Reference)
	} else {
		s.restrict(p, s.reference+term)
	}
}

func (s *decidedStory) runs(days int) bool { return s.clock.Now().Before(s.from.AddDate(0, 0, days)) }

func (s *decidedStory) want() string {
	switch {
	case s.release:
	case s.runs(s.days):
		return s.level
	}
	return "green"
}

func (s *decidedStory) maybe(cell string) string { return []string{"", cell}[s.dice.IntN(2)] }

func (s *decidedStory) step() {
	p := s.documents[s.dice.IntN(len(s.documents))]
	switch n := s.dice.IntN(12); {
	case n < 5:
		s.report(p)
	case n < 7 && s.list != "" && (s.softened || s.release):
		s.t.Log("withdraw")
		s.undo(s.list)
		s.list = ""
	case s.want() == "green":
	case n == 7 && s.level == "red":
		s.level = "orange"
		s.soften(p)
	case n == 8 && s.runs(s.days-7):
		s.days -= 7
		s.soften(p)
	case n == 9:
		ids := s.inForce(p)
		i := s.dice.IntN(len(ids))
		s.t.Log("release row", i, "of", len(ids), "under", p)
		s.mustDecide(first, s.proposeReleaseOf(p, ids[i]), false)
		s.release = true
	case n == 10:
		ids := s.inForce(p)
		i := s.dice.IntN(len(ids))
		s.t.Log("appeal against row", i, "of", len(ids), "under", p)
		s.accepted(s.appealAgainst(p, ids[i]))
		s.release = true
	}
}

func (s *decidedStory) soften(p identity.Person) {
	more := fmt.Sprintf(`,"level":%q`, s.level) + s.day("until", s.days) + s.maybe(s.day("from", 0))
	s.t.Log("soften under", p, more)
	s.restrict(p, s.reference+more)
	s.softened = true
}

func (s *decidedStory) report(p identity.Person) {
	from := s.day("from", -s.dice.IntN(2))
	more := s.maybe(s.reference) + s.maybe(from)
	_, said, _ := s.as(ruleService, "POST", "/v1/restrictions", contactJSON(p, `,"rule":"guizhou"`+more))
	s.t.Log("report under", p, more)
	want := eventDecided
	if s.release {
		want = "reference_closed"
	}
	if !strings.Contains(said, want) {
		s.t.Fatalf("answered %s, want %s", said, want)
	}
}
