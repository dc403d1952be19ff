//go:build system

package systemtest

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// hospital is a lab that has a listener, with the passes of its lab and of its site.
type hospital struct {
	*world
	lab, site, spool string
}

func newHospital(w *world) *hospital {
	pass := func(name, role, unit string) string {
		code, _ := w.grant(name, "--role", role, "--unit", unit, "--division", "520103")
		dir := filepath.Join(w.t.TempDir(), name)
		w.must("access", "enrol", code, "--out", dir)
		return filepath.Join(dir, "pass")
	}
	return &hospital{w, pass("lis", "lab", "lab-17"), pass("ward", "booth", "520103-01"), filepath.Join(w.t.TempDir(), "spool")}
}

func (h *hospital) listen(args ...string) (b *background, port string) {
	b = h.background(append([]string{"upload", "listen", "--mllp", "127.0.0.1:0", "--pass", h.lab, "--lab", "lab-17", "--site", "520103-01", "--site-pass", h.site, "--spool", h.spool}, args...)...)
	h.t.Cleanup(func() {
		_ = b.cmd.Process.Kill() // it may have been
		if <-b.done; h.t.Failed() {
			h.t.Log(b.text())
		}
	})
	var at []string
	eventually(h.t, "the listener says its port", func() bool {
		at = regexp.MustCompile(`MLLP on 127\.0\.0\.1:([0-9]+)`).FindStringSubmatch(b.text())
		return at != nil
	})
	return b, at[1]
}

// send has python3-hl7 send messages, and returns the acknowledgements that it got.
func (h *hospital) send(port string, messages ...string) string {
	path := h.tempFile("messages.hl7", strings.Join(messages, ""))
	out, _ := exec.Command("/usr/bin/python3", "/usr/bin/mllp_send", "--loose", "--file", path, "--port", port, "127.0.0.1").CombinedOutput() // it fails where its connection is closed
	return string(out)
}

func (h *hospital) drained() {
	eventually(h.t, "both carriers hold what the listener took", func() bool {
		left, err := os.ReadDir(filepath.Join(h.spool, "listener"))
		return err == nil && len(left) == 0
	})
}

func (h *hospital) shows(d document, colour string) {
	h.t.Helper()
	eventually(h.t, "a code is "+colour+" at both carriers", func() bool {
		return strings.HasPrefix(h.colourOf("unicom", d), colour) && strings.HasPrefix(h.colourOf("mobile", d), colour)
	})
}

// began is the time that messages count from.
var began = time.Now()

func stampOf(ago time.Duration) string { return began.Add(-ago).Format("20060102150405-0700") }

func reportOf(tube string, d document, reported time.Duration, observations ...string) string {
	text := fmt.Sprintf("MSH|^~\\&|LIS|某医院|||%s||ORU^R01|%s|P|2.5.1\rPID|1||%s^^^CN^NI\rOBR|1||%[2]s||||%[4]s\r", stampOf(reported), tube, d.number, stampOf(3*time.Hour))
	for _, o := range observations {
		f := strings.Fields(o)
		text += fmt.Sprintf("OBX|1|ST|%s||%s||||||%s|||%s\r", f[0], f[1], f[2], stampOf(2*time.Hour))
	}
	return text
}

// killBeforeAnswer passes one connection on to the listener, which it kills when that answers. The sender gets no answer.
func (h *hospital) killBeforeAnswer(b *background, port string) (front string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		h.t.Fatal(err)
	}
	go func() {
		defer l.Close()
		sender, err := l.Accept()
		if err != nil {
			return
		}
		defer sender.Close()
		if listener, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			defer listener.Close()
			go func() { _, _ = io.Copy(listener, sender) }()
			_, _ = bufio.NewReader(listener).ReadByte()
			_ = b.cmd.Process.Kill()
		}
	}()
	_, front, _ = net.SplitHostPort(l.Addr().String())
	return front
}

// TestLabSystems has the programs of two labs send to one province.
func TestLabSystems(t *testing.T) {
	t.Parallel()
	w := start(t, "--shards", "nucleic=4")
	w.run("guides", guidesWork)
	w.run("listener", labSendsHL7)
	w.run("any-language", exampleUploads)
	w.run("uploader", clerkUploadsADay)
	w.run("client", vendorLosesNothing) // the last: it destroys a carrier
}

func labSendsHL7(t *testing.T, w *world) {
	if _, err := os.Stat("/usr/bin/mllp_send"); err != nil {
		t.Skip("there is no mllp_send here: install the package python3-hl7")
	}
	h := newHospital(w)
	h.survivesAKill()
	h.reportsInfluenza()
	if !testing.Short() {
		t.Run("page", func(t *testing.T) {
			needChromium(t)
			b, w := browse(t), &world{t: t, data: w.data, enforced: true}
			b.labFindings(w)
			b.boothDiseases(w)
		})
	}
}

