package areas

import (
	"cmp"
	"net/http"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/geo"
	"qianma/internal/domain/synthetic"
)

type declareInput struct {
	office.Signers
	Division string        `json:"division"`
	Words    string        `json:"words"`
	Shape    *geo.Geometry `json:"shape"`
	Grade    string        `json:"grade"`
	From     web.Time      `json:"from"`
	Until    web.Time      `json:"until"`
}

func (h handler) rowOf(req *office.Request, in *declareInput) office.Row {
	if err := in.Sign(req); err != nil {
		return office.Refused(problem.From(err))
	}
	in.Division, in.Words = cmp.Or(in.Division, in.Source), oneLine(in.Words)
	if !rules.IsDivision(in.Division) || h.Division != "" && in.Division[:provinceDigits] != h.Division[:provinceDigits] {
		return office.Refused(h.Explain(codeDivision))
	}
	shape, bad := h.checkExtent(in)
	if in.Division != synthetic.County {
		bad = cmp.Or(req.Recipient(in.Division), bad)
	}
	if bad != nil {
		return office.Refused(bad)
	}
	row := h.RowIn(shard, &displaypb.AreaDeclared{
		Division: in.Division, Words: in.Words, Shape: string(shape.Coordinates), Grade: in.Grade, From: rest.TimeOr(in.From, 0), Until: rest.TimeOr(in.Until, 0),
		Source: in.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
	})
	if shape.Reversed {
		row.Doubt = codeReversed
	}
	return row
}

// declare is POST /v1/areas.
func (h handler) declare(req *office.Request, in *declareInput) error {
	row := h.rowOf(req, in)
	req.Doubt = row.Doubt
	return h.submitOne(req, row)
}

// declareMany is POST /v1/areas/batch.
func (h handler) declareMany(w http.ResponseWriter, r *http.Request) error {
	req, rows, err := office.ReadBatch(h.Office, w, r, office.Bulk, h.rowOf)
	if err != nil {
		return err
	}
	return h.submit(req, rows, req.Submit)
}

func (h handler) submitOne(req *office.Request, row office.Row) error {
	if row.Problem != nil {
		return row.Problem
	}
	return h.submit(req, []office.Row{row}, func(rows []office.Row) error { return req.SubmitOne(rows[0]) })
}

// submit validates the rows, and either answers a preview or passes them to send. Rows that are already stored
// are answered as duplicates, and not proposed to an approver.
func (h handler) submit(req *office.Request, rows []office.Row, send func([]office.Row) error) error {
	outcomes, err := req.Try(rows)
	if err != nil {
		return err
	}
	if q := req.HTTP.URL.Query(); q.Has("preview") && q.Get("preview") != "false" {
		return web.WriteRows(req.Writer, nil, outcomes, h.Explain)
	}
	for i := range rows {
		if outcomes[i].Status == machine.Duplicate {
			rows[i] = office.Held()
		}
	}
	return send(rows)
}

// Change holds the request fields that a regrade and a lifting share.
type Change struct {
	office.Signers
	Reason   string `json:"reason"`
	Revision uint32 `json:"revision"` // the revision that the officer saw; 0 means the current revision
}

// signAndFind fills in the signers of a change, and returns the area in the request's path, including all
// acknowledged writes.
func (h handler) signAndFind(req *office.Request, in *Change) (a *area, err error) {
	if err := in.Sign(req); err != nil {
		return nil, err
	}
	id, err := displaypb.ParseID(req.HTTP.PathValue("area"))
	if err != nil {
		return nil, h.Explain(codeUnknown)
	}
	switch err := h.ReadNewest(req.Context, shard, func(v machine.View) { a = find(v, id) }); {
	case err != nil || a != nil:
		return a, err
	case h.IsUnknown(shard):
		return nil, errCatchingUp
	}
	return nil, h.Explain(codeUnknown)
}

type regradeInput struct {
	Change
	Grade string   `json:"grade"`
	Until web.Time `json:"until"`
}

// regrade is POST /v1/areas/{area}/regrade.
func (h handler) regrade(req *office.Request, in *regradeInput) error {
	a, err := h.signAndFind(req, &in.Change)
	if err != nil {
		return err
	}
	return h.submitOne(req, h.RowIn(shard, &displaypb.AreaRegraded{
		Area: a.id, Follows: cmp.Or(in.Revision, a.revision), Division: a.Division, Words: a.Words, Grade: cmp.Or(in.Grade, a.grade), Until: rest.TimeOr(in.Until, a.until),
		Reason: in.Reason, Source: a.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
	}))
}

// lift is POST /v1/areas/{area}/lift. During a partition, the carriers may have declared overlapping areas for
// the same place. lift also lifts those areas, if the caller has authority over them.
func (h handler) lift(req *office.Request, in *Change) error {
	a, err := h.signAndFind(req, in)
	if err != nil {
		return err
	}
	rowOf := func(a *area, follows uint32) office.Row {
		return h.RowIn(shard, &displaypb.AreaLifted{
			Area: a.id, Follows: follows, Division: a.Division, Words: a.Words,
			Reason: in.Reason, Source: a.Source, Operator: in.Operator, Approver: in.Approver, At: req.At,
		})
	}
	follows := cmp.Or(in.Revision, a.revision)
	rows := []office.Row{rowOf(a, follows)}
	if follows != a.revision || a.isOver(req.At) || !isText(in.Reason, rules.MaxSentence) {
		return h.submitOne(req, rows[0])
	}
	err = h.ReadNewest(req.Context, shard, func(v machine.View) {
		for _, overlapping := range othersAtPlace(v, a.id, a.From, a.until) {
			if !overlapping.isOver(req.At) && req.Visit.Covers(overlapping.Source) {
				rows = append(rows, rowOf(overlapping, overlapping.revision))
			}
		}
	})
	switch {
	case err != nil:
		return err
	case len(rows) == 1:
		return h.submitOne(req, rows[0])
	}
	return h.submit(req, rows, req.Submit)
}
