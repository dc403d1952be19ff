package hints

import (
	"slices"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
)

// MentionsDisease reports whether a text speaks of a published disease, other than in the name of a place or a season.
func MentionsDisease(m *mapping.Meaning, text string) bool {
	p := m.Sought
	if p == nil || len(p.All) == 0 || strings.Trim(text, "0123456789-:/. TX") == "" {
		return false
	}
	found, known := m.Mentioning[text]
	if known {
		return found
	}
	s := lexicon.Namesakes.ReplaceAllString(lexicon.WithoutSetting(strings.ToLower(celltext.Plain(text))), " ")
	pathogens := lexicon.PathogensIn(s)
	found = slices.ContainsFunc(p.All, func(t *lexicon.PublishedTest) bool {
		return slices.ContainsFunc(t.Called, func(name string) bool {
			return strings.Contains(s, strings.ToLower(name)) && lexicon.SpeaksOfName(s, name)
		}) ||
			slices.ContainsFunc(pathogens, func(name string) bool { return slices.Contains(t.Pathogens, name) })
	})
	if m.Mentioning == nil || len(m.Mentioning) > lexicon.MaxNames {
		m.Mentioning = map[string]bool{}
	}
	if len(text) <= lexicon.MaxNameBytes {
		m.Mentioning[strings.Clone(text)] = found
	}
	return found
}

// NoteMention looks for a published disease in a text that heads rows: a title, or the name of a worksheet.
func NoteMention(m *mapping.Meaning, text string, place func() string) {
	if !MentionsDisease(m, text) || m.IsSilenced(text) {
		return
	}
	saysWhoWasTested := lexicon.NamesVirus(text) && lexicon.ReasonWords.MatchString(text) // as in 流感样病例新冠核酸检测结果
	if !celltext.IsRemark(text) && !saysWhoWasTested {
		m.Mention = place()
	}
}
