package hours

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// clock captures the part of the day, the hour, the minutes in two spellings, and am or pm.
const clock = `(次日(?:凌晨)?|凌晨|早[上晨]?|上午|中午|下午|傍晚|晚[上间]?|夜间)?[\s:]*(\d{1,2})\s*(?:[:∶]+\s*(\d\d)(?::00)?|[点时](?:(\d\d?分|\d\d|半))?)?\s*([ap]m)?`

// The numeral 一 is often typed for a dash.
var timeRange = regexp.MustCompile(`^` + clock + `\s*(?:` + dash + `|一+)\s*` + clock)

// clockSign tells a span from dates such as "11-15".
var clockSign = regexp.MustCompile(`\d\s*(?:[:∶点时]|[ap]m)`)

const hour = 60

// clockText is one time of day as it was written: the five captures of clock.
type clockText struct {
	prefix  string // a part of the day, such as 下午
	hours   string
	minutes string // such as "30", "30分" or "半"
	suffix  string // "am" or "pm"
}

func clockTextOf(m []string) clockText {
	return clockText{prefix: m[0], hours: m[1], minutes: m[2] + m[3], suffix: m[4]}
}

// part returns the stated part of the day, or "".
func (c clockText) part() string { return cmp.Or(c.prefix, c.suffix) }

func (c clockText) hasLeadingZero() bool { return c.hours[0] == '0' }

func (c clockText) isNextDay() bool { return strings.HasPrefix(c.prefix, "次日") }

func isEvening(part string) bool { return strings.ContainsAny(part, "晚夜") }

// spanOf reads the captures of timeRange. It returns false for an invalid or ambiguous span.
func spanOf(m []string) (s span, ok bool) {
	from, to := clockTextOf(m[:5]), clockTextOf(m[5:])
	s = span{from.minuteIn(from.part()), to.minuteIn(cmp.Or(to.part(), from.part()))}
	if isEvening(from.part()) && s.from == from.minuteIn("") { // "夜间0:00-6:00" uses the 24-hour clock
		s.to = to.minuteIn(to.part())
	}
	switch {
	case s.from < 0, s.from >= day, s.to < 0, from.isNextDay(), isAmbiguous(s, from, to):
		return s, false
	case to.isNextDay(), isOvernight(s, to):
		s.to += day
	case s.to == day-1:
		s.to = day
	}
	return s, s.from < s.to && s.to-s.from <= day
}

// isAmbiguous reports whether the text may mean another span than s.
func isAmbiguous(s span, from, to clockText) bool {
	if from.part() == "" {
		smallHours := s.from >= hour && s.from < 5*hour
		if smallHours && len(from.hours) == 1 {
			return true // "2:30-5:30" may be the afternoon
		}
		if to.part() == "pm" && s.to-s.from > 12*hour {
			return true // "6-9pm" may be the evening
		}
	}
	// "晚上7点-08:00" may end in the morning.
	onlyEndPadded := to.hasLeadingZero() && !from.hasLeadingZero()
	withinEvening := s.from >= 16*hour && s.from < s.to
	endInheritsPart := s.to != to.minuteIn(to.part())
	return onlyEndPadded && withinEvening && endInheritsPart
}

// isOvernight reports whether s ends before it begins because it passes midnight.
func isOvernight(s span, to clockText) bool {
	switch {
	case s.to >= s.from:
		return false
	case s.to == 0, to.part() == "凌晨":
		return true
	case s.from >= 18*hour && s.to <= 8*hour:
		return true
	}
	return to.hasLeadingZero() && s.to+12*hour < s.from // "17:00-01:00" cannot end in the afternoon
}

// minuteIn returns the minutes since midnight, reading c in the given part of the day. It returns -1 for an invalid time.
func (c clockText) minuteIn(part string) int {
	h, _ := strconv.Atoi(c.hours)
	minute, _ := strconv.Atoi(strings.TrimSuffix(c.minutes, "分"))
	if c.minutes == "半" {
		minute = 30
	}
	afterMidnight := strings.HasSuffix(c.prefix, "凌晨") || c.suffix == "am"
	switch {
	case countsFromNoon(h, part):
		h += 12
	case h == 12 && afterMidnight:
		h = 0
	}
	if minute >= hour || h*hour+minute > day {
		return -1
	}
	return h*hour + minute
}

// countsFromNoon reports whether hour h means h+12 in the given part of the day.
func countsFromNoon(h int, part string) bool {
	switch {
	case isEvening(part):
		return h >= 5 && h <= 12
	case part == "下午", part == "pm":
		return h < 12
	case part == "中午":
		return h < 6
	}
	return false
}
