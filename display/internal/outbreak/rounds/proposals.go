package rounds

import (
	"cmp"
	"context"
	"sync"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
)

// decision identifies a fact that is dated at its proposal, but took effect only at its approval.
//
// The difference matters to rounds. Suppose that a release is proposed at 07:00, a round opens at 08:00, and
// the release is approved at 15:00. The fact says 07:00, but the person was isolated during the round.
type decision struct {
	kind       displaypb.Kind
	person     displaypb.Person
	list       displaypb.ID
	proposedAt int64
}

// history has the approval times that one request needs. It is nil when a code is shown, because showing a code
// must neither read proposals nor fail.
type history struct {
	approved func() map[decision]int64 // the approval time of each decision approved since the opening
	erased   map[int64]int64           // proposal time -> approval time, where the rows are erased; filled by approved
	err      error                     // the first read that failed: the request has to fail with it
}

// historySince returns the history of approvals since opens. The proposals are read on first use.
func (h handler) historySince(ctx context.Context, opens int64) *history {
	result := &history{erased: map[int64]int64{}}
	result.approved = sync.OnceValue(func() map[decision]int64 {
		all := map[decision]int64{}
		add := func(fact displaypb.Body, at int64) {
			d := decision{kind: fact.Kind()}
			switch f := fact.(type) {
			case *displaypb.Released:
				d.person, d.proposedAt = f.Person, f.At
			case *displaypb.Restricted:
				d.person, d.proposedAt = f.Person, f.At
			case *displaypb.MeasureLifted:
				d.person, d.proposedAt = f.Person, f.At
			case *displaypb.ListWithdrawn:
				d.list, d.proposedAt = f.List, f.At
			case *displaypb.ProposalMade:
				result.erased[f.At] = max(result.erased[f.At], at)
				return
			default:
				return
			}
			all[d] = max(all[d], at)
		}
		result.fail(h.ReadNewest(ctx, approvals.Shard, func(v machine.View) { result.fail(approvals.EachApproved(ctx, h.Approvals, v, opens, add)) }))
		return all
	})
	return result
}

func (p *history) fail(err error) {
	if p != nil {
		p.err = cmp.Or(p.err, core.Unread(err))
	}
}

// proposingTime bounds the milliseconds between the date of a decision and the making of its proposal.
const proposingTime = 60_000

// tookEffect returns when a decision was approved, if that was after the round's opening, or else d.proposedAt.
func (p *history) tookEffect(d decision) int64 {
	if p == nil {
		return d.proposedAt
	}
	at, known := p.approved()[d]
	for made, approved := range p.erased { // erasing one person deletes all rows of a proposal, so match by time
		if !known && d.proposedAt <= made && made-d.proposedAt < proposingTime {
			at = max(at, approved)
		}
	}
	return max(d.proposedAt, at)
}

// tookEffectFor returns the latest tookEffect among all of the evaluated person's documents.
func (p *history) tookEffectFor(e *code.Evaluation, kind displaypb.Kind, proposedAt int64) int64 {
	at := proposedAt
	for document := range e.States() {
		at = max(at, p.tookEffect(decision{kind: kind, person: displaypb.Person(document), proposedAt: proposedAt}))
	}
	return at
}
