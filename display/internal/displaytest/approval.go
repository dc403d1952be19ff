package displaytest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/api"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/store/forget"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/jsondiff"
	pb "qianma/middle-store/middlestorepb"
)

var (
	Neighbour         = Caller("wu", "520102", access.Officer)
	NeighbourApprover = Caller("zhou", "520102", access.Approver)
	City              = Caller("sun", "520100", access.Officer)
	CityApprover      = Caller("feng", "520100", access.Approver)
	RuleService       = Caller("rules-1", "", access.RuleService)
)

// ShownProposal is an answer of GET /v1/approvals/{proposal}, with the rows of all pages.
type ShownProposal struct {
	Proposal, State, Reason, Next string
	Totals                        []preview.Total
	Rejected                      int
	Facts                         []struct {
		Kind, Person, Name, Number, Rejected string
		From                                 string `json:"colour_from"`
		To                                   string `json:"colour_to"`
		OtherTo                              string `json:"other_colour_to"`
		OtherLevel                           string `json:"other_level_to"`
		Marks                                []string
		Lifts                                []struct{ Reason string }
		Changes                              []jsondiff.Change
	}
	RefusedBy  string `json:"refused_by"`
	MayApprove bool   `json:"may_approve"`
}

// Proposal reads a proposal as c, with the rows of all its pages.
func (g *Enforced) Proposal(c access.Caller, id string) (p ShownProposal) {
	g.T.Helper()
	g.GetAs(c, "/v1/approvals/"+id, &p)
	for p.Next != "" {
		var page ShownProposal
		g.GetAs(c, "/v1/approvals/"+id+"?after="+p.Next, &page)
		p.Facts, p.Next = append(p.Facts, page.Facts...), page.Next
	}
	return p
}

func (g *Enforced) Listed(c access.Caller, query string) []ShownProposal {
	g.T.Helper()
	var page struct{ Proposals []ShownProposal }
	g.GetAs(c, "/v1/approvals"+query, &page)
	return page.Proposals
}

// Answers posts body as c, and reports an error unless the response contains want.
func (g *Enforced) Answers(c access.Caller, path, body, want string) {
	g.T.Helper()
	if status, said, _ := g.As(c, "POST", path, body); !strings.Contains(said, want) {
		g.T.Errorf("%s at %s with %s: %d %s; want %s", c.Principal, path, body, status, said, want)
	}
}

// Restrict proposes and approves a close contact's restriction. more holds further JSON members, each after a comma.
func (g *Enforced) Restrict(p identity.Person, more string) {
	g.T.Helper()
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, more)), false)
}

func Resident(number string) string { return fmt.Sprintf(`{"kind":"resident","number":%q}`, number) }

// Residents' numbers of the counties 520103 and 520102.
const (
	NumberHere    = "520103199001010012"
	NumberNextTo  = "520102199001010010"
	ScopeRefusal  = "scope_forbidden"
	AwaitsSomeone = "awaits_approval"
)

func (g *Enforced) PersonOf(number string) identity.Person {
	return g.API.Hasher.Person(identity.Document{Kind: identity.Resident, Number: number})
}

// RulesJSON returns a request that publishes a rule set with a version and start. change has old, new pairs to replace.
func RulesJSON(t *testing.T, version int, from time.Time, change ...string) string {
	return strings.NewReplacer(`"version": 1`, fmt.Sprintf(`"version": %d`, version), "2022-03-01T12:00:05Z", from.UTC().Format(time.RFC3339)).Replace(RuleSetJSON(t, change...))
}

// UnderOneKey posts body under a fixed idempotency key, and returns the id of the proposal that it made, or "".
func (g *Enforced) UnderOneKey(c access.Caller, path, body, want string) string {
	g.T.Helper()
	_, said, header := g.As(c, http.MethodPost, path, body, "case-7")
	if !strings.Contains(said, want) {
		g.T.Fatalf("%s by %s: %s, want %s", path, c.Principal, said, want)
	}
	g.Later(time.Second)
	_, id, _ := strings.Cut(header.Get("Location"), "proposal=")
	return id
}

// Hooked is a Proposer that calls Before ahead of each write. If Before fails, the write fails.
type Hooked struct {
	machine.Proposer
	Before func() error
}

func (h *Hooked) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	if err := h.Before(); err != nil {
		return machine.Receipt{}, err
	}
	return h.Proposer.Propose(ctx, shard, p)
}

func (h *Hooked) Claim(ctx context.Context, key, body [16]byte) error {
	if err := h.Before(); err != nil {
		return err
	}
	return h.Proposer.Claim(ctx, key, body)
}

