package drive

import (
	"testing"
	"time"
)

func TestAShedCodeIsTimedAndNotAskedAgain(t *testing.T) {
	d := &Driver{cfg: Config{KeepRefused: true, Tries: 5, Patience: time.Minute}, start: time.Now()}
	op := &Op{Kind: Display, Outcome: Refused, Code: "overloaded", Tries: 1, Intended: time.Second, Ended: 2 * time.Second}
	if _, again := d.again(op); again {
		t.Error("a phone with a saved code asks again at once")
	}
	tally := NewTally()
	if tally.ended(op, true, time.Minute); tally.OK != 0 || tally.Refused != 1 || tally.Response.Summary().Count != 1 {
		t.Errorf("%d served, %d refused, %d timed", tally.OK, tally.Refused, tally.Response.Summary().Count)
	}
}

func TestAnOldCodeIsNotDoneInItsSecond(t *testing.T) {
	s := new(Stream)
	for at, old := range [][]bool{{true, true, false}, {false}} {
		for _, stale := range old {
			op := &Op{Kind: Display, View: View{Stale: stale}}
			s.answered(op)
			s.Units.Count(op)
		}
		if got := s.second(at, 0); got.Done != 1 || got.Served != 1 {
			t.Errorf("second %d: %v done, %v served", at, got.Done, got.Served)
		}
	}
}
