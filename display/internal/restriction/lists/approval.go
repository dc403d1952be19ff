package lists

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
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
)

type approveListInput struct {
	Approver string `json:"approver"`
	Rows     int    `json:"rows"`
}

// approveList is POST /v1/lists/{list}/approval: all rows come into force together, at
// each carrier when it holds them all.
func (h *Handler) approveList(req *office.Request, in *approveListInput) error {
	l, err := h.inPath(req.Snapshot, req.HTTP)
	if err != nil {
		return err
	}
	return h.Approvals.ApproveList(req.Writer, req.HTTP, req.Options, &l, in.Rows, in.Approver)
}

// ForApprovals is what package approvals needs to know of lists.
func (h *Handler) ForApprovals() approvals.Lists { return listApprovals{h} }

type listApprovals struct{ *Handler }

func (h listApprovals) Changes() int64 { return h.Handler.Changes.Shared.Load() }

// list is one that is opened, by its id.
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
	if err != nil || !c.renews {
		return false, err
	}
	twins, err := h.withTwins(ctx, &list)
	return !slices.ContainsFunc(twins, func(l rules.List) bool { return l.Approved != nil }), err
}

func (h listApprovals) Shown(ctx context.Context, v *access.Visit, id displaypb.ID) error {
	list, err := h.list(ctx, id)
	if err != nil {
		return err
	}
	return h.noteRowsShown(ctx, v, &list)
}

// EachPerson has those of the rows first, and then those who were found by leads after the approval.
func (h listApprovals) EachPerson(ctx context.Context, list displaypb.ID, after string, fn func(displaypb.Person, string) bool) error {
	snap, seen, goOn := h.Open(ctx), map[displaypb.Person]bool{}, true
	defer snap.Close()
	l := h.Lists.Find(list, true)
	takenOff := func(r rules.Row) bool { // a record does not say whether a withdrawn list was approved with such a row
		if len(references.RowsOn(snap.StateOf(identity.Person(r.Person)), list)) > 0 {
			return false
		}
		withdrawnAfterApproval := l.Approved != nil && l.Withdrawn != nil
		return !withdrawnAfterApproval || l.Omits(rowset.Row{ID: r.ID, At: r.At})
	}
	err := h.EachRow(ctx, list, after, func(r rules.Row, shard int) bool {
		if seen[r.Person] || r.Says && takenOff(r) {
			return true
		}
		seen[r.Person] = true
		goOn = fn(r.Person, core.RowPlace(r, shard))
		return goOn
	})
	if err != nil || !goOn || l.Approved == nil {
		return err
	}
	matched, err := h.Matched(list, h.Newest(ctx))
	afterRows := strconv.Itoa(h.Proposer.Shards()) + "."
	from, _ := identity.ParsePerson(strings.TrimPrefix(after, afterRows)) // a place among the rows is no person
	for _, p := range h.roster.SortedAfter(matched, from) {
		if len(references.RowsOn(snap.StateOf(p), list)) == 0 && !fn(displaypb.Person(p), afterRows+p.String()) {
			break
		}
	}
	return err
}

func (h listApprovals) Revisions(ctx context.Context, id displaypb.ID) (preview.Revisions, error) {
	list, err := h.list(ctx, id)
	if err != nil || !waits(&list) {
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

func (h listApprovals) Approval(ctx context.Context, id displaypb.ID, seen approvals.Seen, approver string, enforced bool, allow func([]string) error) (*displaypb.ListApproved, error) {
	f := &displaypb.ListApproved{List: id, Approver: approver, At: h.Now()}
	list, err := h.list(ctx, id)
	if err != nil {
		return nil, err
	}
	others, err := h.editions(ctx, list.Opened.Source, list.Opened.Reference)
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
		return f, nil // the judge refuses an approval without rows
	}
	if err := h.checkSeen(ctx, id, approver, seen, c.seen()); err != nil {
		return nil, err
	}
	if err := allow(c.senders); err != nil {
		return nil, err
	}
	f.Rows, f.At = uint32(c.rows+len(c.kept)), max(f.At, c.last)
	if !waits(&list) || !rules.TwoPeople(list.Opened.Operator, approver) { // the judge says so
		return f, nil
	}
	if err = h.sign(ctx, f, c); err == nil && f.Signed != (displaypb.ID{}) {
		f.Edition, err = editions.Number(&list, others), h.checkAlone(ctx, &list, others)
	}
	return f, err
}

// checkSeen refuses an approval of other rows than the list has now. A number alone stands for the
// rows that the approver was last shown with that number.
func (h listApprovals) checkSeen(ctx context.Context, list displaypb.ID, approver string, seen, now approvals.Seen) (err error) {
	if seen.People != now.People {
		return problem.New(rest.CodeRowsDiffer, fmt.Sprintf("the list would restrict %d people, and %d are approved", now.People, seen.People),
			"look at the list again; if that is right, send rows: "+strconv.Itoa(now.People)+", or approve the id that GET /v1/approvals (qianma access waiting) gives it now")
	}
	if seen.Digest == 0 {
		err = h.ReadNewest(ctx, rules.ListShard, func(v machine.View) {
			_, seen.Digest = rowset.LastSeen(v, &displaypb.ListSeen{List: list, By: approver, People: uint32(seen.People)})
		})
	}
	if err == nil && seen.Digest != 0 && seen != now {
		return errRowsChanged
	}
	return err
}

// sign makes an approval one for the rows of a census, and fails if the list has others by then.
// Until an upgrade from release 0.2 is finished, it stays one for all rows up to its time.
func (h listApprovals) sign(ctx context.Context, f *displaypb.ListApproved, c *census) error {
	rows, kept := slices.Clone(c.live), make([]office.Row, len(c.kept))
	for i, row := range c.kept {
		kept[i] = h.RowOf(row)
		rows.Add(displaypb.FactID(kept[i].Command))
	}
	rows.Sort()
	for _, facts := range c.revisions {
		for _, revision := range facts {
			kept = append(kept, h.RowOf(revision))
		}
	}
	signed := slices.Concat(rows, c.revised)
	signed.Sort()
	if err := h.commit(ctx, kept); err != nil {
		return err
	}
	var last []machine.Receipt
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
		last, f.Signed, f.Rows = receipts, part.Digest, uint32(len(signed))
	}
	for _, receipt := range last {
		h.Remote.Exchange(ctx, receipt)
	}
	same, err := hasRows(ctx, h.Core, f.List, rows)
	if err == nil && !same {
		return errRowsChanged
	}
	return err
}

// isDeciding reports whether the caller is shown a list as one who may approve it.
func isDeciding(v *access.Visit, l *rules.List) bool {
	return waits(l) && v.Caller != nil && v.Enforced() && v.Caller.Roles.Has(access.Approver)
}

// noteRowsShown is called before the first rows of a list are read for the caller.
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

// noteWait bounds how long a look waits for its note.
const noteWait = 2 * time.Second

// noteShown commits what an approver is shown. A look at the counts alone replaces no earlier look.
// The list is shown also where nothing can be committed.
func (h listApprovals) noteShown(ctx context.Context, v *access.Visit, l *rules.List, c *census, withRows bool) {
	ctx, cancel := context.WithTimeout(ctx, noteWait)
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
