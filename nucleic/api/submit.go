package api

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// row is one command of a request.
type row = intake.Row

// lostResponseAdvice tells a client how to check on rows whose response was lost.
const lostResponseAdvice = "ask for the tubes concerned"

// draft is a fact that the API is building.
type draft interface{ AppendFact([]byte) []byte }

// noFutureLimit is the maximum time, which disables the check for future times. The API reads the clock only for
// timestamps. Future times are checked once, where the decision is stored with the idempotency key, so that a
// retry gets the same decision.
const noFutureLimit int64 = 1<<63 - 1

// check rejects early a fact that the rules would reject regardless of stored state.
func check(f *nucleicpb.Fact) *problem.Problem { return refusal(rules.Check(f, noFutureLimit)) }

// refusal returns the problem for a code, or nil for the empty code.
func refusal(code string) *problem.Problem {
	if code == "" {
		return nil
	}
	return explain(code)
}

// rowOf turns a checked fact into a row of the tube's or site's shard.
func (a *API) rowOf(id []byte, d draft) row { return a.rowIn(new(submission), id, d) }

// rowIn is like rowOf, but encodes the command into the submission's shared buffer.
func (a *API) rowIn(s *submission, id []byte, d draft) row {
	if s.envelope.By != nil {
		s.envelope.Fact = d.AppendFact(s.envelope.Fact[:0])
		d = &s.envelope
	}
	return row{Shard: a.shardOf(id), Command: s.encode(d)}
}

// submission is the buffer and state for one request's commands. It is never reused, because a proposer may keep
// commands after the request stops waiting.
type submission struct {
	buffer    []byte
	hasBuffer bool
	visit     *access.Visit // of the sender; nil: not known
	// envelope wraps each command if access is enforced. Otherwise its By is nil.
	envelope nucleicpb.Submitted
	// untimed says that a withdrawal among the commands lacks a time.
	untimed      bool
	authorized   authorization
	row          int      // the index of the row being read
	reports      []report // of the rows so far, for placeReports and holdPositives
	stores       bool     // false for a dry run
	request      *http.Request
	lastNotedLab []byte // the lab that noteLab recorded last
	// swab is the registration being read; each row reuses its memory.
	swab nucleicpb.Registered
	// sealed is the particulars of the row being read, or empty.
	sealed []byte
	lookup shardLookup
	ctx    context.Context // of the request
	err    error           // refuses the request as a whole, so that its sender keeps the rows
}

func newSubmission(r *http.Request) *submission {
	s := &submission{visit: web.Visit(r), ctx: r.Context(), request: r, stores: true}
	if enforced(s.visit) {
		s.envelope.By = nameOf(s.visit)
	}
	return s
}

// ownSite returns the site that the sender of results says it is, or else the site of its token. An empty own_site
// says that the sender tests any site's tubes.
func (s *submission) ownSite() string {
	if query := s.request.URL.Query(); query.Has("own_site") {
		return query.Get("own_site")
	}
	return siteOfToken(s.visit)
}

// siteOfToken returns the ID of the caller's lab if that is also the ID of a site, as in a hospital, and otherwise "".
func siteOfToken(v *access.Visit) string {
	if !v.UnitHas(access.Booth) {
		return ""
	}
	return v.Caller.Unit
}

// division returns a swab's division: the row's, or else the territory of the booth's access token.
func (s *submission) division(stated string) string {
	if stated != "" || s.visit.Covers("") {
		return stated
	}
	return s.visit.Home()
}

// authorize checks that a row belongs to the access token's site or lab, and prevents an unverified operator from
// appearing verified.
func (s *submission) authorize(unit, division string, operator *string) *problem.Problem {
	if bad := s.visit.Place(unit, division); bad != nil {
		return bad
	}
	var bad *problem.Problem
	*operator, bad = s.visit.Operator(*operator)
	return bad
}

