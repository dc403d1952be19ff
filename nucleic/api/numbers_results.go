package api

import (
	"encoding/json"
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// numberedResult is a row of POST /v1/results/tubes: a result or finding with a printed number, sent without its swab.
type numberedResult struct {
	personRef
	Tube       string   `json:"tube"`
	Lab        string   `json:"lab"`
	Disease    string   `json:"disease"`
	Status     string   `json:"status"`
	Outcome    string   `json:"outcome"`
	Revision   uint32   `json:"revision"`
	TestedAt   web.Time `json:"tested_at"`
	ReceivedAt web.Time `json:"received_at"`
	DayOnly    bool     `json:"day_only"`
}

// ambiguousTube is returned in place of a number that may mean several sites' tubes.
const ambiguousTube = ""

// chooseResultTubes is POST /v1/results/tubes. It stores nothing. Each code of its answer leads to the same tube when it
// is sent without a site.
func (a *API) chooseResultTubes(w http.ResponseWriter, r *http.Request) error {
	numbersAreOwn, err := saysNumbersAreOwn(r)
	if err != nil {
		return err
	}
	site := r.URL.Query().Get("site")
	if numbersAreOwn && site == "" {
		return problem.New(problem.Invalid, "numbers is own, and site is missing", "name the site that assigns the numbers")
	}
	if site == "" {
		site = siteOfToken(web.Visit(r))
	}
	tubes, waiting := []string{}, []int{}
	var reports []*report
	err = web.EachRow(r, MaxRows, func(_ int, raw []byte) error {
		var in numberedResult
		isValid := json.Unmarshal(raw, &in) == nil && in.Tube != "" && len(in.Tube) <= rules.MaxTube
		if isValid && web.Visit(r).Place(in.Lab, "") == nil {
			one := in.report(len(tubes))
			if one.ownSite = site; numbersAreOwn {
				one.site = site
			}
			if patient, _, bad := a.resolvePerson(&in.personRef); bad == nil {
				one.patient = patient[:]
			}
			reports = append(reports, one)
		}
		tubes = append(tubes, in.Tube) // the batch endpoint reports invalid rows
		return nil
	})
	if err != nil {
		return err
	}
	err = a.read(r, func(q *query) error {
		q.findCodes(reports)
		for _, one := range reports {
			code, waits := q.codeToSend(one)
			if waits && code != tubes[one.row] {
				waiting = append(waiting, one.row)
			}
			tubes[one.row] = code
		}
		return nil
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string]any{"tubes": tubes, "waiting": waiting})
}

func (in *numberedResult) report(row int) *report {
	status, _ := nucleicpb.ParseStatus(in.Status)
	var finding *nucleicpb.Found
	if in.Disease != "" {
		finding = &nucleicpb.Found{Disease: []byte(in.Disease)}
	}
	return &report{row: row, finding: finding, dayOnly: in.DayOnly, result: nucleicpb.Resulted{
		Tube: []byte(in.Tube), Lab: []byte(in.Lab), Status: status, Outcome: outcomeOf(in.Outcome), Revision: max(in.Revision, 1),
		TestedAt: millis(in.TestedAt), ReceivedAt: millis(in.ReceivedAt),
	}}
}

// codeToSend returns the code that takes a report to its tube without naming a site, and whether that tube lacks a swab.
func (q *query) codeToSend(r *report) (tube string, waits bool) {
	code, bad := q.place(r)
	if stored := q.codeOfTest(r, true); stored != nil && r.ownSite == "" && r.patient == nil {
		code, bad = stored, nil
	}
	if problem.Is(asError(bad), otherPatient) { // the batch endpoint reports this
		return string(r.result.Tube), false
	}
	if bad != nil {
		return ambiguousTube, false
	}
	unnamed := *r
	unnamed.site, unnamed.ownSite = "", ""
	if found, _ := q.place(&unnamed); !slices.Equal(found, code) && slices.Equal(code, r.result.Tube) && r.ownSite != "" && !q.isBoothTube(code) {
		return nucleicpb.SiteTube(r.ownSite, string(code)), false
	}
	return string(code), !r.hasCode(code) || !slices.ContainsFunc(q.label(code).Swabs, func(o nucleicpb.Specimen) bool { return !o.Void })
}
