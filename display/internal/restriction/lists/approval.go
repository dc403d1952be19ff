package lists

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

type approveListInput struct {
	Approver string `json:"approver"`
	Rows     int    `json:"rows"`
}

// approveList is POST /v1/lists/{list}/approval: all rows come into force together, at
// each carrier when it holds them all.
func (h *Handler) approveList(req *office.Request, in *approveListInput) error {
	l, err := h.listInPath(req.Snapshot, req.HTTP)
	if err != nil {
		return err
	}
	return h.Approvals.ApproveList(req.Writer, req.HTTP, req.Options, &l, in.Rows, in.Approver)
}

// ForApprovals returns the interface through which package approvals reads and approves lists.
func (h *Handler) ForApprovals() approvals.Lists { return listApprovals{h} }

type listApprovals struct{ *Handler }

func (h listApprovals) Changes() int64 { return h.Handler.Changes.Shared.Load() }

// list reads a list linearizably, and fails if the list is unknown.
func (h listApprovals) list(ctx context.Context, id displaypb.ID) (rules.List, error) {
	list, err := h.NewestList(ctx, id)
	if err == nil && list.Opened == nil {
		return list, rest.Explain(rules.CodeListUnknown)
	}
	return list, err
}

func (h listApprovals) Conflicts() []approvals.Conflict { return h.conflicts.All() }

func (h listApprovals) Census(ctx context.Context, id displaypb.ID) (approvals.Seen, []string, error) {
	list, err := h.list(ctx, id)
	if err != nil {
		return approvals.Seen{}, nil, err
	}
	c, err := h.recentCensus(ctx, &list)
	if err != nil {
		return approvals.Seen{}, nil, err
	}
	return c.seen(), c.senders, nil
}

func (h listApprovals) Renews(ctx context.Context, id displaypb.ID) (bool, error) {
	list, err := h.list(ctx, id)
	if err != nil {
		return false, err
	}
	c, err := h.recentCensus(ctx, &list)
	if err != nil {
		return false, err
	}
	return h.renews(ctx, &list, c)
}

// renews is Renews for a caller that has the list's census.
func (h listApprovals) renews(ctx context.Context, list *rules.List, c *census) (bool, error) {
	if !c.renews {
		return false, nil
	}
	twins, err := h.withTwins(ctx, list)
	return !slices.ContainsFunc(twins, func(l rules.List) bool { return l.Approved != nil }), err
}

func (h listApprovals) Shown(ctx context.Context, v *access.Visit, id displaypb.ID) error {
	list, err := h.list(ctx, id)
	if err != nil {
		return err
	}
	return h.noteRowsShown(ctx, v, &list)
}

// EachPerson visits the people who have rows, and then, for an approved list, the people who were found
// through its leads.
func (h listApprovals) EachPerson(ctx context.Context, list displaypb.ID, after string, fn func(displaypb.Person, string) bool) error {
	snap, seen, more := h.Open(ctx), map[displaypb.Person]bool{}, true
	defer snap.Close()
	snap.State.Lists = h.Lists.Batch()
	l := h.Lists.Find(list, true)
	hasRemovals := map[int]bool{}                    // by shard; without removals, no record has to be read
	isRemoved := func(r rules.Row, shard int) bool { // for a withdrawn list, only its approval tells whether a removed row counted
		if _, known := hasRemovals[shard]; !known {
			hasRemovals[shard] = len(rowset.Withdrawn(snap.Tx.Shard(shard), list)) > 0
		}
		if !hasRemovals[shard] || len(references.RowsOn(snap.StateOf(identity.Person(r.Person)), list)) > 0 {
			return false
		}
		withdrawnAfterApproval := l.Approved != nil && l.Withdrawn != nil
		return !withdrawnAfterApproval || l.Omits(rowset.Row{ID: r.ID, At: r.At})
	}
	err := h.EachRow(ctx, list, after, func(r rules.Row, shard int) bool {
		if seen[r.Person] || r.Says && isRemoved(r, shard) {
			return true
		}
		seen[r.Person] = true
		more = fn(r.Person, core.RowPlace(r, shard))
		return more
	})
	if err != nil || !more || l.Approved == nil {
		return err
	}
	matched, err := h.Matched(list, h.Newest(ctx))
	afterRows := strconv.Itoa(h.Proposer.Shards()) + "."
	from, _ := identity.ParsePerson(strings.TrimPrefix(after, afterRows)) // a cursor among the rows does not parse, and so starts at the first match
	for _, p := range h.roster.SortedAfter(matched, from) {
		if len(references.RowsOn(snap.StateOf(p), list)) == 0 && !fn(displaypb.Person(p), afterRows+p.String()) {
			break
		}
	}
	return err
}

