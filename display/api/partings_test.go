package api

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
)

func (g *gate) decides(path string, a, b identity.Person) {
	g.t.Helper()
	g.later(time.Minute)
	g.mustDecide(first, g.propose(path, joinJSON(a, b)), false)
}

// Goal: what was decided about one document frees a joined one only while the two are joined.
func TestNobodyStaysFreedThroughAWrongJoin(t *testing.T) {
	appeal := func(g *gate, p identity.Person) { g.accepted(g.appealed(p, "")[0]) }
	listed := func(g *gate, p identity.Person) { g.approveAsShown(g.sent(p.String(), "", p)) }
	for name, c := range map[string]struct{ restrict, free func(*gate, identity.Person) }{
		"release":              {listed, (*gate).frees},
		"appeal against a row": {listed, appeal},
		"appeal against a test": {func(g *gate, p identity.Person) {
			if p == somebody(1) {
				g.positive(p)
			}
		}, appeal},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			freed, _ := g.resident()
			c.restrict(g, freed)
			c.restrict(g, p)
			g.decides("/v1/joins", freed, p)
			c.free(g, freed)
			g.colours("green", freed, p)
			g.onWorklist(false, p)
			other := g.otherCarrier()
			parting := g.propose("/v1/partings", joinJSON(freed, p))
			g.says(first, "/v1/approvals/"+parting, "", `colour_to":"red"`)
			g.mustDecide(first, parting, false)
			exchange(g, other)
			for _, carrier := range []*gate{g, other} {
				carrier.colours("red", p)
				carrier.colours("green", freed)
			}
			g.onWorklist(name != "appeal against a test", p)
			g.decides("/v1/joins", freed, p)
			g.colours("green", freed, p)
		})
	}
}

func TestAPartingOpensTheReferenceThatAnotherPersonsReleaseClosed(t *testing.T) {
	g, freed, p := newGate(t), somebody(1), somebody(2)
	g.imposes("first", "", freed)
	g.imposes("second", "", p)
	g.decides("/v1/joins", freed, p)
	g.frees(freed)
	g.decides("/v1/partings", freed, p)
	g.approveAsShown(g.sent("third", g.cell("until", 30*wholeDay), p))
	g.later(25 * wholeDay)
	g.colours("red", p)
}

func TestAMatchHasItsOwnTermAfterAParting(t *testing.T) {
	g, early, p := newGate(t), somebody(2), somebody(1)
	g.imposes("first", "", early)
	g.later(19 * wholeDay)
	g.decides("/v1/joins", early, p)
	list := g.imposes("second", "", somebody(3))
	g.mustDecide(first, g.matchLead(list, 1), false)
	g.later(3 * wholeDay)
	g.colours("green", early, p)
	g.decides("/v1/partings", early, p)
	g.colours("red", p)
	g.onWorklist(true, p)
	g.undo(list)
	g.colours("green", p)
}

func TestARulesRowThatRepeatedAJoinedDocumentsIsTakenAfterAParting(t *testing.T) {
	const byRule = `,"reference":"R1","operator":"rules-1","rule":"guizhou"`
	for name, then := range map[string]struct {
		do   func(*gate, identity.Person)
		want string
	}{
		"it runs":        {func(*gate, identity.Person) {}, "red"},
		"it ends":        {func(g *gate, _ identity.Person) { g.later(18 * wholeDay) }, "green"},
		"it is released": {(*gate).frees, "green"},
		"it is sent again": {func(g *gate, p identity.Person) {
			g.told(ruleService, "/v1/restrictions", `"rejected":0`, "%s", contactJSON(p, byRule))
			g.later(18 * wholeDay)
		}, "green"},
	} {
		t.Run(name, func(t *testing.T) {
			g, early, p := newGate(t), somebody(2), somebody(1)
			g.told(ruleService, "/v1/restrictions", taken, "%s", contactJSON(early, byRule))
			g.later(19 * wholeDay)
			g.decides("/v1/joins", early, p)
			from := g.cell("from", 0)
			for range 2 {
				g.told(ruleService, "/v1/restrictions", eventJoined, "%s", contactJSON(p, byRule))
				g.later(36 * time.Hour)
			}
			g.later(time.Hour)
			g.colours("green", early, p)
			g.decides("/v1/partings", early, p)
			g.byService(taken, p, underR1+from)
			g.colours("red", p)
			then.do(g, p)
			g.colours(then.want, p)
			g.onWorklist(then.want == "red", p)
		})
	}
}

