package parse

import (
	"strconv"
	"strings"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

var (
	endingWords   = strings.NewReplacer("one", "1", "two", "2", "twice", "2", "three", "3", "four", "4", "five", "5", "间隔1天", "间隔24h", "间隔2天", "间隔48h", "双阴", "2次阴", "3天2检阴性", "2次阴间隔24h", "3天2检", "2次阴间隔24h")
	interval      = lazyregexp.New(`(?:且|每次|采样|时间)*间隔(?:至少|不少于|≥)?([0-9]{1,3})(?:小时|h)(?:以上)?|(?:atleast)?([0-9]{1,3})(?:hours|h)apart`)
	endingFillers = lazyregexp.New(`直[至到]|[至均为后的]|当[日天]|连续|新冠|核酸|检测|结果|完成|即?可|(?:解除(?:隔离|管控)?|解码|转绿?码|转绿)+$|until|after|consecutive|pcr|tests?|results?`)
	noCondition   = lazyregexp.New(`^(?:阴性?|negatives?|暂无|没有|无要求|不适用)$`)
	SomeDay       = lazyregexp.New(`^(?:[0-9]+[-/.年月][-/.:年月日号时点分 0-9]+|待定|未定|不详|未知)$`)
	negatives     = lazyregexp.New(`^(?:([1-9]|10)次?(?:阴性?|negatives?)|阴性([1-9]|10)次)$`)
)

// ParseEnding parses "两次核酸阴性(间隔24小时)", "三天两检" and "until two negatives". It fails on any further condition, such as fourteen
// days as well, because dropping that condition would release the person too early.
func ParseEnding(s string) (count, hours string, ok bool) {
	s, hours = withoutIntervals(s)
	m := negatives.FindStringSubmatch(s)
	if m == nil {
		return "", "", false
	}
	return m[1] + m[2], hours, true
}

// withoutIntervals strips filler words and intervals between tests from a condition, and returns the longest interval.
func withoutIntervals(s string) (rest, hours string) {
	s = endingWords.Replace(strings.ReplaceAll(digitsOf(celltext.WordKey(s)), "、", ""))
	for _, m := range interval.FindAllStringSubmatch(s, -1) {
		RaiseTo(&hours, strings.TrimLeft(m[1]+m[2], "0"))
	}
	return endingFillers.ReplaceAllString(interval.ReplaceAllString(s, ""), ""), hours
}

func MayNameTests(cell string) bool { return strings.ContainsAny(cell, "阴检gG") }

// MayRequireMore reports whether a condition may require more than the row's numbers do. It is false only for text that is fully
// understood: no condition, or negatives without a count and at most hoursApart apart.
func MayRequireMore(words, hoursApart string) bool {
	rest, hours := withoutIntervals(words)
	raised := hoursApart
	RaiseTo(&raised, hours)
	return raised != hoursApart || !noCondition.MatchString(rest)
}

// RaiseTo stores number in a cell that is empty or has a smaller number. An unreadable cell may mean more, so it is kept.
func RaiseTo(cell *string, number string) {
	digits, err := Ordinal(*cell, nil)
	current, _ := strconv.Atoi(digits)
	if n, _ := strconv.Atoi(number); n > current && (err == nil || *cell == "" || celltext.IsNothing(*cell)) {
		*cell = number
	}
}

// unknownEnding rejects the text that SplitEnding could not parse.
func unknownEnding(string, *time.Location) (string, error) {
	return "", reject.Invalid("these words are not known as tests that end a restriction", "write 两次阴性, or 2次阴性(间隔24小时)")
}

// contactDay parses the date of a last contact as the end of that day.
func contactDay(s string, zone *time.Location) (string, error) {
	day, err := moment.ParseDay(s, zone)
	return day.AddDate(0, 0, 1).Format(time.RFC3339), err
}

var yesOrNo = Choice(ValueWords["yes_or_no"], nil, "是 or 否")
