package pages

import (
	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
)

func (h *Handler) Part() core.Part {
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "GET /{$}", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("index.html")},
			{Pattern: "GET /gate", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("gate.html")},
			{Pattern: "GET /booth", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("booth.html")},
			{Pattern: "GET /lab", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("lab.html")},
			{Pattern: "GET /upload", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("upload.html")},
			{Pattern: "GET /office", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("office.html")},
			{Pattern: "GET /ops", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("ops.html")},
			{Pattern: "GET /sw.js", Class: web.Normal, Access: access.Anyone, Handler: h.showPage("sw.js")},
			{Pattern: "GET /page/{file...}", Class: web.Normal, Access: access.Anyone, Handler: h.showFile},
			{Pattern: "GET /assets/{file}", Class: web.Normal, Access: access.Anyone, Handler: h.showAsset},
		},
		Routes: []web.Route{
			{Pattern: "GET /v1/runs", Class: web.Normal, Access: access.Only(access.SRE), Handler: h.showRuns},
			{Pattern: "GET /v1/runs/report", Class: web.Normal, Access: access.Only(access.SRE), Handler: h.showRun},
		},
	}
}
