package api

import (
	"qianma/cluster/web"
	"qianma/display/internal/codepath"
	"qianma/display/internal/exchange/exchanger"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/task/taskstore"
)

// internals are the assembled parts that the tests of display's domains drive directly.
type internals struct {
	Core       *core.Core
	Codes      *code.Handler
	Figures    *figures.Handler
	DataPolicy *datapolicy.Handler
	Exchange   *exchanger.Service
	Tasks      *taskstore.Store
	Routes     func() []web.Route
	Jobs       []jobs.Job
	JobsNamed  func(names ...string) []jobs.Job

	Kinds       *kinds.Table
	Contract    []byte // openapi.yaml
	CodesAtWork int    // for each processor
}

// Internals is for display's own tests. Its result may change in any release.
func (a *API) Internals() internals {
	return internals{
		Core: a.core, Codes: a.codes, Figures: a.figures, DataPolicy: a.dataPolicy, Exchange: a.exchange,
		Tasks: a.tasks, Routes: a.routes, Jobs: a.jobs(), JobsNamed: a.jobsNamed,
		Kinds: allKinds, Contract: openAPI, CodesAtWork: codepath.CodesAtWork,
	}
}
