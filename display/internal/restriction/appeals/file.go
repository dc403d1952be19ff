package appeals

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

type appealInput struct {
	rest.Who
	// At most one of these three names what the appeal is against.
	Restriction string `json:"restriction"`
	Tube        string `json:"tube"`
	Joined      string `json:"joined"`
	// SampledAt selects one sampling if the tube's barcode was reused.
	SampledAt web.Time `json:"sampled_at"`

	Text      string `json:"text"`
	Urgent    bool   `json:"urgent"`
	Reference string `json:"reference"`
	Declarant string `json:"declarant"`
	// Division and At count only where an officer enters the appeal; At only where access is observed.
	Division string   `json:"division"`
	At       web.Time `json:"at"`
}

// matchesSampling reports whether the request's SampledAt is absent, or equals the given time to the second.
func (in *appealInput) matchesSampling(sampled int64) bool {
	return rest.TimeOr(in.SampledAt, sampled)/1000 == sampled/1000
}

// draft is an appeal under construction. It collects the appealed items for which one office is responsible.
type draft struct {
	displaypb.AppealDetailed
	office string
}

// drafts are the appeals that one request makes.
type drafts []*draft

// findOrAdd returns the draft for an office, and appends an empty draft if there is none.
func (all *drafts) findOrAdd(office string) *draft {
	for _, d := range *all {
		if territory.Office(d.office) == territory.Office(office) {
			return d
		}
	}
	d := &draft{office: office}
	*all = append(*all, d)
	return d
}

var errOffice = problem.New(problem.ScopeForbidden, "that division cannot lift what the appeal is against",
	"name the office that imposed it, for a test the person's county, or one above that")

// file is POST /v1/appeals: a person, or their representative, objects to what restricts the person.
//
// Each office answers for its own decisions, so one request creates an appeal for each office. All are
// stored under the appellant's document, even if they concern a linked document, because the link may
// turn out to be wrong.
func (h *Handler) file(req *office.Request, in *appealInput) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if bad := h.ActFor(req.Visit, person); bad != nil {
		return bad
	}
	if !rest.IsStatement(in.Text) || rules.Length(in.Declarant) > rules.MaxText {
		return rest.Explain(rules.CodeText)
	}
	if !core.ByOfficer(req.Visit, person) {
		in.Division, in.At = "", web.Time{}
	}
	if req.Visit.Enforced() && in.At != (web.Time{}) { // facts do not record when they began to affect a person, so backdating is unsafe
		return rest.Invalid("an appeal is against what stands when it is entered, and takes no time of its own",
			"check which restriction or test the person means, name it, and leave at out")
	}
	attempts, err := recordAttempt(req, person, rest.TimeOr(in.At, req.At))
	if err != nil {
		return err
	}
	appealDrafts, err := h.draftsOf(req, person, in)
	isRetry := attempts.Elsewhere || (attempts.Here && err != nil) // the person may have been freed since the first attempt
	if isRetry {
		req.Writer.Header().Set("Location", "/v1/appeals?person="+person.String())
		return req.SubmitOne(office.Held())
	}
	if err != nil {
		return err
	}
	rows, first, err := h.rowsOf(req, person, in, appealDrafts)
	if err != nil {
		return err
	}
	receipt, err := commit(req, req.Options, rows)
	if err != nil {
		return err
	}
	if receipt.Rows[0].Status != machine.Rejected {
		h.CommitDocuments(req.Context, []office.Row{{Document: req.DocumentFact(person, in.Document)}}) // the number may be unknown, since swabs do not store it
		req.Visit.Did("appealed", person)
		location := "/v1/appeals?person=" + person.String()
		if !receipt.Replayed { // after a replay, the stored appeal has the first request's id
			location += "#" + first.String()
		}
		req.Writer.Header().Set("Location", location)
	}
	return req.WriteOne(receipt)
}

// rowsOf returns the rows that store the drafts, and the first appeal's id.
func (h *Handler) rowsOf(req *office.Request, person identity.Person, in *appealInput, all drafts) (rows []office.Row, firstID displaypb.ID, err error) {
	details := vault.Citizen{Name: in.Declarant, Note: in.Text, By: core.Filer(req.Visit, person)}
	if details.By == "" { // By already names the sender, and a long text leaves no room for both
		details.Sender = disclosure.SenderOf(req.Visit)
	}
	for _, d := range all {
		if req.Visit.Enforced() && in.Division != "" && !access.Above(in.Division, d.office) {
			return nil, firstID, errOffice
		}
		d.Person = displaypb.Person(person)
		storesDetails := h.Version(h.ShardOf(person)) >= versionDetails
		f := &displaypb.Appealed{Person: d.Person, Division: cmp.Or(in.Division, d.office), Reference: in.Reference, At: rest.TimeOr(in.At, req.At)}
		// Without details, an appeal that names nothing covers only its own document's restrictions.
		mustName := func(id displaypb.ID) bool { return !storesDetails && req.Restriction(person, id) == nil }
		if len(d.Restrictions) > 0 && (in.Restriction != "" || mustName(d.Restrictions[0])) {
			named, _ := displaypb.ParseID(in.Restriction) // d may also hold its copies, or a later edition instead
			f.Restriction = d.Restrictions[max(0, slices.Index(d.Restrictions, named))]
		}
		if storesDetails {
			f.Filer = core.GuardianIn(details.By, person)
		}
		if f.KeyID, f.Sealed, err = h.Vault.Seal(d.Person, details); err != nil {
			return nil, firstID, err
		}
		row := h.RowOf(f)
		d.Appeal, d.Urgent, d.At = displaypb.FactID(row.Command), in.Urgent, f.At
		rows = append(rows, row)
		firstID = cmp.Or(firstID, d.Appeal)
		if storesDetails {
			rows = append(rows, h.RowOf(&d.AppealDetailed))
		} else if d.Urgent || len(d.Tests)+len(d.Joins) > 0 {
			return nil, firstID, rest.Explain(rules.CodeUnsupported)
		} else {
			break // one appeal without details covers the restrictions of all offices
		}
	}
	return rows, firstID, nil
}

