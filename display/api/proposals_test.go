package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/gossip"
	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/approvals"
	"qianma/display/internal/rest"
	"qianma/display/internal/tasks"
	"qianma/display/rules"
)

var (
	maker  = caller("zhang", "520103", access.Officer)
	first  = caller("li", "520103", access.Approver)
	second = caller("wang", "520103", access.Approver)

	provincial = caller("zhao", "520000", access.Officer)
)

// peer is another display with the same secrets and, unless changed, the same replica.
func (g *gate) peer(change func(*Config)) *gate {
	g.t.Helper()
	h, c := *g.house, g.api.Config
	change(&c)
	h.api = New(c)
	if p, ok := c.Proposer.(*machinetest.Proposer); ok {
		h.proposer = p
	}
	server, err := web.New(web.Config{Addr: "127.0.0.1:0", Guard: g.guard, Hosts: []string{"example.com"}, Clock: g.clock})
	if err != nil {
		g.t.Fatal(err)
	}
	h.api.Register(server)
	g.t.Cleanup(func() { _ = server.Close(context.Background()) })
	return &gate{house: &h, keys: g.keys, guard: g.guard, server: server}
}

// otherCarrier is a display with a replica of its own, which hears nothing until exchange.
func (g *gate) otherCarrier() *gate {
	return g.peer(func(c *Config) {
		c.Carrier, c.Cache = "mobile", NewCache(0, 0)
		p := machinetest.NewProposer(g.proposer.Shards(), func(int) machine.Machine {
			m := rules.NewWith(allKinds, c.Cache)
			m.UseRules(m.RulesNewest())
			return m
		})
		p.Now, p.Origin = g.proposer.Now, fact.Origin{Carrier: "mobile", Subsystem: "display", Incarnation: 1}
		c.Proposer = p
	})
}

// exchange gives two carriers each other's facts, and checks that they then hold the same.
func exchange(a, b *gate) {
	a.t.Helper()
	for shard := range a.proposer.Shards() {
		if a.proposer.Ingest(shard, b.proposer.Blocks(shard)) != nil || b.proposer.Ingest(shard, a.proposer.Blocks(shard)) != nil {
			a.t.Fatal("a block is damaged")
		}
		if key := a.proposer.State(shard).Diff(b.proposer.State(shard)); key != "" {
			a.t.Fatalf("the carriers differ at key %x", key)
		}
	}
}

// reconcile lets some seconds pass, and has each display do what is left to it.
func reconcile(displays ...*gate) {
	displays[0].clock.Advance(3 * time.Second)
	for _, g := range displays {
		g.t.Helper()
		if err := g.pass("approvals"); err != nil {
			g.t.Fatal(err)
		}
	}
}

func contactJSON(p identity.Person, more string) string {
	return fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"seat 12","source":"520103"%s}`, p, more)
}

// propose sends a request that has to wait, and returns the proposal's id.
func (g *gate) propose(path, body string) string {
	g.t.Helper()
	return g.proposeAs(maker, path, body)
}

func (g *gate) proposeAs(c access.Caller, path, body string) string {
	g.t.Helper()
	status, said, head := g.as(c, "POST", path, body)
	_, id, waits := strings.Cut(head.Get("Location"), "proposal=")
	if status != http.StatusOK || !waits {
		g.t.Fatalf("%s: %d %s", path, status, said)
	}
	return id
}

func (g *gate) decide(c access.Caller, id string, withdraw bool) (int, string) {
	status, said, _ := g.as(c, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"withdraw":%t}`, id, withdraw))
	return status, said
}

func (g *gate) mustDecide(c access.Caller, id string, withdraw bool) {
	g.t.Helper()
	if status, said := g.decide(c, id, withdraw); status != http.StatusOK || !strings.Contains(said, `"rejected":0`) {
		g.t.Fatalf("%s decides on %s: %d %s", c.Principal, id, status, said)
	}
}

func (g *gate) getAs(c access.Caller, path string, into any) {
	g.t.Helper()
	if status, said, _ := g.as(c, "GET", path, ""); status != http.StatusOK || json.Unmarshal([]byte(said), into) != nil {
		g.t.Fatalf("%s: %d %s", path, status, said)
	}
}

// waiting are the ids of all that waits, page after page.
func (g *gate) waiting() (ids []string) {
	g.t.Helper()
	for after := ""; ; {
		var page struct {
			Proposals []struct{ Proposal string }
			Next      string
		}
		g.getAs(first, "/v1/approvals?after="+after, &page)
		for _, p := range page.Proposals {
			ids = append(ids, p.Proposal)
		}
		if after = page.Next; after == "" {
			return ids
		}
	}
}

