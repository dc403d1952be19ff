package api

import (
	"cmp"
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/appointments"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// maxOriginTubes bounds a request to POST /v1/results/origins.
const maxOriginTubes = 50

// originAnswer says where one swab was taken and tested.
type originAnswer struct {
	Tube      string   `json:"tube"`
	SampledAt *string  `json:"sampled_at"`
	Site      string   `json:"site"`
	Labs      []string `json:"labs"` // whose reports count; empty before the result
}

// showOrigins is POST /v1/results/origins. It says nothing of a tube that has no swab of the person.
func (a *API) showOrigins(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		appointments.Who
		Tubes []string `json:"tubes"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	p, err := a.appointments.Person(r, in.Who)
	if err != nil {
		return err
	}
	if len(in.Tubes) > maxOriginTubes {
		return problem.New(problem.Invalid, "the request names more than 50 tubes", "ask for 50 tubes at a time")
	}
	var from int64
	if caller := web.Visit(r).Caller; caller != nil && a.historyFrom != nil {
		if from, err = a.historyFrom(r.Context(), caller, p); err != nil {
			return problem.Wrap(err, problem.Unavailable, "sessions cannot be read at the moment", "ask the other carrier")
		}
	}
	origins := []originAnswer{}
	err = a.read(r, func(q *query) error {
		for _, code := range in.Tubes {
			if t, held := q.tube([]byte(code)); held {
				origins = append(origins, q.originsOf(t, p, from)...)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]originAnswer{"origins": origins})
}

// originsOf names no site for a swab from before the time from.
func (q *query) originsOf(t *rules.Tube, p identity.Person, from int64) (origins []originAnswer) {
	for i := range t.Members {
		if m := &t.Members[i]; m.Live && slices.Equal(m.Person, p[:]) {
			origin := originAnswer{Tube: string(t.Code), SampledAt: formatMillis(m.SampledAt), Labs: q.labsOf(t, m)}
			if m.SampledAt >= from {
				origin.Site = q.unitName(m.Site)
			}
			origins = append(origins, origin)
		}
	}
	return origins
}

// labsOf names the labs whose reports decide a swab's result. The barcode may have been used for other swabs too.
func (q *query) labsOf(t *rules.Tube, swab *rules.Member) []string {
	labs, use := []string{}, nucleicpb.UseAt(t.Uses, swab.SampledAt)
	if use < 0 {
		return labs
	}
	for i := range t.Results {
		result := &t.Results[i]
		ofThisUse := nucleicpb.UseOf(t.Uses, &result.Resulted) == use
		if ofThisUse && !result.Voided && result.ReportedAt == t.Uses[use].Verdict.ReportedAt {
			labs = append(labs, q.unitName(result.Lab))
		}
	}
	slices.Sort(labs)
	return slices.Compact(labs)
}

// unitName returns the name under which an office has published or registered a site or lab, or else its id.
func (q *query) unitName(id []byte) string {
	if published := booking.Site(q.view(booking.Shard), string(id)); published != nil && published.Name != "" {
		return published.Name
	}
	if registered, ok := rules.ReadSite(q.view(q.api.shardOf(id)), id); ok {
		return cmp.Or(string(registered.Name), string(id))
	}
	return string(id)
}
