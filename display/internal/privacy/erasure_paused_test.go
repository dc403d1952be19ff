package privacy_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// castBallots has both carriers vote as they would, by the clock and the orders.
func castBallots(g *Enforced) {
	g.T.Helper()
	b := retention.Ballot{Carriers: []string{"mobile", "unicom"}, Now: g.Clock.Now().UnixMilli(), Orders: g.RetentionOrders()}
	for _, b.Carrier = range b.Carriers {
		if v, err := b.Next(g.Proposer.State(0)); err != nil {
			g.T.Fatal(err)
		} else if v != nil {
			g.CommitIn(0, v.Fact())
		}
	}
}

func votesUnderAPolicy(g *Enforced) {
	g.PublishPolicy(`"tests":30`)
	for range 4 {
		g.Passes(FullDay)
		castBallots(g)
	}
}

// By clocks that are years ahead, every measure and every order has ended.
func TestNobodyIsErasedByClocksThatAreAhead(t *testing.T) {
	for _, name := range []string{"without a policy", "before the next vote", "paused"} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			if name != "without a policy" {
				votesUnderAPolicy(g)
			}
			p, _ := g.Resident()
			g.Restrict(p, "")
			today := g.Clock.Now()
			g.Clock.Set(today.AddDate(3, 0, 0))
			if g.Passes(time.Second); name == "paused" {
				castBallots(g)
			}
			if said := g.Hears(Provincial, "/v1/erasures", Naming(p, "")); !strings.Contains(said, "deletion_paused") {
				t.Error(said)
				g.Erases(p)
			}
			g.Clock.Set(today)
			g.WantLevel("red", p)
		})
	}
}

// Swabs' particulars expire in every province, so a province without a policy has votes too.
func TestWhereOnlySwabsDetailsExpireDeletionResumesByItself(t *testing.T) {
	restore := func(g *Enforced) { g.CommitIn(0, retention.Restore(g.Clock.Now().UnixMilli()).Fact()) }
	for name, c := range map[string]struct {
		fault   func(*Enforced)
		resumes bool
	}{
		"a restore":            {restore, true},
		"an outage of a week":  {func(g *Enforced) { g.Passes(7 * FullDay) }, true},
		"an outage of a month": {func(g *Enforced) { g.Passes(30 * FullDay) }, false},
		"a clock that jumps":   {func(g *Enforced) { g.Clock.Set(g.Clock.Now().Add(7 * FullDay)) }, false},
		"a restore under the empty policy": {func(g *Enforced) {
			g.PublishPolicy("")
			restore(g)
		}, true},
		"a restore under a policy": {func(g *Enforced) {
			g.PublishPolicy(`"tests":30`)
			restore(g)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p, _ := g.Resident()
			votedAt := g.Clock.Now().UnixMilli()
			horizon := retention.HorizonAt(votedAt, 0)
			g.CommitIn(0, retentiontest.Votes(votedAt, retention.Horizons{retention.Brief: horizon})...)
			c.fault(g)
			g.Passes(FullDay)
			castBallots(g)
			if expires := retention.HeadOf(g.Proposer.State(0)).Horizons[retention.Brief] > horizon; expires != c.resumes {
				t.Fatalf("more particulars expire: %t", expires)
			}
			if !c.resumes {
				g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "deletion_paused")
				return
			}
			g.Hears(PolicyMaker, "/v1/retention", "", `"paused":[]`)
			g.Erases(p, "gone_by")
		})
	}
}