// inForce are the ids of a person's restrictions that are.
func (g *gate) inForce(p identity.Person) (ids []string) {
	g.t.Helper()
	var held struct{ Restrictions []struct{ ID, State string } }
	g.getAs(first, "/v1/restrictions?person="+p.String(), &held)
	for _, r := range held.Restrictions {
		if r.State == "in_force" {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// waitingList opens a list with some people on it.
func (g *gate) waitingList(reference string, people ...identity.Person) (list string) {
	g.t.Helper()
	_, _, head := g.as(maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"close_contact","title":"train","territory":"520103"}`, reference))
	list = strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	for _, p := range people {
		if _, said, _ := g.as(maker, "POST", "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{"list":%q,"person":%q}]}`, list, p)); !strings.Contains(said, `"accepted":1`) {
			g.t.Fatalf("a row: %s", said)
		}
	}
	return list
}

// unfinished has a display work as it does until the upgrade from release 0.2 is finished.
func unfinished(c *Config) { c.Version = func(int) uint32 { return rules.New(nil).RulesNewest() } }

// Goal: of an approval and a withdrawal that reach two displays together, exactly one is taken,
// and the person is restricted if and only if that was the approval.
func TestAnApprovalAndAWithdrawalRace(t *testing.T) {
	restriction := func(g *gate, p identity.Person) string { return g.propose("/v1/restrictions", contactJSON(p, "")) }
	list := func(g *gate, p identity.Person) string {
		g.waitingList(p.String(), p)
		return g.waiting()[0]
	}
	for name, c := range map[string]struct {
		config  func(*Config)
		propose func(*gate, identity.Person) string
		races   int
	}{"facts": {func(*Config) {}, restriction, 100}, "lists": {func(*Config) {}, list, 20}, "during an upgrade": {unfinished, restriction, 20}} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			var found sync.WaitGroup // both have seen it waiting before either writes
			meet := func(cfg *Config) {
				c.config(cfg)
				cfg.Proposer = &hooked{Proposer: g.proposer}
			}
			setup, a, b := g.peer(c.config), g.peer(meet), g.peer(meet)
			for i := range c.races {
				p := identity.Person{1, byte(i)}
				id := c.propose(setup, p)
				found.Add(2)
				for _, d := range []*gate{a, b} {
					arrive := sync.OnceFunc(func() { found.Done(); found.Wait() })
					d.api.core.Proposer.(*hooked).before = func() error { arrive(); return nil }
				}
				var withdrawal, approval int
				var both sync.WaitGroup
				both.Go(func() { withdrawal, _ = a.decide(maker, id, true) })
				both.Go(func() { approval, _ = b.decide(first, id, false) })
				both.Wait()
				if min(withdrawal, approval) != http.StatusOK || max(withdrawal, approval) != http.StatusNotFound {
					t.Fatalf("race %d: the withdrawal got %d, the approval %d", i, withdrawal, approval)
				}
				if red := len(setup.inForce(p)) > 0; red != (approval == http.StatusOK) {
					t.Fatalf("race %d: the approval got %d, and restricted is %t", i, approval, red)
				}
			}
		})
	}
}

// hooked calls a function before each write; an error is the write's.
type hooked struct {
	machine.Proposer
	before func() error
}

func (h *hooked) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	if err := h.before(); err != nil {
		return machine.Receipt{}, err
	}
	return h.Proposer.Propose(ctx, shard, p)
}

func (h *hooked) Claim(ctx context.Context, key, body [16]byte) error {
	if err := h.before(); err != nil {
		return err
	}
	return h.Proposer.Claim(ctx, key, body)
}

// dying is a display that commits one write, and no other.
func (g *gate) dying() *gate {
	writes := 0
	return g.peer(func(c *Config) {
		c.Proposer = &hooked{Proposer: g.proposer, before: func() error {
			if writes++; writes > 1 {
				return problem.New(problem.Unavailable, "the process is gone", "ask another")
			}
			return nil
		}}
	})
}

