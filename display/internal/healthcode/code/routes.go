package code

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
	"qianma/internal/contract/urgency"
)

// Part returns the routes that show one person's code.
func (h *Handler) Part() core.Part {
	return core.Part{
		PhoneRoutes: []web.Route{
			urgency.Route("GET /v1/code", core.ForPerson, h.showCode),
			urgency.Route("GET /v1/code.png", core.ForPerson, h.drawCode),
			urgency.Route("GET /v1/vaccinations", core.ForPerson, h.showVaccinations),
		},
	}
}

// FormsPart returns the routes for many codes at once, and for the form of the page without scripts.
func (h *Handler) FormsPart() core.Part {
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "POST /v1/codes/batch", Class: web.Normal, Access: access.Only(access.Officer, access.Citizen).Within(access.ScopePerson), Handler: h.Bulk(h.showCodes)},
			{Pattern: "POST /plain", Class: web.Normal, Access: access.Only(access.Officer, access.Citizen).Within(access.ScopePerson), Handler: h.showPlainCode},
		},
	}
}
