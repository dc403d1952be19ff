package sheet

import (
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
)

// Every text in a list's file is either read, known to be harmless, or reported in a warning. Only the whole text can be
// harmless, never its label or position alone. Notes give only positions; an Account also has the texts, for a page on which
// the sender says what they mean.

// Account describes how a list's file was read. It may contain any personal data, so show it only to the sender.
type Account struct {
	Columns []Heading
	Texts   []mapping.Text
}

// Heading is a column of the file.
type Heading struct {
	Name    string // "" if the column has no header; no option can refer to it then
	Field   string // "" if the column maps to no field
	Screens bool   // the column has no field, but is checked for values that exclude a row
	Ignored bool   // by the sender
}

// Account returns how the file was read. It is complete once Each has returned, even with an error.
func (f *File) Account() Account {
	a := Account{Texts: f.meaning.Texts}
	if l := f.meaning.Shown; l != nil {
		for i, field := range f.meaning.FieldsOf(l) {
			if a.Columns = append(a.Columns, headingOf(f.meaning, l.Head[i], field)); slices.Contains(l.Unnamed, i) {
				a.Columns[i].Name = ""
			}
		}
		return a
	}
	for _, name := range f.summary.Ignored {
		a.Columns = append(a.Columns, headingOf(f.meaning, name, ""))
	}
	return a
}

func headingOf(m *mapping.Meaning, name, field string) Heading {
	screens := field == "" && (m.Screened[celltext.Clip(name)] || hints.NewStatusColumn(m, name).Screens)
	return Heading{Name: name, Field: field, Screens: screens, Ignored: m.IsIgnored(name)}
}

// HeaderError rejects a list because of its columns. Options may resolve the error.
type HeaderError struct {
	error
	Account Account
}

func (e *HeaderError) Unwrap() error { return e.error }

// Settle names the part of the Account in which the sender can resolve the error.
func (*HeaderError) Settle() string { return "columns" }
