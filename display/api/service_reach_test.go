package api

import (
	"testing"
	"time"
)

const yellowUnderR1 = underR1 + `,"level":"yellow"`

func TestASofteningReachesNoDocumentThatIsJoinedLater(t *testing.T) {
	for _, byRule := range []bool{false, true} {
		g, p, q := newGate(t), somebody(1), somebody(2)
		if byRule {
			g.byService(taken, p, underR1)
		} else {
			g.restrict(p, underR1)
		}
		g.restrict(q, underR1)
		g.later(time.Minute)
		g.restrict(q, yellowUnderR1)
		g.decides("/v1/joins", p, q)
		g.colours("red", p, q)
		g.restrict(q, yellowUnderR1)
		g.colours("green", p, q)
		g.answers(maker, "/v1/restrictions", contactJSON(q, yellowUnderR1), duplicated)
	}
}

func TestARowThatComesLateFallsUnderNoDecisionAboutAnother(t *testing.T) {
	g, p, q := newGate(t), somebody(1), somebody(2)
	g.decides("/v1/joins", p, q)
	found := g.cell("at", 0)
	g.later(time.Minute)
	g.restrict(q, yellowUnderR1)
	g.byService(eventDecided, p, underR1+found)
	g.byService(taken, p, underR1+found+g.cell("from", 0))
	g.colours("red", p)

	g.restrict(somebody(3), yellowUnderR1)
	for _, want := range []string{taken, duplicated} {
		g.serviceSends(want, serviceRow(somebody(3), "confirmed", "ward 3", 0, underR1+found))
	}
	g.colours("red", somebody(3))
}

// Goal: rows that were stored before access was enforced stand alone, and so do their corrections.
func TestACorrectionBringsNoOldRowUnderAnOldSoftening(t *testing.T) {
	for _, document := range people(1, 3) {
		g, p := newGate(t), somebody(1)
		g.decides("/v1/joins", p, somebody(2))
		g.publishes(t, 1, g.clock.Now(), tenfold...)
		from := g.cell("from", 0)
		for _, reference := range []string{"", underR1} {
			g.accept("/v1/restrictions", serviceRow(p, "close_contact", "seat 12", 1, `,"operator":"service"`+from+reference))
		}
		g.later(time.Minute)
		g.accept("/v1/restrictions", contactJSON(document, yellowUnderR1+`,"operator":"li","approver":"wang"`))
		g.approveRules(g.proposeTakingBack("guizhou@1"))
		g.byService(taken, p, from+`,"rule_version":2`)
		g.colours("red", p)
		g.later(22 * wholeDay)
		g.colours("green", p)
	}
}

func TestAnAppealReachesNoOtherReferenceThroughACopy(t *testing.T) {
	for _, reference := range []string{"", underR1} {
		g, p := newGate(t), somebody(1)
		g.byService(taken, p, reference)
		appeal := g.appealed(p, "")[0]
		g.later(wholeDay)
		from := g.cell("from", 0)
		g.byService(taken, p, from)
		g.byService(taken, p, from+underR2)
		g.accepted(appeal)
		g.colours("red", p)
	}
}

func TestASofteningUnderAWrongJoinReachesNoThirdDocument(t *testing.T) {
	g, p, wrong, right := newGate(t), somebody(1), somebody(2), somebody(3)
	g.serviceSends(taken, serviceRow(right, "confirmed", "ward 3", 0, underR1))
	g.restrict(wrong, underR1)
	g.decides("/v1/joins", p, wrong)
	g.restrict(p, yellowUnderR1)
	g.decides("/v1/partings", p, wrong)
	g.decides("/v1/joins", p, right)
	g.colours("red", p, wrong, right)
	g.restrict(p, yellowUnderR1)
	g.colours("green", p, right)
}
