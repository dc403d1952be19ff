//go:build system

package systemtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// booth swabs two people with a network, two without, and loses the page between.
func (b *browser) booth(w *world) {
	b.signIn(w, w.url("unicom-display-1")+"/booth", "booth-1", "--role", "booth", "--unit", "gy-001")
	b.holds("the form asks for the staff number alone", `!$("setup").hidden && $("siteline").hidden`)
	b.holds("another device's tube is for what its newest swab is for", `lastDisease({ members: [
		{ live: true, sampled_at: "2022-03-01" }, { live: true, sampled_at: "2022-03-02", disease: "measles" }, { sampled_at: "2022-03-03" }] }) === "measles"`)
	b.look("booth-setup")
	eval[bool](b, `document.getElementById("operator").value = "n-17"; document.querySelector("#setup button").click(); true`)
	scan := func(text, want string) {
		b.t.Helper()
		eval[bool](b, fmt.Sprintf(`document.getElementById("text").value = %q; document.querySelector("#take button").click(); true`, text))
		b.holds("after a scan, "+want, fmt.Sprintf(`document.querySelectorAll("#slots li.in").length + " " + document.getElementById("code").textContent === %q`, want))
	}
	const both = `document.querySelector("#counts div:last-child dd").textContent`
	scan("BOOTH-0001", "0 BOOTH-0001")
	scan("52010119900101123X", "0 BOOTH-0001") // misread: its check digit is another
	for _, wrong := range []string{"11010519412310021", "1101051949123100211", "11O10519491231002X", "H1234567", "E12345678", "13800138000"} {
		eval[bool](b, fmt.Sprintf(`take(%q).then(() => true)`, wrong))
		b.holds(wrong+" is neither a tube nor a person", `tube.code === "BOOTH-0001" && !tube.people.length && said.kind === "bad"`)
	}
	b.holds("a kind that was left chosen makes no person up", `readScan("11010519491231002X", "passport", "KOR").who.document.kind === "resident" &&
		readScan("BOOTH-0002", "passport", "KOR").tube && readScan("110101199003070855", "guardian_child").fault`)
	b.holds("nor of a misread card", `readScan("1101051949123100X", "passport", "KOR").fault`)
	eval[bool](b, `said = null; $("kind").value = "passport"; $("kind").onchange(); $("country").value = "KOR"; $("country").focus(); true`)
	b.handScan("M12345678")
	b.holds("a scan into the country is refused aloud", `$("said").textContent === ui.t("scannedIntoCountry") && document.activeElement === $("text")`)
	eval[bool](b, `$("kind").focus(); true`)
	b.handScan("11010519491231002X")
	b.holds("a scan is taken wherever the focus is", `tube.people.length === 1`)
	scan("110101199003070855", "2 BOOTH-0001")
	scan("110101199003070855", "2 BOOTH-0001") // is in the tube already
	b.holds("both are at both carriers", both+` === "2"`)
	b.look("booth-tube")

	b.offline(true)
	eval[bool](b, `queue.isDue = () => false; true`) // what was not tried is undone without a trace
	scan("110101199003072519", "3 BOOTH-0001")
	scan("110101199003074151", "4 BOOTH-0001")
	eval[bool](b, `document.getElementById("undo").click(); true`)
	b.holds("the last one is taken out", `document.querySelectorAll("#slots li.in").length === 3`)
	b.holds("the page says that it goes on without", `document.getElementById("state").textContent`)
	b.look("booth-offline")
	b.reload()
	b.holds("nothing is lost with the page", `document.querySelectorAll("#slots li.in").length === 3 && document.querySelector("#counts dd").textContent === "1"`)
	b.offline(false)
	b.holds("what was kept arrives", both+` === "3"`)
	eval[bool](b, `document.getElementById("undo").click(); true`)
	b.holds("one that the carriers have is voided", `document.querySelectorAll("#slots li.in").length === 2 && queue.entries.every((e) => e.state === "both")`)
	for _, process := range []string{"unicom-nucleic-1", "mobile-nucleic-1"} {
		var tube struct {
			Members []struct {
				Live bool `json:"live"`
			}
		}
		eventually(b.t, process+" has two people and one who was taken out", func() bool {
			w.get(process, "/v1/tubes/BOOTH-0001", &tube)
			void := 0
			for _, m := range tube.Members {
				if !m.Live {
					void++
				}
			}
			return len(tube.Members) == 3 && void == 1
		})
	}

	// A pass that has ended keeps rows on the device; they are not refused.
	eval[bool](b, `window.asks = ask; ask = () => Promise.reject(trouble("refused", { code: "pass_expired" })); true`)
	scan("11010119900307627X", "3 BOOTH-0001")
	b.holds("the page says what is wrong with the pass, and keeps the row", `queue.fault && document.getElementById("state").textContent === spoken(T().errors.pass_expired) && queue.entries.some((e) => e.state === "here")`)
	eval[bool](b, `ask = window.asks; queue.pump(); true`)
	b.holds("with a good pass the row arrives", `queue.entries.every((e) => e.state === "both")`)
	b.boothShift(w)
}

