package api_test

import (
	"slices"
	"testing"
	"time"
)

func TestAResultWithoutASwabIsAStrayUntilItIsExplained(t *testing.T) {
	report := func(d *door, outcome string, at time.Duration, more ...any) {
		fields := []any{"lab", "520111-LAB", "outcome", outcome, "received_at", stamp(at), "tested_at", stamp(at), "reported_at", stamp(at)}
		d.ok("POST", "/v1/results/batch", m{"rows": []m{result("TUBE1", append(fields, more...)...)}})
	}
	swab := func(d *door, at time.Duration) {
		d.ok("POST", "/v1/registrations/batch", m{"rows": []m{d.registration("TUBE1", 1, "sampled_at", stamp(at))}})
	}
	const tested = -3 * time.Hour
	later, atTheLab := stamp(-time.Hour), []string{"520111"}
	for name, c := range map[string]struct {
		outcome string
		then    func(*door)
		want    []string
	}{
		"positive":         {"positive", func(*door) {}, atTheLab},
		"inconclusive":     {"inconclusive", func(*door) {}, atTheLab},
		"invalid":          {"invalid", func(*door) {}, nil},
		"exported again":   {"positive", func(d *door) { report(d, "positive", tested, "reported_at", later) }, atTheLab},
		"contradicted":     {"positive", func(d *door) { report(d, "negative", tested, "lab", "OTHER") }, atTheLab},
		"revised":          {"positive", func(d *door) { report(d, "negative", -time.Hour, "revision", 2) }, nil},
		"withdrawn":        {"positive", func(d *door) { report(d, "positive", tested, "status", "withdrawn", "reported_at", later) }, nil},
		"corrected":        {"negative", func(d *door) { report(d, "positive", tested, "status", "corrected", "reported_at", later) }, atTheLab},
		"the swab arrives": {"positive", func(d *door) { swab(d, -6*time.Hour) }, nil},
		"an old tube has the barcode": {"positive", func(d *door) {
			swab(d, -54*time.Hour)
			report(d, "negative", -50*time.Hour)
		}, atTheLab},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDoor(t, 4)
			report(d, c.outcome, tested)
			c.then(d)
			if got := strayCounties(t, d); !slices.Equal(got, c.want) {
				t.Errorf("strays in %v, want %v", got, c.want)
			}
		})
	}
}

func TestALabIsToldWhichResultsWithoutASwabArePositive(t *testing.T) {
	d := newDoor(t, 4)
	rows := m{"rows": []m{result("TUBE1", "outcome", "negative"), result("TUBE2", "outcome", "positive")}}
	for _, path := range []string{"/v1/results/check", "/v1/results/batch"} {
		if got := told(d.ok("POST", path, rows)); !slices.Equal(got, []string{"0 accepted tube_unregistered", "1 accepted positive_without_swab"}) {
			t.Errorf("%s: %v", path, got)
		}
	}
}
