package displaytest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/display/api"
	"qianma/display/displaypb"
	"qianma/display/internal/privacy/export"
	"qianma/display/internal/store/forget"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Erases proposes and approves a person's erasure. The approval's response must contain all of words.
func (g *Enforced) Erases(p identity.Person, words ...string) {
	g.T.Helper()
	g.Passes(time.Minute)
	g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/erasures", Naming(p, "")), append(words, "person_erased")...)
	g.Passes(time.Minute)
}

// VotesAt returns both carriers' votes for the shortest retention periods and for all erasures.
func VotesAt(at int64, preserved ...retention.Preserved) (facts [][]byte) {
	v := retention.Vote{Carriers: []string{"mobile", "unicom"}, Number: uint64(at), At: at, Trusted: at, Erasures: at, Horizons: retention.Horizons{retention.Travel: retention.HorizonAt(at, retention.TravelDays)}, Preserved: preserved}
	for _, l := range retention.Limits {
		v.Horizons[l.Class] = retention.HorizonAt(at, l.MinDays)
	}
	for _, v.Carrier = range v.Carriers {
		facts = append(facts, v.Fact())
	}
	return facts
}

func RowsIn(r machine.Reader) map[string]string {
	all := map[string]string{}
	r.Scan(nil, nil, func(key, value []byte) bool { all[string(key)] = string(value); return true })
	return all
}

func NamesPerson(data []byte, p displaypb.Person) bool {
	return bytes.Contains(data, p[:]) || bytes.Contains(data, []byte(identity.Person(p).String()))
}

// CommitIn commits facts of package retention.
func (h *Display) CommitIn(shard int, facts ...[]byte) {
	h.T.Helper()
	if r, err := h.Proposer.Propose(h.T.Context(), shard, machine.Proposal{Commands: facts}); err != nil || r.Rows[0].Status == machine.Rejected {
		h.T.Fatal(r, err)
	}
}

func (h *Display) BothVote(preserved ...retention.Preserved) {
	h.Later(time.Second)
	facts := VotesAt(h.Clock.Now().UnixMilli(), preserved...)
	retention.Erasures(h.Proposer.State(0), retention.Erasure{}, func(e retention.Erasure) bool { facts = append(facts, e.Fact()); return true })
	for shard := range h.Proposer.Shards() {
		h.CommitIn(shard, facts...)
	}
	h.MustPass("sweep-proposals")
}

func (h *Display) FactsIn(shard int) (facts [][]byte) {
	for _, b := range h.Proposer.Blocks(shard) {
		if err := b.Facts(func(_ uint64, f []byte) bool { facts = append(facts, f); return true }); err != nil {
			h.T.Fatal(err)
		}
	}
	return facts
}

// SweepAll votes and sweeps. It checks that each shard then equals a shard rebuilt from the remaining facts.
func (h *Display) SweepAll(preserved ...retention.Preserved) {
	h.T.Helper()
	h.BothVote(preserved...)
	for shard := range h.Proposer.Shards() {
		for range 3 {
			if err := h.Proposer.Sweep(shard); err != nil {
				h.T.Fatal(err)
			}
		}
		if key := h.Proposer.State(shard).Diff(machinetest.FoldAll(forget.New(Static.Kinds, nil), h.FactsIn(shard), nil)); key != "" {
			h.T.Fatalf("sweep and fold differ at %q", key)
		}
	}
}

func (g *Enforced) WantLevel(want string, who ...identity.Person) {
	g.T.Helper()
	g.Later(time.Second)
	for _, p := range who {
		var a api.Answer
		if g.GetAs(PhoneOf(p), "/v1/code?person="+p.String(), &a); a.Level != want {
			g.T.Fatalf("%s because %s, want %s", a.Level, ReasonsOf(a), want)
		}
	}
}

