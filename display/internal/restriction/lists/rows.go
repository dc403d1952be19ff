package lists

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/restriction/listrow"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// listRows is POST /v1/lists/rows/batch.
func (h *Handler) listRows(w http.ResponseWriter, r *http.Request) error {
	req, b, err := h.readRows(w, r, false)
	if err != nil {
		return err
	}
	if err := h.commit(req.Context, b.prerequisites); err != nil {
		return err
	}
	receipts, outcomes, err := h.send(req, b.rows, b.prerequisites)
	if err != nil {
		return err
	}
	h.CommitDocuments(req.Context, b.rows)
	replayed := slices.ContainsFunc(receipts, func(r machine.Receipt) bool { return r.Replayed })
	return web.WriteRows(w, receipts, b.markDuplicates(outcomes, replayed), h.Explain)
}

// checkListRows is POST /v1/lists/rows/check. It returns the outcome that each row would have, and
// commits nothing.
func (h *Handler) checkListRows(w http.ResponseWriter, r *http.Request) error {
	_, b, err := h.readRows(w, r, true)
	if err != nil {
		return err
	}
	outcomes, err := h.Judge(r.Context(), b.rows)
	if err != nil {
		return err
	}
	return web.WriteRowsWith(w, b.markDuplicates(outcomes, false), h.Explain, "terms", termsOf(b.rows))
}

// terms are what a row would impose.
type terms struct {
	Level string `json:"level"`
	Until string `json:"until"`
}

// termsOf returns the terms of each row, or nil for a row that imposes nothing.
func termsOf(rows []office.Row) []*terms {
	all := make([]*terms, len(rows))
	for i := range rows {
		body, _ := displaypb.Decode(rows[i].Command)
		if proposed, ok := body.(*displaypb.Proposed); ok {
			body, _ = displaypb.Decode(proposed.Restriction)
		}
		if f, ok := body.(*displaypb.Restricted); ok {
			all[i] = &terms{colour.Level(f.Level).String(), rest.FormatTime(f.Until)}
		}
	}
	return all
}

// readRows reads a request's rows, and matches them with earlier editions. A dry run commits nothing.
func (h *Handler) readRows(w http.ResponseWriter, r *http.Request, dryRun bool) (*office.Request, *batch, error) {
	inputs := map[int]*listrow.Input{}
	req, rows, err := office.ReadBatch(h.Office, w, r, office.Interactive, func(req *office.Request, in *listrow.Input) office.Row {
		inputs[req.Index] = in
		return office.Row{}
	})
	if err != nil {
		return nil, nil, err
	}
	release, err := h.AcquireBulkSlot(req.Context)
	if err != nil {
		return nil, nil, err
	}
	defer release()
	req.Snapshot = h.Open(req.Context)
	defer req.Close()
	b := h.newBatch(req, rows, dryRun)
	return req, b, b.read(inputs)
}

// Row returns the row that adds a lead's identified person to a pending list. It commits the row's
// prerequisites (batch.prerequisites), but not the row itself.
func (h *Handler) Row(req *office.Request, in *listrow.Input) (office.Row, error) {
	b := h.newBatch(req, make([]office.Row, 1), false)
	b.fromLead, req.Waits = true, rest.Explain(rest.CodeListWaits).With("list", in.List)
	if err := b.read(map[int]*listrow.Input{0: in}); err != nil {
		return office.Row{}, err
	}
	if bad := b.rows[0].Problem; bad != nil && !b.rows[0].IsDuplicate() {
		return office.Row{}, bad
	}
	return b.rows[0], h.commit(req.Context, b.prerequisites)
}

// commit commits auxiliary facts, which have no outcome in the response. A rejection is an error, except
// that facts which need a newer rules version are skipped.
func (h *Handler) commit(ctx context.Context, rows []office.Row) error {
	for chunk := range slices.Chunk(rows, rest.MaxRows) {
		_, outcomes, err := h.Intake.Many(ctx, web.Options{Ack: machine.Committed}, office.IntakeRows(chunk))
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Rejected && o.Code != rules.CodeUnsupported }); i >= 0 {
			return h.Explain(outcomes[i].Code)
		}
	}
	return nil
}

// rowStatus says whether a row is new, and if not, what it repeats.
type rowStatus uint8

