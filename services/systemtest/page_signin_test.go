//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"qianma/cluster/access/signin/signintest"
)

// provider gives the province an identity provider until the test ends.
func (w *world) provider() *signintest.Provider {
	w.t.Helper()
	idp, file := signintest.Start(w.t), filepath.Join(w.data, "secrets", "provider.json")
	raw, err := json.Marshal(map[string]any{"issuer": idp.URL, "client": "qianma", "persons": "persons", "staff": map[string]int{"shift_hours": 8, "idle_minutes": 15}})
	if err != nil || os.WriteFile(file, raw, 0o600) != nil {
		w.t.Fatal("the provider's file cannot be written")
	}
	w.t.Cleanup(func() { _ = os.Remove(file) })
	return idp
}

// signInAtProvider presses a page's button for the provider, and returns when the browser is back.
func (b *browser) signInAtProvider(page, button string) {
	b.t.Helper()
	b.open(page)
	b.holds("the provider is offered", fmt.Sprintf(`!$(%q).hidden`, button))
	b.leave(fmt.Sprintf(`$(%q).click()`, button))
}

// staffSignIn takes a gate from its link to its revocation, and an officer through the provider.
func (b *browser) staffSignIn(w *world) {
	origin, card := w.url("unicom-display-1"), w.green()
	says := func(code string) string { return `$("signinFault").textContent === spoken(T().errors.` + code + `)` }
	code, link := w.grant("gate-9", "--role", "gate", "--address", origin)
	b.open(origin + "/gate")
	b.holds("the gate asks to be signed in", signedOut)
	b.look("sign-in")
	eval[bool](b, `$("signinCode").value = "AAAA-AAAA-AAAA-AAAA"; $("signinSend").click(); true`)
	b.holds("a wrong code is refused", says("code_invalid"))
	b.open(origin + "/plain")
	b.open(link)
	b.holds("the link fills the code in, and leaves the address", fmt.Sprintf(`$("signinCode").value === %q && !location.hash`, code))
	// The enrolment is taken, and its answer lost.
	b.leave(`const real = fetch; fetch = (url, o) => real(url, o).then((r) => /enrolments/.test(url) ? Promise.reject(new Error("lost")) : r); $("signinSend").click()`)
	b.holds("the key cannot be read", `browserKeys.inStore("readonly", (keys) => keys.get(signIn.account().key.digest)).then((key) => key.extractable === false)`)
	b.holds("the gate works", fmt.Sprintf(`checkCard(%q).then(() => document.body.dataset.colour === "green")`, card.number))

	w.must("access", "revoke", "gate-9")
	eval[bool](b, fmt.Sprintf(`ready(); window.checked = count.n; checkCard(%q).then(() => true)`, card.number))
	b.holds("a revoked gate says so, and gives no verdict", signedOut+` && count.n === checked && document.body.dataset.colour === "none" && !$("answer").offsetParent`)
	b.look("sign-in-revoked")
	eval[bool](b, fmt.Sprintf(`$("signinCode").value = %q; $("signinSend").click(); true`, code))
	b.holds("a code counts once", says("code_invalid"))
	b.leave(`$("signout").click(); $("signout").click()`)
	b.holds("signing out leaves no account", signedOut+` && !signIn.accounts().length`)

	idp := w.provider()
	idp.Is(signintest.Identity{Subject: "chen", AMR: []string{"mfa"}})
	b.signInAtProvider(origin+"/office", "signinProvider")
	b.holds("somebody without a grant is told so", says("provider_role_forbidden"))
	w.grant("chen", "--role", "officer", "--division", "520103")
	w.grant("chen", "--role", "sre") // newer, and for another page
	b.signInAtProvider(origin+"/office", "signinProvider")
	b.holds("name and county come from the pass", `me.operator === "chen" && me.source === "520103" && $("setup").hidden && $("change").hidden`)
	b.holds("the key renews the pass", `signIn.credential().renew({ subsystem: "nucleic" }).then((pass) => claimsOf(pass).name === "chen")`)
	b.leave(`store.write("office/lastInput", Date.now() - 16 * 60e3); dispatchEvent(new Event("keydown"))`)
	b.holds("an idle office is signed out", signedOut+` && !signIn.accounts().length`)
}

