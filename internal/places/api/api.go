// Package api assembles the places subsystem, and serves its day-key routes and the export of a person's data. openapi.yaml
// describes exactly the routes that it serves.
package api

import (
	"context"
	_ "embed"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/divisions"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/search"
	"qianma/internal/places/store"
	"qianma/internal/places/trips"
	"qianma/internal/places/visits"
)

//go:embed openapi.yaml
var openAPI []byte

// API is safe for concurrent use.
type API struct {
	*core.Core
	searches *search.Handler

	mu       sync.Mutex
	all      days          // cached result of allDays
	allUntil time.Duration // the Clock.Elapsed value at which that cache expires
}

// New assembles the parts.
func New(c *core.Core) *API { return &API{Core: c, searches: search.New(c)} }

func (a *API) routes() []web.Route {
	return slices.Concat((&trips.Handler{Core: a.Core}).Routes(), visits.Handler{Core: a.Core}.Routes(), a.searches.Routes(), []web.Route{
		web.ContractRoute(openAPI),
		{Pattern: "GET /v1/divisions", Class: web.Optional, Access: access.Anyone, Handler: core.Get(showDivisions)},
		{Pattern: "GET /v1/days", Class: web.Optional, Access: access.Only(access.Operator, access.SRE), Handler: core.Get(a.showDays)},
		{Pattern: "POST /v1/days/confirmation", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision).Strict(), Handler: core.Post(a.confirm)},
	})
}

// Register adds routes, metrics and the readiness check to a server.
func (a *API) Register(s *web.Server) {
	s.Mount(a.routes()...)
	s.Check("day-key", func(context.Context) error { return a.Ready() })
	gauge := func(name, help string, count func() int) {
		s.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return float64(count()) }))
	}
	gauge("qianma_places_keys_overdue", "Keys of days whose date has passed, and that are not destroyed.", a.Keys.Overdue)
	gauge("qianma_places_sources_silent", "Sources of trips that have sent neither of the last two days.", a.silent)
}

func (a *API) silent() int {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	v, err := a.Intake.Proposer.View(ctx, store.Shard, false)
	if err != nil {
		return 0 // other alerts cover this failure
	}
	defer v.Close()
	return trips.Silent(store.Held{Rows: v, Keys: a.Keys.Live()}, a.Now())
}

// showDivisions is GET /v1/divisions.
func showDivisions(r *http.Request) (map[string][]divisions.Division, error) {
	return map[string][]divisions.Division{"divisions": divisions.In(r.URL.Query().Get("in"))}, nil
}

type days struct {
	Days    []string `json:"days"`
	Overdue int      `json:"overdue"`
	Silent  []string `json:"silent,omitempty"`  // unreachable key holders, whose disks may have any key
	Keeping []string `json:"keeping,omitempty"` // holders with a key that is overdue by this process's date
}

func (a *API) ownDays() (out days) {
	for _, k := range a.Keys.Held() {
		out.Days = append(out.Days, k.ID.Day().String())
	}
	out.Days, out.Overdue = slices.Compact(out.Days), a.Keys.Overdue()
	return out
}

// Days lists the days for which this process holds keys. Core.Holders calls it on every key holder.
func (a *API) Days(context.Context, []byte) ([]byte, error) { return json.Marshal(a.ownDays()) }

// allDays merges the days that every key holder reports, by this process's date: a holder whose clock is slow answers, but
// does not destroy its overdue keys.
func (a *API) allDays(ctx context.Context) days {
	out, past := a.ownDays(), (a.Today() - daykeys.Life).String()
	for name, raw := range a.Holders(ctx) {
		var theirs days
		if json.Unmarshal(raw, &theirs) != nil {
			out.Silent = append(out.Silent, name)
		} else if len(theirs.Days) > 0 && theirs.Days[0] <= past {
			out.Keeping = append(out.Keeping, name)
		}
		out.Days = append(out.Days, theirs.Days...)
	}
	slices.Sort(out.Silent)
	slices.Sort(out.Keeping)
	slices.Sort(out.Days)
	out.Days = slices.Compact(out.Days)
	return out
}

// showDays is GET /v1/days. It calls the other key holders at most once a second.
func (a *API) showDays(r *http.Request) (days, error) {
	if r.URL.Query().Get("all") != "true" {
		return a.ownDays(), nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.Clock.Elapsed() >= a.allUntil {
		a.all = a.allDays(context.WithoutCancel(r.Context()))
		a.allUntil = a.Clock.Elapsed() + time.Second
	}
	return a.all, nil
}

type confirmation struct {
	Today string `json:"today"`
}

// confirm is POST /v1/days/confirmation.
func (a *API) confirm(r *http.Request, in *confirmation) (days, error) {
	v, today := web.Visit(r), a.Today()
	if bad := v.Reach("province"); bad != nil {
		return days{}, bad
	}
	if in.Today != today.String() {
		return days{}, problem.New("clock_differs", "the province's clock has another date; no key was destroyed", "write today's date in China as 2022-09-05; if that was right, fix the clocks")
	}
	v.Did("confirmed the date for the keys of days")
	a.Keys.Confirm(today)
	_, err := a.Keys.Tend(r.Context())
	return a.allDays(r.Context()), err
}

// Contacts answers placespb.MethodContacts.
func (a *API) Contacts(ctx context.Context, request []byte) ([]byte, error) {
	var req placespb.ContactsRequest
	if err := json.Unmarshal(request, &req); err != nil {
		return nil, err
	}
	found, err := a.searches.Contacts(ctx, req)
	if err != nil {
		return nil, err
	}
	return json.Marshal(found)
}

// Reminders answers reminder.Method.
func (a *API) Reminders(ctx context.Context, cursor []byte) ([]byte, error) {
	page, err := a.searches.Reminders(ctx, string(cursor))
	if err != nil {
		return nil, err
	}
	return json.Marshal(page)
}

// Basis answers placespb.MethodBasis.
func (a *API) Basis(ctx context.Context, reference []byte) ([]byte, error) {
	b, err := a.searches.Basis(ctx, string(reference))
	if err != nil {
		return nil, err
	}
	return json.Marshal(b)
}

// exportSync leaves time for an answer within the two seconds that display waits.
const exportSync = 1500 * time.Millisecond

// Export answers placespb.MethodExport.
func (a *API) Export(ctx context.Context, request []byte) ([]byte, error) {
	if len(request) != len(placespb.Person{}) {
		return nil, problem.New(problem.Malformed, "not a request of "+placespb.MethodExport, "run the same build on both sides")
	}
	short, cancel := context.WithTimeout(ctx, exportSync)
	defer cancel()
	level := a.Sync(short)
	var out placespb.Export
	err := a.Read(ctx, func(held store.Held) error {
		p := placespb.Person(request)
		out = placespb.Export{Trips: trips.Of(held, p), Visits: len(visits.Of(held, p)), Agreed: visits.ConsentOf(held, p).Agreed, Found: search.Told(held, p), Partial: !level}
		for _, f := range held.Consents(p) {
			if f.At > held.Erased(p) && !slices.Contains(slices.Concat(out.Agreed, out.Withdrawn), f.Purpose) {
				out.Withdrawn = append(out.Withdrawn, f.Purpose)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return json.Marshal(out)
}
