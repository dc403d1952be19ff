package serve

import (
	_ "embed"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/internal/contract/redact"
)

//go:embed openapi.yaml
var openAPI []byte

// routes lists the HTTP endpoints, which are for staff and their tools. Display uses RPC instead.
func (s *Server) routes() []web.Route {
	return redact.Redactor{}.Routes([]web.Route{
		{Pattern: "POST /v1/lookup", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopePerson), Handler: s.lookUp},
		{Pattern: "GET /v1/persons/{person}", Class: web.Optional, Access: access.Only(access.Officer).Within(access.ScopePerson), Handler: s.showPerson},
		web.ContractRoute(openAPI),
	})
}

// RegisterHTTP adds the endpoints to a server.
func (s *Server) RegisterHTTP(w *web.Server) { w.Mount(s.routes()...) }

// Rules says who may use each route. openapi.yaml says the same in x-roles and x-scope.
var Rules = web.RulesOf(new(Server).routes())

// Route is one endpoint, without its entry in Rules.
type Route web.Binding

// Routes lists the endpoints.
func (s *Server) Routes() []Route { return web.Bindings[Route](s.routes()) }