// boothShift goes on with a red person, a second swab, a refused row, a mended one, a box and a dose.
func (b *browser) boothShift(w *world) {
	do := b.run
	do(`pace.expectsScan = () => false`) // or each step until boothPeak waits up to a minute for the next scan
	const arrived = `queue.entries.every((e) => e.state === "both")`
	red, right, late := newResident(), newResident(), newResident()
	w.restrict("unicom-display-1", red)
	do(`$("next").click(); await take("BOOTH-0002")`)
	// The page looks once for each scan, and goes on without an answer; so the person is scanned until one says red.
	b.holds("a red code in a pool is warned of", fmt.Sprintf(`document.querySelector("#warnings [data-tone=bad]") && document.querySelector("#slots li.red") ||
		(!tube.people.length ? take(%q) : time.now() - tube.people[0].at > 4500 ? inTurn(actions.undo) : Promise.resolve()).then(() => false)`, red.number))
	b.look("booth-red")
	do(`document.querySelector("#warnings button").click(); await take("11010519491231002X")`)
	b.holds("so is a second swab", `tube.people.length === 1 && $("warnings").textContent.includes("BOOTH-0001")`)
	do(`document.querySelector("#warnings button").click(); place.site = "gy-01"; await take(%q); place.site = "gy-001"`, late.number)
	do(`await take(%q)`, newResident().number)
	b.holds("a refused row holds up no other", `tube.people.map((p) => entryOf(p.id).state).join() === "refused,both" && !$("refused").hidden`)
	b.look("booth-refused")
	do(`document.querySelectorAll("#faults button")[1].click()`)
	b.holds("sent again, it arrives", arrived+` && tube.people.length === 2 && $("refused").hidden`)

	do(`$("next").click(); chosen = "BOOTH-0001"; nav.go("tubes")`)
	b.holds("the province's rows are this device's", `learnTubes().then(() => tubeOf(chosen).people.filter((p) => p.person && p.tail).length === 3)`)
	b.look("booth-tubes")
	do(`document.querySelector("#chosen td button").click(); await take(%q)`, right.number)
	b.holds("a row of an earlier tube is mended", arrived+` && !actions.fixPrompt() && $("refused").hidden`)
	do(`nav.go("tubes"); $("box").value = %q; $("packSend").click()`, right.number)
	b.holds("a person is no box", `$("pack").textContent.includes(ui.t("boxIsPerson")) && !allTubes().some((t) => t.box)`)
	do(`$("box").value = "BOOTH-BOX-1"; $("packSend").click()`)
	b.holds("the tubes are boxed", arrived+` && tubeOf("BOOTH-0002").box && $("refused").hidden`)
	person := w.person(right)
	eventually(b.t, "the tube is mended, sealed and boxed", func() bool {
		type member struct {
			Person string
			Live   bool
		}
		var tube struct {
			Members []member
			Sealed  *struct{}
			Boxes   []struct{ Box string }
		}
		w.get("mobile-nucleic-1", "/v1/tubes/BOOTH-0001", &tube)
		return slices.Contains(tube.Members, member{person, true}) && tube.Sealed != nil && len(tube.Boxes) == 1
	})

	do(`nav.go("doses"); $("batch").value = "B2201" + %q; $("batch").onchange()`, right.number)
	b.holds("a person is no batch", `!$("batch").value && said.kind === "bad"`)
	do(`$("product").value = "CoronaVac"; $("batch").value = "B2201"; await take(%q); await take(%[1]q)`, right.number)
	b.holds("a person gets one dose", `shift.doses.length === 1 && said.kind === "bad"`)
	b.look("booth-doses")
	do(`queue.isDue = () => true; queue.pump()`)
	b.holds("the dose arrives", `!queue.entries.length`)

	const taken = arrived + ` && $("refused").hidden`
	again := newResident()
	do(`nav.go("swabs"); await take("BOOTH-0003"); await take(%q)`, w.person(again)+"-20200101")
	b.holds("a paper card is a person", taken+` && tube.people.length === 1`)
	do(`await inTurn(actions.undo); await take(%q)`, w.person(again))
	b.holds("who was taken out is scanned in again", taken+` && tube.people.length === 1`)
	do(`queue.isDue = () => false; await take(%q); const t = tube; await actions.sealTubes([t]); actions.beginFix(t, t.people[1]); await take(%q);
		queue.isDue = () => true; queue.pump()`, newResident().number, newResident().number)
	b.holds("a row that is mended behind its seal is taken", taken+` && ask("/v1/tubes/BOOTH-0003", { subsystem: "nucleic" }).then((r) => r.json())
		.then((held) => held.sealed && held.members.filter((m) => m.live).length === 2)`)

	var receipt any
	now := time.Now().UTC().Format(time.RFC3339Nano)
	w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": "BOOTH-0003", "lab": "lab-1", "outcome": "negative", "tested_at": now, "reported_at": now}, &receipt)
	first := fmt.Sprintf(`tubeOf("BOOTH-0003").people.find((p) => p.mark === markOf({ person: %q }))`, w.person(again))
	do(`actions.beginFix(tubeOf("BOOTH-0003"), %s); await take(%q)`, first, newResident().number)
	b.holds("after a result a change waits", `queue.entries.some((e) => e.code === "awaits_approval" && e.state !== "here")`)
	do(`await dismiss(queue.entries.find(needsAttention))`)
	b.holds("and says so after it was read", `tubeOf("BOOTH-0003").people.some((p) => deliveryTag(p).textContent === ui.t("delivery.waits"))`)

	proposal := eval[string](b, `queue.entries.find(awaitsApproval).proposal`)
	b.holds("both carriers have the proposal", arrived)
	w.post("unicom-nucleic-1", "/v1/approvals", map[string]any{"proposal": proposal, "refuse": true, "reason": "the form names the first"}, &receipt)
	b.holds("the booth learns of its refusal", `followProposals().then(() => $("faults").textContent.includes("the form names the first"))`)
	do(`await dismiss(queue.entries.find(needsAttention))`)
	b.holds("the first person is in the tube again", `tubeOf("BOOTH-0003").people.length === 2 && `+first+` && !queue.entries.some(awaitsApproval)`)

	do(`actions.beginFix(tubeOf("BOOTH-0003"), %s); await take(%q)`, first, newResident().number)
	b.holds("another change waits", `waitingIn("BOOTH-0003").length === 1`)
	do(`await changeSwab(tubeOf("BOOTH-0003"), tubeOf("BOOTH-0003").people.find((p) => p.id === waitingIn("BOOTH-0003")[0].id))`)
	b.holds("taking its person out does not undo it, and the page says so", `$("faults").textContent.includes(ui.t("behindProposal"))`)
	b.holds("the booth withdraws it", `followProposals().then(() => !waitingIn("BOOTH-0003").length ||
		(Array.from($("faults").querySelectorAll("button")).find((e) => e.textContent.startsWith(ui.t("withdrawChange", ""))).click(), false))`)
	do(`for (const e of queue.entries.filter(needsAttention)) await dismiss(e)`)
	b.holds("the tube is as it was", `tubeOf("BOOTH-0003").people.length === 2 && Boolean(`+first+`)`)

	do(`switchTube(tubeOf("BOOTH-0003")); await actions.takeOut(tube, tube.people[1])`)
	b.holds("whoever waits to be taken out is still in the tube", `$("said").textContent.includes(ui.t("delivery.waits")) &&
		document.querySelectorAll("#slots li.in").length === 2 && $("filled").textContent.startsWith("2 /") && $("slots").textContent.includes(ui.t("delivery.waits"))`)
	b.holds("both carriers have that proposal", arrived)
	w.post("unicom-nucleic-1", "/v1/approvals", map[string]any{"proposal": eval[string](b, `waitingIn("BOOTH-0003")[0].proposal`), "refuse": true, "reason": "they were swabbed"}, &receipt)
	b.holds("and stays if that is refused", `followProposals().then(() => $("said").textContent.includes(ui.t("delivery.refused")) && $("filled").textContent.startsWith("2 /"))`)
	do(`await dismiss(queue.entries.find(needsAttention)); switchTube(null)`)

	do(`await take("BOOTH-HALF"); await take(%q); nav.go("tubes")`, newResident().number)
	b.holds("the page says why a half-full tube stays out of the box", `!toPack().includes(tube) && $("packing").textContent.includes("BOOTH-HALF")`)
	b.press(`#day [aria-label$="BOOTH-HALF"]`)
	do(`document.querySelector('#day [aria-label$="BOOTH-HALF"]').focus()`)
	b.handScan("BOOTH-0099")
	b.holds("the next tube's label is no box", `$("pack").textContent.includes(ui.t("boxLikeTube")) && !tube.sealed`)
	b.handScan("BOOTH-BOX-2")
	b.holds("ticked, it goes into the box", `!tube && tubeOf("BOOTH-HALF").box === "BOOTH-BOX-2" && `+arrived)

	// A row whose first try got no answer cannot be told from its own repeat; so the answer is the test's.
	do(`nav.go("swabs"); await take("BOOTH-TWICE"); await take(%q)`, w.person(late))
	b.holds("a person is in a tube by code", arrived)
	do(`const real = ask;
		ask = (path, o) => path.split("?")[0] !== "/v1/registrations" ? real(path, o) :
			(ask = real, Promise.resolve(new Response(JSON.stringify({ duplicate: 1, rows: [], receipt: { level: "replicated" } }))));
		await take(%q)`, late.number)
	b.holds("the same person's card is named", `$("faults").textContent.includes(ui.t("inTubeAlready"))`)
	b.holds("and undoing it voids nothing", `inTurn(actions.undo).then(() => tube.people.length === 1 && queue.entries.every((e) => e.body.tube !== tube.code || e.id === tube.people[0].id))`)
	do(`$("next").click()`)

	b.boothRebound(w)
	b.boothOvertaken(w)
	b.boothSecondRows(w)
	b.boothConflicts(w, right)
	b.boothOutages(w)
	b.boothPeak(w)

	do(`nav.go("swabs"); await take("BOOTH-0004"); await take(%q); tube.touchedAt -= 12 * 3600e3; await take(%q)`, newResident().number, newResident().number)
	b.holds("nobody goes into last night's tube", `!tube && tubeOf("BOOTH-0004").people.length === 1`)

	do(`queue.isDue = () => false; await take("BOOTH-0005"); await take(%q); await take(%q)`, newResident().number, newResident().number)
	b.doubleClick("#undo")
	b.holds("a double press takes one person out", `inTurn(() => tube.people.length === 1)`)

	second := b.tab()
	second.open(w.url("unicom-display-1") + "/booth")
	b.holds("the first tab gives way to a second", `$("work").hidden && !$("takeOver").hidden`)
	second.holds("which sends its rows", `take(`+strconv.Quote(late.number)+`).then(() => tube.people.length === 2 && `+arrived+`)`)
	do(`await take(%q)`, newResident().number)
	b.leave(`$("takeOver").click()`)
	b.holds("and the first has written over nothing", `tube.people.length === 2 && tube.people.some((p) => p.tail === "`+late.number[14:]+`")`)
}

