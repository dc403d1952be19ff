package figures

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/minutes"
)

const countShown = "shown"

// shown records how many codes this process has served in each minute. These counts differ between processes, so a reader
// asks every display and code server and adds them up.
type shown struct {
	*code.Handler
	log *minutes.Log
}

// ShownPart returns the route and the job for the number of codes shown. If log is nil, nothing is recorded.
func ShownPart(codes *code.Handler, log *minutes.Log) core.Part {
	s := shown{codes, log}
	part := core.Part{PhoneRoutes: []web.Route{
		{Pattern: "GET /v1/figures/shown", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator), Handler: s.Bulk(s.show)},
	}}
	if log != nil {
		part.PhoneJobs = []jobs.Job{{Name: "shown", Every: time.Minute, Aligned: true, Begin: jobs.Single(s.record)}}
	}
	return part
}

// record stores the count of the minute that has just ended. If that fails, the codes are counted in the
// next minute.
func (s shown) record(context.Context) error {
	n, at := s.Shown.Load(), s.Clock.Now().Add(-time.Minute/2)
	if err := s.log.Add(at, at, minutes.Counts{countShown: int(n)}); err != nil {
		return err
	}
	s.Shown.Add(-n)
	return nil
}

// show is GET /v1/figures/shown: a sum for each step in which this process has counted.
func (s shown) show(w http.ResponseWriter, r *http.Request) error {
	period, err := parseSpan(r.URL.Query(), s.Clock.Now())
	if err != nil {
		return err
	}
	type row struct {
		At    string `json:"at"`
		Count int    `json:"count"`
	}
	rows := []row{}
	if s.log != nil {
		err = s.log.Each(period.from, period.until, time.Minute, func(m minutes.Row) bool {
			at := rest.FormatTime(period.from.Add(m.At.Sub(period.from).Truncate(period.step)).UnixMilli())
			if len(rows) == 0 || rows[len(rows)-1].At != at {
				rows = append(rows, row{At: at})
			}
			rows[len(rows)-1].Count += m.Counts[countShown]
			return r.Context().Err() == nil
		})
	}
	if err = cmp.Or(err, r.Context().Err()); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]row{"rows": rows})
}