// Goal: what was approved comes into force although the process that took the approval does
// nothing more: by another of its carrier, by the other carrier, or by a repeat.
func TestApprovedRowsOutliveTheirProcess(t *testing.T) {
	for name, finish := range map[string]func(g *gate, id string) *gate{
		"its carrier": func(g *gate, _ string) *gate { reconcile(g); return g },
		"a repeat":    func(g *gate, id string) *gate { g.mustDecide(first, id, false); return g },
		"the other carrier": func(g *gate, _ string) *gate {
			other := g.otherCarrier()
			exchange(g, other)
			g.clock.Advance(time.Minute)
			reconcile(other)
			return other
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), identity.Person{1, 1}
			id := g.propose("/v1/restrictions", contactJSON(p, ""))
			if _, said := g.dying().decide(first, id, false); !strings.Contains(said, "unknown_outcome") || len(g.inForce(p)) != 0 {
				t.Fatalf("the process did not die in between: %s", said)
			}
			if status, said := g.decide(maker, id, true); status != http.StatusNotFound || !strings.Contains(said, "@li approved it") || !strings.Contains(said, `"cause":"proposal_ended"`) {
				t.Errorf("a withdrawal after the approval: %d %s", status, said)
			}
			at := finish(g, id)
			if held, waits := at.inForce(p), at.waiting(); len(held) != 1 || len(waits) != 0 {
				t.Errorf("in force %v, waiting %v", held, waits)
			}
			before := len(at.proposer.Blocks(approvals.Shard))
			if reconcile(at); len(at.proposer.Blocks(approvals.Shard)) != before {
				t.Error("it is completed again")
			}
		})
	}
}

// Goal: two people who approve one proposal on both sides of a cut make one restriction, which a
// release under either side's id ends.
func TestTwoApprovalsAcrossACutMakeOneRestriction(t *testing.T) {
	for side := range 2 {
		a, p := newGate(t), identity.Person{1, 1}
		b := a.otherCarrier()
		id := a.propose("/v1/restrictions", contactJSON(p, ""))
		exchange(a, b)
		a.mustDecide(first, id, false)
		b.mustDecide(second, id, false)
		named := slices.Concat(a.inForce(p), b.inForce(p))[side]
		exchange(a, b)
		reconcile(a, b)
		if held := a.inForce(p); len(held) != 1 || len(a.conflicts()) != 0 {
			t.Fatalf("in force: %v", held)
		}
		a.mustDecide(first, a.propose("/v1/releases", liftJSON(p, named)), false)
		if held := a.inForce(p); len(held) != 0 {
			t.Errorf("after the release of %s: %v", named, held)
		}
	}
}

func liftJSON(p identity.Person, restriction string) string {
	return fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"wrong seat","evidence":"ticket","source":"520103"}`, p, restriction)
}

func (g *gate) conflicts() []tasks.Answer {
	g.t.Helper()
	var owed struct{ Tasks []tasks.Answer }
	g.getAs(maker, "/v1/tasks?division=520103&kind=conflict", &owed)
	return owed.Tasks
}

// Goal: where one carrier takes an approval and the other a withdrawal, the person ends up
// restricted, once, whichever way the proposal went; and the office has a task until it is done.
func TestAnApprovalAgainstAWithdrawalLeavesNobodyGreen(t *testing.T) {
	p := identity.Person{1, 1}
	for name, propose := range map[string]func(*gate) string{
		"a restriction": func(g *gate) string { return g.propose("/v1/restrictions", contactJSON(p, "")) },
		"a list":        func(g *gate) string { g.waitingList("G1", p); return g.waiting()[0] },
		"a release": func(g *gate) string {
			g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1"`)), false)
			return g.propose("/v1/releases", liftJSON(p, g.inForce(p)[0]))
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newGate(t)
			b, id := a.otherCarrier(), propose(a)
			exchange(a, b)
			a.mustDecide(maker, id, true)
			b.mustDecide(first, id, false)
			exchange(a, b)
			reconcile(a, b)
			exchange(a, b)
			for _, g := range []*gate{a, b} {
				if held, tasks := g.inForce(p), g.conflicts(); len(held) != 1 || len(tasks) != 1 || tasks[0].Proposal != id {
					t.Fatalf("%s: in force %v, tasks %+v", g.api.Carrier, held, tasks)
				}
			}
			if _, said, _ := a.as(maker, "GET", "/v1/approvals?proposal="+id, ""); !strings.Contains(said, `"approved_by":"@li","withdrawn_by":"@zhang"`) || len(a.waiting()) != 0 {
				t.Errorf("the proposal: %s", said)
			}
			acts := fmt.Sprintf(`{"rows":[{"task":%[1]q,"act":"claimed"},{"task":%[1]q,"act":"done"}]}`, a.conflicts()[0].Task)
			if _, said, _ := a.as(caller("wu", "520102", access.Officer), "POST", "/v1/tasks/batch", acts); !strings.Contains(said, "scope_forbidden") {
				t.Errorf("another county: %s", said)
			}
			if _, said, _ := a.as(maker, "POST", "/v1/tasks/batch", acts); !strings.Contains(said, `"accepted":2`) || len(a.conflicts()) != 0 {
				t.Errorf("done: %s", said)
			}
		})
	}
}

