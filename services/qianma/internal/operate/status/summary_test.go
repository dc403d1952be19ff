package status

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/monitor"
	"qianma/internal/alerts"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/probe"
)

func sixHosts() *Overview {
	o := &Overview{Report: Report{Healthy: true, At: time.Now()}}
	for _, carrier := range []string{"unicom", "mobile"} {
		o.Service = append(o.Service, Service{Carrier: carrier, Codes: codesServed, Uploads: true})
		for i := 1; i <= 3; i++ {
			m := Machine{Name: fmt.Sprint(carrier[:1], i), Carrier: carrier, Disk: control.Disk{Free: 500, Size: 1000}}
			for _, subsystem := range []string{"nucleic", "vaccine", "display", "middlestore"} {
				p := Process{Name: fmt.Sprintf("%s-%s-%d", carrier, subsystem, i), Carrier: carrier, Subsystem: subsystem, URL: "https://" + m.Name + ":1", Answers: true, Ready: true}
				o.Processes, m.Processes = append(o.Processes, p), append(m.Processes, p.Name)
			}
			o.Machines = append(o.Machines, m)
		}
	}
	return o
}

func (o *Overview) lose(hosts ...string) {
	for _, m := range o.Machines {
		for _, name := range m.Processes {
			if p := o.Find(name); slices.Contains(hosts, m.Name) {
				p.Answers, p.Ready, p.late, p.State, o.Healthy = false, false, false, string(control.Unreached), false
			}
		}
	}
}

func (o *Overview) kill(subsystem string) {
	for i := range o.Processes {
		if p := &o.Processes[i]; p.Subsystem == subsystem {
			p.Answers, p.Ready, p.State, o.Healthy = false, false, string(control.Backoff), false
		}
	}
}

// Goal: in each common incident, the first problem on a screen of 24 lines is its cause.
func TestTheFirstScreenNamesTheCause(t *testing.T) {
	for want, incident := range map[string]func(*Overview){
		"carrier mobile is down":                              func(o *Overview) { o.lose("m1", "m2", "m3"); o.Service[0].otherAge = time.Hour },
		"no process answers on u2":                            func(o *Overview) { o.lose("u2") },
		"no leader of nucleic, vaccine and display at unicom": func(o *Overview) { o.lose("u2", "u3") },
		"the disk of u3 is full":                              func(o *Overview) { o.Machines[2].Disk.Free = 0 },
		"every middle store is down":                          func(o *Overview) { o.kill("middlestore"); o.Service[0].Codes = codesOld },
		"nucleic is down at every carrier":                    func(o *Overview) { o.kill("nucleic"); o.Service[0].otherAge = time.Hour },
		"partition":                                           func(o *Overview) { o.Service[0].otherAge, o.Service[1].otherAge = time.Minute, time.Minute },
		"no code is served":                                   func(o *Overview) { o.Service[0].Codes, o.Service[1].Codes = codesDown, codesDown },
		"codes at unicom fail or are slow":                    func(o *Overview) { o.Service[0].Codes = codesSlow },
	} {
		o := sixHosts()
		incident(o)
		o.Groups = o.ByShard()
		o.diagnose(nil)
		lines := o.summary(new(term.Output))
		if len(lines) > 24 || !strings.Contains(lines[2], want) || o.Healthy != strings.HasSuffix(want, "slow") {
			t.Errorf("want %q:\n%s", want, strings.Join(lines, "\n"))
		}
	}
	o := sixHosts()
	if o.diagnose(nil); len(o.Problems) > 0 || !o.Healthy {
		t.Errorf("a healthy province has %v", o.Problems)
	}
}

// Goal: status is unhealthy whenever the pager fires, whoever stopped the processes. Only a drain silences that.
func TestWhatMayBeStoppedInAHealthyProvince(t *testing.T) {
	t.Setenv("QIANMA_METRICS", "")
	for _, c := range []struct {
		stopped, drained, alert string
		healthy                 bool
	}{
		{"unicom-nucleic-2", "", "QianmaProcessDown", true},
		{"unicom-.*-2", "u2", "", true},
		{"unicom-.*-2", "", "QianmaHostDown", false},
		{"unicom-.*-2", "u3", "QianmaHostDown", false},
		{"unicom-nucleic-[12]", "", "QianmaNoLeader", false},
		{"vaccine", "", "QianmaSubsystemDown", false},
		{"unicom", "", "QianmaCarrierDown", false},
	} {
		o := sixHosts()
		o.Data = t.TempDir()
		for i := range o.Processes {
			if p := &o.Processes[i]; regexp.MustCompile(c.stopped).MatchString(p.Name) {
				p.Answers, p.Ready, p.State = false, false, string(control.Stopped)
			}
		}
		if c.drained != "" {
			if err := (alerts.Maintenance{Data: o.Data, Carrier: "unicom", Host: c.drained}).Begin(); err != nil {
				t.Fatal(err)
			}
		}
		o.evaluate()
		o.diagnose(nil)
		var names []string
		for _, f := range o.Alerts {
			names = append(names, f.Name)
		}
		if o.Healthy != c.healthy || strings.Join(names, " ") != c.alert {
			t.Errorf("%+v: healthy: %t, alerts: %v", c, o.Healthy, names)
		}
	}
}

