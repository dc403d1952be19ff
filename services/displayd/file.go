package main

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
)

// Limits on a file, whose rows are held in memory until the whole file is read.
const (
	maxRows   = 10_000
	maxAnswer = 12 << 20
)

var errLong = problem.New(problem.TooLarge, fmt.Sprintf("the file has more than %d rows, or they come to more than %d MiB", maxRows, maxAnswer>>20),
	"upload it with qianma upload restrictions, which sends files of any length")

// readList reads the file of a list for POST /v1/lists/file, as qianma upload does.
func readList(file []byte, params api.ListOptions) (*api.ListFile, error) {
	shared := map[string]string{"source": "=" + params.Source, "reference": "=" + params.Reference, "reason": "=" + params.Reason}
	maps.DeleteFunc(shared, func(_, value string) bool { return value == "=" })
	for word, field := range params.Columns {
		if _, taken := shared[word]; taken {
			word += " " // a trailing space names the same header without replacing the key
		}
		shared[word] = field
	}
	opt := sheet.Options{Columns: shared, Hidden: sheet.Hidden(params.Hidden)}
	f, err := sheet.OpenBytes(file, sheet.Restrictions, opt)
	if header, ok := errors.AsType[*sheet.HeaderError](err); ok {
		return describeFile(header.Account, nil), err
	}
	if err != nil {
		return nil, err
	}
	var rows []api.ListFileRow
	var cells cellCounts
	var contacts listrows.Contacts
	var entries []listrows.Entry
	size := 0
	err = f.Each(func(r sheet.Row) error {
		if size += r.Size(); len(rows) == maxRows || size > maxAnswer {
			return errLong
		}
		listrows.MarkMended(&r)
		listrows.MarkUnread(&r)
		row := api.ListFileRow{Line: r.Line, Sheet: r.Sheet, Row: r.JSON}
		var bad *sheet.Reject
		if row.Lead, bad = leadOf(&r, f.Summary().Fields, params.Reason); bad != nil {
			row.Code, row.Message, row.Fix, row.Omitted = bad.Code, bad.Message, strings.ReplaceAll(bad.Fix, "--hidden ", "hidden="), bad.Omitted
			row.Field, row.Subject = bad.Field, bad.Subject
		}
		if row.Lead != nil {
			f.Take(&r)
		}
		cells.add(r.Cells[:min(len(r.Cells), len(f.Summary().Header))])
		entry := listrows.EntryOf(f, &r)
		contacts.Add(entry)
		rows, entries = append(rows, row), append(entries, entry)
		return nil
	})
	out := describeFile(f.Account(), cells)
	if err != nil {
		return out, err
	}
	for i, entry := range entries {
		marked := contacts.Mark(rows[i].Row, entry)
		if size += len(marked) - len(rows[i].Row); size > maxAnswer {
			return out, errLong
		}
		rows[i].Row = marked
	}
	s := f.Summary()
	s.NoteIgnored()
	if territory := s.Carried.Set["territory"]; s.Carried.List != nil && territory != "" {
		opt.Columns["territory"] = "=" + territory // as the command does, take the territory from a file of fixed rows
	}
	digest := listrows.UploadDigest(opt)
	digest.Write(file)
	out.Rows, out.Notes, out.Upload = rows, s.Notes, hex.EncodeToString(digest.Sum(nil))
	if first := s.Carried; first.List != nil {
		out.Mends = map[string]string{"title": first.List["title"], "sender": first.List["sender"], "territory": first.Set["territory"]}
	}
	for _, n := range s.NoteDetails {
		out.NoteDetails = append(out.NoteDetails, api.ListNote(n))
	}
	return out, nil
}

// Limits on the sample values that are shown for a column.
const (
	maxValues     = 5
	maxValueRunes = 40
)

// cellCounts counts how often each value occurs in each column.
type cellCounts []map[string]int

func (c *cellCounts) add(cells []string) {
	for i, cell := range cells {
		if i == len(*c) {
			*c = append(*c, map[string]int{})
		}
		if cell = strings.TrimSpace(cell); cell != "" {
			(*c)[i][strings.Clone(cell)]++
		}
	}
}

// describeFile describes a file's columns and texts, without its rows. It shows each column's rarest values, because
// they distinguish rows.
func describeFile(a sheet.Account, cells cellCounts) *api.ListFile {
	out := new(api.ListFile)
	for i, h := range a.Columns {
		column := api.ListColumn{Name: h.Name, Field: h.Field, Screens: h.Screens, Ignored: h.Ignored}
		if i < len(cells) {
			values := slices.SortedFunc(maps.Keys(cells[i]), func(a, b string) int { return cmp.Or(cells[i][a]-cells[i][b], strings.Compare(a, b)) })
			for _, v := range values[:min(len(values), maxValues)] {
				if runes := []rune(v); len(runes) > maxValueRunes {
					v = string(runes[:maxValueRunes]) + "…"
				}
				column.Values = append(column.Values, v)
			}
			column.More = len(values) > maxValues
		}
		out.Columns = append(out.Columns, column)
	}
	for _, t := range a.Texts {
		out.Texts = append(out.Texts, api.ListText(t))
	}
	return out
}

// A lead gets its list's reason and the rules' level and term, whatever its row says. These notices tell the sender so.
var (
	leadReason = &sheet.Reject{Code: "lead_reason", Message: "the row has a telephone alone, and another reason than the list, which a lead would get",
		Fix: "send the row on a list of its own reason"}
	leadTerms = &sheet.Reject{Code: "lead_terms", Message: "the row has a telephone alone: once found, the person gets the level and the term of the rules, and not the row's",
		Fix: "put their number into the next version"}
)

// leadOf returns the lead of a row that has a telephone but no document, or nil for any other row. It also returns the
// notice to report for the row, if any.
func leadOf(r *sheet.Row, fields []string, listReason string) (*api.ListLead, *sheet.Reject) {
	cell := func(field string) string {
		var filled []string
		for i, cell := range r.Cells[:min(len(r.Cells), len(fields))] {
			if cell = strings.TrimSpace(cell); fields[i] == field && strings.Trim(cell, "-/无") != "" && !slices.Contains(filled, cell) {
				filled = append(filled, cell)
			}
		}
		return strings.Join(filled, " / ")
	}
	hasNumber := strings.ContainsFunc(cell("document.number"), unicode.IsDigit) // 不详 and 待核实 (unknown, to be verified) are not numbers to fix
	if r.Reject == nil || r.Reject.Code != string(problem.Invalid) || r.Reject.Omitted || hasNumber || cell("person") != "" || cell("phone") == "" {
		return nil, r.Reject
	}
	reason, _ := sheet.Cause(listReason, nil)
	if own, _ := sheet.Cause(cell("reason"), nil); reason != "" && own != reason && cell("reason") != "" {
		return nil, leadReason
	}
	if r.Reject.Field == "level" || r.Reject.Field == "until" { // such as 绿码 (green) or 已解除 (released)
		return nil, r.Reject
	}
	division, err := sheet.Division(cell("division"))
	if err != nil {
		division = cell("division") // the server then refuses the lead for its division
	}
	reference, err := sheet.Reference(cell("reference"))
	if err != nil || r.Reject.Field == "reference" && reference != "" {
		return nil, r.Reject
	}
	lead := &api.ListLead{Name: cell("name"), Division: division, Reference: reference}
	lead.Phone, lead.Note = listrows.Telephone(cell("phone"))
	if sheet.OrdersMore(reason, cell) {
		return lead, leadTerms
	}
	return lead, nil
}