// Goal: a list is approved as a proposal is, by the same people, and only as it was seen.
func TestAListWaitsAmongTheProposals(t *testing.T) {
	g, p, late := newGate(t), identity.Person{1, 1}, identity.Person{1, 2}
	if g.waitingList("G1"); len(g.waiting()) != 0 {
		t.Error("an empty list waits")
	}
	g.waitingList("G1", p)
	seen := g.waiting()[0]
	for code, c := range map[string]access.Caller{"own_proposal": caller("zhang", "520103", access.Approver), "scope_forbidden": caller("wu", "520102", access.Approver), "role_forbidden": caller("wu", "520103", access.Officer)} {
		if _, said := g.decide(c, seen, false); !strings.Contains(said, code) {
			t.Errorf("want %s: %s", code, said)
		}
	}
	g.waitingList("G1", late)
	if _, said := g.decide(first, seen, false); !strings.Contains(said, rest.CodeRowsDiffer) || len(g.inForce(p)) != 0 {
		t.Fatalf("a row came after the approver looked: %s", said)
	}
	g.mustDecide(first, g.waiting()[0], false)
	if len(g.inForce(p)) != 1 || len(g.inForce(late)) != 1 || len(g.waiting()) != 0 {
		t.Error("the list is not in force, or waits still")
	}
}

func TestAProposalIsJudgedWhenItIsMade(t *testing.T) {
	g := newGate(t)
	bad := strings.Replace(contactJSON(identity.Person{1, 1}, ""), "seat 12", "", 1)
	if status, said, _ := g.as(maker, "POST", "/v1/restrictions", bad); status != http.StatusUnprocessableEntity || !strings.Contains(said, rules.CodeText) || len(g.waiting()) != 0 {
		t.Errorf("no evidence: %d %s", status, said)
	}
	_, said, head := g.as(maker, "POST", "/v1/restrictions/batch", `{"rows":[`+bad+","+contactJSON(identity.Person{1, 2}, "")+"]}")
	var shown struct{ Proposals []struct{ Count int } }
	if g.getAs(first, head.Get("Location"), &shown); !strings.Contains(said, `"accepted":1`) || !strings.Contains(said, `"rejected":1`) || shown.Proposals[0].Count != 1 {
		t.Errorf("a batch: %s, %+v", said, shown)
	}
}

func TestARequestThatIsSentAgain(t *testing.T) {
	g, body := newGate(t), contactJSON(identity.Person{1, 1}, `,"at":"2022-03-01T11:00:00Z","from":"2022-03-01T11:00:00Z"`)
	id := g.propose("/v1/restrictions", body)
	if again := g.propose("/v1/restrictions", body); again != id {
		t.Errorf("while it waits it is %s, then %s", id, again)
	}
	g.mustDecide(maker, id, true)
	next := g.propose("/v1/restrictions", body)
	if waits := g.waiting(); next == id || !slices.Equal(waits, []string{next}) {
		t.Fatalf("after %s was withdrawn it is %s, and %v wait", id, next, waits)
	}
	g.mustDecide(first, next, false)
	if _, said, _ := g.as(maker, "POST", "/v1/restrictions", body); !strings.Contains(said, `"duplicate":1`) || len(g.waiting()) != 0 {
		t.Errorf("after its approval: %s", said)
	}
}

// Goal: no row is said to wait, or to be held, that the proposal of the first try left out.
func TestARepeatWithARowThatIsGoodByNow(t *testing.T) {
	for _, approved := range []bool{false, true} {
		g, early := newGate(t), identity.Person{1, 2}
		at := fmt.Sprintf(`,"at":%q`, g.clock.Now().Add(rules.Skew+time.Minute).Format(time.RFC3339))
		send := func() (id, said string) {
			_, said, head := g.as(maker, "POST", "/v1/restrictions/batch", `{"rows":[`+contactJSON(identity.Person{1, 1}, "")+","+contactJSON(early, at)+"]}", "train-12")
			_, id, _ = strings.Cut(head.Get("Location"), "proposal=")
			return id, said
		}
		id, said := send()
		if !strings.Contains(said, `"rejected":1`) {
			t.Fatalf("the first try: %s", said)
		}
		if approved {
			g.mustDecide(first, id, false)
		}
		g.clock.Advance(rules.Skew + 2*time.Minute)
		id, _ = send()
		if again, _ := send(); again != id {
			t.Errorf("the third try is %s, the second %s", again, id)
		}
		if g.mustDecide(first, id, false); len(g.inForce(early)) != 1 {
			t.Errorf("approved before: %t: the row is lost", approved)
		}
	}
}

