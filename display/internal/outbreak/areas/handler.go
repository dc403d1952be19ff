package areas

import (
	"encoding/json/v2"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/listfile"
)

// FileReader converts an uploaded file to the JSON response of POST /v1/areas/file. defaults has values for the
// fields that the file leaves empty, and defaults["columns"] has the "columns" part of the upload form.
type FileReader func(file []byte, defaults map[string]string) ([]byte, error)

type handler struct {
	*office.Office
	board    *Board
	reader   FileReader
	fileSlot chan struct{} // a semaphore of size 1, because parsing a file takes much memory
}

// Contributor tells people whose home is near an area, and makes their phones refresh the code sooner.
func (b *Board) Contributor() code.Contributor {
	return code.Contributor{Answer: b.appendAnswer, Plain: b.plain}
}

// Part returns the routes. The reader may be nil.
func Part(o *office.Office, b *Board, reader FileReader) core.Part {
	h := handler{o, b, reader, make(chan struct{}, 1)}
	officer := access.Only(access.Officer).Within(access.ScopeDivision)
	return core.Part{
		PhoneRoutes: []web.Route{
			{Pattern: "GET /v1/areas", Class: web.Optional, Access: access.Anyone, Handler: h.showAreas},
			{Pattern: "GET /v1/areas/cities", Class: web.Optional, Access: access.Anyone, Handler: h.showCities},
		},
		Routes: []web.Route{
			{Pattern: "POST /v1/areas", Class: web.Normal, Access: officer, Handler: office.Write(o, h.declare)},
			{Pattern: "POST /v1/areas/batch", Class: web.Normal, Access: officer, Handler: h.declareMany},
			{Pattern: "POST /v1/areas/{area}/regrade", Class: web.Normal, Access: officer, Handler: office.Write(o, h.regrade)},
			{Pattern: "POST /v1/areas/{area}/lift", Class: web.Normal, Access: officer, Handler: office.Write(o, h.lift)},
			{Pattern: "POST /v1/areas/editions", Class: web.Normal, Access: officer, Handler: office.Write(o, h.publish)},
			{Pattern: "POST /v1/areas/file", Class: web.Normal, Access: access.Only(access.Officer), Handler: h.readFile},
		},
		Metrics: []prometheus.Collector{
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "qianma_display_areas", Help: "Risk areas that the province has declared, in force now."},
				func() float64 { return float64(b.recent(o.Now()).inForce) }),
			prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "qianma_display_area_edition_old", Help: "1 while the national list has areas, and is two to seven days old."}, h.editionOld),
		},
	}
}

var errCatchingUp = problem.New(problem.Unavailable, "this display is catching up, and may not hold all areas; nothing was done", "try again, or ask another display")

func (h handler) editionOld() float64 {
	if e := h.board.recent(h.Now()).Edition; e != nil && e.State == "old" && e.Areas > 0 {
		return 1
	}
	return 0
}

// readFile is POST /v1/areas/file.
func (h handler) readFile(w http.ResponseWriter, r *http.Request) error {
	if h.reader == nil {
		return problem.New(problem.NotFound, "this process reads no files", "send rows to POST /v1/areas/batch")
	}
	file, columns, err := listfile.Sent(r)
	if err != nil {
		return err
	}
	defaults := map[string]string{}
	for _, field := range []string{"division", "grade", "from", "until", "datum"} {
		defaults[field] = r.URL.Query().Get(field)
	}
	if len(columns) > 0 {
		raw, _ := json.Marshal(columns) // they were read as JSON
		defaults["columns"] = string(raw)
	}
	answer, err := h.readExclusively(file, defaults)
	if err == nil {
		web.WriteRaw(w, http.StatusOK, answer)
	}
	return err
}

func (h handler) readExclusively(file []byte, defaults map[string]string) ([]byte, error) {
	select {
	case h.fileSlot <- struct{}{}:
		defer func() { <-h.fileSlot }()
		return h.reader(file, defaults)
	default:
		return nil, problem.New(problem.Overloaded, "another file is being read here", "send it again in a moment").After(time.Second)
	}
}
