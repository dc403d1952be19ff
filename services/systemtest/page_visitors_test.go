//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// visitors gives the demo a neighbour, and goes through what its travellers meet.
func (b *browser) visitors(w *world) {
	there := newWorld(b.t)
	there.enforced = true
	links := w.demo("--neighbour", there.data)
	traveller := func(colour string) document {
		_, number, _ := strings.Cut(links[colour+" traveller"].hint, "; ID ")
		return document{kind: "resident", number: number}
	}
	b.silentSupplier(w, links)
	b.travellersPhone(links, traveller("green"))
	b.travellerAtTheOffice(w, links, traveller("red"))

	b.open(links["gate"].url)
	b.holds("the gate has the peer's keys", `learnKeys().then(() => keys.trusted)`)
	healthy := there.green()
	says := func(d document, colour, words string) {
		b.t.Helper()
		eventually(b.t, "the gate says "+words, func() bool {
			return eval[bool](b, fmt.Sprintf(`checkCode(%q).then(() => $("say").textContent === %s)`, there.token(d, colour), words))
		})
	}
	const green = `T().greenIn(keys.trusted[0].name[apiLang()])`
	for _, cut := range []bool{false, true} {
		b.offline(cut)
		says(traveller("green"), "red", "T().showCard")
		says(healthy, "green", green)
	}
	b.glance("gate-neighbour")
	b.offline(false)
	w.says("GREEN IN ANOTHER PROVINCE", "code", "verify", "--endpoint", "unicom/display="+w.url("unicom-display-1"), there.token(healthy, "green"))

	w.must("exchange", "distrust", "120000", "--reason", "key lost")
	b.open(links["operator"].url)
	b.view("peers", "the peer is shown with its fingerprint", `/[0-9a-f]{64}/.test($("peerTable").textContent)`)
	b.look("office-peers")
	b.review("key lost")
	b.decide("#approve", "approved")
	b.view("peers", "no peer is left", `!document.querySelector("#peerTable td")`)
	var card json.RawMessage
	there.post("unicom-display-1", "/v1/exchange/card", map[string]any{"name": map[string]string{"zh": "天津", "en": "Tianjin"}, "telephone": "12345"}, &card)
	eval[bool](b, fmt.Sprintf(`{ const chosen = new DataTransfer(); chosen.items.add(new File([%q], "card.json")); $("peerCard").files = chosen.files; } true`, card))
	b.decide("#trustPeer", "awaits")
	b.open(links["gate"].url)
	b.holds("the gate has dropped the peer's keys", `learnKeys().then(() => !keys.trusted)`)
	says(healthy, "green", "T().forged")
}

// silentSupplier makes the railway overdue, and ends that by a list.
func (b *browser) silentSupplier(w *world, links demoLinks) {
	w.must("suppliers", "name", "rail", "铁路", "--due-hours", "2")
	b.open(links["operator"].url)
	eval[bool](b, `if (!$("setup").hidden) document.querySelector("#setup button").click(); true`)
	b.review("铁路")
	b.decide("#approve", "approved")
	b.open(links["green traveller"].url)
	b.holds("a green code names it", `refresh().then(() => !$("overdue").hidden && `+live+` === "green")`)
	b.glance("phone-overdue")

	file := filepath.Join(b.t.TempDir(), "rail.csv")
	if err := os.WriteFile(file, []byte("身份证号\n"+newResident().number+"\n"), 0o600); err != nil {
		b.t.Fatal(err)
	}
	upload := []string{"upload", "restrictions", file, "--source", "520100", "--reference", "RAIL", "--reason", "close_contact", "--title", "G1", "--supplier"}
	if out, err := w.try(append(upload, "nobody")...); err == nil || !strings.Contains(err.Error(), "no supplier of this id") {
		b.t.Errorf("an unknown supplier: %v %s", err, out)
	}
	w.says("delivery of rail", append(upload, "rail")...)
	w.says("SILENT; list", "suppliers", "list")
	b.open(links["approver"].url)
	b.view("peers", "its list is offered", `document.querySelector("#supplierTable a")`)
	b.press("#supplierTable a")
	b.decide("#approveList", "approved")
	b.view("peers", "it is on time", `!$("supplierTable").textContent.includes(ui.t("isSilent"))`)
	w.says("had nothing new", "suppliers", "nothing-new", "rail")
}

func (b *browser) travellersPhone(links demoLinks, green document) {
	b.open(links["red traveller"].url)
	b.tap("Report arrival")
	b.holds("a foreign measure says whom to call", `document.querySelector("#theirMeasures a[href^=tel]") && document.querySelector("#reasons a[href^=tel]")`)
	b.look("phone-travel")
	b.open(links["green traveller"].url)
	b.tap("Report arrival")
	b.holds("a foreign test is marked", `$("theirTests") && $("tiles").textContent.includes("Tested in another province")`)
	b.holds("the following ends", `!document.querySelector("#myArrivals button") || document.querySelector("#myArrivals button").click()`)
	eval[bool](b, fmt.Sprintf(`$("arrivalFrom0").value = "120000"; $("arrivalMeans").value = "air"; $("arrivalNumber").value = %q; $("arrivalSend").click(); true`, green.number))
	b.holds("a new arrival is followed", `$("arrivalSend-answer").textContent === ui.t("arrivalDeclared") && document.querySelector("#myArrivals button")`)
}

// travellerAtTheOffice sets a measure aside, and enters and voids a test.
func (b *browser) travellerAtTheOffice(w *world, links demoLinks, d document) {
	approve := func(text string) {
		b.open(links["approver"].url)
		b.review(text)
		b.glance("office-" + text)
		b.decide("#approve", "approved")
	}
	b.open(links["office"].url)
	b.findPerson(d.number, `document.querySelector("#travel .held form")`)
	eval[bool](b, `for (const part of document.querySelectorAll("#travel details")) part.open = true; $("enteredProvince").value = "440000"; $("enteredOutcome").value = "negative"; true`)
	b.look("office-travel")
	at := time.Now().UTC().Add(7 * time.Hour).Format("2006-01-02T15:04") // an hour ago in China
	b.decide("#enterTest", "awaits", "1", at, at, "report-18")
	approve("report-18")
	b.open(links["office"].url)
	b.findPerson(d.number, `$("events").textContent.includes(ui.t("fromReport"))`)
	tube := regexp.MustCompile(`440000-\w+`).FindString(w.must("outside-test", "list", d.number))
	w.must("outside-test", "void", d.number, tube, "--evidence", "wrong-person")
	approve("wrong-person")
	b.open(links["office"].url)
	b.findPerson(d.number, `!$("events").textContent.includes(ui.t("fromReport"))`)
	b.decide("#travel .held form", "awaits", "recovered")
	approve("recovered")
	w.token(d, "green")
}
