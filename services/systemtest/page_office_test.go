//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"time"
)

// officePage is the office's page in a browser in which the officer wang and the approver li are signed in.
type officePage struct {
	*browser
	w *world
}

// office does a day's work: calls, a list, a release, an appeal, rules and accounts.
func (b *browser) office(w *world) {
	page := w.url("unicom-display-2") + "/office"
	b.signIn(w, page, "li", "--role", "approver", "--role", "operator", "--division", "520000")
	b.signIn(w, page, "wang", "--role", "officer", "--role", "operator", "--division", "520000")
	o := officePage{b, w}
	o.callPool()
	o.readLedger()
	first, second := newResident(), newResident()
	o.pasteList(first, second)
	o.readLooseLines()
	o.chooseHidden()
	o.nameUnreadable()
	o.explainFile()
	o.refuseFile()
	o.previewAsSent()
	o.matchPassport()
	o.answerHelp(first)
	o.wordAnswers()
	o.nameLevels()
	o.mishaps(first, second)
	o.loseAnswers()
	o.missPositives()
	o.release(first)
	o.answerAppeal(second)
	o.discharge()
	o.dischargeConflict()
	o.seeTakenBack()
	o.settleStray()
	o.correctDeclaration()
	o.readFigures()
	o.changeRules()
	o.relaxTests()
	o.grantAndRevoke()
}

func (b *browser) press(selector string) {
	b.t.Helper()
	b.holds(selector+" can be pressed", fmt.Sprintf(`(document.querySelector(%q).click(), true)`, selector))
}

// view opens a view of the office, and again until it shows something: a view is read when it is opened.
func (b *browser) view(name, what, shows string) {
	b.t.Helper()
	b.holds(what, fmt.Sprintf(`(nav.go(%q), redraw()).then(async () => {
		while (/Loading…|正在读取/.test(document.querySelector("[data-view]:not([hidden])").innerText)) await new Promise((next) => setTimeout(next, 20));
		return %s;
	})`, name, shows))
}

// findPerson opens a record, and waits until its colour rests on all that the stores and the other
// carrier have: only then is it sure what a decision about the person is answered.
func (b *browser) findPerson(number, shows string) {
	b.t.Helper()
	b.holds("the record shows "+shows, fmt.Sprintf(`(nav.go("person"), $("number").value = %q, find()).then(() => read("/v1/record", { person: shownPerson }))
		.then((record) => record.whole && !record.code.reasons.some((r) => /^data_|_stale$/.test(r.code)) && %s)`, number, shows))
}

// decide fills a form's fields and sends it, twice if it asks for that. said is the key of its answer.
func (b *browser) decide(form, said string, values ...string) {
	b.t.Helper()
	eval[bool](b, untilConfirmed)
	b.submit(form, fmt.Sprintf(`dotted(ui.t(%q), alone && ui.t("oneCarrier"))`, said), values...)
}

// submit is decide without patience for the other carrier. said is a script for the answer.
func (b *browser) submit(form, said string, values ...string) {
	b.t.Helper()
	texts, err := json.Marshal(append([]string{}, values...))
	if err != nil {
		b.t.Fatal(err)
	}
	b.holds(form+" is offered", fmt.Sprintf(`document.querySelector(%q)`, form))
	eval[bool](b, fmt.Sprintf(`{
		const form = document.querySelector(%q);
		%s.forEach((value, i) => { form.querySelectorAll("input")[i].value = value; });
		const invalid = form.querySelector("input:invalid");
		if (invalid) throw new Error(invalid.labels[0].textContent + ": " + invalid.validationMessage);
		form.requestSubmit();
		if (form.querySelector(".answer").textContent === ui.t("sure")) form.requestSubmit();
	} true`, form, texts))
	b.holds("beside its button "+form+" says "+said, fmt.Sprintf(`document.querySelector(%q).textContent === %s`, form+" .answer", said))
}

// untilConfirmed has the page's next write repeated under its key until the other carrier has
// confirmed it, which on a slow machine is later than the first answer. alone is then whether
// the receipt is of one carrier.
const untilConfirmed = `{
	window.alone = false;
	const plain = ask;
	ask = async (path, o) => {
		if (!o || !o.key) return plain(path, o);
		ask = plain;
		for (;;) {
			const response = await plain(path, o), receipt = await response.clone().json();
			const has = (code) => (receipt.rows || []).some((row) => row.code === code);
			window.alone = path.includes("wait=") && !has("awaits_approval") && (receipt.receipts || [receipt.receipt || {}]).some((r) => r.level === "committed");
			if (!has("unconfirmed")) return response;
		}
	};
} true`

// review opens the newest proposal of the inbox, whose rows must have a text.
func (b *browser) review(text string) {
	b.t.Helper()
	eventually(b.t, "the approver reads "+text, func() bool { // a new proposal may still be on its way
		b.view("approvals", "a proposal waits", `document.querySelector("#proposals a")`)
		b.press("#proposals tr:last-child a")
		b.holds("its rows are shown", `document.querySelector("#proposedRows td")`)
		return eval[bool](b, fmt.Sprintf(`$("proposedRows").textContent.includes(%q)`, text))
	})
}

func (o officePage) be(name string) {
	o.t.Helper()
	o.leave(`Array.from($("account").children).pop().previousSibling.click()`)
	o.holds("the work is there for "+name, fmt.Sprintf(`me.operator === %q && looked && $("state").textContent === ""`, name))
}

// approve has li approve what wang has just proposed.
func (o officePage) approve(text string) {
	o.t.Helper()
	o.be("li")
	o.review(text)
	o.decide("#approve", "approved")
	o.be("wang")
}

