package approvals

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/rules"
)

// CodeAwaits is the code of a row that is valid, and waits for its approval.
const CodeAwaits = "awaits_approval"

var errOnePerson = rules.Table().Explain(rules.CodeTwoPeople)

// Row is a row to be proposed.
type Row struct {
	intake.Row
	Offices []string // the offices that the approver must cover
}

func intakeRows(rows []Row) []intake.Row {
	out := make([]intake.Row, len(rows))
	for i := range rows {
		out[i] = rows[i].Row
	}
	return out
}

// Proposed is the result of proposing rows.
type Proposed struct {
	ID       string        // the proposal's id; empty if no row awaits approval
	Outcomes []web.Outcome // one for each row
	receipt  machine.Receipt
}

// Propose creates a proposal from the rows that would be accepted if approved now, and rejects the other rows.
func (s *Service) Propose(r *http.Request, o web.Options, rows []Row) (Proposed, error) {
	outcomes, err := s.validateRows(r, o, intakeRows(rows))
	if err != nil {
		return Proposed{}, err
	}
	return s.propose(r, o, rows, outcomes)
}

// ProposeAll is Propose for rows that form a unit. If any row would be rejected, it returns that row's error.
func (s *Service) ProposeAll(r *http.Request, o web.Options, rows []Row) (Proposed, error) {
	outcomes, err := s.validateRows(r, o, intakeRows(rows))
	if err != nil {
		return Proposed{}, err
	}
	if i := slices.IndexFunc(outcomes, isRejected); i >= 0 {
		if outcomes[i].Problem != nil {
			return Proposed{}, outcomes[i].Problem
		}
		return Proposed{}, s.rejectionError(outcomes[i].Code)
	}
	return s.propose(r, o, rows, outcomes)
}

// Answer writes the response for a proposal, after waiting briefly for the proposal to reach the other carrier.
func (s *Service) Answer(w http.ResponseWriter, r *http.Request, o web.Options, p Proposed) error {
	if p.receipt.Origin != "" {
		s.cfg.Remote.Share(r.Context(), o, p.receipt)
	}
	if p.ID != "" {
		w.Header().Set("Location", "/v1/approvals?proposal="+p.ID)
	}
	return web.WriteRows(w, nil, p.Outcomes, s.cfg.Explain)
}

// anyApprover signs rows in a dry run. No principal has this name.
const anyApprover = access.Proven + "(approver)"

// retryOutcomes returns the outcomes of a retry whose rows were all approved under the same idempotency key, and otherwise nil.
// Such rows must not be validated again, because they may now conflict with their own facts.
func (s *Service) retryOutcomes(r *http.Request, o web.Options, rows []intake.Row) ([]web.Outcome, error) {
	if !o.HasKey {
		return nil, nil
	}
	outcomes, valid := make([]web.Outcome, len(rows)), proposedRows(rows, nil)
	for i, row := range rows {
		outcomes[i].Problem = row.Problem
		if row.Problem == nil {
			outcomes[i].Status = machine.Duplicate
		}
	}
	_, existing, err := s.findOrAllocateID(r, idOf(o, nil), valid, len(rows))
	if err != nil || existing == nil {
		return nil, err
	}
	if existing.state != approved || existing.count < len(valid) {
		return nil, nil
	}
	return outcomes, nil
}

// Done reports whether a request is a retry, with the same idempotency key, of a request whose rows were
// all approved and accepted. It is for handlers that cannot build those rows a second time.
func (s *Service) Done(r *http.Request, o web.Options) (bool, error) {
	if !o.HasKey || !web.Visit(r).Waits() {
		return false, nil
	}
	_, earlier, err := s.findOrAllocateID(r, idOf(o, nil), nil, 0)
	if err != nil || earlier == nil {
		return false, err
	}
	return earlier.state == approved && earlier.rejectedRows == 0, nil
}

// validateRows returns the outcomes that rows would have if they were approved now.
func (s *Service) validateRows(r *http.Request, o web.Options, rows []intake.Row) ([]web.Outcome, error) {
	outcomes, err := s.retryOutcomes(r, o, rows)
	if err != nil || outcomes != nil {
		return outcomes, err
	}
	rows = slices.Clone(rows)
	for i := range rows {
		if rows[i].Problem != nil {
			continue
		}
		if rows[i].Command, err = s.withApprover(rows[i].Command, anyApprover, 0); err != nil {
			return nil, err
		}
	}
	return s.dryRun(r.Context(), rows)
}

// propose stores the rows whose outcomes are not rejections, unless the request or its decisions already have a proposal.
// It overwrites the outcomes of those rows with "awaits approval", or with "duplicate" if that proposal
// is already approved.
func (s *Service) propose(r *http.Request, o web.Options, rows []Row, outcomes []web.Outcome) (Proposed, error) {
	ctx, visit, out := r.Context(), web.Visit(r), Proposed{Outcomes: outcomes}
	content, err := contentOf(rows, outcomes)
	if err != nil || len(content.Rows) == 0 {
		return out, err
	}
	id, existing, err := s.findOrAllocateID(r, idOf(o, content), content.Rows, len(rows))
	if err != nil {
		return out, err
	}
	var p proposal
	if err := s.decodeInto(&p, content); err != nil {
		return out, err
	}
	if existing == nil {
		if err := s.cfg.CheckNew(ctx, p.facts); err != nil {
			return out, err
		}
		if existing, err = s.waitingDuplicate(ctx, visit, p.facts); err != nil {
			return out, err
		}
	}
	if existing == nil {
		if content.Effect, err = s.cfg.Preview.Effect(ctx, p.facts); err != nil {
			return out, err
		}
		out.receipt, err = s.storeAndAudit(ctx, visit, id, content, &p)
	} else if outdatedErr := existing.outdatedReason(ctx, visit, s.cfg.Recheck); outdatedErr != nil {
		return out, problem.New(outdatedErr.Code, outdatedErr.Message, "withdraw "+id+", which this request repeats, and send it again").With("proposal", id)
	}

	validOutcome := web.Outcome{Status: machine.Duplicate} // the request repeats an approved proposal
	if existing == nil || existing.state == waiting {
		if out.ID = id; existing != nil {
			out.ID = existing.id
		}
		validOutcome = web.Outcome{Status: machine.Accepted, Code: CodeAwaits, Problem: awaitsNotice(out.ID, p.role)}
	}
	for i := range outcomes {
		if !isRejected(outcomes[i]) {
			outcomes[i] = withWarning(validOutcome, rows[i].Doubt, s.cfg.Explain)
		}
	}
	s.cfg.Preview.Remark(ctx, intakeRows(rows), outcomes)
	return out, err
}

