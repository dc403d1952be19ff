package measures

import (
	"cmp"
	"context"
	"math"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/immunisation"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	pb "qianma/middle-store/middlestorepb"
)

// Evaluator says what the declared outbreaks mean for a code. It is safe for concurrent use.
type Evaluator struct {
	core      *core.Core
	board     *outbreaks.Board
	schedules *immunisation.Book
}

// NewEvaluator returns the evaluator. The schedules say which doses exempt from a measure.
func NewEvaluator(c *core.Core, board *outbreaks.Board, schedules *immunisation.Book) *Evaluator {
	return &Evaluator{c, board, schedules}
}

// Contributor applies the declared outbreaks to codes. It must run after the contributors that add restrictions and tests.
func (e *Evaluator) Contributor() code.Contributor { return code.Contributor{Find: e.find} }

// home is a division in which a person has lived since the given time, according to an application.
type home struct {
	division string
	since    int64
}

// homesOf returns a person's homes under all documents, newest first. Before the first application, a list's address counts.
func homesOf(c *core.Core, documents residence.Documents) (all []home, ok bool) {
	residence.Local(c, documents, func(listed residence.Home, shardOf residence.Reader) {
		hasRows := false
		for document, state := range documents {
			hasRows = hasRows || len(state.Held) > 0
			rules.EachApplication(shardOf(displaypb.Person(document)), displaypb.Person(document), func(a *displaypb.CitizenApplied, _ displaypb.ID) {
				isDrillHome := synthetic.IsDivision(a.Division) // has no office, and only invented residents
				if isDrillHome || residence.IsHome(c, a.Division) {
					all = append(all, home{a.Division, a.At})
				}
			})
		}
		slices.SortStableFunc(all, func(a, b home) int { return cmp.Compare(b.since, a.since) })
		if hasRows && len(all) > 0 {
			listed = residence.At(c, shardOf, documents, all[len(all)-1].since-1)
		}
		ok = true
		if hasRows && listed.Division != "" {
			all = append(all, home{division: listed.Division})
		}
	})
	return all, ok
}

// documentsOf yields a document and its linked documents, with their states.
func (s *Service) documentsOf(p identity.Person, state *rules.State) residence.Documents {
	joined := s.Joined(p, state, core.Basis{})
	return func(yield func(identity.Person, *rules.State) bool) {
		more := yield(p, state)
		for i := 0; more && i < len(joined.Persons); i++ {
			more = yield(joined.Persons[i], &joined.States[i])
		}
	}
}

// homeInOutbreak returns the newest home in the outbreak's territory that a person has had since the outbreak began, or "".
// Former homes count, so that nobody escapes an outbreak by sending a new application.
func homeInOutbreak(o *outbreaks.Outbreak, homes []home) string {
	for _, h := range homes {
		if o.Covers(h.division) {
			return h.division
		}
		if h.since <= o.FirstFrom {
			break
		}
	}
	return ""
}

// placeOf returns the division through which any of the outbreaks covers a person, or "". swabDivision is the
// division of a swab, if known. A person whose location is unknown is covered. They stay covered if they
// give their first home only after colouredAt, when their code first changed.
func (e *Evaluator) placeOf(relevant []*outbreaks.Outbreak, homes []home, swabDivision string, colouredAt int64) string {
	for _, o := range relevant {
		homeUnknown := len(homes) == 0 || homes[len(homes)-1].since > max(o.FirstFrom, colouredAt)
		switch homeDivision := homeInOutbreak(o, homes); {
		case homeDivision != "":
			return homeDivision
		case core.NamesCounty(swabDivision) && o.Covers(swabDivision):
			return swabDivision
		case o.Division == "", homeUnknown && !isCountyInProvinceOf(swabDivision, o.Division):
			return cmp.Or(o.Division, e.core.Division, kinds.Province)
		}
	}
	return ""
}

