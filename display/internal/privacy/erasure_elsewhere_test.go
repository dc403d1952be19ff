package privacy_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/retention"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Goal: the receipt promises no day on which another person's reference still names the erased.
func TestTheReceiptCountsOtherPeoplesRecords(t *testing.T) {
	// The 15-digit number of somebody born before 1930 could be a case number, so a reference keeps it as typed.
	const number, oldForm = "110105192912310020", "110105291231002"
	other := Somebody(1)
	for name, names := range map[string]func(*Enforced, identity.Person){
		"a number":    func(g *Enforced, _ identity.Person) { g.Restrict(other, `,"reference":"`+oldForm+`"`) },
		"a pseudonym": func(g *Enforced, p identity.Person) { g.Restrict(other, fmt.Sprintf(`,"reference":%q`, p)) },
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			g.Accept("/v1/citizens", `{"document":`+Resident(number)+`,"name":"测试员","phone":"13800000000","division":"520103001"}`)
			p := g.PersonOf(number)
			early := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, ""))
			names(g, p)
			g.Passes(time.Minute)
			g.ApprovalSays(WholeApprover, early, "proposal_outdated", "another person")
			id := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, ""))
			g.Hears(WholeApprover, "/v1/approvals/"+id, "", "named_until")
			if said := g.ApprovalSays(WholeApprover, id, `"own_gone_by":"2022-03-15"`, "no period"); strings.Contains(said, `"gone_by"`) {
				t.Fatal(said)
			}
			g.PublishPolicy(`"measures":400`)
			_, said, _ := strings.Cut(g.Hears(Provincial, "/v1/approvals/"+id, "", `"gone_by":"2023-`), `"gone_by":"`)
			gone, _ := time.Parse(time.DateOnly, said[:len(time.DateOnly)])
			holds := func() bool {
				g.SweepAll()
				return strings.Contains(fmt.Sprintf("%s", g.FactsIn(g.API.Internals().Core.ShardOf(other))), "seat 12") || len(g.AppealsOf(other)) > 0 ||
					strings.Contains(g.Hears(Provincial, "/v1/restrictions?person="+other.String(), ""), "close_contact")
			}
			if !holds() {
				t.Error("the erasure took another person's record")
			}
			if g.Passes(gone.Sub(g.Clock.Now()) - 13*FullDay); holds() {
				t.Error("it is not swept in time for", gone)
			}
		})
	}
}

// heldGrants are those of one process.
type heldGrants struct{ *Enforced }

func (g heldGrants) GrantsNaming(fits func(string) bool) ([]access.Naming, bool) {
	return g.Grants.Namings(g.Clock.Now(), fits), true
}

func (g heldGrants) EraseGrant(_ context.Context, id string) error {
	g.take(g.Grants.Erase(id, g.Clock.Now()))
	return nil
}

func (g heldGrants) take(line string, err error) {
	if _, refused := g.Grants.Take(line); err != nil || refused != nil {
		g.T.Fatal(err, refused)
	}
}

func TestAnErasureTakesThePersonsGrants(t *testing.T) {
	g, p, ward := new(heldGrants), Somebody(1), Somebody(2)
	g.Enforced = NewEnforced(t, func(c *api.Config) { c.Grants = g })
	grant := func(name string, persons ...string) {
		line, _, _, err := g.Grants.Grant(access.Wish{Principal: name, Roles: []string{"citizen"}, Persons: persons}, nil, g.Clock.Now())
		g.take(line, err)
	}
	grant("own", p.String())
	grant("family", p.String(), ward.String())
	grant("ward", ward.String())
	g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "grant_shared")
	g.take(g.Grants.Revoke("family", "", nil, g.Clock.Now()))
	g.Erases(p)
	grant("later", p.String())
	for i, preserved := range [][]retention.Preserved{{{Person: ward}}, nil} {
		g.Passes(FullDay)
		g.BothVote(preserved...)
		g.MustPass("sweep-grants")
		if left, _ := g.GrantsNaming(func(string) bool { return true }); len(left) != 3-i {
			t.Errorf("with %v preserved: %+v", preserved, left)
		}
	}
}

// A swab is taken a second before the proposal, and reaches the middle stores during the approval.
func TestAnErasureWaitsForTheTestsThatItCovers(t *testing.T) {
	grants := &onLook{then: func() {}}
	g := NewEnforced(t, func(c *api.Config) { c.Grants = grants })
	p, _ := g.Resident()
	g.Clock.Advance(time.Second)
	id, looks := g.Propose("/v1/erasures", Naming(p, "")), 0
	grants.then = func() {
		if looks++; looks == 2 {
			g.SwabbedNow(p, pb.OutcomePending)
		}
	}
	g.ApprovalSays(First, id, "result_awaited")
}

// onLook has no grants, and tells of each check.
type onLook struct {
	heldGrants
	then func()
}

func (o onLook) GrantsNaming(func(string) bool) ([]access.Naming, bool) { o.then(); return nil, true }
