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
	return `(` + well + ` || $("whole").dataset.well === "false" && doors.list.every(isReady) &&
		Array.from(document.querySelectorAll(".cause[data-tone=bad]")).every((c) => c.dataset.alert === "QianmaDiskLow"))`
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
	b.holds("every process that should reports", `doors.list.filter(reports).every((p) => seenOf(p).report.sampled_at)`)
	b.holds("the overview has the tests a second, the lag, and a result's time to a code", `/\d/.test($("flow-tests").textContent) &&
		/\d m?s/.test($("flow-lag").textContent) && ["tests", "lag", "delay"].every((id) => document.querySelector("#" + id + " .plot"))`)
	b.look("ops-well")
	endDrill := exercise.Announce(w.data, exercise.Drill, "by-hand")
	defer endDrill()
	b.holds("a drill is named", `$("exercises").textContent.includes("A drill is under way: by-hand")`)
	w.says("DRILL by-hand is under way", "status")
	w.must("kill", "--carrier", "unicom", "--subsystem", "nucleic", "--hold")
	b.holds("who is gone is seen", `document.getElementById("whole").dataset.well === "false" && document.querySelectorAll(".unseen").length === 3`)
	b.holds("the cause comes first, with its effect and its advice", `$("causes").firstChild.dataset.alert === "QianmaNoLeader" &&
		$("causes").firstChild.querySelector("code") && $("whole").textContent.includes("Uploads fail over to the other carrier") &&
		$("causes").firstChild.textContent.includes("Tests at Unicom") && !document.querySelector("[data-alert=QianmaPartition]")`)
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

	b.outlivesItsCarrier(w)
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

// outlivesItsCarrier kills the carrier that the page came from. The other one then judges, in either language.
func (b *browser) outlivesItsCarrier(w *world) {
	const speak = `$("lang").value = %q; $("lang").onchange(); true`
	w.must("kill", "--carrier", "mobile", "--hold")
	b.holds("a carrier is one cause", `document.querySelector(".cause[data-alert=QianmaCarrierDown]").textContent.includes("The other carrier serves everybody") &&
		!document.querySelector("[data-alert=QianmaProcessDown], [data-alert=QianmaPartition]")`)
	eval[bool](b, fmt.Sprintf(speak, "zh"))
	b.holds("also in Chinese", `$("causes").textContent.includes("由另一家运营商承担全部服务")`)
	b.look("ops-carrier-gone")
	eval[bool](b, fmt.Sprintf(speak, "en"))
	w.must("release", "--all")
	b.holds("all is well again", opsWell(b.t))

	b.open("about:blank")
	b.open(w.url("mobile-display-2") + "/ops#alerts/QianmaDiskFull")
	b.holds("an alert's link opens its runbook", `$("QianmaDiskFull").open && $("QianmaDiskFull").textContent.includes("docs/incidents/disk-full.md") &&
		$("QianmaDiskFull").querySelector("pre").textContent.includes("1. ")`)
	eval[bool](b, `nav.go("overview"); true`)
}
