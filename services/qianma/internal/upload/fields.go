package upload

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"

	"qianma/internal/sheet"
	"qianma/internal/sheet/listrows"
)

// inputColumn holds a row's raw text if the row is not valid JSON. Otherwise each field of a JSON row becomes
// a column, such as "document_number" for document.number, so that the row can be fixed in a spreadsheet.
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

// readObject appends an object's fields, flattening one level of nesting. It returns false for invalid JSON.
func readObject(d *jsontext.Decoder, prefix string, fields []field) ([]field, bool) {
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil, false
	}
	for d.PeekKind() != '}' {
		name, err := d.ReadToken()
		if err != nil {
			return nil, false
		}
		column := prefix + name.String()
		if d.PeekKind() == '{' && prefix == "" {
			var ok bool
			if fields, ok = readObject(d, column+"_", fields); !ok {
				return nil, false
			}
			continue
		}
		value, err := d.ReadValue()
		if err != nil {
			return nil, false
		}
		fields = append(fields, field{column, cellText(value)})
	}
	_, err := d.ReadToken()
	return fields, err == nil
}

// cellText returns a JSON value as the text of a cell.
func cellText(value jsontext.Value) string {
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

// columnsOf returns a header that covers the fields of all reported JSON rows.
func (e *entry) columnsOf() ([]string, error) {
	var header []string
	err := e.eachNotice(func(row *sheet.Row, _ *Notice) error {
		for _, f := range fieldsOf(row) {
			if !slices.Contains(header, f.name) && !slices.Contains(reportColumns, f.name) && len(header) < maxColumns {
				header = append(header, f.name)
			}
		}
		return nil
	})
	return header, err
}

// maxColumns bounds the header, in case every JSON row has different field names.
const maxColumns = 100

// cellsOf returns a JSON row's values in the order of header.
func cellsOf(row *sheet.Row, header []string) []string {
	cells := make([]string, len(header))
	for _, f := range fieldsOf(row) {
		if i := slices.Index(header, f.name); i >= 0 {
			cells[i] = f.value
		}
	}
	return cells
}
