package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
)

// Goal: whenever a rule service repeats an event that people have in force, the colours are those of the story without it.
func TestARepeatChangesNoStoryOfEditions(t *testing.T) {
	for story, want := range map[string]string{
		"red orange":                             "orange",
		"red orange undoFirst":                   "orange",
		"red single undoFirst":                   "orange",
		"red orange undoFirst orange undoSecond": "orange",
		"orange appeal":                          "green",
		"red orange undoSecond":                  "red",
		"red orange release undoFirst":           "green",
		"red single release undoFirst":           "green",
		"red orange release undoSecond":          "green",
	} {
		for i, document := range people(1, 3) {
			t.Run(fmt.Sprint(story, " ", i), func(t *testing.T) {
				g := newGate(t)
				g.playEditions(strings.Fields(story), document)
				g.colours(want, somebody(1))
				g.later(17 * wholeDay)
				g.colours("green", somebody(1))
			})
		}
	}
}

func (g *gate) playEditions(story []string, document identity.Person) {
	p, from, until := somebody(1), g.cell("from", -time.Hour), g.cell("until", 14*wholeDay)
	g.decides("/v1/joins", p, somebody(2))
	var lists []string
	var listed string
	list := func(level string) {
		lists = append(lists, g.sent(fmt.Sprint(len(lists)), fmt.Sprintf(`,"evidence":"seat 12","level":%q`, level)+from+until, p))
		before := g.inForce(p)
		g.approveAsShown(lists[len(lists)-1])
		listed = slices.DeleteFunc(g.inForce(p), func(id string) bool { return slices.Contains(before, id) })[0]
	}
	steps := map[string]func(){
		"red":        func() { list("red") },
		"orange":     func() { list("orange") },
		"single":     func() { g.restrict(p, `,"reference":"G1","level":"orange"`) },
		"release":    func() { g.frees(p) },
		"appeal":     func() { g.accepted(g.appealAgainst(p, listed)) },
		"undoFirst":  func() { g.undo(lists[0]) },
		"undoSecond": func() { g.undo(lists[1]) },
	}
	for _, step := range story {
		g.later(time.Minute)
		steps[step]()
		for _, more := range []string{"", from, underG1, underG1 + from} {
			g.byService("nothing was done", document, more)
		}
	}
}

func TestARefusedRepeatIsTakenOnceTheListIsWithdrawn(t *testing.T) {
	g, p := newGate(t), somebody(1)
	list := g.imposes("a", `,"evidence":"seat 12","level":"orange"`, p)
	g.byService(eventDecided, p, "")
	g.undo(list)
	g.colours("green", p)
	g.byService(taken, p, "")
	g.colours("red", p)
}

func TestPeoplesRowHoldsBackNoOtherEvent(t *testing.T) {
	g := newGate(t)
	for _, p := range people(1, 5) {
		g.restrict(p, orangeUnderR1)
	}
	g.restrict(somebody(5), underR1+g.cell("from", wholeDay))
	g.later(time.Hour)
	g.byService(taken, somebody(1), g.cell("from", 0))
	g.byService(taken, somebody(2), `,"reference":"R2"`)
	g.serviceSends(taken, serviceRow(somebody(3), "close_contact", "bus", 0, underR1))
	g.serviceSends(taken, serviceRow(somebody(4), "confirmed", "seat 12", 0, underR1))
	g.byService(taken, somebody(5), underR1)
	g.colours("red", people(1, 6)...)
}

func TestARowThatCameFirstWithoutAReferenceStandsAlone(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.byService(taken, p, "")
	own := g.inForce(p)[0]
	g.restrict(p, orangeUnderR1)
	g.byService(duplicated, p, "")
	g.colours("red", p)
	g.approves(g.proposeReleaseOf(p, own), "still_restricted")
	g.byService("reference_closed", p, "")
	g.colours("orange", p)
}

func TestOnlyWhatPeopleGaveIsADuplicate(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, `,"evidence":"seat 12"`+g.cell("last_contact", -19*wholeDay))
	g.byService(duplicated, p, g.cell("from", -20*wholeDay))
	g.byService(duplicated, p, `,"scope":"520103"`)
	g.byService(eventDecided, p, g.cell("from", -wholeDay))
}

func TestARepeatUnderAJoinLeavesItsDocumentAsItWas(t *testing.T) {
	for name, c := range map[string]struct {
		before         func(*gate, identity.Person)
		answer, colour string
	}{
		"nothing":  {func(*gate, identity.Person) {}, eventJoined, "green"},
		"released": {func(g *gate, q identity.Person) { g.byService(taken, q, ""); g.frees(q) }, "reference_closed", "green"},
		"orange":   {func(g *gate, q identity.Person) { g.restrict(q, orangeUnderR1) }, eventJoined, "orange"},
	} {
		t.Run(name, func(t *testing.T) {
			g, p, q := newGate(t), somebody(1), somebody(2)
			c.before(g, q)
			g.byService(taken, p, "")
			g.decides("/v1/joins", p, q)
			g.byService(c.answer, q, "")
			g.byService(c.answer, q, underR1)
			g.decides("/v1/partings", p, q)
			g.colours(c.colour, q)
		})
	}
}

func TestARowIsCorrectedBeneathAJoinedDocumentsEdition(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	g.publishes(t, 1, g.clock.Now(), contactsAtYellow...)
	g.byService(taken, q, underR1+`,"rule_version":1`)
	g.decides("/v1/joins", p, q)
	g.later(time.Minute)
	g.restrict(p, orangeUnderR1)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.byService(taken, q, underR1+`,"rule_version":2`)
	g.colours("orange", p, q)
	g.decides("/v1/partings", p, q)
	g.colours("red", q)
}

func TestACorrectionAddsNothingToPeoplesEvent(t *testing.T) {
	const county = `,"scope":"520103"`
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), tenfold...)
	g.byService(taken, p, county+`,"rule_version":1`)
	g.restrict(p, yellowUnderR1+g.cell("until", wholeDay))
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.byService(eventDecided, p, `,"rule_version":2`)
	g.byService(eventDecided, p, county+underR1+`,"rule_version":2`)
	g.byService(taken, p, county+`,"rule_version":2`)
	g.later(22 * wholeDay)
	g.colours("green", p)
}
