package hints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
)

// Aside is a text outside the cells of a row: a title, a worksheet's name, a footer, a cell comment, text in brackets, or a
// JSON field beside the list of rows. No aside is dropped silently. All are evaluated alike, and a warning gives an aside's
// position unless all its words are known to be harmless. An unlisted word causes only a warning.
type Aside struct {
	place string
	Label string
	Sense
}

// reading is the cached evaluation of a text.
type reading struct {
	Sense
	routine, ignored bool
}

var (
	routineLabel = lazyregexp.New(`(?:人|员|者|单位|机构|日期|时间|编号|批次号?|页码?|盖章|签[名字章]|制表|填报|审核|[样种]点|实验室)$|` +
		`(?:^| )(?:id|no|by|at|date|time|timestamp|version|operator|author|hospital|lab|site|url|token|sign|signature)$`)
	// spanLabel matches a label for the end of a restriction, or for the date from which the end is counted.
	spanLabel = lazyregexp.New(`(?:解除|解码|转码|截[止至]|结束|到期|期满|[末后]次?接触).*(?:日期?|时间)$|(?:截止|期限|[离控察码]至|(?:隔离|管控|观察|赋码)(?:天数|时长|起止.*))$|\b(?:end|release|expiry) (?:date|day|time)$`)
	// instruction matches a bracketed hint in a header on how to fill in the column.
	instruction = lazyregexp.New(`[填请如若或例/、]|格式|[留为]空|[0-9]`)
	// ofOutcomes distinguishes such a hint from the name of a test, as in 结果(EV71).
	ofOutcomes = lazyregexp.New(`(?i)[填请阴阳]|neg|pos`)
	// RowsAbove matches the start of a line that refers to the rows above it.
	RowsAbove = lazyregexp.New(`^(?:\p{Han}{1,4}[:：] *)?(?:以上|上述)`)
)

// IsRoutine reports whether a text is known to be harmless boilerplate that affects no row.
func IsRoutine(m *mapping.Meaning, name, text string) bool {
	h := celltext.Spaced(name)
	if m.Kind.At("until") >= 0 && labelsDuration(m, name, h) {
		return false
	}
	if wordless := !strings.ContainsFunc(text, unicode.IsLetter); wordless || celltext.IsNothing(text) {
		return true
	}
	if RoutineValue.MatchString(text) || routineLabel.MatchString(h) || RoutineHeader.MatchString(h) {
		return true
	}
	if reason := ReasonOfHeading(lexicon.RoutinePlace.ReplaceAllString(text, "")); reason != "" && reason == m.PresetReason() {
		return true
	}
	s := lexicon.RoutinePlace.ReplaceAllString(celltext.Spaced(text), "")
	if m.Kind.At("product") >= 0 {
		s = strings.ReplaceAll(s, "疫苗", "")
	}
	return lexicon.RoutineWords.ReplaceAllString(s, "") == ""
}

// labelsDuration reports whether a label is about how long people are restricted.
func labelsDuration(m *mapping.Meaning, label, spaced string) bool {
	return m.IsField(label, "until") || m.IsField(label, "last_contact") || spanLabel.MatchString(spaced)
}

// Asides collects the asides of the file that is being read.
type Asides struct {
	Meaning *mapping.Meaning
	Summary *record.Summary
	Known   map[asideText]reading

	Negatives bool // some result so far may be a negative
	Zoned     bool // the headers name a time zone

	evidence string // the last evidence cell checked
}

type asideText struct {
	label, text string
	own         bool
}

