package figures

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/service/rest"
	"qianma/display/minutes"
	"qianma/display/rules"
	calendar "qianma/internal/domain/moment"
)

// Bounds of GET /v1/figures/history.
const (
	defaultHistoryPeriod = time.Hour
	maxHistoryCounts     = 50_000
)

// HistoryRow has the counts of one minute.
type HistoryRow struct {
	At     string  `json:"at"`
	AsOf   string  `json:"as_of"` // when the count began, or the end of its test data if that is earlier
	Counts []count `json:"counts"`
}

// span is the period, step and division that a request for history selects.
type span struct {
	from, until time.Time
	step        time.Duration
	division    string
}

// parseSpan parses and validates a query. The default is the last hour, minute by minute.
func parseSpan(q url.Values, now time.Time) (s span, err error) {
	s.step, s.division = time.Minute, q.Get("division")
	if s.until, err = parseTimeOr(q.Get("until"), now); err != nil {
		return s, err
	}
	if s.from, err = parseTimeOr(q.Get("from"), s.until.Add(-defaultHistoryPeriod)); err != nil {
		return s, err
	}
	if text := q.Get("step"); text != "" {
		s.step, err = time.ParseDuration(text)
		if err != nil || s.step < time.Minute || s.step > 31*24*time.Hour {
			return s, rest.Invalid("the step is not one of a minute to a month", "send step=5m, or step=24h")
		}
	}
	if s.division != "" && !rules.IsDivision(s.division) {
		return s, rest.Explain(rules.CodeDivision)
	}
	return s, nil
}

// parseTimeOr parses a query's time, or returns fallback if text is empty.
func parseTimeOr(text string, fallback time.Time) (time.Time, error) {
	if text == "" {
		return fallback, nil
	}
	return calendar.Parse(text, calendar.Zone)
}

// showHistory is GET /v1/figures/history: it returns this process's stored counts, minute by minute.
func (h *Handler) showHistory(w http.ResponseWriter, r *http.Request) error {
	s, err := parseSpan(r.URL.Query(), h.Clock.Now())
	if err != nil {
		return err
	}
	h.recordRead()
	out := struct {
		Least int          `json:"least"` // counts below this are left out
		Rows  []HistoryRow `json:"rows"`
	}{minPublishedCount, []HistoryRow{}}
	total, shown := 0, disclosureOf(r)
	if h.Minutes != nil {
		err = h.Minutes.Each(s.from, s.until, s.step, func(m minutes.Row) bool {
			row := HistoryRow{rest.FormatTime(m.At.UnixMilli()), rest.FormatTime(m.AsOf.UnixMilli()), s.counts(m.Counts, shown)}
			out.Rows = append(out.Rows, row)
			total += len(row.Counts)
			return total <= maxHistoryCounts && r.Context().Err() == nil
		})
	}
	if err = cmp.Or(err, r.Context().Err()); err != nil {
		return err
	}
	if total > maxHistoryCounts {
		return problem.New(problem.TooLarge, "the answer would have more than 50000 counts", "ask for fewer minutes, a greater step, or one county")
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// counts returns one minute's counts for each county in s.division. Without a division, it returns the sums
// over all counties. Each county is rounded before it is added.
func (s *span) counts(all minutes.Counts, shown disclosure) []count {
	sums := map[count]int{}
	for name, n := range all {
		c := countOf(name, 0)
		n = shown.count(c.Division, n)
		if s.division == "" {
			c.Division = ""
		} else if c.Division == "" || !colour.Within(c.Division, s.division) {
			continue
		}
		sums[c] += n
	}
	out := make([]count, 0, len(sums))
	for c, n := range sums {
		c.Count = n
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b count) int {
		return cmp.Or(strings.Compare(a.Division, b.Division), strings.Compare(a.What, b.What), strings.Compare(a.Reason, b.Reason))
	})
	return out
}

var _ prometheus.Collector = (*counts)(nil)
