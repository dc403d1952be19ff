package api

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/topology"
	"qianma/display/displaypb"
)

const closingJSON = `{"reason":"it is over","destroy_doses":true}`

// closingPair is a display of each carrier. They hear of each other by exchange alone.
type closingPair struct{ a, b *gate }

func newClosingPair(t *testing.T) closingPair {
	g := newGate(t)
	a := g.peer(func(c *Config) {
		c.Closing = Closing{Sign: g.keys.SignStatement, Topology: topology.Topology{Carriers: []string{"unicom", "mobile"}, Processes: []topology.Process{{Name: "p1"}}}}
	})
	return closingPair{a, a.otherCarrier()}
}

// order returns a request for the warrant of a new order.
func (p closingPair) order() string {
	p.a.mustDecide(rulesApprover, p.a.proposeAs(rulesMaker, "/v1/closing", closingJSON), false)
	exchange(p.a, p.b)
	var s displaypb.ClosingStatus
	p.b.getAs(rulesMaker, "/v1/closing", &s)
	return fmt.Sprintf(`{"order":%q,"hosts":[{"name":"u1","key":"00","processes":["p1"]}]}`, s.Order.ID)
}

func (p closingPair) wait(d time.Duration) {
	for _, step := range []time.Duration{0, d} {
		p.a.clock.Advance(step)
		p.a.mustPass("closing")
		p.b.mustPass("closing")
	}
	exchange(p.a, p.b)
}

func (g *gate) closing(c access.Caller, path, body, want string) string {
	g.t.Helper()
	_, said, _ := g.as(c, "POST", "/v1/closing"+path, body)
	if !strings.Contains(said, want) {
		g.t.Fatalf("%s: want %s in %s", path, want, said)
	}
	return said
}

