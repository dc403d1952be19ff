//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/exercise"
)

// opsWell is true of an operations page that finds nothing wrong with the province. Where the
// disk under the tests is nearly full, the page may rightly say that, and nothing else.
func opsWell(t testing.TB) string {
	t.Helper()
	const well = `$("whole").dataset.well === "true"`
	use, err := vfs.Default.GetDiskUsage(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if use.AvailBytes > (use.UsedBytes+use.AvailBytes)/8 { // the alert's tenth, and what the tests write
		return well
	}
	return `(` + well + ` || $("whole").dataset.well === "false" && diagnose(trafficSteps()).causes.every((c) => c.minor || c.alert === "QianmaDiskLow"))`
}

// operator sees a subsystem go and return, and reads the report of a load run.
func (b *browser) operator(w *world) {
	b.open(w.url("mobile-display-2") + "/ops")
	b.holds("without a pass it asks for one, and judges nothing", signedOut+` && $("whole").dataset.well === ""`)
	b.signIn(w, w.url("mobile-display-2")+"/ops", "sre-1", "--role", "sre")
	b.holds("all is well", opsWell(b.t))
	w.green()
	b.holds("requests are drawn from what the processes kept", `document.querySelectorAll("#charts .plot").length >= 2 &&
		processesOf("", "nucleic").some((p) => seen[p.name].traffic.some((point) => point.requests > 0 && point.latency.length > 1))`)
	b.holds("every process that should reports", `!document.querySelector(".cause:not([data-alert])")`)
	b.holds("the overview has the tests a second, the lag, and a result's time to a code", `/\d/.test($("flow-tests").textContent) &&
		/\d m?s/.test($("flow-lag").textContent) && ["tests", "lag", "delay"].every((id) => document.querySelector("#" + id + " .plot"))`)
	b.look("ops-well")
	endDrill := exercise.Announce(w.data, exercise.Drill, "by-hand")
	defer endDrill()
	b.holds("a drill is named", `$("exercises").textContent.includes("A drill is under way: by-hand")`)
	w.says("DRILL by-hand is under way", "status")
	w.must("kill", "--carrier", "unicom", "--subsystem", "nucleic", "--hold")
	b.holds("who is gone is seen", `document.getElementById("whole").dataset.well === "false" && document.querySelectorAll(".unseen").length === 3`)
	b.holds("it is one cause with its runbook, and people are served by the other carrier", `
		document.querySelectorAll(".cause[data-alert=QianmaProcessDown]").length === 1 && document.querySelector(".cause[data-alert=QianmaProcessDown] code") &&
		$("service-nucleic").textContent === ui.t("serviceStates.partly", carrierName("mobile"))`)
	b.holds("the others know when they last heard of it", `lastHeard(processesOf("unicom", "nucleic")) > 0`)
	b.holds("the advice names the drill", `$("causes").textContent.includes("The drill is the likely cause")`)
	b.look("ops-during-a-drill")
	endDrill()
	b.holds("without the drill it is an outage", `!$("exercises").textContent && !$("causes").textContent.includes("drill")`)
	b.look("ops-nucleic-gone")
	eval[bool](b, `nav.go("processes"); true`)
	b.holds("who is unseen stands first", `document.querySelector("#table td").textContent.indexOf("unicom-nucleic-") === 0`)
	b.look("ops-processes")
	eval[bool](b, `nav.go("overview"); true`)
	w.must("release", "--all")
	b.holds("all is well again", opsWell(b.t))

	b.diagnoses()
	b.parts()

	// What a load run came to is read on the page, whatever its verdict.
	if out, err := w.try("load", "scan", "--rate", "20", "--duration", "2s", "--shared"); !strings.Contains(out, "report: ") {
		b.t.Fatalf("load: %v\n%s", err, out)
	}
	lastSwab := time.Now()
	b.reload()
	b.holds("the run is listed", `runs.length === 1 && document.querySelector("#runs a strong").textContent === "scan"`)
	eval[bool](b, `nav.go("runs"); true`)
	b.look("ops-runs")
	eval[bool](b, `document.querySelector("#runs a").click(); true`)
	b.holds("its report is there", `document.getElementById("page").contentDocument.querySelector("h1").textContent.indexOf("scan on ") === 0`)
	b.look("ops-report")
	b.do(chromedp.NavigateBack())
	b.holds("the province is there again", `!document.getElementById("now").hidden`)
	b.countsTests(w, lastSwab)
}

// countsTests wants the samples that the page draws to add up to the tests that a load run's JSON has acknowledged.
func (b *browser) countsTests(w *world, lastSwab time.Time) {
	const counted = `flatten(doors.list.map((p) => seenOf(p).traffic)).reduce((sum, point) => sum + ((point.metrics || {}).qianma_tests_total || 0), 0)`
	b.holds("earlier swabs are counted", fmt.Sprintf(`processesOf("", "nucleic").every((p) => Date.parse((seenOf(p).report || {}).sampled_at) > %d)`, lastSwab.UnixMilli()))
	before, folder := eval[int](b, counted), b.t.TempDir()
	out, _ := w.try("load", "booth", "--rate", "100", "--duration", "2s", "--shared", "--out", folder) // whatever its verdict
	var run struct{ Acked int }
	if raw, err := os.ReadFile(filepath.Join(folder, "result.json")); err != nil || json.Unmarshal(raw, &run) != nil || run.Acked == 0 {
		b.t.Fatalf("load: %v\n%s", err, out)
	}
	b.holds(fmt.Sprintf("the run's %d tests are counted and drawn", run.Acked),
		fmt.Sprintf(`%s === %d && flowOf(doors.list, trafficSteps().slice(-8)).some((step) => step.tests > 1)`, counted, before+run.Acked))
}

// diagnoses tells the page what processes might have said, and wants what it makes of that: the
// state of each service, and the causes. All is put back before the page's next look.
func (b *browser) diagnoses() {
	const scene = `(() => {
		const real = Object.assign({}, seen), was = observedAt;
		const those = (name) => doors.list.filter((p) => new RegExp(name).test(p.name)).map((p) => seen[p.name]);
		const set = (name, to) => those(name).forEach((s) => Object.assign(s, to));
		const unseen = (name) => set(name, { state: "unseen" });
		const leaderless = (name) => set(name, { state: "unready", faults: ["shard-0-has-a-leader: no leader is known"] });
		const placed = () => [1, 2, 3].map((n) => ["unicom-nucleic-" + n]).forEach(([name], shard, holders) => set(name, { holders, shards: [{ shard, leader: name }] }));
		const expects = (origin, seq, looks = 2) => {
			set(".", { marks: { [origin]: { seq: 4 } } });
			set("display", { status: { expected: { [origin]: seq } } });
			while (looks--) compareMarks();
		};
		const alert = (name, a) => those(name).forEach((s) => s.report.alerts.push(Object.assign({ severity: "warning", firing: true, value: 1 }, a)));
		const traffic = (name, counts) => set(name, { traffic: [Object.assign({ at: Math.floor(time.now() / STEP - 1) * STEP, seconds: 15 }, counts)] });
		try {
			observedAt = performance.now();
			for (const p of doors.list) seen[p.name] = { state: "ready", faults: [], traffic: [], report: { alerts: [] } };
			%s;
			const found = diagnose(trafficSteps());
			found.causes.forEach((c) => showCause(c, found.services));
			return found.services.map((s) => s.state).concat("|", found.causes.map((c) => c.alert || c.kind), "|", verdict(found)[0]).join(" ").trim();
		} finally { Object.assign(seen, real); observedAt = was; }
	})()`
	for said, want := range map[string]string{
		``: "served served served | | true",
		`unseen("unicom"); alert("mobile", {name: "QianmaBehind", labels: {origin: "unicom/nucleic/0/1"}})`: "partly partly partly | QianmaCarrierDown | false",
		`unseen("mobile-.*-1")`: "served served served | QianmaProcessDown | false",
		`set(".", {status: {hosts: {a: ["mobile-nucleic-1", "mobile-vaccine-1"]}}}); unseen("mobile-(nucleic|vaccine)-1")`: "served served served | QianmaHostDown | false",
		`unseen("unicom-nucleic"); alert("unicom-display", {name: "QianmaDiskFull", severity: "critical", firing: false})`: "served partly served | QianmaDiskFull | false",
		`unseen("unicom-nucleic-[12]"); leaderless("unicom-nucleic-3")`:                                                    "served partly served | QianmaProcessDown | false",
		`placed()`:                             "served served served | | true",
		`placed(); unseen("unicom-nucleic-2")`: "served partly served | QianmaProcessDown | false",
		`unseen("nucleic")`:                    "served unseen served | QianmaSubsystemDown | false",
		`unseen("display")`:                    "served served served | QianmaSubsystemDown | false",
		`unseen(".")`:                          "unseen unseen unseen | QianmaCarrierDown |",
		`leaderless("vaccine")`:                "served served down | QianmaNoLeader QianmaNoLeader | false",
		`leaderless("mobile-display")`:         "served served served | QianmaNoLeader | false",
		`unseen("middlestore"); alert("display", {name: "QianmaOldCodes", severity: "critical"})`: "old served served | QianmaMiddleStoresDown | false",
		`unseen("middlestore")`: "old served served | QianmaMiddleStoresDown | false",
		`alert("unicom", {name: "QianmaOverloaded", severity: "critical"}); alert("unicom", {name: "QianmaSyncSlow"})`:             "served served served | QianmaOverloaded | false",
		`alert("unicom", {name: "QianmaClockOff"}); alert("mobile", {name: "QianmaDiskLow", severity: "critical", firing: false})`: "served served served | QianmaDiskLow QianmaClockOff | false",
		`alert("unicom", {name: "QianmaElections", firing: false})`:                                                                "served served served | | true",
		`traffic("display", {requests: 100, failed: 20})`:                                                                          "failed served served | QianmaServerErrors | false",
		`expects("unicom/nucleic/0/1", 4)`:                                                                                         "served served served | | true",
		`expects("unicom/nucleic/0/1", 5, 1)`:                                                                                      "served served served | | true",
		`expects("unicom/nucleic/0/1", 5)`:                                                                                         "missing missing served | missing | false",
		`expects("unicom/vaccine/0/1", 5)`:                                                                                         "served served missing | missing | false",
		`unseen("nucleic|middlestore"); expects("unicom/nucleic/0/1", 5)`:                                                          "old unseen served | QianmaMiddleStoresDown QianmaSubsystemDown | false",
		`set("unicom", {report: null})`:                                                                                            "served served served | mute | true",
	} {
		if got := eval[string](b, fmt.Sprintf(scene, said)); got != want {
			b.t.Errorf("after %s the page finds %q, want %q", said, got, want)
		}
	}
}