// Goal: the effects of an incident do not push its causes off the first screen.
func TestCausesComeBeforeEffects(t *testing.T) {
	o := sixHosts()
	o.lose("u2", "u3")
	o.Find("unicom-nucleic-1").Ready = false
	o.Probe = []probe.Result{{Carrier: "unicom", At: o.At, Failed: "swab"}}
	o.Groups = o.ByShard()
	o.diagnose(nil)
	var codes []string
	for _, p := range o.Problems {
		codes = append(codes, p.Code)
	}
	if want := []string{"quorum_lost", "host_down"}; !slices.Equal(slices.Compact(codes), want) {
		t.Errorf("the problems are %v, want %v", o.Problems, want)
	}
}

// Goal: overload is taken neither for a lost quorum nor for processes that are down.
// Method: processes time out while their supervisors see them running.
func TestStalledProcessesAreOverload(t *testing.T) {
	for _, stalled := range []string{"mobile-display", "mobile-"} {
		for _, codes := range []string{codesSlow, codesDown} {
			o := sixHosts()
			for i := range o.Processes {
				if p := &o.Processes[i]; strings.HasPrefix(p.Name, stalled) {
					p.Answers, p.Ready, p.late, p.State = false, false, true, string(control.Unready)
				}
			}
			o.Service[1].Codes = codes
			o.Groups = o.ByShard()
			o.diagnose(nil)
			other := func(p Problem) bool { return p.Code != "overload" }
			if len(o.Problems) == 0 || slices.ContainsFunc(o.Problems, other) || len(o.Alerts) != 1 || o.Alerts[0].Name != "QianmaOverloaded" {
				t.Errorf("%s* stalled, codes %s: %v", stalled, codes, o.Problems)
			}
		}
	}
}

// Goal: an overload that stalls the supervisors too is still an overload, and hides no process or host that is dead.
func TestAHardOverloadHidesOnlySlowProcesses(t *testing.T) {
	for want, also := range map[string]func(*Overview){
		"":                                 func(*Overview) {},
		"vaccine is down at every carrier": func(o *Overview) { o.kill("vaccine") },
		"no process answers on u2":         func(o *Overview) { o.lose("u2") },
	} {
		o := sixHosts()
		for i := range o.Processes {
			if p := &o.Processes[i]; p.Subsystem == "nucleic" || p.Subsystem == "display" {
				p.Answers, p.Ready, p.late, p.State = false, false, true, string(control.Unreached)
			}
		}
		o.Probe = []probe.Result{{Carrier: "unicom", At: o.At, Failed: probe.StepCode}, {Carrier: "mobile", At: o.At, Failed: probe.StepCode}}
		also(o)
		o.evaluate()
		o.diagnose(nil)
		screen := strings.Join(o.summary(new(term.Output)), "\n")
		if !strings.Contains(screen, want) || !strings.Contains(screen, "! unicom is overloaded") || o.hasAlert("QianmaNoCodes", "QianmaNoLeader") || o.Healthy {
			t.Errorf("want %q and an overload:\n%s", want, screen)
		}
	}
}

// Goal: hosts at which everything times out are slow if their own carrier is overloaded and still answers, and otherwise down.
func TestSilentHostsAreSlowOnlyInAnOverload(t *testing.T) {
	for _, c := range []struct{ silent, overloaded, want string }{
		{"unicom-.*-2", "unicom", "QianmaOverloaded"},
		{"unicom-.*-[12]", "unicom", "QianmaOverloaded"},
		{"unicom", "unicom", "QianmaCarrierDown QianmaOverloaded"},
		{"unicom-.*-2", "", "QianmaHostDown"},
		{"unicom", "", "QianmaCarrierDown"},
		{"unicom", "mobile", "QianmaCarrierDown QianmaOverloaded"},
	} {
		o := sixHosts()
		for i := range o.Processes {
			if p := &o.Processes[i]; regexp.MustCompile(c.silent).MatchString(p.Name) {
				p.Answers, p.Ready, p.late, p.State = false, false, true, string(control.Unreached)
			}
		}
		if c.overloaded != "" {
			o.Probe = []probe.Result{{Carrier: c.overloaded, At: o.At, RefusedShare: 0.9}}
		}
		o.evaluate()
		o.diagnose(nil)
		var names []string
		for _, f := range o.Alerts {
			names = append(names, f.Name)
		}
		if strings.Join(names, " ") != c.want || o.Healthy || o.Service[0].Uploads == (c.silent == "unicom") {
			t.Errorf("%+v: healthy: %t, alerts: %v, service: %v", c, o.Healthy, names, o.Service)
		}
	}
}

