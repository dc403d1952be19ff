//go:build system

package systemtest

import (
	"fmt"
	"regexp"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"
)

// standAt has the browser give pages a position.
func (b *browser) standAt(position map[string]any) {
	b.t.Helper()
	for method, params := range map[string]map[string]any{
		"Browser.grantPermissions":         {"permissions": []string{"geolocation"}},
		"Emulation.setGeolocationOverride": {"latitude": position["lat"], "longitude": position["lon"], "accuracy": 10},
	} {
		if _, err := chromedp.Call(b.ctx, cdp.Command[map[string]any, cdp.Empty]{Method: method}, params); err != nil {
			b.t.Fatal(method, err)
		}
	}
}

// bookAndBeSwabbed has the demo's parent find the booth's site, book for two, move and cancel the
// child's booking, and be swabbed, which is what the round asks.
func (b *browser) bookAndBeSwabbed(links demoLinks) {
	booth := b.tab()
	booth.open(links["booth"].url)
	booth.run(`$("operator").value = "n-1"; $("setup").requestSubmit(); nav.go("bookings")`)
	booth.press("#wait25")
	booth.holds("the queue is reported", `$("queueShown").textContent.includes(ui.t("waitOf", 25))`)
	site := fmt.Sprintf("#sites [data-site=%s]", eval[string](booth, `place.site`))
	b.standAt(eval[map[string]any](booth, `askSite("slots").then((got) => got.site.position)`))

	b.open(links["green phone"].url)
	b.holds("the code asks for a test, and has loaded nothing of bookings", live+` === "green" && $("news") && screens && !screens.booking`)
	b.look("phone-notice")
	b.tap("Got it")
	b.holds("the notice stays among the steps", `!$("news") && $("todo").querySelector("[data-step=round]")`)
	parent := eval[string](b, `current().person`)
	b.run(`include(await identify({ kind: "resident", number: %q })); await refresh(); choose(0)`,
		regexp.MustCompile(`\d{17}[\dX]`).FindString(links["green phone"].hint))
	b.run(`const plain = fetch; window.sent = ""; fetch = (url, o) => (sent += url + o.body, plain(url, o))`)
	b.tap("Book")
	b.holds("the nearest site is first, with its queue", fmt.Sprintf(`$("nearMe").onclick(new Event("click")).then(() => document.querySelector(%q))`, site+":first-child .tag[data-tone=warn]"))
	b.holds("counties say how far their sites lie", `askPublic("/v1/sites").then((got) => got.counties.every((c) => c.radius_m > 0))`)
	b.holds("a large county is read from its edge", `countiesWithin([1, 2, 3, 4, 5, 6].map((n) => ({ division: n, lat: 26 + n / 20, lon: 106, radius_m: n === 6 ? 33000 : 1000 })), { lat: 26, lon: 106 }, 5).join("") === "12346"`)
	b.press(site + " button")
	b.press(site + " [type=checkbox]:not(:checked)")
	b.look("phone-sites")
	b.run(`const form = document.querySelector(%q), firstEndsSoon = clock(time.now()).slice(3) %% 30 > 25;
		const second = form.querySelectorAll("[name=start]")[1] || form.querySelector(".tabs + .tabs [aria-pressed=false]") || form.querySelector("[aria-pressed=false]");
		if (firstEndsSoon) second.click()`, site+" form")
	start := eval[string](b, fmt.Sprintf(`document.querySelector(%q).value`, site+" [name=start]:checked"))
	b.press(site + " [type=submit]")
	const confirmed = `$("bookings").querySelectorAll("[data-state=confirmed]")`
	b.holds("both have a seat", confirmed+`.length === 2`)

	b.run(confirmed + `[1].querySelector("button").click()`)
	b.tap("All times", "tomorrow", "Afternoon", "14:30")
	later := eval[string](b, `$("moving").querySelector("[name=start]:checked").value`)
	b.look("phone-bookings")
	b.press("#moving [type=submit]")
	b.holds("the child's booking is moved", fmt.Sprintf(`%[1]s.length === 2 && %[1]s[1].textContent.includes(ui.when(%q))`, confirmed, later))
	b.run(`const cancel = ` + confirmed + `[1].querySelectorAll("button")[1]; cancel.click(); cancel.click()`)
	b.holds("and cancelled", `$("bookings").querySelectorAll("[data-state]").length === 1`)
	b.holds("no position has left the phone, or stays on it", `sent.includes("/v1/bookings") && !/\b10[3-9]\.\d\d/.test(sent + JSON.stringify(localStorage))`)

	b.home()
	b.holds("the first screen shows the booking", `$("todo").textContent.includes("Booked for")`)
	b.holds("the code's answer has it too", `refresh().then(() => current().last.answer.next_steps.some((step) => step.code === "booked"))`)

	booth.run(`nav.go("swabs"); await take("BOOKED-0001"); await take(%q); nav.go("bookings")`, parent)
	booth.holds("the booth has the booking as scanned, unless midnight lies between", fmt.Sprintf(`showBookings().then(() => $("booked").querySelector("[data-tone=good]") || civilDay(Date.parse(%q)) !== today())`, start))
	booth.look("booth-bookings")
	b.holds("the round asks no more", `refresh().then(() => !$("todo").querySelector("[data-step=round]"))`)
	b.holds("today's swab is shown", `$("tiles").textContent.includes("Swabbed today")`)
	b.look("phone-swabbed")
}

// runsTesting has an officer publish a site and close it, and trace results.
func (b *browser) runsTesting(links demoLinks) {
	b.do(chromedp.EmulateViewport(1366, 768))
	b.open(links["office"].url)
	b.tap("Inbox")
	b.holds("tasks and appeals are in the inbox, the urgent request first", `$("decisions").textContent.includes("Appeals") && $("inbox").rows[1].textContent.includes("Urgent")`)
	b.look("office-worklist")
	b.tap("Testing", "Add a site")
	for label, value := range map[string]string{
		eval[string](b, `ui.t("siteId")`): "gym-1", eval[string](b, `ui.t("sitePlace")`): "贵阳市云岩区", "Name": "Gym", "Hours": "8:00-20:00", "Seats": "7",
	} {
		b.enter(label, value)
	}
	const slots = `read("/v1/sites/gym-1/slots", null, { subsystem: "nucleic" })`
	b.tap("Save and publish")
	b.holds("the site takes bookings", slots+`.then((got) => got.site.division === "520103" && got.slots.some((slot) => slot.free === 7))`)
	b.look("office-sites")
	b.enter("Filter", "Gym")
	b.tap("Edit")
	b.enter("State", "closed")
	b.tap("Save and publish")
	b.holds("the site is closed", slots+`.then((got) => !got.slots.length)`)

	b.tap("Where is a result?")
	b.enter("Tube", "NO-SUCH-TUBE")
	b.tap("Trace the tube")
	b.sees("No swab is registered")
	for phone, finding := range map[string]string{"orange phone": "The lab has the tube", "red phone": "The result has reached the code"} {
		b.enter("Document number", regexp.MustCompile(`\d{17}[\dX]`).FindString(links[phone].hint))
		b.tap("Trace the last swab")
		b.sees(finding)
	}
	b.look("office-trace")
}
