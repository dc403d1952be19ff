package api_test

import (
	"strings"
	"testing"
	"time"
)

func TestAResultWithOnlyADayCountsFromItsSwab(t *testing.T) {
	everyShards(t, func(t *testing.T, d *door) {
		midnight := stamp(-12 * time.Hour)
		ofDay := func(tube string, change ...any) m {
			return with(result(tube, "day_only", true, "received_at", nil, "tested_at", midnight, "reported_at", midnight), change...)
		}
		shows := func(tube, outcome string) {
			t.Helper()
			if a := d.ok("GET", "/v1/tubes/"+tube, nil); a.str("outcome") != outcome || a.str("conflicts") != "[]" {
				t.Errorf("%s", a.body)
			}
		}
		d.refused(422, "day_unclear", "POST", "/v1/results", ofDay("TUBE1"))
		d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
		for _, want := range []string{"accepted", "duplicate"} {
			if a := d.ok("POST", "/v1/results/batch", m{"rows": []m{ofDay("TUBE1")}}); a.str(want) != "1" {
				t.Fatalf("%s", a.body)
			}
		}
		shows("TUBE1", "negative")
		d.showsCode("/v1/tubes/TUBE1", true, `"reported_at":"`+strings.TrimSuffix(stamp(-5*time.Hour), "Z"))
		d.ok("POST", "/v1/results", ofDay("TUBE1", "status", "corrected", "outcome", "positive"))
		shows("TUBE1", "positive")

		d.ok("POST", "/v1/results", ofDay("TUBE2", "outcome", "positive")) // before its swab has arrived
		d.ok("POST", "/v1/registrations", d.registration("TUBE2", 2))
		shows("TUBE2", "positive")

		d.ok("POST", "/v1/registrations", d.registration("TUBE3", 3, "sampled_at", stamp(-20*time.Hour)))
		d.ok("POST", "/v1/registrations", d.registration("TUBE3", 4))
		d.refused(422, "day_unclear", "POST", "/v1/results", ofDay("TUBE3"))
	})
}
