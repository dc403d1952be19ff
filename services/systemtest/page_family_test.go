//go:build system

package systemtest

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// family wants a phone to say what is so about its people, and to lose none of them. Each part has a phone of its own.
func (b *browser) family(w *world) {
	for _, part := range []struct {
		name string
		test func(*browser, *world, document)
	}{
		{"ward", (*browser).loseWard},
		{"silence", (*browser).signInUnheard},
		{"kind", (*browser).addAfterChild},
		{"link", (*browser).followLinkWhenFull},
		{"remove", (*browser).removeUnheard},
		{"back", (*browser).leaveForm},
		{"appeal", (*browser).writeLongAppeal},
		{"symptoms", (*browser).declareSymptoms},
	} {
		w.run(part.name, func(t *testing.T, w *world) {
			phone, owner := (&browser{t: t, ctx: b.ctx, pictures: b.pictures}).stranger(), w.green()
			phone.holdPhone()
			phone.signInCitizen(w, w.url("unicom-display-1"), owner)
			part.test(phone, w, owner)
		})
	}
}

// says waits for the message above the phone's page.
func (b *browser) says(text string) {
	b.t.Helper()
	b.holds("the phone says "+text, fmt.Sprintf(`$("fault").textContent.includes(%q)`, text))
}

func (b *browser) loseWard(w *world, owner document) {
	ward, own := w.green(), b.tab()
	elsewhere := b.stranger()
	elsewhere.signInCitizen(w, w.url("unicom-display-1"), ward)
	consent := func(path string) {
		elsewhere.run(`await ask(%q + "?ack=replicated&wait=20s", { person: current().person, limit: 60e3, key: newKey(),
			body: { person: current().person, guardian: { person: %q } } })`, path, w.person(owner))
	}
	consent("/v1/consents")
	own.open(w.url("unicom-display-1") + "/")
	own.goTo("Add family")
	own.ask(ward, "")
	own.holds("the ward's code is there", `people.length === 2 && current().last`)
	consent("/v1/consents/end")
	own.holds("the ward's code goes", `refresh().then(() => people.length === 1)`)
	own.says("consent of …" + ward.number[14:] + " has ended")
	own.holds("the owner's code stays", live+` === "green"`)
}

func (b *browser) signInUnheard(_ *world, _ document) {
	b.goTo("Add family")
	b.run(`fetch = () => Promise.reject(new TypeError())`)
	b.ask(newResident(), "0000-0000-0000-0000")
	b.says("Try again")
}

func (b *browser) addAfterChild(w *world, owner document) {
	b.goTo("Add family")
	b.ask(document{kind: "guardian_child", number: owner.number + "1"}, "")
	b.holds("the child is added", `people.length === 2 && current().last`)
	b.goTo("Add family")
	b.sees("A child with one needs a slip, or a guardian's consent")
	next := newResident()
	b.enter("Number", next.number)
	b.enter("The 16 digits", w.slip(next))
	b.tap("Show the code")
	b.holds("the next person is no child", fmt.Sprintf(`current().person === %q`, w.person(next)))
}

func (b *browser) followLinkWhenFull(w *world, owner document) {
	for i := range 4 {
		b.goTo("Add family")
		b.ask(document{kind: "guardian_child", number: fmt.Sprint(owner.number, i+1)}, "")
		b.holds("a child is added", fmt.Sprintf(`people.length === %d && current().last`, i+2))
	}
	kept := fmt.Sprintf(`people.length === 5 && store.read("people").length === 5 && people[0].person === %q`, w.person(owner))
	b.open(w.url("unicom-display-1") + "/?person=" + w.person(newResident()))
	b.holds("a refused link removes nobody", `$("fault").textContent && `+kept)
	b.says("The link's person is not signed in")

	// Another tab, or the page that the link has replaced, saves the family before the refusal arrives.
	b.run(`notice = null; include({ person: %q }); dispatchEvent(new StorageEvent("storage", { key: "people" })); await refresh()`, w.person(newResident()))
	b.says("The link's person is not signed in")
	b.holds("the family is still there", kept)
}

func (b *browser) removeUnheard(*world, document) {
	b.run(`const real = ask, hanging = new Promise((go) => { window.release = go; }); ask = (path, o) => hanging.then(() => real(path, o))`)
	b.goTo("Me", "Remove from this phone", "Remove")
	b.sees("Signing out")
	b.run(`release()`)
	b.holds("nobody is left", `!people.length && !$("ask").hidden`)
}

func (b *browser) leaveForm(*world, document) {
	for _, back := range []string{`history.back()`, `$("back").click()`} {
		b.goTo("Add family")
		b.holds("the form is open", `!$("ask").hidden`)
		b.run("%s", back)
		b.holds(back+" returns to the code", `$("ask").hidden && !history.state && `+live+` === "green"`)
	}
}

func (b *browser) writeLongAppeal(w *world, owner document) {
	w.restrict("unicom-display-1", owner)
	b.holds("the code is red", `refresh().then(() => `+live+` === "red")`)
	if height := eval[float64](b, `$("calls").firstChild.getBoundingClientRect().height`); height < 44 {
		b.t.Errorf("the hotline's link is %v pixels high", height)
	}
	b.goTo("Appeal")
	b.enter("Say why", "   ")
	b.tap("Send the appeal")
	b.holds("spaces are no appeal", `$("appealtext").validity.valueMissing && !$("appealfault").textContent`)
	b.run(`$("appealtext").value = "长".repeat(298); $("appealtext").focus()`)
	b.do(chromedp.KeyEvent("abc"))
	b.sees("This takes 300 characters")
	b.tap("Send the appeal")
	b.holds("the appeal has 300 characters", `refresh().then(() => appeals.list[0].text === "长".repeat(298) + "ab")`)
}

func (b *browser) declareSymptoms(*world, document) {
	b.goTo("Declare health", "Fever", "Send")
	b.holds("the declaration counts", `refresh().then(() => !$("undeclare").hidden)`)
	b.home()
	b.holds("the first step says what to do", `$("todo").firstChild.textContent.includes("fever clinic")`)
}