const (
	rowIsNew          rowStatus = iota
	rowInForce                  // the same restriction is already in force
	rowPending                  // the list already has the same row
	rowAlreadyDecided           // the same file's row was already approved or removed; nothing is stored
)

// batch reads the rows of one request.
type batch struct {
	h        *Handler
	req      *office.Request
	snap     *office.Snapshot
	dryRun   bool // dry run; the list may not be opened yet
	fromLead bool // the row is for a person identified from a lead

	rows     []office.Row
	statuses []rowStatus // parallel to rows
	// prerequisites are committed before the rows: names and telephone numbers, and
	// the openings of handed-over lists.
	prerequisites []office.Row
	opened        map[displaypb.ID]bool
	seen          map[listedPerson]bool
	listed        map[listedPerson][]*displaypb.Restricted // each person's rows in this request
	err           error
}

// listedPerson identifies one person on one list.
type listedPerson struct {
	list   displaypb.ID
	person displaypb.Person
}

// draft is a parsed row that has not yet been matched with earlier editions.
type draft struct {
	index      int
	in         *listrow.Input
	file       provenance
	list       rules.List // where the row goes; differs from file.SentTo after a handover
	fact       *displaypb.Restricted
	others     []*displaypb.Restricted // the person's other rows in the file
	minLevel   displaypb.Level
	flags      identity.Flags
	handedOver bool // to another county
}

// countsPastTests reports whether tests taken before now can count towards ending the row.
func (d *draft) countsPastTests(now int64) bool {
	return d.fact.Negatives > 0 && (d.in.Mends != "" || cmp.Or(d.fact.NegativesAfter, d.fact.From) < now)
}

func (h *Handler) newBatch(req *office.Request, rows []office.Row, dryRun bool) *batch {
	return &batch{h: h, req: req, snap: req.Snapshot, dryRun: dryRun, rows: rows, statuses: make([]rowStatus, len(rows)), opened: map[displaypb.ID]bool{}, seen: map[listedPerson]bool{}, listed: map[listedPerson][]*displaypb.Restricted{}}
}

// read converts each input to the element of b.rows with the same index. An invalid input refuses only
// its row. A server error, which may be temporary, fails the whole request.
func (b *batch) read(inputs map[int]*listrow.Input) error {
	drafts, people, bad := b.parseAll(inputs)
	if bad != nil {
		return bad
	}
	if b.dryRun && len(people) > 0 { // audited, because the outcomes reveal who is restricted
		b.req.Visit.Did("compared with a list", people...)
	}
	var backdated []identity.Person // tests may have ended their rows already
	for _, d := range drafts {
		who := listedPerson{d.file.SentTo.ID, d.fact.Person}
		if !b.dryRun && len(b.listed[who]) == 0 { // before the commit, whose outcome may stay unknown
			b.req.Visit.Did("sent for list "+d.list.ID.String(), identity.Person(who.person))
		}
		b.listed[who] = append(b.listed[who], d.fact)
		if d.countsPastTests(b.snap.At) {
			backdated = append(backdated, identity.Person(d.fact.Person))
		}
	}
	tested := b.h.roster.Tests(b.snap.Context, backdated)
	err := b.h.roster.Each(b.snap.Context, slices.Values(people), func(rec *roster.Record) bool {
		d := &drafts[0]
		if d.countsPastTests(b.snap.At) {
			rec.Tested, tested = tested[0], tested[1:]
		}
		wasMasked := b.rows[d.index].Doubt == rest.CodeNumberMasked
		b.rows[d.index], b.statuses[d.index] = b.matchDraft(d, rec)
		if wasMasked {
			b.rows[d.index].Doubt = cmp.Or(b.rows[d.index].Doubt, rest.CodeNumberMasked)
		}
		if b.statuses[d.index] != rowAlreadyDecided {
			b.openHanded(d)
		}
		drafts = drafts[1:]
		return true
	})
	return cmp.Or(err, b.err, b.snap.Err())
}

// parseAll returns a draft and its person for each valid input, and stores refusals in b.rows. It fails only
// on a server error.
func (b *batch) parseAll(inputs map[int]*listrow.Input) (drafts []draft, people []identity.Person, _ *problem.Problem) {
	drafts = make([]draft, 0, len(inputs))
	for i := range b.rows {
		if inputs[i] == nil {
			continue
		}
		d := draft{index: i, in: inputs[i]}
		if bad := b.parse(&d); bad != nil {
			b.rows[i] = office.Refused(bad)
			if bad.Status() >= http.StatusInternalServerError {
				return nil, nil, bad
			}
			continue
		}
		drafts = append(drafts, d)
		people = append(people, identity.Person(d.fact.Person))
	}
	return drafts, people, nil
}

