package hints

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/lazyregexp"
)

// LaterResult is the header of a second column of results.
var LaterResult = lazyregexp.New(`(?i)(?:复[检核查测]|[更修]正后?|最终|确[认证])(?:检测)?结[果论]|\b(?:retest|repeat|corrected|final|confirmatory)[ _]result`)

// IsSecondResult reports whether a column that is not read as the outcome states an outcome too.
// No profile or option keeps such a column from contradicting a negative.
func IsSecondResult(m *mapping.Meaning, header string) bool {
	if !m.Kind.Tested() {
		return false
	}
	isResult, known := m.SecondResults[header]
	if known {
		return isResult
	}
	isResult = m.BuiltinField(header) == "outcome"
	if !isResult && LaterResult.MatchString(header) {
		isResult = !m.Lexicon.Test(header).IsForeign() && !mapping.ElsewhereHeader.MatchString(celltext.Spaced(header))
	}
	if m.SecondResults == nil || len(m.SecondResults) > lexicon.MaxNames {
		m.SecondResults = map[string]bool{}
	}
	if len(header) <= lexicon.MaxNameBytes {
		m.SecondResults[strings.Clone(header)] = isResult
	}
	return isResult
}

// IsWaived reports whether the sender's profile exempts a cell from all checks. A second result is never exempt.
func IsWaived(m *mapping.Meaning, header, cell string) bool {
	return m.IsConfirmed(header, cell) && !IsSecondResult(m, header)
}
