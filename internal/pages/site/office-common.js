// What the office's views share: who works here, requests, and the forms of decisions.
"use strict";

const PROVINCE = Object.keys(PLACES)[0] + "0000"; // numeric keys are ordered, so the province comes first
const PAGE_ROWS = 50;
const BATCH_ROWS = 1000;

const passed = passClaims();
let me = store.read("officer", null); // {operator, source}; what the pass names is not asked for
if (passed.name) me = { operator: passed.name, source: passed.division || (me && me.operator === passed.name ? me.source : PROVINCE) };

// views has for each view a function that makes its content from the rest of the address.
const views = {};

// may is true without a pass: the province then refuses what it has to.
const may = (...roles) => !passed.name || roles.some((role) => passed.roles.includes(role));
const staff = (name) => (name || "").replace(/^@/, "");
const isMe = (name) => staff(name).toLowerCase() === me.operator.toLowerCase();
const wholeProvince = () => /^\d\d0*$/.test(me.source);
const inTerritory = (division) => wholeProvince() || division.startsWith(me.source.replace(/(00)+$/, "").slice(0, 6));

// word is the reader's word for a code of the province; "" where there is no code.
const word = (table, code) => !code ? "" : T()[table][code] ? ui.t(table + "." + code) : code;
const choices = (table) => Object.keys(T()[table]).map((code) => [code, word(table, code)]);
const reasonWord = (code) => word(T().causes[code] ? "causes" : "otherReasons", code);
const testsUnknown = (row) => row.tests_unknown && [" ", ui.tag("warn", ui.t("testsUnknown"))];

// placeName names a county, and a township in it. It adds the code of a division whose name is not known.
function placeName(code) {
  if (!code) return ui.t("unknownPlace");
  if (code === "province") return placeOf(PROVINCE);
  const short = shortDivision(code), name = placeOf(code);
  return PLACES[short] || name === code ? name : dotted(name, spoken(TOWNSHIPS[short] || code));
}

const shortDivision = (code) => code.replace(/^(\d{6}|\d{9})(000)+$/, "$1").replace(/^(\d\d|\d{4})(00)+$/, "$1");
const dotted = (...parts) => parts.filter(Boolean).join(" · ");
// madeBy names a maker and the offices that decide. For rows that were handed over, these are not the maker's.
const madeBy = (name, offices) => dotted(staff(name), ...offices.map((code) => ui.t("forOffice", placeName(code))));
const levelTag = (level) => level && ui.colour(level === "purple" ? "red" : level, word("levels", level));
// codeTag is what a phone shows, with the risk level where that differs. A green code at the yellow level
// is "under management", as on the phone and at the gate.
function codeTag(colour, level) {
  if (!colour) return levelTag(level);
  if (colour === "green" && level === "yellow") return ui.colour(colour, ui.t("greenManaged"));
  return ui.colour(colour, dotted(word("colours", colour), level !== colour && word("levels", level)));
}
const link = (hash, ...children) => ui.el("a", { href: "#" + hash }, children);

// A search's list stores the search's id in its reference and in the evidence of its rows. The id tells an officer nothing.
const searchIDOf = (text) => (/^(?:search-|接触排查 )(s_[0-9a-f]+)$/.exec(text) || [])[1];
const withoutSearchID = (text) => searchIDOf(text) ? ui.t("foundBySearch") : text;
const referenceCell = (reference) => searchIDOf(reference) ? link("searches/" + searchIDOf(reference), ui.t("seeSearch")) : reference;

const telephone = (row) => row.phone && row.phone.split(" / ").map((number) => [ui.el("a", { href: "tel:" + number.replace(/[^\d+]/g, "") }, number), " "]);
const backTo = (view) => ui.el("p", {}, link(view, "← ", ui.t("backToAll")));
const dueCell = (at, late) => [ui.time(at), " ", late && ui.tag("bad", ui.t("overdue"))];
const column = (key, label, cell, more) => Object.assign({ key, label: label && ui.t(label), cell }, more);
const amount = (key, label) => ({ key, label, numeric: true });

function withQuery(path, query) {
  const given = Object.entries(query || {}).filter(([, value]) => value);
  return given.length ? path + "?" + new URLSearchParams(given) : path;
}

const read = (path, query, options) => ask(withQuery(path, query), Object.assign({ limit: 30000 }, options))
  .then((r) => r.json().catch(() => Promise.reject(trouble("silent"))));

// write repeats the key of a write that got no answer, so that pressing again does not do it twice.
const unanswered = new Map(); // keys, by what was sent
async function write(path, body, subsystem) {
  const sent = JSON.stringify([path, body, subsystem]), key = unanswered.get(sent) || newKey(), again = unanswered.delete(sent);
  try {
    return await read(path, null, { body, key, subsystem });
  } catch (e) {
    if (e.kind !== "refused" || (e.signedOut && (again || e.unsure))) unanswered.set(sent, key);
    throw again && e.kind ? Object.assign(trouble(e.kind, e.problem), { unsure: true }) : e;
  }
}

