package main

import (
	"slices"
	"strings"

	"qianma/internal/sheet"
)

func writeHeaders(p *page, _ *source) error {
	p.paragraph("These are the headers that each kind of uploaded file recognises. A fallback counts only if no column has one of the field's headers.\n" +
		"See [columns and values](columns.md) for what the cells may hold.")
	for _, name := range sheet.TemplateNames() {
		kind, _ := sheet.KindFiled(name) // every listed name has a kind
		p.paragraph("## %s", name)
		p.table("Field", "Required", "Headers", "Fallbacks")
		for _, column := range kind.Columns {
			field, required := literal(column.Field), ""
			if column.Field == "" {
				field = "Recognised, but not sent"
			}
			if column.Required {
				required = "yes"
			}
			p.row(field, required, strings.Join(column.Headers, ", "), strings.Join(slices.Concat(column.StandIns, column.Fallbacks), ", "))
		}
	}
	return nil
}
