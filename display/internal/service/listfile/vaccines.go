package listfile

import (
	"context"
	"errors"
	"net/http"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
	"qianma/vaccine/schedule"
)

// VaccineRequest is a clinic's or a school's file, or a household register, as it was posted.
type VaccineRequest struct {
	Kind        string // "doses", "pupils" or "residents"
	Site        string // of doses whose row names none
	Hidden      string // as in Options
	ContentType string
	Body        []byte
	Catalogue   *schedule.Catalogue
}

// Senders serves the files of clinics and schools.
type Senders interface {
	// ReadVaccines returns the JSON that POST /v1/immunisations/file and /v1/residents/file answer.
	ReadVaccines(VaccineRequest) ([]byte, error)
	// Template returns an empty workbook for a kind of file.
	Template(kind string) ([]byte, error)
}

type senderHandler struct {
	files     Senders
	catalogue func() (*schedule.Catalogue, error)
	semaphore semaphore // separate from the lists' semaphore, so that a school never delays an officer
}

var errNoReader = problem.New(problem.NotFound, "this process reads no files", "use qianma upload")

// SendersPart returns the routes for clinics and schools. If files is nil, they answer 404.
func SendersPart(files Senders, catalogue func() (*schedule.Catalogue, error)) core.Part {
	h := senderHandler{files, catalogue, make(semaphore, 1)}
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/immunisations/file", Class: web.Optional, Access: access.Only(access.Booth, access.Officer, access.Group), Handler: h.readFile},
		{Pattern: "POST /v1/residents/file", Class: web.Normal, Access: access.Only(access.Officer), Handler: h.readRegister},
		{Pattern: "GET /v1/templates", Class: web.Optional, Access: access.Anyone, Handler: h.template},
	}}
}

// readFile is POST /v1/immunisations/file.
func (h senderHandler) readFile(w http.ResponseWriter, r *http.Request) error {
	kind := r.URL.Query().Get("kind")
	if kind != "doses" && kind != "pupils" {
		return problem.New(problem.Invalid, "kind is neither doses nor pupils", "say what the file holds")
	}
	return h.readAs(w, r, kind)
}

// readRegister is POST /v1/residents/file.
func (h senderHandler) readRegister(w http.ResponseWriter, r *http.Request) error {
	return h.readAs(w, r, "residents")
}

func (h senderHandler) readAs(w http.ResponseWriter, r *http.Request, kind string) (err error) {
	if h.files == nil {
		return errNoReader
	}
	q := r.URL.Query()
	request := VaccineRequest{Kind: kind, Site: q.Get("site"), Hidden: q.Get("hidden"), ContentType: r.Header.Get("Content-Type")}
	if err := checkHidden(request.Hidden); err != nil {
		return err
	}
	if request.Catalogue, err = h.catalogue(); err != nil {
		return err
	}
	if request.Body, err = web.Body(r); err != nil {
		return err
	}
	answer, err := h.answer(r.Context(), request)
	if err == nil {
		web.WriteRaw(w, http.StatusOK, answer)
	}
	return err
}

func (h senderHandler) answer(ctx context.Context, request VaccineRequest) ([]byte, error) {
	if err := h.semaphore.acquire(ctx); err != nil {
		return nil, err
	}
	defer h.semaphore.release()
	answer, err := h.files.ReadVaccines(request)
	if _, isProblem := errors.AsType[*problem.Problem](err); err != nil && !isProblem {
		return nil, unreadable(err)
	}
	return answer, err
}

// template is GET /v1/templates.
func (h senderHandler) template(w http.ResponseWriter, r *http.Request) error {
	if h.files == nil {
		return errNoReader
	}
	kind := r.URL.Query().Get("kind")
	workbook, err := h.files.Template(kind)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	w.Header().Set("Content-Disposition", `attachment; filename="`+kind+`.xlsx"`)
	_, _ = w.Write(workbook) // a client that has left needs no answer
	return nil
}
