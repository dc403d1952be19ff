package schema

import "qianma/internal/sheet/internal/celltext"

// Adds is the field of a row that joins what its reference says of the person, where another
// would replace that. The rows of a file of rejected rows have it: they are part of their list.
const Adds = "adds"

// LeastLevel is the field of a colour that may be the order, or the one that the person had
// when the table was made. The province takes it only where it raises the risk level.
const LeastLevel = "level_at_least"

// Dropped is the field of columns that are known and stay with the uploader.
const Dropped = ""

// IsName reports whether a field is that of people's names, whether or not they are sent.
func IsName(field string) bool { return field == Dropped || field == "name" }

// StatesNothing reports whether a field's cell counts as empty. As an outcome, a dash may be one.
func StatesNothing(field, cell string) bool {
	return field != "outcome" && celltext.IsNothing(cell) || field == "evidence" && celltext.IsUnknown(cell)
}

// Fields of a list that say which tests end a row.
const (
	EndsWith      = "ends_with" // in words, which SplitEnding turns into the other two
	EndsNegatives = "ends_with.negatives"
	EndsApart     = "ends_with.hours_apart"
)

// CodeSystem is the field that says what a bare number under product is. It is sent as part of the product.
const CodeSystem = "code_system"

// Fields of a site's position. The first holds both numbers, and is not sent.
const (
	Coordinates = "coordinates"
	Latitude    = "position.lat"
	Longitude   = "position.lon"
)

// Unknown is the field of a column that means nothing here.
const Unknown = "?"
