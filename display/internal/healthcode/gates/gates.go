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
	"qianma/internal/contract/urgency"
)

type handler struct {
	*code.Handler
	looks      *looks.Service
	neighbours *core.Recent[token.Neighbours]
}

// Part returns the routes that verify tokens and publish the keys.
func Part(codes *code.Handler, book *peers.Book, recorder *looks.Service) core.Part {
	h := &handler{codes, recorder, core.NewRecent(codes.Core, func(r machine.Reader) token.Neighbours { return neighboursOf(book.In(r)) })}
	return core.Part{PhoneRoutes: []web.Route{
		urgency.Route("POST /v1/verify", access.Anyone.Within(access.ScopePerson), h.verify),
		urgency.Route("GET /v1/keys", access.Anyone, h.showKeys),
	}}
}
