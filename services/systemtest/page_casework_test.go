//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// casework wants the office's page to show the state that a person, a list or a register is really in.
func (b *browser) casework(w *world) {
	b.signIn(w, w.url("unicom-display-2")+"/office", "sun", "--role", "officer", "--division", "520113")
	whole := b.t
	for _, part := range []struct {
		name string
		test func(officePage)
	}{
		{"call", officePage.callCase},
		{"lost-call", officePage.callAfterLostAnswer},
		{"colleague", officePage.claimAfterColleague},
		{"stranger", officePage.reloadStranger},
		{"decisions", officePage.proposeOnce},
		{"recovery", officePage.recoverOnce},
		{"areas", officePage.watchAreas},
		{"appeals", officePage.watchAppeals},
		{"equal-counts", officePage.watchReplacements},
		{"list", officePage.previewTerms},
		{"withdrawal", officePage.withdrawOnce},
		{"register", officePage.takeRegister},
		{"register-at-terminal", func(o officePage) { o.w.previewRegisterAtTerminal() }},
	} {
		whole.(*testing.T).Run(part.name, func(t *testing.T) {
			b.t = t
			part.test(officePage{b, &world{t: t, data: w.data, enforced: true}})
		})
	}
	b.t = whole
}

func (o officePage) reloadAtWork() {
	o.t.Helper()
	o.leave(`location.reload()`)
	o.holds("the page is at work again", `looked`)
}

// positiveTwice returns somebody with two positive swabs in the officer's county.
func (o officePage) positiveTwice(tube string) document {
	var receipt any
	d := newResident()
	for i := range 2 {
		tube, at := fmt.Sprint(tube, i), time.Now().Add(time.Duration(i-2)*time.Minute).UTC().Format(time.RFC3339)
		o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "division": "520113", "sampled_at": at, "document": d.json()}, &receipt)
		o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": at, "reported_at": at}, &receipt)
	}
	o.holds("the case has its task", fmt.Sprintf(`read("/v1/tasks", { tube: "%s0" }).then((page) => page.tasks.length === 1)`, tube))
	o.findPerson(d.number, `record.entries.filter((e) => e.test && e.test.outcome === "positive").length === 2 && $("case")`)
	return d
}

func (o officePage) callCase() {
	const ticked = `document.querySelector("#case li").dataset.done === "true"`
	d := o.positiveTwice("CASE-CALL-")
	o.expect("nobody has called, so Call is not ticked", "!("+ticked+")")
	o.expect("the record speaks to the officer", `!/Your/.test($("reasons").textContent)`)
	o.tap(eval[string](o.browser, `ui.t("claim")`))
	o.holds("the task is open", `$("taskNote")?.checkVisibility()`)
	o.reloadAtWork()
	o.holds("a reload returns to the task", `$("taskNote")`)
	o.enter("Note", strings.Repeat("长", 300))
	o.expect("a note's length counts characters", `$("taskNote").validity.valid`)
	o.enter("Note", strings.Repeat("长", 301))
	o.expect("a long note is not cut, and its field says why it is not taken", `$("taskNote").validationMessage === ui.t("textTooLong")`)
	o.enter("Note", "at work until six")
	o.tap("Nobody answered")
	o.holds("the try is noted", `$("task").querySelectorAll(".timeline li").length === 2`)

	o.findPerson(d.number, `$("case")`)
	o.tap("Called")
	o.holds("Call is ticked", ticked)
	o.tap("Take back")
	o.holds("the call is due again", "!("+ticked+")")
	o.reloadAtWork()
	o.holds("a reload returns to the record, which has every call", `["Called", "Nobody answered", "at work until six", "Taken back", "sun"].every((text) => $("events").textContent.includes(text))`)
	o.look("office-calls")
}

// withoutAnswers runs steps during which the requests to a route arrive, and their answers do not.
func (o officePage) withoutAnswers(route string, steps func()) {
	o.t.Helper()
	o.run(`window.realFetch = fetch;
		fetch = (url, init) => realFetch(url, init).then((r) => String(url).includes(%q) ? Promise.reject(new TypeError()) : r)`, route)
	steps()
	o.run(`fetch = realFetch`)
}

