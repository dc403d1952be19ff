package alerts

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/monitor"
	"qianma/cluster/topology"
)

// scene is a healthy province of six hosts, and what /ops sees of it.
type scene struct {
	topology.Topology
	Look monitor.Look
}

func newScene() *scene {
	s := &scene{Look: monitor.Look{Processes: map[string]monitor.Sighting{}}}
	for c, carrier := range []string{"unicom", "mobile"} {
		for _, subsystem := range []string{"nucleic", "vaccine", "display", "middlestore", "codeserver", "places"} {
			for host := 1; host <= 3; host++ {
				name := fmt.Sprintf("%s-%s-%d", carrier, subsystem, host)
				s.Topology.Processes = append(s.Topology.Processes, topology.Process{Name: name, Carrier: carrier, Subsystem: subsystem, HTTP: fmt.Sprintf("10.0.%d.%d:80", c, host)})
				s.Look.Processes[name] = monitor.Sighting{Answers: true, Ready: true, Held: map[string]uint64{"unicom/nucleic/0/1": 4}}
			}
		}
	}
	s.set("nucleic|vaccine|display|places", func(p *monitor.Sighting) { p.Leaders = map[int]string{0: "somebody"} })
	return s
}

func (s *scene) set(pattern string, change func(*monitor.Sighting)) {
	for name, p := range s.Look.Processes {
		if regexp.MustCompile(pattern).MatchString(name) {
			change(&p)
			s.Look.Processes[name] = p
		}
	}
}

func (s *scene) unseen(pattern string) {
	s.set(pattern, func(p *monitor.Sighting) { *p = monitor.Sighting{Metrics: p.Metrics} })
}

func (s *scene) slow(pattern string) {
	s.set(pattern, func(p *monitor.Sighting) {
		*p = monitor.Sighting{Metrics: map[string]float64{"scrape_duration_seconds": 10}}
	})
}

func (s *scene) leaderless(pattern string) {
	s.set(pattern, func(p *monitor.Sighting) { p.Ready, p.Leaders = false, map[int]string{0: ""} })
}

func (s *scene) report(pattern, name string) {
	s.set(pattern, func(p *monitor.Sighting) {
		p.Alerts = append(p.Alerts, monitor.Alert{Name: "Qianma" + name, Severity: Named("Qianma" + name).Severity, Firing: true, Since: time.Now()})
	})
}

func (s *scene) pend(pattern string) {
	s.set(pattern, func(p *monitor.Sighting) { p.Alerts[0].Firing = false })
}

func (s *scene) started(pattern string, ago time.Duration) {
	s.set(pattern, func(p *monitor.Sighting) {
		p.Metrics = map[string]float64{"process_start_time_seconds": float64(time.Now().Add(-ago).Unix())}
	})
}

func (s *scene) lags(pattern string) {
	s.set(pattern, func(p *monitor.Sighting) { p.Metrics = map[string]float64{OtherCarrierAgeMetric: 99} })
}

func (s *scene) disk(pattern string, free float64) {
	s.set(pattern, func(p *monitor.Sighting) {
		p.Metrics = map[string]float64{"qianma_disk_free_bytes": free, "qianma_disk_size_bytes": 1000}
	})
}

// drain drains the first host of mobile.
func (s *scene) drain(left time.Duration) {
	s.Look.DrainEnds = map[string]time.Time{"10.0.1.1": time.Now().Add(left)}
}

func (s *scene) expects(facts uint64) {
	s.set("display", func(p *monitor.Sighting) { p.Expected = map[string]uint64{"unicom/nucleic/0/1": facts} })
}

// place gives each process of unicom's nucleic one shard of its own.
func (s *scene) place() {
	holders := [][]string{{"unicom-nucleic-1"}, {"unicom-nucleic-2"}, {"unicom-nucleic-3"}}
	s.Placements = append(s.Placements, topology.Placement{Carrier: "unicom", Subsystem: "nucleic", Holders: holders})
	for shard, names := range holders {
		s.set(names[0], func(p *monitor.Sighting) { p.Leaders = map[int]string{shard: names[0]} })
	}
}

