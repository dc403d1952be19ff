package lists

import (
	"cmp"
	"net/http"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
)

// LeadInput is a row of POST /v1/leads/batch. It gives the telephone number, and perhaps the name, of a listed person
// whose identity document is unknown.
type LeadInput struct {
	List     string `json:"list"`
	Phone    string `json:"phone"`
	Name     string `json:"name"`
	Note     string `json:"note"`
	Division string `json:"division"` // who must identify the person; defaults to the list's territory, or else its office
	Urgency  string `json:"urgency"`
	Operator string `json:"operator"`

	Reference string `json:"reference"` // only if it differs from the list's reference
}

// urgencies maps a lead's urgency to the hours within which officers must follow it up.
var urgencies = map[string]uint32{"": 48, "normal": 48, "urgent": 24, "immediate": 12}

// Read validates a lead for list l, and normalises it in place, with the list's defaults. It returns the
// hours until the lead's task is due.
func (in *LeadInput) Read(v *access.Visit, l *rules.List) (hours uint32, bad *problem.Problem) {
	if bad := v.Over(l.Opened.Source); bad != nil {
		return 0, bad
	}
	statesDivision := rules.IsDivision(in.Division)
	in.Division = cmp.Or(in.Division, l.Opened.Territory, l.Opened.Source)
	switch {
	case l.Withdrawn != nil:
		return 0, rest.Explain(rest.CodeListClosed)
	case statesDivision && !v.Knows(in.Division):
		return 0, rest.Explain(rest.CodeDivisionUnknown)
	case rules.IsDivision(in.Division) && v.Waits() && !roster.SameProvince(in.Division, l.Opened.Source):
		return 0, rest.Explain(rest.CodeTerritory)
	}
	if err := v.Named(&in.Operator); err != nil {
		return 0, problem.From(err)
	}
	in.Operator, in.Phone, in.Name = cmp.Or(in.Operator, l.Opened.Operator), rest.Telephone(in.Phone), strings.TrimSpace(in.Name)
	hours, ok := urgencies[in.Urgency]
	switch {
	case !ok:
		return 0, rest.Invalid("the urgency is not one", "send normal, urgent or immediate")
	case in.Phone == "":
		return 0, rest.Explain(rest.CodePhone)
	case rules.Length(in.Name) > rest.MaxName || rules.Length(in.Note) > rules.MaxSentence || rules.Length(in.Reference) > rules.MaxText:
		return 0, rest.Explain(rules.CodeText)
	case !rules.IsDivision(in.Division):
		return 0, rest.Explain(rules.CodeDivision)
	}
	return hours, nil
}

// leadCheckInput is a row of POST /v1/leads/check.
type leadCheckInput struct {
	LeadInput
	Source string `json:"source"` // the list's office, if the list is not opened yet
}

// LeadsPart is the route that validates leads before they are sent. It writes nothing.
func LeadsPart(h *Handler) core.Part {
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/leads/check", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: h.checkLeads},
	}}
}

// checkLeads is POST /v1/leads/check. It reports which leads would be rejected. A lead that the list
// already has counts as accepted.
func (h *Handler) checkLeads(w http.ResponseWriter, r *http.Request) error {
	_, rows, err := office.ReadBatch(h.Office, w, r, office.Bulk, h.validateLead)
	if err != nil {
		return err
	}
	outcomes := make([]web.Outcome, len(rows))
	for i, row := range rows {
		outcomes[i].Problem = row.Problem
		if row.Problem == nil {
			outcomes[i].Status = machine.Accepted
		}
	}
	return web.WriteRows(w, nil, outcomes, h.Explain)
}

func (h *Handler) validateLead(req *office.Request, in *leadCheckInput) office.Row {
	var l rules.List
	var bad *problem.Problem
	if in.List == "" {
		bad = req.Source(&in.Source)
		l.Opened = &displaypb.ListOpened{Source: in.Source}
	} else {
		l, bad = h.Find(req.Snapshot, in.List)
	}
	if bad == nil {
		_, bad = in.Read(req.Visit, &l)
	}
	return office.Refused(bad)
}
