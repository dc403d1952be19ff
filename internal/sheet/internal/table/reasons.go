package table

import (
	"cmp"
	"slices"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/reject"
)

// sectionReason is the reason that the row at hand has by where it stands, unless that is
// the one of the options.
func (t *tableRows) sectionReason() string {
	if reason := cmp.Or(t.section.headed, t.section.reason); reason != t.presetReason {
		return reason
	}
	return ""
}

// fillReason gives a row without a reason that of its section.
func (t *tableRows) fillReason(r *grid.Record) *reject.Reject {
	c := t.judge.Kind.At("reason")
	if c < 0 || t.values[c] != "" && !celltext.IsNothing(t.values[c]) && t.values[c] != hints.UnclearReason {
		return nil
	}
	t.values[c] = cmp.Or(t.sectionReason(), t.values[c])
	if i := t.place("reason"); i >= 0 {
		r.Cells[i] = t.values[c]
	}
	if t.values[c] == hints.UnclearReason {
		return &reject.Reject{Code: reject.CodeInDoubt, Message: "a heading or the worksheet's name speaks of other people than --reason does",
			Fix: "write the row's reason into its cell, or name that text with --ignore"}
	}
	return nil
}

// cellsOf are the cells of a record under the header of the Summary.
func (t *tableRows) cellsOf(r *grid.Record) []string {
	if !t.meaning.LacksReason(t.layout) {
		return r.Cells
	}
	t.cells = slices.Insert(append(t.cells[:0], r.Cells...), len(t.layout.Head), t.sectionReason())
	return t.cells
}