// markDuplicates changes to Duplicate the outcomes of accepted rows that add nothing, and returns
// outcomes. A replayed request finds its own rows on the list. These stay Accepted, so that a retry gets
// the same response as the first attempt.
func (b *batch) markDuplicates(outcomes []web.Outcome, replayed bool) []web.Outcome {
	for i := range outcomes {
		if outcomes[i].Status != machine.Accepted {
			continue
		}
		sentBefore := b.statuses[i] == rowPending && !replayed
		if sentBefore || b.statuses[i] == rowInForce {
			outcomes[i] = web.Outcome{Status: machine.Duplicate}
		}
	}
	return outcomes
}

// list reads a list. An error fails the request.
func (b *batch) list(id displaypb.ID) rules.List {
	l, err := b.snap.List(id)
	b.err = cmp.Or(b.err, err)
	return l
}

// unopenedList stands in for the id of a list that is not opened yet. The zero id would mean "no list".
var unopenedList = displaypb.ID{1}

// listOf returns the list that a row names, if the caller may add to it. For a dry run of a list that is
// not opened yet, it returns a placeholder.
func (b *batch) listOf(in *listrow.Input) (rules.List, *problem.Problem) {
	if in.List == "" && b.dryRun {
		return rules.List{ID: unopenedList, Opened: &displaypb.ListOpened{}}, b.req.Imposer(&in.Source)
	}
	if earlier, again := strings.CutPrefix(in.List, "after "); again && b.dryRun { // a new list of the same file
		l, bad := b.h.Find(b.snap, earlier)
		if bad != nil {
			return l, bad
		}
		f := *l.Opened
		f.Title, f.Territory = "", ""
		return rules.List{ID: unopenedList, Opened: &f}, cmp.Or(b.req.Visit.Over(f.Source), b.req.Source(&in.Source))
	}
	l, bad := b.h.Find(b.snap, in.List)
	if bad != nil {
		return l, bad
	}
	v := b.req.Visit
	if bad := v.Over(l.Opened.Source); bad != nil {
		return l, bad
	}
	if in.Source != "" && v.Waits() && !access.Above(l.Opened.Source, in.Source) {
		return l, problem.New(problem.ScopeForbidden, "the row's source is not the office of its list, nor one below it", "leave the source out, or send the row on a list of that office")
	}
	if (!isPending(&l) || Lapsed(b.req, &l)) && !b.dryRun {
		return l, rest.Explain(rest.CodeListClosed)
	}
	return l, nil
}

// parse validates d.in, and fills in the rest of d, including the list that the row goes on.
func (b *batch) parse(d *draft) *problem.Problem {
	in, v := d.in, b.req.Visit
	if err := v.Named(&in.Operator); err != nil {
		return problem.From(err)
	}
	l, bad := b.listOf(in)
	if bad = cmp.Or(bad, b.req.Scope(in.Scope)); bad != nil {
		return bad
	}
	if bad := in.CheckFound(l.Opened, b.h.Hasher, b.snap.RuleSet); bad != nil {
		return bad
	}
	in.Fill(l.Opened)
	d.file = provenance{SentTo: l, Mends: b.correctedList(in, l.Opened), Lookup: b.list}
	if bad := in.CountFromContact(b.snap.RuleSet, b.snap.At); bad != nil {
		return bad
	}
	if d.fact, _, d.flags, bad = restrictions.Parse(b.snap, &in.Input); bad != nil {
		return bad
	}
	if bad = b.snap.CheckSynthetic(identity.Person(d.fact.Person), in.Document, l.Opened.Source, in.Division); bad != nil {
		return bad
	}
	if d.others, bad = in.Others(); bad != nil {
		return bad
	}
	if bad = b.snap.TooLate(d.fact, l.Opened, cmp.Or(in.Contact(), rest.TimeOr(in.From, 0))); bad != nil && !b.fromLead { // a lead's match is a new decision, not a resent row
		return bad
	}
	d.fact.LastContact = in.Contact()
	if in.LevelAtLeast != "" {
		least, ok := colour.ParseLevel(in.LevelAtLeast)
		if !ok {
			return rest.Explain(rules.CodeLevel)
		}
		d.fact.Level, d.minLevel = max(d.fact.Level, displaypb.Level(least)), displaypb.Level(least)
	}
	return b.chooseList(d, l)
}

