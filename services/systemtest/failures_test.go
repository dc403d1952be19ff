//go:build system

package systemtest

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

// sameAsUpload wants `qianma upload` to store of a file what the booth's page stored of the
// same rows.
func (w *world) sameAsUpload(t testing.TB, tube string, people ...document) {
	t.Helper()
	members := func(tube string) (out []map[string]any) {
		var held struct {
			Members []map[string]any `json:"members"`
		}
		w.get("mobile-nucleic-1", "/v1/tubes/"+tube, &held)
		for _, m := range held.Members {
			delete(m, "registered_at")
			out = append(out, m)
		}
		return out
	}
	var page []map[string]any
	eventually(t, "what the page stored is at the replica that is asked", func() bool { page = members(tube); return len(page) == len(people) })
	file := filepath.Join(t.TempDir(), "same.csv")
	f, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	out := csv.NewWriter(f)
	rows := [][]string{{"tube", "pool", "site", "document.kind", "document.number", "sampled_at", "channel", "operator"}}
	for _, d := range people {
		person := w.person(d)
		for _, m := range page {
			if m["person"] == person {
				rows = append(rows, []string{tube + "-F", m["pool"].(string), m["site"].(string), d.kind, d.number, m["sampled_at"].(string), m["channel"].(string), m["operator"].(string)})
			}
		}
	}
	if err := out.WriteAll(rows); err != nil || f.Close() != nil || len(rows) != len(people)+1 {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
	if accepted, _, _, _, _ := totals(t, w.upload("registrations", file, "--carrier", "mobile")); accepted != len(people) {
		t.Fatalf("%d of %d rows were accepted", accepted, len(people))
	}
	var same []map[string]any
	eventually(t, "the upload is at the replica that is asked", func() bool { same = members(tube + "-F"); return len(same) == len(people) })
	if !reflect.DeepEqual(same, page) {
		a, _ := json.Marshal(page)
		b, _ := json.Marshal(same)
		t.Errorf("the page stored %s, and an upload of the same rows %s", a, b)
	}
}

// wrongClock is a clock of a device that is so many milliseconds ahead as the page's memory says.
const wrongClock = `{ const Right = Date, ahead = () => Number(localStorage.ahead || 0);
	window.Date = class extends Right { constructor(...a) { if (a.length) super(...a); else super(Right.now() + ahead()); } static now() { return Right.now() + ahead(); } }; }`

// patientRequests has a page wait ten times as long for each answer. A killed process refuses at once, so only a
// busy test machine reaches the page's own limits, and the page would then rightly report an outage.
const patientRequests = `addEventListener("DOMContentLoaded", () => {
	const send = window.once;
	window.once = (url, options, limit, pass) => send(url, options, 10 * limit, pass);
})`

// stampedNow is the saved code as the phone shows it at this moment.
const stampedNow = `(async () => {
	const { token, locator, secret } = JSON.parse(localStorage.people)[0].offline;
	const sum = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(secret + ":" + Math.floor(time.now() / 30e3)));
	return "QM3:" + locator + new DataView(sum).getUint32(0).toString(16).toUpperCase().padStart(8, "0") + token;
})()`

// failures has six pages open at once while something fails, and wants each to say what is
// so. How long that takes is logged.
func (b *browser) failures(w *world) {
	door := w.url("unicom-display-1")
	b.signInCitizen(w, door, w.green())
	b.holds("a code for a day is kept", live+` === "green" && JSON.parse(localStorage.people)[0].offline`)
	kept := eval[string](b, `JSON.parse(localStorage.people)[0].offline.token`)
	b.triesBothCarriers()
	b.signIn(w, door+"/gate", "gate-3", "--role", "gate")
	b.signIn(w, door+"/lab", "lab-3", "--role", "lab", "--unit", "lab-3")
	b.signIn(w, door+"/office", "zhao", "--role", "officer", "--division", "520103")
	b.signIn(w, door+"/ops", "sre-3", "--role", "sre")
	b.signInBooth(w, door, "booth-3")
	b.open(door + "/plain") // the other tabs have the pages to themselves

	order := []string{"phone", "gate", "booth", "lab", "office", "ops"}
	tabs := map[string]*browser{}
	for _, name := range order {
		tab := b.tab()
		tabs[name] = tab
		tab.beforeEachPage(wrongClock)
		tab.beforeEachPage(patientRequests)
		path := "/" + strings.TrimPrefix(name, "phone")
		tab.open(door + path)
		tab.holds("the page is kept", fmt.Sprintf(`navigator.serviceWorker.controller && caches.match(%q)`, path))
	}
	reload := func(names ...string) {
		for _, name := range names {
			tabs[name].reload()
		}
	}
	give := func(text string) {
		eval[bool](tabs["gate"], fmt.Sprintf(`ready = small = () => {}; last.text = ""; take(%q); true`, text))
	}
	// each waits until every page says what it should, and takes its picture.
	each := func(state string, says map[string]string) {
		b.t.Helper()
		from := time.Now()
		for _, tab := range tabs {
			tab.press("body") // somebody is there: an idle page polls rarely
		}
		for _, name := range order {
			if says[name] == "" {
				continue
			}
			tabs[name].holds(state+": the "+name+" page says what is so", says[name])
			b.t.Logf("%s: the %s page says so after %.1f s", state, name, time.Since(from).Seconds())
		}
		for _, name := range order {
			if says[name] != "" {
				tabs[name].glance("fails-" + state + "-" + name)
			}
		}
	}
	const (
		quiet   = `!line.kind && !document.getElementById("state").textContent`
		decides = `document.body.dataset.colour === "green" && document.getElementById("answer").dataset.doubt === "true"`
		unwell  = `document.getElementById("whole").dataset.well === "false"`
	)
	well := map[string]string{"phone": live + ` === "green"`, "gate": quiet, "booth": quiet, "lab": quiet, "office": quiet + ` && looked`, "ops": opsWell(b.t)}
	with := func(changed map[string]string) map[string]string {
		out := map[string]string{}
		for name, says := range well {
			out[name] = says
			if changed[name] != "" {
				out[name] = changed[name]
			}
		}
		return out
	}
	recovered := func() {
		w.must("release", "--all")
		tabs["ops"].holds("all is well", well["ops"])
		reload("phone") // it would ask later and later, as a crowd should
		for _, name := range order {
			tabs[name].holds("the "+name+" page is well again", well[name])
		}
	}
	recovered()

	w.must("kill", "unicom-display-1", "--hold")
	reload("phone", "gate", "booth", "lab", "office") // from what the browser keeps: their process is gone
	give(kept)
	passes := stampedNow + `.then(check).then(() => ` + quiet + ` && $("say").textContent === spoken(T().pass))`
	each("one-display", with(map[string]string{"gate": passes, "ops": unwell + ` && document.querySelectorAll(".unseen").length === 1`}))

	w.must("kill", "--carrier", "unicom", "--hold")
	reload("phone")
	tabs["gate"].holds("without the other carrier's news, no server vouches for a saved code", stampedNow+
		`.then((token) => ask("/v1/verify?current=true", { body: { token } })).then((r) => r.json()).then((a) => a.reason === "holder_unconfirmed" && !a.current)`)
	give(kept)
	each("one-carrier", with(map[string]string{"gate": quiet + " && " + decides, "ops": unwell + ` && document.querySelector("#carriers").textContent.indexOf(spoken(T().cannotSee)) > 0`}))
	tabs["lab"].reportNegative("ONE-CARRIER")
	tabs["lab"].holds("the lab is told of one carrier", `$("sum").textContent.startsWith(ui.t("receipt.one", 1)) && !keptReceipts()[0].both`)
	eval[bool](tabs["lab"], `working(() => open(file.source).then(send))().then(() => true)`)
	tabs["lab"].holds("and so of the same file again", `keptReceipts().length === 2 && keptReceipts()[0].one === 1 && !keptReceipts()[0].both`)
	recovered()

	w.must("kill", "--subsystem", "middlestore", "--hold")
	reload("phone")
	each("middle-stores", with(map[string]string{
		"phone": live + ` && (document.body.dataset.colour !== "green" || people[at].last.answer.data.source === "last_known" && document.getElementById("state").textContent)`,
		"ops":   unwell + ` && document.querySelectorAll(".unseen").length === 4`,
	}))

	w.must("kill", "--subsystem", "display", "--hold")
	w.must("kill", "--subsystem", "codeserver", "--hold")
	w.must("kill", "--subsystem", "nucleic", "--hold")
	reload("phone")
	give(kept)
	const stale, silent = `document.body.dataset.fresh === "false" && fault && `, `line.kind === "silent" && document.getElementById("state").textContent`
	each("service", map[string]string{"phone": stale + `fault.kind === "silent"`, "gate": silent + " && " + decides, "booth": silent, "lab": silent, "office": silent,
		"ops": unwell + ` && processesOf("", "nucleic").every((p) => stateOf(p) === "unseen")`})
	recovered()

	cut := func(off bool) {
		for _, tab := range tabs {
			tab.offline(off)
		}
	}
	eval[bool](tabs["booth"], `document.getElementById("next").click(); take("OFFLINE-0001").then(() => true)`)
	tabs["booth"].holds("a tube is open", `tube && tube.code === "OFFLINE-0001"`)
	cut(true)
	give(kept)
	eval[bool](tabs["booth"], `take("11010519491231002X").then(() => take("110101199003070855")).then(() => true)`)
	const offline = `line.kind === "offline" && document.getElementById("state").textContent`
	const held = `queue.entries.filter((e) => e.state === "here").length === 2 && document.querySelectorAll("#slots li.in").length === 2`
	without := map[string]string{"phone": stale + `fault.kind === "offline"`, "gate": offline + " && " + decides, "booth": offline + " && " + held, "lab": offline, "office": offline,
		"ops": `document.getElementById("whole").dataset.well === "" && document.querySelectorAll(".unseen").length === document.querySelectorAll(".member").length`}
	each("network", without)

	// A day without a network: twenty hours on what is kept still counts, later it does not.
	pass := func(hours int) {
		eval[bool](tabs["phone"], fmt.Sprintf(`localStorage.ahead = %d; true`, hours*3600*1000))
		reload("phone", "gate", "booth")
		give(kept)
	}
	pass(20)
	each("20-hours", map[string]string{"phone": stale + `document.body.dataset.colour === "green" && !document.getElementById("picture").hidden`, "gate": decides + ` && keys.keys.length`, "booth": held})
	pass(25)
	each("25-hours", map[string]string{"phone": stale + `document.body.dataset.colour === "unknown" && document.getElementById("picture").hidden`,
		"gate": `document.getElementById("say").textContent === spoken(T().expiredCode)`, "booth": held})

	// Back on the network, with a clock that is a day ahead, and then with other wrong ones.
	cut(false)
	tabs["booth"].holds("what was kept arrives", `queue.entries.length === 2 && queue.entries.every((e) => e.state === "both")`)
	w.sameAsUpload(b.t, "OFFLINE-0001", document{kind: "resident", number: "11010519491231002X"}, document{kind: "resident", number: "110101199003070855"})
	for name, ms := range map[string]int{"clock-a-day-behind": -24 * 3600e3, "clock-90-seconds-ahead": 90e3} {
		eval[bool](tabs["phone"], fmt.Sprintf(`localStorage.ahead = %d; true`, ms))
		reload("phone", "gate", "booth", "ops")
		tabs["phone"].holds("the code is live", well["phone"])
		give(eval[string](tabs["phone"], `people[at].last.answer.token`))
		each(name, map[string]string{"phone": well["phone"], "gate": quiet + ` && document.body.dataset.colour === "green" && document.getElementById("answer").dataset.doubt === "false"`, "booth": quiet, "ops": well["ops"]})
	}
	eval[bool](tabs["phone"], `localStorage.removeItem("ahead"); true`)
}
