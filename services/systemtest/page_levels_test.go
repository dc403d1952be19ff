//go:build system

package systemtest

// nameLevels checks that a risk level is not worded as the colour of a code.
func (b *browser) nameLevels() {
	b.holds("a level is no colour", `/黄级|Yellow level/.test(levelTag("yellow").textContent)`)
	b.holds("an effect names the state as the phone does", `/Green, under management/.test(
		ui.el("div", {}, proposedEffect({ colour_from: "red", level_from: "red", colour_to: "green", level_to: "yellow" })).textContent)`)
	b.holds("a row says how to keep what it replaces", `ui.el("div", {}, proposedEffect({ replaces_other: true })).textContent === ui.t("replacesOther")`)
}
