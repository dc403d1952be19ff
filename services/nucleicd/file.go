package main

import (
	"cmp"
	"encoding/json"
	"fmt"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/fileform"
	"qianma/nucleic/api"
)

// maxAnswer bounds the total size of a file's rows, which are held in memory until the whole file is read.
const maxAnswer = 12 << 20

const useUploadFix = "upload it with qianma upload, which sends files of any length"

var (
	errTooManyRows  = problem.New(problem.TooLarge, fmt.Sprintf("the file has more than %d rows", api.MaxFileRows), useUploadFix)
	errRowsTooLarge = problem.New(problem.TooLarge, fmt.Sprintf("the rows of the file come to more than %d MiB", maxAnswer>>20), useUploadFix)
)

// readFile reads a file for POST /v1/results/file or POST /v1/registrations/file.
func readFile(body []byte, params api.FileOptions) (*api.FileRead, error) {
	opt := sheet.Options{Hidden: sheet.Hidden(params.Hidden), Unit: cmp.Or(params.Site, params.Lab), Combined: params.WithSwabs}
	kind, unitField := sheet.Kinds["results"], "lab"
	if params.Swabs {
		kind, unitField = sheet.Kinds["registrations"], "site"
	}
	if opt.Unit != "" {
		opt.Columns = map[string]string{unitField: "=" + opt.Unit}
	}
	if params.TestsUnknown {
		opt.Published = func() *sheet.Published { return sheet.NotKnown }
	} else if params.Tests != "" {
		tests, err := sheet.ParsePublished([]byte(params.Tests))
		if err != nil {
			return nil, err
		}
		opt.Published = func() *sheet.Published { return tests }
	}
	request, err := fileform.Parse(params.ContentType, body)
	if err != nil {
		return nil, err
	}
	opt, survey, err := request.Settle(kind, opt)
	if err != nil {
		return nil, err
	}
	out, err := readRows(request.File, kind, opt, params.MaxRows)
	if fileform.MaySettle(survey, err) {
		out, err = new(api.FileRead), nil
	}
	if err == nil && survey != nil {
		out.Survey, err = json.Marshal(survey)
	}
	return out, fileform.Refusal(err)
}

func readRows(file []byte, kind sheet.Kind, opt sheet.Options, maxRows int) (*api.FileRead, error) {
	f, err := sheet.OpenBytes(file, kind, opt)
	if err != nil {
		return nil, err
	}
	out := &api.FileRead{Columns: []api.FileColumn{}, Notes: []string{}, Rows: []api.FileRow{}}
	size := 0
	err = f.Each(func(r sheet.Row) error {
		if len(out.Rows) == maxRows {
			return errTooManyRows
		}
		r.Cells = fileform.Printable(r.Cells)
		if size += r.Size(); size > maxAnswer {
			return errRowsTooLarge
		}
		row := api.FileRow{Line: r.Line, Sheet: r.Sheet, Result: r.JSON, Positive: r.Held, Cells: r.Cells}
		if r.Path == sheet.FindingsPath {
			row.Result, row.Finding = nil, r.JSON
		} else if !kind.Tested() {
			row.Result, row.Registration, row.Warning = nil, r.JSON, (*api.FileWarning)(fileform.WarningOf(&r))
		}
		if r.Reject != nil {
			row.Code, row.Message, row.Fix = r.Reject.Code, r.Reject.Message, fileform.Advice(r.Reject.Fix)
			row.Field, row.Subject, row.Held = r.Reject.Field, r.Reject.Subject, r.Reject.Held
			if row.Omitted = r.Reject.Omitted; row.Omitted {
				out.Omitted++
			}
		}
		out.Rows = append(out.Rows, row)
		return nil
	})
	if err != nil {
		return nil, err
	}
	s := f.Summary()
	s.NoteIgnored()
	out.Format, out.Notes = s.Format, fileform.Notes(s.Notes)
	for _, n := range s.NoteDetails {
		out.NoteDetails = append(out.NoteDetails, api.FileNote(n))
	}
	for i, name := range s.Header {
		out.Columns = append(out.Columns, api.FileColumn{Name: name, Field: s.Fields[i]})
	}
	return out, nil
}
