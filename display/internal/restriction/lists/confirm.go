package lists

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
)

// A list's rows and its approval lie in different shards, so no leader orders them. Each side
// writes first and reads afterwards. An approval commits the rows that it is for, and fails if the
// list then has others. A sender commits its rows, and then waits for an approval that has begun.
// So one of the two learns of the other. What a cut hides from both, package listconflicts finds.

const (
	// decisionWait is how long after it began an approval is waited for.
	decisionWait = 4 * time.Second
	decisionPoll = 20 * time.Millisecond
)

// decision is a list, and whether an approval of it has begun and may still come.
func decision(ctx context.Context, h *core.Core, id displaypb.ID) (l rules.List, underWay bool, err error) {
	var began int64
	err = h.ReadNewest(ctx, rules.ListShard, func(v machine.View) { l, began = rules.ListOf(v, id), rowset.SignedAt(v, id) })
	return l, err == nil && waits(&l) && h.Now()-began <= decisionWait.Milliseconds(), err
}

// awaitDecision is a list once no approval of it is under way.
func (h *Handler) awaitDecision(ctx context.Context, id displaypb.ID) (rules.List, error) {
	for left := decisionWait; ; left -= decisionPoll {
		l, underWay, err := decision(ctx, h.Core, id)
		if !underWay || left <= 0 {
			return l, err
		}
		select {
		case <-ctx.Done():
			return l, ctx.Err()
		case <-time.After(decisionPoll):
		}
	}
}

var errOtherEdition = problem.New(rest.CodeRowsDiffer, "another version of the list was being approved at the same time; nothing was approved",
	"look at the list again in a few seconds, and send the approval again")

// checkAlone fails if another edition has been approved since some were read, or is being. A list that is signed
// waits for a later one, and gives way to an earlier.
func (h listApprovals) checkAlone(ctx context.Context, l *rules.List, read []rules.List) error {
	now, err := h.editions(ctx, l.Opened.Source, l.Opened.Reference)
	for place, other := range now {
		i := editions.Index(read, other.ID)
		decidedBefore := i >= 0 && !waits(&read[i])
		if err != nil || other.ID == l.ID || decidedBefore {
			continue
		}
		underWay := false
		if place < editions.Index(now, l.ID) {
			other, err = h.awaitDecision(ctx, other.ID)
		} else {
			other, underWay, err = decision(ctx, h.Core, other.ID)
		}
		if underWay || other.Approved != nil {
			return errOtherEdition
		}
	}
	return err
}

// Send commits rows. One of a list that was decided without it meanwhile is refused.
func (h *Handler) Send(req *office.Request, rows []office.Row) ([]machine.Receipt, []web.Outcome, error) {
	return h.send(req, rows, nil)
}

// send is Send for rows that others were committed ahead of.
func (h *Handler) send(req *office.Request, rows, ahead []office.Row) ([]machine.Receipt, []web.Outcome, error) {
	receipts, outcomes, err := h.Intake.Many(req.Context, req.Options, office.IntakeRows(rows))
	if err != nil {
		return nil, nil, err
	}
	c := confirmation{h: h, ctx: req.Context, lists: map[displaypb.ID]rules.List{}}
	for i, row := range rows {
		if outcomes[i].Status != machine.Rejected && c.missed(row) {
			outcomes[i] = web.Outcome{Status: machine.Rejected, Code: rest.CodeListClosed}
		}
	}
	for _, row := range ahead {
		c.missed(row)
	}
	if c.err == nil {
		c.err = h.commit(req.Context, c.withdrawals)
	}
	if c.err != nil {
		return nil, nil, problem.Wrap(c.err, problem.Unknown, "the rows are stored, and it is not known whether their list still waited", "send them again")
	}
	return receipts, outcomes, nil
}

// confirmation holds the committed rows of one request against their lists.
type confirmation struct {
	h     *Handler
	ctx   context.Context
	lists map[displaypb.ID]rules.List
	// withdrawals are of the rows that missed an approval. Their sender is told, so they are no task.
	// Each has the time of its row, so it reaches no other.
	withdrawals []office.Row
	err         error
}

// missed reports whether a committed row is one of a list that was decided without it.
func (c *confirmation) missed(row office.Row) bool {
	body, _ := displaypb.Decode(row.Command)
	f, ok := body.(*displaypb.Proposed)
	if !ok || c.err != nil {
		return false
	}
	l, known := c.lists[f.List]
	if !known {
		l, c.err = c.h.awaitDecision(c.ctx, f.List)
		c.lists[f.List] = l
	}
	if l.Approved == nil || l.Withdrawn != nil {
		return l.Withdrawn != nil
	}
	id := displaypb.FactID(row.Command)
	if !c.h.Lists.Find(l.ID, true).Omits(rowset.Row{ID: id, At: f.At}) {
		return false
	}
	c.withdrawals = append(c.withdrawals, c.h.RowOf(&displaypb.RowWithdrawn{Person: f.Person, List: l.ID, Row: id, Operator: l.Opened.Operator, At: f.At}))
	return true
}
