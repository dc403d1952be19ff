package core

import (
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/web"
	"qianma/display/internal/jobs"
)

// Part is one capability of display, as display/api assembles it.
type Part struct {
	Routes []web.Route
	// PhoneRoutes are also served by a process that serves only codes. They must not scan all people.
	PhoneRoutes []web.Route
	Jobs        []jobs.Job
	// PhoneJobs also run in such a process, under the same rule.
	PhoneJobs []jobs.Job
	Metrics   []prometheus.Collector
}
