package appeals

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
)

func (h *Handler) Part() core.Part {
	return core.Part{
		Routes: []web.Route{
			{Pattern: "POST /v1/appeals", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(h.Office, h.file)},
			{Pattern: "GET /v1/appeals", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Citizen, access.Community).Within(access.ScopePerson), Handler: h.showAppeals},
			{Pattern: "POST /v1/appeals/{appeal}/answer", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(h.Office, h.answer)},
		},
	}
}
