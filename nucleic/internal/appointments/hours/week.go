// Package hours reads opening hours as people write them.
//
// It reads a few shapes of known words, and refuses every other text: hours that
// were not understood never count as open. It knows no holidays.
package hours

import (
	"fmt"
	"slices"
	"time"

	"qianma/internal/domain/moment"
)

// Lengths in minutes.
const (
	day  = 24 * 60
	week = 7 * day
)

// Week lists the times at which a place alternately opens and closes, ascending, in minutes since Monday 00:00
// in China. For example, {480, 720} is open only on Monday from 08:00 to 12:00. The empty Week is never open.
type Week []uint32

func minuteOf(t time.Time) uint32 {
	t = t.In(moment.Zone)
	daysSinceMonday := (int(t.Weekday()) + 6) % 7
	return uint32(daysSinceMonday*day + t.Hour()*60 + t.Minute())
}

// At reports whether the place is open, and when that changes; the zero time if never.
func (w Week) At(t time.Time) (open bool, until time.Time) {
	now := minuteOf(t)
	passed, _ := slices.BinarySearch(w, now+1)
	open = passed%2 == 1
	if len(w) < 2 || w[1]-w[0] == week {
		return open, time.Time{}
	}
	next := week + w[0]
	if passed < len(w) {
		next = w[passed]
	}
	if open && next == week && w[0] == 0 { // through Sunday night
		next += w[1]
	}
	return open, t.Truncate(time.Minute).Add(time.Duration(next-now) * time.Minute)
}

// Covers reports whether the place is open for all of a period.
func (w Week) Covers(from time.Time, length time.Duration) bool {
	open, until := w.At(from)
	return open && (until.IsZero() || !until.Before(from.Add(length)))
}

// On lists the hours of a day, as "08:30-12:00".
func (w Week) On(t time.Time) (spans []string) {
	midnight := minuteOf(t) / day * day
	for i := 0; i+1 < len(w); i += 2 {
		if from, to := max(w[i], midnight), min(w[i+1], midnight+day); from < to {
			spans = append(spans, fmt.Sprintf("%02d:%02d-%02d:%02d", (from-midnight)/60, from%60, (to-midnight)/60, to%60))
		}
	}
	return spans
}

// span is minutes after a day's midnight. It may end on the next day.
type span struct{ from, to int }

// weekOf marks every open minute, and returns the minutes at which the place opens or closes.
func weekOf(days *[7][]span) (w Week) {
	var open [week + 1]bool
	for d, spans := range days {
		for _, s := range spans {
			for m := s.from; m < s.to; m++ {
				open[(d*day+m)%week] = true
			}
		}
	}
	for m := range open {
		wasOpen := len(w)%2 == 1
		if open[m] != wasOpen {
			w = append(w, uint32(m))
		}
	}
	return w
}