func (h *hospital) survivesAKill() {
	away := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer away.Close()
	ill, well := newResident(), newResident()
	positive := reportOf("LIS-0001", ill, time.Hour, "94500-6 阳性 F")
	b, port := h.listen("--endpoint", "unicom/nucleic="+away.URL)
	if got := h.send(port, reportOf("LIS-0002", well, time.Hour, "94500-6 阳性 F"), reportOf("LIS-0002", well, time.Minute, "94500-6 阴性 C")); strings.Count(got, "MSA|AA|LIS-0002") != 2 {
		h.t.Fatalf("while the province is away: %q", got)
	}
	if got := h.send(h.killBeforeAnswer(b, port), positive); strings.Contains(got, "MSA") {
		h.t.Fatalf("the answer was to be lost: %q", got)
	}
	<-b.done
	b, port = h.listen()
	h.drained()
	h.shows(ill, "red")
	h.shows(well, "green")
	facts := h.equal()
	if got := h.send(port, positive, reportOf("LIS-0003", ill, time.Hour, "^HIV抗体 阳性 F")); strings.Count(got, "MSA|AA|") != 2 {
		h.t.Fatalf("the repeat: %q", got)
	}
	h.drained()
	_ = b.cmd.Process.Signal(os.Interrupt) // finish tells
	if said := b.finish(); !strings.Contains(said, "conflict 0, rejected 0, omitted 1") || h.equal() != facts {
		h.t.Errorf("the repeat has made facts, or rows were refused:\n%s", said)
	}
}

const influenzaFile = `{"id": "influenza", "name": {"zh": "流感", "en": "Influenza"},
 "tests": [
  {"id": "a-rna", "strain": "a", "name": {"zh": "甲型流感核酸", "en": "influenza A RNA"}, "codes": ["85477-8"], "words": ["甲型流感核酸"], "positive": "infection", "negative_proves": true,
   "number": {"unit": "Ct", "min": 0, "max": 50}},
  {"id": "b-rna", "strain": "b", "name": {"zh": "乙型流感核酸", "en": "influenza B RNA"}, "codes": ["85478-6"], "words": ["乙型流感核酸"], "positive": "infection", "negative_proves": true}],
 "measures": {"positive": {"level": "red", "hours": 120}, "retest": {"level": "orange", "hours": 120}}}`

// twoAgree runs a command, and approves what it proposes.
func (h *hospital) twoAgree(approver []string, args ...string) {
	h.t.Helper()
	out := h.must(args...)
	proposal := regexp.MustCompile(`access approve (\S+)`).FindStringSubmatch(out)
	if proposal == nil {
		h.t.Fatalf("nothing waits for a second person:\n%s", out)
	}
	h.must(append([]string{"access", "approve", proposal[1]}, approver...)...)
}

func (h *hospital) knowsInfluenza(outbreak bool) {
	eventually(h.t, "nucleic knows influenza", func() bool {
		return !slices.ContainsFunc([]string{"unicom-nucleic-1", "mobile-nucleic-1"}, func(process string) bool {
			var known struct{ Diseases []struct{ Outbreak bool } }
			h.get(process, "/v1/tests", &known)
			return len(known.Diseases) != 1 || known.Diseases[0].Outbreak != outbreak
		})
	})
}

