package api

import (
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// MaxFileRows limits the rows of a file sent to the API. Longer files need the command line, which can resume
// within a file.
const MaxFileRows = 10_000

// unreadableFile is the code of a file that is no table of results.
const unreadableFile = "unreadable_file"

// invalidProfile is the code of a sender's profile or answer that the reader cannot use.
const invalidProfile = "invalid_profile"

// ReadFile parses a lab's file of results. It returns results as rows of POST /v1/results/batch, and every other
// row with the reason why it is not a result. lab is the default lab; if it is "", the file must name the lab.
// After most rows it stops with problem.TooLarge.
type ReadFile func(file []byte, lab string, most int) (*FileRead, error)

// FileReader is a ReadFile that takes all options.
type FileReader func(file []byte, opt FileOptions) (*FileRead, error)

// FileOptions supply information that the file itself lacks.
type FileOptions struct {
	Lab     string // the default lab; "": the file must name it
	Hidden  string // "read" or "skip" rows that are hidden or struck through; "": each is rejected
	Tests   string // the answer of GET /v1/tests; "": none is published
	MaxRows int    // beyond this the reader stops, with problem.TooLarge

	TestsUnknown bool   // rows of other tests are rejected, and not omitted
	ContentType  string // of the request: a form holds the file and its sender's profiles

	Swabs     bool   // the file is read as registrations, and not as results
	Site      string // the default site; "": the file must name it
	WithSwabs bool   // the file holds both swabs and results, so a row without a result is omitted
}

// Reader adapts read to a FileReader that ignores the options that read does not take.
func (read ReadFile) Reader() FileReader {
	if read == nil {
		return nil
	}
	return func(file []byte, opt FileOptions) (*FileRead, error) { return read(file, opt.Lab, opt.MaxRows) }
}

// FileRead is the parsed content of a file.
type FileRead struct {
	Format  string       `json:"format"`
	Columns []FileColumn `json:"columns"` // none: each row is one cell that holds JSON
	Notes   []string     `json:"notes"`   // remarks on the file, for its user
	Rows    []FileRow    `json:"rows"`
	Omitted int          `json:"omitted"` // the number of omitted rows

	NoteDetails []FileNote      `json:"note_details,omitempty"` // one for each note
	Survey      json.RawMessage `json:"survey,omitempty"`       // of a file that came in a form
}

// FileNote is a machine-readable note.
type FileNote struct {
	Code   string   `json:"code"` // stable
	Values []string `json:"values,omitempty"`
}

// FileColumn is a column of the file, and the result field that it was mapped to.
type FileColumn struct {
	Name  string `json:"name"`
	Field string `json:"field,omitempty"` // absent: the column is not used
}

// FileRow is a parsed row: a registration, a result or a finding, or the reason why the row cannot be sent.
type FileRow struct {
	Line    int             `json:"line"`            // the line number that the file's user sees
	Sheet   string          `json:"sheet,omitempty"` // worksheet, where several have rows
	Result  json.RawMessage `json:"result,omitempty"`
	Finding json.RawMessage `json:"finding,omitempty"` // a row of POST /v1/findings/batch
	Code    string          `json:"code,omitempty"`
	Message string          `json:"message,omitempty"`
	Fix     string          `json:"fix,omitempty"`
	Field   string          `json:"field,omitempty"`   // the field with the invalid cell
	Subject string          `json:"subject,omitempty"` // that field's Chinese header, or a test as the file names it
	Omitted bool            `json:"omitted,omitempty"` // the row is not meant for the province, and needs no fix
	Held    string          `json:"held,omitempty"`    // the code of a cause outside the row that blocks it, even with valid cells
	Cells   []string        `json:"cells"`

	Registration json.RawMessage `json:"registration,omitempty"` // a row of POST /v1/registrations/batch
	Positive     json.RawMessage `json:"positive,omitempty"`     // the result or finding that reports this rejected row as held
	Warning      *FileWarning    `json:"warning,omitempty"`
}

// FileWarning says why the sender should look at a row that can be sent.
type FileWarning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Subject string `json:"subject,omitempty"`
}