// run runs a script, which may await.
func (b *browser) run(script string, args ...any) {
	b.t.Helper()
	eval[bool](b, `(async () => { `+fmt.Sprintf(script, args...)+`; return true; })()`)
}

// boothSettled holds when nothing is on its way, and nothing waits for the nurse.
const boothSettled = `queue.entries.every((e) => e.state === "both") && $("refused").hidden`

// boothRebound has swabs given to other people behind the page's back. No row keeps the digits of
// the first person, and none voids the second.
func (b *browser) boothRebound(w *world) {
	const code, tails = "BOOTH-REBOUND", `tubeOf("BOOTH-REBOUND").people.map((p) => p.tail || nameOf(p)).join() === `
	first, second, third, mended := newResident(), newResident(), newResident(), newResident()
	rebind := func(from document) {
		var receipt any
		w.post("unicom-nucleic-1", "/v1/corrections?ack=replicated&wait=20s", map[string]any{"tube": code, "document": from.json(), "operator": "o-1", "reason": "another card",
			"rebind": map[string]any{"document": newResident().json()}}, &receipt)
	}
	b.run(`await take(%q); await take(%q); await take(%q); await take(%q)`, code, first.number, second.number, third.number)
	b.holds("three people are in a tube", boothSettled)
	b.run(`actions.beginFix(tube, tube.people[2]); await take(%q)`, mended.number)
	b.holds("the third is mended", boothSettled)
	b.run(`$("next").click()`)
	rebind(first)
	b.run(`const t = tubeOf(%q); await inTurn(() => changeSwab(t, t.people[0]).catch(() => {}))`, code)
	b.holds("taking out the first person voids nobody else", boothSettled+` && ask("/v1/tubes/`+code+`", { subsystem: "nucleic" }).then((r) => r.json())
		.then((held) => held.members.filter((m) => m.live).length === 3)`)
	b.holds("and their row says what became of it", tails+fmt.Sprintf(`[ui.t("changedElsewhere"), %q, %q].join()`, second.number[14:], mended.number[14:]))
	rebind(mended)
	b.run(`await take(%q); await learnTubes()`, code)
	b.holds("so does one of the open tube", tails+fmt.Sprintf(`[ui.t("changedElsewhere"), %q, ui.t("changedElsewhere")].join()`, second.number[14:]))
	b.run(`for (const action of ["opening", "leaving", "the fix"]) await inTurn(actions.undo)`)
	b.holds("whose fix is not undone", boothSettled+` && said.kind === "bad" && tube.people.length === 3`)
	b.run(`$("next").click()`)
}

