package api

import (
	"fmt"
	"math/rand/v2"
	"slices"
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

	level                       string // by people's last word
	days                        int
	extended, softened, release bool
}

// Goal: a rule service repeats an event that people imposed, in any spelling, while they edit, release and withdraw.
// It adds the rule's term until they soften the event, and nothing afterwards.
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
				if s.softened && s.runs(20) {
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
	case s.extended && s.runs(21):
		return "red"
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
	s.softened, s.extended = true, false
}

func (s *decidedStory) report(p identity.Person) {
	from := s.day("from", 0)
	if s.softened || s.release {
		from = s.day("from", -s.dice.IntN(2))
	}
	more := s.maybe(s.reference) + s.maybe(from)
	_, said, _ := s.as(ruleService, "POST", "/v1/restrictions", contactJSON(p, `,"rule":"guizhou"`+more))
	s.t.Log("report under", p, more)
	want := taken
	switch {
	case s.release:
		want = "reference_closed"
	case s.softened || s.extended:
		want = duplicated
	default:
		s.extended = true
	}
	if !strings.Contains(said, want) {
		s.t.Fatalf("answered %s, want %s", said, want)
	}
}

func TestAMilderEditionEndsARepeatWheneverThatCame(t *testing.T) {
	for turn := range 3 {
		g, p := newGate(t), somebody(1)
		from, list, edition := g.cell("from", -time.Hour), "", ""
		for i, step := range []func(){
			func() { list = g.imposes("a", `,"evidence":"seat 12"`+from+g.cell("until", 14*wholeDay), p) },
			func() { edition = g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1","level":"orange"`)) },
			func() { g.mustDecide(first, edition, false) },
		} {
			if i == turn {
				g.byService(taken, p, from)
			}
			g.later(time.Minute)
			step()
		}
		g.colours("orange", p)
		if turn > 0 {
			g.undo(list)
			g.colours("orange", p)
		}
	}
}

func TestAReferenceOfItsOwnMakesARepeatNoNews(t *testing.T) {
	for _, reference := range []string{"", underR1} {
		g, p, q := newGate(t), somebody(1), somebody(2)
		from := g.cell("from", -time.Hour)
		g.restrict(p, from)
		g.frees(p)
		g.byService("reference_closed", p, from+reference)
		g.restrict(q, from+`,"level":"orange"`)
		appeal := g.appealed(q, "")[0]
		g.byService(taken, q, reference)
		g.accepted(appeal)
		g.colours("green", p, q)
	}
}

func TestASoftenedEventHoldsBackNoRepeatOfTheNext(t *testing.T) {
	for _, next := range []string{"", underR1, `,"reference":"R2"`, "a list"} {
		t.Run(next, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			reference := underR1
			if next == "a list" {
				reference = `,"reference":"G1"`
			}
			g.restrict(p, reference+g.cell("until", 14*wholeDay))
			g.later(time.Minute)
			g.restrict(p, reference+g.cell("until", time.Hour))
			g.later(wholeDay)
			if anew := `,"level":"orange"` + g.cell("from", 0); next == "a list" {
				g.imposes("a", `,"evidence":"seat 12"`+anew, p)
			} else {
				g.restrict(p, next+anew)
			}
			g.colours("orange", p)
			g.byService(taken, p, "")
			g.colours("red", p)
		})
	}
}

func TestARepeatCountsOnceAMilderListIsWithdrawn(t *testing.T) {
	for freed, want := range map[bool]string{false: "red", true: "green"} {
		g, p := newGate(t), somebody(1)
		row := `,"evidence":"seat 12"` + g.cell("from", -time.Hour)
		g.imposes("a", row+`,"level":"orange"`, p)
		g.later(time.Minute)
		mistake := g.imposes("b", row+`,"level":"yellow"`, p)
		g.byService("restriction_replaced", p, "")
		g.byService(duplicated, p, "")
		g.colours("green", p) // these rules show no yellow
		if freed {
			g.frees(p)
		}
		g.undo(mistake)
		g.colours(want, p)
	}
}

// Goal: when and under which document a repeat comes makes no difference to what two editions of a list leave.
// Method: the repeat comes at each point of each story. The colours are those at its end, and on days 17 and 23.
func TestTheOrderOfARepeatAndEditionsDoesNotMatter(t *testing.T) {
	for story, want := range map[string]string{
		"red orange":                         "orange green green",
		"red orange undoFirst":               "orange green green",
		"red single undoFirst":               "orange green green",
		"orange appeal":                      "green green green",
		"red orange undoSecond":              "red red green",
		"red orange undoFirst undoSecond":    "red red green",
		"red orange release undoFirst":       "green green green",
		"red single release undoFirst":       "green green green",
		"red orange release undoSecond":      "green green green",
		"mistake red orange mend undoSecond": "red red green",
	} {
		steps := strings.Fields(story)
		for turn := range len(steps) + 1 {
			for i, document := range people(1, 3) {
				t.Run(fmt.Sprint(story, " ", turn, i), func(t *testing.T) {
					t.Parallel()
					g := newGate(t)
					g.playEditions(t, slices.Insert(slices.Clone(steps), turn, "repeat"), document)
					for i, days := range []time.Duration{0, 17, 6} {
						g.later(days * wholeDay)
						g.colours(strings.Fields(want)[i], somebody(1))
					}
				})
			}
		}
	}
}

func (g *gate) playEditions(t *testing.T, story []string, document identity.Person) {
	p, from, until := somebody(1), g.cell("from", -time.Hour), g.cell("until", 14*wholeDay)
	g.decides("/v1/joins", p, somebody(2))
	var lists []string
	back, listed, version := "", "", 0
	list := func(level string) {
		lists = append(lists, g.sent(level, fmt.Sprintf(`,"evidence":"seat 12","level":%q`, level)+from+until, p))
		before := g.inForce(p)
		g.approveAsShown(lists[len(lists)-1])
		listed = slices.DeleteFunc(g.inForce(p), func(id string) bool { return slices.Contains(before, id) })[0]
	}
	repeat := func() { g.byService("", document, fmt.Sprintf(`,"rule_version":%d`, version)+from) }
	steps := map[string]func(){
		"repeat":     repeat,
		"red":        func() { list("red") },
		"orange":     func() { list("orange") },
		"single":     func() { g.restrict(p, `,"reference":"G1","level":"orange"`) },
		"release":    func() { g.frees(p) },
		"appeal":     func() { g.accepted(g.appealAgainst(p, listed)) },
		"undoFirst":  func() { g.undo(lists[0]) },
		"undoSecond": func() { g.undo(lists[1]) },
		"mistake":    func() { back, version = g.mistake(t, `"hours": 504`, `"hours": 720`), 1 },
		"mend":       func() { g.approveRules(back); version = 2; repeat() },
	}
	for _, step := range story {
		g.later(time.Minute)
		steps[step]()
	}
}
