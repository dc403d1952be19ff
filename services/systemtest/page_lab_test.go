//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// lab reports a file of three rows, of which one has to be mended first.
func (b *browser) lab(w *world) {
	var receipt any
	w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "LAB7-0001", "pool": 1, "site": "gy-001", "sampled_at": time.Now().Add(-time.Hour), "document": newResident().json()}, &receipt)
	w.post("unicom-nucleic-1", "/v1/boxes?ack=replicated&wait=20s", map[string]any{"box": "LAB7-BOX", "tubes": []string{"LAB7-0001"}}, &receipt)
	b.signIn(w, w.url("mobile-display-1")+"/lab", "lab-7", "--role", "lab", "--unit", "lab-7")
	b.holds("the pass names the lab", `$("setup").hidden && $("where").textContent === "lab-7"`)
	eval[bool](b, `nav.go("receive"); for (const label of ["LAB7-BOX", "NO-SUCH-BOX"]) { $("label").value = label; $("receiveSend").click(); } true`)
	b.holds("a box is received, and an unknown one is not", `/^bad,(good|warn)$/.test(Array.from($("arrived").children, (e) => e.dataset.tone).join())`)
	b.look("lab-receive")
	eval[bool](b, `$("parcel").focus(); true`)
	b.handScan("LAB7-STRAY")
	b.holds("a scan is taken wherever the focus is", `$("arrived").textContent.includes("LAB7-STRAY") && !unanswered`)
	b.holds("a tube that nobody is in is received with a warning", `receive("tube", "LAB7-NOBODY").then(() =>
		$("arrived").firstChild.dataset.tone === "warn" && $("arrived").firstChild.textContent.includes(ui.t("tubeUnknown")))`)
	b.holds("and a registered one without", `receive("tube", "LAB7-0001").then(() => !$("arrived").firstChild.textContent.includes(ui.t("tubeUnknown")))`)
	const warns = `!dispatchEvent(new Event("beforeunload", { cancelable: true }))`
	b.holds("the page warns before it closes on what has no answer yet", `(async () => {
		const sent = receive("box", "NO-SUCH-BOX"), during = `+warns+`;
		await sent;
		return during && !(`+warns+`) })()`)
	eval[bool](b, `nav.go("file"); true`)
	b.holds("the tube that was received is owed", `findOwed().then(() => $("tubes").textContent.indexOf("LAB7-0001") === 0)`)
	at := time.Now().Add(8 * time.Hour).UTC().Format("2006-01-02 15:04")
	file := "样本编号,检测结果,检测时间,报告时间\\n"
	for _, row := range []string{"LAB7-0001,阴性", "LAB7-0002,阳性", "LAB7-0003,=1+1"} {
		file += row + "," + at + "," + at + "\\n"
	}
	eval[bool](b, fmt.Sprintf(`{ const given = new DataTransfer(); given.items.add(new File(["%s"], "day.csv")); const input = document.getElementById("file"); input.files = given.files; input.dispatchEvent(new Event("change")); } true`, file))
	b.holds("two rows are good and one is not", `file && !busy && !document.getElementById("send").hidden && good().length === 2 && document.querySelectorAll("#bad li").length === 1`)
	b.holds("the positive, which nobody is in, is named before it is sent", `$("count-positive").textContent === "1" && $("odd").textContent.includes("LAB7-0002") &&
		$("odd").textContent.includes(ui.t("nobodyInPositiveTube")) && document.querySelector("#bad [aria-invalid=true]").value === "=1+1"`)
	eval[bool](b, `document.querySelector("#read details").open = true`)
	b.look("lab-read")
	eval[bool](b, `{ const cell = document.querySelectorAll("#bad input")[1]; cell.value = "阴性"; cell.oninput(); document.getElementById("again").click(); } true`)
	b.holds("the mended row is good", `!busy && good().length === 3 && document.getElementById("mend").hidden`)
	eval[bool](b, `document.getElementById("send").click(); true`)
	b.holds("all are reported", `!busy && file.rows.every((r) => r.sent)`)
	b.holds("nothing is owed", `findOwed().then(() => owed && !document.querySelector("#tubes li"))`)
	b.look("lab-done")
	b.run(`await working(() => open(new File(["样本编号,检测结果,检测时间,报告时间,备注\nLAB7-0008,阳性,%[1]s,%[1]s,Ct35,x\n"], "comma.csv")))()`, at)
	b.holds("a row that is downloaded keeps its lab", `rejectedTable(bad(), (r) => r.line, String)[1].join().includes('{"lab":"lab-7"}')`)
	b.run(`const cell = document.querySelector("#bad [aria-invalid=true]"); cell.value = ""; cell.oninput(); $("again").click()`)
	b.holds("a cell too many is emptied on the page", `!busy && good().length === 1 && good()[0].result.outcome === "positive"`)
	b.holds("what is said follows the receipt", `(() => {
		const answer = (level, rows) => ({ receipt: { level }, accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows });
		const says = (a) => receiptStatus(addToReceipt(newReceipt("final", "LAB7-0009"), a, [{ tube: "LAB7-0009" }])).text;
		return says(answer("committed", [])) === ui.t("receipt.one", 1) && says(answer("replicated", [])) === ui.t("receipt.both", 1) &&
			says(answer("replicated", [{ row: 0, status: "accepted", code: "awaits_approval" }])) === ui.t("receipt.waits", 1) })()`)

	eval[bool](b, `nav.go("single"); $("oneTube").value = "LAB7-0002"; $("oneStatus").value = "corrected"; $("oneOutcome").value = "negative"; true`)
	const check = `($("oneTest").value = $("oneTest").required ? "covid-19" : "", $("oneCheck").click(), false)`
	b.holds("a correction is previewed", `previewed ? !$("oneSend").hidden : `+check)
	b.look("lab-correction")
	b.holds("the form and its preview name their disease", `[$("oneTest"), $("onePreview")].every((e) => /新冠|COVID-19/.test(e.textContent))`)
	b.holds("a tube for measles alone takes no result here", `(() => {
		const other = (...members) => isForOtherDiseases({ members }), rash = { live: true, disease: "measles" };
		return other(rash) && other(rash, { live: false }) && !other(rash, { live: true }) && !other() })()`)
	b.holds("where other tests are published, the lab has to choose one", `(() => {
		const before = published, name = { zh: "麻疹", en: "Measles" };
		published = [{ id: "measles", name, tests: [{ id: "rna", name }] }];
		$("oneTest").value = "";
		showTests();
		const asked = $("oneTest").validity.valueMissing;
		$("oneTest").value = "measles/rna";
		const chosen = chosenTest();
		published = before;
		showTests();
		return asked && chosen.test === "rna" && routeOf(chosen) === "/v1/findings" })()`)
	b.holds("where a later test may be only counted, a correction has to name the kept one", `(() => {
		const now = "2022-03-03T10:00:00+08:00", old = { tested_at: "2022-03-01T10:00:20+08:00" }, rash = { ...old, disease: "measles" };
		return mayMeanAnother(rash, now) && mayMeanAnother(old, now, { code: "counted" }) && mayMeanAnother(old, now, { code: "swab_counted" }) &&
			mayMeanAnother(old, now, { code: "swab_of_other_disease" }) &&
			!mayMeanAnother(old, now, { code: "result_conflict" }) && !mayMeanAnother(rash, "2022-03-01T10:00:00+08:00") })()`)
	b.holds("a preview does not say that a result is taken and waits", `(() => {
		const remark = previewed.remark = { code: "awaits_approval", message: "waits" };
		showSingle();
		const said = $("onePreview").textContent;
		return said.includes(ui.t("ifSent")) && !said.includes("已收下") && remarkOf(remark, true) === faultOf(remark) })()`)
	b.holds("a correction is about the newest use of a label, also where its result was taken back", `(() => {
		const day = (n, hour) => "2022-03-0" + n + "T" + hour + ":00:00Z", members = [];
		const results = [{ lab, tested_at: day(1, 12) }, { lab, tested_at: day(3, 12), voided: true }], uses = results.map((r) => ({ results: [r] }));
		return newestTest({ results, uses }) === day(3, 12) && newestTest({ results, members }) === day(1, 12) &&
			newestTest({ results: results.slice(1), members }) === day(3, 12) && !newestTest({ results: [], members }) })()`)
	b.holds("a preview counts the people of one use: for the correction of a rerun, the earlier", `(() => {
		const tested_at = "2022-03-04", people = (status) => useOf({ uses }, { status, tested_at }).members.length;
		const uses = [{ opened_at: "2022-03-01", members: [1, 2], results: [{ lab, tested_at }] }, { opened_at: "2022-03-03", members: [3], results: [] }];
		return people("final") === 1 && people("corrected") === 2 })()`)
	b.holds("the correction of a void rerun names its reception", `(() => {
		const rerun = { lab, received_at: "2022-03-01", tested_at: "2022-03-04", voided: true };
		const uses = [{ opened_at: "2022-03-01", results: [rerun] }, { opened_at: "2022-03-03", results: [] }];
		return receptionOfRerun({ uses }, rerun.tested_at) === rerun.received_at })()`)
	b.holds("the only time is proposed for the report too", `readText(new Blob(["试管编号,检测结果,检测时间\nT0001,阴性,2022-03-01 10:00\n"]))
		.then(({ survey }) => survey.questions.some((q) => q.answer === "tested_at" && q.subject === "报告时间"))`)
	b.holds("a missing column is named", `readText(new Blob(["试管编号,检测结果\nT0001,阴性\n"]))
		.then(({ survey }) => survey.questions.some((q) => q.needs_column && q.subject === "报告时间"))`)
	eval[bool](b, `$("oneOutcome").dispatchEvent(new Event("input", { bubbles: true })); true`)
	b.holds("an edit ends the preview", `!previewed && $("oneSend").hidden`)
	b.holds("it is previewed again", `previewed || `+check)
	eval[bool](b, `$("oneSend").click(); true`)
	b.holds("the tube is corrected", `!previewed && getJSON("/v1/tubes/LAB7-0002").then((held) => held.outcome === "negative")`)
	b.reload()
	eval[bool](b, `nav.go("receipts"); true`)
	b.holds("receipts outlive the page", `["LAB7-BOX", "day.csv", "LAB7-0002"].every((name) => $("receipts").textContent.includes(name))`)
	b.look("lab-receipts")
	b.labWithdraws(w)
	b.labTakesPositiveBack(w)
	b.labHolds(at)
	eval[bool](b, `nav.go("file"); true`)
	file = "<table><tr><td>样本编号<td>检测结果<td>检测时间<td>报告时间<tr hidden><td>LAB7-0004<td>阳性<td>" + at + "<td>" + at + "</table>"
	eval[bool](b, fmt.Sprintf(`working(() => open(new File([%q], "filtered.xls")))(); true`, file))
	b.holds("a hidden row is asked about", `!busy && file.name === "filtered.xls" && !document.getElementById("unsettled").hidden && !good().length && !bad().length`)
	eval[bool](b, `document.getElementById("take").click(); true`)
	b.holds("the hidden row is taken", `!busy && good().length === 1 && document.getElementById("unsettled").hidden`)
	b.run(`await working(() => open(new File([%q], "next.xls")))()`, file)
	b.holds("the next file is asked about again", `file.name === "next.xls" && unsettled().length === 1 && !good().length`)
	file = "样本编号,检测结果,检测时间,报告时间\nLAB7-0005,阴性," + at + "," + at + "\nLAB7-0006,=1+1," + at + "," + at + "\n"
	b.run(`await working(() => open(new File([%q], "faulty.csv")))(); document.querySelector("#bad button").click()`, file)
	b.holds("a faulty row is left out, and named", `$("mend").hidden && $("causes").textContent.includes("LAB7-0006") && good().length === 1`)
	b.run(`await working(send)()`)
	b.holds("the receipt counts it", `receiptText(keptReceipts()[0]).includes(ui.t("receipt.unsent", 1))`)
	b.press("#causes button")
	b.holds("it is taken back among those to mend", `bad().length === 1 && $("omitted").hidden`)
	b.run(`await working(() => open(new File([%q], "english.csv")))()`, "tube,outcome,tested_at,reported_at\nLAB7-0007,=1+1,"+at+","+at+"\n")
	b.holds("the fields of a row to mend are in the page's language", `document.querySelector("#bad label").textContent === ui.t("fields.tube")`)
	for _, process := range []string{"unicom-nucleic-1", "mobile-nucleic-1"} {
		var tube struct {
			Results []struct{ Lab, Outcome string }
		}
		eventually(b.t, process+" has the mended row", func() bool {
			w.get(process, "/v1/tubes/LAB7-0003", &tube)
			return len(tube.Results) == 1 && tube.Results[0].Lab == "lab-7" && tube.Results[0].Outcome == "negative"
		})
	}
}

