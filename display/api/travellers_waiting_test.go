package api

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	pb "qianma/middle-store/middlestorepb"
)

func TestExchangeAWaitingDecisionFollowsTheCounty(t *testing.T) {
	for _, path := range []string{enteredTests, "/v1/set-asides"} {
		t.Run(path, func(t *testing.T) {
			n, tianjin, guizhou := twoProvinces(t)
			wu := caller("wu", "520102", access.Officer)
			tianjin.finds(1, pb.Person{Tubes: []pb.Tube{tested(pb.OutcomePositive, 10, 8*time.Hour)}})
			guizhou.hears(wu, "/v1/arrivals", voyager(1).json(`"from":["120000"]`), `"accepted":1`)
			n.after(0)
			body := guizhou.reportOf(guizhou.person(1), "negative", time.Hour)
			if path != enteredTests {
				body = voyager(1).json(fmt.Sprintf(`"id":%q,"evidence":"wrong tube"`, guizhou.travels(1).Tests[0].ID))
			}
			early := guizhou.proposeAs(wu, path, body)
			guizhou.mustDecide(first, guizhou.propose("/v1/restrictions", contactJSON(guizhou.person(1), "")), false)
			guizhou.hears(wu, path, body, "scope_forbidden")
			guizhou.approvalSays(neighbourApprover, early, "proposal_outdated")
			guizhou.mustDecide(first, guizhou.propose(path, body), false)
		})
	}
}

func TestTheNextCountySettlesNoEnteredPool(t *testing.T) {
	g, p := newGate(t), somebody(1)
	retest := g.reportOf(p, "negative", time.Hour)
	early := g.proposeAs(neighbour, enteredTests, retest)
	g.mustDecide(first, g.propose(enteredTests, strings.Replace(g.reportOf(p, "positive", 8*time.Hour), `"pool":1`, `"pool":10`, 1)), false)
	if said := g.approvalSays(neighbourApprover, early); g.codeNow(p).Colour == "green" {
		t.Fatalf("green after %s", said)
	}
	g.hears(neighbour, enteredTests, retest, "scope_forbidden")
	if g.mustDecide(first, g.propose(enteredTests, retest), false); g.codeNow(p).Colour != "green" {
		t.Fatal("the own office's retest has not settled it")
	}
}

func TestExchangeAWaitingCardUnseatsNoHub(t *testing.T) {
	n := &nation{t: t}
	hub, other, guizhou := n.found("120000"), n.found("110000"), n.found("520000")
	propose := func(l *land, asHub bool) string {
		guizhou.clock.Advance(time.Second)
		return guizhou.proposeAs(guizhou.staff("one", access.Operator), "/v1/exchange/trust", fmt.Sprintf(`{"card":%q,"hub":%t}`, l.card, asHub))
	}
	waiting, two := []string{propose(hub, true), propose(other, true), propose(hub, false)}, guizhou.staff("two", access.Operator)
	guizhou.mustDecide(two, waiting[0], false)
	for _, id := range waiting[1:] {
		if said := guizhou.approvalSays(two, id); !strings.Contains(said, "proposal_outdated") {
			t.Error(said)
		}
	}
}

func TestExchangeACorrectedTelephoneIsKept(t *testing.T) {
	n, _, guizhou := twoProvinces(t)
	for _, step := range [][2]string{
		{"13800000001", "accepted"}, {"138 0000 0001", "duplicate"}, {"", "duplicate"}, {"13800000002", "accepted"}, {"13800000001", "accepted"},
	} {
		guizhou.hears(phoneOf(guizhou.person(1)), "/v1/arrivals", voyager(1).json(fmt.Sprintf(`"from":["120000"],"to":"520103","phone":%q`, step[0])), fmt.Sprintf("%q:1", step[1]))
		n.after(0)
	}
}
