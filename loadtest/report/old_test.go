package report

import (
	"testing"

	"qianma/loadtest/drive"
)

// Goal: a run whose rate is not judged does not hold with old codes alone.
func TestOldCodesMissWhereNoRateIsJudged(t *testing.T) {
	for profile, closed := range map[string]bool{"midnight": false, "display": true} {
		for old, want := range map[int64]int{0: Held, 100: Missed} {
			kinds := map[string]*drive.Tally{drive.Display.String(): {OK: 100, Found: 100, Stale: old}}
			r := &Result{Valid: true, Closed: closed, Streams: []Stream{{Name: "displays", Kinds: kinds}}}
			if r.Judge(Usual(profile)); r.Code() != want {
				t.Errorf("%s with %d old: %s", profile, old, r.Why())
			}
		}
	}
}
