//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// demoLinks are the links that the demo printed, by their titles.
type demoLinks map[string]printedLink

type printedLink struct{ hint, url string }

func (l printedLink) pass() string {
	_, fragment, _ := strings.Cut(l.url, "#")
	values, _ := url.ParseQuery(fragment)
	return values.Get("pass")
}

var demoLink = regexp.MustCompile(`(?m)^([a-z ]+): (.*)\n  (http\S+)$`)

func (w *world) demo(args ...string) demoLinks {
	w.t.Helper()
	out := w.must(append([]string{"demo", "--wait", limit.String()}, args...)...)
	if !strings.Contains(out, "invented") {
		w.t.Errorf("the demo does not say that it is invented:\n%s", out)
	}
	return readDemoLinks(out)
}

func readDemoLinks(out string) demoLinks {
	links := demoLinks{}
	for _, m := range demoLink.FindAllStringSubmatch(out, -1) {
		links[m[1]] = printedLink{m[2], m[3]}
	}
	return links
}

// ask is a GET at the address of a link, with its pass and its query.
func (l demoLinks) ask(t testing.TB, title, path string, into any) {
	t.Helper()
	u, err := url.Parse(l[title].url)
	if err != nil || u.Host == "" {
		t.Fatalf("there is no link for %s among %v", title, l)
	}
	req, err := http.NewRequest(http.MethodGet, "http://"+u.Host+path+"?"+u.RawQuery, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+l[title].pass())
	res, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(into); err != nil || res.StatusCode != http.StatusOK {
		t.Fatalf("%s asks %s: status %d, %v", title, path, res.StatusCode, err)
	}
}

func (l demoLinks) showColours(t testing.TB) {
	t.Helper()
	for _, colour := range []string{"green", "orange", "red"} {
		var a answer
		eventually(t, "the "+colour+" phone's code is "+colour, func() bool {
			l.ask(t, colour+" phone", "/v1/code", &a)
			return a.Colour == colour
		})
	}
}

// TestDemo runs the demo.
//
// Goal: its links work, and a second run doubles nothing. Method: the codes are asked for with
// the links' passes; all links are opened in one browser; the demo is made to forget what it
// has sent, as after an interruption, and the facts are counted.
func TestDemo(t *testing.T) {
	w := newWorld(t)
	links := w.demo()
	links.showColours(t)
	// Bookings are confirmed, and voted on, a moment after the demo has made them.
	(&epidemic{t: t, forgets: &world{t: t, data: w.data, enforced: true}}).await("", 1, -1)
	eventually(t, "no booking is provisional", func() bool {
		out, err := w.try("site", "booked", "demo-site-3")
		return err == nil && !strings.Contains(out, "provisional")
	})
	facts := w.equal()
	w.says("equal in depth", "verify", "--deep", "--wait", patience.String())

	state := filepath.Join(w.data, "demo.json")
	raw, err := os.ReadFile(state)
	forgotten := regexp.MustCompile(`"done":\[.+\]`).ReplaceAll(raw, []byte(`"done":[]`))
	if err != nil || len(forgotten) >= len(raw) || os.WriteFile(state, forgotten, 0o600) != nil {
		t.Fatalf("%s cannot be rewritten: %v", raw, err)
	}
	printed := w.must("demo", "--wait", limit.String())
	links = readDemoLinks(printed)
	guest := regexp.MustCompile(`near ID (\w+)`).FindStringSubmatch(printed)[1]
	links.showColours(t)
	if again := w.equal(); again != facts+1 {
		t.Errorf("%d facts after one run, %d after two; only a slip is new", facts, again)
	}
	t.Run("pages", func(t *testing.T) {
		b := browse(t)
		b.frontPage(w, links)
		b.openDemo(links)
		if file := os.Getenv("QIANMA_SCREENSHOTS"); file != "" {
			b.screenshots(links, file)
		}
		b.open(links["green phone"].url)
		b.holds("the parent has a consent to act for the child", `ask("/v1/consents?person=" + passClaims().persons[1]).then((r) => r.json()).then((a) => a.consents.length === 2)`)
		b.proposeRelease(links)
		b.awaitGateList(links)
		b.followValidity(links)
	})
	t.Run("booking", func(t *testing.T) { browse(t).bookAndBeSwabbed(links) })
	t.Run("testing", func(t *testing.T) { browse(t).runsTesting(links) })
	t.Run("areas", func(t *testing.T) { browse(t).areasOfTheDemo(&world{t: t, data: w.data, enforced: true}, links) })
	t.Run("vehicles", func(t *testing.T) { browse(t).vehiclesOfTheDemo(&world{t: t, data: w.data, enforced: true}, links) })
	t.Run("visitors", func(t *testing.T) { browse(t).visitors(&world{t: t, data: w.data, enforced: true}) })
	t.Run("trips", func(t *testing.T) { browse(t).tripsOfTheDemo(links) })
	t.Run("scan", func(t *testing.T) { browse(t).redScan(&world{t: t, data: w.data, enforced: true}, links) })
	t.Run("family", func(t *testing.T) { browse(t).familyScan(&world{t: t, data: w.data, enforced: true}, links) })
	t.Run("contact", func(t *testing.T) {
		browse(t).contactOfTheDemo(&world{t: t, data: w.data, enforced: true}, links, guest)
	})
	t.Run("round", func(t *testing.T) { browse(t).roundOfTheDemo(&world{t: t, data: w.data, enforced: true}, links) }) // it leaves the clocks ahead
	t.Run("freed", func(t *testing.T) { browse(t).contactIsFreed(&world{t: t, data: w.data, enforced: true}, links) })
}

