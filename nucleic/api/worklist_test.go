package api_test

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
)

const (
	withoutResult = "/v1/worklists/registrations-without-result"
	withoutSwab   = "/v1/worklists/results-without-registration"
	notReceived   = "/v1/worklists/packed-not-received"
)

func (d *door) lists(path string, want int) {
	d.t.Helper()
	if body := d.get(path); strings.Count(body, `"TUBE1"`) != want {
		d.t.Errorf("GET %s, want %d entries: %s", path, want, body)
	}
}

func TestEachUseOfALabelWaitsForItsOwnSiteAndLab(t *testing.T) {
	for _, second := range []int{1, 2} { // the same person, or another
		c := newCarrier(t, access.Enforce)
		c.booth.atOnce("/v1/registrations", c.swabAt(1, -40))
		c.lab.atOnce("/v1/receptions", m{"lab": "lab-1", "tubes": []string{"TUBE1"}, "received_at": stamp(-39 * time.Hour)})
		c.lab.atOnce("/v1/results", resultAt("negative", -38))
		c.boothA.atOnce("/v1/registrations", c.swabAt(second, -10, "site", siteA, "pool", 1))
		c.boothA.atOnce("/v1/boxes", m{"box": "BOX1", "tubes": []string{"TUBE1"}, "packed_at": stamp(-9 * time.Hour)})
		for _, list := range []string{withoutResult, notReceived} {
			c.officerA.lists(list+"?hours=8", 1)
			c.officerA.lists(list+"?hours=11", 0)
			c.officer.lists(list, 0)
			c.lab.lists(list, 0)
		}
		c.lab2.ok("POST", "/v1/receptions", m{"lab": "lab-2", "box": "BOX1", "received_at": stamp(-8 * time.Hour)})
		c.lists(notReceived, 0)
		c.lists(withoutResult+"?lab=lab-1", 0)
		c.lab2.lists(withoutResult+"?lab=lab-2", 1)
		c.lab2.atOnce("/v1/results", resultAt("positive", -6, "lab", "lab-2"))
		c.lists(withoutResult, 0)
		if got := c.ok("GET", "/v1/tubes/TUBE1", nil).str("conflicts"); strings.Contains(got, "pool") || strings.Contains(got, "outcome") {
			t.Errorf("two uses are in conflict: %s", got)
		}
	}
}

func TestAResultEndsTheWaitOfItsOwnUseAlone(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swabAt(1, -60))
	c.booth.atOnce("/v1/registrations", c.swabAt(2, -40, "pool", 1))
	c.lists(withoutResult, 2)
	c.lists("/v1/worklists/conflicts", 0)
	c.lab.atOnce("/v1/results", resultAt("negative", -38))
	c.lists(withoutResult, 1)
	c.lists(withoutResult+"?hours=50", 1)
	c.lab.do("POST", "/v1/results", resultAt("negative", -5))
	c.lists(withoutSwab, 1)
	c.booth.atOnce("/v1/registrations", c.swabAt(3, -8))
	c.lists(withoutSwab, 0)
}
