package api

import (
	"fmt"
	"testing"
	"time"
)

func TestADecisionLeavesARestrictionThatRecurs(t *testing.T) {
	p := somebody(1)
	var g *gate
	for name, c := range map[string]struct {
		next func()
		want string
	}{
		"after its end":   {func() { g.later(3 * wholeDay); g.restrict(p, underG1) }, "red"},
		"after its tests": {func() { g.hasOneNegative(p); g.restrict(p, underG1+g.cell("from", -time.Minute)) }, "red"},
		"announced ahead": {func() { g.later(wholeDay); g.restrict(p, underG1+g.cell("from", 2*wholeDay)); g.later(3 * wholeDay) }, "red"},
		"moved":           {func() { g.later(time.Hour); g.restrict(p, underG1+g.cell("from", -time.Minute)) }, "green"},
		"extended":        {func() { g.later(time.Hour); g.restrict(p, underG1+g.cell("until", 9*wholeDay)) }, "green"},
		"again, and extended": {func() {
			g.later(3 * wholeDay)
			g.restrict(p, underG1)
			g.later(time.Hour)
			g.restrict(p, underG1+g.cell("until", 30*wholeDay))
		}, "red"},
	} {
		for _, how := range []string{"appeal", "release"} {
			t.Run(name+", "+how, func(t *testing.T) {
				g = newGate(t)
				g.restrict(p, underG1+g.cell("until", 2*wholeDay)+`,"ends_with":{"negatives":1}`)
				if how == "appeal" {
					appeal := g.appealed(p, "")[0]
					c.next()
					g.accepted(appeal)
				} else {
					release := g.proposeReleaseOf(p, g.inForce(p)[0])
					c.next()
					g.mustDecide(first, release, false)
				}
				if g.colours(c.want, p); c.want == "red" {
					g.accepted(g.appealAgainst(p, g.rowsInForce(p)[g.standing(p)[0]]))
					g.colours("green", p)
				}
			})
		}
	}
}

func TestANewCaseHasNoTermsOfItsContact(t *testing.T) {
	for _, kept := range []int{1, 2, 3, 4, 7, 8, 15, 16 + 3} { // a bit for each cell; 16: the contact has ended
		g, p, cells := newGate(t), somebody(1), caseA
		for i, cell := range []string{g.cell("from", -5*wholeDay), g.cell("until", 2*wholeDay), `,"ends_with":{"negatives":1}`, `,"level":"yellow"`} {
			if kept>>i&1 != 0 {
				cells += cell
			}
		}
		contact := g.editionWith("contact", p, cells)
		cells += `,"reason":"confirmed"`
		g.later(time.Hour + time.Duration(kept/16)*9*wholeDay)
		for day := range 4 {
			g.says(maker, "/v1/lists/rows/check", rowsJSON("", underG1+cells, p), "terms_left_over")
			g.editionWith(fmt.Sprint("day ", day), p, cells)
			g.later(wholeDay)
		}
		g.undo(contact)
		g.hasOneNegative(p)
		g.later(23 * wholeDay)
		g.colours("red", p)
		g.later(wholeDay)
		g.colours("green", p)
	}
}