func (h *hospital) reportsInfluenza() {
	pupil, patient, visitor := newResident(), newResident(), newResident()
	at := func(ago time.Duration) string { return began.Add(-ago).Format(time.RFC3339) }
	table := h.tempFile("day.csv", fmt.Sprintf("试管编号,新冠核酸结果,甲型流感核酸结果,甲型流感核酸Ct值,HIV抗体,检测时间,报告时间\nFLU-0001,阴性,阳性,28.1,阴性,%[1]s,%[1]s\nFLU-0009,,阳性,400,,%[1]s,%[1]s\n", at(time.Hour)))
	sample := h.tempFile("sample.hl7", reportOf("FLU-0002", patient, time.Hour, "85478-6 阳性 F"))
	swabs := h.tempFile("swabs.csv", fmt.Sprintf("tube,pool,site,sampled_at,document,disease\nFLU-0001,1,520103-01,%[1]s,%[2]s,新冠\nFLU-0002,1,520103-01,%[1]s,%[3]s,流感\n", at(3*time.Hour), pupil.number, patient.number))
	upload := func(want string, args ...string) {
		h.t.Helper()
		if out := h.finishes(append([]string{"upload"}, args...)...); !regexp.MustCompile(`(?s)` + want).MatchString(out) {
			h.t.Fatalf("want %s:\n%s", want, out)
		}
	}
	results := []string{"results", table, sample, "--pass", h.lab, "--set", "lab=lab-17", "--ignore", "MSH-4", "--ignore", "OBX-15", "--ignore", "OBX-23"}
	upload(`omitted 1 = 1 of 1`, results...)

	code, _ := h.grant("second", "--role", "operator")
	second := filepath.Join(h.t.TempDir(), "second")
	h.must("access", "enrol", code, "--out", second)
	h.twoAgree([]string{"--pass", filepath.Join(second, "pass")}, "disease", "publish", h.tempFile("influenza.json", influenzaFile))
	h.knowsInfluenza(false)
	upload(`kept 1 \+ only counted 1`, "registrations", swabs, "--pass", h.site)
	upload(`other diseases 0 \+ only counted 1.*value_out_of_range.*other diseases 0 \+ only counted 1`, results...)
	h.shows(pupil, "green")

	h.twoAgree(nil, "outbreak", "declare", "influenza", "--division", "520000", "--until", began.AddDate(0, 0, 30).Format(time.DateOnly), "--reason", "many schools")
	h.knowsInfluenza(true)
	declared := time.Now()
	upload(`accepted 1 \+ duplicate 1 `, "registrations", swabs, "--pass", h.site)
	upload(`other diseases 1 \+ only counted 0.*other diseases 1 \+ only counted 0`, results...)
	upload(`accepted 0 \+ duplicate 2 .*accepted 0 \+ duplicate 1 `, results...)
	h.shows(pupil, "red")
	h.shows(patient, "red")

	upload(`1 of 1 results are retracted`, "undo", "results", "--lab", "lab-17", "--from", declared.Format(time.RFC3339Nano), "--why", "another day's file", "--yes", "--pass", h.lab, "--keep", table, "--set", "lab=lab-17")
	h.shows(patient, "green")
	h.shows(pupil, "red")

	_, port := h.listen()
	if got := h.send(port, reportOf("FLU-0003", visitor, time.Hour, "85477-8 阳性 F", "85478-6 阴性 F")); !strings.Contains(got, "MSA|AA|") {
		h.t.Fatal(got)
	}
	h.shows(visitor, "red")
	h.send(port, reportOf("FLU-0003", visitor, time.Minute, "85477-8 阳性 W"))
	h.shows(visitor, "green")
}

// labFindings reports a line of two tests, of which one has to be mended first.
func (b *browser) labFindings(w *world) {
	b.signIn(w, w.url("mobile-display-1")+"/lab", "lab-8", "--role", "lab", "--unit", "lab-8")
	b.holds("the pass names the lab", `$("where").textContent === "lab-8" && published.length > 0`)
	b.run(`await working(() => open(new File(["样本编号,新冠核酸结果,甲型流感核酸结果,检测时间,报告时间\nFLU-0010,阴性,阳性 Ct 400,%[1]s,%[1]s\n"], "flu.csv")))()`, began.Format(time.RFC3339))
	b.holds("the result is good, and the finding is not", `!busy && good().length === 1 && bad().length === 1 && bad()[0].code === "value_out_of_range"`)
	b.run(`const cell = Array.from(document.querySelectorAll("#bad input")).find((e) => e.value.includes("400")); cell.value = "阳性 Ct 30"; cell.oninput(); $("again").click()`)
	b.holds("the mended finding is shown with its test", `!busy && good().length === 2 && file.rows.length === 2 && $("odd").textContent.includes(new Map(otherTests()).get("influenza/a-rna") + " 30 Ct")`)
	b.run(`$("send").click()`)
	b.holds("both are reported", `!busy && file.rows.every((r) => r.sent) && $("count-findings").textContent === "1"`)
}

// boothDiseases fills a tube for influenza, and mends one of its rows.
func (b *browser) boothDiseases(w *world) {
	b.signIn(w, w.url("unicom-display-1")+"/booth", "booth-8", "--role", "booth", "--unit", "520103-08")
	b.holds("the form is shown", `!$("setup").hidden`)
	b.run(`$("operator").value = "n-17"; document.querySelector("#setup button").click()`)
	b.holds("influenza is offered", `learnDiseases().then(() => !$("diseaseline").hidden)`)
	b.run(`$("disease").value = "influenza"; $("disease").onchange()`)
	b.look("booth-disease")
	b.run(`await take("FLU-0020"); await take(%q); await take(%q)`, newResident().number, newResident().number)
	b.holds("both swabs are for it", boothSettled+` && queue.entries.filter((e) => e.body.disease === "influenza").length === 2`)
	b.run(`actions.beginFix(tube, tube.people[1]); await take(%q)`, newResident().number)
	b.holds("the province's rows are this device's", boothSettled+` && readTube(tube).then(() => tube.people.filter((p) => p.person && p.tail).length === 2 && !tube.lost.length)`)
	b.look("booth-disease-tube")
}
