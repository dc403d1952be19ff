package closing

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/jobs"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
)

const (
	minWait = 72 * time.Hour
	// syncTimeout bounds the wait for the other carrier's facts.
	syncTimeout = 10 * time.Second
)

// Config describes the province to close. With the zero Config, no warrant can be signed.
type Config struct {
	Topology topology.Topology
	// Current returns the topology with any processes added or removed since the start. If nil, Topology is used.
	Current func() *topology.Topology
	// Rehearsal allows a wait below minWait. It is set if the province allows drills.
	Rehearsal bool
	// Sign signs the warrant with this carrier's key.
	Sign func(text []byte) ([]byte, error)
}

func (c *Config) processes() []topology.Process {
	if c.Current == nil {
		return c.Topology.Processes
	}
	return c.Current().Processes
}

type handler struct {
	*office.Office
	cfg Config
}

// Part returns the routes, and the job that counts the wait.
func Part(o *office.Office, cfg Config) core.Part {
	h := &handler{o, cfg}
	operator := access.Only(access.Operator).Within(access.ScopeDivision).Strict()
	return core.Part{
		Routes: []web.Route{
			{Pattern: "GET /v1/closing", Class: web.Normal, Access: access.Only(access.Auditor, access.Operator, access.SRE), Handler: h.show},
			{Pattern: "POST /v1/closing", Class: web.Normal, Access: operator, Handler: office.Write(o, h.propose)},
			{Pattern: "POST /v1/closing/withdrawal", Class: web.Normal, Access: operator, Handler: office.Write(o, h.cancelOrders)},
			{Pattern: "POST /v1/closing/warrant", Class: web.Normal, Access: operator, Handler: office.Write(o, h.sign)},
		},
		Jobs: []jobs.Job{{Name: "closing", Every: 2 * time.Second, Begin: jobs.Single((&stopwatch{Office: o}).count)}},
	}
}

// operatorOf returns the caller's name. It refuses a caller whose territory is not the whole province.
func operatorOf(req *office.Request) (name string, err error) {
	if req.Visit.Over(kinds.Province) != nil || req.Visit.Caller == nil || !req.Visit.Covers(kinds.Province) {
		return "", problem.New(problem.ScopeForbidden, "only an operator of the whole province decides on its closing; nothing was done", "use the access token of such an operator")
	}
	err = req.Visit.Named(&name)
	return name, err
}

type orderInput struct {
	Reason       string   `json:"reason"`
	WaitSeconds  uint32   `json:"wait_seconds"`
	DosesTo      string   `json:"doses_to"`
	DosesKey     string   `json:"doses_key"`
	DestroyDoses bool     `json:"destroy_doses"`
	Backups      []string `json:"backups"`
}

// propose is POST /v1/closing. The order always waits for a second operator's approval, even in observe mode.
func (h *handler) propose(req *office.Request, in *orderInput) error {
	operator, err := operatorOf(req)
	if err != nil {
		return err
	}
	wait := cmp.Or(in.WaitSeconds, uint32(minWait/time.Second))
	if duration(wait) < minWait && !h.cfg.Rehearsal {
		return problem.New(codeInvalid, "a province that is not open to drills waits at least 72 hours before it closes", "ask for that or more")
	}
	return req.SubmitOne(h.RowIn(shard, &displaypb.ClosingOrdered{
		At: req.At, Operator: operator, Approver: kinds.Awaited, Reason: in.Reason, WaitSeconds: wait,
		DosesTo: in.DosesTo, DosesKey: in.DosesKey, DestroyDoses: in.DestroyDoses, Backups: strings.Join(in.Backups, "\n"),
	}))
}

// cancelOrders is POST /v1/closing/withdrawal. It needs no approver, because a cancellation destroys nothing.
func (h *handler) cancelOrders(req *office.Request, _ *struct{}) error {
	operator, err := operatorOf(req)
	if err != nil {
		return err
	}
	var all []order
	if err := h.ReadNewest(req.Context, shard, func(v machine.View) { all = activeOrders(v) }); err != nil {
		return err
	}
	if len(all) == 0 {
		return problem.New(codeUnordered, "no order to close the province stands", "a proposal that still waits is refused or withdrawn like any other")
	}
	var receipt machine.Receipt
	for _, o := range all {
		if receipt, err = h.commit(req.Context, &displaypb.ClosingCalledOff{Order: o.id, Carrier: h.Carrier, Operator: operator, At: req.At}); err != nil {
			return err
		}
		req.Visit.Did("called off the closing " + o.shown().ID)
	}
	return req.WriteOne(h.Remote.Share(req.Context, req.Options, receipt))
}

// commit commits f, and returns a rejection as an error.
func (h *handler) commit(ctx context.Context, f displaypb.Body) (machine.Receipt, error) {
	receipt, err := h.Intake.One(ctx, web.Options{}, h.RowIn(shard, f).Row)
	if err == nil && receipt.Rows[0].Status == machine.Rejected {
		err = h.Explain(receipt.Rows[0].Code)
	}
	return receipt, err
}

// status is the progress of the order in force.
type status struct {
	displaypb.ClosingStatus
	id        displaypb.ID
	auditDays int
}

