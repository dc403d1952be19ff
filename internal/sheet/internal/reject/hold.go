package reject

import (
	"cmp"
	"strings"

	"qianma/internal/sheet/lazyregexp"
)

// A file of rejected rows has each row's cells, but not the text that surrounded the row. So every hold from outside a row
// is written into its fix as a code, "(held: contrary)", whichever fault the row was rejected for. The holds stay until the
// sender empties the row's code cell.

// Hold is an objection to a row, and the place outside the row that raised it.
type Hold struct {
	Place string
	Says  Objection
}

// Outside separates a hold's place from its objection in a message.
const Outside = ", which is no cell of the row, "

func (h Hold) String() string { return h.Place + Outside + h.Says.String() }

// Reject rejects a row for the hold. more continues the message.
func (h Hold) Reject(code, more, fix string) *Reject {
	return &Reject{Code: code, Message: h.String() + more, Fix: fix, Cause: h}
}

// Objection is the reason for a hold. Files store these codes, so they must never change.
type Objection string

// The objections.
const (
	SaysOut          Objection = "not_counted"
	SaysHidden       Objection = "hidden"
	SaysCut          Objection = "cut_short"
	SaysOtherTest    Objection = "other_test"
	SaysOtherDisease Objection = "other_disease"
	SaysContrary     Objection = "contrary"
	SaysOrdersMore   Objection = "orders_more"
	SaysZone         Objection = "zone"
	SaysOtherZone    Objection = "other_zone"
	SaysOtherSwab    Objection = "other_swab"
	SaysOtherVaccine Objection = "other_vaccine"
	SaysLaterEnd     Objection = "later_end"
	SaysGraverColour Objection = "graver_colour"
	SaysOtherPerson  Objection = "other_kind"
	SaysGraverReason Objection = "graver_reason"
	SaysOtherReason  Objection = "other_reason"
	SaysOtherColumns Objection = "other_columns"
	SaysOtherName    Objection = "other_name"

	// SaysMixedVaccines holds no row by itself: it tells that the first file had several vaccines.
	SaysMixedVaccines Objection = "mixed_vaccines"
)

var objectionTexts = map[Objection]string{
	SaysOut:          "may say that the row does not count",
	SaysHidden:       "has the row hidden or struck through",
	SaysCut:          "may have cut the row short",
	SaysOtherTest:    "names another test",
	SaysOtherDisease: "shows another disease",
	SaysContrary:     "does not fit a negative result",
	SaysOrdersMore:   "may order more than the row does",
	SaysZone:         "names a time zone",
	SaysOtherZone:    "names another time zone than the row was read in",
	SaysOtherSwab:    "names another test than SARS-CoV-2 nucleic acid",
	SaysOtherVaccine: "names another disease than COVID-19",
	SaysLaterEnd:     "may postpone the row's end",
	SaysGraverColour: "orders a higher-risk colour than the row has",
	SaysOtherPerson:  "names another kind of person than the row's reason",
	SaysGraverReason: "names a higher-risk reason than the row has",
	SaysOtherReason:  "names another reason than the options do",
	SaysOtherColumns: "names other columns than the first header",
	SaysOtherName:    "has this number under another name",
}

// String returns the objection in words. An unknown code, from a later release, reads as SaysOut.
func (o Objection) String() string { return cmp.Or(objectionTexts[o], objectionTexts[SaysOut]) }

const (
	FirstFile = "something in the first file"
	EmptyCode = "once that is checked, empty the row's cell in the column code"
)

var heldCodes = lazyregexp.New(`\(held: ([a-z_ ]{1,400})\)`)

// FormatHolds formats objections as the suffix of a fix.
func FormatHolds(all []Objection) string {
	text := "(held:"
	for _, says := range all {
		text += " " + string(says)
	}
	return text + ")"
}

// ParseHolds reads the objections of a row from the cells that its first upload added.
func ParseHolds(code, message, fix string) (all []Objection) {
	found := heldCodes.FindStringSubmatch(strings.Join(strings.Fields(fix), " "))
	if found == nil {
		return holdsInMessage(code, strings.Join(strings.Fields(message), " "))
	}
	for word := range strings.FieldsSeq(found[1]) {
		if says := Objection(word); code != "" || says == SaysMixedVaccines {
			all = append(all, says)
		}
	}
	return all
}

// CodeOfHold returns the error code of a held row that has no other fault, or "" if an option resolves the objection.
func CodeOfHold(says Objection) string {
	switch says {
	case SaysHidden, SaysMixedVaccines:
		return ""
	case SaysOtherTest, SaysOtherDisease:
		return CodeUnknownTest
	case SaysContrary:
		return "results_differ"
	}
	return CodeInDoubt
}

// Places outside a row that a verdict can come from.
const (
	ByHeading   = "the heading"
	ByWorksheet = "the name of the worksheet"
)
