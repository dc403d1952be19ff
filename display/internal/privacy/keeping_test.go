package privacy_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/display/api"
	"qianma/display/colour"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/store/forget"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func wantPeriods(g *Enforced, tests, declarations int) {
	g.T.Helper()
	if d := g.RetentionOrders().Days; d[retention.Tests] != tests || d[retention.Declarations] != declarations {
		g.T.Fatalf("periods %v, want %d and %d", d, tests, declarations)
	}
}

func wantPreserved(g *Enforced, people ...identity.Person) {
	g.T.Helper()
	got := g.RetentionOrders().Preserved
	if !slices.EqualFunc(got, people, func(kept retention.Preserved, p identity.Person) bool { return kept.Person == p }) {
		g.T.Fatalf("preserved: %v, want %v", got, people)
	}
}

// positivesFor is the request for rules under which a positive colours for some days.
func positivesFor(g *Enforced, days int, in time.Duration) string {
	rs := colour.Builtin()
	rs.Version, rs.EffectiveFrom, rs.Positive.Hours = 1, g.Clock.Now().Add(in), 24*days
	raw, _ := json.Marshal(map[string]any{"rule_set": rs})
	return string(raw)
}

func TestAShorterPeriodWaitsAndALongerOneDoesNot(t *testing.T) {
	g := NewEnforced(t)
	for days, why := range map[string]string{`"tests":0`: "at least 30", `"tests":1`: "at least 30", `"measures":399`: "at least 400", `"tests":4294967326`: "at most", `"doses":40`: "no class"} {
		g.Hears(PolicyMaker, "/v1/retention", `{"days":{`+days+`}}`, "policy_invalid", why)
	}
	g.Hears(PolicyMaker, "/v1/retention", `{}`, "policy_invalid")
	g.Hears(Caller("county", "520103", access.Operator), "/v1/retention", `{"days":{}}`, "scope_forbidden")

	id, overtaken := g.ProposePolicy(`"tests":60,"declarations":30`), g.ProposePolicy(`"tests":31`)
	g.Hears(PolicyApprover, "/v1/approvals/"+id, "", `"days.tests"`, `"to":"60"`)
	g.ApprovalSays(PolicyMaker, id, "own_proposal")
	if g.Passes(4 * FullDay); g.RetentionOrders().Confirmed != 0 {
		t.Fatal("one person has confirmed the date")
	}
	g.ApprovalSays(PolicyApprover, id, "hold from 2022-03-08 20:00 +08:00")
	g.ApprovalSays(PolicyApprover, overtaken, "proposal_outdated")
	g.Passes(3*FullDay - time.Minute)
	g.PublishPolicy(`"tests":60,"declarations":30`) // delays nothing
	if wantPeriods(g, 0, 0); g.RetentionOrders().Confirmed != g.Clock.Now().UnixMilli() {
		t.Fatal("the same policy confirms no date")
	}
	g.Passes(time.Minute)
	wantPeriods(g, 60, 30)

	g.PublishPolicy(`"tests":30,"declarations":90`)
	wantPeriods(g, 60, 90)
	g.Hears(Maker, "/v1/retention", "", `"days":60,"next_days":30`, "vote_missing")
	g.Passes(FullDay)
	g.PublishPolicy(`"tests":45`) // in time to call the 30 days off
	wantPeriods(g, 60, 0)
	g.Passes(2 * FullDay)
	wantPeriods(g, 45, 0)
	wantPeriods(g.Peer(func(*api.Config) {}), 45, 0)

	g.Heard.Store(new(time.Time))
	if _, err := g.API.Orders(t.Context()); err == nil {
		t.Error("a display that knows nothing gives orders")
	}
}

func TestBehindACutTheLongerPeriodHolds(t *testing.T) {
	a := NewEnforced(t)
	b := a.OtherCarrier()
	a.PublishPolicy(`"tests":30,"declarations":90`)
	b.PublishPolicy(`"tests":60,"declarations":30`)
	Exchange(a, b)
	a.Passes(3 * FullDay)
	wantPeriods(a, 60, 90)

	a.PublishPolicy(`"tests":30,"declarations":30`)
	b.MustDecide(PolicyApprover, b.ProposeAs(PolicyMaker, "/v1/rule-sets", positivesFor(b, 50, 9*FullDay)), false)
	Exchange(a, b)
	a.Passes(3 * FullDay)
	wantPeriods(a, 50, 30)
}