// authorizeBooth is authorize for a booth. A booth whose token names no site may not use a site ID that begins with
// another county of its province.
func (s *submission) authorizeBooth(site, division string, operator *string) *problem.Problem {
	if v := s.visit; !v.Covers("") && v.Caller.Unit == "" {
		if county := access.CountyInID(site); strings.HasPrefix(county, v.Home()[:2]) && !access.Above(county, v.Home()) {
			if bad := v.Over(county); bad != nil {
				return bad
			}
		}
	}
	return s.authorize(site, division, operator)
}

// Buffer sizes: bufferForOne fits nearly any command, and bufferForMany twenty or more.
const (
	bufferForOne  = 256
	bufferForMany = 4 << 10
)

func (s *submission) encode(d draft) []byte {
	if cap(s.buffer)-len(s.buffer) < bufferForOne {
		size := bufferForOne
		if s.hasBuffer {
			size = bufferForMany
		}
		s.buffer, s.hasBuffer = make([]byte, 0, size), true
	}
	start := len(s.buffer)
	s.buffer = nucleicpb.AppendParticulars(d.AppendFact(s.buffer), s.sealed)
	return s.buffer[start:len(s.buffer):len(s.buffer)]
}

// submitOne answers a request of one row.
func (a *API) submitOne(w http.ResponseWriter, r *http.Request, o web.Options, one row, markers ...marker) error {
	rows := []row{one}
	if err := a.beforeUpgrade(r, rows); err != nil {
		return err
	}
	if rows[0].Problem != nil {
		outcomes := []web.Outcome{{Problem: rows[0].Problem}}
		return cmp.Or(markAll(markers, r, rows, outcomes), asError(outcomes[0].Problem))
	}
	receipt, err := a.intake.One(r.Context(), o, rows[0])
	if err != nil {
		a.auditUnknown(r, rows, err)
		return err
	}
	outcomes := []web.Outcome{{Status: receipt.Rows[0].Status, Code: receipt.Rows[0].Code}}
	added := markAddedParticulars(outcomes)
	a.auditWrites(r, rows, outcomes, "")
	if !receipt.Replayed {
		a.countTests(rows, outcomes)
		a.rowCounter.count(r, outcomes)
	} else if err := a.markEnded(r, rows, outcomes); err != nil {
		return err
	}
	announceProposals(w, outcomes)
	if err := markAll(markers, r, rows, outcomes); err != nil {
		return err
	}
	unmatched := markUnmatched(rows, outcomes)
	if changed, err := a.markSuperseded(r, rows, outcomes); err != nil {
		return err
	} else if changed || added || unmatched || receipt.Replayed {
		receipt.Rows = []machine.Row{{Status: outcomes[0].Status, Code: outcomes[0].Code}}
	}
	a.setLeaderHeader(w, one.Shard)
	switch _, waits := rules.Awaited(outcomes[0].Code); {
	case outcomes[0].Code == rules.RegistrationVoid:
		return web.WriteOne(w, receipt, func(code string) *problem.Problem { return a.withVoidedSwab(r, one, explain(code)) })
	case outcomes[0].Status == machine.Rejected && outcomes[0].Problem != nil:
		return web.WriteOne(w, receipt, func(string) *problem.Problem { return outcomes[0].Problem })
	case waits && one.Doubt != "":
		return web.WriteOne(w, receipt, explainDoubtful)
	}
	return web.WriteOne(w, receipt, explain)
}

// withVoidedSwab adds to a rejection the values that would restore the site's void swab: time, pool and next revision.
func (a *API) withVoidedSwab(r *http.Request, one row, p *problem.Problem) *problem.Problem {
	var f nucleicpb.Fact
	if _, err := f.Decode(nucleicpb.Unwrap(one.Command)); err != nil || f.Kind != nucleicpb.KindRegistered {
		return p
	}
	var last rules.Member
	for _, m := range rowsOf(cmp.Or(a.peek(r, f.Tube())[0], new(rules.Tube)), f.Registered.Person) {
		if bytes.Equal(m.Site, f.Registered.Site) && m.SampledAt > last.SampledAt {
			last = m
		}
	}
	if last.SampledAt == 0 {
		return p
	}
	return p.With("sampled_at", *formatMillis(last.SampledAt)).With("pool", last.Pool.String()).With("revision", strconv.Itoa(int(last.Voided)+1))
}

