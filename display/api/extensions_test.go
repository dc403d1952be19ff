package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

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
		"red orange":                             "orange green green",
		"red orange undoFirst":                   "orange green green",
		"red single undoFirst":                   "orange green green",
		"red undoFirst orange":                   "orange green green",
		"red orange undoFirst orange undoSecond": "orange green green",
		"orange appeal":                          "green green green",
		"red orange undoSecond":                  "red red green",
		"red orange undoFirst undoSecond":        "red red green",
		"red orange release undoFirst":           "green green green",
		"red single release undoFirst":           "green green green",
		"red orange release undoSecond":          "green green green",
		"mistake red orange mend undoSecond":     "red red green",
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
		lists = append(lists, g.sent(fmt.Sprint(len(lists)), fmt.Sprintf(`,"evidence":"seat 12","level":%q`, level)+from+until, p))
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

func TestAnotherReasonSoftensNoWithdrawnList(t *testing.T) {
	g, p := newGate(t), somebody(1)
	from := g.cell("from", -time.Hour)
	g.undo(g.imposes("a", `,"evidence":"seat 12"`+from, p))
	g.later(time.Minute)
	g.imposes("b", `,"reason":"asymptomatic","level":"orange"`, p)
	g.byService(taken, p, from)
	g.colours("red", p)
}

// Goal: what people list and release about another event leaves a rule service's row, whenever that comes and the first list is withdrawn.
func TestAnotherEventOfTheReferenceEndsNoRepeat(t *testing.T) {
	for name, other := range map[string]func(*gate) string{
		"reason":    func(*gate) string { return `,"evidence":"market","reason":"asymptomatic"` },
		"exposure":  func(*gate) string { return `,"evidence":"market","reason":"secondary_contact"` },
		"beginning": func(g *gate) string { return `,"evidence":"market","level":"orange"` + g.cell("from", 0) },
		"contact": func(g *gate) string {
			return `,"evidence":"market","level":"orange"` + g.cell("last_contact", -time.Hour)
		},
		"added": func(*gate) string { return `,"evidence":"market","level":"orange","adds":true` },
	} {
		for turn := range 9 {
			t.Run(fmt.Sprint(name, turn), func(t *testing.T) {
				t.Parallel()
				g, p := newGate(t), somebody(1)
				from, list := g.cell("from", -time.Hour), ""
				steps := []func(){
					func() { list = g.imposes("a", `,"evidence":"seat 12"`+from+g.cell("until", 14*wholeDay), p) },
					func() { g.approveAsShown(g.sent("b", other(g), p)) },
					func() { g.mustDecide(first, g.proposeReleaseOf(p, g.rowWith(p, "market")), false) },
				}
				steps = slices.Insert(steps, 1+turn%3, func() { g.undo(list) })
				for _, step := range slices.Insert(steps, turn/3, func() { g.byService(taken, p, from) }) {
					g.later(wholeDay)
					step()
				}
				g.later(15 * wholeDay)
				g.colours("red", p)
			})
		}
	}
}

func TestAnEditionKeepsARepeatWithTheCaseThatItLeavesOut(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("a", `,"evidence":"seat 12"`+g.cell("until", 14*wholeDay), p)
	g.byService(taken, p, `,"reference":"G1"`)
	g.later(wholeDay)
	g.approveAsShown(g.sent("b", `,"evidence":"market","level":"orange"`+g.cell("last_contact", -time.Hour), p))
	g.accepted(g.appealAgainst(p, g.rowWith(p, "market")))
	g.later(17 * wholeDay)
	g.colours("red", p)
}

func TestALaterDayOfContactSoftensNoWithdrawnList(t *testing.T) {
	g, p := newGate(t), somebody(1)
	from := g.cell("from", -time.Hour)
	g.byService(taken, p, from)
	g.undo(g.imposes("a", `,"evidence":"seat 12"`+from+g.cell("last_contact", -5*wholeDay), p))
	g.later(time.Minute)
	g.imposes("b", `,"evidence":"seat 12","level":"orange"`+g.cell("last_contact", -2*wholeDay), p)
	g.colours("red", p)
}

func TestAnUndatedEditionStillSoftensOnceItsListIsWithdrawn(t *testing.T) {
	g, p := newGate(t), somebody(1)
	from := g.cell("from", -time.Hour)
	g.byService(taken, p, from)
	list := g.imposes("a", `,"evidence":"seat 12"`+from, p)
	g.later(time.Minute)
	g.approveAsShown(g.sent("b", `,"evidence":"seat 12","level":"orange"`, p))
	g.undo(list)
	g.colours("orange", p)
}

func TestAnEditionThatFillsInTheDayOfContactSoftens(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("a", `,"evidence":"seat 12"`+g.cell("until", 14*wholeDay), p)
	g.byService(taken, p, "")
	g.later(time.Hour)
	g.approveAsShown(g.sent("b", `,"evidence":"seat 12","level":"orange"`+g.cell("last_contact", -time.Minute), p))
	g.colours("orange", p)
}

