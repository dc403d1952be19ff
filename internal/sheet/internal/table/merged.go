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

// fill completes cells whose author left out what stands above them: merged ones, of
// which only the first has a value in a text, and ditto marks. It changes the record,
// so that a rejected row can stand alone.
func (t *tableRows) fill(r *grid.Record) {
	r.Unmerge(func(cell int) bool { return cell < len(t.layout.Head) })
	tube, follows := t.place("tube"), t.above != nil
	if t.beginsGroup(r) && follows && celltext.Clean(r.Cells[tube]) == "" {
		t.above[tube] = ""
	}
	shared := follows && tube >= 0 && (celltext.IsDitto(celltext.Clean(r.Cells[tube])) || celltext.Clean(r.Cells[tube]) == "" && t.fills(t.layout.Columns[tube]))
	for i, c := range t.layout.Columns {
		if c < 0 {
			if follows && celltext.IsDitto(celltext.Clean(r.Cells[i])) {
				r.Cells[i] = t.above[i]
			}
			continue
		}
		preset := t.judge.Fixed[c] != "" && (t.sectionReason() == "" || t.field(i) != "reason")
		if t.isCase(c) && celltext.Clean(r.Cells[i]) == "" {
			if preset = false; !follows || celltext.Clean(t.above[i]) == "" || !t.fills(c) {
				t.preset[c]++
			}
		}
		switch cell := celltext.Clean(r.Cells[i]); {
		case preset && schema.StatesNothing(t.field(i), cell):
			t.preset[c]++
		case cell != "":
			if follows && celltext.IsDitto(cell) && !isPersonal(t.judge.Kind, c) {
				r.Cells[i] = t.above[i]
			}
		case follows && repeats(t.judge.Kind, c) && celltext.Clean(t.above[i]) != "" && (shared || t.fills(c)) && t.mayGuess(r, i):
			r.Cells[i] = t.above[i]
			t.filled[c]++
		case preset:
			t.preset[c]++
		}
	}
	t.above = append(t.above[:0], r.Cells...)
}

// mayGuess reports whether an empty cell may be taken for a merged one at all. Nothing of a measure or of
// another vaccine may, no outcome of another test, and of a finding only what its own tube has.
func (t *tableRows) mayGuess(r *grid.Record, cell int) bool {
	differs := func(i int) bool {
		return !celltext.IsDitto(celltext.Clean(r.Cells[i])) && celltext.Clean(r.Cells[i]) != celltext.Clean(t.above[i])
	}
	for i := range t.layout.Columns {
		if t.field(cell) == "outcome" && slices.Contains([]string{"test", "order", "method"}, t.field(i)) && celltext.Clean(r.Cells[i]) != "" && differs(i) {
			return false
		}
	}
	if t.meaning.IsRoster() || t.isOfAnother(r.Cells) {
		tube := t.place("tube")
		return tube >= 0 && !differs(tube) && t.field(cell) != "outcome"
	}
	return true
}

// runningNumber is the key of a header over the numbers that count rows, or the people of a tube.
var runningNumber = lazyregexp.New(`序号?$|^(?:编号|号|位次|no|seq|sn)$`)

// beginsGroup reports whether a row is the first of a tube's people: it counts from 1 again, or says
// the pool or the time that the row above left out. It is asked once for each row.
func (t *tableRows) beginsGroup(r *grid.Record) (begins bool) {
	if t.place("tube") < 0 || t.judge.Kind.At("pool") < 0 {
		return false
	}
	for n, field := range []string{"pool", "sampled_at"} {
		i := t.place(field)
		left := i >= 0 && celltext.Clean(r.Cells[i]) == ""
		begins = begins || t.leftOut[n] && !left && !celltext.IsDitto(celltext.Clean(r.Cells[i]))
		t.leftOut[n] = left
	}
	for i, key := range t.layout.Keys {
		begins = begins || t.above != nil && !t.isKnown(i) && isFirst(r.Cells[i]) && !isFirst(t.above[i]) && runningNumber.MatchString(key)
	}
	return begins
}

func isFirst(cell string) bool {
	return strings.TrimLeft(strings.TrimSuffix(celltext.Clean(cell), ".0"), "0") == "1"
}

// forget keeps the rows below one whose cells have moved from taking what that one may have replaced.
func (t *tableRows) forget(r *grid.Record, moved int) {
	for i := range min(len(t.above), len(t.layout.Head)) {
		if moved < 0 || !celltext.IsBlank(r.Cells[i:i+moved+1]) {
			t.above[i] = ""
		}
	}
}

// noteFilled says what empty cells were taken for.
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

// place is the first cell of a field; -1 where the table or the kind has none.
func (t *tableRows) place(field string) int {
	c := t.judge.Kind.At(field)
	if c < 0 {
		return -1
	}
	return slices.Index(t.layout.Columns, c)
}

