//go:build system

package systemtest

import "fmt"

// desk wants the office's page to say what is so when work is repeated or interrupted.
func (b *browser) desk(w *world) {
	b.signIn(w, w.url("unicom-display-2")+"/office", "desk", "--role", "officer", "--division", "520111")
	o := officePage{b, w}
	o.sendLeadTwice()
	o.doubtRelease()
	o.hideSlip()
	o.reloadTable()
}

func (o officePage) expect(what, script string) {
	o.t.Helper()
	if !eval[bool](o.browser, script) {
		o.t.Errorf("not so: %s", what)
	}
}

// sendLeadTwice: a lead that is sent again opens no task, and its first one may be closed by then.
func (o officePage) sendLeadTwice() {
	for _, fresh := range []bool{true, false} {
		o.previewFile("姓名,身份证号,联系电话\n甲,,13800000071\n")
		o.holds("the lead is previewed", `previewed`)
		o.press("#send")
		o.holds("it is sent", `document.querySelector("#answer a")`)
		o.expect("only a new lead is called a task", fmt.Sprintf(`$("answer").textContent.includes(ui.t("sent", 0, 1, 0)) === %t`, fresh))
	}
	o.expect("a known lead is counted", `$("answer").textContent.includes(ui.t("sent", 0, 0, 0, 1))`)
}

func (o officePage) doubtRelease() {
	o.previewFile("身份证号,是否解除隔离,去向\n" + newResident().number + ",是,将军山\n")
	o.holds("the row is previewed", `previewed`)
	o.expect("the doubt says that the row is marked as released", `previewed.entries[0].said.includes(ui.t("settleRelease"))`)
}

func (o officePage) hideSlip() {
	o.run(`nav.go("person"); $("slipPart").open = true`)
	o.holds("a refused slip names the county to ask", `(async () => {
		const asks = ask, code = "scope_forbidden";
		ask = () => Promise.reject(Object.assign(trouble("refused"), { code, problem: { code, details: { office: "520102" } } }));
		$("slipNumber").form.onsubmit(new Event("submit"));
		ask = asks;
		await new Promise((next) => setTimeout(next));
		return $("slipSaid").textContent.includes(placeName("520102"));
	})()`)
	o.findPerson(newResident().number, `$("shown")`)
	o.expect("a slip is not shown under the next person's record", `!$("slipPart").open`)
}

func (o officePage) reloadTable() {
	o.run(`let tries = 0;
		$("work").appendChild(ui.table({ id: "retried", columns: [{ key: "n" }], load: async () => tries++ ? { rows: [{ n: 1 }] } : Promise.reject(trouble("silent")) }))`)
	o.holds("a table that got no answer is read again", `document.querySelector("#retried td")`)
}
