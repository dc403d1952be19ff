// Package listrows has the processing of a list's rows that the command and the office's web page share.
package listrows

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"qianma/internal/sheet"
)

// A file of rejected rows says in each row's fix which list it was meant for, so that the province can read the corrected
// row as part of that version of the list.
var ofList = regexp.MustCompile(`\(a row of list (f_[0-9A-Za-z]+)\)\s*$`)

// Fix appends the ID of the list that rejected a row to its fix, unless list is "". A row that was rejected before keeps the
// ID of its first list.
func Fix(r *sheet.Row, fix, list string) string {
	if first := listOf(r); first != "" {
		list = first
	}
	if list == "" {
		return fix
	}
	return strings.TrimSpace(fix + " (a row of list " + list + ")")
}

func listOf(r *sheet.Row) string {
	for _, cell := range slices.Backward(r.Cells) {
		if strings.Contains(cell, "(a row of list ") {
			if m := ofList.FindStringSubmatch(cell); m != nil {
				return m[1]
			}
		}
	}
	return ""
}

// MarkMended adds to a row from a file of rejected rows the ID of the list that it corrects.
func MarkMended(r *sheet.Row) {
	if !bytes.Contains(r.JSON, []byte(`"adds":true`)) {
		return
	}
	if list := listOf(r); list != "" {
		r.JSON = slices.Concat([]byte(`{"mends":"`+list+`",`), r.JSON[1:])
	}
}

// MarkUnread lists a row's dropped cells in it, so that the province can report where an earlier version's values apply.
func MarkUnread(r *sheet.Row) {
	if len(r.JSON) > 0 && len(r.Unread) > 0 {
		r.JSON = slices.Concat([]byte(`{"unread":["`+strings.Join(r.Unread, `","`)+`"],`), r.JSON[1:])
	}
}

// Telephone returns the number that identifies a lead. If a cell has several, it is the first, and note has them all.
func Telephone(cell string) (phone, note string) {
	for _, separators := range []string{"/／、,，;；\n", " \t　"} {
		parts := strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(separators, r) })
		if parts = slices.DeleteFunc(parts, func(s string) bool { return !wholeNumber.MatchString(s) }); len(parts) > 1 {
			return strings.TrimSpace(parts[0]), cell
		}
	}
	return cell, ""
}

// wholeNumber matches at least seven digits, the length of a landline number without its area code.
var wholeNumber = regexp.MustCompile(`(?:[0-9０-９][^0-9０-９]*){7}`)
