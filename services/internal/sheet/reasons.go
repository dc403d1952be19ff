package sheet

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// A list may say why people are restricted outside the column for it: in a column with a
// header of its own, in a heading, in the name of a worksheet. What says nothing but a reason
// is taken for it. What only speaks of other people than the options do leaves the row in doubt.

// unclearReason stands for the reason of rows under such a heading.
const unclearReason = "?"

var (
	// category is a word for a class of people. 发热, 无症状 and 中风险区 are none: they are
	// also what is noted about a contact.
	category = regexp.MustCompile(`密接的密接|密切接触者的密切接触者|次密切接触者|次密接?|密切接触者?|密接|一般接触者|时空伴随|确诊(?:病例)?|无症状感染者|初筛阳性|入境人员`)
	// Headers: of a column that classifies people or says why they are listed; of one that may tell of the
	// case whom they met; of what they were; and of what is noted about a contact too.
	classifies = regexp.MustCompile(`类[别型]|[分种]类|[判认]定|研判|甄别|性质|属性|身份$|人群|category|type|class|kind`)
	whyListed  = regexp.MustCompile(`(?:^|隔离|管控|赋码|观察|[纳列]入|风险)(?:原因|[理事]由)|(?:人员|对象)(?:类[别型]|分类)`)
	ofSource   = regexp.MustCompile(`病例|患者|关联|[触随]对象|源|上级|同住|家[属人]|配偶|case|source`)
	ofPast     = regexp.MustCompile(`^(?:原[^因始]|曾|既往|former|previous)`)
	ofState    = regexp.MustCompile(`症状|临床|健康|风险|对象|[地住]|区|symptom|risk|area`)
	// gradesPlace is a header under which 中风险区 says where somebody was.
	gradesPlace = regexp.MustCompile(`等级|级别|[地住区]|level|area`)
	// otherColour is a header of the colour that somebody else has, or that the person had.
	otherColour = regexp.MustCompile(`病例|患者|关联|源|同|配偶|家属|曾|(?:^|[^目当])前|case|source`)
	// What stands around a reason that heads rows: "二、3月5日新增次密接人员名单(共12人)".
	enumerated  = regexp.MustCompile(`^(?:[一二三四五六七八九十0-9]+[、.]|\([一二三四五六七八九十0-9]+\))[^0-9]`)
	headingRest = regexp.MustCompile(`\([^()]*\)|第.批|^[一二三四五六七八九十]+、|^(?:以下|下列)(?:人员)?[为是]?|新增|名单|名册|信息|登记|汇总|统计|一览|明细|台账|[0-9]+人?|[年月日表共、.:_-]`)
)

// gravest are reasons between which a heading leaves no doubt: each keeps a person in isolation.
var gravest = []string{"confirmed", "asymptomatic", "initial_positive", "close_contact", "entrant"}

// holdsReasons reports whether a column says why each person is listed. Under a header that may be about
// their health or their place, it takes a class of contacts to tell.
func (m *meaning) holdsReasons(l *layout, s *sample, i int) bool {
	key := l.keys[i]
	if !l.headless && !classifies.MatchString(key) && !whyListed.MatchString(key) || ofSource.MatchString(key) || ofPast.MatchString(key) {
		return false
	}
	filled, causes := s.count(l, i, func(_ int, cell string) bool { _, err := Cause(cell, nil); return err == nil })
	_, contacts := s.count(l, i, func(_ int, cell string) bool {
		reason, _ := Cause(cell, nil) // a word that is not known is none of them
		return reason == "close_contact" || reason == "secondary_contact" || reason == "spacetime"
	})
	return causes > 0 && 2*causes >= filled && (contacts > 0 || !ofState.MatchString(key) && classifies.MatchString(key) || key == "")
}

// contradicts reports whether words for classes of people all name others than the options do.
func (m *meaning) contradicts(categories ...string) bool {
	preset := m.presetReason()
	return len(categories) > 0 && !slices.ContainsFunc(categories, func(word string) bool {
		reason, _ := Cause(word, nil)
		return reason == preset || slices.Contains(gravest, reason) && slices.Contains(gravest, preset)
	})
}

// reasonIn is the reason of the rows under a heading: "" where it speaks of none.
func (m *meaning) reasonIn(heading string) string {
	if m.kind.at("reason") < 0 || !m.mayHead(heading) {
		return ""
	}
	if reason := headedReason(heading); reason != "" {
		return reason
	}
	switch categories := category.FindAllString(solid(plain(heading)), -1); {
	case m.contradicts(categories...):
		return unclearReason
	case len(categories) > 0:
		return m.presetReason()
	}
	return ""
}

