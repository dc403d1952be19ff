//go:build system

package systemtest

import (
	"fmt"
	"strings"

	"qianma/display/token"
)

// gate checks codes and cards, with a network and without.
func (b *browser) gate(w *world) {
	known := w.green()
	w.restrict("mobile-display-1", known)
	w.token(known, "red")
	b.signInCitizen(w, w.url("mobile-display-1"), known)
	b.holds("the red code is kept for a day", `JSON.parse(localStorage.people)[0].offline.colour === "red"`)
	b.holds("the phone can stamp it", `Boolean(window.stampedPicture)`)
	kept := b.readQR(`(() => {
		const p = current();
		renderPhone({ ...p, last: { ...p.last, answer: { ...p.last.answer, token_expires_at: null } } });
		return $("qr").src;
	})()`)
	if _, signed := token.CutStamp(kept); signed == kept || !strings.HasPrefix(signed, "QM2:") {
		b.t.Errorf("the kept code has no stamp, or does not say whose it is: %.48s", kept)
	}
	b.signIn(w, w.url("mobile-display-1")+"/gate", "gate-1", "--role", "gate")
	b.holds("the keys are there", `JSON.parse(localStorage.keys || "{}").keys`)
	b.look("gate-ready")
	give := func(text string) { // also the one that was there just before
		eval[bool](b, fmt.Sprintf(`last.text = ""; document.getElementById("text").value = %q; document.querySelector("#ask button[type=submit]").click(); true`, text))
	}
	give(w.token(known, "red"))
	b.holds("a red code is stopped", `document.body.dataset.colour === "red"`)
	b.look("gate-red")
	red := w.token(known, "red")
	give(red[:len(red)-6] + "AAAAAA")
	b.holds("a forged code is refused", `document.body.dataset.colour === "unknown"`)
	b.offline(true)
	give(w.token(known, "red"))
	b.holds("without a network the signature decides", `document.body.dataset.colour === "red" && document.getElementById("state").textContent`)
	b.look("gate-offline")
	give(kept)
	b.holds("the card can be compared", `document.getElementById("more").textContent.indexOf(spoken(T().compareCard)) > 0`)
	give("110101199003070855")
	b.holds("somebody else's card is found out", `document.getElementById("say").textContent === spoken(T().otherCard)`)
	b.look("gate-other-card")
	give(kept) // a card is compared with a code of the last minute
	b.holds("the code is there again", `document.body.dataset.colour === "red"`)
	give(known.number)
	b.holds("the person's own card fits", `document.body.dataset.colour === "red" && document.getElementById("more").textContent.indexOf(spoken(T().sameCard)) > 0`)
	give("110101199003070855")
	b.holds("the next person's card is not compared", `document.body.dataset.colour !== "red" && $("say").textContent !== spoken(T().otherCard)`)
	b.offline(false)
	// Until the gate has heard a server again, a slow lookup gets two verdicts: offline, and then the server's.
	b.holds("the gate notices the network", `fetchKeys().then(() => !line.kind)`)
	eval[bool](b, `window.told = []; window.tells = answered; answered = (kind) => { tells(kind); told.push(document.getElementById("more").textContent); }; true`)
	give(known.number)
	b.holds("a document's number is looked up", `told.length === 1 && document.body.dataset.colour === "red" && !document.getElementById("state").textContent`)

	// An answer that comes late stands for nobody else.
	eval[bool](b, fmt.Sprintf(`window.asks = ask;
		ask = (path, options) => {
			if (!path.startsWith("/v1/verify")) return asks(path, options);
			ask = asks;
			return new Promise((done) => setTimeout(done, 1000)).then(() => asks(path, options));
		};
		last.text = ""; take(%q); take("520101199001011233"); true`, known.number))
	b.holds("the next person is answered last", `told.length === 3 && told[2] === spoken(T().unknownGate)`)

	b.holds("an answer that hangs past the next person's is dropped", fmt.Sprintf(`(async () => {
		let arrive;
		ask = () => new Promise((done) => { arrive = () => done(new Response('{"present": {"colour": "green"}}')); });
		const hanging = check("520101199001011233");
		ask = asks;
		await check(%q);
		arrive();
		await hanging;
		return document.body.dataset.colour === "red";
	})()`, known.number))

	// The venue's rule is judged from the token, which ages on a phone that saved it.
	green := w.green()
	eval[bool](b, `ready = small = () => {}; $("rule").value = "24"; true`)
	fresh := w.token(green, "green")
	b.holds("a token states its test", fmt.Sprintf(`checkOffline(%q, keys.keys).then((a) => a.claims.negative_within_h === 2)`, fresh))
	eval[bool](b, `$("rule").focus(); true`)
	b.handScan(w.person(green))
	b.holds("the code for testing is no card", `$("say").textContent === spoken(T().testingCode)`)
	give(w.person(green) + "-20200101")
	b.holds("a paper card expires", `document.body.dataset.colour === "unknown" && $("say").textContent === spoken(T().paperExpired)`)
	give(eval[string](b, fmt.Sprintf(`cardText(%q, civilDay(time.now() + 86400e3))`, w.person(green))))
	b.holds("a paper card is looked up, and meets the rule", `document.body.dataset.colour === "green" && $("more").textContent.includes(spoken(T().paperCard))`)
	eval[bool](b, `judge({ colour: "green", kind: "offline", negative_within_h: 20, issued_at: time.now() - 5 * 3600e3 }, []); true`)
	b.holds("a test of 25 hours does not", `document.body.dataset.colour === "unknown" && $("say").textContent === spoken(T().testTooOld(24))`)
	b.holds("nor does a card without a network, though it is not on the list", fmt.Sprintf(`(dayList = { as_of: new Date(time.now()).toISOString(), division: "520103",
		key: "k", people: 0, filter: "" }, shown.claims = null, cardOffline("resident", %q)).then(() => $("more").textContent === spoken(T().listNoTest))`, green.number))

	eval[bool](b, `$("kind").value = "passport"; $("kind").onchange(); $("country").focus(); true`)
	b.handScan(known.number)
	b.holds("a scan into the country leaves no earlier verdict", `document.body.dataset.colour === "none" && $("say").textContent === spoken(T().scannedIntoCountry)`)

	// A reader of passports types the two lines at their foot.
	give("P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<")
	b.holds("the second line is asked for", `document.getElementById("say").textContent === spoken(T().halfPassport)`)
	give("L898902C36UTO7408122F1204159ZE184226B<<<<<10")
	b.holds("nobody is known by this passport", `document.getElementById("more").textContent === spoken(T().unknownGate)`)
}