// placeOfMeasure returns the division through which the outbreaks cover a measure, or "". That is the division
// for which the measure was imposed, or else a division for which its office could impose the measure again.
func placeOfMeasure(relevant []*outbreaks.Outbreak, homes []home, f *displaypb.MeasureImposed) string {
	if slices.ContainsFunc(relevant, func(o *outbreaks.Outbreak) bool { return o.Covers(f.Division) }) {
		return f.Division
	}
	division := jurisdictionByHome(relevant, homes, f.Source)
	if division == "" && len(homes) > 0 && homes[len(homes)-1].since > f.At { // a first application frees nobody
		return jurisdictionByHome(relevant, nil, f.Source)
	}
	return division
}

// neverRestricted is the start of the restriction of a person who is not restricted.
const neverRestricted = math.MaxInt64

func isCountyInProvinceOf(division, other string) bool {
	const provinceDigits = 2
	return core.NamesCounty(division) && division[:provinceDigits] == other[:provinceDigits]
}

// covidSince returns the earliest start among a person's restrictions in force and recent non-negative results, or
// neverRestricted.
func (e *Evaluator) covidSince(documents residence.Documents, received []colour.Restriction, tubes []pb.Tube, now int64) int64 {
	since := int64(neverRestricted)
	for i := range received {
		if now < received[i].Until {
			since = min(since, received[i].From)
		}
	}
	for _, state := range documents {
		for i := range state.Held {
			if h := &state.Held[i]; core.InForce(h, now) {
				since = min(since, core.Began(state, h))
			}
		}
	}
	for i := range tubes {
		if t := &tubes[i]; e.isRecentFinding(t, now) {
			since = min(since, max(t.SampledAt, t.ReportedAt))
		}
	}
	return since
}

func ofDisease(all []*outbreaks.Outbreak, id string) []*outbreaks.Outbreak {
	return slices.DeleteFunc(slices.Clone(all), func(o *outbreaks.Outbreak) bool { return o.Disease != id })
}

// find implements code.Contributor.Find.
func (e *Evaluator) find(c *code.Evaluation, now int64) {
	switch declared := e.board.Recent(now); {
	case declared == nil:
		c.AddBasis(core.Basis{}) // the outbreaks are unreadable; an empty basis marks the code's data as unknown
	case !declared.CovidEverywhere(now) || declared.HasOther(now):
		e.applyOutbreaks(c, declared, nil, now)
	}
}

// applyOutbreaks applies the outbreaks to an evaluation. If draft is not nil, it replaces the published file of its disease.
func (e *Evaluator) applyOutbreaks(c *code.Evaluation, declared *outbreaks.Reading, draft *disease.File, now int64) {
	var records Held
	for _, state := range c.States() {
		records.Add(state.Extra)
	}
	tested, inForce := cmp.Or(c.Person, new(pb.Person)), declared.InForce(now)
	var homes []home
	unasked := c.UnaskedAt()
	mayHaveOtherDisease := len(tested.Assays)+len(records.Imposed) > 0 || unasked > 0
	coverageIsLocal := len(inForce) > 0 && !declared.CovidEverywhere(now)
	if mayHaveOtherDisease || coverageIsLocal {
		var ok bool
		homes, ok = homesOf(e.core, c.States())
		if !ok {
			c.AddBasis(core.Basis{})
		}
	}
	out := colour.Outbreaks{NoCovid: !e.coversCode(ofDisease(inForce, disease.Covid), c, homes, tested.Tubes, now), Cut: tested.AssaysCut && declared.HasOther(now)}
	for _, d := range declared.Diseases {
		relevant, file := ofDisease(inForce, d.Disease), d.File
		if draft != nil && draft.ID == d.Disease {
			file = draft
		}
		if len(relevant) > 0 && file == nil {
			c.AddBasis(core.Basis{})
		} else if len(relevant) > 0 {
			out.Reasons = append(out.Reasons, file.Weigh(e.personUnder(c, declared, relevant, &records, tested, homes), now)...)
		}
		if unasked > 0 && e.placeOf(relevant, homes, "", neverRestricted) != "" {
			began, _ := declared.Began(relevant)
			out.Unasked = out.Unasked || began < unasked
		}
	}
	out.None = out.NoCovid && len(out.Reasons) == 0 && e.placeOf(inForce, homes, "", neverRestricted) == ""
	c.SetOutbreaks(out)
}