// labHolds checks rows again that something outside them holds back. They stay out until each is ticked.
func (b *browser) labHolds(at string) {
	const head = "样本编号,检测结果,检测时间,报告时间\n"
	late, sound := "LAB9-0001,阴性,昨天,"+at+"\n", "LAB9-0002,阴性,"+at+","+at+"\n"
	object := `{"tube":"LAB9-0002","outcome":"negative","tested_at":"` + at + `","reported_at":"` + at + `"}`
	for _, c := range []struct {
		file       string
		good, held int
	}{
		{head + late + "以下为抗原检测结果\n" + sound, 1, 1},
		{head + late + "以下样本复检阳性\n" + sound, 1, 1},
		{`{"title":"抗原检测结果","rows":[` + object + `]}`, 0, 1},
		{"质控结果：失控\n" + head + late + sound, 0, 2},
	} {
		b.run(`nav.go("file"); await working(() => open(new File([%q], "held.txt")))();
			for (const input of document.querySelectorAll("#bad input")) if (input.value === "昨天") { input.value = %q; input.oninput(); }
			await working(readAgain)(); await working(readAgain)()`, c.file, at)
		b.holds("rows that nobody lifted stay out: "+c.file, fmt.Sprintf(`good().length === %d && document.querySelectorAll("#bad [type=checkbox]").length === %d`, c.good, c.held))
		b.look("lab-held")
		b.run(`document.querySelector("#bad [type=checkbox]").click(); await working(readAgain)()`)
		b.holds("the one that is ticked is taken", fmt.Sprintf(`good().length === %d && bad().length === %d`, c.good+1, c.held-1))
	}
}

