//go:build system

package systemtest

import (
	"strings"
	"time"
)

// phone shows a code while its process dies, the network is cut, and its colour changes.
func (b *browser) phone(w *world) {
	known := w.green()
	b.open(w.url("unicom-display-1") + "/")
	b.holds("the form is there", `!document.getElementById("ask").hidden`)
	b.look("phone-form")
	b.ask(known, w.slip(known))
	b.holds("the code is green", live+` === "green" && !document.getElementById("picture").hidden`)
	b.look("phone-green")
	b.holds("a new phone has asked for appeals", `appeals.person === current().person && !store.read("people")[at].appealed`)
	b.holds("and does not the next morning", `(appeals = { person: "", list: [] }, readAppeals(current()).then(() => !appeals.person))`)
	var verdict struct{ Valid bool }
	if w.post("mobile-display-1", "/v1/verify", map[string]string{"token": b.scanned()}, &verdict); !verdict.Valid {
		b.t.Error("the code on the screen does not count at the other carrier")
	}

	b.opensWithOneRequest()
	b.holdPhone()
	b.sees("Green", "Negative, 24 h", "Your test is valid until")
	b.holds("the hours since the test are shown", `$("hours").textContent === "0"`)
	b.tapInView("Testing code")
	b.sees("Only for the staff")
	b.home()
	b.tapInView("Tests")
	b.sees("Single test", "Negative", "Reported")
	b.look("phone-tests")
	b.phoneCopy()
	b.goTo("Me")
	b.sees("Print a card", "Name and telephone")
	b.look("phone-me")
	b.home()
	b.holds("the paper card is drawn", `$("paperqr").src`)
	card := b.readQR(`$("paperqr").src`)
	until, err := time.Parse("20060102", strings.TrimPrefix(card, w.person(known)+"-"))
	if days := time.Until(until).Hours() / 24; err != nil || days < 363 || days > 367 {
		b.t.Errorf("the paper card says %q, which is not its person and a year from now", card)
	}
	b.holds("a working code has no open application under it", `!document.body.innerText.includes("Apply")`)
	b.holds("an overloaded province is asked no sooner than it says", `pace(Object.assign({}, current().last.answer, { refresh_after_s: 120 })) >= 120e3`)

	// Nobody knows this person: no colour, and no picture to pass a gate with.
	b.goTo("Add family")
	nobody := newResident()
	b.ask(nobody, w.slip(nobody))
	b.holds("an invented number has no colour", `document.body.dataset.colour === "unknown" && document.getElementById("picture").hidden`)
	b.look("phone-unknown")
	b.holdPhone()
	b.tapInView("…" + known.number[14:])
	b.sees("Green")
	b.tapInView("…" + nobody.number[14:])
	b.goTo("Me", "Remove from this phone", "Remove")
	b.holds("one person is left", `people.length === 1`)
	b.goTo("Add family")
	erased := newResident()
	b.ask(erased, w.slip(erased))
	b.holds("a second person has an answer", `people.length === 2 && current().last`)
	eval[bool](b, `(() => {
		const json = Response.prototype.json, who = current().person;
		Response.prototype.json = function () {
			return json.call(this).then((a) => a.person === who ? Object.assign(a, { erased_until: new Date(time.now() + 5e3).toISOString() }) : a);
		};
		return refresh().then(() => true);
	})()`)
	b.holds("an erased person leaves the phone", `people.length === 1 && Object.keys(session.read().passes).length <= 1`)

	// The door that the page came from dies: another one answers.
	b.holds("a code for a day is kept", `JSON.parse(localStorage.people)[0].offline`)
	b.phoneAsks()
	b.holds("the page can be opened without a network", `navigator.serviceWorker.controller && caches.match("/")`)
	b.opensWhatRelease03Stored()
	w.must("kill", "unicom-display-1", "--hold")
	eval[bool](b, `localStorage.probe = JSON.stringify(JSON.parse(localStorage.people)[0].last.at); true`)
	b.reload()
	b.holds("another door answers", live+` === "green" && JSON.parse(localStorage.people)[0].last.at > Number(localStorage.probe)`)

	b.offline(true)
	b.reload()
	b.holds("the saved code shows, and does not look live", `document.body.dataset.fresh === "false" && !document.getElementById("picture").hidden && document.getElementById("state").textContent`)
	b.look("phone-offline")
	b.holds("a week after a closing the phone deletes its data, if its owner agrees", `(async () => {
		const clear = Storage.prototype.clear, asks = confirm, wiped = [];
		Storage.prototype.clear = () => { throw new Error("wiped"); };
		for (const days of [6, 8, 9, 0]) {
			window.confirm = () => days !== 9;
			store.set("closes", days ? new Date(time.now() - days * 864e5).toUTCString() : null);
			await doors.learn().catch(() => wiped.push(days));
		}
		Storage.prototype.clear = clear;
		window.confirm = asks;
		return String(wiped) === "8";
	})()`)
	b.offline(false)
	b.holds("the code is live again", live+` === "green"`)
	w.release()

	// Somebody else's decision shows without a reload.
	w.restrict("mobile-display-1", known)
	b.holds("the code is red", `refresh().then(() => `+live+` === "red")`)
	b.holds("a green that was asked for earlier does not replace it", `(async () => {
		const asks = ask, green = JSON.stringify(Object.assign({}, current().last.answer, { colour: "green" }));
		let arrive;
		ask = () => new Promise((done) => { arrive = () => done(new Response(green)); });
		const earlier = refresh();
		ask = asks;
		await refresh();
		arrive();
		await earlier;
		return document.body.dataset.colour === "red";
	})()`)
	b.holds("nor does a copy from before a positive test", `(async () => {
		const asks = ask, saved = current().last.answer, data = Object.assign({}, saved.data, { source: "last_known", older_than_seen: true });
		current().last.answer = Object.assign({}, saved, { nucleic: { status: "positive" } });
		ask = async () => new Response(JSON.stringify(Object.assign({}, saved, { colour: "green", data })));
		const older = refresh();
		ask = asks;
		await older;
		const kept = document.body.dataset.colour === "red";
		await refresh();
		return kept;
	})()`)
	b.holds("nor a yellow without data the place of a positive pool", `isOutdated({ colour: "yellow", reasons: [], data: { source: "none", older_than_seen: true } },
		{ at: 0, answer: { colour: "yellow", reasons: [], nucleic: { status: "pool_positive_retest" } } })`)
	b.holds("why and whom to call come first", `!$("restriction").hidden && $("reasons").children.length && $("calls").querySelector("a[href='tel:120']")`)
	b.holds("the next step is the server's", `$("todo").firstChild.textContent === current().last.answer.next_steps[0].text`)
	b.goTo("Ask for help")
	b.enter("Details and address", "insulin")
	b.tap("Send")
	b.holds("the request is shown", `readHelp(current()).then(() => $("helpList").children.length === 1)`)
	b.holds("it is called received", `!$("helpSend").disabled && $("helpForm").querySelector(".answer").textContent === T().received`)
	b.holds("the emptied form is not sent", `($("helpSend").click(), !$("helpSend").disabled && $("helpForm").querySelector(".answer").textContent === T().receivedBefore)`)
	b.glance("phone-help")
	b.goTo("Declare health")
	b.holds("what got no answer is not called unsent, also at the next press", withAnswers+`([], async (answers) => {
		const press = submitWith($("declareSend"), () => ({ path: "/mock", body: {} })), said = () => press().then(() => $("declareForm").querySelector(".answer").textContent);
		const lost = await said();
		answers.push([429, {}]);
		return lost === T().unanswered && await said() === lost;
	})`)
	b.goTo("Me", "Who looked at me")
	b.holds("the officer is among those who looked", `$("looks").querySelector("li")`)
	b.glance("phone-looks")
	b.holds("older entries are offered, until there are none", `(async () => {
		const asks = ask, entry = (by) => ({ at: "2022-09-05T04:00:00Z", by, roles: ["officer"], did: "GET /v1/code" }), older = $("looks").querySelector("button");
		ask = async (path, options) => !path.startsWith("/v1/audit") ? asks(path, options) :
			new Response(JSON.stringify(path.includes("to=") ? { entries: [entry("older")] } : { entries: [entry("newer")], next: "2022-09-05T04:00:00Z" }));
		await screens.looks();
		const offered = !older.hidden && older.textContent === T().olderLooks;
		await older.onclick();
		ask = asks;
		return offered && older.hidden && /newer.*older/.test($("looks").querySelector("ol").textContent);
	})()`)
	b.holds("what another device did in the person's name is shown, with who let it in", `(async () => {
		const asks = ask, person = current().person, at = "2022-09-05T04:00:00Z";
		const entry = (by) => ({ at, by, roles: ["citizen"], did: "POST /v1/declarations", why: "declared on a device that a slip of wang signed in" });
		const entries = [entry(claimsOf(session.read().passes[person]).name), entry(person + ".f_other"), { at, by: "li", roles: ["officer"], did: "POST /v1/slips" }];
		ask = async (path, options) => path.startsWith("/v1/audit") ? new Response(JSON.stringify({ entries })) : asks(path, options);
		await screens.looks();
		ask = asks;
		const rows = Array.from($("looks").querySelectorAll("li"), (row) => row.textContent);
		return rows.length === 2 && rows[0].includes("wang") && rows[0].endsWith(T().deeds.declared) && rows[1].endsWith(T().lookedAt);
	})()`)
	b.holds("a second withdrawal is not called received", withAnswers+`([[200, {}], [422, { code: "once_a_day" }]], async () => {
		const press = submitWith($("undeclare"), () => ({ path: "/mock", body: {} }));
		await press();
		await press();
		return $("declareForm").querySelector(".answer").textContent === T().refusals.once_a_day;
	})`)
	b.goTo("Me")
	b.holds("nothing is offered for a ward that would be refused", `(() => {
		const held = session.read(), p = current();
		session.keep({ owner: held.owner, person: "p_ward", pass: held.passes[p.person] }, held.secret);
		const offered = () => /Who looked|Name and telephone/.test($("screen").textContent);
		renderPhone({ person: "p_ward", name: "W", applied: false, last: p.last });
		const hidden = !offered();
		store.write("session", held);
		show();
		return hidden && offered();
	})()`)
	b.holds("a ward's code goes when the consent has ended", `(async () => {
		const asks = ask, own = current(), ward = { person: "p_ward", last: own.last };
		at = people.push(ward) - 1;
		ask = (path, options) => path.includes("p_ward") ? Promise.reject(trouble("refused", { code: "scope_forbidden" })) : asks(path, options);
		await refresh();
		ask = asks;
		const told = $("fault").textContent === T().memberGone("");
		notice = null;
		return told && !people.includes(ward) && current() === own;
	})()`)
	b.goTo("Declare health", "Contact with a case", "Send")
	b.holds("the declaration counts", `refresh().then(() => !$("undeclare").hidden)`)
	b.look("phone-declare")
	b.home()
	b.look("phone-red")
	b.goTo("Reasons")
	b.sees("Close contact")
	b.glance("phone-reasons")
	b.phoneConsents()
	b.phoneAppeals(w)
	b.phoneAppealsOneContact(w)
}

