package vehicles

import (
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
)

type handler struct {
	*office.Office
	codes  *code.Handler
	checks *prometheus.CounterVec
}

func Part(o *office.Office, codes *code.Handler) core.Part {
	h := handler{o, codes, prometheus.NewCounterVec(prometheus.CounterOpts{Name: "qianma_display_vehicle_checks_total", Help: "Checks of vehicle passes."}, []string{"instruction"})}
	staff := func(roles ...access.Role) access.Rule { return access.Only(roles...).Within(access.ScopeDivision) }
	return core.Part{Metrics: []prometheus.Collector{h.checks}, Routes: []web.Route{
		{Pattern: "POST /v1/vehicles", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(o, h.apply)},
		{Pattern: "POST /v1/vehicles/batch", Class: web.Normal, Access: staff(access.Officer), Handler: office.Batch(o, office.Bulk, h.uploadRow)},
		{Pattern: "POST /v1/vehicles/check", Class: web.Normal, Access: staff(access.Officer), Handler: h.preview},
		{Pattern: "GET /v1/vehicles", Class: web.Normal, Access: core.ForPerson, Handler: h.showOwn},
		{Pattern: "GET /v1/vehicles/office", Class: web.Normal, Access: staff(access.Officer, access.Approver), Handler: h.showOffice},
		{Pattern: "POST /v1/vehicles/{pass}/agreement", Class: web.Normal, Access: core.ForPerson, Handler: h.crewActHandler(agreed)},
		{Pattern: "POST /v1/vehicles/{pass}/withdrawal", Class: web.Normal, Access: core.ForPerson, Handler: h.crewActHandler(withdrawn)},
		{Pattern: "POST /v1/vehicles/{pass}/approval", Class: web.Normal, Access: staff(access.Approver), Handler: office.Write(o, h.approve)},
		{Pattern: "POST /v1/vehicles/{pass}/revocation", Class: web.Normal, Access: staff(access.Officer, access.Approver), Handler: office.Write(o, h.revoke)},
		{Pattern: "POST /v1/vehicles/verify", Class: web.Normal, Access: access.Only(access.Gate), Handler: h.verify},
	}}
}
