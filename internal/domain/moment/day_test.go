package moment

import (
	"testing"
	"time"
)

func TestDayAgreesWithTheCalendar(t *testing.T) {
	for n := -800; n < 30_000; n += 7 {
		midnight := time.Date(1970, time.January, 1+n, 0, 0, 0, 0, Zone)
		day, start := Day(n), midnight.UnixMilli()
		if day.Start() != start || day.String() != midnight.Format(time.DateOnly) {
			t.Fatalf("day %d is %s and starts at %d, want %v", n, day, day.Start(), midnight)
		}
		if before, after := DayOf(start-1), DayOf(start); before != day-1 || after != day {
			t.Fatalf("%v lies between %s and %s", midnight, before, after)
		}
	}
}
