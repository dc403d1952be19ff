package figures

import (
	"testing"
	"time"

	"qianma/internal/domain/moment"
)

func TestSurveysAreSpacedByTheirSize(t *testing.T) {
	for name, c := range map[string]struct {
		restricted, hour int
		later            time.Duration
		recent           bool
	}{
		"few people":             {49_999, 12, 0, false},
		"a million, too soon":    {1_000_000, 12, 19 * time.Minute, true},
		"a million, due":         {1_000_000, 12, 20 * time.Minute, false},
		"midnight":               {1_000_000, 23, 5 * time.Minute, false},
		"the clock was set back": {1_000_000, 12, -time.Hour, false},
	} {
		began := time.Date(2022, 12, 1, c.hour, 55, 0, 0, moment.Zone)
		found := findings{asOf: began.UnixMilli(), restricted: c.restricted}
		if got := found.isRecent(began.Add(c.later).UnixMilli()); got != c.recent {
			t.Errorf("%s: recent is %v", name, got)
		}
	}
}
