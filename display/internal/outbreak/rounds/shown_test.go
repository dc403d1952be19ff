package rounds

import (
	"context"
	"errors"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

type closedReplica struct{ machine.Proposer }

func (closedReplica) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("closed")
}

func TestAListThatCannotBeReadFailsTheRequestAndNoCode(t *testing.T) {
	c, list := &core.Core{Config: core.Config{Proposer: closedReplica{}}}, displaypb.ID{1}
	for _, read := range []func(*round){
		func(r *round) { r.inForceAt(c, &rules.Held{List: list}) },
		func(r *round) { r.withdrawnAfter(c, list, 0) },
	} {
		r := roundOf(new(displaypb.RoundCalled), displaypb.ID{})
		read(r) // as a code does
		r.history = new(history)
		if read(r); !problem.Is(r.history.err, problem.Unavailable) {
			t.Errorf("the request ends with %v", r.history.err)
		}
	}
}

func TestADecisionKeepsItsApprovalWhenItsProposalIsErased(t *testing.T) {
	past := &history{approved: func() map[decision]int64 { return nil }, erased: map[int64]int64{2 * hour: 5 * hour}}
	for dated, want := range map[int64]int64{hour: hour, 2*hour - 20: 5 * hour, 2 * hour: 5 * hour, 3 * hour: 3 * hour} {
		if got := past.tookEffect(decision{kind: displaypb.KindReleased, proposedAt: dated}); got != want {
			t.Errorf("dated %d: %d, want %d", dated, got, want)
		}
	}
}
