package approval_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
)

// Goal: of an approval and a withdrawal that reach two displays together, exactly one is taken,
// and the person is restricted if and only if that was the approval.
func TestAnApprovalAndAWithdrawalRace(t *testing.T) {
	restriction := func(g *Enforced, p identity.Person) string { return g.Propose("/v1/restrictions", ContactJSON(p, "")) }
	list := func(g *Enforced, p identity.Person) string {
		g.WaitingList(p.String(), p)
		return g.Waiting()[0]
	}
	for name, c := range map[string]struct {
		propose func(*Enforced, identity.Person) string
		races   int
	}{"facts": {restriction, 100}, "lists": {list, 20}} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			var found sync.WaitGroup // both have seen it waiting before either writes
			meet := func(cfg *api.Config) {
				cfg.Proposer = &Hooked{Proposer: g.Proposer}
			}
			setup, a, b := g, g.Peer(meet), g.Peer(meet)
			for i := range c.races {
				p := identity.Person{1, byte(i)}
				id := c.propose(setup, p)
				found.Add(2)
				for _, d := range []*Enforced{a, b} {
					arrive := sync.OnceFunc(func() { found.Done(); found.Wait() })
					d.API.Proposer.(*Hooked).Before = func() error { arrive(); return nil }
				}
				var withdrawal, approval int
				var both sync.WaitGroup
				both.Go(func() { withdrawal, _ = a.Decide(Maker, id, true) })
				both.Go(func() { approval, _ = b.Decide(First, id, false) })
				both.Wait()
				if min(withdrawal, approval) != http.StatusOK || max(withdrawal, approval) != http.StatusNotFound {
					t.Fatalf("race %d: the withdrawal got %d, the approval %d", i, withdrawal, approval)
				}
				if red := len(setup.InForce(p)) > 0; red != (approval == http.StatusOK) {
					t.Fatalf("race %d: the approval got %d, and restricted is %t", i, approval, red)
				}
			}
		})
	}
}

// Goal: what was approved comes into force although the process that took the approval does
// nothing more: by another of its carrier, by the other carrier, or by a repeat.
func TestApprovedRowsOutliveTheirProcess(t *testing.T) {
	for name, finish := range map[string]func(g *Enforced, id string) *Enforced{
		"its carrier": func(g *Enforced, _ string) *Enforced { Reconcile(g); return g },
		"a repeat":    func(g *Enforced, id string) *Enforced { g.MustDecide(First, id, false); return g },
		"the other carrier": func(g *Enforced, _ string) *Enforced {
			other := g.OtherCarrier()
			Exchange(g, other)
			g.Clock.Advance(time.Minute)
			Reconcile(other)
			return other
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), identity.Person{1, 1}
			id := g.Propose("/v1/restrictions", ContactJSON(p, ""))
			if _, said := g.Dying().Decide(First, id, false); !strings.Contains(said, "unknown_outcome") || len(g.InForce(p)) != 0 {
				t.Fatalf("the process did not die in between: %s", said)
			}
			if status, said := g.Decide(Maker, id, true); status != http.StatusNotFound || !strings.Contains(said, "@li approved it") || !strings.Contains(said, `"cause":"proposal_ended"`) {
				t.Errorf("a withdrawal after the approval: %d %s", status, said)
			}
			at := finish(g, id)
			if held, waits := at.InForce(p), at.Waiting(); len(held) != 1 || len(waits) != 0 {
				t.Errorf("in force %v, waiting %v", held, waits)
			}
			before := len(at.Proposer.Blocks(approvals.Shard))
			if Reconcile(at); len(at.Proposer.Blocks(approvals.Shard)) != before {
				t.Error("it is completed again")
			}
		})
	}
}