// boothOvertaken has the open tube changed behind the page's back. However the page learns of it, it follows.
func (b *browser) boothOvertaken(w *world) {
	const code = "BOOTH-OVERTAKEN"
	first, second := newResident(), newResident()
	correct := func(rebind any) {
		var receipt any
		w.post("unicom-nucleic-1", "/v1/corrections?ack=replicated&wait=20s", map[string]any{"tube": code, "document": second.json(), "operator": "o-1", "reason": "not theirs", "rebind": rebind}, &receipt)
	}
	bothIn := func(what string) {
		b.t.Helper()
		b.holds(what, boothSettled+` && tube.people.length === 2 && !$("warnings").textContent.includes(ui.t("lostSwab")) &&
			ask("/v1/tubes/`+code+`", { subsystem: "nucleic" }).then((r) => r.json()).then((held) => held.members.filter((m) => m.live).length === 2)`)
	}
	b.run(`await take(%q); await take(%q); await take(%q)`, code, first.number, second.number)
	bothIn("two people are in the open tube")
	b.run(`window.swabbedAt = tube.people[1].at`)
	correct(nil)
	b.holds("whoever was taken out elsewhere leaves it, and is named", `refreshTubes().then(() => tube.people.length === 1 && $("warnings").textContent.includes(ui.t("lostSwab")))`)
	b.run(`await take(%q)`, second.number)
	bothIn("a scan puts them back")
	correct(nil)
	b.run(`await take(%q)`, second.number)
	bothIn("also where the page had not looked")
	b.holds("their swab keeps its time", `ask("/v1/tubes/`+code+`", { subsystem: "nucleic" }).then((r) => r.json())
		.then((held) => held.members.some((m) => m.live && Date.parse(m.sampled_at) === window.swabbedAt))`)
	correct(nil)
	b.run(`const real = ask; ask = (path, o) => path.startsWith("/v1/tubes/") ? (ask = real, Promise.reject(trouble("silent"))) : real(path, o); await take(%q)`, second.number)
	b.holds("where it cannot look, the scan is refused in the end", `$("said").textContent === ui.t("twiceRefused")`)
	b.run(`await inTurn(() => resend(queue.entries.find(needsAttention)))`)
	bothIn("and counts when it is sent again")

	correct(map[string]any{"document": newResident().json()})
	b.run(`await inTurn(actions.undo)`)
	b.holds("an undo that comes too late says so, and the slot has the new person", fmt.Sprintf(`$("said").textContent.startsWith(ui.t("overtaken", "|").split("|")[0]) &&
		!$("slots").textContent.includes(%q) && tube.people[1].changed && tube.people[1].person`, second.number[14:]))
	b.run(`await inTurn(actions.undo); $("faults").querySelector("button").click()`)
	bothIn("a second press voids nobody")
	b.run(`$("next").click()`)
}

