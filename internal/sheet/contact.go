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

// ContactOf returns the contact of the row that Each is yielding, even if the row is omitted or rejected. who is a key
// shared by the rows with the same document and reference. It is "" if the row identifies no person.
func (f *File) ContactOf(r *record.Row) (who string, c Contact) {
	if len(r.Stated) == 0 {
		return "", c
	}
	j := &f.judge
	value := func(field string) string {
		i := j.Kind.At(field)
		v, read := r.Stated[i], j.Kind.Columns[i].Read
		if v == "" || schema.StatesNothing(field, v) {
			v = j.Fixed[i]
		}
		if v == "" || read == nil {
			return v
		}
		if v == j.Last[i][0] {
			return j.Last[i][1]
		}
		if v, err := read(v, j.Zone); err == nil {
			return v
		}
		return ""
	}
	if d, _, err := parse.Document(value(parse.DocumentKind), value(parse.DocumentNumber), value(parse.DocumentCountry)); err == nil {
		if normal, _, err := d.Normalize(); err == nil {
			d = normal
		}
		who = strings.Join([]string{string(d.Kind), d.Country, d.Number}, celltext.PartsApart)
	} else if _, err := identity.ParsePerson(value("person")); err == nil {
		who = value("person")
	} else {
		return "", c
	}
	return who + celltext.PartsApart + value("reference"), Contact{value("reason"), value("evidence"), value("last_contact")}
}

// NamesTitle reports whether a row's evidence cell equals the list's default evidence, or its reference if it has no
// default.
func (f *File) NamesTitle(r *record.Row) bool {
	if len(r.Stated) == 0 {
		return false
	}
	j, i := &f.judge, f.judge.Kind.At("evidence")
	return r.Stated[i] != "" && r.Stated[i] == cmp.Or(j.Fixed[i], j.Fixed[j.Kind.At("reference")])
}
