package office

import (
	"context"
	"net/http"
	"slices"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/store/forget"
	"qianma/display/rules"
)

// SubmitOne commits or proposes a single row, and writes the response.
func (req *Request) SubmitOne(single Row) error {
	rows := []Row{single}
	switch {
	case single.IsDuplicate():
		return req.Submit(rows)
	case single.Awaits():
		return req.Propose(rows)
	}
	if err := req.authorize(rows); err != nil {
		return err
	}
	receipt, err := req.Office.Intake.One(req.Context, req.Options, rows[0].Row)
	if err != nil {
		return err
	}
	if single.AllKnown && receipt.Rows[0].Code == rules.CodeNotHereYet { // a false warning: the unknown id names a reference, not a restriction
		receipt.Rows = []machine.Row{{Status: receipt.Rows[0].Status}}
	}
	if receipt.Rows[0].Status != machine.Rejected {
		req.Office.CommitDocuments(req.Context, rows)
		req.auditDecisions(rows, []web.Outcome{{Status: receipt.Rows[0].Status}})
	}
	if single.Confirm != nil {
		if err := single.Confirm(&receipt); err != nil {
			return err
		}
	}
	if single.Location != "" && receipt.Rows[0].Status != machine.Rejected {
		req.Writer.Header().Set("Location", single.Location)
	}
	return req.WriteOne(receipt)
}

// CheckOne is a dry run of SubmitOne for a row that needs no approver. Only a duplicate gets a Location header.
func (req *Request) CheckOne(single Row) error {
	outcomes, err := req.Office.dryRun(req.Context, req.Office.Version(single.Shard), []Row{single})
	switch {
	case err != nil:
		return err
	case outcomes[0].Status == machine.Rejected:
		return req.Office.Explain(outcomes[0].Code)
	case outcomes[0].Status == machine.Duplicate:
		req.Writer.Header().Set("Location", single.Location)
	}
	return web.WriteRows(req.Writer, nil, outcomes, req.Office.Explain)
}

// Try is a dry run that returns the outcome of each row as if it were approved now.
// It rejects the rows outside the caller's territory.
func (req *Request) Try(rows []Row) ([]web.Outcome, error) {
	if err := req.authorize(rows); err != nil {
		return nil, err
	}
	signed := slices.Clone(rows)
	for i, row := range signed {
		if row.kind != nil && row.Problem == nil {
			f, _ := displaypb.Decode(row.Command) // a copy
			*row.kind.Approver(f) = "(approver)"
			signed[i].Command = displaypb.Append(nil, f)
		}
	}
	return req.Office.dryRun(req.Context, req.Office.Version(approvals.Shard), signed)
}

// Judge validates rows against the current state, and commits nothing.
func (o *Office) Judge(ctx context.Context, rows []Row) ([]web.Outcome, error) {
	return o.dryRun(ctx, 0, rows)
}

// dryRun is Judge under a rules version, which is raised to at least the newest version of package rules.
func (o *Office) dryRun(ctx context.Context, version uint32, rows []Row) ([]web.Outcome, error) {
	newMachine := func() machine.Machine {
		m := forget.New(o.Kinds, nil)
		m.UseRules(max(version, rules.New(nil).RulesNewest()))
		return m
	}
	return intake.Judge(ctx, IntakeRows(rows), o.Clock.Now().UnixNano(), newMachine, func(ctx context.Context, shard int) (machine.View, error) {
		v, _, err := o.Intake.View(ctx, shard)
		return v, err
	})
}

// SubmitDuplicate responds that a row is a duplicate, provided that the caller may submit the row.
func (req *Request) SubmitDuplicate(single Row) error {
	rows := []Row{single}
	if err := req.authorize(rows); err != nil {
		return err
	}
	if bad := rows[0].Problem; bad != nil {
		return bad
	}
	return req.Submit([]Row{Held()})
}

// WriteOne responds with the receipt of one row. An accepted row without a code gets req.Waits or req.Doubt as its
// warning.
func (req *Request) WriteOne(receipt machine.Receipt) error {
	switch row, waits := receipt.Rows[0], req.Waits; {
	case row.Status != machine.Accepted || row.Code != "":
	case waits != nil:
		if req.Doubt != "" {
			waits = waits.With("remark", req.Doubt)
			waits.Message += " (" + req.Office.Explain(req.Doubt).Message + ")"
		}
		return web.WriteRows(req.Writer, []machine.Receipt{receipt}, []web.Outcome{{Status: row.Status, Code: string(waits.Code), Problem: waits}}, req.Office.Explain)
	case req.Doubt != "":
		receipt.Rows = []machine.Row{{Status: row.Status, Code: req.Doubt}}
	}
	return web.WriteOne(req.Writer, receipt, req.Office.Explain)
}

