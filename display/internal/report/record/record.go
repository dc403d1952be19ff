package record

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// testLookback is how far back a record shows tests.
const testLookback = 180 * 24 * time.Hour

// Record is the response of GET /v1/record.
type Record struct {
	Person    string         `json:"person"`
	Code      *code.Presence `json:"code"`
	Documents []Document     `json:"documents"` // the requested document comes first
	Entries   []Entry        `json:"entries"`   // the newest first
	// Whole is false if tests or doses are missing, because no middle store answered or its answer was truncated.
	Whole bool `json:"whole"`
	// Masked is set if the caller sees only a part of the person's history.
	Masked bool `json:"masked,omitzero"`

	// Only an officer gets these parts.
	tasks.History
	approvals.Pending

	reader      *access.Visit
	historyFrom int64         // from core.Core.HistoryFrom
	since       int64         // earlier swabs are too old to affect the code
	lapsed      map[swab]bool // for each swab that the code considered, whether it no longer colours the code
}

type swab struct {
	tube string
	at   int64
}

// Document is one of a person's documents. Unknown fields are omitted.
type Document struct {
	Person string `json:"person"`
	Kind   string `json:"kind,omitempty"`
	// Joined lists the documents that are linked directly to this document. An appeal can name such a link.
	Joined []string `json:"joined,omitempty"`
	office.Masked
	Division  string    `json:"division,omitempty"`
	Guardians []Binding `json:"guardians,omitempty"`
}

// Binding says that somebody is a person's guardian.
type Binding struct {
	ID       string `json:"id"` // a correction needs it
	Guardian string `json:"guardian"`
}

// bindings returns a record's guardians, the oldest first, without those that a correction has withdrawn.
func bindings(rec stored.Record) (all []Binding) {
	const timeSize = 8 // the key of a guardian's entry is a time, then the binding's id
	for e, left, ok := rec.Next(); ok; e, left, ok = left.Next() {
		if e.Tag == stored.TagGuardian && !rec.Has(stored.TagWithdrawn, e.Key[timeSize:]) {
			all = append(all, Binding{displaypb.ID(e.Key[timeSize:]).String(), identity.Person(e.Value).String()})
		}
	}
	return all
}

// Entry is one thing that happened. It has the field that its kind names.
type Entry struct {
	At          string               `json:"at"`
	Kind        string               `json:"kind"`
	Person      string               `json:"person"` // the document under which the entry is stored
	Test        *Test                `json:"test,omitempty"`
	Dose        *code.Dose           `json:"dose,omitempty"`
	Declaration *Declaration         `json:"declaration,omitempty"`
	Restriction *restrictions.Answer `json:"restriction,omitempty"`
	Result      *Result              `json:"result,omitempty"`  // of another disease than COVID-19
	Measure     *kinds.Summary       `json:"measure,omitempty"` // a measure for such a disease, or its lifting
	Appeal      *appeals.Answer      `json:"appeal,omitempty"`

	at int64
}

// Test is a swab with its result.
type Test struct {
	Tube       string  `json:"tube"`
	Pool       string  `json:"tube_pool"`
	Outcome    string  `json:"outcome"`
	ReportedAt *string `json:"reported_at"`
	Discharged bool    `json:"discharged,omitempty"`
	Lapsed     bool    `json:"lapsed,omitempty"`   // it is not negative, and no longer colours the code
	Province   string  `json:"province,omitempty"` // set if another province made the test
	Entered    bool    `json:"entered,omitempty"`  // two officers entered it from a paper report
}

// Result is a test of another disease than COVID-19.
type Result struct {
	measures.Result
	Name string `json:"name"` // the name of the test, or else of the disease
}

// nameOf returns the name of a result's test, or else of its disease, in the language l. If the diseases
// cannot be read, it returns the disease's id.
func nameOf(reading *outbreaks.Reading, r *Result, l colour.Lang) string {
	if reading == nil {
		return r.Disease
	}
	if d := reading.Diseases.Find(r.Disease); d != nil && d.File != nil && d.File.Test(r.Test) != nil {
		return d.File.Test(r.Test).Name.In(l)
	}
	return reading.NameOf(r.Disease).In(l)
}

