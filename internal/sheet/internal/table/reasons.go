package table

import (
	"cmp"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/reject"
)

// sectionReason returns the reason that the current row's heading or worksheet gives, or "" if that is the options' reason.
func (t *tableRows) sectionReason() string {
	if reason := cmp.Or(t.section.headingReason, t.section.reason); reason != t.presetReason {
		return reason
	}
	return ""
}

// fillReason gives the section's reason to a row that has none.
func (t *tableRows) fillReason(r *grid.Record) *reject.Reject {
	c := t.encoder.Kind.At("reason")
	if c < 0 || t.values[c] != "" && !celltext.IsNothing(t.values[c]) && t.values[c] != hints.UnclearReason {
		return nil
	}
	t.values[c] = cmp.Or(t.sectionReason(), t.values[c])
	if i := t.columnOf("reason"); i >= 0 {
		r.Cells[i] = t.values[c]
	}
	if t.values[c] == hints.UnclearReason {
		return &reject.Reject{Code: reject.CodeInDoubt, Message: "a heading or the worksheet's name speaks of other people than --reason does",
			Fix: "write the row's reason into its cell, or name that text with --ignore"}
	}
	return nil
}

// cellsOf returns a record's cells, aligned with Summary.Header.
func (t *tableRows) cellsOf(r *grid.Record) []string {
	if !t.meaning.LacksReason(t.layout) {
		return r.Cells
	}
	t.cells = slices.Insert(append(t.cells[:0], r.Cells...), len(t.layout.Head), t.sectionReason())
	return t.cells
}
