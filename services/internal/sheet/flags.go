package sheet

import (
	"fmt"
	"regexp"
	"strings"
)

// flag is what the mark that a lab sets beside a value says of it. Of several, the later says more.
type flag uint8

const (
	flagNone flag = iota
	flagNormal
	flagUnknown
	flagAbnormal // which a Ct value is also for being high
	flagFinding
)

// The codes of HL7's table 0078, and what labs write in their place.
var (
	normalFlag   = regexp.MustCompile(`^(?:n|neg|nd|nr|normal|正常)$`)
	abnormalFlag = regexp.MustCompile(`^(?:aa?|h[hu]?|abn(?:ormal)?|high|critical|[↑*!]+|异常|偏?高|危急值?)$`)
	findingFlag  = regexp.MustCompile(`^(?:p|pos|det|r|[rw]r|i|ind|e|eqv?|[+±?]+|[阳陽])$`)
	// flagHeader heads such marks in a table.
	flagHeader = regexp.MustCompile(`^(?:(?:结果|异常|阴阳性?|高低)?(?:标[志记识]|提示)|flag|(?:abnormal|result) flags?)$`)
)

func (l *lexicon) flag(word string) flag {
	key := strings.ToLower(strings.TrimSpace(plain(word)))
	switch outcome, err := l.outcome(word); {
	case key == "" || isNothing(word):
		return flagNone
	case normalFlag.MatchString(key), outcome == "negative":
		return flagNormal
	case findingFlag.MatchString(key), err == nil:
		return flagFinding
	case abnormalFlag.MatchString(key):
		return flagAbnormal
	}
	return flagUnknown
}

// flagOf is the gravest in OBX-8. A text explains its code, where that is not known.
func (h *hl7Rows) flagOf(x *segment) (gravest flag) {
	if x.field(8) == "" {
		return flagNone
	}
	for repetition := range strings.SplitSeq(x.field(8), x.delims.repetition) {
		part := func(n int) flag { return h.lexicon.flag(x.delims.text(piece(repetition, x.delims.component, n))) }
		code, text := part(1), part(2)
		if code == flagNone || text != flagNone && text != flagUnknown && (code == flagUnknown || text > code) {
			code = text
		}
		gravest = max(gravest, code)
	}
	return gravest
}

// isFlagged reports whether OBX-8 keeps a negative of the tube back. It points out a flag that is not
// known beside a negative, and one that calls a finding normal.
func (h *hl7Rows) isFlagged(x *segment, ordered test) bool {
	f := h.flagOf(x)
	if f == flagNone {
		return false
	}
	if t, _ := h.lexicon.test(codedNames(x, 3)).under(ordered); t.class == control || t.isForeign() {
		return false
	}
	outcome, _ := h.lexicon.outcome(h.value(x))
	if (outcome == "negative" && f == flagUnknown || outcome == "positive" && f == flagNormal) && !h.asides.meaning.isIgnored(commentColumn) {
		h.summary.pointOut(func() string { return fmt.Sprintf("OBX-8 in line %d", x.line) })
	}
	return outcome == "negative" && f >= flagAbnormal || outcome == "" && f == flagFinding
}