// chooseList sets d.list to l or, if the person lives outside l's territory, to a list of their county.
func (b *batch) chooseList(d *draft, l rules.List) (bad *problem.Problem) {
	in, v := d.in, b.req.Visit
	d.handedOver = in.Territory != "" && rules.IsDivision(in.Division) && !colour.Meet(in.Territory, in.Division)
	if d.handedOver {
		if v.Caller == nil || !roster.SameProvince(in.Division, in.Source) { // the county has to know who sent it
			return rest.Explain(rest.CodeTerritory)
		}
		if l, bad = b.handOver(&l, in); bad != nil {
			return bad
		}
		d.fact.Source, d.fact.Reference, d.fact.Scope = l.Opened.Source, references.Handed(in.Source, in.Reference), "province"
	}
	d.list = l
	return nil
}

// setTime sets the time of a draft's row. Editions are ordered by the times of their rows, so the row
// comes after the person's earlier rows. A corrected row may also have its term backdated to the list
// that it corrects.
func (b *batch) setTime(d *draft, rec *roster.Record, table *editions.Table, edition []*rules.Held) {
	f := d.fact
	for _, h := range references.Rows(table.States) {
		if h.IsListRow() && h.List != d.list.ID && event.SameReference(&h.Fact, f) {
			f.At = max(f.At, h.Fact.At+1)
		}
	}
	for _, h := range edition {
		f.At = max(f.At, h.Fact.At+1)
	}
	for _, h := range removedRows(&rec.State, d.list.ID) { // not before a removal, even if this display's clock is behind
		f.At = max(f.At, h.ReleasedAt)
	}
	corrected := &d.file.Mends
	fixesLiveList := corrected.Opened != nil && corrected.Withdrawn == nil && !Lapsed(b.req, corrected)
	if fixesLiveList && table.IsOlder(f, corrected, d.list.ID, d.handedOver) {
		d.in.Adds = false
		d.in.Backdate(f, min(corrected.Opened.At, b.snap.At))
	}
}

