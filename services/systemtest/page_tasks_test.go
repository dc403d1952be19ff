//go:build system

package systemtest

import (
	"fmt"
	"time"
)

// The main task of each page, done by somebody who is signed in and has the page open.

// swab registers a person in a tube, and waits until the row is in one of the states.
func (b *browser) swab(tube string, d document, states ...string) {
	b.t.Helper()
	b.holds("the booth is at work, and has the province's time", `$("setup").hidden && time.base`)
	eval[bool](b, `window.before = queue.entries.map((e) => e.id); true`)
	const scan = `($("text").value = %q, document.querySelector("#take button").click(), true)`
	b.holds("the tube is open", fmt.Sprintf(`$("code").textContent === %q || !`+scan, tube, tube)) // one that is not full asks for a second scan
	eval[bool](b, fmt.Sprintf(scan, d.number))
	b.holds("the swab has arrived", fmt.Sprintf(`queue.entries.some((e) => before.indexOf(e.id) < 0 && e.path === "/v1/registrations" && %q.includes(e.state))`, fmt.Sprint(states)))
}

// issueSlip returns the digits with which a person signs in.
func (b *browser) issueSlip(d document) string {
	b.t.Helper()
	eval[bool](b, fmt.Sprintf(`$("slipPart").open = true; $("slipNumber").value = %q; document.querySelector("#slipPart button[type=submit]").click(); true`, d.number))
	b.holds("the slip is there", `$("slipDigits").textContent`)
	return eval[string](b, `$("slipDigits").textContent`)
}

// reportNegative sends a lab's file with one row, at the province's time.
func (b *browser) reportNegative(tube string) {
	b.t.Helper()
	b.holds("the lab is at work", `$("setup").hidden && time.base`)
	at := time.UnixMilli(eval[int64](b, `Math.round(time.now())`)).Add(8 * time.Hour).UTC().Format(time.DateTime)
	file := fmt.Sprintf("样本编号,检测结果,检测时间,报告时间\n%s,阴性,%s,%s\n", tube, at, at)
	eval[bool](b, fmt.Sprintf(`{ const given = new DataTransfer(); given.items.add(new File([%q], "day.csv")); $("file").files = given.files; $("file").dispatchEvent(new Event("change")); } true`, file))
	b.holds("the row is good", `file && !busy && !$("send").hidden && good().length === 1`)
	eval[bool](b, `$("send").click(); true`)
	b.holds("it is reported", `!busy && file.rows.every((r) => r.sent)`)
}

// sendList proposes a list of one close contact.
func (b *browser) sendList(reference string, d document) {
	b.t.Helper()
	b.holds("the office is at work", `looked`)
	eval[bool](b, fmt.Sprintf(`nav.go("upload"); $("reference").value = %q; $("title").value = "Train G1"; $("numbers").value = %q; $("preview").click(); true`, reference, d.number))
	b.holds("the preview finds the person", `!$("send").hidden && previewed.entries.length === 1`)
	b.press("#send")
	b.holds("the list waits", `document.querySelector("#answer a")`)
}

// approveList approves the one list that waits, while so many carriers are up.
func (b *browser) approveList(carriers int) {
	b.t.Helper()
	b.review("Train G1")
	if carriers == 1 {
		b.submit("#approve", `dotted(ui.t("approved"), ui.t("oneCarrier"))`)
		return
	}
	b.decide("#approve", "approved")
}

// checkCard types a document's number at the gate until the verdict has a colour. A verdict
// leaves the screen by itself, so it is caught as it comes.
func (b *browser) checkCard(d document, colour string) {
	b.t.Helper()
	b.holds("the gate says "+colour, fmt.Sprintf(`new Promise((done) => {
		new MutationObserver(() => { if (document.body.dataset.colour === %q) done(true); }).observe(document.body, { attributes: true });
		setTimeout(done, 5000);
		last.text = "";
		take(%q);
	})`, colour, d.number))
}

// showsNegative waits until the phone has a fresh green code, with a negative sampled since a moment.
func (b *browser) showsNegative(since time.Time) {
	b.t.Helper()
	b.holds("the phone shows the test", fmt.Sprintf(`refresh().then(() => (%s) === "green" && current().last.answer.nucleic.status === "negative" &&
		Date.parse(current().last.answer.nucleic.sampled_at) > %d)`, live, since.Add(-3*time.Second).UnixMilli())) // a page's time has whole seconds
}

// seesCarriers waits until /ops sees every process of so many carriers, and none of the others.
func (b *browser) seesCarriers(n int) {
	b.t.Helper()
	b.holds(fmt.Sprint("ops sees ", n, " carriers"), fmt.Sprintf(`doors.list.length && doors.list.filter((d) => stateOf(seen[d.name]) !== "unseen").length === doors.list.length / 2 * %d`, n))
}
