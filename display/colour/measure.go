package colour

import (
	"qianma/internal/domain/moment"
)

// Measure is what somebody is to do whom an office restricts for a cause.
type Measure struct {
	Order Text `json:"order"` // a clause: "five days in a centre, then three at home"
	// TestDays are numbered; day 1 is the one on which the restriction begins. The swab of a
	// day may be taken until the next of them begins.
	TestDays   []int `json:"test_days,omitempty"`
	HoursApart int   `json:"hours_apart,omitempty"` // at least, between two swabs that count
}

// Bounds of a measure.
const (
	maxTestDays = 32
	maxDay      = 366
	maxApart    = 14 * 24 // hours
)

// NextTest is the end of the day by which the next swab of a restriction is due, which may
// have passed; 0: none is before the restriction ends. Tests come newest sampled first.
func (m *Measure) NextTest(from, until, now int64, tests []Test) int64 {
	free, next := from, len(tests)-1 // from when on a swab counts, and the oldest that was not looked at
	for i, day := range m.TestDays {
		opens, closes := dayOf(from, day), until
		if i+1 < len(m.TestDays) {
			closes = min(closes, dayOf(from, m.TestDays[i+1]))
		}
		if opens >= until {
			return 0
		}
		for next >= 0 && tests[next].Sampled < max(opens, free) {
			next--
		}
		if next >= 0 && tests[next].Sampled < closes {
			free = tests[next].Sampled + int64(m.HoursApart)*hour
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