func (b *browser) phoneCopy() {
	b.goTo("Me", "A copy of my data", "Show my data")
	b.run(`const create = URL.createObjectURL;
		window.saved = [];
		URL.createObjectURL = (file) => (saved.push(file), create(file));
		HTMLAnchorElement.prototype.click = () => {}`)
	b.tap("Save as JSON", "Save as text")
	b.holds("the copy has the test and the sign-in, and says whether it is whole", `saved[0].text().then(JSON.parse).then((copy) =>
		["tests", "sessions", "audit"].every((part) => copy.documents[0][part]) && copy.whole !== $("copyAnswer").textContent.includes("incomplete"))`)
	b.holds("the text is readable", `saved[1].text().then((text) => text.includes("Result: negative"))`)
	b.glance("phone-copy")
}

func (b *browser) phoneConsents() {
	b.goTo("Me", "My consents")
	b.holds("the consents are loaded when they are opened", `$("consentList").textContent === T().noRecords`)
	eval[bool](b, `$("consentHolder").value = "nobody"; $("consentSend").click(); true`)
	b.holds("one to nobody is not called given", `$("consentAnswer").textContent === T().consentCodes.holder_unknown && $("consentList").querySelector("button")`)
	b.holds("nor listed as valid", `$("consentList").textContent.includes(T().noHolder) && !$("consentList").textContent.includes(T().paperUntil(""))`)
	b.look("phone-consents")
	eval[bool](b, `$("consentList").querySelector("button").click(); $("consentList").querySelector("button").click(); true`)
	b.holds("it is ended", `$("consentList").textContent === T().noRecords`)
}