// Add evaluates a text, warns of it, and appends it to asides if it may affect rows.
func (a *Asides) Add(asides []Aside, name, text string, ofOneRow bool, place func() string) []Aside {
	m := a.Meaning
	text = celltext.Clean(text)
	if stopAtAreaText(m, name, text, place); text == "" || ExclusionsOf(m) == nil {
		return asides
	}
	key := asideText{name, text, ofOneRow}
	r, known := a.Known[key]
	if !known {
		short := strings.ToValidUTF8(text[:min(len(text), lexicon.MaxNameBytes)], "")
		if r.routine, r.ignored = true, m.IsIgnored(name) || m.IsIgnored(text) || m.IsIgnored(labelledText(name, text)); !r.ignored {
			if r.Sense = senseOf(m, name, short, ofOneRow); r.Other {
				m.NoteHeading(short)
			}
			if m.Kind.Tested() && !ofOneRow {
				noteRemarked(m, name, text, place)
			}
			atMostReason, readWhole := r.Sense == Sense{reason: r.reason}, short == text
			r.routine = atMostReason && readWhole && IsRoutine(m, name, text)
			if r.routine && m.IsList() {
				r.routine = isHarmlessListText(m, name, text)
			}
		}
		if a.Known == nil || len(a.Known) > lexicon.MaxNames {
			a.Known = map[asideText]reading{}
		}
		if len(name)+len(text) <= lexicon.MaxNameBytes {
			a.Known[asideText{strings.Clone(name), strings.Clone(text), ofOneRow}] = r
		}
	}
	if !r.routine || r.ignored {
		m.Account(labelledText(name, text), r.ignored)
	}
	if !r.routine {
		a.Summary.ReportUnread(place)
	}
	if r.Sense == (Sense{}) || slices.ContainsFunc(asides, func(b Aside) bool { return b.Sense == r.Sense }) || len(asides) >= grid.MaxTexts {
		return asides
	}
	if r.Out || r.contrary {
		m.NoteObstacle(labelledText(name, text))
	}
	return append(asides, Aside{place(), name, r.Sense})
}

// AddComment is Add for a comment in an HL7 message. Labs print long notices under every result,
// broken into lines, so only a short comment is about the row.
// If pointOut is set, the upload's summary reports the comment as unread text.
func (a *Asides) AddComment(asides []Aside, text string, pointOut bool, place func() string) []Aside {
	if a.Meaning.IsIgnored(CommentColumn) || a.Meaning.IsConfirmed(CommentColumn, text) {
		return asides
	}
	if summary := a.Summary; !pointOut {
		a.Summary = new(record.Summary)
		defer func() { a.Summary = summary }()
	}
	before := len(asides)
	if asides = a.Add(asides, "", text, true, place); len(asides) == before {
		return asides
	}
	const hanBytes = 3
	isShortRemark := len(text) <= maxHeading*hanBytes && !celltext.IsASCII(text) && !guidance.MatchString(text)
	isAboutRow := isShortRemark || ExclusionsOf(a.Meaning).IsPhrase(text)
	sense := &asides[before].Sense
	*sense = Sense{Out: sense.Out && isAboutRow, Prose: sense.Prose, Other: sense.Other && isAboutRow}
	return asides
}

func labelledText(name, text string) string { return strings.TrimPrefix(name+":"+text, ":") }

// InBrackets adds the bracketed parts of a header, name or test as asides. The rest of such a text is read normally.
func (a *Asides) InBrackets(asides []Aside, text string, header bool, place func() string) []Aside {
	if !strings.ContainsAny(text, "([【（［") && !(a.Meaning.IsList() && strings.ContainsAny(text, "<＜")) {
		return asides
	}
	m := a.Meaning
	for _, bracketed := range celltext.Brackets.FindAllString(celltext.Plain(text), maxBrackets) {
		bracketed = strings.Trim(bracketed, "()[]【】<>")
		t := m.Lexicon.Test(bracketed)
		knownTest := t.Class >= lexicon.Panel && t.Class <= lexicon.Control && t.Doubt == lexicon.Explained
		unnamedInCell := t.Class == lexicon.Unnamed && !header
		if m.Kind.Tested() && (knownTest || unnamedInCell) {
			continue
		}
		if m.Kind.Tested() && m.Lexicon.Test(text).IsPlain() && m.Lexicon.Test("新冠核酸 "+bracketed).IsPlain() {
			continue
		}
		if header {
			_, translated := m.Words[celltext.HeaderKey(bracketed)]
			_, zone := parse.CutZone(bracketed)
			if translated || zone != nil || m.Saved[m.Key(text)] {
				continue
			}
			isInstruction := instruction.MatchString(bracketed) && (!m.IsField(text, "outcome") || ofOutcomes.MatchString(bracketed))
			if isInstruction {
				a.Point(bracketed, place)
				continue
			}
		}
		asides = a.Add(asides, "", bracketed, true, place)
	}
	return asides
}

