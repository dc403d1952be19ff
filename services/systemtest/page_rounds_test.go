//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// roundOfTheDemo has a round called and people excused, and two days later a township's list made
// of the demo's own round. It leaves the clocks ahead.
func (b *browser) roundOfTheDemo(w *world, links demoLinks) {
	const township = "520111004" // the parent's
	b.open(links["office"].url)
	b.view("rounds", "the demo's round is open", `$("rounds").textContent.includes(word("roundStates", "open"))`)
	round := eval[string](b, `$("rounds").querySelector("a").hash.split("/")[1]`)
	if eval[bool](b, `signIn.access = {}; redraw().then(() => $("roundsView").textContent.includes(ui.t("approver")))`) {
		b.t.Error("a view that is opened before the mode of access is known asks for the approver's name")
	}
	b.decide("#callRound", "awaits", "second round", "贵阳市 云岩区，520102016")
	b.glance("office-rounds")
	b.open(links["approver"].url)
	b.review(eval[string](b, `TOWNSHIPS[520102016]`))
	b.decide("#approve", "approved")
	b.open(links["red phone"].url)
	b.holds("a contact is not sent to queue", `refresh().then(() => $("todo").textContent.includes("second round: Follow your own measures"))`)

	child := regexp.MustCompile(`\d{17}[\dX]`).FindString(links["green phone"].hint)
	table := filepath.Join(b.t.TempDir(), "excused.csv")
	if err := os.WriteFile(table, []byte("姓名,证件号码\n王,"+child+"\n"), 0o600); err != nil {
		b.t.Fatal(err)
	}
	proposal := regexp.MustCompile(`q_\w+`).FindString(w.must("round", "excuse", round, "--file", table, "--reason", "ill"))
	if _, err := w.try("round", "missed", round, "--list"); err == nil || !strings.Contains(err.Error(), "the round is open") {
		b.t.Errorf("a list of an open round: %v", err)
	}

	b.open(links["office"].url)
	b.holds("the round is shown", fmt.Sprintf(`(nav.go("rounds", %q), redraw()).then(() => $("excuse"))`, round))
	b.submit("#excuse", `ui.t("nthPerson", 1) + word("refusals", "round_not_owed")`, "", newResident().number, "away")
	b.decide("#endRound", "awaits", "nobody approves this")

	page, _, _ := strings.Cut(links["office"].url, "#")
	b.signIn(w, page, "sun", "--role", "officer", "--division", township)
	w.setClocks(w.processes(), 2)
	list := func() int {
		b.reload()
		b.holds("the list is made", fmt.Sprintf(`nav.current === "lists" && window.pressed ? $("listRows").querySelector("td") :
			!$("listMissed") ? (nav.go("rounds", %q), redraw()) : (window.pressed = true, $("listMissed").click())`, round))
		return eval[int](b, `read("/v1/lists/" + opened.rest).then((l) => l.rows)`)
	}
	before := list()
	id := eval[string](b, `opened.rest`)
	eventually(b.t, "the command goes on with the same list", func() bool {
		out, err := w.try("round", "missed", round, "--division", township, "--list")
		return err == nil && strings.Contains(out, "list "+id)
	})
	w.must("access", "approve", proposal)
	w.equal()
	if _, err := w.try("list", "approve", id, "--rows", fmt.Sprint(before)); err == nil || !strings.Contains(err.Error(), "have arrived for 1 ") {
		b.t.Errorf("the approval of a list with somebody who is excused: %v", err)
	}
	if after := list(); after != before-1 {
		b.t.Errorf("%d people before an excuse, and %d after", before, after)
	}
	w.equal()
	w.must("list", "approve", id, "--rows", fmt.Sprint(before-1))
	b.run(`nav.go("rounds", %q); await redraw()`, round)
	b.press("#nameDue")
	b.holds("the turnout is shown", fmt.Sprintf(`$("round-due").textContent === "%d" && $("round-excused").textContent === "1"`, before-1))
	b.look("office-round")
}