// labWithdraws takes back a negative for another lab's positive, which waits for an approver.
func (b *browser) labWithdraws(w *world) {
	const tube, atBoth = "LAB8-0001", "?ack=replicated&wait=20s"
	var receipt any
	tested := time.Now().Add(-time.Minute).UTC().Truncate(time.Second)
	w.post("unicom-nucleic-1", "/v1/registrations"+atBoth, map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": tested.Add(-time.Hour), "document": newResident().json()}, &receipt)
	w.post("unicom-nucleic-1", "/v1/results"+atBoth, map[string]any{"tube": tube, "lab": "lab-8", "outcome": "positive", "tested_at": tested, "reported_at": tested}, &receipt)
	b.run(`await ask("/v1/results", { subsystem: "nucleic", key: newKey(), limit: 20000,
		body: { tube: %q, lab, outcome: "negative", revision: 2, tested_at: %[2]q, reported_at: %[2]q } })`, tube, tested.Format(time.RFC3339))
	says := func(state string) string {
		return fmt.Sprintf(`showReceipts().then(() => $("proposals").textContent.includes(ui.t("proposalStates.%s")))`, state)
	}
	b.holds("the result waits", says("waiting"))
	b.press("#proposals tbody button")
	b.holds("it is withdrawn", says("withdrawn"))
}

// labTakesPositiveBack sends a withdrawal that states no outcome, by the command and on the page.
func (b *browser) labTakesPositiveBack(w *world) {
	const tube, uploaded, atBoth = "BACK-0001", "BACK-0002", "?ack=replicated&wait=20s"
	var receipt any
	tested := time.Now().Add(-time.Minute).UTC().Truncate(time.Second)
	lab := eval[string](b, "lab")
	for _, tube := range []string{tube, uploaded} {
		w.post("unicom-nucleic-1", "/v1/registrations"+atBoth, map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": tested.Add(-time.Hour), "document": newResident().json()}, &receipt)
		w.post("unicom-nucleic-1", "/v1/results"+atBoth, map[string]any{"tube": tube, "lab": lab, "outcome": "positive", "tested_at": tested, "reported_at": tested}, &receipt)
	}
	path := filepath.Join(b.t.TempDir(), "back.csv")
	if err := os.WriteFile(path, []byte("tube,lab,status\n"+uploaded+","+lab+",已撤回\n"), 0o600); err != nil {
		b.t.Fatal(err)
	}
	if said := w.must("upload", "results", path, "--carrier", "unicom"); !strings.Contains(said, "retracts a positive") {
		b.t.Errorf("the command does not tell of the positive: %s", said)
	}
	b.run(`nav.go("file"); await working(() => open(new File([%q], "back.csv")))()`, "tube,status\n"+tube+",已撤回\n")
	const remarked = `file.rows[0].odd.code === "positive_withdrawn" && $("odd").textContent.includes(faultOf(file.rows[0].odd))`
	b.holds("the preview warns of the positive", remarked)
	b.press("#send")
	b.holds("so does the receipt", `file.rows[0].sent && $("sum").dataset.tone === "warn" && `+remarked)
	b.look("lab-positive-withdrawn")
}