// explainDoubtful is explain for a pending row with an invalid document number, which its approval will not mention.
func explainDoubtful(code string) *problem.Problem {
	p := explain(code).With("remark", "doubtful")
	p.Message += " (the document's number is doubtful: its check digit or its birth date cannot be right)"
	return p
}

// submit answers a batch. Rows that cannot become commands are rejected individually. The others are committed,
// each shard's rows together.
func (a *API) submit(w http.ResponseWriter, r *http.Request, o web.Options, rows []row, marks ...marker) error {
	if err := a.beforeUpgrade(r, rows); err != nil {
		return err
	}
	receipts, outcomes, err := a.intake.Many(r.Context(), o, rows)
	if err != nil {
		a.auditUnknown(r, rows, err)
		return err
	}
	markAddedParticulars(outcomes)
	a.auditWrites(r, rows, outcomes, "")
	if !slices.ContainsFunc(receipts, func(r machine.Receipt) bool { return r.Replayed }) {
		a.countTests(rows, outcomes)
		a.rowCounter.count(r, outcomes)
	} else if err := a.markEnded(r, rows, outcomes); err != nil {
		return err
	}
	announceProposals(w, outcomes)
	if err := markAll(marks, r, rows, outcomes); err != nil {
		return err
	}
	markUnmatched(rows, outcomes)
	if _, err := a.markSuperseded(r, rows, outcomes); err != nil {
		return err
	}
	if a.proposer.Shards() == 1 {
		a.setLeaderHeader(w, 0)
	}
	return web.WriteRows(w, receipts, outcomes, explain)
}

// beforeUpgrade unwraps rows from their Submitted envelopes until the rules keep proposals. The log may then be older
// than state.FormatJudged, so that every replica validates each command for itself, and releases differ in how they
// decide an envelope. The effects are checked here instead, and rows that would need approval are rejected, except swabs.
func (a *API) beforeUpgrade(r *http.Request, rows []row) error {
	if lacksRules(rows) {
		return errNoRules
	}
	if !enforced(web.Visit(r)) || a.rulesVersion() >= rules.VersionProposals {
		return nil
	}
	checked := make([]row, len(rows))
	for i := range rows {
		bare, sealed := nucleicpb.CutParticulars(rows[i].Command) // the row's own shard may be upgraded
		checked[i], rows[i].Command = rows[i], nucleicpb.AppendParticulars(slices.Clip(nucleicpb.Unwrap(bare)), sealed)
		if kind, _, _ := nucleicpb.Split(rows[i].Command); kind != nucleicpb.KindResulted && kind != nucleicpb.KindCorrected {
			checked[i].Problem = explain(wrongKind) // so that try skips it
		}
	}
	outcomes, err := a.dryRun(r.Context(), checked)
	for i := range outcomes {
		if outcomes[i].Code == rules.UpgradeUnfinished {
			rows[i].Problem = explain(rules.UpgradeUnfinished)
		}
	}
	return err
}

// announceProposals sets the Location header if exactly one row awaits approval. Several such rows get the same message, so
// that an upload counts them together.
func announceProposals(w http.ResponseWriter, outcomes []web.Outcome) {
	var waiting []*web.Outcome
	for i := range outcomes {
		if _, waits := rules.Awaited(outcomes[i].Code); waits {
			waiting = append(waiting, &outcomes[i])
		}
	}
	if len(waiting) == 1 {
		id, _ := rules.Awaited(waiting[0].Code)
		w.Header().Set("Location", "/v1/approvals?proposal="+id)
		return
	}
	for _, o := range waiting {
		o.Problem = explain(rules.AwaitsApproval)
	}
}

// setLeaderHeader sets the X-Leader header, so that a high-volume client can write to the shard's leader and save a hop. It
// is only a hint: every node accepts every write.
func (a *API) setLeaderHeader(w http.ResponseWriter, shard int) {
	if a.leader == nil {
		return
	}
	if at := a.leader(shard); at != "" {
		w.Header()["X-Leader"] = []string{at}
	}
}