// Goal: two people who approve one proposal on both sides of a cut make one restriction, which a
// release under either side's id ends.
func TestTwoApprovalsAcrossACutMakeOneRestriction(t *testing.T) {
	for side := range 2 {
		a, p := NewEnforced(t), identity.Person{1, 1}
		b := a.OtherCarrier()
		id := a.Propose("/v1/restrictions", ContactJSON(p, ""))
		Exchange(a, b)
		a.MustDecide(First, id, false)
		b.MustDecide(Second, id, false)
		named := slices.Concat(a.InForce(p), b.InForce(p))[side]
		Exchange(a, b)
		Reconcile(a, b)
		if held := a.InForce(p); len(held) != 1 || len(conflicts(a)) != 0 {
			t.Fatalf("in force: %v", held)
		}
		a.MustDecide(First, a.Propose("/v1/releases", LiftJSON(p, named)), false)
		if held := a.InForce(p); len(held) != 0 {
			t.Errorf("after the release of %s: %v", named, held)
		}
	}
}

func conflicts(g *Enforced) []tasks.Answer {
	g.T.Helper()
	var owed struct{ Tasks []tasks.Answer }
	g.GetAs(Maker, "/v1/tasks?division=520103&kind=conflict", &owed)
	return owed.Tasks
}

// Goal: where one carrier takes an approval and the other a withdrawal, the person ends up
// restricted, once, whichever way the proposal went; and the office has a task until it is done.
func TestAnApprovalAgainstAWithdrawalLeavesNobodyGreen(t *testing.T) {
	p := identity.Person{1, 1}
	for name, propose := range map[string]func(*Enforced) string{
		"a restriction": func(g *Enforced) string { return g.Propose("/v1/restrictions", ContactJSON(p, "")) },
		"a list":        func(g *Enforced) string { g.WaitingList("G1", p); return g.Waiting()[0] },
		"a release": func(g *Enforced) string {
			g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1"`)), false)
			return g.Propose("/v1/releases", LiftJSON(p, g.InForce(p)[0]))
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewEnforced(t)
			b, id := a.OtherCarrier(), propose(a)
			Exchange(a, b)
			a.MustDecide(Maker, id, true)
			b.MustDecide(First, id, false)
			Exchange(a, b)
			Reconcile(a, b)
			Exchange(a, b)
			for _, g := range []*Enforced{a, b} {
				if held, tasks := g.InForce(p), conflicts(g); len(held) != 1 || len(tasks) != 1 || tasks[0].Proposal != id {
					t.Fatalf("%s: in force %v, tasks %+v", g.API.Carrier, held, tasks)
				}
			}
			if _, said, _ := a.As(Maker, "GET", "/v1/approvals?proposal="+id, ""); !strings.Contains(said, `"approved_by":"@li","withdrawn_by":"@zhang"`) || len(a.Waiting()) != 0 {
				t.Errorf("the proposal: %s", said)
			}
			acts := fmt.Sprintf(`{"rows":[{"task":%[1]q,"act":"claimed"},{"task":%[1]q,"act":"done"}]}`, conflicts(a)[0].Task)
			if _, said, _ := a.As(Caller("wu", "520102", access.Officer), "POST", "/v1/tasks/batch", acts); !strings.Contains(said, "scope_forbidden") {
				t.Errorf("another county: %s", said)
			}
			if _, said, _ := a.As(Maker, "POST", "/v1/tasks/batch", acts); !strings.Contains(said, `"accepted":2`) || len(conflicts(a)) != 0 {
				t.Errorf("done: %s", said)
			}
		})
	}
}

