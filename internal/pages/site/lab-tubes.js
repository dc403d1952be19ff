// The lab's work without a file: receiving boxes, one tube's result or its correction, and what is owed.
"use strict";

const getJSON = (path) => ask(path, { subsystem: "nucleic", limit: 8000 }).then((r) => r.json());
const orNothing = (e) => { if (!/^(not_found|scope_forbidden|\w+_unknown)$/.test(e.code)) throw e; return null; };

// whyRefused words the province's refusal of a request.
const whyRefused = (e) => e.kind === "refused" && !T().errors[e.code] && e.problem.message && faultOf(e.problem);

let owed = null; // {entries, more}; null: not known

// findOwed finds what this lab has received and not reported; the longest waiting come first.
async function findOwed() {
  if (!lab) return;
  const path = "/v1/worklists/registrations-without-result?limit=50&lab=" + encodeURIComponent(lab);
  let entries = [], next = "", stale = false;
  try {
    for (let pages = 0; pages < 20 && entries.length < 50; pages++) {
      const page = await getJSON(path + (next && "&after=" + encodeURIComponent(next)));
      entries = entries.concat(page.entries);
      stale = stale || page.stale;
      if (!(next = page.next || "")) break;
    }
    owed = stale && !entries.length ? null : { entries, more: Boolean(next) || stale };
  } catch (e) { owed = null; }
  showOwed();
}

function showOwed() {
  const entries = owed ? owed.entries : [];
  $("owing").textContent = !owed ? ui.t("owedUnknown") : entries.length ? ui.t("owing", entries.length, owed.more) : ui.t(owed.more ? "owedUnsearched" : "owesNothing");
  ui.put($("tubes"), entries.slice(0, 50).map((e) => ui.el("li", {}, e.tube, " ", ui.el("span", { class: "hint" }, ui.t("hoursWaited", e.hours_waiting)))));
}

// holdsNobody is no reason to refuse a tube: its site may be offline.
const holdsNobody = (tube) => patient("/v1/tubes/" + encodeURIComponent(tube)).catch(orNothing).then((held) => !held || !held.members.some((m) => m.live));

// receive takes in what was scanned. Each scan gets a line of its own, however fast the next one follows.
async function receive(kind, label) {
  const shown = ui.notice("info", label, ui.t("receiving")), body = { lab, received_at: new Date(time.now()).toISOString() };
  const tell = (status, more) => ui.put(ui.set(shown, { "data-tone": status.tone }), ui.el("strong", {}, label), status.text, more);
  ui.put($("arrived"), shown, Array.from($("arrived").children).slice(0, 49));
  try {
    const box = kind === "box" && await patient("/v1/boxes/" + encodeURIComponent(label)).catch(orNothing);
    if (kind === "box" && !(box && box.count)) return tell({ tone: "bad", text: ui.t("boxUnknown") });
    const tube = box ? "" : await tubeOf({ tube: label, lab, tested_at: body.received_at });
    if (!box && !tube) return tell({ tone: "bad", text: faultOf(NUMBER_AMBIGUOUS) });
    const answer = await patient("/v1/receptions" + REPLICATED, { key: newKey(), body: Object.assign(body, box ? { box: label } : { tubes: [tube] }) });
    const receipt = addToReceipt(newReceipt(kind, label), answer, [{ tube: label }]);
    const status = receiptStatus(receipt), empty = !box && !receipt.rejected && await holdsNobody(tube);
    tell(empty ? { tone: "warn", text: ui.t("tubeUnknown") + " " + status.text } : status,
      [box && ui.el("div", {}, ui.t("boxHolds", box.count)), namedTubes(receipt)]);
    findOwed();
  } catch (e) { tell({ tone: "bad", text: ui.why(e, whyRefused) }); }
}

$("arrived").setAttribute("aria-live", "polite");
catchScans("label");
$("receive").onsubmit = (event) => {
  event.preventDefault();
  const label = $("label").value.trim();
  $("label").value = "";
  $("label").focus();
  if (label) receive($("parcel").value, label);
};

let previewed = null; // {result, key, held, remark, waits}: the one result that may be sent
let edits = 0;

let published = []; // the other diseases with their tests, as the province last said

async function learnTests() {
  const answer = await getJSON("/v1/tests").catch(() => null);
  if (!answer || JSON.stringify(answer.diseases) === JSON.stringify(published)) return;
  published = answer.diseases;
  showTests();
}

