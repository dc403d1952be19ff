// Rule sets: trying a draft on everybody, publishing it, and taking a set back.
"use strict";

const settingWord = (part) => T().causes[part] ? reasonWord(part) : word("settings", { zh: "chinese", en: "english" }[part] || part);
const settingName = (path) => dotted(...path.split(/[./ ]/).map((part) => /^\d{6,12}$/.test(part) ? placeName(part) : settingWord(part)));

// What a new rule set asks of people whom a search has found, unless it says otherwise. `qianma rules publish` adds the same.
const CONTACT_MEASURE = { order: { zh: "做好健康监测", en: "monitor your health" }, hours_apart: 24 };

// Rules are the province's.
const mayChangeRules = () => may("operator") && (!passed.division || wholeProvince());

// trial counts whose colour a draft would change, and offers that same draft for publishing.
async function trial(draft, progress) {
  const ways = {};
  const people = await everyPart("/v1/rule-sets/what-if", {}, { rule_set: draft }, (part, soFar) => {
    for (const w of part.turned) ways[w.from + " " + w.to] = addTo(ways[w.from + " " + w.to] || {}, { [w.division]: w.people });
    progress(soFar);
  });
  const rows = Object.entries(ways).map(([way, places]) => ({ colours: way.split(" "), places, people: total(places) }));
  const from = (typed) => ({ effective_from: new Date(typed ? typed + ":00+08:00" : time.now()).toISOString() });
  return [
    ui.el("p", { id: "turning", role: "status" }, ui.el("strong", {}, ui.t("turns", total(rows.map((r) => r.people)), people))),
    rows.length > 0 && ui.table({ id: "turned", caption: ui.t("whoTurns"), rows, sort: "-people", columns: [
      column("", "effect", (r) => [codeTag(r.colours[0]), " → ", codeTag(r.colours[1])]), amount("people", ui.t("people")),
      column("", "county", (r) => amounts(r.places, placeName)),
    ] }),
    action("saveDraft", () => download("rules-draft.json", JSON.stringify(draft, null, 2), "application/json"), { id: "saveDraft" }),
    mayChangeRules() && decision({
      id: "publish", label: ui.t("publishDraft"), kind: "main",
      fields: { from: input("beginsAt", { type: "datetime-local", required: false }), approver: approverField() },
      run: (v) => writeToBoth("/v1/rule-sets", signed({ rule_set: Object.assign({}, draft, from(v.from)), approver: v.approver })),
    }),
  ];
}

// nextDraft is a copy of the rules in force, as the next version from now on.
function nextDraft(sets) {
  const d = JSON.parse(JSON.stringify(sets.find((s) => s.active).rule_set));
  delete d.takes_back;
  delete d.shorten; // of what was in force before these rules
  d.version = 1 + Math.max(...sets.map((s) => s.rule_set.version));
  d.effective_from = new Date(time.now()).toISOString();
  return d;
}

// gracePanel counts nobody first: it is used during an overload.
function gracePanel(sets) {
  const hours = (label, value, max) => input(label, { type: "number", min: 1, max, value });
  const run = (v) => {
    const draft = nextDraft(sets), until = new Date(Date.parse(draft.effective_from) + v.lasts * 3600e3).toISOString();
    draft.grace = { extra_hours: Number(v.extra), until };
    return writeToBoth("/v1/rule-sets", signed({ rule_set: draft, approver: v.approver }));
  };
  const fields = { extra: hours("graceExtra", 24, 48), lasts: hours("graceLasts", 4, 12), approver: approverField() };
  return ui.panel({ title: ui.t("grace"), hint: ui.t("graceHint") }, decision({ id: "relax", label: ui.t("relax"), fields, run }));
}