// A file needs far more memory than any other request. So only a few file requests run at a time, which allows for
// slow uploads and responses, and only one file is parsed at a time.
const (
	fileRequestsMax = 4
	fileWait        = 10 * time.Second // for each of the two semaphores
)

// fileService parses files with bounded memory.
type fileService struct {
	read              FileReader
	requests, parsers semaphore
}

func newFileService(c Config) fileService {
	if c.FileReader == nil {
		c.FileReader = c.Files.Reader()
	}
	return fileService{read: c.FileReader, requests: make(semaphore, fileRequestsMax), parsers: make(semaphore, 1)}
}

// semaphore is a semaphore.
type semaphore chan struct{}

func (t semaphore) run(ctx context.Context, fn func() error) error {
	ctx, cancel := context.WithTimeout(ctx, fileWait)
	defer cancel()
	select {
	case t <- struct{}{}:
		defer func() { <-t }()
		return fn()
	case <-ctx.Done():
		return problem.New(problem.Overloaded, "other files are being read here", "send it again in a moment").After(2 * time.Second)
	}
}

// readFile is POST /v1/results/file.
func (a *API) readFile(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	return a.serveFile(w, r, FileOptions{Lab: query.Get("lab"), WithSwabs: query.Get("with_swabs") == "true"})
}

// readSwabFile is POST /v1/registrations/file.
func (a *API) readSwabFile(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	return a.serveFile(w, r, FileOptions{Swabs: true, Site: query.Get("site"), WithSwabs: query.Get("with_results") == "true"})
}

// serveFile answers with the rows of a file. It stores nothing.
func (a *API) serveFile(w http.ResponseWriter, r *http.Request, opt FileOptions) error {
	if a.files.read == nil {
		return problem.New(problem.NotFound, "this process reads no files", "send rows to POST /v1/results/batch")
	}
	opt.Hidden, opt.MaxRows, opt.ContentType = r.URL.Query().Get("hidden"), MaxFileRows, r.Header.Get("Content-Type")
	if opt.Hidden != "" && opt.Hidden != "read" && opt.Hidden != "skip" {
		return problem.New(problem.Invalid, "hidden is neither read nor skip", "say one of them, or leave it out to have such rows rejected")
	}
	switch {
	case a.proposer == nil: // there are no shards, and no tests
	case a.rulesVersion() == 0: // COVID-19 results are still accepted
		opt.TestsUnknown = true
	default:
		tests, err := findingsAPI{a}.tests(r)
		if err != nil {
			return err
		}
		opt.Tests = string(tests)
	}
	return a.files.requests.run(r.Context(), func() error {
		file, err := web.Body(r)
		if err != nil {
			return err
		}
		answer, err := a.files.answer(r.Context(), file, opt)
		if err == nil {
			web.WriteRaw(w, http.StatusOK, answer)
		}
		return err
	})
}

// answer parses a file and returns its content as JSON.
func (s *fileService) answer(ctx context.Context, file []byte, opt FileOptions) (raw []byte, err error) {
	err = s.parsers.run(ctx, func() error {
		read, err := s.read(file, opt)
		if problem.Is(err, problem.TooLarge) || problem.Is(err, problem.Malformed) || problem.Is(err, invalidProfile) {
			return err
		}
		if err != nil {
			return unreadable(err)
		}
		raw, err = jsonv2.Marshal(read, jsontext.AllowInvalidUTF8(true))
		return err
	})
	return raw, err
}

// unreadable turns a reader's error into a problem, with the missing or ambiguous columns if the error lists them.
func unreadable(err error) *problem.Problem {
	p := problem.New(unreadableFile, "the file cannot be read: "+err.Error(), "save it as xlsx or CSV with a row that names the columns")
	var headless interface{ Columns() []string }
	if errors.As(err, &headless) {
		return p.With("columns", strings.Join(headless.Columns(), ","))
	}
	var several interface{ Rivals() []string }
	if errors.As(err, &several) {
		p.Fix = "keep one of these columns"
		return p.With("rivals", strings.Join(several.Rivals(), ","))
	}
	return p
}
