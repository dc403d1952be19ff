//go:build system

package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
)

// tripsOfTheDemo has the parent see a star, dispute a city, and declare an arrival.
func (b *browser) tripsOfTheDemo(links demoLinks) {
	b.open(links["green phone"].url)
	b.holdPhone()
	b.tap("Tests")
	b.holds("a result is a proof", `/Negative\s+Name\s+\S\*+\s+Document\s+\S*\*\w+\s[^]*贵筑街道采样点[^]*第1检验所/.test($("records").innerText)`)
	b.look("phone-proof")
	b.goTo("Vaccines")
	b.sees("COVID-19", "Dose 1", "贵筑街道采样点", "Other vaccines")
	b.look("phone-vaccines")
	b.goTo("Trips")
	b.holds("Chengdu has a star, and Kunming none", `/昆明市[^*?].*成都市\*/.test($("cities").textContent)`)
	b.press(`[data-city="530100"] button`)
	b.tap("Dispute")
	b.holds("Kunming is disputed", `$("cities").textContent.includes("昆明市 (disputed)")`)
	b.look("phone-trips")
	b.goTo("Report arrival")
	for _, choice := range [][2]string{{"arrivalFrom0", "510000"}, {"arrivalFrom0Part", "510100"}, {"arrivalTo", "520111"}, {"arrivalToPart", "520111004"}} {
		b.holds("it offers "+choice[1], fmt.Sprintf(`($(%q).value = %q, $(%[1]q).dispatchEvent(new Event("change", { bubbles: true })), $(%[1]q).value)`, choice[0], choice[1]))
	}
	b.press("#arrivalSend")
	b.holds("the rules ask for tests", `/三天两检|two tests/.test($("myArrivals").textContent)`)
	b.holds("the arrival says where it goes", `$("myArrivals").textContent.includes(placeOf("520111"))`)
	b.glance("phone-arrival")
	b.holds("a form that is opened before the endpoints are known asks for the destination", `((box) =>
		(doors.list = [], screens.travel(box, current())).then(() => box.querySelector("#arrivalTo")))(ui.el("div"))`)
	b.open(links["office"].url)
	b.holds("it is a task", `waiting.kinds.arrival.open > 0`)
	b.holds("a view learns the endpoints that the page has missed", `endpointsKnown.then(() => (doors.list = [], redraw())).then(hasTripCard)`)
	b.holds("an officer can declare one without a peer", `arrivalEntry("", []).querySelector('option[value="510000"]')`)
	b.holds("and is told what is asked, but no route", `/(tests|两检)$/.test(outcome({ accepted: 1, rows: [{ code: "arrival_asks", message: "two tests", fix: "GET", details: { zh: "两检" } }] }).text)`)
}

