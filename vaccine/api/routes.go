package api

import (
	_ "embed"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/internal/contract/redact"
)

//go:embed openapi.yaml
var openAPI []byte

// routes lists the endpoints. History requests are shed first under load, because displays get a summary from
// the middle store.
func (a *API) routes() []web.Route {
	return redact.Redactor{}.Routes([]web.Route{
		{Pattern: "POST /v1/doses", Class: web.Normal, Access: access.Only(access.Booth).Within(access.ScopeSite), Handler: a.give},
		{Pattern: "POST /v1/doses/batch", Class: web.Normal, Access: access.Only(access.Booth).Within(access.ScopeSite), Handler: a.giveBatch},
		{Pattern: "POST /v1/doses/check", Class: web.Optional, Access: access.Only(access.Booth).Within(access.ScopeSite), Handler: a.checkDoses},
		{Pattern: "POST /v1/corrections", Class: web.Normal, Access: access.Only(access.Booth, access.Officer), Handler: a.correct},
		{Pattern: "GET /v1/persons/{person}/doses", Class: web.Optional, Access: access.Only(access.Booth, access.Officer, access.Citizen).Within(access.ScopePerson), Handler: a.showDoses},
		{Pattern: "GET /v1/doses/misread", Class: web.Optional, Access: access.Only(access.Officer), Handler: a.listMisread},
		{Pattern: "POST /v1/doses/misread/corrections", Class: web.Normal, Access: access.Only(access.Officer), Handler: a.correctMisread},
		web.ContractRoute(openAPI),
	})
}

// Register adds the endpoints to a server.
func (a *API) Register(s *web.Server) { s.Mount(a.routes()...) }

// Rules says who may use each route. openapi.yaml says the same in x-roles and x-scope.
var Rules = web.RulesOf(new(API).routes())

// Route is one endpoint, without its entry in Rules.
type Route web.Binding

// Routes lists the endpoints.
func (a *API) Routes() []Route { return web.Bindings[Route](a.routes()) }
