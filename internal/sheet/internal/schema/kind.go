package schema

import (
	"slices"
	"sort"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
)

// Kind describes one kind of file: its columns and its endpoint.
type Kind struct {
	Name      string // "registrations"
	Subsystem string // whose HTTP API takes it
	Path      string // of the batch endpoint
	Columns   []Column
	Template  []string // the fields of an empty table to fill in
}

// Tested reports whether rows may be about any of a lab's tests.
func (k *Kind) Tested() bool { return k.Name == "results" }

// Column is one field of a row: its JSON name and how a cell becomes its value.
//
// Headers mean this field and nothing else; a table with two such columns is rejected. StandIns mean the field only if no
// column has one of the Headers.
type Column struct {
	Field     string
	Headers   []string
	StandIns  []string
	Fallbacks []string // the first of these in a table means the field, but only if no other column does
	Required  bool
	SameAs    string // a field whose value the sender may declare to be this field's too
	Many      bool   // several columns may mean it; their cells are read together
	Lenient   bool   // an unreadable cell is dropped and counted, rather than losing the row
	Number    bool   // written without quotation marks
	Read      func(cell string, zone *time.Location) (string, error)
}

// KindNames lists the kinds in order.
func KindNames() []string {
	var names []string
	for name := range Kinds {
		names = append(names, name)
	}
	sort.Strings(names)
	return names
}

// At returns the index of a field in Columns, or -1.
func (k *Kind) At(field string) int {
	for i := range k.Columns {
		if k.Columns[i].Field == field {
			return i
		}
	}
	return -1
}

// Called returns the column's name for messages, in English and Chinese.
func (c *Column) Called() string { return c.Headers[0] + " (" + c.Chinese() + ")" }

func (c *Column) Chinese() string {
	for _, h := range c.Headers {
		if !celltext.IsASCII(h) {
			return h
		}
	}
	return c.Field
}

// Join puts two cells of one field together: names, or a day and its time of day.
func (c *Column) Join(first, second string) string {
	if c.Many {
		return first + celltext.PartsApart + second
	}
	day, _, _ := strings.Cut(first, " ")
	return day + " " + second
}

// IsShared reports whether all rows of a file may well have one value in a column.
func (c *Column) IsShared() bool {
	return c.Field != "tube" && c.Field != "outcome" && c.Field != "phone"
}

// HowToFill says what to do about an empty cell that every row needs.
func (c *Column) HowToFill() string {
	if !c.IsShared() {
		return "fill it in"
	}
	return "fill it in, or say with --set " + c.Field + "=VALUE what all empty cells mean"
}

// Rejects rejects a row for its cell of the column.
func (c *Column) Rejects(err error) *reject.Reject {
	bad := reject.FromError(err, c.Called())
	bad.Field, bad.Subject = c.Field, c.Chinese()
	return bad
}

// Needs reports whether column c is required, or holds names, which distinguish unused lines from real rows.
func (k *Kind) Needs(c int) bool {
	field := k.Columns[c].Field
	return k.Columns[c].Required || field == parse.DocumentNumber || IsName(field)
}

// KindNamed returns the kind with the given name.
func KindNamed(name string) (Kind, bool) {
	for _, k := range []Kind{Restrictions, Residents, Sites, Stays, Passengers, Venues, Vehicles} {
		if k.Name == name {
			return k, true
		}
	}
	k, ok := Kinds[name]
	return k, ok
}

// Identifies reports whether a column identifies the row's person or tube.
func (k *Kind) Identifies(c int) bool {
	return slices.Contains([]string{"tube", "person", "phone", parse.DocumentNumber}, k.Columns[c].Field)
}

// Cell reads a value as the kind's column for a field would.
func (k *Kind) Cell(field, value string, zone *time.Location) (string, error) {
	return k.Columns[k.At(field)].Read(value, zone)
}

func (k *Kind) Fields() (out []string) {
	for i := range k.Columns {
		if f := k.Columns[i].Field; f != Dropped {
			out = append(out, f)
		}
	}
	return out
}

func (c *Column) IsTime() bool {
	return strings.HasSuffix(c.Field, "_at") || c.Field == "from" || c.Field == "until"
}
func (c *Column) Bare() string { return c.Chinese() }

func (c *Column) String() string { return c.Called() }
