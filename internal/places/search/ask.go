package search

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

const (
	minMetres, maxMetres = 50, 800

	searches = "searches" // the index of every Asked and Ran
)

// Handler answers the routes. It is safe for concurrent use.
type Handler struct {
	*core.Core
	// Local is the most people that a search may find without a provincial approver. Most is the absolute limit.
	Local, Most int
}

// New returns the handler.
func New(c *core.Core) *Handler { return &Handler{c, 5000, 50_000} }

// Routes returns the HTTP routes of searches.
func (h *Handler) Routes() []web.Route {
	only := func(roles ...access.Role) access.Rule {
		return access.Only(roles...).Within(access.ScopeDivision).Strict()
	}
	return []web.Route{
		{Pattern: "POST /v1/searches", Class: web.Normal, Access: only(access.Officer), Handler: core.Post(h.ask)},
		{Pattern: "GET /v1/searches", Class: web.Normal, Access: only(access.Officer, access.Approver), Handler: core.Get(h.showAll)},
		{Pattern: "GET /v1/searches/{search}", Class: web.Normal, Access: only(access.Officer, access.Approver), Handler: core.Get(h.show)},
		{Pattern: "POST /v1/searches/{search}/approval", Class: web.Normal, Access: only(access.Approver), Handler: core.Post(h.approve)},
		{Pattern: "POST /v1/searches/{search}/list", Class: web.Normal, Access: only(access.Officer), Handler: core.Post(h.list)},
		{Pattern: "GET /v1/found", Class: web.Normal, Access: core.ForPerson, Handler: core.Get(h.showFound)},
		{Pattern: "GET /v1/reports/searches", Class: web.Optional, Access: access.Anyone, Handler: core.Get(h.report)},
	}
}

// state is the stored state of a search.
type state struct {
	*factpb.Asked             // the earliest request
	askers        []string    // several if it was requested on both sides of a partition
	ran           *factpb.Ran // the latest run
	firstRan      int64
}

func (s *state) add(body factpb.Body) {
	switch f := body.(type) {
	case *factpb.Asked:
		if s.askers = append(s.askers, f.Operator); s.Asked == nil || f.At < s.At {
			s.Asked = f
		}
	case *factpb.Ran:
		s.firstRan = min(cmp.Or(s.firstRan, f.At), f.At)
		if s.ran == nil || f.At > s.ran.At {
			s.ran = f
		}
	}
}

func stateOf(held store.Held, search string) (s state) {
	for _, body := range held.Group("search " + search) {
		s.add(body)
	}
	return s
}

func (s *state) hidden(held store.Held) bool { return s.Asked == nil || s.At <= held.Erased(s.Person) }

func (s *state) lapsed(now int64) bool { return s.ran == nil && now >= s.At+retention.Day }

func (s *state) record(name string, body factpb.Body) store.Record {
	return store.Record{Day: daykeys.DayOf(s.At), Group: "search " + s.Search, Name: name, Index: searches, Body: body}
}

// all returns the stored searches, newest first.
func (h *Handler) all(ctx context.Context) (all []*state, err error) {
	err = h.Read(ctx, func(held store.Held) error {
		byID := map[string]*state{}
		for _, body := range store.Indexed[factpb.Body](held, searches) {
			var id string
			switch f := body.(type) {
			case *factpb.Asked:
				id = f.Search
			case *factpb.Ran:
				id = f.Search
			}
			byID[id] = cmp.Or(byID[id], new(state))
			byID[id].add(body)
		}
		all = slices.DeleteFunc(slices.Collect(maps.Values(byID)), func(s *state) bool { return s.hidden(held) })
		return nil
	})
	slices.SortFunc(all, func(a, b *state) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Search, b.Search)) })
	return all, err
}

var (
	errUnknown = problem.New(problem.NotFound, "no such search is kept here", "GET /v1/searches shows those of 14 days; one of the other carrier may be on its way")
	errNoCase  = problem.New("case_unconfirmed", "no lab of the province has a single tube of this document that is positive for COVID-19, from the last 14 days; nothing was opened",
		"have the person tested singly: a pool, a tube that was somebody else's, an entered test and an office's decision do not count; another disease has no search")
	errNoCovid = problem.New("search_needs_covid", "searches are for cases of COVID-19, and no outbreak of it is in force; nothing was opened",
		"ask a case of another disease for their contacts, and use qianma measure impose")
)

