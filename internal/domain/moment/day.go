package moment

import "time"

// Day is a calendar day in China, counted from 1970-01-01. Adding 1 gives the next day.
type Day int64

const (
	dayMillis  = int64(24 * time.Hour / time.Millisecond)
	zoneMillis = int64(8 * time.Hour / time.Millisecond)
)

// DayOf returns the day that contains a time in Unix milliseconds.
func DayOf(at int64) Day {
	day := Day((at + zoneMillis) / dayMillis)
	if day.Start() > at { // before 1970, division rounds up
		day--
	}
	return day
}

// Start returns the midnight that begins the day, in Unix milliseconds.
func (d Day) Start() int64 { return int64(d)*dayMillis - zoneMillis }

// String formats the day as 2006-01-02.
func (d Day) String() string { return time.UnixMilli(d.Start()).In(Zone).Format(time.DateOnly) }
