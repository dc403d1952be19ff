package figures

import (
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
)

// Part returns the routes and the jobs.
func (h *Handler) Part() core.Part {
	return core.Part{
		Routes: []web.Route{
			{Pattern: "GET /v1/gate-list", Class: web.Normal, Access: access.Only(access.Gate, access.Officer).Within(access.ScopeDivision), Handler: h.showGateList},
			{Pattern: "POST /v1/rule-sets/what-if", Class: web.Normal, Access: access.Only(access.Officer, access.Operator), Handler: h.whatIf},
			{Pattern: "GET /v1/figures", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator), Handler: h.Bulk(h.showFigures)},
			{Pattern: "GET /v1/figures/history", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator), Handler: h.Bulk(h.showHistory)},
			{Pattern: "GET /v1/reports/evening", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator), Handler: h.Bulk(h.showReport)},
			{Pattern: "GET /v1/reports/unequal", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Auditor), Handler: h.showUnequal},
			{Pattern: "GET /v1/reports/unusual", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Auditor), Handler: h.showUnusual},
			{Pattern: "GET /v1/reports/offices", Class: web.Normal, Access: access.Anyone, Handler: h.showOffices},
		},
		Jobs:    append(h.counts.minuteJobs(), h.survey.job(), h.counts.job(), h.gateListJob()),
		Metrics: []prometheus.Collector{h.survey, h.counts},
	}
}
