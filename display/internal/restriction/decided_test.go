package restriction_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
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
		for i, document := range People(1, 3) {
			t.Run(fmt.Sprint(story, " ", i), func(t *testing.T) {
				g := NewEnforced(t)
				playEditions(g, strings.Fields(story), document)
				g.Colours(want, Somebody(1))
				g.Later(17 * WholeDay)
				g.Colours("green", Somebody(1))
			})
		}
	}
}

func playEditions(g *Enforced, story []string, document identity.Person) {
	p, from, until := Somebody(1), g.Cell("from", -time.Hour), g.Cell("until", 14*WholeDay)
	g.Decides("/v1/joins", p, Somebody(2))
	var lists []string
	var listed string
	list := func(level string) {
		lists = append(lists, g.Sent(fmt.Sprint(len(lists)), fmt.Sprintf(`,"evidence":"seat 12","level":%q`, level)+from+until, p))
		before := g.InForce(p)
		g.ApproveAsShown(lists[len(lists)-1])
		listed = slices.DeleteFunc(g.InForce(p), func(id string) bool { return slices.Contains(before, id) })[0]
	}
	steps := map[string]func(){
		"red":        func() { list("red") },
		"orange":     func() { list("orange") },
		"single":     func() { g.Restrict(p, `,"reference":"G1","level":"orange"`) },
		"release":    func() { g.Frees(p) },
		"appeal":     func() { g.Accepted(appealAgainst(g, p, listed)) },
		"undoFirst":  func() { g.Undo(lists[0]) },
		"undoSecond": func() { g.Undo(lists[1]) },
	}
	for _, step := range story {
		g.Later(time.Minute)
		steps[step]()
		for _, more := range []string{"", from, UnderG1, UnderG1 + from} {
			g.ByService("nothing was done", document, more)
		}
	}
}

func TestARefusedRepeatIsTakenOnceTheListIsWithdrawn(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	list := g.Imposes("a", `,"evidence":"seat 12","level":"orange"`, p)
	g.ByService(EventDecided, p, "")
	g.Undo(list)
	g.Colours("green", p)
	g.ByService(Taken, p, "")
	g.Colours("red", p)
}

func TestPeoplesRowHoldsBackNoOtherEvent(t *testing.T) {
	g := NewEnforced(t)
	for _, p := range People(1, 5) {
		g.Restrict(p, orangeUnderR1)
	}
	g.Restrict(Somebody(5), UnderR1+g.Cell("from", WholeDay))
	g.Later(time.Hour)
	g.ByService(Taken, Somebody(1), g.Cell("from", 0))
	g.ByService(Taken, Somebody(2), `,"reference":"R2"`)
	serviceSends(g, Taken, serviceRow(Somebody(3), "close_contact", "bus", 0, UnderR1))
	serviceSends(g, Taken, serviceRow(Somebody(4), "confirmed", "seat 12", 0, UnderR1))
	g.ByService(Taken, Somebody(5), UnderR1)
	g.Colours("red", People(1, 6)...)
}

func TestARowThatCameFirstWithoutAReferenceStandsAlone(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.ByService(Taken, p, "")
	own := g.InForce(p)[0]
	g.Restrict(p, orangeUnderR1)
	g.ByService(Duplicated, p, "")
	g.Colours("red", p)
	g.Approves(proposeReleaseOf(g, p, own), "still_restricted")
	g.ByService("reference_closed", p, "")
	g.Colours("orange", p)
}

func TestOnlyWhatPeopleGaveIsADuplicate(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, `,"evidence":"seat 12"`+g.Cell("last_contact", -19*WholeDay))
	g.ByService(Duplicated, p, g.Cell("from", -20*WholeDay))
	g.ByService(Duplicated, p, `,"scope":"520103"`)
	g.ByService(EventDecided, p, g.Cell("from", -WholeDay))
}

func TestARepeatUnderAJoinLeavesItsDocumentAsItWas(t *testing.T) {
	for name, c := range map[string]struct {
		before         func(*Enforced, identity.Person)
		answer, colour string
	}{
		"nothing":  {func(*Enforced, identity.Person) {}, EventJoined, "green"},
		"released": {func(g *Enforced, q identity.Person) { g.ByService(Taken, q, ""); g.Frees(q) }, "reference_closed", "green"},
		"orange":   {func(g *Enforced, q identity.Person) { g.Restrict(q, orangeUnderR1) }, EventJoined, "orange"},
	} {
		t.Run(name, func(t *testing.T) {
			g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
			c.before(g, q)
			g.ByService(Taken, p, "")
			g.Decides("/v1/joins", p, q)
			g.ByService(c.answer, q, "")
			g.ByService(c.answer, q, UnderR1)
			g.Decides("/v1/partings", p, q)
			g.Colours(c.colour, q)
		})
	}
}

func TestARowIsCorrectedBeneathAJoinedDocumentsEdition(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	g.Publishes(t, 1, g.Clock.Now(), contactsAtYellow...)
	g.ByService(Taken, q, UnderR1+`,"rule_version":1`)
	g.Decides("/v1/joins", p, q)
	g.Later(time.Minute)
	g.Restrict(p, orangeUnderR1)
	g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
	g.ByService(Taken, q, UnderR1+`,"rule_version":2`)
	g.Colours("orange", p, q)
	g.Decides("/v1/partings", p, q)
	g.Colours("red", q)
}

func TestACorrectionAddsNothingToPeoplesEvent(t *testing.T) {
	const county = `,"scope":"520103"`
	g, p := NewEnforced(t), Somebody(1)
	g.Publishes(t, 1, g.Clock.Now(), tenfold...)
	g.ByService(Taken, p, county+`,"rule_version":1`)
	g.Restrict(p, yellowUnderR1+g.Cell("until", WholeDay))
	g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
	g.ByService(EventDecided, p, `,"rule_version":2`)
	g.ByService(EventDecided, p, county+UnderR1+`,"rule_version":2`)
	g.ByService(Taken, p, county+`,"rule_version":2`)
	g.Later(22 * WholeDay)
	g.Colours("green", p)
}