// Declaration is what the person said of their health.
type Declaration struct {
	ID       string `json:"id,omitempty"` // set if it has symptoms or contact, for use in a correction
	Symptoms bool   `json:"symptoms"`
	Contact  bool   `json:"contact"`
}

type handler struct {
	*office.Office
	codes *code.Handler
	board *outbreaks.Board
	tasks *tasks.Handler
}

// Part returns the route GET /v1/record.
func Part(o *office.Office, codes *code.Handler, board *outbreaks.Board, worklists *tasks.Handler) core.Part {
	return core.Part{Routes: []web.Route{
		{Pattern: "GET /v1/record", Class: web.Normal, Access: core.ForPerson, Handler: handler{o, codes, board, worklists}.show},
	}}
}

// show is GET /v1/record.
func (h handler) show(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return err
	}
	if bad := h.ActFor(web.Visit(r), person); bad != nil {
		return bad
	}
	lang := colour.ZH
	if r.URL.Query().Get("lang") == "en" {
		lang = colour.EN
	}
	out := &Record{Person: person.String(), Entries: []Entry{}, Whole: true, reader: web.Visit(r)}
	var tests roster.Tested
	h.codes.Evaluate(r.Context(), person, func(c *code.Evaluation) {
		out.Code, tests = c.Presence(lang), roster.TestedOf(c)
		out.noteLapsed(c)
	})
	if out.historyFrom, err = h.HistoryFrom(r.Context(), web.Visit(r).Caller, person); err != nil {
		return err
	}
	out.Masked = out.historyFrom > 0
	snap := h.Open(r.Context())
	defer snap.Close()
	documents := snap.Documents(person)
	for _, p := range documents {
		if err := out.addDocument(snap, p, tests); err != nil {
			return err
		}
		out.addTestsAndDoses(snap, p, documents)
	}
	for _, e := range out.Entries {
		if e.Result != nil {
			e.Result.Name = nameOf(h.board.Recent(snap.At), e.Result, lang)
		}
	}
	filed, err := appeals.Of(snap, web.Visit(r), person)
	if err != nil {
		return err
	}
	if core.ByOfficer(web.Visit(r), person) {
		if err := h.addCasework(snap, web.Visit(r), out, documents); err != nil {
			return err
		}
	}
	if err := snap.Err(); err != nil {
		return err
	}
	for i := range filed {
		out.add(filed[i].MadeAt, person, Entry{Kind: "appeal", Appeal: &filed[i]})
	}
	slices.SortStableFunc(out.Entries, func(a, b Entry) int { return cmp.Compare(b.at, a.at) })
	return web.WriteJSON(w, http.StatusOK, out)
}

// addCasework adds the person's tasks, and the decisions that await approval.
func (h handler) addCasework(snap *office.Snapshot, v *access.Visit, r *Record, documents []identity.Person) (err error) {
	if r.History, err = h.tasks.HistoryOf(snap, v, documents); err != nil {
		return err
	}
	var people []displaypb.Person
	var lists []displaypb.ID
	for _, document := range documents {
		people = append(people, displaypb.Person(document))
		for _, row := range snap.StateOf(document).Waiting {
			lists = append(lists, row.List)
		}
	}
	r.Pending, err = h.Approvals.PendingFor(snap.Context, v, people, lists)
	return err
}

// noteLapsed records which of the evaluation's swabs no longer colour the code.
func (r *Record) noteLapsed(c *code.Evaluation) {
	r.since = c.Input.Now - c.Rules.Reach().Milliseconds()
	r.lapsed = map[swab]bool{}
	for i, t := range c.Input.Tests {
		r.lapsed[swab{c.Person.Tubes[i].Tube, t.Sampled}] = !c.Rules.Colours(c.Input.Tests, i, max(c.Input.Now, t.Sampled))
	}
}

// addHistory adds an entry that the colour does not rest on, if the caller may see it.
func (r *Record) addHistory(at int64, under identity.Person, e Entry) {
	if at >= r.historyFrom {
		r.add(at, under, e)
	}
}

func (r *Record) add(at int64, under identity.Person, e Entry) {
	e.at, e.At, e.Person = at, rest.FormatTime(at), under.String()
	r.Entries = append(r.Entries, e)
}

