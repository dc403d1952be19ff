package sheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
)

// breakdown counts the accepted rows by worksheet and by the values of unread columns.
type breakdown struct {
	meaning *mapping.Meaning
	rows    int
	sheets  []valueGroup
	columns []*columnTally
	tallies map[mapping.OtherColumn]*columnTally // nil for a column that is not counted
}

// valueGroup counts the rows that share a value.
type valueGroup struct {
	value string
	rows  int
	sheet string // with line, the position of the group's first row
	line  int
}

func (g valueGroup) String() string {
	if g.sheet == "" {
		return fmt.Sprintf("%d as in line %d", g.rows, g.line)
	}
	return fmt.Sprintf("%d as in line %d of %q", g.rows, g.line, celltext.Clip(g.sheet))
}

// columnTally counts the filled cells of a column, and its first MaxSeen values.
type columnTally struct {
	mapping.OtherColumn
	filled  int
	groups  []valueGroup
	first   string // the first filled cell
	differs bool   // some cell differs from first, even if both are in one group
}

// Limits on how much a note lists.
const (
	maxGroupsNamed = 4
	maxSheetsNamed = 20
)

func (b *breakdown) add(row *record.Row) {
	b.rows++
	if n := len(b.sheets); n == 0 || b.sheets[n-1].value != row.Sheet {
		b.sheets = append(b.sheets, valueGroup{value: row.Sheet})
	}
	b.sheets[len(b.sheets)-1].rows++
	for _, o := range row.Others {
		o.Name = o.Name[:min(len(o.Name), lexicon.MaxNameBytes)]
		t, known := b.tallies[o.OtherColumn]
		if !known && len(b.tallies) < grid.MaxColumns {
			if o.Name = strings.Clone(o.Name); !b.meaning.IsSilenced(o.Name) && !hints.RoutineHeader.MatchString(celltext.Spaced(o.Name)) {
				t = &columnTally{OtherColumn: o.OtherColumn}
				b.columns = append(b.columns, t)
			}
			b.tallies[o.OtherColumn] = t
		}
		if t != nil && !celltext.IsNothing(o.Cell) {
			t.add(o.Cell, row)
		}
	}
}

func (t *columnTally) add(cell string, row *record.Row) {
	if t.filled == 0 {
		t.first = strings.Clone(cell)
	}
	t.differs = t.differs || cell != t.first
	if cell = cell[:min(len(cell), hints.MaxSeenBytes)]; len(cell) > len("1.0") && cell[0] <= '9' && celltext.HasCode(cell) {
		cell = "" // all numbers and times count as one value
	}
	t.filled++
	if i := slices.IndexFunc(t.groups, func(g valueGroup) bool { return g.value == cell }); i >= 0 {
		t.groups[i].rows++
	} else if len(t.groups) < hints.MaxSeen {
		t.groups = append(t.groups, valueGroup{strings.Clone(cell), 1, row.Sheet, row.Line})
	}
}

// note adds warnings about worksheets and unread columns to the summary. A summary holds a limited number of notes, so the
// columns with the fewest outlying rows come first.
func (b *breakdown) note(s *record.Summary) {
	if len(b.sheets) > 1 || len(b.sheets) == 1 && b.sheets[0].value != "" {
		var parts []string
		for _, g := range b.sheets[:min(len(b.sheets), maxSheetsNamed)] {
			parts = append(parts, fmt.Sprintf("%d of %q", g.rows, celltext.Clip(g.value)))
		}
		if len(b.sheets) > maxSheetsNamed {
			parts = append(parts, "and more")
		}
		s.Warn("worksheets", "rows were taken from %d worksheets: %s", len(b.sheets), strings.Join(parts, ", "))
	}
	slices.SortStableFunc(b.columns, func(t, u *columnTally) int { return cmp.Compare(t.outlierRows(b.rows), u.outlierRows(b.rows)) })
	var constant []string
	for _, t := range b.columns {
		outliers := t.outlierRows(b.rows)
		varied := len(t.groups) > maxGroupsNamed && 2*outliers > b.rows
		routine := t.filled == b.rows && !slices.ContainsFunc(t.groups, func(g valueGroup) bool { return !hints.RoutineValue.MatchString(g.value) })
		switch header := celltext.Spaced(t.Name); {
		case t.filled == 0 || routine || b.allRowsConfirmCounting(t):
			continue
		case hints.AboutRow.MatchString(header), outliers > 0 && hints.ChannelHeader.MatchString(header), t.Name == "": // no other note names a column without a header
		case outliers == 0 && (hints.ChannelHeader.MatchString(header) || b.meaning.IsList() || !hints.IsRoutine(b.meaning, t.Name, t.groups[0].value)):
			if !t.differs {
				constant = append(constant, fmt.Sprintf("%q", celltext.Clip(t.Name)))
				continue
			}
		case (outliers == 0 || varied) && !b.meaning.IsList(): // in a list, any date, number or word may matter
			continue
		}
		slices.SortStableFunc(t.groups, func(g, h valueGroup) int { return cmp.Compare(g.rows, h.rows) })
		parts, rest := []string{}, t.filled
		for _, g := range t.groups[:min(len(t.groups), maxGroupsNamed)] {
			parts, rest = append(parts, g.String()), rest-g.rows
		}
		if rest > 0 {
			parts = append(parts, fmt.Sprintf("and %d more", rest))
		}
		if len(t.groups) == 1 && t.differs {
			parts = []string{fmt.Sprintf("they differ, and begin in line %d", t.groups[0].line)}
		}
		s.Unread = true
		s.Warn("column_unread", "%s is not read, and is filled in %d of the %d rows to send: %s", t, t.filled, b.rows, strings.Join(parts, ", "))
	}
	if len(constant) > 0 {
		s.Unread = true
		s.Warn("columns_constant", "columns that are not read say the same of all rows: %s", strings.Join(constant[:min(len(constant), record.MaxColumnsNamed)], ", "))
	}
}

// allRowsConfirmCounting reports whether a column says if a row counts, and all accepted rows have a plain yes or no that counts.
func (b *breakdown) allRowsConfirmCounting(t *columnTally) bool {
	c := hints.NewStatusColumn(b.meaning, t.Name)
	return c.Screens && c.Cause == "" && len(t.groups) < hints.MaxSeen && !slices.ContainsFunc(t.groups, func(g valueGroup) bool {
		return !slices.Contains([]string{"是", "否", "y", "n", "yes", "no", "true", "false"}, celltext.Spaced(g.value)) || c.VerdictOf(g.value) != hints.Counts
	})
}

// outlierRows returns the number of rows that lack the column's most common value, which may be the empty value.
func (t *columnTally) outlierRows(rows int) int {
	usual := rows - t.filled
	for _, g := range t.groups {
		usual = max(usual, g.rows)
	}
	return rows - usual
}

// skipColumnsReadElsewhere prevents an "unread" note for a column that is sent with the swab, or read as a result.
func (f *File) skipColumnsReadElsewhere() {
	layout := f.meaning.Shown
	if layout == nil || !carriesContacts(f.meaning.Kind) {
		return
	}
	var columns []int
	if f.options.sendsNames() {
		columns = slices.Collect(maps.Values(f.contacts))
	}
	if f.options.Combined {
		results, _ := mapping.New(new(Kinds["results"]), nil) // New fails only for an invalid column mapping
		for i, header := range layout.Head {
			if results.BuiltinField(header) != "" {
				columns = append(columns, i)
			}
		}
	}
	for _, i := range columns {
		f.summary.Unignore(layout.Head[i])
		f.accepted.tallies[layout.Column(i)] = nil
	}
}
