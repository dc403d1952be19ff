package person_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
)

func TestAJoinGivesNoColourThatItWasNotProposedWith(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	id := g.Propose("/v1/joins", JoinJSON(x, y))
	g.Restrict(x, "")
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.Colours("green", y)
	g.Later(time.Minute)
	g.Decides("/v1/joins", x, y)
	g.Colours("red", y)
}

func TestWhatWaitsDoesNotFollowAPersonToAnotherCounty(t *testing.T) {
	for path, more := range map[string]string{"/v1/joins": "other", "/v1/consents": "guardian"} {
		g := NewEnforced(t)
		p := g.PersonOf(NumberHere)
		id := g.Propose(path, fmt.Sprintf(`{"document":%s,%q:{"person":%q},"evidence":"form 7"}`, Resident(NumberHere), more, Somebody(2)))
		g.Says(PhoneOf(p), "/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520102"}`, Resident(NumberHere)), `"accepted":1`)
		g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
}

func TestAPartingShowsEveryDocument(t *testing.T) {
	g, x, y, z := NewEnforced(t), Somebody(1), Somebody(2), Somebody(3)
	g.Restrict(x, "")
	g.Decides("/v1/joins", x, y)
	g.Decides("/v1/joins", y, z)
	id := g.Propose("/v1/partings", JoinJSON(x, y))
	g.Says(First, "/v1/approvals/"+id, "", fmt.Sprintf(`"also":[{"kind":"document","person":%q,"negatives":0,"colour_from":"red","colour_to":"green"`, z))
}

func TestAnOfficersRowHasItsOwnClockAfterAParting(t *testing.T) {
	for editions := range 2 {
		g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
		const reference = `,"reference":"G1"`
		g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(x, reference)), false)
		g.Later(12 * WholeDay)
		g.Decides("/v1/joins", x, y)
		for _, level := range []string{`,"level":"orange"`, ""}[1-editions:] {
			g.Later(time.Hour)
			g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(y, reference+level)), false)
		}
		g.Later(10 * WholeDay)
		g.Colours("green", x, y)
		g.Decides("/v1/partings", x, y)
		g.Later(10 * WholeDay)
		g.Colours("red", y)
		g.Later(2 * WholeDay)
		g.Colours("green", x, y)
	}
}

func TestAWaitingJoinYieldsToTheCountyOfASwab(t *testing.T) {
	g, stranger := NewEnforced(t), Somebody(1)
	g.Answers(Neighbour, "/v1/citizens", ApplicationJSON(NumberNextTo, "520102"), Taken)
	id := g.ProposeAs(Neighbour, "/v1/joins", JoinJSON(stranger, g.PersonOf(NumberNextTo)))
	g.NegativeNow(stranger)
	approver := First
	approver.Division = Neighbour.Division
	g.Told(approver, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAPartingFreesNobodyUnseen(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	g.Decides("/v1/joins", x, y)
	id := g.Propose("/v1/partings", JoinJSON(x, y))
	g.Restrict(x, "")
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.Colours("red", y)
}

func TestAJoinShowsARestrictionThatBeginsLater(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(x, g.Cell("from", time.Hour))
	g.Says(First, "/v1/approvals/"+g.Propose("/v1/joins", JoinJSON(x, y)), "", `"shared":[{"kind":"restriction","level":"red"`)
}

func TestAWaitingJoinPassesOnNoNewRestrictionAndUndoesNoParting(t *testing.T) {
	x, y := Somebody(1), Somebody(2)
	for _, meanwhile := range []func(*Enforced){
		func(g *Enforced) { g.Restrict(x, g.Cell("from", time.Hour)) },
		func(g *Enforced) { g.Decides("/v1/joins", x, y); g.Decides("/v1/partings", x, y) },
		func(g *Enforced) { g.Restrict(x, "") },
		func(g *Enforced) { g.Decides("/v1/joins", Somebody(3), y); g.Decides("/v1/partings", Somebody(3), y) },
	} {
		g := NewEnforced(t)
		g.Restrict(x, g.Cell("until", time.Hour))
		g.Decides("/v1/joins", x, Somebody(3))
		other := g.OtherCarrier() // one carrier does not let the same join wait twice
		Exchange(g, other)
		id := other.Propose("/v1/joins", JoinJSON(x, y))
		g.Later(time.Minute)
		meanwhile(g)
		Exchange(g, other)
		g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	}
}

func TestAPartingOnAppealFreesNobodyUnseen(t *testing.T) {
	g, x := NewEnforced(t), Somebody(1)
	y, _ := g.Resident()
	g.Decides("/v1/joins", x, y)
	id := g.ProposeAcceptance(g.Appealed(y, fmt.Sprintf(`,"joined":%q`, x))[0])
	g.Restrict(x, "")
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.Colours("red", y)
}

func TestAWaitingJoinReachesNoNewDocument(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(x, g.Cell("from", time.Hour))
	id := g.Propose("/v1/joins", JoinJSON(x, y))
	g.Decides("/v1/joins", y, Somebody(3))
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAWaitingJoinEndsNoRestrictionUnseen(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(x, `,"ends_with":{"negatives":1}`)
	g.Restrict(x, g.Cell("until", 2*WholeDay))
	id := g.Propose("/v1/joins", JoinJSON(x, y))
	g.Later(WholeDay)
	g.NegativeNow(y)
	g.Says(First, "/v1/approvals/"+id, "", `"lifts":[{"kind":"reason","level":"red"`)
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
}

func TestAJoinIsCheckedWithoutAMiddleStore(t *testing.T) {
	g := NewEnforced(t)
	x, y := g.PersonOf(NumberHere), g.PersonOf(NumberNextTo)
	for _, number := range []string{NumberHere, NumberNextTo} {
		g.Answers(Maker, "/v1/citizens", ApplicationJSON(number, "520103"), Taken)
	}
	g.Stores.Kill("own", "other")
	id := g.Propose("/v1/joins", JoinJSON(x, y))
	g.Restrict(x, "")
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.Later(time.Minute)
	g.Told(First, "/v1/approvals", "unavailable", `{"proposal":%q}`, g.Propose("/v1/joins", JoinJSON(x, y)))
}

func TestAnOutdatedProposalSaysSoBeforeItsApproval(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	request := strings.TrimSuffix(JoinJSON(x, y), "}") + g.Cell("at", 0) + "}"
	id := g.Propose("/v1/joins", request)
	g.Restrict(x, "")
	g.Says(First, "/v1/approvals/"+id, "", `"outdated":"since this was proposed`)
	g.Says(Maker, "/v1/joins", request, "withdraw "+id)
	g.MustDecide(Maker, id, true)
	g.MustDecide(First, g.Propose("/v1/joins", request), false)
	g.Colours("red", y)
}

func TestACaseThatAWaitingEditionCorrectedStaysAppealedUnderAnyDocument(t *testing.T) {
	for named := range 4 {
		g, x := NewEnforced(t), Somebody(1)
		g.Decides("/v1/joins", x, Somebody(2))
		g.Imposes("a", `,"evidence":"bus"`, x)
		g.Later(time.Minute)
		g.Sent("b", `,"evidence":"case 9"`, Somebody(1+named%2))
		g.Accepted(g.Appealed(x, "")[0])
		g.Says(Maker, RowsPath, RowsJSON(g.Sent("c", "", Somebody(3)), `,"evidence":"case 9","reason":"spacetime"`, Somebody(1+named/2)), "reference_closed")
	}
}