// Goal: from what a page can see, the declaration names each incident's cause, and none of its symptoms.
func TestWhatThePageSeesIsJudged(t *testing.T) {
	for _, c := range []struct {
		want     string
		incident func(*scene)
	}{
		{"", func(*scene) {}},
		{"ProcessDown", func(s *scene) { s.unseen("mobile-nucleic-1") }},
		{"HostDown", func(s *scene) { s.unseen("mobile-.*-1") }},
		{"Drain", func(s *scene) { s.unseen("mobile-.*-1"); s.drain(time.Hour); s.report("mobile-.*-2", "NATSAway") }},
		{"HostDown", func(s *scene) { s.unseen("mobile-.*-1"); s.drain(-time.Second) }},
		{"HostDown Drain", func(s *scene) { s.unseen("-1"); s.drain(time.Hour) }},
		{"CarrierDown", func(s *scene) { s.unseen("unicom"); s.lags("mobile-nucleic"); s.report("mobile", "Behind") }},
		{"Partition", func(s *scene) { s.lags("nucleic"); s.report(".", "BreakerOpen") }},
		{"MiddleStoresDown", func(s *scene) { s.unseen("middlestore"); s.report("display", "OldCodes") }},
		{"SubsystemDown", func(s *scene) { s.unseen("places") }},
		{"SubsystemDown", func(s *scene) { s.unseen("display") }},
		{"NoCodes SubsystemDown ProcessDown", func(s *scene) { s.unseen("display|codeserver") }},
		{"NoLeader", func(s *scene) { s.unseen("unicom-display") }},
		{"NoLeader", func(s *scene) { s.unseen("unicom-nucleic-[12]"); s.leaderless("unicom-nucleic-3") }},
		{"NoLeader", func(s *scene) { s.leaderless("vaccine") }},
		{"", func(s *scene) { s.leaderless("unicom-nucleic-3"); s.report("unicom-nucleic-3", "NoLeader") }},
		{"", func(s *scene) { s.place() }},
		{"NoLeader", func(s *scene) { s.place(); s.unseen("unicom-nucleic-2") }},
		{"DiskFull", func(s *scene) { s.disk("unicom", 0); s.unseen("unicom-nucleic") }},
		{"DiskFull", func(s *scene) { s.disk("unicom", 50); s.report("unicom-display", "DiskFull") }},
		{"Overloaded", func(s *scene) { s.report("unicom", "Overloaded"); s.report("unicom", "SyncSlow") }},
		{"Overloaded", func(s *scene) { s.report("unicom", "Overloaded"); s.lags("nucleic") }},
		{"Overloaded", func(s *scene) { s.report(".", "Overloaded"); s.pend("."); s.slow("nucleic|display|middlestore") }},
		{"Overloaded", func(s *scene) { s.report(".", "Overloaded"); s.place(); s.slow("unicom-nucleic-2") }},
		{"SubsystemDown Overloaded", func(s *scene) { s.report(".", "Overloaded"); s.unseen("nucleic") }},
		{"SubsystemDown", func(s *scene) { s.slow("nucleic") }},
		{"Overloaded", func(s *scene) { s.slow("nucleic|display") }},
		{"HostDown", func(s *scene) { s.slow("mobile-.*-1") }},
		{"CarrierDown", func(s *scene) { s.slow("mobile") }},
		{"Overloaded", func(s *scene) { s.report("mobile", "Overloaded"); s.slow("mobile-.*-1") }},
		{"Overloaded ProcessDown", func(s *scene) { s.report(".", "Overloaded"); s.unseen("mobile-.*-1"); s.slow("mobile-nucleic-1") }},
		{"HostDown Overloaded", func(s *scene) { s.report(".", "Overloaded"); s.unseen("mobile-.*-1") }},
		{"HostDown Overloaded", func(s *scene) { s.report("unicom", "Overloaded"); s.slow("mobile-.*-1") }},
		{"NoLeader", func(s *scene) {
			s.report("unicom", "Overloaded")
			s.unseen("unicom-nucleic")
			s.slow("unicom-nucleic-3")
		}},
		{"DiskFull", func(s *scene) { s.disk(".", 0); s.unseen("nucleic|middlestore") }},
		{"HostBusy", func(s *scene) { s.report("unicom", "HostBusy"); s.report("mobile", "HostBusy"); s.pend("mobile") }},
		{"", func(s *scene) { s.report("display", "OldCodes"); s.started("middlestore", 10*time.Second) }},
		{"OldCodes", func(s *scene) { s.report("display", "OldCodes"); s.started("middlestore", time.Hour) }},
		{"OldCodes", func(s *scene) { s.report("display", "OldCodes"); s.started("vaccine", 10*time.Second) }},
		{"", func(s *scene) { s.lags("mobile-nucleic"); s.started("unicom", 10*time.Second) }},
		{"NoLeader", func(s *scene) { s.started("unicom", 10*time.Second); s.leaderless("unicom-nucleic") }},
		{"", func(s *scene) { s.started("unicom", 10*time.Second); s.report("unicom-nucleic", "UploadsFail") }},
		{"", func(s *scene) { s.started("unicom-nucleic-[12]", 40*time.Second); s.report("unicom", "UploadsFail") }},
		{"UploadsFail", func(s *scene) { s.started("unicom-nucleic-1", 40*time.Second); s.report("unicom", "UploadsFail") }},
		{"UploadsFail", func(s *scene) { s.started("mobile-nucleic-[12]", 40*time.Second); s.report("unicom", "UploadsFail") }},
		{"Overloaded", func(s *scene) { s.started(".", 10*time.Second); s.report("unicom", "Overloaded") }},
		{"DiskLow ClockOff", func(s *scene) { s.report("unicom", "ClockOff"); s.report("mobile", "DiskLow") }},
		{"", func(s *scene) { s.expects(4) }},
		{"FactsMissing", func(s *scene) { s.expects(5); s.report("display", "OldCodes") }},
		{"MiddleStoresDown SubsystemDown", func(s *scene) { s.expects(5); s.unseen("nucleic|middlestore") }},
	} {
		s := newScene()
		c.incident(s)
		var names []string
		for _, f := range Judge(time.Now(), &s.Topology, s.Look).Findings {
			names = append(names, strings.TrimPrefix(f.Name, "Qianma"))
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("found %q, want %q", got, c.want)
		}
	}
}

