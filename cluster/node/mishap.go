package node

import (
	"net/http"

	"qianma/cluster/mishap"
	"qianma/cluster/web"
)

// MishapsAnswer is the response of GET /v1/mishaps: the drill orders in force in this process. A
// process that was not started for drills lacks the route.
type MishapsAnswer struct {
	Process string         `json:"process"`
	Orders  []mishap.Order `json:"orders"`
}

// serveMishaps lets a drill ask which orders are in force. Each request reloads the orders, so a
// new or cancelled order takes effect before the response, and the response is accurate.
func (b *Base) serveMishaps() {
	if b.kit == nil {
		return
	}
	b.Web.HandleClass(web.Operations, "GET /v1/mishaps", func(w http.ResponseWriter, _ *http.Request) error {
		orders, err := b.kit.Look()
		if err != nil {
			return err
		}
		return web.WriteJSON(w, http.StatusOK, MishapsAnswer{b.Config.Name, orders})
	})
}
