package sheet

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/lazyregexp"
	"qianma/internal/sheet/profile"
	"qianma/vaccine/schedule"
)

func (s *surveyor) ask(q profile.Question) {
	s.Questions = append(s.Questions, q)
	s.Open = s.Open || !q.Confirmed
}

func (s *surveyor) askAboutColumns() {
	for _, header := range s.file.ownHeaders() {
		i := slices.Index(s.file.header(), header)
		column, decided := s.Profile.Columns[header]
		if !decided {
			column.Role = s.propose(i, header)
			s.Profile.Columns[header] = column
		}
		q := profile.Question{ID: header, Topic: profile.AboutColumn, Subject: header, Answer: column.Role, Confirmed: s.confirmed.Columns[header].Role == column.Role}
		for _, cell := range s.columns[i].samples {
			q.Samples = append(q.Samples, masked(cell, schema.IsName(s.fieldAt(i)) || mapping.LooseKey(celltext.HeaderKey(header)) == "姓名"))
		}
		s.Questions = append(s.Questions, q)
		isPlain := s.fieldAt(i) != schema.Unknown && !decided // a file of such columns needs no profile
		s.Open = s.Open || !q.Confirmed && !isPlain
	}
}

// propose returns the proposed role of a column that the sender has not decided on.
func (s *surveyor) propose(i int, header string) string {
	m := s.file.meaning
	switch field := s.fieldAt(i); {
	case field == schema.Dropped:
		return profile.Auto
	case field != schema.Unknown:
		return field
	case m.IsIgnored(header):
		return profile.Descriptive
	case s.isRepeated(header): // one role covers both columns, so neither may decide it
		return profile.Auto
	case isDepartureDate(m, header):
		return profile.Watched
	}
	var cells []string
	for _, v := range s.columns[i].values {
		cells = append(cells, v.cell)
	}
	role := hints.ProposeRole(m, header, cells)
	if role == profile.Watched && s.columns[i].more {
		return profile.Auto
	}
	return role
}

// isRepeated reports whether another column's header has the same normalised key as this header.
func (s *surveyor) isRepeated(header string) bool {
	l := s.file.meaning.Shown
	if l == nil {
		return false
	}
	key := s.file.meaning.Key(header)
	return slices.Contains(l.Keys[slices.Index(l.Keys, key)+1:], key)
}

var longDigits = lazyregexp.New(`([0-9]{3})[0-9]{5,}([0-9Xx])`)

// masked hides most of a name, and of a number that may be a document's or a telephone's.
func masked(cell string, isName bool) string {
	if isName {
		return string([]rune(cell)[:1]) + "**"
	}
	return celltext.Clip(longDigits.ReplaceAllString(cell, "$1…$2"))
}

// askAboutFields asks for each field that the rows need and no column holds.
func (s *surveyor) askAboutFields() {
	m := s.file.meaning
	hasColumn := map[string]bool{}
	for i := range s.columns {
		hasColumn[s.fieldAt(i)] = true
	}
	needed := map[string]bool{"test": s.needsTest, schema.CodeSystem: s.needsCodeSystem, parse.DocumentNumber: !hasColumn["person"]}
	for i := range m.Kind.Columns {
		c := &m.Kind.Columns[i]
		q := profile.Question{ID: "set:" + c.Field, Topic: profile.AboutField, Subject: c.Chinese(), NeedsColumn: !slices.Contains(storableFields, c.Field)}
		_, answered := s.answers[q.ID]
		missing := !hasColumn[c.Field] && m.Fixed[i] == "" && (needed[c.Field] || c.Required && s.Refusal != "")
		copied := c.SameAs != "" && s.Profile.Set[c.Field] == c.SameAs
		inherited := s.Mismatch != nil && s.Profile.Set[c.Field] != "" // from another layout, so it may be wrong here
		proposed := inherited || s.proposedField != "" && c.Field == s.proposedField
		savedPool := c.Field == "pool" && s.confirmed.Set[c.Field] != "" // a site changes it from round to round
		if isAsked := missing || answered || copied || proposed || savedPool; !isAsked {
			continue
		}
		if q.Answer = cmp.Or(s.answers[q.ID], s.Profile.Set[c.Field]); c.Field == schema.CodeSystem {
			q.Choices = []profile.Choice{{Value: "cn", Label: "国家疫苗编码"}, {Value: "cvx", Label: "美国 CVX 编码"}}
		}
		q.Confirmed = savedPool && !inherited && q.Answer == s.confirmed.Set[c.Field]
		if copied {
			label := "同" + m.Kind.Columns[m.Kind.At(c.SameAs)].Chinese()
			q.Answer, q.Choices, q.NeedsColumn = c.SameAs, []profile.Choice{{Value: c.SameAs, Label: label}}, false
			q.Confirmed = s.confirmed.Set[c.Field] == c.SameAs
		}
		s.ask(q)
	}
}

