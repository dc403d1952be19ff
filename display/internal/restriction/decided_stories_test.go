package restriction_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// decidedStory is a contact that people have imposed for 14 days, and that the rules give 21.
type decidedStory struct {
	*Enforced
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
			s := &decidedStory{Enforced: NewEnforced(t), dice: rand.New(rand.NewPCG(uint64(seed), 2)), level: "red", days: 14, reference: UnderR1}
			s.begin(seed%2 == 0, seed%4 > 1)
			for range 10 {
				s.Later(time.Duration(1+s.dice.IntN(24))*time.Hour + time.Minute)
				s.step()
				s.Later(time.Minute)
				s.Colours(s.want(), s.documents...)
			}
			for range 5 {
				s.Later(4 * WholeDay)
				if s.runs(20) {
					s.report(s.documents[0])
				}
				s.Colours(s.want(), s.documents...)
			}
		})
	}
}

func (s *decidedStory) day(field string, n int) string {
	return s.Cell(field, s.from.AddDate(0, 0, n).Sub(s.Clock.Now()))
}

func (s *decidedStory) begin(listed, joined bool) {
	p := Somebody(1)
	s.from, s.documents = s.Clock.Now().Add(-time.Hour), []identity.Person{p}
	if joined {
		s.documents = append(s.documents, Somebody(2))
		s.Decides("/v1/joins", p, Somebody(2))
	}
	if term := s.day("from", 0) + s.day("until", s.days); listed {
		s.list = s.Imposes("a", `,"evidence":"seat 12"`+term, p)
		s.reference = fmt.Sprintf(`,"reference":%q`, listAs(s.Enforced, Maker, s.list).Reference)
	} else {
		s.Restrict(p, s.reference+term)
	}
}

func (s *decidedStory) runs(days int) bool { return s.Clock.Now().Before(s.from.AddDate(0, 0, days)) }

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
		s.T.Log("withdraw")
		s.Undo(s.list)
		s.list = ""
	case s.want() == "green":
	case n == 7 && s.level == "red":
		s.level = "orange"
		s.soften(p)
	case n == 8 && s.runs(s.days-7):
		s.days -= 7
		s.soften(p)
	case n == 9:
		ids := s.InForce(p)
		i := s.dice.IntN(len(ids))
		s.T.Log("release row", i, "of", len(ids), "under", p)
		s.MustDecide(First, proposeReleaseOf(s.Enforced, p, ids[i]), false)
		s.release = true
	case n == 10:
		ids := s.InForce(p)
		i := s.dice.IntN(len(ids))
		s.T.Log("appeal against row", i, "of", len(ids), "under", p)
		s.Accepted(appealAgainst(s.Enforced, p, ids[i]))
		s.release = true
	}
}

func (s *decidedStory) soften(p identity.Person) {
	more := fmt.Sprintf(`,"level":%q`, s.level) + s.day("until", s.days) + s.maybe(s.day("from", 0))
	s.T.Log("soften under", p, more)
	s.Restrict(p, s.reference+more)
	s.softened = true
}

func (s *decidedStory) report(p identity.Person) {
	from := s.day("from", -s.dice.IntN(2))
	more := s.maybe(s.reference) + s.maybe(from)
	_, said, _ := s.As(RuleService, "POST", "/v1/restrictions", ContactJSON(p, `,"rule":"guizhou"`+more))
	s.T.Log("report under", p, more)
	want := EventDecided
	if s.release {
		want = "reference_closed"
	}
	if !strings.Contains(said, want) {
		s.T.Fatalf("answered %s, want %s", said, want)
	}
}
