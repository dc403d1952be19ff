//go:build system

package systemtest

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"
)

// recordRequests counts what a page fetches, by method and path. A request that is repeated at
// another process counts once, so a slow machine changes no count.
const recordRequests = `{
	const send = window.fetch;
	window.fetched = new Map();
	window.fetch = (url, init = {}) => {
		const { pathname } = new URL(url, location.href), route = (init.method || "GET") + " " + pathname;
		const key = new Headers(init.headers).get("Idempotency-Key") || Symbol();
		fetched.set(key, route);
		const forget = () => fetched.delete(key);
		const answer = send(url, init);
		answer.then((r) => (r.status === 429 || r.status >= 500) && forget(), forget);
		return answer;
	};
}`

// polls go by the clock and not by the work, so no profile sends them.
var polls = []string{"GET /livez", "GET /v1/access"}

// loadProfiles keeps the benchmarks honest. Each page does some work in the browser, its profile
// of qianma load does the same work, and both must have sent the same requests.
func (b *browser) loadProfiles(w *world) {
	origin, citizen := w.url("unicom-display-1"), w.green()
	b.asWebView()
	b.beforeEachPage(recordRequests)

	b.signInCitizen(w, origin, citizen)
	b.holds("the phone has saved all that it keeps", `refresh().then(() => current().offline && store.get("doorsVersion") && store.get("pageVersion") && !current().appealed &&
		current().applied === false && window.tendPlaces)`)
	b.open("about:blank")
	b.open(origin + "/")
	b.holds("the phone has opened its code again", `(`+live+`) === "green" && answeredAsk[current().person] && window.tendPlaces`)
	b.holds("no script or style is fetched again", `performance.getEntriesByType("resource").every((e) => !/\.(js|css)$/.test(e.name) || !e.transferSize)`)
	phone := b.sentRequests()
	w.profileRequests("signin --people 1")
	w.wantProfile("phone --people 1 --rate 1 --duration 1s", phone)

	b.signIn(w, origin+"/gate", "gate-counted", "--role", "gate")
	b.holds("the gate is ready", `JSON.parse(localStorage.keys || "{}").keys`)
	b.run(`QUICK.limit = QUICK.within = %d; fetched.clear()`, patience.Milliseconds())
	for range 3 {
		b.run(`last.text = ""; await take(%q)`, w.savedCode(citizen).At(time.Now()))
	}
	w.wantProfile("gate --people 1 --rate 3 --duration 1s", b.sentRequests(polls...))

	b.signInBooth(w, origin, "booth-counted")
	b.holds("the booth is at work", `$("setup").hidden && time.base`)
	b.run(`$("pool").value = "10"; pace.expectsScan = () => true; for (const s of ["nucleic", "display"]) pace.noteBusy(s, 3600e3)`)
	b.fillTube("COUNTED-0") // by its end the page has loaded all that a shift needs
	b.run(`fetched.clear()`)
	b.fillTube("COUNTED-1")
	b.fillTube("COUNTED-2")
	w.wantProfile("booth --seed 2 --rate 20 --duration 1s --positive 0 --watch=-1", b.sentRequests(polls...))
}

// fillTube scans a tube and ten people, and waits until a carrier has them.
func (b *browser) fillTube(label string) {
	b.t.Helper()
	b.run(`await take(%q)`, label)
	for range 10 {
		b.run(`await take(%q)`, newResident().number)
	}
	b.holds("the tube is saved", `!queue.busy && queue.entries.every((e) => e.state === "safe" || e.state === "both")`)
}

func (b *browser) sentRequests(except ...string) map[string]int {
	b.t.Helper()
	counts := map[string]int{}
	for _, route := range eval[[]string](b, `Array.from(fetched.values())`) {
		if !slices.Contains(except, route) {
			counts[route]++
		}
	}
	return counts
}

// profileRequests runs a profile until all its requests succeed at the first try, and returns their counts.
func (w *world) profileRequests(args string) map[string]int {
	w.t.Helper()
	var counts map[string]int
	eventually(w.t, "qianma load "+args+" is served", func() bool {
		words := strings.Fields("load run " + args + " --tries 1 --connections 1 --shared --read-back=-1 --quiet -o json --out")
		out, verdict := w.try(append(words, w.t.TempDir())...) // the verdict is on times
		var result struct {
			Requests map[string]int `json:"page_requests"`
			Streams  []struct{ Units struct{ Asked, Acked int } }
		}
		if err := json.Unmarshal([]byte(out), &result); err != nil {
			w.t.Fatalf("qianma load %s: %v, %v", args, verdict, err)
		}
		counts = result.Requests
		units := result.Streams[0].Units
		return units.Asked > 0 && units.Acked == units.Asked
	})
	return counts
}

func (w *world) wantProfile(args string, page map[string]int) {
	w.t.Helper()
	if profile := w.profileRequests(args); !maps.Equal(page, profile) {
		w.t.Errorf("the page sent %v, but qianma load %s sends %v: change the page, or loadtest/province", page, args, profile)
	}
}
