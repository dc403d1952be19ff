package search

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
	"qianma/internal/places/visits"
)

const pageSize = 200

// answer is a search as its office sees it.
type answer struct {
	Search   string    `json:"search"`
	State    string    `json:"state"` // waiting, lapsed, partial or done
	Source   string    `json:"source"`
	Metres   uint32    `json:"metres"`
	Operator string    `json:"operator"`
	Approver string    `json:"approver,omitempty"`
	At       time.Time `json:"at"`
	RanAt    time.Time `json:"ran_at,omitzero"`
	Case     *subject  `json:"case,omitempty"`
	Found    int       `json:"found,omitzero"`
	Stays    []stay    `json:"stays,omitempty"`
}

type subject struct {
	Person    string    `json:"person"`
	Name      string    `json:"name"`
	SampledAt time.Time `json:"sampled_at"`
	Stands    bool      `json:"stands"`
	// Unsearched counts the linked documents. Officers link identities, so a link must not expose anyone's visits.
	Unsearched int `json:"unsearched,omitzero"`
}

type stay struct {
	Stay   string `json:"stay"`
	Day    string `json:"day"`
	Kind   string `json:"kind"`
	People int    `json:"people"`
}

func (s *state) answerAt(now int64) *answer {
	a := &answer{Search: s.Search, State: "waiting", Source: s.Office, Metres: s.Metres, Operator: s.Operator, At: core.Time(s.At)}
	if s.lapsed(now) {
		a.State = "lapsed"
	} else if s.ran != nil {
		if a.State, a.Approver, a.RanAt = "partial", s.ran.Approver, core.Time(s.ran.At); s.ran.Whole {
			a.State = "done"
		}
	}
	return a
}

func (h *Handler) details(ctx context.Context, s *state, c placespb.Case) (*answer, error) {
	a := s.answerAt(h.Now())
	a.Case = &subject{identity.Person(s.Person).String(), c.Name, core.Time(s.SampledAt), c.Stands(s.SampledAt), max(0, len(c.Documents)-1)}
	found, err := h.validMeetings(ctx, s, c)
	byStay := map[string][]*factpb.Found{}
	for _, f := range found {
		byStay[f.Stay] = append(byStay[f.Stay], f)
	}
	for _, name := range slices.Sorted(maps.Keys(byStay)) {
		a.Stays = append(a.Stays, stay{name, name[:len(time.DateOnly)], byStay[name][0].Type, peopleIn(byStay[name])})
	}
	a.Found = peopleIn(found)
	return a, err
}

func peopleIn(found []*factpb.Found) int {
	seen := map[factpb.Person]bool{}
	for _, f := range found {
		seen[f.Person] = true
	}
	return len(seen)
}

// show is GET /v1/searches/{search}.
func (h *Handler) show(r *http.Request) (*answer, error) {
	s, err := h.searchInPath(r)
	if err != nil {
		return nil, err
	}
	if bad := web.Visit(r).Person(s.Person); bad != nil {
		return nil, bad
	}
	c, err := h.caseOf(r.Context(), s.Person)
	if err != nil {
		return nil, err
	}
	return h.details(r.Context(), s, c)
}

type page struct {
	Searches []*answer `json:"searches"`
	Next     string    `json:"next,omitempty"`
}

// selectedSearches returns all searches, or with ?person= one case's searches, which is an audited lookup of that person.
func (h *Handler) selectedSearches(r *http.Request) ([]*state, error) {
	all, err := h.all(r.Context())
	if err != nil || !r.URL.Query().Has("person") {
		return all, err
	}
	person, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return nil, err
	}
	if bad := web.Visit(r).Person(person); bad != nil {
		return nil, bad
	}
	return slices.DeleteFunc(all, func(s *state) bool { return s.Person != person }), nil
}

// showAll is GET /v1/searches. It names no case.
func (h *Handler) showAll(r *http.Request) (out page, err error) {
	all, err := h.selectedSearches(r)
	after, only := r.URL.Query().Get("after"), r.URL.Query().Get("state")
	for _, s := range all[1+slices.IndexFunc(all, func(s *state) bool { return s.Search == after }):] {
		if len(out.Searches) == pageSize {
			out.Next = out.Searches[pageSize-1].Search
			break
		}
		if a := s.answerAt(h.Now()); web.Visit(r).Covers(s.Office) && (only == "" || only == a.State) {
			out.Searches = append(out.Searches, a)
		}
	}
	return out, err
}

// Told returns the searches' notices for the holder of some documents, newest first.
func Told(held store.Held, documents ...factpb.Person) (all []placespb.Found) {
	for _, p := range documents {
		for _, f := range store.Indexed[*factpb.Found](held, daykeys.Told.Of(p)) {
			if f.At > held.Erased(p) {
				all = append(all, placespb.Found{Search: f.Search, Office: f.Office, As: string(kindOf(f)), Day: daykeys.DayOf(f.At).String()})
			}
		}
	}
	slices.SortFunc(all, func(a, b placespb.Found) int { return cmp.Compare(b.Day+b.Search+b.As, a.Day+a.Search+a.As) })
	return slices.Compact(all)
}

// kindOf says how a search concerns a person.
func kindOf(f *factpb.Found) reminder.Kind {
	switch f.Type {
	case "":
		return reminder.Case
	case visits.Position:
		return reminder.Position
	}
	return reminder.Venue
}

// showFound is GET /v1/found.
func (h *Handler) showFound(r *http.Request) (map[string][]placespb.Found, error) {
	documents, err := h.OwnDocuments(r, core.Who{Person: r.URL.Query().Get("person")})
	if err != nil {
		return nil, err
	}
	out := map[string][]placespb.Found{"found": nil}
	return out, h.Read(r.Context(), func(held store.Held) error {
		out["found"] = Told(held, documents...)
		return nil
	})
}

type report struct {
	Month   string        `json:"month"`
	Offices []officeCount `json:"offices"`
}

type officeCount struct {
	Office   string `json:"office"`
	Searches int    `json:"searches"`
	Found    uint32 `json:"found"`
	Refused  int    `json:"refused"`
}

// report is GET /v1/reports/searches.
func (h *Handler) report(r *http.Request) (*report, error) {
	out := &report{Month: cmp.Or(r.URL.Query().Get("month"), core.Time(h.Now()).Format("2006-01"))}
	first, ok := daykeys.ParseDay(out.Month + "-01")
	next := daykeys.DayOf(core.Time(first.Start()).AddDate(0, 1, 0).UnixMilli())
	if !ok || next < first {
		return nil, core.Invalid("month is none", "write it as 2022-09")
	}
	return out, h.Read(r.Context(), func(held store.Held) error {
		offices, largest := map[string]officeCount{}, map[string]uint32{}
		for t := range held.Tallies(first, next-1) {
			c := offices[t.Office]
			previous, counted := largest[t.Name]
			if largest[t.Name] = max(previous, t.Found); t.Refused {
				c.Refused++
			} else if !counted {
				c.Searches++
			}
			c.Office, c.Found = t.Office, c.Found+largest[t.Name]-previous
			offices[t.Office] = c
		}
		out.Offices = slices.SortedFunc(maps.Values(offices), func(a, b officeCount) int { return cmp.Compare(a.Office, b.Office) })
		return nil
	})
}
