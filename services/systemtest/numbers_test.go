//go:build system

package systemtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var numbersSeeds = flag.Int("numbers.seeds", 12, "how many pairs of hospitals' files TestTwoHospitals draws")

// numberer is a hospital that sends swabs and results from one file.
type numberer struct {
	*world
	site, lab, sitePass, labPass string
}

func newNumberer(w *world, county string) *numberer {
	pass := func(role, unit string) string {
		code, _ := w.grant(role+county, "--role", role, "--unit", unit)
		dir := filepath.Join(w.t.TempDir(), role)
		w.must("access", "enrol", code, "--out", dir)
		return dir
	}
	site, lab := county+"-H", county+"-LAB"
	return &numberer{w, site, lab, pass("booth", site), pass("lab", lab)}
}

// patient is a row of a hospital's file.
type patient struct {
	document
	number, pool, outcome string
	sampled, tested       time.Duration // how long ago
	listed                bool          // the uploader has given a reason why the row is not taken
}

// send uploads an edition of the hospital's file, and marks the rows that it lists as rejected.
func (h *numberer) send(patients []*patient, withResults bool, args ...string) string {
	text := "样本编号,混采方式,采样点,采样时间,身份证号,检测机构,检测结果,检测时间,报告时间\n"
	for _, p := range patients {
		outcome, tested := p.outcome, began.Add(-p.tested).Format(time.RFC3339)
		if !withResults {
			outcome, tested = "", ""
		}
		text += strings.Join([]string{p.number, p.pool, h.site, began.Add(-p.sampled).Format(time.RFC3339), p.document.number, h.lab, outcome, tested, tested}, ",") + "\n"
	}
	path := h.tempFile("day.csv", text)
	out := h.must(append([]string{"upload", "files", path, "--pass", h.labPass, "--site-pass", h.sitePass}, args...)...)
	files, _ := filepath.Glob(path + ".rejected*") // the pattern is valid
	for _, file := range files {
		rejected, err := os.ReadFile(file)
		if err != nil {
			h.t.Fatal(err)
		}
		for _, p := range patients {
			p.listed = p.listed || strings.Contains(string(rejected), p.document.number)
		}
	}
	return out
}

// status is the state of a person's newest test at a carrier.
func (w *world) status(carrier string, d document) string {
	var code answer
	w.get(carrier+"-display-1", "/v1/code?person="+w.person(d), &code)
	if code.Nucleic == nil {
		return "none"
	}
	return code.Nucleic.Status
}

// drawPatients fills tubes with numbers that the other hospital draws too.
func drawPatients(rng *rand.Rand, seed int) (patients []*patient) {
	for _, serial := range rng.Perm(6)[:4] {
		tube := patient{number: fmt.Sprintf("2027%04d%03d", seed, serial), pool: "1", outcome: []string{"阴性", "阳性"}[rng.IntN(2)]}
		tube.sampled = 3*time.Hour + time.Duration(rng.IntN(3))*13*time.Hour + time.Duration(rng.IntN(120))*time.Minute
		tube.tested = time.Hour + time.Duration(rng.Int64N(int64(tube.sampled-2*time.Hour)))
		people := 1
		if rng.IntN(3) == 0 {
			tube.pool, people = "10", 3
		}
		for range people {
			p := tube
			p.document = newResident()
			patients = append(patients, &p)
		}
	}
	return patients
}

func TestTwoHospitals(t *testing.T) {
	t.Parallel()
	w := start(t, "--access", "enforce", "--links", "proxied")
	first, second := newNumberer(w, "520103"), newNumberer(w, "520113")
	w.run("own-results", func(t *testing.T, w *world) { overlappingFiles(t, []*numberer{first.in(w), second.in(w)}) })
	w.run("sent-before", func(t *testing.T, w *world) { sentBefore(t, first.in(w)) })
	w.run("partition", func(t *testing.T, w *world) { sentInAPartition(t, second.in(w)) })
	if !testing.Short() {
		w.run("pages", func(t *testing.T, w *world) { pagesInAPartition(t, w, first.in(w)) })
	}
}

// in returns the hospital for a subtest.
func (h *numberer) in(w *world) *numberer {
	return &numberer{w, h.site, h.lab, h.sitePass, h.labPass}
}

// overlappingFiles has both hospitals send the same numbers. Each has answered that its numbers are its own, or has
// not been asked. Editions with and without results arrive in any order, and some arrive twice.
func overlappingFiles(t *testing.T, hospitals []*numberer) {
	w, bySeed := hospitals[0].world, map[int][]*patient{}
	for seed := range *numbersSeeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		var uploads []func()
		for _, h := range hospitals {
			patients, args := drawPatients(rng, seed), []string{"--profiles", t.TempDir()}
			if rng.IntN(3) == 0 {
				args = append(args, "--confirm", "--answer", "tube:numbers=own")
			}
			for _, withResults := range []bool{true, rng.IntN(2) == 0} {
				uploads = append(uploads, func() { h.send(patients, withResults, args...) })
			}
			bySeed[seed] = append(bySeed[seed], patients...)
		}
		for _, i := range rng.Perm(len(uploads)) {
			uploads[i]()
		}
	}
	w.equal()
	for seed, patients := range bySeed {
		for _, p := range patients {
			want, got := map[string]string{"阴性": "negative", "阳性": "positive"}[p.outcome], w.status("unicom", p.document)
			if p.listed || !strings.Contains(got, want) {
				t.Errorf("seed %d: %+v is %s", seed, *p, got)
			}
		}
	}
}