// withCodes runs a script in a phone whose province repeats its last answer. look(changes) refreshes with
// the answer changed so, and returns the queries that were sent. The phone is put back afterwards.
const withCodes = `(async (script) => {
	const asks = ask, p = current(), before = { last: p.last, offline: p.offline };
	const look = async (changes) => {
		const sent = [];
		ask = async (path, options) => {
			if (!path.startsWith("/v1/opening?")) return asks(path, options);
			const query = new URLSearchParams(path.split("?")[1]), at = (ms) => new Date(time.now() + ms).toISOString();
			const day = { offline_token: query.has("offline") ? "" : "QM2:A", offline_secret: "S", offline_expires_at: at(86400e3) };
			sent.push(query);
			return { headers: new Headers(), json: async () => Object.assign({}, before.last.answer, { token_expires_at: at(60e3) }, day, changes) };
		};
		await refresh();
		await new Promise((done) => setTimeout(done)); // the answer to a second request has been taken
		return sent;
	};
	try { return await script(p, look); } finally { ask = asks; Object.assign(p, before); await refresh(); }
})`

// phoneAsks counts what a green phone asks for, and when.
func (b *browser) phoneAsks() {
	b.holds("a new offline token takes no second request, and its tag is sent back", withCodes+`(async (p, look) => {
		const morning = await look({ offline_token: "QM2:B", offline_tag: "b" }), next = await look({});
		return morning.length === 1 && next.length === 1 && next[0].get("offline") === "b" && p.offline.token === "QM2:B";
	})`)
	b.holds("a phone without a code for the day gets it with the answer that tells it to wait", withCodes+`(async (p, look) => {
		p.offline = null;
		const sent = await look({ refresh_after_s: 120 });
		return sent.length === 1 && !sent[0].has("seen") && p.offline && notBefore > 0;
	})`)
	b.holds("one that gets none asks before it goes grey", withCodes+`(async (p, look) => {
		p.offline = null;
		await look({ refresh_after_s: 120, offline_token: "" });
		return notBefore === 0 && pace(p.last.answer) < 60e3;
	})`)
	b.holds("an answer without data replaces no offline token", withCodes+`(async (p, look) => {
		const kept = p.offline;
		await look({ colour: "yellow", data: { source: "none" }, offline_token: "QM2:B" });
		return kept.colour === "green" && p.offline === kept;
	})`)
}

