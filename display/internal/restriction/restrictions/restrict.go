package restrictions

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// restrict is POST /v1/restrictions.
func (h *Handler) restrict(req *office.Request, in *Input) error {
	row := h.restrictRow(req, in)
	if len(row.More) > 0 {
		return req.Submit([]office.Row{row})
	}
	return req.SubmitOne(row)
}

// restrictRow validates an input and the caller's authority, and returns the row to submit, or a refusal.
func (h *Handler) restrictRow(req *office.Request, in *Input) office.Row {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return office.Refused(problem.From(err))
	}
	if bad := cmp.Or(req.Imposer(&in.Source), req.Scope(in.Scope)); bad != nil {
		return office.Refused(bad)
	}
	f, person, flags, bad := Parse(req.Snapshot, in)
	if bad != nil {
		return office.Refused(bad)
	}
	var unlinked *displaypb.Restricted
	if req.Visit.Enforced() {
		markUndated(req, in, f)
		markStated(req, in, f)
		if SupportsV6Fields(req.Snapshot, f.Person) {
			markRequest(req.Options, in, f)
			unlinked = h.markPredecessors(req, in, f, person)
		}
		bad = checkDate(req.Snapshot, f)
	}
	if bad = cmp.Or(bad, checkRule(req.Snapshot, f)); bad != nil {
		return office.Refused(bad)
	}
	row := h.impose(req, in, f)
	if row.Problem != nil {
		return row
	}
	if err := commitFallback(req, f, unlinked); err != nil {
		return office.Refused(problem.From(err))
	}
	row.Document = req.DocumentFact(person, in.Document)
	if flags.Doubt() != "" && row.Doubt != rest.CodeOutsidePeriod {
		row.Doubt = rest.CodeDoubtful
	}
	return row
}

// markUndated sets At to From in a rule service's row that states neither a start nor a reference.
// A correction recognises such repeats by the equal times.
func markUndated(req *office.Request, in *Input, f *displaypb.Restricted) {
	bare := f.Reference == "" && in.From.IsZero()
	if bare && event.ByRule(f) && f.At <= req.At+core.RuleSlack {
		f.At, in.At = f.From, web.Time{}
	}
}

// markStated keeps At different from From in a rule service's row that states its start, because
// equal times mean that no start was stated.
func markStated(req *office.Request, in *Input, f *displaypb.Restricted) {
	if !req.Visit.Enforced() || !event.ByRule(f) {
		return
	}
	if !in.From.IsZero() && f.At == f.From {
		f.At++
	}
}

// markRequest sets f.Request, which identifies a retry at the other carrier of a row without a reference or time.
func markRequest(o web.Options, in *Input, f *displaypb.Restricted) {
	if !o.HasKey || f.Reference != "" || !in.At.IsZero() {
		return
	}
	asSent := *f // without the times that this carrier has chosen
	asSent.At, asSent.From, asSent.Until = 0, rest.TimeOr(in.From, 0), rest.TimeOr(in.Until, 0)
	f.Request = displaypb.IDOf(displaypb.Append(slices.Concat(o.Key[:], o.Body[:]), &asSent))
}

// markPredecessors records in f which rows its sender could see, and which event it continues. For an
// officer's edition about linked documents, it also returns f as it would be without the links.
func (h *Handler) markPredecessors(req *office.Request, in *Input, f *displaypb.Restricted, person identity.Person) (unlinked *displaypb.Restricted) {
	newestEdition := f.Reference != "" && in.At.IsZero()
	if newestEdition || event.ByRule(f) {
		f.Follows = references.Newest(req.StateOf(person), f)
		f.FollowsJoined, f.FollowsUnder = references.NewestJoined(req.Tx.Person(person), f)
	}
	if f.Reference == "" || event.ByRule(f) {
		return nil
	}
	if len(req.StateOf(person).Joins) > 0 {
		unlinked = new(*f)
		h.relateToEarlier(req.Snapshot, []*rules.State{req.StateAlone(person)}, new(*in), unlinked)
	}
	h.relateToEarlier(req.Snapshot, req.Tx.Person(person), in, f)
	return unlinked
}

// SupportsV6Fields reports whether p's shard can store the fields that rules version 6 added to facts.
func SupportsV6Fields(snap *office.Snapshot, p displaypb.Person) bool {
	return snap.Office.SupportsV6Fields(identity.Person(p))
}

