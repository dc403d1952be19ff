//go:build system

package systemtest

import (
	"fmt"
	"time"
)

// answerAsTwoShards gives the page each receipt in the form of a batch that went to two shards.
const answerAsTwoShards = `const parse = Response.prototype.json;
	Response.prototype.json = async function () {
		const answer = await parse.call(this);
		return answer?.receipt ? { ...answer, receipt: undefined, receipts: [answer.receipt, answer.receipt] } : answer;
	}`

// upload has a clinic and a lab confirm their layouts once, a school check a class, and a hospital upload
// swabs and results from one file.
func (b *browser) upload(w *world) {
	choose := func(text string) {
		b.holds("a file can be chosen", `$("file") !== null`)
		b.run(`const given = new DataTransfer(); given.items.add(new File([%q], "day.csv")); $("file").files = given.files; $("file").dispatchEvent(new Event("change"))`, text)
	}
	answer := func(question, value string) {
		field := fmt.Sprintf(`document.getElementsByName(%q)[0]`, question)
		b.holds(question+" is asked", field+"?.disabled === false")
		b.run(`%[1]s.value = %[2]q; %[1]s.dispatchEvent(new Event("change"))`, field, value)
	}
	click := func(id string) {
		b.holds(id+" is offered", fmt.Sprintf(`$(%q)?.disabled === false`, id))
		b.run(`$(%q).click()`, id)
	}
	shows := func(id, text string) {
		b.holds(id+" shows "+text, fmt.Sprintf(`$(%q)?.textContent.includes(%q)`, id, text))
	}
	const inChinese = `$("lang").value = "zh"; $("lang").onchange()`
	origin, number := w.url("mobile-display-1"), newResident().number
	ago := time.Now().Add(-24 * time.Hour)

	b.signIn(w, origin+"/upload", "clinic-7", "--role", "booth", "--unit", "clinic-7")
	b.run(inChinese)
	b.holds("a template is offered", `fetch(document.querySelector("a[download]").href).then((r) => r.ok)`)
	row := "\n" + number + ",1201,B2201,1," + ago.Format(time.DateOnly) + ",王医生,"
	doses := "身份证号,疫苗编码,批号,剂次,日子,医生,备注" + row + "补种"
	b.holds("no file can leave before the sender agrees", `$("agree") && !$("file")`)
	click("agree")
	choose(doses)
	answer("日子", "day")
	answer("set:code_system", "cn")
	b.look("upload-layout")
	click("layoutConfirm")
	shows("doseSum", "新记录 1 条")
	click("sendDoses")
	shows("doseSum", "已上报")
	choose(doses + row + "漏种补种")
	shows("doseSum", "已有 1 条，需修改 1 条")
	b.look("upload-doses")

	b.signIn(w, origin+"/upload", "school-7", "--role", "group", "--unit", "school-7")
	b.run(inChinese)
	choose("姓名,身份证件号\n甲," + number + "\n乙,5201\n")
	click("checkPupils")
	shows("pupilSum", "未查验 2 人")
	shows("pupils", "监护人尚未授权")
	b.look("upload-pupils")

	b.signIn(w, origin+"/lab", "lab-17", "--role", "lab", "--unit", "lab-17")
	results := fmt.Sprintf("试管编号,结果,检测时间,报告时间,备注\nUP-0001,阴性,%[1]s,%[1]s,", ago.Format(time.RFC3339))
	choose(results + "加急")
	b.holds("the file is read", `file && !busy`)
	answer("备注:加急", "omit")
	b.holds("a changed answer stops the report", `$("send").disabled && $("unconfirmed").textContent`)
	answer("备注:加急", "take")
	click("layoutConfirm")
	b.holds("nothing is left to ask", `!busy && $("layoutPanel")?.open === false`)
	choose(results + "此结果勿发")
	b.holds("a new remark holds its negative", `!busy && bad()[0]?.code === "unconfirmed_value" && $("layoutPanel").open`)

	b.signIn(w, origin+"/upload", "ward-7", "--role", "booth", "--unit", "520103-07")
	b.run(inChinese)
	choose(fmt.Sprintf("条码号,姓名,身份证号,采样时间,检测机构,检测结果,报告日期\nUP-0002,甲,%[1]s,%[2]s,市第一医院,阴性,%[3]s\nUP-0003,乙,%[4]s,%[2]s,,,\n",
		number, ago.Format(time.RFC3339), ago.In(time.FixedZone("CST", 8*3600)).Format(time.DateOnly), newResident().number))
	answer("set:pool", "1")
	b.look("upload-both")
	click("layoutConfirm")
	shows("swabSum", "新记录 2 条")
	click("resultLayoutConfirm")
	shows("resultSum", "新记录 1 条")
	b.run(answerAsTwoShards)
	click("sendSwabs")
	shows("resultSum", "已上报： 新记录 1 条，已有 0 条，需修改 0 条，不上报 1 条")
	shows("resultFaults", "UP-0003 · 乙")
	b.holds("the results are not called unread", `!$("upload").textContent.includes("“检测结果”一列没有读")`)
	b.holds("the swabs are at both carriers", `($("sendSwabs")?.click(), $("swabSum").dataset.tone === "good")`)
	b.look("upload-sent")
}
