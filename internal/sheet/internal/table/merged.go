package table

import (
	"cmp"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// fillMerged copies values from the row above into merged cells, which a text file has only in their first row, and into ditto
// marks. It modifies the record, so that a rejected row is self-contained.
func (t *tableRows) fillMerged(r *grid.Record) {
	r.Unmerge(func(cell int) bool { return cell < len(t.layout.Head) })
	tube, hasRowAbove := t.columnOf("tube"), t.above != nil
	if t.beginsGroup(r) && hasRowAbove && celltext.Clean(r.Cells[tube]) == "" {
		t.above[tube] = ""
	}
	sameTube := hasRowAbove && tube >= 0 && (celltext.IsDitto(celltext.Clean(r.Cells[tube])) || celltext.Clean(r.Cells[tube]) == "" && t.inherits(t.layout.Columns[tube]))
	for i, c := range t.layout.Columns {
		if c < 0 {
			if hasRowAbove && celltext.IsDitto(celltext.Clean(r.Cells[i])) {
				r.Cells[i] = t.above[i]
			}
			continue
		}
		preset := t.encoder.Fixed[c] != "" && (t.sectionReason() == "" || t.field(i) != "reason")
		if t.isCase(c) && celltext.Clean(r.Cells[i]) == "" {
			if preset = false; !hasRowAbove || celltext.Clean(t.above[i]) == "" || !t.inherits(c) {
				t.preset[c]++
			}
		}
		switch cell := celltext.Clean(r.Cells[i]); {
		case preset && schema.StatesNothing(t.field(i), cell):
			t.preset[c]++
		case cell != "":
			if hasRowAbove && celltext.IsDitto(cell) && !isPersonal(t.encoder.Kind, c) {
				r.Cells[i] = t.above[i]
			}
		case hasRowAbove && isInheritable(t.encoder.Kind, c) && celltext.Clean(t.above[i]) != "" && (sameTube || t.inherits(c)) && t.mayInherit(r, i):
			r.Cells[i] = t.above[i]
			t.filled[c]++
		case preset:
			t.preset[c]++
		}
	}
	t.above = append(t.above[:0], r.Cells...)
}

// mayInherit reports whether an empty cell may be treated as merged at all. Nothing is inherited in a roster or by a dose of
// another vaccine, nor an outcome from another test. A finding inherits only from its own tube.
func (t *tableRows) mayInherit(r *grid.Record, cell int) bool {
	differs := func(i int) bool {
		return !celltext.IsDitto(celltext.Clean(r.Cells[i])) && celltext.Clean(r.Cells[i]) != celltext.Clean(t.above[i])
	}
	for i := range t.layout.Columns {
		if t.field(cell) == "outcome" && slices.Contains([]string{"test", "order", "method"}, t.field(i)) && celltext.Clean(r.Cells[i]) != "" && differs(i) {
			return false
		}
	}
	if t.meaning.IsRoster() || t.namesOtherVaccineOrTest(r.Cells) {
		tube := t.columnOf("tube")
		return tube >= 0 && !differs(tube) && t.field(cell) != "outcome"
	}
	return true
}

// runningNumber is the key of a header over the numbers that count rows, or the people of a tube.
var runningNumber = lazyregexp.New(`序号?$|^(?:编号|号|位次|no|seq|sn)$`)

// beginsGroup reports whether a row is the first of a tube's people: its running number restarts at 1, or it has a pool or
// time that the row above omitted. Call it exactly once for each row.
func (t *tableRows) beginsGroup(r *grid.Record) (begins bool) {
	if t.columnOf("tube") < 0 || t.encoder.Kind.At("pool") < 0 {
		return false
	}
	for n, field := range []string{"pool", "sampled_at"} {
		i := t.columnOf(field)
		omitted := i >= 0 && celltext.Clean(r.Cells[i]) == ""
		begins = begins || t.lastOmitted[n] && !omitted && !celltext.IsDitto(celltext.Clean(r.Cells[i]))
		t.lastOmitted[n] = omitted
	}
	for i, key := range t.layout.Keys {
		begins = begins || t.above != nil && !t.isKnown(i) && isFirst(r.Cells[i]) && !isFirst(t.above[i]) && runningNumber.MatchString(key)
	}
	return begins
}

func isFirst(cell string) bool {
	return strings.TrimLeft(strings.TrimSuffix(celltext.Clean(cell), ".0"), "0") == "1"
}

// forgetShifted clears the values above that a row with shifted cells may have replaced, so that later rows do not inherit them.
func (t *tableRows) forgetShifted(r *grid.Record, moved int) {
	for i := range min(len(t.above), len(t.layout.Head)) {
		if moved < 0 || !celltext.IsBlank(r.Cells[i:i+moved+1]) {
			t.above[i] = ""
		}
	}
}

// noteFilled adds notes on how empty cells were filled.
func (t *tableRows) noteFilled() {
	for i, c := range t.layout.Columns {
		if c < 0 || slices.Index(t.layout.Columns, c) != i {
			continue
		}
		if t.filled[c] > 0 {
			t.summary.Note("cells_merged", "%s looks as if its cells were merged: %d empty ones have the value above them", t.layout.Column(i), t.filled[c])
		}
		if t.preset[c] > 0 && t.isCase(c) {
			t.summary.Note("cases_empty", "%d empty cells of %s name no case of their own; if they were merged, fill them in, or a person's contacts cannot be told apart", t.preset[c], t.layout.Column(i))
		} else if t.preset[c] > 0 {
			t.summary.Note("cells_preset", "%d empty cells of %s have the value of the option", t.preset[c], t.layout.Column(i))
		}
	}
}

// columnOf returns the index of a field's first column, or -1 if the table or the kind lacks the field.
func (t *tableRows) columnOf(field string) int {
	c := t.encoder.Kind.At(field)
	if c < 0 {
		return -1
	}
	return slices.Index(t.layout.Columns, c)
}

// isKnown reports whether a cell is in a mapped column.
func (t *tableRows) isKnown(cell int) bool { return t.field(cell) != schema.Unknown }

// isInheritable reports whether a column's value may carry over to later rows: evidence, or a required column. A document number
// never does, and neither does a cell of a site, a risk area, a vehicle, a trip or a venue.
func isInheritable(k *schema.Kind, c int) bool {
	field := k.Columns[c].Field
	kindNeverInherits := k.Name == schema.Sites.Name || k.Name == schema.RiskAreas.Name || k.Name == schema.Vehicles.Name ||
		k.Subsystem == schema.Stays.Subsystem
	return k.Columns[c].Required && field != parse.DocumentNumber && !kindNeverInherits || field == "evidence"
}

// isPersonal reports whether a column identifies a person.
func isPersonal(k *schema.Kind, c int) bool {
	field := k.Columns[c].Field
	return schema.IsName(field) || field != "tube" && k.Identifies(c)
}

// inherits reports whether an empty cell of a column inherits the value above it. An outcome, a reason, the tube of a single
// swab, and a field set by an option are never inherited. Nothing is inherited in a file of rejected rows, whose rows were
// not adjacent in the original file.
func (t *tableRows) inherits(c int) bool {
	if t.encoder.Fixed[c] != "" && !t.isCase(c) || t.uploadColumnsAt >= 0 {
		return false
	}
	switch t.encoder.Kind.Columns[c].Field {
	case "outcome", "dose", "reason", "phone":
		return false
	case "day", "product": // a child's record also lists doses that were not given
		return !t.encoder.Lexicon.MetAnother && t.isMerged(c)
	case "batch":
		return !t.followsAnotherVaccine() && t.isMerged(c)
	case "tube":
		return t.encoder.Kind.At("pool") >= 0 && !t.followsSingleSwab() && t.isMerged(c)
	}
	return t.isMerged(c)
}

// isCase reports whether a column is a list's evidence. The list's title fills only the cells that inherit nothing.
func (t *tableRows) isCase(c int) bool {
	return t.encoder.Kind.Name == schema.Restrictions.Name && t.encoder.Kind.Columns[c].Field == "evidence"
}

// followsSingleSwab reports whether the tube in the row above is a single person's, not a pool.
func (t *tableRows) followsSingleSwab() bool {
	cell := t.encoder.Fixed[t.encoder.Kind.At("pool")]
	if i := t.columnOf("pool"); i >= 0 {
		cell = cmp.Or(celltext.Clean(t.above[i]), cell)
	}
	size, err := parse.Pool(cell, nil)
	return err == nil && size == "1"
}

// isMerged scans the table to distinguish merged cells from forgotten ones. In a merged column, no two adjacent rows have
// the same value, and two thirds of the cells are empty, except for tubes, which may hold few people. A workbook records its
// merged cells, so there a column that affects colours needs stronger evidence: half of the tubes are empty, or a time or a
// pool appears only once in the whole table.
func (t *tableRows) isMerged(c int) bool {
	if t.merged == nil {
		t.merged = t.findMerged()
	}
	return t.merged[c]
}

func (t *tableRows) findMerged() []bool {
	columns := len(t.encoder.Kind.Columns)
	repeatsAdjacent, last, filledCells, n, rows := make([]bool, columns), make([]string, columns), make([]int, columns), 0, 0
	isWorkbook := false
	err := t.table.Each(func(r *grid.Record) error {
		if n++; n <= t.layout.Skip || r.Title || t.isUnused(r.Cells) || t.isHeader(r.Cells) || t.isNote(r.Cells) {
			return nil
		}
		rows, isWorkbook = rows+1, r.Placed
		r.Unmerge(t.isKnown)
		for i, c := range t.layout.Columns {
			if c < 0 || i >= len(r.Cells) {
				continue
			}
			cell := celltext.Clean(r.Cells[i])
			if cell != "" {
				filledCells[c]++
				repeatsAdjacent[c] = repeatsAdjacent[c] || cell == last[c]
			}
			last[c] = cell
		}
		return nil
	})
	merged := make([]bool, columns)
	for c := range merged {
		var sparseEnough bool
		switch field := t.encoder.Kind.Columns[c].Field; {
		case field == "tube":
			sparseEnough = !isWorkbook || filledCells[c]*2 <= rows+1
		case isWorkbook && (field == "pool" || strings.HasSuffix(field, "_at")):
			sparseEnough = filledCells[c] == 1 && rows >= 3
		default:
			sparseEnough = filledCells[c]*3 <= rows
		}
		merged[c] = err == nil && !repeatsAdjacent[c] && filledCells[c] > 0 && sparseEnough
	}
	return merged
}

// followsAnotherVaccine reports whether the row above is a dose that needs no batch, so that an empty batch is not a merged
// cell.
func (t *tableRows) followsAnotherVaccine() bool {
	i := t.columnOf("product")
	return i >= 0 && i < len(t.above) && t.meaning.Lexicon.Vaccine(celltext.Clean(t.above[i])).IsAnother()
}