// HasBrackets reports whether bracketed text in a field's values is left unread, and so counts as an aside.
func HasBrackets(field string) bool {
	switch field {
	case schema.Dropped, "name", "test", "order":
		return true
	}
	return false
}

// Line adds the texts of a line that is not a row.
func (a *Asides) Line(asides []Aside, cells []string, place func() string) []Aside {
	cells = slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return celltext.Clean(cell) == "" })
	for i := 0; i < len(cells); i++ {
		cell := celltext.Plain(celltext.Clean(cells[i]))
		_, field := a.Meaning.Words[celltext.HeaderKey(cell)]
		valueFollows := i+1 < len(cells) && !strings.Contains(celltext.Plain(cells[i+1]), ":") && strings.HasSuffix(cell, ":")
		if firstOfPair := i == 0 && len(cells) == 2; firstOfPair && !valueFollows {
			valueFollows = field || mapping.LabelOf(cell).Zone
		}
		if valueFollows {
			cell, i = strings.TrimSuffix(cell, ":")+":"+celltext.Plain(celltext.Clean(cells[i+1])), i+1
		}
		if a.Meaning.IsIgnored(cell) {
			a.Meaning.Account(strings.TrimSuffix(cell, ":"), true)
			continue
		}
		name, from := "", 0
		for _, at := range append(mapping.Labelled.FindAllStringSubmatchIndex(cell, grid.MaxTexts), []int{len(cell), len(cell), 0, 0}) {
			text, before := strings.Trim(cell[from:at[0]], " ,;"), len(asides)
			if text == "" && isHeadingLabel(name) {
				name, text = "", name
			} else if text == "" && a.Meaning.IsList() && !isHarmlessListText(a.Meaning, name, "") {
				a.Point(name, place)
			}
			if asides = a.Add(asides, name, text, false, place); name == "" && len(cells) > 1 && !celltext.IsTitle(text) {
				asides = asides[:before] // it may name a group of columns
			}
			name, from = cell[at[2]:at[3]], at[1]
		}
	}
	return asides
}

// isHeadingLabel reports whether a label without a value is a heading, such as "以下人员已解除:".
func isHeadingLabel(label string) bool {
	return !routineLabel.MatchString(celltext.Spaced(label)) && (AllRows.MatchString(label) || celltext.IsTitle(label))
}

// IsHeadingText reports whether a lone text is a heading about other rows, even if it is in the name column.
func IsHeadingText(text string) bool {
	if text == "" || celltext.HoldsNumber(text) {
		return false
	}
	numberedHeading := strings.Contains(text, "人员") && Enumerated.MatchString(celltext.Plain(text))
	return numberedHeading || strings.Contains(text, "码人员") || RowsAbove.MatchString(text)
}

// Hold rejects a row that an aside contradicts. It also records on the row the objections that ResultRows must evaluate.
func (a *Asides) Hold(row *record.Row, values []string, lists ...[]Aside) (bad *reject.Reject) {
	m, negative := a.Meaning, false
	if m.Kind.Tested() && (!a.Negatives || slices.ContainsFunc(lists, func(l []Aside) bool { return len(l) > 0 })) {
		outcome, _ := m.Lexicon.Outcome(values[m.Kind.At("outcome")]) // the outcome may be missing if genes replace it
		negative = outcome == "" || outcome == "negative"
		a.Negatives = a.Negatives || negative
	}
	for _, list := range lists {
		for _, aside := range list {
			if aside.Other {
				row.Heading = cmp.Or(row.Heading, aside.place)
			}
			if aside.contrary && negative {
				row.Hold(aside.place, reject.SaysContrary)
			}
			switch objection, fix := objectionTo(m, aside.Sense, values); {
			case m.IsWithdrawal(values):
			case objection != "":
				row.Hold(aside.place, objection)
				bad = cmp.Or(bad, reject.Hold{Place: aside.place, Says: objection}.Reject(reject.CodeInDoubt, "", fix+"; "+reject.IgnoreIt))
			default:
				if objection := a.deferredObjection(aside.Sense, values); objection != "" {
					row.Hold(aside.place, objection)
				}
			}
		}
	}
	return bad
}

