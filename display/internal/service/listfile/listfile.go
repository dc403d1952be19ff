// Package listfile converts an uploaded spreadsheet to JSON rows, because the web pages cannot parse
// spreadsheets. It serves the files of lists, clinics and schools. It stores nothing, and the rows are
// validated when the page submits them. The program supplies the parser.
package listfile

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/core"
)

// Reader parses a file. It returns problem.TooLarge if the file exceeds its limits. If Options.Columns
// could resolve an error, it returns the error together with a File that has no rows.
type Reader func(file []byte, opt Options) (*File, error)

// Options are the sender's choices for reading a file.
type Options struct {
	Source, Reference, Reason string
	Hidden                    string // "read" or "skip" rows that are hidden or struck through; "": each is rejected

	// Columns maps a header to its field. A header or text that maps to "" is ignored. Columns is nil
	// unless the file came in a multipart form.
	Columns map[string]string
}

// File is a parsed file.
type File struct {
	Columns []Column `json:"columns"`
	Notes   []string `json:"notes"` // remarks on the file, for its sender
	Rows    []Row    `json:"rows"`

	Upload      string            `json:"upload,omitempty"`       // the upload's name for POST /v1/lists
	Mends       map[string]string `json:"mends,omitempty"`        // of a file of rejected rows: title, sender and territory of their list
	NoteDetails []Note            `json:"note_details,omitempty"` // one for each note
	Texts       []Text            `json:"texts,omitempty"`
	Refusal     *Refusal          `json:"refusal,omitempty"`
}

// Refusal explains why a File has no rows. It is part of a successful response, because the File quotes
// cells, and an error response must not.
type Refusal struct {
	Code    problem.Code      `json:"code"`
	Message string            `json:"message"`
	Details map[string]string `json:"details,omitempty"`
}

// Text is a text that belongs to no field, or a cell that makes its row doubtful, with the position of its
// first occurrence.
type Text struct {
	Text    string `json:"text"` // the key in Options.Columns that ignores it
	Sheet   string `json:"sheet,omitempty"`
	Line    int    `json:"line,omitzero"`
	Ignored bool   `json:"ignored,omitzero"`
}

// Note is the machine-readable form of an entry in File.Notes.
type Note struct {
	Code   string   `json:"code"` // stable
	Values []string `json:"values,omitempty"`
}

// Column is a column of the file and the field that it was taken for.
type Column struct {
	Name    string `json:"name"`
	Field   string `json:"field,omitempty"`  // empty if the column supplies no field
	Screens bool   `json:"screens,omitzero"` // it has no field, but its cells can exclude a row
	Ignored bool   `json:"ignored,omitzero"` // at the sender's request, it neither supplies a field nor excludes a row

	Values []string `json:"values,omitempty"` // a few of its cells, the rarest first
	More   bool     `json:"more,omitzero"`    // it has further values
}

// Row is a row of the list, a lead, or the reason why it is neither.
type Row struct {
	Line    int            `json:"line"`            // the line number in the file
	Sheet   string         `json:"sheet,omitempty"` // worksheet, where several have rows
	Row     jsontext.Value `json:"row,omitzero"`    // for POST /v1/lists/rows/batch
	Lead    *Lead          `json:"lead,omitempty"`
	Code    string         `json:"code,omitempty"`
	Message string         `json:"message,omitempty"`
	Fix     string         `json:"fix,omitempty"`
	Field   string         `json:"field,omitempty"`   // the field whose cell is invalid
	Subject string         `json:"subject,omitempty"` // that field's Chinese header
	Omitted bool           `json:"omitted,omitempty"` // the file itself excludes the row, so there is nothing to fix
}

// Lead is somebody with a telephone and no document.
type Lead struct {
	Name     string `json:"name"`
	Phone    string `json:"phone"`
	Note     string `json:"note,omitempty"`     // all telephones, if the row has several
	Division string `json:"division,omitempty"` // the division that must find the person, if the row names it

	Reference string `json:"reference,omitempty"` // if the row has its own
}

const (
	codeUnreadable = "unreadable_file"
	acquireTimeout = 10 * time.Second
)

type handler struct {
	read      Reader
	semaphore semaphore
}

// Part returns the route that parses a list's file. If read is nil, the route answers 404.
func Part(read Reader) core.Part {
	h := handler{read, make(semaphore, 1)}
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/lists/file", Class: web.Normal, Access: access.Only(access.Officer), Handler: h.readFile},
	}}
}

