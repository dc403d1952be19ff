package upload

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"qianma/cluster/problem"
	"qianma/services/client"
	"qianma/services/internal/sheet"
)

// verdict says what an answer that is no receipt means for a batch.
type verdict int

// The verdicts.
const (
	mayPass       verdict = iota // nothing was done, or it is not known: send the same again
	refusesRows                  // it is about what was sent: some row is to be mended
	refusesKey                   // the key belongs to other rows
	refusesCaller                // it is about who sends, or where to: the rows have to wait for people
)

// trouble is an error answer, or no answer at all.
type trouble struct {
	Code, Message, Fix string
	after              time.Duration // the wait that a node asked for
	verdict            verdict
	where              string
}

func (t *trouble) Error() string { return t.where + ": " + t.Message + " (" + t.Code + ")" }

// problem is what people are told when the upload ends for it.
func (t *trouble) problem() error {
	return problem.New(problem.Code(t.Code), t.Error()+"; the rows are safe in the spool", t.Fix+"; then go on with: qianma upload resume")
}

// inAFile adds to the province's advice how a file follows it.
var inAFile = map[string]string{"registration_voided": nextRevision, "result_voided": nextRevision, "dose_voided": nextRevision}

const nextRevision = ` (upload the file of rejected rows with --set revision=2; where a row has a revision, raise that)`

// read turns what a node said into what became of the batch's rows.
func read(res *client.Response, b *batch) (*answer, error) {
	r, err := res.Receipt(len(b.rows))
	if err != nil {
		return nil, err
	}
	a := &answer{
		counts: counts{Accepted: r.Accepted, Duplicate: r.Duplicate, Conflict: r.Conflict, Rejected: r.Rejected},
		level:  levelCommitted, carrier: res.Carrier, replayed: r.Replayed, origins: r.Origins,
	}
	if r.Replicated {
		a.level = levelReplicated
	}
	if b.rows[0].Path == sheet.FindingsPath {
		a.Findings = a.Accepted + a.Conflict
	}
	for _, r := range r.Rows {
		if r.Code == "counted" { // nothing is odd about it
			a.Findings, a.Counted = max(a.Findings-1, 0), a.Counted+1
		} else if r.Row >= 0 && r.Row < len(b.rows) {
			a.say(Told{Status: r.Status, Code: r.Code, Message: r.Message, Fix: r.Fix + inAFile[r.Code]}, b.rows[r.Row].Number)
		}
	}
	return a, nil
}

func troubleOf(err error) *trouble {
	e, ok := errors.AsType[*client.Error](err)
	if !ok {
		return &trouble{Code: string(problem.Invalid), Message: err.Error(), Fix: "fix the endpoints", verdict: refusesCaller}
	}
	last, _ := errors.AsType[*client.Error](e.Unwrap()) // a refusal after an unknown outcome
	return &trouble{Code: e.Code, Message: e.Message, Fix: e.Fix, after: e.RetryAfter, where: cmp.Or(e.Carrier, "the province"), verdict: judge(e.Status, problem.Code(cmp.Or(last, e).Code))}
}

// judge says what a refusal is about.
func judge(status int, code problem.Code) verdict {
	switch {
	case code == problem.KeyReused:
		return refusesKey
	case status == http.StatusBadRequest, status == http.StatusConflict, status == http.StatusRequestEntityTooLarge, status == http.StatusUnprocessableEntity:
		return refusesRows
	case (&client.Error{Status: status}).Temporary():
		return mayPass
	}
	return refusesCaller
}