// deferredObjection returns the objection that s may raise later, once the unreadable cell to compare it with has been corrected.
func (a *Asides) deferredObjection(s Sense, values []string) reject.Objection {
	m := a.Meaning
	if m.Kind.At("level") >= 0 {
		c := m.Kind.At("reason")
		_, reasonErr := parse.Cause(cmp.Or(values[c], m.Fixed[c]), nil)
		ordersMore := s.level != "" || s.named != "" || s.postponesEnd
		if !ordersMore && s.reason != "" {
			ordersMore = parse.IsHigherLevel(parse.UsualLevel(s.reason), parse.UsualLevel(m.PresetReason()))
		}
		if ordersMore && (reasonErr != nil || !slices.ContainsFunc(values, func(v string) bool { return v != "" })) {
			return reject.SaysOrdersMore
		}
		return ""
	}
	if s.Zone == nil || a.Zoned {
		return ""
	}
	for c := range m.Kind.Columns {
		if col := &m.Kind.Columns[c]; col.IsTime() && col.Required {
			if _, err := parse.Instant(cmp.Or(values[c], m.Fixed[c]), s.Zone); err != nil {
				return reject.SaysZone
			}
		}
	}
	return ""
}

// HoldAbove returns an error for the file if an aside contradicts rows that were already yielded. values are the last such
// row's values.
func (a *Asides) HoldAbove(list []Aside, values []string, testUnnamed bool) error {
	for _, aside := range list {
		objection, fix := objectionTo(a.Meaning, aside.Sense, values)
		switch tested := a.Meaning.Kind.Tested(); {
		case objection != "":
		case tested && aside.Other && testUnnamed:
			objection, fix = reject.SaysOtherSwab, "name each row's test in a column 检测项目"
		case aside.contrary && a.Negatives:
			noteContraryFooter(a.Meaning, aside.place, a.Summary.Rows)
			continue
		default:
			continue
		}
		return textError{fmt.Errorf("%s speaks of the rows above it, and of the last of them it %s; %s; %s", aside.place, objection, fix, reject.IgnoreIt)}
	}
	return nil
}

// commentFrame matches the prefix that spreadsheets put before a comment: its author, or a threaded-comment notice.
var commentFrame = lazyregexp.New(`(?s)^\[.*?\n\s*(?:Comment|注释|批注)[:：]|^[^\n:：]{1,30}[:：] *\r?\n`)

func CommentText(text string) string {
	return cmp.Or(strings.TrimSpace(commentFrame.ReplaceAllString(text, "")), text)
}

// maxBrackets limits how many bracketed parts of one text are evaluated.
const maxBrackets = 4

// textError rejects a file because a text contradicts the rows above it.
type textError struct{ error }

// Settle names the part of the sheet.Account in which the sender can resolve the error.
func (textError) Settle() string { return "texts" }

// SomeNumber matches a number longer than a date, such as a document or telephone number.
var SomeNumber = lazyregexp.New(`[0-9]{9}|[A-Za-z][0-9]{7}|(?:[0-9]{3,}[ -]){2}[0-9]{4}`)

// maxNameRunes is the length up to which a Chinese name is too short to contain a remark.
const maxNameRunes = 3

// isHarmlessListText reports whether a list's text is harmless. Lists require this in addition to IsRoutine.
func isHarmlessListText(m *mapping.Meaning, name, text string) bool {
	label := celltext.Spaced(name)
	labelsSigner := routineLabel.MatchString(label)
	for routineLabel.MatchString(label) {
		label = routineLabel.ReplaceAllString(label, "")
	}
	unknownLabel := celltext.Leaves(lexicon.RoutineWords, label) && !mapping.FreeLabel.MatchString(label) && !m.IsField(name, "reason")
	if unknownLabel || SomeNumber.MatchString(celltext.Plain(text)) {
		return false
	}
	office := lexicon.Issuer.FindString(text)
	rest := text[len(office):]
	if reason := ReasonOfHeading(rest); reason != "" && reason == m.PresetReason() {
		text, rest = office, strings.Join(celltext.Brackets.FindAllString(celltext.Plain(rest), -1), "")
	}
	if len(mentions(text)) > 0 || ExclusionsOf(m).Text(text) != Counts {
		return false
	}
	isSignature := labelsSigner && label == "" && utf8.RuneCountInString(text) <= maxNameRunes
	return isSignature || celltext.IsNothing(rest) || !celltext.Leaves(lexicon.RoutineWords, celltext.Spaced(rest))
}

