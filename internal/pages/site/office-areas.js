// Risk areas: declaring one or a file of them, regrading and lifting, and the national edition.
"use strict";

const areaState = (a) => ui.tag({ in_force: "warn", announced: "info" }[a.state], word("areaStates", a.state));
const areaMoment = (label, at) => input(label, { type: "datetime-local", required: Boolean(at), value: at ? new Date(at + 8 * 3600e3).toISOString().slice(0, 16) : "" });
const chinaTime = (typed) => typed && typed + ":00+08:00";
const gradeField = (value) => input("areaGrade", { options: choices("areaGrades"), value });
const areaFault = (r) => r.code === "row_in_doubt" ? dotted(lang !== "en" && r.subject || r.message, ui.t("areaDoubt")) :
  lang !== "en" && T().refusals[r.code] && !r.subject ? word("refusals", r.code) : faultOf(r);
const areaColumns = () => [column("division", "areasOf", (a) => placeName(a.division || me.source)), column("grade", "areaGrade", (a) => gradeTag(a.grade)), column("from", "period", rowPeriod)];

const proposedArea = (f) => [gradeTag(f.grade), " ", f.scope && placeName(f.scope), f.shape && areaOutline(f.shape, f.reference),
  ui.el("p", { class: "hint" }, ui.t({ area_lift: "liftAreaHint", area_edition: "editionHint" }[f.kind] || "declareAreaHint"))];
for (const kind of ["area", "area_regrade", "area_lift", "area_edition"]) PROPOSED_OUTSIDE[kind] = proposedArea;

function areaDetails(a) {
  const change = (act, values) => writeToBoth(`/v1/areas/${a.area}/${act}`, signed({ revision: a.revision, ...values }));
  return [
    backTo("areas"),
    ui.panel({ id: "oneArea", title: a.words, hint: ui.t("areaResidents", a.area) }, ui.facts([
      [ui.t("progress"), [gradeTag(a.grade), " ", areaState(a)]], [ui.t("areasOf"), placeName(a.division)], [ui.t("period"), rowPeriod(a)], [ui.t("proposedBy"), madeBy("", [a.source])],
    ]), a.shape && areaOutline(a.shape, a.words), ui.el("p", {}, link("lists", ui.t("navLists")))),
    /in_force|announced/.test(a.state) && may("officer") && inTerritory(a.source) && ui.panel({ title: ui.t("changeArea"), hint: ui.t("liftAreaHint") },
      decision({
        id: "regradeArea", label: ui.t("regradeArea"), run: (v) => change("regrade", { ...v, until: chinaTime(v.until) }),
        fields: { grade: gradeField(a.grade), reason: input("reasonWhy"), until: areaMoment("areaUntil", Date.parse(a.until)), approver: approverField() },
      }),
      decision({ id: "liftArea", label: ui.t("liftArea"), confirm: ui.t("sure"), run: (v) => change("lift", v), fields: { reason: input("reasonWhy"), approver: approverField() } })),
  ];
}

const declarePanel = (send) => ui.panel({ title: ui.t("declareArea"), hint: ui.t("declareAreaHint") }, inlineForm({
  id: "declareArea", label: ui.t("declareArea"), kind: "main",
  run: async (v) => outcome(await send("/v1/areas", signed({ ...v, division: codeOf(v.division), from: chinaTime(v.from), until: chinaTime(v.until) }))),
  fields: {
    words: input("areaWords", { maxlength: 500 }), division: placeInput("areaDivision", { value: /^\d{4}00$/.test(me.source) ? "" : me.source }), grade: gradeField("high"),
    from: areaMoment("areaFrom", time.now()), until: areaMoment("areaUntil", time.now() + 7 * 86400e3), approver: approverField(),
  },
}));

const sendAreasForm = (run, confirm) => decision({ id: "sendAreas", label: ui.t("sendAreas"), kind: "main", confirm, run, fields: { approver: approverField() } });

// previewAreas offers to send a file only if all of it would be taken.
async function previewAreas(all, send) {
  const good = all.filter((r) => r.row), body = (more) => ({ rows: good.map((r) => signed({ ...r.row, ...more })) });
  const would = good.length ? await write("/v1/areas/batch?preview=true", body()) : { accepted: 0, duplicate: 0 };
  for (const { row, ...said } of would.rows || []) Object.assign(good[row], said);
  const refused = all.length - would.accepted - would.duplicate;
  const rows = all.filter((r) => r.code).concat(all.filter((r) => !r.code)).map((r) => ({ ...r, ...r.row }));
  return [
    ui.notice(refused ? "bad" : "info", "", ui.t("areasWould", would.accepted, would.duplicate, refused)),
    ui.table({ id: "areaRows", caption: ui.t("areaFile"), rows, size: 20, empty: ui.t("noAreas"), columns: [
      column("line", "areaLine", (r) => dotted(r.sheet, r.line)), column("", "areaWords", (r) => [r.words, r.code && ui.notice("warn", "", areaFault(r))]), ...areaColumns(),
    ] }),
    !refused && would.accepted > 0 && sendAreasForm((values) => send("/v1/areas/batch", body(values))),
  ];
}