// contactOfTheDemo has the parent scan a poster, be found near a case, told and listed, and take the first test.
// guest is the ID number of the case.
func (b *browser) contactOfTheDemo(w *world, links demoLinks, guest string) {
	w.connectGateway()
	home := strings.Split(links["green phone"].url, "#")[0]
	b.standAt(map[string]any{"lat": 26.411, "lon": 106.671})
	b.open(links["green phone"].url)
	b.tap("Yes")
	b.holds("the question is asked once", `!$("code").textContent.includes("Do you want")`)
	b.goTo("Visits", "Agree")
	b.holds("both are agreed", `$("withdraw-venues") && $("withdraw-position")`)
	b.glance("phone-visit-consents")
	b.holds("a carrier that has not heard of the agreements ends none", `(async (real, box) => {
		askPlaces = async () => ({ agreed: [], revision: 0 });
		const drawn = drawSwitches(box, current());
		askPlaces = real;
		await drawn;
		return current().agreed.length === 2 && box.textContent.includes(ui.t("agreementWaits"));
	})(askPlaces, ui.el("div"))`)
	b.holds("a hidden tab sends nothing that another holds", `((real, sent) => {
		sendVisits = () => { sent = true; };
		Object.defineProperty(document, "hidden", { value: true, configurable: true });
		tendVisits(current());
		delete document.hidden;
		sendVisits = real;
		return !sent;
	})(sendVisits)`)
	b.holds("without an outbreak a new phone can withdraw", `(async (p, box) => {
		p.stopped = true;
		show();
		const offered = $("services").textContent.includes("Visits");
		await drawSwitches(box, { person: p.person });
		p.stopped = false;
		return offered && box.querySelector("#withdraw-venues");
	})(current(), ui.el("div"))`)
	b.holds("without an outbreak of COVID-19 no position is taken, and no scan is due", `((visit) => {
		noteNoVisits(true);
		const rests = isQuiet() && !isVisitDue(visit);
		noteNoVisits(false);
		return rests && isVisitDue(visit);
	})({ poster: "x" })`)
	b.holds("a clinic's ended poster stops positions", `((real, quiet) => {
		keepQuiet = () => { quiet = true; };
		readPoster(btoa('{"name":"x","minutes":0,"until":"2020-01-01"}')).catch(() => {});
		keepQuiet = real;
		return quiet;
	})(keepQuiet)`)
	b.reload()
	b.holds("the position waits for a poster", `current().located && !sendingVisits && current().unsent.length === 1 && (releasePosition(), true)`)
	b.holds("the position is sent", `current().located && !current().unsent.length && !sendingVisits && (delete current().located, keep(), true)`)
	for _, venue := range []string{"DEMO-CLINIC", "DEMO-INN"} {
		b.open(home + "&" + venue + regexp.MustCompile(`#poster=[^"]+`).FindString(w.must("venue", "poster", venue)))
		b.tap("I am here")
		b.holds("all is sent", `!$("checkIn") && !current().located && !current().unsent.length && !sendingVisits`)
	}
	b.goTo("Visits")
	b.holds("the province has a position and the inn, and the diary the clinic too", `$("diary").querySelectorAll("li").length === 2 &&
		ask("/v1/persons/export", { body: { person: current().person }, limit: 30000 }).then((r) => r.json()).then((copy) => copy.documents[0].places.visits === 2)`)
	b.look("phone-visits")

	var receipt any
	report := func(tube, outcome string) {
		w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "demo-lab-2", "outcome": outcome, "tested_at": time.Now(), "reported_at": time.Now()}, &receipt)
	}
	b.open(links["office"].url)
	b.view("venues", "the venues are listed", `$("venues").textContent.includes("DEMO-INN")`)
	b.press("#venues td button")
	b.look("office-venues")
	b.view("searches", "a search can be asked for", `$("askSearch")`)
	b.submit("#askSearch", `word("refusals", "case_unconfirmed")`, guest)
	b.glance("office-searches")
	report("DEMO-GUEST-1", "positive")
	b.tap("My work", eval[string](b, `ui.t("positivesToCall")`))
	b.press(`[data-tube="DEMO-GUEST-1"] button.quiet`) // the positive's name
	b.enter("Basis of the diagnosis", "retested")
	b.look("office-case")
	b.tap("Propose the diagnosis")
	b.holds("the diagnosis waits", `$("diagnose").textContent.includes(ui.t("awaits"))`)
	b.tap("Propose a search")
	b.holds("the search waits", `$("oneSearch")`)
	search := eval[string](b, `opened.rest`)
	for _, step := range [][3]string{{"approver", "approveSearch", `$("stays")`}, {"office", "listFound", `opened.view === "lists"`}} {
		b.open(links[step[0]].url)
		b.holds("the search is shown", fmt.Sprintf(`$(%q) || (nav.go("searches", %q), redraw().then(() => false))`, step[1], search))
		b.look("search-" + step[0])
		b.press("#" + step[1])
		b.holds("the search goes on", step[2])
	}
	list := eval[string](b, `opened.rest`)
	b.findPerson(guest, `$("case")`)
	b.holds("the case shows its search and its list", fmt.Sprintf(`/cannot be read now|List the people found/.test($("case").textContent) ?
		redraw().then(() => false) : /\d found/.test($("case").textContent) && $("case").querySelector('a[href="#lists/%s"]')`, list))
	b.holds("the case says that messages were sent", `/\d sent/.test($("case").querySelector(".messages").textContent) || $("case").querySelector(".messages button").click()`)
	b.glance("office-case-searched")
	w.says(list, "search", "list", search) // a repeat
	listed := `refresh().then(() => current().last.answer.reasons.some((r) => r.code === "spacetime" && r.level !== "green") === %t)`
	b.open(home)
	b.holds("the code brings the notice", `refresh().then(() => Boolean($("todo").querySelector("[data-step=found]")))`)
	b.holds("a guard cannot read the notice", `$("news").innerText.includes("important message") && !$("news").innerText.includes("A search by")`)
	b.glance("phone-notice-folded")
	b.press("#news summary")
	b.holds("the parent is told, and not yet listed", `$("news").innerText.includes("A search by") && `+fmt.Sprintf(listed, false))
	b.glance("phone-notice-read")
	b.open(links["approver"].url)
	b.review("Contacts from a search")
	b.holds("the rows link to the search, and do not show its id", fmt.Sprintf(`$("proposedRows").querySelector('a[href="#searches/%s"]') &&
		!$("proposal").textContent.includes(%[1]q)`, search))
	b.decide("#approve", "approved")
	b.open(home)
	for _, tube := range []string{"FREED-0001", "FREED-0002"} {
		b.holds("the parent is listed", `$("todo").textContent.includes("A search by") && `+fmt.Sprintf(listed, true))
		b.glance("phone-found")
		w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 1, "site": "demo-site-5", "sampled_at": time.Now(), "person": eval[string](b, `current().person`)}, &receipt)
		report(tube, "negative")
	}
	b.holds("two swabs seconds apart are one test", `ask("/v1/record?person=" + current().person).then((r) => r.json()).then(async ({ entries }) => {
		await refresh();
		return entries.filter((e) => e.test && /^FREED/.test(e.test.tube) && e.test.outcome === "negative").length === 2 &&
			/1 of 2 negative tests done. The next counts from.*Book/.test($("todo").textContent);
	})`)
}

