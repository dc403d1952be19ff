package approvals

import (
	"bytes"
	"testing"
	"time"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

var table = rules.Table(Kinds)

func newMachine() machine.Machine {
	m := rules.NewWith(table, nil)
	m.UseRules(versionProposals)
	return m
}

const at = 1_646_136_000_000

func made(proposal string, at int64) []byte {
	return displaypb.Append(nil, &displaypb.ProposalMade{Proposal: proposal, By: "@zhang", Office: "520103", At: at, KeyID: "k", Sealed: bytes.Repeat([]byte{7}, 40)})
}

// Goal: records and indexes are the same in whichever order, and however often, facts come.
func TestFactsFoldInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		facts := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) []byte {
			id, when := rapid.SampledFrom([]string{"q_a", "q_b"}).Draw(t, "id"), at+rapid.Int64Range(0, 2).Draw(t, "at")
			return rapid.SampledFrom([][]byte{
				made(id, when),
				displaypb.Append(nil, &displaypb.ProposalDecided{Proposal: id, Made: displaypb.IDOf(made(id, at)), Approved: true, By: "@li", At: when}),
				displaypb.Append(nil, &displaypb.ProposalDecided{Proposal: id, Made: displaypb.IDOf(made(id, when)), Approved: true, By: "@wang", At: when}),
				displaypb.Append(nil, &displaypb.ProposalDecided{Proposal: id, Made: displaypb.IDOf(made(id, at)), By: "@zhang", At: when}),
				displaypb.Append(nil, &displaypb.ProposalApplied{Proposal: id, Contested: when == at}),
			}).Draw(t, "fact")
		}), 1, 14).Draw(t, "facts")
		machinetest.SameState(t, newMachine, facts, rapid.Permutation(append(facts[:len(facts):len(facts)], facts...)).Draw(t, "order"), nil)
	})
}

func TestTheLeaderTakesOneDecision(t *testing.T) {
	proposal := made("q_a", at)
	decided := func(approved bool, by string, at int64) []byte {
		return displaypb.Append(nil, &displaypb.ProposalDecided{Proposal: "q_a", Made: displaypb.IDOf(proposal), Approved: approved, By: by, At: at})
	}
	applied := displaypb.Append(nil, &displaypb.ProposalApplied{Proposal: "q_a"})
	m, mem, now := newMachine(), machinetest.NewMem(), (at+proposalLifetime)*int64(time.Millisecond)
	if d := rules.NewWith(table, nil).Decide(mem, now, proposal); d.Code != rules.CodeUnsupported {
		t.Errorf("older rules: %+v", d)
	}
	for i, step := range []struct {
		command []byte
		status  machine.Status
		code    string
	}{
		{decided(true, "@li", at), machine.Rejected, codeUnknown},
		{proposal, machine.Accepted, ""},
		{made("q_a", at+1), machine.Duplicate, ""},
		{applied, machine.Rejected, codeUnknown},
		{decided(true, "@ZHANG", at), machine.Rejected, rules.CodeTwoPeople},
		{decided(true, "@li", at+proposalLifetime), machine.Rejected, codeClosed},
		{decided(true, "@li", at), machine.Accepted, ""},
		{decided(true, "@li", at+1), machine.Duplicate, ""},
		{decided(true, "@wang", at), machine.Rejected, codeClosed},
		{decided(false, "@zhang", at), machine.Rejected, codeClosed},
		{applied, machine.Accepted, ""},
		{applied, machine.Duplicate, ""},
	} {
		d := m.Decide(mem, now, step.command)
		if d.Status != step.status || d.Code != step.code {
			t.Fatalf("step %d: %v %q, want %v %q", i, d.Status, d.Code, step.status, step.code)
		}
		if d.Fact != nil && m.Fold(mem, d.Fact) != nil {
			t.Fatalf("step %d is not folded", i)
		}
	}
}