// boothSecondRows enters one person by code and by card, in each order of events that can void the wrong row.
func (b *browser) boothSecondRows(w *world) {
	const (
		named = `$("faults").textContent.includes(ui.t("inTubeAlready"))`
		hold  = `queue.isDue = () => false`
		goOn  = `queue.isDue = () => true; queue.pump()`
		lose  = `entryOf(tube.people[tube.people.length - 1].id).tried = true` // as after a try without an answer
	)
	holds := func(what string, people ...document) {
		b.t.Helper()
		var persons []string
		for _, d := range people {
			persons = append(persons, w.person(d))
		}
		slices.Sort(persons)
		b.holds(what, fmt.Sprintf(`%s && tube.people.length === %d && ask("/v1/tubes/" + tube.code, { subsystem: "nucleic" }).then((r) => r.json())
			.then((held) => held.members.filter((m) => m.live).map((m) => m.person).sort().join() === %q)`, boothSettled, len(people), strings.Join(persons, ",")))
	}
	first, second, third := newResident(), newResident(), newResident()
	b.run(`await take("BOOTH-SECOND"); await take(%q)`, w.person(first))
	holds("a person is in a tube by code", first)
	b.run(hold+`; await take(%q); `+lose+`; `+goOn, first.number)
	b.holds("their card is named, also after a lost answer", named)
	b.run(`await inTurn(actions.undo); `+hold+`; await take(%q); `+lose+`; await inTurn(actions.undo); `+goOn, first.number)
	holds("undone before it is named, it voids nothing", first)
	b.run(hold+`; await take(%q); `+lose+`; actions.beginFix(tube, tube.people.find((p) => p.tail === %q)); await take(%q); `+goOn, first.number, first.number[14:], second.number)
	holds("mended before it is named, it takes nobody's place", first, second)

	mendTo := `actions.beginFix(tube, tube.people.find((p) => p.tail === %q)); await take(%q); `
	row := `tube.people.find((p) => p.tail === %q)`
	b.run(mendTo, second.number[14:], first.number)
	b.holds("a row is not mended to somebody in the tube", named)
	b.run(`await inTurn(() => changeSwab(tube, `+row+`))`, first.number[14:])
	holds("taken out, it was the earlier person's", first)
	b.run(`await take(%q)`, third.number)
	holds("another person is scanned", first, third)
	b.run(hold+`; `+mendTo+`await inTurn(() => changeSwab(tube, `+row+`)); `+goOn, third.number[14:], first.number, first.number[14:])
	holds("the same before the mend is sent", first)

	b.run(hold+`; const [byCode] = tube.people; window.swabbedAt = byCode.at; await take(%q); await inTurn(() => changeSwab(tube, byCode)); `+goOn, first.number)
	b.holds("the card's row is named if the code's is taken out", `queue.entries.some((e) => e.state === "refused" && e.code === "registration_voided")`)
	b.run(`await inTurn(() => resend(queue.entries.find(needsAttention)))`)
	holds("and counts when it is sent again", first)
	b.holds("with the time of the swab", `readTube(tube).then((read) => read && tube.people[0].mark && tube.people[0].at === window.swabbedAt)`)
	b.run(`$("next").click()`)
	b.holds("a second row hours after the first is refused as one, also on a retry", `(async () => {
		const row = (hours) => ({ id: newKey(), state: "here", tried: true, subsystem: "nucleic", path: "/v1/registrations",
			body: { tube: "BOOTH-HOURS", pool: 10, site: place.site, sampled_at: stamp(time.now() - hours * 3600e3), document: { kind: "passport", number: "P7654321", country: "GBR" } } });
		const second = row(50);
		await queue.post(row(53), false);
		await queue.post(second, true);
		return second.code === "in_tube_already" && !second.mayBeHeld })()`)
}

