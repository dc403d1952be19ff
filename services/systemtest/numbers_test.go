//go:build system

package systemtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var numbersSeeds = flag.Int("numbers.seeds", 12, "how many pairs of hospitals' files TestTwoHospitals draws")

// numberer is a hospital that sends both swabs and results.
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

// The columns of a hospital's files.
const (
	swabColumns   = "混采方式,采样点,采样时间,身份证号"
	resultColumns = "检测机构,检测结果,检测时间,报告时间"
)

func (h *numberer) swabCells(p *patient) string {
	return strings.Join([]string{p.pool, h.site, began.Add(-p.sampled).Format(time.RFC3339), p.document.number}, ",")
}

func (h *numberer) resultCells(p *patient) string {
	tested := began.Add(-p.tested).Format(time.RFC3339)
	return strings.Join([]string{h.lab, p.outcome, tested, tested}, ",")
}

// bothPasses are the flags of a computer that is enrolled as the site and as the lab.
func (h *numberer) bothPasses() []string {
	return []string{"--pass", h.labPass, "--site-pass", h.sitePass}
}

// send uploads an edition of the hospital's combined file.
func (h *numberer) send(patients []*patient, withResults bool, args ...string) string {
	cells := func(p *patient) string {
		if !withResults {
			return h.swabCells(p) + "," + h.lab + ",,,"
		}
		return h.swabCells(p) + "," + h.resultCells(p)
	}
	return h.upload(patients, swabColumns+","+resultColumns, cells, append(h.bothPasses(), args...))
}

// upload sends a file with a row for each patient, and marks the patients whose numbers it lists as rejected.
func (h *numberer) upload(patients []*patient, columns string, cells func(*patient) string, args []string) string {
	text := "样本编号," + columns + "\n"
	for _, p := range patients {
		text += p.number + "," + cells(p) + "\n"
	}
	path := h.tempFile("day.csv", text)
	out := h.finishes(append([]string{"upload", "files", path}, args...)...)
	files, _ := filepath.Glob(path + ".rejected*") // the pattern is valid
	for _, file := range files {
		rejected, err := os.ReadFile(file)
		if err != nil {
			h.t.Fatal(err)
		}
		for _, p := range patients {
			p.listed = p.listed || strings.Contains(string(rejected), p.number)
		}
	}
	return out
}

// status is the state of a person's newest test in a middle store. A display that stalls answers from its older copy.
func (w *world) status(carrier string, d document) string {
	var code answer
	eventually(w.t, "a middle store answers", func() bool {
		code = answer{}
		w.get(carrier+"-display-1", "/v1/code?person="+w.person(d), &code)
		return code.Data.Source == "middle_store" || code.Data.Source == "other_carrier"
	})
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
	w := start(t, "--links", "proxied")
	first, second := newNumberer(w, "520103"), newNumberer(w, "520113")
	w.run("own-results", func(t *testing.T, w *world) { overlappingFiles(t, []*numberer{first.in(w), second.in(w)}) })
	w.run("lab-alone", func(t *testing.T, w *world) { labWithoutSite(t, first.in(w), second.in(w)) })
	w.run("others-tube", func(t *testing.T, w *world) { resultOfAnotherSitesTube(t, first.in(w), second.in(w)) })
	w.run("sent-before", func(t *testing.T, w *world) { sentBefore(t, first.in(w)) })
	w.run("partition", func(t *testing.T, w *world) { sentInAPartition(t, second.in(w)) })
	if !testing.Short() {
		w.run("lab-page", func(t *testing.T, w *world) { labPageWithOwnNumbers(t, first.in(w), second.in(w)) })
		w.run("pages", func(t *testing.T, w *world) { pagesInAPartition(t, w, first.in(w)) })
	}
}

// in returns the hospital for a subtest.
func (h *numberer) in(w *world) *numberer {
	return &numberer{w, h.site, h.lab, h.sitePass, h.labPass}
}