// phoneAppeals appeals against a positive result, where no office has restricted the person.
func (b *browser) phoneAppeals(w *world) {
	var receipt any
	d, now := newResident(), time.Now().UTC().Format(time.RFC3339)
	w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": "PHONE-POSITIVE", "pool": 1, "site": "gy-001", "sampled_at": now, "document": d.json()}, &receipt)
	w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": "PHONE-POSITIVE", "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, &receipt)
	b.goTo("Appeal")
	b.enter("Say why", "of the person before")
	b.goTo("Add family")
	b.ask(d, w.slip(d))
	b.holds("a positive can be appealed against", `people.length === 2 && refresh().then(() => canAppeal(current()) && !$("appealtext").value)`)
	b.holds("so can a doubtful result", `["inconclusive_retest", "results_conflict"].every((code) => appealable({ last: { answer: { reasons: [{ code }] } } })[0] === "test")`)
	b.goTo("Appeal")
	b.enter("Say why", "I was not tested")
	b.tap("Urgent (if life is at risk, call 120)", "Send the appeal")
	b.holds("the appeal waits for its answer", `refresh().then(() => $("appealform").hidden && $("appealed").children.length === 1 &&
		appeals.list[0].urgent && appeals.list[0].against[0].tube === "PHONE-POSITIVE")`)
	b.holds("one office's acceptance hides no other's refusal", `["open", "accepted"].every((state) => {
		const held = appeals, answer = (state, division, hours) => ({ ...held.list[0], state, division, answered_at: new Date(time.now() - hours * 3600e3).toISOString() });
		appeals = { person: held.person, list: [answer("refused", "520102", 2), answer(state, "520103", 1), answer("accepted", "520102", 200)] };
		showAppeal(current());
		appeals = held;
		return $("appealed").children.length === 2 && $("appealed").lastChild.textContent.includes(placeOf("520102") + " · " + T().appealStates.refused);
	})`)
	b.holds("each office in charge is named once", `(() => {
		const reasons = ["520102", "520103", "520102"].map((source) => ({ code: "close_contact", level: "red", source }));
		showAppeal({ person: current().person, last: { answer: { reasons } } });
		return ["520102", "520103"].every((county) => $("inCharge").textContent.split(placeOf(county)).length === 2);
	})()`)
	b.holds("what came after it can be appealed against", `[["positive", "2022-03-02T00:00:00Z"], ["close_contact", "2022-03-02T00:00:00Z"], ["close_contact", "2022-03-01T00:00:00Z"]].map(([code, since]) => {
		const held = appeals, first = { kind: "restriction", reason: "close_contact", source: "520103", from: "2022-03-01T00:00:00Z" };
		appeals = { person: held.person, list: held.list.map((a) => Object.assign({}, a, { against: a.against.concat(first) })) };
		showAppeal({ person: held.person, last: { answer: { reasons: [{ code, since, level: "red", source: code === "positive" ? undefined : "520103" }] } } });
		appeals = held;
		return $("appealform").hidden;
	}).join() === "false,false,true"`)
	if !eval[bool](b, `{
		const p = current(), last = p.last;
		appeals = { person: "", list: [] };
		p.last = { answer: { reasons: [] } };
		const reading = readAppeals(p);
		p.last = last;
		reading.then(() => appeals.list.length === 1 && Boolean(store.read("people")[at].appealed));
	}`) {
		b.t.Error("a page that is opened anew on a green code does not ask what became of the appeal")
	}

	if !eval[bool](b, `{
		const p = current(), kept = localStorage.people;
		localStorage.people = '[{"person":"' + p.person + '","tail":"002X","name":"","appealed":true,"last":{"answer":{"reasons":[]},"at":1}}]';
		const [stored] = store.read("people"), asks = ask;
		localStorage.people = kept;
		let asked = "";
		ask = async (path) => (asked = path, new Response("{}"));
		appeals = { person: "", list: [] };
		readAppeals(stored);
		ask = asks;
		asked.startsWith("/v1/appeals");
	}`) {
		b.t.Error("an appeal that the page of release 0.3 has stored is not asked for")
	}

	second := b.tab()
	second.open(w.url("unicom-display-1") + "/")
	second.holds("a second tab has both people", `people.length === 2 && current().last`)
	second.goTo("Me", "Remove from this phone", "Remove")
	b.holds("who is forgotten there is not brought back", `people.length === 1 && refresh().then(() => store.read("people").length === 1)`)
}

