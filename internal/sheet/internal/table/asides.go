package table

import (
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
)

// collectHeaderAsides collects the bracketed text in the headers of mapped columns as asides. Unmapped columns are reported under
// their names in the first header, so it warns if a later header has different text in their place.
func (t *tableRows) collectHeaderAsides(r *grid.Record) {
	for i, cell := range r.Cells {
		_, isHeaderWord := t.meaning.Words[t.meaning.Key(cell)]
		guessed := t.field(i) == "name" && !mapping.ContactName.MatchString(celltext.HeaderKey(cell)) // by its last word alone
		if !(isHeaderWord && t.isKnown(i)) && (guessed || celltext.HoldsNumber(cell) ||
			!strings.HasSuffix(celltext.Solid(t.layout.Column(i).Name), celltext.Solid(celltext.Clean(cell)))) {
			t.asides.Point(cell, record.InLine("the header in", r))
		}
		if t.isKnown(i) {
			t.section.asides = t.asides.InBrackets(t.section.asides, cell, true, func() string { return fmt.Sprintf("the brackets of the header %q", celltext.Clip(cell)) })
		}
	}
}

// collectTitleAsides collects the asides in a line above the header, or in the upper row of a two-row header.
func (t *tableRows) collectTitleAsides(r *grid.Record) {
	cells := slices.Clone(r.Cells)
	for i, key := range t.layout.Keys[:min(len(cells), len(t.layout.Keys))] {
		if key != "" && t.meaning.Key(cells[i]) == key {
			t.asides.InBrackets(nil, cells[i], true, record.InLine("the title in", r))
			cells[i] = ""
		}
	}
	if t.meaning.IsList() && slices.ContainsFunc(cells, celltext.HoldsNumber) {
		t.summary.Warn("number_above", "line %d has the number of a document, and stands above the header: it is not sent; to list that person, move them below it", r.Line)
	}
	t.section.asides = t.asides.Line(t.section.asides, cells, record.InLine("the title in", r))
}

// collectLineAsides collects the asides in a line among or below the rows. They replace the asides of the last line of the same
// kind.
func (t *tableRows) collectLineAsides(cells []string, place func() string, isHeading bool) error {
	text, s := celltext.AloneIn(cells), &t.section
	if isSum(cells) {
		for _, cell := range cells {
			if bareCount.MatchString(celltext.Clean(cell)) {
				continue
			}
			if celltext.Leaves(lexicon.RoutineWords, strings.TrimLeft(celltext.Spaced(cell), "合总小共累计数以下空白无")) || celltext.HoldsNumber(cell) {
				t.asides.Point(cell, place)
			}
		}
		return nil
	}
	asides := t.asides.Line(nil, cells, place)
	forRowsAbove := slices.Clone(asides)
	if !celltext.ContainsAny(strings.Join(cells, ""), "已", "均", "作废", "演练", "测试", "环境", "未") { // 以上人员3月8日解除隔离, 本表涂改无效
		forRowsAbove = slices.DeleteFunc(forRowsAbove, func(a hints.Aside) bool {
			return a.Out && (a.Label == "" || mapping.FreeLabel.MatchString(celltext.Spaced(a.Label)))
		})
	}
	if hints.RowsAbove.MatchString(text) {
		return t.holdAbove(forRowsAbove)
	}
	if err := t.holdAbove(slices.DeleteFunc(slices.Clone(asides), func(a hints.Aside) bool { return !a.Tube })); err != nil {
		return err
	}
	isHeading = isHeading || hints.Enumerated.MatchString(celltext.Plain(text)) || hints.ColourIn(mapping.Label{}, text) != ""
	line := celltext.Plain(strings.Join(cells, " "))
	s.asides = slices.DeleteFunc(s.asides, func(a hints.Aside) bool {
		return a.Label == "" && isHeading && a.Zone == nil || a.Label != "" && strings.Contains(line, a.Label+":")
	})
	for _, a := range asides {
		if len(s.asides) < grid.MaxTexts {
			s.asides = append(s.asides, a)
		}
	}
	for _, a := range forRowsAbove {
		if (a.Label != "" || a.Zone != nil || hints.AllRows.MatchString(text)) && !celltext.ContainsAny(text, "以下", "下列") && len(s.trailing) < grid.MaxTexts {
			s.trailing = append(s.trailing, a)
		}
	}
	return nil
}

// holdAbove checks asides against the worksheet's last row so far.
func (t *tableRows) holdAbove(list []hints.Aside) error {
	if !t.section.rows {
		return nil
	}
	testUnnamed := t.columnOf("test") < 0 && t.columnOf("method") < 0 && t.meaning.LacksTestName(t.values)
	if i := t.columnOf("outcome"); i >= 0 && t.meaning.Lexicon.Test(t.layout.Head[i]).Class == lexicon.NucleicAcid {
		testUnnamed = false
	}
	return t.asides.HoldAbove(list, t.values, testUnnamed)
}

// recordAsides returns a record's own asides: its comments and, for a row, extra or bracketed text in its cells.
func (t *tableRows) recordAsides(r *grid.Record, isRow bool) (own []hints.Aside) {
	for _, text := range r.Comments {
		own = t.asides.Add(own, "", hints.CommentText(text), true, record.InLine("a comment in", r))
	}
	if isRow {
		place := record.InLine("a cell in", r)
		for i, cell := range r.Cells {
			if own = t.asides.InCell(own, t.field(i), cell, place); hints.HasBrackets(t.field(i)) {
				own = t.asides.InBrackets(own, cell, false, record.InLine("brackets in", r))
			}
		}
	}
	return own
}