// A paused vote goes on preserving what a lifted order named, so no day could be promised.
func TestAnErasureWaitsForTheEndOfAPause(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	_, order, _ := strings.Cut(g.ApprovalSays(First, g.Propose("/v1/preservations", Naming(p, `,"case":"1"`))), `"order":`)
	votesUnderAPolicy(g)
	g.CommitIn(0, retention.Restore(g.Clock.Now().UnixMilli()).Fact())
	g.MustDecide(First, g.Propose("/v1/preservations/lift", `{"order":`+order[:30]+`}`), false)
	g.Passes(time.Hour)
	castBallots(g)
	if strings.Contains(g.Hears(Provincial, "/v1/erasures", Naming(p, "")), "deletion_paused") {
		g.PublishPolicy(`"tests":30`)
		castBallots(g)
	}
	g.Erases(p, "gone_by")
	for range 14 {
		g.Passes(FullDay)
		castBallots(g)
	}
	if !retention.TermsOf(g.Proposer.State(0)).Erases(retention.Tests, p, Now.UnixMilli()) {
		t.Error("on the receipt's day nothing of the person may be deleted")
	}
}

func TestAMeasureThatOutlastsAnErasureKeepsNoName(t *testing.T) {
	a := NewEnforced(t)
	p, _ := a.Resident()
	b := a.OtherCarrier()
	Exchange(a, b)
	b.Imposes("monday", `,"name":"测试员","phone":"13900000002"`, p)
	a.Passes(time.Hour)
	a.Erases(p)
	Exchange(b, a)
	b.BothVote()
	shard := b.API.Internals().Core.ShardOf(p)
	if err := b.Proposer.Sweep(shard); err != nil {
		t.Fatal(err)
	}
	b.WantLevel("red", p)
	for _, raw := range b.FactsIn(shard) {
		switch f, _ := displaypb.Decode(raw); f.(type) {
		case *displaypb.Documented, *displaypb.ContactListed:
			t.Errorf("%s is left", f.Kind())
		}
	}
}

func TestNobodyIsUnknownWhomAnotherSubsystemHolds(t *testing.T) {
	var bookings, places string
	var away error
	g := NewEnforced(t).Peer(func(c *api.Config) {
		c.AskBookings = func(context.Context, identity.Person) ([]byte, error) { return []byte(bookings), away }
		c.AskPlaces = func(context.Context, identity.Person) ([]byte, error) { return []byte(places), nil }
	})
	bookings, places = `[]`, `{"visits":0}`
	g.Hears(Provincial, "/v1/erasures", Naming(Somebody(1), ""), "person_unknown")
	bookings = `[{"booking":"b","at":"2022-03-01T00:00:00Z"}]`
	g.Erases(Somebody(1))
	g.Hears(Provincial, "/v1/erasures", Naming(Somebody(1), ""), "was erased on")
	bookings, places = `[]`, `{"visits":2}`
	g.Erases(Somebody(2))
	places, away = "", context.DeadlineExceeded
	g.Hears(Provincial, "/v1/erasures", Naming(Somebody(3), ""), `"unavailable"`)
}

func TestACopyHasReportsAndGrantsAndNoNumberInAReference(t *testing.T) {
	g, p := heldGrants{NewEnforced(t)}, Somebody(1)
	line, _, _, err := g.Grants.Grant(access.Wish{Principal: "family", Roles: []string{"citizen"}, Persons: []string{p.String(), Somebody(2).String()}}, nil, g.Clock.Now())
	g.take(line, err)
	g.MustDecide(First, g.Propose(EnteredTests, g.ReportOf(p, "negative", 5*time.Hour)), false)
	g.MustDecide(First, g.Propose(EnteredTests+"/voids", g.NamingEntered(p)), false)
	g.Restrict(p, `,"reference":"`+MotherID+`"`)
	g.Told(PhoneOf(p), "/v1/appeals", Taken, `{"person":%q,"text":"not me"}`, p)
	said := g.Peer(func(c *api.Config) { c.Grants = g }).Hears(PhoneOf(p), ExportPath, PersonJSON(p), "left_out")
	for word, want := range map[string]bool{"report 17": true, "form 3": true, `"grants"`: true, MotherID: false, Somebody(2).String(): false} {
		if strings.Contains(said, word) != want {
			t.Errorf("that the copy has %s is %t", word, !want)
		}
	}
}
