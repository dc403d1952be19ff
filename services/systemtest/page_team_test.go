//go:build system

package systemtest

import (
	"fmt"
	"strings"
	"time"
)

// team has ten officers of one county share 5,000 tasks.
func (b *browser) team(w *world) {
	const county, township, officers = "520121", "520121001", 10
	page := w.url("unicom-display-1") + "/office"
	b.signIn(w, page, "team-lead", "--role", "officer", "--division", county)
	b.run(`const opened = await ask("/v1/lists", { body: signed({ reference: "TEAM-1", reason: "spacetime" }), key: newKey() });
		window.list = opened.headers.get("Location").split("/").pop();
		for (let batch = 0; batch < 5; batch++) {
			const rows = Array.from({ length: 1000 }, (_, i) => ({ list, name: "=1+1", phone: String(19910000000 + 1000 * batch + i) }));
			outcome(await write("/v1/leads/batch", { rows }));
		}`)
	b.tap("Inbox")
	b.holds("all tasks are counted", `waiting.open === 5000 && $("inbox")`)

	b.tap("Next")
	b.holds("the second page is shown", `$("inboxView").textContent.includes("Page 2") && scrollY < 900`)
	b.run(`scrollTo(0, 900); await new Promise((done) => requestAnimationFrame(() => setTimeout(done)))`)
	b.press("#inbox tr:nth-child(15) td:last-child button")
	b.holds("the task is open", `$("task")`)
	b.run(`history.back()`)
	b.holds("Back keeps the place", `$("inboxView").textContent.includes("Page 2") && scrollY === 900`)

	b.tap("Select this page")
	b.enter(eval[string](b, `ui.t("toDivision")`), township)
	b.look("office-selection")
	b.run(`const plain = fetch;
		fetch = async (url, options) => {
			if (String(url).includes("names=true")) {
				fetch = plain;
				await refreshInbox();
			}
			return plain(url, options);
		}`)
	b.tap("Hand these on")
	b.holds("the selection is handed on, although a refresh has overtaken the act's own read", `$("inboxView").textContent.includes("50 handed on")`)
	b.enter("Place", township)
	b.holds("the township has just those", `$("inbox").tBodies[0].rows.length === 50 && $("inboxView").querySelector(".pager").hidden`)
	b.tap("Select this page", "Take these")
	b.run(`download = (name, text) => { window.saved = text; }`)
	b.tap("Download for visits")
	b.holds("the file has their telephones, and no formula", `saved.split('"=""=1+1""","1991').length === 51`)
	eventually(b.t, "the download is audited", func() bool {
		var found any
		w.get("unicom-display-1", "/v1/audit?limit=1000&by=team-lead", &found)
		return strings.Contains(fmt.Sprint(found), "downloaded a worklist")
	})

	taken := map[string]bool{}
	for _, tab := range b.takeNextTogether(w, page, county, officers) {
		tab.holds("the officer has a task", `$("task")`)
		taken[eval[string](tab, `$("task").querySelector("a[href^=tel]").text`)] = true
	}
	if len(taken) != officers {
		b.t.Errorf("%d officers got %d different tasks", officers, len(taken))
	}
	b.run(`outcome(await write("/v1/lists/" + list + "/withdrawal", { reason: "the end of the test" }))`)
}

// takeNextTogether signs officers in, each in a window, and has all press the button at the same moment.
func (b *browser) takeNextTogether(w *world, page, county string, officers int) (tabs []*browser) {
	for i := range officers {
		tab := b.stranger()
		tab.signIn(w, page, fmt.Sprint("team-", i), "--role", "officer", "--division", county)
		tab.tap("Inbox")
		tab.sees("Take the next")
		tabs = append(tabs, tab)
	}
	at := time.Now().Add(2 * time.Second).UnixMilli()
	for _, tab := range tabs {
		tab.run(`setTimeout(() => %s, %d - Date.now())`, fmt.Sprintf(tapScript, "Take the next", true), at)
	}
	return tabs
}
