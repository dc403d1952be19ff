// Package listrows is what the command and the office's page both make of the rows of a list's file.
package listrows

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"qianma/internal/sheet"
)

// A file of rejected rows says in each row's fix which list it was meant for, so that the province
// can read the mended row as one of that edition.
var ofList = regexp.MustCompile(`\(a row of list (f_[0-9A-Za-z]+)\)\s*$`)

// Fix is the fix of a row that a list has rejected; list "": it names none. A row that was rejected
// before stays of its first list.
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

// MarkMended has a row of a file of rejected rows name the list that it mends.
func MarkMended(r *sheet.Row) {
	if !bytes.Contains(r.JSON, []byte(`"adds":true`)) {
		return
	}
	if list := listOf(r); list != "" {
		r.JSON = slices.Concat([]byte(`{"mends":"`+list+`",`), r.JSON[1:])
	}
}

// MarkUnread has a row name the cells that were left out of it, so that the province can say where an earlier edition's count in their place.
func MarkUnread(r *sheet.Row) {
	if len(r.JSON) > 0 && len(r.Unread) > 0 {
		r.JSON = slices.Concat([]byte(`{"unread":["`+strings.Join(r.Unread, `","`)+`"],`), r.JSON[1:])
	}
}

// Telephone is the number that a lead goes by. Of several in a cell it is the first, and the note has them all.
func Telephone(cell string) (phone, note string) {
	for _, separators := range []string{"/／、,，;；\n", " \t　"} {
		parts := strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(separators, r) })
		if parts = slices.DeleteFunc(parts, func(s string) bool { return !wholeNumber.MatchString(s) }); len(parts) > 1 {
			return strings.TrimSpace(parts[0]), cell
		}
	}
	return cell, ""
}

// wholeNumber has the digits of a landline without its area code, or more.
var wholeNumber = regexp.MustCompile(`(?:[0-9０-９][^0-9０-９]*){7}`)
