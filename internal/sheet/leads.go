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

// A file of leads (people without a known document) is often a list's table, or its rejected rows. A lead stores few of the
// list's cells, but the other cells determine whether the row is a lead.

// Listed returns a function that looks up a lead's cell by a list's field. It skips columns that the options silence.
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

// NamesGraverColour reports whether any cell of a row of leads names a higher-risk colour than the reason's usual colour. A
// list reads such a cell under any header.
func (f *File) NamesGraverColour(r *record.Row, reason string) bool {
	for i, header := range f.summary.Header {
		cell := celltext.Clean(r.Cells[i])
		colour := hints.ColourIn(mapping.Label{Colour: strings.HasSuffix(cell, "码")}, cell)
		if !f.meaning.IsSilenced(header) && parse.IsHigherLevel(colour, parse.UsualLevel(reason)) {
			return true
		}
	}
	return false
}

// NoLead returns the reason why a row is not a lead, or nil if it is a lead.
func (f *File) NoLead(r *record.Row) *reject.Reject {
	if len(r.Cells) < len(f.summary.Header) { // the row could not be read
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

// OrdersMore reports whether a row sets its own colour, dates or ending tests, beyond the defaults of its reason.
func OrdersMore(reason string, cell func(field string) string) bool {
	ordered, _ := parse.Colour(cell("level"), nil)
	least, _ := parse.PresentLevel(strings.ReplaceAll(cell(schema.LeastLevel), " / ", celltext.PartsApart), nil)
	filled := func(field string) bool { return cell(field) != "" && !celltext.IsNothing(cell(field)) }
	return ordered != "" && ordered != parse.UsualLevel(reason) || parse.IsHigherLevel(least, parse.UsualLevel(reason)) ||
		slices.ContainsFunc([]string{"from", "until", "last_contact", schema.EndsWith, schema.EndsNegatives}, filled)
}