// Dying returns another display whose first write succeeds, and whose later writes fail.
func (g *Enforced) Dying() *Enforced {
	writes := 0
	return g.Peer(func(c *api.Config) {
		c.Proposer = &Hooked{Proposer: g.Proposer, Before: func() error {
			if writes++; writes > 1 {
				return problem.New(problem.Unavailable, "the process is gone", "ask another")
			}
			return nil
		}}
	})
}

func ReleasesJSON(people ...identity.Person) string {
	var rows []string
	for _, p := range people {
		rows = append(rows, fmt.Sprintf(`{"person":%q,"reason":"wrong seat","evidence":"ticket","source":"520103"}`, p))
	}
	return `{"rows":[` + strings.Join(rows, ",") + "]}"
}

// WithFile is a display that starts with a file of proposals, as release 0.2 leaves it.
func (g *Enforced) WithFile(lines []byte, change func(*api.Config)) (_ *Enforced, file string) {
	g.T.Helper()
	file = filepath.Join(memoryDir(g.T), "proposals")
	if err := os.WriteFile(file, lines, 0o600); err != nil {
		g.T.Fatal(err)
	}
	return g.Peer(func(c *api.Config) { c.LegacyProposals = file; change(c) }), file
}

var (
	Maker  = Caller("zhang", "520103", access.Officer)
	First  = Caller("li", "520103", access.Approver)
	Second = Caller("wang", "520103", access.Approver)

	Provincial = Caller("zhao", "520000", access.Officer)
)

// Peer returns another display with the same secrets. It shares the replica, unless change sets another Proposer.
func (g *Enforced) Peer(change func(*api.Config)) *Enforced {
	g.T.Helper()
	h, c := *g.Display, g.API.Config
	change(&c)
	h.API = api.New(c)
	if p, ok := c.Proposer.(*machinetest.Proposer); ok {
		h.Proposer = p
	}
	server, err := web.New(web.Config{Addr: "127.0.0.1:0", Guard: g.Guard, Hosts: []string{"example.com"}, Clock: g.Clock})
	if err != nil {
		g.T.Fatal(err)
	}
	h.API.Register(server)
	g.T.Cleanup(func() { _, _ = server.Close(context.Background()), h.API.Close() })
	return &Enforced{Display: &h, Keys: g.Keys, Guard: g.Guard, Server: server}
}

// OtherCarrier returns a display with its own replica, which gets this display's facts only through Exchange.
func (g *Enforced) OtherCarrier() *Enforced {
	return g.Peer(func(c *api.Config) {
		c.Carrier, c.Cache = "mobile", api.NewCache(0, 0)
		p := machinetest.NewProposer(g.Proposer.Shards(), func(int) machine.Machine {
			m := forget.New(Static.Kinds, c.Cache).Keyed(c.Hasher)
			m.UseRules(m.RulesNewest())
			return m
		})
		p.Now, p.Origin = g.Proposer.Now, fact.Origin{Carrier: "mobile", Subsystem: "display", Incarnation: 1}
		c.Proposer = p
	})
}

// Exchange gives two carriers each other's facts, and checks that they then hold the same.
func Exchange(a, b *Enforced) {
	a.T.Helper()
	for shard := range a.Proposer.Shards() {
		if a.Proposer.Ingest(shard, b.Proposer.Blocks(shard)) != nil || b.Proposer.Ingest(shard, a.Proposer.Blocks(shard)) != nil {
			a.T.Fatal("a block is damaged")
		}
		if key := a.Proposer.State(shard).Diff(b.Proposer.State(shard)); key != "" {
			a.T.Fatalf("the carriers differ at key %x", key)
		}
	}
}

// Reconcile advances the clock by three seconds, and runs each display's job that finishes approved proposals.
func Reconcile(displays ...*Enforced) {
	displays[0].Clock.Advance(3 * time.Second)
	for _, g := range displays {
		g.T.Helper()
		if err := g.Pass("approvals"); err != nil {
			g.T.Fatal(err)
		}
	}
}

func ContactJSON(p identity.Person, more string) string {
	return fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"seat 12","source":"520103"%s}`, p, more)
}

// Propose sends a request that has to wait, and returns the proposal's id.
func (g *Enforced) Propose(path, body string) string {
	g.T.Helper()
	return g.ProposeAs(Maker, path, body)
}

func (g *Enforced) ProposeAs(c access.Caller, path, body string) string {
	g.T.Helper()
	status, said, head := g.As(c, "POST", path, body)
	_, id, waits := strings.Cut(head.Get("Location"), "proposal=")
	if status != http.StatusOK || !waits {
		g.T.Fatalf("%s: %d %s", path, status, said)
	}
	return id
}

func (g *Enforced) Decide(c access.Caller, id string, withdraw bool) (int, string) {
	status, said, _ := g.As(c, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"withdraw":%t}`, id, withdraw))
	return status, said
}