func (o officePage) callAfterLostAnswer() {
	d := o.positiveTwice("CASE-LOST-")
	claim := func() {
		o.tap(eval[string](o.browser, `ui.t("claim")`))
		o.holds("the task is open", `$("taskNote")?.checkVisibility()`)
		o.findPerson(d.number, `$("case")`)
	}
	claim()
	o.withoutAnswers("/v1/tasks/batch", func() {
		o.tap("Called")
		o.holds("no answer comes", `$("case").querySelector(".answer[data-tone=bad]")`)
	})
	o.findPerson(d.number, `$("case").textContent.includes("Take back")`)
	o.tap("Take back")
	claim()
	o.tap("Called")
	o.holds("the second call counts", `$("case").querySelector("li").dataset.done === "true"`)
}

func (o officePage) claimAfterColleague() {
	o.positiveTwice("CASE-RACE-")
	task := eval[string](o.browser, `read("/v1/tasks", { tube: "CASE-RACE-0" }).then((page) => page.tasks[0].task)`)
	o.w.post("unicom-display-2", "/v1/tasks/batch?ack=replicated&wait=20s", map[string]any{"rows": []any{map[string]string{"task": task, "act": "claimed"}}}, new(any))
	o.tap(eval[string](o.browser, `ui.t("claim")`))
	o.holds("the refusal is in an officer's words", `$("case").textContent.includes("A colleague has taken this task")`)
	o.expect("no refusal names a route", `!refusal(trouble("refused", { code: "appeal_closed", message: "it has its answer", fix: "GET /v1/appeals shows it" })).includes("/v1/")`)
}

func (o officePage) reloadStranger() {
	o.findPerson(newResident().number, `$("restricting")`)
	o.reloadAtWork()
	o.expect("a record that does not say whose it is offers no decision", `redraw().then(() => !$("restricting"))`)
}

func (o officePage) proposeOnce() {
	d := o.positiveTwice("CASE-ONCE-")
	o.decide("#diagnose", "awaits", "ward 3")
	o.findPerson(d.number, `$("pending") && !$("diagnose") && $("case").querySelector("a[href*='approvals/display.']")`)
	o.decide("#held form", "awaits", "discharge paper 14")
	o.findPerson(d.number, `$("pending").querySelectorAll("a").length === 2 && !$("held").querySelector("form")`)
	o.look("office-pending")

	o.findPerson(newResident().number, `$("restricting")`)
	o.tap("Restrict this person")
	o.decide("#restrict", "awaits", "shared a taxi")
	o.approveOwn()
	o.holds("the restriction is in force", `redraw().then(() => $("held").textContent.includes("shared a taxi") && !$("pending"))`)
}

// approveOwn has an approver at another desk approve all that the officer has proposed.
func (o officePage) approveOwn() {
	var waiting struct {
		Proposals []struct{ Proposal, By string }
	}
	var receipt any
	o.w.get("unicom-display-2", "/v1/approvals", &waiting)
	for _, p := range waiting.Proposals {
		if p.By == "@sun" {
			o.w.post("unicom-display-2", "/v1/approvals", map[string]string{"proposal": p.Proposal}, &receipt)
		}
	}
}

func (o officePage) recoverOnce() {
	d := o.positiveTwice("CASE-WELL-")
	o.decide("#diagnose", "awaits", "ward 4")
	o.approveOwn()
	o.findPerson(d.number, `record.code.level === "purple" && $("held").textContent.includes("ward 4")`)
	o.run(`Array.from($("held").querySelectorAll(".held")).find((e) => e.textContent.includes("CASE-WELL-")).id = "positives"`)
	o.decide("#positives form", "awaits", "discharge paper 15")
	o.approveOwn()
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=green]") && !$("held")`)
}

func (o officePage) watchAreas() {
	o.view("areas", "an area can be declared", `$("declareArea")`)
	o.decide("#declareArea", "awaits", "河边小店")
	o.view("areas", "the area is not in force", `!$("areas").textContent.includes("河边小店")`)
	o.holds("the view knows what is decided", `look().then(() => true)`)
	o.approveOwn()
	o.holds("the open view shows the area", `$("areas").textContent.includes("河边小店")`)
}