// WantGone checks that no fact but a tombstone names the person.
func (h *Display) WantGone(p identity.Person) {
	h.T.Helper()
	for shard := range h.Proposer.Shards() {
		for _, raw := range h.FactsIn(shard) {
			f, _ := displaypb.Decode(raw)
			if made, ok := f.(*displaypb.ProposalMade); ok {
				raw, _ = h.API.Vault.OpenBytes(made.Proposal, made.KeyID, made.Sealed)
			}
			if f != nil && NamesPerson(raw, displaypb.Person(p)) {
				h.T.Errorf("%s names the person", f.Kind())
			}
		}
	}
}

const FullDay = 24 * time.Hour

var (
	PolicyMaker    = Caller("qian", "520000", access.Operator)
	PolicyApprover = Caller("sun", "520000", access.Operator)
)

func (g *Enforced) Passes(d time.Duration) {
	g.Clock.Advance(d)
	g.Stores.FreshTo(g.Clock.Now())
}

// Hears sends a GET, or a POST if body is not empty. The response must contain all of words.
func (g *Enforced) Hears(c access.Caller, path, body string, words ...string) string {
	g.T.Helper()
	method := "POST"
	if body == "" {
		method = "GET"
	}
	_, said, _ := g.As(c, method, path, body)
	for _, want := range words {
		if !strings.Contains(said, want) {
			g.T.Fatalf("%s %.200s: want %q in %s", path, body, want, said)
		}
	}
	return said
}

func (g *Enforced) ApprovalSays(c access.Caller, id string, words ...string) string {
	g.T.Helper()
	return g.Hears(c, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), words...)
}

func (g *Enforced) ProposePolicy(days string) string {
	g.T.Helper()
	g.Passes(time.Second)
	return g.ProposeAs(PolicyMaker, "/v1/retention", `{"days":{`+days+`}}`)
}

func (g *Enforced) PublishPolicy(days string) {
	g.T.Helper()
	g.ApprovalSays(PolicyApprover, g.ProposePolicy(days), "policy_published")
}

func (g *Enforced) RetentionOrders() retention.Orders {
	g.T.Helper()
	o, err := g.API.Orders(g.T.Context())
	if err != nil {
		g.T.Fatal(err)
	}
	return o
}

func (g *Enforced) SwabbedNow(p identity.Person, outcome pb.Outcome) {
	g.Passes(time.Minute)
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "T1", Pool: 1, SampledAt: g.Clock.Now().UnixMilli(), Outcome: outcome}}})
}

func Naming(p identity.Person, more string) string { return fmt.Sprintf(`{"person":%q%s}`, p, more) }

var WholeApprover = Caller("zhou", "520000", access.Approver)

const ExportPath = "/v1/persons/export"

// history serves a person's tubes, one on each page.
func (s *Stores) history(peer string, raw []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var req pb.HistoryRequest
	if req.Decode(raw) != nil || s.dead[peer] {
		return nil, errors.New("connection refused")
	}
	p, next := s.people[req.Person], int64(0)
	p.Tubes = slices.DeleteFunc(slices.Clone(p.Tubes), func(t pb.Tube) bool { return req.Before != 0 && t.SampledAt >= req.Before })
	if len(p.Tubes) > 1 {
		p.Tubes, next = p.Tubes[:1], p.Tubes[0].SampledAt
	}
	voided := p
	for _, t := range p.Tubes {
		t.Revision = 1
		voided.Tubes = append(slices.Clone(voided.Tubes), t)
	}
	return (&pb.HistoryResponse{Page: pb.LookupResponse{Persons: []pb.Person{p}, Freshness: s.Fresh}, Next: next, Voided: voided}).Append(nil), nil
}

func (g *Enforced) Exported(p identity.Person) (c export.Copy, text string) {
	g.T.Helper()
	text = g.Told(PhoneOf(p), ExportPath, `"left_out"`, "%s", PersonJSON(p))
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		g.T.Fatal(err)
	}
	return c, text
}
