package sheet

import (
	"cmp"
	"strings"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/schema"
)

// Contact has the fields that distinguish one person's rows on a list. A missing or unreadable field is empty.
type Contact struct {
	Reason      string `json:"reason,omitempty"`
	Evidence    string `json:"evidence,omitempty"`
	LastContact string `json:"last_contact,omitempty"`
}

// ContactOf returns the contact of the row that Each is yielding, even if the row is omitted or rejected. personKey is a key
// that the rows with the same document and reference share. It is "" if the row identifies no person.
func (f *File) ContactOf(r *record.Row) (personKey string, c Contact) {
	if len(r.Stated) == 0 {
		return "", c
	}
	enc := &f.encoder
	value := func(field string) string {
		i := enc.Kind.At(field)
		v, read := r.Stated[i], enc.Kind.Columns[i].Read
		if v == "" || schema.StatesNothing(field, v) {
			v = enc.Fixed[i]
		}
		if v == "" || read == nil {
			return v
		}
		if v == enc.Last[i][0] {
			return enc.Last[i][1]
		}
		if v, err := read(v, enc.Zone); err == nil {
			return v
		}
		return ""
	}
	if d, _, err := parse.Document(value(parse.DocumentKind), value(parse.DocumentNumber), value(parse.DocumentCountry)); err == nil {
		if normal, _, err := d.Normalize(); err == nil {
			d = normal
		}
		personKey = strings.Join([]string{string(d.Kind), d.Country, d.Number}, celltext.PartsApart)
	} else if _, err := identity.ParsePerson(value("person")); err == nil {
		personKey = value("person")
	} else {
		return "", c
	}
	return personKey + celltext.PartsApart + value("reference"), Contact{value("reason"), value("evidence"), value("last_contact")}
}

// NamesTitle reports whether a row's evidence cell equals the list's default evidence, or its reference if it has no
// default.
func (f *File) NamesTitle(r *record.Row) bool {
	if len(r.Stated) == 0 {
		return false
	}
	enc, i := &f.encoder, f.encoder.Kind.At("evidence")
	return r.Stated[i] != "" && r.Stated[i] == cmp.Or(enc.Fixed[i], enc.Fixed[enc.Kind.At("reference")])
}