// contactIsFreed has the parent take the second test, once the clocks are two days ahead.
func (b *browser) contactIsFreed(w *world, links demoLinks) {
	_, number, _ := strings.Cut(links["green phone"].hint, "; ID ")
	parent := document{kind: "resident", number: number}
	b.signInCitizen(w, w.url("unicom-display-1"), parent)
	b.holds("a test is still needed", `$("todo").textContent.includes("1 of 2")`)
	var receipt any
	now := time.Now().Add(47 * time.Hour)
	w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "FREED-0003", "pool": 1, "site": "demo-site-5", "sampled_at": now, "document": parent.json()}, &receipt)
	w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "FREED-0003", "lab": "demo-lab-2", "outcome": "negative", "tested_at": now, "reported_at": now}, &receipt)
	b.holds("the parent is free, and asked for no further test", `refresh().then(() => !current().last.answer.reasons.some((r) => r.code === "spacetime") &&
		!$("todo").textContent.includes("of 2") && $("todo").textContent.includes("A search by") && !$("todo").textContent.includes("get tested"))`)
}

// redScan has a red person film a poster and decline the consent. The doorkeeper must see red.
func (b *browser) redScan(w *world, links demoLinks) {
	b.film(qrcode.NewQRCodeWriter(), gozxing.BarcodeFormat_QR_CODE, regexp.MustCompile(`#poster=[^"]+`).FindString(w.must("venue", "poster", "DEMO-INN")))
	b.holdPhone()
	b.open(links["red phone"].url)
	b.tapInView("Scan a venue")
	b.tapInView("No")
	b.tapInView("I am here")
	b.holds("the name is known", `current().name`)
	b.sees("青禾客栈", "Red", eval[string](b, `current().name`), "since the swab")
	b.holds("the screen is red, with a clock, and nothing is sent", `getComputedStyle($("scanned")).backgroundColor === "rgb(196, 18, 31)" &&
		$("scanned").querySelector(".clock") && !`+apiRequests+`.includes("/v1/visits")`)
	b.look("phone-scanned")
	b.goTo("Scan a venue")
	b.sees("Scanned at") // after one tap, without a question
}

// familyScan has a green person photograph a poster, with two relatives whose codes the phone has not shown yet.
func (b *browser) familyScan(w *world, links demoLinks) {
	b.holdPhone()
	b.beforeEachPage(`Object.defineProperty(navigator, "mediaDevices", { value: undefined })`) // as in an old web view
	b.open(links["family"].url)
	grandmother := links["family"].url[len(links["family"].url)-4:] // the last of the tails; she has no name
	b.press("#picture:not([hidden])")
	b.holds("the QR code is enlarged", `$("qr").width > 330`)
	b.glance("phone-enlarged")
	b.tap("Scan a venue")
	b.sees("Take a photo")
	b.glance("phone-no-camera")
	poster := regexp.MustCompile(`#poster=[^"]+`).FindString(w.must("venue", "poster", "DEMO-INN"))
	b.run(`const given = new DataTransfer(), png = atob(drawQR(%q).split(",")[1]);
		given.items.add(new File([Uint8Array.from(png, (c) => c.charCodeAt(0))], "poster.png", { type: "image/png" }));
		Object.assign($("photo"), { files: given.files }).dispatchEvent(new Event("change"))`, poster)
	b.tap("陈** came along", "…"+grandmother+" came along", "I am here")
	b.sees("The highest risk among 3 people", "Red", "Green", "Test expired", "1 without a valid negative test", "ID ending in "+grandmother)
	b.holds("the screen is red", `getComputedStyle($("scanned")).backgroundColor === "rgb(196, 18, 31)"`)
	b.look("phone-scanned-family")
	b.goTo("…" + grandmother)
	b.holds("the grandmother is asked to apply", `$("todo").querySelector("[data-step=apply] button")`)
	b.look("phone-not-applied")
}
