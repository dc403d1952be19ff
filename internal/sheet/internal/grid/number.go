package grid

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"qianma/internal/sheet/lazyregexp"
)

// numberFormat has the parts of a number format that change a cell's meaning: 46373 may be a date, and 00123 keeps its
// zeros.
type numberFormat struct {
	time  bool
	clock bool  // a time of day is shown, also at midnight
	zeros uint8 // the minimum number of digits shown
}

// show formats a workbook's number as equivalent text. A spreadsheet keeps only 15 digits, so a longer number is shown in
// scientific notation and cannot be mistaken for an exact one.
func (f numberFormat) show(v float64, from1904 bool) string {
	switch {
	case f.time:
		return f.showTime(v, from1904)
	case v != math.Trunc(v):
		return strconv.FormatFloat(v, 'g', 15, 64)
	case math.Abs(v) >= 1e15:
		return strconv.FormatFloat(v, 'E', 14, 64)
	}
	s := strconv.FormatFloat(v, 'f', 0, 64)
	if n := int(f.zeros) - len(s); n > 0 && v >= 0 {
		s = strings.Repeat("0", n) + s
	}
	return s
}

// showTime formats a serial day number as a date, a time of day or both.
func (f numberFormat) showTime(days float64, from1904 bool) string {
	const day, lastDay = 86400e3, 2958465 // in the year 9999
	if !(days >= 0 && days <= lastDay) {
		return strconv.FormatFloat(days, 'g', -1, 64)
	}
	ms := int64(math.Round(days * day))
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if from1904 {
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	t := time.UnixMilli(epoch.UnixMilli() + ms).UTC()
	switch {
	case ms < day:
		return t.Format(time.TimeOnly)
	case ms == day && f.clock:
		return "24:00:00"
	case ms%day == 0 && !f.clock:
		return t.Format(time.DateOnly)
	}
	return t.Format("2006-01-02 15:04:05.999")
}

// showISO formats a time that a workbook stores as ISO 8601. Programs differ in whether they write midnight, so midnight is
// kept only if the cell's format shows a time of day.
func showISO(value string, clock bool) string {
	day, rest, _ := strings.Cut(value, "T")
	switch {
	case len(day) != len(time.DateOnly) || day[4] != '-':
	case day == "1899-12-30" || day == "1899-12-31" || day == "1904-01-01": // a time of day alone
		return cmp.Or(rest, "00:00:00")
	case strings.Trim(rest, "0:.") != "":
	case clock:
		return day + " 00:00:00"
	default:
		return day
	}
	return value
}

// builtinFormat returns the built-in number format with an ID, as a Chinese Excel shows it.
func builtinFormat(id int) numberFormat {
	clock := id >= 18 && id <= 22 || id >= 32 && id <= 35 || id >= 45 && id <= 47 || id == 55 || id == 56
	return numberFormat{time: clock || id >= 14 && id <= 17 || id >= 27 && id <= 36 || id >= 50 && id <= 58, clock: clock}
}

// quotedFormat matches the literals, colours and locales in a format code. For [h], elapsed hours, it captures the letter.
var quotedFormat = lazyregexp.New(`\[([hms])+\]|"[^"]*"|\[[^\]]*\]|\\.|_.|\*.`)

// formatOf parses a number format code. Spreadsheets keep at most 255 characters of a code.
func formatOf(code string) numberFormat {
	code = quotedFormat.ReplaceAllString(strings.ToLower(code[:min(len(code), 1<<10)]), "$1")
	code, _, _ = strings.Cut(code, ";")
	if strings.ContainsAny(code, "ymdhs") {
		return numberFormat{time: true, clock: strings.ContainsAny(code, "hs")}
	}
	if strings.Trim(code, "0") == "" {
		return numberFormat{zeros: uint8(min(len(code), math.MaxUint8))}
	}
	return numberFormat{}
}
