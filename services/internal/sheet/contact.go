package sheet

import (
	"cmp"
	"strings"

	"qianma/cluster/identity"
)

// Contact is what tells a person's rows on a list apart. What a row lacks, or what cannot be read, is empty.
type Contact struct {
	Reason      string `json:"reason,omitempty"`
	Evidence    string `json:"evidence,omitempty"`
	LastContact string `json:"last_contact,omitempty"`
}

// keepStated keeps the values of a list's row as they stand, since encode changes them and stops at the first fault.
func (j *judge) keepStated(values []string) {
	if j.kind.Name == Restrictions.Name {
		j.stated = append(j.stated[:0], values...)
	}
}

// ContactOf reads the contact of the row that Each is handing out, also if that is omitted or rejected.
// who is the same for the rows of one document under one reference; "": the row names nobody.
func (f *File) ContactOf(r *Row) (who string, c Contact) {
	if len(r.stated) == 0 {
		return "", c
	}
	j := &f.judge
	value := func(field string) string {
		i := j.kind.at(field)
		v, read := r.stated[i], j.kind.columns[i].read
		if v == "" || statesNothing(field, v) {
			v = j.fixed[i]
		}
		if v == "" || read == nil {
			return v
		}
		if v == j.last[i][0] {
			return j.last[i][1]
		}
		if v, err := read(v, j.zone); err == nil {
			return v
		}
		return ""
	}
	if d, _, err := document(value(documentKind), value(documentNumber), value(documentCountry)); err == nil {
		if normal, _, err := d.Normalize(); err == nil {
			d = normal
		}
		who = strings.Join([]string{string(d.Kind), d.Country, d.Number}, partsApart)
	} else if _, err := identity.ParsePerson(value("person")); err == nil {
		who = value("person")
	} else {
		return "", c
	}
	return who + partsApart + value("reference"), Contact{value("reason"), value("evidence"), value("last_contact")}
}

// NamesTitle reports whether a row's own cell has the evidence that its list gives rows without any.
func (f *File) NamesTitle(r *Row) bool {
	if len(r.stated) == 0 {
		return false
	}
	j, i := &f.judge, f.judge.kind.at("evidence")
	return r.stated[i] != "" && r.stated[i] == cmp.Or(j.fixed[i], j.fixed[j.kind.at("reference")])
}