func TestAnEditionThatAnotherPersonsAppealKeptOutCountsAfterAParting(t *testing.T) {
	g, p := newGate(t), somebody(1)
	freed, _ := g.resident()
	g.imposes("first", "", p)
	longer := g.sent("longer", g.cell("until", 30*wholeDay), p)
	g.says(maker, rowsPath, rowsJSON(longer, "", somebody(2)), taken)
	g.decides("/v1/joins", freed, p)
	g.accepted(g.appealed(freed, "")[0])
	g.approveAsShown(longer)
	g.colours("green", p)
	g.decides("/v1/partings", freed, p)
	g.later(25 * wholeDay)
	g.colours("red", p)
}

func TestAnAppealIsAcceptedAlthoughAJoinedDocumentsHasFreedItsPerson(t *testing.T) {
	g, other, p := newGate(t), somebody(1), somebody(2)
	g.imposes("first", "", other)
	g.imposes("second", "", p)
	own, others := g.appealed(p, "")[0], g.appealed(other, "")[0]
	g.decides("/v1/joins", other, p)
	g.frees(other)
	g.accepted(others)
	g.accepted(own)
	g.decides("/v1/partings", other, p)
	g.colours("green", other, p)
}

func TestADischargeIsStoredAlthoughAJoinedDocumentsAppealHasFreedItsPerson(t *testing.T) {
	g, p, officer := newGate(t), somebody(1), caller("prov", "520000", access.Officer)
	other, _ := g.resident()
	g.positive(p)
	g.decides("/v1/joins", other, p)
	g.accepted(g.appealed(other, "")[0])
	discharge := fmt.Sprintf(`{"person":%q,"tube":"TUBE1","evidence":"recovered"}`, p)
	g.mustDecide(caller("prov-2", "520000", access.Approver), g.proposeAs(officer, "/v1/discharges", discharge), false)
	g.later(time.Minute)
	g.says(officer, "/v1/discharges", discharge, duplicated)
	g.decides("/v1/partings", other, p)
	g.colours("green", other, p)
}

func TestTheSameFormJoinsAgainAfterAParting(t *testing.T) {
	g, passport := newGate(t), somebody(3)
	card, _ := g.resident()
	g.imposes("train", "", card)
	form := fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"seen",%s}`, card, personJSON(passport), formDate)
	for range 3 {
		g.mustDecide(first, g.propose("/v1/joins", form), false)
		g.later(time.Second)
		g.colours("red", passport)
		g.mustDecide(first, g.propose("/v1/partings", form), false)
		g.later(time.Second)
		g.colours("green", passport)
	}
}

func TestAJoinThatWasPartedWhileItWaitedIsNotApproved(t *testing.T) {
	g, passport := newGate(t), somebody(3)
	card, _ := g.resident()
	g.imposes("train", "", card)
	form := fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"seen",%s}`, card, personJSON(passport), formDate)
	once := g.propose("/v1/joins", form)
	_, _, head := g.as(maker, "POST", "/v1/joins", form, "the-same-form-again")
	_, twice, _ := strings.Cut(head.Get("Location"), "proposal=")
	g.approves(once, noRemark)
	g.approves(g.propose("/v1/partings", form), noRemark)
	g.approves(twice, "proposal_outdated")
	g.approves(g.propose("/v1/joins", form), noRemark)
	g.colours("red", passport)
}
