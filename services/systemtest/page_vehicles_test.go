//go:build system

package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// vehiclesOfTheDemo follows a pass from a haulier's table to a checkpoint, with and without a network.
func (b *browser) vehiclesOfTheDemo(w *world, links demoLinks) {
	_, driver, _ := strings.Cut(links["green phone"].hint, "; ID ")
	day := time.Now().In(time.FixedZone("", 8*3600))
	w.must("upload", "vehicles", w.tempFile("lorries.csv", fmt.Sprintf("车牌号,司机身份证号,出发地,目的地,开始日期,截止日期\n贵A·11111,%s,南明区,510104,%s,%s\n",
		driver, day.Format("2006/1/2"), day.AddDate(0, 0, 2).Format("2006/1/2"))))
	pass := regexp.MustCompile(`f_\w+`).FindString(w.saysSoon("not agreed", "vehicle", "list", "--division", "520102"))

	b.open(links["green phone"].url)
	b.holds("the code is green", live+` === "green"`)
	b.tap("Vehicle pass")
	b.press("#vehicles .next button.main")
	b.holds("the driver has agreed", `document.querySelector("[data-state=awaits_office]")`)
	b.submit("#vehicleApply", `ui.t("vehicleCodes.vehicle_plate")`, "贵A2222挂", "云岩", "遵义市红花岗区")
	b.submit("#vehicleApply", `ui.t("vehicleApplied")`, "贵A22222", "贵阳市云岩区", "成都")
	b.holds("both ends have their names", `$("vehicles").textContent.includes("Yunyan → 成都市")`)
	b.look("phone-vehicles")

	b.open(links["approver"].url)
	b.view("vehicles", "the passes are listed", `$("vehicles").textContent.includes("贵A11111")`)
	b.tap("My work", "Inbox")
	b.holds("the pass waits in the inbox, and is counted", `$("decisions").textContent.includes("贵A11111") && waiting.vehicles > 0`)
	b.look("office-inbox")
	b.run(`Array.from($("decisions").rows).find((row) => row.textContent.includes("贵A11111")).querySelector("button").click()`)
	b.decide("#vehicleApprove", "officeDone")
	b.holds("the sheet is shown", `document.querySelector("[data-token]")`)
	b.look("office-vehicle")
	sheet := eval[string](b, `document.querySelector("[data-token]").dataset.token`)

	b.open(links["gate"].url)
	b.holds("the gate has keys", `keys.keys.length > 0`)
	says := func(step, colour string) {
		b.holds("the gate says "+step, fmt.Sprintf(`(last.text = "", take(%q)).then(() => $("step").textContent === T().vehicleSteps.%s && document.body.dataset.colour === %q && $("more").textContent.includes("贵A11111"))`, sheet, step, colour))
	}
	says("pass", "green")
	b.offline(true)
	says("offline", "unknown")
	b.shoot("gate-vehicle")
	b.holds("a forged sheet is refused", fmt.Sprintf(`(last.text = "", take(%q)).then(() => $("say").textContent === T().forged)`, sheet[:205]+"000000"+sheet[211:]))
	b.holds("what only looks escaped is kept", fmt.Sprintf(`unescaped(%[1]q) === %[1]q`, sheet[:205]+"%20"+sheet[208:]))
	b.offline(false)
	w.must("vehicle", "revoke", pass, "--reason", "sold")
	says("revoked", "red")
}
