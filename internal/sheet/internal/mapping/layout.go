package mapping

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// Layout says what the columns of a table mean.
type Layout struct {
	Head    []string
	Keys    []string // the HeaderKey of each
	Columns []int    // for each cell: the kind's column, or -1
	Skip    int      // number of records before the first data row
	Known   int      // the number of recognised columns
	Ignored []string
	Unnamed []int          // indexes of Head that are empty in the file
	Words   map[string]int // Meaning.Words
	Zones   zones
	Notes   []string // notes on columns whose meaning was inferred from their cells
	Sheet   string   // name of its worksheet
	// Sparse: the table was recognised by a single column. Headless: it has no header, and was recognised by its cells.
	Sparse, Headless bool
	// Set for a refused table: whether it contains ID numbers, and whether it is empty.
	hasIDNumbers, blank bool
	Below               [][]string // the first records below its header
}

// maxTitle bounds the records before a header: a title, who made the file, how
// to fill it in.
const maxTitle = 50

var (
	errFound = errors.New("the header is found")
	ErrEmpty = errors.New("the file is empty")
)

// FindLayout finds the header, which need not be the first row, and may be two rows: groups of columns above their names.
// If no row is a usable header, it returns the best candidate and its error. Other errors come with a nil Layout.
func FindLayout(t grid.Table, m *Meaning) (*Layout, error) {
	var found, best *Layout
	var bestErr error
	var above []string
	var s sample
	n, hasDocuments := 0, m.Kind.At(parse.DocumentNumber) >= 0
	try := func(head []string) {
		l, err := m.Layout(head)
		switch {
		case err == nil:
			found = l
		case best == nil || l.Known > best.Known, l.Known == best.Known && best.filled() <= l.filled()/2 && l.Known < 2:
			best, bestErr, l.Skip = l, err, n
		}
	}
	err := t.Each(func(r *grid.Record) error {
		n++
		s.add(r.Cells)
		m.Carried = cmp.Or(m.Carried, CarriedIn(r.Cells))
		if found != nil && n == found.Skip+1 {
			if head := m.mergeSubheader(found, r.Cells); head != nil {
				found, best = nil, nil
				if try(head); found != nil {
					found.Skip = n
				}
				return errFound
			}
		}
		if found == nil && n <= maxTitle {
			if try(m.withGroupNames(above, r.Cells)); found == nil && len(above) > 0 {
				try(m.withGroupNames(above, mergeHeaderRows(above, r.Cells)))
			}
			if above = slices.Clone(r.Cells); found != nil {
				found.Skip = n
			}
		}
		if found != nil && n == found.Skip && m.Kind.Tested() { // the header may have a second row
			return nil
		}
		if (found != nil || n >= maxTitle) && (!hasDocuments && (!m.Mended || m.Carried != "") || s.isFull()) {
			return errFound
		}
		return nil
	})
	switch {
	case grid.IsPastLimit(err):
		return nil, err
	case found != nil: // an error after the header recurs when the rows are read
	case err != nil && !errors.Is(err, errFound) && n < maxTitle:
		return nil, err
	case n == 0:
		return nil, ErrEmpty
	case best.Known < 2:
		found = m.sparseLayout(&s)
	}
	if found == nil {
		best.hasIDNumbers = slices.ContainsFunc(s.records, func(cells []string) bool { return slices.ContainsFunc(cells, parse.IsResident) })
		best.blank = !s.isFull() && !slices.ContainsFunc(s.records, func(cells []string) bool { return !celltext.IsBlank(cells) })
		best.Below = s.below(best)
		m.recordRefused(best)
		return best, bestErr
	}
	found.inZoneOfTitle(m.Kind, &s)
	if hasDocuments {
		if err := m.findDocument(found, &s); err != nil {
			m.Shown, found.Below = found, s.below(found)
			return nil, err
		}
		m.findReason(found, &s)
	}
	if found.Sparse && !slices.ContainsFunc(found.Columns, func(c int) bool { return c >= 0 && m.Kind.Identifies(c) }) {
		m.recordRefused(found)
		return best, bestErr
	}
	return found, nil
}

// mergeHeaderRows merges two header rows. Each column gets its lower cell, or its upper cell if the lower is empty.
func mergeHeaderRows(above, below []string) []string {
	out := make([]string, max(len(above), len(below)))
	copy(out, above)
	for i, cell := range below {
		if celltext.Clean(cell) != "" {
			out[i] = cell
		}
	}
	return out
}