// phoneAppealsOneContact chooses among restrictions of one reason and office, two of which began together.
func (b *browser) phoneAppealsOneContact(w *world) {
	d, now := newResident(), time.Now().UTC().Truncate(time.Second)
	for evidence, ago := range map[string]time.Duration{"Zhang A": 72 * time.Hour, "Zhang B": 24 * time.Hour, "Zhang C": 24 * time.Hour} {
		w.restrictWith("unicom-display-1", d, map[string]any{"evidence": evidence, "from": now.Add(-ago)})
	}
	b.goTo("Add family")
	b.ask(d, w.slip(d))
	const free = `$("appealWhich").querySelectorAll("input:enabled")`
	b.holds("the code is red", `people.length === 2 && refresh().then(() => `+live+` === "red")`)
	b.goTo("Appeal")
	b.holds("each can be chosen, or all", `refresh().then(() => `+free+`.length === 4)`)
	b.holds("no case is named or stored", `!(document.body.innerHTML + JSON.stringify(localStorage)).includes("Zhang")`)
	for _, left := range []string{"3", "2"} {
		b.run(free + `[1].click(); await refresh(); await readAppeals(current()); $("appealtext").value = "I was away"; $("appealSend").click()`)
		b.holds("the others can still be appealed against", `refresh().then(() => canAppeal(current()) && !$("appealSend").disabled && `+free+`.length === `+left+`)`)
	}
	b.look("phone-appeal")
	var got struct {
		Appeals []struct{ Against []struct{ Evidence string } }
	}
	w.get("unicom-display-1", "/v1/appeals?person="+w.person(d), &got)
	if a := got.Appeals; len(a) != 2 || len(a[0].Against) != 1 || len(a[1].Against) != 1 || a[0].Against[0].Evidence != "Zhang A" {
		b.t.Errorf("the office sees %+v", a)
	}

	var receipt any
	for tube, ago := range map[string]time.Duration{"PHONE-APPEAL-1": 30 * time.Hour, "PHONE-APPEAL-2": 0} {
		at := now.Add(-ago)
		w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 1, "site": "520103-1", "document": d.json(), "sampled_at": at.Add(-time.Hour)}, &receipt)
		w.post("unicom-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": at, "reported_at": at}, &receipt)
	}
	b.holds("each test can be chosen", `(choice = {}, refresh()).then(() => readAppeals(current())).then(() => `+free+`.length === 4)`)
	b.run(free + `[2].click(); $("appealtext").value = "Not my swab"; $("appealSend").click()`)
	b.holds("and is appealed against alone", `readAppeals(current()).then(() => appeals.list.some((a) => a.against.map((t) => t.kind).join() === "test"))`)
}
