package api

import (
	"testing"
	"time"
)

const underR2 = `,"reference":"R2"`

var contactsAtYellow = []string{`"close_contact": {"level": "red"`, `"close_contact": {"level": "yellow"`}

func TestARuleServiceFreesNobodyByAddingAReference(t *testing.T) {
	g, p := newGate(t), somebody(1)
	found := g.cell("at", 0)
	g.serviceSends(taken, serviceRow(p, "confirmed", "ward 3", 0, found))
	g.restrict(p, underR1+`,"level":"yellow"`)
	g.serviceSends("", serviceRow(p, "confirmed", "ward 3", 0, found+underR1))
	g.colours("red", p)
}

func TestASecondReferenceBeginsAnew(t *testing.T) {
	for _, released := range []bool{false, true} {
		g, p := newGate(t), somebody(1)
		g.byService(taken, p, "")
		g.byService(taken, p, underR1)
		if released {
			g.frees(p)
		}
		g.later(10 * wholeDay)
		g.byService(taken, p, underR2)
		g.later(20 * wholeDay)
		g.colours("red", p)
	}
}

func TestAReleaseLeavesTheEventOfAnotherReference(t *testing.T) {
	for n := range 8 { // rows are in the order of their ids
		g, p := newGate(t), somebody(n+1)
		from := g.cell("from", 0)
		for _, reference := range []string{"", underR1, underR2} {
			g.byService(taken, p, from+reference)
		}
		g.mustDecide(first, g.propose("/v1/releases/batch", `{"rows":[{"person":"`+p.String()+`","reason":"not there","evidence":"ticket"`+underR1+`}]}`), false)
		g.colours("red", p)
		if n%2 == 0 {
			g.decides("/v1/joins", p, somebody(20))
			g.colours("red", p, somebody(20))
		}
	}
}

func TestACorrectionKeepsTheBeginningOfEachDocument(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	g.publishes(t, 1, g.clock.Now(), tenfold...)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, ""))
	g.later(10 * wholeDay)
	g.serviceSends(taken, serviceRow(q, "close_contact", "train", 1, ""))
	g.decides("/v1/joins", p, q)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.serviceSends(`"accepted":2`, serviceRow(p, "close_contact", "train", 2, ""), serviceRow(q, "close_contact", "train", 2, ""))
	g.decides("/v1/partings", p, q)
	g.later(20 * wholeDay)
	g.colours("green", p)
	g.colours("red", q)
	g.later(2 * wholeDay)
	g.colours("green", q)
}

func TestALongerRepeatCountsForItsDocumentAfterAParting(t *testing.T) {
	for _, reference := range []string{"", underR1} {
		g, p, q := newGate(t), somebody(1), somebody(2)
		from := g.cell("from", 0) + reference
		g.serviceSends(`"accepted":2`, serviceRow(p, "close_contact", "train", 0, from), serviceRow(q, "close_contact", "train", 0, from))
		g.decides("/v1/joins", p, q)
		g.publishes(t, 1, g.clock.Now(), fourWeeks...)
		g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, from))
		g.serviceSends(taken, serviceRow(q, "close_contact", "train", 1, from))
		g.decides("/v1/partings", p, q)
		g.later(25 * wholeDay)
		g.colours("red", p, q)
	}
}

func TestARowIsCorrectedUntilItsReplacementBegins(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), contactsAtYellow...)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, underR1))
	g.restrict(p, underR1+`,"level":"yellow"`+g.cell("from", 14*wholeDay))
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 2, underR1))
	g.colours("red", p)
	g.later(15 * wholeDay)
	g.colours("green", p)
}

func TestAWithdrawnListBringsBackNoCorrectedMistake(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), contactsAtYellow...)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, `,"reference":"G1"`))
	list := g.imposes("d1", `,"level":"orange"`, p)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.serviceSends("", serviceRow(p, "close_contact", "train", 2, `,"reference":"G1"`))
	g.colours("orange", p)
	g.undo(list)
	g.colours("red", p)
}

func TestACorrectionLeavesAnEventThatIsDatedAtItsBeginning(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.publishes(t, 1, g.clock.Now(), tenfold...)
	earlier := g.cell("from", 0) + g.cell("at", 0)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, earlier))
	g.later(10 * wholeDay)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, g.cell("from", 0)+g.cell("at", 0)))
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 2, earlier))
	g.later(15 * wholeDay)
	g.colours("red", p)
}

func TestAnEditionReddensNobodyWhoseCopyWasReleased(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.byService(taken, p, "")
	id := g.rowWith(p, "seat 12")
	g.byService(taken, p, `,"reference":"G1"`)
	g.mustDecide(first, g.proposeReleaseOf(p, id), false)
	g.colours("green", p)
	g.later(time.Hour)
	g.says(maker, rowsPath, rowsJSON(g.listOf(`,"upload":"d2"`), "", p), "reference_closed")
}

func TestAnOfficersRowReplacesThatOfAJoinedDocument(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	g.restrict(p, underR1)
	g.decides("/v1/joins", p, q)
	g.restrict(q, underR1+`,"level":"yellow"`)
	g.colours("green", p, q)
	g.decides("/v1/partings", p, q)
	g.colours("red", p)
}

func TestAJoinAloneSoftensNoOfficersRow(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	g.restrict(p, underR1)
	g.later(time.Minute)
	g.restrict(q, underR1+`,"level":"yellow"`)
	g.decides("/v1/joins", p, q)
	g.colours("red", p, q)
}

func TestTheApproverSeesWhatEndsUnderAJoinedDocument(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	from := g.cell("from", 0)
	g.byService(taken, p, from+underR1)
	g.byService(taken, q, from)
	id := g.rowWith(q, "seat 12")
	g.decides("/v1/joins", p, q)
	for _, proposal := range []string{g.proposeReleaseOf(q, id), g.propose("/v1/restrictions", contactJSON(q, underR1+`,"level":"yellow"`))} {
		lifts := 0
		for _, row := range g.proposal(first, proposal).Facts {
			lifts += len(row.Lifts)
		}
		if lifts != 2 {
			t.Errorf("%d rows are shown to end, want 2", lifts)
		}
	}
}

func TestANewEventBesideAnOverruledOneIsCorrected(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 0, underR1))
	g.restrict(p, underR1+`,"level":"yellow"`)
	g.later(5 * wholeDay)
	g.publishes(t, 1, g.clock.Now(), tenfold...)
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 1, underR2))
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.serviceSends(taken, serviceRow(p, "close_contact", "train", 2, ""))
	g.later(20 * wholeDay)
	g.colours("red", p)
}

// Goal: what people decide about a contact reaches no later one with the same case.
func TestALaterContactOfARuleServiceIsAnotherEvent(t *testing.T) {
	for _, how := range []string{"appeal", "release"} {
		for later, want := range map[bool]string{true: "red", false: "green"} {
			t.Run(how+" "+want, func(t *testing.T) {
				g, p := newGate(t), somebody(1)
				g.serviceSends(taken, serviceRow(p, "close_contact", "train", 0, underR1+g.cell("from", -10*wholeDay)))
				again := func() {
					g.later(5 * time.Hour)
					row := underR1
					if later {
						row += g.cell("from", 0)
					}
					g.serviceSends(`"rejected":0`, serviceRow(p, "close_contact", "train", 0, row))
				}
				if how == "appeal" {
					appeal := g.appealed(p, "")[0]
					again()
					g.accepted(appeal)
				} else {
					release := g.proposeReleaseOf(p, g.inForce(p)[0])
					again()
					g.mustDecide(first, release, false)
				}
				g.later(time.Second)
				g.colours(want, p)
			})
		}
	}
}
