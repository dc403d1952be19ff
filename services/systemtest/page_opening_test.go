//go:build system

package systemtest

// apiRequests are the paths that the page has asked since it was opened.
const apiRequests = `performance.getEntriesByType("resource").map((e) => new URL(e.name).pathname).filter((path) => path.includes("/v1/"))`

// opensWithOneRequest opens the phone again after its passes have ended, and counts its requests.
func (b *browser) opensWithOneRequest() {
	b.t.Helper()
	b.holds("the first visit is over", `store.get("doorsVersion") && current().applied !== undefined && !current().appealed`)
	b.run(`const held = session.read(), { person } = current();
		held.passes[person] = "." + btoa(JSON.stringify({ exp: 1, persons: [person] }));
		store.write("session", held)`)
	b.reload()
	b.holds("the code is shown, and the rest has loaded", `window.tendPlaces && `+live)
	b.run(`await refresh()`) // what the opening has set off is older than this request
	if others := eval[[]string](b, apiRequests+`.filter((path) => path !== "/v1/opening")`); len(others) > 0 {
		b.t.Errorf("an opening also asks %v", others)
	}
}

// opensWhatRelease03Stored rewrites the phone's storage in the form of release 0.3, and opens it offline.
func (b *browser) opensWhatRelease03Stored() {
	b.offline(true)
	b.run(`const { person, holder, tail, paper, since, last, offline: { qr, colour, until } } = current();
		const { versions, offline_tag, ...answer } = last.answer, at = new Date(time.now()).toISOString();
		keep = () => {};
		for (const key of ["doorsVersion", "pageVersion"]) store.set(key, null);
		store.write("people", [{
			person, holder, tail, paper, since, name: "", applied: false, named: since, appealed: false,
			last: { answer: { ...answer, token_expires_at: at }, at: last.at },
			offline: { qr, colour, until, test: "negative" + answer.nucleic.sampled_at, old: false },
			diary: [{ at, name: "Inn" }], unsent: [{ at, poster: "x" }], agreed: ["venues"], revision: 0,
		}])`)
	b.reload()
	b.holds("the saved code is shown", `document.body.dataset.colour === "green" && $("qr").src === current().offline.qr`)
	b.offline(false)
	b.holds("the session, the diary and the unsent scan are kept", live+` === "green" &&
		store.read("people").every((p) => p.offline.tag && p.diary.length === 1 && p.unsent.length === 1)`)
}