func TestRulesReachNoFurtherThanTheFacts(t *testing.T) {
	g := NewEnforced(t)
	early := g.ProposeAs(PolicyMaker, "/v1/rule-sets", positivesFor(g, 60, 0))
	g.PublishPolicy(`"tests":30`)
	g.ApprovalSays(PolicyApprover, early, "proposal_outdated", "rules_reach_further")
	g.Hears(PolicyMaker, "/v1/rule-sets", positivesFor(g, 31, 0), "rules_reach_further")
	g.Passes(5 * FullDay)
	g.PublishPolicy(`"tests":90`)
	g.Hears(PolicyMaker, "/v1/rule-sets", positivesFor(g, 60, 0), "before 2022-02-02 have expired", "begin on 2022-04-03")
	short := g.ProposePolicy(`"tests":40`)
	g.MustDecide(PolicyApprover, g.ProposeAs(PolicyMaker, "/v1/rule-sets", positivesFor(g, 60, 28*FullDay)), false)
	g.ApprovalSays(PolicyApprover, short, "need tests for 60 days")
	g.Hears(PolicyMaker, "/v1/retention", `{"days":{"tests":59}}`, "rules_reach_further")
}

func TestAnOrderLastsAYearUnlessRenewedOrLifted(t *testing.T) {
	g, p, joined := NewEnforced(t), identity.Person{1}, identity.Person{2}
	stranger, order := Caller("wu", "520102", access.Officer), Naming(p, `,"case":"2022-17"`)
	g.PublishPolicy(`"tests":30`)
	g.Passes(3 * FullDay)
	g.SwabbedNow(p, pb.OutcomePositive)
	g.Hears(stranger, "/v1/preservations", order, "scope_forbidden")
	g.Hears(Maker, "/v1/preservations", `{"case":"1","from":"2022-01-01T00:00:00Z","until":"2022-02-01T00:00:00Z"}`, "scope_forbidden")
	g.Hears(Provincial, "/v1/preservations", `{"case":"1"}`, "span_invalid")
	g.Hears(Maker, "/v1/preservations", Naming(p, `,"case":"1","ends":"2023-04-01T00:00:00Z"`), "term_invalid")

	id := g.Propose("/v1/preservations", order)
	wantPreserved(g)
	_, rest, _ := strings.Cut(g.ApprovalSays(First, id, "tests before 2022-01-31", "until 2023-03-04"), `"order":`)
	lift := `{"order":` + rest[:30] + `}`
	g.Decides("/v1/joins", p, joined)
	wantPreserved(g, p, joined)
	g.Hears(Maker, "/v1/preservations", "", "2022-17")
	g.Hears(stranger, "/v1/preservations", "", `"orders":[]`)
	g.Hears(stranger, "/v1/preservations/lift", lift, "scope_forbidden")

	g.Passes(300 * FullDay)
	early := g.Propose("/v1/preservations/lift", lift)
	g.ApprovalSays(First, g.Propose("/v1/preservations", order), rest[:30])
	g.ApprovalSays(First, early, "was renewed")
	g.Passes(300 * FullDay)
	wantPreserved(g, p, joined)
	g.MustDecide(First, g.Propose("/v1/preservations/lift", lift), false)
	wantPreserved(g)
	g.Hears(Maker, "/v1/preservations/lift", lift, "order_unknown")

	g.MustDecide(First, g.Propose("/v1/preservations", order), false)
	wantPreserved(g, p, joined)
	g.Passes(367 * FullDay)
	wantPreserved(g)
}

const byOneNegative = `,"until":"2022-05-30T12:00:00Z","ends_with":{"negatives":1}`

