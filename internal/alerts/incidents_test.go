package alerts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// A simulated incident begins after some healthy minutes, and is watched for some more after its repair.
const (
	scrape      = 15 * time.Second
	faultBegins = 6 * time.Minute
	aftermath   = 7 * time.Minute
)

// fault says what a province shows while something is wrong. A pattern matches names of processes, which
// have the form CARRIER-SUBSYSTEM-HOST.
type fault struct {
	down    string             // pattern of the processes that refuse connections
	slow    string             // pattern of the processes whose scrapes time out, also for 45 s after the repair
	values  map[string]float64 // by "KEY PATTERN": a gauge's value, or a counter's growth a second
	lingers map[string]float64 // the same, and also for 90 s after the repair
	probe   string             // the step at which the probe of unicom fails
	both    bool               // the probe of mobile fails too
	refused float64            // the share of the probe's requests that both proxies refuse
}

// signal is a series that some processes have.
type signal struct {
	key, subsystems, series string
	healthy                 float64
}

var signals = []signal{
	{"leader", "nucleic|display|places", `qianma_replica_has_leader{shard="0",`, 1},
	{"age", "nucleic", `qianma_feed_other_carrier_age_seconds{origin="other/nucleic/0/1",`, 1},
	{"free", "nucleic|display", `qianma_disk_free_bytes{`, 500},
	{"size", "nucleic|display", `qianma_disk_size_bytes{`, 1000},
	{"breaker", "display", `qianma_breaker_state{peer="p",`, 0},
	{"drill", "display", `qianma_drill_under_way{`, 0},
	{"gateway", "display", `qianma_display_webhook_failing{`, 0},
	{"rejected", "nucleic", `qianma_batches_rejected_total{kind="results",`, 0},
	{"uploads", "nucleic", `qianma_http_requests_total{pattern="POST /v1/results/batch",status="200",`, 10},
	{"failed-uploads", "nucleic", `qianma_http_requests_total{pattern="POST /v1/results/batch",status="503",`, 0},
	{"codes", "display", `qianma_http_requests_total{pattern="GET /v1/code",status="200",`, 100},
	{"failed-codes", "display", `qianma_http_requests_total{pattern="GET /v1/code",status="429",`, 0},
	{"shed", "display", `qianma_http_shed_total{class="vital",`, 0},
	{"quick", "display", `qianma_http_seconds_bucket{pattern="GET /v1/code",le="1",`, 100},
	{"timed", "display", `qianma_http_seconds_bucket{pattern="GET /v1/code",le="+Inf",`, 100},
	{"current", "display", `qianma_display_answers_total{source="middle_store",`, 100},
	{"old", "display", `qianma_display_answers_total{source="none",`, 0},
}

type values = map[string]float64

var overload = fault{values: values{"shed unicom": 500, "failed-codes unicom": 500, "failed-uploads unicom": 10, "quick unicom": 20, "old unicom": 9}, lingers: values{"age .": 99}, probe: "swab"}

