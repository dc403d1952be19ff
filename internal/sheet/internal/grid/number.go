package grid

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"qianma/internal/sheet/lazyregexp"
)

// numberFormat is what a workbook's format says of a number, as far as it
// changes what people read: 46373 is a day, and 00123 has its zeros.
type numberFormat struct {
	time  bool
	clock bool  // a time of day is shown, also at midnight
	zeros uint8 // digits that are always shown
}

// show is a number of a workbook as a text that means the same. A spreadsheet
// keeps 15 digits: a longer number is shown as a power of ten, so that nobody
// takes it for whole.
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

// showTime is a day, a time of day or both, from the days that were counted.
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

// showISO is a time that a workbook keeps as ISO 8601. Programs differ in whether they
// write midnight, so it counts where the cell shows a time of day.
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

// builtinFormat is one that workbooks name by its number alone, as a Chinese Excel shows it.
func builtinFormat(id int) numberFormat {
	clock := id >= 18 && id <= 22 || id >= 32 && id <= 35 || id >= 45 && id <= 47 || id == 55 || id == 56
	return numberFormat{time: clock || id >= 14 && id <= 17 || id >= 27 && id <= 36 || id >= 50 && id <= 58, clock: clock}
}

// quotedFormat is what stands in a code as it is, or says a colour or a language. Of [h],
// hours beyond a day, the letter stays.
var quotedFormat = lazyregexp.New(`\[([hms])+\]|"[^"]*"|\[[^\]]*\]|\\.|_.|\*.`)

// formatOf reads the code of a number format, of which spreadsheets keep 255 characters.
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