// writeToBoth is write for what changes people's codes: it waits a moment for the other carrier.
async function writeToBoth(path, body, subsystem) {
  const receipt = await write(path + "?ack=replicated&wait=3s", body, subsystem);
  return Object.assign(receipt, { oneCarrier: (receipt.receipts || [receipt.receipt || {}]).some((r) => r.level === "committed") });
}

// refusal words what the province refused.
function refusal(e) {
  if (e.kind !== "refused") return e.kind && ui.t("notDone");
  const { office, followed_until } = e.problem.details || {};
  if (followed_until) return dotted(word("refusals", e.code), ui.t("followedAtMost", followed_until));
  if (office) return ui.t("matterOf", placeName(office));
  const code = (e.problem.details || {}).cause || e.code, table = ["refusals", "grantRefusals", "outsideRefusals", "arrivalCodes", "vehicleCodes"].find((name) => T()[name][code]);
  const fix = /\/v1\/|openapi/.test(e.problem.fix) ? "" : e.problem.fix; // advice that names a route is for programs
  return table ? word(table, code) : !T().errors[e.code] && e.problem.message && faultOf({ ...e.problem, fix });
}

// outcome says what a receipt says: a row may be refused, wait for a second person, or leave its person restricted.
// What is in force at one carrier alone is never plainly done.
function outcome(receipt, done) {
  const said = rowsOutcome(receipt, done), settled = !(receipt.rows || []).some((row) => /^(unconfirmed|awaits_approval)$/.test(row.code));
  return receipt.oneCarrier && settled ? { tone: "warn", text: dotted(said.text || said, ui.t("oneCarrier")) } : said;
}

// retentionOutcome words the receipt of an erasure, a policy or an order. Read again later, it may have no details.
function retentionOutcome({ code, details: d = {} }) {
  if (d.own_gone_by) return { tone: "warn", text: ui.t("namedElsewhere", d.own_gone_by, d.gone_by) + ui.t("erasureLeaves") };
  if (d.gone_by) return { tone: "info", text: ui.t("lastCopyGone", d.gone_by) + ui.t("erasureLeaves") };
  if (code === "policy_published") return { tone: "info", text: d.holds_from ? ui.t("periodsHold", ui.when(d.holds_from)) : ui.t("policyPublished") };
  if (code !== "order_in_force" && code !== "order_finds_nobody") return null;
  const lost = ["tests", "declarations", "measures", "audit", "travel", "findings"].map((name) => d["expired_" + name] && ui.t("expiredBefore", word("settings", name), d["expired_" + name]));
  const doubts = dotted(code === "order_finds_nobody" && ui.t("orderFindsNobody"), ...lost, d.erased_on && ui.t("erasedOn", d.erased_on));
  return { tone: doubts ? "warn" : "info", text: dotted(d.ends ? ui.t("orderUntil", d.order, ui.when(d.ends)) : ui.t("orderMade"), doubts) };
}

function rowsOutcome(receipt, done) {
  const rows = receipt.rows || [], refused = rows.find((row) => row.status === "rejected"), taken = receipt.accepted + receipt.duplicate;
  if (receipt.rejected && !taken) throw trouble("refused", refused);
  if (receipt.rejected) return { tone: "warn", text: ui.t("partlyDone", taken, receipt.rejected) + faultOf(refused) };
  if (rows.some((row) => row.code === "unconfirmed")) return { tone: "warn", text: dotted(ui.t(done || "officeDone"), ui.t("endUnconfirmed")) };
  const doubted = rows.find((row) => /^(doubtful|check_digit|birth_date|other_kind)$/.test(row.code) || (row.details || {}).remark === "doubtful");
  const onList = rows.some((row) => row.code === "list_waits");
  if (onList) return { tone: doubted ? "warn" : "info", text: dotted(doubted && ui.t("doubtfulNumber"), ui.t("listWaits")) };
  const { calls_off: off, replaced_by: next } = (rows[0] || {}).details || {};
  if (off || next) return { tone: "warn", text: dotted(ui.t("awaits"), off && ui.t("rulesCalledOff", off), next && ui.t("rulesReplaced", next)) };
  const asks = rows.find((row) => row.code === "arrival_asks");
  if (asks) return { tone: "info", text: lang === "en" ? asks.message : dotted(ui.t("arrivalDeclared"), spoken(asks.details.zh)) };
  const kept = rows.length > 0 && retentionOutcome(rows[0]);
  if (kept) return kept;
  if (doubted) return { tone: "warn", text: dotted(ui.t("doubtfulNumber"), ui.t(doubted.code === "awaits_approval" ? "awaits" : done || "officeDone")) };
  if (rows.some((row) => (row.details || {}).remark === "outside_outbreak")) return { tone: "warn", text: dotted(ui.t("awaits"), ui.t("outsideOutbreak")) };
  if (rows.some((row) => (row.details || {}).remark === "other_swabs_voided")) return { tone: "warn", text: dotted(ui.t("awaits"), ui.t("voidsOtherSwabs")) };
  if (rows.some((row) => row.code === "other_swabs_voided")) return { tone: "warn", text: ui.t("otherSwabsVoided") };
  if (rows.some((row) => row.code === "still_joined")) return { tone: "warn", text: ui.t("stillJoined") };
  if (rows.some((row) => row.code === "already_ended")) return { tone: "warn", text: word("refusals", "already_ended") };
  const left = ["still_restricted", "colour_unknown"].find((code) => rows.some((row) => row.code === code));
  if (left) return { tone: "warn", text: ui.t(left === "still_restricted" ? "stillRestricted" : "colourUnknown") };
  const waits = rows.filter((row) => row.code === "awaits_approval");
  if (waits.some((row) => (row.details || {}).level_after)) return { tone: "warn", text: ui.t("awaitsNotFree") };
  const remarked = rows.find((row) => row.status === "accepted" && row.code && row.code !== "awaits_approval");
  if (remarked) return { tone: "warn", text: dotted(waits.length > 0 && ui.t("awaits"), faultOf(remarked)) };
  return waits.length ? { tone: "info", text: ui.t("awaits") } : ui.t(done || "officeDone");
}

