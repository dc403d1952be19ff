package upload

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"

	"qianma/services/internal/listrows"
	"qianma/services/internal/sheet"
)

// A row of a JSON file has no cells: its fields become some, under the names that
// header rows use ("document_number" for document.number), so that a spreadsheet
// can mend them. What is not JSON stands in a column of its own.
const inputColumn = "input"

// field is one value of a JSON row.
type field struct{ name, value string }

// fieldsOf lists the fields of a row in their order.
func fieldsOf(row *sheet.Row) []field {
	raw := row.JSON
	if raw == nil && len(row.Cells) > 0 {
		raw = []byte(row.Cells[0])
	}
	d := jsontext.NewDecoder(bytes.NewReader(raw))
	fields, ok := readObject(d, "", nil)
	if !ok {
		return []field{{inputColumn, string(raw)}}
	}
	return slices.DeleteFunc(fields, func(f field) bool { return f.name == listrows.OtherContacts || f.name == listrows.OwnEvidence })
}

func readObject(d *jsontext.Decoder, prefix string, fields []field) ([]field, bool) {
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil, false
	}
	for d.PeekKind() != '}' {
		name, err := d.ReadToken()
		if err != nil {
			return nil, false
		}
		at := prefix + name.String()
		if d.PeekKind() == '{' && prefix == "" {
			var ok bool
			if fields, ok = readObject(d, at+"_", fields); !ok {
				return nil, false
			}
			continue
		}
		value, err := d.ReadValue()
		if err != nil {
			return nil, false
		}
		fields = append(fields, field{at, plain(value)})
	}
	_, err := d.ReadToken()
	return fields, err == nil
}

// plain is a JSON value as a cell holds it.
func plain(value jsontext.Value) string {
	switch value.Kind() {
	case 'n':
		return ""
	case '"':
		text, err := jsontext.AppendUnquote(nil, value)
		if err == nil {
			return string(text)
		}
	}
	return string(value)
}

// columnsOf finds the columns that the rows to tell of need.
func (e *entry) columnsOf() ([]string, error) {
	var header []string
	err := e.eachTold(func(row *sheet.Row, _ *Told) error {
		for _, f := range fieldsOf(row) {
			if !slices.Contains(header, f.name) && !slices.Contains(added, f.name) && len(header) < maxColumns {
				header = append(header, f.name)
			}
		}
		return nil
	})
	return header, err
}

// maxColumns bounds the columns of a file whose rows all name fields of their own.
const maxColumns = 100

// cellsOf lays a JSON row's fields under a header.
func cellsOf(row *sheet.Row, header []string) []string {
	cells := make([]string, len(header))
	for _, f := range fieldsOf(row) {
		if i := slices.Index(header, f.name); i >= 0 {
			cells[i] = f.value
		}
	}
	return cells
}