// Goal: in each incident only the cause is announced, within two minutes unless it says otherwise, and nothing after the repair.
// Method: promtool runs the shipped rules over a simulated province, on simulated time.
func TestIncidentsAnnounceTheirCause(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("there is no promtool here: install Debian's package prometheus")
	}
	const long = 12 * time.Minute
	carrierLost := fault{down: "unicom", lingers: values{"age mobile": 99, "breaker mobile": 2}, probe: "code"}
	drilled := carrierLost
	drilled.values = values{"drill mobile": 1}
	hostLost := fault{down: "unicom-.*-2", values: values{"breaker unicom": 2}}
	noQuorum := fault{values: values{"leader unicom-nucleic": 0, "failed-uploads unicom": 10}, lingers: values{"age mobile": 99}, probe: "swab"}
	noStores := fault{down: "middlestore", lingers: values{"old .": 100}, probe: "code", both: true}
	partition := fault{values: values{"age .": 99, "breaker .": 2}}
	overloadWith := func(down, slow string) fault {
		f := overload
		f.down, f.slow = down, slow
		return f
	}
	hardOverload := fault{slow: "nucleic|display|middlestore", refused: 0.9, probe: "code", both: true}
	shedding := fault{values: values{"shed unicom": 500}}
	whileMobileSheds := func(slow string) fault {
		return fault{slow: slow, values: values{"shed mobile": 500}, lingers: values{"age mobile": 99}, probe: "code"}
	}
	incidents := []incident{
		{name: "a dead process", fault: fault{down: "unicom-nucleic-1"}, lasts: long, alert: "ProcessDown", within: 2 * time.Minute},
		{name: "a dead host", fault: hostLost, lasts: long, alert: "HostDown"},
		{name: "a dead carrier", fault: carrierLost, lasts: long, alert: "CarrierDown"},
		{name: "a partition", fault: partition, lasts: long, alert: "Partition"},
		{name: "all middle stores down", fault: noStores, lasts: 142 * time.Second, alert: "MiddleStoresDown"},
		{name: "all of nucleic down", fault: fault{down: "nucleic", lingers: values{"age .": 99}, probe: "swab", both: true}, lasts: long, alert: "SubsystemDown"},
		{name: "all of places down", fault: fault{down: "places"}, lasts: long, alert: "SubsystemDown"},
		{name: "no quorum", fault: noQuorum, lasts: long, alert: "NoLeader"},
		{name: "overload", fault: overload, lasts: long, alert: "Overloaded"},
		{name: "an overload in which scrapes time out", fault: hardOverload, lasts: 3 * time.Minute, alert: "Overloaded"},
		{name: "an overload in which one carrier's nucleic times out", fault: overloadWith("", "unicom-nucleic"), lasts: long, alert: "Overloaded"},
		{name: "an overload whose evidence is lost", before: overload, fault: fault{slow: "unicom-display"}, lasts: time.Minute, alert: "Overloaded"},
		{name: "an overload that delays the other carrier's results", fault: fault{values: values{"shed mobile": 500}, probe: "delivery"}, lasts: long, alert: "Overloaded"},
		{name: "nucleic killed in an overload", fault: overloadWith("nucleic", "unicom-places"), lasts: long, alert: "Overloaded SubsystemDown"},
		{name: "a host that times out in an overload", fault: overloadWith("", "unicom-.*-2"), lasts: long, alert: "Overloaded"},
		{name: "an overloaded carrier whose busy processes time out", before: shedding, fault: whileMobileSheds("unicom-(nucleic|display|middlestore)"), lasts: long, alert: "Overloaded"},
		{name: "an overloaded carrier that vanishes", before: shedding, fault: whileMobileSheds("unicom"), lasts: long, alert: "Overloaded CarrierDown"},
		{name: "a host killed in an overload", fault: overloadWith("unicom-.*-2", "unicom-places"), lasts: long, alert: "Overloaded HostDown"},
		{name: "a carrier killed in its overload", before: overload, fault: fault{down: "unicom", refused: 0.9}, lasts: long, alert: "Overloaded CarrierDown"},
		{name: "a host that vanishes", fault: fault{slow: "unicom-.*-2"}, lasts: long, alert: "HostDown"},
		{name: "a carrier that vanishes", fault: fault{slow: "unicom", probe: "code"}, lasts: long, alert: "CarrierDown"},
		{name: "a host that vanishes as its overload ends", before: shedding, fault: fault{slow: "unicom-.*-2"}, lasts: long, alert: "HostDown", within: 150 * time.Second, earlier: "Overloaded"},
		{name: "a carrier that vanishes as its overload ends", before: shedding, fault: fault{slow: "unicom"}, lasts: long, alert: "CarrierDown", earlier: "Overloaded"},
		{name: "a carrier that vanishes, and so overloads the other", fault: overloadWith("", "mobile"), lasts: long, alert: "Overloaded CarrierDown"},
		{name: "all of nucleic hangs", fault: fault{slow: "nucleic"}, lasts: long, alert: "SubsystemDown"},
		{name: "a full disk", fault: fault{down: "unicom-(nucleic-1|middlestore)", values: values{"free unicom": 0, "leader unicom": 0, "failed-uploads unicom": 10}, lingers: values{"age mobile": 99}, probe: "swab"}, lasts: long, alert: "DiskFull"},
		{name: "a full disk under all", fault: fault{down: "nucleic|middlestore", values: values{"free .": 0, "failed-codes .": 50}, probe: "code", both: true}, lasts: long, alert: "DiskFull"},
		{name: "a dead proxy", fault: fault{probe: "code"}, lasts: long, alert: "ProbeFails", within: 2 * time.Minute},
		{name: "both proxies dead", fault: fault{probe: "code", both: true}, lasts: long, alert: "NoCodes"},
		{name: "results do not arrive", fault: fault{probe: "delivery"}, lasts: long, alert: "ResultsLate"},
		{name: "codes fail", fault: fault{values: values{"failed-codes unicom": 50}}, lasts: long, alert: "CodesFail"},
		{name: "a dead gateway", fault: fault{values: values{"gateway unicom": 1}}, lasts: long, alert: "GatewayFails", within: 5 * time.Minute},
		{name: "a lab's rows are rejected", fault: fault{values: values{"rejected unicom-nucleic-1": 0.1}}, lasts: 2 * time.Minute, alert: "RowsRejected", outlasts: true},
		{name: "an overload of 25 s, which touches three scrapes", fault: overload, lasts: 3 * scrape},
		{name: "a drain", fault: hostLost, lasts: 15 * time.Minute, drained: "unicom2"},
		{name: "a dead host beside a drained one", fault: fault{down: "-2"}, lasts: long, drained: "unicom2", alert: "HostDown"},
		{name: "a drill", fault: drilled, lasts: 5 * time.Minute},
		{name: "a quorum lost to dead processes", fault: fault{down: "unicom-nucleic", values: values{"breaker .": 2}}, lasts: long, alert: "NoLeader"},
		{name: "no quorum as a carrier returns", before: carrierLost, fault: noQuorum, lasts: long, alert: "NoLeader"},
		{name: "a dead host just after its carrier returned", before: carrierLost, pause: scrape, fault: hostLost, lasts: long, alert: "HostDown"},
		{name: "a partition just after a lost quorum", before: noQuorum, pause: scrape, fault: partition, lasts: long, alert: "Partition"},
		{name: "a dead carrier just after a drill", before: drilled, pause: scrape, fault: carrierLost, lasts: long, alert: "CarrierDown"},
		{name: "a host that does not return with its carrier", before: carrierLost, fault: hostLost, lasts: long, alert: "HostDown", within: 2 * time.Minute},
	}
	rules, err := filepath.Abs("../../services/package/watch/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file, text := filepath.Join(t.TempDir(), "incidents.yaml"), fmt.Sprintf("rule_files: [%s]\nevaluation_interval: %s\ntests:\n", rules, scrape)
	for _, in := range incidents {
		text += in.promtoolTest()
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

type incident struct {
	name string
	fault
	lasts    time.Duration
	before   fault         // an earlier fault, which is repaired when this one begins
	pause    time.Duration // or so much sooner
	drained  string        // a host that is drained meanwhile
	alert    string        // the names of those that fire, separated by spaces
	earlier  string        // the alert of the fault in before, which the test ignores
	within   time.Duration // from the first scrape that shows the fault; 0: 90 s, which leaves 30 s for that scrape and for Alertmanager
	outlasts bool          // the alert is about the past, and stays
}

func (in incident) promtoolTest() string {
	var b strings.Builder
	fmt.Fprintf(&b, "  - name: %s\n    interval: %s\n    input_series:\n", quoted(in.name), scrape)
	repaired := faultBegins + in.lasts
	end := repaired + aftermath
	during := func(at, extra time.Duration) bool { return faultBegins <= at && at < repaired+extra }
	// active returns the fault that shows at a time. The later of two hides the earlier.
	active := func(at, extra time.Duration) fault {
		switch {
		case during(at, extra):
			return in.fault
		case time.Minute <= at && at < faultBegins-in.pause+extra:
			return in.before
		}
		return fault{}
	}
	add := func(series string, value func(at time.Duration) any) {
		var samples []string
		for at := time.Duration(0); at <= end; at += scrape {
			samples = append(samples, fmt.Sprint(value(at)))
		}
		fmt.Fprintf(&b, "      - {series: '%s', values: '%s'}\n", series, strings.Join(samples, " "))
	}
	number := map[bool]int{true: 1}
	for _, carrier := range []string{"unicom", "mobile"} {
		for _, process := range []string{"nucleic-1", "nucleic-2", "display-1", "display-2", "middlestore-1", "places-1", "backbone-2"} {
			subsystem, host, _ := strings.Cut(process, "-")
			name := carrier + "-" + process
			labels := fmt.Sprintf(`job="qianma",carrier=%q,host=%q,subsystem=%q,process=%q}`, carrier, carrier+host, subsystem, name)
			matches := func(pattern string) bool { return pattern != "" && regexp.MustCompile(pattern).MatchString(name) }
			slow := func(at time.Duration) bool { return matches(active(at, 45*time.Second).slow) }
			dead := func(at time.Duration) bool { return slow(at) || matches(active(at, 0).down) }
			add("scrape_duration_seconds{"+labels, func(at time.Duration) any { return 10 * number[slow(at)] })
			add("up{"+labels, func(at time.Duration) any { return number[!dead(at)] })
			for _, s := range signals {
				if !slices.Contains(strings.Split(s.subsystems, "|"), subsystem) {
					continue
				}
				total := 0.0
				add(s.series+labels, func(at time.Duration) any {
					value := s.healthy
					faulty, lingering := s.in(active(at, 0).values, name), s.in(active(at, 90*time.Second).lingers, name)
					switch {
					case dead(at):
						return "stale"
					case faulty != nil:
						value = *faulty
					case lingering != nil:
						value = *lingering
					}
					if isCounter := strings.Contains(s.series, "_total{") || strings.Contains(s.series, "_bucket{"); isCounter {
						total += value * scrape.Seconds()
						return total
					}
					return value
				})
			}
		}
		probed := func(at time.Duration) time.Duration { return at.Truncate(time.Minute) }
		failedStep := func(at time.Duration) string {
			if f := active(probed(at), 0); f.both || carrier == "unicom" {
				return f.probe
			}
			return ""
		}
		labels := fmt.Sprintf("{carrier=%q}", carrier)
		add("qianma_probe_timestamp_seconds"+labels, func(at time.Duration) any { return probed(at).Seconds() })
		add("qianma_probe_refused_ratio"+labels, func(at time.Duration) any { return active(probed(at), 0).refused })
		add("qianma_probe_success"+labels, func(at time.Duration) any { return number[failedStep(at) == ""] })
		add("qianma_probe_code_success"+labels, func(at time.Duration) any { return number[failedStep(at) != "code"] })
	}
	if in.drained != "" {
		add(fmt.Sprintf(`%s{carrier="unicom",host=%q}`, MaintenanceMetric, in.drained), func(at time.Duration) any { return 99999 * number[during(at, 0)] })
	}

	announced := fmt.Sprintf(`ALERTS{alertstate="firing", severity!="none", alertname!="Qianma%s"}`, in.earlier)
	b.WriteString("    promql_expr_test:\n")
	expect := func(at time.Duration, expr, names string) {
		var samples []string
		for name := range strings.FieldsSeq(names) {
			samples = append(samples, fmt.Sprintf(`{labels: '{alertname="Qianma%s"}', value: 1}`, name))
		}
		fmt.Fprintf(&b, "      - {expr: 'group by (alertname) (%s) # %s', eval_time: %ds, exp_samples: [%s]}\n", expr, strings.ReplaceAll(in.name, "'", ""), int(at.Seconds()), strings.Join(samples, ", "))
	}
	expect(faultBegins+max(in.within, 90*time.Second), announced, in.alert)
	expect(end, fmt.Sprintf("last_over_time(%s[%ds])", announced, int((end-faultBegins).Seconds())), in.alert)
	if in.before.down == "" && in.before.values == nil {
		expect(faultBegins, "last_over_time("+announced+"[1h])", "")
	}
	if !in.outlasts {
		expect(repaired+time.Minute+scrape, announced, "")
	}
	return b.String()
}

// in returns the signal's value at a process, if a fault has one.
func (s signal) in(all values, process string) *float64 {
	for where, value := range all {
		if key, pattern, _ := strings.Cut(where, " "); key == s.key && regexp.MustCompile(pattern).MatchString(process) {
			return &value
		}
	}
	return nil
}
