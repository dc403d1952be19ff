// Package gates checks tokens, and publishes the keys for checking them without a network.
// It keeps nothing of a token and writes no fact.
package gates

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/code"
	"qianma/display/internal/core"
)

type handler struct{ *code.Handler }

// Part is the routes.
func Part(codes *code.Handler) core.Part {
	h := &handler{codes}
	return core.Part{PhoneRoutes: []web.Route{
		{Pattern: "POST /v1/verify", Class: web.Vital, Access: access.Anyone.Within(access.ScopePerson), Handler: h.verify},
		{Pattern: "GET /v1/keys", Class: web.Normal, Access: access.Anyone, Handler: h.showKeys},
	}}
}
