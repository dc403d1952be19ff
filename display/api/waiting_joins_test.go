package api

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestAJoinGivesNoColourThatItWasNotProposedWith(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	id := g.propose("/v1/joins", joinJSON(x, y))
	g.restrict(x, "")
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.colours("green", y)
	g.later(time.Minute)
	g.decides("/v1/joins", x, y)
	g.colours("red", y)
}

func TestWhatWaitsDoesNotFollowAPersonToAnotherCounty(t *testing.T) {
	for path, more := range map[string]string{"/v1/joins": "other", "/v1/consents": "guardian"} {
		g := newGate(t)
		p := g.personOf(numberHere)
		id := g.propose(path, fmt.Sprintf(`{"document":%s,%q:{"person":%q},"evidence":"form 7"}`, resident(numberHere), more, somebody(2)))
		g.says(phoneOf(p), "/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520102"}`, resident(numberHere)), `"accepted":1`)
		g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
}

func TestAPartingShowsEveryDocument(t *testing.T) {
	g, x, y, z := newGate(t), somebody(1), somebody(2), somebody(3)
	g.restrict(x, "")
	g.decides("/v1/joins", x, y)
	g.decides("/v1/joins", y, z)
	id := g.propose("/v1/partings", joinJSON(x, y))
	g.says(first, "/v1/approvals/"+id, "", fmt.Sprintf(`"also":[{"kind":"document","person":%q,"negatives":0,"colour_from":"red","colour_to":"green"`, z))
}

func TestAnOfficersRowHasItsOwnClockAfterAParting(t *testing.T) {
	for editions := range 2 {
		g, x, y := newGate(t), somebody(1), somebody(2)
		const reference = `,"reference":"G1"`
		g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(x, reference)), false)
		g.later(12 * wholeDay)
		g.decides("/v1/joins", x, y)
		for _, level := range []string{`,"level":"orange"`, ""}[1-editions:] {
			g.later(time.Hour)
			g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(y, reference+level)), false)
		}
		g.later(10 * wholeDay)
		g.colours("green", x, y)
		g.decides("/v1/partings", x, y)
		g.later(10 * wholeDay)
		g.colours("red", y)
		g.later(2 * wholeDay)
		g.colours("green", x, y)
	}
}

func TestAWaitingJoinYieldsToTheCountyOfASwab(t *testing.T) {
	g, stranger := newGate(t), somebody(1)
	g.answers(neighbour, "/v1/citizens", applicationJSON(numberNextTo, "520102"), taken)
	id := g.proposeAs(neighbour, "/v1/joins", joinJSON(stranger, g.personOf(numberNextTo)))
	g.negativeNow(stranger)
	approver := first
	approver.Division = neighbour.Division
	g.told(approver, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAPartingFreesNobodyUnseen(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	g.decides("/v1/joins", x, y)
	id := g.propose("/v1/partings", joinJSON(x, y))
	g.restrict(x, "")
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.colours("red", y)
}

func TestAJoinShowsARestrictionThatBeginsLater(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	g.restrict(x, g.cell("from", time.Hour))
	g.says(first, "/v1/approvals/"+g.propose("/v1/joins", joinJSON(x, y)), "", `"shared":[{"kind":"restriction","level":"red"`)
}

func TestAWaitingJoinPassesOnNoNewRestrictionAndUndoesNoParting(t *testing.T) {
	x, y := somebody(1), somebody(2)
	for _, meanwhile := range []func(*gate){
		func(g *gate) { g.restrict(x, g.cell("from", time.Hour)) },
		func(g *gate) { g.decides("/v1/joins", x, y); g.decides("/v1/partings", x, y) },
		func(g *gate) { g.restrict(x, "") },
		func(g *gate) { g.decides("/v1/joins", somebody(3), y); g.decides("/v1/partings", somebody(3), y) },
	} {
		g := newGate(t)
		g.restrict(x, g.cell("until", time.Hour))
		g.decides("/v1/joins", x, somebody(3))
		id := g.propose("/v1/joins", joinJSON(x, y))
		g.later(time.Minute)
		meanwhile(g)
		g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
}

func TestAPartingOnAppealFreesNobodyUnseen(t *testing.T) {
	g, x := newGate(t), somebody(1)
	y, _ := g.resident()
	g.decides("/v1/joins", x, y)
	id := g.proposeAcceptance(g.appealed(y, fmt.Sprintf(`,"joined":%q`, x))[0])
	g.restrict(x, "")
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.colours("red", y)
}

func TestAWaitingJoinReachesNoNewDocument(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	g.restrict(x, g.cell("from", time.Hour))
	id := g.propose("/v1/joins", joinJSON(x, y))
	g.decides("/v1/joins", y, somebody(3))
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAWaitingJoinEndsNoRestrictionUnseen(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	g.restrict(x, `,"ends_with":{"negatives":1}`)
	g.restrict(x, g.cell("until", 2*wholeDay))
	id := g.propose("/v1/joins", joinJSON(x, y))
	g.later(wholeDay)
	g.negativeNow(y)
	g.says(first, "/v1/approvals/"+id, "", `"lifts":[{"kind":"reason","level":"red"`)
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAJoinIsCheckedWithoutAMiddleStore(t *testing.T) {
	g := newGate(t)
	x, y := g.personOf(numberHere), g.personOf(numberNextTo)
	for _, number := range []string{numberHere, numberNextTo} {
		g.answers(maker, "/v1/citizens", applicationJSON(number, "520103"), taken)
	}
	g.stores.kill("own", "other")
	id := g.propose("/v1/joins", joinJSON(x, y))
	g.restrict(x, "")
	g.told(first, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.later(time.Minute)
	g.told(first, "/v1/approvals", "unavailable", `{"proposal":%q}`, g.propose("/v1/joins", joinJSON(x, y)))
}

func TestAnOutdatedProposalSaysSoBeforeItsApproval(t *testing.T) {
	g, x, y := newGate(t), somebody(1), somebody(2)
	request := strings.TrimSuffix(joinJSON(x, y), "}") + g.cell("at", 0) + "}"
	id := g.propose("/v1/joins", request)
	g.restrict(x, "")
	g.says(first, "/v1/approvals/"+id, "", `"outdated":"since this was proposed`)
	g.says(maker, "/v1/joins", request, "withdraw "+id)
	g.mustDecide(maker, id, true)
	g.mustDecide(first, g.propose("/v1/joins", request), false)
	g.colours("red", y)
}

func TestACaseThatAWaitingEditionCorrectedStaysAppealedUnderAnyDocument(t *testing.T) {
	for named := range 4 {
		g, x := newGate(t), somebody(1)
		g.decides("/v1/joins", x, somebody(2))
		g.imposes("a", `,"evidence":"bus"`, x)
		g.later(time.Minute)
		g.sent("b", `,"evidence":"case 9"`, somebody(1+named%2))
		g.accepted(g.appealed(x, "")[0])
		g.says(maker, rowsPath, rowsJSON(g.sent("c", "", somebody(3)), `,"evidence":"case 9","reason":"spacetime"`, somebody(1+named/2)), "reference_closed")
	}
}
