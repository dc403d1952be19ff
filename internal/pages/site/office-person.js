// One person's record: the colour with its reasons, what can be decided, and all that happened.
"use strict";

let shownPerson = ""; // kept here, since the address goes into the browser's history
let typedFor = {};    // {person, document} of the last search

// partyOf names a person in a decision, by the document if it was typed: a pseudonym tells neither the
// county of somebody who has not applied, nor an approver the number.
const partyOf = (person) => person === typedFor.person ? { document: typedFor.document } : { person };

// hideSlip: a slip's digits sign their person in, so they never stand under another's record.
function hideSlip() {
  if ($("slipPart")) $("slipPart").open = false;
}

function openPerson(person) {
  hideSlip();
  shownPerson = person;
  $("number").value = "";
  ui.put($("personView"), ui.empty(ui.t("loading")));
  nav.go("person");
}

function documentOf(kind, number, country) {
  const typed = { kind: kindOf(kind, number), number: number.trim() };
  if (kind === "passport") typed.country = country.trim().toUpperCase();
  return (readPassport(number) || {}).document || typed;
}

// find takes the last person off the screen first: a refusal never stands above another's record.
// A number that was typed meanwhile is looked up in its turn.
async function find() {
  const typed = () => [$("documentKind").value, $("number").value, $("issuedBy").value], asked = typed();
  hideSlip();
  shownPerson = "";
  await redraw();
  const body = { document: documentOf(...asked) }, found = await read("/v1/persons/resolve", null, { body });
  const stands = () => typed().join() === asked.join();
  if (stands()) {
    shownPerson = found.person;
    typedFor = Object.assign({ person: found.person }, body);
    await redraw();
  }
  if (!stands()) return $("number").value && find();
  return found.doubtful && { tone: "warn", text: ui.t("doubtfulNumber") };
}

const OUTCOME_TONES = { positive: "bad", negative: "good", conflict: "warn", inconclusive: "warn", invalid: "warn" };

// EVENTS make an event of the time line from each kind of entry.
const EVENTS = {
  test: (t) => ({
    title: ui.t("testEvent", t.outcome === "positive" && !isSingle(t) ? word("taskKinds", "pool") : word("outcomes", t.outcome)),
    tone: OUTCOME_TONES[t.outcome],
    text: dotted(testOrigin(t) || t.tube, ui.t(isSingle(t) ? "single" : "pooled"), t.discharged && ui.t("discharged")),
  }),
  dose: (d) => ({ title: ui.t("doseEvent", d.dose), text: d.product, site: d.site, tone: "info", day: true }),
  declaration: (d) => ({
    title: ui.t("declarationEvent"), tone: d.symptoms || d.contact ? "warn" : "",
    text: dotted(d.symptoms && reasonWord("declared_symptoms"), d.contact && reasonWord("declared_contact")) || ui.t("declaredWell"),
  }),
  restriction: (r) => ({
    title: dotted(reasonWord(r.reason), word("listStates", r.state)), tone: r.state === "in_force" ? "bad" : "",
    text: dotted(placeName(r.source), withoutSearchID(r.evidence), r.released_at ? ui.t("releasedAt", ui.when(r.released_at)) : ui.t("endsAt", ui.when(r.shortened_to || r.until))),
  }),
  result: (r) => ({ title: dotted(r.name, word("outcomes", r.outcome)), text: dotted(r.tube, r.value) }),
  measure: (m) => ({ title: dotted(proposedKind(m), diseaseWord(m.disease)), text: dotted(placeName(m.source), rowWhy(m)) }),
  appeal: (a) => ({ title: dotted(ui.t("navAppeals"), word("appealOutcomes", a.state)), text: dotted(a.text, a.reason), tone: "info" }),
};

const isSingle = (test) => test.tube_pool === "1";

// underDocument says, in the record of joined documents, which of them an entry is held under.
const underDocument = (entry, record) => record.documents.length > 1 &&
  ui.t(entry.person === record.person ? "underOwn" : "underJoined", documentName(record.documents.find((d) => d.person === entry.person)));

const heldUnder = (entry, record) => record.documents.length > 1 && (entry.person === record.person ?
  ui.el("p", {}, underDocument(entry, record)) : ui.notice("warn", underDocument(entry, record), ui.t("partIfWrong")));

// A release names the document that was looked up, so that it frees a joined one only while the join stands.
const heldRestriction = ({ person, restriction: r }, record) => ui.el("div", { class: "held" },
  ui.el("h3", {}, levelTag(r.level), " ", reasonWord(r.reason), testsUnknown(r)), heldUnder({ person }, record),
  r.state === "not_begun" && ui.notice("info", "", ui.t("notBegunUntil", ui.when(r.from))),
  ui.el("p", {}, dotted(placeName(r.source), withoutSearchID(r.evidence), ui.t("endsAt", ui.when(r.shortened_to || r.until)))),
  signIn.enforced() && !inTerritory(r.source) ? ui.notice("info", "", ui.t("whoReleases", placeName(r.source))) : waitingDecision(record, (f) => (f.restrictions || []).includes(r.id)) || decision({
    label: ui.t("release"), fields: { reason: input("releaseWhy"), approver: approverField() },
    run: (values) => writeToBoth("/v1/releases", signed(Object.assign({ person: record.person, restrictions: [r.id], evidence: r.evidence }, values))),
  }));

// findingOf is the reason that a test gives and a discharge ends, if any.
const findingOf = (test) => test.outcome === "conflict" ? "results_conflict" : test.outcome === "positive" && isSingle(test) && "positive";

