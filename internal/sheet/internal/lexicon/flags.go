package lexicon

import (
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// Flag is the meaning of a lab's abnormal flag beside a value. Of several flags, the constant listed later wins.
type Flag uint8

const (
	FlagNone Flag = iota
	FlagNormal
	FlagUnknown
	FlagAbnormal // may also mean only that a Ct value is high
	FlagFinding
)

// The codes of HL7's table 0078, and what labs write in their place.
var (
	normalFlag   = lazyregexp.New(`^(?:n|neg|nd|nr|normal|正常)$`)
	abnormalFlag = lazyregexp.New(`^(?:aa?|h[hu]?|abn(?:ormal)?|high|critical|[↑*!]+|异常|偏?高|危急值?)$`)
	findingFlag  = lazyregexp.New(`^(?:p|pos|det|r|[rw]r|i|ind|e|eqv?|[+±?]+|[阳陽])$`)
	// FlagHeader matches the header of a column of such flags.
	FlagHeader = lazyregexp.New(`^(?:(?:结果|异常|阴阳性?|高低)?(?:标[志记识]|提示)|flag|(?:abnormal|result) flags?)$`)
)

func (l *Lexicon) Flag(word string) Flag {
	key := strings.ToLower(strings.TrimSpace(celltext.Plain(word)))
	switch outcome, err := l.Outcome(word); {
	case key == "" || celltext.IsNothing(word):
		return FlagNone
	case normalFlag.MatchString(key), outcome == "negative":
		return FlagNormal
	case findingFlag.MatchString(key), err == nil:
		return FlagFinding
	case abnormalFlag.MatchString(key):
		return FlagAbnormal
	}
	return FlagUnknown
}