func (g *Enforced) MustDecide(c access.Caller, id string, withdraw bool) {
	g.T.Helper()
	if status, said := g.Decide(c, id, withdraw); status != http.StatusOK || !strings.Contains(said, `"rejected":0`) {
		g.T.Fatalf("%s decides on %s: %d %s", c.Principal, id, status, said)
	}
}

func (g *Enforced) GetAs(c access.Caller, path string, into any) {
	g.T.Helper()
	if status, said, _ := g.As(c, "GET", path, ""); status != http.StatusOK || json.Unmarshal([]byte(said), into) != nil {
		g.T.Fatalf("%s: %d %s", path, status, said)
	}
}

// Waiting returns the ids of all waiting proposals, from all pages.
func (g *Enforced) Waiting() (ids []string) {
	g.T.Helper()
	for after := ""; ; {
		var page struct {
			Proposals []struct{ Proposal string }
			Next      string
		}
		g.GetAs(First, "/v1/approvals?after="+after, &page)
		for _, p := range page.Proposals {
			ids = append(ids, p.Proposal)
		}
		if after = page.Next; after == "" {
			return ids
		}
	}
}

// InForce returns the ids of a person's restrictions in force.
func (g *Enforced) InForce(p identity.Person) (ids []string) {
	g.T.Helper()
	var held struct{ Restrictions []struct{ ID, State string } }
	g.GetAs(First, "/v1/restrictions?person="+p.String(), &held)
	for _, r := range held.Restrictions {
		if r.State == "in_force" {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// WaitingList opens a list with some people on it.
func (g *Enforced) WaitingList(reference string, people ...identity.Person) (list string) {
	g.T.Helper()
	_, _, head := g.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":%q,"reason":"close_contact","title":"train","territory":"520103"}`, reference))
	list = strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	for _, p := range people {
		if _, said, _ := g.As(Maker, "POST", "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{"list":%q,"person":%q}]}`, list, p)); !strings.Contains(said, `"accepted":1`) {
			g.T.Fatalf("a row: %s", said)
		}
	}
	return list
}

// Unfinished configures a display as it runs until the upgrade from release 0.2 is finished.
func Unfinished(c *api.Config) { c.Version = func(int) uint32 { return rules.New(nil).RulesNewest() } }

func LiftJSON(p identity.Person, restriction string) string {
	return fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"wrong seat","evidence":"ticket","source":"520103"}`, p, restriction)
}

var SwabbedAt = Now.Add(-time.Hour)

// Swab gives a person one test of their own, swabbed in 520103.
func (h *Display) Swab(p identity.Person, outcome pb.Outcome) {
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: outcome, SampledAt: SwabbedAt.UnixMilli()}}})
	h.Later(time.Second)
}

func (h *Display) Positive(p identity.Person) { h.Swab(p, pb.OutcomePositive) }

func DischargeJSON(p identity.Person, tube string, at time.Time) string {
	return fmt.Sprintf(`{"person":%q,"tube":%q,"sampled_at":%q,"evidence":"form 9"}`, p, tube, at.Format(time.RFC3339))
}

// Approves approves a proposal. The response must contain want, and the stored proposal its count of rejected rows.
func (g *Enforced) Approves(id, want string) {
	g.T.Helper()
	said := g.Told(First, "/v1/approvals", want, `{"proposal":%q}`, id)
	if strings.Contains(said, `"rejected":`) {
		if kept := g.Proposal(First, id).Rejected; !strings.Contains(said, fmt.Sprintf(`"rejected":%d,`, kept)) {
			g.T.Errorf("%d rows are on record as rejected, after %s", kept, said)
		}
	}
	g.Later(time.Second)
}

const NoRemark = `"rejected":0,"rows":[]`

// ContactAndCoughs declares a contact that still counts, and then eight coughs that do not.
func (g *Enforced) ContactAndCoughs(p identity.Person) {
	g.T.Helper()
	ago := func(hours int) string { return Now.Add(time.Duration(-hours) * time.Hour).Format(time.RFC3339) }
	g.Told(PhoneOf(p), "/v1/declarations", Taken, `{"person":%q,"contact":true,"at":%q}`, p, ago(120))
	for i := range 8 {
		g.Told(PhoneOf(p), "/v1/declarations", Taken, `{"person":%q,"symptoms":["cough"],"at":%q}`, p, ago(110-i))
	}
}
