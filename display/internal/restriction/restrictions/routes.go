package restrictions

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
)

func (h *Handler) Part() core.Part {
	return core.Part{
		Routes: []web.Route{
			{Pattern: "POST /v1/restrictions", Class: web.Normal, Access: access.Only(access.Officer, access.RuleService).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.restrict)},
			{Pattern: "POST /v1/restrictions/batch", Class: web.Normal, Access: access.Only(access.Officer, access.RuleService).Within(access.ScopeDivision), Handler: office.Batch(h.Office, office.Interactive, h.restrictRow)},
			{Pattern: "GET /v1/restrictions", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Citizen).Within(access.ScopePerson), Handler: h.showRestrictions},
			{Pattern: "POST /v1/releases", Class: web.Normal, Access: access.Only(access.Officer, access.RuleService).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.release)},
			{Pattern: "POST /v1/releases/batch", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Batch(h.Office, office.Bulk, releaseRow)},
			{Pattern: "POST /v1/releases/matching", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.releaseMatching)},
			{Pattern: "GET /v1/restricted", Class: web.Normal, Access: access.Only(access.Officer, access.Approver), Handler: h.Bulk(h.showRestricted)},
			{Pattern: "POST /v1/discharges", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.discharge)},
		},
	}
}