// callPool goes from a lab's positive to a call: the pool appears by itself, and claiming it shows its telephones.
func (o officePage) callPool() {
	var receipt any
	now := time.Now().UTC().Format(time.RFC3339)
	for i := range 2 {
		d := newResident().json()
		swab := map[string]any{"tube": "OFFICE-POOL", "pool": 10, "site": "gy-001", "sampled_at": now, "document": d}
		if i == 0 {
			o.w.post("unicom-display-2", "/v1/citizens", map[string]any{"document": d, "name": "王小明", "phone": "13985550100", "division": "520103"}, &receipt)
		} else { // who has never applied
			swab["phone"] = "13985550101"
		}
		o.w.post("unicom-nucleic-1", "/v1/registrations", swab, &receipt)
	}
	o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "OFFICE-POOL", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	const pool = `[data-tube="OFFICE-POOL"] `
	count := func(selector string, n int) string {
		return fmt.Sprintf(`document.querySelectorAll(%q).length === %d`, pool+selector, n)
	}
	o.holds("a swab says which result it lacks", `/新冠|COVID-19/.test(word("outcomes", "pending"))`)
	o.tap(eval[string](o.browser, `ui.t("poolsToCall")`))
	o.holds("the pool appears, without telephones", count("[type=checkbox]", 2)+" && "+count("a[href^=tel]", 0))
	o.press(pool + ".hint button")
	o.holds("only its tube is shown", `$("inbox").tBodies[0].rows.length === 2 && !$("inbox").querySelector(".hint button")`)
	o.tap("Select this page", "Take these")
	o.holds("both can be called", count(`a[href^="tel:1398555010"]`, 2))
	o.look("office-pool")
	o.press(pool + "td:last-child button")
	o.holds("one is left to call", count("[type=checkbox]", 1))
}

// takeUp opens the first task of a kind whose row has a text.
func (o officePage) takeUp(kind, text string) {
	o.t.Helper()
	o.run(`nav.go("inbox", %q)`, kind)
	o.holds("the task is listed", fmt.Sprintf(`(Array.from($("inbox").tBodies[0].rows).find((row) => row.textContent.includes(%q))
		.querySelector("td:last-child button").click(), true)`, text))
	o.holds("the task is open", `$("task")`)
}

// pasteList pastes loose lines. Each is taken or named, and what is sent is what was previewed last.
func (o officePage) pasteList(first, second document) {
	paste := func(text string) {
		o.t.Helper()
		eval[bool](o.browser, fmt.Sprintf(`nav.go("upload"); $("reference").value = "T-1"; $("title").value = "Train G1"; $("numbers").value = %q;
			$("numbers").dispatchEvent(new Event("input", {bubbles: true})); true`, text))
		o.holds("an edit ends the preview", `$("send").hidden && !previewed`)
		o.press("#preview")
		o.holds("the preview is there", `!$("send").hidden`)
	}
	const fates = `previewed.entries.map((e) => e.line + (e.bad ? " named" : e.lead ? " lead" : " " + e.row.document.kind)).join()`
	paste("姓名\t证件号码\t手机号\n甲\t" + newResident().number + "\t\n乙\t\t13985550124\n合计\t2\n")
	o.holds("a table's lines are all accounted for", fates+` === "2 resident,3 lead,4 named"`)
	paste(newResident().number + "\nH12345678\n护照 KOR M12345678\nE12345678\n13985550123")
	o.holds("other documents are taken", fates+` === "1 resident,2 hk_macau_permit,3 passport,4 named,5 lead"`)
	o.holds("and named with the kind that they were read as", `[word("documentKinds", "hk_macau_permit"), word("documentKinds", "passport") + " · KOR"]
		.every((kind) => $("odd").textContent.includes(kind) && $("taken").textContent.includes(kind))`)
	loose := "李四 " + first.number + "\n2、" + second.number + " 13985550123\n5.20103E+17\n" + first.number + "、" + second.number + "\n" + newResident().number + " 已排除"
	paste(loose)
	o.holds("loose lines are all accounted for", fates+` === "1 resident,2 resident,3 named,4 named,5 named" && $("odd").querySelectorAll("tbody tr").length === 3`)
	o.look("office-list")
	o.press("#send")
	o.press("#answer a")
	o.holds("the list says from which colour to which", `$("listRows").textContent.includes("→")`)
	o.holds("the list has the last preview's people, and not its maker's approval", `$("listRows").tBodies[0].rows.length === 2 && !$("approveList")`)
	o.be("li")
	o.review("李*")
	o.look("office-approval")
	o.decide("#approve", "approved")
	o.be("wang")
	o.view("restricted", "its people are restricted", `$("restricted").textContent.includes("T-1")`)
	paste(loose)
	o.press("#send")
	o.holds("the same rows are the same list", `$("answer").textContent.includes(ui.t("approvedBefore"))`)
}

// readLooseLines wants of each line its number and telephone, or why it is not taken.
func (o officePage) readLooseLines() {
	for line, want := range map[string]string{
		"张三 110101 19900307 0855":                   "110101199003070855",
		"张三 110101-19900307-0855 +86 139-8555-0123": "110101199003070855 13985550123",
		"张三 110101199003070855 李四 E12345678":        "several",
		"张三 110101199003070855 李四 台胞证 12345678":     "several",
		"张三 110101199003070855 李四":                  "110101199003070855 more",
		"张三 13985550123 李四 13985550124":             "several",
		"张三 13985550123/13985550124":                "13985550123 more",
		"13985550123、13985550124":                   "several",
		"110101199003070855 次密接":                    "110101199003070855 more",
		"Kim Min Jun KOR M12345678":                 "KOR M12345678",
		"KIM MIN JUN KOR M12345678":                 "country",
		"LEE SOOJIN M12345678":                      "country",
		"CHAN TAI MAN 回乡证 H12345678":                "H12345678",
		"张三 1101011990030708551 13985550123":        "unclear",
		"张三 110101 1990 0307 0855 13985550123":      "110101199003070855 13985550123",
		"张三 110 101 199 003 070 855 13985550123":    "13985550123 more",
		"王五 85551234":                               "unclear",
		"王五 台胞证 85551234 20220301":                  "85551234 more",
		"张三 110101199003070855 2022-3-1":            "110101199003070855 more",
		"张三 110101199003070855 3/1":                 "110101199003070855 more",
		"张三 110101199003070855 0851-85551234":       "110101199003070855 more",
		"12. 张三 110101199003070855":                 "110101199003070855",
	} {
		script := fmt.Sprintf(`{ const p = readLine(%q, 0); p.fault || [p.country, p.number, p.phone, p.more && "more"].filter(Boolean).join(" ") }`, line)
		if got := eval[string](o.browser, script); got != want {
			o.t.Errorf("%s is read as %q, want %q", line, got, want)
		}
	}
	for _, text := range []string{"张三 身份证丢了\n李四 110101199003070855", "张三,身份证丢了\n李四,110101199003070855", "李四,110101199003070855\n张三,身份证丢了"} {
		o.holds("who has no number is named in "+text, fmt.Sprintf(`readPaste(%q, (file) =>
			read("/v1/lists/file", { source: "520000", reference: "T-0", reason: "close_contact" }, { file }))
			.then((file) => file.rows.length === 2 && file.rows.filter((r) => r.row).length === 1)`, text))
	}
}