async function previewEdition(edition, send) {
  const would = await write("/v1/areas/editions?preview=true", signed(edition)), [said] = would.rows || [], confirm = Boolean(said) && said.code === "edition_shrinks";
  return [
    ui.notice("info", "", ui.t("editionWould", ui.when(edition.published), total(edition.places.map((p) => p.count)), new Set(edition.places.map((p) => p.province + p.city)).size)),
    (said || would.duplicate > 0) && ui.notice("warn", "", said ? refusal(trouble("refused", said)) || faultOf(said) : ui.t("editionHeld")),
    (would.accepted > 0 || confirm) && sendAreasForm((values) => send("/v1/areas/editions", signed({ ...edition, confirm, ...values })), confirm && ui.t("sure")),
  ];
}

function areaFilePanel(send) {
  const preview = ui.el("div"), file = input("areaFile", { id: "areaFile", type: "file" });
  const optional = (label, table) => input(label, { options: [["", ""]].concat(choices(table)), required: false });
  const ignored = input("areaIgnored", { rows: 2, required: false, maxlength: 5000 });
  file.input.onchange = () => { ignored.input.value = ""; }; // the next file's remarks may lift an area
  let edits = 0;
  const run = async ({ datum, grade, division, from, until }) => {
    const mine = edits, query = { datum, grade, division: codeOf(division), from: chinaTime(from), until: chinaTime(until) };
    const sent = new FormData(), texts = ignored.input.value.split("\n").map((line) => line.trim()).filter(Boolean);
    sent.append("columns", JSON.stringify(Object.assign({}, ...texts.map((text) => ({ [text]: "" })))));
    sent.append("file", file.input.files[0], "areas");
    const got = await read("/v1/areas/file", query, { file: sent, form: true });
    const shown = await (got.edition ? previewEdition(got.edition, send) : previewAreas(got.rows || [], send));
    if (mine === edits) ui.put(preview, (got.notes || []).concat(got.omitted ? ui.t("areasOmitted", got.omitted) : []).map((note) => ui.el("p", { class: "hint" }, note)), shown);
  };
  const form = inlineForm({ id: "previewAreas", label: ui.t("previewAreas"), run, fields: {
    file, datum: optional("areaDatum", "areaDatums"), division: placeInput("areaDivision", { required: false }), grade: optional("areaGrade", "areaGrades"), from: areaMoment("areaFrom"), until: areaMoment("areaUntil"),
    ignored,
  } });
  form.onchange = () => { edits++; ui.put(preview); };
  return ui.panel({ title: ui.t("uploadAreas"), hint: ui.t("areaFileHint") }, form, preview);
}

views.areas = async (rest) => {
  const own = () => readAreas({ division: me.source.padEnd(6, "0"), ended: true });
  const [{ areas }, nation] = await Promise.all([own(), read("/v1/areas/cities")]), one = areas.find((a) => a.area === rest);
  if (one) return areaDetails(one);
  const table = ui.table({ id: "areas", caption: ui.t("navAreas"), rows: areas, size: 20, sort: "-from", empty: ui.t("noAreas"), columns: [
    column("words", "areaWords", (a) => link("areas/" + a.area, a.words)), ...areaColumns(), column("state", "progress", areaState),
  ] });
  const send = async (path, body) => {
    const receipt = await writeToBoth(path, body);
    own().then((got) => table.set(got.areas), () => { /* the answer stands */ });
    return receipt;
  };
  return [ui.el("div", { class: "panel" }, table), may("officer") && [declarePanel(send), areaFilePanel(send)],
    ui.panel({ title: ui.t("areaCities") }, areasBasis(nation), ui.table({ id: "areaCities", caption: ui.t("areaCities"), rows: nation.cities, size: 20, empty: ui.t("noAreas"), columns: [
      column("province", "areasOf", (c) => dotted(provinceName(c.province), c.name)), ...choices("areaGrades").map(([grade, label]) => amount(grade, label)),
    ] }))];
};