// Goal: breakers are a fault only if their peer should answer, and the lag of ongoing writes is not blamed beside them.
func TestABreakerThatADrainOrARepairExplains(t *testing.T) {
	t.Setenv("QIANMA_METRICS", "")
	for want, incident := range map[string]func(*Overview){
		"healthy, 20 of 24 processes ready\nu2 is drained; qianma drain --undo u2 ends that\n\n": func(o *Overview) {
			for _, name := range o.Machines[1].Processes {
				p := o.Find(name)
				p.Answers, p.Ready, p.State = false, false, string(control.Stopped)
			}
			if err := (alerts.Maintenance{Data: o.Data, Carrier: "unicom", Host: "u2"}).Begin(); err != nil {
				t.Fatal(err)
			}
		},
		"healthy, 24 of 24 processes ready\n\n": func(o *Overview) { o.Find("unicom-middlestore-2").Started = o.At },
		"not healthy, 24 of 24 processes ready\n! calls to unicom-middlestore-2 failed recently, and use their fallbacks\n\n": func(o *Overview) {
			o.Find("unicom-nucleic-1").Lag = 13
		},
	} {
		o := sixHosts()
		o.Data = t.TempDir()
		o.Find("unicom-display-1").Status = []byte(`{"breakers": [{"peer": "unicom-middlestore-2", "state": "open"}]}`)
		incident(o)
		o.evaluate()
		o.diagnose(nil)
		o.Data = "" // the headline says nothing of supervisors
		if screen := strings.Join(o.summary(new(term.Output)), "\n"); !strings.Contains(screen, ": "+want) {
			t.Errorf("want %q:\n%s", want, screen)
		}
	}
}

// Goal: a broken or overloaded proxy shows on the first screen, although every process serves.
func TestTheProbeShowsAProxyFault(t *testing.T) {
	now := time.Now()
	for want, result := range map[string]probe.Result{
		"Codes may not reach residents":      {Carrier: "mobile", At: now, Failed: probe.StepCode},
		"! results at mobile take over 10 s": {Carrier: "mobile", At: now, DeliverySeconds: 11},
		"! mobile is overloaded  (":          {Carrier: "mobile", At: now, RefusedShare: 0.9},
		"proxy of mobile expires soon  (":    {Carrier: "mobile", At: now, CertificateExpires: now.Add(48 * time.Hour)},
		"Codes are degraded":                 {Carrier: "mobile", At: now, RefusedShare: 0.9},
		"Codes are served  ":                 {Carrier: "mobile", At: now.Add(-time.Hour), Failed: probe.StepCode},
	} {
		o := sixHosts()
		o.Probe = []probe.Result{{Carrier: "unicom", At: now}, result}
		o.diagnose(nil)
		if screen := strings.Join(o.summary(new(term.Output)), "\n"); !strings.Contains(screen, want) {
			t.Errorf("want %q:\n%s", want, screen)
		}
	}
}

// Goal: an overload is a problem at once, and unhealthy once the pager fires.
func TestTheFirstScreenShowsAnOverloadedNucleic(t *testing.T) {
	for _, firing := range []bool{false, true} {
		o := sixHosts()
		o.Service[0].addNucleicTraffic(monitor.Report{Traffic: []monitor.Point{{Requests: 1000, Refused: 400}}})
		o.diagnose([]monitor.Report{{Alerts: []monitor.Alert{{Name: "QianmaOverloaded", Severity: "critical", Firing: firing}}}})
		screen := strings.Join(o.summary(new(term.Output)), "\n")
		health := map[bool]string{false: ": not yet unhealthy,", true: ": not healthy,"}[firing]
		for _, sign := range []string{"Codes are served  ", health, "! unicom is overloaded  (docs/incidents/overload.md)", "400 of 1000 refused"} {
			if !strings.Contains(screen, sign) || o.Healthy == firing {
				t.Errorf("firing: %t, want %q:\n%s", firing, sign, screen)
			}
		}
	}
}

func TestAnOverloadThatReachesCodesDegradesThem(t *testing.T) {
	for _, traffic := range []monitor.Point{{Requests: 1000, Refused: 400}, {Requests: 1000, Latency: []uint64{400}}} {
		o := sixHosts()
		o.Service[0].addTraffic("display", monitor.Report{Traffic: []monitor.Point{traffic}})
		o.diagnose([]monitor.Report{{Alerts: []monitor.Alert{{Name: "QianmaOverloaded", Severity: "critical"}}}})
		if verdict := o.verdict(new(term.Output)); !strings.HasPrefix(verdict, "Codes are degraded") {
			t.Errorf("%+v: %s", traffic, verdict)
		}
	}
}