// recordAttempt records this request, and reports whether either carrier has already accepted it. A retry must
// not be filed again, because it would then also cover facts that arrived since the first attempt.
func recordAttempt(req *office.Request, person identity.Person, at int64) (citizens.Attempts, error) {
	return citizens.Attempt(req, person, at, func(shard machine.Reader, at int64) (filed bool) {
		rules.EachAppeal(shard, displaypb.Person(person), func(a *rules.Appeal) bool {
			filed = a.Fact.At == at
			return !filed
		})
		return filed
	})
}

// draftsOf returns what a request appeals against, by the office that must answer. It fails if that is nothing.
func (h *Handler) draftsOf(req *office.Request, person identity.Person, in *appealInput) (all drafts, err error) {
	named := slices.DeleteFunc([]string{in.Restriction, in.Tube, in.Joined}, func(s string) bool { return s == "" })
	if len(named) > 1 {
		return nil, rest.Invalid("the appeal names more than one thing", "send one of restriction, tube and joined, or none for all that restricts the person")
	}
	againstAll := len(named) == 0
	tests, findings, otherMeasures, covidApplies := h.readCode(req, person, in)
	all.addMeasures(otherMeasures, in, againstAll)
	againstAllRestrictions := againstAll && covidApplies
	namesRestriction := in.Restriction != "" && len(all) == 0 // the id is not a measure's
	if againstAllRestrictions || namesRestriction {
		if err := all.addRestrictions(req.Snapshot, person, in.Restriction, tests.Tests); err != nil {
			return nil, err
		}
	}
	county := func(swabbed ...string) string {
		found, failed := req.CountyOf(person, in.Document, swabbed...)
		err = cmp.Or(err, failed)
		return cmp.Or(found, h.Division, in.Division)
	}
	for _, t := range findings {
		appealed := againstAll || (strings.EqualFold(in.Tube, t.Tube) && in.matchesSampling(t.SampledAt))
		if !appealed {
			continue
		}
		swabbedIn := req.Swabbed(person, office.Finding{Tube: t.Tube, SampledAt: t.SampledAt})
		d := all.findOrAdd(county(swabbedIn...))
		if len(d.Tests) < maxAppealedItems && !slices.Contains(d.Tests, t) {
			d.Tests = append(d.Tests, t)
		}
	}
	if joins, joiner := joinsWith(req.StateOf(person), in.Joined); len(joins) > 0 {
		all.findOrAdd(cmp.Or(joiner, county())).Joins = joins
	}
	switch {
	case err != nil || len(all) > 0:
		return all, err
	case tests.TestsUnknown && in.Restriction+in.Joined == "":
		return nil, office.ErrTestsUnknown
	}
	return nil, rest.Explain(rest.CodeNotRestricted)
}

// readCode returns the person's tests, the results and other diseases' measures that can be appealed, and
// whether an outbreak of COVID-19 covers the person.
func (h *Handler) readCode(req *office.Request, person identity.Person, in *appealInput) (tests roster.Tested, findings []displaypb.AppealedTest, otherMeasures []displaypb.NamedMeasure, covidApplies bool) {
	h.codes.Evaluate(req.Context, person, func(c *code.Evaluation) {
		tests, otherMeasures, covidApplies = roster.TestedOf(c), measures.Standing(c), !c.Input.Outbreaks.NoCovid
		for _, r := range c.Verdict.Reasons {
			if r.Other != nil && in.Tube != "" && !in.matchesSampling(r.Since) {
				otherMeasures = slices.DeleteFunc(otherMeasures, func(m displaypb.NamedMeasure) bool { return m.ID == displaypb.ID(r.Other.ID) })
			}
		}
		if covidApplies {
			findings = findingsOf(c)
		}
	})
	return tests, findings, otherMeasures, covidApplies
}

