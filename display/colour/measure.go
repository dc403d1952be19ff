package colour

import (
	"qianma/internal/domain/moment"
)

// Measure is what a person must do who is restricted for a given cause.
type Measure struct {
	Order Text `json:"order"` // a clause: "five days in a centre, then three at home"
	// TestDays lists the days on which a test is due. The restriction begins on day 1. A day's swab may be
	// taken late, until the next test day begins.
	TestDays   []int `json:"test_days,omitempty"`
	HoursApart int   `json:"hours_apart,omitempty"` // the minimum between two swabs that count
}

// Bounds of a measure.
const (
	maxTestDays = 32
	maxDay      = 366
	maxApart    = 14 * 24 // hours
)

// NextTest returns the end of the day on which a restriction's next swab is due, which may be in the past. It returns 0
// if no swab is due before the restriction ends. tests must be sorted newest first.
func (m *Measure) NextTest(from, until, now int64, tests []Test) int64 {
	countsFrom, next := from, len(tests)-1 // next is the index of the oldest test not yet examined
	for i, day := range m.TestDays {
		opens, closes := dayOf(from, day), until
		if i+1 < len(m.TestDays) {
			closes = min(closes, dayOf(from, m.TestDays[i+1]))
		}
		if opens >= until {
			return 0
		}
		for next >= 0 && tests[next].Sampled < max(opens, countsFrom) {
			next--
		}
		if next >= 0 && tests[next].Sampled < closes {
			countsFrom = tests[next].Sampled + int64(m.HoursApart)*hour
			continue
		}
		if now < closes {
			return min(dayOf(from, day+1), until)
		}
	}
	return 0
}

// dayOf returns when a numbered day begins. Day 1 contains from.
func dayOf(from int64, day int) int64 { return (moment.DayOf(from) + moment.Day(day-1)).Start() }
