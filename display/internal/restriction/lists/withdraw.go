package lists

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

type withdrawListInput struct {
	Reason   string `json:"reason"`
	Evidence string `json:"evidence"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

// withdrawList is POST /v1/lists/{list}/withdrawal. It withdraws the list and its twins. The officer who opened a
// pending list can withdraw it alone. Any other withdrawal needs two people of the list's office.
func (h *Handler) withdrawList(req *office.Request, in *withdrawListInput) error {
	l, err := h.listInPath(req.Snapshot, req.HTTP)
	if err != nil {
		return err
	}
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	all, err := h.withTwins(req.Context, &l)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		all = append(all, l) // already withdrawn; continue, so that the response reports the duplicate
	}
	f := displaypb.ListWithdrawn{Reason: in.Reason, Evidence: in.Evidence, Operator: in.Operator, Approver: in.Approver, At: req.At}
	needsApprover := func(list rules.List) bool {
		return list.Approved != nil || !sameSender(in.Operator, list.Opened.Operator)
	}
	if !slices.ContainsFunc(all, needsApprover) {
		return h.withdrawOwn(req, all, f)
	}
	if bad := req.Visit.Over(l.Opened.Source); bad != nil {
		return bad
	}
	var rows []office.Row
	var ids []displaypb.ID
	for i := range all {
		if err := h.checkLaterEditions(req.Snapshot, &all[i]); err != nil {
			return err
		}
		list := f
		list.List = all[i].ID
		rows, ids = append(rows, h.RowIn(rules.ListShard, &list)), append(ids, list.List)
	}
	last := len(rows) - 1
	if rows[last].Awaits() && all[last].Withdrawn != nil { // the list and all its twins are already withdrawn
		return req.SubmitDuplicate(rows[last])
	} else if rows[last].Awaits() {
		return req.Propose(rows)
	}
	if err := reviseLater(req.Context, h, ids, rows[:last]...); err != nil {
		return err
	}
	return req.SubmitOne(rows[last])
}

func sameSender(a, b string) bool {
	return strings.TrimLeft(a, access.Proven) == strings.TrimLeft(b, access.Proven)
}

var errInForce = problem.New(problem.Conflict, "the withdrawal came too late: the list was approved at the same time, and is in force already",
	"send the withdrawal again: it then waits for a second person")

// withdrawOwn withdraws the caller's own pending lists in order: the twins, and last the list itself.
// Each withdrawal's evidence starts with its list's proposal id. That marks it as the withdrawal of a
// proposal, which loses against an approval at the other carrier.
func (h *Handler) withdrawOwn(req *office.Request, lists []rules.List, f displaypb.ListWithdrawn) error {
	l, withdrawal := &lists[0], f
	evidence := []rune(strings.TrimSpace(approvals.ListID(l.ID, approvals.Seen{}) + " " + f.Evidence))
	withdrawal.List, withdrawal.Evidence, withdrawal.Approver = l.ID, string(evidence[:min(len(evidence), rules.MaxSentence)]), ""
	if l.Opened.Parent != (displaypb.ID{}) { // the sender of a handed-over list need not cover the receiving office
		req.Delegated = l.Opened.Source
	}
	row := h.RowIn(rules.ListShard, &withdrawal)
	row.Confirm = func(r *machine.Receipt) error {
		switch out := r.Rows[0]; {
		case out.Code == rules.CodeTwoPeople:
			return errInForce
		case out.Status == machine.Rejected && len(lists) > 1:
			return h.Explain(out.Code)
		case out.Status == machine.Rejected:
			return nil // SubmitOne reports the rejection
		}
		return h.Approvals.ConfirmListWithdrawal(req.Context, l.ID, r)
	}
	if len(lists) == 1 {
		return req.SubmitOne(row)
	}
	receipt, err := h.Intake.One(req.Context, web.Options{Ack: machine.Committed}, row.Row)
	if err == nil {
		err = row.Confirm(&receipt)
	}
	if err != nil {
		return err
	}
	return h.withdrawOwn(req, lists[1:], f)
}

// reviseLater commits the revisions of later editions that withdrawing the lists requires, and then the
// extra rows.
func reviseLater(ctx context.Context, h *Handler, lists []displaypb.ID, extra ...office.Row) error {
	rows, err := editions.Undoer{Office: h.Office, Roster: h.roster}.Rows(ctx, lists)
	if err == nil {
		err = h.commit(ctx, rows)
	}
	if err != nil {
		return err
	}
	return h.commit(ctx, extra)
}

// Recheck returns the office.Check for a list's withdrawal. Unlike other checks, it also writes: it
// commits the revisions of later editions.
//
// It first repeats checkLaterEditions, because release 0.2 may have proposed the withdrawal without that
// check, or stored a dependent edition while the withdrawal waited.
func Recheck(h *Handler) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		var lists []displaypb.ID
		for _, fact := range facts {
			if f, ok := fact.(*displaypb.ListWithdrawn); ok {
				l, err := snap.List(f.List)
				if err == nil && l.Opened != nil {
					err = h.checkLaterEditions(snap, &l)
				}
				if err != nil {
					return err
				}
				lists = append(lists, f.List)
			}
		}
		return reviseLater(snap.Context, h, lists)
	}
}

// checkLaterEditions refuses to withdraw a list on which a later edition depends. Release 0.2 stored an
// unchanged row without its restriction, so withdrawing the earlier list would free that person.
func (h *Handler) checkLaterEditions(snap *office.Snapshot, l *rules.List) error {
	if l.Approved == nil || l.Withdrawn != nil {
		return nil
	}
	others, err := h.editions(snap.Context, l.Opened.Source, l.Opened.Reference)
	if err != nil {
		return err
	}
	for _, later := range others {
		if later.Opened.At <= l.Opened.At || later.Approved == nil || later.Withdrawn != nil {
			continue
		}
		depends := false
		err := h.EachRow(snap.Context, later.ID, "", func(r rules.Row, _ int) bool {
			depends = !r.Says && slices.ContainsFunc(references.RowsOn(snap.StateOf(identity.Person(r.Person)), l.ID), func(h *rules.Held) bool { return core.InForce(h, snap.At) })
			return !depends
		})
		if err != nil {
			return err
		}
		if depends {
			return rest.Explain(rest.CodeSuperseded)
		}
	}
	return nil
}

var errListDecided = problem.New(rest.CodeListClosed, "the list does not wait any more, so no row can be withdrawn", "where it is in force, release the person with POST /v1/releases")

var errTwinInForce = problem.New(rest.CodeListClosed, "the same file went to the other carrier too, and is in force with this person; nothing was done", "release the person with POST /v1/releases")

var errNoRow = problem.New(problem.NotFound, "the list has no row of this person, or no longer", "GET /v1/lists/{list}/rows shows those that it has")

// listedAs returns the states of the documents that have a row on any of the lists.
func listedAs(states []*rules.State, lists []rules.List) []*rules.State {
	return slices.DeleteFunc(slices.Clone(states), func(s *rules.State) bool {
		return !slices.ContainsFunc(lists, func(l rules.List) bool { return len(references.RowsOn(s, l.ID)) > 0 })
	})
}

type withdrawRowsInput struct {
	rest.Who
	Operator string `json:"operator"`
}

// withdrawRows is POST /v1/lists/{list}/rows/withdrawal. It removes a person from a pending list and its
// twins. The caller must have opened the list, or sent the person's rows.
func (h *Handler) withdrawRows(req *office.Request, in *withdrawRowsInput) error {
	l, err := h.listInPath(req.Snapshot, req.HTTP)
	if err != nil {
		return err
	}
	if err := req.Visit.Named(&in.Operator); err != nil {
		return err
	}
	if !sameSender(in.Operator, l.Opened.Operator) {
		if bad := req.Visit.Over(l.Opened.Source); bad != nil {
			return bad
		}
	}
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if !isPending(&l) {
		return errListDecided
	}
	if _, err := req.ViewOf(person); err != nil {
		return err
	}
	lists, err := h.withTwins(req.Context, &l)
	if err != nil {
		return err
	}
	listed := listedAs(req.Tx.Person(person), lists)
	if len(listed) == 0 {
		return cmp.Or[error](req.Err(), errNoRow)
	}
	rows, withdrawn, err := h.removalRows(req, in, listed[0], lists)
	if err != nil {
		return err
	}
	if len(rows) == 0 {
		return errNoRow
	}
	if err := req.Err(); err != nil {
		return err
	}
	receipts, outcomes, err := h.Intake.Many(req.Context, req.Options, office.IntakeRows(rows))
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Rejected }); i >= 0 {
		return h.Explain(outcomes[i].Code)
	}
	// The rows are one person's, so one shard has them.
	confirmed := h.Remote.Confirm(req.Context, web.Options{}, receipts[0])
	if confirmed.Rows[0].Code == web.CodeUnconfirmed {
		receipts[0].Level, outcomes[0] = confirmed.Level, web.Outcome{Status: machine.Accepted, Code: web.CodeUnconfirmed}
	}
	if len(listed) > 1 {
		outcomes[len(outcomes)-1] = web.Outcome{Status: machine.Accepted, Code: rest.CodeStillListed}
	}
	if err := h.confirmRemovals(req, withdrawn); err != nil {
		return err
	}
	req.Visit.Did("withdrawn from list "+l.ID.String(), person)
	return web.WriteRows(req.Writer, receipts, outcomes, h.Explain)
}

// confirmRemovals fails if a concurrent approval has included a removed row (see confirm.go).
func (h *Handler) confirmRemovals(req *office.Request, withdrawn map[displaypb.ID][]rowset.Row) error {
	for id, sent := range withdrawn {
		list, err := h.awaitDecision(req.Context, id)
		if err != nil {
			return problem.Wrap(err, problem.Unknown, "the withdrawal is stored, and it is not known whether the list still waited", "look at the list's rows")
		}
		if list.Approved != nil && slices.ContainsFunc(sent, h.Lists.Find(id, true).Includes) {
			return errListDecided
		}
	}
	return nil
}

// removalRows returns the rows that remove a document from the given pending lists, and the rows to be removed, by list.
func (h *Handler) removalRows(req *office.Request, in *withdrawRowsInput, s *rules.State, lists []rules.List) ([]office.Row, map[displaypb.ID][]rowset.Row, error) {
	var rows []office.Row
	withdrawn := map[displaypb.ID][]rowset.Row{}
	for _, list := range lists {
		for _, row := range references.RowsOn(s, list.ID) {
			sent := rowset.Row{ID: row.Row, At: row.Fact.At, WithdrawnAt: req.At}
			switch {
			case list.Approved != nil && h.Lists.Find(list.ID, true).Includes(sent):
				return nil, nil, errTwinInForce
			case list.Approved != nil:
				continue
			case !sameSender(in.Operator, list.Opened.Operator) && !sameSender(in.Operator, row.Fact.Operator):
				return nil, nil, problem.New(problem.ScopeForbidden, "somebody else sent this person's row", "have them, or who opened the list, withdraw it")
			}
			rows = append(rows, h.RowOf(&displaypb.RowWithdrawn{Person: row.Fact.Person, List: list.ID, Row: row.Row, Operator: in.Operator, At: req.At}))
			withdrawn[list.ID] = append(withdrawn[list.ID], sent)
		}
	}
	return rows, withdrawn, nil
}
