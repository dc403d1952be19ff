package citizens

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
)

func (h *Handler) Part() core.Part {
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "POST /v1/persons/resolve", Class: web.Normal, Access: access.Only(access.Booth, access.Officer, access.Citizen, access.Community).Within(access.ScopePerson), Handler: h.resolve},
			{Pattern: "POST /v1/citizens", Class: web.Normal, Access: access.Only(access.Officer, access.Citizen).Within(access.ScopePerson), Handler: office.Write(h.Office, h.apply)},
			{Pattern: "GET /v1/citizens/{person}", Class: web.Normal, Access: core.ForPerson, Handler: h.showCitizen},
			{Pattern: "POST /v1/declarations", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(h.Office, h.declare)},
			{Pattern: "POST /v1/declarations/withdrawal", Class: web.Normal, Access: access.Only(access.Citizen, access.Community).Within(access.ScopePerson), Handler: web.Lingering(office.Write(h.Office, h.withdraw))},
		},
		Routes: []web.Route{
			{Pattern: "POST /v1/persons/names", Class: web.Normal, Access: access.Only(access.Officer, access.Approver).Within(access.ScopePerson), Handler: h.showNames},
			{Pattern: "POST /v1/residents/batch", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: h.addResidents},
			{Pattern: "POST /v1/residents/check", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: h.checkResidents},
			{Pattern: "POST /v1/guardians", Class: web.Normal, Access: access.Only(access.Officer), Handler: office.Write(h.Office, h.bind)},
			{Pattern: "POST /v1/joins", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.link)},
			{Pattern: "GET /v1/joins", Class: web.Normal, Access: access.Only(access.Officer, access.Approver).Within(access.ScopePerson), Handler: h.showJoins},
			{Pattern: "POST /v1/partings", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.unlink)},
			{Pattern: "POST /v1/corrections", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.correct)},
		},
	}
}
