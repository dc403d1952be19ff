package api

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// hangingUp commits declarations, whose sender is gone before the answer.
type hangingUp struct{ machine.Proposer }

func (h hangingUp) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	receipt, err := h.Proposer.Propose(ctx, shard, p)
	f, _ := displaypb.Decode(p.Commands[0])
	if _, is := f.(*displaypb.Declared); is {
		return machine.Receipt{}, context.Canceled
	}
	return receipt, err
}

func TestADeclarationWithoutAnAnswerNamesItsIssuer(t *testing.T) {
	s := newSignIns(t, func(c *Config) { c.Proposer = hangingUp{c.Proposer} })
	s.call("unknown_outcome", s.usedBy("wang", motherID), "POST", declarePath, "{"+residentCard(motherID)+`,"contact":true}`)
	s.atLevel("yellow", s.personOf(motherID))
	if !slices.ContainsFunc(s.notes, func(n access.Note) bool {
		return strings.HasPrefix(n.Why, "declared") && strings.HasSuffix(n.Why, "a slip of wang signed in")
	}) {
		t.Error("the declaration is not on record")
	}
}

// garbling reads the values under a prefix as bytes that are no fact.
type garbling struct {
	machine.Proposer
	prefix []byte
}

type garblingView struct {
	machine.View
	prefix []byte
}

func (g garbling) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := g.Proposer.View(ctx, shard, linearizable)
	return garblingView{v, g.prefix}, err
}

func (v garblingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool {
		if bytes.HasPrefix(key, v.prefix) {
			value = []byte{0xff}
		}
		return fn(key, value)
	})
}

func TestAnUnreadableSignInLetsItsIssuerApproveNothing(t *testing.T) {
	for what, kind := range map[string]byte{"session": 'o', "slip": 's'} {
		t.Run(what, func(t *testing.T) {
			s := newSignIns(t)
			p := s.personOf(motherID)
			s.imposes("first", "", p)
			s.call("", s.usedBy("zhou", motherID), "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"not me"}`, p))
			id := s.proposeAcceptance(s.appealsOf(p)[0])
			damaged := s.peer(func(c *Config) { c.Proposer = garbling{c.Proposer, slices.Concat([]byte{'i'}, p[:], []byte{kind})} })
			damaged.told(caller("zhou", "", access.Approver), "/v1/approvals", `"code":"unavailable"`, `{"proposal":%q}`, id)
			if len(damaged.waiting()) != 1 {
				t.Error("the acceptance has left the inbox")
			}
			s.atLevel("red", p)
		})
	}
}

func TestARefusedSlipNamesTheCountyToAsk(t *testing.T) {
	s, who := newSignIns(t), residentCard(motherID)
	s.told(maker, "/v1/citizens", taken, `{%s,"name":"王芳","division":"520103"}`, who)
	other := caller("zhao", "520102", access.Officer)
	s.told(other, "/v1/slips", `"office":"520103"`, "{%s}", who)
	var known struct{ Division string }
	if s.getAs(other, "/v1/citizens/"+s.personOf(motherID).String(), &known); known.Division != "520103" {
		t.Error("the refusal tells more than that officer may look up")
	}
}
