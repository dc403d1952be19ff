package immunisation

import (
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/moment"
	"qianma/vaccine/schedule"
)

const maxConditions = 16

type lookupInput struct {
	subject
	Schedule   string   `json:"schedule"`
	AsOf       string   `json:"as_of"`
	Conditions []string `json:"conditions"`
}

// lookup is POST /v1/immunisations/lookup.
func (h *handler) lookup(w http.ResponseWriter, r *http.Request) error {
	var in lookupInput
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	p, err := h.identify(&in.subject)
	if err != nil {
		return err
	}
	if bad := h.ActFor(web.Visit(r), p.id); bad != nil {
		return bad
	}
	t, err := h.evaluatorFor(r.Context(), in.Schedule, in.AsOf)
	if err != nil {
		return err
	}
	if len(in.Conditions) > maxConditions || !t.file.Knows(in.Conditions) {
		return problem.New(problem.Invalid, "conditions has a code that the schedule does not know, or more than 16", "GET /v1/schedules shows those of each course")
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	stale, err := h.gather(r.Context(), snap, []*person{p})
	if err != nil {
		return err
	}
	out := schedule.Report{Person: p.id.String(), Schedule: t.ref(), AsOf: t.asOf, Remarks: p.remarks(stale), Doses: []schedule.ReportedDose{}, Courses: []schedule.Standing{}}
	var e schedule.Evaluation
	if p.born() != nil {
		if e, err = t.evaluate(p, in.Conditions); err != nil {
			return err
		}
		out.Courses = e.Courses
	}
	caller := web.Visit(r).Caller
	from, err := h.HistoryFrom(r.Context(), caller, p.id)
	if err != nil {
		return err
	}
	out.Masked = from > 0
	for i, d := range p.doses {
		if isBoothOfAnotherSite(caller, d.Site) || moment.Day(d.Day).Start() < from {
			continue
		}
		d.Site = core.SiteShown(web.Visit(r), d.Site)
		shown := schedule.ReportedDose{Fact: d.Fact, Day: schedule.Day(d.Day), Vaccine: d.Vaccine, Name: t.catalogue.NameOf(d.Vaccine), Product: d.Product, Batch: d.Batch, Site: d.Site}
		shown.Status, shown.Reason = schedule.NotJudged, schedule.ReasonNoBirthDate
		if e.Doses != nil {
			shown.Verdict = e.Doses[i]
		}
		out.Doses = append(out.Doses, shown)
	}
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, &out)
}

// isBoothOfAnotherSite reports whether the caller is another site's booth. It sees which doses are due, but not this
// dose.
func isBoothOfAnotherSite(c *access.Caller, site string) bool {
	if c == nil || c.Roles.Has(access.Officer) || !c.Roles.Has(access.Booth) {
		return false
	}
	return c.Unit != "" && c.Unit != site
}