// Layout maps each cell of a header to a column of the kind. It always returns a layout,
// and also an error if the header is unusable.
func (m *Meaning) Layout(head []string) (*Layout, error) {
	keys := make([]string, len(head))
	l := &Layout{Head: slices.Clone(head), Keys: keys, Columns: make([]int, len(head)), Words: m.Words}
	taken := make([]bool, len(m.Kind.Columns)) // one of the column's headers is present
	for i, cell := range head {
		keys[i] = m.Key(cell)
		l.Columns[i] = -1
		if c, ok := m.Words[keys[i]]; ok && c >= 0 {
			l.Columns[i] = c
			taken[c] = true
			l.Known++
		}
	}
	isRejectsFile := UploadColumnsAt(keys) >= 0
	m.Mended = m.Mended || isRejectsFile
	m.preferSaved(l)
	covered := slices.Clone(taken)
	for i, key := range keys {
		_, isMapped := m.Words[key]
		if c, ok := m.StandIns[key]; ok && !isMapped && !taken[c] {
			l.Columns[i] = c
			if covered[c] = true; m.Kind.Name == schema.RiskAreas.Name { // flags supply all fields but 区县 and the area's description
				l.Known++
			}
		}
	}
	for c := range m.Kind.Columns {
		covered[c] = m.takeFallback(l, c) || covered[c]
	}
	m.mapBySynonyms(l, covered)
	l.Zones = zonesOf(l)
	for i, cell := range l.Head {
		l.Head[i] = strings.Join(strings.Fields(celltext.Clean(cell)), " ")
		if l.Columns[i] < 0 && keys[i] != "" && !(isRejectsFile && slices.Contains(Told, keys[i])) {
			l.Ignored = append(l.Ignored, celltext.Clip(l.Head[i]))
		}
	}
	return l, m.check(l)
}

// takeFallback maps at most one fallback column to a field, and reports whether it did.
func (m *Meaning) takeFallback(l *Layout, column int) bool {
	best := -1
	for _, key := range slices.Backward(m.Kind.Columns[column].Fallbacks) {
		if i := slices.Index(l.Keys, key); i >= 0 && !m.Saved[key] && m.Words[key] >= 0 {
			l.Columns[i], best = -1, i
		}
	}
	if best < 0 || slices.Contains(l.Columns, column) {
		return false
	}
	l.Columns[best] = column
	return true
}

// preferSaved makes the document column that the sender has named override other document columns.
func (m *Meaning) preferSaved(l *Layout) {
	if !slices.ContainsFunc(l.Keys, func(key string) bool { return m.Saved[key] && m.Words[key] == m.Kind.At(parse.DocumentNumber) }) {
		return // a saved mapping serves files without that column too
	}
	for i, header := range l.Head {
		if m.IsOverruled(header, l.Columns[i]) {
			l.Columns[i] = -1
		}
	}
}

// Told lists the columns that an upload adds to a file of rejected rows. Such a file can be uploaded again with them.
var Told = []string{"row", "code", "message", "fix"}

// headless is the error of a table in which no row names the columns.
type headless struct {
	kind            string
	requiredHeaders []string
}

func (e headless) Error() string {
	if e.kind == schema.RiskAreas.Name {
		return "no row names two columns of areas; beside 风险区域 a table needs another, such as 区县 or 风险等级, even where options give those"
	}
	return fmt.Sprintf("no row names the columns of %s; the first row has to, such as %s", e.kind, strings.Join(e.requiredHeaders, ", "))
}

// Columns are the Chinese headers that the table needs.
func (e headless) Columns() []string { return e.requiredHeaders }

// ColumnMissing is the error of a table whose header lacks a column that every row needs.
type ColumnMissing struct {
	error
	header string
}

// Columns is the Chinese header of that column.
func (e ColumnMissing) Columns() []string { return []string{e.header} }

// RivalColumns is the error of a table with several columns for one field.
type RivalColumns struct {
	error
	headers []string
}

// Rivals are their headers, or the numbers of those without one.
func (e RivalColumns) Rivals() []string { return e.headers }

func (l *Layout) rivals(err error, cells []int) error {
	e := RivalColumns{error: err}
	for _, i := range cells {
		e.headers = append(e.headers, cmp.Or(celltext.Clip(l.Column(i).Name), fmt.Sprint("#", i+1)))
	}
	return e
}