func (o officePage) previewFile(text string) {
	o.run(`const given = new DataTransfer();
		given.items.add(new File([%q], "list.csv"));
		nav.go("upload"); $("reference").value = "T-2"; $("title").value = ""; $("file").files = given.files;
		$("file").dispatchEvent(new Event("input", {bubbles: true}))`, text)
	o.press("#preview")
}

// chooseHidden wants to be asked about the hidden rows of each file, and told why one is left out.
func (o officePage) chooseHidden() {
	for _, choice := range []struct{ value, shows string }{
		{"read", `!previewed.entries[1].bad`},
		{"skip", `previewed.entries[1].bad && previewed.entries[1].said !== word("lineFaults", "out")`},
	} {
		o.previewFile("<table><tr><td>姓名<td>身份证号<td>备注<tr><td>赵六<td>" + newResident().number + "<td>已排除<tr hidden><td>钱七<td>" + newResident().number + "<td></table>")
		o.holds("a hidden row is asked about", `previewed.entries[1].bad && !$("hiddenLine").hidden && !$("hiddenRows").value`)
		o.run(`$("hiddenRows").value = %q; $("hiddenRows").dispatchEvent(new Event("input", {bubbles: true}))`, choice.value)
		o.press("#preview")
		o.holds("the choice is "+choice.value, choice.shows+` && previewed.entries[0].said === word("lineFaults", "out")`)
	}
}

// nameUnreadable wants the reason why a file is refused, since saving it again mends few.
func (o officePage) nameUnreadable() {
	a, b := newResident().number, newResident().number
	for file, want := range map[string]string{
		"姓名,身份证号,密接身份证号\n赵六," + a + "," + b + "\n": `^不能确定以哪一列为准[^a-z]*身份证号、密接身份证号$`,
		"姓名,身份证号,身份证号\n赵六," + a + "," + b + "\n":   `^不能确定以哪一列为准[^a-z]*身份证号、身份证号$`,
		"%PDF-1.7\n": `^读不了这个文件.*PDF`,
	} {
		o.holds("the refusal matches "+want, fmt.Sprintf(`read("/v1/lists/file", { source: "520000", reference: "T-0", reason: "close_contact" }, { file: %q }).then(() => false, (e) => {
			const was = lang;
			lang = "zh";
			const said = refusal(e);
			lang = was;
			return new RegExp(%q).test(said) || Promise.reject(said);
		})`, file, want))
	}
}

// explainFile settles on the page whose the numbers are, a title that holds the rows back, and a column of ends.
func (o officePage) explainFile() {
	choose := func(text, value string) {
		o.holds(text+" can be explained", fmt.Sprintf(`(() => {
			const select = document.querySelector('#reading [aria-label=%q]');
			select.value = %q;
			return select.dispatchEvent(new Event("change")) && !previewed;
		})()`, text, value))
	}
	o.previewFile("解除隔离人员名单\n姓名,身份证号,密接身份证号,管到哪天\n赵六," + newResident().number + "," + newResident().number + "," + time.Now().Add(72*time.Hour).Format(time.DateOnly) + "\n")
	choose("密接身份证号", "document_number")
	o.press("#preview")
	o.holds("the title holds the row back", `previewed.entries[0].bad`)
	choose("解除隔离人员名单", "")
	choose("管到哪天", "until")
	o.press("#preview")
	o.holds("the row is taken with its end", `!previewed.entries[0].bad && Boolean(previewed.entries[0].row.until)`)

	o.previewFile("身份证号,是否排除密接\n" + newResident().number + ",是\n" + newResident().number + ",否\n")
	o.holds("a column that rules a row out is read", `$("fileColumns").textContent.includes(ui.t("columnScreens")) && !$("fileColumns").textContent.includes(ui.t("columnUnread"))`)
	o.holds("and not called ignored", `!Array.from(document.querySelectorAll(".notice")).some((n) => n.textContent.includes("是否排除密接"))`)
	o.look("office-columns")
}

// refuseFile sends a list from a file. The approver refuses it, and its maker reads why.
func (o officePage) refuseFile() {
	d := newResident()
	o.previewFile("姓名,身份证号\n赵六," + d.number + "\n合计,1\n")
	o.holds("the file is previewed, and its total is named", `previewed.entries.length === 1 && $("odd").textContent.includes(
		notesOf({ notes: ["line 3 is a total"], note_details: [{ code: "remark", values: ["3"] }] })[0])`)
	o.holds("the reader's notes and faults are worded in Chinese by their codes", `(async () => {
		const reads = (file) => read("/v1/lists/file", { source: "520000", reference: "T-0", reason: "close_contact" }, { file });
		const file = await reads("姓名,身份证号\n赵六,\n钱七,110101199003070855\n合计,2\n"), headless = await reads("a,b\nc,d\n").catch((e) => e.problem), was = lang;
		lang = "zh";
		const said = [notesOf(file), faultOf(file.rows[0]), faultOf(headless)].join("|");
		lang = was;
		if (/^第 4 行是合计.*\|[^a-z]+：缺失.*\|没有找到列名[^a-z]+$/.test(said)) return true;
		throw said;
	})()`)
	o.press("#send")
	o.holds("it is sent", `document.querySelector("#answer a")`)
	o.be("li")
	o.review("T-2")
	o.decide("#refuse", "refused", "the wrong train")
	o.holds("it waits no longer", `$("proposalState").textContent.includes(word("proposalStates", "refused"))`)
	o.be("wang")
	o.view("approvals", "the maker reads the reason", `$("ownProposals").textContent.includes("the wrong train")`)
	o.view("lists", "the list is refused, not withdrawn", `Array.from($("lists").rows).some((r) => r.textContent.includes("T-2") && r.textContent.includes(ui.t("refused")))`)
	o.findPerson(d.number, `$("shown") && !$("held") && !document.querySelector("#shown [data-colour=red]")`)
}

