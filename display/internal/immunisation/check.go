package immunisation

import (
	"encoding/json/jsontext"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/vaccine/schedule"
)

// adultAge is the age from which a group, such as a school, may not check a person. The consent covers only a
// child's enrolment.
var adultAge = schedule.Years(18)

var (
	errNoConsent = problem.New("consent_missing", "no consent lets this group check the child's vaccinations; one for codes does not", "a guardian gives one on the phone, or an officer enters it; or have an officer check the class")
	errAdult     = problem.New("not_a_child", "a group checks children under 18 alone", "the person shows their own record, on the phone")
	errPast      = problem.New(problem.Invalid, "as_of: a group checks for today or a later day, as earlier ones would tell when doses were given", "leave the day out")
	errElsewhere = problem.New(problem.ScopeForbidden, "the child neither lives, is registered nor was vaccinated in the territory of this access token", "look the child up alone, or ask the office above")
)

type checkInput struct {
	Schedule string           `json:"schedule"`
	AsOf     string           `json:"as_of"`
	Rows     []jsontext.Value `json:"rows"`
}

// checklist holds the rows of a check. people[i] is nil if rows[i] was refused.
type checklist struct {
	rows   []schedule.Checked
	people []*person
}

func (l *checklist) refuse(i int, why error) {
	bad := problem.From(why)
	l.people[i], l.rows[i].Code, l.rows[i].Message, l.rows[i].Fix = nil, string(bad.Code), bad.Message, bad.Fix
}

// remaining returns the people who have not been refused, their pseudonyms, and their indexes in l.rows.
func (l *checklist) remaining() (people []*person, ids []identity.Person, rowIndexes []int) {
	for i, p := range l.people {
		if p != nil {
			people = append(people, p)
			ids = append(ids, p.id)
			rowIndexes = append(rowIndexes, i)
		}
	}
	return people, ids, rowIndexes
}

