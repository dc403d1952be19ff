package traffic

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	"qianma/chaos/model"
	"qianma/cluster/topology"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	"qianma/services/client"
)

// request is an operation of any of the generated clients.
type request interface{ Request() client.Request }

// displayWrite is a write to display.
type displayWrite = displayapi.Operation[displayapi.Written]

// replicationWait is how long a write waits for the other carrier.
const replicationWait = 5 * time.Second

// The officers and the reason in the probes' decisions. The local names belong to a data directory's access tokens.
const (
	localOfficer  = "local-officer"
	localApprover = "local-approver"
	secondOfficer = "qianma-drill-2"
	drillReason   = "a drill"
)

// attemptError is a failed attempt. noEffect is true if the attempt certainly changed nothing.
type attemptError struct {
	code     string
	noEffect bool
	final    bool // retrying is pointless
}

func (e *attemptError) Error() string { return e.code }

// do performs an operation. It tries random nodes with the same idempotency key until a node answers, and records all
// attempts as one operation. read, if not nil, parses the response.
func (c *probe) do(op *model.Op, r request, read func([]byte) error) {
	ctx, cancel := context.WithTimeout(c.ctx, operationMax)
	defer cancel()
	op.Start = c.h.Now()
	op.Outcome = model.Refused
	for {
		node := c.node(op.Carrier, r.Request().Subsystem)
		raw, err := c.ask(ctx, node, r, op.Key)
		op.Node = node.Name
		if err == nil {
			err = c.parseAnswer(op, raw, read)
		}
		if c.recordAttempt(op, err) || ctx.Err() != nil {
			break
		}
		c.sleep(pace / 3)
	}
	op.End = c.h.Now()
	if op.Kind != unrecorded {
		c.h.Add(*op)
	}
}

// parseAnswer reads an answer into the operation.
func (c *probe) parseAnswer(op *model.Op, raw []byte, read func([]byte) error) error {
	if read != nil {
		return read(raw)
	}
	var a struct {
		Receipt model.Receipt `json:"receipt"`
	}
	if err := json.Unmarshal(raw, &a); err != nil {
		return err
	}
	op.Receipt = &a.Receipt
	return nil
}

// recordAttempt records the outcome of one attempt, and reports whether the operation is over.
func (c *probe) recordAttempt(op *model.Op, err error) bool {
	if err == nil {
		op.Outcome, op.Code = model.OK, ""
		return true
	}
	var e *attemptError
	if !errors.As(err, &e) {
		e = &attemptError{code: "unreadable"}
	}
	op.Code = e.code
	if !e.noEffect {
		op.Outcome = model.Unknown // even if later attempts are refused, this attempt may have taken effect
	}
	return e.final
}

var codePath = displayapi.ShowCode(displayapi.ShowCodeParams{}).Request().Path

// ask sends one request to one node.
func (p *Probes) ask(ctx context.Context, node topology.Process, r request, key string) ([]byte, error) {
	caller := p.http
	keyed := r.Request()
	if path, _, _ := strings.Cut(keyed.Path, "?"); path == codePath {
		caller = p.phones
	}
	keyed.Key = key
	if keyed.Body != nil && !strings.Contains(keyed.Path, "?") {
		keyed.Path += "?ack=committed" // a probe times its own carrier, unless it asks for both
	}
	res, err := client.Send(ctx, caller, node.Base(), keyed)
	if e, ok := errors.AsType[*client.Error](err); ok {
		return nil, classifyError(e)
	} else if err != nil {
		return nil, err
	}
	if _, proposal, waits := strings.Cut(res.Header.Get("Location"), "?proposal="); waits {
		// Access is enforced: a second person has to approve it.
		approval := displayapi.DecideProposal(displayapi.DecideProposalRequest{Proposal: proposal})
		return p.ask(ctx, node, approval.Replicated(replicationWait), key+"-approval")
	}
	return res.Body, nil
}

// classifyError classifies an error: whether the request may have taken effect, and whether to retry.
func classifyError(e *client.Error) *attemptError {
	switch {
	case e.Status == 0:
		op, ok := errors.AsType[*net.OpError](e)
		return &attemptError{code: "connection", noEffect: ok && op.Op == "dial"}
	case e.Code == client.CodeUnknown:
		return &attemptError{code: e.Code}
	case e.Status == http.StatusTooManyRequests || e.Status == http.StatusServiceUnavailable:
		return &attemptError{code: e.Code, noEffect: true}
	case e.Status >= 500:
		return &attemptError{code: e.Code}
	case e.Status == http.StatusNotFound:
		return &attemptError{code: e.Code, noEffect: true} // the record may not have been replicated yet
	}
	return &attemptError{code: e.Code, noEffect: true, final: true}
}

func timestamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

func registration(tube, pool string, person identity.Person, at time.Time) nucleicapi.Operation[nucleicapi.WriteAnswer] {
	return nucleicapi.Register(nucleicapi.Registration{
		Tube: tube, Pool: pool, Site: synthetic.County + "-drill", Person: person.String(), SampledAt: timestamp(at), Channel: "manual", Operator: "qianma-drill",
	})
}

func result(tube, outcome string, at time.Time) nucleicapi.Operation[nucleicapi.WriteAnswer] {
	return nucleicapi.Report(nucleicapi.Result{
		Tube: tube, Lab: "lab-drill", Revision: 1, Outcome: outcome, TestedAt: timestamp(at), ReportedAt: timestamp(at), Method: "pcr", Operator: "qianma-drill",
	})
}

func restriction(person identity.Person, reference string) displayWrite {
	return displayapi.Restrict(displayapi.Restriction{
		Person: person.String(), Level: "red", Reason: "confirmed", Evidence: drillReason, Reference: reference,
		Until:    time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339),
		Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
	})
}

func release(person identity.Person, restriction string) displayWrite {
	return displayapi.ReleasePerson(displayapi.Release{
		Person: person.String(), Restrictions: []string{restriction}, Reason: drillReason, Evidence: drillReason,
		Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
	})
}

func listApproval(list string, people int) displayWrite {
	return displayapi.ApproveList(list, displayapi.ListApproval{Approver: localApprover, Rows: people})
}

func listWithdrawal(list string) displayWrite {
	return displayapi.WithdrawList(list, displayapi.ListWithdrawal{Reason: drillReason, Operator: localOfficer, Approver: secondOfficer})
}

func showCode(person identity.Person, seen string) request {
	return displayapi.ShowCode(displayapi.ShowCodeParams{Person: person.String(), Seen: seen})
}

// members reads which of a tube's members an answer shows.
func (c *probe) members(op *model.Op, raw []byte) error {
	var a nucleicapi.Tube
	if err := json.Unmarshal(raw, &a); err != nil {
		return err
	}
	if a.Stale && op.Final {
		return &attemptError{code: "stale", noEffect: true}
	}
	memberIndex := map[string]int{}
	for n := range tubeSize {
		memberIndex[c.memberOf(op.Tube, n).String()] = n
	}
	op.Stale, op.Members, op.Strange = a.Stale, 0, 0
	for _, m := range a.Members {
		n, ok := memberIndex[m.Person]
		switch {
		case !ok:
			op.Strange++
		case m.Live:
			op.Members |= 1 << n
		}
	}
	return nil
}

// parseCode parses a health code, and also returns its seen value for the next request.
func parseCode(raw []byte) (*model.View, string, error) {
	var a struct {
		Colour  string `json:"colour"`
		Nucleic *struct {
			Status    string     `json:"status"`
			SampledAt *time.Time `json:"sampled_at"`
		} `json:"nucleic"`
		Data struct {
			Carriers map[string]struct {
				AsOf *time.Time `json:"as_of"`
			} `json:"carriers"`
			Source string `json:"source"`
			Stale  bool   `json:"stale"`
			Behind bool   `json:"older_than_seen"`
		} `json:"data"`
		Seen string `json:"seen"`
	}
	if err := json.Unmarshal(raw, &a); err != nil {
		return nil, "", err
	}
	v := &model.View{Colour: a.Colour, Stale: a.Data.Stale, Behind: a.Data.Behind, Source: a.Data.Source, AsOf: map[string]int64{}}
	if n := a.Nucleic; n != nil {
		v.Status = n.Status
		if n.SampledAt != nil {
			v.Sampled = n.SampledAt.UnixMilli()
		}
	}
	for carrier, c := range a.Data.Carriers {
		if c.AsOf != nil {
			v.AsOf[carrier] = c.AsOf.UnixMilli()
		}
	}
	return v, a.Seen, nil
}