func TestARepeatStaysWithAnEventThatPeopleProlong(t *testing.T) {
	p := somebody(1)
	for name, end := range map[string]func(g *gate, repeat string){
		"appeal":  func(g *gate, repeat string) { g.accepted(g.appealAgainst(p, repeat)) },
		"release": func(g *gate, repeat string) { g.mustDecide(first, g.proposeReleaseOf(p, repeat), false) },
		"edition": func(g *gate, _ string) { g.restrict(p, yellowUnderR1) },
		"reference": func(g *gate, _ string) {
			g.later(2 * wholeDay)
			g.freesReference(p, "R1")
		},
	} {
		for _, document := range people(1, 3) {
			t.Run(name, func(t *testing.T) {
				g := newGate(t)
				g.decides("/v1/joins", p, somebody(2))
				g.restrict(p, underR1+g.cell("until", 14*wholeDay))
				imposed := g.inForce(p)[0]
				g.byService(taken, document, "")
				repeat := slices.DeleteFunc(g.inForce(p), func(id string) bool { return id == imposed })[0]
				g.later(time.Minute)
				g.restrict(p, underR1+g.cell("until", 16*wholeDay))
				g.later(15 * wholeDay)
				end(g, repeat)
				g.colours("green", p, document)
			})
		}
	}
}

func TestARepeatAfterAProlongationRestartsNoClock(t *testing.T) {
	p := somebody(1)
	for name, then := range map[string]func(g *gate, list string){
		"nothing":    func(*gate, string) {},
		"edition":    func(g *gate, _ string) { g.approveAsShown(g.sent("b", `,"evidence":"seat 12"`, p)) },
		"withdrawal": func(g *gate, list string) { g.undo(list) },
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			list := g.imposes("a", `,"evidence":"seat 12"`+g.cell("until", 14*wholeDay), p)
			g.later(7 * wholeDay)
			g.restrict(p, `,"reference":"G1"`+g.cell("until", 9*wholeDay))
			g.later(time.Minute)
			then(g, list)
			g.byService(taken, p, "")
			g.later(13 * wholeDay)
			g.byService(duplicated, p, "")
			g.colours("red", p)
			g.later(wholeDay)
			g.colours("green", p)
		})
	}
}

func TestARepeatTiesNoTwoReferencesTogether(t *testing.T) {
	for reference, onDay17 := range map[string]string{"R1": "green", "R2": "red"} {
		for _, document := range people(1, 3) {
			t.Run(reference, func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				g.decides("/v1/joins", p, somebody(2))
				term := g.cell("from", -time.Hour) + g.cell("until", 14*wholeDay)
				g.restrict(p, underR1+term)
				g.byService(taken, p, "")
				g.restrict(document, `,"reference":"R2"`+term)
				g.freesReference(p, reference)
				g.colours("red", p)
				g.later(17 * wholeDay)
				g.colours(onDay17, p)
			})
		}
	}
}

func (g *gate) freesReference(p identity.Person, reference string) {
	g.t.Helper()
	row := fmt.Sprintf(`{"rows":[{"person":%q,"reason":"cleared","evidence":"review","source":"520103","reference":%q}]}`, p, reference)
	g.mustDecide(first, g.propose("/v1/releases/batch", row), false)
}

func TestAContactOnTheNextDaySoftensNoRepeat(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("a", `,"evidence":"seat 12"`+g.cell("until", 14*wholeDay), p)
	g.byService(taken, p, "")
	g.later(17 * time.Hour)
	g.approveAsShown(g.sent("b", `,"evidence":"seat 12","level":"orange"`+g.cell("last_contact", -time.Minute), p))
	g.later(17 * wholeDay)
	g.colours("red", p)
}

// Goal: the release of a second reference leaves the first one's repeat, whenever and under whichever document that comes.
func TestASecondReferenceLeavesTheRepeatOfTheFirst(t *testing.T) {
	for turn := range 3 {
		for i, document := range people(1, 3) {
			t.Run(fmt.Sprint(turn, i), func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				g.decides("/v1/joins", p, somebody(2))
				term := g.cell("from", -time.Hour) + g.cell("until", 14*wholeDay)
				list := g.imposes("a", `,"evidence":"seat 12","level":"orange"`+term, p)
				steps := []func(){func() { g.restrict(document, `,"reference":"R2"`+term) }, func() { g.freesReference(p, "R2") }}
				for _, step := range slices.Insert(steps, turn, func() { g.byService(taken, document, "") }) {
					g.later(time.Minute)
					step()
				}
				g.colours("red", p)
				if turn == 0 { // a later repeat then belongs to the reference that is left
					g.undo(list)
					g.colours("red", p)
				}
			})
		}
	}
}

func TestTheRepeatOfOneReferenceCoversNoRowOfAnother(t *testing.T) {
	g, p := newGate(t), somebody(1)
	row := g.cell("from", -time.Hour) + `,"level":"orange"`
	g.restrict(p, underR1+row)
	g.byService(taken, p, "")
	g.restrict(p, `,"reference":"R2"`+row)
	g.byService(taken, p, `,"reference":"R2"`)
	g.freesReference(p, "R1")
	g.colours("red", p)
}

func TestARepeatTakesNoBeginningFromAWithdrawnCase(t *testing.T) {
	g, p := newGate(t), somebody(1)
	list := g.imposes("a", `,"evidence":"market"`, p)
	g.later(3 * wholeDay)
	g.restrict(p, `,"reference":"G1"`+g.cell("until", 9*wholeDay))
	g.undo(list)
	g.byService(taken, p, "")
	g.later(20 * wholeDay)
	g.colours("red", p)
}
