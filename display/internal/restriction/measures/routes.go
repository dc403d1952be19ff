package measures

import (
	"cmp"
	"slices"
	"sync/atomic"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/forget"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Service serves the package's routes, and runs its background job. It is safe for concurrent use.
type Service struct {
	*office.Office
	*Evaluator
	codes  *code.Handler
	drafts outbreaks.Drafts

	lastCensus atomic.Pointer[census] // the job's last result; nil before the first
	failing    atomic.Bool            // a step of the job has failed since that result
}

func New(o *office.Office, codes *code.Handler, e *Evaluator, drafts outbreaks.Drafts) *Service {
	return &Service{Office: o, Evaluator: e, codes: codes, drafts: drafts}
}

// Part returns the package's routes and the job.
func (s *Service) Part() core.Part {
	officer := access.Only(access.Officer).Within(access.ScopeDivision)
	return core.Part{
		Routes: []web.Route{
			{Pattern: "POST /v1/measures", Class: web.Normal, Access: officer, Handler: office.Write(s.Office, singleRow(s.impose))},
			{Pattern: "POST /v1/measures/batch", Class: web.Normal, Access: officer, Handler: office.Batch(s.Office, office.Bulk, s.impose)},
			{Pattern: "POST /v1/measures/lifts", Class: web.Normal, Access: officer, Handler: office.Write(s.Office, singleRow(s.lift))},
			{Pattern: "POST /v1/measures/lifts/batch", Class: web.Normal, Access: officer, Handler: office.Batch(s.Office, office.Bulk, s.lift)},
			{Pattern: "GET /v1/measures", Class: web.Normal, Access: officer, Handler: s.show},
			{Pattern: "POST /v1/diseases/what-if", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: s.Bulk(office.Write(s.Office, s.tryDraft))},
		},
		Jobs: []jobs.Job{s.job()},
	}
}

// singleRow adapts a batch's row function to a request with a single row.
func singleRow[T any](rowOf func(*office.Request, *T) office.Row) func(*office.Request, *T) error {
	return func(req *office.Request, in *T) error {
		row := rowOf(req, in)
		if row.Problem != nil && !row.IsDuplicate() {
			return row.Problem
		}
		return req.SubmitOne(row)
	}
}

// Decision holds the request fields that imposing and lifting share.
type Decision struct {
	rest.Who
	office.Signers
	Disease  string `json:"disease"`
	Cause    string `json:"cause"`
	Evidence string `json:"evidence"`
}

// sign fills in the decision's signers and office, and returns the person concerned.
func (s *Service) sign(req *office.Request, in *Decision) (identity.Person, *problem.Problem) {
	if err := in.Sign(req); err != nil {
		return identity.Person{}, problem.From(err)
	}
	person, _, bad := s.Identify(&in.Who)
	if bad == nil && !rules.IsDivision(in.Source) {
		bad = s.Explain(rules.CodeDivision)
	}
	return person, bad
}

type imposeInput struct {
	Decision
	From web.Time `json:"from"`
}

// impose validates a measure, and returns its row, a duplicate or a refusal. The disease's file sets the level
// and term.
func (s *Service) impose(req *office.Request, in *imposeInput) office.Row {
	person, bad := s.sign(req, &in.Decision)
	if bad = cmp.Or(bad, req.Imposer(&in.Source)); bad != nil {
		return office.Refused(bad)
	}
	firstShard, err := req.ViewOf(identity.Person{})
	if err != nil {
		return office.Refused(problem.From(err))
	}
	declared := s.board.In(firstShard)
	d, relevant := declared.Diseases.Find(in.Disease), ofDisease(declared.InForce(req.At), in.Disease)
	if d == nil || d.File == nil {
		return office.Refused(s.Explain(outbreaks.CodeDiseaseUnknown))
	}
	m, ok := d.File.Imposable(in.Cause)
	switch {
	case !ok:
		return office.Refused(s.Explain(codeCause))
	case len(relevant) == 0:
		return office.Refused(s.Explain(outbreaks.CodeNone))
	}
	f := &displaypb.MeasureImposed{
		Person: displaypb.Person(person), Disease: in.Disease, Cause: in.Cause, Level: displaypb.Level(m.RiskLevel()), From: rest.TimeOr(in.From, 0),
		Evidence: in.Evidence, Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
	}
	f.Until = f.From + m.Term()
	if f.Division, bad = s.jurisdiction(req.Snapshot, person, relevant, in.Source); bad != nil {
		return office.Refused(bad)
	}
	shard, err := req.ViewOf(person)
	if err != nil {
		return office.Refused(problem.From(err))
	}
	if forget.RepeatsErasedMeasure(shard, f) { // before a proposal stores the number again
		return office.Refused(s.Explain(retention.CodeErased))
	}
	if s.isLifted(req.Snapshot, f) {
		return office.Refused(s.Explain(codeLifted))
	}
	row := s.RowOf(f)
	if existing := s.recordsOf(req.Snapshot, person); row.Awaits() && existing.repeats(f) {
		return office.Held()
	}
	row.Document = req.DocumentFact(person, in.Document) // for the approver, and for the gates' offline list
	return row
}

// isLifted reports whether f was lifted under any linked document. The state machine can check only f's
// own document.
func (s *Service) isLifted(snap *office.Snapshot, f *displaypb.MeasureImposed) bool {
	var all Held
	for _, state := range s.documentsOf(identity.Person(f.Person), snap.StateOf(identity.Person(f.Person))) {
		all.Add(state.Extra)
	}
	return slices.Contains(all.liftedIDs(), disease.IDOf(f))
}

func (s *Service) recordsOf(snap *office.Snapshot, p identity.Person) (h Held) {
	h.Add(snap.StateOf(p).Extra)
	return h
}

// jurisdiction returns a division that places the person within both the imposing office's territory and one of
// the outbreaks. It tries the person's home, and then where they were swabbed for the disease. A person
// with no known home is assumed to be in the office's territory.
func (s *Service) jurisdiction(snap *office.Snapshot, p identity.Person, relevant []*outbreaks.Outbreak, source string) (string, *problem.Problem) {
	documents := s.documentsOf(p, snap.StateOf(p))
	homes, homesKnown := homesOf(s.Core, documents)
	if !homesKnown {
		return "", office.ErrPlaceUnknown
	}
	if division := jurisdictionByHome(relevant, homes, source); division != "" {
		return division, nil
	}
	for document := range documents {
		tested := s.Source.Get(snap.Context, pb.PersonID(document), nil).Person
		if tested == nil {
			return "", office.ErrPlaceUnknown
		}
		for _, a := range tested.Assays {
			covers := func(o *outbreaks.Outbreak) bool { return o.Disease == a.Disease && o.Covers(a.Division) }
			if core.NamesCounty(a.Division) && colour.Meet(a.Division, source) && slices.ContainsFunc(relevant, covers) {
				return a.Division, nil
			}
		}
	}
	return "", s.Explain(codeOutside)
}

// jurisdictionByHome is the part of jurisdiction that uses only homes. It returns "" if no division qualifies.
func jurisdictionByHome(relevant []*outbreaks.Outbreak, homes []home, source string) string {
	for _, o := range relevant {
		switch homeDivision := homeInOutbreak(o, homes); {
		case homeDivision != "" && colour.Meet(homeDivision, source):
			return homeDivision
		case len(homes) == 0 && o.Covers(source):
			return source
		case len(homes) == 0 && colour.Within(o.Division, source):
			return o.Division
		}
	}
	return ""
}

var errNothingToLift = problem.New(rest.CodeNotRestricted, "no such measure stands against this person; it may have ended or been lifted",
	"check the disease, cause and tube; qianma measure list DISEASE and the person's record show what stands")

type liftInput struct {
	Decision
	Tube string `json:"tube"`
}

// lift returns the row that lifts a person's matching measures. The row names the measures that exist
// now, so it does not end a measure that arises while it awaits approval.
func (s *Service) lift(req *office.Request, in *liftInput) office.Row {
	person, bad := s.sign(req, &in.Decision)
	if bad != nil {
		return office.Refused(bad)
	}
	f := &displaypb.MeasureLifted{Person: displaypb.Person(person), Evidence: in.Evidence, Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At}
	var dataMissing, testsUnread bool
	s.codes.Evaluate(req.Context, person, func(c *code.Evaluation) {
		dataMissing, testsUnread = c.Verdict.Blind, c.Unheard()
		f.Measures = slices.DeleteFunc(Standing(c), func(m displaypb.NamedMeasure) bool {
			otherCause := in.Cause != "" && in.Cause != m.Cause
			otherTube := in.Tube != "" && in.Tube != m.Tube
			return m.Disease != in.Disease || otherCause || otherTube
		})
		f.Measures = s.withHidden(c, f.Measures, in.Tube)
	})
	switch {
	case testsUnread && slices.Contains([]string{"", disease.CausePositive, disease.CauseRetest}, in.Cause): // the lift would miss results that cannot be read
		return office.Refused(office.ErrTestsUnknown)
	case len(f.Measures) > 0:
		row := s.RowOf(f)
		row.Document = req.DocumentFact(person, in.Document)
		return row
	case dataMissing:
		return office.Refused(office.ErrTestsUnknown)
	}
	return office.Refused(errNothingToLift)
}
