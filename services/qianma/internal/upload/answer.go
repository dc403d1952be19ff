package upload

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/client"
)

// failureKind classifies a failed request by what the sender must do next.
type failureKind int

const (
	failureTemporary failureKind = iota // nothing was stored, or the outcome is unknown: retry the same request
	failureBadRows                      // at least one row is invalid
	failureKeyReused                    // the idempotency key was used for other rows
	failureBadCaller                    // the access token or the endpoint is wrong: the user must act
)

// sendError is an error response, or the lack of a response.
type sendError struct {
	Code, Message, Fix string
	retryAfter         time.Duration // the wait that a node asked for
	kind               failureKind
	where              string // the carrier's name, or "the province"
}

func (e *sendError) Error() string { return e.where + ": " + e.Message + " (" + e.Code + ")" }

// problem returns the error that the user sees when this failure ends the upload.
func (e *sendError) problem() error {
	return problem.New(problem.Code(e.Code), e.Error()+"; the rows are safe in the spool", e.Fix+"; then go on with: qianma upload resume")
}

// parseAnswer converts the server's receipt into the answer for a batch.
func (s *sender) parseAnswer(res *client.Response, b *batch) (*answer, error) {
	r, err := res.Receipt(len(b.rows))
	if err != nil {
		return nil, err
	}
	a := &answer{
		counts: counts{Accepted: r.Accepted, Duplicate: r.Duplicate, Conflict: r.Conflict, Rejected: r.Rejected},
		level:  levelCommitted, carrier: res.Carrier, replayed: r.Replayed, origins: r.Origins, changes: map[int]string{},
	}
	storedNothing := r.Accepted+r.Conflict == 0 && len(r.Origins) == 0 // for example, a register removes people who were never entered
	if r.Replicated || storedNothing {
		a.level = levelReplicated
	}
	if b.rows[0].Path == sheet.FindingsPath {
		a.Findings = a.Accepted + a.Conflict
	}
	for change, indexes := range r.Changes {
		for _, i := range indexes {
			if i >= 0 && i < len(b.rows) {
				a.changes[b.rows[i].Number] = change
			}
		}
	}
	for _, r := range r.Rows {
		if r.Status == "duplicate" { // a duplicate is listed only if it has a warning
			r.Status = statusAccepted
		}
		if r.Row < 0 || r.Row >= len(b.rows) {
			continue
		}
		if r.Code == "counted" { // not a problem, so the row is not reported
			a.Findings, a.Counted = max(a.Findings-1, 0), a.Counted+1
			a.counted = append(a.counted, b.rows[r.Row].Number)
		} else {
			row := &b.rows[r.Row]
			notice := Notice{Status: r.Status, Code: r.Code, Message: r.Message, Fix: r.Fix, HasTask: r.Details.Remark == client.RemarkPositiveHeld}
			a.addNotice(advise(notice, s.path, row), row.Number)
		}
	}
	return a, nil
}

func sendErrorOf(err error) *sendError {
	e, ok := errors.AsType[*client.Error](err)
	if !ok {
		return &sendError{Code: string(problem.Invalid), Message: err.Error(), Fix: "fix the endpoints", kind: failureBadCaller}
	}
	last, _ := errors.AsType[*client.Error](e.Unwrap()) // a refusal after an unknown outcome
	return &sendError{Code: e.Code, Message: e.Message, Fix: e.Fix, retryAfter: e.RetryAfter, where: cmp.Or(e.Carrier, "the province"), kind: classifyFailure(e.Status, problem.Code(cmp.Or(last, e).Code))}
}

func classifyFailure(status int, code problem.Code) failureKind {
	switch {
	case code == problem.KeyReused:
		return failureKeyReused
	case status == http.StatusBadRequest, status == http.StatusConflict, status == http.StatusRequestEntityTooLarge, status == http.StatusUnprocessableEntity:
		return failureBadRows
	case (&client.Error{Status: status}).Temporary():
		return failureTemporary
	}
	return failureBadCaller
}
