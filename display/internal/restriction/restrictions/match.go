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

// restrictionFilter is a filter for restrictions in force. A restriction must satisfy every non-empty field.
type restrictionFilter struct {
	List      string `json:"list"`
	Source    string `json:"source"`
	Reference string `json:"reference"`
	Reason    string `json:"reason"`
	Level     string `json:"level"`
	Division  string `json:"division"` // where the person lives: roster.Home

	filter roster.Filter
}

// compile validates the fields, and builds the roster's filter from them. It refuses an empty match, which would
// select everybody.
func (query *restrictionFilter) compile(hasher *identity.Hasher) error {
	if *query == (restrictionFilter{}) {
		return problem.New(problem.Invalid, "it is not said which restrictions are meant", "send a list, source, reference, reason, level or division")
	}
	cause, known := displaypb.ParseCause(query.Reason)
	if query.Reason != "" && !known {
		return rest.Explain(rules.CodeCause)
	}
	query.filter = roster.Filter{Source: query.Source, Reference: hasher.HideNumbers(query.Reference), Cause: cause, Division: query.Division, Hasher: hasher}
	if query.List != "" {
		var err error
		if query.filter.List, err = displaypb.ParseID(query.List); err != nil {
			return rest.Explain(rest.CodeInvalidFact)
		}
	}
	if query.Level != "" {
		level, known := colour.ParseLevel(query.Level)
		if !known {
			return rest.Explain(rules.CodeLevel)
		}
		query.filter.Level = displaypb.Level(level)
	}
	if query.Division != "" && !rules.IsDivision(query.Division) {
		return rest.Explain(rules.CodeDivision)
	}
	return nil
}

// fits reports whether h is in force or announced, and has the filter's list, source and reference.
func (query *restrictionFilter) fits(documents []*rules.State, h *rules.Held, now int64) bool {
	standsOn := func(s *rules.State) bool { return roster.StandsOn(s, h, query.filter.List) }
	switch {
	case !core.InForce(h, max(now, h.Fact.From)):
		return false
	case query.List != "" && !slices.ContainsFunc(documents, standsOn):
		return false
	case query.Source != "" && territory.Office(h.Fact.Source) != territory.Office(query.Source):
		return false
	}
	return query.filter.FitsReference(h.Fact.Reference)
}

// RestrictedAnswer is the JSON form of a person and their restrictions that match a query.
type RestrictedAnswer struct {
	Person       string   `json:"person"`
	Division     string   `json:"division,omitempty"`
	Name         string   `json:"name,omitempty"` // masked, like Number; both need an access token
	Number       string   `json:"number,omitempty"`
	Restrictions []Answer `json:"restrictions"`
}

// showRestricted is GET /v1/restricted: it lists restricted people, filtered by place, reason and source. An office sees
// the people whom it restricts, and the restricted people who live in its territory.
func (h *Handler) showRestricted(w http.ResponseWriter, r *http.Request) error {
	query, after, err := h.parseFilter(r.URL.Query())
	if err != nil {
		return err
	}
	limit, err := rest.Limit(r.URL.Query(), rest.PageRows)
	if err != nil {
		return err
	}
	v := web.Visit(r)
	if query.Division != "" && query.Source+query.List == "" && !access.Above(query.Division, v.Home()) {
		if bad := v.Over(query.Division); bad != nil {
			return bad
		}
	}
	if v.Waits() {
		query.filter.Office = v.Home()
	}
	out := struct {
		People []RestrictedAnswer `json:"people"`
		Next   string             `json:"next,omitempty"` // cursor for ?after=; empty on the last page
	}{People: []RestrictedAnswer{}}
	var shown []identity.Person
	now := h.Now()
	showsSynthetic := query.List != "" || slices.ContainsFunc([]string{query.Source, query.Division, v.Home()}, synthetic.IsDivision)
	next, err := h.roster.Find(r.Context(), query.filter, after, roster.Page, func(f *roster.Found) bool {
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

func (h *Handler) parseFilter(q url.Values) (query restrictionFilter, after identity.Person, err error) {
	query = restrictionFilter{List: q.Get("list"), Source: q.Get("source"), Reference: q.Get("reference"), Reason: q.Get("reason"), Level: q.Get("level"), Division: q.Get("division")}
	if err = query.compile(h.Hasher); err == nil && q.Get("after") != "" {
		after, err = identity.ParsePerson(q.Get("after"))
	}
	return query, after, err
}