// Point warns of a list's text without evaluating it, so the text holds no row.
func (a *Asides) Point(text string, place func() string) {
	m := a.Meaning
	if !m.IsList() || len(m.Texts) == mapping.MaxTexts && len(a.Summary.Places) > record.MaxPlaces { // both reports are full
		return
	}
	if text = celltext.Clean(text); text == "" || len(text) <= lexicon.MaxNameBytes && isHarmlessListText(m, "", text) {
		return
	}
	ignored := m.IsIgnored(text)
	if m.Account(text, ignored); !ignored {
		a.Summary.ReportUnread(place)
	}
}

// InCell checks a list's cell of a free-text or optional field, and warns if the cell has more than the field needs.
func (a *Asides) InCell(asides []Aside, field, cell string, place func() string) []Aside {
	if !a.Meaning.IsList() {
		return asides
	}
	if cell = celltext.Clean(cell); cell == "" || celltext.IsNothing(cell) || celltext.IsDitto(cell) {
		return asides
	}
	var hasExtraText bool
	switch field {
	case "name":
		if strings.ContainsAny(cell, "([【（［<＜") { // InBrackets handles these
			cell = celltext.Brackets.ReplaceAllString(celltext.Plain(cell), "")
		}
		hasExtraText = celltext.HoldsNumber(cell) || !celltext.IsASCII(cell) && isLongName(cell)
	case "phone":
		hasExtraText = strings.ContainsFunc(cell, unicode.IsLetter) || celltext.HoldsNumber(cell)
	case "person":
		hasExtraText = !celltext.IsASCII(cell)
	case parse.DocumentCountry:
		hasExtraText = len(parse.CountryOf(cell)) > len("CHN")
	case parse.DocumentKind:
		hasExtraText = celltext.HoldsNumber(cell)
	case schema.LeastLevel:
		_, err := parse.PresentLevel(cell, nil)
		hasExtraText = err != nil
	case "evidence":
		if cell != a.evidence {
			a.evidence = strings.Clone(cell)
			hasExtraText = ExclusionsOf(a.Meaning).Text(cell) != Counts || prolongs(cell) || ColourIn(mapping.Label{}, cell) != ""
		}
	}
	switch isContactDetail := field == "name" || field == "phone"; {
	case hasExtraText && isContactDetail && len(mentions(cell)) > 0:
		return a.Add(asides, "", cell, true, place)
	case hasExtraText:
		a.Point(cell, place)
	}
	return asides
}

// isLongName reports whether a name may contain a remark or a second name. Length does not count for a name with a "·".
func isLongName(name string) bool {
	if strings.Contains(name, "·") {
		return strings.ContainsAny(celltext.Plain(name), " ,;、/") || len(mentions(name)) > 0
	}
	han := 0
	for _, r := range name {
		if unicode.Is(unicode.Han, r) {
			han++
		}
	}
	return han > maxNameRunes
}

// Headers and values that never exclude a row. An unlisted word causes only a warning.
var (
	RoutineHeader = lazyregexp.New(`性别|民族|年龄|序号|(?:[住地]址|电话|手机)(?:号码?)?(?:$|\P{Han})|职业|打印|收费|上传|(?:科室|病区|床号|医[生师]|仪器|批号|[检作]单位|区县|街道|社区|企业|厂家|部位|临床诊断|(?:病人|患者|就诊)类[型别])(?:名称)?$|` +
		`^(?:sex|gender|age|address|phone|ward|department|instrument)$`)
	RoutineValue = lazyregexp.New(`^(?:合格|正常|有效|通过|一致|阴性|N|已(?:接种|采样|封管|接收|审核|完成)|在管|继续观察|[口鼻咽]+拭子|(?i:(?:(?:naso|oro)pharyngeal|nasal|throat|anterior nares) swab))$`)
)
