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

// look tells a client how to check on rows whose response was lost.
const look = "ask for the tubes concerned"

// draft is a fact that the API is building.
type draft interface{ AppendFact([]byte) []byte }

// always is the maximum time, which disables the check for future times. The API reads the clock only for
// timestamps. Future times are checked once, where the decision is stored with the idempotency key, so that a
// retry gets the same decision.
const always int64 = 1<<63 - 1

// check rejects early a fact that the rules would reject regardless of stored state.
func check(f *nucleicpb.Fact) *problem.Problem { return refusal(rules.Check(f, always)) }

// refusal returns the problem for a code, or nil for the empty code.
func refusal(code string) *problem.Problem {
	if code == "" {
		return nil
	}
	return explain(code)
}

// rowOf turns a checked fact into a row of the tube's or site's shard.
func (a *API) rowOf(id []byte, d draft) row { return a.rowIn(new(space), id, d) }

// rowIn is like rowOf, but encodes the command into the request's shared space.
func (a *API) rowIn(s *space, id []byte, d draft) row {
	if s.asks.By != nil {
		s.asks.Fact = d.AppendFact(s.asks.Fact[:0])
		d = &s.asks
	}
	return row{Shard: a.shardOf(id), Command: s.lay(d)}
}

// space is the buffer and state for one request's commands. It is never reused, because a proposer may keep
// commands after the request stops waiting.
type space struct {
	room  []byte
	used  bool
	visit *access.Visit // of the sender; nil: not known
	// asks is the envelope of each command if access is enforced. Otherwise its By is nil.
	asks nucleicpb.Submitted
	// untimed says that a withdrawal among the commands lacks a time.
	untimed bool
	placed  placement
	row     int      // the index of the row being read
	reports []report // of the rows so far, for placeReports and holdPositives
	stores  bool     // false for a dry run
	request *http.Request
	heard   []byte // the lab that noteLab recorded last
	// swab is the registration being read; each row reuses its memory.
	swab nucleicpb.Registered
	// sealed is the particulars of the row being read, or empty.
	sealed []byte
	lookup shardLookup
	ctx    context.Context // of the request
	err    error           // refuses the request as a whole, so that its sender keeps the rows
}

// spaceOf returns a new space for a request.
func spaceOf(r *http.Request) *space {
	s := &space{visit: web.Visit(r), ctx: r.Context(), request: r, stores: true}
	if enforced(s.visit) {
		s.asks.By = nameOf(s.visit)
	}
	return s
}