func TestTheNegativesOfAMeasureOutlastTheirPeriod(t *testing.T) {
	g, p, joined, erased, timed := NewEnforced(t), identity.Person{1}, identity.Person{2}, identity.Person{3}, identity.Person{4}
	g.PublishPolicy(`"tests":30`)
	g.Restrict(p, byOneNegative)
	g.Restrict(erased, byOneNegative)
	g.Restrict(timed, `,"until":"2022-05-30T12:00:00Z"`)
	g.Decides("/v1/joins", p, joined)
	g.SwabbedNow(erased, pb.OutcomeNegative)
	g.Passes(20 * FullDay)
	wantPreserved(g)
	g.Passes(11 * FullDay)
	wantPreserved(g, p, joined, erased)
	g.MustDecide(WholeApprover, g.ProposeAs(Provincial, "/v1/erasures", Naming(erased, "")), false)
	wantPreserved(g, p, joined)
	g.Passes(59 * FullDay)
	wantPreserved(g, p, joined)
	g.Passes(3 * FullDay)
	wantPreserved(g)
}

// Each obstacle arises while an erasure waits. It has to stop the approval, and a new proposal.
func TestNobodyIsErasedWhileAnythingIsOpen(t *testing.T) {
	g := NewEnforced(t)
	for i, c := range []struct {
		code  string
		arise func(identity.Person)
	}{
		{"person_restricted", func(p identity.Person) { g.Restrict(p, "") }},
		{"person_restricted", func(p identity.Person) { g.Restrict(p, `,"from":"2022-03-03T00:00:00Z"`) }},
		{"decision_waits", func(p identity.Person) { g.Propose("/v1/restrictions", ContactJSON(p, "")) }},
		{"decision_waits", func(p identity.Person) { g.WaitingList("erasure-1", p) }},
		{"person_coloured", func(p identity.Person) { g.SwabbedNow(p, pb.OutcomePositive) }},
		{"person_coloured", func(p identity.Person) { g.Accept("/v1/declarations", Naming(p, `,"contact":true`)) }},
		{"result_awaited", func(p identity.Person) { g.SwabbedNow(p, pb.OutcomePending) }},
		{"person_preserved", func(p identity.Person) {
			g.MustDecide(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"1"`)), false)
		}},
		{"unavailable", func(identity.Person) { g.Clock.Advance(2 * time.Minute) }},
		{"unavailable", func(identity.Person) { g.Stores.Kill("own", "other") }},
	} {
		p, joined := identity.Person{1, byte(i)}, identity.Person{2, byte(i)}
		g.SwabbedNow(p, pb.OutcomeNegative)
		g.Decides("/v1/joins", p, joined)
		id := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, ""))
		c.arise(joined)
		g.ApprovalSays(WholeApprover, id, c.code)
		g.Hears(Provincial, "/v1/erasures", Naming(p, ""), `"code":"`+c.code)
	}
	if retention.HeadOf(g.Proposer.State(0)).Erasures != 0 {
		t.Error("somebody was erased")
	}
}

func TestAnErasureCoversAllDocumentsUpToItsApproval(t *testing.T) {
	g, joined := NewEnforced(t), identity.Person{2}
	g.Hears(Provincial, "/v1/erasures", Naming(joined, ""), "person_unknown")
	p, _ := g.Resident()
	g.Hears(Caller("wu", "520102", access.Officer), "/v1/erasures", Naming(p, ""), "scope_forbidden")
	early := g.Propose("/v1/erasures", Naming(p, ""))
	g.Decides("/v1/joins", p, joined)
	g.ApprovalSays(First, early, "joined or parted")

	id := g.Propose("/v1/erasures", Naming(p, ""))
	g.Hears(First, "/v1/approvals/"+id, "", `"kind":"erasure"`, `"number"`, joined.String())
	g.ApprovalSays(Caller("zheng", "520102", access.Approver), id, "scope_forbidden")
	cut := g.Peer(func(c *api.Config) { c.Sync = func(_ context.Context, shard int) bool { return shard == 0 } })
	cut.ApprovalSays(First, id, "does not confirm")
	g.Passes(FullDay)
	g.ApprovalSays(First, id, `"gone_by":"2022-03-16"`)
	for _, document := range []identity.Person{p, joined} {
		if until := retention.ErasedUntil(g.Proposer.State(0), document); until != g.Clock.Now().Add(-time.Minute).UnixMilli() {
			t.Errorf("erased until %d", until)
		}
	}
	g.Hears(Provincial, "/v1/erasures", Naming(joined, ""), "person_unknown", "gone by 2022-03-16")
	if said := g.Hears(First, "/v1/approvals/"+id, "", "person_erased"); strings.Contains(said, `"number"`) || strings.Contains(said, `"name"`) {
		t.Errorf("the proposal still says who it was: %s", said)
	}
}

// One carrier takes an order while the other erases. No sweep may take the order, until it is lifted.
func TestAnOrderOutlastsAnErasureThatDidNotKnowIt(t *testing.T) {
	a, p := NewEnforced(t), identity.Person{1, 2, 3}
	b := a.OtherCarrier()
	b.MustDecide(WholeApprover, b.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"1","until":"2022-02-01T00:00:00Z"`)), false)
	a.SwabbedNow(p, pb.OutcomeNegative)
	a.MustDecide(WholeApprover, a.ProposeAs(Provincial, "/v1/erasures", Naming(p, "")), false)
	Exchange(a, b)
	wantPreserved(a, p)
	rows, at, m := a.Proposer.State(0), a.Clock.Now().UnixMilli(), forget.New(Static.Kinds, nil)
	order := displaypb.Append(nil, datapolicy.OrdersInForce(rows, at)[0])
	for _, preserved := range [][]retention.Preserved{a.RetentionOrders().Preserved, nil} {
		terms := retention.Agree([]retention.Vote{{At: at, Erasures: at, Preserved: preserved}}, []retention.Erasure{{Person: p, Until: at}})
		if kept := m.Keep(rows, terms, order) != nil; kept != (preserved != nil) {
			t.Errorf("with %v preserved, the order is kept: %t", preserved, kept)
		}
	}
}

// More records than one call reads: a part of the list must never be voted on.
func TestNoOrdersUntilEveryRecordIsRead(t *testing.T) {
	g, last := NewEnforced(t), identity.Person{255, 255, 255}
	g.PublishPolicy(`"tests":30`)
	g.Restrict(last, byOneNegative)
	var declared [2]machine.Proposal
	for i := range 20_001 {
		p := displaypb.Person{byte(i >> 8), byte(i), 1}
		some := &declared[machine.ShardOfKey(p[:], 2)]
		some.Commands = append(some.Commands, displaypb.Append(nil, &displaypb.Declared{Person: p, At: Now.UnixMilli()}))
	}
	for shard, all := range declared {
		for commands := range slices.Chunk(all.Commands, 1000) {
			if _, err := g.Proposer.Propose(t.Context(), shard, machine.Proposal{Commands: commands}); err != nil {
				t.Fatal(err)
			}
		}
	}
	g.Passes(31 * FullDay)
	if _, err := g.API.Orders(t.Context()); err == nil {
		t.Error("there are orders before all records are read")
	}
	wantPreserved(g, last)

	// From then on one call is enough: only those with such a measure are read, also a new one.
	late := identity.Person{255, 255, 254}
	g.Imposes("late", fmt.Sprintf(`,"ends_with":{"negatives":1},"from":%q,"until":%q`, Now.Format(time.RFC3339), g.Clock.Now().Add(5*FullDay).Format(time.RFC3339)), late)
	g.Passes(FullDay)
	wantPreserved(g, late, last)
}

// singleBlocks are a replica's own chains, a block at a time.
type singleBlocks struct{ *machinetest.Proposer }

func (s singleBlocks) Marks(shard int) map[fact.Origin]fact.Mark {
	marks := map[fact.Origin]fact.Mark{}
	for _, b := range s.Proposer.Blocks(shard) {
		marks[b.Origin] = fact.Mark{Seq: b.Last()}
	}
	return marks
}

func (s singleBlocks) Blocks(shard int, _ fact.Origin, after uint64, _ int) ([]fact.Block, error) {
	all := s.Proposer.Blocks(shard)
	return all[slices.IndexFunc(all, func(b fact.Block) bool { return b.Last() > after }):][:1], nil
}

// Under observe, where every answer is held against openapi.yaml.
func TestAPlanCountsWhatWouldGo(t *testing.T) {
	g := &Enforced{Display: NewDisplay(t, 2, func(c *api.Config) { c.Chains = singleBlocks{c.Proposer.(*machinetest.Proposer)} })}
	const two = `,"operator":"wu","approver":"li"`
	ordered, measured := identity.Person{1}, identity.Person{1, 1}
	g.Accept("/v1/restrictions", ContactJSON(measured, byOneNegative+two))
	g.Accept("/v1/preservations", Naming(ordered, `,"case":"1","source":"520103"`+two))
	g.ApprovedList(identity.Person{7}, identity.Person{8})
	for i := range 4200 {
		g.Stores.Know(identity.Person{1, byte(i), byte(i >> 8)}, pb.Person{Tubes: []pb.Tube{{Tube: "T1", SampledAt: Now.UnixMilli() + 1}}})
	}
	for range 40 {
		g.Accept("/v1/declarations", Naming(measured, ""))
		g.Passes(FullDay)
	}
	sum := map[string][3]int{}
	for after := "{}"; after != ""; {
		var part struct {
			Classes []struct {
				Class                     string
				Held, Expiring, Preserved int
			}
			Next json.RawMessage
		}
		g.Read(g.Post("/v1/retention/plan", "", `{"days":{"tests":30,"declarations":30},"after":`+after+`}`), &part)
		for _, c := range part.Classes {
			n := sum[c.Class]
			sum[c.Class] = [3]int{n[0] + c.Held, n[1] + c.Expiring, n[2] + c.Preserved}
		}
		after = string(part.Next)
	}
	if got := fmt.Sprint(sum); got != "map[audit:[0 0 0] declarations:[40 11 0] measures:[3 0 0] tests:[4200 4198 2]]" {
		t.Error(got)
	}
	if said := g.Post("/v1/retention", "", `{"days":{"tests":30},"operator":"wu"}`); said.Body.Code != "approver_missing" {
		t.Errorf("one person: %s", said.Raw)
	}
	g.Accept("/v1/retention", `{"days":{"tests":30}`+two+`}`)
	vote := retention.Vote{Carrier: "unicom", Carriers: []string{"mobile", "unicom"}, At: g.Clock.Now().UnixMilli(), Trusted: 1}
	if _, err := g.Proposer.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{vote.Fact()}}); err != nil {
		t.Fatal(err)
	}
	if said := string(g.Get("/v1/retention").Raw); !strings.Contains(said, "clock_doubted") || !strings.Contains(said, "no vote of mobile") {
		t.Error(said)
	}
	g.Get("/v1/preservations")
	if _, err := g.Proposer.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{retention.Restore(vote.At + retention.Day).Fact()}}); err != nil {
		t.Fatal(err)
	}
	if said := string(g.Get("/v1/retention").Raw); !strings.Contains(said, `"restored"`) {
		t.Error(said)
	}
	g.Clock.Advance(4 * 24 * time.Hour)
	order := `{"from":"2020-02-01T00:00:00Z","until":"2020-03-01T00:00:00Z","case":"paused","source":"520000"` + two + `}`
	if said := string(g.Post("/v1/preservations", "", order).Raw); !strings.Contains(said, "nothing that it covers has expired") {
		t.Errorf("during a pause: %s", said)
	}
}

func TestNoClockShortensTheNoticeOfAPolicy(t *testing.T) {
	for name, publish := range map[string]func(*Enforced){
		"a step ahead": func(g *Enforced) { g.PublishPolicy(`"tests":30`); g.Clock.Set(g.Clock.Now().Add(2 * FullDay)) },
		"an approval by a clock that is behind": func(g *Enforced) {
			wantPeriods(g, 0, 0)
			g.Clock.Set(g.Clock.Now().Add(-2 * FullDay))
			g.PublishPolicy(`"tests":30`)
			g.Clock.Set(g.Clock.Now().Add(2 * FullDay))
			wantPeriods(g, 0, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			publish(g)
			g.Passes(3*FullDay - time.Minute)
			wantPeriods(g, 0, 0)
			g.Passes(time.Minute)
			wantPeriods(g, 30, 0)
		})
	}
}
