package export

import (
	"cmp"
	"context"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

const (
	// maxSourceLag is how far a source may lag before the export reports its part as missing.
	maxSourceLag = 30 * time.Second
	// maxPages limits the pages of tests, and of audit entries, for one document. Beyond it, the export is not
	// whole.
	maxPages = 50
)

// builder is the state of building one export.
type builder struct {
	h        *handler
	snap     *office.Snapshot
	tx       *core.Tx
	response *disclosure.Response
	asPerson disclosure.Own
	sender   string // disclosure.SenderOf the caller
	tested   roster.Tested
	subjects []taskSubject
	cases    []string // texts that may identify a case whom the person met: see noteCase
	out      *Copy
}

// taskSubject is a record that a task may concern, with the record's name in the export.
type taskSubject struct {
	id   displaypb.ID
	name string
}

// gather builds a person's export, and also returns the documents that it covers. Names and numbers are shown
// in full only under the document unmasked.
func (h *handler) gather(ctx context.Context, v *access.Visit, person, unmasked identity.Person) (*Copy, []identity.Person, error) {
	asPerson, err := disclosure.OwnOf(ctx, h.Core, v, person)
	if err != nil {
		return nil, nil, err
	}
	g := &builder{h: h, snap: h.Open(ctx), tx: h.Begin(ctx), response: disclosure.To(v), asPerson: asPerson, sender: disclosure.SenderOf(v)}
	defer g.snap.Close()
	g.out = &Copy{Person: person.String(), At: rest.FormatTime(g.snap.At), Masked: asPerson.From() > 0, Missing: []string{}, LeftOut: leftOut}
	g.markLaggingShards()
	h.codes.Evaluate(ctx, person, func(c *code.Evaluation) { g.out.Code, g.tested = c.Presence(colour.ZH), roster.TestedOf(c) })
	documents := g.snap.Documents(person)
	waiting, waitingErr := h.Approvals.WaitingFor(ctx, access.Approver, false)
	g.markMissingIf(partDisplay, waitingErr != nil)
	var all []*document
	for _, p := range documents {
		d := g.open(p, p != unmasked)
		d.addDisplayRecords()
		d.addOrdersAndProposals(waiting)
		d.addTests(ctx)
		d.addBookings(ctx)
		d.addPlaces(ctx, v.Caller, person)
		d.addAuditEntries(ctx, v.Caller)
		all = append(all, d)
		g.out.Documents = append(g.out.Documents, &d.Document)
	}
	for _, d := range all { // a task and its subject may be stored under different documents
		d.addTasks()
		d.withholdTexts()
	}
	err = g.addAppeals(person, all)
	g.out.Whole = len(g.out.Missing) == 0
	return g.out, documents, cmp.Or(err, g.tx.Close(), g.snap.Err())
}

// addAppeals adds the person's appeals. The first document in all decides which texts are withheld.
func (g *builder) addAppeals(person identity.Person, all []*document) error {
	filed, err := appeals.ForExport(g.snap, g.response, g.asPerson, person)
	g.out.Appeals = filed
	g.markMissingIf(partDisplay, slices.ContainsFunc(g.out.Appeals, func(a appeals.Answer) bool { return a.Sealed && a.Text == "" })) // the decryption key has not arrived
	for i := range g.out.Appeals {
		a := &g.out.Appeals[i]
		a.Reference, a.Reason = all[0].text(a.Reference), all[0].text(a.Reason)
	}
	return err
}

// markLaggingShards reports display's records as missing if a shard lacks recent facts of either carrier.
func (g *builder) markLaggingShards() {
	h := g.h
	for shard := range h.Proposer.Shards() {
		b := h.BasisOf(shard)
		g.markMissingIf(partDisplay, g.isStale(b.AsOf))
		if !h.Alone() {
			g.markMissingIf(partDisplay, !h.Linked() || g.isStale(b.OthersAsOf))
		}
	}
}

func (g *builder) isStale(asOf int64) bool { return g.snap.At-asOf > maxSourceLag.Milliseconds() }

func (g *builder) markMissingIf(part string, missing bool) {
	if missing && !slices.Contains(g.out.Missing, part) {
		g.out.Missing = append(g.out.Missing, part)
	}
}

// addTests adds tests and doses.
func (d *document) addTests(ctx context.Context) {
	req, states := pb.HistoryRequest{Person: pb.PersonID(d.id)}, d.snap.Tx.Person(identity.Person(d.id))
	for _, e := range paperreport.Entries(states[0].Extra) {
		t := paperreport.TubeOf(e.Test)
		addHistory(d, &d.Entered, e.At, EnteredTest{rest.FormatTime(e.At), e.Source, e.Test.Province, t.OutcomeName(), t.PoolName(), rest.FormatTime(t.SampledAt), rest.FormatTime(t.ReportedAt), e.Test.Report, e.Voided})
	}
	for range maxPages {
		page, err := d.h.Source.History(ctx, req)
		if err != nil {
			break
		}
		d.addHistoryPage(ctx, &page, states)
		d.addSwabDetails(ctx, &page)
		req.Before = page.Next
		if page.Next == 0 {
			return
		}
	}
	d.markMissingIf(partTests, true)
}

// addHistoryPage adds the tests, results and doses in one page of the middle store's history.
func (d *document) addHistoryPage(ctx context.Context, page *pb.HistoryResponse, states []*rules.State) {
	p, freshness := &page.Page.Persons[0], page.Page.Freshness
	d.markMissingIf(partTests, p.Cut || len(freshness) == 0 || slices.ContainsFunc(freshness, func(f pb.Freshness) bool { return d.isStale(f.AsOf) }))
	swabs := d.swabsIn(ctx, p.Tubes)
	for i := range p.Tubes {
		d.addTest(&p.Tubes[i], swabs, states)
	}
	d.markMissingIf(partTests, p.AssaysCut)
	for _, a := range p.Assays {
		if d.maySeeHistoryAt(a.SampledAt) {
			add(d, &d.Results, max(a.SampledAt, a.Outlives+1), measures.ResultOf(&a))
		}
		d.subjects = append(d.subjects, taskSubject{measures.AboutResult(&a), a.Tube})
	}
	for _, t := range page.Voided.Tubes {
		if at, sampled := max(t.SampledAt, t.Outlives+1), rest.FormatTime(t.SampledAt); t.Revision == 0 {
			add(d, &d.VoidedSwabs, at, VoidedSwab{sampled, t.Tube})
		} else {
			add(d, &d.OtherResults, at, OtherResult{sampled, t.Tube, t.OutcomeName(), t.Revision, rest.FormatTime(t.ReportedAt)})
		}
	}
	d.Doses, d.VoidedDoses = d.doses(p.Doses.Doses), d.doses(page.Voided.Doses.Doses) // every page has them
	d.Immunised = d.immunisations(&p.Immunisations)
}

func (d *document) doses(all []pb.Dose) (out []code.Dose) {
	for _, x := range all {
		add(d, &out, max(moment.Day(x.Day).Start(), x.Outlives+1), code.DoseOf(x, d.asPerson.From()))
	}
	return out
}

func (d *document) immunisations(all *pb.Immunisations) (out []Immunisation) {
	d.markMissingIf(partTests, all.Cut)
	for _, x := range all.Doses {
		if !d.maySeeHistoryAt(moment.Day(x.Day).Start()) {
			continue
		}
		add(d, &out, max(moment.Day(x.Day).Start(), x.Outlives+1), Immunisation{schedule.Day(x.Day).String(), x.Vaccine, x.Product, x.Batch, x.Site, x.Withdrawn})
	}
	return out
}

// swabsIn returns the person's swabs in the tubes, with their sites, which only nucleic stores. It returns nil
// for a linked document.
func (d *document) swabsIn(ctx context.Context, tubes []pb.Tube) (own []pb.Swab) {
	if d.joined {
		return nil
	}
	var labels []pb.Positive
	for i := range tubes {
		if label := (pb.Positive{Tube: tubes[i].Tube}); !slices.Contains(labels, label) {
			labels = append(labels, label)
		}
	}
	for batch := range slices.Chunk(labels, pb.MaxSwabTubes) {
		swabs, err := d.h.Source.Swabs(ctx, batch)
		d.markMissingIf(partTests, err != nil)
		own = append(own, slices.DeleteFunc(swabs, func(s pb.Swab) bool { return s.Person != pb.PersonID(d.id) })...)
	}
	return own
}

func (d *document) addTest(t *pb.Tube, swabs []pb.Swab, states []*rules.State) {
	var swab pb.Swab
	if i := slices.IndexFunc(swabs, func(s pb.Swab) bool { return s.Tube == t.Tube && s.SampledAt == t.SampledAt }); i >= 0 && d.maySeeHistoryAt(t.SampledAt) {
		swab = swabs[i]
	}
	discharged := core.Discharged(t, func(tube string, at int64, doubt uint32) bool {
		return slices.ContainsFunc(states, func(s *rules.State) bool { return s.DischargedOf(tube, at, doubt) })
	})
	add(d, &d.Tests, max(t.SampledAt, t.Outlives+1), Test{rest.FormatTime(t.SampledAt), t.Tube, t.PoolName(), t.OutcomeName(),
		rest.OptionalTime(t.ReceivedAt), rest.OptionalTime(t.TestedAt), rest.OptionalTime(t.ReportedAt), discharged, swab.Site, swab.Division, swab.Operator})
	for _, id := range tasks.AboutTest(d.snap, identity.Person(d.id), t) {
		d.subjects = append(d.subjects, taskSubject{id, t.Tube})
	}
}

// addAuditEntries adds the audit entries, which survive an erasure, and the number of gate lookups. The lookups
// themselves would show the person's movements, and the person could be forced to hand over the file.
func (d *document) addAuditEntries(ctx context.Context, c *access.Caller) {
	q := audit.Query{Person: d.Person, Limit: audit.MaxFound}
	gates, silent := d.h.looks.Entries(ctx, c, q)
	d.markMissingIf(partGates, len(silent) > 0 || len(gates) >= q.Limit)
	d.GateLooks = len(slices.DeleteFunc(gates, func(e audit.Entry) bool { return e.At.UnixMilli() <= d.erased }))
	for page := 0; d.h.search != nil && page < maxPages; page++ {
		entries, next, whole := d.h.search(ctx, q)
		d.Audit = append(d.Audit, entries...)
		d.markMissingIf(partAudit, !whole)
		q.To = next
		if next.IsZero() {
			return
		}
	}
	d.markMissingIf(partAudit, true)
}