// previewAsSent wants a preview to refuse what the sending does, and releases a row of that list before it begins.
func (o officePage) previewAsSent() {
	off, later := newResident(), newResident()
	file := "姓名,身份证号,联系电话,行政区划代码,管控开始日期\n甲," + off.number + ",,,\n乙," + later.number + ",,," + time.Now().Add(72*time.Hour).Format(time.DateOnly) +
		"\n丙,,13800000043,110101,\n丁,,13800000044/13800000045,,\n"
	fates := func(want string) string {
		return fmt.Sprintf(`previewed && previewed.entries.map((e) => e.bad ? "no" : "yes").join() === %q`, want)
	}
	o.previewFile(file)
	o.holds("a lead of another province is refused", fates("yes,yes,no,yes"))
	o.press("#send")
	o.holds("the others are sent", `$("answer").textContent.includes(ui.t("sent", 2, 1, 1))`)
	o.holds("one is taken off", fmt.Sprintf(`write("/v1/lists/" + $("answer").querySelector("a").hash.split("/").pop() + "/rows/withdrawal", { person: %q }).then(() => true)`, o.w.person(off)))
	o.previewFile(file)
	o.holds("who was taken off is refused", fates("no,yes,no,yes"))
	o.approve("T-2")
	o.previewFile(file)
	o.holds("and so after the approval", fates("no,yes,no,yes"))
	o.findPerson(later.number, `document.querySelector("#held form")`)
	o.decide("#held form", "awaits", "not coming")
	o.approve("not coming")
	o.findPerson(later.number, `$("shown") && !$("held")`)
}

// matchPassport fills a lead's form, and looks at the document that it would send.
func (o officePage) matchPassport() {
	o.run(`window.realAsk = ask;
		const lead = { kind: "lead", task: "t", state: "claimed", operator: me.operator, division: "520103", due: new Date() };
		ask = async (path, o) => path.startsWith("/v1/tasks") ? Response.json({ tasks: [lead], notes: [] }) : realAsk(path, o)`)
	o.takeUp("lead", "")
	o.run(`ask = realAsk`)
	o.holds("a lead can be a passport's holder", `new Promise((done) => {
		const form = $("match"), kind = form.querySelector("select"), asks = ask;
		const [number, country] = form.querySelectorAll("input");
		kind.value = "passport"; kind.onchange(); number.value = "M12345678"; country.value = "kor";
		ask = (path, options) => {
			if (path !== "/v1/leads/match") return asks(path, options);
			const body = options.body;
			ask = asks;
			done(!country.parentNode.hidden && Object.values(body.document).join() === "passport,M12345678,KOR");
			return Promise.reject(trouble("silent"));
		};
		form.requestSubmit();
	})`)
}

// answerHelp reads a restricted person's request, and closes it with a note that was typed and not added.
func (o officePage) answerHelp(d document) {
	o.holds("the person asks for help", fmt.Sprintf(`write("/v1/help", { document: { kind: "resident", number: %q },
		need: "medicine", text: "insulin, flat 302", phone: "13985550199", urgent: true }).then(() => true, () => false)`, d.number))
	o.takeUp("help", "Urgent")
	o.holds("its words, urgency and telephone are shown", `$("task") && ["insulin, flat 302", ui.t("urgent")].every((text) => $("task").textContent.includes(text)) &&
		$("task").querySelector('a[href="tel:13985550199"]') || redraw().then(() => false)`)
	o.look("office-help")
	eval[bool](o.browser, `window.acts = []; window.writes = write;
		write = (path, body) => writes(path, body).then((receipt) => (acts.push(dotted(body.rows[0].act, body.rows[0].note, receipt.rejected)), receipt));
		$("taskNote").value = "delivered"; true`)
	o.decide("#settle", "officeDone")
	o.holds("the note was stored first", `(write = writes, acts.join() === "noted · delivered,done")`)
}

func (o officePage) wordAnswers() {
	o.holds("a match is not called done while its list waits", `outcome({ rows: [{ code: "list_waits" }] }).text === ui.t("listWaits") &&
		outcome({ rows: [{ code: "list_waits", details: { remark: "doubtful" } }] }).text === dotted(ui.t("doubtfulNumber"), ui.t("listWaits"))`)
	o.holds("receipts of retention are in the page's words", `["policy_published", "order_in_force", "order_finds_nobody"].every((code) =>
		!outcome({ rows: [{ status: "accepted", code, message: "unworded" }] }).text.includes("unworded")) &&
		outcome({ rows: [{ code: "order_in_force", details: { expired_tests: "2022-10-01" } }] }).text.includes("2022-10-01")`)
	o.holds("a refusal names the office", `refusal(trouble("refused", { code: "scope_forbidden", details: { office: "520102" } })).includes(placeName("520102"))`)
	o.holds("no remark is called plainly done", `["restriction_replaced", "outside_period", "still_listed", "a_later_code"].every((code) =>
		outcome({ accepted: 1, rows: [{ status: "accepted", code, message: code }] }).tone === "warn")`)
	o.holds("a maker is told of a release that would not free", `outcome({ rows: [{ code: "awaits_approval", details: { level_after: "red" } }] }).text === ui.t("awaitsNotFree")`)
	o.holds("an approval that one carrier holds says so", `(async () => {
		const writes = write, said = (level) => {
			write = async () => ({ receipts: [{ level: "replicated" }, { level }], accepted: 2 });
			const receipt = writeToBoth("/v1/approvals", {});
			write = writes;
			return receipt.then((r) => outcome(r, "approved"));
		};
		return await said("replicated") === ui.t("approved") && (await said("committed")).text === dotted(ui.t("approved"), ui.t("oneCarrier"));
	})()`)
	o.holds("one with a refused row is not called refused", `outcome({ accepted: 9, duplicate: 0, rejected: 1, rows: [{ status: "rejected", code: "too_many" }] })
		.text.startsWith(ui.t("partlyDone", 9, 1))`)
	o.holds("a sender is told that another county refused its rows, and why", `handedOver({ handed_over: [{ source: "520102", state: "withdrawn", refused: true, withdrawn_for: "not ours" }] })[0]
		.textContent.endsWith(ui.t("refused") + " not ours")`)
	o.holds("a list that handed everybody over is not called waiting", `listState({ state: "waiting", all_handed_over: true }).textContent === word("listStates", "handed_over")`)
	o.holds("a sender is told that its rows were withdrawn", `handedOver({ handed_over: [{ source: "520102", state: "withdrawn" }] })[0]
		.textContent.includes(ui.t("handedInVain"))`)
}