func TestTheRunbookIsSentOnRequest(t *testing.T) {
	s := newScene()
	if d := Judge(time.Now(), &s.Topology, s.Look); d.Runbook != nil {
		t.Error("the runbook comes unasked")
	}
	s.Look.Runbook = true
	runbook := Judge(time.Now(), &s.Topology, s.Look).Runbook
	e := runbook[slices.IndexFunc(runbook, func(e Entry) bool { return e.Name == "QianmaCarrierDown" })]
	if !e.ByDrill || e.Zh["effect"] == "" || !strings.Contains(e.En["advice"], "`docs/incidents/carrier-down.md`") {
		t.Errorf("%+v", e)
	}
	for _, e := range runbook {
		if strings.Contains(e.En["advice"], "docs/incidents/") && e.En["steps"] == "" {
			t.Errorf("the runbook of %s ends at a path", e.Name)
		}
		if left := regexp.MustCompile("(?m)^## |```|\\*\\*|^ *\\|").FindString(e.En["steps"] + "\n" + e.Zh["steps"]); left != "" {
			t.Errorf("the steps of %s show the markup %q", e.Name, left)
		}
	}
	if !strings.Contains(e.En["steps"], "1. Run `qianma probe`") || !strings.Contains(e.Zh["steps"], "步骤") {
		t.Errorf("%+v", e)
	}
}
