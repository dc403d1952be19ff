package sheet

import (
	"fmt"
	"slices"
	"strings"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// A file of leads is often a list's table, or its rejected rows. A lead takes few of a list's cells
// with it, but they say whether the row is one.

// Listed gives the cells of a row of leads by the fields of a list. A column that options name says nothing.
func (f *File) Listed(r *record.Row) func(field string) string {
	return func(field string) string {
		c := &schema.Restrictions.Columns[schema.Restrictions.At(field)]
		for i, header := range f.summary.Header {
			key := f.meaning.Key(header)
			if cell := celltext.Clean(r.Cells[i]); cell != "" && !f.meaning.IsSilenced(header) && slices.ContainsFunc(c.Headers, func(h string) bool { return celltext.HeaderKey(h) == key }) {
				return cell
			}
		}
		return ""
	}
}

// NamesGraverColour reports whether any cell of a row of leads names a graver colour than a reason has.
// A list reads such a cell under any header.
func (f *File) NamesGraverColour(r *record.Row, reason string) bool {
	for i, header := range f.summary.Header {
		cell := celltext.Clean(r.Cells[i])
		colour := hints.ColourIn(mapping.Label{Colour: strings.HasSuffix(cell, "码")}, cell)
		if !f.meaning.IsSilenced(header) && parse.IsGraver(colour, parse.UsualLevel(reason)) {
			return true
		}
	}
	return false
}

// NoLead says why a row that was read is no lead; nil: it is one.
func (f *File) NoLead(r *record.Row) *reject.Reject {
	if len(r.Cells) < len(f.summary.Header) { // it could not be read
		return nil
	}
	for i, header := range f.summary.Header {
		if f.summary.Fields[i] != "note" || f.meaning.IsSilenced(header) {
			continue
		}
		if v := hints.ExclusionsOf(f.meaning).Text(celltext.Clean(r.Cells[i])); v != hints.Counts {
			return v.Reject("its note", fmt.Sprintf("add --column %q", celltext.Clip(header)+"=note"))
		}
	}
	if _, flags, err := (identity.Document{Kind: identity.Resident, Number: f.Listed(r)(parse.DocumentNumber)}).Normalize(); err == nil && (flags&^identity.OtherKind).Doubt() == "" {
		return &reject.Reject{Code: "not_a_lead", Message: "it has a document, so it goes on the list with qianma upload restrictions", Omitted: true}
	}
	return nil
}

// OrdersMore reports whether the cells of a row, by field, give it a colour, an end or tests of its own beside its reason.
func OrdersMore(reason string, cell func(field string) string) bool {
	ordered, _ := parse.Colour(cell("level"), nil)
	least, _ := parse.PresentLevel(strings.ReplaceAll(cell(schema.LeastLevel), " / ", celltext.PartsApart), nil)
	filled := func(field string) bool { return cell(field) != "" && !celltext.IsNothing(cell(field)) }
	return ordered != "" && ordered != parse.UsualLevel(reason) || parse.IsGraver(least, parse.UsualLevel(reason)) ||
		slices.ContainsFunc([]string{"from", "until", "last_contact", schema.EndsWith, schema.EndsNegatives}, filled)
}