// mishaps are a lost answer, and a number that is typed while another is looked up.
func (o officePage) mishaps(first, second document) {
	o.holds("a write that is repeated after a lost answer has the same key, and the next one another", `(async () => {
		const asks = ask, keys = [];
		ask = (path, o) => path !== "/lost" ? asks(path, o) : keys.push(o.key) === 1 ? Promise.reject(trouble("silent")) : Promise.resolve(new Response("{}"));
		for (let i = 0; i < 3; i++) await write("/lost", {}).catch(() => {});
		ask = asks;
		return keys[0] === keys[1] && keys[1] !== keys[2];
	})()`)
	o.holds("the record is of the number in the field", fmt.Sprintf(`(async () => {
		$("number").value = %q;
		const found = find();
		$("number").value = %q;
		await found;
		return shownPerson === %q;
	})()`, first.number, second.number, o.w.person(second)))
}

// withAnswers is a function that has requests for /mock answered in turn while it runs another:
// by [status, body], or not at all.
const withAnswers = `(async (answers, run) => {
	const real = once;
	once = (url, ...more) => {
		if (!url.includes("/mock")) return real(url, ...more);
		const next = answers.shift();
		return next ? Promise.resolve(new Response(JSON.stringify(next[1]), { status: next[0] })) : Promise.reject(new TypeError("lost"));
	};
	try { return await run(answers); } finally { once = real; }
})`

// loseAnswers has a decision come too late, at once and after a try without an answer.
func (o officePage) loseAnswers() {
	const ended = `[404, { code: "not_found", details: { cause: "proposal_ended" } }]`
	o.holds("a late decision goes to no other process", withAnswers+`([`+ended+`, [200, {}]], (left) => write("/mock", {})
		.then(() => false, (e) => left.length === 1 && ui.why(e, refusal) === word("refusals", "proposal_ended")))`)
	o.holds("a refusal hides no try that may have been done", withAnswers+`([null, `+ended+`], () => write("/mock", {})
		.then(() => false, (e) => ui.why(e, refusal).endsWith(ui.t("earlierTry"))))`)
}

// missPositives draws worklists that are empty because no middle store answers.
func (o officePage) missPositives() {
	o.holds("a result of another disease is a task that names it", `(async () => {
		diseaseNames.set("flu", { zh: "流感", en: "Influenza" });
		const asks = ask, due = new Date().toISOString(), task = { kind: "disease", disease: "flu", cause: "positive", tube: "FLU-1", person: "p_1", state: "open", due, sampled_at: due };
		ask = async (path, o) => path.includes("kind=disease") ? new Response(JSON.stringify({ tasks: [task] })) : asks(path, o);
		try { return ui.el("div", {}, await views.inbox("disease")).querySelector('[data-tube="FLU-1"]').textContent.includes("Influenza"); } finally { ask = asks; }
	})()`)
	o.holds("a renewal proposes a later end within 90 days", `[5, 45, 80].every((days) => {
		const end = time.now() + days * 86400e3, proposed = proposedEnd(new Date(end).toISOString());
		return proposed > end && proposed < time.now() + 90 * 86400e3;
	})`)
	o.holds("an empty worklist is not called free of positives", `(async () => {
		const asks = ask;
		ask = (path, o) => path.startsWith("/v1/tasks?") ? Promise.resolve(new Response('{"tasks":[],"positives_unknown":true}')) : asks(path, o);
		const drawn = views.inbox("positive").finally(() => { ask = asks; });
		const text = ui.el("div", {}, await drawn).textContent;
		return text.includes(ui.t("positivesUnknown")) && !text.includes(ui.t("noTasks")) && !text.includes("Nothing is unclaimed");
	})()`)
}

// county has a county finish its own work: its approver's inbox has its list and a correction of its
// booth, and nothing of the next county.
func (b *browser) county(w *world) {
	var receipt any
	page, listed, swabbed, now := w.url("unicom-display-2")+"/office", newResident(), newResident(), time.Now().UTC().Format(time.RFC3339)
	for tube, division := range map[string]string{"COUNTY-OWN": "520111", "COUNTY-NEXT": "520112"} {
		w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 10, "site": "gy-001", "division": division, "sampled_at": now, "document": swabbed.json()}, &receipt)
		w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "negative", "tested_at": now, "reported_at": now}, &receipt)
		w.post("unicom-nucleic-1", "/v1/corrections?ack=replicated&wait=20s", map[string]any{"tube": tube, "document": swabbed.json(), "operator": "n-17", "reason": "not swabbed", "corrected_at": now}, &receipt)
	}
	b.signIn(w, page, "qian", "--role", "approver", "--division", "520111")
	b.signIn(w, page, "zhou", "--role", "officer", "--division", "520111")
	o := officePage{b, w}
	b.sendList("T-COUNTY", listed)
	b.holds("it is offered to release its own restrictions alone", `["520111", "520111001", "520112", "520100"]
		.map((source) => heldRestriction({ restriction: { source } }, { documents: [] }).querySelectorAll("form").length).join() === "1,1,0,0"`)
	b.view("figures", "its figures say whom they leave out", `$("residentsOnly")`)
	o.be("qian")
	b.view("approvals", "the inbox has the county's two", `$("proposals").tBodies[0].rows.length === 2 && $("proposals").textContent.includes("COUNTY-OWN")`)
	b.holds("they are counted without a look at anybody", `waiting.proposals === 2 && read("/v1/approvals", { for_me: true, counts: true }, { subsystem: "nucleic" })
		.then((page) => page.proposals.length === 1 && !page.proposals[0].facts.length)`)
	b.approveList(2)
	b.review("COUNTY-OWN")
	b.doubleClick("#approve button")
	b.holds("a double press approves nothing", `document.querySelector("#approve .answer").textContent === ui.t("sure")`)
	b.review("COUNTY-OWN")
	b.decide("#approve", "approved")
	b.view("approvals", "nothing is left", `!$("proposals").tBodies[0].rows.length`)
	w.token(listed, "red")
	o.be("zhou")
	o.voidResult()
	o.mendSwab()
	o.recordRecovery(o.moveMistypedSwab())
	o.joinAndPart(listed)
	o.joinStranger()
}