// openDemo opens each link, and presses no more than the button of a form that the pass has
// filled in. Each page is opened once more without its pass, after all others got theirs.
func (b *browser) openDemo(links demoLinks) {
	_, redID, _ := strings.Cut(links["red phone"].hint, "; ID ")
	pages := []struct{ title, shows string }{
		{"green phone", live + ` === "green" && $("who").textContent`},
		{"orange phone", live + ` === "orange"`},
		{"red phone", live + ` === "red" && document.querySelector("#reasons a[href^=tel]")`},
		{"family", `people.length === 3 && ` + live + ` === "green"`},
		{"colleague", `(nav.go("inbox"), redraw()).then(() => $("inbox"))`},
		{"booth", `$("where").textContent.startsWith("新华路街道采样点")`},
		{"lab", `document.querySelectorAll("#tubes li").length === 10`},
		{"office", `$("poolsToCall").textContent > 0 && $("appealsOpen").textContent === "1" && document.querySelector("#todayView .plot")`},
		{"approver", `waiting.lists === 1 && $("waitsForMe").textContent === "2" && waiting.kinds.help.open === 1`},
		{"operator", `(nav.go("grants"), $("grant")) && looked`},
		{"upload", `$("kind") && passClaims().unit === "demo-site-3"`},
		{"slip", live + ` === "green" && session.has(current().person)`},
		{"gate", fmt.Sprintf(`checkCard(%q).then(() => document.body.dataset.colour === "red")`, redID)},
		{"ops", opsWell(b.t) + ` && doors.list.some((d) => seen[d.name].status)`},
	}
	if len(links) != len(pages) {
		b.t.Errorf("the demo has %d links, and %d are tried", len(links), len(pages))
	}
	for _, p := range pages {
		b.open(links[p.title].url)
		eval[bool](b, `if ($("operator") && !$("operator").value) $("operator").value = "n-1"; if ($("setup") && !$("setup").hidden) document.querySelector("#setup button").click(); true`)
		b.holds(p.title+" shows its work", p.shows)
	}
	for _, p := range pages {
		address, _, _ := strings.Cut(links[p.title].url, "#")
		b.open(address)
		b.holds(p.title+" has kept its pass, and says that it is a demo", fmt.Sprintf(`$("demo").textContent && %q.includes(currentPass()) && %s`, links[p.title].url, p.shows))
	}
	b.look("demo-ops")
}

// proposeRelease has the officer propose a release, which is not called done, and the approver
// read and refuse it.
func (b *browser) proposeRelease(links demoLinks) {
	_, redID, _ := strings.Cut(links["red phone"].hint, "; ID ")
	b.open(links["office"].url)
	b.findPerson(redID, `document.querySelectorAll("#held form").length === 1`)
	b.decide("#held form", "awaits", "was elsewhere")
	b.open(links["approver"].url)
	b.review("was elsewhere")
	b.decide("#refuse", "refused", "the list is right")
}

// awaitGateList takes a gate's list away. The page gets another long before it renews its keys.
func (b *browser) awaitGateList(links demoLinks) {
	b.beforeEachPage(`{
		const start = setInterval;
		window.timers = [];
		window.setInterval = (task, period) => (timers.push({ task, period }), start(task, period));
	}`)
	b.open(links["gate"].url)
	b.holds("the gate has a list", `dayList`)
	b.run(`dayList = null; for (const { task, period } of timers) if (period < 60e3) task()`) // as if a minute had passed
	b.holds("the gate has asked again", `dayList && dayList.people > 0`)
}

// followValidity has a gate apply the province's validity to saved codes that are two hours old.
func (b *browser) followValidity(links demoLinks) {
	b.open(links["gate"].url)
	b.holds("the gate offers the province's rule", `$("ruleValid").text.includes("72 h")`)
	b.enter("This venue's rule", "valid")
	b.glance("gate-validity")
	for _, c := range []struct {
		validity      int
		claims, wants string
	}{
		{24, "negative_within_h: 20", "green"}, {24, "negative_within_h: 24", "unknown"},
		{48, "negative_within_h: 44", "green"}, {48, "negative_within_h: 48", "unknown"},
		{120, "negative_within_h: 116", "green"}, {120, "negative_within_h: 120", "unknown"},
		{168, "negative_within_h: 0, test_valid_for_h: 4", "green"}, {168, "negative_within_h: 0, test_valid_for_h: 0", "unknown"},
	} {
		got := eval[string](b, fmt.Sprintf(`keys.validityHours = %d;
			judge({ colour: "green", kind: "offline", issued_at: time.now() - 2 * 3600e3, %s }, []); document.body.dataset.colour`, c.validity, c.claims))
		if got != c.wants {
			b.t.Errorf("%+v: the gate shows %s", c, got)
		}
	}
}

func (b *browser) frontPage(w *world, links demoLinks) {
	b.open("file://" + filepath.Join(w.data, "demo.html"))
	for text, title := range map[string]string{"parent's phone": "green phone", "red phone": "red phone", "office": "office", "the operations page": "ops"} {
		b.holds("the front page leads to "+title, fmt.Sprintf(`Array.from(document.links).find((a) => a.text === %q).href === %q`, text, links[title].url))
	}
	b.holds("it opens with the architecture and five things to try", `document.querySelector("main img").naturalWidth > 0 &&
		document.querySelectorAll("div[lang=en] .tries li").length === 5`)
	b.look("demo-front")
	b.tap("中文")
	b.sees("五个实验")
	b.look("demo-front-zh")
}