// boothConflicts sends what the province stores and answers with 409. dosed has had a first dose.
func (b *browser) boothConflicts(w *world, dosed document) {
	const kept = `queue.entries.some((e) => e.state === "both" && needsAttention(e)) && $("faults").textContent.includes(ui.t("keptAnyway", ""))`
	doses := func() int {
		var history struct{ Doses []struct{} }
		w.get("unicom-vaccine-1", "/v1/persons/"+w.person(dosed)+"/doses", &history)
		return len(history.Doses)
	}
	b.run(`nav.go("doses"); shift.doses = []; $("batch").value = "B2202"; await take(%q)`, dosed.number)
	b.holds("a second first dose is held back", `$("faults").textContent.includes(ui.t("doseHeldBack")) && canUndoDose(shift.doses[0])`)
	if n := doses(); n != 1 {
		b.t.Errorf("the page offers to undo a dose, and the province has %d", n)
	}
	b.run(`await inTurn(() => resend(queue.entries.find(needsAttention)))`)
	b.holds("sent again, it is called stored", kept+` && !canUndoDose(shift.doses[0])`)
	eventually(b.t, "both doses are kept", func() bool { return doses() == 2 })
	b.run(`await dismiss(queue.entries.find(needsAttention))`)

	var receipt any
	earlier := time.Now().Add(-2 * time.Hour).UTC().Format(time.RFC3339)
	w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": "BOOTH-TESTED", "lab": "lab-1", "outcome": "negative", "tested_at": earlier, "reported_at": earlier}, &receipt)
	b.run(`nav.go("swabs"); await take("BOOTH-TESTED"); await take(%q)`, newResident().number)
	b.holds("a swab under a tested label is called stored", kept+` && !isRefused(tube.people[0])`)
	b.run(`await dismiss(queue.entries.find(needsAttention)); $("next").click()`)
}