func sentBefore(t *testing.T, h *numberer) {
	patients := drawPatients(rand.New(rand.NewPCG(1, 1)), 9999)
	h.send(patients, true, "--profiles", t.TempDir(), "--confirm", "--answer", "tube:numbers=shared")
	facts := h.equal()
	for _, answer := range []string{"", "own"} {
		out := h.send(patients, true, "--profiles", t.TempDir(), "--confirm", "--answer", "tube:numbers="+answer)
		if strings.Count(out, "accepted 0 + duplicate") != 2 || h.equal() != facts {
			t.Errorf("with the answer %q:\n%s", answer, out)
		}
	}
}

func sentInAPartition(t *testing.T, h *numberer) {
	ill := &patient{document: newResident(), number: "20279998001", pool: "1", outcome: "阳性", sampled: 3 * time.Hour, tested: time.Hour}
	heal := cutCarriers(t, h.world)
	out := h.send([]*patient{ill}, true, "--profiles", t.TempDir(), "--confirm", "--answer", "tube:numbers=own")
	(&hospital{world: h.world}).shows(ill.document, "red")
	heal()
	h.equal()
	var found struct{ Tubes []struct{ Tube string } }
	h.get("mobile-nucleic-1", "/v1/tubes?printed="+ill.number, &found)
	if len(found.Tubes) != 1 || strings.Count(out, "accepted 1 + duplicate 0") != 2 {
		t.Fatalf("the printed number finds %v after\n%s", found, out)
	}
	var tube struct{ Members, Results []any }
	if h.get("mobile-nucleic-1", "/v1/tubes/"+found.Tubes[0].Tube, &tube); len(tube.Members) != 1 || len(tube.Results) != 1 {
		t.Errorf("the merged tube has %+v", tube)
	}
	if out := h.must("trace", "--tube", ill.number); !strings.Contains(out, found.Tubes[0].Tube) {
		t.Error(out)
	}
}

// pagesInAPartition has a clerk upload a number that another hospital uses, and a row with a broken ID number. Then a
// booth swabs somebody, and the lab reports that tube. The carriers cannot reach each other meanwhile.
func pagesInAPartition(t *testing.T, w *world, other *numberer) {
	needChromium(t)
	untested := &patient{document: newResident(), number: "20279997001", pool: "1", sampled: 4 * time.Hour}
	other.send([]*patient{untested}, false, "--profiles", t.TempDir())
	w.equal()
	b, origin, h := browse(t), w.url("unicom-display-1"), &hospital{world: w}
	b.signIn(w, origin+"/lab", "lab-7", "--role", "lab", "--unit", "lab-7")
	b.signIn(w, origin+"/upload", "ward-7", "--role", "booth", "--unit", "520115-07")
	heal := cutCarriers(t, w)

	ill, sampled, tested := newResident(), began.Add(-3*time.Hour).Format(time.RFC3339), began.Add(-time.Hour).Format(time.RFC3339)
	row := func(number, id string) string {
		return strings.Join([]string{number, "1", sampled, id, "阳性", tested, tested}, ",") + "\n"
	}
	file := "样本编号,混采方式,采样时间,身份证号,检测结果,检测时间,报告时间\n" + row(untested.number, ill.number) + row("20279997002", "5201")
	b.holds("a file can be chosen", `($("agree")?.click(), $("file"))`)
	b.run(`const given = new DataTransfer(); given.items.add(new File([%q], "day.csv")); $("file").files = given.files; $("file").dispatchEvent(new Event("change"))`, file)
	b.holds("the page asks about the numbers", `document.getElementsByName("tube:numbers").length === 1 && $("sendSwabs")?.disabled === false`)
	b.run(`$("sendSwabs").click()`)
	b.holds("both carriers have the rows", `!$("sendSwabs") && $("resultFaults").querySelectorAll("tbody tr").length === 1`)
	h.shows(ill, "red")

	swabbed := newResident()
	b.open(origin + "/booth")
	b.run(`$("operator").value = "n-17"; document.querySelector("#setup button").click()`)
	eval[bool](b, fmt.Sprintf(`take("CUT-0001").then(() => take(%q)).then(() => true)`, swabbed.number))
	b.holds("the booth has sent its swab to both carriers", `queue.entries.some((e) => e.path === "/v1/registrations" && e.state === "both")`)
	b.signIn(w, origin+"/lab", "lab-8", "--role", "lab", "--unit", "lab-8")
	b.run(`nav.go("single"); $("oneTube").value = "CUT-0001"; $("oneOutcome").value = "positive"`)
	b.holds("the result is previewed", `previewed ? !$("oneSend").hidden : ($("oneTest").value = $("oneTest").required ? "covid-19" : "", $("oneCheck").click(), false)`)
	b.run(`$("oneSend").click()`)
	h.shows(swabbed, "orange")

	heal()
	w.equal()
	var found struct{ Tubes []any }
	w.get("mobile-nucleic-1", "/v1/tubes?printed=20279997002", &found)
	if got := w.status("mobile", untested.document); got != "pending" || len(found.Tubes) > 0 {
		t.Errorf("the other hospital's patient is %s; the row without a swab has made %v", got, found.Tubes)
	}
}
