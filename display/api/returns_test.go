package api

import (
	"testing"
	"time"
)

const firstContact = `,"last_contact":"2022-02-28T16:00:00Z"`

// Goal: a released contact passes for no correction of a newer one.
func TestATableThatKeepsAnAppealedContactIsRefusedItEveryDay(t *testing.T) {
	for name, cells := range map[string][2]string{
		"a new contact":     {firstContact, newContact},
		"a graver exposure": {firstContact + `,"reason":"secondary_contact"`, firstContact},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			g.imposes("first", cells[0], p)
			g.accepted(g.appealed(p, "")[0])
			g.later(3 * wholeDay)
			g.imposes("second", cells[1], p)
			g.later(wholeDay)
			g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"third"`), cells[0], p), "reference_closed")
		})
	}
}

func TestARowThatReturnsToItsContactReddensNobodyWhoWasFreed(t *testing.T) {
	for name, mistake := range map[string]string{"a later day": newContact, "another reason": `,"reason":"control_zone"`} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			g.imposes("first", firstContact+byOneTest, p)
			g.later(wholeDay)
			g.negativeNow(p)
			g.later(2 * wholeDay)
			g.imposes("second", mistake, p)
			g.later(wholeDay)
			g.imposes("third", firstContact+byOneTest, p)
			g.colours("green", p)
		})
	}
}

func TestAnAppealAgainstAWrongContactLeavesTheRightOne(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", firstContact, p)
	g.later(3 * wholeDay)
	g.imposes("second", newContact, p)
	a := g.appealed(p, "")[0]
	g.later(wholeDay)
	third := g.listOf(`,"upload":"third"`)
	g.says(maker, rowsPath, rowsJSON(third, firstContact, p), `"changed"`)
	g.approveList(first, third, 1, oneTaken)
	g.accepted(a)
	g.colours("red", p)
}

func TestABeginningThatIsFilledInUndoesNoAcceptance(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", "", p)
	g.later(wholeDay)
	g.accepted(g.appealed(p, "")[0])
	g.later(wholeDay + time.Hour)
	g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"second"`), `,"from":"2022-03-01T14:00:00Z"`, p), "reference_closed")
	g.imposes("third", `,"from":"2022-03-03T12:00:00Z"`, p)
	g.colours("red", p)
}

func TestAReturnToAnEarlierReasonIsSaidToBeginAgain(t *testing.T) {
	for right, between := range map[string]string{"close_contact": "initial_positive", "secondary_contact": "close_contact", "confirmed": "recovered"} {
		t.Run(right, func(t *testing.T) {
			g, p, cells := newGate(t), somebody(1), `,"reason":"`+right+`"`
			g.imposes("first", cells, p)
			g.later(wholeDay)
			g.imposes("second", `,"reason":"`+between+`"`, p)
			g.later(wholeDay)
			third := g.listOf(`,"upload":"third"`)
			g.says(maker, rowsPath, rowsJSON(third, cells, p), "begins_again")
			g.approveList(first, third, 1, oneTaken)
			g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"fourth"`), cells, p), `"duplicate":1`)
		})
	}
}

func TestAnEditionThatIsSpeltAlmostTheSameIsRefused(t *testing.T) {
	const opening, refused = `{"source":%q,"reference":%q,"reason":"close_contact"}`, "spelt almost the same"
	g := newGate(t)
	list := g.imposes("first", "", somebody(1))
	for _, reference := range []string{"g1", "G1 ", "Ｇ 1"} {
		g.told(maker, "/v1/lists", refused, opening, "520103", reference)
	}
	g.later(time.Hour)
	g.says(maker, rowsPath, rowsJSON(g.listOf(`,"source":"520103000000"`), "", somebody(1)), duplicated) // the same office
	g.told(maker, "/v1/lists", taken, opening, "520103001", "g1")
	g.told(maker, "/v1/lists", taken, opening, "520103", "G1")
	g.undo(list)
	g.told(maker, "/v1/lists", taken, opening, "520103", "g1")
}

// Goal: whom people have freed stays free, whatever level their row would get today.
func TestAGraverLevelReturnsNoReleasedEvent(t *testing.T) {
	const spacetime = `,"reason":"spacetime"`
	p := somebody(1)
	graverRules := func(t *testing.T, g *gate) {
		g.later(wholeDay)
		g.accept("/v1/rule-sets", rulesJSON(t, 1, g.clock.Now(), `"spacetime": {"level": "yellow"`, `"spacetime": {"level": "orange"`))
		g.later(time.Hour)
	}
	for how, free := range map[string]func(*gate){
		"released": func(g *gate) { g.frees(p) },
		"appealed": func(g *gate) { g.accepted(g.appealed(p, "")[0]) },
	} {
		t.Run(how+", by a rule service", func(t *testing.T) {
			const row = `{"person":%q,"reason":"spacetime","evidence":%q,"reference":"R1","rule":"guizhou","rule_version":%d,"source":"520103"}`
			g := newGate(t)
			g.told(ruleService, "/v1/restrictions", taken, row, p, "cell 7", 0)
			free(g)
			graverRules(t, g)
			g.told(ruleService, "/v1/restrictions", "reference_closed", row, p, "cell 7", 1)
			g.told(ruleService, "/v1/restrictions", taken, row, p, "cell 8", 1)
			g.colours("orange", p)
		})
		t.Run(how+", by an edition", func(t *testing.T) {
			g := newGate(t)
			g.imposes("first", spacetime, p)
			free(g)
			graverRules(t, g)
			for _, cells := range []string{"", `,"level":"red"`, `,"level_at_least":"red"`} {
				g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"second"`), spacetime+cells, p), "reference_closed")
			}
			g.imposes("third", "", p)
			g.colours("red", p)
		})
		t.Run(how+", by an edition that waited", func(t *testing.T) {
			g := newGate(t)
			g.imposes("first", spacetime, p)
			graverRules(t, g)
			second := g.sent("second", spacetime, p)
			free(g)
			g.says(maker, rowsPath, rowsJSON(second, "", somebody(2)), taken)
			g.approveList(first, second, 1, oneTaken)
			g.says(maker, "/v1/lists/"+second+"/rows", "", `"state":"released"`)
			g.colours("green", p)
		})
	}
}
