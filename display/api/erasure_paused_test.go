package api

import (
	"context"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
)

// castBallots has both carriers vote as they would, by the clock and the orders.
func (g *gate) castBallots() {
	g.t.Helper()
	b := retention.Ballot{Carriers: []string{"mobile", "unicom"}, Now: g.clock.Now().UnixMilli(), Orders: g.retentionOrders()}
	for _, b.Carrier = range b.Carriers {
		if v, err := b.Next(g.proposer.State(0)); err != nil {
			g.t.Fatal(err)
		} else if v != nil {
			g.commitIn(0, v.Fact())
		}
	}
}

func (g *gate) votesUnderAPolicy() {
	g.publishPolicy(`"tests":30`)
	for range 4 {
		g.passes(fullDay)
		g.castBallots()
	}
}

// By clocks that are years ahead, every measure and every order has ended.
func TestNobodyIsErasedByClocksThatAreAhead(t *testing.T) {
	for _, name := range []string{"without a policy", "before the next vote", "paused"} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			if name != "without a policy" {
				g.votesUnderAPolicy()
			}
			p, _ := g.resident()
			g.restrict(p, "")
			today := g.clock.Now()
			g.clock.Set(today.AddDate(3, 0, 0))
			if g.passes(time.Second); name == "paused" {
				g.castBallots()
			}
			if said := g.hears(provincial, "/v1/erasures", naming(p, "")); !strings.Contains(said, "deletion_paused") {
				t.Error(said)
				g.erases(p)
			}
			g.clock.Set(today)
			g.wantLevel("red", p)
		})
	}
}

// A paused vote goes on preserving what a lifted order named, so no day could be promised.
func TestAnErasureWaitsForTheEndOfAPause(t *testing.T) {
	g := newGate(t)
	p, _ := g.resident()
	_, order, _ := strings.Cut(g.approvalSays(first, g.propose("/v1/preservations", naming(p, `,"case":"1"`))), `"order":`)
	g.votesUnderAPolicy()
	g.commitIn(0, retention.Restore(g.clock.Now().UnixMilli()).Fact())
	g.mustDecide(first, g.propose("/v1/preservations/lift", `{"order":`+order[:30]+`}`), false)
	g.passes(time.Hour)
	g.castBallots()
	if strings.Contains(g.hears(provincial, "/v1/erasures", naming(p, "")), "deletion_paused") {
		g.publishPolicy(`"tests":30`)
		g.castBallots()
	}
	g.erases(p, "gone_by")
	for range 14 {
		g.passes(fullDay)
		g.castBallots()
	}
	if !retention.TermsOf(g.proposer.State(0)).Erases(retention.Tests, p, now.UnixMilli()) {
		t.Error("on the receipt's day nothing of the person may be deleted")
	}
}

func TestAMeasureThatOutlastsAnErasureKeepsNoName(t *testing.T) {
	a := newGate(t)
	p, _ := a.resident()
	b := a.otherCarrier()
	exchange(a, b)
	b.imposes("monday", `,"name":"测试员","phone":"13900000002"`, p)
	a.passes(time.Hour)
	a.erases(p)
	exchange(b, a)
	b.bothVote()
	shard := b.api.core.ShardOf(p)
	if err := b.proposer.Sweep(shard); err != nil {
		t.Fatal(err)
	}
	b.wantLevel("red", p)
	for _, raw := range b.factsIn(shard) {
		switch f, _ := displaypb.Decode(raw); f.(type) {
		case *displaypb.Documented, *displaypb.ContactListed:
			t.Errorf("%s is left", f.Kind())
		}
	}
}

func TestNobodyIsUnknownWhomAnotherSubsystemHolds(t *testing.T) {
	var bookings, places string
	var away error
	g := newGate(t).peer(func(c *Config) {
		c.AskBookings = func(context.Context, identity.Person) ([]byte, error) { return []byte(bookings), away }
		c.AskPlaces = func(context.Context, identity.Person) ([]byte, error) { return []byte(places), nil }
	})
	bookings, places = `[]`, `{"visits":0}`
	g.hears(provincial, "/v1/erasures", naming(somebody(1), ""), "person_unknown")
	bookings = `[{"booking":"b","at":"2022-03-01T00:00:00Z"}]`
	g.erases(somebody(1))
	g.hears(provincial, "/v1/erasures", naming(somebody(1), ""), "was erased on")
	bookings, places = `[]`, `{"visits":2}`
	g.erases(somebody(2))
	places, away = "", context.DeadlineExceeded
	g.hears(provincial, "/v1/erasures", naming(somebody(3), ""), `"unavailable"`)
}

func TestACopyHasReportsAndGrantsAndNoNumberInAReference(t *testing.T) {
	g, p := heldGrants{newGate(t)}, somebody(1)
	line, _, _, err := g.grants.Grant(access.Wish{Principal: "family", Roles: []string{"citizen"}, Persons: []string{p.String(), somebody(2).String()}}, nil, g.clock.Now())
	g.take(line, err)
	g.mustDecide(first, g.propose(enteredTests, g.reportOf(p, "negative", 5*time.Hour)), false)
	g.mustDecide(first, g.propose(enteredTests+"/voids", g.namingEntered(p)), false)
	g.restrict(p, `,"reference":"`+motherID+`"`)
	g.told(phoneOf(p), "/v1/appeals", taken, `{"person":%q,"text":"not me"}`, p)
	said := g.peer(func(c *Config) { c.Grants = g }).hears(phoneOf(p), exportPath, personJSON(p), "left_out")
	for word, want := range map[string]bool{"report 17": true, "form 3": true, `"grants"`: true, motherID: false, somebody(2).String(): false} {
		if strings.Contains(said, word) != want {
			t.Errorf("that the copy has %s is %t", word, !want)
		}
	}
}
