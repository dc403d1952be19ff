package api

import (
	"math"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

// history is a person's whole vaccination history, including voided records.
type history struct {
	Person      string            `json:"person"`
	Count       int               `json:"count"`
	LastDay     string            `json:"last_day,omitempty"`
	Conflict    bool              `json:"conflict"`
	Doses       []shownDose       `json:"doses"`
	Others      []shownDose       `json:"immunisations,omitempty"` // against other diseases than COVID-19
	Corrections []shownCorrection `json:"corrections"`
	AsOf        string            `json:"as_of,omitempty"`
	Stale       bool              `json:"stale"`
	Masked      bool              `json:"masked,omitzero"` // the citizen's session is limited, whether or not that hid anything
}

type shownDose struct {
	Fact     string `json:"fact"`
	State    string `json:"state"`
	Dose     uint32 `json:"dose,omitzero"`
	Vaccine  string `json:"vaccine,omitempty"`
	Product  string `json:"product"`
	Batch    string `json:"batch"`
	Site     string `json:"site"`
	Day      string `json:"day"`
	Operator string `json:"operator,omitempty"`

	day moment.Day
}

type shownCorrection struct {
	Fact        string `json:"fact"`
	Stands      bool   `json:"stands"`
	Corrects    string `json:"corrects"`
	Operator    string `json:"operator"`
	Reason      string `json:"reason"`
	CorrectedAt string `json:"corrected_at"`
}

// showDoses is GET /v1/persons/{person}/doses. It returns every dose that this carrier acknowledged before
// the request. If no quorum can confirm that, the response is marked stale.
func (a *API) showDoses(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.PathValue("person"))
	if err != nil {
		return err
	}
	if bad := web.Visit(r).Person(person); bad != nil {
		return bad
	}
	view, stale, err := a.intake.View(r.Context(), machine.ShardOfKey(person[:], a.proposer.Shards()))
	if err != nil {
		return err
	}
	h, others := rules.HistoryOf(view, vaccinepb.Person(person)), rules.ImmunisationsOf(view, vaccinepb.Person(person))
	h.Corrections = append(h.Corrections, others.Corrections...)
	asOf := view.AsOf()
	if err := view.Close(); err != nil {
		return err
	}
	out := render(person, &h, asOf)
	out.Stale = stale
	for _, x := range others.Doses {
		d := &x.Given
		out.Others = append(out.Others, shownDose{
			Fact: x.ID.String(), State: x.State.String(), Vaccine: x.Vaccine, Product: d.Product,
			Batch: d.Batch, Site: d.Site, Day: formatDay(d.Day), Operator: d.Operator, day: moment.Day(d.Day),
		})
	}
	a.restrictToCaller(r, person, &out)
	return web.WriteJSON(w, http.StatusOK, out)
}

// restrictToCaller removes the details that the caller's job does not need. A booth needs the COVID-19 doses to give the
// next one, and its own site's records to correct them. An officer below the province needs the sites of their territory.
// A citizen's session may have been opened by the issuer of its sign-in code, so it gets no more of the past than a
// booth. The same limit applies to every citizen while no display can say what their session may see.
func (a *API) restrictToCaller(r *http.Request, person identity.Person, h *history) {
	caller := web.Visit(r).Caller
	switch {
	case caller == nil:
	case caller.Roles.Has(access.Officer):
		h.hideSites(func(d shownDose) bool { return !caller.HasSite(d.Site) })
	case caller.Roles.Has(access.Booth):
		isElsewhere := func(d shownDose) bool { return caller.Unit != "" && d.Site != caller.Unit }
		h.hideSites(isElsewhere)
		h.Others = slices.DeleteFunc(h.Others, isElsewhere)
	case a.historyFrom != nil:
		from, err := a.historyFrom(r.Context(), caller, person)
		if err != nil {
			from = math.MaxInt64
		}
		isEarlier := func(d shownDose) bool { return d.day.Start() < from }
		h.hideSites(isEarlier)
		h.Others, h.Masked = slices.DeleteFunc(h.Others, isEarlier), from > 0
	}
}

// hideSites removes the site and operator of some doses. It also removes their corrections, which name people and places.
func (h *history) hideSites(isHidden func(shownDose) bool) {
	for _, doses := range [][]shownDose{h.Doses, h.Others} {
		for i, d := range doses {
			if isHidden(d) {
				doses[i].Site, doses[i].Operator = "", ""
				h.hideCorrectionsOf(d.Fact)
			}
		}
	}
}

// hideCorrectionsOf removes the corrections of a fact, and the corrections of those corrections.
func (h *history) hideCorrectionsOf(fact string) {
	hidden := map[string]bool{fact: true}
	for size := 0; size < len(hidden); {
		size = len(hidden)
		for _, c := range h.Corrections {
			if hidden[c.Corrects] {
				hidden[c.Fact] = true
			}
		}
	}
	h.Corrections = slices.DeleteFunc(h.Corrections, func(c shownCorrection) bool { return hidden[c.Corrects] })
}

func render(person identity.Person, h *vaccinepb.History, asOf int64) history {
	out := history{Person: person.String(), Count: h.Count, Conflict: h.Conflict, Doses: []shownDose{}, Corrections: []shownCorrection{}}
	if h.Count > 0 {
		out.LastDay = formatDay(h.LastDay)
	}
	if asOf > 0 {
		out.AsOf = time.UnixMilli(asOf / int64(time.Millisecond)).UTC().Format(time.RFC3339Nano)
	}
	for i := range h.Doses {
		d := &h.Doses[i]
		out.Doses = append(out.Doses, shownDose{
			Fact: d.ID.String(), State: d.State.String(), Dose: d.Dose, Product: d.Product,
			Batch: d.Batch, Site: d.Site, Day: formatDay(d.Day), Operator: d.Operator, day: moment.Day(d.Day),
		})
	}
	for i := range h.Corrections {
		c := &h.Corrections[i]
		out.Corrections = append(out.Corrections, shownCorrection{
			Fact: c.ID.String(), Stands: c.Stands, Corrects: c.Target.String(), Operator: c.Operator,
			Reason: c.Reason, CorrectedAt: time.UnixMilli(c.At).UTC().Format(time.RFC3339Nano),
		})
	}
	return out
}
