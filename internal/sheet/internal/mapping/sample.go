package mapping

import (
	"fmt"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// sample holds the first records of a table. Its cells reveal the columns of document numbers and of reasons when the
// headers do not.
type sample struct {
	records [][]string
	bytes   int
}

// Bounds of a sample.
const (
	SampleRecords = 250
	sampleBytes   = 4 << 20
)

func (s *sample) isFull() bool { return len(s.records) >= SampleRecords || s.bytes >= sampleBytes }

func (s *sample) add(cells []string) {
	if s.isFull() {
		return
	}
	s.records = append(s.records, slices.Clone(cells))
	for _, cell := range cells {
		s.bytes += 16 + len(cell)
	}
}

// cell returns a cleaned cell, or "" if the cell is missing or is a placeholder such as 无.
func (s *sample) cell(record, column int) string {
	if record >= len(s.records) || column >= len(s.records[record]) {
		return ""
	}
	if cell := celltext.Clean(s.records[record][column]); !celltext.IsNothing(cell) {
		return cell
	}
	return ""
}

// count returns the number of filled cells in a column below the header, and the number of those for which fits is true.
func (s *sample) count(l *Layout, column int, fits func(record int, cell string) bool) (filled, fit int) {
	for r := l.Skip; r < len(s.records); r++ {
		if cell := s.cell(r, column); cell != "" && cell != l.Head[column] {
			if filled++; fits(r, cell) {
				fit++
			}
		}
	}
	return filled, fit
}

// Patterns for header keys: a document number, and the people other than the row's person to whom a number may belong. On a
// list, that may be the case whom the person met.
var (
	numberHeader      = lazyregexp.New(`(?:身份证件?|护照|(?:身份证?|证件|护照)(?:号码?|编号)|sfzh?|zjhm|idcard(?:no|number)?|(?:id|passport|document)(?:no|number))[0-9]?$`)
	otherPersonHeader = lazyregexp.New(`监护|家长|父|母|户主|紧急联系人|陪同|代办|医[生师]|护士|(?:采样|采集|接种|操作|录入|登记|填报|负责|经办|审核|工作|网格|流调)[人员]|其[他它]|曾用|原|旧|guardian|parent|operator|collector|nurse|doctor|other|former`)
	ContactName       = lazyregexp.New(`^(?:密接|密切接触|接触)(?:者|人员?)?姓名$|^contactname$`)
	indexCase         = lazyregexp.New(`病例|患者|病人|感染者|阳性|确诊|case|patient|index`)
)

// isOtherPersons reports whether a header says that its numbers do not belong to the rows' people. own is the key of the header of
// their own numbers, or "" if there is none.
func (m *Meaning) isOtherPersons(key, own string) bool {
	if own != "" && m.IsClassList() && schema.IsDescriptive(key) { // 成员1身份证件号, 学籍号
		return true
	}
	if m.Kind.At("reason") < 0 {
		return otherPersonHeader.MatchString(key) || strings.Contains(key, "联系人") // on a list, 联系人 may be the contact
	}
	_, plainOwn := m.Words[own]
	return otherPersonHeader.MatchString(key) || refersToCase(key) && (plainOwn || strings.Contains(key, "关联"))
}

// refersToCase reports whether a header refers to a case, and not to the case's contact.
func refersToCase(key string) bool {
	return indexCase.MatchString(key) && !strings.Contains(key, "接") && !strings.Contains(key, "contact")
}

// mayHoldCaseNumbers reports whether the numbers in a list of contacts may belong to the cases: their header says so, or the table
// has a column of contacts' names and a second column of names.
func (m *Meaning) mayHoldCaseNumbers(l *Layout, cell int) bool {
	if m.PresetReason() != "close_contact" || strings.Contains(l.Keys[cell], "接") {
		return false
	}
	names := 0
	for _, key := range l.Keys {
		if key == "姓名" || key == "name" || ContactName.MatchString(key) {
			names++
		}
	}
	return l.Columns[cell] < 0 && refersToCase(l.Keys[cell]) || names > 1 && slices.ContainsFunc(l.Keys, ContactName.MatchString)
}

// IsUnambiguousNumber reports whether a document number in the named JSON field cannot be mistaken for the number of the row's person.
func (m *Meaning) IsUnambiguousNumber(name string) bool {
	return m.documentNamed || m.IsSilenced(name) || m.isOtherPersons(celltext.HeaderKey(name), "document")
}

// SecondNumber rejects a row that has the number of another document somewhere.
func SecondNumber(where string) *reject.Reject {
	return &reject.Reject{Code: reject.CodeInDoubt, Message: where + " holds the number of a document too", Fix: "say whose the row is with --column NAME=document, or add --ignore NAME"}
}

// findDocument chooses the column that identifies each row's person. If several qualify, it returns an error
// that asks the sender to choose.
func (m *Meaning) findDocument(l *Layout, s *sample) error {
	c := m.Kind.At(parse.DocumentNumber)
	own, ownKey := slices.Index(l.Columns, c), ""
	if own >= 0 {
		if ownKey = l.Keys[own]; m.Saved[ownKey] {
			return nil
		}
	} else if slices.Contains(l.Columns, m.Kind.At("person")) {
		return nil
	}
	var found []int
	for i, key := range l.Keys {
		if l.Columns[i] >= 0 && i != own || m.IsSilenced(l.Head[i]) || i != own && m.isOtherPersons(key, ownKey) {
			continue
		}
		filled, numbers := s.count(l, i, func(_ int, cell string) bool { return parse.IsResident(cell) })
		_, same := s.count(l, i, func(r int, cell string) bool { return own >= 0 && cell == s.cell(r, own) })
		_, codes := s.count(l, i, func(_ int, cell string) bool { return celltext.HasCode(cell) })
		byHeader := numberHeader.MatchString(key) && (codes > same || filled == 0 && s.isFull())
		if i == own || byHeader || 2*numbers > filled && same < filled {
			found = append(found, i)
		}
	}
	switch {
	case len(found) > 1:
		a, b := l.Called(found[0]), l.Called(found[1])
		if m.Kind.Name == schema.Vehicles.Name {
			return l.rivals(fmt.Errorf("%s and %s both hold numbers of documents; name each of the crew with --column HEADER=document for the driver, HEADER=mate or HEADER=second_mate", a, b), found)
		}
		return l.rivals(fmt.Errorf("%s and %s both hold numbers of documents; say whose the rows are with --column HEADER=document, or take the other column out", a, b), found)
	case len(found) == 1 && m.mayHoldCaseNumbers(l, found[0]):
		return casesColumn{fmt.Errorf("%s may hold the numbers of the cases and not of their contacts; if it holds the contacts', say so with --column HEADER=document", l.Called(found[0]))}
	case len(found) == 1 && own < 0:
		m.mapInferred(l, found[0], c, "the people's documents")
	}
	return nil
}

// mapInferred maps a column whose meaning was inferred, and adds a note about it.
func (m *Meaning) mapInferred(l *Layout, cell, column int, what string) {
	l.Columns[cell] = column
	l.Ignored = slices.DeleteFunc(l.Ignored, func(name string) bool { return name == celltext.Clip(l.Head[cell]) })
	l.Notes = append(l.Notes, fmt.Sprintf("%s was read as %s", l.Called(cell), what))
	if l.Head[cell] == "" { // a file of rejected rows needs a header to be read again
		l.Head[cell], l.Unnamed = m.Kind.Columns[column].Headers[0], append(l.Unnamed, cell)
	}
}

// Called returns a column's name for messages.
func (l *Layout) Called(cell int) string { return l.Column(cell).String() }

func (l *Layout) Column(cell int) OtherColumn {
	if cell >= len(l.Head) { // beside the table
		return OtherColumn{Number: cell + 1}
	}
	return OtherColumn{l.Head[cell], cell + 1}
}

// sparseLayout finds a table with only one recognisable column, where the options supply the rest: a list of numbers, with
// or without a header. It returns nil if there is none.
func (m *Meaning) sparseLayout(s *sample) *Layout {
	for r, cells := range s.records[:min(len(s.records), maxTitle)] {
		if i := slices.IndexFunc(cells, parse.IsResident); i >= 0 && m.Kind.At(parse.DocumentNumber) >= 0 {
			return m.layoutAbove(s, r, i)
		}
		for i := range cells {
			c, known := m.Words[celltext.HeaderKey(cells[i])]
			if !known || c < 0 || !m.Kind.Identifies(c) || len(s.records) > 1 && !celltext.HasCode(s.cell(r+1, i)) && !m.headsList(cells, i) {
				continue
			}
			if l := m.sparse(cells, r+1); l != nil {
				return l
			}
		}
	}
	return nil
}

// layoutAbove returns the layout of a table that has a resident ID number at the given record and column. The data may start
// higher up, with passports or mistyped numbers.
func (m *Meaning) layoutAbove(s *sample, record, column int) *Layout {
	first := 0
	for first < record && !celltext.HasCode(s.cell(first, column)) && !celltext.HoldsNumber(s.cell(first, column)) {
		first++
	}
	if first > 0 && s.cell(first-1, column) != "" {
		return m.sparse(s.records[first-1], first)
	}
	width := 0
	for _, cells := range s.records[first:] {
		width = max(width, len(cells))
	}
	l := m.sparse(make([]string, width), first)
	if l != nil {
		l.Headless = true
	}
	return l
}

// sparse returns the layout of a header if the options supply every missing column, or else nil.
func (m *Meaning) sparse(head []string, skip int) *Layout {
	l, _ := m.Layout(head) // the error is only that too few columns are known
	if l.Skip, l.Sparse = skip, true; m.check(l) != nil {
		return nil
	}
	if m.IsClassList() && l.Known == 0 { // rows above the first number may be children without a number
		l.Skip = 0
	}
	return l
}

// below returns the sampled records below a header.
func (s *sample) below(l *Layout) [][]string { return s.records[min(l.Skip, len(s.records)):] }
