package api_test

import (
	"slices"
	"testing"

	"qianma/cluster/access"
)

func (d *door) testsCounted() float64 {
	d.t.Helper()
	families, err := d.server.Metrics().Gather()
	for _, family := range families {
		if family.GetName() == "qianma_tests_total" {
			return family.GetMetric()[0].GetCounter().GetValue()
		}
	}
	d.t.Fatalf("tests are not counted (%v)", err)
	return 0
}

// Senders repeat a request until both carriers have it, which must not inflate the tests a second.
func TestEachSwabCountsAsOneTest(t *testing.T) {
	d := newDoor(t, 4)
	batch := m{"rows": []m{d.registration("TUBE-2", 2), d.registration("TUBE-3", 3), d.registration("TUBE-1", 1)}}
	for range 2 {
		d.ok("POST", "/v1/registrations", d.registration("TUBE-1", 1), "Idempotency-Key", "one")
		d.ok("POST", "/v1/registrations/batch", batch, "Idempotency-Key", "many")
	}
	d.ok("POST", "/v1/registrations/batch", batch)
	d.ok("POST", "/v1/results", result("TUBE-1"))
	if got := d.testsCounted(); got != 3 {
		t.Errorf("%v tests, want 3", got)
	}

	c := newSealing(t, access.Enforce)
	c.booth.ok("POST", "/v1/registrations", c.byCard())
	if got := c.booth.testsCounted(); got != 1 {
		t.Errorf("%v tests with particulars, want 1", got)
	}
}

func TestABatchOfRejectedRowsIsCounted(t *testing.T) {
	d := newDoor(t, 4)
	unreadable := result("TUBE-1")
	unreadable["outcome"] = "no such word"
	d.ok("POST", "/v1/results/batch", m{"rows": slices.Repeat([]m{unreadable}, 10)})
	d.ok("POST", "/v1/results/batch", m{"rows": append(slices.Repeat([]m{unreadable}, 10), result("TUBE-2"))})
	families, err := d.server.Metrics().Gather()
	got := map[string]float64{}
	for _, family := range families {
		for _, series := range family.GetMetric() {
			name := family.GetName()
			for _, label := range series.GetLabel() {
				name += " " + label.GetValue()
			}
			got[name] = series.GetCounter().GetValue()
		}
	}
	for name, want := range map[string]float64{"qianma_rows_total results rejected": 20, "qianma_rows_total results accepted": 1, "qianma_batches_rejected_total results": 1} {
		if got[name] != want {
			t.Errorf("%s is %v, want %v (%v)", name, got[name], want, err)
		}
	}
}
