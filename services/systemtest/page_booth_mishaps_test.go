//go:build system

package systemtest

import "fmt"

// boothMishaps makes the small mistakes of a shift, and ends it over a row that is not uploaded.
func (b *browser) boothMishaps(w *world) {
	origin, red := w.url("unicom-display-1"), newResident()
	w.restrict("unicom-display-1", red)
	_, link := w.grant("booth-other", "--role", "booth", "--unit", "gy-002", "--address", origin)
	b.signInBooth(w, origin, "booth-mishaps")
	b.holds("the booth is at work", `$("setup").hidden && time.base`)

	b.run(`await take("MISHAP-0001"); await take("12345678")`)
	b.holds("eight digits are nobody", `said.kind === "bad" && !tube.people.length`)

	// The page looks once for each scan, and goes on without an answer.
	b.holds("a red code is entered", fmt.Sprintf(`$("said").textContent.includes(ui.t("redWord")) ||
		(!tube.people.length ? take(%q) : time.now() - tube.people[0].at > 4500 ? inTurn(actions.undo) : Promise.resolve()).then(() => false)`, red.number))
	b.press("#warnings button")
	b.holds("Take out replaces what was said of it", `$("said").textContent.startsWith("Took ") && !tube.people.length`)

	b.run(`await take("MISHAP-0002"); await take(%q)`, newResident().number)
	b.holds("a stranger is asked for a telephone", `$("contact").querySelector("details").open = true`)
	b.run(`$("contactName").value = "Cai"; $("contactPhone").value = "138"; $("contact").querySelector("form").requestSubmit()`)
	b.holds("three digits are no telephone", `$("contact").textContent.includes("The telephone is not whole") && !tube.people[0].contactAdded`)
	b.holds("all is uploaded", boothSettled)

	b.open(origin + "/plain")
	b.open(link)
	b.holds("an enrolment link says who is signed in", `!$("signin").hidden && $("signinWhy").textContent.includes("signed in as booth-mishaps")`)

	b.holds("the tube is open", `tube && time.base`)
	b.run(`queue.isDue = () => false; await take(%q); $("signout").click()`, newResident().number)
	b.holds("signing out warns", `signIn.account() && $("signout").textContent.includes("1 row is not uploaded")`)
	b.leave(`$("signinSend").click()`)
	b.holds("the next site is told whose row it is", `$("faults").textContent.includes("entered for the site gy-001")`)
}
