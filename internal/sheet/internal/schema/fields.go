package schema

import "qianma/internal/sheet/internal/celltext"

// Adds is the field that makes a row add to the person's existing entries under its reference, instead of replacing them.
// Rows from a file of rejected rows have it, because they are part of their original list.
const Adds = "adds"

// LeastLevel is the field of a colour that may be either the ordered colour, or the person's colour when the table was made.
// The province applies it only if it raises the risk level.
const LeastLevel = "level_at_least"

// Dropped is the field of columns that are recognised but never sent.
const Dropped = ""

// IsName reports whether a field holds people's names, whether or not they are sent.
func IsName(field string) bool { return field == Dropped || field == "name" }

// StatesNothing reports whether a field's cell counts as empty. In the outcome, a dash may mean negative.
func StatesNothing(field, cell string) bool {
	return field != "outcome" && celltext.IsNothing(cell) || field == "evidence" && celltext.IsUnknown(cell)
}

// Fields of a list for the tests that end a restriction.
const (
	EndsWith      = "ends_with" // in words, which SplitEnding turns into the other two
	EndsNegatives = "ends_with.negatives"
	EndsApart     = "ends_with.hours_apart"
)

// CodeSystem is the field for the code system of a bare number under product. It is sent as part of the product.
const CodeSystem = "code_system"

// Fields of a site's position. The first holds both numbers, and is not sent.
const (
	Coordinates = "coordinates"
	Latitude    = "position.lat"
	Longitude   = "position.lon"
)

// Unknown is the field of an unrecognised column.
const Unknown = "?"