// readFile is POST /v1/lists/file.
func (h handler) readFile(w http.ResponseWriter, r *http.Request) error {
	if h.read == nil {
		return problem.New(problem.NotFound, "this process reads no files", "send rows to POST /v1/lists/rows/batch")
	}
	q := r.URL.Query()
	opt := Options{Source: q.Get("source"), Reference: q.Get("reference"), Reason: q.Get("reason"), Hidden: q.Get("hidden")}
	if err := checkHidden(opt.Hidden); err != nil {
		return err
	}
	raw, columns, err := Sent(r)
	if err != nil {
		return err
	}
	opt.Columns = columns
	answer, err := h.answer(r.Context(), raw, opt)
	if err == nil {
		web.WriteRaw(w, http.StatusOK, answer)
	}
	return err
}

// Sent returns the file in a request's body. For a multipart form, it also returns the value for Options.Columns.
func Sent(r *http.Request) (file []byte, columns map[string]string, err error) {
	file, err = web.Body(r)
	if err != nil {
		return file, nil, err
	}
	if kind, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind == "multipart/form-data" {
		return readForm(file, params["boundary"])
	}
	return file, nil, nil
}

// maxChoices bounds the entries of Options.Columns.
const maxChoices = 2000

var errForm = problem.New(problem.Malformed, "the form cannot be read",
	`send one part file, and at most one part columns: a JSON object that gives up to 2,000 headers or texts a field, or "" to have them ignored`)

// readForm returns the parts "file" and "columns" of a multipart form. The columns may contain names, so
// they are not sent in the URL.
func readForm(body []byte, boundary string) (file []byte, columns map[string]string, err error) {
	parts, form := map[string][]byte{}, multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := form.NextPart()
		if err == io.EOF { // not errors.Is: a wrapped EOF means that the form was truncated
			break
		}
		if err != nil {
			return nil, nil, errForm
		}
		name := part.FormName()
		expected := name == "file" || name == "columns"
		if !expected || parts[name] != nil {
			return nil, nil, errForm
		}
		if parts[name], err = io.ReadAll(part); err != nil {
			return nil, nil, errForm
		}
	}
	if parts["file"] == nil {
		return nil, nil, errForm
	}
	if columns, err = parseColumns(parts["columns"]); err != nil {
		return nil, nil, err
	}
	return parts["file"], columns, nil
}

// parseColumns parses and validates the form's part "columns". raw is nil if the form has no such part.
func parseColumns(raw []byte) (map[string]string, error) {
	columns := map[string]string{}
	if raw == nil {
		return columns, nil
	}
	if json.Unmarshal(raw, &columns) != nil || len(columns) > maxChoices {
		return nil, errForm
	}
	for _, field := range columns {
		if strings.Contains(field, "=") {
			return nil, errForm
		}
	}
	return columns, nil
}

// answer parses a file, and returns the File as JSON.
func (h handler) answer(ctx context.Context, raw []byte, opt Options) ([]byte, error) {
	if err := h.semaphore.acquire(ctx); err != nil {
		return nil, err
	}
	defer h.semaphore.release()
	file, err := h.read(raw, opt)
	switch {
	case problem.Is(err, problem.TooLarge):
		return nil, err
	case err != nil && file != nil && opt.Columns != nil:
		p := unreadable(err)
		var resolvable interface{ Settle() string }
		if errors.As(err, &resolvable) {
			p = p.With("settle", resolvable.Settle())
		}
		file.Refusal = &Refusal{p.Code, p.Message, maps.Collect(p.Details)}
	case err != nil:
		return nil, unreadable(err)
	}
	return json.Marshal(file, jsontext.AllowInvalidUTF8(true))
}

// unreadable converts a parser's error to a problem. The problem lists the missing or ambiguous columns, if
// the error names them.
func unreadable(err error) *problem.Problem {
	p := problem.New(codeUnreadable, "the file cannot be read: "+err.Error(), "save it as xlsx or CSV with a row that names the columns")
	var missing interface{ Columns() []string }
	if errors.As(err, &missing) {
		return p.With("columns", strings.Join(missing.Columns(), ","))
	}
	var ambiguous interface{ Rivals() []string }
	if errors.As(err, &ambiguous) {
		p.Fix = "keep one of these columns"
		return p.With("rivals", strings.Join(ambiguous.Rivals(), ","))
	}
	return p
}

func checkHidden(hidden string) error {
	if hidden != "" && hidden != "read" && hidden != "skip" {
		return problem.New(problem.Invalid, "hidden is neither read nor skip", "say one of them, or leave it out to have such rows rejected")
	}
	return nil
}

// semaphore admits one file at a time, because parsing takes far more memory than any other
// request.
type semaphore chan struct{}

func (t semaphore) acquire(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, acquireTimeout)
	defer cancel()
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return problem.New(problem.Overloaded, "other files are being read here", "send it again in a moment").After(2 * time.Second)
	}
}

func (t semaphore) release() { <-t }