// overlappingFiles has both hospitals send the same numbers. Each has answered that its numbers are its own, or has
// not been asked. It sends combined files with and without results, or swabs and results in separate files. The files
// arrive in any order, and some arrive twice.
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
			if separateFiles := rng.IntN(2) == 0; separateFiles {
				args = append(args, h.bothPasses()...)
				swabs := func() { h.upload(patients, swabColumns, h.swabCells, args) }
				results := func() { h.upload(patients, resultColumns, h.resultCells, args) }
				uploads = append(uploads, []func(){swabs, results, results}[:2+rng.IntN(2)]...)
			} else {
				for _, withResults := range []bool{true, rng.IntN(2) == 0} {
					uploads = append(uploads, func() { h.send(patients, withResults, args...) })
				}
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

// sameNumber gives two hospitals an untested patient each, under one number. The second hospital's swab gets its suffix.
func sameNumber(first, second *numberer, number string) (other, own *patient) {
	other = &patient{document: newResident(), number: number, pool: "1", sampled: 4 * time.Hour}
	own = &patient{document: newResident(), number: number, pool: "1", outcome: "阳性", sampled: 3 * time.Hour, tested: time.Hour}
	first.send([]*patient{other}, false, "--profiles", first.t.TempDir())
	first.equal()
	second.send([]*patient{own}, false, "--profiles", first.t.TempDir())
	first.equal()
	return other, own
}

func (w *world) wantStatus(p *patient, want string) {
	w.t.Helper()
	if got := w.status("unicom", p.document); !strings.Contains(got, want) {
		w.t.Errorf("%+v is %s, want %s", *p, got, want)
	}
}

// labWithoutSite sends results from a computer that is enrolled only as a lab. A barcode that names one tube needs
// no answer. A number that several sites use is listed, and arrives once the computer knows its site.
func labWithoutSite(t *testing.T, first, second *numberer) {
	other, own := sameNumber(first, second, "20279996001")
	unique := &patient{document: newResident(), number: "BOOTH-96002", pool: "1", outcome: "阳性", sampled: 3 * time.Hour, tested: time.Hour}
	first.send([]*patient{unique}, false, "--profiles", t.TempDir())
	first.equal()
	out := second.upload([]*patient{own, unique}, resultColumns, second.resultCells, []string{"--pass", second.labPass, "--profiles", t.TempDir()})
	if !own.listed || unique.listed || !strings.Contains(out, "number_ambiguous") {
		t.Error(out)
	}
	second.upload([]*patient{own}, resultColumns, second.resultCells, append(second.bothPasses(), "--profiles", t.TempDir()))
	first.equal()
	first.wantStatus(other, "pending")
	first.wantStatus(own, "positive")
	first.wantStatus(unique, "positive")
}

// resultOfAnotherSitesTube has a hospital that has not answered report a tube from another hospital's file.
func resultOfAnotherSitesTube(t *testing.T, first, second *numberer) {
	ill := &patient{document: newResident(), number: "20279994001", pool: "1", outcome: "阳性", sampled: 3 * time.Hour, tested: time.Hour}
	first.send([]*patient{ill}, false, "--profiles", t.TempDir())
	first.equal()
	report := func(args ...string) string {
		return second.upload([]*patient{ill}, resultColumns, second.resultCells, slices.Concat(second.bothPasses(), []string{"--profiles", t.TempDir()}, args))
	}
	hasStray := func() bool {
		var list any
		first.get("unicom-display-1", "/v1/tasks?kind=stray&division=520113", &list)
		return strings.Contains(fmt.Sprint(list), ill.number)
	}
	if out := report(); !strings.Contains(out, "positive_without_swab") {
		t.Error(out)
	}
	first.equal()
	first.wantStatus(ill, "pending")
	eventually(t, "the county is told", hasStray)

	if out := report("--confirm", "--answer", "tube:numbers=shared"); strings.Contains(out, "without_swab") {
		t.Error(out)
	}
	first.equal()
	first.wantStatus(ill, "positive")
	eventually(t, "the stray has ended", func() bool { return !hasStray() })
}

// chooseFile is a script that gives a page a file with some text.
const chooseFile = `{ const given = new DataTransfer(); given.items.add(new File([%q], "day.csv")); $("file").files = given.files; $("file").dispatchEvent(new Event("change")) }`

// labPageWithOwnNumbers has a hospital's lab type one positive and upload another, by their printed numbers. The page
// holds them back until it knows the hospital's site.
func labPageWithOwnNumbers(t *testing.T, first, second *numberer) {
	needChromium(t)
	otherTyped, typed := sameNumber(first, second, "20279995001")
	otherFiled, filed := sameNumber(first, second, "20279995002")
	b := browse(t)
	b.signIn(first.world, first.url("unicom-display-1")+"/lab", "lab-9", "--role", "lab", "--unit", second.lab)
	file := "样本编号," + resultColumns + "\n" + filed.number + "," + second.resultCells(filed) + "\n"
	b.run(chooseFile, file)
	b.holds("the row is held back", `!busy && file && bad().length === 1 && bad()[0].code === "number_ambiguous"`)
	b.run(`$("send").click()`)
	b.holds("the county is told of it", `!busy && file.rows[0].reported && $("send").hidden`)
	b.run(`nav.go("single"); $("oneTube").value = %q; $("oneOutcome").value = "positive"`, typed.number)
	const check = `($("oneTest").value = $("oneTest").required ? "covid-19" : "", $("oneCheck").click(), false)`
	b.holds("the typed positive is rejected, and can be sent for a task", `$("single").textContent.includes(faultOf(NUMBER_AMBIGUOUS)) ? !$("oneSend").hidden : `+check)

	b.run(`$("ownSite").value = "mistyped"; $("ownSite").dispatchEvent(new Event("change"))`)
	b.holds("the row is listed", `!busy && file.rows[0].odd?.code === "positive_without_swab"`)
	b.holds("the typed result is listed", `previewed ? previewed.remark.code === "positive_without_swab" : `+check)

	b.run(`$("ownSite").value = %q; $("ownSite").dispatchEvent(new Event("change"))`, second.site)
	b.holds("the typed result is previewed", `previewed ? !$("oneSend").hidden : `+check)
	b.run(`$("oneSend").click()`)
	b.holds("the row can be sent", `!previewed && !busy && good().length === 1`)
	b.run(`nav.go("file"); $("send").click()`)
	b.holds("the row is sent", `!busy && file.rows[0].sent`)
	first.equal()
	first.wantStatus(typed, "positive")
	first.wantStatus(filed, "positive")
	first.wantStatus(otherTyped, "pending")
	first.wantStatus(otherFiled, "pending")

	others := &patient{document: newResident(), number: "20279995003", pool: "1", outcome: "阳性", sampled: 3 * time.Hour, tested: time.Hour}
	first.send([]*patient{others}, false, "--profiles", t.TempDir())
	first.equal()
	b.run(chooseFile, "样本编号,"+resultColumns+"\n"+others.number+","+second.resultCells(others)+"\n")
	b.holds("another site's tube can be sent", `!busy && file && good().length === 1`)
	b.run(`$("send").click()`)
	b.holds("its result is listed", `!busy && file.rows[0].sent && file.rows[0].odd.code === "positive_without_swab"`)
	b.run(`$("ownSite").value = ""; $("ownSite").dispatchEvent(new Event("change"))`)
	b.holds("it can be sent again", `!busy && good().length === 1 && !file.rows[0].odd`)
	b.run(`$("send").click()`)
	b.holds("it is sent again", `!busy && file.rows[0].sent`)
	first.equal()
	first.wantStatus(others, "positive")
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
	b.run(chooseFile, file)
	b.holds("the page does not ask about the numbers", `document.getElementsByName("tube:numbers").length === 0 && $("sendSwabs")?.disabled === false`)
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
	if got := w.status("mobile", untested.document); got != "pending" || len(found.Tubes) != 1 || !strings.Contains(fmt.Sprint(found.Tubes), "-FAULT") {
		t.Errorf("the other hospital's patient is %s; the positive without a swab is held as %v", got, found.Tubes)
	}
}
