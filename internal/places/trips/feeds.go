package trips

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/stations"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// The kinds of source.
const (
	mobile = "mobile"
	rail   = "rail"
	air    = "air"
)

// fed is the group that says which sources have sent rows of a day.
const fed = "fed"

// fedBefore is the group that carries each source's last delivered day forward, in Detail, so that it outlives that day's
// key.
const fedBefore = "fed before"

// silenceNamed is the number of days for which a source that has stopped is carried forward.
const silenceNamed = 90

// Handler answers the routes. It is safe for concurrent use.
type Handler struct {
	*core.Core
	terms atomic.Pointer[cachedTerms]
}

// Routes returns the HTTP routes of trips.
func (h *Handler) Routes() []web.Route {
	feeder := access.Only(access.Feeder).Within(access.ScopeSite)
	return slices.Concat(core.Batch(h.Core, "/v1/stays", feeder, h.stay), core.Batch(h.Core, "/v1/passengers", feeder, h.passenger), []web.Route{
		{Pattern: "GET /v1/trips", Class: web.Optional, Access: core.ForPerson, Handler: core.Get(h.show)},
		{Pattern: "POST /v1/trips/disputes", Class: web.Normal, Access: core.ForPerson, Handler: core.Post(h.dispute)},
		{Pattern: "GET /v1/trips/sources", Class: web.Optional, Access: access.Anyone, Handler: core.Get(h.showSources)},
	})
}

type fedRow struct {
	core.Who
	Source string `json:"source"`
	Day    string `json:"day"`
}

type stayRow struct {
	fedRow
	City string `json:"city"`
	SIM  string `json:"sim"`
}

type passengerRow struct {
	fedRow
	Means   string `json:"means"`
	From    string `json:"from"`
	To      string `json:"to"`
	Service string `json:"service"`
}

var (
	simForm = regexp.MustCompile(`^(\d{4})?$`)

	errCity   = problem.New("city_unknown", "the city is not known", "write its name, as 成都市, its code, or 境外; no mast, county or province")
	errDay    = problem.New("day_out_of_range", "the day is none of the last 14", "write it as 2022-09-05, and leave out older rows and journeys that lie ahead")
	errErased = problem.New(retention.CodeErased, retention.Erased.Message, retention.Erased.Fix)
)

func (h *Handler) stay(v *access.Visit, held store.Held, in *stayRow) (core.Row, error) {
	if !simForm.MatchString(in.SIM) {
		return core.Row{}, core.Invalid("sim is not four digits", "send the last four of the telephone number, or leave it out")
	}
	return h.rowOf(v, held, in.fedRow, mobile, in.SIM, in.City)
}

func (h *Handler) passenger(v *access.Visit, held store.Held, in *passengerRow) (core.Row, error) {
	if in.Means != rail && in.Means != air || !core.IsText(in.Service, 16) {
		return core.Row{}, core.Invalid("means is not rail or air, or service has over 16 characters", "name the means, and the train or flight as in G2883")
	}
	return h.rowOf(v, held, in.fedRow, in.Means, in.Service, in.From, in.To)
}

func (h *Handler) rowOf(v *access.Visit, held store.Held, in fedRow, kind, detail string, cities ...string) (row core.Row, err error) {
	if v.Caller != nil {
		in.Source = cmp.Or(in.Source, v.Caller.Unit)
	}
	if bad := v.Place(in.Source, ""); bad != nil {
		return row, bad
	}
	p, err := h.Identify(in.Who)
	switch day, ok := daykeys.ParseDay(in.Day); {
	case err != nil:
		return row, err
	case strings.TrimSpace(in.Source) == "" || !core.IsText(in.Source, 64):
		return row, core.Invalid("source is empty, or has over 64 characters", "name the company as cards shall show it, such as with --source")
	case !ok || day > h.Today() || day+daykeys.Life <= h.Today():
		return row, errDay
	case day.Start() <= held.Erased(p):
		return row, errErased
	default:
		records := []store.Record{{Day: day, Group: fed, Name: kind + in.Source, Body: &factpb.Stay{Type: kind, Source: in.Source}}}
		find := stations.City
		if kind == mobile {
			find = divisions.City
		}
		for _, name := range cities {
			city, ok := find(name)
			if !ok {
				return row, errCity
			}
			records = append(records, recordOf(day, &factpb.Stay{Person: p, City: city.Code, Type: kind, Source: in.Source, Detail: detail}))
		}
		row.Facts, err = h.Seal(append(records, carried(held, day)...)...)
		return row, err
	}
}

