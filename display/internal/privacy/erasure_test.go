package privacy_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/retention"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Counties send their whole table every day. The erasure takes the release that kept the old row out.
func TestTheNextEditionDoesNotRestrictTheErasedAgain(t *testing.T) {
	g, p, elsewhere := NewEnforced(t), Somebody(1), Somebody(2)
	g.Imposes("monday", "", p)
	g.Frees(p)
	g.Erases(p)
	for _, day := range []string{"tuesday", "wednesday"} {
		list := g.Sent(day, "", Somebody(3))
		said := g.Says(Maker, RowsPath, RowsJSON(list, "", p), "")
		g.ApproveAsShown(list)
		if g.WantLevel("green", p); !strings.Contains(said, `"erased"`) {
			t.Fatal(said)
		}
		g.SweepAll()
	}
	g.Imposes("thursday", g.Cell("last_contact", 0), p)
	g.WantLevel("red", p)

	g = NewEnforced(t) // nobody gets ahead of a table that did not have them
	g.Imposes("monday", "", p)
	g.NegativeNow(elsewhere)
	g.Erases(elsewhere)
	g.Imposes("tuesday", "", elsewhere)
	g.WantLevel("red", elsewhere)
}

func TestAnOldLeadDoesNotBringTheErasedBack(t *testing.T) {
	names := []string{"张三", "李四"} // with one telephone
	for erased, name := range names {
		g := NewEnforced(t)
		list := g.Imposes("monday", "", Somebody(9))
		g.FindLeads(list, map[string]identity.Person{"张*": Somebody(1), "李*": Somebody(2)}, names...)
		g.Frees(Somebody(1 + erased))
		g.Erases(Somebody(1 + erased))
		sends := func(list, name, want string) {
			t.Helper()
			g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"13900000002","name":%q}]}`, list, name), want)
		}
		for n, day := range []string{"tuesday", "wednesday"} {
			next := g.Sent(day, "", Somebody(8))
			sends(next, name, `"erased"`)
			sends(next, names[1-erased], OneTaken)
			sends(list, name, `"erased"`)
			sends(list, names[1-erased], `"duplicate":1`)
			var owed struct{ Tasks []tasks.Answer }
			if g.GetAs(Maker, "/v1/tasks?kind=lead", &owed); len(owed.Tasks) > n+1 {
				t.Errorf("%+v", owed)
			}
			g.SweepAll()
		}
	}
}

// A parting brings back what a wrong join has ended, which it cannot after an erasure.
func TestNobodyIsErasedWhoIsFreeThroughAJoin(t *testing.T) {
	for name, free := range map[string]func(*Enforced, identity.Person){"release": (*Enforced).Frees, "negative": func(g *Enforced, p identity.Person) { g.Later(time.Hour); g.NegativeNow(p) }} {
		t.Run(name, func(t *testing.T) {
			g, stranger := NewEnforced(t), Somebody(1)
			p, _ := g.Resident()
			g.Imposes("monday", `,"ends_with":{"negatives":1}`, stranger)
			g.Decides("/v1/joins", p, stranger)
			free(g, p)
			g.WantLevel("green", stranger)
			g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "person_restricted")
			g.Decides("/v1/partings", p, stranger)
			g.Erases(p)
			g.WantLevel("red", stranger)
			g.SweepAll()
			g.WantLevel("red", stranger)
		})
	}
}

func TestWhoHasNoCodeIsErasedToo(t *testing.T) {
	s := NewSignIns(t)
	s.Open("", NewPhone("a"), ResidentCard(MotherID), s.Slip(MotherID), "")
	s.Told(PhoneOf(Somebody(1)), "/v1/consents", Taken, `{"person":%q,"guardian":%s}`, Somebody(1), PersonJSON(Somebody(2)))
	for _, p := range []identity.Person{s.PersonOf(MotherID), Somebody(2)} {
		s.Erases(p)
		s.Hears(Provincial, "/v1/erasures", Naming(p, ""), "person_unknown", "was erased on")
	}
}

func TestTheReceiptSaysWhatStays(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Erases(p, "This covers only", "Anything else stays", "files outside", "audit", "swabs", "lead", "bare name", "preserv", "guardian_child", "telephone", "encrypted note")
}

func TestAGuardiansCopyMasksAJoinedDocument(t *testing.T) {
	s, ward, guardian := NewSignIns(t), Somebody(1), Somebody(2)
	stranger := s.PersonOf(FatherID)
	s.Told(PhoneOf(stranger), "/v1/citizens", Taken, `{%s,"name":"李大海","phone":"13800138000","division":"520103"}`, ResidentCard(FatherID))
	s.Told(PhoneOf(ward), "/v1/consents", Taken, `{"person":%q,"guardian":%s}`, ward, PersonJSON(guardian))
	s.Join(ward, stranger)
	if said := s.Hears(PhoneOf(guardian), ExportPath, PersonJSON(stranger), "applications"); strings.Contains(said, FatherID) {
		t.Error(said)
	}
	s.Later(time.Second)
	s.MustDecide(First, s.Propose("/v1/consents", Naming(stranger, `,"evidence":"form 12","guardian":`+PersonJSON(guardian))), false)
	if said := s.Hears(PhoneOf(guardian), ExportPath, PersonJSON(stranger), `"masked":true`); strings.Contains(said, FatherID) {
		t.Error("after an office's consent:", said)
	}
}

// A measure is committed, here or at the other carrier, after an erasure's last check.
func TestAMeasureOutlastsAnErasureThatDidNotSeeIt(t *testing.T) {
	for name, c := range map[string]struct {
		elsewhere    bool
		behind, slow time.Duration // the measure's clock; the check
	}{"here": {}, "a clock behind": {elsewhere: true, behind: 30 * time.Second}, "a slow check": {elsewhere: true, slow: 5 * time.Minute}} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			p, _ := g.Resident()
			id, other := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, "")), g.OtherCarrier()
			Exchange(g, other)
			g.Passes(time.Hour)
			office := g
			if c.elsewhere {
				office = other.Peer(func(cfg *api.Config) { cfg.Clock = clocktest.NewManual(g.Clock.Now().Add(-c.behind)) })
			}
			impose := sync.OnceFunc(func() { office.MustDecide(First, office.Propose("/v1/restrictions", ContactJSON(p, "")), false) })
			wait := sync.OnceFunc(func() {
				if c.slow > 0 {
					impose()
					g.Passes(c.slow)
				}
			})
			g.Peer(func(cfg *api.Config) {
				cfg.Sync = func(context.Context, int) bool { wait(); return true }
				cfg.Proposer = &Hooked{Proposer: g.Proposer, Before: func() error { impose(); return nil }}
			}).ApprovalSays(WholeApprover, id, "person_erased")
			Exchange(g, other)
			for _, at := range []*Enforced{g, other} {
				at.WantLevel("red", p)
				at.BothVote()
				for shard := range at.Proposer.Shards() {
					if err := at.Proposer.Sweep(shard); err != nil {
						t.Fatal(err)
					}
				}
				at.Passes(time.Minute)
				at.WantLevel("red", p)
			}
		})
	}
}

func TestARepeatedApprovalErasesNoMore(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	id := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, ""))
	g.Passes(time.Second)
	g.Dying().ApprovalSays(WholeApprover, id, "approval is committed")
	g.Imposes("monday", "", p)
	g.Passes(time.Hour)
	g.ApprovalSays(WholeApprover, id, "person_erased")
	g.WantLevel("red", p)
}

func TestNobodyIsErasedWhileApprovedRowsAreOnTheirWay(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	id := g.ProposeAs(Provincial, "/v1/erasures", Naming(p, ""))
	g.Dying().ApprovalSays(First, g.Propose("/v1/restrictions", ContactJSON(p, "")), "approval is committed")
	g.ApprovalSays(WholeApprover, id, "decision_waits")
	Reconcile(g)
	g.WantLevel("red", p)
}

// It is the officer who tells the person, and perhaps days later.
func TestTheMakerOfAnErasureReadsItsReceipt(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	id := g.Propose("/v1/erasures", Naming(p, ""))
	g.Passes(FullDay)
	words := []string{`"gone_by":"2022-03-16"`, "gone by 2022-03-16", "as the case of a contact"}
	g.ApprovalSays(First, id, words...)
	g.Passes(2 * FullDay)
	g.SweepAll()
	g.Hears(Maker, "/v1/approvals/"+id, "", words...)
	g.Hears(Maker, "/v1/approvals?mine=true", "", words...)
}

func TestAnOrderSaysThatItFindsNobody(t *testing.T) {
	g := NewEnforced(t)
	id := g.Propose("/v1/preservations", `{"document":{"kind":"resident","number":"520103199001010778"},"case":"1"}`)
	g.ApprovalSays(First, id, `"accepted":1`, "order_finds_nobody", `"order":"f_`)
	g.Hears(Maker, "/v1/approvals/"+id, "", "order_finds_nobody")

	p, _ := g.Resident()
	g.ApprovalSays(First, g.Propose("/v1/preservations", Naming(p, `,"case":"1"`)), "order_in_force", `"ends":"2023-`)
	g.Decides("/v1/joins", p, Somebody(2))
	g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(Somebody(2), `,"case":"1"`)), "order_in_force")
}

