package figures

import (
	"net/http"
	"slices"

	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
)

// showUnequal is GET /v1/reports/unequal. If access is enforced, it shows only the offices in the caller's
// territory.
func (h *Handler) showUnequal(w http.ResponseWriter, r *http.Request) error {
	out := struct {
		AsOf   *string   `json:"as_of"` // null: this process has not seen everybody yet
		Groups []Unequal `json:"groups"`
	}{Groups: []Unequal{}}
	if s := h.survey.result.Load(); s != nil {
		at := rest.FormatTime(s.asOf)
		out.AsOf, out.Groups = &at, append(out.Groups, s.unequal...)
	}
	v := web.Visit(r)
	out.Groups = slices.DeleteFunc(out.Groups, func(u Unequal) bool { return v.Enforced() && !v.Covers(u.Source) })
	return web.WriteJSON(w, http.StatusOK, &out)
}