// sentDays are the days that each source is known to have sent, by kind and name.
func sentDays(held store.Held) map[string]map[string][]daykeys.Day {
	sent := map[string]map[string][]daykeys.Day{mobile: {}, rail: {}, air: {}}
	for _, group := range []string{fed, fedBefore} {
		for day, body := range held.Group(group) {
			if f, ok := body.(*factpb.Stay); ok && sent[f.Type] != nil {
				if group == fedBefore {
					day, _ = daykeys.ParseDay(f.Detail)
				}
				sent[f.Type][f.Source] = append(sent[f.Type][f.Source], day)
			}
		}
	}
	return sent
}

// carried returns the fedBefore records of overdue sources, to store with a day's first rows. Later rows get none.
func carried(held store.Held, day daykeys.Day) (records []store.Record) {
	for range held.Days(day, day).Group(fed) {
		return nil
	}
	for kind, sources := range sentDays(held) {
		for name, days := range sources {
			if last := slices.Max(days); last+1 < day && day < last+silenceNamed {
				records = append(records, store.Record{Day: day, Group: fedBefore, Name: kind + name, Body: &factpb.Stay{Type: kind, Source: name, Detail: last.String()}})
			}
		}
	}
	return records
}

func recordOf(day daykeys.Day, f factpb.Body) store.Record {
	return store.Record{Day: day, Group: daykeys.Trips.Of(factpb.PersonOf(f)), Name: string(factpb.Append(nil, f)), Body: f}
}

// Source says which days a company has sent. A Source without a name represents a kind for which no data is stored.
type Source struct {
	Kind    string   `json:"kind"`
	Name    string   `json:"name,omitempty"`
	Since   string   `json:"no_data_since,omitempty"` // the day after its last, unless that is today or later
	Missing []string `json:"missing"`                 // earlier days without a row
}

// Sources returns all known sources, with their missing days from first to today.
func Sources(held store.Held, first, today daykeys.Day) (all []Source) {
	sent := sentDays(held.Days(0, today))
	for _, kind := range []string{mobile, rail, air} {
		if len(sent[kind]) == 0 {
			all = append(all, Source{Kind: kind, Since: first.String()})
		}
		for _, name := range slices.Sorted(maps.Keys(sent[kind])) {
			s, last := Source{Kind: kind, Name: name}, slices.Max(sent[kind][name])
			if last+1 < today {
				s.Since = (last + 1).String()
			}
			for d := first; d < last; d++ {
				if !slices.Contains(sent[kind][name], d) {
					s.Missing = append(s.Missing, d.String())
				}
			}
			all = append(all, s)
		}
	}
	return all
}

// showSources is GET /v1/trips/sources.
func (h *Handler) showSources(r *http.Request) (map[string][]Source, error) {
	out := map[string][]Source{}
	return out, h.ReadInOutbreak(r.Context(), func(held store.Held) error {
		out["sources"] = Sources(held, h.Today()-daykeys.Life+1, h.Today())
		return nil
	})
}

// Silent counts the sources that have sent neither of the last two days, but have sent an earlier retained day. A day's file
// arrives on the next day. No file is due for a day outside an outbreak.
func Silent(held store.Held, now int64) (n int) {
	today := daykeys.DayOf(now)
	if o := held.Outbreaks(); now >= o.Until || o.From >= (today-1).Start() {
		return 0
	}
	for _, s := range Sources(held, today, today) {
		if s.Name != "" && s.Since > (today-daykeys.Life+1).String() && s.Since < (today-1).String() {
			n++
		}
	}
	return n
}
