package moment

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// Zone is China Standard Time, which has no daylight saving.
var Zone = time.FixedZone("CST", 8*3600)

// Parse parses a time. A date without a time of day is an error.
func Parse(text string, zone *time.Location) (time.Time, error) {
	if t, ok := parseUsualForm(text, zone); ok {
		return t, nil
	}
	t, clock, err := read(text, zone)
	if err == nil && !clock {
		return time.Time{}, problem.New(problem.Invalid, "this is a day without a time of day", "write the time too, as in 2022-01-10 08:30")
	}
	return t, err
}

// ParseDay parses a date, and returns its midnight in zone. Any time of day is dropped.
func ParseDay(text string, zone *time.Location) (time.Time, error) {
	if t, err := time.ParseInLocation(time.DateOnly, text, zone); err == nil && isPlausibleYear(t) {
		return t, nil
	}
	t, _, err := read(text, zone)
	if err != nil {
		return time.Time{}, err
	}
	if endOfDay.MatchString(fold(text)) {
		t = t.Add(-time.Second)
	}
	year, month, day := t.In(zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, zone), nil
}

// endOfDay matches hour 24, which belongs to the day that it ends.
var endOfDay = regexp.MustCompile(`[ Tt]24(:|00)|^[12][0-9]{7}24(00){1,2}$`)

// parseUsualForm reads the one form that most files have, "2022-01-10 08:30:00".
func parseUsualForm(s string, zone *time.Location) (time.Time, bool) {
	if len(s) != len(time.DateTime) || s[10] != ' ' {
		return time.Time{}, false
	}
	t, err := time.ParseInLocation(time.DateTime, s, zone)
	return t, err == nil && isPlausibleYear(t)
}

// isPlausibleYear reports whether the year is plausible. Outside this range, a number is not a date.
func isPlausibleYear(t time.Time) bool { return t.Year() >= 1900 && t.Year() < 2200 }

func read(text string, zone *time.Location) (t time.Time, clock bool, err error) {
	s := fold(text)
	if s == "" {
		return t, false, problem.New(problem.Invalid, "there is no time", example)
	}
	if isNumber(s) {
		return parseNumeric(s, zone)
	}
	if s, ok := numericMonth(s); ok {
		return parseParts(s, zone)
	}
	return t, false, errUnreadable()
}

const example = "write it like 2022-01-10 08:30:00"

func errUnreadable() error {
	return problem.New(problem.Invalid, "this is not a time that can be read", example)
}

// folds maps Chinese units and special punctuation to their ASCII equivalents.
var folds = strings.NewReplacer("年", "-", "月", "-", "日", " ", "号", " ", "时", ":", "點", ":", "点", ":", "分", ":", "秒", " ",
	"—", "-", "–", "-", "上午", " AM ", "下午", " PM ", "\u00a0", " ", "\u3000", " ", "\u202f", " ", "\t", " ", "\ufeff", "")

// weekday matches a Chinese weekday, which is redundant beside a date.
var weekday = regexp.MustCompile(`(星期|礼拜|周)[一二三四五六日天]`)

// fold brings full-width signs, Chinese units and blanks to their plain form.
func fold(s string) string {
	if !isASCII(s) {
		s = strings.Map(func(r rune) rune {
			if r >= '！' && r <= '～' {
				r -= '！' - '!'
			}
			return r
		}, s)
		s = folds.Replace(weekday.ReplaceAllString(s, " "))
	}
	return strings.Join(strings.Fields(strings.Trim(s, "'\" ")), " ")
}

func isASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= 0x80 || s[i] == '\t' {
			return false
		}
	}
	return true
}

func isNumber(s string) bool {
	dots := 0
	for i := range len(s) {
		switch {
		case s[i] == '.' && i > 0 && i < len(s)-1:
			dots++
		case s[i] < '0' || s[i] > '9':
			return false
		}
	}
	return dots <= 1
}

// compact are the forms that are nothing but digits.
var compact = map[int]string{8: "20060102", 12: "200601021504", 14: "20060102150405"}

// parseNumeric parses a numeric text: 20261217073139, Unix seconds or milliseconds, or a spreadsheet's serial day number.
func parseNumeric(s string, zone *time.Location) (t time.Time, clock bool, err error) {
	whole, fraction, _ := strings.Cut(s, ".")
	if len(whole) == 17 && fraction == "" { // with milliseconds
		whole, fraction = whole[:14], whole[14:]
	}
	switch layout := compact[len(whole)]; {
	case len(whole) == 5:
		return parseSerial(s, zone)
	case layout != "" && len(whole) > 8 && whole[8:10] == "24":
		return parseParts(s, zone)
	case layout != "" && (fraction == "" || len(whole) == 14):
		t, err := time.ParseInLocation(layout, whole, zone)
		if err != nil || !isPlausibleYear(t) {
			return t, false, errUnreadable()
		}
		return t.Add(fractionOf(fraction)), len(whole) > 8, nil
	case len(whole) == 10 || len(whole) == 13 && fraction == "":
		return parseUnix(whole, fraction, zone)
	}
	return t, false, errUnreadable()
}

// parseUnix parses Unix seconds or milliseconds. It rejects ten digits that are also a valid date and hour, which cannot happen
// while Unix seconds begin with 17 or 18.
func parseUnix(whole, fraction string, zone *time.Location) (time.Time, bool, error) {
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return time.Time{}, false, errUnreadable()
	}
	t := time.UnixMilli(n).In(zone)
	if len(whole) == 10 {
		if t, err := time.Parse("2006010215", whole); err == nil && isPlausibleYear(t) {
			return t, false, problem.New(problem.Invalid, "these ten digits are a day and an hour, or seconds since 1970", example)
		}
		t = time.Unix(n, 0).Add(fractionOf(fraction)).In(zone)
	}
	if !isPlausibleYear(t) {
		return t, false, errUnreadable()
	}
	return t, true, nil
}

// fractionOf reads the digits behind a second's decimal point.
func fractionOf(digits string) time.Duration {
	if digits == "" {
		return 0
	}
	f, err := strconv.ParseFloat("0."+digits, 64)
	if err != nil {
		return 0
	}
	return time.Duration(math.Round(f*1e6)) * time.Microsecond
}

// The accepted range of a spreadsheet's serial day numbers, 1990 to 2099. No fact has a date outside it.
const serialMin, serialMax = 32874, 73050

// parseSerial reads a spreadsheet's date: days since 1899-12-30, and a fraction.
func parseSerial(s string, zone *time.Location) (t time.Time, clock bool, err error) {
	days, err := strconv.ParseFloat(s, 64)
	if err != nil || days < serialMin || days > serialMax {
		return t, false, errUnreadable()
	}
	whole, part := math.Modf(days)
	ms := math.Round(part * 86400e3)
	t = time.Date(1899, 12, 30+int(whole), 0, 0, 0, 0, zone)
	return t.Add(time.Duration(ms) * time.Millisecond), strings.Contains(s, "."), nil
}
