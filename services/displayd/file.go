package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/services/internal/listrows"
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
		listrows.MarkMended(&r)
		row := api.ListFileRow{Line: r.Line, Sheet: r.Sheet, Row: r.JSON}
		var bad *sheet.Reject
		if row.Lead, bad = leadOf(&r, f.Summary().Fields, asked.Reason); bad != nil {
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

// A lead is restricted for the reason of its list, as the rules say, whatever its row said.
var (
	leadReason = &sheet.Reject{Code: "lead_reason", Message: "the row has a telephone alone, and another reason than the list, which a lead would get",
		Fix: "send the row on a list of its own reason"}
	leadTerms = &sheet.Reject{Code: "lead_terms", Message: "the row has a telephone alone: once found, the person gets the level and the term of the rules, and not the row's",
		Fix: "put their number into the next edition"}
)

// leadOf is whom a row names that has a telephone and no document, and what is to be said of the row.
func leadOf(r *sheet.Row, fields []string, listReason string) (*api.ListLead, *sheet.Reject) {
	cell := func(field string) string {
		if i := slices.Index(fields, field); i >= 0 && i < len(r.Cells) {
			return strings.TrimSpace(r.Cells[i])
		}
		return ""
	}
	if r.Reject == nil || r.Reject.Code != string(problem.Invalid) || r.Reject.Omitted || cell("document.number")+cell("person") != "" || cell("phone") == "" {
		return nil, r.Reject
	}
	reason, _ := sheet.Cause(listReason, nil)
	if own, _ := sheet.Cause(cell("reason"), nil); reason != "" && own != reason && strings.Trim(cell("reason"), "-/无") != "" {
		return nil, leadReason
	}
	division, err := sheet.Division(cell("division"))
	if err != nil {
		division = cell("division") // the lead is refused for it
	}
	lead := &api.ListLead{Name: cell("name"), Division: division}
	lead.Phone, lead.Note = listrows.Telephone(cell("phone"))
	if sheet.OrdersMore(reason, cell) {
		return lead, leadTerms
	}
	return lead, nil
}