func (o officePage) watchAppeals() {
	var receipt any
	d := o.positiveTwice("CASE-APPEAL-")
	o.view("appeals", "no appeal waits", `$("appealsView").textContent.includes(ui.t("noAppeals"))`)
	o.w.post("unicom-display-2", "/v1/appeals", map[string]any{"document": d.json(), "tube": "CASE-APPEAL-0", "text": "not my swab"}, &receipt)
	o.holds("the open view shows the appeal", `$("appeals").tBodies[0].rows.length === 1`)
}

// watchReplacements has one waiting decision replace another between two polls, so that no count changes.
func (o officePage) watchReplacements() {
	const display, confirmed = "unicom-display-2", "?ack=replicated&wait=20s"
	first, second := o.positiveTwice("CASE-FIRST-"), o.positiveTwice("CASE-SECOND-")
	betweenPolls := func(change func()) {
		o.holds("the page has polled, and stops", `!looking && (looking = true, look().then(() => true))`)
		change()
		o.run(`looking = false`)
	}
	appeal := func(d document, tube string) {
		o.w.post(display, "/v1/appeals"+confirmed, map[string]any{"document": d.json(), "tube": tube, "text": "not my swab"}, new(any))
	}
	appeal(first, "CASE-FIRST-0")
	o.view("appeals", "the first appeal waits", `$("appeals").textContent.includes("CASE-FIRST-0")`)
	betweenPolls(func() {
		var own struct{ Appeals []struct{ Appeal string } }
		person := o.w.person(first)
		o.w.get(display, "/v1/appeals?person="+person, &own)
		o.w.post(display, "/v1/appeals/"+own.Appeals[0].Appeal+"/answer"+confirmed, map[string]any{"person": person, "outcome": "refused", "reason": "it is theirs"}, new(any))
		appeal(second, "CASE-SECOND-0")
	})
	o.holds("the view shows the second appeal instead", `$("appeals").textContent.includes("CASE-SECOND-0") && !$("appeals").textContent.includes("CASE-FIRST-0")`)

	approver := officePage{o.stranger(), o.w}
	approver.signIn(o.w, o.w.url(display)+"/office", "approver-casework", "--role", "approver", "--division", "520113")
	approver.holds("the office is at work", `looked`)
	propose := func(d document) {
		o.findPerson(d.number, `$("diagnose")`)
		o.decide("#diagnose", "awaits", "ward 5")
	}
	const shown = `Array.from($("proposals").querySelectorAll("a[href*='approvals/display.']"), (a) => a.hash)`
	propose(first)
	approver.view("approvals", "the first proposal waits", shown+".length")
	approver.holds("the page has polled, and stops", `!looking && (looking = true, look().then(() => window.before = `+shown+`))`)
	o.approveOwn()
	propose(second)
	approver.run(`looking = false`)
	approver.holds("the view shows the second proposal instead", shown+`.some((hash) => !before.includes(hash))`)
	o.approveOwn()
}

func (o officePage) previewTerms() {
	o.previewFile("姓名,身份证号\n甲," + newResident().number + "\n乙,52010319900\n")
	o.holds("the list is previewed", `previewed`)
	o.expect("its row has a colour and an end", `Boolean($("taken").querySelector("[data-colour=red]") && $("taken").querySelector("time"))`)
	o.expect("a short number is blamed on no column that the file lacks", `previewed.entries[1].said === ui.t("numberUnclear")`)
	o.press("#send")
	o.holds("one row waits", `$("answer").textContent.includes("1 row waits")`)
	o.press("#answer a")
	o.holds("its person can be taken off", `$("listRows").querySelector("td:last-child button")`)
	o.decide("#withdrawList", "withdrawn", "wrong file")
	o.holds("a withdrawn list offers that no more", `!$("listRows").querySelector("td:last-child button")`)
}