const titleOf = ({ id, name }) => !name ? id : lang === "en" ? name.en : spoken(name.zh);
const otherTests = () => [].concat(...published.map((d) => d.tests.map((t) => [d.id + "/" + t.id, titleOf(d) + " · " + titleOf(t)])));
const testName = ({ disease, test }) => disease ? new Map(otherTests()).get(disease + "/" + test) || disease + "/" + test : ui.t("covidTest");
const routeOf = (result) => result.disease ? "/v1/findings" : "/v1/results";

// showTests presumes COVID-19 only where there is no other test.
function showTests() {
  const select = $("oneTest"), chosen = select.value, others = otherTests();
  const choices = others.length ? [["", ui.t("chooseOutcome")], ["covid-19", ui.t("covidTest")], ...others] : [["", ui.t("covidTest")]];
  ui.put(select, choices.map(([value, name]) => ui.el("option", { value }, name)));
  select.value = new Map(choices).has(chosen) ? chosen : "";
  select.required = others.length > 0;
}

function chosenTest() {
  const [disease, test] = $("oneTest").value.split("/");
  return test ? { disease, test } : {};
}

// newestFinding is when this lab last ran a test of another disease on a tube.
async function newestFinding({ tube, disease, test }) {
  const held = await getJSON("/v1/findings/tubes/" + tube).catch(orNothing);
  const own = (held && held.findings || []).filter((f) => f.lab === lab && f.disease === disease && f.test === test);
  return own.map((f) => f.tested_at).sort((a, b) => Date.parse(a) - Date.parse(b)).pop();
}

function showSingle() {
  const status = $("oneStatus").value, chosen = $("oneOutcome").value;
  const options = ["negative", "positive", "inconclusive", "invalid"].map((value) => ui.el("option", { value }, ui.t("outcomes." + value)));
  ui.put($("oneOutcome"), ui.el("option", { value: "" }, ui.t("chooseOutcome")), options).value = chosen;
  $("outcomeLine").hidden = $("oneOutcome").disabled = status === "withdrawn";
  $("oneSend").hidden = !previewed;
  if (!previewed) return ui.put($("onePreview"));
  const { result, held, remark } = previewed, use = held && useOf(held, result);
  ui.put($("onePreview"), ui.facts([
    [ui.t("tubeCode"), result.tube],
    [ui.t("whichTest"), testName(result)],
    held && [ui.t("peopleInTube"), String(use.members.length)],
    held && [ui.t("outcomeNow"), outcomeTag(use.outcome || held.outcome)],
    [ui.t("outcomeToSend"), resultTags(result)],
    [ui.t("fields.tested_at"), ui.when(result.tested_at)],
  ]), held && usesOf(held).some((next) => Date.parse(next.opened_at) > Date.parse(use.opened_at)) && ui.notice("warn", "", ui.t("earlierUse")),
  held && !use.members.length && usesOf(held).some((other) => other.members.length) && ui.notice("warn", "", ui.t("useWithoutSwabs")),
  remark && ui.notice("warn", "", remarkOf(remark, false)));
}

const usesOf = (held) => held.uses || [{ members: held.members.filter((m) => m.live), results: held.results }];
const ownResults = (use) => use.results.filter((r) => r.lab === lab);

// testedUse is the last use that this lab has reported on. Nucleic says which that is: a rerun may be later than the next use's swabs.
const testedUse = (held) => usesOf(held).filter((use) => ownResults(use).length).sort((a, b) => beganAt(a) - beganAt(b)).pop();
const beganAt = (use) => Date.parse(use.opened_at) || Math.max(...ownResults(use).map((r) => Date.parse(r.tested_at)));

// useOf is the use that a result is about.
const useOf = (held, result) => (result.status !== "final" ? testedUse(held) :
  usesOf(held).filter((use) => Date.parse(use.opened_at) <= Date.parse(result.tested_at)).pop()) || usesOf(held)[0];

// newestTest is when this lab last tested that use. What it has taken back yields to any other result there.
function newestTest(held) {
  const own = ownResults(testedUse(held) || held).sort((a, b) => Date.parse(b.tested_at) - Date.parse(a.tested_at));
  return (own.find((r) => !r.voided) || own[0] || {}).tested_at;
}

// receptionOfRerun keeps a correction with the earlier use also where the rerun that it names is void.
function receptionOfRerun(held, tested) {
  const use = testedUse(held), passed = (next) => Date.parse(next.opened_at) > Date.parse(use.opened_at);
  return use && usesOf(held).some(passed) && ownResults(use).filter((r) => r.tested_at === tested).map((r) => r.received_at).find(Boolean) || undefined;
}