// impose compares f with the person's stored restrictions, and returns a new row, a duplicate or a
// refusal. It may adjust f's times.
func (h *Handler) impose(req *office.Request, in *Input, f *displaypb.Restricted) office.Row {
	var reports eventReports
	if event.ByRule(f) {
		reports = eventOf(req, in, f, req.Tx.Person(identity.Person(f.Person))...)
	}
	if req.Visit.Enforced() && (reports.isKnownEvent(f) || reports.addsTo(*f, req.At)) { // if backdated, f would fall under a decision whose authors never saw it
		f.At = max(f.At, req.At)
		markStated(req, in, f)
	}
	switch {
	case reports.released: // at any level: a new rule set does not make a new event
		return office.Refused(errReleased)
	case len(reports.rows) == 0:
		if bad := req.ErasedEvent(f, !in.From.IsZero()); bad != nil {
			return office.Refused(bad)
		}
		return h.firstRow(req, in, f)
	}
	return checkRuleService(req, in, reports.repeatRow(req, in, f))
}

// repeatRow returns the row for a rule service's repeat of an event. A link may be wrong, so in enforce
// mode the repeat is compared only with its own document's rows, and changes no other document. Linked
// documents and officers' decisions can only cause a refusal.
func (reports eventReports) repeatRow(req *office.Request, in *Input, f *displaypb.Restricted) office.Row {
	ownReports, person := reports, identity.Person(f.Person)
	if req.Visit.Enforced() && len(req.StateOf(person).Joins) > 0 {
		ownReports = eventOf(req, in, f, req.StateAlone(person))
	}
	switch {
	case ownReports.released:
		return office.Refused(errReleased)
	case len(ownReports.rows) == 0:
		return office.Refused(rest.Explain(rest.CodeEventJoined))
	}
	ownReports.inheritStart(f)
	row, adds := ownReports.rowsForRepeat(req, f)
	switch {
	case !adds || !req.Visit.Enforced():
	case len(officersRows(req.At, f, false, req.Tx.Person(person)...)) > 0:
		return office.Refused(rest.Explain(rest.CodeEventDecided))
	case slices.ContainsFunc(reports.rows, reports.isFinal):
		return office.Refused(rest.Explain(rest.CodeEventJoined))
	}
	return row
}

// firstRow returns the row for a restriction that does not repeat a rule service's earlier report.
func (h *Handler) firstRow(req *office.Request, in *Input, f *displaypb.Restricted) office.Row {
	if req.Visit.Enforced() && event.ByRule(f) {
		if decided := officersRows(req.At, f, in.From.IsZero(), req.Tx.Person(identity.Person(f.Person))...); len(decided) > 0 {
			return outcomeUnderOfficers(req, in, f, decided)
		}
		if f.Follows != 0 && f.At == f.From && h.comesAfterDecisions(req.Snapshot, f) {
			f.At++ // a new event, as if it had stated its beginning
		}
	}
	return checkRuleService(req, in, editionRow(req, in, f))
}

// editionRow returns the row that makes f the next edition of its reference, unless the reference is
// closed or f is a duplicate.
func editionRow(req *office.Request, in *Input, f *displaypb.Restricted) office.Row {
	snap := req.Snapshot
	if closedUnderLinkedDocument(snap, f) {
		return office.Refused(rest.Explain(rest.CodeReferenceClosed))
	}
	switch same, bad := findRepeat(snap, in, f); {
	case bad != nil:
		return office.Refused(bad)
	case same != nil:
		return duplicateOf(snap, f, same)
	}
	row := newRow(req, f)
	row.Softens = Softens(snap, f)
	return row
}

// duplicateOf returns a row that reports f as a duplicate of h. Where possible it resubmits h's fact, so
// that the response has h's Location.
func duplicateOf(snap *office.Snapshot, f *displaypb.Restricted, h *rules.Held) office.Row {
	// Resubmit only what is stored as exactly this fact. A list's row would become a separate restriction
	// that outlasts its list. A restriction that unlinking has changed would also become a new fact.
	existing := h.Fact
	ownSingleRow := h.List == displaypb.ID{} && existing.Person == f.Person
	if !ownSingleRow || h.ID != displaypb.FactID(displaypb.Append(nil, &existing)) {
		return office.Held()
	}
	return rowOf(snap, &existing)
}

