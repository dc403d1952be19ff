package drill

import (
	"strings"
	"testing"
	"time"

	"qianma/chaos/report"
)

func TestADrillAssertsItsAlertAndNoOtherPage(t *testing.T) {
	const carrier, leader, clock = "QianmaCarrierDown", "QianmaNoLeader", "QianmaClockOff"
	for _, c := range []struct {
		name  string
		looks [][]string // 30 s apart
		why   string
	}{
		{"a ticket and a short election beside it", [][]string{{carrier, leader}, {carrier, clock}, {carrier, leader}}, ""},
		{"facts that only status misses", [][]string{{carrier, "QianmaFactsMissing"}, {carrier}, {carrier}}, ""},
		{"too short", [][]string{{carrier}, {carrier}, {}, {carrier}}, carrier + " did not fire"},
		{"a second page", [][]string{{carrier, leader}, {carrier, leader}, {carrier, leader}}, leader + " paged too"},
	} {
		var fired firedAlerts
		for i, names := range c.looks {
			var listed []listedAlert
			for _, name := range names {
				listed = append(listed, listedAlert{name, true})
			}
			fired.recordPoll(listed, time.Unix(int64(30*i), 0))
		}
		r := report.Report{UndoVerified: true, Objectives: report.Objectives{Alert: carrier}, Alerts: fired.names}
		if r.Judge(); strings.Join(r.Why, "; ") != c.why || (r.Verdict == report.Missed) != (c.why != "") {
			t.Errorf("%s: %s, because %q; want %q", c.name, r.Verdict, r.Why, c.why)
		}
	}
}
