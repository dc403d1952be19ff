package figures

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/synthetic"
)

// UnusualReaders returns the principals that have read unusually much in an hour, and the processes that did not answer.
type UnusualReaders func(context.Context) (unusual []access.Reader, silent []string)

// manyOutsiders is the number of restricted non-residents from which an office is reported as unusual.
const manyOutsiders = 100

// outsiders reports an office that restricts at least manyOutsiders people who live outside its territory.
type outsiders struct {
	Source string `json:"source"`
	People int    `json:"people"`
}

// countOutsider counts a person once for each office that restricts them, and in whose territory they do not live.
// The home is from the person's own application, else from a list's row, else from a register. An office
// cannot make the person its resident by itself.
func (s *findings) countOutsider(c *core.Core, r machine.Reader, state *rules.State, p displaypb.Person, restrictions []rules.Held) {
	for i := range restrictions {
		source := restrictions[i].Fact.Source
		isFirst := !slices.ContainsFunc(restrictions[:i], func(h rules.Held) bool { return h.Fact.Source == source })
		if !isFirst || !rules.IsDivision(source) {
			continue
		}
		home := residence.OfDoubting(c, r, state, p, s.asOf, source).Home("").Division
		if home == "" || synthetic.IsDivision(home) || colour.Meet(home, core.County(source)) {
			continue
		}
		if s.outsiders == nil {
			s.outsiders = map[string]int{}
		}
		s.outsiders[source]++
	}
}

// showUnusual is GET /v1/reports/unusual. If access is enforced, it shows only what lies in the caller's territory.
func (h *Handler) showUnusual(w http.ResponseWriter, r *http.Request) error {
	out := struct {
		Readers []access.Reader `json:"readers"`
		Silent  []string        `json:"silent,omitempty"`
		AsOf    *string         `json:"as_of"` // of Offices; null: this process has not seen everybody yet
		Offices []outsiders     `json:"offices"`
	}{Readers: []access.Reader{}, Offices: []outsiders{}}
	v := web.Visit(r)
	maySee := func(office string) bool { return !v.Enforced() || v.Covers(office) }
	if h.UnusualReaders != nil && v.Caller != nil {
		var all []access.Reader
		all, out.Silent = h.UnusualReaders(r.Context())
		out.Readers = append(out.Readers, slices.DeleteFunc(all, func(reader access.Reader) bool { return !maySee(reader.Division) })...)
	}
	if s := h.survey.result.Load(); s != nil {
		out.AsOf = rest.OptionalTime(s.asOf)
		for source, people := range s.outsiders {
			if people >= manyOutsiders && maySee(source) {
				out.Offices = append(out.Offices, outsiders{source, people})
			}
		}
	}
	slices.SortFunc(out.Offices, func(a, b outsiders) int {
		return cmp.Or(cmp.Compare(b.People, a.People), strings.Compare(a.Source, b.Source))
	})
	return web.WriteJSON(w, http.StatusOK, &out)
}