var decisions = []profile.Choice{{Value: profile.Take, Label: "照常上报"}, {Value: profile.Omit, Label: "不上报"}, {Value: profile.Hold, Label: "留下待核对"}, {Value: profile.Auto, Label: "自动识别"}}

var registerDecisions = slices.Insert(slices.Clone(decisions), 1, profile.Choice{Value: profile.Remove, Label: "已死亡、迁出或有误，从名册中移除"})

// askAboutValues asks about the new values of watched columns, and the unknown words of fields.
func (s *surveyor) askAboutValues() {
	for i, header := range s.file.header() {
		column, listed := s.Profile.Columns[header]
		switch {
		case !listed:
		case column.Role == profile.Watched:
			s.askAboutRemarks(header, &s.columns[i])
		case s.isUnitField(column.Role):
			s.askAboutUnit(header, s.columns[i].values)
		case column.IsField():
			s.askAboutWords(header, column.Role, s.columns[i].unknown)
		}
	}
}

// askAboutCell asks what one value of a column means, and puts the answer into the draft.
func (s *surveyor) askAboutCell(topic, header string, v *valueCount, choices []profile.Choice, proposal string) {
	q := profile.Question{ID: header + ":" + v.cell, Topic: topic, Subject: header, Samples: []string{v.cell}, Rows: v.rows, Choices: choices}
	q.Answer = cmp.Or(s.answers[q.ID], s.Profile.Columns[header].Values[v.cell], proposal)
	if q.Answer != "" {
		s.Profile.SetValue(header, v.cell, q.Answer)
		q.Confirmed = q.Answer == s.confirmed.Columns[header].Values[v.cell]
	}
	s.ask(q)
}

// askAboutRemarks asks about each new value of a watched column, and then about all other values.
// If there are too many new values to list, the last question alone covers them.
func (s *surveyor) askAboutRemarks(header string, found *columnValues) {
	m, values := s.file.meaning, found.values
	choices := []profile.Choice{{Value: profile.Take, Label: "照常上报（写明作废等的除外）"}, {Value: profile.Omit, Label: "不上报"}, {Value: profile.Hold, Label: "留下待核对"}}
	if m.SendsDoubtfulRows() {
		choices = append(choices, profile.Choice{Value: profile.List, Label: "照常上报，并列出供核对"})
	}
	before := s.confirmed.Columns[header]
	other := cmp.Or(s.answers["other:"+header], before.Other)
	if isDepartureDate(m, header) { // one answer covers all dates
		s.askAboutOthers(header, registerDecisions[:len(registerDecisions)-1], other, profile.Hold)
		return
	}
	if found.more && other == "" {
		other = profile.Take
	}
	coversNewValues := other == profile.Take || other == profile.Omit
	if coversNewValues && (found.more || before.Role == profile.Watched) {
		values = nil
	}
	for _, v := range s.withAnswered(header, values) {
		if m.Kind.Name == Residents.Name { // only the clerk knows which words mean that a resident has died or left
			s.askAboutCell(profile.AboutValue, header, v, registerDecisions, "")
		} else {
			s.askAboutCell(profile.AboutValue, header, v, decisions, s.proposeDecision(header, v))
		}
	}
	s.askAboutOthers(header, choices, other, m.DefaultDecision())
}

