package paperreport

import (
	"cmp"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

type handler struct {
	*office.Office
	book *peers.Book
}

// Contributor adds entered tests to codes. It must run after the contributor that adds other provinces' tests.
func Contributor() code.Contributor { return code.Contributor{Find: addEnteredTests} }

// Part returns the routes.
func Part(o *office.Office, book *peers.Book) core.Part {
	h, officers := &handler{o, book}, access.Only(access.Officer).Within(access.ScopeDivision)
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/entered-tests", Class: web.Normal, Access: officers, Handler: office.Write(o, h.enter)},
		{Pattern: "POST /v1/entered-tests/voids", Class: web.Normal, Access: officers, Handler: office.Write(o, h.void)},
	}}
}

type decisionInput struct {
	rest.Who
	Evidence string `json:"evidence"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
}

// sign fills in the operator, approver and office of a request, and returns the person whom it is about.
func (h *handler) sign(req *office.Request, in *decisionInput) (person identity.Person, err error) {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return person, err
	}
	person, _, bad := h.Identify(&in.Who)
	if bad = cmp.Or(bad, req.Source(&in.Source)); bad != nil {
		return person, bad
	}
	return person, nil
}

type entryInput struct {
	decisionInput
	Province   string   `json:"province"`
	Outcome    string   `json:"outcome"`
	Pool       uint32   `json:"pool"`
	SampledAt  web.Time `json:"sampled_at"`
	ReportedAt web.Time `json:"reported_at"`
}

// enter is POST /v1/entered-tests. It refuses a test from a peer that is not overdue, because that peer sends
// its tests itself.
func (h *handler) enter(req *office.Request, in *entryInput) error {
	person, err := h.sign(req, &in.decisionInput)
	if err != nil {
		return err
	}
	t := displaypb.ReportedTest{
		Province: protocol.ProvinceOf(in.Province), Positive: in.Outcome == "positive", Pool: in.Pool,
		SampledAt: rest.TimeOr(in.SampledAt, 0), ReportedAt: rest.TimeOr(in.ReportedAt, 0), Report: in.Evidence,
	}
	validOutcome := t.Positive || in.Outcome == "negative"
	if !validOutcome || t.Province == protocol.ProvinceOf(h.Division) {
		return h.Explain(codeInvalid)
	}
	trusted, err := h.book.All()
	if err != nil {
		return err
	}
	if p := trusted.Find(t.Province); p != nil && !p.Silent(req.At) {
		return h.Explain(codePeer)
	}
	if _, err := req.ConcernsDocument(person, in.Document, in.Source); err != nil {
		return err
	}
	f := &displaypb.TestEntered{Person: displaypb.Person(person), Test: t, Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At}
	hosts, err := hostOfficesOf(req.Snapshot, h.book, f)
	if err != nil {
		return err
	}
	req.Offices = slices.Concat(req.Offices, hosts, officesCountingNegatives(req.Snapshot, f))
	row := h.RowOf(f)
	if row.Awaits() && slices.ContainsFunc(Entries(req.StateOf(person).Extra), func(e Entry) bool { return e.Test == t && !e.Voided }) {
		return req.SubmitDuplicate(row)
	}
	if row.Awaits() || t.Positive { // for the approver, and for the list of the day
		row.Document = req.DocumentFact(person, in.Document)
	}
	return req.SubmitOne(row)
}

// hostOfficesOf returns the offices that could void or set aside a visitor's entered positives and received findings.
// An entered negative may settle those findings, so it needs the authority of the same offices. hostOfficesOf returns
// nil if f is positive, or if the person has a home county.
func hostOfficesOf(snap *office.Snapshot, book *peers.Book, f *displaypb.TestEntered) (hosts []string, err error) {
	p := identity.Person(f.Person)
	if county, err := snap.CountyOf(p, nil); f.Test.Positive || county != "" || err != nil {
		return nil, err
	}
	var entries []stored.Entry
	for _, s := range snap.Tx.Person(p) {
		entries = append(entries, s.Extra...)
		for _, e := range Entries(s.Extra) {
			if e.Test.Positive && !e.Voided && e.At >= snap.At-maxAge {
				hosts = append(hosts, e.Source)
			}
		}
	}
	received, err := travel.Read(book, entries, snap.At)
	for _, t := range received.Tests {
		if _, isFinding := core.Finding(colour.Outcome(t.Outcome)); !isFinding || t.Aside != 0 {
			continue
		}
		host := kinds.Province
		if to := travel.Destination(entries, t.Province, snap.Office.Division, snap.At); core.NamesCounty(to) {
			host = core.County(to)
		}
		hosts = append(hosts, host)
	}
	return hosts, err
}

// officesCountingNegatives returns the offices whose restrictions on the person end by negative tests, and so may be
// ended by f. It returns nil if f is positive.
func officesCountingNegatives(snap *office.Snapshot, f *displaypb.TestEntered) (offices []string) {
	for _, s := range snap.Tx.Person(identity.Person(f.Person)) {
		for i := range s.Held {
			h := &s.Held[i]
			active := h.ReleasedAt == 0 && h.End() > snap.At
			if active && h.Fact.Negatives > 0 && !f.Test.Positive {
				offices = append(offices, h.Fact.Source)
			}
		}
	}
	return offices
}

// Recheck refuses the approval of a negative if it may now end a restriction or finding of an office that is
// outside the offices in proposedTo.
func Recheck(book *peers.Book, proposedTo []string) office.Check {
	outside := func(source string) bool {
		return !slices.ContainsFunc(proposedTo, func(o string) bool { return o == kinds.Province || access.Above(o, source) })
	}
	return func(snap *office.Snapshot, facts []displaypb.Body) error {
		for _, fact := range facts {
			f, ok := fact.(*displaypb.TestEntered)
			if !ok {
				continue
			}
			switch hosts, err := hostOfficesOf(snap, book, f); {
			case err != nil:
				return err
			case slices.ContainsFunc(officesCountingNegatives(snap, f), outside):
				return office.Outdated("another office has restricted the person until they test negative")
			case slices.ContainsFunc(hosts, outside):
				return office.Outdated("another province's finding was heard or entered, and the person is another office's visitor")
			}
		}
		return nil
	}
}

type voidInput struct {
	decisionInput
	Tube string `json:"tube"`
}

// void is POST /v1/entered-tests/voids. It needs the authority of the offices that entered the test. The void
// is stored under every linked document that has the test, so it still applies after the documents are
// unlinked.
func (h *handler) void(req *office.Request, in *voidInput) error {
	person, err := h.sign(req, &in.decisionInput)
	if err != nil {
		return err
	}
	var rows []office.Row
	for _, s := range req.Tx.Person(person) {
		found := slices.DeleteFunc(Entries(s.Extra), func(e Entry) bool { return TubeOf(e.Test).Tube != in.Tube })
		for _, e := range found {
			req.Offices = append(req.Offices, e.Source)
		}
		if len(found) > 0 {
			rows = append(rows, h.RowOf(&displaypb.EnteredTestVoided{
				Person: found[0].Person, Test: found[0].Test, Evidence: in.Evidence, Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: max(req.At, found[0].At),
			}))
		}
	}
	switch len(rows) {
	case 0:
		return h.Explain(codeUnknown)
	case 1:
		return req.SubmitOne(rows[0])
	}
	return req.Submit(rows)
}