// matchDraft matches a draft with the person's earlier rows. It returns the row to commit, with any
// warning for its sender, and whether the row is new.
func (b *batch) matchDraft(d *draft, rec *roster.Record) (out office.Row, status rowStatus) {
	in, f, now := d.in, d.fact, b.snap.At
	ownEdition := references.LastEdition(&rec.State, f)
	table := editions.TableOf(b.snap, rec, b.req.Visit.Enforced())
	table.Title = in.Title
	if b.fromLead && table.HasRowFor(f, d.list.ID) {
		return office.Held(), rowPending
	}
	edition, _, _ := table.Last(f)
	b.setTime(d, rec, table, edition)

	said, revisable := in.Said(f, d.minLevel, b.snap.RuleSet, table.Strict), b.h.SupportsV6Fields(rec.Person)
	if d.handedOver && slices.ContainsFunc(edition, d.file.IsFromSameUpload) {
		said.Adds = true // all rows of one file apply, whenever their county approved the first
	}
	// Match the row with the previous edition.
	onList, _ := ownRows(b.h.Core, rec.Reader, &rec.State, &d.list)
	sent, mentioned := editions.SaidOn(table.States, d.list.ID, table.Statement, false)
	table.Listed = editions.WithOthers(append(sent, b.listed[listedPerson{d.file.SentTo.ID, f.Person}]...), append(mentioned, d.others...))
	reading := table.Follow(said.Stated(), *f, d.list.ID, d.handedOver)
	said.Others = table.Others(f)
	if !revisable {
		reading.Fact.Episode = 0
	}
	if in.Expired(now) && !reading.Closed {
		if !reading.Amends(now) {
			return office.Refused(rest.Explain(rest.CodeContactOver)), rowIsNew
		}
		reading.Fact.Until = max(reading.Fact.Until, reading.Fact.From+1)
	}
	if reading.Closed {
		return office.Refused(rest.Explain(rest.CodeReferenceClosed)), rowIsNew
	}
	continued, last := reading.Continued, reading.Last
	f, bad := keepFree(reading.Fact, continued, rec, revisable, now)
	if bad != nil {
		return office.Refused(bad), rowIsNew
	}
	in.Division = cmp.Or(in.Division, b.snap.ListedDivision(references.LastEdition(last, f), ownEdition))
	f.Source, f.Reference = d.fact.Source, d.fact.Reference
	alreadyListed := b.seen[listedPerson{d.list.ID, f.Person}] || len(onList) > 0
	b.seen[listedPerson{d.list.ID, f.Person}] = true
	live := table.Live(f, rec.Tests, now)
	if in.Adds && len(live) > 0 && !revisable {
		return office.Refused(b.h.Explain(rules.CodeUnsupported)), rowIsNew
	}
	alreadyEnded := b.h.RuleSets.EndBy(f, now) <= now || roster.Freed(f, rec.Tests, now)
	row := proposedRow(f, d.list.ID, in.Division)
	if revisable {
		row.Statement = said.Encode(f)
	}
	// Decide whether the row repeats a row that is pending, in force or removed.
	repeatsInForce := slices.Contains(edition, continued) && references.Restates(f, continued) && !relocates(rec, in.Division, edition)
	unread := continued != nil && in.InheritsUnread(f)
	needsWarning := alreadyEnded || unread || reading.LeftOver
	switch h := b.repeatedOn(onList, rec, in, &said, f); {
	case h != nil:
		sent := h.Fact
		sent.Approver = ""
		row, status = proposedRow(&sent, d.list.ID, in.Division), rowPending
		row.Statement = rules.RowStatement(rec.Reader, h)
	case repeatsInForce && d.file.IsFromSameUpload(continued):
		status = rowAlreadyDecided
	case d.file.CorrectsRemoved(table.States, f):
		return office.Refused(rest.Explain(rest.CodeTakenOff)), rowAlreadyDecided
	case table.Strict && !b.fromLead && b.wasRemoved(d, rec, said, f):
		return office.Refused(rest.Explain(rest.CodeTakenOff)), rowAlreadyDecided
	case repeatsInForce && !needsWarning:
		if said.Adds || !endsOthers(f, continued, live) {
			status = rowInForce
		}
	}
	out = b.h.RowOf(row)
	if status == rowAlreadyDecided {
		out = b.h.RowIn(rules.ListShard, d.file.Origin(continued).Opened) // resubmit the list's opening: it stores nothing, but yields a receipt
	}
	if status == rowIsNew {
		out.Doubt = b.warningFor(d, rec, table, &said, &newRow{fact: f, reading: reading, live: live, listedTwice: alreadyListed, alreadyEnded: alreadyEnded, cellUnread: unread})
	}
	if yieldsToCaseCorrection(out.Doubt) && !b.fromLead && listrow.CorrectsCase(table, &reading) {
		out.Doubt = rest.CodeCaseCorrected
	}
	if !b.dryRun {
		out.Document = b.snap.DocumentFact(rec.Person, in.Document)
		b.prerequisites = append(b.prerequisites, b.h.contactRow(in, rec.Reader, f.Person, f.Source)...)
	}
	return out, status
}

// keepFree returns f with terms that leave a person free if their tests have ended the continued
// restriction. It may modify f. continued is nil for a new event.
func keepFree(f *displaypb.Restricted, continued *rules.Held, rec *roster.Record, revisable bool, now int64) (*displaypb.Restricted, *problem.Problem) {
	if continued == nil {
		return f, nil
	}
	freedomUnknown := mayBeFreed(rec, continued, now) && !roster.Freed(&continued.Fact, rec.Tests, now)
	switch {
	case freedomUnknown && core.OwnEnding(f) != core.OwnEnding(&continued.Fact):
		return nil, office.ErrTestsUnknown // other terms could restrict somebody who is free
	case revisable:
		editions.KeepFree(f, &continued.Fact, rec.Tests, now)
	case roster.Freed(&continued.Fact, rec.Tests, now): // release 0.2 stores only one test condition in a row
		f = references.Restated(continued, f)
	}
	return f, nil
}

// endsOthers reports whether f, which repeats the restriction restated, also replaces a stricter or
// longer restriction. Rows on the same list as restated do not count, because the file may repeat them in
// another request.
func endsOthers(f *displaypb.Restricted, restated *rules.Held, live []*rules.Held) bool {
	return slices.ContainsFunc(live, func(h *rules.Held) bool {
		return (h.List != restated.List || h.List == displaypb.ID{}) && !references.Covers(f, h)
	})
}