// headedReason is the reason of a heading that says nothing else.
func headedReason(heading string) string {
	word := strings.TrimSuffix(headingRest.ReplaceAllString(solid(plain(heading)), ""), "人员")
	for _, word := range []string{word, word + "人员"} {
		if reason, err := Cause(word, nil); err == nil {
			return reason
		}
	}
	return ""
}

// findReason takes a column that classifies people by reasons for theirs, one of the colours
// of codes for their least level, and those that say when a term begins or ends.
func (m *meaning) findReason(l *layout, s *sample) {
	c := m.kind.at("reason")
	for i, key := range l.keys {
		if c < 0 || l.columns[i] >= 0 || m.isSilenced(l.head[i]) {
			continue
		}
		about := labelOf(l.head[i])
		filled, colours := s.count(l, i, func(_ int, cell string) bool {
			_, err := presentLevel(cell, nil)
			return err == nil && (strings.HasSuffix(cell, "码") || about.colour && !about.foreign)
		})
		switch day := m.dayColumn(l.head[i]); {
		case day >= 0:
			m.take(l, i, day, m.kind.columns[day].called())
		case !slices.Contains(l.columns, c) && m.holdsReasons(l, s, i):
			m.take(l, i, c, "the reasons")
		case laterEnd.MatchString(key) && slices.Contains(l.columns, m.kind.at("until")):
			m.take(l, i, m.kind.at("until"), "later ends")
		case 2*colours > filled && !bystander.MatchString(key) && !elsewhereHeader.MatchString(key) && !otherColour.MatchString(key):
			m.take(l, i, m.kind.at(leastLevel), "the colours of their codes")
		}
	}
}

var (
	// unclosed is a remark at the end of a header whose bracket was left open.
	unclosed = regexp.MustCompile(`[(\[【][^()\[\]【】]*$`)
	// ownForm begins a header with the part of a form that is about the row's person.
	ownForm = regexp.MustCompile(`^(?:本人|密接|密切接触者?|判定|流调|调查|登记|管控|隔离|(?:医学)?观察)(?:信息|情况)?表?`)
	// metCase begins it with the case whom they met: the last contact is one of both.
	metCase = regexp.MustCompile(`^与?(?:关联|确诊|阳性|指示)?(?:病例|感染者)(?:信息)?的?`)
)

// dayColumn is the column for the end or the last contact that a header means in other words
// than the kind's own; -1: neither.
func (m *meaning) dayColumn(header string) int {
	if _, zone := cutZone(header + ")"); zone != nil { // its times would be read in another
		return -1
	}
	key := headerKey(unclosed.ReplaceAllString(plain(header), ""))
	until, contact := m.kind.at("until"), m.kind.at("last_contact")
	for _, key := range []string{key, ownForm.ReplaceAllString(key, "")} {
		if c, ok := m.words[key]; ok && (c == until || c == contact) {
			return c
		}
	}
	if c, ok := m.words[metCase.ReplaceAllString(key, "")]; ok && c == contact {
		return c
	}
	return -1
}

// reasonColumn is the header under which rows keep the reason of their section, where the
// table has no column for it. Without it a file of rejected rows would lose that reason.
const reasonColumn = "reason"

func (m *meaning) lacksReason(l *layout) bool {
	c := m.kind.at("reason")
	return c >= 0 && !slices.Contains(l.columns, c)
}

// sectionReason is the reason that the row at hand has by where it stands, unless that is
// the one of the options.
func (t *tableRows) sectionReason() string {
	if reason := cmp.Or(t.section.headed, t.section.reason); reason != t.presetReason {
		return reason
	}
	return ""
}

// fillReason gives a row without a reason that of its section.
func (t *tableRows) fillReason(r *record) *Reject {
	c := t.judge.kind.at("reason")
	if c < 0 || t.values[c] != "" && !isNothing(t.values[c]) && t.values[c] != unclearReason {
		return nil
	}
	t.values[c] = cmp.Or(t.sectionReason(), t.values[c])
	if i := t.place("reason"); i >= 0 {
		r.cells[i] = t.values[c]
	}
	if t.values[c] == unclearReason {
		return &Reject{Code: codeInDoubt, Message: "a heading or the worksheet's name speaks of other people than --reason does",
			Fix: "write the row's reason into its cell, or name that text with --ignore"}
	}
	return nil
}

// cellsOf are the cells of a record under the header of the Summary.
func (t *tableRows) cellsOf(r *record) []string {
	if !t.meaning.lacksReason(t.layout) {
		return r.cells
	}
	t.cells = slices.Insert(append(t.cells[:0], r.cells...), len(t.layout.head), t.sectionReason())
	return t.cells
}