// check rejects a table that has two columns for one field, or lacks a required column.
func (m *Meaning) check(l *Layout) error {
	if l.Known < 2 && !l.Sparse {
		return headless{m.Kind.Name, m.requiredHeaders()}
	}
	for c := range m.Kind.Columns {
		col := &m.Kind.Columns[c]
		var names []string
		var cells []int
		for i, at := range l.Columns {
			if at == c && col.Field != schema.Dropped {
				names, cells = append(names, fmt.Sprintf("%q", celltext.Clip(l.Head[i]))), append(cells, i)
			}
		}
		switch {
		case len(names) > 1 && !col.Many && !l.isDayAndTimePair(c, col):
			advice := "have the other ignored with --ignore HEADER"
			if names[0] == names[1] {
				advice = "give the other its own name"
			}
			return l.rivals(fmt.Errorf("%d columns mean %s: %s; leave one, or %s", len(names), col.Called(), strings.Join(names, " and "), advice), cells)
		case len(names) == 0 && m.onlyWithdraws(l) && col.Field != "tube" && col.Field != "lab":
		case len(names) == 0 && col.Required && m.Fixed[c] == "" && (col.Field != "outcome" || !m.hasFindings(l)):
			advice := "name it with --column HEADER=" + col.Field
			if col.IsShared() {
				advice += ", or give all rows one value with --set " + col.Field + "=VALUE"
			}
			if col.SameAs != "" {
				advice += "; if the file has only one time, add --set " + col.Field + "=" + col.SameAs
			}
			return ColumnMissing{fmt.Errorf("the column %s is missing%s; %s", col.Called(), l.headersForMessage(), advice), col.Chinese()}
		}
	}
	return nil
}

// onlyWithdraws reports whether a table can hold nothing but withdrawals, which need neither
// an outcome nor times: an option says so, or it has a status and no column for
// an outcome or the time of a test.
func (m *Meaning) onlyWithdraws(l *Layout) bool {
	if !m.Kind.Tested() {
		return false
	}
	has := func(field string) bool { return slices.Contains(l.Columns, m.Kind.At(field)) }
	return m.IsWithdrawal(m.Fixed) || has("status") && !has("outcome") && !has("tested_at")
}

// FieldsOf names the field that each column of a layout means; "" where none.
func (m *Meaning) FieldsOf(l *Layout) []string {
	out := make([]string, len(l.Columns))
	for i, at := range l.Columns {
		if at >= 0 {
			out[i] = m.Kind.Columns[at].Field
		}
	}
	return out
}

// isDayAndTimePair reports whether a time stands in two columns: its day and its time of day, in either order.
func (l *Layout) isDayAndTimePair(c int, col *schema.Column) bool {
	first := slices.Index(l.Columns, c)
	second := first + 1 + slices.Index(l.Columns[first+1:], c)
	if !strings.HasSuffix(col.Field, "_at") || slices.Contains(l.Columns[second+1:], c) {
		return false
	}
	if l.IsDay(second) {
		first, second = second, first
	}
	return l.IsDay(first) && strings.HasSuffix(celltext.HeaderKey(l.Head[second]), "时间")
}

// IsDay reports whether a cell's header names a day.
func (l *Layout) IsDay(cell int) bool {
	head := l.Head[cell]
	return strings.Contains(head, "期") && strings.HasSuffix(celltext.HeaderKey(head), "日期")
}

// headersForMessage lists the headers for an error message. It returns nothing if fewer than three are recognised,
// because the row may then be data that includes people's names.
func (l *Layout) headersForMessage() string {
	if l.Known < 3 {
		return ""
	}
	var out []string
	for _, cell := range l.Head {
		if cell != "" {
			out = append(out, celltext.Clip(cell))
		}
	}
	return "; the file has: " + strings.Join(out, ", ")
}

// requiredHeaders returns the Chinese headers of the required columns that no option supplies.
func (m *Meaning) requiredHeaders() (out []string) {
	for i := range m.Kind.Columns {
		if c := &m.Kind.Columns[i]; (c.Required || c.Field == parse.DocumentNumber) && m.Fixed[i] == "" {
			out = append(out, c.Chinese())
		}
	}
	return out
}

// filled counts the cells of the header that are not empty. Of two lines without a known word, a title has fewer.
func (l *Layout) filled() (n int) {
	for _, cell := range l.Head {
		if cell != "" {
			n++
		}
	}
	return n
}

