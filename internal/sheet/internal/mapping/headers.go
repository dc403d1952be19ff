package mapping

import (
	"slices"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// TestColumn says which test a header names, unless it means a field or is to be ignored.
func (m *Meaning) TestColumn(header string) (lexicon.Test, bool) {
	if !m.Kind.Tested() {
		return lexicon.Test{}, false
	}
	if _, isMapped := m.Words[m.Key(header)]; isMapped {
		return lexicon.Test{}, false
	}
	return m.Lexicon.Column(header)
}

// Key returns the HeaderKey of a header, without its time zone. Brackets that name a test are significant: "检测结果(IgG抗体)" is
// not the result, and "检测时间(抗原)" is not the result's time.
func (m *Meaning) Key(header string) string {
	if len(m.exact) > 0 && slices.Contains(m.exact, celltext.WordKey(header)) {
		return celltext.WordKey(header)
	}
	key := celltext.HeaderKey(header)
	if _, known := m.Words[key]; !known {
		header, _ = parse.CutZone(header)
		key = celltext.HeaderKey(header)
	}
	if !m.Kind.Tested() || !strings.ContainsAny(header, "([【<（［") {
		return key
	}
	t, finding := m.Lexicon.Column(header)
	at, known := m.Words[key]
	field := schema.Unknown
	if known && at >= 0 {
		field = m.Kind.Columns[at].Field
	}
	if finding && (field == "outcome" || field == schema.Unknown) || t.IsForeign() && strings.HasSuffix(field, "_at") {
		return celltext.WordKey(header)
	}
	return key
}

// hasFindings reports whether a table without a column for the outcome has columns for
// genes in its place, or for the results of other tests.
func (m *Meaning) hasFindings(l *Layout) bool {
	return slices.ContainsFunc(l.Head, func(header string) bool {
		t, ok := m.TestColumn(header)
		return ok && (t.Class == lexicon.Gene || t.Listed.Test != nil || strings.Contains(header, "结果") || strings.Contains(strings.ToLower(header), "result"))
	})
}

// mergeSubheader merges a valid header of results with the row below, if that row subdivides its columns:
// 检测结果 above 甲型流感 and 新冠核酸, or those tests above 结果 and Ct值. Otherwise it returns nil.
func (m *Meaning) mergeSubheader(l *Layout, below []string) []string {
	if !m.Kind.Tested() {
		return nil
	}
	head := append(slices.Clone(l.Head), make([]string, max(len(below)-len(l.Head), 0))...)
	group, field, inResultGroup, subdivided := "", -1, false, false
	for i, lower := range below {
		upper := head[i]
		if upper != "" {
			_, named := m.TestColumn(upper)
			group, field = upper, l.Columns[i]
			inResultGroup = named || field == m.Kind.At("outcome")
		}
		if lower = strings.Join(strings.Fields(celltext.Clean(lower)), " "); lower == "" || lower == upper {
			continue
		}
		if bare := strings.Trim(celltext.Plain(lower), "()"); inResultGroup && celltext.Brackets.FindString(celltext.Plain(lower)) == celltext.Plain(lower) && m.Lexicon.Test(bare).IsForeign() {
			lower = bare
		}
		if _, err := m.Lexicon.Outcome(lower); err == nil || celltext.IsAmount(lower) || upper != "" && field == m.Kind.At("tube") {
			return nil
		}
		_, known := m.Words[m.Key(lower)]
		switch {
		case inResultGroup && known:
			head[i] = lower + "(" + group + ")"
		case inResultGroup:
			head[i] = group + "(" + lower + ")"
		case celltext.HasCode(lower):
			return nil
		case upper == "" || field < 0:
			head[i] = lower
		}
		subdivided = subdivided || inResultGroup && !celltext.IsRemark(lower) && (upper == "" || m.Lexicon.Test(lower).Class >= lexicon.Panel)
	}
	if !subdivided {
		return nil
	}
	return head
}

// casesGroup matches the group header over a list's columns about the case whom the listed people met.
var casesGroup = lazyregexp.New(`^(?:关联|确诊|阳性|指示)?(?:病例|感染者)(?:基本)?(?:信息|情况)?$`)

// withGroupNames adds the group name from the row above to each header that it assigns to another test or another person: 甲型流感
// over 结果, 病例信息 over 身份证号.
func (m *Meaning) withGroupNames(above, head []string) []string {
	first := slices.IndexFunc(above, func(cell string) bool { return celltext.Clean(cell) != "" })
	if first < 0 || first == 0 && !slices.ContainsFunc(above, func(cell string) bool { return celltext.Clean(cell) != "" && cell != above[0] }) { // a title
		return head
	}
	head, group, findings := slices.Clone(head), "", false
	for i, cell := range head {
		cell = celltext.Clean(cell)
		t, finding := m.TestColumn(cell)
		finding = finding || m.Kind.Tested() && m.IsField(cell, "outcome")
		if i < len(above) && celltext.Clean(above[i]) != "" && celltext.Clean(above[i]) != group {
			group, findings = celltext.Clean(above[i]), finding // a test's group starts with its result column
		}
		if group == "" || cell == group || celltext.IsRemark(group) || celltext.IsTitle(group) || m.IsSilenced(group) || m.IsSilenced(cell) {
			continue
		}
		switch {
		case findings && finding && !t.Virus && m.Lexicon.Test(group).IsForeign() && !lexicon.ReasonWords.MatchString(group) && !lexicon.DiseasePlace.MatchString(group):
			head[i] = cell + "(" + group + ")"
		case m.Kind.At("reason") >= 0 && casesGroup.MatchString(group) && m.IsField(cell, parse.DocumentNumber):
			head[i] = group + cell
		}
	}
	return head
}

// OtherTestTitleLine returns the line of a title or heading that names another test, or 0. A sentence counts as a remark, not a
// title, and labelled text is evaluated elsewhere, with its label.
func (m *Meaning) OtherTestTitleLine(r *grid.Record) int {
	for _, cell := range r.Cells {
		if cell = celltext.Clean(cell); m.Kind.Tested() && !strings.ContainsAny(cell, "，。") && !Labelled.MatchString(strings.TrimRight(celltext.Plain(cell), ":")) && m.Lexicon.TitlesOtherTest(cell) && !m.IsSilenced(cell) {
			m.NoteHeading(cell)
			return max(r.Line, 1)
		}
	}
	return 0
}

// FieldNames collects the time zones and tests that a JSON object's names state, as a table's headers do.
type FieldNames struct {
	known    map[string]fieldName // a cache: names repeat in nearly every row
	Zones    zones
	Findings []TestCell
	OfVirus  bool // the name of the outcome says SARS-CoV-2
}

type fieldName struct {
	at      int // the kind's column, or -1
	zone    *time.Location
	test    lexicon.Test
	finding bool
	ofVirus bool
}

func (n *FieldNames) Reset() {
	if n.known == nil || len(n.known) > lexicon.MaxNames {
		n.known, n.Zones = map[string]fieldName{}, zones{}
	}
	clear(n.Zones)
	n.Findings, n.OfVirus = n.Findings[:0], false
}

// Take returns the column for a JSON field, or -1. read reports that the field is a SARS-CoV-2 finding, which needs no
// column.
func (n *FieldNames) Take(m *Meaning, name, value string) (at int, read bool) {
	f, ok := n.known[name]
	if !ok {
		key := m.Key(name)
		if f.at, ok = m.Words[key]; !ok {
			if f.at, ok = m.StandIns[key]; !ok {
				f.at = -1
				f.test, f.finding = m.TestColumn(name)
			}
		}
		f.ofVirus = m.Kind.Tested() && f.at == m.Kind.At("outcome") && lexicon.NamesVirusAlone(name)
		if _, f.zone = parse.CutZone(name); len(name) <= lexicon.MaxNameBytes && len(n.known) <= lexicon.MaxNames {
			n.known[name] = f
		}
	}
	n.OfVirus = n.OfVirus || f.ofVirus && value != ""
	if f.zone != nil && f.at >= 0 {
		n.Zones[f.at] = f.zone
	}
	if f.finding && len(n.Findings) < MaxSpecimenRows {
		n.Findings = append(n.Findings, TestCell{Name: name, Value: value, Test: f.test})
	}
	return f.at, f.finding && !f.test.IsForeign()
}

// TestCell is a field of JSON whose name says the test.
type TestCell struct {
	Name, Value string
	Test        lexicon.Test
}

const MaxSpecimenRows = 200