func TestClosingTakesTwoOperatorsOfTheProvince(t *testing.T) {
	p, county := newClosingPair(t), caller("sun", "520103", access.Operator)
	p.a.closing(county, "", closingJSON, "scope_forbidden")
	p.a.closing(rulesMaker, "", `{"reason":"no word of doses"}`, "closing_invalid")
	p.a.closing(rulesMaker, "", `{"reason":"now","destroy_doses":true,"wait_seconds":60}`, "closing_invalid")
	id := p.a.proposeAs(rulesMaker, "/v1/closing", closingJSON)
	for _, c := range []access.Caller{rulesMaker, county, first} {
		p.a.decide(c, id, false)
		p.a.closing(rulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
	}
	exchange(p.a, p.b)
	p.a.mustDecide(rulesApprover, id, false)
	p.a.closing(county, "/withdrawal", `{}`, "scope_forbidden")
	p.a.closing(rulesMaker, "/warrant", `{"hosts":[]}`, "closing_too_early")

	p.b.mustDecide(rulesMaker, id, true) // behind a cut line
	exchange(p.a, p.b)
	reconcile(p.a, p.b)
	exchange(p.a, p.b)
	p.a.closing(rulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
}

func TestClosingWaitsWhateverTheClocksSay(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(71 * time.Hour)
	p.a = p.a.peer(func(*Config) {}) // a restart
	p.wait(0)
	p.a.clock.Set(p.a.clock.Now().AddDate(3, 0, 0))
	p.wait(0)
	p.a.closing(rulesMaker, "/warrant", ask, "1h0m0s of the waiting time")
	p.a.clock.Advance(time.Hour)
	p.a.mustPass("closing")
	p.a.closing(rulesMaker, "/warrant", ask, "closing_too_early") // the other carrier has not counted it
	p.wait(0)
	p.a.closing(rulesMaker, "/warrant", `{"hosts":[]}`, "p1 is left out")
	var w displaypb.Warrant
	err := json.Unmarshal([]byte(p.a.closing(rulesMaker, "/warrant", ask, `"audit_days":184`)), &w)
	if err != nil || !access.Stated(p.a.keys.List(), "unicom", w.Text(), w.Signatures["unicom"]) {
		t.Errorf("%+v: %v", w, err)
	}
}

func TestClosingIsCalledOffUntilBothHaveSigned(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	p.a.closing(rulesMaker, "/warrant", ask, "signatures")
	p.a.closing(rulesApprover, "/withdrawal", `{}`, "closing_begun")
	p.b.closing(rulesApprover, "/withdrawal", `{}`, `"accepted":1`)
	p.b.closing(rulesMaker, "/warrant", ask, "closing_not_ordered")
	exchange(p.a, p.b)
	p.a.closing(rulesMaker, "/warrant", p.order(), "72h0m0s of the waiting time")
}

func TestClosingYieldsToAPreservationOrder(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	p.a.closing(rulesMaker, "/warrant", ask, "signatures")
	id := p.b.proposeAs(provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	p.b.mustDecide(caller("qian", "520000", access.Approver), id, false)
	exchange(p.a, p.b)
	p.a.closing(rulesMaker, "/warrant", ask, "closing_preserved")
}

// Whoever leaves --pass out sends the data directory's, and would be two people with their own.
func TestClosingDoesNotCountTheDirectorysPass(t *testing.T) {
	p, local := newClosingPair(t), rulesMaker
	local.Principal = access.LocalPrincipal(access.Operator)
	p.a.closing(local, "", closingJSON, "closing_unnamed")
	p.a.decide(local, p.a.proposeAs(rulesMaker, "/v1/closing", closingJSON), false)
	p.a.closing(rulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
	p.wait(time.Second)
	p.a.closing(rulesMaker, "/warrant", p.order(), "closing_too_early")
}

func TestClosingYieldsToAProposedPreservation(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	id := p.a.proposeAs(provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	p.a.closing(rulesMaker, "/warrant", ask, "closing_preserved")
	p.a.mustDecide(provincial, id, true)
	p.a.closing(rulesMaker, "/warrant", ask, "signatures")
}

func TestClosingEndsNoPreservationByAClock(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	id := p.a.proposeAs(provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	p.a.mustDecide(caller("qian", "520000", access.Approver), id, false)
	p.wait(72 * time.Hour)
	p.a.clock.Set(p.a.clock.Now().AddDate(3, 0, 0))
	p.a.closing(rulesMaker, "/warrant", ask, "closing_preserved")
	p.wait(365 * 24 * time.Hour)
	p.a.closing(rulesMaker, "/warrant", ask, "signatures")
}

func TestAClockAheadAtTheOrderToCloseEndsNoPreservation(t *testing.T) {
	p := newClosingPair(t)
	p.a.mustDecide(wholeApprover, p.a.proposeAs(provincial, "/v1/preservations", naming(somebody(1), `,"case":"17"`)), false)
	p.a.clock.Set(p.a.clock.Now().AddDate(1, 1, 0))
	ask := p.order()
	p.wait(72 * time.Hour)
	p.a.closing(rulesMaker, "/warrant", ask, "closing_preserved")
	var held struct{ Orders []struct{ Order string } }
	p.a.getAs(provincial, "/v1/preservations", &held)
	p.a.mustDecide(wholeApprover, p.a.proposeAs(provincial, "/v1/preservations/lift", fmt.Sprintf(`{"order":%q}`, held.Orders[0].Order)), false)
	p.a.closing(rulesMaker, "/warrant", ask, "signatures")
}

func TestPhonesAreToldOfAClosingWhileItStands(t *testing.T) {
	p := newClosingPair(t)
	told := func() string {
		p.a.mustPass("closing-notice")
		_, _, header := p.a.as(phoneOf(somebody(1)), "GET", "/v1/code?person="+somebody(1).String(), "")
		return header.Get("Province-Closes")
	}
	if p.order(); !strings.Contains(told(), "04 Mar 2022") {
		t.Errorf("it closes on %q", told())
	}
	if p.a.closing(rulesApprover, "/withdrawal", `{}`, `"accepted":1`); told() != "" {
		t.Error("it is called off, and still told")
	}
}

func TestClosingYieldsToAnApprovedPreservationOnItsWay(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	id := p.a.proposeAs(provincial, "/v1/preservations", naming(somebody(1), `,"case":"17"`))
	p.a.dying().approvalSays(wholeApprover, id, "approval is committed")
	p.a.closing(rulesMaker, "/warrant", ask, "closing_preserved")
}