// correctedList returns the list named by in.Mends. It returns the zero List if that list is unknown, or has
// another source or reference than target.
func (b *batch) correctedList(in *listrow.Input, target *displaypb.ListOpened) rules.List {
	if in.Mends == "" {
		return rules.List{}
	}
	l, bad := b.h.Find(b.snap, in.Mends)
	if bad != nil && bad.Status() >= http.StatusInternalServerError {
		b.err = bad
	}
	if bad != nil || !editions.Of(l.Opened, cmp.Or(target.Source, in.Source), cmp.Or(target.Reference, in.Reference)) {
		return rules.List{}
	}
	return l
}

// repeatedOn returns the row in onList that the new row repeats, or nil. said is the new row as it was
// sent, and f is the new row after inheritance. f is used for stored rows that have no statement.
func (b *batch) repeatedOn(onList []*rules.Held, rec *roster.Record, in *listrow.Input, said *editions.Said, f *displaypb.Restricted) *rules.Held {
	for _, h := range onList {
		existing, ok := editions.SaidOf(&rec.State, h, rules.RowStatement(rec.Reader, h))
		incoming := &said.Fact
		existing.Under(b.snap.RuleSet) // a change of rule set does not make the row new
		if !ok {
			existing.Fact, incoming = h.Fact, f
		}
		newlyAdds := in.Adds && !existing.Adds
		if h.Beside || newlyAdds {
			continue
		}
		if restrictions.Repeats(&in.Input, incoming, &existing.Fact) && incoming.LastContact <= existing.Fact.LastContact {
			return h
		}
	}
	return nil
}

// wasRemoved reports whether d repeats a row that an officer removed from a list of the same file. Across
// lists it ignores the evidence, which defaults to each list's own title.
func (b *batch) wasRemoved(d *draft, rec *roster.Record, said editions.Said, f *displaypb.Restricted) bool {
	return slices.ContainsFunc(d.file.Removed(&rec.State, f), func(h *rules.Held) bool {
		candidate := said
		if d.file.Origin(h).ID != d.file.SentTo.ID {
			candidate.Fact.Evidence = h.Fact.Evidence
		}
		return b.repeatedOn([]*rules.Held{h}, rec, d.in, &candidate, f) != nil
	})
}

// removedRows returns a person's rows that were removed from a list.
func removedRows(s *rules.State, list displaypb.ID) []*rules.Held {
	return references.RowsOn(&rules.State{Waiting: s.TakenOff}, list)
}

// relocates reports whether division is a new home for the person: no row of the previous edition has it.
// It returns false if that edition includes a restriction from outside a list.
func relocates(rec *roster.Record, division string, edition []*rules.Held) bool {
	return division != "" && !slices.ContainsFunc(edition, func(h *rules.Held) bool {
		return h.List == displaypb.ID{} || rules.RowDivision(rec.Reader, h) == division
	})
}

// proposedRow wraps a restriction in the fact that stores it as a list's row.
func proposedRow(f *displaypb.Restricted, list displaypb.ID, division string) *displaypb.Proposed {
	return &displaypb.Proposed{Person: f.Person, List: list, At: f.At, Division: division, Restriction: displaypb.Append(nil, f)}
}

// contactRow returns a fact with the row's encrypted name and telephone number, or nil if the office
// already has them. Overlong values are truncated, so that they never cause the row to be rejected.
func (h *Handler) contactRow(in *listrow.Input, r machine.Reader, p displaypb.Person, source string) []office.Row {
	truncate := func(s string, limit int) string {
		s = strings.TrimSpace(s)
		return strings.ToValidUTF8(s[:min(len(s), limit)], "")
	}
	name, phone := truncate(in.Name, rest.MaxName), truncate(in.Phone, 2*rest.MaxPhone)
	if name+phone == "" || !rules.IsDivision(source) {
		return nil
	}
	existing, _ := h.ListedContact(r, p, source) // a value that cannot be decrypted is replaced
	updated := h.Relisted(existing, source, name, phone)
	if updated == existing {
		return nil
	}
	keyID, sealed, err := h.Vault.Seal(p, updated)
	if err != nil {
		return nil
	}
	return []office.Row{h.RowOf(&displaypb.ContactListed{Person: p, Source: source, At: h.Now(), KeyID: keyID, Sealed: sealed})}
}