// check is POST /v1/immunisations/check: a school's entry check.
func (h *handler) check(w http.ResponseWriter, r *http.Request) error {
	var in checkInput
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if len(in.Rows) == 0 || len(in.Rows) > schedule.MaxChecked {
		return problem.New(problem.Invalid, "a check has 1 to 200 rows", "send a larger list in parts")
	}
	t, err := h.evaluatorFor(r.Context(), in.Schedule, in.AsOf)
	if err != nil {
		return err
	}
	v, l := web.Visit(r), h.checklistOf(in.Rows)
	isGroup := v.Caller != nil && v.Caller.Roles.Has(access.Group) && !v.Caller.Roles.Has(access.Officer)
	if isGroup {
		if t.asOf < h.today() {
			return errPast
		}
		if err := h.refuseWithoutConsent(r, l); err != nil {
			return err
		}
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	people, _, _ := l.remaining()
	stale, err := h.gather(r.Context(), snap, people)
	if err != nil {
		return err
	}
	h.refuseOutOfScope(snap, v, l, isGroup)
	if err := snap.Err(); err != nil {
		return err
	}
	people, ids, rowIndexes := l.remaining()
	if bad := v.People(ids); bad != nil {
		return bad
	}
	for i, p := range people {
		if err := t.fillRow(&l.rows[rowIndexes[i]], p, stale); err != nil {
			l.refuse(rowIndexes[i], err)
		}
	}
	return web.WriteJSON(w, http.StatusOK, &schedule.Check{Schedule: t.ref(), AsOf: t.asOf, Rows: l.rows})
}

// refuseOutOfScope refuses adults if the caller is a group, and otherwise the people outside the caller's territory.
func (h *handler) refuseOutOfScope(snap *office.Snapshot, v *access.Visit, l *checklist, isGroup bool) {
	people, _, rowIndexes := l.remaining()
	for i, p := range people {
		if isGroup && h.isAdult(p) {
			l.refuse(rowIndexes[i], errAdult)
		} else if !isGroup && h.isOutsideTerritory(snap, v, p) {
			l.refuse(rowIndexes[i], errElsewhere)
		}
	}
}

func (h *handler) checklistOf(rows []jsontext.Value) *checklist {
	l := &checklist{make([]schedule.Checked, len(rows)), make([]*person, len(rows))}
	for i, raw := range rows {
		var s subject
		err := web.Decode(raw, &s)
		l.rows[i].Row = i
		if err == nil {
			l.people[i], err = h.identify(&s)
		}
		if err != nil {
			l.refuse(i, err)
		}
	}
	return l
}

func (h *handler) refuseWithoutConsent(r *http.Request, l *checklist) error {
	_, ids, rowIndexes := l.remaining()
	consented, err := h.members(r, ids)
	for i, hasConsent := range consented {
		if !hasConsent {
			l.refuse(rowIndexes[i], errNoConsent)
		}
	}
	return err
}

// isAdult reports whether the person is an adult today, whatever day the request asks about. The birth date in
// a document's number overrides the date in the request.
func (h *handler) isAdult(p *person) bool {
	born := p.documentBirth
	if born == nil {
		born = p.statedBirth
	}
	return born != nil && born.Add(adultAge) <= h.today()
}

// isOutsideTerritory reports whether a person is outside the caller's territory. The person's counties come from their
// ID number, vaccination sites and home. A person with no county in this province is never outside.
func (h *handler) isOutsideTerritory(snap *office.Snapshot, v *access.Visit, p *person) bool {
	if v.Caller == nil || len(v.Caller.Division) <= 2 {
		return false
	}
	places := []string{p.number}
	for _, d := range p.doses {
		places = append(places, d.Site) // a site's id begins with its county
	}
	for _, d := range p.documents {
		if view, err := snap.ViewOf(d); err == nil { // gather has opened the view
			places = append(places, residence.Division(h.Core, view, snap.StateOf(d), displaypb.Person(d)))
		}
	}
	var counties []string
	for _, place := range places {
		if county := place[:min(6, len(place))]; rules.IsDivision(county) && strings.HasPrefix(county, v.Caller.Division[:2]) {
			counties = append(counties, county)
		}
	}
	meets := func(county string) bool { return office.Meets([]string{v.Home()}, county) }
	return len(counties) > 0 && !slices.ContainsFunc(counties, meets) && v.Over(counties[0]) != nil
}

// fillRow writes into row which doses a child lacks. It discloses no day, batch or site of a dose. The result
// stays Unknown if the data is missing, stale or doubtful.
func (t *evaluator) fillRow(row *schedule.Checked, p *person, stale bool) error {
	row.Result, row.Remarks = schedule.Unknown, p.remarks(stale)
	if len(p.doses) == 0 || p.truncated {
		return nil
	}
	if p.born() == nil || p.birthDiffers() {
		return nil
	}
	e, err := t.evaluate(p, nil)
	if err != nil {
		row.Result, row.Remarks = "", nil
		return err
	}
	if !slices.ContainsFunc(e.Doses, func(v schedule.Verdict) bool { return v.Reason != schedule.ReasonNotScheduled }) {
		row.Remarks = append(row.Remarks, remarkNoRecord) // a dose against rabies says nothing of the others
		return nil
	}
	agedOut := p.born().Add(adultAge) <= t.asOf && slices.ContainsFunc(e.Courses, func(s schedule.Standing) bool { return s.Status == schedule.AgedOut })
	if agedOut { // a parent's number or a wrong year of birth must not appear up to date
		row.Remarks = append(row.Remarks, remarkAdult)
	}
	lacks, uncertain := addCourses(row, e.Courses)
	switch {
	case stale || p.doubtful:
	case lacks:
		row.Result = schedule.Lacking
	case !uncertain && !agedOut:
		row.Result = schedule.UpToDate
	}
	return nil
}

// addCourses adds each course's status to row. It reports whether any course lacks a dose, and whether any
// status is unknown.
func addCourses(row *schedule.Checked, courses []schedule.Standing) (lacks, uncertain bool) {
	for _, s := range courses {
		c := schedule.CheckedCourse{Course: s.Course, Name: s.Name, Status: s.Status}
		if s.Status == schedule.NotYet && s.IsBehind() {
			c.Status = schedule.Overdue
		}
		if s.NeedsClinic() {
			c.Status = schedule.Unknown
			row.Remarks = slices.Compact(append(row.Remarks, remarkClinicDecides))
		}
		if c.Status.Lacks() {
			c.Dose, lacks = s.Next.Dose, true
		}
		row.Courses = append(row.Courses, c)
		uncertain = uncertain || c.Status == schedule.Unknown
	}
	return lacks, uncertain
}
