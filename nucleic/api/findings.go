package api

import (
	"encoding/json"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// findingsAPI serves the routes for diseases other than COVID-19.
type findingsAPI struct{ *API }

func (a findingsAPI) routes() []web.Route {
	lab := access.Only(access.Lab).Within(access.ScopeLab)
	return []web.Route{
		{Pattern: "GET /v1/tests", Class: web.Normal, Access: access.Only(access.Booth, access.Lab, access.Officer, access.Operator), Handler: a.listTests},
		{Pattern: "POST /v1/findings", Class: web.Normal, Access: lab, Handler: a.reportOne},
		{Pattern: "POST /v1/findings/batch", Class: web.Normal, Access: lab, Handler: a.reportMany},
		{Pattern: "POST /v1/findings/check", Class: web.Optional, Access: lab, Handler: a.check},
		{Pattern: "GET /v1/findings/counts", Class: web.Optional, Access: access.Only(access.Officer), Handler: a.showCounts},
		{Pattern: "GET /v1/findings/tubes/{tube}", Class: web.Normal, Access: access.Only(access.Lab, access.Officer).Within(access.ScopeDivision), Handler: a.showFindings},
	}
}

// findingRow is one row of POST /v1/findings.
type findingRow struct {
	provenance
	Tube       string    `json:"tube"`
	Lab        string    `json:"lab"`
	Disease    string    `json:"disease"`
	Test       string    `json:"test"`
	Status     string    `json:"status"`
	Outcome    string    `json:"outcome"`
	Value      valueText `json:"value"`
	Unit       string    `json:"unit"`
	ReceivedAt web.Time  `json:"received_at"`
	TestedAt   web.Time  `json:"tested_at"`
	ReportedAt web.Time  `json:"reported_at"`
	DayOnly    bool      `json:"day_only"`
	Operator   string    `json:"operator"`
}

// valueText is a value in JSON: "28.1" or 28.1. The rules reject anything else.
type valueText string

// UnmarshalJSON takes a string, null, or the text of any other value.
func (v *valueText) UnmarshalJSON(raw []byte) error {
	if json.Unmarshal(raw, (*string)(v)) != nil {
		*v = valueText(raw)
	}
	return nil
}

func (a findingsAPI) reportOne(w http.ResponseWriter, r *http.Request) error {
	return a.reportAlone(w, r, nucleicpb.KindFound, func(s *submission, _ []byte) (row, error) {
		var in findingRow
		if err := web.ReadJSON(r, &in); err != nil {
			return row{}, err
		}
		return a.finding(s, &in), nil
	})
}

func (a findingsAPI) reportMany(w http.ResponseWriter, r *http.Request) error {
	return a.batch(w, r, nucleicpb.KindFound, a.readFinding)
}

func (a findingsAPI) check(w http.ResponseWriter, r *http.Request) error {
	return a.serveDryRun(w, r, nucleicpb.KindFound, a.readFinding)
}

func (a findingsAPI) readFinding(s *submission, raw []byte) (row, error) {
	var in findingRow
	if err := web.Decode(raw, &in); err != nil {
		return row{}, err
	}
	return a.finding(s, &in), nil
}

func (a findingsAPI) finding(s *submission, in *findingRow) row {
	status, ok := nucleicpb.ParseStatus(in.Status)
	if !ok {
		return row{Problem: explain(rules.InvalidStatus)}
	}
	f := &nucleicpb.Fact{Kind: nucleicpb.KindFound, Found: nucleicpb.Found{
		Disease: []byte(in.Disease), Test: []byte(in.Test), Value: []byte(in.Value), Unit: []byte(in.Unit),
		Result: nucleicpb.Resulted{
			Tube: []byte(in.Tube), Lab: []byte(in.Lab), Status: status, Outcome: outcomeOf(in.Outcome), Operator: []byte(in.Operator),
			ReceivedAt: millis(in.ReceivedAt), TestedAt: millis(in.TestedAt), ReportedAt: millis(in.ReportedAt),
		},
	}}
	return a.foundRow(s, f, in.DayOnly, &in.provenance)
}

func (a findingsAPI) foundRow(s *submission, f *nucleicpb.Fact, dayOnly bool, from *provenance) row {
	res := &f.Found.Result
	operator := string(res.Operator)
	if bad := s.authorize(string(res.Lab), "", &operator); bad != nil {
		return row{Problem: bad}
	}
	res.Operator, f.Found.Digest = []byte(operator), nil
	if bad := check(f); bad != nil {
		return row{Problem: bad}
	}
	a.noteLab(s, res)
	return a.queueReport(s, report{result: *res, finding: new(f.Found), dayOnly: dayOnly}, from)
}

var errNoRules = problem.New(problem.Unavailable, "this carrier takes no other diseases yet: it is starting, or its upgrade is not finished; nothing was stored",
	"send it to the other carrier, or again later; if it lasts, an operator runs qianma upgrade --finish, in a new province too")

// lacksRules reports whether a request is refused as a whole, so that its sender keeps the rows.
func lacksRules(rows []row) bool {
	return slices.ContainsFunc(rows, func(r row) bool { return r.Problem == errNoRules })
}

// diseaseRow is rowIn for a kind of fact that a leader of release 0.2 would reject as malformed.
func (a findingsAPI) diseaseRow(s *submission, tube []byte, d draft) row {
	switch version := a.rulesVersion(); {
	case version == 0:
		return row{Problem: errNoRules}
	case version < rules.VersionFindings:
		return row{Problem: explain(rules.UpgradeUnfinished)}
	}
	return a.rowIn(s, tube, d)
}
