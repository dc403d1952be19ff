package immunisation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

// evaluator holds the schedule and the day by which all people in a request are evaluated.
type evaluator struct {
	catalogue *schedule.Catalogue
	file      *schedule.File
	asOf      schedule.Day
}

func (t *evaluator) ref() string { return fmt.Sprint(t.file.ID, "@", t.file.Version) }

func (h *handler) evaluatorFor(ctx context.Context, id, asOf string) (t evaluator, err error) {
	e, err := h.book.readNewest(ctx)
	if err != nil {
		return t, err
	}
	t = evaluator{e.catalogue, e.catalogue.File(cmp.Or(id, schedule.National)), h.today()}
	if t.file == nil || len(t.file.Courses) == 0 {
		return t, problem.New(problem.NotFound, "no schedule of this id is in force", "GET /v1/schedules lists them; a new one counts once a second operator has approved it")
	}
	if asOf != "" {
		t.asOf, err = parseDay("as_of", asOf)
	}
	return t, err
}

func (h *handler) today() schedule.Day {
	return schedule.DayOf(time.UnixMilli(h.Now()).In(moment.Zone))
}

func parseDay(field, text string) (schedule.Day, error) {
	t, err := moment.ParseDay(text, moment.Zone)
	if err != nil {
		bad := problem.From(err)
		return 0, problem.New(bad.Code, field+": "+bad.Message, bad.Fix)
	}
	return schedule.DayOf(t), nil
}

// subject is a person as a request names them.
type subject struct {
	rest.Who
	Born string `json:"born"`
}

// person holds a subject's birth date and doses, across all linked documents.
type person struct {
	id            identity.Person
	documents     []identity.Person
	doubtful      bool          // the number cannot be right
	statedBirth   *schedule.Day // from the request
	documentBirth *schedule.Day // from a document's number
	number        string        // of a resident's card
	doses         []pb.Immunisation
	truncated     bool
}

func (p *person) born() *schedule.Day { return cmp.Or(p.statedBirth, p.documentBirth) }

func (p *person) birthDiffers() bool {
	return p.statedBirth != nil && p.documentBirth != nil && *p.statedBirth != *p.documentBirth
}

func (h *handler) identify(s *subject) (*person, error) {
	id, flags, bad := h.Identify(&s.Who)
	if bad != nil {
		return nil, bad
	}
	p := &person{id: id, doubtful: flags.Doubt() != ""}
	if s.Document != nil {
		p.setBirthFrom(*s.Document)
	}
	if s.Born == "" {
		return p, nil
	}
	statedBirth, err := parseDay("born", s.Born)
	p.statedBirth = &statedBirth
	return p, err
}

// setBirthFrom takes p's birth date and number from a document, unless they are already set or the number is
// doubtful.
func (p *person) setBirthFrom(doc identity.Document) {
	if doc, flags, err := doc.Normalize(); p.documentBirth == nil && err == nil && flags.Doubt() == "" {
		if born, ok := schedule.BirthDateIn(string(doc.Kind), doc.Number); ok {
			p.documentBirth, p.number = &born, doc.Number
		}
	}
}

// setBirthFromStore calls setBirthFrom with the stored, encrypted copy of a document, if there is one.
func (p *person) setBirthFromStore(c *core.Core, r machine.Reader, document identity.Person) {
	if kind, _, _, found := rules.DocumentOf(r, displaypb.Person(document)); found && p.documentBirth == nil {
		p.setBirthFrom(identity.Document{Kind: identity.Kind(kind), Number: c.Holder(r, displaypb.Person(document)).Number})
	}
}

var errUnreachable = problem.New(problem.Unavailable, "vaccination records cannot be reached now, so nothing is known of them", "try again in a minute").After(5 * time.Second)

// gather adds the people's documents and doses, and reports whether the newest doses may be missing.
func (h *handler) gather(ctx context.Context, snap *office.Snapshot, people []*person) (stale bool, err error) {
	var ids []pb.PersonID
	var owners []*person
	for _, p := range people {
		p.documents = snap.Documents(p.id)
		for _, d := range p.documents {
			v, err := snap.ViewOf(d)
			if err != nil {
				return false, err
			}
			p.setBirthFromStore(h.Core, v, d)
			ids = append(ids, pb.PersonID(d))
			owners = append(owners, p)
		}
	}
	if err := snap.Err(); err != nil {
		return false, err
	}
	for chunk := range slices.Chunk(ids, pb.MaxPersons) {
		got, err := h.Source.Immunisations(ctx, chunk)
		if err != nil {
			return false, cmp.Or(ctx.Err(), error(errUnreachable))
		}
		stale = stale || h.isStale(got.Freshness)
		for i := range chunk {
			p, found := owners[i], &got.Persons[i].Immunisations
			p.doses = append(p.doses, found.Doses...)
			p.truncated = p.truncated || found.Cut
		}
		owners = owners[len(chunk):]
	}
	for _, p := range people {
		p.doses = slices.DeleteFunc(p.doses, func(d pb.Immunisation) bool { return d.Withdrawn })
		slices.SortStableFunc(p.doses, func(a, b pb.Immunisation) int { return cmp.Compare(a.Day, b.Day) })
	}
	return stale, nil
}

func (h *handler) isStale(all []pb.Freshness) bool {
	now, hasVaccineSource := h.Now(), false
	for _, f := range all {
		if f.Subsystem == "vaccine" {
			hasVaccineSource = true
			if !h.RuleSets.Active(now).Fresh(now, min(f.AsOf, now)) {
				return true
			}
		}
	}
	return !hasVaccineSource
}

var errUnborn = problem.New(problem.Invalid, "the birth date is after the day that is asked about", "check born and as_of")

// evaluate applies the schedule to the person's doses. p.born() must not be nil.
func (t *evaluator) evaluate(p *person, conditions []string) (schedule.Evaluation, error) {
	q := schedule.Question{Born: *p.born(), AsOf: t.asOf, Conditions: conditions}
	if q.Born > q.AsOf {
		return schedule.Evaluation{}, errUnborn
	}
	for _, d := range p.doses {
		q.Doses = append(q.Doses, schedule.Dose{Product: d.Vaccine, Day: schedule.Day(d.Day)})
	}
	return t.catalogue.Evaluate(t.file, q), nil
}

// Remarks on an answer.
const (
	remarkNoRecord      = "no_record"
	remarkNoBirthDate   = "no_birth_date"
	remarkClinicDecides = "clinic_decides"
	remarkBirthDiffers  = "birth_date_differs"
	remarkDoubtful      = "doubtful_number"
	remarkStale         = "stale"
	remarkCut           = "cut"
	remarkAdult         = "adult"
)

func (p *person) remarks(stale bool) []string {
	out := []string{}
	for _, r := range []struct {
		holds bool
		code  string
	}{{p.doubtful, remarkDoubtful}, {len(p.doses) == 0, remarkNoRecord}, {p.born() == nil, remarkNoBirthDate}, {p.birthDiffers(), remarkBirthDiffers}, {stale, remarkStale}, {p.truncated, remarkCut}} {
		if r.holds {
			out = append(out, r.code)
		}
	}
	return out
}
