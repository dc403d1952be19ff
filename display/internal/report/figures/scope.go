package figures

import (
	"cmp"
	"context"
	"net/http"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// scope is the division whose people a request counts. The empty scope is all real people.
type scope string

// scopeOf reads ?division=. A township stands for its county: counts are never finer.
func scopeOf(r *http.Request) (scope, error) {
	division := r.URL.Query().Get("division")
	if division != "" && !rules.IsDivision(division) {
		return "", rest.Explain(rules.CodeDivision)
	}
	return scope(core.County(division)), nil
}

// countyOf returns the county under which a person is counted, and whether the scope includes them.
func (s scope) countyOf(who *rules.Entry, c *code.Evaluation) (county string, included bool) {
	county = core.County(who.Division)
	if c.IsSynthetic(county) {
		county = cmp.Or(county, synthetic.County)
	} else if synthetic.IsDivision(county) {
		county = "" // a real person cannot live there
	}
	return county, !synthetic.Hidden(county, string(s)) && colour.Within(county, string(s))
}

// county returns the scope if it is a single county whose people can be found from display's own records,
// and otherwise "". That excludes synthetic.County, which also has people who are known only by their
// tests.
func (s scope) county() string {
	if !core.NamesCounty(string(s)) || s == synthetic.County {
		return ""
	}
	return string(s)
}

// evaluatePage calls fn with the next page of a county's people, or of everybody if county is empty.
func (h *Handler) evaluatePage(ctx context.Context, county string, after identity.Person, depth source.Depth, now int64, fn func(*rules.Entry, *code.Evaluation)) (last identity.Person, more bool, err error) {
	if county == "" {
		n, last, err := h.Codes.EvaluateAll(ctx, after, pagePeople, h.RuleSets.Active(now), depth, now, fn)
		return last, n == pagePeople, err
	}
	people := code.Selection{County: county, After: after, Depth: depth, Selects: func(who *rules.Entry) bool { return core.County(who.Division) == county }}
	for err == nil && !people.Done() && !people.PageFull(pagePeople) {
		err = h.Codes.EvaluateSelected(ctx, &people, now, fn)
	}
	return people.After, !people.Done(), err
}
