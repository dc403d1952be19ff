package api

import (
	"context"
	"slices"

	"qianma/cluster/web"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/rest"
)

// MaxRows is the most rows one request may carry.
const MaxRows = rest.MaxRows

// The types of the response of GET /v1/code.
type (
	Answer       = code.Answer
	AnswerOffice = code.AnswerOffice
)

// Route is one endpoint.
type Route web.Binding

// Routes lists the endpoints.
func (a *API) Routes() []Route {
	if a.parts == nil {
		a = New(a.Config)
	}
	return web.Bindings[Route](a.routes())
}

// Survey runs only the job "survey" of RunJobs, which scans all restricted people.
func (a *API) Survey(ctx context.Context) { a.runner.Run(ctx, a.jobsNamed("survey")...) }

func (a *API) jobsNamed(names ...string) []jobs.Job {
	return slices.DeleteFunc(a.jobs(), func(j jobs.Job) bool { return !slices.Contains(names, j.Name) })
}
