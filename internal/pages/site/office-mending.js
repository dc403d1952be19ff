// What an officer mends from a person's record: which documents are theirs, and a result or a swab that is wrong.
"use strict";

// documentFields ask for a document of any kind; documentOf reads their values.
function documentFields() {
  const kind = input("documentKind", { options: choices("documentKinds"), onchange: () => { country.hidden = kind.input.value !== "passport"; } });
  const country = Object.assign(input("issuedBy", { required: false, maxlength: 3, placeholder: "KOR" }), { hidden: true });
  return { kind, number: input("documentNumber"), country };
}

const documentName = (d) => dotted(word("documentKinds", d.kind), d.name, d.number) || ui.t("nameless", d.person.slice(-6));

// joinsPanel offers to part what is joined to the record's own document, and to join another.
async function joinsPanel({ person, documents }) {
  const { joins } = documents.length > 1 ? await read("/v1/joins", { person }) : { joins: [] };
  const send = (path, other, v) => writeToBoth(path, signed(Object.assign(partyOf(person), { other, evidence: v.evidence, approver: v.approver })));
  const joined = (d) => ui.el("div", { class: "held" }, ui.el("h3", {}, personLink(d.person, documentName(d))),
    !joins.some((j) => j.other === d.person && !j.parted) ? ui.el("p", {}, ui.t("joinedThrough")) : decision({
      label: word("proposedKinds", "parting"), fields: { evidence: input("partWhy"), approver: approverField() },
      run: (v) => send("/v1/partings", { person: d.person }, v),
    }));
  return ui.panel({ id: "joins", title: ui.t("otherDocuments"), hint: ui.t("joinHint") }, documents.slice(1).map(joined),
    ui.el("div", { class: "held" }, decision({
      id: "join", label: word("proposedKinds", "join"), fields: Object.assign(documentFields(), { evidence: input("joinWhy"), approver: approverField() }),
      run: (v) => send("/v1/joins", { document: documentOf(v.kind, v.number, v.country) }, v),
    })));
}

// A lab may export one result many times. A void that names no time of reporting takes all those copies.
const sameResult = (a, b) => ["lab", "revision", "status", "outcome", "tested_at"].every((key) => a[key] === b[key]);

const heldResult = (tube, { lab, revision, status, outcome, tested_at, reported_at }) => ui.el("div", { class: "held" },
  ui.el("h3", {}, dotted(word("outcomes", outcome), lab)), ui.el("p", {}, ui.t("tubeReport", tube, revision, ui.when(reported_at))),
  decision({
    label: word("proposedKinds", "voided_result"), fields: { reason: input("voidWhy") }, confirm: !signIn.enforced() && ui.t("sure"),
    run: ({ reason }) => writeToBoth("/v1/corrections", { tube, lab, revision, status, outcome, tested_at, reason, operator: me.operator }, "nucleic"),
  }));

// reportsOf leaves out the reports on other people who had the same label at another time. One without swabs may hold anybody.
const reportsOf = (held, people) => !held.uses ? held.results :
  [].concat(...held.uses.filter((use) => !use.members.length || use.members.some((person) => people.includes(person))).map((use) => use.results));

// resultsPanel asks nucleic for a tube's results only when it is pressed: a look is on record.
function resultsPanel(entries) {
  const tests = entries.filter((e) => e.test && e.test.outcome !== "pending"), place = ui.el("div", { id: "reports" });
  const show = async ({ tube }) => {
    ui.put(place);
    await endpointsKnown;
    const held = await read("/v1/tubes/" + encodeURIComponent(tube), null, { subsystem: "nucleic" });
    const results = reportsOf(held, tests.map((e) => e.person)).filter((r) => !r.voided)
      .filter((r, i, all) => all.findIndex((first) => sameResult(first, r)) === i);
    ui.put(place, results.length ? results.map((r) => heldResult(tube, r)) : ui.empty(ui.t("noReports")));
  };
  const options = tests.map((e) => [e.test.tube, dotted(e.test.tube, word("outcomes", e.test.outcome), ui.when(e.at))]);
  return tests.length > 0 && ui.panel({ id: "results", title: ui.t("wrongResult"), hint: ui.t("voidHint") },
    inlineForm({ id: "showReports", label: ui.t("showReports"), fields: { tube: input("takenBackTube", { options }) }, run: show }), place);
}

// swabsPanel voids a swab that is not the person's or, with a document, gives it to whose it is.
function swabsPanel(entries) {
  const tests = entries.filter((e) => e.test);
  const options = tests.map((e, i) => [String(i), dotted(e.test.tube, word("outcomes", e.test.outcome), ui.when(e.at))]);
  const form = (id, kind, more) => decision({
    id, label: word("proposedKinds", kind), confirm: ui.t("sure"),
    fields: Object.assign({ test: input("takenBackTube", { options }) }, more, { reason: input("swabWhy") }),
    run: async (v) => {
      await endpointsKnown;
      const { person, at, test } = tests[v.test], rebind = more && { document: documentOf(v.kind, v.number, v.country), sampled_at: at };
      return writeToBoth("/v1/corrections", Object.assign({ tube: test.tube, rebind, reason: v.reason, operator: me.operator }, partyOf(person)), "nucleic");
    },
  });
  return tests.length > 0 && ui.panel({ id: "swabs", title: ui.t("wrongSwab"), hint: ui.t("swabHint") },
    ui.el("div", { class: "held" }, form("voidSwab", "voided_swab")), ui.el("div", { class: "held" }, form("rebindSwab", "rebound_swab", documentFields())));
}
