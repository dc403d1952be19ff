package mapping

import (
	"strings"

	"qianma/services/internal/lazyregexp"
	"qianma/services/internal/sheet/internal/celltext"
	"qianma/services/internal/sheet/internal/lexicon"
)

// Builtin returns the meaning of the same kind without anything that the sender has said.
func (m *Meaning) Builtin() *Meaning {
	if m.builtin == nil {
		m.builtin, _ = New(m.Kind, nil) // only a mapping can be wrong
		m.builtin.Lexicon.Published = m.Lexicon.Published
		m.builtin.loose = m.builtin.looseWords()
	}
	return m.builtin
}

// BuiltinField returns the field that a header may mean without a profile, or "".
func (m *Meaning) BuiltinField(header string) string {
	builtin := m.Builtin()
	key := builtin.Key(header)
	column, known := builtin.Words[key]
	if !known {
		column, known = builtin.StandIns[key]
	}
	if !known {
		column, known = builtin.loose[LooseKey(key)]
	}
	if !known || column < 0 {
		return ""
	}
	return m.Kind.Columns[column].Field
}

// LaterResult is the header of a second column of results.
var LaterResult = lazyregexp.New(`(?i)(?:复[检核查测]|[更修]正后?|最终|确[认证])(?:检测)?结[果论]|\b(?:retest|repeat|corrected|final|confirmatory)[ _]result`)

// IsSecondResult reports whether a column that is not read as the outcome states an outcome too.
// No profile or option keeps such a column from contradicting a negative.
func (m *Meaning) IsSecondResult(header string) bool {
	if !m.Kind.Tested() {
		return false
	}
	is, known := m.secondResults[header]
	if known {
		return is
	}
	is = m.BuiltinField(header) == "outcome"
	if !is && LaterResult.MatchString(header) {
		is = !m.Lexicon.Test(header).IsForeign() && !ElsewhereHeader.MatchString(celltext.Spaced(header))
	}
	if m.secondResults == nil || len(m.secondResults) > lexicon.MaxNames {
		m.secondResults = map[string]bool{}
	}
	if len(header) <= lexicon.MaxNameBytes {
		m.secondResults[strings.Clone(header)] = is
	}
	return is
}