func (h listApprovals) Revisions(ctx context.Context, id displaypb.ID) (preview.Revisions, error) {
	list, err := h.list(ctx, id)
	if err != nil || !isPending(&list) {
		return nil, err
	}
	c, err := h.recentCensus(ctx, &list)
	if err != nil {
		return nil, err
	}
	return c.revisions, nil
}

var errRowsChanged = problem.New(rest.CodeRowsDiffer, "the list has changed since you looked at it; nothing was approved",
	"read its rows again (qianma list rows), then send the approval again, or approve the id that GET /v1/approvals (qianma access waiting) gives it now")

func (h listApprovals) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, checkSenders func([]string) error) (*displaypb.ListApproved, error) {
	f := &displaypb.ListApproved{List: id, Approver: approver, At: h.Now()}
	list, err := h.list(ctx, id)
	if err != nil {
		return nil, err
	}
	allEditions, err := h.editions(ctx, list.Opened.Source, list.Opened.Reference)
	if err != nil {
		return nil, err
	}
	c, err := h.freshCensus(ctx, &list)
	if err != nil {
		return f, err
	}
	if c.orphaned > 0 {
		return nil, problem.New(rest.CodeOutdated, "release 0.2 stored the rows of "+rest.People(c.orphaned)+" as unchanged, and the version that had them is withdrawn; nothing was approved",
			"refuse it, or have its maker withdraw it, and have the file sent again")
	}
	renews := enforced && c.renews
	if c.changed == 0 && !renews {
		return f, nil // the state machine will reject an approval without rows
	}
	if err := h.checkSeen(ctx, id, approver, seen, c.seen()); err != nil {
		return nil, err
	}
	if err := checkSenders(c.senders); err != nil {
		return nil, err
	}
	f.Rows, f.At = uint32(c.rows+len(c.kept)), max(f.At, c.lastRowAt)
	if !isPending(&list) || !rules.TwoPeople(list.Opened.Operator, approver) { // the state machine will report these cases
		return f, nil
	}
	if err := h.sign(ctx, f, c); err != nil || f.Signed == (displaypb.ID{}) {
		return f, err
	}
	f.Edition = editions.Number(&list, allEditions)
	return f, h.checkNoConcurrentApproval(ctx, &list, allEditions)
}

// checkSeen refuses an approval if the content that the approver saw differs from the list's current
// content. If the approver sent only a count, it uses the digest of what that approver was last shown
// with that count.
func (h listApprovals) checkSeen(ctx context.Context, list displaypb.ID, approver string, seen, current approvals.Seen) (err error) {
	if seen.People != current.People {
		return problem.New(rest.CodeRowsDiffer, fmt.Sprintf("the list would restrict %d people, and %d are approved", current.People, seen.People),
			"look at the list again; if that is right, send rows: "+strconv.Itoa(current.People)+", or approve the id that GET /v1/approvals (qianma access waiting) gives it now")
	}
	if seen.Digest == 0 {
		err = h.ReadNewest(ctx, rules.ListShard, func(v machine.View) {
			_, seen.Digest = rowset.LastSeen(v, &displaypb.ListSeen{List: list, By: approver, People: uint32(seen.People)})
		})
	}
	if err == nil && seen.Digest != 0 && seen != current {
		return errRowsChanged
	}
	return err
}