// Goal: what a request has committed does not stand against its own repeat.
func TestARepeatOfAnApprovedRuleSetIsADuplicate(t *testing.T) {
	g := newGate(t)
	body := strings.Replace(ruleSetJSON(t), `"operator":"n17",`, "", 1)
	send := func(key string) (int, string, http.Header) {
		return g.as(caller("zhao", "", access.Operator), "POST", "/v1/rule-sets", body, key)
	}
	_, said, head := send("edition-1")
	_, id, _ := strings.Cut(head.Get("Location"), "proposal=")
	if !strings.Contains(said, "the role operator") || !strings.Contains(said, id+" --rules") {
		t.Errorf("who approves a rule set: %s", said)
	}
	g.mustDecide(caller("qian", "", access.Operator), id, false)
	g.clock.Advance(time.Second)
	if status, said, _ := send("edition-1"); status != http.StatusOK || !strings.Contains(said, `"duplicate":1`) || len(g.waiting()) != 0 {
		t.Errorf("under its key: %d %s", status, said)
	}
	if _, said, _ := send("another"); !strings.Contains(said, rules.CodeVersionTaken) {
		t.Errorf("under another key: %s", said)
	}
}

// Goal: who repeats an approval whose answer was lost learns that rows were refused.
func TestRowsThatAJobCouldNotCommitAreTold(t *testing.T) {
	g, p := newGate(t), identity.Person{1, 1}
	g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(p, "")), false)
	_, _, head := g.as(maker, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"another seat"}`, p))
	_, appeal, _ := strings.Cut(head.Get("Location"), "#")
	path, answer := "/v1/appeals/"+appeal+"/answer", `{"person":%q,"outcome":%q,"reason":"ticket","source":"520103"}`
	id := g.propose(path, fmt.Sprintf(answer, p, "accepted"))
	if status, said, _ := g.as(maker, "POST", path, fmt.Sprintf(answer, p, "refused")); status != http.StatusOK {
		t.Fatal(said)
	}
	g.dying().decide(first, id, false)
	reconcile(g)
	if _, said := g.decide(first, id, false); !strings.Contains(said, "of its 2 rows were refused") {
		t.Errorf("the repeat: %s", said)
	}
}

// replicating says of every write that the other carrier holds it.
type replicating struct{ machine.Proposer }

func (replicating) Await(context.Context, machine.Receipt, machine.Level) machine.Level {
	return machine.Replicated
}

// Goal: a withdrawal is not answered 200 where the other carrier has taken an approval, and
// can be asked.
func TestAWithdrawalThatCameTooLateSaysSo(t *testing.T) {
	p := identity.Person{1, 1}
	asProposal := func(id string) (path, body string) {
		return "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"withdraw":true}`, id)
	}
	for name, propose := range map[string]func(*gate) (path, body string){
		"a restriction": func(g *gate) (string, string) { return asProposal(g.propose("/v1/restrictions", contactJSON(p, ""))) },
		"a list":        func(g *gate) (string, string) { g.waitingList("G1", p); return asProposal(g.waiting()[0]) },
		"a list, by its own route": func(g *gate) (string, string) {
			return "/v1/lists/" + g.waitingList("G1", p) + "/withdrawal", `{"reason":"wrong train"}`
		},
	} {
		a := newGate(t)
		b := a.otherCarrier()
		path, body := propose(a)
		id := a.waiting()[0]
		exchange(a, b)
		b.mustDecide(first, id, false)
		linked := a.peer(func(c *Config) {
			c.Others = func(int) (time.Time, bool) { return a.clock.Now(), true }
			c.Proposer, c.Sync = replicating{a.proposer}, func(context.Context, int) bool { exchange(a, b); return true }
		})
		if status, said, _ := linked.as(maker, "POST", path, body); status != http.StatusConflict || !strings.Contains(said, "@li approved") {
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
		propose func(*gate) (path, body string)
		repeats bool
	}{
		"a restriction": {func(g *gate) (string, string) { return asProposal(g.propose("/v1/restrictions", contactJSON(p, ""))) }, true},
		"a list":        {func(g *gate) (string, string) { g.waitingList("G1", p); return asProposal(g.waiting()[0]) }, true},
		"a list, by its own route": {func(g *gate) (string, string) {
			return "/v1/lists/" + g.waitingList("G1", p) + "/withdrawal", `{"reason":"wrong train"}`
		}, true},
		"a person on a list": {func(g *gate) (string, string) {
			return "/v1/lists/" + g.waitingList("G1", p) + "/rows/withdrawal", fmt.Sprintf(`{"person":%q}`, p)
		}, false},
	} {
		for _, cutFirst := range []bool{false, true} {
			for _, approved := range []bool{false, true} {
				a := newGate(t)
				b := a.otherCarrier()
				path, body := c.propose(a)
				id := a.waiting()[0]
				if exchange(a, b); approved {
					b.mustDecide(first, id, false)
				}
				linked := func(c *Config) { c.Others = func(int) (time.Time, bool) { return a.clock.Now(), true } }
				if cutFirst {
					if status, said, _ := a.peer(linked).as(maker, "POST", path, body, "k"); status != http.StatusOK || !strings.Contains(said, `"code":"unconfirmed"`) {
						t.Errorf("%s, cut apart: %d %s", name, status, said)
					}
					if !c.repeats {
						continue
					}
				}
				status, said, _ := a.peer(func(c *Config) {
					linked(c)
					c.Proposer, c.Sync = replicating{a.proposer}, func(context.Context, int) bool { exchange(a, b); return true }
				}).as(maker, "POST", path, body, "k")
				if (status != http.StatusOK) != approved || strings.Contains(said, "unconfirmed") {
					t.Errorf("%s, in touch; a repeat %t, approved %t: %d %s", name, cutFirst, approved, status, said)
				}
			}
		}
	}
}

