package moment

import (
	"strconv"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// parseParts parses a date of three numbers, with an optional time of day and zone.
func parseParts(s string, zone *time.Location) (t time.Time, clock bool, err error) {
	date, rest := cutDate(s)
	year, month, day, err := splitDate(date)
	if err != nil {
		return t, false, err
	}
	c, ok := clockOf(rest)
	if !ok {
		return t, false, errUnreadable()
	}
	if c.zone != nil {
		zone = c.zone
	}
	t = time.Date(year, time.Month(month), day, c.hour%24, c.minute, c.second, 0, zone)
	dayExists := t.Day() == day && int(t.Month()) == month
	t = t.AddDate(0, 0, c.hour/24).Add(c.fraction)
	if !dayExists || !isPlausibleYear(t) {
		return t, false, problem.New(problem.Invalid, "no calendar has this day", example)
	}
	return t, c.given, nil
}

// cutDate splits s after the date: at a space or a T, or after the first eight digits of a longer number.
func cutDate(s string) (date, rest string) {
	if len(s) >= 12 && isNumber(s[:12]) && !strings.Contains(s[:12], ".") {
		return s[:8], s[8:]
	}
	i := strings.IndexAny(s, " Tt")
	if i < 0 {
		return s, ""
	}
	return s[:i], strings.TrimSpace(s[i+1:])
}

// splitDate splits a date into year, month and day. It fails if their order is ambiguous.
func splitDate(date string) (year, month, day int, err error) {
	if len(date) == 8 && isNumber(date) {
		date = date[:4] + "-" + date[4:6] + "-" + date[6:]
	}
	date = strings.TrimRight(date, "-")
	for _, sep := range []string{"-", "/", "."} {
		p := strings.Split(date, sep)
		if len(p) != 3 {
			continue
		}
		var n [3]int
		for i := range p {
			if n[i], err = strconv.Atoi(p[i]); err != nil || n[i] < 0 || len(p[i]) > 4 || p[i][0] == '+' {
				return 0, 0, 0, errUnreadable()
			}
		}
		switch {
		case len(p[0]) == 4:
			return n[0], n[1], n[2], nil
		case len(p[2]) == 4:
			return yearLast(n[0], n[1], n[2])
		}
		return 0, 0, 0, problem.New(problem.Invalid, "the year has two digits, so it may be any of three numbers", "write the year with four digits, like 2022-01-10")
	}
	return 0, 0, 0, errUnreadable()
}

// yearLast reads 17/12/2026 and 12/17/2026; 03/12/2026 may be either.
func yearLast(a, b, year int) (int, int, int, error) {
	switch {
	case a > 12 && b <= 12 || a == b:
		return year, b, a, nil
	case b > 12 && a <= 12:
		return year, a, b, nil
	case a > 12:
		return 0, 0, 0, problem.New(problem.Invalid, "no calendar has this day", example)
	}
	one, other := day(year, a, b), day(year, b, a)
	return 0, 0, 0, problem.New(problem.Invalid, "this may be "+one+" or "+other, "write the year first: "+one+", or "+other)
}

func day(year, month, d int) string {
	return time.Date(year, time.Month(month), d, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// clockTime is a time of day; given is false where there was none.
type clockTime struct {
	hour, minute, second int
	fraction             time.Duration
	zone                 *time.Location
	given                bool
}

// clockOf reads "7:31", "07:31:39.123", "AM 7:31", "7:31:39 PM +0800",
// "073139", "24:00" for the end of the day, and nothing at all.
func clockOf(s string) (c clockTime, ok bool) {
	s, meridiem := cutMeridiem(strings.ToUpper(s))
	s, c.zone, ok = cutZone(s)
	if s == "" || !ok {
		return c, ok && c.zone == nil && meridiem == ""
	}
	s, fraction, _ := strings.Cut(strings.Replace(s, ",", ".", 1), ".")
	if !strings.Contains(s, ":") && (len(s) == 4 || len(s) == 6) {
		s = s[:2] + ":" + s[2:4] + ":" + s[4:]
	}
	p := strings.Split(strings.TrimSuffix(s, ":"), ":")
	if len(p) > 3 || fraction != "" && (len(p) != 3 || !isNumber(fraction)) || len(p) == 1 && !strings.HasSuffix(s, ":") {
		return c, false
	}
	for i, at := range []*int{&c.hour, &c.minute, &c.second}[:len(p)] {
		n, err := strconv.Atoi(p[i])
		if err != nil || len(p[i]) > 2 || p[i][0] == '+' || p[i][0] == '-' || n > [3]int{24, 59, 59}[i] {
			return c, false
		}
		*at = n
	}
	c.fraction, c.given = fractionOf(fraction), true
	return c, c.applyMeridiem(meridiem) && (c.hour < 24 || c.minute+c.second == 0 && c.fraction == 0)
}

// cutMeridiem removes AM or PM from before or after a time of day.
func cutMeridiem(s string) (rest, meridiem string) {
	for _, meridiem := range []string{"AM", "PM", "A.M.", "P.M."} {
		if before, behind, ok := strings.Cut(s, meridiem); ok {
			return strings.TrimSpace(strings.TrimSpace(before) + " " + strings.TrimSpace(behind)), meridiem[:1]
		}
	}
	return s, ""
}

// applyMeridiem applies AM or PM to the hour. It accepts a redundant PM, as in 下午13:31.
func (c *clockTime) applyMeridiem(meridiem string) bool {
	switch {
	case meridiem == "P" && c.hour < 12:
		c.hour += 12
	case meridiem == "A" && c.hour == 12:
		c.hour = 0
	case meridiem == "A" && c.hour > 12:
		return false
	}
	return true
}

// cutZone takes the zone from the end of a time of day. CST is what machines
// in China call their own zone.
func cutZone(s string) (rest string, zone *time.Location, ok bool) {
	for _, name := range []string{"UTC", "GMT"} {
		if before, offset, found := strings.Cut(s, name); found {
			if offset == "" {
				return strings.TrimSpace(before), time.UTC, true
			}
			s = before + offset
		}
	}
	switch {
	case strings.HasSuffix(s, "Z"):
		return strings.TrimSpace(s[:len(s)-1]), time.UTC, true
	case strings.HasSuffix(s, "CST"):
		return strings.TrimSpace(s[:len(s)-3]), Zone, true
	}
	i := strings.LastIndexAny(s, "+-")
	if i < 0 {
		return s, nil, true
	}
	offset := strings.Replace(s[i+1:], ":", "", 1)
	if len(offset) <= 2 {
		offset += "00"
	}
	n, err := strconv.Atoi(offset)
	if err != nil || len(offset) < 3 || len(offset) > 4 || n/100 > 14 || n%100 > 59 {
		return s, nil, false
	}
	seconds := n/100*3600 + n%100*60
	if s[i] == '-' {
		seconds = -seconds
	}
	return strings.TrimSpace(s[:i]), time.FixedZone("", seconds), true
}

var months = []string{"jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"}

// numericMonth converts a date with an English month name to numeric form: "Thu Dec 17 07:31:39 CST 2026" to "2026-12-17 07:31:39
// CST". Text without such a name is returned unchanged. It returns false if the words do not form a date.
func numericMonth(s string) (string, bool) {
	if !hasMonthName(s) {
		return s, true
	}
	if i := strings.IndexByte(s, '('); i > 0 { // JavaScript appends the zone's name in brackets
		s = s[:i]
	}
	var year, month, day string
	var rest []string
	for i, word := range strings.FieldsFunc(s, func(r rune) bool { return r == ' ' || r == ',' }) {
		if date := strings.Split(word, "-"); len(date) == 3 && hasMonthName(date[1]) { // 17-Dec-2026
			day, month, year = date[0], monthOf(date[1]), date[2]
			continue
		}
		m := monthOf(word)
		switch {
		case m != "" && month == "":
			month = m
		case i == 0 && len(word) >= 3 && !isNumber(word): // the day of the week
		case len(word) == 4 && isNumber(word) && year == "":
			year = word
		case len(word) <= 2 && isNumber(word) && day == "":
			day = word
		default:
			rest = append(rest, word)
		}
	}
	if len(year) != 4 || month == "" || day == "" {
		return "", false
	}
	return year + "-" + month + "-" + day + " " + strings.Join(rest, " "), true
}

// hasMonthName reports whether s contains the three-letter English name of a month.
func hasMonthName(s string) bool {
	s = strings.ToLower(s)
	for _, m := range months {
		if strings.Contains(s, m) {
			return true
		}
	}
	return false
}

// monthOf is the number of a month's name, or "".
func monthOf(word string) string {
	if len(word) < 3 {
		return ""
	}
	for i, m := range months {
		if strings.EqualFold(word[:3], m) {
			return strconv.Itoa(i + 1)
		}
	}
	return ""
}
