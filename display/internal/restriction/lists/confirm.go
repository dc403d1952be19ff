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

// A list's rows and its approval are in different shards, so no raft log orders them. To detect a race,
// each side writes first and reads afterwards:
//
//   - The approver commits the set of approved rows, reads the list's rows again, and fails if they differ.
//   - The sender commits its rows, waits for any approval that has begun, and reports the rows that the
//     approval omits.
//
// So at least one side sees the other. A partition can hide the race from both; conflicts.go finds those
// cases later.

const (
	// decisionWait is how long after its start an approval still counts as under way.
	decisionWait = 4 * time.Second
	decisionPoll = 20 * time.Millisecond
)

// readDecision reads a list, and reports whether an approval of it has begun and may still be committed.
func readDecision(ctx context.Context, c *core.Core, id displaypb.ID) (l rules.List, underWay bool, err error) {
	var signedAt int64
	err = c.ReadNewest(ctx, rules.ListShard, func(v machine.View) { l, signedAt = rules.ListOf(v, id), rowset.SignedAt(v, id) })
	return l, err == nil && isPending(&l) && c.Now()-signedAt <= decisionWait.Milliseconds(), err
}

// awaitDecision waits up to decisionWait until no approval of the list is under way, and returns the list.
func (h *Handler) awaitDecision(ctx context.Context, id displaypb.ID) (rules.List, error) {
	for left := decisionWait; ; left -= decisionPoll {
		l, underWay, err := readDecision(ctx, h.Core, id)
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

// checkNoConcurrentApproval fails if another edition of l is being approved, or has been approved since earlierRead was
// made. To break the tie between two concurrent approvals, the older list waits for the newer list's outcome, and the
// newer list fails at once.
func (h listApprovals) checkNoConcurrentApproval(ctx context.Context, l *rules.List, earlierRead []rules.List) error {
	current, err := h.editions(ctx, l.Opened.Source, l.Opened.Reference)
	for position, other := range current {
		i := editions.Index(earlierRead, other.ID)
		decidedBefore := i >= 0 && !isPending(&earlierRead[i])
		if err != nil || other.ID == l.ID || decidedBefore {
			continue
		}
		underWay := false
		if position < editions.Index(current, l.ID) { // other is newer
			other, err = h.awaitDecision(ctx, other.ID)
		} else {
			other, underWay, err = readDecision(ctx, h.Core, other.ID)
		}
		if underWay || other.Approved != nil {
			return errOtherEdition
		}
	}
	return err
}

// Send commits rows of lists. It reports a row as rejected if its list was meanwhile withdrawn, or
// approved without the row.
func (h *Handler) Send(req *office.Request, rows []office.Row) ([]machine.Receipt, []web.Outcome, error) {
	return h.send(req, rows, nil)
}

// send implements Send. committedEarlier holds rows that the request has already committed. They are checked in the
// same way, but get no outcome.
func (h *Handler) send(req *office.Request, rows, committedEarlier []office.Row) ([]machine.Receipt, []web.Outcome, error) {
	receipts, outcomes, err := h.Intake.Many(req.Context, req.Options, office.IntakeRows(rows))
	if err != nil {
		return nil, nil, err
	}
	c := confirmation{h: h, ctx: req.Context, lists: map[displaypb.ID]rules.List{}}
	for i, row := range rows {
		if outcomes[i].Status != machine.Rejected && c.noteIfMissed(row) {
			outcomes[i] = web.Outcome{Status: machine.Rejected, Code: rest.CodeListClosed}
		}
	}
	for _, row := range committedEarlier {
		c.noteIfMissed(row)
	}
	if c.err == nil {
		c.err = h.commit(req.Context, c.withdrawals)
	}
	if c.err != nil {
		return nil, nil, problem.Wrap(c.err, problem.Unknown, "the rows are stored, and it is not known whether their list still waited", "send them again")
	}
	return receipts, outcomes, nil
}

// confirmation checks the committed rows of one request against the decisions on their lists.
type confirmation struct {
	h     *Handler
	ctx   context.Context
	lists map[displaypb.ID]rules.List
	// withdrawals remove the rows that missed an approval. The response tells the sender, so these rows
	// must not also create a conflict task. Each withdrawal has its row's time, so that it removes no other
	// row.
	withdrawals []office.Row
	err         error
}

// noteIfMissed reports whether a committed row's list was withdrawn, or approved without the row. In the
// second case it adds the row's removal to c.withdrawals.
func (c *confirmation) noteIfMissed(row office.Row) bool {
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
