package scanpace

import (
	"fmt"
	"testing"
	"time"
)

func TestABusyHostIsNoticedWithoutPSI(t *testing.T) {
	var meter idleMeter
	for _, c := range []struct {
		ms, user, idle int64
		busy           bool
	}{
		{0, 1000, 90000, true}, // nothing to compare with
		{1000, 1400, 90400, false},
		{1010, 1408, 90400, false}, // too soon to tell
		{2000, 2150, 90450, true},
		{3000, 2200, 91200, false},
		{900_000, 3000, 800000, true}, // a quiet night says nothing about the morning
	} {
		stat := fmt.Sprintf("cpu  %d 0 0 %d 0 0 0 0 0 0\ncpu0 1 2 3\n", c.user, c.idle)
		if got := meter.isBusy(stat, time.UnixMilli(c.ms)); got != c.busy {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