// searchInPath returns the search that the URL path names, if the caller's territory includes the search's office.
func (h *Handler) searchInPath(r *http.Request) (*state, error) {
	s := new(state)
	return s, h.Read(r.Context(), func(held store.Held) error {
		if *s = stateOf(held, r.PathValue("search")); s.hidden(held) {
			return errUnknown
		}
		if bad := web.Visit(r).Over(s.Office); bad != nil {
			return bad
		}
		return nil
	})
}

func (h *Handler) caseOf(ctx context.Context, p factpb.Person) (c placespb.Case, err error) {
	err = h.Ask(ctx, placespb.MethodCase, p[:], &c)
	return c, err
}

// refuse writes a refusal into the audit log and the public report, once a day for a case and a cause.
func (h *Handler) refuse(r *http.Request, f *factpb.Asked, why *problem.Problem) error {
	web.Visit(r).Did("was refused a search: "+string(why.Code), f.Person)
	k := h.Keys.For(h.Today())
	if k == nil {
		return core.ErrNoKey
	}
	t := factpb.Tally{Day: uint32(k.ID.Day()), Office: f.Office, Name: fmt.Sprintf("%x", k.Tag(fmt.Sprint(why.Code, f.Person))), Refused: true}
	_, err := h.Commit(r, factpb.Append(nil, &t))
	return cmp.Or[error](err, why)
}

type askInput struct {
	core.Who
	Source string `json:"source"`
	Metres uint32 `json:"metres"`
}

// ask is POST /v1/searches. A repeated request returns the existing search.
func (h *Handler) ask(r *http.Request, in *askInput) (*answer, error) {
	if err := h.InOutbreak(r.Context()); err != nil {
		return nil, err
	}
	f, err := h.newRequest(r, in)
	if err != nil {
		return nil, err
	}
	all, err := h.all(r.Context())
	if err != nil {
		return nil, err
	}
	for _, s := range all {
		if s.Person == f.Person && s.Office == f.Office && s.Metres == f.Metres && s.SampledAt == f.SampledAt && !s.lapsed(f.At) {
			return s.answerAt(f.At), nil
		}
	}
	s := &state{Asked: f}
	web.Visit(r).Did("asked for a search", f.Person)
	// qianma scan finds the case by the tag of this record, also if the search never runs.
	tagged := store.Record{Day: daykeys.DayOf(f.At), Group: daykeys.Told.Of(f.Person), Name: f.Search, Body: f}
	_, err = h.Keep(r, tagged, s.record(f.Operator, f))
	return s.answerAt(f.At), err
}

func (h *Handler) newRequest(r *http.Request, in *askInput) (*factpb.Asked, error) {
	v := web.Visit(r)
	p, identifyErr := h.Identify(in.Who)
	office, err := h.Office(v, in.Source)
	f := &factpb.Asked{Person: p, Office: office, Metres: cmp.Or(in.Metres, maxMetres), At: h.Now()}
	if err = cmp.Or(identifyErr, err, v.Named(&f.Operator)); err != nil {
		return nil, err
	}
	if f.Metres < minMetres || f.Metres > maxMetres {
		return nil, core.Invalid("metres is not 50 to 800", "leave it out for 800")
	}
	if bad := v.Person(p); bad != nil {
		return nil, bad
	}
	c, err := h.caseOf(r.Context(), p)
	k := h.Keys.For(daykeys.DayOf(f.At))
	switch {
	case err != nil:
		return nil, err
	case k == nil:
		return nil, core.ErrNoKey
	case c.NoCovid:
		return nil, h.refuse(r, f, errNoCovid)
	case c.SampledAt == 0:
		return nil, h.refuse(r, f, errNoCase)
	case !slices.ContainsFunc(append(c.Counties, h.Division), func(county string) bool { return access.Above(office, county) }):
		return nil, h.refuse(r, f, problem.New(problem.ScopeForbidden, "the case is another county's; nothing was opened", "leave the search to that county, or to an office above it"))
	}
	// The ID covers everything that an approver signs, and cannot be linked to a person once the day's key is destroyed.
	f.SampledAt, f.Search = c.SampledAt, fmt.Sprintf("s_%x", k.Tag(fmt.Sprintln(searches, p, office, f.Metres, c.SampledAt)))
	return f, nil
}
