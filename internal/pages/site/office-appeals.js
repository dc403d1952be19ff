// Appeals that wait for an answer. One is answered in its person's record, beside all that is known.
"use strict";

const appealedAgainst = (a) => (a.against || []).map((target) => ui.el("div", {}, target.kind === "restriction" ?
  dotted(reasonWord(target.reason), withoutSearchID(target.evidence), ui.when(target.from)) : [word("appealTargets", target.kind), diseaseWord(target.disease), target.disease && word("diseaseCauses", target.reason), target.tube].join(" ")));

// waitingAnswers are the proposals that answer appeals, by the appeal, among the oldest 500. Without an answer there are none.
async function waitingAnswers() {
  const { proposals } = await read("/v1/approvals", null, { limit: 4000 }).catch(() => ({ proposals: [] }));
  return new Map([].concat(...proposals.map((p) => p.facts.filter((f) => f.appeal).map((f) => [f.appeal, p]))));
}
const answerLink = (p) => link("approvals/display." + p.proposal, ui.t("answerWaits", staff(p.by)));

function appealPanel(a, waiting) {
  const answer = (result, values) => writeToBoth(`/v1/appeals/${a.appeal}/answer`, signed(Object.assign({ person: a.person, outcome: result }, values)));
  const option = (id, label, fields, run) =>
    decision({ id: id + "-" + a.appeal, label: ui.t(label), fields: Object.assign({ reason: input(label + "Why") }, fields), run });
  return ui.el("section", { class: "panel appeal" }, ui.el("h2", {}, ui.t("appealToAnswer")), ui.el("blockquote", {}, a.text),
    ui.facts([
      [ui.t("against"), appealedAgainst(a)], [ui.t("due"), dueCell(a.due, a.late)], [ui.t("answeredBy"), placeName(a.division)],
      a.above && [ui.t("lastWord"), placeName(a.above)], a.declarant && [ui.t("proposedBy"), a.declarant],
    ]),
    waiting ? ui.notice("info", "", answerLink(waiting)) : [
      option("accept", "appealYes", { approver: approverField() }, (v) => answer("accepted", v)),
      option("refuse", "appealNo", {}, (v) => answer("refused", v)),
      option("hand", "handUp", { to: placeInput("toDivision") }, (v) => answer("handed_on", { reason: v.reason, division: codeOf(v.to) })),
    ]);
}

const appealsTable = (waiting) => ui.el("div", { class: "panel" }, pagedTable("/v1/appeals", { division: me.source }, "appeals", {
  id: "appeals", caption: ui.t("navAppeals"), empty: ui.t("noAppeals"),
  columns: [
    column("", "who", (a) => personLink(a.person, a.name, a.number)),
    column("", "against", (a) => [a.urgent && ui.tag("bad", ui.t("urgent")), " ", appealedAgainst(a)]),
    column("", "answeredBy", (a) => [placeName(a.division), " ", a.above && ui.tag("warn", ui.t("otherCounty"))]),
    column("", "proposedAt", (a) => ui.time(a.at)), column("", "due", (a) => dueCell(a.due, a.late)),
    column("", "", (a) => waiting.has(a.appeal) ? answerLink(waiting.get(a.appeal)) : may("officer") && action("readAndAnswer", () => openPerson(a.person))),
  ],
}));

views.appeals = () => waitingAnswers().then(appealsTable);