// CovidCovers reports whether an outbreak of COVID-19 covers the person. It returns true if that cannot
// be determined.
func (s *Service) CovidCovers(p identity.Person, state *rules.State) bool {
	now := s.Now()
	declared := s.board.Recent(now)
	if declared == nil || declared.CovidEverywhere(now) {
		return true
	}
	relevant := ofDisease(declared.InForce(now), disease.Covid)
	if len(relevant) == 0 {
		return false
	}
	documents := s.documentsOf(p, state)
	homes, _ := homesOf(s.Core, documents)
	covers := s.placeOf(relevant, homes, "", s.covidSince(documents, nil, nil, now)) != "" || restrictedIn(relevant, documents, now)
	if !covers && s.placeOf(relevant, homes, "", 0) != "" { // a finding or another province's measure may precede their first home
		err := s.codes.EvaluateMany(context.Background(), []identity.Person{p}, now, func(_ int, c *code.Evaluation) {
			c.Judge(now, s.Division, "")
			covers = !c.Input.Outbreaks.NoCovid
		})
		return covers || err != nil
	}
	return covers
}

// personUnder collects a person's measures, results and doses for the relevant outbreaks, all of one disease.
func (e *Evaluator) personUnder(c *code.Evaluation, declared *outbreaks.Reading, relevant []*outbreaks.Outbreak, records *Held, tested *pb.Person, homes []home) (p disease.Person) {
	id := relevant[0].Disease
	for _, f := range records.Imposed {
		if f.Disease != id {
			continue
		}
		placed := *f
		placed.Division = placeOfMeasure(relevant, homes, f)
		if placed.Division != "" {
			p.Imposed = append(p.Imposed, &placed)
		}
	}
	for _, a := range slices.Backward(tested.Assays) {
		if a.Disease != id {
			continue
		}
		r := resultOf(&a)
		if _, keptFrom := declared.Began(relevant); a.SampledAt >= keptFrom {
			r.Home = e.placeOf(relevant, homes, a.Division, max(a.SampledAt, a.ReportedAt))
		}
		r.Office = r.Home
		if rules.IsDivision(r.Home) {
			r.Office = core.County(r.Home)
		}
		p.Results = append(p.Results, r)
	}
	if len(p.Imposed) > 0 {
		days, ok := e.schedules.DosesAgainst(tested, c.States(), id)
		if !ok {
			c.AddBasis(core.Basis{})
		}
		for _, day := range days {
			const chinaOffset = retention.Day / 3                           // UTC+8
			p.Doses = append(p.Doses, int64(day)*retention.Day-chinaOffset) // midnight in China
		}
	}
	p.Lifted = records.liftedIDs()
	return p
}

func resultOf(a *pb.Assay) disease.Result {
	outcome := core.TestOf(&pb.Tube{SampledAt: a.SampledAt, TestedAt: a.TestedAt, Outcome: a.Outcome, Conflict: a.Conflict}).Outcome
	return disease.Result{Test: a.Test, Tube: a.Tube, Single: a.Pool == 1, Outcome: outcome, Sampled: a.SampledAt, Tested: a.TestedAt, Value: a.Value}
}

// AboutResult returns the id by which a task refers to a result.
func AboutResult(a *pb.Assay) displaypb.ID { return new(resultOf(a)).ID(a.Disease) }

// Standing returns an evaluated code's measures for other diseases, including measures from which the person is exempt.
func Standing(c *code.Evaluation) []displaypb.NamedMeasure { return measuresOf(c.Verdict.Reasons) }

func measuresOf(reasons []colour.Reason) (all []displaypb.NamedMeasure) {
	for _, r := range reasons {
		if o := r.Other; o != nil && o.Cause != "" {
			all = append(all, displaypb.NamedMeasure{ID: o.ID, Disease: o.Disease, Cause: o.Cause, Tube: o.Tube, Office: o.Office})
		}
	}
	return all
}