// boothOutages takes people out whose rows one carrier alone has confirmed. Both have to end up void.
func (b *browser) boothOutages(w *world) {
	const settled = boothSettled
	// rest waits until nothing is on its way, and makes the open tube's one row that of one carrier.
	const rest = `async (tubeCode, number) => {
		nav.go("swabs"); await take(tubeCode); await take(number);
		const entry = entryOf(tube.people[0].id);
		while (entry.state !== "both" || queue.busy) await new Promise((next) => setTimeout(next, 20));
		return Object.assign(entry, { state: "safe" });
	}`
	eval[bool](b, fmt.Sprintf(`(%s)("BOOTH-MOVED", %q).then(() => {
		const asks = ask;
		ask = (path, o) => path.startsWith("/v1/registrations") ? (ask = asks, Promise.reject(trouble("refused", { code: "scope_forbidden" }))) : asks(path, o);
		queue.pump();
		return true;
	})`, rest, newResident().number))
	b.holds("a row that is refused under another site's pass may be held", `$("faults").textContent.includes(ui.t("mayBeHeld"))`)
	eval[bool](b, `inTurn(() => dismiss(queue.entries.find(needsAttention))).then(() => true)`)
	b.holds("it is deleted", `!tube.people.length && `+settled)

	eval[bool](b, fmt.Sprintf(`(%s)("BOOTH-EARLY", %q).then(() => {
		const asks = ask;
		queue.busy = true; // until the correction is there
		ask = (path, o) => path.startsWith("/v1/corrections") ? (ask = asks, Promise.reject(trouble("refused", { code: "registration_unknown" }))) : asks(path, o);
		return inTurn(actions.undo).then(() => { queue.busy = false; queue.pump(); return true; });
	})`, rest, newResident().number))
	b.holds("a correction that overtook its row is sent again", `!tube.people.length && `+settled)
	for _, code := range []string{"BOOTH-MOVED", "BOOTH-EARLY"} {
		eventually(b.t, code+" has nobody", func() bool {
			var tube struct{ Members []struct{ Live bool } }
			w.get("mobile-nucleic-1", "/v1/tubes/"+code, &tube)
			return len(tube.Members) == 1 && !tube.Members[0].Live
		})
	}
}