// RivalsFor are the cells of a header that compete for a column of the kind; nil: none do.
func (m *Meaning) RivalsFor(l *Layout, column int) (cells []int) {
	for i, at := range l.Columns {
		if at == column {
			cells = append(cells, i)
		}
	}
	if c := &m.Kind.Columns[column]; len(cells) < 2 || c.Many || c.Field == schema.Dropped || l.isDayAndTimePair(column, c) {
		return nil
	}
	return cells
}

const maxObstacles = 20

// Arrangement maps a worksheet's columns to the layout that all worksheets share.
type Arrangement struct {
	Skip   int   // number of rows before the first data row
	Places []int // for each cell of its header, the common column
}

// columnName is a key that matches the same column across worksheets.
type columnName struct {
	column int    // the kind's column, or -1
	key    string // the header's key, if column is -1
}

func (l *Layout) columnName(cell int) columnName {
	if c := l.Columns[cell]; c >= 0 {
		return columnName{column: c}
	}
	return columnName{-1, l.Keys[cell]}
}

// Arrange maps each column of o to the matching column of l, and appends to l the columns that have no match.
func (l *Layout) Arrange(o *Layout) *Arrangement {
	free := map[columnName][]int{}
	for i := range l.Columns {
		free[l.columnName(i)] = append(free[l.columnName(i)], i)
	}
	a := &Arrangement{Skip: o.Skip}
	for i, c := range o.Columns {
		name := o.columnName(i)
		if places := free[name]; len(places) > 0 {
			a.Places, free[name] = append(a.Places, places[0]), places[1:]
			continue
		}
		a.Places = append(a.Places, len(l.Head))
		l.Head, l.Keys, l.Columns = append(l.Head, o.Head[i]), append(l.Keys, o.Keys[i]), append(l.Columns, c)
		if slices.Contains(o.Ignored, celltext.Clip(o.Head[i])) {
			l.Ignored = append(l.Ignored, celltext.Clip(o.Head[i]))
		}
	}
	if o != l {
		l.Notes = append(l.Notes, o.Notes...)
	}
	return a
}

// LeaveOut records an error for the first worksheet that lacks a complete table but may hold rows. In a class list or a
// roster any worksheet may; an export also has worksheets of summaries and settings.
func (m *Meaning) LeaveOut(name string, l *Layout) {
	if !l.hasIDNumbers && FreeLabel.MatchString(celltext.Spaced(name)) { // 填表说明
		return
	}
	mayHoldRows := m.IsClassList() || m.IsRoster() || l.hasIDNumbers || l.Headless || m.Kind.Tested() && l.Known > 1
	if !mayHoldRows || l.blank || m.IsIgnored(name) {
		return
	}
	if m.NoteObstacle(name); m.LeftOut == nil {
		m.LeftOut = reject.Invalid(fmt.Sprintf("the worksheet %q has no whole table, and what it lists would be left out", celltext.Clip(name)),
			fmt.Sprintf("give it the header of the others, or leave it out with --ignore %q", name))
	}
}

// OtherColumn is a column, or a field in JSON, that the kind does not have.
type OtherColumn struct {
	Name   string
	Number int // from 1; 0 in JSON
}

func (c OtherColumn) String() string {
	switch {
	case c.Number == 0:
		return fmt.Sprintf("the field %q", celltext.Clip(c.Name))
	case c.Name == "":
		return fmt.Sprintf("column %d", c.Number)
	}
	return fmt.Sprintf("the column %q", celltext.Clip(c.Name))
}

// casesColumn is the error for a list whose only document numbers may belong to the cases, not the contacts.
type casesColumn struct{ error }

func IsOfHeader(err error) bool {
	return errors.As(err, new(headless)) || errors.As(err, new(ColumnMissing)) || errors.As(err, new(RivalColumns)) || errors.As(err, new(casesColumn))
}

// recordRefused records an unusable header in m.Shown, if it is the best candidate so far.
func (m *Meaning) recordRefused(l *Layout) {
	if m.Shown == nil || cmp.Or(cmp.Compare(l.Known, m.Shown.Known), cmp.Compare(l.filled(), m.Shown.filled())) > 0 {
		m.Shown = l
	}
}

// UploadColumnsAt returns the index of the first column that an earlier upload added (see Told), or -1.
func UploadColumnsAt(keys []string) int {
	for i := range keys {
		if slices.Equal(keys[i:min(i+len(Told), len(keys))], Told) {
			return i
		}
	}
	return -1
}

// Bare returns the column's name, or its number, such as "#3", if it has no name.
func (c OtherColumn) Bare() string { return cmp.Or(celltext.Clip(c.Name), "#"+strconv.Itoa(c.Number)) }
