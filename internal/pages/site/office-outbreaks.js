// Outbreaks, and the measures of other diseases than COVID-19.
"use strict";

const diseaseName = (d) => d.name[apiLang()];
let diseaseNames = new Map(store.read("diseaseNames", [])); // by id, as last read
const diseaseWord = (id) => diseaseNames.has(id) ? spoken(diseaseNames.get(id)[apiLang()]) : id;

async function readDiseases() {
  const answer = await read("/v1/diseases", null, { limit: 4000 });
  diseaseNames = new Map(answer.diseases.map((d) => [d.id, d.name]));
  store.write("diseaseNames", Array.from(diseaseNames));
  return answer;
}

const whatIfLines = (w) => [
  w.turned.map((t) => ui.el("div", {}, codeTag(t.from, t.from_level), " → ", codeTag(t.to, t.to_level), " ", ui.t("turnedPeople", t.people))),
  (w.unknown || w.turned.length === 0) && ui.notice(w.unknown ? "warn" : "info", "", ui.t(w.unknown ? "turnsUnknown" : w.outbreak ? "nobodyTurns" : "noOutbreakOfIt")),
];
PROPOSED_OUTSIDE.disease = (f) => f.what_if && whatIfLines(f.what_if);
for (const kind of Object.keys(TEXTS.en.outbreakEffects)) {
  PROPOSED_OUTSIDE[kind] = (f) => ui.notice("warn", dotted(diseaseWord(f.disease), placeName(f.scope)), word("outbreakEffects", kind));
}
PROPOSED_OUTSIDE.measure = PROPOSED_OUTSIDE.measure_lift = (f) => ui.el("div", {}, diseaseWord(f.disease));

// heldMeasures are those on a person's code, one form for each cause of a disease.
const heldMeasures = (record) => Array.from(new Map(record.code.reasons.filter((r) => r.cause).map((r) => [r.disease + " " + r.cause, r])).values(), (r) =>
  ui.el("div", { class: "held" }, ui.el("h3", {}, levelTag(r.level), " ", spoken(r.text)), decision({
    label: ui.t("liftMeasure"), fields: { evidence: input("measureEvidence"), approver: approverField() },
    run: (values) => writeToBoth("/v1/measures/lifts", signed({ ...values, person: record.person, disease: r.disease, cause: r.cause })),
  })));

// imposePanel is there while another disease is declared somewhere.
async function imposePanel(record) {
  const { diseases } = await readDiseases().catch(() => ({ diseases: [] }));
  const options = [].concat(...diseases.filter((d) => d.outbreak).map((d) => Object.entries(d.file.measures || {})
    .filter(([cause]) => !/^(positive|retest)$/.test(cause)).map(([cause, m]) => [d.id + " " + cause, dotted(diseaseName(d), diseaseName(m))])));
  return options.length > 0 && ui.panel({ title: ui.t("imposeMeasure") }, decision({
    id: "imposeMeasure", label: ui.t("imposeMeasure"),
    fields: {
      which: input("whichMeasure", { options }), day: input("measureFrom", { type: "date" }),
      evidence: input("measureEvidence"), approver: approverField(),
    },
    run: ({ which, day, ...values }) => writeToBoth("/v1/measures",
      signed({ ...values, person: record.person, disease: which.split(" ")[0], cause: which.split(" ")[1], from: chinaTime(day + "T00:00") })),
  }));
}

const sendOutbreak = (path, { until, ...values }) => writeToBoth("/v1/outbreaks" + path, signed({ ...values, ...until && { until: chinaTime(until) } }));
// proposedEnd is 30 days after an outbreak's end, or after now. It stays a minute short of the 90 days that are allowed.
const proposedEnd = (until) => Math.min((until ? Date.parse(until) : time.now()) + 30 * 86400e3, time.now() + 90 * 86400e3 - 60e3);
const outbreakUntil = (until) => areaMoment("outbreakUntil", proposedEnd(until));

function outbreakPanel(o) {
  const about = { disease: o.disease, division: o.division || PROVINCE }, fields = (more) => ({ reason: input("outbreakReason"), ...more, approver: approverField() });
  return ui.panel({ title: dotted(diseaseName(o), placeName(about.division), word("outbreakStates", o.state)) },
    ui.el("p", {}, o.until ? rowPeriod(o) : ui.t("untilEnded")),
    o.decisions.map((d) => ui.el("p", { class: "hint" }, dotted(ui.when(d.at), word("outbreakStates", d.act), placeName(d.source), d.reason))),
    o.state === "in_force" && may("officer") && inTerritory(about.division) && [
      o.until && decision({ label: ui.t("renewOutbreak"), fields: fields({ until: outbreakUntil(o.until) }), run: (v) => sendOutbreak("/renewals", { ...v, ...about }) }),
      decision({ label: ui.t("endOutbreak"), confirm: ui.t("sure"), fields: fields(), run: (v) => sendOutbreak("/endings", { ...v, ...about }) }),
    ]);
}

views.outbreaks = async () => {
  const [{ outbreaks }, { diseases }] = await Promise.all([read("/v1/outbreaks"), readDiseases()]);
  const options = diseases.map((d) => [d.id, diseaseName(d)]).concat([["covid-19", ui.t("covid")]]);
  return [outbreaks.map(outbreakPanel), may("officer") && [
    ui.panel({ title: ui.t("declareOutbreak"), hint: word("outbreakEffects", "outbreak") }, decision({
      id: "declareOutbreak", label: ui.t("declareOutbreak"), run: (v) => sendOutbreak("", { ...v, division: fullCodeOf(v.division) }),
      fields: {
        disease: input("whichDisease", { options }), division: placeInput("outbreakDivision", { value: me.source.padEnd(6, "0") }),
        until: outbreakUntil(), reason: input("outbreakReason"), approver: approverField(),
      },
    })),
    diseases.some((d) => d.outbreak) && ui.panel({ title: ui.t("underMeasures") }, pagedTable("/v1/measures", { division: me.source.padEnd(6, "0") }, "measures", {
      id: "measures", caption: ui.t("underMeasures"), columns: [
        column("", "who", (m) => personLink(m.person, m.name, m.number)), column("", "whichMeasure", (m) => dotted(diseaseWord(m.disease), word("diseaseCauses", m.cause))),
        column("", "effect", (m) => levelTag(m.level) || ui.t("isExempt")), column("", "period", rowPeriod),
      ],
    })),
  ]];
};
