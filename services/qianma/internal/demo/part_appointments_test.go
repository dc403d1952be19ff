package demo

import (
	"testing"
	"time"

	"qianma/internal/domain/moment"
)

func TestARepeatBeforeMidnightBooksNoSecondDay(t *testing.T) {
	w := &week{end: time.Date(2022, 9, 8, 23, 24, 0, 0, moment.Zone)}
	if first, again := w.slot(w.end), w.slot(w.end.Add(2*time.Minute)); !again.Equal(first) {
		t.Errorf("it books %s, and then %s", first, again)
	}
	if later := w.end.Add(time.Hour); !w.slot(later).After(later) {
		t.Error("a later run books a slot that is over")
	}
}