// ownSite returns the site that the sender of results says it is, or else the site of its token. An empty own_site
// says that the sender tests any site's tubes.
func (s *space) ownSite() string {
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
func (s *space) division(said string) string {
	if said != "" || s.visit.Covers("") {
		return said
	}
	return s.visit.Home()
}

// place checks that a row belongs to the access token's site or lab, and prevents an unverified operator from
// appearing verified.
func (s *space) place(unit, division string, operator *string) *problem.Problem {
	if bad := s.visit.Place(unit, division); bad != nil {
		return bad
	}
	var bad *problem.Problem
	*operator, bad = s.visit.Operator(*operator)
	return bad
}

// placeAtSite is place for a booth. A booth whose token names no site may not use a site ID that begins with
// another county of its province.
func (s *space) placeAtSite(site, division string, operator *string) *problem.Problem {
	if v := s.visit; !v.Covers("") && v.Caller.Unit == "" {
		if county := access.CountyInID(site); strings.HasPrefix(county, v.Home()[:2]) && !access.Above(county, v.Home()) {
			if bad := v.Over(county); bad != nil {
				return bad
			}
		}
	}
	return s.place(site, division, operator)
}

// Buffer sizes: roomOfOne fits nearly any command, and roomOfMany twenty or more.
const (
	roomOfOne  = 256
	roomOfMany = 4 << 10
)

func (s *space) lay(d draft) []byte {
	if cap(s.room)-len(s.room) < roomOfOne {
		size := roomOfOne
		if s.used {
			size = roomOfMany
		}
		s.room, s.used = make([]byte, 0, size), true
	}
	start := len(s.room)
	s.room = nucleicpb.AppendParticulars(d.AppendFact(s.room), s.sealed)
	return s.room[start:len(s.room):len(s.room)]
}

// submitOne answers a request of one row.
func (a *API) submitOne(w http.ResponseWriter, r *http.Request, o web.Options, one row, marks ...marker) error {
	rows := []row{one}
	if err := a.beforeUpgrade(r, rows); err != nil {
		return err
	}
	if rows[0].Problem != nil {
		outcomes := []web.Outcome{{Problem: rows[0].Problem}}
		return cmp.Or(markAll(marks, r, rows, outcomes), asError(outcomes[0].Problem))
	}
	receipt, err := a.intake.One(r.Context(), o, rows[0])
	if err != nil {
		a.recordUnknown(r, rows, err)
		return err
	}
	outcomes := []web.Outcome{{Status: receipt.Rows[0].Status, Code: receipt.Rows[0].Code}}
	added := markAddedParticulars(outcomes)
	a.record(r, rows, outcomes, "")
	if !receipt.Replayed {
		a.countTests(rows, outcomes)
		a.rowCounter.count(r, outcomes)
	} else if err := a.markEnded(r, rows, outcomes); err != nil {
		return err
	}
	announce(w, outcomes)
	if err := markAll(marks, r, rows, outcomes); err != nil {
		return err
	}
	unmatched := markUnmatched(rows, outcomes)
	if changed, err := a.markSuperseded(r, rows, outcomes); err != nil {
		return err
	} else if changed || added || unmatched || receipt.Replayed {
		receipt.Rows = []machine.Row{{Status: outcomes[0].Status, Code: outcomes[0].Code}}
	}
	a.lead(w, one.Shard)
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
	return p.With("sampled_at", *moment(last.SampledAt)).With("pool", last.Pool.String()).With("revision", strconv.Itoa(int(last.Voided)+1))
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
		a.recordUnknown(r, rows, err)
		return err
	}
	markAddedParticulars(outcomes)
	a.record(r, rows, outcomes, "")
	if !slices.ContainsFunc(receipts, func(r machine.Receipt) bool { return r.Replayed }) {
		a.countTests(rows, outcomes)
		a.rowCounter.count(r, outcomes)
	} else if err := a.markEnded(r, rows, outcomes); err != nil {
		return err
	}
	announce(w, outcomes)
	if err := markAll(marks, r, rows, outcomes); err != nil {
		return err
	}
	markUnmatched(rows, outcomes)
	if _, err := a.markSuperseded(r, rows, outcomes); err != nil {
		return err
	}
	if a.proposer.Shards() == 1 {
		a.lead(w, 0)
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
	weighed := make([]row, len(rows))
	for i := range rows {
		bare, sealed := nucleicpb.CutParticulars(rows[i].Command) // the row's own shard may be upgraded
		weighed[i], rows[i].Command = rows[i], nucleicpb.AppendParticulars(slices.Clip(nucleicpb.Unwrap(bare)), sealed)
		if kind, _, _ := nucleicpb.Split(rows[i].Command); kind != nucleicpb.KindResulted && kind != nucleicpb.KindCorrected {
			weighed[i].Problem = explain(wrongKind) // so that try skips it
		}
	}
	outcomes, err := a.try(r.Context(), weighed)
	for i := range outcomes {
		if outcomes[i].Code == rules.UpgradeUnfinished {
			rows[i].Problem = explain(rules.UpgradeUnfinished)
		}
	}
	return err
}

// announce sets the Location header if exactly one row awaits approval. Several such rows get the same message, so
// that an upload counts them together.
func announce(w http.ResponseWriter, outcomes []web.Outcome) {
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

// lead sets the X-Leader header, so that a high-volume client can write to the shard's leader and save a hop. It
// is only a hint: every node accepts every write.
func (a *API) lead(w http.ResponseWriter, shard int) {
	if a.leader == nil {
		return
	}
	if at := a.leader(shard); at != "" {
		w.Header()["X-Leader"] = []string{at}
	}
}
