package api

import (
	"fmt"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
)

func TestDailyRepeatsOfACorrectionThatFreedReddenNobody(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *gate, p identity.Person, row func(int, string) string) {
		g.publishes(t, 1, g.clock.Now(), tenfold...)
		g.serviceSends(taken, row(1, ""))
		g.later(22 * wholeDay)
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		g.serviceSends("outside_period", row(2, ""))
		for range 20 {
			g.later(wholeDay)
			g.serviceSends(duplicated, row(2, ""))
		}
		g.colours("green", p)
	})
}

func TestACorrectionSwallowsNoLaterEvent(t *testing.T) {
	withAndWithoutReference(t, func(t *testing.T, g *gate, p identity.Person, row func(int, string) string) {
		g.publishes(t, 1, g.clock.Now(), orangeContacts...)
		from := g.cell("from", 0)
		g.serviceSends(taken, row(1, from))
		g.later(30 * wholeDay)
		g.serviceSends(taken, row(1, ""))
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		g.serviceSends("", row(2, from))
		g.colours("orange", p)
		g.serviceSends(taken, row(2, ""))
		g.colours("red", p)
	})
}

func TestAnotherScopeOrAnEndAloneUndoesNoSoftening(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.byService(taken, p, underR1+`,"scope":"520103"`)
	g.later(wholeDay)
	g.restrict(p, underR1+`,"level":"yellow","scope":"520103"`)
	g.byService(duplicated, p, underR1)
	g.byService(duplicated, p, underR1+`,"scope":"520103"`+g.cell("until", 21*wholeDay+time.Minute))
	g.colours("green", p)
}

func TestARowFromNowOnRepeatsNoneThatHasNotBegun(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	nextMonth := g.cell("from", 30*wholeDay)
	g.restrict(p, underR1+nextMonth)
	g.byService(taken, q, nextMonth)
	g.restrict(p, underR1)
	g.byService(taken, q, "")
	g.colours("red", p, q)
}

// Goal: a repeat that a wrong join absorbs says so, and is taken after the parting.
func TestRepeatsAreOneEventAfterAParting(t *testing.T) {
	for _, reference := range []string{"", underR1} {
		g, p, q := newGate(t), somebody(1), somebody(2)
		g.decides("/v1/joins", p, q)
		g.publishes(t, 1, g.clock.Now(), tenfold...)
		g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, reference))
		g.later(2 * wholeDay)
		from := g.cell("from", 0)
		g.serviceSends(eventJoined, serviceRow(q, "close_contact", "train", 1, reference))
		g.later(5 * wholeDay)
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		g.serviceSends(eventJoined, serviceRow(q, "close_contact", "train", 2, reference))
		g.serviceSends(taken, serviceRow(p, "close_contact", "train", 2, reference))
		g.decides("/v1/partings", p, q)
		g.serviceSends(taken, serviceRow(q, "close_contact", "train", 2, reference+from))
		g.later(15 * wholeDay)
		g.colours("green", p)
		g.colours("red", q)
		g.later(wholeDay)
		g.colours("green", q)
	}
}

func TestACorrectionToTheLevelOfAnotherEventsReleaseStands(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), orangeContacts...)
	g.serviceSends(taken, serviceRow(p, "control_zone", "street", 1, underR1))
	g.publishes(t, 2, g.clock.Now())
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 2, underR1))
	g.mustDecide(first, g.proposeReleaseOf(p, g.rowWith(p, "street")), false)
	g.approveRules(g.proposeTakingBack("guizhou@2"))
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 3, underR1))
	g.colours("orange", p)
}

func TestARepeatOutweighsNoEditionThatWaited(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 0, `,"reference":"G1"`))
	g.sent("d1", g.cell("until", 2*wholeDay), p)
	g.publishes(t, 1, g.clock.Now(), fourWeeks...)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, `,"reference":"G1"`))
	g.mustDecide(first, g.waiting()[0], false)
	g.later(3 * wholeDay)
	g.colours("green", p)
	g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"d2"`), "", p), "already_ended")
}

func TestACopyOfAnOfficersRowUnderAppealIsADuplicate(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, "")
	g.appealed(p, "")
	g.byService(duplicated, p, "")
}

func TestASecondReleaseIsADuplicate(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, underR1)
	row := fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"not there","evidence":"ticket"}`, p, g.rowWith(p, "seat 12"))
	g.frees(p)
	g.answers(maker, "/v1/releases", row, duplicated)
	g.answers(maker, "/v1/releases/batch", `{"rows":[`+row+`]}`, duplicated)
	g.answers(caller("next-door", "520102", access.Officer), "/v1/releases", row, "scope_forbidden")
}
