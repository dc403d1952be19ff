package help

import (
	"cmp"
	"math"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
)

type handler struct {
	*office.Office
	codes *code.Handler
}

// Part is the routes.
func Part(o *office.Office, codes *code.Handler) core.Part {
	h := handler{o, codes}
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/help", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(o, h.ask)},
		{Pattern: "GET /v1/help", Class: web.Normal, Access: core.ForPerson, Handler: h.show},
	}}
}

type input struct {
	rest.Who
	Need   string `json:"need"`
	Text   string `json:"text"`
	Phone  string `json:"phone"`
	Urgent bool   `json:"urgent"`
}

// ask is POST /v1/help.
func (h handler) ask(req *office.Request, in *input) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if bad := h.ActFor(req.Visit, person); bad != nil {
		return bad
	}
	if in.Text != "" && !rest.IsStatement(in.Text) {
		return rest.Explain(rules.CodeText)
	}
	if len(in.Phone) > rest.MaxPhone || in.Phone != "" && rest.Telephone(in.Phone) == "" {
		return rest.Explain(rest.CodePhone)
	}
	level, isInCharge := h.evaluate(req, person)
	switch asked, err := attempt(req, person); {
	case err != nil:
		return err
	case asked.Elsewhere:
		return req.SubmitOne(office.Held())
	case !asked.Here && level == colour.Green:
		return rest.Explain(rest.CodeNotRestricted)
	}
	division, err := h.divisionOf(req, person, in.Document)
	if err != nil {
		return err
	}
	f := &displaypb.HelpRequested{Person: displaypb.Person(person), Need: in.Need, Division: division, Urgent: in.Urgent, At: req.At}
	details, err := disclosure.AsRequest(req.Context, h.Core, req.Visit, person, vault.Citizen{Phone: in.Phone, Note: in.Text})
	if err != nil {
		return err
	}
	if isInCharge {
		details.SenderLimited = false
	}
	if f.KeyID, f.Sealed, err = h.Vault.Seal(person, details); err != nil {
		return err
	}
	row := h.RowOf(f)
	row.Location = "/v1/help?person=" + person.String()
	return req.SubmitOne(row)
}

// attempt reports whether this carrier or the other has already stored the request, which may be a retry.
func attempt(req *office.Request, p identity.Person) (citizens.Attempts, error) {
	return citizens.Attempt(req, p, req.At, func(shard machine.Reader, at int64) (asked bool) {
		for _, x := range requestsSince(shard, ofPerson(displaypb.Person(p)), at-1) {
			asked = asked || x.At == at
		}
		return asked
	})
}

// evaluate returns the level of a person's code, and whether the office is in charge of the person anyway. A code that
// lacks data is not green, so nobody goes without medicine because a store is down.
func (h handler) evaluate(req *office.Request, p identity.Person) (level colour.Level, isInCharge bool) {
	h.codes.Evaluate(req.Context, p, func(c *code.Evaluation) {
		level, isInCharge = c.Verdict.Level, slices.ContainsFunc(c.Verdict.Reasons, putsOfficeInCharge)
	})
	return level, isInCharge
}

// putsOfficeInCharge reports whether a reason is a restriction or a positive result that keeps its person from moving
// freely. One officer cannot bring those about. A code's level says nothing of that: a rule set may give any level to a
// declaration, to a missing test or to missing data.
func putsOfficeInCharge(r colour.Reason) bool {
	if r.Level <= colour.Yellow { // a whole district may have missed a test
		return false
	}
	switch r.Code {
	case colour.Positive, colour.PoolPositive, colour.ResultsConflict, colour.DiseasePositive, colour.DiseaseRetest, colour.DiseaseMeasure:
		return true
	}
	return r.Code.IsRestriction()
}

// divisionOf returns the division that must help a person: their township, else their county, else the province.
func (h handler) divisionOf(req *office.Request, p identity.Person, doc *identity.Document) (string, error) {
	county, err := req.CountyOf(p, doc)
	if err != nil {
		return "", err
	}
	known, err := req.SourcesAt(p, math.MaxInt64) // help goes to where they are now
	home := known.Home(county).Division
	if roster.SameProvince(home, h.Division) {
		county = core.County(home)
	}
	if township, named := divisions.Code(home).Township(); named && core.County(home) == county {
		return township, err
	}
	return cmp.Or(county, h.Division), err
}

// Answer is a request for help, with the state of its task.
type Answer struct {
	Task     string `json:"task"`
	Need     string `json:"need"`
	Urgent   bool   `json:"urgent,omitempty"`
	Text     string `json:"text,omitempty"`
	Phone    string `json:"phone,omitempty"`
	State    string `json:"state"` // open, claimed, done
	Division string `json:"division"`
	At       string `json:"at"`
	Due      string `json:"due"`
}

// show is GET /v1/help. It lists a person's requests, the newest first. If access is enforced, an officer
// sees only the requests of their own territory.
func (h handler) show(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return err
	}
	v, all := web.Visit(r), []Answer{}
	if bad := h.ActFor(v, person); bad != nil {
		return bad
	}
	purposeOf, err := disclosure.ForRequest(r.Context(), h.Core, v, person)
	if err != nil {
		return err
	}
	response := disclosure.To(v)
	err = h.ReadNewest(r.Context(), h.ShardOf(person), func(view machine.View) {
		for _, x := range slices.Backward(requestsSince(view, ofPerson(displaypb.Person(person)), h.Now()-listedFor)) {
			one := answerOf(x, rules.TaskOf(view, x.id, x.Person))
			if core.ByOfficer(v, person) && v.Enforced() && !v.Covers(one.Division) {
				continue
			}
			if said, err := h.Vault.Open(x.Person, x.KeyID, x.Sealed); err == nil {
				why := purposeOf(disclosure.OpenRequest{Division: one.Division, Closed: one.State == "done"}, x.At, said)
				said = response.Disclose(why, person, said)
				one.Text, one.Phone = said.Note, said.Phone
			}
			all = append(all, one)
		}
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]Answer{"requests": all})
}

func answerOf(x request, t *rules.Task) Answer {
	out := Answer{
		Task: tasks.ID(x.id, x.Person), Need: x.Need, Urgent: x.Urgent, State: "open", Division: cmp.Or(t.Division, x.Division),
		At: rest.FormatTime(x.At), Due: rest.FormatTime(x.due()),
	}
	if t.DoneAt != 0 {
		out.State = "done"
	} else if t.State == rules.TaskClaimed {
		out.State = "claimed"
	}
	return out
}
