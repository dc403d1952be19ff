package restrictions

import (
	"net/http"
	"net/url"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// match is a filter for restrictions in force. A restriction must satisfy every non-empty field.
type match struct {
	List      string `json:"list"`
	Source    string `json:"source"`
	Reference string `json:"reference"`
	Reason    string `json:"reason"`
	Level     string `json:"level"`
	Division  string `json:"division"` // where the person lives: roster.Home

	filter roster.Filter
}

// compile validates the fields, and builds m.filter from them. It refuses an empty match, which would
// select everybody.
func (m *match) compile(hasher *identity.Hasher) error {
	if *m == (match{}) {
		return problem.New(problem.Invalid, "it is not said which restrictions are meant", "send a list, source, reference, reason, level or division")
	}
	cause, known := displaypb.ParseCause(m.Reason)
	if m.Reason != "" && !known {
		return rest.Explain(rules.CodeCause)
	}
	m.filter = roster.Filter{Source: m.Source, Reference: hasher.HideNumbers(m.Reference), Cause: cause, Division: m.Division, Hasher: hasher}
	if m.List != "" {
		var err error
		if m.filter.List, err = displaypb.ParseID(m.List); err != nil {
			return rest.Explain(rest.CodeInvalidFact)
		}
	}
	if m.Level != "" {
		level, known := colour.ParseLevel(m.Level)
		if !known {
			return rest.Explain(rules.CodeLevel)
		}
		m.filter.Level = displaypb.Level(level)
	}
	if m.Division != "" && !rules.IsDivision(m.Division) {
		return rest.Explain(rules.CodeDivision)
	}
	return nil
}

// fits reports whether a restriction of one person is in force or going to be, and has the list, source and
// reference of the match.
func (m *match) fits(documents []*rules.State, h *rules.Held, now int64) bool {
	standsOn := func(s *rules.State) bool { return roster.StandsOn(s, h, m.filter.List) }
	switch {
	case !core.InForce(h, max(now, h.Fact.From)):
		return false
	case m.List != "" && !slices.ContainsFunc(documents, standsOn):
		return false
	case m.Source != "" && territory.Office(h.Fact.Source) != territory.Office(m.Source):
		return false
	}
	return m.filter.FitsReference(h.Fact.Reference)
}

// RestrictedAnswer is the JSON form of a person and their restrictions that match a query.
type RestrictedAnswer struct {
	Person       string   `json:"person"`
	Division     string   `json:"division,omitempty"`
	Name         string   `json:"name,omitempty"` // masked, like Number; both need an access token
	Number       string   `json:"number,omitempty"`
	Restrictions []Answer `json:"restrictions"`
}

// showRestricted is GET /v1/restricted: who is restricted, by place, reason and source. An office
// sees whom it restricts, and who lives in its territory.
func (h *Handler) showRestricted(w http.ResponseWriter, r *http.Request) error {
	m, after, err := h.matchOf(r.URL.Query())
	if err != nil {
		return err
	}
	limit, err := rest.Limit(r.URL.Query(), rest.PageRows)
	if err != nil {
		return err
	}
	v := web.Visit(r)
	if m.Division != "" && m.Source+m.List == "" && !access.Above(m.Division, v.Home()) {
		if bad := v.Over(m.Division); bad != nil {
			return bad
		}
	}
	if v.Waits() {
		m.filter.Office = v.Home()
	}
	out := struct {
		People []RestrictedAnswer `json:"people"`
		Next   string             `json:"next,omitempty"` // cursor for ?after=; empty on the last page
	}{People: []RestrictedAnswer{}}
	var shown []identity.Person
	now := h.Now()
	showsSynthetic := m.List != "" || slices.ContainsFunc([]string{m.Source, m.Division, v.Home()}, synthetic.IsDivision)
	next, err := h.roster.Find(r.Context(), m.filter, after, roster.Page, func(f *roster.Found) bool {
		isReal := func(h rules.Held) bool { return !synthetic.IsDivision(h.Fact.Source) }
		if !showsSynthetic && !slices.ContainsFunc(f.Fitting, isReal) {
			return true
		}
		answer := RestrictedAnswer{Person: f.Person.String(), Division: f.Home}
		if v.Caller != nil {
			answer.Name, answer.Number = h.Masked(f.Reader, displaypb.Person(f.Person))
		}
		for i := range f.Fitting {
			answer.Restrictions = append(answer.Restrictions, AnswerWithTests(&f.Fitting[i], f.Tested, now))
		}
		out.People = append(out.People, answer)
		shown = append(shown, f.Person)
		return len(shown) < limit
	})
	if err != nil {
		return err
	}
	if bad := v.People(shown); bad != nil {
		return bad
	}
	if next != (identity.Person{}) {
		out.Next = next.String()
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (h *Handler) matchOf(q url.Values) (m match, after identity.Person, err error) {
	m = match{List: q.Get("list"), Source: q.Get("source"), Reference: q.Get("reference"), Reason: q.Get("reason"), Level: q.Get("level"), Division: q.Get("division")}
	if err = m.compile(h.Hasher); err == nil && q.Get("after") != "" {
		after, err = identity.ParsePerson(q.Get("after"))
	}
	return m, after, err
}
