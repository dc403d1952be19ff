package sheet

import (
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/identity"
)

// A file of leads is often a list's table, or its rejected rows. A lead takes few of a list's cells
// with it, but they say whether the row is one.

// Listed gives the cells of a row of leads by the fields of a list. A column that options name says nothing.
func (f *File) Listed(r *Row) func(field string) string {
	return func(field string) string {
		c := &Restrictions.columns[Restrictions.at(field)]
		for i, header := range f.summary.Header {
			key := f.meaning.key(header)
			if cell := clean(r.Cells[i]); cell != "" && !f.meaning.isSilenced(header) && slices.ContainsFunc(c.headers, func(h string) bool { return headerKey(h) == key }) {
				return cell
			}
		}
		return ""
	}
}

// isListHeader reports whether a list reads the column with this key.
func isListHeader(key string) bool {
	return slices.ContainsFunc(Restrictions.columns, func(c column) bool {
		return slices.ContainsFunc(c.headers, func(h string) bool { return headerKey(h) == key })
	})
}

// headsList reports whether the header of leads' telephones stands beside another of a list, whose first rows may have none.
func (m *meaning) headsList(cells []string, phone int) bool {
	return m.kind.Name == Leads.Name && slices.ContainsFunc(cells, func(cell string) bool { return cell != cells[phone] && isListHeader(m.key(cell)) })
}

// NamesGraverColour reports whether any cell of a row of leads names a graver colour than a reason has.
// A list reads such a cell under any header.
func (f *File) NamesGraverColour(r *Row, reason string) bool {
	for i, header := range f.summary.Header {
		cell := clean(r.Cells[i])
		colour := colourIn(label{colour: strings.HasSuffix(cell, "码")}, cell)
		if !f.meaning.isSilenced(header) && isGraver(colour, usualLevel(reason)) {
			return true
		}
	}
	return false
}

// NoLead says why a row that was read is no lead; nil: it is one.
func (f *File) NoLead(r *Row) *Reject {
	if len(r.Cells) < len(f.summary.Header) { // it could not be read
		return nil
	}
	for i, header := range f.summary.Header {
		if f.summary.Fields[i] != "note" || f.meaning.isSilenced(header) {
			continue
		}
		if v := f.meaning.exclusions().text(clean(r.Cells[i])); v != counts {
			return v.reject("its note", fmt.Sprintf("add --column %q", clip(header)+"=note"))
		}
	}
	if _, flags, err := (identity.Document{Kind: identity.Resident, Number: f.Listed(r)(documentNumber)}).Normalize(); err == nil && (flags&^identity.OtherKind).Doubt() == "" {
		return &Reject{Code: "not_a_lead", Message: "it has a document, so it goes on the list with qianma upload restrictions", Omitted: true}
	}
	return nil
}
