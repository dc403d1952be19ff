package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// No list of words knows all that a remark or the name of a worksheet may say. So the sender is
// told, for every kind and form of file, how the rows that were taken divide by worksheets and by
// what was not read, and where to look. No cell is repeated: it may be anything about anybody.

// otherColumn is a column, or a field in JSON, that the kind does not have.
type otherColumn struct {
	name   string
	number int // from 1; 0 in JSON
}

func (c otherColumn) String() string {
	switch {
	case c.number == 0:
		return fmt.Sprintf("the field %q", clip(c.name))
	case c.name == "":
		return fmt.Sprintf("column %d", c.number)
	}
	return fmt.Sprintf("the column %q", clip(c.name))
}

// silence says how the cells under a header come to say nothing. No option names a column without one.
func silence(header string) string {
	if header == "" {
		return "empty that cell"
	}
	return fmt.Sprintf("add --ignore %q", clip(header))
}

// declare says likewise how they come to mean a field.
func declare(header, field string) string {
	if header == "" {
		return fmt.Sprintf("give its column the header %q", field)
	}
	return fmt.Sprintf("add --column %q", clip(header)+"="+field)
}

// otherCell is what a row has there. It is clean and not empty.
type otherCell struct {
	otherColumn
	cell string
}

// breakdown counts the rows that were taken.
type breakdown struct {
	meaning *meaning
	rows    int
	sheets  []group
	columns []*tally
	tallies map[otherColumn]*tally // nil for a column that is not counted
}

// group is the rows that have one value.
type group struct {
	value string
	rows  int
	sheet string // of the first
	line  int
}

func (g group) String() string {
	if g.sheet == "" {
		return fmt.Sprintf("%d as in line %d", g.rows, g.line)
	}
	return fmt.Sprintf("%d as in line %d of %q", g.rows, g.line, clip(g.sheet))
}

// tally counts the filled cells of a column, and its first maxSeen values.
type tally struct {
	otherColumn
	filled  int
	groups  []group
	first   string // of the cells
	differs bool   // another is not like it, though they may be of one group
}

// Bounds of a note.
const (
	maxGroupsNamed  = 4
	maxSheetsNamed  = 20
	maxColumnsNamed = 100
)

// Headers and values that take nobody out. A word that they lack costs a note, and no more.
var (
	routineHeader = regexp.MustCompile(`性别|民族|年龄|序号|(?:[住地]址|电话|手机)(?:号码?)?(?:$|\P{Han})|职业|打印|收费|上传|(?:科室|病区|床号|医[生师]|仪器|批号|[检作]单位|区县|街道|社区|企业|厂家|部位|临床诊断|(?:病人|患者|就诊)类[型别])(?:名称)?$|` +
		`^(?:sex|gender|age|address|phone|ward|department|instrument)$`)
	routineValue = regexp.MustCompile(`^(?:合格|正常|有效|通过|一致|阴性|N|已(?:接种|采样|封管|接收|审核|完成)|在管|继续观察|[口鼻咽]+拭子|(?i:(?:(?:naso|oro)pharyngeal|nasal|throat|anterior nares) swab))$`)
)

func (b *breakdown) add(row *Row) {
	b.rows++
	if n := len(b.sheets); n == 0 || b.sheets[n-1].value != row.Sheet {
		b.sheets = append(b.sheets, group{value: row.Sheet})
	}
	b.sheets[len(b.sheets)-1].rows++
	for _, o := range row.others {
		o.name = o.name[:min(len(o.name), maxNameBytes)]
		t, known := b.tallies[o.otherColumn]
		if !known && len(b.tallies) < maxColumns {
			if o.name = strings.Clone(o.name); !b.meaning.isSilenced(o.name) && !routineHeader.MatchString(spaced(o.name)) {
				t = &tally{otherColumn: o.otherColumn}
				b.columns = append(b.columns, t)
			}
			b.tallies[o.otherColumn] = t
		}
		if t != nil && !isNothing(o.cell) {
			t.add(o.cell, row)
		}
	}
}

