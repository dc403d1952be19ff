package gates

import (
	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/looks"
	"qianma/display/internal/service/core"
	"qianma/display/token"
)

type handler struct {
	*code.Handler
	looks      *looks.Service
	neighbours *core.Recent[token.Neighbours]
}

// Part is the routes.
func Part(codes *code.Handler, book *peers.Book, recorder *looks.Service) core.Part {
	h := &handler{codes, recorder, core.NewRecent(codes.Core, func(r machine.Reader) token.Neighbours { return neighboursOf(book.In(r)) })}
	return core.Part{PhoneRoutes: []web.Route{
		{Pattern: "POST /v1/verify", Class: web.Vital, Access: access.Anyone.Within(access.ScopePerson), Handler: h.verify},
		{Pattern: "GET /v1/keys", Class: web.Normal, Access: access.Anyone, Handler: h.showKeys},
	}}
}
