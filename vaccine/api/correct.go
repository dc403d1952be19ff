package api

import (
	"context"
	"net/http"
	"regexp"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

// correct is POST /v1/corrections, which voids a fact. The fact stays visible, with who voided it and why.
func (a *API) correct(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	var in correction
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if err := web.Visit(r).Named(&in.Operator); err != nil {
		return err
	}
	return a.submitOne(w, r, o, a.checkCorrectionScope(r, a.correctionRow(&in)))
}

// countyOfSite finds the county with which a site's id begins.
var countyOfSite = regexp.MustCompile(`^\d{6}`)

// checkCorrectionScope rejects a correction if a site makes it for another site's dose, or an officer for another county's.
// Corrections of that dose's corrections are checked the same way. Other rows are returned unchanged.
func (a *API) checkCorrectionScope(r *http.Request, correction row) row {
	v := web.Visit(r)
	if correction.Problem != nil || v.Caller == nil {
		return correction
	}
	isOfficer := v.Caller.Roles.Has(access.Officer)
	if !isOfficer && v.Caller.Unit == "" {
		return correction
	}
	f, err := vaccinepb.Decode(correction.Command)
	if err != nil || f.Kind != vaccinepb.KindCorrected {
		return correction
	}
	h, err := a.everyDose(r.Context(), correction.Shard, f.PersonOf())
	if err != nil {
		return refused(err)
	}
	site, found := siteOf(&h, f.Corrected.Target)
	if isOfficer {
		if county := countyOfSite.FindString(site); county != "" {
			if bad := v.Reach(county); bad != nil {
				return refused(bad)
			}
		}
	} else if bad := v.Place(site, ""); bad != nil && found {
		return refused(bad)
	} else if bad != nil {
		return refused(explain(rules.CodeUnknownFact))
	}
	return correction
}

// everyDose returns a person's doses and corrections for all vaccines.
func (a *API) everyDose(ctx context.Context, shard int, p vaccinepb.Person) (vaccinepb.History, error) {
	view, _, err := a.intake.View(ctx, shard)
	if err != nil {
		return vaccinepb.History{}, err
	}
	h, others := rules.HistoryOf(view, p), rules.ImmunisationsOf(view, p)
	for _, d := range others.Doses {
		h.Doses = append(h.Doses, vaccinepb.Dose{ID: d.ID, DoseGiven: d.Given})
	}
	h.Corrections = append(h.Corrections, others.Corrections...)
	return h, view.Close()
}

// siteOf returns the site of the dose with the given ID. If the ID is a correction's, it follows it to the dose.
func siteOf(h *vaccinepb.History, id vaccinepb.ID) (site string, found bool) {
	for range h.Corrections {
		if i := slices.IndexFunc(h.Corrections, func(c vaccinepb.Correction) bool { return c.ID == id }); i >= 0 {
			id = h.Corrections[i].Target
		}
	}
	if i := slices.IndexFunc(h.Doses, func(d vaccinepb.Dose) bool { return d.ID == id }); i >= 0 {
		return h.Doses[i].Site, true
	}
	return "", false
}