// citizenSignIn follows somebody from a booth's slip to a code, a child, and a second phone that
// shuts the first out. The first has no service worker, as web views have none.
func (b *browser) citizenSignIn(w *world) {
	origin, d := w.url("unicom-display-1"), w.green()
	if _, err := chromedp.Call(b.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: `delete Navigator.prototype.serviceWorker`}); err != nil {
		b.t.Fatal(err)
	}
	b.signInBooth(w, origin, "booth-9")
	eval[bool](b, fmt.Sprintf(`$("slipPart").open = true; $("slipNumber").value = %q; document.querySelector("#slipPart button").click(); true`, d.number))
	b.holds("the booth shows a slip", `$("slipDigits").textContent`)
	b.look("booth-slip")
	slip := eval[string](b, `$("slipDigits").textContent`)
	if link := b.readQR(`$("slipQR").src`); link != origin+"/#slip="+slip+"&person="+w.person(d) {
		b.t.Errorf("the QR code of slip %s says %s", slip, link)
	}

	b.open(origin + "/")
	b.ask(d, "")
	b.holds("a number alone shows nothing", `$("fault").textContent === spoken(T().errors.slip_needed)`)
	b.ask(d, slip)
	b.holds("the code is there", live+` === "green"`)
	b.opensWithOneRequest()
	b.goTo("Me", "Name and telephone")
	b.enter("Number", d.number)
	b.look("phone-apply")
	apply := func(name, masked string) {
		b.t.Helper()
		b.enter("Name", name)
		b.enter("County", "520103")
		b.enter("Township", "520103100")
		b.tap("Send")
		b.holds(name+" has applied", fmt.Sprintf(`refresh().then(() => $("apply").hidden && current().name === %q)`, masked))
	}
	apply("王小明", "王**")
	b.goTo("Add family")
	b.ask(document{kind: "guardian_child", number: d.number + "1"}, "")
	b.holds("a child under the own number needs no slip", `people.length === 2`)
	b.tap("Apply for a code")
	apply("王一", "王*")
	b.holds("an applicant without a test has a code", `refresh().then(() => current().last.answer.known && !$("picture").hidden)`)

	second := browse(b.t)
	second.open(w.url("mobile-display-1") + "/")
	second.ask(d, slip)
	second.holds("a slip counts once", `$("fault").textContent === spoken(T().errors.slip_invalid)`)
	w.provider().Is(signintest.Identity{Subject: "c-1", AMR: []string{"mfa"}, More: map[string]any{"persons": w.person(d)}})
	second.signInAtProvider(w.url("mobile-display-1")+"/", "provider")
	second.holds("the provider leads to a session", live+` === "green" && !signIn.account()`)
	second.goTo("Me", "Signed-in devices")
	second.holds("both phones are listed", `$("deviceList").children.length === 2 && $("deviceList").textContent.includes("booth-9")`)
	second.look("phone-devices")
	eval[bool](second, `{ const out = document.querySelector("#deviceList button"); out.click(); out.click(); } true`)
	second.holds("one is left", `$("deviceList").children.length === 1`)

	b.holds("the lost phone keeps no code, and says why", `refresh().then(() => !people.length && !$("ask").hidden && $("fault").textContent === spoken(T().phoneSignedOut))`)
	b.look("phone-signed-out")

	// A link signs in by itself, as in a mini-program.
	printed := strings.Fields(w.must("access", "slip", d.number, "--address", origin))
	b.open(origin + "/plain")
	b.open(printed[len(printed)-1])
	b.holds("the link shows the code", live+` === "green" && !location.hash`)

	b.goTo("Me", "Remove from this phone", "Remove")
	b.holds("nobody is signed in", `!people.length`)
	var verified struct{ Pass string }
	w.post("unicom-display-1", "/v1/sessions/verified", map[string]any{"document": d.json()}, &verified)
	b.open(origin + "/plain")
	b.open(origin + "/#pass=" + verified.Pass)
	b.holds("a real-name service's link opens a session", live+` === "green" && session.has(current().person) && !signIn.account()`)
}

// daysLater wants a device, an officer and a citizen to be signed in after all passes have ended,
// with the carrier dead at which they signed in.
func (b *browser) daysLater(w *world) {
	origin := w.url("unicom-display-1")
	kept := func(path string) {
		b.holds("the page is kept", fmt.Sprintf(`navigator.serviceWorker.controller && doors.list.length && caches.match(%q)`, path))
	}
	b.signInCitizen(w, origin, w.green())
	kept("/")
	b.signIn(w, origin+"/office", "sun", "--role", "officer", "--division", "520103")
	kept("/office")
	b.signIn(w, origin+"/lab", "lab-9", "--role", "lab", "--unit", "lab-9")
	kept("/lab")
	w.setClocks(w.processes(), 2)
	w.must("kill", "--carrier", "unicom", "--hold")
	const renewed = `claimsOf(%s).begins > Date.now() + 86400e3`
	b.reload()
	b.holds("the lab has a new pass", fmt.Sprintf(renewed, "currentPass()"))
	b.open(origin + "/office")
	b.holds("the officer has a new pass", fmt.Sprintf(renewed, "currentPass()"))
	b.open(origin + "/")
	b.holds("the citizen has a new pass and a code", `ask("/v1/code?person=" + current().person, { person: current().person }).then(() => refresh()).then(() => !fault && `+fmt.Sprintf(renewed, "session.read().passes[current().person]")+`)`)
}