// IsKnown reports whether a cell stands in a column that means something.
func (t *tableRows) isKnown(cell int) bool { return t.field(cell) != schema.Unknown }

// repeats reports whether a column may have the same value in many rows. Nobody's
// number has, and the empty cell of a site, a risk area, a vehicle, a trip or a venue is not its neighbour's.
func repeats(k *schema.Kind, c int) bool {
	field := k.Columns[c].Field
	return k.Columns[c].Required && field != parse.DocumentNumber && k.Name != schema.Sites.Name && k.Name != schema.RiskAreas.Name && k.Name != schema.Vehicles.Name && k.Subsystem != schema.Stays.Subsystem || field == "evidence"
}

// isPersonal reports whether a column says who somebody is.
func isPersonal(k *schema.Kind, c int) bool {
	field := k.Columns[c].Field
	return schema.IsName(field) || field != "tube" && k.Identifies(c)
}

// fills reports whether an empty cell of a column has the value above it. What was
// found in which tube and why somebody is restricted are never taken from another row, and
// neither is the tube of somebody who has one alone, nor what an option says. Rejected rows were no
// neighbours in their first file.
func (t *tableRows) fills(c int) bool {
	if t.judge.Fixed[c] != "" && !t.isCase(c) || t.told >= 0 {
		return false
	}
	switch t.judge.Kind.Columns[c].Field {
	case "outcome", "dose", "reason", "phone":
		return false
	case "day", "product": // a child's record also lists what was not given
		return !t.judge.Lexicon.MetAnother && t.isMerged(c)
	case "batch":
		return !t.followsAnotherVaccine() && t.isMerged(c)
	case "tube":
		return t.judge.Kind.At("pool") >= 0 && !t.single() && t.isMerged(c)
	}
	return t.isMerged(c)
}

// isCase reports whether a column is the evidence of a list. Its title is only for the rows that stay empty.
func (t *tableRows) isCase(c int) bool {
	return t.judge.Kind.Name == schema.Restrictions.Name && t.judge.Kind.Columns[c].Field == "evidence"
}

// single reports whether the tube above is one person's own.
func (t *tableRows) single() bool {
	cell := t.judge.Fixed[t.judge.Kind.At("pool")]
	if i := t.place("pool"); i >= 0 {
		cell = cmp.Or(celltext.Clean(t.above[i]), cell)
	}
	size, err := parse.Pool(cell, nil)
	return err == nil && size == "1"
}

// isMerged looks through the table for what tells merged cells from forgotten ones:
// where cells are merged, no two rows in a row have the same value, and apart from
// tubes, which may hold few, two of three are empty. A workbook says which cells are merged,
// so there what bears on a colour has to be plainer: half of the tubes are empty, and a time
// or a pool stands once in the whole table.
func (t *tableRows) isMerged(c int) bool {
	if t.merged == nil {
		t.merged = t.findMerged()
	}
	return t.merged[c]
}

func (t *tableRows) findMerged() []bool {
	columns := len(t.judge.Kind.Columns)
	twice, last, full, n, rows := make([]bool, columns), make([]string, columns), make([]int, columns), 0, 0
	placed := false
	err := t.table.Each(func(r *grid.Record) error {
		if n++; n <= t.layout.Skip || r.Title || t.isUnused(r.Cells) || t.isHeader(r.Cells) || t.isNote(r.Cells) {
			return nil
		}
		rows, placed = rows+1, r.Placed
		r.Unmerge(t.isKnown)
		for i, c := range t.layout.Columns {
			if c < 0 || i >= len(r.Cells) {
				continue
			}
			cell := celltext.Clean(r.Cells[i])
			if cell != "" {
				full[c]++
				twice[c] = twice[c] || cell == last[c]
			}
			last[c] = cell
		}
		return nil
	})
	merged := make([]bool, columns)
	for c := range merged {
		var few bool
		switch field := t.judge.Kind.Columns[c].Field; {
		case field == "tube":
			few = !placed || full[c]*2 <= rows+1
		case placed && (field == "pool" || strings.HasSuffix(field, "_at")):
			few = full[c] == 1 && rows >= 3
		default:
			few = full[c]*3 <= rows
		}
		merged[c] = err == nil && !twice[c] && full[c] > 0 && few
	}
	return merged
}

// followsAnotherVaccine reports whether the row above is a dose that needs no batch, so that an empty one is no merged cell.
func (t *tableRows) followsAnotherVaccine() bool {
	i := t.place("product")
	return i >= 0 && i < len(t.above) && t.meaning.Lexicon.Vaccine(celltext.Clean(t.above[i])).IsAnother()
}
