//go:build system

package systemtest

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"qianma/display/token"
)

// savedCode returns what a person's phone keeps for a day.
func (w *world) savedCode(d document) (saved token.Saved) {
	w.get("mobile-display-1", "/v1/code?include=offline&person="+w.person(d), &saved)
	return saved
}

// savedCodes shows a gate the saved green codes of a healthy person, and of somebody who has turned red since.
func (b *browser) savedCodes(w *world) {
	origin, healthy, restricted := w.url("unicom-display-1"), w.green(), newResident()
	b.signInCitizen(w, origin, restricted)
	good, outdated := w.savedCode(healthy), w.savedCode(restricted)
	b.signIn(w, origin+"/gate", "gate-saved", "--role", "gate")
	b.holds("the gate is ready", `keys.keys.length && doors.list.length`)
	b.run(`ready = () => {}; last.text = "scan"; window.realFetch = fetch; window.says = (text) => $("say").textContent === text`)
	scanSays := func(token, text string) string { return fmt.Sprintf(`check(%q).then(() => says(T().%s))`, token, text) }
	live := w.token(restricted, "green")
	w.restrict("mobile-display-1", restricted)
	w.token(restricted, "red")
	b.run(`await check(%q)`, live)
	b.holds("a live code ends when its holder turns red", `says(T().showCard)`)
	b.holds("a healthy person needs no document", scanSays(good.At(time.Now()), "pass"))
	b.holds("a screenshot needs a document", scanSays(good.At(time.Now().Add(-2*time.Minute)), "showCard"))
	b.holds("a restricted person is stopped", scanSays(outdated.At(time.Now()), "stop"))

	for name, server := range map[string]string{
		"silent":      `new Promise(() => {})`,
		"overloaded":  `Response.json({ code: "overloaded" }, { status: 429 })`,
		"unreachable": `Promise.reject(new TypeError())`,
		"in doubt":    `Response.json({ valid: true })`,
	} {
		b.run(`fetch = async () => %s`, server)
		if !eval[bool](b, scanSays(outdated.At(time.Now()), "showCard")) {
			b.t.Errorf("the servers are %s, and the gate says %q", name, eval[string](b, `$("say").textContent`))
		}
	}
	b.holds("an unconfirmed code gets no tick", `$("shape").textContent === SHAPES.unknown`)
	b.run(`fetch = realFetch; window.realAsk = ask; ask = () => new Promise(() => {})`)
	b.holds("a fresh code needs no server", scanSays(w.token(healthy, "green"), "pass"))

	b.run(`ask = (path, o) => path.includes("current") ? new Promise((go) => { window.release = go; }).then(() => realAsk(path, { body: o.body })) : realAsk(path, o)`)
	b.run(`await check(%q); release()`, outdated.At(time.Now()))
	b.holds("a late answer corrects the verdict", `says(T().stop)`)
	b.run(`await check(%q); const first = release; await check(%q); fill($("callBack"), []); first()`, outdated.At(time.Now()), w.token(healthy, "green"))
	b.holds("after the next scan it calls the person back", `says(T().pass) && $("callBack").textContent.includes(T().stop)`)
	b.holds("a full-screen verdict does not cover the warning", `(() => {
		document.body.dataset.full = "true";
		const box = $("callBack").firstChild.getBoundingClientRect();
		return $("callBack").contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
	})()`)

	b.run(`ask = (path, o) => path.includes("verify") ? new Promise((go) => { window.release = go; }).then(() => realAsk(path, o)) : new Promise(() => {})`)
	cardIsUnsure := fmt.Sprintf(`lookUp({ person: %q }, () => false).then(() => says(T().unsure))`, w.person(restricted))
	b.holds("the first card of an outage gets a verdict, and finds the servers silent", `line.is(""), `+cardIsUnsure+`.then((unsure) => unsure && line.kind === "silent")`)
	b.holds("a card does not wait for servers that were silent", cardIsUnsure)
	b.run(`release()`)
	b.holds("a late answer corrects the card's verdict", `says(T().stop)`)
	b.holds("a server may pass a card on stale data", `judge({ colour: "green", instruction: "pass", stale: true }, []), says(T().pass)`)
	b.holds("the server's instruction decides", `judge({ colour: "green", instruction: "ask" }, []), says(T().passManaged)`)
	b.holds("a code under management keeps its step beside the check of a document",
		`judge({ colour: "green", under_management: true }, [], "compare"), $("step").textContent === T().steps.compare + " " + T().steps.monitored`)

	b.run(`$("rule").value = "48"`)
	for minutesLeft, want := range map[int]string{60: "pass", -1: "testTooOld(48)"} {
		b.holds("a gate follows a grace period until its end", fmt.Sprintf(`(async () => {
			ask = async () => Response.json({ keys: keys.keys, grace: { extra_hours: 24, until: new Date(time.now() + %d * 60e3) } });
			await fetchKeys();
			judge({ colour: "green", negative_within_h: 60 }, []);
			return says(T().%s);
		})()`, minutesLeft, want))
	}
}

