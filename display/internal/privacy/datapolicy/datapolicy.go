package datapolicy

import (
	"context"
	"errors"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const (
	shard = rules.RuleSetShard
	// version is the first version of the state machine that has this package's kinds of fact.
	version = 7
)

// The keys, all in shard:
//
//	'R' 'p' id             -> PolicyPublished
//	'R' 'o' end time, id    -> PreservationOrdered
//	'R' 'l' id of a term   -> 1: it is lifted
var space = stored.SpaceKeeping

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{policyKind, orderKind, liftKind, erasureKind}

// Config is what a Handler needs from other parts and subsystems.
type Config struct {
	Codes     *code.Handler
	Outbreaks *outbreaks.Board
	Chains    Chains
	Elsewhere Elsewhere
	// IsClosing reports whether an order to close the province is in force.
	IsClosing func(machine.Reader) bool

	// Grants and AskPlaces may be nil.
	Grants    Grants
	AskPlaces func(context.Context, identity.Person) ([]byte, error)
}

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes               *code.Handler
	board               *outbreaks.Board
	chains              Chains
	hasRecordsElsewhere Elsewhere
	closing             func(machine.Reader) bool
	grants              Grants
	askPlaces           func(context.Context, identity.Person) ([]byte, error)

	started     int64 // the wall-clock time at which Clock.Elapsed was zero, as measured in New
	counted     countedTests
	forDiseases diseaseTests
	steady      steadyClock
}

// New returns the handler.
func New(o *office.Office, cfg Config) *Handler {
	started := o.Now() - o.Clock.Elapsed().Milliseconds()
	return &Handler{
		Office: o, codes: cfg.Codes, board: cfg.Outbreaks, chains: cfg.Chains, hasRecordsElsewhere: cfg.Elsewhere,
		closing: cfg.IsClosing, grants: cfg.Grants, askPlaces: cfg.AskPlaces,
		started: started, steady: steadyClock{offset: started},
	}
}

// Part returns the routes.
func (h *Handler) Part() core.Part {
	officer, operator := access.Only(access.Officer).Within(access.ScopeDivision), access.Only(access.Operator).Within(access.ScopeDivision)
	return core.Part{Routes: []web.Route{
		{Pattern: "GET /v1/retention", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator, access.SRE, access.Auditor), Handler: h.show},
		{Pattern: "POST /v1/retention", Class: web.Normal, Access: operator, Handler: office.Write(h.Office, h.publish)},
		{Pattern: "POST /v1/retention/plan", Class: web.Optional, Access: access.Only(access.Operator), Handler: h.Bulk(h.plan)},
		{Pattern: "GET /v1/preservations", Class: web.Normal, Access: access.Only(access.Officer, access.Approver), Handler: h.listOrders},
		{Pattern: "POST /v1/preservations", Class: web.Normal, Access: officer, Handler: office.Write(h.Office, h.preserve)},
		{Pattern: "POST /v1/preservations/lift", Class: web.Normal, Access: officer, Handler: office.Write(h.Office, h.lift)},
		{Pattern: "POST /v1/erasures", Class: web.Normal, Access: officer, Handler: office.Write(h.Office, h.erase)},
	}}
}

// signers holds the request fields that name the operator, the approver and their office.
type signers struct {
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
}

func (by *signers) sign(req *office.Request) error {
	if bad := req.Source(&by.Source); bad != nil {
		return bad
	}
	return req.Sign(&by.Operator, &by.Approver)
}

// submit commits a fact and answers with its receipt, or proposes it. document may be nil.
func (h *Handler) submit(req *office.Request, f displaypb.Body, document *displaypb.Documented) error {
	row := h.RowIn(shard, f)
	if row.Awaits() {
		return req.Propose([]office.Row{row}, document)
	}
	row.Confirm = func(*machine.Receipt) error {
		req.Waits = h.Receipt(req.Context, f)
		return nil
	}
	return req.SubmitOne(row)
}

