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

// Kind is what a file holds.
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
// headers are the words that mean this field and nothing else: two columns
// that bear any of them are refused. Words of StandIns mean it only where no
// column bears one of the headers.
type Column struct {
	Field     string
	Headers   []string
	StandIns  []string
	Fallbacks []string // of these the first that a table has means the field, and only where no other column does
	Required  bool
	SameAs    string // a field whose value the sender may declare to be this field's too
	Many      bool   // several columns may mean it; their cells are read together
	Lenient   bool   // a row is better taken without it than lost: a cell that cannot be read is left out, and counted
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

// At is the place of a field among the columns, or -1.
func (k *Kind) At(field string) int {
	for i := range k.Columns {
		if k.Columns[i].Field == field {
			return i
		}
	}
	return -1
}

// Called is the column's name for people, in both languages.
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

// Needs reports whether rows are not complete without a column, or it holds names, by
// which unused lines are told from others.
func (k *Kind) Needs(c int) bool {
	field := k.Columns[c].Field
	return k.Columns[c].Required || field == parse.DocumentNumber || IsName(field)
}

// KindNamed finds what a file holds by the name of it.
func KindNamed(name string) (Kind, bool) {
	for _, k := range []Kind{Restrictions, Residents, Sites, Stays, Passengers, Venues, Vehicles} {
		if k.Name == name {
			return k, true
		}
	}
	k, ok := Kinds[name]
	return k, ok
}

// Identifies reports whether a column says whom or what a row is about.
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