// Goal: a program that assembles a display with the names of release 0.2 takes proposals.
func TestProposalsOverTheMachinesOfFactory(t *testing.T) {
	g, p := newGate(t), identity.Person{1, 1}
	old := g.peer(func(c *Config) {
		replica := machinetest.NewProposer(g.proposer.Shards(), rules.Factory(c.Cache))
		replica.Now = g.proposer.Now
		c.Proposer, c.Version = replica, nil
	})
	if old.mustDecide(first, old.propose("/v1/restrictions", contactJSON(p, "")), false); len(old.inForce(p)) != 1 {
		t.Error("it is not in force")
	}
}

// counting counts the keys that views hand out.
type counting struct {
	machine.Proposer
	keys *int
}

type countingView struct {
	machine.View
	keys *int
}

func (c counting) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := c.Proposer.View(ctx, shard, linearizable)
	return countingView{v, c.keys}, err
}

func (v countingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool { *v.keys++; return fn(key, value) })
}

// Goal: proposals and lists that have ended cost nothing to whoever asks what waits.
func TestWhatHasEndedIsNotRead(t *testing.T) {
	g, keys := newGate(t), 0
	reader := g.peer(func(c *Config) { c.Proposer = counting{g.proposer, &keys} })
	expired := g.propose("/v1/restrictions", contactJSON(identity.Person{2, 0}, ""))
	g.clock.Advance(7 * 24 * time.Hour)
	if status, said := g.decide(first, expired, false); status != http.StatusNotFound || !strings.Contains(said, "seven days") {
		t.Errorf("after seven days: %d %s", status, said)
	}
	for i := range 10 {
		g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(identity.Person{1, byte(i)}, "")), i%2 == 0)
		g.waitingList(fmt.Sprint(i), identity.Person{3, byte(i)})
		g.mustDecide(first, g.waiting()[0], i%2 == 0)
	}
	for range 3 { // the lists are read until their last change is surely seen
		keys = 0
		g.clock.Advance(time.Second)
		if waits := reader.waiting(); len(waits) != 0 {
			t.Fatalf("%v wait", waits)
		}
	}
	if keys != 0 {
		t.Errorf("%d keys were read", keys)
	}
}

