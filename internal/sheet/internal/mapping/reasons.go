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
	// Headers of columns that, in order: classify people; say why they are listed; may describe the case whom they met; give
	// their former category; have notes that apply to contacts too, such as symptoms.
	Classifies      = lazyregexp.New(`类[别型]|[分种]类|[判认]定|研判|甄别|性质|属性|身份$|人群|category|type|class|kind`)
	WhyListed       = lazyregexp.New(`(?:^|隔离|管控|赋码|观察|[纳列]入|风险)(?:原因|[理事]由)|(?:人员|对象)(?:类[别型]|分类)`)
	aboutSourceCase = lazyregexp.New(`病例|患者|关联|[触随]对象|源|上级|同住|家[属人]|配偶|case|source`)
	OfPast          = lazyregexp.New(`^(?:原[^因始]|曾|既往|former|previous)`)
	OfState         = lazyregexp.New(`症状|临床|健康|风险|对象|[地住]|区|symptom|risk|area`)
)

// holdsReasons reports whether a column says why each person is listed. If the header may be about health or a place, some
// cell must name a category of contact.
func (m *Meaning) holdsReasons(l *Layout, s *sample, i int) bool {
	key := l.Keys[i]
	if !l.Headless && !Classifies.MatchString(key) && !WhyListed.MatchString(key) || aboutSourceCase.MatchString(key) || OfPast.MatchString(key) {
		return false
	}
	filled, causes := s.count(l, i, func(_ int, cell string) bool { _, err := parse.Cause(cell, nil); return err == nil })
	_, contacts := s.count(l, i, func(_ int, cell string) bool {
		reason, _ := parse.Cause(cell, nil) // an unknown word is not a contact
		return reason == "close_contact" || reason == "secondary_contact" || reason == "spacetime"
	})
	return causes > 0 && 2*causes >= filled && (contacts > 0 || !OfState.MatchString(key) && Classifies.MatchString(key) || key == "")
}

// findReason infers unmapped columns of a list: a column of categories becomes the reason, a column of code colours becomes
// the minimum level, and date columns become the end or the last contact.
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
			m.mapInferred(l, i, day, m.Kind.Columns[day].Called())
		case !slices.Contains(l.Columns, c) && m.holdsReasons(l, s, i):
			m.mapInferred(l, i, c, "the reasons")
		case laterEnd.MatchString(key) && slices.Contains(l.Columns, m.Kind.At("until")):
			m.mapInferred(l, i, m.Kind.At("until"), "later ends")
		case 2*colours > filled && !otherPersonHeader.MatchString(key) && !ElsewhereHeader.MatchString(key) && !otherColour.MatchString(key):
			m.mapInferred(l, i, m.Kind.At(schema.LeastLevel), "the colours of their codes")
		}
	}
}

var (
	// unclosed is a remark at the end of a header whose bracket was left open.
	unclosed = lazyregexp.New(`[(\[【][^()\[\]【】]*$`)
	// ownForm matches a header prefix that names the form's section about the row's person.
	ownForm = lazyregexp.New(`^(?:本人|密接|密切接触者?|判定|流调|调查|登记|管控|隔离|(?:医学)?观察)(?:信息|情况)?表?`)
	// metCase matches a header prefix that names the case. The date of last contact is the same for both people.
	metCase = lazyregexp.New(`^与?(?:关联|确诊|阳性|指示)?(?:病例|感染者)(?:信息)?的?`)
)

// dayColumn returns the column of the end or the last contact if a header is a variant of its usual headers, or else -1.
func (m *Meaning) dayColumn(header string) int {
	if _, zone := parse.CutZone(header + ")"); zone != nil { // its times would be read in the wrong zone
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

// laterEnd matches the header of the date to which an end was postponed.
var laterEnd = lazyregexp.New(`(?:延期|延长|顺延).*(?:[至到]|(?:解除|截止|结束).*(?:日期|时间))$|^extended(?:to|until)$`)
