// Who is restricted now, a page at a time, and freeing many of them together.
"use strict";

function restrictedTable(match) {
  const each = (cell) => (p) => p.restrictions.map((r) => ui.el("div", {}, cell(r)));
  return pagedTable("/v1/restricted", match, "people", { id: "restricted", caption: ui.t("navRestricted"), empty: ui.t("nobodyFits"), columns: [
    column("", "who", (p) => personLink(p.person, p.name, p.number)), column("", "livesIn", (p) => placeName(p.division)),
    column("", "cause", each((r) => [levelTag(r.level), " ", reasonWord(r.reason), testsUnknown(r)])),
    column("", "decidedAt", each((r) => dotted(placeName(r.source), withoutSearchID(r.reference)))), column("", "ends", each((r) => ui.time(r.shortened_to || r.until))),
  ] });
}

// freeing counts first. The count goes with the decision, which is refused if it holds no longer.
function freeing(match) {
  const place = ui.el("div", { id: "freeing" });
  const free = (people) => async (values) => {
    const result = await write("/v1/releases/matching", signed(Object.assign({ match, people, evidence: values.reason }, values)));
    const waits = (result.waiting || []).length > 0, failures = result.failed.slice(0, PAGE_ROWS);
    ui.put(place, ui.el("div", { role: "status" }, ui.notice(failures.length ? "warn" : waits ? "info" : "good",
      waits ? ui.t("awaits") : ui.t("freed", result.released), failures.length > 0 && ui.t("notFreed", result.failed.length),
      failures.map((f) => ui.el("div", {}, personLink(f.person), " ", faultOf(f))))));
  };
  const count = async () => {
    const { people } = await write("/v1/releases/matching", { match });
    ui.put(place, people > 0 && inlineForm({
      label: ui.t("freeThem", people), kind: "danger", confirm: ui.t("sure"),
      fields: { reason: input("releaseWhy"), approver: approverField() }, run: free(people),
    }));
    return { tone: "info", text: people ? ui.t("fits", people) : ui.t("nobodyFits") };
  };
  return ui.panel({ title: ui.t("freeMany"), hint: ui.t("freeHint") }, action("howMany", count, { id: "countFree" }), place);
}

views.restricted = async () => {
  const { lists } = await read("/v1/lists", { state: "in_force", limit: PAGE_ROWS }), found = ui.el("div");
  const choice = (id, label, options) => ui.field({ id, label: ui.t(label), options });
  const fields = {
    whose: choice("freeList", "whose",
      [["", ui.t("livingHere")], ["own", ui.t("allOfOffice")]].concat(lists.map((l) => [l.list, searchIDOf(l.reference) ? listTitle(l) : dotted(l.title, l.reference)]))),
    reason: choice("freeCause", "cause", [["", ui.t("anyCause")]].concat(choices("causes"))),
    place: placeInput("livesIn", { id: "freePlace", required: false }),
  };
  const filter = (v) => {
    const match = { reason: v.reason, division: codeOf(v.place) };
    if (v.whose === "own") match.source = me.source;
    else if (v.whose) match.list = v.whose;
    else match.division = match.division || me.source;
    ui.put(found, ui.el("div", { class: "panel" }, ui.el("p", {}, ui.t("levelsHint")), restrictedTable(match)), may("officer") && freeing(match));
  };
  const form = inlineForm({ id: "free", label: ui.t("filter"), fields, run: filter });
  form.oninput = () => ui.put(found); // nobody is freed under a filter that is no longer the form's
  filter({ whose: "", reason: "", place: "" });
  return [ui.el("div", { class: "panel" }, form), found];
};