// addMeasures adds the standing measures that the request names, or all of them.
func (all *drafts) addMeasures(unexpired []displaypb.NamedMeasure, in *appealInput, againstAll bool) {
	for _, m := range unexpired {
		namedByID := in.Restriction == m.ID.String()
		namedByTube := m.Tube != "" && strings.EqualFold(in.Tube, m.Tube)
		if !againstAll && !namedByID && !namedByTube {
			continue
		}
		if !rules.IsDivision(m.Office) {
			m.Office = in.Division
		}
		if d := all.findOrAdd(m.Office); len(d.Measures) < maxAppealedItems {
			d.Measures = append(d.Measures, m)
		}
	}
}

// joinsWith returns the joins in force between a document and the pseudonym other, and the highest office
// that made any of these joins.
func joinsWith(s *rules.State, other string) (joins []displaypb.ID, highest string) {
	for _, j := range s.Joins {
		if j.Parted || identity.Person(j.Other).String() != other {
			continue
		}
		joins = append(joins, j.ID)
		if highest == "" || (j.Source != "" && access.Above(j.Source, highest)) {
			highest = j.Source
		}
	}
	return joins, highest
}

// findingsOf returns the tests that colour a code: positive, inconclusive or contradictory results.
func findingsOf(c *code.Evaluation) (out []displaypb.AppealedTest) {
	for i, t := range c.Input.Tests {
		if doubt, found := core.AppealedAs(t); found && c.Rules.Colours(c.Input.Tests, i, c.Input.Now) {
			out = append(out, displaypb.AppealedTest{Tube: c.Person.Tubes[i].Tube, SampledAt: t.Sampled, Doubt: doubt, Findings: core.Findings(&c.Person.Tubes[i])})
		}
	}
	return out
}

// addRestrictions adds the named restriction and its copies, or all that are in force under the person's documents,
// unless the person's tests have ended them.
func (all *drafts) addRestrictions(snap *office.Snapshot, person identity.Person, name string, tests []colour.Test) error {
	id, err := displaypb.ParseID(name)
	if name != "" && err != nil {
		return rest.Explain(rest.CodeInvalidFact)
	}
	x := historyOf(snap, person, snap.At)
	x.filing = true
	eventRows := x.namedAndCopies(snap, id, tests)
	first := max(0, slices.IndexFunc(eventRows, func(h *rules.Held) bool { return h.Is(id) }))
	for _, s := range x.states {
		found := slices.DeleteFunc(slices.Clone(eventRows), func(h *rules.Held) bool {
			followed := h.Fact.Reference != "" || event.ByRule(&h.Fact) // an acceptance finds such rows under linked documents without their ids
			otherDocument := h.Fact.Person != eventRows[first].Fact.Person
			inThisState := slices.ContainsFunc(s.Held, func(own rules.Held) bool { return own.ID == h.ID })
			return (followed && otherDocument) || !inThisState
		})
		for i := range s.Held {
			if h := &s.Held[i]; name == "" && core.InForce(h, snap.At) {
				found = append(found, h)
			}
		}
		found = slices.DeleteFunc(found, func(h *rules.Held) bool { return roster.Freed(&h.Fact, tests, snap.At) })
		slices.SortStableFunc(found, func(a, b *rules.Held) int { return cmp.Compare(b.Fact.Level, a.Fact.Level) })
		for _, h := range found {
			if d := all.findOrAdd(h.Fact.Source); len(d.Restrictions) < maxAppealedItems {
				d.Restrictions = append(d.Restrictions, h.ID)
			}
		}
	}
	return nil
}

// namedAndCopies returns the unexpired rows of the event that the restriction id describes.
func (x *history) namedAndCopies(snap *office.Snapshot, id displaypb.ID, tests []colour.Test) []*rules.Held {
	eventRows := x.unexpired([]displaypb.ID{id})
	isRunning := func(h *rules.Held) bool {
		return h.Is(id) && core.InForce(h, snap.At) && !roster.Freed(&h.Fact, tests, snap.At)
	}
	if len(x.imposedRows(isRunning)) == 0 { // the named row has ended, so an apparent copy with another start may be a new event
		eventRows = slices.DeleteFunc(eventRows, func(h *rules.Held) bool {
			return h.Fact.Reference == "" && !x.anyNamed([]displaypb.ID{id}, func(named *rules.Held) bool { return named.Fact.From == h.Fact.From })
		})
	}
	return eventRows
}

// commit commits rows, and returns a receipt with a single outcome: the first rejection, or else the
// first row's outcome.
func commit(req *office.Request, o web.Options, rows []office.Row) (machine.Receipt, error) {
	if err := req.Err(); err != nil {
		return machine.Receipt{}, err
	}
	receipts, outcomes, err := req.Office.Intake.Many(req.Context, o, office.IntakeRows(rows))
	if err != nil {
		return machine.Receipt{}, err
	}
	outcome := outcomes[max(0, slices.IndexFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Rejected }))]
	receipt := receipts[0]
	receipt.Rows = []machine.Row{{Status: outcome.Status, Code: outcome.Code}}
	return receipt, nil
}
