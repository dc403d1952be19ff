package mapping

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

var (
	// Headers: of a column that classifies people or says why they are listed; of one that may tell of the
	// case whom they met; of what they were; and of what is noted about a contact too.
	Classifies = lazyregexp.New(`类[别型]|[分种]类|[判认]定|研判|甄别|性质|属性|身份$|人群|category|type|class|kind`)
	WhyListed  = lazyregexp.New(`(?:^|隔离|管控|赋码|观察|[纳列]入|风险)(?:原因|[理事]由)|(?:人员|对象)(?:类[别型]|分类)`)
	ofSource   = lazyregexp.New(`病例|患者|关联|[触随]对象|源|上级|同住|家[属人]|配偶|case|source`)
	OfPast     = lazyregexp.New(`^(?:原[^因始]|曾|既往|former|previous)`)
	OfState    = lazyregexp.New(`症状|临床|健康|风险|对象|[地住]|区|symptom|risk|area`)
)

// holdsReasons reports whether a column says why each person is listed. Under a header that may be about
// their health or their place, it takes a class of contacts to tell.
func (m *Meaning) holdsReasons(l *Layout, s *sample, i int) bool {
	key := l.Keys[i]
	if !l.Headless && !Classifies.MatchString(key) && !WhyListed.MatchString(key) || ofSource.MatchString(key) || OfPast.MatchString(key) {
		return false
	}
	filled, causes := s.count(l, i, func(_ int, cell string) bool { _, err := parse.Cause(cell, nil); return err == nil })
	_, contacts := s.count(l, i, func(_ int, cell string) bool {
		reason, _ := parse.Cause(cell, nil) // a word that is not known is none of them
		return reason == "close_contact" || reason == "secondary_contact" || reason == "spacetime"
	})
	return causes > 0 && 2*causes >= filled && (contacts > 0 || !OfState.MatchString(key) && Classifies.MatchString(key) || key == "")
}

// findReason takes a column that classifies people by reasons for theirs, one of the colours
// of codes for their least level, and those that say when a term begins or ends.
func (m *Meaning) findReason(l *Layout, s *sample) {
	c := m.Kind.At("reason")
	for i, key := range l.Keys {
		if c < 0 || l.Columns[i] >= 0 || m.IsSilenced(l.Head[i]) {
			continue
		}
		about := LabelOf(l.Head[i])
		filled, colours := s.count(l, i, func(_ int, cell string) bool {
			_, err := parse.PresentLevel(cell, nil)
			return err == nil && (strings.HasSuffix(cell, "码") || about.Colour && !about.Foreign)
		})
		switch day := m.dayColumn(l.Head[i]); {
		case day >= 0:
			m.take(l, i, day, m.Kind.Columns[day].Called())
		case !slices.Contains(l.Columns, c) && m.holdsReasons(l, s, i):
			m.take(l, i, c, "the reasons")
		case laterEnd.MatchString(key) && slices.Contains(l.Columns, m.Kind.At("until")):
			m.take(l, i, m.Kind.At("until"), "later ends")
		case 2*colours > filled && !bystander.MatchString(key) && !ElsewhereHeader.MatchString(key) && !otherColour.MatchString(key):
			m.take(l, i, m.Kind.At(schema.LeastLevel), "the colours of their codes")
		}
	}
}

var (
	// unclosed is a remark at the end of a header whose bracket was left open.
	unclosed = lazyregexp.New(`[(\[【][^()\[\]【】]*$`)
	// ownForm begins a header with the part of a form that is about the row's person.
	ownForm = lazyregexp.New(`^(?:本人|密接|密切接触者?|判定|流调|调查|登记|管控|隔离|(?:医学)?观察)(?:信息|情况)?表?`)
	// metCase begins it with the case whom they met: the last contact is one of both.
	metCase = lazyregexp.New(`^与?(?:关联|确诊|阳性|指示)?(?:病例|感染者)(?:信息)?的?`)
)

// dayColumn is the column for the end or the last contact that a header means in other words
// than the kind's own; -1: neither.
func (m *Meaning) dayColumn(header string) int {
	if _, zone := parse.CutZone(header + ")"); zone != nil { // its times would be read in another
		return -1
	}
	key := celltext.HeaderKey(unclosed.ReplaceAllString(celltext.Plain(header), ""))
	until, contact := m.Kind.At("until"), m.Kind.At("last_contact")
	for _, key := range []string{key, ownForm.ReplaceAllString(key, "")} {
		if c, ok := m.Words[key]; ok && (c == until || c == contact) {
			return c
		}
	}
	if c, ok := m.Words[metCase.ReplaceAllString(key, "")]; ok && c == contact {
		return c
	}
	return -1
}

// ReasonColumn is the header under which rows keep the reason of their section, where the
// table has no column for it. Without it a file of rejected rows would lose that reason.
const ReasonColumn = "reason"

func (m *Meaning) LacksReason(l *Layout) bool {
	c := m.Kind.At("reason")
	return c >= 0 && !slices.Contains(l.Columns, c)
}

// IsListHeader reports whether a list reads the column with this key.
func IsListHeader(key string) bool {
	return slices.ContainsFunc(schema.Restrictions.Columns, func(c schema.Column) bool {
		return slices.ContainsFunc(c.Headers, func(h string) bool { return celltext.HeaderKey(h) == key })
	})
}

// headsList reports whether the header of leads' telephones stands beside another of a list, whose first rows may have none.
func (m *Meaning) headsList(cells []string, phone int) bool {
	return m.Kind.Name == schema.Leads.Name && slices.ContainsFunc(cells, func(cell string) bool { return cell != cells[phone] && IsListHeader(m.Key(cell)) })
}

// laterEnd heads the day to which an end was put off.
var laterEnd = lazyregexp.New(`(?:延期|延长|顺延).*(?:[至到]|(?:解除|截止|结束).*(?:日期|时间))$|^extended(?:to|until)$`)
