package rulesets

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
)

func (h *Handler) Part() core.Part {
	return core.Part{
		Routes: []web.Route{
			{Pattern: "POST /v1/rule-sets", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.publish)},
			{Pattern: "GET /v1/rule-sets", Class: web.Normal, Access: access.Anyone, Handler: h.showRuleSets},
			{Pattern: "POST /v1/rule-sets/withdrawal", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.revert)},
		},
	}
}
