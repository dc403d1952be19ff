package lists

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
)

// Part returns the package's routes, and the job that finds conflicts.
func (h *Handler) Part() core.Part {
	return core.Part{
		Jobs: []jobs.Job{h.conflicts.Job()},
		Routes: []web.Route{
			{Pattern: "POST /v1/lists", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: openHandler(h, (*office.Request).SubmitOne)},
			{Pattern: "POST /v1/lists/check", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: openHandler(h, (*office.Request).CheckOne)},
			{Pattern: "GET /v1/lists", Class: web.Normal, Access: access.Only(access.Officer, access.Approver), Handler: h.showLists},
			{Pattern: "GET /v1/lists/{list}", Class: web.Normal, Access: access.Only(access.Officer, access.Approver).Within(access.ScopeDivision), Handler: h.Bulk(h.showList)},
			{Pattern: "GET /v1/lists/{list}/rows", Class: web.Normal, Access: access.Only(access.Officer, access.Approver).Within(access.ScopeDivision), Handler: h.Bulk(h.showListRows)},
			{Pattern: "POST /v1/lists/rows/batch", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: h.listRows},
			{Pattern: "POST /v1/lists/rows/check", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: h.checkListRows},
			{Pattern: "POST /v1/lists/{list}/rows/withdrawal", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.withdrawRows)},
			{Pattern: "POST /v1/lists/{list}/approval", Class: web.Normal, Access: access.Only(access.Approver).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.approveList)},
			{Pattern: "POST /v1/lists/{list}/withdrawal", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(h.Office, h.withdrawList)},
		},
	}
}
