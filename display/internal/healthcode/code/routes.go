package code

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
)

// Part is the routes that show one person's code.
func (h *Handler) Part() core.Part {
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "GET /v1/code", Class: web.Vital, Access: core.ForPerson, Handler: h.showCode, Triage: true},
			{Pattern: "GET /v1/code.png", Class: web.Normal, Access: core.ForPerson, Handler: h.drawCode},
			{Pattern: "GET /v1/vaccinations", Class: web.Optional, Access: core.ForPerson, Handler: h.showVaccinations},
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