// boothPeak counts the requests of a booth with a queue of people, and upsets its batches.
func (b *browser) boothPeak(w *world) {
	fill := func(code string, people int) {
		b.t.Helper()
		b.run(`await take(%q)`, code)
		for range people {
			b.run(`await take(%q)`, newResident().number)
		}
	}
	const committed = `!queue.busy && queue.entries.every((e) => e.state !== "here")`
	// The page's own timing is the test's: no row can be undone, and the queue of people ends when it says so.
	b.run(`window.real = { ask, isPeak: pace.isPeak }; window.sent = new Map(); pace.expectsScan = () => true;
		queue.isDue = (e) => { for (const other of queue.entries) other.due = Date.now(); return !waitsForTube(e); };
		ask = (path, o) => { if (/registrations|receipts|looks/.test(path)) sent.set(o.key || newKey(), path.split("?")[0]); return real.ask(path, o); };
		window.requests = (end) => Array.from(sent.values()).filter((path) => path.endsWith(end)).length;
		nav.go("swabs"); $("next").click(); $("pool").value = "5"; pace.busy = {}; pace.isPeak = () => false`)
	fill("BOOTH-QUEUE", 1)
	b.holds("a tube's first row does not wait", committed)
	fill("BOOTH-QUEUE", 4)
	b.holds("the others go together", committed+` && requests("registrations") === 1 && requests("batch") === 1 && !requests("receipts")`)

	b.run(`const counting = ask; ask = () => Promise.resolve(new Response("{}", { headers: { "X-Busy": "3600" } }));
		const told = askPaced("/v1/booths/looks", { subsystem: "display" }); ask = counting; await told; pace.isPeak = real.isPeak; sent.clear()`)
	fill("BOOTH-PEAK", 4)
	b.holds("at a peak rows wait in the device's database", `asked(queue.db.transaction("entries").objectStore("entries").getAll())
		.then((kept) => kept.filter((e) => e.state === "here").length === 4 && !sent.size)`)
	fill("BOOTH-PEAK", 1)
	b.holds("and a tube is one request", committed+` && sent.size === 1 && requests("batch") === 1`)

	b.run(`ask = (path, o) => !path.includes("/batch") ? real.ask(path, o) : (ask = real.ask, ask(path, o).then(() => Promise.reject(trouble("silent"))))`)
	fill("BOOTH-LOST", 5)
	b.holds("a batch whose answer is lost is sent again", committed+` && $("refused").hidden`)

	b.run(`const carrier = tube.people.map((p) => entryOf(p.id))[0].carrier;
		doors.last.nucleic = doors.list.find((d) => d.subsystem === "nucleic" && d.carrier !== carrier).url`)
	twice := newResident()
	fill("BOOTH-MIXED", 2)
	b.run(`await take(%q); await take(%q); place.site = "gy-01"; await take(%q); place.site = "gy-001"`, w.person(twice), twice.number, newResident().number)
	b.run(`pace.expectsScan = () => false`)
	b.holds("a second row and a refused row spoil no others", `tube.people.map((p) => entryOf(p.id)).map((e) => e.code || e.state).join() ===
		"both,both,both,in_tube_already,scope_forbidden"`)
	b.run(`for (const e of queue.entries.filter(needsAttention)) await dismiss(e); show()`) // as the button does
	b.holds("all is confirmed, also after a change of carrier", boothSettled)
	b.holds("a box on two shards is confirmed by both receipts", `["committed", "replicated"].map((level) => {
		const box = { subsystem: "nucleic", state: "safe" };
		queue.acknowledge(box, { receipts: [{ level: "replicated" }, { level }] }, { url: "" });
		return box.state }).join() === "safe,both"`)
	b.holds("batches are on the site's list", `ask("/v1/sites/gy-001/tubes", { subsystem: "nucleic" }).then((r) => r.json()).then((page) =>
		["QUEUE", "PEAK", "LOST"].every((name) => page.tubes.some((t) => t.tube === "BOOTH-" + name && t.members.length === 5)))`)
	b.run(`$("next").click()`)
	b.reload()
}