// heldFinding offers one discharge for some tests of one reason. That of positives is a recovery, which names
// no tube, and also ends the diagnosis.
function heldFinding(tests, record) {
  const { person, at, test } = tests[0], which = test.outcome === "conflict" && { tube: test.tube, sampled_at: at };
  return ui.el("div", { class: "held" }, ui.el("h3", {}, reasonWord(findingOf(test))),
    tests.map((e) => [heldUnder({ person: e.person }, record), ui.el("p", {}, ui.t("tubeOf", e.test.tube, ui.when(e.at)))]),
    waitingDecision(record, (f) => f.kind === "discharge" && f.tube === test.tube) || decision({
      label: ui.t("discharge"), fields: { evidence: input("dischargeWhy"), approver: approverField() },
      run: (values) => writeToBoth("/v1/discharges", signed(Object.assign(partyOf(person), which, values))),
    }));
}

function heldFindings(record) {
  const colouring = record.entries.filter((e) => e.test && !e.test.discharged && record.code.reasons.some((r) => r.code === findingOf(e.test)));
  const positives = colouring.filter((e) => e.test.outcome === "positive"), conflicts = colouring.filter((e) => e.test.outcome === "conflict");
  return [positives, ...conflicts.map((e) => [e])].filter((tests) => tests.length).map((tests) => heldFinding(tests, record));
}

// stillColours reports whether a declaration counts: its reason says how long one lasts.
const stillColours = (code, { at, declaration }) => code.reasons.some((r) => declaration[r.code.replace(/^declared_/, "")] &&
  Date.parse(at) + Date.parse(r.until) - Date.parse(r.since) > time.now());

const heldDeclaration = ({ person, at, declaration }, record) => ui.el("div", { class: "held" },
  ui.el("h3", {}, EVENTS.declaration(declaration).text), heldUnder({ person }, record), ui.el("p", {}, ui.when(at)),
  decision({
    label: ui.t("correctDeclaration"), fields: { reason: input("correctWhy") },
    run: (values) => writeToBoth("/v1/corrections", Object.assign(partyOf(person), { fact: declaration.id, operator: me.operator }, values)),
  }));

// reasonLine words a reason of the code for an officer. Its own text speaks to the person.
function reasonLine(r) {
  const worded = !r.disease && (T().causes[r.code] || T().otherReasons[r.code]);
  return worded ? dotted(reasonWord(r.code), r.since && ui.when(r.since), r.until && ui.t("endsAt", ui.when(r.until)), rowScope(r)) : spoken(r.text);
}

views.person = async () => {
  remember("person", shownPerson);
  if (!shownPerson) return [];
  const record = await read("/v1/record", { person: shownPerson, lang: apiLang() }), code = record.code, entries = record.entries;
  if (!code.known && recall("person") === record.person) remember("person", ""); // only the typed number says whose it is, and a reload forgets that
  const held = entries.filter((e) => e.restriction && /^(in_force|not_begun)$/.test(e.restriction.state)).map((e) => heldRestriction(e, record))
    .concat(heldFindings(record))
    .concat(entries.filter((e) => e.declaration && e.declaration.id && stillColours(code, e)).map((e) => heldDeclaration(e, record)))
    .concat(heldMeasures(record));
  const appeals = entries.map((e) => e.appeal).filter((a) => a && a.state === "open"), waiting = appeals.length && await waitingAnswers();
  const own = entries.filter((e) => !(e.test && e.test.province)); // nucleic has no tube of another province
  const events = entries.filter((e) => EVENTS[e.kind]).map((e) => {
    const event = EVENTS[e.kind](e[e.kind]);
    const text = dotted(event.text, e.person !== record.person && underDocument(e, record));
    return Object.assign(event, { at: e.at, text: [text, event.site && siteLine(event.site)] });
  }).concat(actEvents(record));
  const mending = ui.el("details", { id: "mending", class: "panel", open: record.documents.length > 1 },
    ui.el("summary", {}, ui.t("mendRecord")), resultsPanel(own), swabsPanel(own), await joinsPanel(record));
  const steps = casePanel(record);
  return [steps, tasksPanel(record, Boolean(steps)), proposalsPanel(record), ui.el("div", { class: "columns" },
    ui.el("div", {},
      ui.panel({ title: record.documents.map((d) => d.name).find(Boolean) || ui.t("noName") },
        ui.el("p", { id: "shown" }, code.known ? codeTag(code.colour, code.level) : ui.tag("", ui.t("noRecord"))),
        code.known && ui.el("ul", { id: "reasons" }, code.reasons.map((r) => ui.el("li", {}, reasonLine(r)))),
        ui.facts(record.documents.filter((d) => d.number).map((d) =>
          [word("documentKinds", d.kind) || ui.t("documentNumber"), dotted(d.number, d.division && placeName(d.division))]))),
      appeals.map((a) => appealPanel(a, waiting.get(a.appeal))),
      held.length > 0 && ui.panel({ id: "held", title: ui.t("inForceNow") }, held),
      restrictPanel(record), applicationPanel(record), await imposePanel(record), await travelPanel(record), mending),
    ui.panel({ id: "events", title: ui.t("history") }, !record.whole && ui.notice("warn", "", ui.t("recordNotWhole")),
      events.length ? ui.timeline(events) : ui.empty(ui.t("nothingHappened"))))];
};

ui.act($("find"), find, { why: refusal });
$("documentKind").onchange = () => { $("issuerLine").hidden = $("documentKind").value !== "passport"; };