// askAboutOthers asks how to handle the values that have no question of their own. An empty decision means usual.
func (s *surveyor) askAboutOthers(header string, choices []profile.Choice, decision, usual string) {
	column, before := s.Profile.Columns[header], s.confirmed.Columns[header]
	column.Other = decision
	s.Profile.Columns[header] = column
	s.ask(profile.Question{
		ID: "other:" + header, Topic: profile.AboutOther, Subject: header, Choices: choices, Answer: cmp.Or(decision, usual),
		Confirmed: before.Role == column.Role && before.Other == decision,
	})
}

func (s *surveyor) askAboutWords(header, field string, unknown []*valueCount) {
	choices := termsOf(s.file.meaning, field)
	for _, v := range s.withAnswered(header, unknown) {
		s.askAboutCell(profile.AboutWord, header, v, choices, "")
	}
	other := cmp.Or(s.answers["other:"+header], s.Profile.Columns[header].Other)
	namesTests := field == "test" || field == "order"
	if namesTests && (len(unknown) > 0 || other != "") {
		s.askAboutOthers(header, []profile.Choice{{Value: profile.Hold, Label: "留下待核对"}, {Value: profile.Omit, Label: "都是其他项目，不上报"}}, other, profile.Hold)
	}
}

// isUnitField reports whether a field must hold the ID that the sender's access token names.
func (s *surveyor) isUnitField(field string) bool {
	m := s.file.meaning
	if s.unit == "" {
		return false
	}
	if m.Kind.Tested() {
		return field == "lab"
	}
	return field == "site" && m.SendsDoubtfulRows()
}

// proposeUnit proposes the sender's own lab or site for a table that names none, and reports whether it did.
func (s *surveyor) proposeUnit() bool {
	m := s.file.meaning
	for c, column := range m.Kind.Columns {
		if s.isUnitField(column.Field) && m.Fixed[c] == "" && len(s.columnsOf(column.Field)) == 0 {
			s.Profile.Set[column.Field], s.proposedField = s.unit, column.Field
			return true
		}
	}
	return false
}

// askAboutUnit asks whether a name is the sender's own lab or site. It proposes yes only for the first and only name in
// words: an ID, or one name among several, probably belongs to another lab or site.
func (s *surveyor) askAboutUnit(header string, names []*valueCount) {
	isOnlyName := len(names) == 1 && len(s.confirmed.Columns[header].Values) == 0
	names = slices.DeleteFunc(names, func(v *valueCount) bool { return v.cell == s.unit })
	for _, v := range s.withAnswered(header, names) {
		proposal := ""
		if inWords := !celltext.IsASCII(v.cell) || strings.Contains(v.cell, " "); isOnlyName && inWords {
			proposal = s.unit
		}
		choices := []profile.Choice{{Value: s.unit, Label: "是本单位（" + s.unit + "）"}, {Value: v.cell, Label: "不是本单位"}}
		s.askAboutCell(profile.AboutUnit, header, v, choices, proposal)
	}
}

// withAnswered adds values that the sender answered without being asked, either to change an earlier decision
// or to decide a value before it appears in a file.
func (s *surveyor) withAnswered(header string, values []*valueCount) []*valueCount {
	for _, id := range slices.Sorted(maps.Keys(s.answers)) {
		cell, ofColumn := strings.CutPrefix(id, header+":")
		if ofColumn && !slices.ContainsFunc(values, func(v *valueCount) bool { return v.cell == cell }) {
			values = append(values, &valueCount{cell: cell})
		}
	}
	return values
}