// reopen restarts a phone's browser, and counts what the proxy sends for the next opening.
func reopen(t *testing.T, proxy, origin string, signIn func(*browser), prepare func(*browser), flags []chromedp.ExecAllocatorOption) {
	flags = append([]chromedp.ExecAllocatorOption{chromedp.UserDataDir(t.TempDir())}, flags...)
	visit := func(do func(*browser)) {
		phone := browse(t, flags...)
		prepare(phone)
		phone.open(origin + "/")
		do(phone)
		if err := chromedp.Cancel(phone.ctx); err != nil { // it writes its profile as it closes
			t.Fatal(err)
		}
	}
	const opened = `answeredAsk[current().person] && window.tendPlaces && current().offline.tag`
	visit(func(phone *browser) {
		signIn(phone)
		phone.holds("the phone is signed in", `people.length && current().last`)
		phone.run(`const { person } = current(), body = { document: typedDocuments[person], name: "王小明", phone: "13985550100", division: "520103" };
			await ask("/v1/citizens", { person, body, key: newKey(), limit: 60e3 })`)
		phone.holds("a known person's code is saved", `refresh().then(() => current().offline)`)
		phone.holds("the first visit is over", opened+` && current().applied !== undefined && !current().appealed &&
			(!navigator.serviceWorker || navigator.serviceWorker.controller && caches.match("/"))`)
		phone.reload()
		phone.holds("the page is stored", opened+` && store.get("pageVersion")`)
		phone.run(`clearTimeout(timer); current().offline.tag = ""; keep()`) // as after a night, a new offline token is due
	})
	connections, sent := proxyCounters(t, proxy)
	visit(func(phone *browser) {
		phone.holds("the code is shown", opened)
		if others := eval[[]string](phone, apiRequests+`.filter((path) => !path.endsWith("/v1/opening"))`); len(others) > 0 {
			t.Errorf("an opening also asks %v", others)
		}
		phone.holds("the page came from the phone", `performance.getEntriesByType("navigation")[0].transferSize === 0`)
	})
	connectionsAfter, sentAfter := proxyCounters(t, proxy)
	connections, sent = connectionsAfter-connections, sentAfter-sent
	if t.Logf("%d connections, %d bytes", connections, sent); connections != 1 || sent > 9000 {
		t.Error("want one connection and 9 KB at most")
	}
}

// proxyCounters returns how many connections a proxy has accepted, and how many bytes of packets this test's machine has received.
func proxyCounters(t *testing.T, proxy string) (connections, bytes int) {
	count := func(script string) int {
		out, _ := exec.Command("sh", "-c", script, "sh", proxy).Output()
		n, err := strconv.Atoi(strings.TrimSpace(string(out)))
		if err != nil {
			t.Fatalf("%s: %q", script, out)
		}
		return n
	}
	return count(`ip netns exec $1 awk '/^Tcp: [0-9]/ { print $7 }' /proc/net/snmp`), count(`awk '/wire:/ { print $2 }' /proc/net/dev`)
}

// relaxTests proposes a grace period on the page, and another by command. Each needs a second person.
func (o officePage) relaxTests() {
	inForce := func(hours int) string {
		return fmt.Sprintf(`ask("/v1/keys").then((r) => r.json()).then(({ grace }) => grace && grace.extra_hours === %d)`, hours)
	}
	o.decide("#relax", "awaits")
	o.approve("extra hours")
	o.holds("gates are told", inForce(24))
	o.w.must("rules", "relax", "--extra-hours", "6", "--for", "1h")
	o.approve("extra hours")
	o.holds("gates are told of the change", inForce(6))
}
