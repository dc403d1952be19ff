package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/services/internal/sheet"
)

// The rows of a file are held until all are read.
const (
	maxRows   = 10_000
	maxAnswer = 12 << 20
)

var errLong = problem.New(problem.TooLarge, fmt.Sprintf("the file has more than %d rows, or they come to more than %d MiB", maxRows, maxAnswer>>20),
	"upload it with qianma upload restrictions, which sends files of any length")

// readList reads the file of a list for POST /v1/lists/file, as qianma upload does.
func readList(file []byte, asked api.ListOptions) (*api.ListFile, error) {
	shared := map[string]string{"source": "=" + asked.Source, "reference": "=" + asked.Reference, "reason": "=" + asked.Reason}
	maps.DeleteFunc(shared, func(_, value string) bool { return value == "=" })
	f, err := sheet.OpenBytes(file, sheet.Restrictions, sheet.Options{Columns: shared, Hidden: sheet.Hidden(asked.Hidden)})
	if err != nil {
		return nil, err
	}
	out, size := new(api.ListFile), 0
	err = f.Each(func(r sheet.Row) error {
		if size += r.Size(); len(out.Rows) == maxRows || size > maxAnswer {
			return errLong
		}
		row := api.ListFileRow{Line: r.Line, Sheet: r.Sheet, Row: r.JSON, Lead: leadOf(&r, f.Summary().Fields)}
		if bad := r.Reject; bad != nil && row.Lead == nil {
			row.Code, row.Message, row.Fix, row.Omitted = bad.Code, bad.Message, strings.ReplaceAll(bad.Fix, "--hidden ", "hidden="), bad.Omitted
			row.Field, row.Subject = bad.Field, bad.Subject
		}
		out.Rows = append(out.Rows, row)
		return nil
	})
	if err != nil {
		return nil, err
	}
	s := f.Summary()
	s.NoteIgnored()
	out.Notes = s.Notes
	for _, n := range s.NoteDetails {
		out.NoteDetails = append(out.NoteDetails, api.ListNote(n))
	}
	for i, name := range s.Header {
		out.Columns = append(out.Columns, api.ListColumn{Name: name, Field: s.Fields[i]})
	}
	return out, nil
}

// leadOf is whom a row names that has a telephone and no document.
func leadOf(r *sheet.Row, fields []string) *api.ListLead {
	cell := func(field string) string {
		if i := slices.Index(fields, field); i >= 0 && i < len(r.Cells) {
			return strings.TrimSpace(r.Cells[i])
		}
		return ""
	}
	if r.Reject == nil || r.Reject.Code != string(problem.Invalid) || r.Reject.Omitted || cell("document.number")+cell("person") != "" || cell("phone") == "" {
		return nil
	}
	return &api.ListLead{Name: cell("name"), Phone: cell("phone")}
}
