package schedule

import (
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// Day is a day of the calendar, counted from 1970-01-01.
type Day int32

const secondsOfDay = 24 * 60 * 60

// DayOf returns the date of t in t's own time zone.
func DayOf(t time.Time) Day {
	y, m, d := t.Date()
	return Day(time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / secondsOfDay)
}

// BirthDateIn returns the birth date in the normalized number of a document, if its kind has one.
func BirthDateIn(kind, number string) (Day, bool) {
	hasBirthDate := kind == "resident" || kind == "residence_permit" || kind == "foreign_permanent"
	if len(number) != 18 || !hasBirthDate {
		return 0, false
	}
	t, err := time.Parse("20060102", number[6:14])
	return DayOf(t), err == nil
}

func (d Day) time() time.Time { return time.Unix(int64(d)*secondsOfDay, 0).UTC() }

func (d Day) String() string { return d.time().Format(time.DateOnly) }

// MarshalText writes 2024-09-01.
func (d Day) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads what MarshalText writes. Its error does not quote the text.
func (d *Day) UnmarshalText(text []byte) error {
	t, err := time.Parse(time.DateOnly, string(text))
	if err != nil {
		return errNoDay
	}
	*d = DayOf(t)
	return nil
}

// Add returns the day a span later. Months are added first. If the resulting month lacks the day, the first
// of the next month is used: a month after 31 January is 1 March.
func (d Day) Add(s Span) Day { return d.add(s, 1) }

// after is like Day.Add, but with f.MonthEnd a day that the month lacks becomes the month's last day.
func (f *File) after(d Day, s Span) Day {
	if f.MonthEnd {
		return d.add(s, 0)
	}
	return d.Add(s)
}

func (d Day) add(s Span, pastEnd int) Day {
	if s.months == 0 {
		return d + Day(s.days)
	}
	y, m, day := d.time().Date()
	t := time.Date(y, m+time.Month(s.months), day, 0, 0, 0, 0, time.UTC)
	if t.Day() != day {
		t = t.AddDate(0, 0, pastEnd-t.Day())
	}
	return DayOf(t) + Day(s.days)
}

// Span is an age or an interval: "8m", "16m+4w", "19y-4d". The zero value means unset.
type Span struct {
	months, days int
	text         string
}

var (
	spanForm = regexp.MustCompile(`^[0-9]{1,3}[ymwd](?:[+-][0-9]{1,3}[ymwd]){0,3}$`)
	spanTerm = regexp.MustCompile(`([+-]?[0-9]+)([ymwd])`)
)

// Years returns a span of n years.
func Years(n int) Span { return Span{months: 12 * n, text: strconv.Itoa(n) + "y"} }

// IsZero reports whether the span is unset.
func (s Span) IsZero() bool { return s.text == "" }

func (s Span) or(other Span) Span {
	if s.IsZero() {
		return other
	}
	return s
}

// MarshalText writes the span as it was read.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.text), nil }

// UnmarshalText reads a span.
func (s *Span) UnmarshalText(text []byte) error {
	*s = Span{text: string(text)}
	if spanForm.Match(text) {
		for _, term := range spanTerm.FindAllStringSubmatch(s.text, -1) {
			n, _ := strconv.Atoi(term[1]) // at most three digits
			s.months += n * map[string]int{"y": 12, "m": 1}[term[2]]
			s.days += n * map[string]int{"w": 7, "d": 1}[term[2]]
		}
		if Day(0).Add(*s) >= 0 {
			return nil
		}
	}
	return fmt.Errorf("%.24q is no span such as 28d, 4w, 8m, 6y or 16m+4w", text)
}
