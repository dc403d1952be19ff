package api

import (
	"bytes"
	"net/http"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	calendar "qianma/internal/domain/moment"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// site is POST /v1/sites and the answer of GET /v1/sites/{site}.
type site struct {
	Site     string   `json:"site"`
	Name     string   `json:"name"`
	Division string   `json:"division"`
	OpenedAt web.Time `json:"opened_at"`
	Operator string   `json:"operator"`
}

// openSite registers or renames a testing site. The site keeps its division unless the request names another.
func (a *API) openSite(w http.ResponseWriter, r *http.Request) error {
	var in site
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	v := web.Visit(r)
	if bad := v.Place("", in.Division); bad != nil {
		return bad
	}
	if err := v.Named(&in.Operator); err != nil {
		return err
	}
	now := a.now()
	f := nucleicpb.Fact{Kind: nucleicpb.KindSiteOpened}
	m := &f.SiteOpened
	*m = nucleicpb.SiteOpened{
		Site: []byte(in.Site), Name: []byte(in.Name), Division: []byte(newSubmission(r).division(in.Division)), OpenedAt: millisOr(in.OpenedAt, now),
		Operator: []byte(in.Operator), DoorAt: now,
	}
	if bad := check(&f); bad != nil {
		return bad
	}
	err = a.read(r, func(q *query) error {
		if was, _ := rules.ReadSite(q.view(a.shardOf(m.Site)), m.Site); in.Division == "" && len(was.Division) > 0 {
			m.Division = bytes.Clone(was.Division)
		}
		if in.Division != "" && !v.Knows(in.Division) && booking.Site(q.view(booking.Shard), in.Site) != nil {
			return errNoCounty
		}
		return q.mayOpen(m.Site)
	})
	if err != nil {
		return err
	}
	return a.submitOne(w, r, o, a.rowOf(m.Site, m))
}

// siteAnswer is GET /v1/sites/{site}.
type siteAnswer struct {
	Site     string  `json:"site"`
	Name     string  `json:"name"`
	Division string  `json:"division"`
	OpenedAt *string `json:"opened_at"`
	Operator string  `json:"operator"`
	freshness
}

func (a *API) showSite(w http.ResponseWriter, r *http.Request) error {
	id := []byte(r.PathValue("site"))
	v, stale, err := a.intake.View(r.Context(), a.shardOf(id))
	if err != nil {
		return err
	}
	m, ok := rules.ReadSite(v, id)
	asOf := v.AsOf()
	if err := v.Close(); err != nil {
		return err
	}
	if !ok {
		return problem.New(problem.NotFound, "nobody has opened this site", "check its id, or open it with POST /v1/sites")
	}
	return web.WriteJSON(w, http.StatusOK, siteAnswer{
		Site: string(m.Site), Name: string(m.Name), Division: string(m.Division), OpenedAt: formatMillis(m.OpenedAt), Operator: string(m.Operator),
		freshness: freshnessAt(asOf, stale),
	})
}

// siteTubesAnswer is GET /v1/sites/{site}/tubes.
type siteTubesAnswer struct {
	Site  string       `json:"site"`
	Day   string       `json:"day"`
	Tubes []tubeAnswer `json:"tubes"`
	Next  string       `json:"next,omitempty"`
	freshness
}

// showSiteTubes pages through the tubes that a site's booths filled on a day, each with its rows.
func (a *API) showSiteTubes(w http.ResponseWriter, r *http.Request) error {
	site, day := []byte(r.PathValue("site")), a.clock.Now()
	p, err := a.readPage(r.URL.Query())
	if err != nil {
		return err
	}
	if dayParam := r.URL.Query().Get("day"); dayParam != "" {
		if day, err = time.ParseInLocation(time.DateOnly, dayParam, calendar.Zone); err != nil {
			return explain(invalidDay)
		}
	}
	if len(site) > rules.MaxID {
		return explain(rules.InvalidSite)
	}
	if bad := web.Visit(r).Place(string(site), ""); bad != nil {
		return bad
	}
	out := siteTubesAnswer{Site: string(site), Day: day.In(calendar.Zone).Format(time.DateOnly), Tubes: []tubeAnswer{}}
	err = a.read(r, func(q *query) error {
		var entries []rules.Entry
		entries, out.Next = q.page(rules.SiteTubes(site, day.UnixMilli()), p, nil)
		q.prefetch(entries)
		var shown []rules.Member
		for _, e := range entries {
			if t, ok := q.wholeTube(e.Tube); ok && q.trimToVisible(t) {
				out.Tubes, shown = append(out.Tubes, q.answer(t)), append(shown, t.Members...)
			}
		}
		out.freshness = q.freshness()
		return q.auditRead(peopleOf(shown))
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}