// addDocument adds a document with its restrictions, measures and declarations.
func (r *Record) addDocument(snap *office.Snapshot, p identity.Person, tests roster.Tested) error {
	v, err := snap.ViewOf(p)
	if err != nil {
		return err
	}
	kind, _, _, _ := rules.DocumentOf(v, displaypb.Person(p))
	s := snap.StateOf(p)
	r.Documents = append(r.Documents, Document{
		Person:    p.String(),
		Kind:      kind,
		Joined:    directLinks(s),
		Masked:    snap.MaskedOf(p),
		Division:  residence.Division(snap.Office.Core, v, s, displaypb.Person(p)),
		Guardians: bindings(stored.RecordOf(v, displaypb.Person(p))),
	})
	for i := range s.Held {
		held := &s.Held[i]
		if one, isShown := restrictions.AnswerWithTests(held, tests, snap.At).ShownFrom(r.historyFrom, held); isShown {
			r.add(held.Fact.At, p, Entry{Kind: "restriction", Restriction: &one})
		}
	}
	var otherDiseases measures.Held
	otherDiseases.Add(s.Extra)
	for at, f := range otherDiseases.All() {
		k, _ := snap.Office.Kinds.Lookup(uint8(f.Kind()))
		r.addHistory(at, p, Entry{Kind: "measure", Measure: new(k.Summarize(f))})
	}
	for i, d := range s.Declarations {
		one := &Declaration{Symptoms: d.Symptoms, Contact: d.Contact}
		if i < len(s.Ill) {
			one.ID = s.Ill[i].String()
		}
		r.addHistory(d.At, p, Entry{Kind: "declaration", Declaration: one})
	}
	return nil
}

// directLinks returns the pseudonyms of the documents that are linked directly to the document of s.
func directLinks(s *rules.State) (joined []string) {
	for _, j := range s.Joins {
		if other := identity.Person(j.Other).String(); !j.Parted && !slices.Contains(joined, other) {
			joined = append(joined, other)
		}
	}
	return joined
}

// addTestsAndDoses adds what the middle store holds under a document.
func (r *Record) addTestsAndDoses(snap *office.Snapshot, p identity.Person, documents []identity.Person) {
	local, ok := snap.Office.Source.Since(snap.Context, pb.PersonID(p), snap.At-testLookback.Milliseconds())
	r.Whole = r.Whole && ok && !local.Cut
	if !ok {
		local = new(pb.Person)
	}
	fromOtherProvinces := snap.Outside(p)
	for _, t := range slices.Concat(local.Tubes, fromOtherProvinces.Tubes) {
		r.add(t.SampledAt, p, Entry{Kind: "test", Test: r.testOf(snap, t, documents)})
	}
	r.Whole = r.Whole && !local.AssaysCut
	for _, a := range local.Assays {
		r.addHistory(a.SampledAt, p, Entry{Kind: "result", Result: &Result{Result: measures.ResultOf(&a)}})
	}
	for _, d := range slices.Concat(local.Doses.Doses, fromOtherProvinces.Doses.Doses) {
		d.Site = core.SiteShown(r.reader, d.Site)
		dose := code.DoseOf(d, r.historyFrom)
		r.add(int64(d.Day)*(24*time.Hour).Milliseconds(), p, Entry{Kind: "dose", Dose: &dose})
	}
}

// testOf converts a tube to its form in a record. A discharge under any of the documents counts.
func (r *Record) testOf(snap *office.Snapshot, t pb.Tube, documents []identity.Person) *Test {
	test := &Test{Tube: t.Tube, Pool: pb.PoolName(t.Pool), Outcome: t.Outcome.String(), ReportedAt: rest.OptionalTime(t.ReportedAt)}
	if t.Conflict {
		test.Outcome = "conflict"
	}
	test.Discharged = core.Discharged(&t, func(tube string, at int64, doubt uint32) bool {
		return slices.ContainsFunc(documents, func(d identity.Person) bool { return snap.StateOf(d).DischargedOf(tube, at, doubt) })
	})
	input := core.TestOf(&t)
	test.Province, test.Entered = input.Province, input.Entered
	_, isFinding := core.AppealedAs(input)
	outdated := t.SampledAt < r.since || r.lapsed[swab{t.Tube, t.SampledAt}]
	test.Lapsed = test.Discharged || (isFinding && outdated)
	return test
}