const action = (label, run, more) => ui.action(Object.assign({ label: ui.t(label), run, why: refusal }, more));

// input is a field of a form. A text that is longer than the province takes is not cut: the field says so.
// A field with its own maxlength has that limit instead.
const TEXT_CHARACTERS = 300;
function input(label, more) {
  const field = ui.field(Object.assign({ label: ui.t(label), required: true }, more));
  field.input.addEventListener("input", () => {
    const tooLong = !field.input.hasAttribute("maxlength") && Array.from(field.input.value).length > TEXT_CHARACTERS;
    field.input.setCustomValidity(tooLong ? ui.t("textTooLong") : "");
    if (tooLong) field.input.reportValidity();
  });
  return field;
}

// placeInput is the field for a place. It suggests names as one types, and codeOf reads it.
function placeInput(label, more) {
  const code = (more && more.value) || "", short = shortDivision(code), named = PLACES[short] || TOWNSHIPS[short];
  return input(label, { placeholder: ui.t("nameOrCode"), ...more, list: placeList("places"), value: named ? fullPlaceName(short) : code });
}

// fullCodeOf is codeOf with six digits for a city or the province.
const fullCodeOf = (text) => codeOf(text).replace(/^(\d\d){1,2}$/, (code) => code.padEnd(6, "0"));

// pagedTable follows the server's cursor; the answer has its rows under a name.
const pagedTable = (path, query, name, o) => ui.table(Object.assign({ why: refusal }, o, {
  load: (after) => read(path, Object.assign({ after, limit: PAGE_ROWS }, query)).then((page) => ({ rows: page[name], next: page.next })),
}));

// inlineForm is fields and a button in a line. o.run is given the fields' values by their names.
function inlineForm(o) {
  const fields = Object.entries(o.fields || {}).filter(([, field]) => field);
  const form = ui.el("form", { id: o.id, class: "inline" }, fields.map(([, field]) => field), ui.action({ label: o.label, type: "submit", kind: o.kind }));
  const values = () => Object.assign({}, ...fields.map(([name, field]) => ({ [name]: field.input.value.trim() })));
  return ui.act(form, () => o.run(values()), { why: refusal, confirm: o.confirm });
}

// decision is a form that is sent once; o.run answers with the receipt. Afterwards what came of it
// stands in the place of the form, and the other decisions about the same thing are gone.
function decision(o) {
  const run = async (values) => {
    const said = outcome(await o.run(values), o.done);
    for (const other of Array.from(form.parentNode.children)) other.hidden = other.hidden || (other !== form && other.classList.contains("decision"));
    for (const control of form.querySelectorAll(".field, button")) control.hidden = true;
    lookAgain();
    return said;
  };
  const form = inlineForm(Object.assign({}, o, { run }));
  form.classList.add("decision");
  return form;
}

// Where access is enforced the second person approves with their own pass; elsewhere they are named.
const approverField = (more) => !signIn.enforced() && input("approver", Object.assign({ maxlength: 64 }, more));
const signed = (values) => Object.assign({ operator: me.operator, source: me.source }, values);

// personLink opens a person's record. The address never says whose it is.
function personLink(person, name, number) {
  const text = dotted(name, number) || ui.t("nameless", person.slice(-6));
  return may("officer") ? ui.el("button", { type: "button", class: "quiet", onclick: () => openPerson(person) }, text) : text;
}

// addTo adds counts to others of the same names.
function addTo(sums, counts) {
  for (const [name, n] of Object.entries(counts)) sums[name] = (sums[name] || 0) + n;
  return sums;
}

const total = (counts) => Object.values(counts).reduce((sum, n) => sum + n, 0);
const amounts = (counts, name) => dotted(...Object.keys(counts).sort((a, b) => counts[b] - counts[a]).map((k) => name(k) + " " + ui.number(counts[k])));
