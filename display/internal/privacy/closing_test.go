package privacy_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/topology"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

const closingJSON = `{"reason":"it is over","destroy_doses":true}`

// closingPair is a display of each carrier. They hear of each other by exchange alone.
type closingPair struct{ a, b *Enforced }

func newClosingPair(t *testing.T) closingPair {
	g := NewEnforced(t)
	a := g.Peer(func(c *api.Config) {
		c.Closing = api.Closing{Sign: g.Keys.SignStatement, Topology: topology.Topology{Carriers: []string{"unicom", "mobile"}, Processes: []topology.Process{{Name: "p1"}}}}
	})
	return closingPair{a, a.OtherCarrier()}
}

// order returns a request for the warrant of a new order.
func (p closingPair) order() string {
	p.a.MustDecide(RulesApprover, p.a.ProposeAs(RulesMaker, "/v1/closing", closingJSON), false)
	Exchange(p.a, p.b)
	var s displaypb.ClosingStatus
	p.b.GetAs(RulesMaker, "/v1/closing", &s)
	return fmt.Sprintf(`{"order":%q,"hosts":[{"name":"u1","key":"00","processes":["p1"]}]}`, s.Order.ID)
}

func (p closingPair) wait(d time.Duration) {
	for _, step := range []time.Duration{0, d} {
		p.a.Clock.Advance(step)
		p.a.MustPass("closing")
		p.b.MustPass("closing")
	}
	Exchange(p.a, p.b)
}

func closing(g *Enforced, c access.Caller, path, body, want string) string {
	g.T.Helper()
	_, said, _ := g.As(c, "POST", "/v1/closing"+path, body)
	if !strings.Contains(said, want) {
		g.T.Fatalf("%s: want %s in %s", path, want, said)
	}
	return said
}