func TestFactsDoNotShowWhatIsOnlyProposed(t *testing.T) {
	g, p := newGate(t), identity.Person{1, 2, 3, 4, 5, 6, 7, 8}
	g.propose("/v1/restrictions", contactJSON(p, ""))
	blocks := slices.Concat(g.proposer.Blocks(0), g.proposer.Blocks(1))
	if len(blocks) != 1 || bytes.Contains(blocks[0].Body, p[:8]) || bytes.Contains(blocks[0].Body, []byte("seat 12")) {
		t.Errorf("the facts: %v", blocks)
	}
}

// withFile is a display that starts with a file of proposals, as release 0.2 leaves it.
func (g *gate) withFile(lines []byte, change func(*Config)) (_ *gate, file string) {
	g.t.Helper()
	file, p := filepath.Join(g.t.TempDir(), "proposals"), NewProposals()
	err := os.WriteFile(file, lines, 0o600)
	if err == nil {
		p.Lines, err = gossip.Open(gossip.Config{Name: "p", File: file, Clock: g.clock, Take: p.Take})
	}
	if err != nil {
		g.t.Fatal(err)
	}
	g.t.Cleanup(func() { _ = p.Lines.Close() })
	return g.peer(func(c *Config) { c.Proposals = p; change(c) }), file
}

// sample reads a file that release 0.2 wrote: restrictions of the persons {1, 1} to {4, 4}, of
// which the third was approved and the fourth withdrawn; or its answer to GET /v1/approvals.
func sample(t *testing.T, suffix string) []byte {
	t.Helper()
	raw, err := os.ReadFile("testdata/proposals-0.2" + suffix)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// Goal: what waited in release 0.2 is shown as it was, before and after the upgrade is finished,
// and is approved at a display that never had the file.
func TestProposalsOfRelease02AreCarriedOver(t *testing.T) {
	fresh := newGate(t)
	same := func(g *gate, when string) {
		t.Helper()
		type proposal struct { // all that release 0.2 shows of these
			Proposal, By, At, Until string
			Scopes                  []string
			Count                   int
			Facts                   []struct{ Kind, Person, Level, Reason, Evidence, From, Until string }
		}
		var got, want struct{ Proposals []proposal }
		g.getAs(first, "/v1/approvals", &got)
		order := func(a, b proposal) int { return strings.Compare(a.Proposal, b.Proposal) } // they were made at one moment
		if json.Unmarshal(sample(t, ".json"), &want) != nil || len(want.Proposals) != 2 ||
			!reflect.DeepEqual(slices.SortedFunc(slices.Values(got.Proposals), order), slices.SortedFunc(slices.Values(want.Proposals), order)) {
			t.Fatalf("%s: %+v, want %+v", when, got.Proposals, want.Proposals)
		}
	}
	before, _ := fresh.withFile(sample(t, ""), unfinished)
	reconcile(before)
	if same(before, "before the finish"); len(fresh.proposer.Blocks(approvals.Shard)) != 0 {
		t.Fatal("a fact was made that release 0.2 does not know")
	}
	// A display that missed the two ends carries over all four. One that has them mends that.
	unaware := slices.DeleteFunc(slices.Collect(bytes.Lines(sample(t, ""))), func(l []byte) bool { return bytes.Contains(l, []byte(`"ended"`)) })
	stale, _ := fresh.withFile(bytes.Join(unaware, nil), func(*Config) {})
	after, _ := fresh.withFile(sample(t, ""), func(*Config) {})
	reconcile(stale)
	same(after, "after the finish")
	reconcile(after, stale)
	same(fresh, "without the file")
	for _, id := range fresh.waiting() {
		fresh.mustDecide(first, id, false)
	}
	reconcile(after, stale)
	for n, want := range map[byte]int{1: 1, 2: 1, 4: 0} {
		if held := fresh.inForce(identity.Person{n, n}); len(held) != want {
			t.Errorf("person %d is under %v", n, held)
		}
	}
	if waits := stale.waiting(); len(waits) != 0 {
		t.Errorf("%v wait again", waits)
	}
}

// Goal: until the upgrade is finished a proposal is the very line that release 0.2 writes, so
// that release approves it, beside this one or after going back.
func TestProposalsStayInTheFormOfRelease02UntilTheFinish(t *testing.T) {
	g, file := newGate(t).withFile(nil, unfinished)
	g.propose("/v1/restrictions", strings.Replace(contactJSON(identity.Person{1, 1}, `,"scope":"520103"`), "seat 12", "train G1, seat 1", 1))
	want, _, _ := bytes.Cut(sample(t, ""), []byte("\n"))
	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(bytes.TrimSpace(got), want) {
		t.Errorf("the line is %s (%v), want %s", got, err, want)
	}
}

func TestWhatWaitsComesInPages(t *testing.T) {
	var lines []byte
	one, _, _ := bytes.Cut(sample(t, ""), []byte("\n"))
	for i := range 501 {
		lines = append(append(lines, bytes.Replace(one, []byte(`"q_`), fmt.Appendf(nil, `"q_%03d`, i), 1)...), '\n')
	}
	g, _ := newGate(t).withFile(lines, unfinished)
	var page struct{ Proposals []struct{} }
	g.getAs(first, "/v1/approvals", &page)
	if all := g.waiting(); len(page.Proposals) != 500 || len(slices.Compact(all)) != 501 || len(all) != 501 {
		t.Errorf("%d on the first page, %d in all", len(page.Proposals), len(all))
	}
}

func releasesJSON(people ...identity.Person) string {
	var rows []string
	for _, p := range people {
		rows = append(rows, fmt.Sprintf(`{"person":%q,"reason":"wrong seat","evidence":"ticket","source":"520103"}`, p))
	}
	return `{"rows":[` + strings.Join(rows, ",") + "]}"
}

// inBothForms runs a test with proposals as facts, and as the lines of an unfinished upgrade.
func inBothForms(t *testing.T, test func(t *testing.T, g *gate)) {
	t.Run("facts", func(t *testing.T) { test(t, newGate(t)) })
	t.Run("lines", func(t *testing.T) {
		g, _ := newGate(t).withFile(nil, unfinished)
		test(t, g)
	})
}

func TestARepeatWithAnotherGoodRow(t *testing.T) {
	inBothForms(t, func(t *testing.T, g *gate) {
		one, other := identity.Person{1}, identity.Person{2}
		for _, p := range []identity.Person{one, other} {
			g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(p, "")), false)
			_, said, head := g.as(maker, "POST", "/v1/releases/batch", releasesJSON(one, other), "train-12")
			_, id, waits := strings.Cut(head.Get("Location"), "proposal=")
			if !waits {
				t.Fatalf("the release of %s does not wait: %s", p, said)
			}
			if g.mustDecide(first, id, false); len(g.inForce(p)) != 0 {
				t.Errorf("%s is still restricted", p)
			}
		}
	})
}

