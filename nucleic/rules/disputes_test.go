package rules

import (
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

func TestAContestedProposalIsFoundByItsTube(t *testing.T) {
	tube, id := []byte("T1"), []byte("q")
	facts := [][]byte{(&nucleicpb.Proposed{Tube: tube, ID: id, By: id, ProposedAt: 5}).AppendFact(nil)}
	for i, d := range []nucleicpb.Decision{nucleicpb.DecisionApproved, nucleicpb.DecisionRefused} {
		facts = append(facts, (&nucleicpb.Decided{Tube: tube, ID: id, Decision: d}).AppendFact(nil))
		if _, ok := machinetest.FoldAll(newMachine(), facts, nil).Get([]byte("k\x02T1\x80\x00\x00\x00\x00\x00\x00\x05q")); ok != (i == 1) {
			t.Errorf("after %d decisions its row is there: %v", i+1, ok)
		}
	}
}