// statusOf returns the progress of the order in force, or the zero status if there is no order.
func (h *handler) statusOf(r machine.Reader) (s status) {
	all := activeOrders(r)
	if len(all) == 0 {
		return s
	}
	o := all[0]
	s.id, s.Order, s.Begun = o.id, o.shown(), true
	carriers := append(h.cfg.Topology.Others(h.Carrier), h.Carrier)
	s.LeftSeconds = secondsLeft(r, o, carriers)
	for _, carrier := range carriers {
		s.Begun = s.Begun && has(r, tableBegun, o.id, carrier)
	}
	now := h.Clock.Now().UnixMilli()
	// Preservation orders expire here by the counted wait, not by the wall clock, which may be wrong.
	// Until the longest possible term has been counted, none is treated as expired.
	counted := o.At + duration(secondsWaited(r, o.id, h.Carrier)).Milliseconds()
	if counted-o.At < datapolicy.MaxTerm { // the clock may have been ahead at the proposal, so it ends no order
		counted = 0
	}
	s.Preserved, s.auditDays = len(datapolicy.OrdersInForce(r, min(now, counted))), datapolicy.AuditDays(r, now)
	return s
}

// addProposed adds to s.Preserved the preservation orders that await their approval or commit, after rereading
// s. It does nothing if the closing is already blocked for another reason.
func (h *handler) addProposed(ctx context.Context, s *status) error {
	if s.Order == nil || s.LeftSeconds > 0 || s.Preserved > 0 {
		return nil
	}
	waiting, err := h.Approvals.WaitingFor(ctx, access.Approver, true)
	if err == nil { // a preservation order may have been committed since s was read
		err = h.ReadNewest(ctx, shard, func(v machine.View) { *s = h.statusOf(v) })
	}
	for _, facts := range waiting {
		for _, f := range facts {
			if _, ok := f.(*displaypb.PreservationOrdered); ok {
				s.Preserved++
			}
		}
	}
	return err
}

func (h *handler) show(w http.ResponseWriter, req *http.Request) error {
	var s status
	if err := h.ReadLocal(shard, func(r machine.Reader) { s = h.statusOf(r) }); err != nil {
		return err
	}
	if err := h.addProposed(req.Context(), &s); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, s.ClosingStatus)
}

// checkDue catches up with the other carrier, and returns the order's status. It returns an error unless the order
// may be carried out now.
func (h *handler) checkDue(ctx context.Context) (s status, err error) {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if h.cfg.Sign == nil || !h.Remote.Sync(ctx, shard) {
		return s, problem.New(problem.Unavailable, "this carrier cannot learn what the other has decided", "try again when qianma status is healthy")
	}
	if err := h.ReadNewest(ctx, shard, func(v machine.View) { s = h.statusOf(v) }); err != nil {
		return s, err
	}
	switch err = h.addProposed(ctx, &s); {
	case err != nil:
	case s.Order == nil:
		err = h.Explain(codeUnordered)
	case s.LeftSeconds > 0:
		err = problem.New(codeEarly, fmt.Sprintf("it is too early: %s of the waiting time are left", duration(s.LeftSeconds)), "wait, with both carriers running; qianma status shows what is left")
	case s.Preserved > 0:
		err = problem.New(codePreserved, fmt.Sprintf("preservation orders are in force, not lifted or proposed: %d", s.Preserved), "hand their records to whoever asked for them, then lift them: qianma retention show, qianma access waiting; one that has run out has to be lifted too, since a clock may be wrong")
	}
	return s, err
}

type warrantInput struct {
	Order string                  `json:"order"`
	Hosts []displaypb.ClosingHost `json:"hosts"`
}

// sign is POST /v1/closing/warrant. It signs the warrant only if the request names the order in force. A
// request that names no order gets an unsigned preview, and changes nothing.
func (h *handler) sign(req *office.Request, in *warrantInput) error {
	operator, err := operatorOf(req)
	if err != nil {
		return err
	}
	s, err := h.checkDue(req.Context)
	if err != nil {
		return err
	}
	for _, p := range h.cfg.processes() {
		if !slices.ContainsFunc(in.Hosts, func(host displaypb.ClosingHost) bool { return slices.Contains(host.Processes, p.Name) }) {
			return rest.Invalid("the host of "+p.Name+" is left out", "close the province from the directory that it is run from, after qianma apply")
		}
	}
	w := displaypb.Warrant{Province: h.cfg.Topology.Province, Order: *s.Order, Hosts: in.Hosts, AuditDays: s.auditDays}
	if in.Order == "" {
		return web.WriteJSON(req.Writer, http.StatusOK, w)
	}
	if in.Order != s.Order.ID {
		return problem.New(codeUnordered, "another order stands than the one that was named", "look at qianma status, and try again")
	}
	signature, err := h.cfg.Sign(w.Text())
	if err != nil {
		return err
	}
	if _, err := h.commit(req.Context, &displaypb.ClosingBegun{Order: s.id, Carrier: h.Carrier, Operator: operator, At: req.At}); err != nil {
		return err
	}
	req.Visit.Did("got the warrant of the closing " + s.Order.ID)
	w.Signatures = map[string][]byte{h.Carrier: signature}
	return web.WriteJSON(req.Writer, http.StatusOK, w)
}