func TestARestrictionWhoseReferenceWasClosedWhileItWaited(t *testing.T) {
	inBothForms(t, func(t *testing.T, g *gate) {
		p := identity.Person{1}
		g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1"`)), false)
		longer := g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1","until":"2022-05-01T00:00:00Z"`))
		g.mustDecide(first, g.propose("/v1/releases/batch", releasesJSON(p)), false)
		for _, try := range []string{"approved", "repeated"} {
			_, said, _ := g.as(first, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, longer), "approval-1")
			if !strings.Contains(said, `"rejected":1`) || !strings.Contains(said, rest.Explain(rest.CodeReferenceClosed).Message) || len(g.inForce(p)) != 0 {
				t.Errorf("%s: %s; in force: %v", try, said, g.inForce(p))
			}
		}
	})
}

func TestARestrictionThatWasOvertakenWhileItWaited(t *testing.T) {
	g, p := newGate(t), identity.Person{1}
	red := g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1","level":"red"`))
	g.clock.Advance(time.Second)
	orange := g.propose("/v1/restrictions", contactJSON(p, `,"reference":"G1","level":"orange"`))
	for _, id := range []string{orange, red} {
		_, said := g.decide(first, id, false)
		if !strings.Contains(said, `"accepted":1`) || strings.Contains(said, rest.Explain(rules.CodeReplaced).Message) != (id == red) {
			t.Errorf("overtaken: %t: %s", id == red, said)
		}
	}
}

func TestAnApprovedReleaseMissesOnlyWhatIsNotHere(t *testing.T) {
	g, p := newGate(t), identity.Person{1}
	g.waitingList("G1", p)
	g.mustDecide(first, g.waiting()[0], false)
	for _, c := range []struct {
		restriction string
		missing     bool
	}{{"f_" + strings.Repeat("a", 26), true}, {g.inForce(p)[0], false}} {
		_, said := g.decide(caller("qian", "", access.Approver), g.proposeAs(provincial, "/v1/releases", liftJSON(p, c.restriction)), false)
		if !strings.Contains(said, `"accepted":1`) || strings.Contains(said, rules.CodeNotHereYet) != c.missing {
			t.Errorf("missing: %t: %s", c.missing, said)
		}
	}
}