func TestAnOrderDoesNotTakeAnUnreachableSubsystemForEmpty(t *testing.T) {
	var unreachable error
	g := NewEnforced(t).Peer(func(c *api.Config) {
		c.AskBookings = func(context.Context, identity.Person) ([]byte, error) { return []byte(`[]`), unreachable }
	})
	order := func(p identity.Person) string {
		return g.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"1"`))
	}
	g.ApprovalSays(WholeApprover, order(Somebody(1)), "order_finds_nobody")
	unreachable = context.DeadlineExceeded
	g.ApprovalSays(WholeApprover, order(Somebody(2)), "order_in_force")
}

// The other carrier's measure is an hour older than the erasure, which has not seen it.
func TestAnErasureTakesOnlyTheMeasuresThatItSaw(t *testing.T) {
	for name, begin := range map[string]func(*Enforced, identity.Person) (finish func()){
		"in force": func(b *Enforced, p identity.Person) func() { b.Restrict(p, ""); return func() {} },
		"a proposal": func(b *Enforced, p identity.Person) func() {
			id := b.Propose("/v1/restrictions", ContactJSON(p, ""))
			return func() { b.MustDecide(First, id, false) }
		},
		"a waiting list": func(b *Enforced, p identity.Person) func() {
			list := b.Sent("monday", "", p)
			return func() { b.ApproveAsShown(list) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewEnforced(t)
			p, _ := a.Resident()
			b := a.OtherCarrier()
			Exchange(a, b)
			finish := begin(b, p)
			a.Passes(time.Hour)
			a.Erases(p)
			Exchange(a, b)
			b.BothVote()
			for shard := range b.Proposer.Shards() {
				if err := b.Proposer.Sweep(shard); err != nil {
					t.Fatal(err)
				}
			}
			finish()
			b.WantLevel("red", p)
			b.Frees(p)
			b.Erases(p)
			b.WantLevel("green", p)
		})
	}
}

func TestAnInterruptedUploadGoesOnAfterAnErasure(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	list := g.Sent("monday", "", Somebody(2))
	g.Erases(p)
	g.Says(Maker, RowsPath, RowsJSON(list, "", p), OneTaken)
	g.ApproveAsShown(list)
	g.WantLevel("red", p)
}

func TestAnErasedRowIsKnownUnderAnotherReference(t *testing.T) {
	for _, cells := range [][2]string{{`,"evidence":"case 7"`, `,"evidence":"case 8"`}, {`,"last_contact":"2022-02-28T00:00:00Z"`, `,"last_contact":"2022-03-01T00:00:00Z"`}} {
		g, p := NewEnforced(t), Somebody(1)
		g.Imposes("monday", cells[0], p)
		g.Frees(p)
		g.Erases(p)
		_, _, header := g.As(Maker, "POST", "/v1/lists", `{"reference":"another","reason":"close_contact"}`)
		list := strings.TrimPrefix(header.Get("Location"), "/v1/lists/")
		for range 2 {
			g.Says(Maker, RowsPath, RowsJSON(list, cells[0], p), `"erased"`)
			g.SweepAll()
		}
		g.Says(Maker, RowsPath, RowsJSON(list, cells[1], p), OneTaken)
	}
}

func TestAWaitingErasureSaysWhatHasHappenedSince(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	id := g.Propose("/v1/erasures", Naming(p, ""))
	g.Restrict(p, "")
	g.Frees(p)
	g.ApprovalSays(First, id, "proposal_outdated", "was imposed and has ended")
	g.Erases(p)
	g.ApprovalSays(First, id, "another proposal has erased", "need not be sent again")
}

func TestAGuardianIsErasedWhoIsOnlyBound(t *testing.T) {
	g, guardian := NewEnforced(t), Somebody(2)
	ward, _ := g.Resident()
	g.Told(Maker, "/v1/guardians", Taken, `{"person":%q,"guardian":%s}`, ward, PersonJSON(guardian))
	g.Hears(PhoneOf(guardian), ExportPath, PersonJSON(guardian), `"wards"`)
	g.Erases(guardian)
	g.Hears(Provincial, "/v1/erasures", Naming(guardian, ""), "was erased on")
	g.SweepAll()
}

func TestALatePositiveColoursTheErasedAndIsFollowedUp(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Erases(p)
	swab := Tested(pb.OutcomePositive, 1, 8*time.Hour)
	swab.Outlives = retention.ErasedUntil(g.Proposer.State(0), p)
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{swab}})
	g.MustPass("erasures")
	g.Hears(PhoneOf(p), "/v1/code?person="+p.String(), "", `"colour":"red"`, `"erased_until":"2022-03-01`)
	g.MustPass("positives")
	g.Hears(Maker, "/v1/tasks?kind=positive", "", swab.Tube)
}
