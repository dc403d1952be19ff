package api

import (
	_ "embed"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/internal/contract/redact"
	"qianma/internal/contract/urgency"
)

//go:embed openapi.yaml
var openAPI []byte

// routes lists the endpoints. Under load, registrations are never shed in favour of other requests, and worklist
// reads are shed first.
func (a *API) routes() []web.Route {
	readers := access.Only(access.Booth, access.Lab, access.Officer)
	parties := access.Only(access.Booth, access.Lab, access.Officer, access.Approver, access.Operator).Strict()
	return redact.Redactor{Hasher: a.hasher, HoldsTubes: holdsTubes}.Routes(append([]web.Route{
		urgency.Route("POST /v1/registrations", access.Only(access.Booth).Within(access.ScopeSite), a.receipts.confirming(a.register)),
		urgency.Route("POST /v1/registrations/batch", access.Only(access.Booth).Within(access.ScopeSite), a.receipts.confirming(a.registerBatch)),
		{Pattern: "GET /v1/receipts", Class: web.Normal, Access: access.Only(access.Booth, access.Lab), Handler: a.receipts.show},
		{Pattern: "POST /v1/registrations/check", Class: web.Optional, Access: access.Only(access.Booth).Within(access.ScopeSite), Handler: a.checkRegistrations},
		urgency.Route("POST /v1/registrations/tubes", access.Only(access.Booth), a.chooseTubes),
		{Pattern: "POST /v1/registrations/file", Class: web.Optional, Access: access.Only(access.Booth), Handler: a.readSwabFile},
		urgency.Route("POST /v1/tubes", access.Only(access.Booth).Within(access.ScopeSite), a.openTube),
		urgency.Route("POST /v1/tubes/{tube}/seal", access.Only(access.Booth).Within(access.ScopeSite), a.sealTube),
		{Pattern: "POST /v1/sites", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: a.openSite},
		{Pattern: "POST /v1/sites/batch", Class: web.Optional, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: a.publishSites},
		{Pattern: "POST /v1/sites/check", Class: web.Optional, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: a.checkSites},
		{Pattern: "POST /v1/boxes", Class: web.Normal, Access: access.Only(access.Booth).Within(access.ScopeSite), Handler: a.packBox},
		urgency.Route("POST /v1/receptions", access.Only(access.Lab).Within(access.ScopeLab), a.receive),
		urgency.Route("POST /v1/results", access.Only(access.Lab).Within(access.ScopeLab), a.report),
		urgency.Route("POST /v1/results/batch", access.Only(access.Lab).Within(access.ScopeLab), a.reportBatch),
		{Pattern: "POST /v1/results/check", Class: web.Optional, Access: access.Only(access.Lab).Within(access.ScopeLab), Handler: a.checkResults},
		urgency.Route("POST /v1/results/tubes", access.Only(access.Lab), a.chooseResultTubes),
		{Pattern: "POST /v1/results/file", Class: web.Optional, Access: access.Only(access.Lab), Handler: a.readFile},
		{Pattern: "GET /v1/labs", Class: web.Optional, Access: access.Only(access.Officer, access.Operator), Handler: a.listLabs},
		{Pattern: "GET /v1/senders", Class: web.Optional, Access: access.Only(access.SRE), Handler: a.listSenders},
		{Pattern: "POST /v1/results/origins", Class: web.Optional, Access: access.Only(access.Citizen).Within(access.ScopePerson), Handler: a.showOrigins},
		{Pattern: "POST /v1/corrections", Class: web.Normal, Access: access.Only(access.Booth, access.Lab, access.Officer).Within(access.ScopeLab), Handler: a.correct},
		{Pattern: "GET /v1/tubes", Class: web.Optional, Access: access.Only(access.Booth, access.Lab, access.Officer, access.Approver), Handler: a.findTubes},
		{Pattern: "GET /v1/tubes/{tube}", Class: web.Normal, Access: access.Only(access.Booth, access.Lab, access.Officer, access.Approver).Within(access.ScopeDivision), Handler: a.showTube},
		{Pattern: "GET /v1/boxes/{box}", Class: web.Normal, Access: readers, Handler: a.showBox},
		{Pattern: "GET /v1/sites/{site}", Class: web.Normal, Access: readers, Handler: a.showSite},
		{Pattern: "GET /v1/worklists/{list}", Class: web.Optional, Access: readers, Handler: a.showWorklist},
		{Pattern: "GET /v1/sites/{site}/tubes", Class: web.Optional, Access: access.Only(access.Booth, access.Officer).Within(access.ScopeSite), Handler: a.showSiteTubes},
		{Pattern: "GET /v1/approvals", Class: web.Normal, Access: parties, Handler: a.listProposals},
		{Pattern: "GET /v1/approvals/{proposal}", Class: web.Normal, Access: parties.Within(access.ScopeDivision), Handler: a.showProposal},
		{Pattern: "POST /v1/approvals", Class: web.Normal, Access: parties.Within(access.ScopeDivision), Handler: a.decide},
		web.ContractRoute(openAPI),
	}, append(findingsAPI{a}.routes(), a.appointments.Routes()...)...))
}

// holdsTubes reports whether the caller is a booth or a lab. A caller without an access token, on trial, may be either.
func holdsTubes(r *http.Request) bool {
	c := web.Visit(r).Caller
	return c == nil || c.Roles&access.RolesOf(access.Booth, access.Lab) != 0
}

// Register adds the endpoints to a server.
func (a *API) Register(s *web.Server) {
	a.enforced = s.Enforced()
	s.Metrics().MustRegister(a.appointments.Outcomes, a.tests, a.rowCounter.rows, a.rowCounter.rejectedBatches)
	s.Mount(a.routes()...)
}

// Rules says who may use each route. openapi.yaml says the same in x-roles and x-scope.
var Rules = web.RulesOf(new(API).routes())

// Route is one endpoint, without its entry in Rules.
type Route web.Binding

// Routes lists the endpoints.
func (a *API) Routes() []Route { return web.Bindings[Route](a.routes()) }
