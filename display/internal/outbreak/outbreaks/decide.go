package outbreaks

import (
	"cmp"
	"encoding/json/jsontext"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

type handler struct {
	*office.Office
	board  *Board
	drafts Drafts
}

func Part(o *office.Office, drafts Drafts) core.Part {
	b := drafts.Board
	h, officer := handler{o, b, drafts}, access.Only(access.Officer).Within(access.ScopeDivision)
	inForce := func() (n float64) {
		if r := b.Recent(o.Now()); r != nil {
			n = float64(len(r.InForce(o.Now())))
		}
		return n
	}
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "GET /v1/diseases", Class: web.Optional, Access: access.Anyone, Handler: h.showDiseases},
			{Pattern: "GET /v1/outbreaks", Class: web.Optional, Access: access.Anyone, Handler: h.showOutbreaks},
			{Pattern: "GET /outbreaks", Class: web.Optional, Access: access.Anyone, Handler: h.showPage},
		},
		Routes: []web.Route{
			{Pattern: "POST /v1/diseases", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: office.Write(o, h.publish)},
			{Pattern: "POST /v1/outbreaks", Class: web.Normal, Access: officer, Handler: office.Write(o, h.decide(actDeclared))},
			{Pattern: "POST /v1/outbreaks/renewals", Class: web.Normal, Access: officer, Handler: office.Write(o, h.decide(actRenewed))},
			{Pattern: "POST /v1/outbreaks/endings", Class: web.Normal, Access: officer, Handler: office.Write(o, h.decide(actEnded))},
		},
		Metrics: []prometheus.Collector{
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "qianma_display_outbreaks", Help: "Outbreaks in force now, those of COVID-19 too."}, inForce),
		},
	}
}

// Draft is the body of a request with a disease's file.
type Draft struct {
	Disease  jsontext.Value `json:"disease"`
	Operator string         `json:"operator"`
	Approver string         `json:"approver"`
}

// Drafts validates the files of diseases that operators send.
type Drafts struct {
	Board *Board
	// Check refuses a disease whose results would not be kept.
	Check func(*office.Snapshot, *disease.File) error
}

// Read checks a draft and its sender, and makes its document canonical. It also returns what is published.
func (d Drafts) Read(req *office.Request, in *Draft) (*disease.File, *Reading, error) {
	if bad := req.Visit.Over(kinds.Province); bad != nil {
		return nil, nil, problem.New(bad.Code, "diseases are the province's, and this access token is for a part of it; nothing was done", "give the file to an operator of the whole province")
	}
	published, err := d.Board.Newest(req.Context)
	if err != nil {
		return nil, nil, err
	}
	in.Disease = in.Disease.Clone()
	_ = in.Disease.Canonicalize() // Parse reports invalid JSON
	file, faults := disease.Parse(in.Disease, published.Diseases.Files())
	if file != nil {
		faults = append(faults, file.StrainFaults()...)
	}
	if len(faults) > 0 {
		return nil, nil, problem.New(codeInvalid, "the disease's file has faults: "+strings.Join(faults, "; "), "correct them; qianma disease example prints a file that has none")
	}
	return file, published, d.Check(req.Snapshot, file)
}

// publish is POST /v1/diseases.
func (h handler) publish(req *office.Request, in *Draft) error {
	file, published, err := h.drafts.Read(req, in)
	if err = cmp.Or(err, req.Sign(&in.Operator, &in.Approver)); err != nil {
		return err
	}
	return h.submit(req, &displaypb.DiseasePublished{
		Disease: file.ID, Edition: published.Diseases.NextEdition(file.ID), Document: in.Disease, Operator: in.Operator, Approver: in.Approver, At: req.At,
	})
}

// submit commits or proposes a fact. A fact that is already stored is answered as a duplicate, and not
// proposed.
func (h handler) submit(req *office.Request, f displaypb.Body) error {
	rows := []office.Row{h.RowIn(shard, f)}
	switch outcomes, err := req.Try(rows); {
	case err != nil:
		return err
	case rows[0].Problem != nil:
		return rows[0].Problem
	case outcomes[0].Status == machine.Duplicate:
		return req.SubmitOne(office.Held())
	}
	return req.SubmitOne(rows[0])
}

type decisionInput struct {
	office.Signers
	Disease  string   `json:"disease"`
	Division string   `json:"division"`
	Until    web.Time `json:"until"`
	Reason   string   `json:"reason"`
}

var errOtherDivision = problem.New(CodeNone, "the outbreak of this division has ended before, and one of a larger or smaller division is still in force there; nothing was done",
	"qianma outbreak list shows its division; name that one to end it")

// decide returns the handler that declares, renews or ends an outbreak, according to act.
func (h handler) decide(act string) func(*office.Request, *decisionInput) error {
	return func(req *office.Request, in *decisionInput) error {
		if err := in.Sign(req); err != nil {
			return err
		}
		f := &displaypb.OutbreakDecided{
			Disease: in.Disease, Division: cmp.Or(in.Division, in.Source, h.Division), Act: act, Until: rest.TimeOr(in.Until, 0),
			Reason: identity.MaskText(strings.Join(strings.Fields(in.Reason), " ")), Operator: in.Operator, Approver: in.Approver, At: req.At,
		}
		f.Source = cmp.Or(in.Source, f.Division)
		if err := h.checkRequest(req, f); err != nil {
			return err
		}
		if err := h.linkToEarlier(req, f); err != nil {
			return err
		}
		return h.submit(req, f)
	}
}

// checkRequest checks a decision's division and end, and the caller's authority over the division.
func (h handler) checkRequest(req *office.Request, f *displaypb.OutbreakDecided) error {
	switch {
	case !rules.IsDivision(f.Division), h.Division != "" && f.Division[:2] != h.Division[:2]:
		return h.Explain(codeTerritory)
	case f.Act == actEnded && f.Until != 0:
		return rest.Invalid("an outbreak ends when that is approved, and at no stated time", "leave until out")
	case h.IsUnknown(shard):
		return errCatchingUp
	}
	if bad := req.Visit.Over(f.Division); bad != nil {
		return bad
	}
	if bad := req.Recipient(f.Division); bad != nil && f.Act == actDeclared {
		return bad
	}
	return nil
}

// linkToEarlier sets f.Follows and f.DeclaredAt from the stored decisions about f's disease and division.
func (h handler) linkToEarlier(req *office.Request, f *displaypb.OutbreakDecided) error {
	var last *Outbreak
	var coveredByOutbreak bool
	err := h.ReadNewest(req.Context, shard, func(v machine.View) {
		coveredByOutbreak = Touches(v, f.Disease, f.Division, req.At)
		last, f.Follows = lastOf(v, f.Disease, f.Division)
	})
	if err != nil {
		return err
	}
	if f.Act != actDeclared && last != nil {
		f.DeclaredAt = last.declaredAt()
	}
	alreadyEnded := last != nil && last.Ended
	if f.Act == actEnded && alreadyEnded && coveredByOutbreak { // "duplicate" would suggest that no outbreak covers the division
		return errOtherDivision
	}
	return nil
}