// approveInCounty has qian approve what zhou has just proposed, once the page shows something of it.
func (o officePage) approveInCounty(text, shows string) {
	o.t.Helper()
	o.be("qian")
	eventually(o.t, "the approver is shown "+shows, func() bool {
		o.review(text)
		return eval[bool](o.browser, "Boolean("+shows+")")
	})
	o.look("office-review-" + text)
	o.decide("#approve", "approved")
	o.be("zhou")
}

// voidResult opens a site whose id names no county, which makes its positive the county's to void.
func (o officePage) voidResult() {
	o.view("sites", "a site can be opened", `$("openSite")`)
	o.decide("#openSite", "officeDone", "gym-7", "体育馆")
	o.look("office-sites")
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339Nano)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "COUNTY-VOID", "pool": 1, "site": "gym-7", "sampled_at": now, "document": d.json()}, &receipt)
	for _, reported := range []string{now, time.Now().UTC().Add(time.Second).Format(time.RFC3339Nano)} { // the lab exports it twice
		o.w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": "COUNTY-VOID", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": reported}, &receipt)
	}
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=red]") && $("showReports")`)
	o.holds("the tube's report is shown", `document.querySelector("#reports form") || ($("showReports").requestSubmit(), false)`)
	o.holds("reports on the label's other people are not offered", `reportsOf({ results: [1, 2],
		uses: [{ members: ["a"], results: [1] }, { members: ["b"], results: [2] }] }, ["b"]).join() === "2"`)
	o.look("office-void")
	o.decide("#reports form", "awaits", "contaminated")
	o.approveInCounty("contaminated", `Array.from(document.querySelectorAll(".by-swab [data-colour]"), (tag) => tag.dataset.colour).join() === "red,green" &&
		$("proposedRows").textContent.includes(ui.t("swabTaken", ""))`)
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=green]")`)
}

// reportPositive swabs somebody into a single tube at the county's site, and reports it positive.
func (o officePage) reportPositive(tube string, d document) {
	now := time.Now().UTC().Format(time.RFC3339Nano)
	swab := map[string]any{"tube": tube, "pool": 1, "site": "gym-7", "sampled_at": now, "document": d.json(), "name": "王示例", "phone": "19900000009"}
	o.w.post("unicom-nucleic-1", "/v1/registrations", swab, new(any))
	o.w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, new(any))
}

// moveMistypedSwab moves a positive swab from its task, and returns the person whom it reaches.
func (o officePage) moveMistypedSwab() document {
	right := newResident()
	wrong := right
	if wrong.number = right.number[:17] + "0"; wrong == right {
		wrong.number = right.number[:17] + "1"
	}
	o.reportPositive("COUNTY-TYPO", wrong)
	eventually(o.t, "the mistyped number has a task", func() bool {
		return eval[bool](o.browser, `read("/v1/tasks", { tube: "COUNTY-TYPO" }).then((page) => page.tasks.length === 1)`)
	})
	o.takeUp("positive", "COUNTY-TYPO")
	o.holds("the task warns of the number", `document.querySelector("#task .tag[data-tone=bad]")`)
	o.look("office-mistyped")
	o.decide("#moveSwab", "awaits", right.number)
	o.approveInCounty("COUNTY-TYPO", `$("proposedRows").textContent.includes("***`+right.number[14:]+`")`)
	o.findPerson(right.number, `document.querySelector("#shown [data-colour=red]")`)
	return right
}

// recordRecovery frees a case who has a second positive swab, with one decision.
func (o officePage) recordRecovery(patient document) {
	o.reportPositive("COUNTY-AGAIN", patient)
	o.findPerson(patient.number, `["COUNTY-TYPO", "COUNTY-AGAIN"].every((tube) => $("held")?.textContent.includes(tube)) && $("held").querySelectorAll("form").length === 1`)
	o.look("office-recovery")
	o.decide("#held form", "awaits", "discharge paper 14")
	o.approveInCounty("discharge paper 14", "true")
	o.findPerson(patient.number, `document.querySelector("#shown [data-colour=green]") && !$("held")`)
}

// mendSwab gives a positive swab to whose it is, and then voids it there.
func (o officePage) mendSwab() {
	var receipt any
	wrong, right, now := newResident(), newResident(), time.Now().UTC().Format(time.RFC3339Nano)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "COUNTY-SWAB", "pool": 1, "site": "gym-7", "sampled_at": now, "document": wrong.json()}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": "COUNTY-SWAB", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	o.findPerson(wrong.number, `document.querySelector("#shown [data-colour=red]") && $("rebindSwab")`)
	o.look("office-swab")
	o.decide("#rebindSwab", "awaits", right.number, "", "swapped")
	o.approveInCounty("swapped", `[word("proposedKinds", "rebound_swab"), "***`+right.number[14:]+`"].every((text) => $("proposedRows").textContent.includes(text))`)
	o.findPerson(right.number, `document.querySelector("#shown [data-colour=red]") && $("voidSwab")`)
	o.decide("#voidSwab", "awaits", "absent")
	o.approveInCounty("absent", `$("proposedRows").textContent.includes(word("proposedKinds", "voided_swab")) &&
		["gym-7", "***`+right.number[14:]+`"].every((text) => $("proposedRows").textContent.includes(text))`)
	o.findPerson(right.number, `!document.querySelector("#shown [data-colour=red]") && $("shown")`)
}

// joinAndPart joins a passport to the card of somebody whom the county restricts, and parts them again.
// A release on the passport's record frees the card only until then.
func (o officePage) joinAndPart(card document) {
	o.findPerson(card.number, `$("join")`)
	eval[bool](o.browser, `{ const kind = $("join").querySelector("select"); kind.value = "passport"; kind.onchange(); } true`)
	o.decide("#join", "awaits", "M87654321", "kor", "naturalised")
	o.approveInCounty("naturalised", `$("proposedRows").textContent.includes(word("proposedKinds", "join"))`)
	o.findPerson(card.number, `document.querySelectorAll("#joins form").length === 2`)
	o.look("office-joined")
	o.press("#joins h3 > *")
	o.holds("the passport's record says that the restriction is the card's", `$("held").textContent.includes(ui.t("underJoined", "")) &&
		$("held").textContent.includes("`+card.number[14:]+`")`)
	o.look("office-joined-restriction")
	o.decide("#held form", "awaits", "no contact")
	o.approveInCounty("no contact", "true")
	o.findPerson(card.number, `!$("held") && document.querySelectorAll("#joins form").length === 2`)
	var receipt any // a free person is the county's to part only if they live there
	o.w.post("unicom-display-2", "/v1/citizens", map[string]any{"document": card.json(), "name": "王小明", "phone": "13985550177", "division": "520111"}, &receipt)
	o.findPerson(card.number, `record.documents[0].division === "520111"`)
	o.decide("#joins form", "awaits", "namesake")
	o.approveInCounty("namesake", `$("proposedRows").textContent.includes(word("proposedKinds", "parting"))`)
	o.findPerson(card.number, `document.querySelectorAll("#joins form").length === 1 && document.querySelector("#shown [data-colour=red]")`)
}