// answerRepeat reports whether a request with the same idempotency key was already approved. If so, it responds
// that the request is a duplicate.
func (h *Handler) answerRepeat(req *office.Request) (bool, error) {
	if done, err := h.Approvals.Done(req.HTTP, req.Options); !done {
		return false, err
	}
	return true, req.SubmitOne(office.Held())
}

// addResponsibleOffices adds to req.Offices the counties of all of a person's documents, or the province if no
// county is known. It returns the documents that are linked to p.
func addResponsibleOffices(req *office.Request, p identity.Person, doc *identity.Document, source string) (others []displaypb.ID, err error) {
	for _, document := range req.Documents(p) {
		if document != p {
			others = append(others, displaypb.ID(document))
			doc = nil
		}
		if _, err := req.ConcernsDocument(document, doc, source); err != nil {
			return nil, err
		}
	}
	if len(req.Offices) == 0 {
		req.Offices = []string{kinds.Province}
	}
	return others, nil
}

// documents returns p followed by its linked documents. In an order about everybody, p is the zero Person.
func documents(p displaypb.Person, others []displaypb.ID) []identity.Person {
	all := []identity.Person{identity.Person(p)}
	for _, other := range others {
		all = append(all, identity.Person(other))
	}
	return all
}

// Recheck repeats a proposal's checks at its approval. offices are the offices to which it was proposed.
func (h *Handler) Recheck(offices []string) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) (err error) {
		if len(facts) == 0 {
			return nil
		}
		switch f := facts[0].(type) {
		case *displaypb.PolicyPublished:
			err = h.recheckPolicy(snap, f)
		case *displaypb.RuleSetPublished: // further rule sets in the proposal only cancel scheduled rule sets
			if rs, parseErr := core.RuleSetOf(f); parseErr == nil {
				err = CheckRuleSet(snap, rs)
			}
		case *displaypb.DiseasePublished:
			if file, parseErr := disease.Decode(f.Document); parseErr == nil {
				err = CheckDisease(snap, file)
			}
		case *displaypb.PreservationLifted:
			err = h.recheckLift(snap, f)
		case *displaypb.PersonErased:
			err = h.recheckErasure(snap.Context, f)
			outside := func(p identity.Person) bool { return snap.IsOutside(p, offices, true) }
			if err == nil && len(offices) > 0 && slices.ContainsFunc(documents(f.Person, f.Others), outside) {
				err = office.Outdated("another office has come to answer for the person")
			}
		}
		if why, ok := errors.AsType[*problem.Problem](err); ok && slices.Contains(outdatedCauses, why.Code) {
			return problem.New(rest.CodeOutdated, why.Message, why.Fix).With("cause", string(why.Code))
		}
		return err
	}
}

// outdatedCauses lists the error codes that Recheck reports as the cause of proposal_outdated.
var outdatedCauses = []problem.Code{codeReach, codeUnknown, codePreserved, codeRestricted, codeUndecided, codeColoured, codePending, codeGranted}

var errUnknown = problem.New(problem.Unavailable, "this display does not know yet all that was decided; nothing was done", "try again in a moment; qianma status shows what is behind")

// validateSigners validates a fact's signers and time. It returns an error code, or "".
func validateSigners(c *kinds.Command, operator, approver string, at int64) string {
	switch {
	case operator == "" || max(len(operator), len(approver)) > 2*rules.MaxText:
		return rules.CodeText
	case at <= 0 || at > c.Now+rules.Skew.Milliseconds():
		return rules.CodeTime
	}
	return ""
}

// commandStatus returns the status of a command. A fact that is already stored is a duplicate, even if it would now
// be refused.
func commandStatus(refusal string, alreadyStored bool) (machine.Status, string) {
	switch {
	case alreadyStored:
		return machine.Duplicate, ""
	case refusal != "":
		return machine.Rejected, refusal
	}
	return machine.Accepted, ""
}

func has(r machine.Reader, key []byte) bool {
	_, ok := r.Get(key)
	return ok
}

// formatDay and formatMinute format a time for messages, in China's time zone.
func formatDay(at int64) string { return moment.DayOf(at).String() }
func formatMinute(at int64) string {
	return time.UnixMilli(at).In(moment.Zone).Format("2006-01-02 15:04 -07:00")
}
