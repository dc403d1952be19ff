package api

import (
	"net/http"

	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// result is one row of POST /v1/results.
type result struct {
	provenance
	Tube       string   `json:"tube"`
	Lab        string   `json:"lab"`
	Revision   *uint32  `json:"revision"` // nil: 1
	Status     string   `json:"status"`
	Outcome    string   `json:"outcome"`
	ReceivedAt web.Time `json:"received_at"`
	TestedAt   web.Time `json:"tested_at"`
	ReportedAt web.Time `json:"reported_at"`
	DayOnly    bool     `json:"day_only"`
	Method     string   `json:"method"`
	Operator   string   `json:"operator"`
}

// report accepts one result of one tube.
func (a *API) report(w http.ResponseWriter, r *http.Request) error {
	return a.reportAlone(w, r, nucleicpb.KindResulted, func(s *submission, _ []byte) (row, error) {
		var in result
		if err := web.ReadJSON(r, &in); err != nil {
			return row{}, err
		}
		return a.result(s, &in), nil
	})
}

// reportAlone answers a request whose body is one result or finding.
func (a *API) reportAlone(w http.ResponseWriter, r *http.Request, kind nucleicpb.Kind, fromJSON func(s *submission, raw []byte) (row, error)) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	raw, err := web.Body(r)
	if err != nil {
		return err
	}
	s := newSubmission(r)
	rows := []row{readRow(s, kind, fromJSON, raw)}
	if err := a.placeReports(s, rows); err != nil {
		return err
	}
	return a.submitOne(w, r, o, rows[0], a.holdPositives(s, o))
}

func (a *API) reportBatch(w http.ResponseWriter, r *http.Request) error {
	return a.batch(w, r, nucleicpb.KindResulted, a.readResult)
}

func (a *API) readResult(s *submission, raw []byte) (row, error) {
	var in result
	if err := web.Decode(raw, &in); err != nil {
		return row{}, err
	}
	return a.result(s, &in), nil
}

func (a *API) result(s *submission, in *result) row {
	if bad := s.authorize(in.Lab, "", &in.Operator); bad != nil {
		return row{Problem: bad}
	}
	revision := uint32(1)
	if in.Revision != nil {
		revision = *in.Revision
	}
	status, ok := nucleicpb.ParseStatus(in.Status)
	if !ok {
		return row{Problem: explain(rules.InvalidStatus)}
	}
	m := &nucleicpb.Resulted{
		Tube: []byte(in.Tube), Lab: []byte(in.Lab), Revision: revision, Status: status, Outcome: outcomeOf(in.Outcome),
		ReceivedAt: millis(in.ReceivedAt), TestedAt: millis(in.TestedAt), ReportedAt: millis(in.ReportedAt),
		Method: []byte(in.Method), Operator: []byte(in.Operator), DoorAt: a.now(),
	}
	if bad := refusal(rules.CheckResulted(m, noFutureLimit)); bad != nil {
		return row{Problem: bad}
	}
	return a.resultRow(s, m, in.DayOnly, &in.provenance)
}

// resultRow queues a validated result for placing. The method is checked here rather than in the rules, so that
// its vocabulary can change without a new version of the rules.
func (a *API) resultRow(s *submission, m *nucleicpb.Resulted, dayOnly bool, from *provenance) row {
	a.noteLab(s, m)
	if len(m.Method) > 0 && nucleicpb.NotNucleicAcid(string(m.Method)) {
		return row{Problem: explain(notNucleicAcid)}
	}
	return a.queueReport(s, report{result: *m, dayOnly: dayOnly}, from)
}