func (o officePage) withdrawOnce() {
	o.previewFile("姓名,身份证号\n丁," + newResident().number + "\n")
	o.holds("the list is previewed", `previewed`)
	o.press("#send")
	o.press("#answer a")
	o.holds("the list is open", `opened.view === "lists" && $("withdrawList")`)
	pass, err := os.ReadFile(filepath.Join(o.w.data, "secrets", "passes", "approver.pass"))
	if err != nil {
		o.t.Fatal(err)
	}
	o.run(`await ask("/v1/lists/" + opened.rest + "/approval", { body: { rows: 1 }, pass: %q, limit: 60e3 })`, strings.TrimSpace(string(pass)))
	o.holds("it is in force", `redraw().then(() => $("oneList").textContent.includes(word("listStates", "in_force")) && $("withdrawList"))`)
	o.decide("#withdrawList", "awaits", "wrong building")
	o.reloadAtWork()
	o.holds("its withdrawal waits, and is not offered again", `$("oneList").querySelector("a[href*='approvals/display.']") && !$("withdrawList")`)
}

func (o officePage) takeRegister() {
	stays, dies, comes := newResident().number, newResident().number, newResident().number
	const head = "姓名,身份证号,户籍状态\n"
	first := head + "甲," + stays + ",正常\n乙," + dies + ",正常\n"
	o.previewFile(first)
	o.holds("New list recognises a register", `$("answer").textContent.includes(ui.t("seemsRegister")) && $("send").hidden`)
	o.press("#answer a")

	give := func(file, status, meaning string) {
		o.holds("the register is chosen", fmt.Sprintf(`(() => { const given = new DataTransfer(); given.items.add(new File([%q], "register.csv"));
			$("registerFile").files = given.files; return $("registerFile").dispatchEvent(new Event("change")); })()`, file))
		o.holds(status+" is asked about", fmt.Sprintf(`(() => { const choice = document.querySelector('[name="户籍状态:%s"]:enabled');
			choice.value = %q; return choice.dispatchEvent(new Event("change")); })()`, status, meaning))
		o.press("#layoutConfirm:enabled")
	}
	give(first, "正常", "take")
	o.holds("two people would be added", `$("register-added").tBodies[0].rows.length === 2`)
	o.withoutAnswers("/v1/residents/batch", func() {
		o.tap("Make these changes")
		o.holds("no answer comes", `$("registerView").querySelector("[role=alert]").textContent`)
	})
	o.tap("Make these changes")
	o.holds("they are entered, although the first try has stored them", `$("registerReport").textContent.includes("Rows taken: 2")`)

	give(head+"甲,"+stays+",正常\n乙,"+dies+",死亡\n丙,"+comes+",正常\n", "死亡", "remove")
	o.holds("the next edition names whom it removes and adds", fmt.Sprintf(`$("register-removed").textContent.includes(%q) && $("register-added").textContent.includes(%q) &&
		$("registerReport").textContent.includes("Unchanged 1")`, dies, comes))
	o.expect("no role or profile is shown by its id", `!/document\.|residents-[0-9a-f]{8}/.test($("registerView").textContent)`)
	o.look("office-register")
}

// previewRegisterAtTerminal wants the uploader to ask before it removes a resident, unless questions are forbidden.
func (w *world) previewRegisterAtTerminal() {
	spool, file, number := w.t.TempDir(), filepath.Join(w.t.TempDir(), "register.csv"), newResident().number
	upload := func(status, meaning string) string {
		writeFile(w.t, file, "姓名,身份证号,户籍状态\n甲,"+number+","+status+"\n")
		return fmt.Sprintf("qianma upload residents %s --spool %s --division 520113 --confirm --answer 户籍状态:%s=%s", file, spool, status, meaning)
	}
	w.follow(upload("正常", "take"))
	remove := upload("死亡", "remove")
	w.followWith(inTerminal, remove+" || true", "removes 1", "y: make these changes", "nothing was sent")
	w.follow(remove+" --check", "removes 1")
	w.followWith(inTerminal, remove+" --no-questions")
	w.follow(remove + " --check | (! grep 'removes 1')")
}
