package figures

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
)

// OfficeCount is the number of people whom an office restricts for a reason.
type OfficeCount struct {
	Office string `json:"office"` // division of the office
	Reason string `json:"reason,omitempty"`
	People int    `json:"people"`
}

// showOffices is GET /v1/reports/offices. It is public, so it omits small counts.
func (h *Handler) showOffices(w http.ResponseWriter, r *http.Request) error {
	out := struct {
		AsOf    *string       `json:"as_of"` // null: this process has not seen everybody yet
		Least   int           `json:"least"`
		Offices []OfficeCount `json:"offices"`
		Marked  []OfficeCount `json:"marked"` // restricted at a higher level or for longer than the rules say
	}{Least: minPublishedCount, Offices: []OfficeCount{}, Marked: []OfficeCount{}}
	if s := h.survey.result.Load(); s != nil {
		at := rest.FormatTime(s.asOf)
		out.AsOf = &at
		shown := disclosureTo(web.Visit(r), false)
		for key, n := range s.offices {
			switch count := (OfficeCount{key.office, key.cause, shown.count(key.office, n)}); {
			case n < minPublishedCount:
			case key.cause == beyondRules:
				out.Marked = append(out.Marked, count)
			default:
				out.Offices = append(out.Offices, count)
			}
		}
	}
	order := func(a, b OfficeCount) int {
		return cmp.Or(strings.Compare(a.Office, b.Office), b.People-a.People, strings.Compare(a.Reason, b.Reason))
	}
	slices.SortFunc(out.Offices, order)
	slices.SortFunc(out.Marked, order)
	return web.WriteJSON(w, http.StatusOK, &out)
}