// Submit commits or proposes a batch, and writes an outcome for each row. The rows of one shard are committed together.
func (req *Request) Submit(rows []Row) error {
	p, receipts, err := req.SendAll(rows)
	switch {
	case err != nil:
		return err
	case p.ID != "":
		return req.Office.Approvals.Answer(req.Writer, req.HTTP, req.Options, p)
	}
	return web.WriteRows(req.Writer, receipts, p.Outcomes, req.Office.Explain)
}

// SendAll is Send, but also sends the extra rows in Row.More. If an extra row fails, its parent row reports the failure.
func (req *Request) SendAll(rows []Row) (approvals.Proposed, []machine.Receipt, error) {
	n := len(rows)
	var parents []int // parents[i] is the index of the row whose More contains rows[n+i]
	for i := range n {
		for _, more := range rows[i].More {
			rows = append(rows, more)
			parents = append(parents, i)
		}
	}
	p, receipts, err := req.Send(rows)
	if err != nil {
		return p, nil, err
	}
	for i, out := range p.Outcomes[n:] {
		if out.Status != machine.Accepted && out.Status != machine.Duplicate {
			p.Outcomes[parents[i]] = out
		}
	}
	p.Outcomes = p.Outcomes[:n]
	return p, receipts, nil
}

// Send is Submit without writing the response. p.ID is empty if no row awaits approval.
func (req *Request) Send(rows []Row) (p approvals.Proposed, receipts []machine.Receipt, err error) {
	if err := req.authorize(rows); err != nil {
		return p, nil, err
	}
	req.attachDoubt(rows)
	if slices.ContainsFunc(rows, Row.Awaits) {
		p, err = req.Office.Approvals.Propose(req.HTTP, req.Options, proposedRows(rows))
	} else if receipts, p.Outcomes, err = req.Office.Intake.Many(req.Context, req.Options, IntakeRows(rows)); err == nil {
		req.auditDecisions(rows, p.Outcomes)
	}
	if err != nil {
		return p, nil, err
	}
	for i := range rows {
		switch out := &p.Outcomes[i]; {
		case rows[i].IsDuplicate():
			*out = web.Outcome{Status: machine.Duplicate}
		case out.Status == machine.Rejected:
			rows[i].Document = nil
		case rows[i].AllKnown && out.Code == rules.CodeNotHereYet:
			out.Code = ""
		}
	}
	req.Office.CommitDocuments(req.Context, rows)
	return p, receipts, nil
}

// Propose proposes rows as a unit, and writes the response. It also stores the documents, which may be nil,
// so that the approver can see their numbers.
func (req *Request) Propose(rows []Row, documents ...*displaypb.Documented) error {
	if err := req.authorize(rows); err != nil {
		return err
	}
	req.attachDoubt(rows)
	p, err := req.Office.Approvals.ProposeAll(req.HTTP, req.Options, proposedRows(rows))
	if err != nil {
		return err
	}
	for _, d := range documents {
		rows = append(slices.Clip(rows), Row{Document: d})
	}
	req.Office.CommitDocuments(req.Context, rows)
	return req.Office.Approvals.Answer(req.Writer, req.HTTP, req.Options, p)
}

// attachDoubt copies the request's warning to the first row, unless that row has its own.
func (req *Request) attachDoubt(rows []Row) {
	if len(rows) > 0 && rows[0].Doubt == "" {
		rows[0].Doubt = req.Doubt
	}
}

// auditDecisions writes the decisions that were committed without a proposal into the audit log.
func (req *Request) auditDecisions(rows []Row, outcomes []web.Outcome) {
	var facts []displaypb.Body
	for i, row := range rows {
		if row.kind != nil && outcomes[i].Status == machine.Accepted {
			facts = append(facts, row.fact)
		}
	}
	req.Office.Approvals.Acts.Record(req.Context, req.Visit, "decided", facts, displaypb.ID{})
}

// Batch returns the handler of a request whose body is a batch of T. rowOf converts each element to a row.
func Batch[T any](o *Office, p Priority, rowOf func(*Request, *T) Row) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		req, rows, err := ReadBatch(o, w, r, p, rowOf)
		if err != nil {
			return err
		}
		return req.Submit(rows)
	}
}
