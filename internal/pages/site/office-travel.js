// In a person's record: their arrivals, what other provinces have stated, and tests entered from reports.
"use strict";

const testOrigin = (t) => t.province && dotted(provinceName(t.province), t.entered && ui.t("fromReport"));

const withEvidence = (label, path, body) => folded(label, decision({
  label: ui.t(label), fields: { evidence: input("reasonWhy"), approver: approverField() }, run: (v) => writeToBoth(path, signed(Object.assign(v, body))),
}));

const travelItem = (title, ...children) => ui.el("div", { class: "held" }, ui.el("h3", {}, title), children);

function heardItems(got, person) {
  const aside = (x) => x.set_aside ? ui.tag("info", ui.t("setAsideHere")) : withEvidence("setAside", "/v1/set-asides", Object.assign(partyOf(person), { id: x.id }));
  return [
    got.arrivals.map((a) => travelItem(dotted(ui.t("arrival"), a.day),
      a.provinces.map((o) => ui.el("p", {}, dotted(provinceName(o.province), word("askStates", o.state), o.as_of && ui.when(o.as_of)))),
      ui.el("p", {}, a.state === "following" ? ui.t("followedUntil", ui.when(a.until)) : ui.t(a.state === "checking" ? "stillChecked" : "followedNoMore")))),
    got.measures.map((m) => travelItem([levelTag(m.level), " ", dotted(provinceName(m.province), reasonWord(m.cause))],
      ui.el("p", {}, rowPeriod(m)), ui.el("p", {}, callLink(nameIn(m.office_name) || m.office, m.telephone)), aside(m))),
    got.tests.map((t) => travelItem(dotted(provinceName(t.province), ui.t("testEvent", word("outcomes", t.outcome)), ui.when(t.sampled_at)), aside(t))),
  ];
}

const hasTripCard = () => doors.list.some((d) => d.subsystem === "places");

// With the trip card, an arrival from any province is a task, so it needs no peer.
const arrivalEntry = (person, peers) => (peers.length > 0 || hasTripCard()) && folded("declareFor", peers.length > 0 && ui.el("p", { class: "hint" }, ui.t("arrivalHint")), decision({
  id: "declareFor", label: ui.t("declareFor"), done: "arrivalDeclared", fields: { from: choiceField("cameFrom", provinceChoices(hasTripCard() ? null : askable(peers))) },
  run: (v) => writeToBoth("/v1/arrivals", Object.assign(partyOf(person), { from: [v.from] })),
}));

const testEntry = (person) => folded("enterTest", ui.el("p", { class: "hint" }, ui.t("enterHint")), decision({
  id: "enterTest", label: ui.t("submitIt"),
  fields: {
    province: choiceField("testedIn", provinceChoices(), "enteredProvince"),
    outcome: choiceField("testOutcome", ["", "negative", "positive"].map((o) => [o, word("outcomes", o)]), "enteredOutcome"),
    pool: input("poolSize", { id: "enteredPool", type: "number", min: 1, max: 20 }),
    sampled_at: momentField("sampledWhen", { id: "enteredSampled" }), reported_at: momentField("reportedWhen", { id: "enteredReported" }),
    evidence: input("whichReport", { id: "enteredReport" }), approver: approverField(),
  },
  run: (v) => writeToBoth("/v1/entered-tests", signed(Object.assign(v, partyOf(person), {
    pool: Number(v.pool), sampled_at: civilMoment(v.sampled_at), reported_at: civilMoment(v.reported_at),
  }))),
}));

// travelPanel reads arrivals only where there are peers, since each reading is audited.
async function travelPanel({ person, entries }) {
  const heard = await read("/v1/peers")
    .then(async ({ peers }) => [peers.length > 0 && heardItems(await read("/v1/arrivals", { person }), person), arrivalEntry(person, peers)])
    .catch((e) => ui.notice("warn", "", e.kind ? ui.t("notRead") : ui.why(e)));
  const entered = entries.filter((e) => e.test && e.test.entered).map(({ at, test }) => travelItem(dotted(testOrigin(test), word("outcomes", test.outcome), ui.when(at)),
    withEvidence("voidEntered", "/v1/entered-tests/voids", { person, tube: test.tube })));
  return ui.panel({ id: "travel", title: ui.t("fromOutside") }, entered, heard, testEntry(person));
}

// PROPOSED_OUTSIDE word, for an approver, all that a proposal of their kind says beyond its evidence.
const enteredFacts = (f) => [[ui.t("testedIn"), provinceName(f.tube.slice(1, 7))], [ui.t("testOutcome"), word("outcomes", f.reason)],
  [ui.t("poolSize"), f.reference.slice(2)], [ui.t("sampledWhen"), ui.when(f.from)], [ui.t("reportedWhen"), ui.when(f.until)]];
const PROPOSED_OUTSIDE = {
  entered_test: (f) => ui.facts(enteredFacts(f)),
  entered_test_void: (f) => ui.facts(enteredFacts(f)),
  supplier: (f) => ui.facts([[ui.t("takenBy"), placeName(f.source)]]),
  set_aside: (f) => ui.facts([[ui.t("statedBy"), provinceName(f.scope)]]),
  peer_trust: (f) => ui.notice("warn", provinceName(f.scope), ui.t("trustMeans")),
  peer_distrust: (f) => ui.notice("warn", provinceName(f.scope), ui.t("distrustMeans")),
};