func TestClosingTakesTwoOperatorsOfTheProvince(t *testing.T) {
	p, county := newClosingPair(t), Caller("sun", "520103", access.Operator)
	closing(p.a, county, "", closingJSON, "scope_forbidden")
	closing(p.a, RulesMaker, "", `{"reason":"no word of doses"}`, "closing_invalid")
	closing(p.a, RulesMaker, "", `{"reason":"now","destroy_doses":true,"wait_seconds":60}`, "closing_invalid")
	id := p.a.ProposeAs(RulesMaker, "/v1/closing", closingJSON)
	for _, c := range []access.Caller{RulesMaker, county, First} {
		p.a.Decide(c, id, false)
		closing(p.a, RulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
	}
	Exchange(p.a, p.b)
	p.a.MustDecide(RulesApprover, id, false)
	closing(p.a, county, "/withdrawal", `{}`, "scope_forbidden")
	closing(p.a, RulesMaker, "/warrant", `{"hosts":[]}`, "closing_too_early")

	p.b.MustDecide(RulesMaker, id, true) // behind a cut line
	Exchange(p.a, p.b)
	Reconcile(p.a, p.b)
	Exchange(p.a, p.b)
	closing(p.a, RulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
}

func TestClosingWaitsWhateverTheClocksSay(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(71 * time.Hour)
	p.a = p.a.Peer(func(*api.Config) {}) // a restart
	p.wait(0)
	p.a.Clock.Set(p.a.Clock.Now().AddDate(3, 0, 0))
	p.wait(0)
	closing(p.a, RulesMaker, "/warrant", ask, "1h0m0s of the waiting time")
	p.a.Clock.Advance(time.Hour)
	p.a.MustPass("closing")
	closing(p.a, RulesMaker, "/warrant", ask, "closing_too_early") // the other carrier has not counted it
	p.wait(0)
	closing(p.a, RulesMaker, "/warrant", `{"hosts":[]}`, "p1 is left out")
	var w displaypb.Warrant
	err := json.Unmarshal([]byte(closing(p.a, RulesMaker, "/warrant", ask, `"audit_days":184`)), &w)
	if err != nil || !access.Stated(p.a.Keys.List(), "unicom", w.Text(), w.Signatures["unicom"]) {
		t.Errorf("%+v: %v", w, err)
	}
}

func TestClosingIsCalledOffUntilBothHaveSigned(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	closing(p.a, RulesMaker, "/warrant", ask, "signatures")
	closing(p.a, RulesApprover, "/withdrawal", `{}`, "closing_begun")
	closing(p.b, RulesApprover, "/withdrawal", `{}`, `"accepted":1`)
	closing(p.b, RulesMaker, "/warrant", ask, "closing_not_ordered")
	Exchange(p.a, p.b)
	closing(p.a, RulesMaker, "/warrant", p.order(), "72h0m0s of the waiting time")
}

func TestClosingYieldsToAPreservationOrder(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	closing(p.a, RulesMaker, "/warrant", ask, "signatures")
	id := p.b.ProposeAs(Provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	p.b.MustDecide(Caller("qian", "520000", access.Approver), id, false)
	Exchange(p.a, p.b)
	closing(p.a, RulesMaker, "/warrant", ask, "closing_preserved")
}

// Whoever leaves --pass out sends the data directory's, and would be two people with their own.
func TestClosingDoesNotCountTheDirectorysPass(t *testing.T) {
	p, local := newClosingPair(t), RulesMaker
	local.Principal = access.LocalPrincipal(access.Operator)
	closing(p.a, local, "", closingJSON, "closing_unnamed")
	p.a.Decide(local, p.a.ProposeAs(RulesMaker, "/v1/closing", closingJSON), false)
	closing(p.a, RulesMaker, "/warrant", `{"hosts":[]}`, "closing_not_ordered")
	p.wait(time.Second)
	closing(p.a, RulesMaker, "/warrant", p.order(), "closing_too_early")
}

func TestClosingYieldsToAProposedPreservation(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	id := p.a.ProposeAs(Provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	closing(p.a, RulesMaker, "/warrant", ask, "closing_preserved")
	p.a.MustDecide(Provincial, id, true)
	closing(p.a, RulesMaker, "/warrant", ask, "signatures")
}

func TestClosingEndsNoPreservationByAClock(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	id := p.a.ProposeAs(Provincial, "/v1/preservations", fmt.Sprintf(`{"person":%q,"case":"17"}`, identity.Person{1}))
	p.a.MustDecide(Caller("qian", "520000", access.Approver), id, false)
	p.wait(72 * time.Hour)
	p.a.Clock.Set(p.a.Clock.Now().AddDate(3, 0, 0))
	closing(p.a, RulesMaker, "/warrant", ask, "closing_preserved")
	p.wait(365 * 24 * time.Hour)
	closing(p.a, RulesMaker, "/warrant", ask, "signatures")
}

func TestAClockAheadAtTheOrderToCloseEndsNoPreservation(t *testing.T) {
	p := newClosingPair(t)
	p.a.MustDecide(WholeApprover, p.a.ProposeAs(Provincial, "/v1/preservations", Naming(Somebody(1), `,"case":"17"`)), false)
	p.a.Clock.Set(p.a.Clock.Now().AddDate(1, 1, 0))
	ask := p.order()
	p.wait(72 * time.Hour)
	closing(p.a, RulesMaker, "/warrant", ask, "closing_preserved")
	var held struct{ Orders []struct{ Order string } }
	p.a.GetAs(Provincial, "/v1/preservations", &held)
	p.a.MustDecide(WholeApprover, p.a.ProposeAs(Provincial, "/v1/preservations/lift", fmt.Sprintf(`{"order":%q}`, held.Orders[0].Order)), false)
	closing(p.a, RulesMaker, "/warrant", ask, "signatures")
}

func TestPhonesAreToldOfAClosingWhileItStands(t *testing.T) {
	p := newClosingPair(t)
	told := func() string {
		p.a.MustPass("closing-notice")
		_, _, header := p.a.As(PhoneOf(Somebody(1)), "GET", "/v1/code?person="+Somebody(1).String(), "")
		return header.Get("Province-Closes")
	}
	if p.order(); !strings.Contains(told(), "04 Mar 2022") {
		t.Errorf("it closes on %q", told())
	}
	if closing(p.a, RulesApprover, "/withdrawal", `{}`, `"accepted":1`); told() != "" {
		t.Error("it is called off, and still told")
	}
}

func TestClosingYieldsToAnApprovedPreservationOnItsWay(t *testing.T) {
	p := newClosingPair(t)
	ask := p.order()
	p.wait(72 * time.Hour)
	id := p.a.ProposeAs(Provincial, "/v1/preservations", Naming(Somebody(1), `,"case":"17"`))
	p.a.Dying().ApprovalSays(WholeApprover, id, "approval is committed")
	closing(p.a, RulesMaker, "/warrant", ask, "closing_preserved")
}
