//go:build system

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// boothUndo reverses each kind of action against nucleic's own rules. The seeded test of the page, in
// internal/pages/test, has a model of them.
func (b *browser) boothUndo(w *world) {
	const first, second = "UNDO-0001", "UNDO-0002"
	ann, ben, cai := newResident(), newResident(), newResident()
	holds := func(what, code string, people ...document) {
		b.t.Helper()
		var persons []string
		for _, d := range people {
			persons = append(persons, w.person(d))
		}
		slices.Sort(persons)
		b.holds(what, fmt.Sprintf(`%s && everybodyIn(tubeOf(%[2]q)).length === %[3]d && ask("/v1/tubes/%[2]s", { subsystem: "nucleic" }).then((r) => r.json())
			.then((held) => held.members.filter((m) => m.live).map((m) => m.person).sort().join() === %[4]q)`, boothSettled, code, len(people), strings.Join(persons, ",")))
	}
	pressInRow := func(d document, text string) {
		b.t.Helper()
		b.run(`chosen = %q; nav.go("tubes")`, first)
		b.holds(text+" is offered", fmt.Sprintf(`(Array.from(Array.from($("chosen").querySelectorAll("tr")).find((row) => row.textContent.includes(%q))
			.querySelectorAll("button")).find((e) => e.textContent === ui.t(%q)).click(), true)`, "…"+d.number[14:], text))
		b.run(`await inTurn(() => {})`)
	}
	undo := func() {
		b.t.Helper()
		b.run(`$("undo").click(); await inTurn(() => {})`)
	}

	b.signInBooth(w, w.url("unicom-display-1"), "booth-undo")
	b.holds("the booth is at work", `$("setup").hidden && time.base`)
	b.run(`for (const text of [%q, %q, %q, %[3]q, %q]) await take(text)`, first, ann.number, second, ben.number)
	holds("the first tube is finished", first, ann)

	b.offline(true)
	b.holds("the page has noticed", `line.kind === "offline"`)
	pressInRow(ann, "mendRow")
	b.holds("a fix that needs the network ends at once", `said.kind === "bad" && !actions.fixPrompt()`)
	b.run(`await take(%q)`, cai.number)
	b.offline(false)
	holds("the next scan goes into the open tube", second, ben, cai)
	undo()
	holds("and is undone", second, ben)

	pressInRow(ann, "mendRow")
	b.run(`await take(%q)`, cai.number)
	holds("the finished tube is fixed", first, cai)
	b.holds("Undo names the fix", fmt.Sprintf(`[%q, %q, %q].every((word) => $("undo").textContent.includes(word))`, first, ann.number[14:], cai.number[14:]))
	b.look("booth-undo")
	b.reload()
	b.holds("the log has outlived the page", `!$("undo").disabled`)
	undo()
	holds("the fix is undone", first, ann)
	holds("and the open tube is untouched", second, ben)

	b.run(`$("size").value = "1"; $("size").onchange(); await inTurn(() => {})`)
	holds("the open tube is resized", second, ben)
	b.holds("to a single tube", `ask("/v1/tubes/`+second+`", { subsystem: "nucleic" }).then((r) => r.json()).then((held) => held.pool === "1")`)

	b.run(`await actions.sealTubes([tubeOf(%q)])`, first)
	holds("the first tube is sealed", first, ann)
	pressInRow(ann, "removeRow")
	holds("its swab is taken out", first)
	b.look("booth-taken-out")
	pressInRow(ann, "restoreRow")
	holds("and put back", first, ann)

	now := time.Now().UTC().Format(time.RFC3339Nano)
	w.post("unicom-nucleic-1", "/v1/results?ack=replicated&wait=20s", map[string]any{"tube": first, "lab": "lab-1", "outcome": "negative", "tested_at": now, "reported_at": now}, new(any))
	pressInRow(ann, "removeRow")
	b.holds("after a result that waits, and no id is shown", `queue.entries.every((e) => e.state === "both") && !$("faults").textContent.includes(waitingIn("`+first+`")[0].proposal)`)
	undo()
	holds("Undo withdraws it", first, ann)

	b.offline(true)
	b.run(`nav.go("swabs"); $("pool").value = "1"; window.batches = [];
		const real = ask; ask = (path, o) => real(path, o).then((r) => (path.includes("/batch") && batches.push(o.body.rows.length), r))`)
	for i := range 8 {
		b.run(`await take("UNDO-01%02d"); await take(%q)`, i, newResident().number)
	}
	b.holds("all rows are due", `queue.entries.every(isPastUndo) && !pace.expectsScan()`)
	b.offline(false)
	b.holds("a backlog of tubes is one batch", boothSettled+` && batches[0] === 8`)
	b.holds("which is on the site's list", `ask("/v1/sites/" + place.site + "/tubes", { subsystem: "nucleic" }).then((r) => r.json())
		.then((page) => page.tubes.filter((t) => t.tube.startsWith("UNDO-01")).length === 8)`)
}