// sign binds the approval f to exactly the rows of the census. It commits the census's carried-over rows
// and revisions, and then the set of approved ids, and stores that set's digest and size in f. It fails
// if the list's rows have changed by then (see confirm.go).
//
// Until an upgrade from release 0.2 is finished, the set cannot be stored, and f covers all rows sent up to f.At.
func (h listApprovals) sign(ctx context.Context, f *displaypb.ListApproved, c *census) error {
	rowIDs, prerequisites := slices.Clone(c.live), make([]office.Row, len(c.kept))
	for i, row := range c.kept {
		prerequisites[i] = h.RowOf(row)
		rowIDs.Add(displaypb.FactID(prerequisites[i].Command))
	}
	rowIDs.Sort()
	for _, facts := range c.revisions {
		for _, revision := range facts {
			prerequisites = append(prerequisites, h.RowOf(revision))
		}
	}
	signed := slices.Concat(rowIDs, c.revised)
	signed.Sort()
	if err := h.commit(ctx, prerequisites); err != nil {
		return err
	}
	if err := h.commitSigned(ctx, f, signed); err != nil {
		return err
	}
	same, err := hasRows(ctx, h.Core, f.List, rowIDs)
	if err == nil && !same {
		return errRowsChanged
	}
	return err
}

// commitSigned commits the set of approved ids in parts, and stores the set's digest and size in f.
func (h listApprovals) commitSigned(ctx context.Context, f *displaypb.ListApproved, signed rowset.Set) error {
	var lastReceipts []machine.Receipt
	for _, part := range signed.Facts(f.List) {
		part.At = h.Now()
		receipts, outcomes, err := h.Intake.Many(ctx, web.Options{}, office.IntakeRows([]office.Row{h.RowIn(rules.ListShard, part)}))
		if err != nil {
			return err
		}
		if outcomes[0].Code == rules.CodeUnsupported {
			break
		}
		if outcomes[0].Status == machine.Rejected {
			return h.Explain(outcomes[0].Code)
		}
		lastReceipts, f.Signed, f.Rows = receipts, part.Digest, uint32(len(signed))
	}
	for _, receipt := range lastReceipts {
		h.Remote.Exchange(ctx, receipt)
	}
	return nil
}

// isDeciding reports whether the caller is an approver who is looking at a pending list, in enforce mode.
func isDeciding(v *access.Visit, l *rules.List) bool {
	return isPending(l) && v.Caller != nil && v.Enforced() && v.Caller.Roles.Has(access.Approver)
}

// noteRowsShown records which rows an approver is about to see. Call it before reading the first page of rows.
func (h listApprovals) noteRowsShown(ctx context.Context, v *access.Visit, l *rules.List) error {
	if !isDeciding(v, l) {
		return nil
	}
	c, err := h.recentCensus(ctx, l)
	if err == nil {
		h.noteShown(ctx, v, l, c, true)
	}
	return err
}

// noteTimeout limits how long noteShown may delay a read.
const noteTimeout = 2 * time.Second

// noteShown commits the digest of what an approver is shown, for checkSeen. If withRows is false, the
// approver sees only counts, and an earlier digest is not replaced. A failure is only logged, so that
// lists stay readable while writes fail.
func (h listApprovals) noteShown(ctx context.Context, v *access.Visit, l *rules.List, c *census, withRows bool) {
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	f := &displaypb.ListSeen{List: l.ID, By: access.Proven + v.Caller.Principal, People: uint32(c.changed), Digest: c.seen().Digest}
	var at, digest int64
	err := h.ReadNewest(ctx, rules.ListShard, func(v machine.View) { at, digest = rowset.LastSeen(v, f) })
	if err == nil && digest != f.Digest && (withRows || at == 0) {
		f.At = max(h.Now(), at+1)
		err = h.commit(ctx, []office.Row{h.RowIn(rules.ListShard, f)})
	}
	if err != nil {
		h.Logger.Warn("what an approver was shown of a list is not stored", "list", l.ID.String(), "error", err)
	}
}
