// What the lab sees of a file before and after it is sent: its outcomes, the rows that need a
// second look, and those to mend.
"use strict";

const OUTCOME_TONES = { positive: "bad", inconclusive: "warn", invalid: "warn", conflict: "warn" };
const FAULTY_FIELDS = { invalid_tube: "tube", invalid_lab: "lab", invalid_outcome: "outcome", invalid_status: "status", invalid_revision: "revision" };

const outcomeOf = (result) => result.status === "withdrawn" ? "withdrawn" : result.outcome;
const outcomeTag = (outcome) => ui.tag(OUTCOME_TONES[outcome] || "", ui.t("outcomes." + outcome));
const testOf = (result) => result.disease && [testName(result), result.value, result.unit].filter(Boolean).join(" ");
const resultTags = (result) => [outcomeTag(outcomeOf(result)), result.disease && " " + testOf(result), result.status === "corrected" && [" ", ui.tag("info", ui.t("outcomes.corrected"))]];
const fieldName = (field) => spoken(T().fields[field] || field || "");
const placeOf = (r) => ui.t("fileLine", r.line) + (r.sheet ? " · " + r.sheet : "");

// remarkOf words a remark on a result. The province answers a check as it would the report, with "taken".
function remarkOf(remark, sent) {
  if (remark.code === "counted") return ui.t("onlyCounted");
  if (remark.code === "positive_without_swab") return ui.t("nobodyInPositiveTube");
  if (remark.code === "tube_unregistered") return ui.t("nobodyInTube");
  return sent ? faultOf(remark) : ui.t("ifSent") + faultOf(remark).replace(/^已收下，但/, "");
}

const rowTable = (caption) => ui.table({
  caption: () => ui.t(caption), size: 20, tone: (r) => r.result.outcome === "positive" && "bad",
  columns: [
    { key: "line", label: () => ui.t("inFile"), cell: placeOf },
    { key: "tube", label: () => ui.t("tubeCode"), value: (r) => r.result.tube, cell: (r) => ui.el("span", { class: "unbroken" }, r.result.tube) },
    { key: "outcome", label: () => ui.t("outcome"), value: (r) => outcomeOf(r.result), cell: (r) => resultTags(r.result) },
    { label: () => ui.t("fields.tested_at"), cell: (r) => ui.when(r.result.tested_at) },
    { label: () => ui.t("remark"), cell: (r) => r.odd && remarkOf(r.odd, r.sent) },
  ],
});
const oddRows = rowTable("oddRows"), allRows = $("allRows").appendChild(rowTable("allRows"));

function showFile() {
  const taken = file.rows.filter((r) => r.result && !r.code), count = (...outcomes) => taken.filter((r) => outcomes.includes(outcomeOf(r.result))).length;
  const figure = (id, value, tone) => ({ id: "count-" + id, label: ui.t("figure." + id), value, tone: value ? tone : "" });
  const rank = (r) => outcomeOf(r.result) === "positive" || r.odd && r.odd.code === "positive_withdrawn" ? 0 : 1;
  const odd = taken.filter((r) => r.odd && r.odd.code !== "counted" || outcomeOf(r.result) !== "negative" || r.result.status === "corrected");
  const ready = good(), faulty = bad(), hidden = unsettled(), omitted = file.rows.filter((r) => r.omitted), status = said ? said() : { text: "" };
  const dropped = file.rows.filter((r) => r.dropped), leftOut = omitted.length + dropped.length;
  const findings = taken.filter((r) => r.finding).length, counted = taken.filter((r) => r.odd && r.odd.code === "counted").length;
  $("title").textContent = file.name;
  ui.put($("outcomes"), ui.figures([
    figure("positive", count("positive"), "bad"), figure("unclear", count("inconclusive", "invalid"), "warn"), figure("negative", count("negative"), ""),
    count("withdrawn") && figure("withdrawn", count("withdrawn"), "warn"), figure("faulty", faulty.length, "warn"),
    findings && figure("findings", findings, ""), counted && figure("counted", counted, ""),
  ]));
  ui.put($("odd"), odd.length > 0 && [ui.el("h3", {}, ui.t("oddRows")), oddRows.set(odd.sort((a, b) => rank(a) - rank(b) || a.line - b.line))]);
  allRows.set(taken);
  ui.put(ui.set($("sum"), { "data-tone": status.tone === "good" && faulty.length + hidden.length > 0 ? "warn" : status.tone }),
    said && [status.text, " ", ui.t("rowsLeft", file.rows.length, faulty.length, hidden.length, leftOut)]);
  $("send").hidden = !ready.length && !unreported().length;
  $("send").textContent = ui.t("sendResults", ready.length, ready.filter((r) => outcomeOf(r.result) === "positive").length);
  ui.put($("columns"), ui.facts(file.columns.map((c) => [c.name, c.field ? fieldName(c.field) : ui.t("notUsed")])));
  ui.put($("notes"), notesOf(file).map((note) => ui.notice("warn", "", note)));
  $("omitted").hidden = !leftOut;
  $("unsent").textContent = ui.t("omitted", leftOut);
  ui.put($("causes"), dropped.map((r) => ui.el("li", {}, placeOf(r), " · ", r.cells.join(" "), " ", dropButton(r))), byCause(omitted));
  $("unsettled").hidden = !hidden.length;
  $("which").textContent = ui.t("hiddenRows", hidden.length) + hidden.slice(0, SHOWN).map(placeOf).join(", ") + (hidden.length > SHOWN ? " …" : "");
  $("mend").hidden = !faulty.length;
  $("faulty").textContent = ui.t("toMend", faulty.length, Math.min(SHOWN, faulty.length));
  ui.put($("bad"), faulty.slice(0, SHOWN).map(rowToMend));
}