const isForOtherDiseases = ({ members }) => members.some((m) => m.live) && members.every((m) => !m.live || m.disease);

// mayMeanAnother says whether a correction may be about another test than the kept one whose time it has: one that was only
// counted is in no answer. ifNew is the remark that a new result would get. Tests within an hour are of one use.
function mayMeanAnother(result, statedAt, ifNew) {
  const counts = ifNew && ["counted", "swab_counted", "report_counted", "swab_of_other_disease"].includes(ifNew.code);
  return Boolean(result.disease || counts || $("oneTested").value) && Math.abs(Date.parse(statedAt) - Date.parse(result.tested_at)) > 3600e3;
}

const remarkOn = async (result) => (await patient(routeOf(result) + "/check?" + ownSiteQuery(), { body: { rows: [result] } })).rows[0];

// codesOfNumber lists this lab's tubes with a printed number. A site that numbers its own specimens adds a suffix to it.
const codesOfNumber = (number) => getJSON("/v1/tubes?printed=" + number).then(({ tubes }) => tubes.map((t) => t.tube), () => []);

// checkSingle previews a result. A correction keeps the time of the test that it corrects: tubes are used again.
async function checkSingle() {
  let tube = $("oneTube").value.trim();
  const status = $("oneStatus").value, now = new Date(time.now()).toISOString(), edit = edits;
  const result = { tube, lab, status, tested_at: $("oneTested").value ? $("oneTested").value.slice(0, 16) + ":00+08:00" : now, reported_at: now };
  Object.assign(result, chosenTest(), typedOrigin());
  if (status !== "withdrawn") result.outcome = $("oneOutcome").value;
  if (!/^[0-9A-Za-z-]{4,32}$/.test(tube)) return ui.invalid($("oneTube"), ui.t("tubeForm"));
  if (status === "final") {
    tube = await tubeOf(result); // the result keeps its printed number, and the province places it
  } else {
    const codes = await codesOfNumber(tube);
    if (codes.length) tube = codes.length === 1 ? codes[0] : await tubeOf(result);
    if (codes.length && !codes.includes(tube)) return { tone: "bad", text: ui.t("severalTubes", codes.join(" ")) };
    result.tube = tube;
  }
  const held = result.disease || !tube ? null : await getJSON("/v1/tubes/" + tube).catch(orNothing); // its uses and outcome are COVID-19's
  if (status === "final" && held && isForOtherDiseases(held)) return { tone: "bad", text: ui.t("notForCovid") };
  if (status !== "final") {
    const statedAt = result.tested_at;
    result.tested_at = result.disease ? await newestFinding(result) : held && newestTest(held);
    if (!result.tested_at) return { tone: "bad", text: ui.t("nothingToCorrect") };
    const ifNew = held && await remarkOn({ tube, lab, outcome: "positive", tested_at: now, reported_at: now });
    if (mayMeanAnother(result, statedAt, ifNew)) return { tone: "bad", text: ui.t("nameTest", ui.when(result.tested_at)) };
    if (held) result.received_at = receptionOfRerun(held, result.tested_at);
  }
  const remark = await remarkOn(result);
  const isRejected = remark && remark.status === "rejected";
  const maySend = !isRejected || needsOffice(result); // a rejected positive becomes the county's task
  if (edit === edits && maySend) previewed = isRejected ? { result, key: newKey() } : { result, key: newKey(), held, remark };
  showSingle();
  if (isRejected) return { tone: "bad", text: faultOf(remark.code === NUMBER_AMBIGUOUS.code ? NUMBER_AMBIGUOUS : remark) };
}

async function sendSingle() {
  const { result, key } = previewed, edit = edits;
  const answer = await patient(routeOf(result) + "/batch" + REPLICATED + "&" + ownSiteQuery(), { body: { rows: [result] }, key });
  const status = receiptStatus(addToReceipt(newReceipt(result.status, result.tube), answer, [result]));
  if (edit === edits) $("single").reset();
  previewed = null;
  showSingle();
  findOwed();
  return { tone: status.tone, text: [result.tube, status.text].concat(answer.rows.filter((r) => r.code !== "counted").map(faultOf)).join(" · ") };
}

function discardPreview() {
  edits++;
  previewed = null;
  ui.answer($("oneSend"), "", "");
  showSingle();
}

ui.act($("single"), checkSingle, { why: whyRefused });
ui.act($("oneSend"), sendSingle, { why: whyRefused });
$("single").oninput = discardPreview;