function draftPanel(sets) {
  const active = sets.find((s) => s.active).rule_set, tried = ui.el("div");
  const validity = input("validity", { id: "validity", type: "number", min: 1, max: 720, value: active.validity.hours });
  const contactMeasure = { ...CONTACT_MEASURE, ...(active.measures || {}).spacetime };
  const interval = input("testInterval", { type: "number", min: 0, max: 336, value: contactMeasure.hours_apart });
  const rows = Object.entries(active.restrictions).map(([cause, rule]) => {
    const named = (label) => dotted(reasonWord(cause), ui.t(label)), level = ui.el("select", { "aria-label": named("grade") });
    offer(level, choices("levels"), rule.level);
    const days = ui.el("input", { type: "number", min: 0, max: 366, step: "any", required: true, value: rule.hours / 24, "aria-label": named("days") });
    return { cause, level, days };
  });
  const draft = () => {
    const d = nextDraft(sets);
    d.validity.hours = Number(validity.input.value);
    d.measures = { ...d.measures, spacetime: { ...contactMeasure, hours_apart: Number(interval.input.value) } };
    for (const r of rows) Object.assign(d.restrictions[r.cause], { level: r.level.value, hours: Math.round(24 * r.days.value) });
    return d;
  };
  let changes = 0;
  const submit = ui.action({ label: ui.t("whoTurns"), type: "submit", kind: "main" });
  const form = ui.el("form", { id: "whatIf", oninput: () => { changes++; ui.put(tried); } }, validity, interval, ui.table({ id: "rules", caption: ui.t("whatIf"), rows, columns: [
    column("", "cause", (r) => reasonWord(r.cause)), column("", "grade", (r) => r.level), column("", "days", (r) => r.days),
  ] }), submit);
  ui.act(form, async () => {
    const asked = changes, counted = await trial(draft(), (people) => ui.answer(submit.button, "info", ui.t("countedSoFar", people)));
    if (asked === changes) ui.put(tried, counted); // a draft that is no longer the form's is not offered
  }, { why: refusal });
  return ui.panel({ title: ui.t("whatIf"), hint: ui.t("whatIfHint") }, form, tried);
}

function setsPanel(sets) {
  const takeBack = (s) => decision({
    label: ui.t("takeBack"), confirm: ui.t("sure"), fields: { approver: approverField() },
    run: (v) => writeToBoth("/v1/rule-sets/withdrawal", signed({ rule_set: s.ref, effective_from: s.contested ? s.effective_from : undefined, approver: v.approver })),
  });
  const callsOff = (s) => s.state === "past" && sets.some((o) => o.ref === s.rule_set.takes_back && o.effective_from === s.effective_from);
  const standing = (s) => [
    ui.tag({ in_force: "good", scheduled: "warn" }[s.state], callsOff(s) ? ui.t("callsOff") : word("setStates", s.state)), " ",
    s.contested && ui.tag("warn", ui.t("rulesContested")), s.without && ui.notice("warn", "", ui.t("rulesWithout", s.without)),
    s.with && ui.notice("warn", "", ui.t("rulesWith", s.with)), s.revives && ui.notice("bad", "", ui.t("rulesRevive", s.revives)),
  ];
  const changed = (s) => [s.rule_set.takes_back && ui.el("strong", {}, ui.t("takesBack", s.rule_set.takes_back)), proposedEffect({ changes: s.changes })];
  const rows = sets.slice().reverse();
  return ui.panel({ title: ui.t("ruleSets") }, ui.table({ id: "sets", caption: ui.t("ruleSets"), rows, attrs: (s) => ({ "data-state": s.state }), columns: [
    column("", "version", (s) => s.ref), column("", "progress", standing),
    column("", "proposedBy", (s) => s.id && dotted(staff(s.operator), staff(s.approver), ui.when(s.effective_from))),
    column("", "whatChanged", (s) => s.id ? changed(s) : ui.t("builtIn")),
    column("", "", (s) => s.id && mayChangeRules() && ["in_force", "scheduled"].includes(s.state) && takeBack(s)),
  ] }));
}

views.rules = async () => {
  const sets = (await read("/v1/rule-sets", { changes: true })).rule_sets;
  return [setsPanel(sets), may("officer", "operator") && draftPanel(sets), mayChangeRules() && gracePanel(sets)];
};
