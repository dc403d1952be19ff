package table

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// worksheets reads all worksheets that have a table of this kind, as one table with the union of their columns. use selects
// the worksheets that t reads.
func (o *Opener) worksheets(t grid.Table, names []string, use func(sheets []int)) (record.Source, error) {
	var used []int
	var skipped []string
	layouts := map[int]*mapping.Layout{}
	lastErr, anyHasHeader := mapping.ErrEmpty, false
	for i, name := range names {
		use([]int{i})
		found, err := mapping.FindLayout(t, o.Meaning)
		switch {
		case errors.Is(err, mapping.ErrEmpty):
		case err != nil && (found == nil || len(names) == 1): // the only worksheet cannot be left out
			return nil, err
		case err != nil && (found.Known > 2 || o.Meaning.Kind.Name == schema.RiskAreas.Name) && len(names) > 1 && !o.Meaning.IsIgnored(name): // an incomplete table fails the file
			o.Meaning.NoteObstacle(name)
			return nil, fmt.Errorf("the worksheet %q: %w; if it holds no %s, leave it out with --ignore %[1]q", celltext.Clip(name), err, o.Meaning.Kind.Name)
		case err != nil:
			o.Meaning.LeaveOut(name, found)
			lastErr, skipped = err, append(skipped, celltext.Clip(name))
		default:
			layouts[i], used, anyHasHeader = found, append(used, i), anyHasHeader || !found.Headless
		}
	}
	used = slices.DeleteFunc(used, func(i int) bool { // next to a real table, a headerless list of numbers is ambiguous
		ambiguous := anyHasHeader && layouts[i].Headless
		if ambiguous {
			o.Meaning.LeaveOut(names[i], layouts[i])
			skipped = append(skipped, celltext.Clip(names[i]))
		}
		return ambiguous
	})
	if len(used) == 0 {
		return nil, lastErr
	}
	if len(skipped) > 0 {
		o.Summary.Opened = append(o.Summary.Opened, record.NewNote("worksheets_left", "worksheets without such a table were left out: %s", strings.Join(skipped, ", ")))
	}
	use(used)
	l := layouts[used[0]]
	if l.Sheet = names[used[0]]; len(used) == 1 {
		return o.table(t, l), nil
	}
	a := &alignedTable{Table: t, sheets: map[string]*mapping.Arrangement{}}
	for _, i := range used {
		if !l.Zones.Equal(layouts[i].Zones) {
			return nil, fmt.Errorf("the headers of the worksheet %q name other time zones than those before it; upload it by itself", celltext.Clip(names[i]))
		}
		if a.sheets[names[i]] = l.Arrange(layouts[i]); len(l.Head) > grid.MaxColumns {
			return nil, grid.TooMany(grid.MaxColumns, "different columns in its worksheets")
		}
	}
	a.width = len(l.Head)
	return o.table(a, l), nil
}

// alignedTable brings the rows of several worksheets into the same columns.
type alignedTable struct {
	grid.Table
	width  int
	sheets map[string]*mapping.Arrangement // by their names
}

func (a *alignedTable) Each(fn func(*grid.Record) error) error {
	sheet, n := "", 0
	var aligned grid.Record
	return a.Table.Each(func(r *grid.Record) error {
		if r.Sheet != sheet {
			sheet, n = r.Sheet, 0
		}
		n++
		arrangement := a.sheets[r.Sheet]
		place := func(cell int) int {
			if cell < len(arrangement.Places) {
				return arrangement.Places[cell]
			}
			return a.width + cell - len(arrangement.Places) // beside the table
		}
		cells := append(aligned.Cells[:0], make([]string, a.width+max(len(r.Cells)-len(arrangement.Places), 0))...)
		for i, cell := range r.Cells {
			cells[place(i)] = cell
		}
		merged := append(aligned.Merged[:0], r.Merged...)
		for i := range merged {
			merged[i].Column = place(merged[i].Column)
		}
		aligned = grid.Record{Sheet: r.Sheet, Line: r.Line, Cells: cells, Merged: merged, Placed: r.Placed, Title: n <= arrangement.Skip, Header: n == arrangement.Skip, Comments: r.Comments, Boxes: r.Boxes, Before: r.Before, Unseen: r.Unseen}
		return fn(&aligned)
	})
}

// workbook finds the tables in a workbook. open opens a new Book for each pass.
func (o *Opener) workbook(in grid.Input, format string, open func() (grid.Book, error)) (record.Source, error) {
	o.Summary.Format = format
	b, err := open()
	if err != nil {
		return nil, err
	}
	defer b.Close()
	all, err := b.Worksheets()
	if err != nil {
		return nil, err
	}
	w := &grid.Selection{Open: open, Limit: in.Limits.Rows, First: &grid.Pass{Book: b, Meter: grid.Meter{Most: in.Limits.Rows}}}
	defer func() { w.First = nil }()
	var sheets []*grid.Worksheet
	var names []string
	for _, s := range all {
		switch wanted, err := o.inspectWorksheet(w, s); {
		case err != nil:
			return nil, err
		case wanted:
			sheets, names = append(sheets, s), append(names, s.Name)
		}
	}
	return o.worksheets(w, names, func(used []int) {
		w.Sheets = nil
		for _, i := range used {
			w.Sheets = append(w.Sheets, sheets[i])
		}
	})
}

// inspectWorksheet finds a worksheet's mapped columns, and notes any that are hidden. A hidden worksheet is wanted only if it has a
// complete table, because most hold a form's drop-down lists.
func (o *Opener) inspectWorksheet(w *grid.Selection, s *grid.Worksheet) (wanted bool, err error) {
	w.Sheets = []*grid.Worksheet{s}
	t := &grid.ColumnWatch{Table: w}
	l, err := mapping.FindLayout(t, o.Meaning)
	switch {
	case errors.Is(err, mapping.ErrEmpty):
		return false, nil
	case l == nil && (!s.Hidden || o.Hidden == reject.HiddenRead || grid.IsPastLimit(err)):
		return false, err
	case err != nil && s.Hidden && o.Hidden != reject.HiddenRead:
		if l == nil || l.Known > 2 {
			o.Summary.NoteOpened("worksheet_hidden", "the hidden worksheet %q was left out: %v", celltext.Clip(s.Name), err)
		} else if !o.Meaning.IsIgnored(s.Name) {
			o.Summary.NoteOpened("worksheet_hidden", "the hidden worksheet %q has no such table, and was left out", celltext.Clip(s.Name))
		}
		return false, nil
	case err != nil:
		return true, nil
	}
	for i, c := range l.Columns {
		if c < 0 {
			continue
		}
		s.Meant.Set(i)
		if t.Hidden.Has(i) && !schema.IsName(o.Meaning.Kind.Columns[c].Field) {
			o.Summary.NoteOpened("column_hidden", "the column %q is hidden, and was read; --ignore HEADER has it ignored", celltext.Clip(l.Head[i]))
		}
	}
	return true, nil
}