// storeAndAudit stores a new proposal, and records it in the audit log. p is the decoded content.
func (s *Service) storeAndAudit(ctx context.Context, visit *access.Visit, id string, content *displaypb.ProposalContent, p *proposal) (receipt machine.Receipt, err error) {
	made := displaypb.ProposalMade{Proposal: id, By: access.Proven + visit.Caller.Principal, Office: visit.Home(), At: s.now()}
	receipt, err = factSource{s}.store(ctx, made, content)
	if err == nil {
		s.Acts.Record(ctx, visit, "proposed "+id, p.facts, p.list)
	} else if problem.Is(err, problem.Unknown) {
		s.Acts.Record(ctx, visit, "proposed "+id+outcomeUnknown, p.facts, p.list)
	}
	return receipt, err
}

// withWarning adds a row's warning to the outcome "awaits approval". The approval will not repeat the warning.
func withWarning(out web.Outcome, warning string, explain func(string) *problem.Problem) web.Outcome {
	if out.Problem != nil && warning != "" {
		out.Problem = out.Problem.With("remark", warning)
		out.Problem.Message += " (" + explain(warning).Message + ")"
	}
	return out
}

// awaitsNotice returns the notice that a row awaits approval, which says who can approve it.
func awaitsNotice(id string, role access.Role) *problem.Problem {
	fix := "have somebody with the role " + role.String() + " send POST /v1/approvals, or run: qianma access approve " + id
	if role == access.Operator {
		fix += " --rules"
	}
	return problem.New(CodeAwaits, "it waits, and is not in force until another person approves "+id, fix).With("proposal", id)
}

// contentOf builds a proposal's content from the rows that were not rejected, and their offices.
func contentOf(rows []Row, outcomes []web.Outcome) (*displaypb.ProposalContent, error) {
	var offices []string
	for i := range rows {
		if !isRejected(outcomes[i]) {
			offices = append(offices, rows[i].Offices...)
		}
	}
	slices.Sort(offices)
	content := &displaypb.ProposalContent{Rows: proposedRows(intakeRows(rows), outcomes), Offices: strings.Join(slices.Compact(offices), " ")}
	if len(content.Append(nil)) > maxContent {
		return nil, problem.New(problem.TooLarge, "the rows of one proposal take more than 2 MiB; nothing was proposed", "send fewer rows at a time")
	}
	return content, nil
}

var idEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// idOf derives a proposal's id from the idempotency key and body, or else from the commands.
// A retry with a key therefore gets the same id, although its timestamps differ.
func idOf(o web.Options, content *displaypb.ProposalContent) string {
	if o.HasKey {
		return hashID(append(o.Key[:], o.Body[:]...))
	}
	var commands []byte
	for _, row := range content.Rows {
		commands = append(commands, row.Command...)
	}
	return hashID(commands)
}

func hashID(data []byte) string {
	const idBytes = 15 // shorter than any ListID
	sum := sha256.Sum256(data)
	return idPrefix + idEncoding.EncodeToString(sum[:idBytes])
}

// maxRepeats limits how often one request can be proposed again after its proposal was withdrawn or expired.
const maxRepeats = 32

// findOrAllocateID returns the id for a request's proposal, and the existing proposal with that id, if any.
// If an existing proposal does not cover the request, findOrAllocateID tries the hash of the id.
func (s *Service) findOrAllocateID(r *http.Request, id string, rows []displaypb.ProposedRow, rowsSent int) (_ string, earlier *proposal, err error) {
	ctx := r.Context()
	err = s.read(ctx, func(v view) (err error) {
		for range maxRepeats {
			if earlier, err = s.find(ctx, v, id); err != nil {
				return err
			}
			if earlier == nil || earlier.coversRetry(web.Visit(r), rows, rowsSent) {
				return nil
			}
			id = hashID([]byte(id))
		}
		return problem.New(problem.Conflict, "the same request was proposed too often, and never approved", "send it under a new Idempotency-Key, or with another time")
	})
	return id, earlier, err
}

// coversRetry reports whether p is still the proposal for a retry that has these valid rows. The set of valid rows may have
// changed since the first attempt. Timestamps differ between attempts, so rows are compared by person and,
// if p lacks some of the rows sent, also by subject.
func (p *proposal) coversRetry(v *access.Visit, rows []displaypb.ProposedRow, rowsSent int) bool {
	if p.state == withdrawn || p.state == expired || p.undone {
		return false
	}
	if p.rows == nil {
		return true
	}
	if !samePerson(p.by, v.Caller.Principal) && !slices.Contains(p.offices, v.Home()) {
		return false // the office comes from the access token, so another office's identical request is a new decision
	}
	return decisions.CoversSubjects(p.rows, rows, rowsSent > p.count) && p.count-p.rejectedRows >= len(rows)
}