func TestAWaitingListLeavesCellsOverUnlessItWasAMistake(t *testing.T) {
	for want, mistake := range map[string]bool{"red": false, "green": true} {
		g, p := newGate(t), somebody(1)
		list, cells := g.listOf(""), g.cell("from", -20*wholeDay)+g.cell("until", -2*wholeDay)
		g.says(maker, rowsPath, rowsJSON(list, cells, p), "outside_period")
		if mistake {
			g.says(maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"wrong reason"}`, oneTaken)
		}
		g.editionWith("cases", p, cells+`,"reason":"confirmed"`)
		g.colours(want, p)
	}
}

func TestACaseThatMovesToAnotherCountysListHasNoTermsOfItsContact(t *testing.T) {
	for was, is := range map[string]string{"520103": "520102", "520102": "520103"} {
		g, p := newGate(t), somebody(1)
		cells := g.cell("from", -5*wholeDay) + g.cell("until", 2*wholeDay) + `,"ends_with":{"negatives":1}`
		g.editionIn(was, 1, cells, p)
		g.editionIn(is, 2, cells+`,"reason":"confirmed"`, p)
		g.editionIn(is, 3, cells+`,"reason":"confirmed"`, p)
		g.hasOneNegative(p)
		g.later(27 * wholeDay)
		g.colours("red", p)
	}
}

func TestRulesThatWereTakenBackKeepNoEndOfAContact(t *testing.T) {
	g, p := newGate(t), somebody(1)
	end := g.cell("until", 7*wholeDay)
	g.editionWith("contact", p, end)
	g.publishes(t, 1, g.clock.Now(), `"confirmed": {"level": "purple", "hours": 672}`, `"confirmed": {"level": "purple", "hours": 48}`)
	g.later(time.Hour)
	list := g.listOf(`,"upload":"case"`)
	g.says(maker, rowsPath, rowsJSON(list, end+`,"reason":"confirmed"`, p), taken)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.later(time.Hour)
	g.approveAsShown(list)
	g.later(27 * wholeDay)
	g.colours("red", p)
}

func TestCellsThatWereLeftOverUnseenAreATask(t *testing.T) {
	for _, hidden := range []string{"", "by a cut", "by another document"} {
		for kept := range 3 {
			t.Run(fmt.Sprint(kept, hidden), func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				other, contact, want := g.otherCarrier(), p, p.String()
				cell := []string{g.cell("from", -5*wholeDay), g.cell("until", 2*wholeDay), `,"ends_with":{"negatives":1}`}[kept]
				if hidden == "by another document" {
					contact = somebody(2)
				}
				other.editionWith("contact", contact, cell)
				if hidden == "" {
					exchange(g, other)
					want = `"tasks":[]`
				}
				g.later(time.Hour)
				g.editionWith("case", p, cell+`,"reason":"confirmed"`)
				if exchange(g, other); contact != p {
					g.decides("/v1/joins", p, contact)
				}
				g.surveyed(time.Hour)
				g.says(maker, "/v1/tasks?kind=softened", "", want)
			})
		}
	}
}

func TestAGraverExposureWithTheOldEndIsPointedOut(t *testing.T) {
	g, p := newGate(t), somebody(1)
	end := g.cell("until", 2*wholeDay)
	g.editionWith("first", p, end+`,"reason":"secondary_contact"`)
	g.later(wholeDay)
	for cell, want := range map[string]string{end: "end_kept", g.cell("until", 7*wholeDay): "changed"} {
		g.says(maker, "/v1/lists/rows/check", rowsJSON("", underG1+cell+`,"reason":"close_contact"`, p), want)
	}
}

func TestARowThatWasTakenOffLeavesCellsOverOnItsList(t *testing.T) {
	const tests = `,"ends_with":{"negatives":1}`
	g, p := newGate(t), somebody(1)
	list := g.sent("contacts", tests, p)
	g.takesFirstOff(list)
	g.later(time.Hour)
	g.says(maker, rowsPath, rowsJSON(list, tests+`,"reason":"confirmed","adds":true`, p), "terms_left_over")
	g.approveAsShown(list)
	g.hasOneNegative(p)
	g.colours("red", p)
}

func TestAnAppealLeavesAnEventThatBeginsAsItArrives(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.answers(ruleService, "/v1/restrictions", contactJSON(p, `,"rule":"guizhou"`), taken)
	g.appealed(p, "")
	g.later(2 * wholeDay)
	g.answers(ruleService, "/v1/restrictions", contactJSON(p, `,"rule":"guizhou"`+g.cell("from", 0)), taken)
	g.later(time.Minute)
	g.accepted(g.appealsOf(p)[0])
	g.colours("red", p)
}
