package api_test

import (
	"testing"
	"time"
)

func TestALabIsSilentADayAfterItsLastResult(t *testing.T) {
	everyShards(t, func(t *testing.T, d *door) {
		d.ok("POST", "/v1/results", result("TUBE1"))
		d.showsCode("/v1/labs", true, `"lab-1"`, `"silent":false`)
		d.clock.Set(noon.Add(25 * time.Hour))
		d.ok("POST", "/v1/results/check", m{"rows": []m{result("TUBE2")}})
		d.showsCode("/v1/labs", true, `"silent":true`)
	})
}

func TestSendersAreListedForADayAfterARejection(t *testing.T) {
	d := newDoor(t, 4)
	unreadable := result("TUBE2")
	unreadable["outcome"] = "no such word"
	for range 2 {
		d.ok("POST", "/v1/results/batch", m{"rows": []m{result("TUBE1"), unreadable, unreadable}})
	}
	d.showsCode("/v1/senders", true, `"kind":"results"`, `"rows":4`, `"silent":[]`)
	d.clock.Set(noon.Add(25 * time.Hour))
	d.showsCode("/v1/senders", true, `"rejected":[]`, `"lab":"lab-1"`)
}