// rowToMend has a field for each cell that counts, and marks the one that the fault names. A Chinese header is its own label.
// Where a row has more cells than the header, any may have slipped, so all are shown.
function rowToMend(r) {
  const surplus = r.cells.map((_, i) => ({ name: ui.t("surplusCell"), surplus: true, i })).filter((c) => file.columns.length && c.i >= file.columns.length && r.cells[c.i].trim());
  const used = file.columns.map((c, i) => ({ name: /\p{Script=Han}/u.test(c.name) || !c.field ? c.name : fieldName(c.field), field: c.field || "", i }))
    .filter((c) => c.field || surplus.length && !TOLD.includes(c.name)).concat(surplus);
  const wrong = r.field || FAULTY_FIELDS[r.code];
  const cells = (used.length ? used : [{ name: "JSON", i: 0 }]).map((c) => {
    const input = ui.el("input", { autocomplete: "off", spellcheck: false, "aria-invalid": Boolean(c.surplus) || c.field === wrong, oninput: () => { r.cells[c.i] = input.value; } });
    input.value = r.cells[c.i] || "";
    return ui.el("label", {}, c.name, input);
  });
  return ui.el("li", {}, ui.el("strong", {}, placeOf(r)), " ", (r.code !== r.held || lang === "en") && faultOf(r), r.held && holdOf(r), ui.el("div", { class: "cells" }, cells), dropButton(r));
}

// holdOf says what keeps a row back from outside it. No mending of its neighbours lifts that: the lab does, row by row.
const holdOf = (r) => ui.el("div", {}, ui.el("p", {}, ui.t("held." + r.held)),
  ui.el("label", {}, ui.el("input", { type: "checkbox", checked: Boolean(r.lifted), onchange: (event) => { r.lifted = event.target.checked; } }), ui.t("liftHold")));

// dropButton leaves a faulty row out, such as a control's, or takes it back among those to mend.
const dropButton = (r) => ui.el("button", { type: "button", class: "quiet", disabled: busy, onclick: () => { r.dropped = !r.dropped; show(); } },
  ui.t(r.dropped ? "mendAfterAll" : "leaveOut"));

// byCause counts rows by their message, an item for each.
function byCause(rows) {
  const causes = new Map();
  for (const r of rows) {
    if (!causes.has(r.message)) causes.set(r.message, []);
    causes.get(r.message).push(r);
  }
  return [...causes.values()].slice(0, SHOWN).map((same) =>
    ui.el("li", {}, ui.t("rowsFrom", same.length, same[0].line), faultOf(Object.assign({}, same[0], { fix: "" }))));
}
