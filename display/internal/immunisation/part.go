package immunisation

import (
	"encoding/json/jsontext"
	"net/http"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
	"qianma/vaccine/schedule"
)

// Members reports, for each person, whether the calling group has consent to check their vaccinations.
type Members func(r *http.Request, people []identity.Person) ([]bool, error)

type handler struct {
	*office.Office
	book    *Book
	members Members
}

// Part returns the routes. Lookups and checks use POST to keep birth dates out of URLs.
func Part(o *office.Office, book *Book, members Members) core.Part {
	h := &handler{o, book, members}
	return core.Part{Routes: []web.Route{
		{Pattern: "GET /v1/schedules", Class: web.Normal, Access: access.Anyone, Handler: h.list},
		{Pattern: "POST /v1/schedules", Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: office.Write(o, h.publish)},
		{Pattern: "POST /v1/immunisations/lookup", Class: web.Optional, Access: access.Only(access.Booth, access.Officer, access.Citizen, access.Community).Within(access.ScopePerson), Handler: h.lookup},
		{Pattern: "POST /v1/immunisations/check", Class: web.Optional, Access: access.Only(access.Officer, access.Group).Within(access.ScopeDivision), Handler: h.Bulk(h.check)},
	}}
}

// list is GET /v1/schedules.
func (h *handler) list(w http.ResponseWriter, r *http.Request) error {
	e, err := h.book.readNewest(r.Context())
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, jsontext.Value(e.listing))
}

type publication struct {
	File     jsontext.Value `json:"file"`
	Operator string         `json:"operator"`
	Approver string         `json:"approver"`
}

// publish is POST /v1/schedules.
func (h *handler) publish(req *office.Request, in *publication) error {
	if bad := req.Visit.Over(kinds.Province); bad != nil {
		return problem.New(bad.Code, "schedules are the province's, and this access token is for a part of it; nothing was done", "give the file to an operator of the whole province")
	}
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	e, err := h.book.readNewest(req.HTTP.Context())
	if err != nil {
		return err
	}
	f, err := schedule.Parse(in.File)
	if err == nil {
		err = e.catalogue.Check(f)
	}
	if err != nil {
		return problem.New(codeInvalid, strings.ReplaceAll(err.Error(), "\n", "; ")+"; nothing was done", "fix the file; docs/reference/schedules.md describes it")
	}
	return req.SubmitOne(h.RowIn(shard, &displaypb.SchedulePublished{Name: f.ID, Version: f.Version, File: f.Bytes(), Operator: in.Operator, Approver: in.Approver, At: req.At}))
}