func (t *tally) add(cell string, row *Row) {
	if t.filled == 0 {
		t.first = strings.Clone(cell)
	}
	t.differs = t.differs || cell != t.first
	if cell = cell[:min(len(cell), maxSeenBytes)]; len(cell) > len("1.0") && cell[0] <= '9' && hasCode(cell) {
		cell = "" // numbers and times are one value
	}
	t.filled++
	if i := slices.IndexFunc(t.groups, func(g group) bool { return g.value == cell }); i >= 0 {
		t.groups[i].rows++
	} else if len(t.groups) < maxSeen {
		t.groups = append(t.groups, group{strings.Clone(cell), 1, row.Sheet, row.Line})
	}
}

// note names first the columns that set the fewest rows apart, as the notes are limited.
func (b *breakdown) note(s *Summary) {
	if len(b.sheets) > 1 || len(b.sheets) == 1 && b.sheets[0].value != "" {
		var parts []string
		for _, g := range b.sheets[:min(len(b.sheets), maxSheetsNamed)] {
			parts = append(parts, fmt.Sprintf("%d of %q", g.rows, clip(g.value)))
		}
		if len(b.sheets) > maxSheetsNamed {
			parts = append(parts, "and more")
		}
		s.warn("worksheets", "rows were taken from %d worksheets: %s", len(b.sheets), strings.Join(parts, ", "))
	}
	slices.SortStableFunc(b.columns, func(t, u *tally) int { return cmp.Compare(t.apart(b.rows), u.apart(b.rows)) })
	var constant []string
	for _, t := range b.columns {
		apart := t.apart(b.rows)
		varied := len(t.groups) > maxGroupsNamed && 2*apart > b.rows
		routine := t.filled == b.rows && !slices.ContainsFunc(t.groups, func(g group) bool { return !routineValue.MatchString(g.value) })
		switch h := spaced(t.name); {
		case t.filled == 0 || routine || b.isAnswered(t):
			continue
		case aboutRow.MatchString(h), apart > 0 && channelHeader.MatchString(h), t.name == "": // no other note names a column without a header
		case apart == 0 && (channelHeader.MatchString(h) || b.meaning.isList() || !b.meaning.isRoutine(t.name, t.groups[0].value)):
			if !t.differs {
				constant = append(constant, fmt.Sprintf("%q", clip(t.name)))
				continue
			}
		case (apart == 0 || varied) && !b.meaning.isList(): // there a day or a number may be a term, and any word a verdict
			continue
		}
		slices.SortStableFunc(t.groups, func(g, h group) int { return cmp.Compare(g.rows, h.rows) })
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
		s.warn("column_unread", "%s is not read, and is filled in %d of the %d rows to send: %s", t, t.filled, b.rows, strings.Join(parts, ", "))
	}
	if len(constant) > 0 {
		s.Unread = true
		s.warn("columns_constant", "columns that are not read say the same of all rows: %s", strings.Join(constant[:min(len(constant), maxColumnsNamed)], ", "))
	}
}

// isAnswered reports whether a column asks if a row counts, and has a bare yes or no in the rows that were taken.
func (b *breakdown) isAnswered(t *tally) bool {
	c := b.meaning.statusColumn(t.name)
	return c.screens && c.cause == "" && len(t.groups) < maxSeen && !slices.ContainsFunc(t.groups, func(g group) bool {
		return !slices.Contains([]string{"是", "否", "y", "n", "yes", "no", "true", "false"}, spaced(g.value)) || c.verdictOf(g.value) != counts
	})
}

// apart is how many of the rows do not have the column's commonest value, which may be none.
func (t *tally) apart(rows int) int {
	usual := rows - t.filled
	for _, g := range t.groups {
		usual = max(usual, g.rows)
	}
	return rows - usual
}