// Goal: who repeats an approval whose answer was lost learns that rows were refused.
func TestRowsThatAJobCouldNotCommitAreTold(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1, 1}
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, "")), false)
	_, _, head := g.As(Maker, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"another seat"}`, p))
	_, appeal, _ := strings.Cut(head.Get("Location"), "#")
	path, answer := "/v1/appeals/"+appeal+"/answer", `{"person":%q,"outcome":%q,"reason":"ticket","source":"520103"}`
	id := g.Propose(path, fmt.Sprintf(answer, p, "accepted"))
	if status, said, _ := g.As(Maker, "POST", path, fmt.Sprintf(answer, p, "refused")); status != http.StatusOK {
		t.Fatal(said)
	}
	g.Dying().Decide(First, id, false)
	Reconcile(g)
	if _, said := g.Decide(First, id, false); !strings.Contains(said, "of its 2 rows were refused") {
		t.Errorf("the repeat: %s", said)
	}
}

// replicating says of every write that the other carrier holds it.
type replicating struct{ machine.Proposer }

func (replicating) Await(context.Context, machine.Receipt, machine.Level, time.Time) machine.Level {
	return machine.Replicated
}

// Goal: a withdrawal is not answered 200 where the other carrier has taken an approval, and
// can be asked.
func TestAWithdrawalThatCameTooLateSaysSo(t *testing.T) {
	p := identity.Person{1, 1}
	asProposal := func(id string) (path, body string) {
		return "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"withdraw":true}`, id)
	}
	for name, propose := range map[string]func(*Enforced) (path, body string){
		"a restriction": func(g *Enforced) (string, string) {
			return asProposal(g.Propose("/v1/restrictions", ContactJSON(p, "")))
		},
		"a list": func(g *Enforced) (string, string) { g.WaitingList("G1", p); return asProposal(g.Waiting()[0]) },
		"a list, by its own route": func(g *Enforced) (string, string) {
			return "/v1/lists/" + g.WaitingList("G1", p) + "/withdrawal", `{"reason":"wrong train"}`
		},
	} {
		a := NewEnforced(t)
		b := a.OtherCarrier()
		path, body := propose(a)
		id := a.Waiting()[0]
		Exchange(a, b)
		b.MustDecide(First, id, false)
		linked := a.Peer(func(c *api.Config) {
			c.Others = func(int) (time.Time, bool) { return a.Clock.Now(), true }
			c.Proposer, c.Sync = replicating{a.Proposer}, func(context.Context, int) bool { Exchange(a, b); return true }
		})
		if status, said, _ := linked.As(Maker, "POST", path, body); status != http.StatusConflict || !strings.Contains(said, "@li approved") {
			t.Errorf("%s: %d %s", name, status, said)
		}
	}
}

// Goal: every withdrawal that the other carrier has not confirmed says so, and its repeat asks again.
func TestAnUnconfirmedWithdrawalSaysSo(t *testing.T) {
	p := identity.Person{1, 1}
	asProposal := func(id string) (path, body string) {
		return "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"withdraw":true}`, id)
	}
	for name, c := range map[string]struct {
		propose func(*Enforced) (path, body string)
		repeats bool
	}{
		"a restriction": {func(g *Enforced) (string, string) {
			return asProposal(g.Propose("/v1/restrictions", ContactJSON(p, "")))
		}, true},
		"a list": {func(g *Enforced) (string, string) { g.WaitingList("G1", p); return asProposal(g.Waiting()[0]) }, true},
		"a list, by its own route": {func(g *Enforced) (string, string) {
			return "/v1/lists/" + g.WaitingList("G1", p) + "/withdrawal", `{"reason":"wrong train"}`
		}, true},
		"a person on a list": {func(g *Enforced) (string, string) {
			return "/v1/lists/" + g.WaitingList("G1", p) + "/rows/withdrawal", fmt.Sprintf(`{"person":%q}`, p)
		}, false},
	} {
		for _, cutFirst := range []bool{false, true} {
			for _, approved := range []bool{false, true} {
				a := NewEnforced(t)
				b := a.OtherCarrier()
				path, body := c.propose(a)
				id := a.Waiting()[0]
				if Exchange(a, b); approved {
					b.MustDecide(First, id, false)
				}
				linked := func(c *api.Config) { c.Others = func(int) (time.Time, bool) { return a.Clock.Now(), true } }
				if cutFirst {
					if status, said, _ := a.Peer(linked).As(Maker, "POST", path, body, "k"); status != http.StatusOK || !strings.Contains(said, `"code":"unconfirmed"`) {
						t.Errorf("%s, cut apart: %d %s", name, status, said)
					}
					if !c.repeats {
						continue
					}
				}
				status, said, _ := a.Peer(func(c *api.Config) {
					linked(c)
					c.Proposer, c.Sync = replicating{a.Proposer}, func(context.Context, int) bool { Exchange(a, b); return true }
				}).As(Maker, "POST", path, body, "k")
				if (status != http.StatusOK) != approved || strings.Contains(said, "unconfirmed") {
					t.Errorf("%s, in touch; a repeat %t, approved %t: %d %s", name, cutFirst, approved, status, said)
				}
			}
		}
	}
}