// newRow is like rowOf, but adds a warning if the row may have no effect now.
func newRow(req *office.Request, f *displaypb.Restricted) office.Row {
	row := rowOf(req.Snapshot, f)
	switch {
	case req.Visit.ByRule() && (req.Office.RuleSets.EndBy(f, req.At) <= req.At || f.From > req.At+core.RuleSlack):
		row.Doubt = rest.CodeOutsidePeriod
	case event.ByRule(f) && isSuperseded(req.Snapshot, f):
		row.Doubt = rules.CodeReplaced
	case !req.Office.HasCovidIn(f.Source, req.At):
		row.Doubt = rest.CodeNoCovidHere
	}
	return row
}

// rowOf returns f's row with its Location. It first copies any cited rule set to the person's shard.
func rowOf(snap *office.Snapshot, f *displaypb.Restricted) office.Row {
	row := snap.Office.RowOf(f)
	if f.Rule != "" {
		if err := snap.Office.RuleSets.Copy(snap.Context, row.Shard, f.Rule, f.RuleVersion); err != nil {
			return office.Refused(problem.From(err))
		}
	}
	row.Location = "/v1/restrictions?person=" + identity.Person(f.Person).String() + "#" + displaypb.FactID(row.Command).String()
	return row
}

// closedUnderLinkedDocument reports whether a release under a joined document has closed a restriction's reference,
// and the restriction is about no event that is still in force.
func closedUnderLinkedDocument(snap *office.Snapshot, f *displaypb.Restricted) bool {
	person := identity.Person(f.Person)
	if f.Reference == "" || len(snap.StateOf(person).Joins) == 0 {
		return false
	}
	states := snap.Tx.Person(person)
	return slices.ContainsFunc(states[1:], func(s *rules.State) bool { return s.Closed(f.Source, f.Reference, f.Level) }) && !continuesEvent(snap, f)
}

// continuesEvent reports whether f describes an event that is in force under f's reference, for any
// linked document.
func continuesEvent(snap *office.Snapshot, f *displaypb.Restricted) bool {
	return slices.ContainsFunc(snap.Tx.Person(identity.Person(f.Person)), func(s *rules.State) bool {
		return slices.ContainsFunc(s.Speakers(f.Source, f.Reference, snap.At), func(h *rules.Held) bool { return event.Same(f, false, &h.Fact) })
	})
}

// showRestrictions is GET /v1/restrictions. It lists every restriction that was ever imposed on a person, under any
// linked document, with its signers and reason, so that the person can appeal.
func (h *Handler) showRestrictions(w http.ResponseWriter, r *http.Request) error {
	person, err := code.PersonOf(r)
	if err != nil {
		return err
	}
	from, err := h.HistoryFrom(r.Context(), web.Visit(r).Caller, person)
	if err != nil {
		return err
	}
	v, stale, err := h.Intake.View(r.Context(), h.ShardOf(person))
	if err != nil {
		return err
	}
	s, tx := h.NewState(), h.Begin(r.Context())
	s.Read(v, displaypb.Person(person))
	now, shown := h.Now(), []Answer{}
	var tests roster.Tested
	if len(s.Joins) > 0 || slices.ContainsFunc(s.Held, func(h rules.Held) bool { return h.Fact.Negatives > 0 }) {
		tests = h.roster.Tests(r.Context(), []identity.Person{person})[0]
	}
	add := func(all []rules.Held, joined string) {
		for i := range all {
			if answer, isShown := AnswerWithTests(&all[i], tests, now).ShownFrom(from, &all[i]); isShown {
				answer.Joined = joined
				shown = append(shown, answer)
			}
		}
	}
	add(s.Held, "")
	for _, other := range h.Joined(person, &s, h.BasisOf(h.ShardOf(person))).Persons {
		add(tx.State(displaypb.Person(other)).Held, other.String())
	}
	if err := errors.Join(v.Close(), tx.Close()); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, struct {
		Person       identity.Person `json:"person"`
		Restrictions []Answer        `json:"restrictions"`
		Stale        bool            `json:"stale"`
		Masked       bool            `json:"masked,omitzero"` // the caller sees only a part of the person's history
	}{person, shown, stale, from > 0})
}
