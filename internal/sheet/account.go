package sheet

import (
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
)

// Each text of a list's file is read, known to be harmless, or pointed out. What is harmless is told by
// the whole of a text, and never by its label or its place alone. Notes name places; an Account has the
// words too, for a page on which the sender says what they mean.

// Account is how a list's file was read. It may say anything about anybody: it is for the sender's eyes.
type Account struct {
	Columns []Heading
	Texts   []mapping.Text
}

// Heading is a column of the file.
type Heading struct {
	Name    string // "": it has none, and no option can name it
	Field   string // "": it gives none
	Screens bool   // without a field, it is read for whether a row counts
	Ignored bool   // by the sender
}

// Account is whole once Each has returned, also with an error.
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

// HeaderError refuses a list for its columns. Options may settle that.
type HeaderError struct {
	error
	Account Account
}

func (e *HeaderError) Unwrap() error { return e.error }

// Settle names the part of the Account in which the sender can settle the error.
func (*HeaderError) Settle() string { return "columns" }