// joinStranger tries to join a passport to the card of another county's resident who has not applied.
func (o officePage) joinStranger() {
	o.findPerson(newResident().number, `$("join")`)
	eval[bool](o.browser, `{ const kind = $("join").querySelector("select"); kind.value = "passport"; kind.onchange(); } true`)
	o.submit("#join", `ui.t("matterOf", placeName("529900"))`, "M11223344", "kor", "namesake")
}

// doubleClick sends what a mouse does.
func (b *browser) doubleClick(selector string) {
	b.t.Helper()
	eval[bool](b, fmt.Sprintf(`for (const detail of [1, 2]) document.querySelector(%q).dispatchEvent(new MouseEvent("click", { detail, bubbles: true, cancelable: true })); true`, selector))
}

func (o officePage) discharge() {
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "OFFICE-CASE", "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "OFFICE-CASE", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=red]") && $("held")`)
	o.decide("#held form", "awaits", "discharge paper 12")
	o.approve("discharge paper 12")
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=green]") && !$("held")`)
}

func (o officePage) dischargeConflict() {
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "OFFICE-BOTH", "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	for _, said := range [][2]string{{"lab-1", "negative"}, {"lab-2", "positive"}} {
		o.w.post("unicom-nucleic-1", "/v1/results/batch", map[string]any{"rows": []any{
			map[string]any{"tube": "OFFICE-BOTH", "lab": said[0], "outcome": said[1], "tested_at": now, "reported_at": now},
		}}, &receipt)
	}
	o.findPerson(d.number, `$("held") && $("held").textContent.includes(reasonWord("results_conflict"))`)
	o.decide("#held form", "awaits", "discharge paper 13")
	o.approve("discharge paper 13")
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=green]") && !$("held")`)
}

// settleStray takes up the task of a positive whose only swab is void.
func (o officePage) settleStray() {
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "OFFICE-STRAY", "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/corrections", map[string]any{"tube": "OFFICE-STRAY", "person": o.w.person(d), "reason": "wrong card", "operator": "op-1"}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "OFFICE-STRAY", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	o.takeUp("stray", "OFFICE-STRAY")
	o.holds("it says what to find out", `$("task") && ["OFFICE-STRAY", ui.t("strayHint")].every((text) => $("task").textContent.includes(text)) || redraw().then(() => false)`)
	o.decide("#settle", "officeDone")
	o.holds("a list in force names the editions that are not approved", `ui.el("div", {}, otherEditions({ state: "in_force", also_waiting: [{ list: "f_2" }] }))
		.textContent.includes(ui.t("waitingEditions"))`)
	o.holds("leads that come to one task are named", `(() => {
		const entries = ["王", "李", "王"].map((name, i) => ({ line: i + 1, lead: { name, phone: "13985550001" } }));
		markSameLeads(entries);
		return !entries[0].said && !entries[1].said && entries[2].said === ui.t("sameLead", 1);
	})()`)
}

// seeTakenBack finds on Today whose positive a lab has withdrawn.
func (o officePage) seeTakenBack() {
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	o.w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "OFFICE-BACK", "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "OFFICE-BACK", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	o.w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "OFFICE-BACK", "lab": "lab-1", "status": "withdrawn"}, &receipt)
	o.view("today", "Today lists the labs", `Boolean($("labFeeds")?.querySelector("td"))`)
	o.view("today", "Today lists the tube, and a press names its person", `(async () => {
		const place = $("takenBack"), own = (selector) => Array.from(place.querySelectorAll(selector)).find((e) => e.closest("tr").textContent.includes("OFFICE-BACK"));
		const shown = async (selector) => { // an empty list shows nothing, so Today is opened again after a while
			for (let i = 0; i < 250 && place.isConnected && !own(selector); i++) await new Promise((next) => setTimeout(next, 20));
			return own(selector);
		};
		const button = await shown("td button");
		return Boolean(button && (button.click(), await shown("td button.quiet")));
	})()`)
	o.look("office-taken-back")
}

func (o officePage) correctDeclaration() {
	var receipt any
	d := newResident()
	o.w.post("unicom-display-2", "/v1/declarations", map[string]any{"document": d.json(), "contact": true}, &receipt)
	o.findPerson(d.number, `$("held")`)
	o.look("office-declaration")
	o.decide("#held form", "awaits", "ticked by mistake")
	o.approve("ticked by mistake")
	o.findPerson(d.number, `$("shown") && !$("held")`)
}

func (o officePage) release(d document) {
	o.findPerson(d.number, `document.querySelector("#shown [data-colour=red]") && document.querySelectorAll("#held form").length === 1`)
	o.decide("#held form", "awaits", "was elsewhere")
	o.approve("was elsewhere")
	o.findPerson(d.number, `!$("held") && !document.querySelector("#shown [data-colour=red]") && $("events").textContent.includes("Train G1")`)
}

func (o officePage) answerAppeal(d document) {
	var receipt any
	o.w.post("unicom-display-2", "/v1/appeals", map[string]any{"document": d.json(), "text": "I was not on that train"}, &receipt)
	o.view("appeals", "an appeal waits", `$("appeals").textContent.includes("`+d.number[14:]+`")`)
	o.holds("with the evidence of its restriction", `$("appeals").textContent.includes("Train G1")`)
	o.look("office-appeals")
	o.findPerson(d.number, `document.querySelector(".appeal blockquote").textContent === "I was not on that train"`)
	o.look("office-person")
	o.decide(".appeal form", "awaits", "the list was wrong")
	o.view("appeals", "its acceptance waits", `document.querySelector("#appeals a[href*='approvals/display.']")`)
	o.findPerson(d.number, `document.querySelector(".appeal a[href*='approvals/display.']") && !document.querySelector(".appeal form")`)
	o.approve("the list was wrong")
	o.findPerson(d.number, `!$("held") && !document.querySelector(".appeal")`)
}