func TestAnAlertIsListedOnceAndNotBesideItsCause(t *testing.T) {
	early, late := time.Unix(1, 0), time.Unix(2, 0)
	alert := func(name string, since time.Time) monitor.Alert {
		return monitor.Alert{Name: name, Severity: "warning", Firing: true, Since: since}
	}
	o := sixHosts()
	o.lose("m1", "m2", "m3")
	o.diagnose([]monitor.Report{
		{Alerts: []monitor.Alert{alert("QianmaClockOff", late), alert("QianmaClockOff", late), alert("QianmaBehind", late)}},
		{Alerts: []monitor.Alert{alert("QianmaClockOff", early), alert("QianmaPartition", late)}},
	})
	got := o.Alerts
	if len(got) != 2 || got[0].Name != "QianmaCarrierDown" || !slices.Equal(got[1].Processes, []string{"unicom-nucleic-1", "unicom-vaccine-1"}) || !got[1].Since.Equal(early) {
		t.Errorf("%+v", got)
	}
}

func TestASymptomEndsWithTheRepairOfItsCause(t *testing.T) {
	o := sixHosts()
	for i := range o.Processes {
		if p := &o.Processes[i]; p.Subsystem == "middlestore" {
			p.Started = o.At // and it does not report yet
		}
	}
	o.diagnose([]monitor.Report{{Alerts: []monitor.Alert{{Name: "QianmaOldCodes", Severity: "critical", Firing: true, Since: o.At.Add(-time.Hour)}}}})
	if len(o.Alerts) > 0 {
		t.Errorf("%+v", o.Alerts)
	}
}

func TestTheFirstScreenShowsSaturation(t *testing.T) {
	o := sixHosts()
	o.Machines[0].addSaturation(monitor.Report{Traffic: []monitor.Point{{Metrics: map[string]float64{
		"qianma_host_cpu_seconds_total": 30, "qianma_host_cpu_idle_seconds_total": 0.9, "qianma_http_queue_seconds": 0.25,
	}}}})
	if row := o.machineTable(new(term.Output))[1]; !strings.HasSuffix(strings.Join(strings.Fields(row), " "), "3% 250 ms") {
		t.Errorf("the host's row is %q", row)
	}
}

func TestADrillIsNamedBeforeItsEffects(t *testing.T) {
	o := sixHosts()
	o.lose("u1", "u2", "u3")
	o.Find("mobile-display-1").Status = []byte(`{"exercises": [{"kind": "load", "name": "booth", "since": "2026-01-16T02:00:00Z"}]}`)
	for _, name := range []string{"mobile-nucleic-2", "mobile-nucleic-3"} {
		o.Find(name).Status = []byte(`{"exercises": [{"kind": "drill", "name": "carrier-lost", "since": "2026-01-16T02:00:00Z"}]}`)
	}
	o.Exercises = exercisesOf(o.Processes)
	o.diagnose(nil)
	lines := o.summary(new(term.Output))
	for i, want := range []string{"DRILL carrier-lost is under way", "LOAD RUN booth is under way", "! carrier unicom is down"} {
		if !strings.HasPrefix(lines[2+i], want) {
			t.Errorf("want %q:\n%s", want, strings.Join(lines, "\n"))
		}
	}
}

func TestTheFlowOfTestsIsSummedOverProcesses(t *testing.T) {
	process := func(samples ...map[string]float64) (r monitor.Report) {
		for _, metrics := range samples {
			r.Traffic = append(r.Traffic, monitor.Point{Seconds: 15, Metrics: metrics})
		}
		return r
	}
	type m = map[string]float64
	for want, monitors := range map[string][]monitor.Report{
		"unknown; lag between carriers unknown": {process(nil), {}},
		"0 a second in the last minute; lag between carriers 0.5 s": {
			process(m{testsMetric: 0, lagMetric: .5}), process(m{delayMetric + "_sum": 0, delayMetric + "_count": 0}),
		},
		"300 a second in the last minute; lag between carriers 2.0 s; result to code 0.4 s": {
			process(m{testsMetric: 1500, lagMetric: 60}, m{testsMetric: 4500, lagMetric: 1}),
			process(m{testsMetric: 1500, lagMetric: 2}),
			process(m{delayMetric + "_sum": 1, delayMetric + "_count": 9}),
			process(m{delayMetric + "_sum": 3, delayMetric + "_count": 1}),
		},
	} {
		if got := flowOf(monitors).String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
