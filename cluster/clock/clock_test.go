package clock

import (
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
)

var start = time.Date(2022, 1, 5, 7, 30, 0, 0, time.UTC)

func TestReal(t *testing.T) {
	before := Real.Now()
	if at := <-Real.After(time.Microsecond); at.Before(before) {
		t.Fatal("the machine's clock goes backwards")
	}
}

// TestElapsedIsNeverNever: a zero can stand for what has not happened yet.
func TestElapsedIsNeverNever(t *testing.T) {
	for name, c := range map[string]Clock{"real": Real, "manual": clocktest.NewManual(start), "common": NewCommon(Real)} {
		before := c.Elapsed()
		if after := c.Elapsed(); before <= 0 || after < before {
			t.Errorf("%s: %s, then %s", name, before, after)
		}
	}
}