func (o officePage) readFigures() {
	o.view("figures", "counties and days are counted", `$("places").tBodies[0].rows.length > 0 && document.querySelector("#positivesByDay svg")`)
	o.holds("every display tells of its codes", `$("shownCurve") && shownChart("hour").then(([, missing]) => !missing)`)
	o.holds("curves say how old their count is",
		`ui.el("div", {}, curves({ rows: [{ at: "2022-03-02T04:00:00Z", as_of: "2022-03-01T04:34:00Z", counts: [] }] }, [])).textContent.includes("12:34")`)
	o.look("office-figures")
	o.view("report", "the evening report is there", `$("saveReport")`)
	o.holds("the report has a word for each kind of task", `Object.keys(T().taskKinds).every((kind) => T().workKinds[kind + "s"])`)
}

// changeRules tries a draft, publishes it, and takes it back.
func (o officePage) changeRules() {
	o.view("rules", "the rules are there", `$("validity")`)
	eval[bool](o.browser, `$("validity").value = 1; $("whatIf").requestSubmit(); true`)
	o.decide("#publish", "awaits")
	o.approve("→ 1")
	o.holds("an approval whose rows were refused is not shown as plainly approved",
		`ui.el("p", {}, proposalState({ state: "approved", rejected: 1 })).querySelector("[data-tone=bad]").textContent === ui.t("approvedInVain", 1)`)
	o.holds("nor is one with remarks, or one that does not count",
		`ui.el("p", {}, proposalState({ state: "approved", remarked: 1 })).textContent === ui.t("approvedWithRemarks", 1) &&
		ui.el("p", {}, proposalState({ state: "contested", undone: true })).textContent.includes(ui.t("approvalUndone"))`)
	o.holds("a row says where it holds, what ends it, and what came of it",
		`[placeName("520103001"), ui.t("endsByNegatives", 2), ui.t("stillRestricted"), "why not"].every((text) => ui.el("p", {},
			proposedEffect({ scope: "520103001", negatives: 2, remark: "still_restricted", rejected: "x", message: "why not" })).textContent.includes(text))`)
	o.holds("what a row ends is shown with its evidence, contact and tests",
		`["case B", "G7", ui.t("contactOn", ""), ui.t("endsByNegatives", 2)].every((text) => ui.el("p", {},
			proposedEffect({ lifts: [{ evidence: "case B", reference: "G7", last_contact: "2022-03-01T16:00:00Z", negatives: 2 }] })).textContent.includes(text))`)
	o.view("rules", "the draft is in force", `document.querySelector("#sets [data-state=in_force]").textContent.includes("→ 1")`)
	o.decide("#sets form", "awaits")
	o.be("li")
	o.view("approvals", "the inbox names a taking back", `$("proposals").textContent.includes(ui.t("takesBack", ""))`)
	o.review("1 →")
	o.holds("it is not shown as a publication", `$("proposedRows").textContent.includes(ui.t("takesBack", "")) &&
		!["takes_back", word("proposedKinds", "rule_set")].some((text) => $("proposal").textContent.includes(text))`)
	o.decide("#approve", "approved")
	o.be("wang")
	o.view("rules", "it is taken back", `document.querySelector("#sets [data-state=taken_back]")`)
}

func (o officePage) grantAndRevoke() {
	o.view("grants", "grants are listed", `$("grant")`)
	o.holds("a township is not shown as its county", `["520000", "520100", "520103", "520103999000", "520199"]
		.map((code) => placeName(code).includes(code)).join() === "false,false,false,true,true" && placeName("520111004000").endsWith(TOWNSHIPS[520111004])`)
	o.holds("a grant that waits is among the approvals, with its term, and counts for the other operator alone", `(async () => {
		const asks = ask, grant = (by) => ({ grant: "g", principal: "zhao", roles: ["officer"], by, state: "waiting", days: 365, until: "2022-03-08T00:00:00Z" });
		ask = async (path, o) => path.includes("state=waiting") ? new Response(JSON.stringify({ grants: [grant("li"), grant("Wang")] })) : asks(path, o);
		try {
			const drawn = ui.el("div", {}, await views.approvals(""));
			while (!drawn.querySelector("#waitingGrants [data-state]")) await new Promise((next) => setTimeout(next, 20));
			const rows = [...drawn.querySelectorAll("#waitingGrants [data-state]")].map((row) => row.textContent);
			return (await readWaitingGrants()).length === 1 && rows[0].includes(ui.t("daysOnceConfirmed", 365)) &&
				rows.map((row) => row.includes(ui.t("confirmGrant"))).join() === "true,false";
		} finally { ask = asks; }
	})()`)
	for cause, wish := range map[string][2]string{"name_form": {"张三", "520103"}, "territory_unknown": {"zhao", "520199"}, "own_grant": {"wang", "520103"}} {
		eval[bool](o.browser, fmt.Sprintf(`$("grantName").value = %q; $("grantPlace").value = %q; $("grant").requestSubmit(); true`, wish[0], wish[1]))
		o.holds("a grant is refused in the page's words for "+cause, fmt.Sprintf(`$("grant").querySelector(".answer").textContent === ui.t("grantRefusals.%s")`, cause))
	}
	eval[bool](o.browser, `$("grantName").value = "gate-north"; $("grantPlace").value = "520103"; $("grantRole").value = "gate"; $("grant").requestSubmit(); true`)
	o.holds("the code is shown", `/^([A-Z2-7]{4}-){3}[A-Z2-7]{4}$/.test($("grantCode").textContent) && $("grantLink").textContent.includes("/gate#code=")`)
	eval[bool](o.browser, `$("grantsOf").value = "gate-north"; $("findGrants").requestSubmit(); true`)
	o.holds("the grant is found", `$("grants").tBodies[0].rows.length === 1`)
	eval[bool](o.browser, `{ const form = $("grants").querySelector("form"); form.querySelector("input").value = "lost"; form.requestSubmit(); } true`)
	o.holds("it is revoked", `read("/v1/access/grants", {principal: "gate-north"}).then((page) => page.grants[0].revoked)`)
}