// proposeDecision proposes what a value does to its row, using the built-in vocabulary.
//
// A swab or dose is never proposed as hold: a doubtful value gets auto, so that the profile rejects no row that
// is taken without it. For other rows, a doubtful value gets hold, and so does a value that is new to the profile
// or to the vocabulary.
func (s *surveyor) proposeDecision(header string, v *valueCount) string {
	m := s.file.meaning
	decision := hints.ProposeDecision(m, header, v.cell)
	doubtful := decision == profile.Hold || v.doubted == v.rows
	switch {
	case decision == profile.Omit:
		return profile.Omit
	case m.SendsDoubtfulRows() && (doubtful || celltext.IsDitto(v.cell)):
		return profile.Auto
	case m.SendsDoubtfulRows():
		return profile.Take
	case doubtful, s.confirmed.Columns[header].Role == profile.Watched, hints.NeedsConfirming(m, header, v.cell):
		return profile.Hold
	}
	return profile.Take
}

// askAboutTexts asks about titles, comments and worksheets that hold rows back.
func (s *surveyor) askAboutTexts() {
	choices := []profile.Choice{{Value: profile.Heed, Label: "与记录有关，相关行不上报"}, {Value: profile.Ignore, Label: "与记录无关，忽略"}}
	texts := slices.Concat(s.file.meaning.Obstacles, s.Profile.Ignore)
	slices.Sort(texts)
	for _, text := range slices.Compact(texts) {
		q := profile.Question{ID: "text:" + text, Topic: profile.AboutText, Subject: text, Choices: choices, Answer: profile.Heed}
		if slices.Contains(s.Profile.Ignore, text) {
			q.Answer, q.Confirmed = profile.Ignore, slices.Contains(s.confirmed.Ignore, text)
		}
		s.ask(q)
	}
}

// roleLabels name the fields that some kinds of file recognise by no Chinese header.
var roleLabels = map[string]string{"revision": "版本号"}

func rolesOf(kind *schema.Kind) []profile.Choice {
	roles := []profile.Choice{{Value: profile.Descriptive, Label: "仅作说明，不读取"}, {Value: profile.Watched, Label: "逐项确认其内容"}, {Value: profile.Auto, Label: "自动识别"}}
	for i := range kind.Columns {
		if c := &kind.Columns[i]; c.Field != schema.Dropped {
			roles = append(roles, profile.Choice{Value: c.Field, Label: cmp.Or(roleLabels[c.Field], c.Chinese())})
		}
	}
	if carriesContacts(kind) {
		roles = append(roles, profile.Choice{Value: nameRole, Label: "姓名"}, profile.Choice{Value: phoneRole, Label: "联系电话"})
	}
	return roles
}

// termsOf lists the terms to which a sender may map its own word in a field. nil allows any value of that field.
func termsOf(m *mapping.Meaning, field string) (choices []profile.Choice) {
	add := func(value, label string) { choices = append(choices, profile.Choice{Value: value, Label: label}) }
	switch field {
	case "outcome", "status", "channel":
		for _, term := range slices.Sorted(maps.Keys(parse.ValueWords[field])) {
			words := parse.ValueWords[field][term]
			add(term, words[slices.IndexFunc(words, func(word string) bool { return !celltext.IsASCII(word) })])
		}
		if m.Kind.Tested() {
			add(profile.Omit, "不上报")
		}
	case "test", "order":
		add("nucleic_acid", "新冠核酸")
		add("gene", "新冠核酸的一个基因")
		add("ct", "新冠核酸的 Ct 值")
		add("control", "内标")
		add("other", "其他项目，不上报")
		for _, t := range m.Lexicon.Published.All {
			add(t.Disease+"/"+t.ID, t.Called[1]+" "+t.Name["zh"])
		}
	case "product":
		add("covid", "新冠疫苗")
		add("other", "不是疫苗，不上报")
		for _, p := range cmp.Or(m.Lexicon.Catalogue, new(schedule.Catalogue)).Products() {
			if p.ID != schedule.Covid {
				add(p.ID, p.Name.ZH)
			}
		}
	}
	return choices
}
