package citizens

import (
	"net/http"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// maxNames limits the people in one request. It exceeds the number of people that a tube can hold.
const maxNames = 200

type namedPerson struct {
	Person identity.Person `json:"person"`
	office.Masked
}

// showNames is POST /v1/persons/names. It returns the masked names and numbers for pseudonyms. Officers
// who decide about tubes need it, because nucleic shows no names.
func (h *Handler) showNames(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Persons []string `json:"persons"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if len(in.Persons) > maxNames {
		return problem.New(problem.TooLarge, "more than "+rest.People(maxNames)+" are named", "ask for fewer at a time")
	}
	people := make([]identity.Person, len(in.Persons))
	for i, text := range in.Persons {
		var bad *problem.Problem
		if people[i], _, bad = h.Identify(&rest.Who{Person: text}); bad != nil {
			return bad
		}
	}
	if bad := web.Visit(r).People(people); bad != nil {
		return bad
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	out := make([]namedPerson, len(people))
	for i, p := range people {
		out[i] = namedPerson{p, snap.MaskedOf(p)}
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]namedPerson{"people": out})
}
